# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The cost of waiting for a replica at every commit: sysbench against three servers under the agent, and against the same
# servers replicating asynchronously without an agent, or under the agent without its commit probe. They alternate
# LAB_ROUNDS times, each time in a new cluster.

name_mysql-throughput() { name_mysql; }
floor_mysql-throughput() { :; }
packages_mysql-throughput() { echo mariadb-server sysbench; }
need_mysql-throughput() { echo "$(need_mysql)" /usr/bin/sysbench; }
inside_mysql-throughput() { :; }

outside_mysql-throughput() {
	local round
	((lab_rounds)) || return 0
	agent_is us
	for ((round = 0; round < lab_rounds; round++)); do
		mysql_open
		measure 'sysbench: under the agent' measure_semisync 'us probe.us'
		mysql_down
		mysql_open
		mysql_extra=commit_probe=false measure 'sysbench: without the probe' measure_semisync probe.peer
		mysql_down
		mysql_open
		measure 'sysbench: asynchronous replication' measure_async
		mysql_down
	done
}

semisync_status() {
	sql "$writer" "SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_master_$1'" | cut -f 2
}

both_acknowledge() {
	[[ $(semisync_status status) == ON && $(semisync_status clients) == 2 ]]
}

# The server's counters confirm that each side ran in the mode that it is listed under.
measure_semisync() {
	mysql_begin && until_true 30 both_acknowledge && run_workloads "$1" &&
		both_acknowledge && [[ $(semisync_status no_tx) == 0 ]]
}

measure_async() {
	local node
	for node in n1 n2 n3; do
		# The agent starts its servers with four appliers as well.
		on "$node" bash -c 'unset TMPDIR; cp -a /var/log/template /var/log/db
			setsid -f mariadbd --defaults-file=/var/log/db.cnf --user=mysql --datadir=/var/log/db \
				--socket=/run/mysqld/mysqld.sock --slave-parallel-threads=4 &>/var/log/db.log </dev/null'
		until_true 30 sql "$node" 'DO 1' || return
		[[ $node == n1 ]] || sql "$node" "CHANGE MASTER TO MASTER_HOST='192.0.2.1', MASTER_USER='repl',
			MASTER_PASSWORD='$mysql_password', MASTER_USE_GTID=slave_pos; START SLAVE" || return
	done
	writer=n1
	run_workloads peer && [[ $(semisync_status yes_tx) == 0 ]]
}

run_sysbench() {
	lab client -- sysbench --mysql-host="192.0.2.${writer#n}" --mysql-user=app --mysql-password=app --mysql-db=app \
		--tables=2 --table-size=10000 --rand-type=uniform "$@" 2>&1 | tee -a "$WORK/complaints"
}

# A backlog would take CPU time from the next workload.
await_replicas() {
	local node position
	position=$(sql "$writer" 'SELECT @@gtid_binlog_pos')
	for node in n1 n2 n3; do
		[[ $node == "$writer" || $(sql "$node" "SELECT MASTER_GTID_WAIT('$position', 120)") == 0 ]] || return
	done
}

# run_workloads SIDES: prints one sample for each workload and side. A side is [KEY PREFIX.]WHO.
run_workloads() {
	local key output side
	run_sysbench oltp_write_only prepare >/dev/null && await_replicas || return
	for key in oltp_write_only.{1,16} oltp_read_write.16; do
		output=$(run_sysbench --threads="${key#*.}" --time=5 "${key%.*}" run) && await_replicas || return
		[[ $output =~ transactions:\ +[0-9]+\ +\(([0-9]+) ]] || return
		for side in $1; do
			echo "${side%"${side##*.}"}$key ${side##*.} ${BASH_REMATCH[1]}"
		done
	done
}
