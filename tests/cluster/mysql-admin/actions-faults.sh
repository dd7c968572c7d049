# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Failures of servers, nodes and the network. run.sh describes the interface of an action.

action failover kill_primary
do_kill_primary()
{
	allow_failover
	kill_server "$primary"
}

action disruptive kill_replica
do_kill_replica()
{
	allow_restart "$replica"
	kill_server "$replica"
}

action disruptive kill_all_servers
do_kill_all_servers()
{
	allow_pause $((2 * failover_limit))
	allow_restart "${nodes[@]}"
	each kill_server "${nodes[@]}"
}

action disruptive hang_replicas
do_hang_replicas()
{
	local node

	allow_restart "${replicas[@]}"
	for node in "${replicas[@]}"; do
		allow_failure "$node"
		signal_server STOP "$node" || return
	done
	await_commits && await 20 status_reports_problem
	for node in "${replicas[@]}"; do
		signal_server CONT "$node" || : # the cluster may have killed it
	done
}

# Replication fails while the nodes remain cluster members.
action disruptive block_replication
do_block_replication()
{
	block_port 3306 "${replicas[@]}" && await_commits && await 30 reported_degraded "$replica" &&
		await "$stale_limit" unreadable "$replica" && each unblock "${replicas[@]}"
}

# lose_node FAULT NODE: writes must resume before the node returns. Nothing detects a frozen Pacemaker, so the
# administrator fences that node.
lose_node()
{
	allow_pause "$failover_limit"
	allow_restart "$2"
	allow_failure "$2" fence
	break_node "$1" "$2" || return
	[[ $1 != pacemaker ]] || at stonith_admin --fence "$2" --timeout 40 || return
	await_fencing "$2" && await_commits && power_on "$2"
}

action disruptive lose_primary poweroff cut corosync pacemaker
do_lose_primary()
{
	lose_node "$1" "$primary"
}

action disruptive lose_replica poweroff cut
do_lose_replica()
{
	lose_node "$1" "$replica"
}

# All nodes lose power, and one returns late.
action disruptive power_outage primary replica
do_power_outage()
{
	local node early=()

	allow_outage
	allow_failure "${!1}" fence
	for node in n1 n2 n3; do
		lab poweroff "$node" || return
		[[ $node == "${!1}" ]] || early+=("$node")
	done
	for node in "${early[@]}"; do
		lab boot "$node" nowait || return
	done
	await_fencing "${!1}" && rest && await 20 writes_or_reports "$(acked)" && power_on "${!1}"
}

outside_server= # PID

outside_sql()
{
	lab client -- timeout 10 mariadb --no-defaults --socket="$work/outside/socket" -BN -e "$1"
}

# start_outside_server SEMISYNC: a server on the client's machine that receives the primary's log from now on.
start_outside_server()
{
	local home=$work/outside position login

	rm -rf "$home" && cp -a "$work/installed" "$home" && rm -f "$home/auto.cnf" || return
	settings_of n9 | grep -v ^tmpdir= >"$home/my.cnf"
	(exec "$lab_lib/lab" client -- env -u TMPDIR "${binary:-mariadbd}" --defaults-file="$home/my.cnf" --user=mysql \
		--datadir="$home" --tmpdir="$home" --socket="$home/socket" --pid-file="$home/pid" </dev/null &>"$home.log") &
	outside_server=$!
	await 60 outside_sql 'DO 0' && position=$(sql "$primary" "SELECT @@$(dialect gtid_binlog_pos gtid_executed)") || return
	login="MASTER_HOST='192.0.2.${primary#n}', MASTER_USER='repl', MASTER_PASSWORD='$password'"
	outside_sql "$(dialect "SET GLOBAL gtid_slave_pos='$position'; CHANGE MASTER TO $login, MASTER_USE_GTID=slave_pos" \
		"SET GLOBAL gtid_purged='$position';
		CHANGE REPLICATION SOURCE TO ${login//MASTER/SOURCE}, SOURCE_AUTO_POSITION=1, GET_SOURCE_PUBLIC_KEY=1");
		SET GLOBAL rpl_semi_sync_$(dialect slave replica)_enabled=$1; START REPLICA IO_THREAD"
}

stop_outside_server()
{
	[[ -z $outside_server ]] || { kill -KILL "$outside_server" && wait "$outside_server"; } 2>/dev/null
	outside_server=
}

# acknowledging: the outside replica has the only copies of some commits when the primary's server dies.
action disruptive outside_replica asynchronous acknowledging
do_outside_replica()
{
	if [[ $1 == asynchronous ]]; then
		start_outside_server 0 && await_commits 100 && await 1 reported_healthy
	else
		allow_outage
		allow_exclusion "${nodes[@]}"
		start_outside_server 1 && await 20 reported_degraded "$primary" && block_port 3306 "${replicas[@]}" &&
			await_commits && kill_server "$primary" && each unblock "${replicas[@]}" && await_commits
	fi || return
	stop_outside_server
}
