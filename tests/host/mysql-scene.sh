# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Fixture with real MariaDB servers for two or three nodes on one loopback interface. They run in private mount,
# network and PID namespaces, with their data in memory. The cluster tools are mocks: CIB options and node attributes
# are files, and crm_node reports the content of the file `quorate`. The test takes Pacemaker's role of ordering
# actions and notifications.
#
#	mysql_scene "$@"             first command of a test, after sourcing check.sh
#	node_make N...               nodes db1, db2 ... with empty databases, and a Corosync that connects their watchers
#	database_make N...           the same for machines that are not members of the cluster
#	agent N ACTION [K=V...]      runs the agent there, under the command in wrap=(), if any; its output
#	                             is left in the file said
#	notify N TYPE OPERATION [K=V...]
#	up N... / cluster N...       starts them; promotes the first, and the others replicate from it
#	sql N STATEMENT              as the database's root
#	app N STATEMENT              as a client over TCP, subject to read_only
#	server N                     the server's process id, by the data directory's lock
#	gone N                       whether there is none
#	has N ID                     whether app.t contains that row
#	ledger                       the replication state in the CIB
#	load_begin N / load_end      four writing clients on node N; acknowledged numbers in the file acked
#	missing N                    how many acknowledged rows that node lacks
#	crash N                      kills the server; for power_loss, see mysql-power.sh
#	kill_watcher N               the node is without one until its next monitor
#	fail_over FROM TO            Pacemaker's actions after the primary's server, but not its node, has crashed;
#	                             a third argument omits the notification
#	start_candidate N            starts a crashed primary that is to be elected again
#	rejoin N WRITER              starts a node that was stopped, and waits until it has caught up
#	is_repaired N [K=V...]       runs monitors, which request any repair, until that replica is no longer degraded
#	awaits_copy N RE [K=V...]    runs monitors until that replica waits for a manual copy, for a reason that matches
#	caught_up N WRITER           whether node N has caught up with the primary
#	same_everywhere N...         whether the table app.t is equal on those nodes

# shellcheck source-path=SCRIPTDIR source=../setups.sh
. "$(dirname "${BASH_SOURCE[0]}")/../setups.sh"
# shellcheck source-path=SCRIPTDIR source=mysql-accounts.sh
. "$(dirname "${BASH_SOURCE[0]}")/mysql-accounts.sh"
# shellcheck source-path=SCRIPTDIR source=mysql-power.sh
. "$(dirname "${BASH_SOURCE[0]}")/mysql-power.sh"
# shellcheck source-path=SCRIPTDIR source=mysql-corosync.sh
. "$(dirname "${BASH_SOURCE[0]}")/mysql-corosync.sh"

mysql_scene() {
	command -v mariadbd >/dev/null || {
		skip "${0##*/}" "needs mariadbd"
		check_done
	}
	check_inside "$@"
	# A client must not get a server's port as its source port while that server is down.
	echo '40000 60999' >/proc/sys/net/ipv4/ip_local_port_range
	wrap=()
	# shellcheck disable=SC2034 # for the tests' wrap=()
	traced=(env ASAN_OPTIONS=detect_leaks=0 strace -f) # LeakSanitizer fails under ptrace
	SCENE_PARAMETERS=()
	set -m
	mount --make-rprivate /
	mount -t tmpfs -o mode=755 tmpfs /run
	WORK=/run/scene
	mkdir "$WORK"
	# For servers that a test starts without the agent. Temporary tables are named after the PID, and servers of
	# concurrent tests can have the same PID.
	mkdir -m 1777 "$WORK/tmp"
	export TMPDIR=$WORK/tmp
	corosync_prepare
	scene_tools
	scene_template
	trap scene_print_logs EXIT
}

# The logs disappear with the namespace, so a failed test keeps them, and prints their ends.
scene_print_logs() {
	(($? != 0)) || return 0
	tail -n 80 "$WORK"/run?/log{,.err} "$WORK"/log? 2>/dev/null
	check_keep "$WORK" "$WORK"/run?/log* "$WORK"/log? "$WORK"/db?.cnf
}

