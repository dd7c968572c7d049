/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Overrides: real servers that the administrator has taken out of service. They persist across
 * restarts of the daemon and of the host.
 *
 *	drain	weight 0; removed when its connections and sessions have ended, or the time limit has passed
 *	maint	removed immediately
 *
 * The file has one line per override, such as "drain 192.0.2.7 80 1785000000 600": mode, address,
 * port (0 for all), time of the command, and limit in seconds (0 for none).
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/attr.h"
#include "base/inet.h"

struct buf;
struct fault;
struct log;

enum admin_override {
	OVERRIDE_NONE,
	OVERRIDE_DRAIN,
	OVERRIDE_MAINT
};

struct server_override {
	enum admin_override mode;
	struct inet address;
	uint16_t port;		     /* 0: all ports */
	long long created_unix_time; /* Unix time */
	long long drain_limit_s;     /* 0: none */
	/* a quiescent server then stays in the table at weight 0 */
	bool from_maintenance_file;
};

struct server_overrides {
	struct server_override *items; /* owned */
	size_t count;
};

#define OVERRIDES_INIT ((struct server_overrides){.items = NULL})
#define OVERRIDES_MAX 4096
#define OVERRIDES_PATH_MAX 600
#define DRAIN_LIMIT_MAX_S (366LL * 86400)

/*
 * Parses "192.0.2.7", "192.0.2.7:80", "2001:db8::7", "[2001:db8::7]" or "[2001:db8::7]:80". Returns
 * 0 or -EINVAL.
 */
int override_parse_server(const char *text, struct inet *ret_address, uint16_t *ret_port);

/*
 * Adds an override, replacing those for the same address and port (all ports if its port is 0).
 * With mode OVERRIDE_NONE, it only removes them. Returns 0, -ENOSPC or -ENOMEM.
 */
int overrides_set(struct server_overrides *list, const struct server_override *override);

/* Returns the server's override, preferring one for its port to one for all ports, or NULL. */
const struct server_override *overrides_find(const struct server_overrides *list,
					     const struct inet *address, uint16_t port);

bool overrides_same(const struct server_overrides *a, const struct server_overrides *b);

/*
 * Parses the file format. Returns 0, -ENOMEM, or -EINVAL if some lines were invalid; the list then
 * holds the valid ones.
 */
int overrides_parse(const char *text, struct server_overrides *ret_list);
void overrides_print(const struct server_overrides *list, struct buf *text);
void overrides_release(struct server_overrides *list);

/* Names the file of the resource whose run files start with `base`, and creates its directory. */
void overrides_prepare_path(const char *base, char path[OVERRIDES_PATH_MAX]);

/* A missing file counts as empty, and damage is logged. Returns 0, or -errno with the fault set. */
int overrides_load(struct server_overrides *list, const char *path, const struct log *log,
		   struct fault *fault);

/* Applies a command like overrides_set(), and saves the list. Returns 0, or -errno with the fault set. */
int overrides_set_and_save(struct server_overrides *list, const struct server_override *override,
			   const char *path, struct fault *fault);

const char *admin_override_text(enum admin_override mode);  /* "drain", "maint", "" */
enum admin_override admin_override_parse(const char *text); /* OVERRIDE_NONE for other words */

#define AUTO_OVERRIDES CLEANUP(overrides_release)

/*
 * Support for ldirectord's maintenancedir. A file in that directory disables the server that it is
 * named after: "192.0.2.7", "192.0.2.7:80", "[2001:db8::7]", "web1.example.org" or "web1:80".
 */

/* Resolves a name. Returns false if its address is not known yet. */
typedef bool name_lookup_fn(const char *name, struct inet *ret_address, void *data);

/*
 * Reads the directory into a list that the caller owns. An unreadable directory disables no server.
 * Returns 0 or -ENOMEM.
 */
int maintenancedir_read(const char *directory, name_lookup_fn *lookup, void *data,
			struct server_overrides *ret_list);
