// SPDX-License-Identifier: BSD-3-Clause

#include "readyd/surveyor.h"

#include <poll.h>
#include <sys/inotify.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/log.h"
#include "cib/cib_load.h"
#include "command/memory.h"
#include "daemon/blocking_job.h"
#include "daemon/loop.h"

#define CIB_DIRECTORY "/var/lib/pacemaker/cib"
#define CONFIGURATION_DELAY_MS 100 /* Pacemaker renames two files for each change */
#define SURVEY_TIMEOUT_MS 30000
#define FIRST_REPEAT_MS 500
#define REPEAT_FACTOR 3
#define LAST_REPEAT_MS 4500
#define PAUSE_PER_SURVEY_TIME 3 /* leaves the CPU to a transition that causes many events */
#define PAUSE_MAX_MS 4000
#define QUIET_MS 500
#define FALLBACK_INTERVAL_MS 10000 /* after an error, or without inotify */

struct survey_job {
	struct surveyor *surveyor;
	struct survey_request request; /* owns its strings */
	long long started_ms;
	struct survey survey;
	struct fault fault;
	int error;
};

struct surveyor {
	struct loop *loop;
	const struct log *log;
	const struct surveyor_ops *ops;
	void *data;
	int inotify_fd;
	struct blocking_job *job;
	struct loop_timer timer;
	long long due_ms; /* of the survey for an event; 0: none */
	long long pause_until_ms, active_since_ms;
	long long ended_ms, repeat_ms, interval_max_ms;
	bool is_urgent, has_failed;
};

static void schedule(struct surveyor *surveyor)
{
	const bool needs_fallback = surveyor->has_failed || surveyor->inotify_fd < 0;
	const long long limit_ms = surveyor->interval_max_ms ?:
					   (needs_fallback ? FALLBACK_INTERVAL_MS : 0);
	long long due_ms = surveyor->due_ms;

	if (!due_ms && surveyor->repeat_ms <= LAST_REPEAT_MS)
		due_ms = surveyor->ended_ms + surveyor->repeat_ms;
	else if (!due_ms && limit_ms)
		due_ms = surveyor->ended_ms + MIN(surveyor->repeat_ms, limit_ms);
	if (due_ms && !surveyor->is_urgent)
		due_ms = MAX(due_ms, surveyor->pause_until_ms);
	if (due_ms && !surveyor->job)
		loop_timer_set(&surveyor->timer, MAX(due_ms - clock_ms(CLOCK_MONOTONIC), 0));
	else
		loop_timer_clear(&surveyor->timer);
}

static void run_job(void *data)
{
	const struct deadline deadline = deadline_in(SURVEY_TIMEOUT_MS);
	struct survey_job *job = data;
	AUTO_CIB struct cib cib = CIB_INIT;

	job->error = cib_load(NULL, &deadline, &job->fault, &cib, NULL);
	if (job->error)
		return;
	skip_probes_if_too_many(&cib);
	job->error = survey_take(&cib, &job->request, &deadline, &job->fault, &job->survey);
}

static void free_job(void *data)
{
	struct survey_job *job = data;

	for (size_t i = 0; i < job->request.leaving_count; i++)
		free(job->request.leaving[i]);
	free((void *)job->request.leaving);
	for (size_t i = 0; i < job->request.recovered_count; i++)
		free(job->request.recovered[i]);
	free((void *)job->request.recovered);
	free(job->request.local_node);
	survey_release(&job->survey);
	free(job);
}

static void on_job_done(void *data)
{
	struct survey_job *job = data;
	struct surveyor *surveyor = job->surveyor;

	surveyor->job = NULL;
	surveyor->ended_ms = clock_ms(CLOCK_MONOTONIC);
	surveyor->pause_until_ms =
		surveyor->ended_ms +
		MIN((surveyor->ended_ms - job->started_ms) * PAUSE_PER_SURVEY_TIME, PAUSE_MAX_MS);
	if (job->error && !surveyor->has_failed)
		log_line(surveyor->log, LOG_WARNING, "cannot read the state of the cluster: %s",
			 job->fault.reason);
	surveyor->has_failed = job->error;
	if (!job->error)
		surveyor->ops->on_survey(&job->survey, job->started_ms, surveyor->data);
	free_job(job);
	schedule(surveyor);
}

