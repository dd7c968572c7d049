# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Failures and mistakes that concern the database. Part of database.sh.

# docs/mysql/health.md: clients of an unhealthy primary wait for about 20 s more than health_timeout, which is 20 s.
readonly unhealthy_primary_seconds=50
# The same page: if space is freed before health_timeout, the primary stays, and retries its write after 60 s.
readonly full_disk_seconds=65

# Relaxed flushing and MyISAM rely on a server that keeps running.
commits_are_durable()
{
	[[ $redo_flush/$binlog_sync/$visit_engine == 1/manual/InnoDB ]]
}

add_database_events()
{
	events+=(loses_its_database_server loses_its_database_watcher loses_its_database_agent has_a_hung_database_server
		has_a_full_database_disk is_firewalled_from_the_other_servers gets_a_new_database_disk)
	weight_of[loses_its_database_server]=4
	conditions+=(a_dump_runs)
	# A write to either of two primaries is an ordinary commit.
	if ((database_primaries == 1)); then
		events+=(takes_an_errant_write)
		weight_of[takes_an_errant_write]=3
		[[ $database_kind == mariadb ]] ||
			events+=(sees_the_primary_crash_in_a_bulk_load sees_the_primary_crash_in_a_physical_backup)
	fi
	# A replicated directory's recent files rely on a node that keeps its power.
	if commits_are_durable && is_the_only_service; then
		events+=(sees_the_whole_site_lose_power)
	fi
}

# a_replica: sets REPLY to the event's node, or to another one if the clients write there.
a_replica()
{
	node_of "$database_anchor" || return
	if [[ $REPLY == "$node" ]]; then
		other_than "$node"
	else
		REPLY=$node
	fi
}

# dump_slowly BEFORE AFTER: starts a dump on a replica, and returns BEFORE seconds later. It then runs for AFTER seconds
# more. It locks the tables, as it does by default, and its destination is slow. The applier falls behind meanwhile.
dump_slowly()
{
	local before=$1 after=$2 program=mariadb-dump

	[[ $database_kind == mariadb ]] || program="$MYSQL/bin/mysqldump --set-gtid-purged=OFF"
	a_replica || return
	on "$REPLY" setsid -f sh -c "$program --socket=/run/mysqld/mysqld.sock app |
		{ head -c 20000 >/run/dump; sleep $((before + after)); cat >/dev/null; }" &>/dev/null || return
	sleep "$before"
	on "$REPLY" grep -q 'CREATE TABLE' /run/dump
}

a_dump_runs()
{
	local before

	vary dump-before 3 6 12
	before=$REPLY
	vary dump-after 2 5 10
	dump_slowly "$before" "$REPLY"
}

# signal_server SIGNAL
signal_server()
{
	on "$node" sh -c "kill -$1 \$(cat /run/mysqld/mysqld.pid)"
}

server_answers()
{
	root_sql "$1" <<<'SELECT 1' &>/dev/null
}

loses_its_database_server()
{
	signal_server KILL && sleep 1 && until_true "$recovery_seconds" server_answers "$node"
}

# signal_replicas SIGNAL
signal_replicas()
{
	local primary=$node
	local node

	for node in "${nodes[@]}"; do
		[[ $node == "$primary" ]] || signal_server "$1" || return
	done
}

# The replicas pause briefly, so that the transaction is still in transit, as it would be on a real network.
sees_the_primary_crash_in_a_bulk_load()
{
	local node

	node_of "$database_anchor" && node=$REPLY || return
	root_sql "$node" <<<'CREATE DATABASE IF NOT EXISTS bulk; CREATE TABLE IF NOT EXISTS bulk.t (filler TEXT)' &&
		signal_replicas STOP || return
	root_sql "$node" bulk &>/dev/null <<<"INSERT INTO t WITH RECURSIVE n (i) AS
		(SELECT 1 UNION SELECT i + 1 FROM n WHERE i < 1000) SELECT REPEAT('x', 16000) FROM n" &
	sleep 2
	signal_server KILL && signal_replicas CONT && sleep 1 && until_true "$recovery_seconds" server_answers "$node"
}

