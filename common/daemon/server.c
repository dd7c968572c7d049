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

struct server_request {
	struct server_request *next;
	struct server *server;
	struct server_client *client; /* NULL once the client has disconnected */
};

struct server_client {
	struct server *server;
	int fd; /* -1 in an unused slot */
	struct buf in, out;
	size_t bytes_sent;
	struct server_request *request; /* set while the request is being handled */
	struct loop_timer timeout_timer;
};

struct server {
	struct loop *loop;
	char socket_path[CONTROL_PATH_MAX];
	struct stat socket_stat;
	int listen_fd;
	void (*on_request)(struct server_request *, const char *, void *);
	void *data;
	struct server_client clients[SERVER_CLIENTS_MAX];
	struct server_request *pending_requests;
	struct loop_timer accept_retry_timer;
};

static struct server_client *server_find_free_slot(struct server *server)
{
	for (size_t i = 0; i < SERVER_CLIENTS_MAX; i++)
		if (server->clients[i].fd < 0)
			return &server->clients[i];
	return NULL;
}

/* Accepts connections only while a client slot is free. */
static void server_update_accepting(void *data)
{
	struct server *server = data;

	(void)loop_modify_watch(server->loop, server->listen_fd,
				server_find_free_slot(server) ? POLLIN : 0);
}

static void server_drop_client(void *data)
{
	struct server_client *client = data;
	struct server *server = client->server;

	if (client->request)
		client->request->client = NULL;
	client->request = NULL;
	loop_timer_clear(&client->timeout_timer);
	loop_unwatch(server->loop, client->fd);
	(void)close(TAKE_FD(client->fd));
	buf_release(&client->in);
	buf_release(&client->out);
	client->bytes_sent = 0;
	if (!server->accept_retry_timer.is_armed)
		server_update_accepting(server);
}

static void server_send(struct server_client *client)
{
	const size_t left = client->out.length - client->bytes_sent;
	const ssize_t n = send(client->fd, client->out.data + client->bytes_sent, left,
			       MSG_NOSIGNAL | MSG_DONTWAIT);

	if (n > 0)
		client->bytes_sent += (size_t)n;
	if (n == (ssize_t)left || (n < 0 && errno != EAGAIN && errno != EINTR))
		server_drop_client(client);
	else
		(void)loop_modify_watch(client->server->loop, client->fd, POLLOUT);
}

static void server_dispatch(struct server_client *client, size_t length)
{
	struct server *server = client->server;
	struct server_request *request = calloc(1, sizeof(*request));
	char line[CONTROL_REQUEST_MAX + 1];

	if (!request) {
		server_drop_client(client);
		return;
	}
	memcpy(line, client->in.data, length);
	line[length] = '\0';
	*request = (struct server_request){server->pending_requests, server, client};
	server->pending_requests = request;
	client->request = request;
	loop_timer_clear(&client->timeout_timer);
	/* poll(2) still reports a closed connection. */
	(void)loop_modify_watch(server->loop, client->fd, 0);
	if (!strcmp(line, "ping")) {
		(void)snprintf(line, sizeof(line), "pong %d\n", (int)getpid());
		server_answer(request, 0, line);
	} else if (!strcmp(line, "version")) {
		server_answer(request, 0, version_text);
	} else {
		server->on_request(request, line, server->data);
	}
}

static void server_receive(struct server_client *client)
{
	char bytes[1024];
	size_t length = 0;
	ssize_t n = recv(client->fd, bytes, sizeof(bytes), MSG_DONTWAIT);
	int r = -ECONNRESET;

	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (n > 0)
		buf_add(&client->in, bytes, (size_t)n);
	if (n > 0 && !buf_error(&client->in))
		r = control_parse_request(client->in.data, client->in.length, &length);
	if (r > 0)
		server_dispatch(client, length);
	else if (r < 0)
		server_drop_client(client);
}

static void server_on_client_ready(int fd, short events, void *data)
{
	struct server_client *client = data;

	if (client->out.length)
		server_send(client);
	else if (client->request)
		server_drop_client(client);
	else
		server_receive(client);
}

static void server_add_client(struct server *server, int fd)
{
	struct server_client *client = server_find_free_slot(server);

	if (!client || control_check_peer(fd) ||
	    loop_watch(server->loop, fd, POLLIN, server_on_client_ready, client)) {
		(void)close(fd);
		return;
	}
	client->fd = fd;
	loop_timer_set(&client->timeout_timer, SERVER_CLIENT_TIMEOUT_MS);
	server_update_accepting(server);
}