# File-based mocks of the cluster tools.
scene_tools() {
	local tool
	mkdir -p "$WORK/bin" "$WORK/cib" "$WORK/attributes"
	echo 1 >"$WORK/quorate"
	echo db1 db2 db3 >"$WORK/members"
	cat >"$WORK/bin/crm_attribute" <<-END
		#!/bin/bash
		while ((\$#)); do
			case \$1 in --name) name=\$2; shift ;; -v) value=\$2 ;; -G) query=1 ;; esac
			shift
		done
		if [[ \${query:-} ]]; then
			[[ -f $WORK/cib/\$name ]] || exit 105
			cat "$WORK/cib/\$name"
		else
			echo "\$value" >"$WORK/cib/\$name"
			echo "\$value" >>"$WORK/ledgers"
		fi
	END
	cat >"$WORK/bin/cibadmin" <<-END
		#!/bin/bash
		exit 105 # no node is known to be fenced, and earlier releases fall back to crm_attribute
	END
	cat >"$WORK/bin/crm_node" <<-END
		#!/bin/bash
		if [[ \$1 == -p ]]; then echo "\$(<"$WORK/members")"; else echo "\$(<"$WORK/quorate")"; fi
	END
	cat >"$WORK/bin/attrd_updater" <<-END
		#!/bin/bash
		node=\${OCF_RESKEY_CRM_meta_on_node:-none} name=\$2 value=
		[[ \$3 == -[pQ] ]] || { echo "\$*" >>"$WORK/attributes/\$node"; exit; }
		if [[ \$3 == -Q ]]; then
			for file in "$WORK/cib/\$name"@*; do
				[[ -f \$file ]] || exit 105
				echo "name=\"\$name\" host=\"\${file##*@}\" value=\"\$(<"\$file")\""
			done
			exit
		fi
		while ((\$#)); do
			case \$1 in -N) node=\$2 ;; -U) value=\$2 ;; esac
			shift
		done
		echo "\$value" >"$WORK/cib/.\$\$" && exec mv "$WORK/cib/.\$\$" "$WORK/cib/\$name@\$node"
	END
	cat >"$WORK/bin/stonith_admin" <<-END
		#!/bin/bash
		echo '<pacemaker-result>'
		[[ ! -f $WORK/fencing.\$2 ]] || cat "$WORK/fencing.\$2"
		echo '</pacemaker-result>'
	END
	chmod 755 "$WORK"/bin/*
	for tool in crm_attribute cibadmin crm_node attrd_updater stonith_admin; do
		mount --bind "$WORK/bin/$tool" "/usr/sbin/$tool"
	done
}

# scene_options N: prints the node's option file, which ends with the lines of SCENE_OPTIONS.
scene_options() {
	database_options mariadb "$1" && printf '%s\n' "port=3310$1" "${SCENE_OPTIONS:-}"
}

# An empty database with the test accounts, which is copied for each node.
scene_template() {
	local t=$WORK/template
	mkdir "$t"
	chown mysql:mysql "$t"
	mariadb-install-db --no-defaults --user=mysql --datadir="$t" --skip-test-db \
		--auth-root-authentication-method=socket >"$WORK/install.log" 2>&1 || cat "$WORK/install.log"
	{
		printf '%s;\n' 'use mysql' 'flush privileges'
		scene_statements 'SLAVE MONITOR'
	} | mariadbd --no-defaults --datadir="$t" --user=mysql --bootstrap >"$WORK/bootstrap.log" 2>&1
}

database_make() {
	local n
	(umask 077 && echo secret-of-replication >"$WORK/secret")
	for n in "$@"; do
		rm -rf "${WORK:?}/lib$n"
		scene_options "$n" >"$WORK/db$n.cnf"
		# A server that starts deletes all temporary tables in its TMPDIR, so no two may share one.
		mkdir -p "$WORK/run$n" "$WORK/rundir$n" "$WORK/tmp$n"
		chown mysql:mysql "$WORK/run$n" "$WORK/tmp$n"
		if ! node_create "$n"; then
			check_not_ok "db$n has a mount namespace of its own"
			check_done
		elif [[ -z ${SCENE_FS:-} ]]; then
			cp -a "$WORK/template" "$WORK/db$n"
		elif ! node_install "$n"; then
			check_not_ok "db$n has a filesystem of its own ($SCENE_FS)"
			check_done
		fi
	done
}

node_make() {
	database_make "$@"
	SCENE_NODES="$*"
	echo "${*/#/db}" >"$WORK/members"
	corosync_start || {
		check_not_ok "Corosync connects the nodes"
		check_done
	}
}

# node_empty N...: makes stopped nodes fresh installations, with accounts, but no database.
node_empty() {
	local n
	for n in "$@"; do
		echo 'DROP DATABASE app;' | mariadbd --no-defaults --datadir="$WORK/db$n" --user=mysql --bootstrap \
			>>"$WORK/bootstrap.log" 2>&1
	done
}

