/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The state of quorate-readyd. An event only updates a fact and calls watch_schedule_update(). The update then derives
 * everything from the facts:
 *
 *	evidence.c	this node's report, from the agents' checks and the probes; answers to other nodes' questions
 *	situation.c	the input of the decision, from all nodes' reports and Pacemaker's survey
 *	steps.c		the decision's step, and the node attributes
 *	revival.c	the probes that restart another node's daemon
 *	leftovers.c	the removal of a deleted resource's attributes and files
 *	requests.c	answers to the agents
 */
#pragma once

#include "base/log.h"
#include "readyd/agent_check.h"
#include "readyd/commands.h"
#include "readyd/exchange.h"
#include "readyd/network.h"
#include "readyd/surveyor.h"

/* The stages of giving way, in order. A start is refused in all but the first. */
enum departure_stage {
	DEPARTURE_NONE,
	DEPARTURE_AWAITS_STOP,	  /* a failure is reported, and Pacemaker has not yet acted on it */
	DEPARTURE_AWAITS_RESTART, /* the node can still stay, by allowing that start */
	DEPARTURE_FINAL, /* an action has failed; lasts until Pacemaker has given up this node */
};

struct watched_resource {
	struct watch *watch;
	const struct survey_resource *facts; /* in the current survey */
	struct agent_check check;	     /* without facts->agent it never runs */
	struct watched_link *links[READINESS_LINKS_MAX];
	struct resource_report report;
	struct readiness readiness; /* including faulty paths */
	bool is_assessed;	    /* the first check and the first probes have a result */
	bool is_reported;	    /* that has been so once, and the report is sent */
	bool had_problem;	    /* since the last decision, however briefly */
	long long asked_ms;	    /* when this node last set report.question */
	size_t answer_count;	    /* of the other nodes, to that question */
	long long released_ms;	    /* when this node last stopped holding the address */
	long long action_failed_ms;

	/* The latest question of another node, while it is unanswered. */
	struct resource_report other_question;
	long long other_asked_ms;

	struct history history;
	bool needs_placement, needs_cleanup_effect, fails_monitor;
	bool is_starting;      /* and its admission is being decided */
	long long changed_ms;  /* by a command or an action; earlier surveys are outdated */
	long long gave_way_ms; /* until the handover has ended */
	enum departure_stage departure;
	long long departure_ms; /* when the latest departure began */
	char departure_reason[FAULT_REASON_MAX];
	long long stayed_ms;		    /* when a departure last ended with its fault */
	long long suspect_since_ms;	    /* while it serves with a problem or a doubt */
	char published[READINESS_TEXT_MAX]; /* the value of RESOURCE-unready */
	long long published_ms;
	bool has_marker, has_shared_witnesses;
};

struct watch {
	struct loop *loop;
	struct log log;
	const char *node;
	struct network *network;   /* NULL without root's privileges */
	struct exchange *exchange; /* likewise */
	struct surveyor *surveyor;
	struct command_queue commands;
	struct check_slots check_slots;
	struct loop_timer update_timer, rewrite_timer;

	struct survey survey;
	long long survey_ms; /* when it started; 0 before the first one */
	struct watched_resource **resources;
	size_t resource_count;
	long long change_count;
	long long changed_ms; /* of any resource on any node */
	struct revival *revivals;
	size_t revival_count;
	struct deleted_resource *deleted;
	size_t deleted_count;
	struct pending_request *requests;
	size_t request_count;
};

#define WATCH_EACH_RESOURCE(resource, watch)                                                       \
	for (struct watched_resource **next_ = (watch)->resources, *(resource);                    \
	     next_ && next_ < (watch)->resources + (watch)->resource_count &&                      \
	     ((resource) = *next_);                                                                \
	     next_++)

/* Runs the update after that delay at the latest. */
void watch_schedule_update(struct watch *watch, long long delay_ms);

/* Returns NULL if the resource is not watched. */
struct watched_resource *watch_find(const struct watch *watch, const char *id);

const struct instance_facts *local_facts(const struct watched_resource *resource);

/* Returns another node's current report of the resource, or NULL. `node` indexes the survey's nodes. */
const struct resource_report *current_report_of(const struct watched_resource *resource,
						size_t node);

/* Returns whether that is another node, which is online and has not just left Corosync's membership. */
bool watch_is_other_member(const struct watch *watch, size_t node);

/* Returns whether another node is online, but its daemon does not report. */
bool watch_misses_daemon(const struct watch *watch);

/* Returns whether the node has reported a failure, and has not yet refused the restart. */
bool watch_departure_is_revocable(const struct watched_resource *resource);

/* Notes that something has changed the resource in Pacemaker, and has that surveyed. */
void watch_notice_change(struct watched_resource *resource);
