// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/other_resource.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/attr.h"
#include "base/fault.h"
#include "daemon/daemon_ctl.h"
#include "ocf/record.h"
#include "ocf/siblings.h"
#include "rsync/config.h"
#include "rsync/state/entry.h"
#include "rsync/state/filter.h"
#include "rsync/state/trusted_path.h"

typedef int resource_check_fn(const struct rsync_config *own, const struct rsync_config *other,
			      const char *name, struct fault *fault);

/* Calls check() for the other running instances, and returns its first result other than 0. */
static int check_other_resources(const char *own_record, const struct rsync_config *own,
				 resource_check_fn *check, struct fault *fault)
{
	AUTO_SIBLINGS struct sibling_resources records = SIBLING_RESOURCES_INIT;
	int r = 0;

	(void)siblings_list_by_agent(own_record, &records, NULL);
	for (size_t i = 0; !r && i < records.count; i++) {
		const struct sibling_resource *other = &records.items[i];
		AUTO_RECORD struct record record = RECORD_INIT;
		struct rsync_config config = {.port = 0};
		struct daemon_ctl ctl;
		long long port = 0;

		if (record_load(&record, other->run_file_path) ||
		    daemon_ctl_init(&ctl, other->run_file_path) || daemon_ctl_pid(&ctl) <= 0)
			continue;
		(void)record_get_number(&record, "param.port", 1, 65535, &port);
		config.port = (int)port;
		config.directory = record_get(&record, "param.directory");
		config.exclude = record_get(&record, "param.exclude");
		config.filter_file = record_get(&record, "param.filter_file");
		r = config.directory ? check(own, &config, other->name, fault) : 0;
	}
	return r;
}

/*
 * Returns the path that `inner` has in the mount of `outer`, which differs from its own path if it
 * is a bind mount. Returns NULL if they are on different filesystems.
 */
static char *path_as_seen_in_mount(const char *inner, const char *outer)
{
	AUTO_FREE struct file_handle *handle = calloc(1, sizeof(*handle) + MAX_HANDLE_SZ);
	AUTO_CLOSE int mount = open(outer, O_RDONLY | O_DIRECTORY | O_CLOEXEC), alias = -1;
	struct stat wanted, found;
	char link[32];
	int id;

	if (!handle)
		return NULL;
	handle->handle_bytes = MAX_HANDLE_SZ;
	if (!name_to_handle_at(AT_FDCWD, inner, handle, &id, 0))
		alias = open_by_handle_at(mount, handle, O_PATH | O_CLOEXEC);
	(void)snprintf(link, sizeof(link), "/proc/self/fd/%d", alias);
	if (stat(inner, &wanted) < 0 || stat(link, &found) < 0 || wanted.st_dev != found.st_dev)
		return NULL;
	/* Outside the mount's root, the kernel reports a path that leads elsewhere. */
	AUTO_FREE char *path = realpath(link, NULL);
	return path && !stat(path, &found) && found.st_dev == wanted.st_dev &&
			       found.st_ino == wanted.st_ino ?
		       TAKE_PTR(path) :
		       NULL;
}

/* Returns whether `path` is `top`, or lies below it and is not excluded. */
static bool path_is_replicated_under(const struct filter *filter, const char *top, const char *path)
{
	if (!top || !path || !path_is_within(path, top))
		return false;
	path += strlen(top);
	return !*path || !filter_excludes_path(filter, path + 1, true);
}

static bool resource_replicates_directory(const struct rsync_config *outer, const char *directory)
{
	AUTO_FREE char *top = trusted_path_resolve(outer->directory);
	AUTO_FREE char *real = trusted_path_resolve(directory);
	AUTO_FREE char *alias = top && real ? path_as_seen_in_mount(real, top) : NULL;
	AUTO_FILTER struct filter filter = FILTER_INIT;

	(void)filter_load_from_config(outer, &filter, NULL);
	if (!top || !real) /* mode=snapshot creates its directory later */
		return path_is_replicated_under(&filter, outer->directory, directory);
	return path_is_replicated_under(&filter, top, real) ||
	       path_is_replicated_under(&filter, top, alias);
}

static int check_directory_overlap(const struct rsync_config *own, const struct rsync_config *other,
				   const char *name, struct fault *fault)
{
	const bool inside = resource_replicates_directory(other, own->directory);
	const bool contains = resource_replicates_directory(own, other->directory);

	if (inside && contains)
		return fault_set(
			fault, FAULT_GENERIC, -EBUSY,
			"%.100s is already replicated by resource %s: each resource needs its own directory",
			own->directory, name);
	if (inside)
		return fault_set(
			fault, FAULT_GENERIC, -EBUSY,
			"%.100s lies inside the directory of resource %s: add it to that resource's exclude parameter",
			own->directory, name);
	if (contains)
		return fault_set(
			fault, FAULT_GENERIC, -EBUSY,
			"%.100s is replicated by resource %s and lies inside this directory: add it to the exclude parameter",
			other->directory, name);
	return 0;
}

int other_resource_check_directory(const char *own_record, const struct rsync_config *config,
				   struct fault *fault)
{
	return check_other_resources(own_record, config, check_directory_overlap, fault);
}

static int check_same_port(const struct rsync_config *own, const struct rsync_config *other,
			   const char *name, struct fault *fault)
{
	if (own->port != other->port)
		return 0;
	return fault_set(fault, FAULT_GENERIC, -EADDRINUSE,
			 "port %d is already used by resource %s: each resource needs its own port",
			 own->port, name);
}

int other_resource_report_port_in_use(const char *own_record, const struct rsync_config *config,
				      struct fault *fault)
{
	const int r = check_other_resources(own_record, config, check_same_port, fault);

	return r ? r :
		   fault_set(fault, FAULT_GENERIC, -EADDRINUSE,
			     "port %d is in use by another program; identify it with \"ss -ltnp\"",
			     config->port);
}