node_list() {
	local n
	for n in $SCENE_NODES; do
		printf 'db%s=127.0.0.1:%s ' "$n" "$(port "$n")"
	done
}

# The port to which the other nodes connect. It is that of a proxy if the test has inserted one.
port() {
	cat "$WORK/port$1" 2>/dev/null || echo "3310$1"
}

agent_environment() {
	local n=$1
	environment=(
		PATH="$PATH" OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=db QUORATE_RUNDIR="$WORK/rundir$n"
		OCF_RESKEY_CRM_meta_on_node="db$n" OCF_RESKEY_CRM_meta_promoted_max="${PROMOTED_MAX:-1}"
		OCF_RESKEY_CRM_meta_timeout="${TIMEOUT_MS:-20000}" OCF_RESKEY_CRM_meta_notify=true
		OCF_RESKEY_datadir="$WORK/db$n" OCF_RESKEY_config="$WORK/db$n.cnf"
		OCF_RESKEY_socket="$WORK/run$n/sock" OCF_RESKEY_pid="$WORK/run$n/pid"
		OCF_RESKEY_log="$WORK/run$n/log" OCF_RESKEY_node_list="$(node_list)"
		OCF_RESKEY_replication_user=repl OCF_RESKEY_replication_passwd_file="$WORK/secret"
		QUORATE_STATEDIR="$WORK/lib$n" QUORATE_LIBEXECDIR="$BUILD/libexec" HA_LOGFILE="$WORK/log$n" TMPDIR="$WORK/tmp$n"
		"${SCENE_PARAMETERS[@]}"
	)
}

agent() {
	local n=$1 action=$2 environment status=0 given
	shift 2
	agent_environment "$n"
	given=("${@/#/OCF_RESKEY_}")
	on_node "$n" env -i "${environment[@]}" "${given[@]/#OCF_RESKEY_OCF_/OCF_}" "${wrap[@]}" \
		"$BUILD/agents/mysql" "$action" >"$WORK/said" 2>&1 || status=$?
	[[ $status == [078] ]] || echo "db$n $action: $status $(<"$WORK/said")"
	return "$status"
}

notify() {
	local n=$1 type=$2 operation=$3
	shift 3
	agent "$n" notify CRM_meta_notify_type="$type" CRM_meta_notify_operation="$operation" \
		"${@/#/CRM_meta_notify_}"
}

up() {
	local n
	for n in "$@"; do
		agent "$n" start || return 1
	done
}

# Pacemaker's sequence of actions for promoting a node when there is no primary to demote.
elect() {
	local writer=$1 n
	shift
	for n in "$writer" "$@"; do
		notify "$n" pre promote promote_uname="db$writer"
	done
	agent "$writer" promote || return 1
	for n in "$@" "$writer"; do
		notify "$n" post promote promote_uname="db$writer"
	done
}

cluster() {
	up "$@" && elect "$@"
}

sql() {
	mariadb --no-defaults --socket="$WORK/run$1/sock" -uroot -BN -e "$2" 2>&1
}

app() {
	mariadb --no-defaults --protocol=tcp --host=127.0.0.1 --port="3310$1" -uapp -papp -BN app -e "$2" 2>&1
}

# watcher_pids NODE [PGREP OPTION]
watcher_pids() {
	pgrep "${@:2}" -f "quorate-mysql daemon $WORK/rundir$1/"
}

has_no_watcher() {
	! watcher_pids "$1"
}

# The pattern also matches a child that the watcher has just forked.
kill_watcher() {
	kill -KILL "$(watcher_pids "$1" -o)" && eventually 60 has_no_watcher "$1"
}

# Watchers and agents also open the file briefly, to find the holder of the lock.
server() {
	local pid name
	for pid in $(fuser "$WORK/db$1/ibdata1" 2>/dev/null); do
		{ read -r name <"/proc/$pid/comm"; } 2>/dev/null || continue
		[[ $name == quorate-mysql || $name == mysql ]] || echo "$pid"
	done
}

ledger() {
	cat "$WORK/cib/db-quorate-ledger"
}

# Inserts one number per commit, and records the acknowledged ones in the file acked.
load_one() {
	local n=$1 from=$2
	exec 2>/dev/null
	seq "$from" 100 $((from + 9999000)) | while read -r id; do
		echo "INSERT INTO t VALUES ($id, $n); SELECT $id;"
	done | mariadb --no-defaults --protocol=tcp --host=127.0.0.1 --port="3310$n" -uapp -papp -BN -n \
		app >>"$WORK/acked.$n.$from"
}

