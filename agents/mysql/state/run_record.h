/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * What the agent remembers about an instance between actions, until it is stopped: the typed form of
 * its keys in the run record (ocf/record.h).
 *
 * Actions, the watcher and its children share the file, possibly with an earlier release. Fields are
 * therefore stored one at a time, and keys that this release does not know are preserved.
 */
#pragma once

#include <limits.h>
#include <stddef.h>

#include "ocf/call.h"

/* The value of a number whose key is missing or invalid. Storing it removes the key. */
#define RUN_RECORD_UNSET LLONG_MIN

enum recorded_role {
	RECORDED_ROLE_NONE, /* not started by the agent, or being stopped */
	RECORDED_ROLE_STANDBY,
	RECORDED_ROLE_ACTIVE,
};

enum recorded_repair {
	RECORDED_REPAIR_NONE,
	RECORDED_REPAIR_PENDING, /* requested or running; actions other than stop leave the server alone */
	RECORDED_REPAIR_FAILED, /* no other repair is tried until the replica has recovered */
};

enum recorded_reader {
	RECORDED_READER_UNPUBLISHED,
	RECORDED_READER_NO,
	RECORDED_READER_YES,
};

/* Measures across actions how long a condition has held. */
struct run_timer {
	long long started_ms; /* on CLOCK_MONOTONIC; RUN_RECORD_UNSET if it is not running */
};

/*
 * A missing key reads as false, NULL, RUN_RECORD_UNSET or the first value of an enum. Strings point
 * into the call, because a GTID set has no maximum length. They are valid until their field is stored
 * or the record is reloaded.
 */
struct run_record {
	/* Role and promotion. */
	enum recorded_role role; /* as Pacemaker knows it; maintained by ocf/role.c */
	long long score;	 /* the promotion score that was last published */
	long long pending_score; /* passes a monitor's score to promotion_score() */
	bool unpromotable;	 /* a promotion would fail, so the score must prevent it */
	long long pending_promotion_epoch; /* of a promotion that waits for the applier */
	const char *promotion_timings;	   /* of the last promotion: "EPOCH@TIME:STEP=MS,..." */
	const char
		*promotion_binlog_position; /* MariaDB: where the binary log ended at that time */
	const char *demotion_position;	    /* the primary's GTIDs when its demotion completed */
	bool had_privileged_client; /* the demotion has ended a local session that ignores read_only */
	bool write_fenced;	    /* the write fence has made the primary read-only */
	bool events_pending;	    /* the primary has not enabled its scheduled events yet */
	bool impairment_reported; /* the other nodes were told of one, so it must be withdrawn */

	/* Dual-primary mode. */
	bool promoted_as_dual_primary;	  /* the mode then lasts until the stop */
	bool first_primary_needs_restart; /* it has no dual-primary settings, so the promotion waits */
	bool primary_crashed;		  /* the previous server did not stop cleanly */
	bool writes_blocked; /* new sessions are read-only, or were about to become so */
	bool steps_down;     /* in favour of the other primary, because of a conflict */
	bool state_claimed;  /* a claim on the replication state must be withdrawn */
	struct run_timer addresses_queried; /* since the shared addresses were last looked up */
	const char *rejoin_position; /* the other node must apply it to return to the in-sync set */
	const char *rejoin_state_version; /* "EPOCH:REVISION" for which that position is valid */

	/* A server that starts or hangs. */
	bool in_crash_recovery;	     /* a start has returned early, and a monitor must finish it */
	const char *startup_io_hash; /* of its I/O counters; storing it sets in_crash_recovery */
	struct run_timer startup_idle;	    /* that hash has not changed */
	struct run_timer unresponsive;	    /* the server does not answer */
	long long fail_count_before_report; /* Pacemaker's, before the watcher reported a failure */

	/* Repairs and full copies. */
	enum recorded_repair repair;
	const char *repair_error;  /* why the last corrective action failed; monitors report it */
	bool logins_refused;	   /* that action has found replicas that refuse the login */
	const char *resync_reason; /* set while the node waits for a full copy */
	bool reinit_requested;	   /* by the administrator, until a monitor requests the copy */
	bool copy_confirmed;	   /* by the same command, until that copy is installed */
	long long applier_retried_at; /* how many transactions were applied before a data error */
	const char *comparison_error; /* why the last comparison of the tables could not finish */
	struct run_timer comparison_pause; /* since that has happened again */

