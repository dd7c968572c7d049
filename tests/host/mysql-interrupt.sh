# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
# settings: event_scheduler
#
# The mysql agent's operations of several steps, as rounds for ../interrupt.sh. Sets up a pair of real servers, with MySQL
# if MYSQL or MYSQL_VERSION is set. With SCENE_FS, an interruption is a power loss of the node, otherwise a SIGKILL.
#
#	interrupt_operation NAME [RE]   one of the functions operation_NAME below, at the points that match RE
#
# After the interruption only Pacemaker's usual actions run. The pair must become healthy without a command. Whenever a node
# accepts writes, or is promotable and in sync, its tables must equal what the test has committed.

SCENE_OPTIONS=event-scheduler=ON
# shellcheck source-path=SCRIPTDIR source=mysql-operations.sh
. "$(dirname "${BASH_SOURCE[0]}")/mysql-operations.sh"
# shellcheck source-path=SCRIPTDIR source=mysql-pacemaker.sh
. "$(dirname "${BASH_SOURCE[0]}")/mysql-pacemaker.sh"
# shellcheck source-path=SCRIPTDIR source=../interrupt.sh
. "$TOP/tests/interrupt.sh"

interrupt_setup "$WORK/interrupt" mysql quorate-mysql mariadb
wrap=("${interruptible[@]}")
SCENE_PARAMETERS+=(OCF_RESKEY_rejoin=auto "OCF_RESKEY_resync=$(is_mariadb && echo backup || echo clone)")
cluster_agent=interruptible_agent
pair_is_usable=
readonly convergence_seconds=90

# A donor listens on its node's address.
node_list() {
	echo db1=127.0.0.1:33101 db2=127.0.0.2:33102
}

notice_power_loss() {
	interrupted_frozen || return 0
	interrupt_end
	cluster_fence "$subject"
}

interruptible_agent() {
	local status=0
	notice_power_loss
	[[ ${role[$1]} != lost ]] || return 1
	agent "$@" || status=$?
	notice_power_loss
	return "$status"
}

# The oracle -----------------------------------------------------------------------------------------

# commit N: inserts a row into a table with a key, and into one without, where a repeated change causes no error.
commit() {
	((last_id += 1))
	timeout 60 mariadb --no-defaults --protocol=tcp --host=127.0.0.1 --port="3310$1" -uapp -papp app -e \
		"BEGIN; INSERT INTO t VALUES ($last_id, 0); INSERT INTO keyless VALUES ($last_id); COMMIT"
}