static void server_accept(int listener, short events, void *data)
{
	struct server *server = data;
	const int fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);

	if (fd >= 0) {
		server_add_client(server, fd);
	} else if (errno != EAGAIN && errno != EINTR && errno != ECONNABORTED) {
		/* Out of descriptors. The socket stays readable, so the loop would spin without a pause. */
		(void)loop_modify_watch(server->loop, listener, 0);
		loop_timer_set(&server->accept_retry_timer, ACCEPT_RETRY_DELAY_MS);
	}
}

static int server_bind(const char *path, struct stat *ret_identity, int *ret_fd)
{
	struct sockaddr_un name = {.sun_family = AF_UNIX};
	AUTO_CLOSE int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	int r = fd < 0 ? -errno : control_temporary_path(path, name.sun_path);

	if (r)
		return r;
	(void)unlink(name.sun_path);
	/*
	 * fchmod(2) before bind(2) creates the file with this mode, so it is never accessible to
	 * others.
	 */
	if (fchmod(fd, 0600) < 0 || bind(fd, (struct sockaddr *)&name, sizeof(name)) < 0)
		return -errno;
	if (listen(fd, SERVER_CLIENTS_MAX) < 0 || lstat(name.sun_path, ret_identity) < 0 ||
	    rename(name.sun_path, path) < 0) {
		r = -errno;
		(void)unlink(name.sun_path);
		return r;
	}
	*ret_fd = TAKE_FD(fd);
	return 0;
}

int server_open(struct loop *loop, const char *path,
		void (*handle)(struct server_request *request, const char *line, void *data),
		void *data, struct server **ret_server, struct fault *fault)
{
	AUTO_FREE struct server *server = calloc(1, sizeof(*server));
	AUTO_CLOSE int fd = server ? handover_take_fd("socket") : -1;
	int r = server ? 0 : -ENOMEM;

	if (!r && (fd < 0 || lstat(path, &server->socket_stat) < 0))
		r = server_bind(path, &server->socket_stat, &fd);
	if (!r)
		r = loop_watch(loop, fd, POLLIN, server_accept, server);
	if (r)
		return fault_set_errno(fault, r, "cannot listen on %s", path);
	server->loop = loop;
	(void)snprintf(server->socket_path, sizeof(server->socket_path), "%s", path);
	server->listen_fd = TAKE_FD(fd);
	server->on_request = handle;
	server->data = data;
	loop_timer_init(&server->accept_retry_timer, loop, server_update_accepting, server);
	for (size_t i = 0; i < SERVER_CLIENTS_MAX; i++) {
		struct server_client *client = &server->clients[i];

		*client = (struct server_client){
			.server = server, .fd = -1, .in = BUF_INIT, .out = BUF_INIT};
		loop_timer_init(&client->timeout_timer, loop, server_drop_client, client);
	}
	*ret_server = TAKE(server);
	return 0;
}

static void server_drop_all_clients(struct server *self)
{
	loop_timer_clear(&self->accept_retry_timer);
	for (size_t i = 0; i < SERVER_CLIENTS_MAX; i++)
		if (self->clients[i].fd >= 0)
			server_drop_client(&self->clients[i]);
	while (self->pending_requests) {
		struct server_request *next = self->pending_requests->next;

		free(self->pending_requests);
		self->pending_requests = next;
	}
	loop_unwatch(self->loop, self->listen_fd);
}

void server_close(struct server **server)
{
	struct server *self = TAKE(*server);
	struct stat now;

	if (!self)
		return;
	server_drop_all_clients(self);
	(void)close(self->listen_fd);
	/* A new daemon may have replaced the socket file with its own. */
	if (!lstat(self->socket_path, &now) && now.st_ino == self->socket_stat.st_ino &&
	    now.st_dev == self->socket_stat.st_dev)
		(void)unlink(self->socket_path);
	free(self);
}

void server_hand_over(struct server **server, struct handover *handover)
{
	struct server *self = TAKE(*server);

	if (!self)
		return;
	server_drop_all_clients(self);
	handover_add_fd(handover, "socket", self->listen_fd);
	free(self);
}

void server_answer(struct server_request *request, int code, const char *text)
{
	struct server_request **link = &request->server->pending_requests;
	struct server_client *client = request->client;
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
	control_append_header(&client->out, code, strlen(text));
	buf_adds(&client->out, text);
	if (buf_error(&client->out)) {
		server_drop_client(client);
		return;
	}
	loop_timer_set(&client->timeout_timer, SERVER_CLIENT_TIMEOUT_MS);
	server_send(client);
}

void server_answer_with_error(struct server_request *request, int code, const struct fault *fault)
{
	server_answer(request, code, fault->reason);
}
