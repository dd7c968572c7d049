# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The cost of waiting for a replica at every commit: sysbench against three servers that replicate asynchronously without
# an agent, and then against the same servers under the agent. Each workload runs LAB_ROUNDS times.

name_mysql-throughput() { name_mysql; }
floor_mysql-throughput() { :; }
packages_mysql-throughput() { echo mariadb-server sysbench; }
need_mysql-throughput() { echo "$(need_mysql)" /usr/bin/sysbench; }
inside_mysql-throughput() { :; }

sysbench_workloads=(oltp_write_only.{1,16})

outside_mysql-throughput() {
	((lab_rounds)) || return 0
	agent_is us
	mysql_open
	measure 'sysbench: asynchronous replication' measure_async
	measure 'sysbench: under the agent' measure_semisync
	mysql_down
}

semisync_status() {
	sql "$writer" "SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_master_$1'" | cut -f 2
}

both_acknowledge() {
	[[ $(semisync_status status) == ON && $(semisync_status clients) == 2 ]]
}

# The server's counters confirm that each side ran in the mode that it is listed under.
measure_semisync() {
	local round key
	mysql_begin && until_true 30 both_acknowledge && sysbench_prepare || return
	for ((round = 0; round < lab_rounds; round++)); do
		for key in "${sysbench_workloads[@]}"; do
			sysbench_run "$key" || return
			echo "$key us $REPLY"
		done
	done
	both_acknowledge && [[ $(semisync_status no_tx) == 0 ]]
}

measure_async() {
	local node round key
	for node in n1 n2 n3; do
		# The agent starts its servers with four appliers as well.
		on "$node" bash -c 'cp -a /var/log/template /var/log/db
			setsid -f mariadbd --defaults-file=/var/log/db.cnf --user=mysql --datadir=/var/log/db \
				--socket=/run/mysqld/mysqld.sock --slave-parallel-threads=4 &>/var/log/db.log </dev/null'
		until_true 30 sql "$node" 'DO 1' || return
		[[ $node == n1 ]] || sql "$node" "CHANGE MASTER TO MASTER_HOST='192.0.2.1', MASTER_USER='repl',
			MASTER_PASSWORD='$mysql_password', MASTER_USE_GTID=slave_pos; START SLAVE" || return
	done
	writer=n1
	sysbench_prepare || return
	for ((round = 0; round < lab_rounds; round++)); do
		for key in "${sysbench_workloads[@]}"; do
			sysbench_run "$key" && echo "$key peer $REPLY" || return
		done
	done
	[[ $(semisync_status yes_tx) == 0 ]] || return
	for node in n1 n2 n3; do
		kill_server "$node" && on "$node" rm -r /var/log/db /var/log/db.log || return
	done
}

sysbench_client() {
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

sysbench_prepare() {
	sysbench_client oltp_write_only prepare >/dev/null && await_replicas
}

# sysbench_run WORKLOAD.CLIENTS: sets REPLY to the transactions per second. A run is longer than the probe's interval.
sysbench_run() {
	local output
	output=$(sysbench_client --threads="${1#*.}" --time=3 "${1%.*}" run) && await_replicas &&
		[[ $output =~ transactions:\ +[0-9]+\ +\(([0-9]+) ]] && REPLY=${BASH_REMATCH[1]}
}
