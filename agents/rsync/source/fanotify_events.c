// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/source/fanotify_events.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/fanotify.h>
#include <unistd.h>

#include "base/buf.h"
#include "rsync/state/entry.h"

#define FANOTIFY_READ_BYTES 16384
#define FANOTIFY_EVENT_SIZE_MAX 1024 /* in bytes: a name takes up to 255, a file handle 128 */

static const struct fanotify_event lost_events = {.mask = FAN_Q_OVERFLOW};

static void parse_event(void *bytes, void (*handle)(const struct fanotify_event *, void *),
			void *data)
{
	struct fanotify_event_metadata *head = bytes;
	struct fanotify_event_info_fid *info = (void *)(head + 1);
	struct file_handle *parent = (struct file_handle *)info->handle;

	if (head->mask & FAN_Q_OVERFLOW)
		handle(&lost_events, data);
	else if (head->event_len > sizeof(*head) &&
		 info->hdr.info_type == FAN_EVENT_INFO_TYPE_DFID_NAME)
		handle(&(struct fanotify_event){.mask = head->mask,
						.pid = head->pid,
						.parent = parent,
						.name = (const char *)parent->f_handle +
							parent->handle_bytes},
		       data);
}

bool fanotify_events_read(int notify_fd, void (*handle)(const struct fanotify_event *, void *),
			  void *data)
{
	char bytes[FANOTIFY_READ_BYTES];
	/* A copy, since the kernel does not align the events in its buffer. */
	alignas(uint64_t) char event[FANOTIFY_EVENT_SIZE_MAX];
	uint32_t length;
	const ssize_t n = read(notify_fd, bytes, sizeof(bytes));

	for (ssize_t at = 0; n - at >= (ssize_t)FAN_EVENT_METADATA_LEN; at += length) {
		memcpy(&length, bytes + at, sizeof(length));
		if (length < FAN_EVENT_METADATA_LEN || length > n - at || length > sizeof(event)) {
			handle(&lost_events, data);
			break;
		}
		memcpy(event, bytes + at, length);
		parse_event(event, handle, data);
	}
	return n > (ssize_t)(sizeof(bytes) / 2);
}

int fanotify_event_open_parent(const struct fanotify_event *event, int mount_fd)
{
	return open_by_handle_at(mount_fd, event->parent, O_PATH | O_CLOEXEC);
}

bool fanotify_event_relative_path(const struct fanotify_event *event, int parent_fd,
				  const char *top, struct buf *relative)
{
	char link[64], path[PATH_MAX] = "";
	const size_t length = strlen(top);

	(void)snprintf(link, sizeof(link), "/proc/self/fd/%d", parent_fd);
	if (readlink(link, path, sizeof(path) - 1) < 0 || !path_is_within(path, top))
		return false;
	buf_adds(relative, path[length] ? path + length + 1 : "");
	if (strcmp(event->name, ".") != 0)
		buf_addf(relative, "%s%s", relative->length ? "/" : "", event->name);
	return relative->length && !buf_error(relative);
}
