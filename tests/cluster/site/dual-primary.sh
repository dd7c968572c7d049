# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The module `dual`: every way of moving the address of a dual-primary database, the conditions that make a move
# dangerous, clients of the nodes' own addresses, and a scheduled event. List it after `database`.

. "$site_lib/dual-faults.sh"

# In the first list, Pacemaker notifies the remaining server. In the second, neither server stops.
notified_moves=(goes_to_standby loses_its_database_server loses_power)
gentle_moves=(is_banned_for_the_address has_the_address_moved_away hands_over_the_writers has_a_failing_address
	loses_the_address)
address_moves=("${notified_moves[@]}" "${gentle_moves[@]}" is_fenced_by_hand loses_power_with_its_bmc)
direct_clients=()
# Even after a confirmation, Pacemaker waits for its own request: at most the head start plus stonith-timeout.
readonly failed_fencing_seconds=75

dual_choose()
{
	choose direct_writers yes no
	if commits_are_durable; then
		conflicts+=("${conflicts_if_durable[@]}")
		second_faults+=("${second_faults_if_durable[@]}")
	fi
	[[ $client_network == shared ]] || address_moves+=(loses_its_client_link)
}

choose_dual_event()
{
	vary kind move move move conflict second-fault any
	case $REPLY in
	move) highest_draw "$step_number/move" "${address_moves[@]}" ;;
	conflict) highest_draw "$step_number/conflict" "${conflicts[@]}" ;;
	second-fault) highest_draw "$step_number/second-fault" "${second_faults[@]}" ;;
	any) REPLY=$event ;;
	esac
	event=$REPLY
}

dual_plan()
{
	[[ -n ${EVENTS:-} ]] || choose_dual_event
	if matches "$event" "${conflicts[@]}"; then
		target=$database_anchor:0 condition=
	elif matches "$event" "${second_faults[@]}"; then
		target=$database_anchor:0 condition=a_backlog_builds_up
	elif matches "$event" "${address_moves[@]}"; then
		plan_move
	fi
}

plan_move()
{
	target=$database_anchor:0 condition=
	maybe_with a_backlog_builds_up yes yes no
	maybe_with a_slow_statement_runs yes no no
	maybe_with attributes_keep_changing yes no no no
	! matches "$event" "${notified_moves[@]}" || maybe_with notifications_are_lost yes no no
}

# maybe_with CONDITION yes|no...: adds the condition to the step, with these odds.
maybe_with()
{
	vary "with-$1" "${@:2}"
	[[ $REPLY == no ]] || condition+=${condition:+ }$1
}

dual_prepare()
{
	local one

	for one in "${nodes[@]}"; do
		printf '%s\n' '[mysqld]' event_scheduler=ON |
			on "$one" sh -c "cat >>/etc/mysql/$database_kind.conf.d/95-site.cnf" || return
	done
}

# The scheduled event numbers its runs. If it runs on both nodes, or on old data, a duplicate key stops replication.
dual_populate()
{
	node_of "$database_anchor" && database_client procedure | root_sql "$REPLY" app || return
	root_sql "$REPLY" <<-END
		CREATE DATABASE cron;
		CREATE TABLE cron.job (id INT PRIMARY KEY, node VARCHAR(64));
		CREATE TABLE cron.run LIKE cron.job;
		CREATE EVENT cron.tick ON SCHEDULE EVERY 1 SECOND DO
			INSERT INTO cron.run SELECT COALESCE(MAX(id), 0) + 1, @@hostname FROM cron.run;
	END
	event_runs_only_on "$REPLY"
}

# A direct client updates a row of its own. It fails with its node, so it is not among the clients that must always be
# served.
dual_clients()
{
	local one

	database_logs+=(db-slow)
	: >"$work/clients/db-slow"
	[[ $direct_writers == yes ]] || return 0
	for one in "${nodes[@]}"; do
		direct_clients+=("db-direct-$one")
		database_logs+=("db-direct-$one")
		log_client "db-direct-$one" database_client direct "192.0.2.${one#n}" "${one#n}" "$work/database-paused"
	done
}

dual_recovered()
{
	local client_names=("${direct_clients[@]}")

	all_served_since $(($(now) - 3000))
}

# dual_unharmed BEGUN: moving only the address interrupts no direct client. A dump blocks the one of its own node.
dual_unharmed()
{
	local name failovers=0 status=0

	[[ $condition != *notifications_are_lost* ]] || echo "lost notifications: $(xargs <"$work/lost-notifications")"
	matches "$event" "${gentle_moves[@]}" || return 0
	for name in "${direct_clients[@]}"; do
		[[ $condition == *a_backlog_builds_up* && $name != "db-direct-$node" ]] || unharmed "$name" "$1" || status=1
	done
	return "$status"
}

# event_runs_only_on NODE: every server receives the next runs of the scheduled event, and all are from that node.
event_runs_only_on()
{
	local one last runners

	last=$(root_sql "$1" <<<'SELECT COALESCE(MAX(id), 0) FROM cron.run') && sleep 3 || return
	for one in "${nodes[@]}"; do
		runners=$(root_sql "$one" <<<"SELECT DISTINCT node FROM cron.run WHERE id > $last" | xargs)
		[[ $runners == "$1" ]] || { echo "$one: the scheduled event runs on ${runners:-no node}, not on $1" && return 1; }
	done
}

