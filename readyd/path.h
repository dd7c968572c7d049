/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Finds out whether an interface that has a carrier also forwards. A switch port may be blocked or belong to the wrong
 * VLAN, and a hypervisor may have lost its uplink.
 *
 * The only evidence is a witness's answer to this node's own probe. The gateway is the first witness; neighbors are
 * probed only if there is none, or if it is silent. Silence alone proves nothing, since the witness may be down. In a
 * trial, this node and another one therefore probe the same witness at the same time.
 *
 * A witness that limits its answers is probed more slowly, until it has answered steadily for a while.
 * These functions perform no I/O. Times are in milliseconds of CLOCK_MONOTONIC.
 */
#pragma once

#include <stddef.h>

#include "base/inet.h"

#define PATH_WITNESSES_MAX 6
#define PATH_SILENT_AFTER_PROBES 9
#define PATH_TRIAL_PROBES 5
#define PATH_FAST_INTERVAL_MS 100
/* The least time from the first unanswered probe until a path is in doubt. */
#define PATH_SILENT_AFTER_MS ((PATH_SILENT_AFTER_PROBES - 1LL) * PATH_FAST_INTERVAL_MS)

enum path_state {
	PATH_UNTESTED, /* there is no witness, or no result yet */
	PATH_FORWARDS,
	PATH_NO_GATEWAY, /* only a neighbor answers */
	PATH_SILENT,
};

struct witness {
	struct inet address;
	/* Probes since its last answer. One that the budget has delayed also counts for those that it replaces. */
	unsigned int unanswered;
	bool answered_late; /* its last answer has ended a gap */
};

struct trial {
	struct inet witness; /* family 0: there has been none */
	bool is_running;
	unsigned int steps, probes, answers;
	bool has_passed;      /* every probe was answered */
	long long probed_ms;  /* of the latest probe */
	long long awaited_ms; /* of the latest probe that has had time for its answer */
};

/* Starts zeroed. The owner sets is_serving. */
struct path {
	bool is_serving;
	long long stepped_ms;
	size_t backoff; /* 0 unless a witness seems to limit its answers */
	unsigned int steady_answers;
	struct witness witnesses[PATH_WITNESSES_MAX];
	size_t witness_count;
	bool has_gateway;	 /* it is the first witness */
	struct inet last_answer; /* family 0: no witness has ever answered */
	bool gateway_has_answered;
	unsigned int unanswered; /* probes since the last answer of any witness */
	bool has_tried_all;	 /* since that answer */
	bool retries_gateway;	 /* at once, because a neighbor has ended a silence */
	size_t probe_turn, trial_turn;
	struct trial trial;
};

/* A family of 0 means that there is no gateway. The previous one remains a witness. */
void path_set_gateway(struct path *path, const struct inet *gateway);

/* If there is no room, replaces a neighbor that does not answer. Returns whether it is a witness now. */
bool path_add_witness(struct path *path, const struct inet *address);
void path_remove_witness(struct path *path, size_t index);

/* Advances by one step. Returns the witness to probe, or NULL. */
const struct witness *path_next_probe(struct path *path, long long now_ms);

/* Returns the time of the next step. It can change with each answer. */
long long path_due_ms(const struct path *path);

/* Ignores a host that is no witness. */
void path_record_answer(struct path *path, const struct inet *address);

enum path_state path_state(const struct path *path);

/* Returns whether the state may still change without any change in the network. */
bool path_is_pending(const struct path *path);

/* Starts a trial, unless one is running. */
void path_start_trial(struct path *path, const struct inet *witness);

/* Starts a trial of a witness that does not answer, if there is one. The gateway has every other turn. */
void path_start_own_trial(struct path *path);

/*
 * Call it when another node has ended its trial. Prolongs this node's unless it has missed an answer meanwhile, because
 * the witness may have returned between the two.
 */
void path_align_trial(struct path *path, long long now_ms);

/* Returns whether the witness of the last trial has answered none of its probes, and none since. */
bool path_has_failed_trial(const struct path *path);

/* Returns whether a trial has neither had an answer nor failed yet. */
bool path_awaits_trial(const struct path *path);
