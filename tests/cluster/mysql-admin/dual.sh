# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Dual-primary mode for the administration tests. Rows are inserted on both servers, and one row is updated through a
# virtual IP that is configured as in docs/recipes/database-dual. `primary` is the node with that address, and
# `replica` the other primary.

update_addresses=(192.0.2.200)

# The other actions need a replica, or change a table that the other primary writes to.
for name in "${catalog[@]}"; do
	case $name in
	kill_primary | kill_replica | kill_all_servers | hang_replicas | lose_primary | lose_replica | shutdown) ;;
	standby | ban_primary | disable_enable | reprobe | unmanage | update_parameter | restart_cluster_stack) ;;
	table_maintenance | bulk_change | manage_accounts | rotate_logs | dump | kill_connections | outside_replica) ;;
	hang_disk | fill_disk | block_one_way | long_statement) ;;
	*) unset "kinds[$name]" ;;
	esac
done

# Replication fails while both nodes remain cluster members. Either primary may be the one that continues.
action disruptive split_primaries
do_split_primaries()
{
	local first

	allow_pause "$failover_limit"
	allow_exclusion "${nodes[@]}"
	on "$replica" nft "add table inet admin; add chain inet admin in { type filter hook input priority 0; };
		add rule inet admin in ip saddr 192.0.2.${primary#n} tcp sport 3306 drop" &&
		await 30 status_reports_problem && await_commits 20 || return
	first=$(acked)
	await 60 fails one_writer && await_commits 50 || return
	# The second primary commits until it is excluded, because the first still acknowledges.
	(($(moves "$first") <= 1)) || violation "both primaries acknowledged commits without replication"
	unblock "$replica"
}

# The address moves as in a failover, so that the other primary applies the last update first.
move_primary()
{
	evacuate "$primary" && unstandby "$primary"
}

eval "clone_$(declare -f create_resource)"
create_resource()
{
	clone_create_resource && at cibadmin --modify --scope configuration --xml-text "<configuration><resources>
		<primitive id='writer' class='ocf' provider='quorate' type='vip'>
		$(attributes_xml instance writer ip=192.0.2.200/24 kill_connections=true)
		$(attributes_xml meta writer resource-stickiness=100)</primitive></resources><constraints>
		<rsc_colocation id='with-db' rsc='writer' with-rsc='db-clone' with-rsc-role='Promoted' score='INFINITY'/>
		$(order_writer promote true) $(order_writer demote false) $(order_writer stop false)
		</constraints></configuration>"
}

# order_writer ACTION SYMMETRICAL
order_writer()
{
	echo "<rsc_order id='after-$1' first='db-clone' first-action='$1' then='writer' then-action='start'
		kind='Optional' symmetrical='$2'/>"
}

writer_is()
{
	local node

	node=$(at crm_resource --resource writer --locate --quiet 2>/dev/null) && [[ $node == n[12] ]] && writer=$node
}

one_writer()
{
	each writable "${nodes[@]}"
}
