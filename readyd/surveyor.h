/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Keeps a survey (survey.h) current, without blocking the loop and without polling a quiet cluster.
 *
 * Pacemaker saves each change of the configuration in a file, which inotify reports. Changes of the status follow
 * events that the daemon reports here. After any event, surveys are repeated at growing intervals, for a few seconds or
 * for as long as the daemon asks for them.
 */
#pragma once

#include "readyd/survey.h"

struct log;
struct loop;
struct surveyor;

struct surveyor_ops {
	/* Fills in the request with allocated strings, which the surveyor frees. */
	void (*prepare)(struct survey_request *request, void *data);

	/* Takes over the survey, which reflects the cluster no earlier than at `started_ms` (CLOCK_MONOTONIC). */
	void (*on_survey)(struct survey *survey, long long started_ms, void *data);
};

/* Starts the first survey. */
struct surveyor *surveyor_open(struct loop *loop, const struct log *log,
			       const struct surveyor_ops *ops, void *data);
void surveyor_close(struct surveyor **surveyor);

/* Has a survey start after that delay. Unless it is 0, the pause that follows the previous survey applies too. */
void surveyor_notice_event(struct surveyor *surveyor, long long delay_ms);

/* Reports an action or command. A survey starts when these have paused, because a move needs the CPU first. */
void surveyor_notice_activity(struct surveyor *surveyor);

/* Continues the surveys, at most that far apart; with 0 they end. */
void surveyor_keep_polling(struct surveyor *surveyor, long long interval_max_ms);
