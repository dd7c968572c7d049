/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The agent's access to the IPVS table: finds this resource's virtual services, compares them with
 * the daemon's desired table, and removes them.
 *
 * Functions return 0, or -errno with the call's fault set.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "lvs/ipvs_change.h"
#include "lvs/ipvs_kernel.h"

struct call;
struct ipvs_config;

struct kernel_table {
	struct ipvs ipvs;
	struct ipvs_table owned;  /* this resource's virtual services */
	struct ipvs_table wanted; /* the daemon's desired table */
};

#define KERNEL_TABLE_INIT ((struct kernel_table){.ipvs = IPVS_INIT, .owned = IPVS_TABLE_INIT})

int kernel_table_open(struct kernel_table *kernel, struct call *call);
void kernel_table_close(struct kernel_table *kernel);

/*
 * Fills kernel->owned with the virtual services listed in the daemon's file at `path` or in the
 * configuration, except those that another resource owns.
 */
int kernel_table_load_owned(struct kernel_table *kernel, struct call *call,
			    const struct ipvs_config *config, const char *path);

/* Counts the owned services that exist in the kernel. */
int kernel_table_count(struct kernel_table *kernel, struct call *call, size_t *ret_count);

/* Removes the owned services from the kernel. */
int kernel_table_remove(struct kernel_table *kernel, struct call *call);

/* Fills kernel->wanted from `want`, which is in the format of lvs/ipvs_text.h. */
int kernel_table_load_wanted(struct kernel_table *kernel, struct call *call, const char *want);

/*
 * Compares the kernel's table with kernel->wanted. Sets *ret_count to the number of differences,
 * and describes the first one in `text`.
 */
int kernel_table_compare(struct kernel_table *kernel, struct call *call, size_t *ret_count,
			 char text[IPVS_CHANGE_TEXT_MAX]);

#define AUTO_KERNEL_TABLE CLEANUP(kernel_table_close)
