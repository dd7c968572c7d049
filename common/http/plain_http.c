// SPDX-License-Identifier: BSD-3-Clause

#include "http/plain_http.h"

#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/inet.h"
#include "base/num.h"

#define PLAIN_HTTP_PORT 80
#define PLAIN_HTTP_CONNECTIONS_MAX 8

/* The connections on which one request is sent. Each waits for POLLOUT, and then for POLLIN. */
struct request_connections {
	struct pollfd fds[PLAIN_HTTP_CONNECTIONS_MAX];
	size_t count;
};

static void plain_http_close(struct request_connections *conns)
{
	for (size_t i = 0; i < conns->count; i++)
		cleanup_close(&conns->fds[i].fd);
}

/* Parses "192.0.2.1", "192.0.2.1:8080" or "[2001:db8::1]:8080". */
static int plain_http_parse_host(const char *host, struct sockaddr_storage *ret_name)
{
	char address[INET_TEXT_MAX];
	const char *end = *host == '[' ? strchr(host, ']') : host + strcspn(host, ":");
	const char *begin = host + (*host == '[');
	long long port = PLAIN_HTTP_PORT;
	struct inet inet;

	if (!end || (size_t)(end - begin) >= sizeof(address))
		return -EINVAL;
	memcpy(address, begin, (size_t)(end - begin));
	address[end - begin] = '\0';
	end += *end == ']';
	if (inet_parse(address, &inet) || inet.prefix != INET_NO_PREFIX ||
	    (*end && (*end != ':' || num_parse(end + 1, 1, 65535, &port))))
		return -EINVAL;
	(void)sockaddr_from_inet(&inet, (uint16_t)port, ret_name);
	return 0;
}

/* Starts another connection, without waiting for it. */
static int plain_http_connect(const char *host, struct request_connections *conns)
{
	struct sockaddr_storage name;
	AUTO_CLOSE int fd = -1;
	const int r = plain_http_parse_host(host, &name);

	if (r)
		return r;
	fd = socket(name.ss_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd < 0 ||
	    (connect(fd, (struct sockaddr *)&name, sizeof(name)) < 0 && errno != EINPROGRESS))
		return -errno;
	conns->fds[conns->count++] = (struct pollfd){.fd = TAKE_FD(fd), .events = POLLOUT};
	return 0;
}

static int plain_http_send(int fd, const struct plain_http_request *request,
			   const struct deadline *deadline)
{
	AUTO_BUF struct buf text = BUF_INIT;
	int r;

	buf_addf(&text, "%s %s HTTP/1.0\r\nHost: %s\r\nConnection: close\r\n", request->method,
		 request->path, request->host);
	for (const char *const *h = request->headers; h && *h; h++)
		buf_addf(&text, "%s\r\n", *h);
	if (strcmp(request->method, "GET"))
		buf_adds(&text, "Content-Length: 0\r\n");
	buf_adds(&text, "\r\n");
	r = buf_error(&text);
	for (size_t sent = 0; !r && sent < text.length;) {
		const ssize_t n = send(fd, text.data + sent, text.length - sent, MSG_NOSIGNAL);

		if (n >= 0)
			sent += (size_t)n;
		else if (errno == EAGAIN)
			r = deadline_poll_fd(deadline, fd, POLLOUT);
		else if (errno != EINTR)
			r = -errno;
	}
	return r;
}

static int plain_http_receive(int fd, const struct deadline *deadline, struct buf *response)
{
	char bytes[4096];

	for (;;) {
		ssize_t n = recv(fd, bytes, sizeof(bytes), 0);
		int r = 0;

		if (n == 0)
			return buf_error(response);
		if (n > 0)
			buf_add(response, bytes, (size_t)n);
		else if (errno == EAGAIN)
			r = deadline_poll_fd(deadline, fd, POLLIN);
		else if (errno != EINTR)
			r = -errno;
		if (r)
			return r;
		if (response->length > PLAIN_HTTP_RESPONSE_MAX)
			return -EMSGSIZE;
		if (deadline_passed(deadline))
			return -ETIMEDOUT;
	}
}

/* Sends the request on each connection that is ready for it, and reads the first response that arrives. */
static int plain_http_exchange(const struct plain_http_request *request,
			       const struct deadline *deadline, struct buf *response)
{
	CLEANUP(plain_http_close) struct request_connections conns = {.count = 0};
	struct deadline next = {.at_ns = 0};
	int r = 0;

	while (!r && !deadline_passed(deadline)) {
		if (deadline_passed(&next)) {
			next = conns.count + 1 < PLAIN_HTTP_CONNECTIONS_MAX ?
				       deadline_capped(deadline,
						       PLAIN_HTTP_TIMEOUT_MS << conns.count) :
				       *deadline;
			r = plain_http_connect(request->host, &conns);
		}
		if (!r && poll(conns.fds, conns.count, deadline_left_ms(&next)) < 0 &&
		    errno != EINTR)
			r = -errno;
		for (struct pollfd *p = conns.fds; !r && p < conns.fds + conns.count; p++) {
			if (!p->revents)
				continue;
			if (p->events == POLLIN)
				return plain_http_receive(p->fd, deadline, response);
			/* This also reports a failed connect. */
			r = plain_http_send(p->fd, request, deadline);
			*p = (struct pollfd){.fd = p->fd, .events = POLLIN};
		}
	}
	return r ? r : -ETIMEDOUT;
}

int plain_http_parse_response(const char *bytes, size_t length, int *ret_status, size_t *ret_body)
{
	const char *end = memmem(bytes, length, "\r\n\r\n", 4);
	const char *line = memmem(bytes, length, "\r\n", 2);
	long long number;

	/* "HTTP/1.x NNN" */
	if (!end || !line || line - bytes < 12 || memcmp(bytes, "HTTP/1.", 7) || bytes[8] != ' ' ||
	    (line - bytes > 12 && bytes[12] != ' '))
		return -EBADMSG;
	if (num_parse((const char[]){bytes[9], bytes[10], bytes[11], '\0'}, 100, 599, &number))
		return -EBADMSG;
	*ret_status = (int)number;
	*ret_body = (size_t)(end + 4 - bytes);
	return 0;
}

int plain_http_perform(const struct plain_http_request *request, const struct deadline *deadline,
		       struct fault *fault, int *ret_status, struct buf *body)
{
	struct deadline limit =
		deadline_capped(deadline, request->timeout_ms ?: PLAIN_HTTP_TIMEOUT_MS);
	AUTO_BUF struct buf response = BUF_INIT;
	size_t begin = 0;
	int r = plain_http_exchange(request, &limit, &response);

	if (!r)
		r = plain_http_parse_response(response.data, response.length, ret_status, &begin);
	if (r)
		return fault_set(fault, FAULT_GENERIC, r, "http://%s%.60s: %s", request->host,
				 request->path,
				 r == -EBADMSG ? "the response is not valid HTTP" : strerror(-r));
	buf_add(body, response.data + begin, response.length - begin);
	return buf_error(body);
}