dual_content()
{
	local holder

	[[ $1 == running ]] || return 0
	node_of "$database_anchor" && holder=$REPLY || return
	# docs/mysql/dual-primary.md prescribes this after a restore on both nodes.
	[[ $event != is_restored_from_a_physical_backup ]] || root_sql "$holder" <<<'ALTER EVENT cron.tick ENABLE' || return
	eventually 30 event_runs_only_on "$holder"
}

# Conditions.

entries_on()
{
	root_sql "$1" <<<'SELECT COUNT(*) FROM app.entry'
}

# The longer dump outlasts the detection and the fencing of a node.
a_backlog_builds_up()
{
	local before received applied

	vary backlog-before 3 6 12
	before=$REPLY
	vary backlog-after 4 40 40
	[[ $event != loses_power_with_its_bmc ]] || REPLY=$((REPLY + failed_fencing_seconds))
	dump_slowly "$before" "$REPLY" && received=$(entries_on "$node") && other_than "$node" &&
		applied=$(entries_on "$REPLY") || return
	echo "$REPLY has not applied $((received - applied)) commits"
	((applied < received))
}

is_sleeping()
{
	root_sql "$node" <<<"SELECT state FROM information_schema.processlist WHERE user = 'app'" | grep -q 'User sleep'
}

# The server continues the statement after its client has been disconnected.
a_slow_statement_runs()
{
	vary slow-statement 5 10 30
	log_client db-slow database_client slow "$database_writer" "$step_number" "$REPLY"
	eventually 10 is_sleeping
}

# Each change of a node attribute aborts the transition that is in progress.
attributes_keep_changing()
{
	other_than "$node"
	# shellcheck disable=SC2016 # expanded on the node
	on "$REPLY" setsid -f bash -c 'while ((SECONDS < 20)); do attrd_updater -n site-load -U $((++load)); sleep 0.2; done
		attrd_updater -n site-load -D' &>/dev/null
	eventually 10 on "$REPLY" attrd_updater -n site-load -Q
}

deliver_notifications_after()
{
	sleep "$1" && ln -s "$BUILD/agents/mysql" "$work/agent" && mv "$work/agent" "$LAB_AGENTS/mysql"
}

# For 30 s, Pacemaker calls a script that passes all other actions to the agent.
notifications_are_lost()
{
	: >"$work/lost-notifications"
	cat >"$work/agent" <<-END
		#!/bin/sh
		[ "\$1" = notify ] || exec "$BUILD/agents/mysql" "\$@"
		echo "\$OCF_RESKEY_CRM_meta_notify_type-\$OCF_RESKEY_CRM_meta_notify_operation" >>"$work/lost-notifications"
	END
	chmod 755 "$work/agent" && mv "$work/agent" "$LAB_AGENTS/mysql" && in_background deliver_notifications_after 30
}

# Events. Their node holds the address.

address_has_moved()
{
	node_of "$database_anchor" && [[ $REPLY != "$node" ]]
}

# constrained OPTION...: moves the address with a constraint of crm_resource, and then removes that.
constrained()
{
	on "$node" crm_resource --resource "$database_anchor" "$@" && eventually 60 address_has_moved || return
	sleep "$pause"
	on "$node" crm_resource --resource "$database_anchor" --clear
}

is_banned_for_the_address()
{
	constrained --ban --node "$node"
}

has_the_address_moved_away()
{
	other_than "$node"
	constrained --move --node "$REPLY"
}

switchover_is_not_refused()
{
	on "$node" quorate switchover "$database_anchor" --max-lag 2min --json >"$work/switchover"
	! jq -er 'select(.result == "refused") | "refused: " + .error' "$work/switchover" >>"$work/refusals"
}

# The command may refuse while a dump blocks the destination.
hands_over_the_writers()
{
	: >"$work/refusals"
	wait_pause=999 until_true 90 switchover_is_not_refused 2>/dev/null
	uniq -c "$work/refusals"
	jq -ce 'select(.result == "moved") | {result, duration_ms, warnings}' "$work/switchover" ||
		{ cat "$work/switchover" && return 1; }
	address_has_moved
}

# Pacemaker restarts the address in place until it reaches the recipe's migration-threshold of 3.
has_a_failing_address()
{
	local failure

	allow_failovers 3
	for failure in 1 2 3; do
		echo "failure $failure"
		on "$node" crm_resource --resource "$database_anchor" --fail --node "$node" || return
		sleep 2
		eventually 60 node_of "$database_anchor" || return
	done
	eventually 60 address_has_moved
}

# Another program removes the address from its interface.
loses_the_address()
{
	local nic=eth0

	[[ $client_network == shared ]] || nic=eth1
	on "$node" ip addr del "$database_writer/24" dev "$nic" && sleep 1 &&
		eventually "$usual_failover_seconds" all_served_since "$(now)"
}

loses_its_client_link()
{
	lab carrier off eth1 "$node" && eventually 60 address_has_moved || return
	fault_lasts
	lab carrier on eth1 "$node" || : # it may have lost power
}

is_unclean()
{
	at crm_mon -1 | grep "Node $node: UNCLEAN"
}

# The node cannot be fenced, so nothing happens until the administrator confirms that it is off.
loses_power_with_its_bmc()
{
	local survivor status=0

	affects 'db-*'
	other_than "$node"
	survivor=$REPLY
	cloud_api_fault refuse "$survivor" && lab poweroff "$node" && eventually 60 is_unclean || return
	sleep "$pause"
	on "$survivor" stonith_admin --confirm "$node" &&
		eventually $((failed_fencing_seconds + usual_failover_seconds)) all_served_since "$(now)" || status=1
	cloud_api_fault ok "$survivor" && lab boot "$node" nowait && return "$status"
}
