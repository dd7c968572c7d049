// SPDX-License-Identifier: BSD-3-Clause
/*
 * Replaces the operations whose subject is not simulated: scheduled events, settings, locks, data that predate
 * the cluster, and saved copies of logs. They succeed, and find nothing. Tests of real servers cover them.
 */

#include <errno.h>

#include "host/proc.h"
#include "mysql/check_host.h"
#include "mysql/copy/staging.h"
#include "mysql/operations/fingerprint.h"
#include "mysql/operations/incomplete_transaction.h"
#include "mysql/operations/operations.h"
#include "mysql/paths.h"
#include "ocf/attribute_cache.h"
#include "ocf/readiness.h"
#include "ocf/rejected_params.h"
#include "ocf/start_gate.h"

/* NOLINTBEGIN(bugprone-macro-parentheses): the argument is a declarator */
#define RETURNS(value, function)                                                                   \
	function                                                                                   \
	{                                                                                          \
		return value;                                                                      \
	}
#define SUCCEEDS(function) RETURNS(0, int function)
#define DOES_NOTHING(function) RETURNS(, void function)
/* NOLINTEND(bugprone-macro-parentheses) */

/* clang-format off */
SUCCEEDS(bootstrap_archive_binlogs(struct context *ctx))
SUCCEEDS(bootstrap_copy_gtid_history(struct context *ctx, const struct binlog_state *primary))
SUCCEEDS(bootstrap_set_initial_gtid(struct context *ctx))
SUCCEEDS(check_settings_after_start(struct context *ctx))
SUCCEEDS(durability_sync_info_files(struct context *ctx))
SUCCEEDS(errant_save_from_stopped_server(struct context *ctx, const struct binlog_state *theirs))
SUCCEEDS(errant_save_relay_logs(struct context *ctx))
SUCCEEDS(errant_scan_and_save(struct context *ctx, const struct server_status *primary))
SUCCEEDS(events_disable(struct context *ctx))
SUCCEEDS(events_enable(struct context *ctx))
SUCCEEDS(events_follow_address(struct context *ctx))
SUCCEEDS(events_record_disabled(struct context *ctx, struct repl_state *next))
SUCCEEDS(fingerprint_databases(struct context *ctx, uint32_t *ret_fingerprint))
SUCCEEDS(full_copy_set_gtids(struct context *ctx))
SUCCEEDS(incomplete_transaction_abandon(struct context *ctx))
SUCCEEDS(mysql_check_host(struct call *call, const void *config))
SUCCEEDS(readiness_admit(struct call *call))
SUCCEEDS(readiness_admit_restart(struct call *call))
SUCCEEDS(readiness_fails_monitor(struct call *call, struct readiness *readiness, long long tolerance_ms))
SUCCEEDS(replica_await_first_event(struct context *ctx, long long ms))
SUCCEEDS(replica_flag_unlogged_change(struct context *ctx))
SUCCEEDS(replica_stop_other_channels(struct context *ctx))
SUCCEEDS(save_binlog_index_path(struct context *ctx))
SUCCEEDS(server_allow_own_writes(struct context *ctx))
SUCCEEDS(server_set_dual_primary_id(struct context *ctx, int id))
SUCCEEDS(sessions_are_blocking_applier(struct context *ctx))
SUCCEEDS(sessions_kill_all_to_unblock(struct context *ctx))
SUCCEEDS(source_configure_semisync(struct context *ctx))
SUCCEEDS(staging_check_installable(const struct staging *staging))
SUCCEEDS(staging_count_kept_data(const struct mysql_config *config, time_t since))
SUCCEEDS(staging_keep_data(const struct mysql_config *config, const char *cause, struct fault *fault))
SUCCEEDS(staging_open(struct staging *staging, struct call *call, const struct mysql_config *config))
SUCCEEDS(start_gate_register(struct call *call, bool wanted))

RETURNS(1, int server_has_dual_primary_id(struct context *ctx, const struct config_node *node, int id))
RETURNS(-ENOENT, int proc_read(pid_t pid, const char *name, struct buf *text))
RETURNS(false, bool cached_attribute_may_exist(const struct call *call, const char *name))
RETURNS(false, bool events_are_pending(const struct context *ctx))
RETURNS(false, bool readiness_is_published(const struct call *call))
RETURNS(false, bool rejected_params_withdraw(struct call *call))
RETURNS(false, bool sessions_warn_of_privileged_client(struct context *ctx))

DOES_NOTHING(attribute_cache_unlink(const struct call *call))
DOES_NOTHING(cached_attribute_invalidate(struct call *call, const char *name))
DOES_NOTHING(call_unsetenv_secrets(const struct call *call))
DOES_NOTHING(events_set_pending(struct context *ctx))
DOES_NOTHING(paths_mark_standalone_datadir(struct call *call, const struct mysql_config *config, pid_t server))
DOES_NOTHING(readiness_report_idle(struct call *call, const void *config))
DOES_NOTHING(readiness_withdraw(struct call *call))
/* clang-format on */
