/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The server side of the control socket (daemon/control.h), on the event loop.
 *
 * 	static void handle(struct control_request *request, const char *line, void *data)
 * 	{
 * 		if (!strcmp(line, "status"))
 * 			control_send_answer(request, 0, "ready\n");
 * 		else
 * 			control_send_answer(request, -EINVAL, "unknown request");
 * 	}
 * 	control_server_open(loop, path, handle, data, &server, &fault);
 *
 * The server itself answers "ping" (with "pong PID", which proves that the loop runs) and
 * "version". It serves at most CONTROL_CLIENTS_MAX clients concurrently; further clients wait in the
 * listen queue. A client that is slow to send or read does not delay others, and is dropped after
 * CONTROL_CLIENT_TIMEOUT_MS.
 */
#pragma once

struct fault;
struct reexec_state;
struct loop;
struct control_server;
struct control_request;

#define CONTROL_CLIENTS_MAX 64
#define CONTROL_CLIENT_TIMEOUT_MS 10000

/*
 * Opens the socket, atomically replacing that of another daemon, so that no connection is refused.
 * Take the daemon's lock (daemon_ctl_lock_at_startup()) first, or call daemon_ctl_kill_predecessor() afterwards. Returns 0, or
 * -errno with the fault set.
 */
int control_server_open(struct loop *loop, const char *path,
			void (*handle)(struct control_request *request, const char *line,
				       void *data),
			void *data, struct control_server **ret_server, struct fault *fault);

/* Frees unanswered requests. Removes the socket unless it has been replaced. */
void control_server_close(struct control_server **server);

/*
 * Like control_server_close(), but keeps the socket listening for the program that replaces this one
 * (daemon/handover.h). Its control_server_open() takes the socket over.
 */
void control_server_pass_to_reexec(struct control_server **server, struct reexec_state *state);

/*
 * Answers a request and frees it. Call it exactly once per request, immediately or later, even if
 * the client has disconnected. `code` is 0, or -errno with the error message in `text`.
 */
void control_send_answer(struct control_request *request, int code, const char *text);
void control_send_error(struct control_request *request, int code, const struct fault *fault);