# Rows with node=0 are those of `commit`. Of the others, a client may not have learned the outcome.
content_is_right() {
	diff <(seq "$last_id" | sed 's/.*/t &\nkeyless &/' | sort) \
		<(sql "$1" "SELECT CONCAT('t ', id) FROM app.t WHERE node <= 0; SELECT CONCAT('keyless ', what) FROM app.keyless;
			SHOW TABLES FROM app LIKE 'errant%'" | sort) | head -n 10 | grep . && return 1
	compgen -G "$WORK/acked.*" >/dev/null || return 0 # only some operations run further clients
	[[ $(missing "$1") == 0 ]] || { echo "db$1 lacks $(missing "$1") acknowledged rows" && return 1; }
}

is_writable() {
	[[ $(sql "$1" 'SELECT @@read_only') == 0 ]]
}

claims_to_be_in_sync() {
	[[ ${role[$1]} == unpromoted && $(ledger) =~ sync=(db.,)?db$1 ]] && (($(score "$1") > 0))
}

# A replica gets time to apply its relay log, or to notice what the test has just done to it.
claim_is_true() {
	! claims_to_be_in_sync "$1" || content_is_right "$1"
}

claims_are_true() {
	local n writable=0
	for n in 1 2; do
		if is_writable "$n"; then
			((writable += 1))
			content_is_right "$n" || ! is_writable "$n" || { echo "db$n accepts writes with wrong content" && return 1; }
		elif [[ -n $(primary) ]] && ! interrupted_frozen; then
			eventually 20 claim_is_true "$n" || interrupted_frozen ||
				{ echo "db$n is promotable and in sync with wrong content" && return 1; }
		fi
	done
	((writable < 2)) || { echo 'both nodes accept writes' && return 1; }
}

pair_is_healthy() {
	local n
	n=$(primary)
	[[ -n $n ]] && claims_to_be_in_sync $((3 - n)) && is_writable "$n" &&
		[[ -z $(attribute 1 db-degraded)$(attribute 2 db-degraded) ]]
}

converge() {
	local end=$((SECONDS + convergence_seconds))
	while ((SECONDS < end)); do
		cluster_react || { echo 'a start or stop has failed' && return 1; }
		claims_are_true || return
		! pair_is_healthy || return 0
		sleep 0.3
	done
	echo "the pair does not become healthy: ${role[*]}; $(ledger)"
	printf '%s\n' "$(attribute 1 db-degraded)" "$(attribute 2 db-degraded)"
	return 1
}

# expect N QUERY RESULT
expect() {
	local result
	result=$(sql "$1" "$2" | xargs)
	[[ $result == "$3" ]] || { echo "db$1: $2: '$result' instead of '$3'" && return 1; }
}

# MySQL runs no event on a read-only server, whatever its status.
settings_are_right() {
	local n=$1 events="SELECT event_name FROM information_schema.events WHERE status = 'ENABLED'"
	expect "$n" "$events" nightly && expect "$n" 'SELECT @@event_scheduler' ON &&
		{ ! is_mariadb || expect $((3 - n)) "$events" ''; } &&
		expect "$n" "SELECT @@rpl_semi_sync_$(is_mariadb && echo master || echo source)_enabled" 1 &&
		expect 1 'SELECT @@sync_binlog, @@innodb_flush_log_at_trx_commit' '1 1' &&
		expect 2 'SELECT @@sync_binlog, @@innodb_flush_log_at_trx_commit' '1 1'
}

# The row that only the subject had must still be in one of its files.
errant_row_is_saved() {
	local datadir
	datadir=$(realpath "$WORK/db$subject")
	[[ -z $errant_row ]] || grep -rqsa "$errant_row" "$datadir"/quorate.errant-* {"$datadir","$WORK/db$subject"}.before-* ||
		{ echo "db$subject has not saved the errant row $errant_row" && return 1; }
}

pair_works() {
	local n
	n=$(primary)
	commit "$n" && content_is_right "$n" && eventually 30 content_is_right $((3 - n)) && same_everywhere 1 2 &&
		settings_are_right "$n"
}

# Rounds ---------------------------------------------------------------------------------------------

pair_create() {
	local n
	for n in ${SCENE_NODES:-}; do
		gone "$n" || crash "$n"
		agent "$n" stop
	done
	rm -rf "$WORK"/{db,rundir}[12] "$WORK"/{,disk?/}db*.{before-*,copy} "$WORK"/{cib,attributes}/* "$WORK"/acked.*
	node_make 1 2
	role=([1]=unpromoted [2]=unpromoted) last_id=0
	cluster 1 2 && role[1]=promoted && sql 1 "CREATE TABLE app.keyless (what VARCHAR(40));
		CREATE EVENT app.nightly ON SCHEDULE EVERY 1 DAY STARTS NOW() + INTERVAL 1 DAY DO SET @x = 1;
		CREATE EVENT app.retired ON SCHEDULE EVERY 1 SECOND DISABLE DO DELETE FROM app.keyless" && commit 1 &&
		eventually 30 content_is_right 2 && converge && eventually 30 disabled_event_is_recorded
}

# The watcher records that within seconds. The manual states this limit for a crash before then.
disabled_event_is_recorded() {
	grep -q ' events=-[^ ]' "$WORK"/lib1/*.ledger
}

# The servers are reused until a round fails.
operation_round() {
	local errant_row='' current standby
	[[ -n $pair_is_usable ]] || pair_create || return
	pair_is_usable=
	truncate -s 0 "$WORK"/log[12]
	current=$(primary) standby=$((3 - $(primary)))
	"operation_$operation" "$current" "$standby" && converge && interrupt_end_and_recover && pair_works &&
		errant_row_is_saved && pair_is_usable=yes && return
	tail -n 25 "$WORK"/log[12] | cut -c 1-260
	return 1
}

# The point may lie in the last monitor.
interrupt_end_and_recover() {
	rm -f "$interrupt_dir/target"
	notice_power_loss
	interrupt_end
	converge
}

interrupt_operation() {
	local operation=$1 cause=SIGKILL
	[[ -z ${SCENE_FS:-} ]] || cause='power loss' interrupt_by=(subject_loses_power)
	interrupt_each "$operation ($cause)" operation_round "${2:-}"
}

subject_loses_power() {
	power_loss "$subject"
}

begin_on() {
	subject=$1
	interrupt_begin "db$1"
}

# The operations, each called with the primary and the replica ---------------------------------------

operation_promotion() {
	cluster_demote "$1" || return
	begin_on "$2"
	cluster_promote "$2"
	interrupt_end_and_recover
}

# The primary crashes while the replica has acknowledged many commits without applying them.
operation_promotion_with_backlog() {
	local first=$((10000000 + 1000 * last_id))
	sql "$2" 'STOP REPLICA SQL_THREAD' && commit "$1" || return
	app "$1" "$(seq -f 'INSERT INTO t VALUES (%.0f, 1);' "$first" $((first + 599)))" || return
	seq "$first" $((first + 599)) >>"$WORK/acked.backlog"
	crash "$1" || return
	agent "$1" demote # without a notification, at which the replica would start applying
	agent "$1" stop && role[$1]=stopped || return
	begin_on "$2"
	cluster_promote "$2"
	interrupt_end_and_recover
}

# A client keeps writing until it is disconnected.
operation_demotion() {
	local first=$((20000000 + 10000 * last_id)) client
	seq "$first" $((first + 9999)) | sed 's/.*/INSERT INTO t VALUES (&, 1); SELECT &; DO SLEEP(0.005);/' |
		mariadb --no-defaults --protocol=tcp --host=127.0.0.1 --port="3310$1" -uapp -papp -BNn app \
			>"$WORK/acked.$first" 2>/dev/null &
	client=$!
	eventually 30 test -s "$WORK/acked.$first" || return
	begin_on "$1"
	cluster_demote "$1" && [[ ${role[$1]} != lost ]] && cluster_promote "$2"
	interrupt_end_and_recover || return
	wait "$client" || true
}

# write_errant N STATEMENTS: waits until the replica's monitor has noticed them.
write_errant() {
	begin_on "$1"
	write_on_replica "$1" "$2" || interrupted || return
	cluster_monitor "$1"
}

new_errant_row() {
	errant_row=errant-row-$last_id-end
}

# MariaDB only.
operation_flashback() {
	new_errant_row
	write_errant "$2" "DELETE FROM app.keyless WHERE what = '1'; INSERT INTO app.keyless VALUES ('$errant_row');
		UPDATE app.t SET id = -id WHERE id = 1"
}

# A maintenance statement changes no data, so only the replica's GTID history is reset.
operation_gtid_reset() {
	write_errant "$2" 'FLUSH PRIVILEGES'
}

operation_full_copy() {
	new_errant_row
	write_errant "$2" "CREATE TABLE app.errant (what VARCHAR(40)); INSERT INTO app.errant VALUES ('$errant_row')"
}

commit_waits() {
	sql "$1" "SHOW STATUS LIKE 'Rpl_semi_sync_%_wait_sessions'" | grep -qw 1
}

# The primary crashes with a commit that no replica has received, and must discard it when it starts again.
operation_truncation() {
	new_errant_row
	sql "$2" 'STOP REPLICA IO_THREAD' || return
	app "$1" "INSERT INTO keyless VALUES ('$errant_row')" >/dev/null &
	eventually 30 commit_waits "$1" && crash "$1" && cluster_demote "$1" && cluster_stop "$1" && cluster_promote "$2" &&
		commit "$2" || return
	begin_on "$1"
	cluster_start "$1" || interrupted
}
