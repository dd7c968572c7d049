# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The database's runbooks of docs/operations, as events. Part of database.sh.

add_database_runbooks()
{
	events+=(gets_a_new_replication_password)
	if ((database_primaries == 1)); then
		events+=(becomes_the_primary is_rebuilt)
		weight_of[becomes_the_primary]=2
		weight_of[is_rebuilt]=2
	fi
	# The other pages print the commands for MariaDB, and for a node without further services.
	[[ $database_kind == mariadb ]] || return 0
	events+=(is_backed_up is_restored_from_a_dump has_its_replicas_verified)
	[[ $backup_options == partial ]] || events+=(is_restored_from_a_physical_backup)
	[[ ${#modules[@]} != 1 ]] || events+=(is_replaced)
}

becomes_the_primary()
{
	a_replica || return
	node=$REPLY
	open_runbook switchover "s/--to n2/--to $node/"
	eventually 60 follow "$node" --dry-run && eventually 60 follow "$node" '--to ' && follow "$node" 'mysql status'
}

data_directory_identity()
{
	on "$1" stat -c %i/%W /var/lib/mysql/mysql
}

has_other_data()
{
	local identity

	identity=$(data_directory_identity "$1") && [[ $identity != "$2" ]]
}

is_rebuilt()
{
	local before

	a_replica || return
	node=$REPLY
	before=$(data_directory_identity "$node")
	open_runbook verifying-replicas
	follow "$node" reinit && eventually "$recovery_seconds" has_other_data "$node" "$before"
}

gets_a_new_replication_password()
{
	local primary one

	node_of "$database_anchor" || return
	primary=$REPLY
	open_runbook password-rotation "s/n1:/$primary:/"
	follow "$primary" '>/etc/quorate/repl.secret.new' && offer_files "$primary" || return
	for one in "${nodes[@]}"; do
		[[ $one == "$primary" ]] || follow "$one" ':/etc/quorate/repl.secret.new' || return
	done
	follow "$primary" 'ALTER USER' && follow_everywhere 'mv /etc/quorate/repl.secret.new' || return
	sleep 10
	write_back
}

# back_up TEXT: runs that block of the runbook on a replica, and copies the result to the other nodes.
back_up()
{
	local one

	a_replica || return
	node=$REPLY
	open_runbook backup-and-restore
	on "$node" rm -rf /var/backups/quorate && follow "$node" "$1" || return
	for one in "${nodes[@]}"; do
		[[ $one == "$node" ]] || on "$node" tar -cSC /var/backups quorate |
			on "$one" sh -c 'rm -rf /var/backups/quorate && tar -xC /var/backups' || return
	done
}

is_backed_up()
{
	allow_failovers 0
	vary backup mariadb-dump 'mariadb-backup --prepare'
	back_up "$REPLY"
}

# A restore discards later commits, so the application is stopped before the backup. A table is then dropped by mistake.
# back_up_and_lose_a_table TEXT
back_up_and_lose_a_table()
{
	affects 'db-*'
	touch "$work/database-paused"
	sleep 2
	eventually 60 servers_match stopped "$(now)" && back_up "$1" && node_of "$database_anchor" &&
		root_sql "$REPLY" <<<'DROP TABLE app.archive'
}

resume_application()
{
	eventually "$recovery_seconds" database_recovered &&
		eventually 30 servers_match stopped "$(now)"
	rm "$work/database-paused"
}

is_restored_from_a_dump()
{
	back_up_and_lose_a_table mariadb-dump && node_of "$database_anchor" && follow "$REPLY" 'mariadb </var' &&
		resume_application
}

is_restored_from_a_physical_backup()
{
	local one

	back_up_and_lose_a_table 'mariadb-backup --prepare' && follow "$node" '--parameter-value Stopped' &&
		follow_everywhere --copy-back && follow "$node" '--delete-parameter target-role' &&
		follow "$node" force-election <<<lose-commits && resume_application || return
	for one in "${nodes[@]}"; do
		on "$one" rm -r /var/lib/mysql.old || return
	done
	write_back
}

has_its_replicas_verified()
{
	local primary

	allow_failovers 0
	node_of "$database_anchor" || return
	primary=$REPLY
	open_runbook verifying-replicas
	root_sql "$primary" <<<"DROP USER IF EXISTS checksum@'%'" && follow "$primary" 'CREATE USER' &&
		follow "$primary" --recursion-method
}

# The new machine has the same name and address, the packages and the site's option file, and nothing else.
is_replaced()
{
	local peer

	other_than "$node"
	peer=$REPLY
	open_runbook replacing-a-node "s/n3/$node/g; s/n1:/$peer:/g; s/server_id=13/server_id=$((10 * step_number + ${node#n}))/
		/www/d"
	follow "$peer" 'update on' && offer_files "$peer" && by_administrator "$node" save_environment &&
		follow "$node" scp || return
	by_administrator "$node" "rm -rf /var/lib/mysql /var/lib/mysql.* /var/lib/corosync/* $(manual_option_file mariadb)
		TMPDIR=/var/tmp mariadb-install-db --user=mysql --skip-test-db
		systemctl start mariadb" || return
	follow "$node" 'CREATE USER' && follow "$node" 'enable --now' && write_back &&
		eventually 60 on "$peer" sh -c "crm_mon -1 | grep 'Node $node: standby'" && follow "$peer" "$node --delete"
}