static void start_job(void *data)
{
	static const struct blocking_job_ops ops = {run_job, on_job_done, free_job};
	struct surveyor *surveyor = data;
	struct survey_job *job = xcalloc(1, sizeof(*job));

	*job = (struct survey_job){.surveyor = surveyor, .started_ms = clock_ms(CLOCK_MONOTONIC)};
	surveyor->ops->prepare(&job->request, surveyor->data);
	surveyor->repeat_ms = surveyor->due_ms ?
				      FIRST_REPEAT_MS :
				      MIN(surveyor->repeat_ms * REPEAT_FACTOR, NO_NEXT_DECISION);
	surveyor->due_ms = surveyor->active_since_ms = 0;
	surveyor->is_urgent = false;
	if (!blocking_job_start(surveyor->loop, &ops, job, &surveyor->job))
		return;
	free_job(job);
	surveyor_notice_event(surveyor, FALLBACK_INTERVAL_MS);
}

static void on_configuration_saved(int fd, short events, void *data)
{
	char ignored[4096];

	while (read(fd, ignored, sizeof(ignored)) > 0)
		;
	surveyor_notice_event(data, CONFIGURATION_DELAY_MS);
}

struct surveyor *surveyor_open(struct loop *loop, const struct log *log,
			       const struct surveyor_ops *ops, void *data)
{
	struct surveyor *surveyor = xcalloc(1, sizeof(*surveyor));

	*surveyor = (struct surveyor){.loop = loop,
				      .log = log,
				      .ops = ops,
				      .data = data,
				      .inotify_fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC)};
	if (surveyor->inotify_fd >= 0 &&
	    (inotify_add_watch(surveyor->inotify_fd, CIB_DIRECTORY, IN_MOVED_TO) < 0 ||
	     loop_watch(loop, surveyor->inotify_fd, POLLIN, on_configuration_saved, surveyor)))
		(void)close(TAKE_FD(surveyor->inotify_fd));
	loop_timer_init(&surveyor->timer, loop, start_job, surveyor);
	surveyor_notice_event(surveyor, 0);
	return surveyor;
}

void surveyor_close(struct surveyor **surveyor)
{
	AUTO_FREE struct surveyor *closed = TAKE_PTR(*surveyor);

	if (!closed)
		return;
	blocking_job_abandon(&closed->job);
	loop_timer_clear(&closed->timer);
	if (closed->inotify_fd >= 0)
		loop_unwatch(closed->loop, closed->inotify_fd);
	cleanup_close(&closed->inotify_fd);
}

void surveyor_notice_event(struct surveyor *surveyor, long long delay_ms)
{
	const long long due_ms = clock_ms(CLOCK_MONOTONIC) + delay_ms;

	surveyor->is_urgent |= !delay_ms;
	surveyor->due_ms = surveyor->due_ms ? MIN(surveyor->due_ms, due_ms) : due_ms;
	schedule(surveyor);
}

void surveyor_notice_activity(struct surveyor *surveyor)
{
	const long long now_ms = clock_ms(CLOCK_MONOTONIC);

	surveyor->active_since_ms = surveyor->active_since_ms ?: now_ms;
	surveyor->pause_until_ms =
		MAX(surveyor->pause_until_ms,
		    MIN(now_ms + QUIET_MS, surveyor->active_since_ms + PAUSE_MAX_MS));
	surveyor_notice_event(surveyor, QUIET_MS);
}

void surveyor_keep_polling(struct surveyor *surveyor, long long interval_max_ms)
{
	surveyor->interval_max_ms = interval_max_ms;
	schedule(surveyor);
}
