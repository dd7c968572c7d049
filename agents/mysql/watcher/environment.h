/* SPDX-License-Identifier: BSD-3-Clause */
/* State shared by the watcher's modules: event loop, log, resource parameters and run record. */
#pragma once

#include <stdbool.h>

#include "base/log.h"
#include "mysql/node_names.h"
#include "ocf/call.h"

struct loop;

struct environment {
	struct loop *loop;
	struct log log;
	struct call call;
	char resource[200], self[NODE_NAME_MAX];
	bool clustered; /* a promotable instance with a node_list */
};

/* Returns deadline_now() in milliseconds. */
long long environment_now(void);
