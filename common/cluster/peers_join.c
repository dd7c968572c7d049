// SPDX-License-Identifier: BSD-3-Clause

#include "cluster/peers_join.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/blocking_job.h"

#define JOIN_TRIES 100
/*
 * Polling interval. Corosync returns "try again" while a membership forms, and sends no
 * event when it is ready.
 */
#define JOIN_PAUSE_MS 50

struct join_job {
	struct peers_join join;
	const cpg_model_v1_data_t *model;
	struct cpg_name group;
	void (*joined)(struct peers_join *, void *);
	void *data;
};

static cs_error_t join_group(cpg_handle_t handle, const struct cpg_name *group)
{
	cs_error_t error = CS_ERR_TRY_AGAIN;

	for (int i = 0; i < JOIN_TRIES && error == CS_ERR_TRY_AGAIN; i++) {
		if (i)
			(void)poll(NULL, 0, JOIN_PAUSE_MS);
		error = cpg_join(handle, group);
	}
	return error;
}

static void join_run(void *data)
{
	struct join_job *job = data;
	struct peers_join *join = &job->join;
	cpg_model_v1_data_t model = *job->model;
	unsigned int node = 0;

	join->error =
		cpg_model_initialize(&join->handle, CPG_MODEL_V1, (cpg_model_data_t *)&model, NULL);
	join->connected = join->error == CS_OK;
	if (join->error == CS_OK)
		join->error = cpg_fd_get(join->handle, &join->fd);
	if (join->error == CS_OK)
		join->error = cpg_local_get(join->handle, &node);
	if (join->error == CS_OK)
		join->error = join_group(join->handle, &job->group);
	join->node = node;
}

static void join_done(void *data)
{
	struct join_job *job = data;

	job->joined(&job->join, job->data);
	free(job);
}

static void join_abandon(void *data)
{
	struct join_job *job = data;

	if (job->join.connected)
		(void)cpg_finalize(job->join.handle);
	free(job);
}

int peers_join(struct loop *loop, const cpg_model_v1_data_t *model, const char *group,
	       void (*joined)(struct peers_join *join, void *data), void *data,
	       struct blocking_job **ret_job)
{
	static const struct blocking_job_ops ops = {join_run, join_done, join_abandon};
	struct join_job *job = calloc(1, sizeof(*job));
	int r;

	if (!job)
		return -ENOMEM;
	job->model = model;
	job->joined = joined;
	job->data = data;
	(void)snprintf(job->group.value, sizeof(job->group.value), "%s", group);
	job->group.length = (uint32_t)strlen(job->group.value);
	r = blocking_job_start(loop, &ops, job, ret_job, NULL);
	if (r)
		free(job);
	return r;
}

static void leave_run(void *data)
{
	const cpg_handle_t *handle = data;

	(void)cpg_finalize(*handle);
}

void peers_leave(struct loop *loop, cpg_handle_t handle)
{
	static const struct blocking_job_ops ops = {leave_run, free, free};
	cpg_handle_t *copy = malloc(sizeof(*copy));
	struct blocking_job *job = NULL;

	if (!copy)
		return;
	*copy = handle;
	if (blocking_job_start(loop, &ops, copy, &job, NULL))
		free(copy);
	blocking_job_abandon(&job);
}
