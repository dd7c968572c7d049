// SPDX-License-Identifier: BSD-3-Clause

#include "daemon/server.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/attr.h"
#include "base/buf.h"
#include "base/fault.h"
#include "base/version.h"
#include "daemon/control.h"
#include "daemon/handover.h"
#include "daemon/loop.h"

#define ACCEPT_RETRY_DELAY_MS 200

struct control_request {
	struct control_request *next;
	struct control_server *server;
	struct control_client *client; /* NULL once the client has disconnected */
};

struct control_client {
	struct control_server *server;
	int fd; /* -1 in an unused slot */
	struct buf request_buf, answer_buf;
	size_t bytes_sent;
	struct control_request *request; /* set while the request is being handled */
	struct loop_timer timeout_timer;
};

struct control_server {
	struct loop *loop;
	char socket_path[CONTROL_SOCKET_PATH_MAX];
	struct stat socket_stat;
	int listen_fd;
	void (*on_request)(struct control_request *, const char *, void *);
	void *data;
	struct control_client clients[CONTROL_CLIENTS_MAX];
	struct control_request *pending_requests;
	struct loop_timer accept_retry_timer;
};

static struct control_client *control_server_find_free_slot(struct control_server *server)
{
	for (size_t i = 0; i < CONTROL_CLIENTS_MAX; i++)
		if (server->clients[i].fd < 0)
			return &server->clients[i];
	return NULL;
}

/* Accepts connections only while a client slot is free. */
static void pause_or_resume_accepting(void *data)
{
	struct control_server *server = data;

	(void)loop_modify_watch(server->loop, server->listen_fd,
				control_server_find_free_slot(server) ? POLLIN : 0);
}

static void control_client_drop(void *data)
{
	struct control_client *client = data;
	struct control_server *server = client->server;

	if (client->request)
		client->request->client = NULL;
	client->request = NULL;
	loop_timer_clear(&client->timeout_timer);
	loop_unwatch(server->loop, client->fd);
	(void)close(TAKE_FD(client->fd));
	buf_release(&client->request_buf);
	buf_release(&client->answer_buf);
	client->bytes_sent = 0;
	if (!server->accept_retry_timer.is_armed)
		pause_or_resume_accepting(server);
}

static void control_client_send_answer(struct control_client *client)
{
	const size_t left = client->answer_buf.length - client->bytes_sent;
	const ssize_t n = send(client->fd, client->answer_buf.data + client->bytes_sent, left,
			       MSG_NOSIGNAL | MSG_DONTWAIT);

	if (n > 0)
		client->bytes_sent += (size_t)n;
	if (n == (ssize_t)left || (n < 0 && errno != EAGAIN && errno != EINTR))
		control_client_drop(client);
	else
		(void)loop_modify_watch(client->server->loop, client->fd, POLLOUT);
}

static void control_dispatch_request(struct control_client *client, size_t length)
{
	struct control_server *server = client->server;
	struct control_request *request = calloc(1, sizeof(*request));
	char line[CONTROL_REQUEST_MAX + 1];

	if (!request) {
		control_client_drop(client);
		return;
	}
	memcpy(line, client->request_buf.data, length);
	line[length] = '\0';
	*request = (struct control_request){server->pending_requests, server, client};
	server->pending_requests = request;
	client->request = request;
	loop_timer_clear(&client->timeout_timer);
	/* poll(2) still reports a closed connection. */
	(void)loop_modify_watch(server->loop, client->fd, 0);
	if (!strcmp(line, "ping")) {
		(void)snprintf(line, sizeof(line), "pong %d\n", (int)getpid());
		control_send_answer(request, 0, line);
	} else if (!strcmp(line, "version")) {
		control_send_answer(request, 0, version_text);
	} else {
		server->on_request(request, line, server->data);
	}
}

static void control_client_read_request(struct control_client *client)
{
	char bytes[1024];
	size_t length = 0;
	ssize_t n = recv(client->fd, bytes, sizeof(bytes), MSG_DONTWAIT);
	int r = -ECONNRESET;

	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (n > 0)
		buf_add(&client->request_buf, bytes, (size_t)n);
	if (n > 0 && !buf_error(&client->request_buf))
		r = control_parse_request(client->request_buf.data, client->request_buf.length,
					  &length);
	if (r > 0)
		control_dispatch_request(client, length);
	else if (r < 0)
		control_client_drop(client);
}

static void control_client_on_ready(int fd, short events, void *data)
{
	struct control_client *client = data;

	if (client->answer_buf.length)
		control_client_send_answer(client);
	else if (client->request)
		control_client_drop(client);
	else
		control_client_read_request(client);
}

static void control_server_add_client(struct control_server *server, int fd)
{
	struct control_client *client = control_server_find_free_slot(server);

	if (!client || control_check_peer_uid(fd) ||
	    loop_watch(server->loop, fd, POLLIN, control_client_on_ready, client)) {
		(void)close(fd);
		return;
	}
	client->fd = fd;
	loop_timer_set(&client->timeout_timer, CONTROL_CLIENT_TIMEOUT_MS);
	pause_or_resume_accepting(server);
}

