# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Administration through pcs and Pacemaker's tools. run.sh describes the interface of an action.

action failover switchover
do_switchover()
{
	allow_pause "$failover_limit"
	move_primary "$replica"
}

action disruptive ban_primary
do_ban_primary()
{
	allow_pause "$failover_limit"
	at pcs resource ban db-clone "$primary" --promoted && await 60 fails writable "$primary" && await_commits &&
		at pcs resource clear db-clone
}

action disruptive standby primary replica
do_standby()
{
	affects "$1"
	at pcs node standby "${!1}" && await 90 server_stopped "${!1}" && await_commits && at pcs node unstandby "${!1}"
}

disable_database()
{
	allow_outage
	at pcs resource disable db-clone && await 90 each server_stopped "${nodes[@]}" && rest
}

action disruptive disable_enable
do_disable_enable()
{
	disable_database && at pcs resource enable db-clone
}

action routine reprobe
do_reprobe()
{
	verify_failures && at pcs resource refresh db && rest
}

action routine unmanage resource node cluster
do_unmanage()
{
	case $1 in
	resource) at pcs resource unmanage db-clone && await_commits && at pcs resource manage db-clone ;;
	node) at pcs node maintenance "$primary" && await_commits && at pcs node unmaintenance "$primary" ;;
	cluster) maintenance true && await_commits && maintenance false ;;
	esac
}

action routine update_parameter
do_update_parameter()
{
	at pcs resource update db "retire_timeout=$((4000 + step_number))ms" && rest
}

action routine move_password_file
do_move_password_file()
{
	local node file=/var/log/repl-$step_number.secret

	for node in n1 n2 n3; do
		on "$node" cp -p /var/log/repl.secret "$file" || return
	done
	set_db_parameter replication_passwd_file "$file" && rest
}

action routine delete_attribute primary replica
do_delete_attribute()
{
	at attrd_updater --node "${!1}" --name readable --delete
}

# Adds n3 to a pair, or removes it from three servers.
action disruptive resize
do_resize()
{
	allow_restart n3
	if ((${#nodes[@]} == 2)); then
		nodes=(n1 n2 n3)
		set_db_parameter node_list "$(node_list)" && at pcs constraint delete not-n3
		return
	fi
	[[ $primary != n3 ]] || do_switchover || return
	nodes=(n1 n2)
	exclude_n3 && await 90 server_stopped n3 && rest && set_db_parameter node_list "$(node_list)"
}

# restart_daemons NODE pacemakerd [corosync]: as a package upgrade does, with the environment that they had.
restart_daemons()
{
	on "$1" timeout 90 bash -es "${@:2}" <<-'END' && lab wait online "$1" 90
		mapfile -d '' environment <"/proc/$(pidof -s pacemakerd)/environ"
		for daemon; do
			pid=$(pidof -s "$daemon")
			kill "$pid"
			while [[ -e /proc/$pid ]]; do sleep 0.2; done
		done
		(($# == 1)) || setsid -f env -i "${environment[@]}" corosync -f </dev/null &>/dev/null
		until corosync-quorumtool -s &>/dev/null; do sleep 0.2; done
		setsid -f env -i "${environment[@]}" pacemakerd </dev/null &>/dev/null
	END
}

action disruptive maintenance_restart_pacemaker primary replica
do_maintenance_restart_pacemaker()
{
	maintenance true && restart_daemons "${!1}" pacemakerd && rest && await_commits && maintenance false
}

# Writes must resume before maintenance ends.
action disruptive maintenance_restart_corosync primary replica
do_maintenance_restart_corosync()
{
	allow_pause "$failover_limit"
	maintenance true && restart_daemons "${!1}" pacemakerd corosync && rest && await_commits && maintenance false
}

action disruptive restart_cluster_stack primary replica
do_restart_cluster_stack()
{
	affects "$1"
	restart_daemons "${!1}" pacemakerd corosync
}

# A server that systemd started may be restarted when it is found, but not during its promotion. It may be
# writable until then, so the client is kept away from it.
action disruptive start_outside_cluster read-only skip-read-only
do_start_outside_cluster()
{
	local pid

	allow_restart "$replica"
	allow_failure "$replica"
	evacuate "$replica" && maintenance true && unstandby "$replica" &&
		lab client -- ip route add prohibit "192.0.2.${replica#n}" && start_manually "$replica" "--$1" &&
		verify_failures && at crm_resource --refresh --resource db --node "$replica" && rest && maintenance false &&
		await 90 reported_healthy && rest && lab client -- ip route delete prohibit "192.0.2.${replica#n}" || return
	pid=$(server_pid "$replica")
	writable "$replica" || do_switchover || return
	[[ $(server_pid "$replica") == "$pid" ]] || violation "the promotion restarted the server on $replica"
}

save_cib()
{
	at cibadmin --query >"$work/saved.xml"
}

push_saved_cib()
{
	at pcs cluster cib-push "$work/saved.xml" --config
}

action routine edit_cib_option delete garble
do_edit_cib_option()
{
	case $1 in
	delete) at crm_attribute --name db-quorate-ledger --delete ;;
	garble) at crm_attribute --name db-quorate-ledger --update 'epoch=x sync=,, managed by Puppet' ;;
	esac
}

action disruptive push_cib_after_switchover
do_push_cib_after_switchover()
{
	save_cib && do_switchover && push_saved_cib
}

# The primary loses power and stays off long enough for an election. The others either elect a primary, which the
# oracle then checks for lost rows, or report that they cannot.
lose_primary_for_a_while()
{
	allow_outage
	allow_failure "$primary" fence
	lab poweroff "$primary" && each "$1" "${replicas[@]}" && await_fencing "$primary" &&
		await 90 each answers "${replicas[@]}" || return
	until_true 6 acked_more $(($(acked) + 5)) || await 20 writes_or_reports "$(acked)"
	power_on "$primary"
}

writes_or_reports()
{
	acked_more $(($1 + 1)) || status_reports_problem
}

# Only the primary has the latest commits, and the CIB option stops saying so just before the primary dies.
action disruptive cib_option_then_crash delete garble rollback
do_cib_option_then_crash()
{
	local saved

	# The previous step may have deleted the option, which the primary restores within about 10 s.
	await 30 ledger && saved=$(ledger) && evacuate "${replicas[@]}" && await_commits || return
	if [[ $1 == rollback ]]; then
		at crm_attribute --name db-quorate-ledger --update "$saved"
	else
		do_edit_cib_option "$1"
	fi && lose_primary_for_a_while unstandby
}

# The pushed file ends the replicas' standby and lists them as in sync. The primary must wait for them again:
# commits that it acknowledges without them in its last second would be lost.
action disruptive push_cib_then_crash
do_push_cib_then_crash()
{
	save_cib && evacuate "${replicas[@]}" && await_commits && push_saved_cib &&
		await 90 each answers "${replicas[@]}" && rest && await_monitor && block_port 3306 "${replicas[@]}" || return
	sleep 1
	lose_primary_for_a_while unblock
}
