// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/watcher/requests.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "base/num.h"
#include "daemon/server.h"
#include "mysql/watcher/cluster_link.h"
#include "mysql/watcher/environment.h"

#define REQUESTS_REPORTS_MS 1000 /* timeout for the other nodes' reports */

static void requests_drop_baseline(struct requests *r)
{
	while (r->baseline_count)
		gtid_release(&r->baseline[--r->baseline_count].received);
}

/*
 * Saves the nodes' current positions. A transaction in them that is missing from the primary's next
 * report is errant.
 */
static void requests_keep_baseline(struct requests *r)
{
	const struct peer_reports *reports = &r->link->reports;

	requests_drop_baseline(r);
	for (size_t i = 0; i < reports->count; i++) {
		const struct election_vote *vote = &reports->entries[i].report.vote;
		struct status_baseline *baseline = &r->baseline[r->baseline_count++];

		*baseline =
			(struct status_baseline){.received = GTID_SET_INIT(vote->received.flavour)};
		(void)snprintf(baseline->node, sizeof(baseline->node), "%s", vote->node);
		(void)gtid_unite(&baseline->received, &vote->received);
	}
}

static void requests_reply(struct server_request *request, const struct buf *text)
{
	server_answer(request, buf_error(text), buf_error(text) ? strerror(ENOMEM) : text->data);
}

static void requests_answer_status(struct requests *r, const struct requests_waiting *waiting)
{
	AUTO_BUF struct buf copy = BUF_INIT, text = BUF_INIT;
	struct status status = {
		.resource = r->env->resource,
		.self = r->env->self,
		.reports = &r->link->reports,
		.baseline = r->baseline,
		.baseline_count = r->baseline_count,
		.first_question = waiting->first,
		.last_question = waiting->first ? r->number : 0,
		.clustered = r->env->clustered,
		.quorate = cluster_link_is_quorate(r->link),
	};

	r->ops->status(&status, &copy, r->data);
	if (waiting->answer == REQUESTS_STATUS)
		status_print(&status, &text);
	else
		status_print_json(&status, &text);
	requests_reply(waiting->request, &text);
}

/* Replies with one report per line. */
static void requests_answer_votes(struct requests *r, const struct requests_waiting *waiting)
{
	const struct peer_reports *reports = &r->link->reports;
	AUTO_BUF struct buf text = BUF_INIT;

	for (size_t i = 0; i < reports->count; i++) {
		if (!cluster_link_is_answer(r->link, &reports->entries[i].report, r->number))
			continue;
		peer_report_print(&reports->entries[i].report, &text);
		buf_adds(&text, "\n");
	}
	requests_reply(waiting->request, &text);
}

/* Queries all nodes once on behalf of all pending requests. */
static void requests_ask(struct requests *r)
{
	for (size_t i = 0; i < r->count; i++)
		r->waiting[i].asked = true;
	if (!r->count)
		return;
	r->number = environment_now();
	(void)loop_timer_set(&r->late,
			     cluster_link_ask(r->link, r->number) ? 0 : REQUESTS_REPORTS_MS);
}

/*
 * Ends a round of reports and answers the waiting requests. A status request waits for two rounds:
 * positions from the first are compared with the primary's from the second, to find errant
 * transactions.
 */
static void requests_end_question(void *data)
{
	struct requests *r = data;
	size_t kept = 0;

	loop_timer_clear(&r->late);
	for (size_t i = 0; i < r->count; i++) {
		struct requests_waiting *waiting = &r->waiting[i];

		if (!waiting->asked || (waiting->answer != REQUESTS_VOTES && !waiting->round)) {
			waiting->round += waiting->asked;
			waiting->first = waiting->asked ? r->number : 0;
			r->waiting[kept++] = *waiting;
		} else if (waiting->answer == REQUESTS_VOTES) {
			requests_answer_votes(r, waiting);
		} else {
			requests_answer_status(r, waiting);
		}
	}
	r->count = kept;
	r->number = 0;
	requests_keep_baseline(r);
	requests_ask(r);
}

void requests_check(struct requests *r)
{
	if (r->number && cluster_link_all_answered(r->link, r->number))
		requests_end_question(r);
}

static void requests_wait(struct requests *r, struct server_request *request,
			  enum requests_answer answer)
{
	const struct requests_waiting waiting = {request, answer, false, 0, 0};

	if (!cluster_link_is_joined(r->link)) {
		if (answer == REQUESTS_VOTES) {
			server_answer(request, -ENOTCONN, "not connected to the cluster");
			return;
		}
		cluster_link_add_own(r->link);
		requests_answer_status(r, &waiting);
		cluster_link_drop_own(r->link);
		return;
	}
	if (r->count == REQUESTS_MAX) {
		server_answer(request, -EBUSY, "too many concurrent requests");
		return;
	}
	r->waiting[r->count++] = waiting;
	if (!r->number)
		requests_ask(r);
}

static void requests_poll(struct requests *r, struct server_request *request, const char *number)
{
	long long milliseconds;

	if (num_parse(number, 1, INT_MAX, &milliseconds))
		server_answer(request, -EINVAL, "look requires a timeout in milliseconds");
	else
		r->ops->look(request, milliseconds, r->data);
}

static void requests_copy(struct requests *r, struct server_request *request, bool wanted)
{
	int error = r->ops->copy(wanted, r->data);

	server_answer(request, error, error ? "full copies are disabled (resync=none)" : "");
}

void requests_handle(struct server_request *request, const char *line, void *data)
{
	struct requests *r = data;

	if (!strncmp(line, "look ", 5))
		requests_poll(r, request, line + 5);
	else if (!strcmp(line, "copy yes") || !strcmp(line, "copy no"))
		requests_copy(r, request, line[5] == 'y');
	else if (!strcmp(line, "release"))
		r->ops->release(request, r->data);
	else if (!strcmp(line, "reinit") || !strcmp(line, "reinit progress"))
		r->ops->reinit(request, !strcmp(line, "reinit"), r->data);
	else if (!strcmp(line, "quorum"))
		server_answer(request, cluster_link_is_quorate(r->link) ? 0 : -EPERM, "");
	else if (!strcmp(line, "recover"))
		server_answer(request, r->ops->recover(r->data), "");
	else if (!strcmp(line, "recovering"))
		server_answer(request, r->ops->is_recovering(r->data) ? 0 : -ENOENT, "");
	else if (!strcmp(line, "votes"))
		requests_wait(r, request, REQUESTS_VOTES);
	else if (!strcmp(line, "status"))
		requests_wait(r, request, REQUESTS_STATUS);
	else if (!strcmp(line, "status --json"))
		requests_wait(r, request, REQUESTS_STATUS_JSON);
	else
		server_answer(request, -EINVAL, "unknown request");
}

void requests_init(struct requests *r, struct environment *env, struct cluster_link *link,
		   const struct requests_ops *ops, void *data)
{
	*r = (struct requests){.env = env, .link = link, .ops = ops, .data = data};
	loop_timer_init(&r->late, env->loop, requests_end_question, r);
}

void requests_close(struct requests *r)
{
	loop_timer_clear(&r->late);
	requests_drop_baseline(r);
}
