// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/other_resource.h"

#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/attr.h"
#include "base/fault.h"
#include "daemon/keeper.h"
#include "ocf/record.h"
#include "ocf/siblings.h"

static bool other_resource_lives(const char *record_path)
{
	struct keeper keeper;

	return !keeper_init(&keeper, record_path) && keeper_holder(&keeper) > 0;
}

/* Finds the first other running instance whose run record satisfies matches(). */
static bool other_resource_find(const char *own_record,
				bool (*matches)(const struct record *, const void *),
				const void *data, char name[128])
{
	AUTO_SIBLINGS struct siblings records = SIBLINGS_INIT;

	(void)siblings_list(own_record, &records, NULL);
	for (size_t i = 0; i < records.count; i++) {
		const struct sibling *other = &records.items[i];
		AUTO_RECORD struct record record = RECORD_INIT;

		if (!record_load(&record, other->path) && matches(&record, data) &&
		    other_resource_lives(other->path)) {
			(void)snprintf(name, 128, "%s", other->name);
			return true;
		}
	}
	return false;
}

/* Compares inodes, since a symbolic link or a bind mount gives the same directory another path. */
static bool other_resource_has_tree(const struct record *record, const void *data)
{
	const char *directory = record_get(record, "param.directory");
	struct stat ours, theirs;

	return directory && (!strcmp(directory, data) ||
			     (!stat(directory, &theirs) && !stat(data, &ours) &&
			      ours.st_dev == theirs.st_dev && ours.st_ino == theirs.st_ino));
}

int other_resource_check_tree(const char *own_record, const char *directory, struct fault *fault)
{
	char name[128];

	if (!other_resource_find(own_record, other_resource_has_tree, directory, name))
		return 0;
	return fault_set(
		fault, FAULT_GENERIC, -EBUSY,
		"%.100s is already replicated by resource %s: each resource needs its own directory",
		directory, name);
}

static bool other_resource_has_port(const struct record *record, const void *data)
{
	const char *port = record_get(record, "param.port");

	return port && !strcmp(port, data);
}

int other_resource_blame_port(const char *own_record, int port, struct fault *fault)
{
	char name[128], text[16];

	(void)snprintf(text, sizeof(text), "%d", port);
	if (other_resource_find(own_record, other_resource_has_port, text, name))
		return fault_set(
			fault, FAULT_GENERIC, -EADDRINUSE,
			"port %d is already used by resource %s: each resource needs its own port",
			port, name);
	return fault_set(fault, FAULT_GENERIC, -EADDRINUSE,
			 "port %d is in use by another program; identify it with \"ss -ltnp\"",
			 port);
}
