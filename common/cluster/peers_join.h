/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Joins and leaves a cpg group in separate threads (daemon/blocking_job.h), because libcpg's calls
 * have no timeout.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include <corosync/cpg.h>

struct blocking_job;
struct loop;

struct peers_join {
	cs_error_t error;
	bool connected; /* if set, pass `handle` to peers_leave(), even after an error */
	cpg_handle_t handle;
	int fd;
	uint32_t node; /* ID of the local node */
};

/*
 * Starts the join; `model` must have static lifetime. Returns 0, or -errno without calling
 * joined().
 */
int peers_join(struct loop *loop, const cpg_model_v1_data_t *model, const char *group,
	       void (*joined)(struct peers_join *join, void *data), void *data,
	       struct blocking_job **ret_job);

/* Closes the connection in the background, taking ownership of the handle. */
void peers_leave(struct loop *loop, cpg_handle_t handle);
