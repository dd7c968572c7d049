/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * What a node keeps on its own disks. Functions return 0 or -errno, unless noted otherwise.
 *
 * quorate.state is in the data directory, so restoring a backup restores its epoch. Its first line is
 * the replication state last known to this node, and its second the node's state at that time:
 * "state=writer partial=0".
 *
 * The files /var/lib/quorate/mysql-RESOURCE.* are outside it, so that restoring the data does not
 * restore them. QUORATE_STATEDIR overrides the place. `instance` is OCF_RESOURCE_INSTANCE.
 */
#pragma once

#include "base/deadline.h"
#include "mysql/state/dual_state.h"
#include "mysql/state/repl_state.h"
#include "ocf/record.h"

/* The states of an instance, as named in reports, in quorate.state and in quorate-mysql status. */
enum server_state {
	STATE_DOWN,		/* no server */
	STATE_NOT_REPLICATING,	/* read-only; neither receives nor applies */
	STATE_REPLICATING,	/* replicates from the primary */
	STATE_RECEIVER_STOPPED, /* applies its relay log, but receives and acknowledges nothing */
	STATE_PRIMARY,		/* the primary */
	STATE_DEMOTING,		/* a primary that is stopping its writes */
	STATE_DIVERGED,		/* the server's GTID positions contradict each other */
};

extern const char *const server_state_names[]; /* ends with NULL */

/* Returns whether a server in that state receives no transactions, so that it can vote. */
bool server_state_may_vote(enum server_state state);

struct node_state {
	struct repl_state repl; /* the replication state last known to this node */
	enum server_state server_state;
	/*
	 * Crash recovery may have discarded acknowledged commits (see election.h); cleared when the
	 * node next follows a primary or is promoted.
	 */
	bool may_lack_commits;
};

void node_state_print(const struct node_state *state, struct buf *text);
int node_state_parse(struct node_state *state, const char *text);

/* The file's name in the data directory, or in a full copy that will replace that directory. */
#define NODE_STATE_FILE "quorate.state"

/*
 * Read and durably write quorate.state in the directory `dir`. node_state_load() returns 0, -ENOENT
 * if the file is missing, -EINVAL if it is corrupt, or another -errno.
 */
int node_state_load(struct node_state *state, int dir);
int node_state_save(const struct node_state *state, int dir);

/* Read and write the stored copy (state/store.h). repl_state_save() returns 1 if it changed. */
int repl_state_load(const char *instance, struct repl_state *ret_repl);
int repl_state_save(const char *instance, const struct repl_state *repl);

/* Returns whether the filesystem of these files is read-only, as after an I/O error. */
bool statedir_is_read_only(void);

/* Takes the lock that orders the watcher's writes of state files with those of an action. */
int statedir_lock(const char *instance, const struct deadline *deadline, int *ret_fd);

/* Returns whether the file exists in the directory `dir`, or may exist because of an I/O error. */
bool datadir_has_marker(int dir, const char *name);

/* An earlier release has run a server on these data that was not promotable (mysql/paths.h). */
#define STANDALONE_MARKER_FILE "quorate.standalone"

/* The record that the resource's paths on this node follow the option file. Its only key is version (1). */
bool paths_record_exists(const char *instance);
int paths_record_save(const char *instance);

#define BOOT_ID_SIZE 64

/* Reads the kernel's identifier of this boot; "" if there is none. */
void read_boot_id(char id[BOOT_ID_SIZE]);

#define DATADIR_IDENTITY_SIZE 64

/*
 * The watermark is the GTID position that the data directory is known to have reached, by which
 * restored or replaced data are detected.
 *
 * It is exact after a clean stop and while a promotion purges the relay logs, and any directory that
 * contains the position is then accepted. Otherwise it is a lower bound, and the directory must also
 * consist of the same files.
 *
 * Its file consists of key=value lines, with the keys epoch, own, files, boot, position, durable
 * and, optionally, relay_synced.
 */
struct gtid_watermark {
	long long epoch; /* the epoch in which the node last replicated or was the primary */
	/* MySQL: number of transactions that originated on this server, excluding errant ones. */
	long long own_gtid_count;
	/* The result of datadir_identity(); "" if exact, or "incomplete" if a relay log is missing. */
	const char *datadir_id;
	const char *position;	      /* NULL if there is no watermark */
	const char *durable_position; /* the part of `position` that survives a power failure */
	bool relay_log_synced;	      /* the server was running with sync_relay_log=1 */
	bool predates_boot;
	bool damaged; /* the file exists but is unreadable, and `position` is NULL */
	struct record string_storage; /* owns the strings of a loaded watermark */
};

/* Loads the watermark; after a reboot, `position` is set to `durable_position`. */
void watermark_load(struct gtid_watermark *mark, const char *instance);
void watermark_release(struct gtid_watermark *mark);

/*
 * Stores the watermark durably. If `previous` is not NULL, the file is replaced only if it still
 * contains `previous`.
 */
int watermark_save(const struct gtid_watermark *mark, const struct gtid_watermark *previous,
		   const char *instance, const struct deadline *deadline);

/* Builds an identifier for the data files from an inode number and birth time, which no copy preserves. */
void datadir_identity(const char *datadir, char id[DATADIR_IDENTITY_SIZE]);

/*
 * An alert is a sign of lost or differing data. It is stored as a record with the keys version (1) and message. Monitors
 * report it until the file is removed; a full copy does not remove it. A later alert moves the message to the key
 * earlier-N, and refers to it. data_loss_alert_save() returns 0 or -errno,
 * and data_loss_alert_load() gives "" if there is none.
 */
int data_loss_alert_save(const char *instance, const char *message);
void data_loss_alert_load(const char *instance, char *message, size_t size);

/* Ends the latest alert if it starts with `prefix`; an earlier one takes its place. Returns 1 if so, 0 or -errno. */
int data_loss_alert_withdraw(const char *instance, const char *prefix);

/*
 * What a node remembers in dual-primary mode. The file is a record with the keys version (1), authority
 * ("local" or "peer"), single_address, set_aside, promoted and peer_events. All but the first are optional.
 */
struct dual_record {
	enum dual_authority authority;
	bool has_single_address;
	/* A read-only server has left a conflicting backlog out; its promotion must record the conflict. */
	bool backlog_set_aside;
	bool was_promoted; /* in this mode, since the last clean stop of the server */
};

void dual_record_load(const char *instance, struct dual_record *ret_record);

/* Appends the other node's last list of scheduled events (operations/events.c). */
void dual_record_load_peer_events(const char *instance, struct buf *list);

#define DUAL_KEY_SINGLE_ADDRESS "single_address"
#define DUAL_KEY_SET_ASIDE "set_aside"
#define DUAL_KEY_PROMOTED "promoted"
#define DUAL_KEY_PEER_EVENTS "peer_events"

/* These durably change one key, unless it has that value. NULL removes it. */
int dual_record_store(const char *instance, const char *key, const char *value,
		      const struct deadline *deadline);
int dual_record_store_authority(const char *instance, enum dual_authority authority,
				const struct deadline *deadline);
