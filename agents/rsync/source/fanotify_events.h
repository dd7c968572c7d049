/* SPDX-License-Identifier: BSD-3-Clause */
/* Reads the events of a fanotify group that reports a directory and a name (FAN_REPORT_DFID_NAME). */
#pragma once

#include <stdint.h>
#include <sys/types.h>

struct buf;
struct file_handle;

struct fanotify_event {
	uint64_t mask; /* with FAN_Q_OVERFLOW, events were lost and the other members are zero */
	pid_t pid;
	struct file_handle *parent;
	const char *name; /* "." for an event on the directory itself */
};

/* Passes up to 16 KiB of events to the function. Returns false if that has emptied the queue. */
bool fanotify_events_read(int notify_fd, void (*handle)(const struct fanotify_event *, void *),
			  void *data);

/* Opens the event's directory with O_PATH, on the mount of `mount_fd`. Returns -1 if it was deleted. */
int fanotify_event_open_parent(const struct fanotify_event *event, int mount_fd);

/* Builds the event's path relative to `top`, which is resolved. Returns false unless it is below that. */
bool fanotify_event_relative_path(const struct fanotify_event *event, int parent_fd,
				  const char *top, struct buf *relative);
