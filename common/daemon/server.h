/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The server side of the control socket (daemon/control.h), on the event loop.
 *
 * 	static void handle(struct server_request *request, const char *line, void *data)
 * 	{
 * 		if (!strcmp(line, "status"))
 * 			server_answer(request, 0, "ready\n");
 * 		else
 * 			server_answer(request, -EINVAL, "unknown request");
 * 	}
 * 	server_open(loop, path, handle, data, &server, &fault);
 *
 * The server itself answers "ping" (with "pong PID", which proves that the loop runs) and
 * "version". It serves at most SERVER_CLIENTS_MAX clients concurrently; further clients wait in the
 * listen queue. A client that is slow to send or read does not delay others, and is dropped after
 * SERVER_CLIENT_TIMEOUT_MS.
 */
#pragma once

struct fault;
struct handover;
struct loop;
struct server;
struct server_request;

#define SERVER_CLIENTS_MAX 64
#define SERVER_CLIENT_TIMEOUT_MS 10000

/*
 * Opens the socket, atomically replacing that of another daemon, so that no connection is refused.
 * Take the daemon's lock (daemon_ctl_lock_at_startup()) first, or call daemon_ctl_kill_predecessor() afterwards. Returns 0, or
 * -errno with the fault set.
 */
int server_open(struct loop *loop, const char *path,
		void (*handle)(struct server_request *request, const char *line, void *data),
		void *data, struct server **ret_server, struct fault *fault);

/* Frees unanswered requests. Removes the socket unless it has been replaced. */
void server_close(struct server **server);

/*
 * Like server_close(), but keeps the socket listening for the program that replaces this one
 * (daemon/handover.h). Its server_open() takes the socket over.
 */
void server_hand_over(struct server **server, struct handover *handover);

/*
 * Answers a request and frees it. Call it exactly once per request, immediately or later, even if
 * the client has disconnected. `code` is 0, or -errno with the error message in `text`.
 */
void server_answer(struct server_request *request, int code, const char *text);
void server_answer_with_error(struct server_request *request, int code, const struct fault *fault);
