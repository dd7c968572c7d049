// SPDX-License-Identifier: BSD-3-Clause

#include "daemon/control.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/num.h"

#define CONTROL_HEADER_MAX 40

int control_temp_socket_path(const char *path, char temporary[CONTROL_SOCKET_PATH_MAX])
{
	const char *slash = strrchr(path, '/');
	const size_t size = strlen(path) + 1;

	if (size > CONTROL_SOCKET_PATH_MAX)
		return -ENAMETOOLONG;
	memcpy(temporary, path, size);
	temporary[slash ? slash - path + 1 : 0] = '.';
	return 0;
}

int control_parse_request(const char *bytes, size_t length, size_t *ret_length)
{
	const char *end = memchr(bytes, '\n', length);
	const size_t line = end ? (size_t)(end - bytes) : length;

	if (line > CONTROL_REQUEST_MAX || memchr(bytes, '\0', line))
		return -EPROTO;
	if (!end)
		return 0;
	*ret_length = line;
	return 1;
}

/* Parses a number that ends at `delimiter`. Returns the position after the delimiter, or NULL. */
static const char *control_parse_number(const char *at, const char *end, char delimiter,
					long long min, long long *ret_value)
{
	char text[CONTROL_HEADER_MAX];
	const char *to = memchr(at, delimiter, (size_t)(end - at));

	if (!to || (size_t)(to - at) >= sizeof(text))
		return NULL;
	memcpy(text, at, (size_t)(to - at));
	text[to - at] = '\0';
	return num_parse(text, min, CONTROL_ANSWER_MAX, ret_value) ? NULL : to + 1;
}

int control_parse_answer(const char *bytes, size_t length, int *ret_code, size_t *ret_offset)
{
	const char *at = bytes, *end = bytes + length;
	long long code = 0, size = 0;

	if (!memchr(bytes, '\n', length))
		return length < CONTROL_HEADER_MAX ? 0 : -EPROTO;
	at = control_parse_number(at, end, ' ', -4095, &code);
	if (at)
		at = control_parse_number(at, end, '\n', 0, &size);
	if (!at || code > 0 || end - at > size)
		return -EPROTO;
	if (end - at < size)
		return 0;
	*ret_code = (int)code;
	*ret_offset = (size_t)(at - bytes);
	return 1;
}

void control_append_header(struct buf *buf, int code, size_t length)
{
	buf_addf(buf, "%d %zu\n", code, length);
}

/* Applies the deadline as SO_SNDTIMEO, which limits connect(2) and send(2) on a full queue. */
static int control_set_send_timeout(int fd, const struct deadline *deadline)
{
	const int left = deadline_left_ms(deadline);
	struct timeval time = {left / 1000, left % 1000 * 1000};

	if (!left)
		return -ETIMEDOUT;
	return setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &time, sizeof(time)) < 0 ? -errno : 0;
}

int control_check_peer_uid(int fd)
{
	struct ucred peer = {.uid = (uid_t)-1};
	socklen_t length = sizeof(peer);

	if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &length) < 0)
		return -errno;
	return peer.uid && peer.uid != geteuid() ? -EPERM : 0;
}

static int control_connect(int fd, const char *path, const struct deadline *deadline)
{
	struct sockaddr_un name = {.sun_family = AF_UNIX};
	int r = control_set_send_timeout(fd, deadline);

	if (r)
		return r;
	if (strlen(path) >= sizeof(name.sun_path))
		return -ENAMETOOLONG;
	memcpy(name.sun_path, path, strlen(path) + 1);
	if (!connect(fd, (struct sockaddr *)&name, sizeof(name)))
		return control_check_peer_uid(fd);
	if (errno == ENOENT || errno == ECONNREFUSED)
		return -ESRCH;
	return errno == EAGAIN || errno == EINTR ? -ETIMEDOUT : -errno;
}

static int control_send(int fd, const char *request, const struct deadline *deadline)
{
	char line[CONTROL_REQUEST_MAX + 1];
	size_t length = strlen(request), sent = 0;

	if (length > CONTROL_REQUEST_MAX || memchr(request, '\n', length))
		return -EINVAL;
	memcpy(line, request, length);
	line[length++] = '\n';
	while (sent < length) {
		int r = control_set_send_timeout(fd, deadline);
		ssize_t n = r ? -1 : send(fd, line + sent, length - sent, MSG_NOSIGNAL);

		if (r)
			return r;
		if (n < 0 && errno == EAGAIN)
			return -ETIMEDOUT;
		if (n < 0 && errno != EINTR)
			return errno == EPIPE ? -ECONNRESET : -errno;
		if (n > 0)
			sent += (size_t)n;
	}
	return 0;
}

static int control_explain_error(const char *path, int error, struct fault *fault)
{
	switch (error) {
	case -ESRCH:
		return fault_set(fault, FAULT_GENERIC, error,
				 "no process listens on control socket %s", path);
	case -ETIMEDOUT:
		return fault_set(fault, FAULT_TIMEOUT, error,
				 "no answer from control socket %s before the timeout", path);
	case -EPERM:
		return fault_set(fault, FAULT_PERM, error,
				 "control socket %s belongs to a process of another user", path);
	case -EPROTO:
		return fault_set(fault, FAULT_GENERIC, error,
				 "malformed answer from control socket %s", path);
	default:
		return fault_set_errno(fault, error, "cannot query control socket %s", path);
	}
}

/*
 * Connects, sends the request and receives the answer, without retrying. Returns -ECONNRESET if the
 * connection closed without an answer.
 */
static int control_query_once(const char *path, const char *request,
			      const struct deadline *deadline, struct buf *bytes, int *ret_code,
			      size_t *ret_offset)
{
	AUTO_CLOSE int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	int r = fd < 0 ? -errno : control_connect(fd, path, deadline);
	char chunk[65536];

	if (!r)
		r = control_send(fd, request, deadline);
	while (!r) {
		ssize_t n;

		if (deadline_poll_fd(deadline, fd, POLLIN))
			return -ETIMEDOUT;
		n = recv(fd, chunk, sizeof(chunk), MSG_DONTWAIT);
		if (n < 0 && (errno == EINTR || errno == EAGAIN))
			continue;
		if (n <= 0) /* the connection closed before the answer was complete */
			return bytes->length ? -EPROTO : -ECONNRESET;
		buf_add(bytes, chunk, (size_t)n);
		if (buf_error(bytes))
			return -ENOMEM;
		r = control_parse_answer(bytes->data, bytes->length, ret_code, ret_offset);
	}
	return r < 0 ? r : 0;
}

int control_query(const char *path, const char *request, const struct deadline *deadline,
		  struct buf *answer, struct fault *fault)
{
	AUTO_BUF struct buf bytes = BUF_INIT;
	size_t offset = 0;
	int code = 0, r = control_query_once(path, request, deadline, &bytes, &code, &offset);

	if (r == -ECONNRESET) /* a new daemon may have replaced the old one */
		r = control_query_once(path, request, deadline, &bytes, &code, &offset);
	if (r)
		return control_explain_error(path, r == -ECONNRESET ? -ESRCH : r, fault);
	if (code)
		return fault_set(fault, FAULT_GENERIC, code, "%s", bytes.data + offset);
	buf_add(answer, bytes.data + offset, bytes.length - offset);
	return buf_error(answer);
}