	/* Applying the relay log. */
	const char *catch_up_position;	     /* the applier must reach it before a promotion */
	long long saved_applier_threads;     /* the setting to restore; set during a replay */
	long long saved_sync_binlog;	     /* to restore; only releases up to 0.2.0 store it */
	long long saved_flush_log_at_commit; /* likewise */

	/* Acknowledgements, on a primary. */
	struct run_timer commits_waiting;    /* commits wait without progress */
	const char *ack_progress;	     /* "EPOCH:COUNT" of acknowledgements when that began */
	struct run_timer replica_missing;    /* an in-sync replica is disconnected */
	struct run_timer fencing_unknown;    /* the fencing history cannot be read */
	struct run_timer ack_stall_released; /* since stalled commits were last released */
	struct run_timer rejoin_delay;	     /* since a repeated release; no replica may join */

	/* Node attributes. */
	enum recorded_reader reader;	  /* the last value of the reader attribute */
	struct run_timer reader_grace;	  /* the node is READABLE_DURING_GRACE */
	const char *frozen_warning;	  /* the first warning of that grace period */
	struct run_timer attributes_sent; /* since the attributes were last resent */
};

/* Decodes one field of the record that the call has loaded, including the call's own changes. No I/O. */
#define run_record_get(call, field)                                                                \
	(run_record_read_at(call, offsetof(struct run_record, field)).field)

/* Like run_record_get(), for all fields. */
struct run_record run_record_read(const struct call *call);

/* Sets a field and saves it. Returns the result of call_store_in_record(). */
#define run_record_store(call, field, value) RUN_RECORD_WRITE(call, field, value, RUN_RECORD_SAVE)

/* Like run_record_store(), but does nothing if the call's record already contains the value. */
#define run_record_update(call, field, value)                                                      \
	RUN_RECORD_WRITE(call, field, value, RUN_RECORD_SAVE_IF_CHANGED)

/* Sets a field only in memory. It is saved with the next field, if the caller holds the lock. */
#define run_record_set_unsaved(call, field, value)                                                 \
	RUN_RECORD_WRITE(call, field, value, RUN_RECORD_IN_MEMORY)

bool run_timer_is_running(struct run_timer timer);

/* Returns the milliseconds since the timer started, or -1 if it is not running. */
long long run_timer_elapsed_ms(struct run_timer timer);

/* If `holds`, starts the timer unless it runs; otherwise clears it. Returns run_timer_elapsed_ms(). */
#define run_timer_track(call, timer, holds) run_timer_track_at(call, RUN_TIMER_OFFSET(timer), holds)

/* If `holds`, restarts the timer from zero; otherwise clears it. */
#define run_timer_restart_or_clear(call, timer, holds)                                             \
	run_timer_restart_or_clear_at(call, RUN_TIMER_OFFSET(timer), holds)

/* The implementation of the macros above, which let the compiler check a field's name and type. */

enum run_record_write_mode {
	RUN_RECORD_SAVE,
	RUN_RECORD_SAVE_IF_CHANGED,
	RUN_RECORD_IN_MEMORY
};

#define RUN_RECORD_WRITE(call, field, value, mode)                                                 \
	run_record_write_at(call, offsetof(struct run_record, field),                              \
			    &(const struct run_record){.field = (value)}, mode)

#define RUN_TIMER_OFFSET(timer)                                                                    \
	_Generic((struct run_record){0}.timer, struct run_timer                                    \
		 : offsetof(struct run_record, timer))

struct run_record run_record_read_at(const struct call *call, size_t offset);
int run_record_write_at(struct call *call, size_t offset, const struct run_record *values,
			enum run_record_write_mode mode);
long long run_timer_track_at(struct call *call, size_t offset, bool holds);
void run_timer_restart_or_clear_at(struct call *call, size_t offset, bool holds);
