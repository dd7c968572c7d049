/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * What a daemon has before it joins its cluster: the lock, the parameters and its own address. Its
 * parts borrow the instance.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/inet.h"
#include "base/log.h"
#include "cluster/node.h"
#include "daemon/keeper.h"
#include "ocf/record.h"
#include "rsync/daemon/certificate.h"
#include "rsync/state/filter.h"
#include "rsync/state/setting.h"

struct fault;
struct rsync_config;

struct instance {
	struct log log;
	char resource[200];
	const char *record_path;
	struct record record; /* owns the strings of the configuration */
	struct rsync_config *config;
	struct filter filter;
	struct hooks *hooks;
	struct keeper keeper;
	int lock;
	struct loop *loop;
	struct node_list nodes;
	struct inet address;		   /* where this node serves */
	char peer[CERTIFICATE_OPTION_MAX]; /* the setting's */
	struct setting setting;
};

/*
 * Lock, parameters and filter. record: the path of the instance's record. 0 or -errno with the
 * fault set.
 */
int setup_begin(struct instance *instance, const char *record, struct fault *fault);

/* Loop, nodes and own address. 0 or -errno with the fault set. */
int setup_join(struct instance *instance, struct fault *fault);
void setup_end(struct instance *instance);

/* The configuration out of the record, anew. The old one stays when the new one is wrong. */
int setup_read_parameters(struct instance *instance, struct fault *fault);

const char *setup_node_name(const struct instance *instance, uint32_t node);
