// SPDX-License-Identifier: BSD-3-Clause

#include "base/file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/encoding.h"

int file_read_fd(int fd, size_t limit, struct buf *buf)
{
	char bytes[4096];
	size_t total = 0;
	ssize_t n;

	while ((n = TEMP_FAILURE_RETRY(read(fd, bytes, sizeof(bytes)))) > 0) {
		total += (size_t)n;
		if (total > limit)
			return -EFBIG;
		buf_add(buf, bytes, (size_t)n);
	}
	return n < 0 ? -errno : buf_error(buf);
}

int file_read(const char *path, size_t limit, struct buf *buf)
{
	AUTO_CLOSE int fd = open(path, O_RDONLY | O_CLOEXEC);

	return fd < 0 ? -errno : file_read_fd(fd, limit, buf);
}

const char *file_error_text(int error, size_t limit, char text[FILE_ERROR_TEXT_MAX])
{
	static const char units[][6] = {"bytes", "KiB", "MiB"};
	size_t unit = 0;

	if (error == -EILSEQ)
		return "not a text file: save it as UTF-8";
	if (error != -EFBIG)
		return strerror(-error);
	for (; limit && !(limit % 1024) && unit + 1 < ARRAY_SIZE(units); limit /= 1024)
		unit++;
	(void)snprintf(text, FILE_ERROR_TEXT_MAX, "the file is larger than %zu %s", limit,
		       units[unit]);
	return text;
}

int file_decode_text(const struct buf *raw, struct buf *buf)
{
	AUTO_FREE char *text = malloc(ENCODING_UTF8_SIZE(raw->length));
	int r;

	if (!text)
		return -ENOMEM;
	r = encoding_to_utf8(raw->data, raw->length, text);
	if (r)
		return r;
	if (!strchr(text, '\n')) /* classic Mac line endings: CR only */
		for (char *at = text; (at = strchr(at, '\r'));)
			*at = '\n';
	buf_adds(buf, text);
	return buf_error(buf);
}

int file_read_text(const char *path, size_t limit, struct buf *buf)
{
	AUTO_BUF struct buf raw = BUF_INIT;
	int r = file_read(path, limit, &raw);

	return r ? r : file_decode_text(&raw, buf);
}

int file_write_fd(int fd, const char *bytes, size_t length)
{
	while (length) {
		const ssize_t n = TEMP_FAILURE_RETRY(write(fd, bytes, length));

		if (n < 0)
			return -errno;
		bytes += n;
		length -= (size_t)n;
	}
	return 0;
}

int file_create_exclusive(const char *path, const void *bytes, size_t length)
{
	AUTO_CLOSE int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0600);
	int r;

	if (fd < 0)
		return -errno;
	r = file_write_fd(fd, bytes, length);
	if (r)
		(void)unlink(path);
	return r;
}

int file_replace(const char *path, const void *bytes, size_t length)
{
	AUTO_BUF struct buf temporary = BUF_INIT;
	AUTO_CLOSE int fd = -1;
	int r;

	buf_adds(&temporary, path);
	buf_adds(&temporary, FILE_TEMP_SUFFIX);
	if (buf_error(&temporary))
		return -ENOMEM;
	fd = open(temporary.data, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (fd < 0)
		return -errno;
	r = file_write_fd(fd, bytes, length);
	if (!r && rename(temporary.data, path) < 0)
		r = -errno;
	if (r)
		(void)unlink(temporary.data);
	return r;
}

void file_remove(const char *path)
{
	AUTO_BUF struct buf temporary = BUF_INIT;

	(void)unlink(path);
	buf_addf(&temporary, "%s" FILE_TEMP_SUFFIX, path);
	if (!buf_error(&temporary))
		(void)unlink(temporary.data);
}

int file_write_existing(const char *path, const char *text)
{
	AUTO_CLOSE int fd = open(path, O_WRONLY | O_CLOEXEC);

	return fd < 0 || write(fd, text, strlen(text)) < 0 ? -errno : 0;
}

int file_ensure_directory(const char *path)
{
	return mkdir(path, 0755) < 0 && errno != EEXIST ? -errno : 0;
}

bool file_is_private(const struct stat *st)
{
	return S_ISREG(st->st_mode) && (!st->st_uid || st->st_uid == geteuid()) &&
	       !(st->st_mode & 077);
}
