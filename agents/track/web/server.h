/* SPDX-License-Identifier: BSD-3-Clause */
/* What check-web observes of one server (nginx, or one pool of php-fpm), and its decisions. */
#pragma once

#include <stddef.h>
#include <sys/types.h>

#include "base/attr.h"

#define STALL_REPORT_MS 2000
#define STALL_KILL_MS 10000

enum process_activity {
	PROCESS_ACTIVE,	 /* running, waiting for a CPU, or waiting for events or a backend */
	PROCESS_BLOCKED, /* a process of nginx that sleeps outside its event loop */
	PROCESS_IN_IO,	 /* the same, but uninterruptibly: it waits for storage or memory */
	PROCESS_STOPPED, /* by a signal, a debugger or the cgroup freezer */
};

struct web_process {
	pid_t pid, parent;
	bool is_nginx; /* otherwise php-fpm */
	bool is_master;
	enum process_activity activity;
	long long start_ticks; /* distinguishes processes with the same PID */
	long long cpu_ns;
	long long stalled_ms; /* for how long it is known to have used no CPU; 0 if it is active */
};

struct web_server {
	struct web_process
		*processes; /* owned: the masters, and the workers that take new requests */
	size_t count;
	bool connections_wait; /* in the accept queue of one of its listeners */
};

enum server_state {
	SERVER_SERVING,
	SERVER_SUSPECT, /* no worker is active, but that may be momentary */
	SERVER_HUNG,
};

/* Returns the state of a server that may make no progress for `patience_ms`. */
enum server_state web_server_state(const struct web_server *server, long long patience_ms);

/* Returns whether this process of the server is proven to hang, so that it must be killed. */
bool web_server_must_kill(const struct web_server *server, const struct web_process *process);

/* Returns the symptom of a hung server, for a message. */
const char *web_server_symptom(const struct web_server *server);

void web_server_release(struct web_server *server);

#define AUTO_WEB_SERVER CLEANUP(web_server_release)
