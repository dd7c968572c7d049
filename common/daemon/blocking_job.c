// SPDX-License-Identifier: BSD-3-Clause

#include "daemon/blocking_job.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "base/attr.h"
#include "daemon/loop.h"

#define BLOCKING_JOB_STACK_SIZE (256U * 1024)

struct blocking_job {
	struct loop *loop;
	const struct blocking_job_ops *ops;
	void *data;
	pthread_t thread;
	int event_fd; /* eventfd that wakes the loop; closed when the job is abandoned */
	/* Set by the thread when it ends, and by blocking_job_abandon(). The second frees the job. */
	atomic_bool finished_or_abandoned;
};

static void *blocking_job_thread_main(void *data)
{
	struct blocking_job *job = data;

	job->ops->run(job->data);
	if (!atomic_exchange(&job->finished_or_abandoned, true)) {
		(void)eventfd_write(job->event_fd, 1);
		return NULL;
	}
	job->ops->free_if_abandoned(job->data);
	free(job);
	return NULL;
}

static void blocking_job_on_finished(int fd, short events, void *data)
{
	AUTO_FREE struct blocking_job *job = data;

	(void)pthread_join(job->thread, NULL);
	loop_unwatch(job->loop, fd);
	(void)close(fd);
	job->ops->done(job->data);
}

/* Starts the thread with all signals blocked, because the event loop handles them. */
static int blocking_job_create_thread(struct blocking_job *job)
{
	pthread_attr_t attributes;
	sigset_t all, before;
	int r;

	(void)pthread_attr_init(&attributes);
	(void)pthread_attr_setstacksize(&attributes, BLOCKING_JOB_STACK_SIZE);
	(void)sigfillset(&all);
	(void)pthread_sigmask(SIG_SETMASK, &all, &before);
	r = pthread_create(&job->thread, &attributes, blocking_job_thread_main, job);
	(void)pthread_sigmask(SIG_SETMASK, &before, NULL);
	(void)pthread_attr_destroy(&attributes);
	return -r;
}

int blocking_job_start(struct loop *loop, const struct blocking_job_ops *ops, void *data,
		       struct blocking_job **ret_job)
{
	AUTO_CLOSE int event = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	AUTO_FREE struct blocking_job *job = calloc(1, sizeof(*job));
	int r = event < 0 ? -errno : job ? 0 : -ENOMEM;

	if (!r) {
		*job = (struct blocking_job){
			.loop = loop, .ops = ops, .data = data, .event_fd = event};
		r = loop_watch(loop, event, POLLIN, blocking_job_on_finished, job);
	}
	if (!r)
		r = blocking_job_create_thread(job);
	if (r) {
		loop_unwatch(loop, event);
		return r;
	}
	(void)TAKE_FD(event);
	*ret_job = TAKE_PTR(job);
	return 0;
}

void blocking_job_abandon(struct blocking_job **job)
{
	struct blocking_job *self = TAKE_PTR(*job);
	pthread_t thread;
	int event;

	if (!self)
		return;
	thread = self->thread;
	event = self->event_fd;
	loop_unwatch(self->loop, event);
	if (!atomic_exchange(&self->finished_or_abandoned, true)) {
		(void)pthread_detach(thread);
		(void)close(event);
		return;
	}
	(void)pthread_join(thread, NULL);
	(void)close(event);
	self->ops->free_if_abandoned(self->data);
	free(self);
}