load_begin() {
	local i
	loaders=()
	SCENE_ROUND=$((${SCENE_ROUND:-0} + 1))
	for i in 1 2 3 4; do
		load_one "$1" "$((SCENE_ROUND * 10000000 + i))" &
		loaders+=("$!")
	done
}

load_end() {
	local pid
	for pid in "${loaders[@]}"; do
		kill -KILL -- "-$pid"
		wait "$pid"
	done 2>/dev/null
	loaders=()
}

acked() {
	cat "$WORK"/acked.* 2>/dev/null | sort -n | uniq
}

missing() {
	local -
	set -o pipefail
	sql "$1" 'SELECT id FROM app.t' | sort -n >"$WORK/there" && acked | sort >"$WORK/told" &&
		sort "$WORK/there" | comm -23 "$WORK/told" - | wc -l || echo 'not counted'
}

gone() {
	[[ -z $(server "$1") ]]
}

has() {
	[[ $(sql "$1" "SELECT COUNT(*) FROM app.t WHERE id = $2") == 1 ]]
}

# lacks N ID: the server answers, and does not have the row.
lacks() {
	[[ $(sql "$1" "SELECT COUNT(*) FROM app.t WHERE id = $2") == 0 ]]
}

# start_manually N OPTION...: starts the node's server in the background, without the agent.
start_manually() {
	local n=$1 node_entry program=${REAL_MYSQL:+$WORK/mysql/mysqld}
	shift
	node_entry "$n"
	"${node_entry[@]}" "${program:-mariadbd}" --defaults-file="$WORK/db$n.cnf" --datadir="$WORK/db$n" --user=mysql \
		--pid-file="$WORK/run$n/pid" --log-error="$WORK/run$n/log" "$@" >/dev/null 2>&1 &
}

# hold_row N ID: blocks the applier at that row until release_row N. A promotion disconnects clients that hold locks, but
# a prepared transaction outlives its client.
hold_row() {
	sql "$1" "SET sql_log_bin=0; XA START 'held'; INSERT INTO app.t VALUES ($2, 0); XA END 'held'; XA PREPARE 'held'"
}

release_row() {
	sql "$1" "SET sql_log_bin=0; XA ROLLBACK 'held'"
	[[ -z $(sql "$1" 'XA RECOVER') ]]
}

crash() {
	kill -KILL "$(server "$1")" && eventually 60 gone "$1"
}

fail_over() {
	local from=$1 to=$2
	[[ ${3:-} == unnoticed ]] || notify "$to" pre demote demote_uname="db$from"
	agent "$from" demote
	agent "$from" stop || return 1
	agent "$to" promote || return 1
}

# With another value of rejoin, the server stays down until the other nodes have had time to elect one of themselves.
start_candidate() {
	agent "$1" start rejoin=manual && eventually 60 sql "$1" 'SELECT 1' && agent "$1" reload-agent
}

rejoin() {
	local node=$1 writer=$2
	notify "$writer" pre start start_uname="db$node"
	agent "$node" start || return 1
	eventually 60 caught_up "$node" "$writer" && notify "$writer" post promote
}

# monitor_replica N [K=V...]: a recurring monitor of the primary, and one of that replica. Prints why it is degraded.
monitor_replica() {
	agent "$(ledger | sed 's/.*writer=db\([0-9]\).*/\1/')" monitor CRM_meta_interval=10000 >&2
	agent "$1" monitor CRM_meta_interval=10000 "${@:2}" >&2 &&
		sed -n 's/^-n db-degraded -[UD] *//p' "$WORK/attributes/db$1" | tail -n 1
}

replica_state_matches() {
	local state
	state=$(monitor_replica "$1" "${@:3}") && echo "db$1 reports: $state" && [[ $state =~ $2 ]]
}

is_repaired() {
	eventually 60 replica_state_matches "$1" '^$' "${@:2}"
}

awaits_copy() {
	eventually 60 replica_state_matches "$1" "^replication has stopped: .*$2" "${@:3}"
}

caught_up() {
	[[ $(sql "$1" 'SELECT @@gtid_slave_pos') == $(sql "$2" 'SELECT @@gtid_binlog_pos') ]]
}

checksums() {
	local n
	for n in "$@"; do
		sql "$n" 'CHECKSUM TABLE app.t' | cut -f 2
	done
}

same_everywhere() {
	[[ $(checksums "$@" | sort -u | wc -l) == 1 ]]
}