# MySQL's backup tools hold this lock until they have finished. Every replica runs one, so the next primary does too.
sees_the_primary_crash_in_a_physical_backup()
{
	local node replica

	node_of "$database_anchor" && node=$REPLY || return
	for replica in "${nodes[@]}"; do
		[[ $replica == "$node" ]] || root_sql "$replica" &>/dev/null <<<'LOCK INSTANCE FOR BACKUP; DO SLEEP(20)' &
	done
	sleep 2
	loses_its_database_server
}

loses_its_database_watcher()
{
	killed 'quorate-mysql daemon'
}

loses_its_database_agent()
{
	agent_killed mysql
}

# A server that does not answer is replaced only after its monitor's timeout, which is longer than the pause.
has_a_hung_database_server()
{
	affects 'db-*'
	signal_server STOP || return
	sleep "$pause"
	signal_server CONT || :
}

is_a_primary()
{
	on "$1" crm_resource --resource db --locate | grep -E ": $1 (Promoted|Master)"
}

# Call it when the node's disk has space again. The retry excuses the longer wait only if no failover has happened.
allow_write_retry()
{
	if despite_cleanup is_a_primary "$node"; then
		allow_failovers "$failovers" "$full_disk_seconds"
	fi
}

has_a_full_database_disk()
{
	allow_failovers 1 "$unhealthy_primary_seconds"
	# shellcheck disable=SC2016 # expanded on the node
	on "$node" sh -c 'fallocate -l $(($(stat -f -c "%a * %S" /var/lib/mysql) - 4000000)) /var/lib/filler' || return
	fault_lasts $((2 * pause))
	until_true 60 on "$node" rm -f /var/lib/filler && allow_write_retry
}

# A wrong firewall rule silently drops the database's traffic with the other nodes. Clients and Corosync still pass.
is_firewalled_from_the_other_servers()
{
	allow_failovers 1 "$unhealthy_primary_seconds"
	on "$node" nft -f - <<-END || return
		table ip database {
			chain input {
				type filter hook input priority 0;
				iif != lo ip saddr 192.0.2.1-192.0.2.9 tcp dport 3306 drop
				iif != lo ip saddr 192.0.2.1-192.0.2.9 tcp sport 3306 drop
			}
		}
	END
	fault_lasts $((4 * pause))
	on "$node" nft delete table ip database || :
}

# The administrator runs a statement on a replica by mistake, in a session with a bulk job's settings or with none.
takes_an_errant_write()
{
	local statements=

	[[ $database_kind == mariadb ]] || statements='SET GLOBAL super_read_only = OFF;'
	vary errant-session '' 'SET binlog_row_image = MINIMAL;' 'SET binlog_format = STATEMENT;'
	statements+=$REPLY
	vary errant-statement 'INSERT INTO archive (id, amount) VALUES (-1, 0)' 'DELETE FROM archive WHERE id < 5' \
		'UPDATE archive SET amount = 0 WHERE id < 5' 'ALTER TABLE archive ADD note INT' 'ANALYZE TABLE archive'
	statements+=$REPLY
	a_replica && echo "on $REPLY: $statements" && root_sql "$REPLY" app <<<"$statements" || return
	sleep 12 # until the next monitor
}

# Only the database's volume is new. The node keeps its server ID and the agent's state.
gets_a_new_database_disk()
{
	on "$node" crm_standby --update on && rest || return
	new_data_directory "$node" &>"$work/installer" || { cat "$work/installer" && return 1; }
	on "$node" sync -f /var/lib/mysql && on "$node" crm_standby --delete || return
	! has_persisted_settings || eventually 120 persist_settings "$node"
}

sees_the_whole_site_lose_power()
{
	local one

	affects '*'
	lab poweroff "${nodes[@]}" || return
	for one in "${nodes[@]}"; do
		lab boot "$one" nowait || return
	done
	services_start
}