static void control_server_accept(int listener, short events, void *data)
{
	struct control_server *server = data;
	const int fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);

	if (fd >= 0) {
		control_server_add_client(server, fd);
	} else if (errno != EAGAIN && errno != EINTR && errno != ECONNABORTED) {
		/* Out of descriptors. The socket stays readable, so the loop would spin without a pause. */
		(void)loop_modify_watch(server->loop, listener, 0);
		loop_timer_set(&server->accept_retry_timer, ACCEPT_RETRY_DELAY_MS);
	}
}

static int control_server_bind(const char *path, struct stat *ret_identity, int *ret_fd)
{
	struct sockaddr_un name = {.sun_family = AF_UNIX};
	AUTO_CLOSE int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	int r = fd < 0 ? -errno : control_temp_socket_path(path, name.sun_path);

	if (r)
		return r;
	(void)unlink(name.sun_path);
	/* fchmod(2) before bind(2) creates the file with this mode, so it is never accessible to others. */
	if (fchmod(fd, 0600) < 0 || bind(fd, (struct sockaddr *)&name, sizeof(name)) < 0)
		return -errno;
	if (listen(fd, CONTROL_CLIENTS_MAX) < 0 || lstat(name.sun_path, ret_identity) < 0 ||
	    rename(name.sun_path, path) < 0) {
		r = -errno;
		(void)unlink(name.sun_path);
		return r;
	}
	*ret_fd = TAKE_FD(fd);
	return 0;
}

int control_server_open(struct loop *loop, const char *path,
			void (*handle)(struct control_request *request, const char *line,
				       void *data),
			void *data, struct control_server **ret_server, struct fault *fault)
{
	AUTO_FREE struct control_server *server = calloc(1, sizeof(*server));
	AUTO_CLOSE int fd = server ? reexec_take_fd("socket") : -1;
	int r = server ? 0 : -ENOMEM;

	if (!r && (fd < 0 || lstat(path, &server->socket_stat) < 0)) {
		const int inherited = TAKE_FD(fd);

		r = control_server_bind(path, &server->socket_stat, &fd);
		cleanup_close(&inherited); /* only now, because its queued clients reconnect */
	}
	if (!r)
		r = loop_watch(loop, fd, POLLIN, control_server_accept, server);
	if (r)
		return fault_set_errno(fault, r, "cannot listen on %s", path);
	server->loop = loop;
	(void)snprintf(server->socket_path, sizeof(server->socket_path), "%s", path);
	server->listen_fd = TAKE_FD(fd);
	server->on_request = handle;
	server->data = data;
	loop_timer_init(&server->accept_retry_timer, loop, pause_or_resume_accepting, server);
	for (size_t i = 0; i < CONTROL_CLIENTS_MAX; i++) {
		struct control_client *client = &server->clients[i];

		*client = (struct control_client){.server = server,
						  .fd = -1,
						  .request_buf = BUF_INIT,
						  .answer_buf = BUF_INIT};
		loop_timer_init(&client->timeout_timer, loop, control_client_drop, client);
	}
	*ret_server = TAKE_PTR(server);
	return 0;
}

static void control_server_stop_serving(struct control_server *self)
{
	loop_timer_clear(&self->accept_retry_timer);
	for (size_t i = 0; i < CONTROL_CLIENTS_MAX; i++)
		if (self->clients[i].fd >= 0)
			control_client_drop(&self->clients[i]);
	while (self->pending_requests) {
		struct control_request *next = self->pending_requests->next;

		free(self->pending_requests);
		self->pending_requests = next;
	}
	loop_unwatch(self->loop, self->listen_fd);
}

void control_server_close(struct control_server **server)
{
	struct control_server *self = TAKE_PTR(*server);
	struct stat now;

	if (!self)
		return;
	control_server_stop_serving(self);
	(void)close(self->listen_fd);
	/* A new daemon may have replaced the socket file with its own. */
	if (!lstat(self->socket_path, &now) && now.st_ino == self->socket_stat.st_ino &&
	    now.st_dev == self->socket_stat.st_dev)
		(void)unlink(self->socket_path);
	free(self);
}

void control_server_pass_to_reexec(struct control_server **server, struct reexec_state *state)
{
	struct control_server *self = TAKE_PTR(*server);

	if (!self)
		return;
	control_server_stop_serving(self);
	reexec_pass_fd(state, "socket", self->listen_fd);
	free(self);
}

void control_send_answer(struct control_request *request, int code, const char *text)
{
	struct control_request **link = &request->server->pending_requests;
	struct control_client *client = request->client;
	char too_long[80];

	while (*link != request)
		link = &(*link)->next;
	*link = request->next;
	free(request);
	if (!client)
		return;
	client->request = NULL;
	if (strlen(text) > CONTROL_ANSWER_MAX) {
		code = -EFBIG;
		(void)snprintf(too_long, sizeof(too_long), "the answer is larger than %u MiB",
			       CONTROL_ANSWER_MAX >> 20);
		text = too_long;
	}
	control_append_header(&client->answer_buf, code, strlen(text));
	buf_adds(&client->answer_buf, text);
	if (buf_error(&client->answer_buf)) {
		control_client_drop(client);
		return;
	}
	loop_timer_set(&client->timeout_timer, CONTROL_CLIENT_TIMEOUT_MS);
	control_client_send_answer(client);
}

void control_send_error(struct control_request *request, int code, const struct fault *fault)
{
	control_send_answer(request, code, fault->reason);
}
