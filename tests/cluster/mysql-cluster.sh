# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# A cluster of three database nodes, fenced through an emulated cloud or unfenced, and a client that
# continuously tries to write to every node. Source this file first; it sources cloud-cluster.sh:
#
#	. "$(dirname "$0")/mysql-cluster.sh"
#	use_real_disks ext4|xfs      optional: a power loss discards unflushed data; LAB_FS overrides the type
#	database_up                  starts the cluster, waits until it is in sync, and starts the client
#	missing, missing_at NODE     prints how many acknowledged commits `writer`, NODE, lacks
#	moves FROM                   counts changes of the acknowledging node, in server time
#	clashes FROM                 counts those changes where the new node lacked acknowledged commits
#	database_done                prints the summary
#
# Set fenced, monitors, retire and clients beforehand to vary the setup. The file `acks` lists the
# acknowledged commits, one per line, in the format of tests/cluster/writers.c. FROM is a line
# number in it.

# shellcheck source-path=SCRIPTDIR source=cloud-cluster.sh
. "$(dirname "${BASH_SOURCE[0]}")/cloud-cluster.sh"
# shellcheck source-path=SCRIPTDIR source=../setups.sh
. "$(dirname "${BASH_SOURCE[0]}")/../setups.sh"

export LC_ALL=C # speeds up sort and comm, which process a million numbers
nodes=(n1 n2 n3)
fenced=yes
monitors="2s 1s" # monitor intervals of a replica and of the primary
retire=5s
clients=${CLIENTS:-2 10} # connections per server, and ms between commits
writer=none
server=mariadbd # the name of a server's process
binary=         # of the server, if it is not the system's
writing= # PID of the client
acks=    # the file that lists the acknowledged commits
labs_made=0
datadir=/var/log/db

disk()
{
	REPLY=/run/quorate-lab/$LAB/$1/log
}

# /var/log survives a power loss completely, so the data directory moves to the disk that does not.
use_real_disks()
{
	export LAB_FS=${LAB_FS:-$1}
	datadir=/var/lib/corosync/db
}

# data_of NODE: sets REPLY to the path of the node's data directory on this machine.
data_of()
{
	case $datadir in
	/var/log/*) REPLY=/run/quorate-lab/$LAB/$1/${datadir#/var/} ;;
	*) REPLY=/run/quorate-lab/$LAB/$1/disk/${datadir#/var/} ;;
	esac
}

# Creates an empty database in n1's /var/log, which is on the node's persistent disk.
first_database()
{
	lab exec n1 -- bash -euo pipefail -c "
		unset TMPDIR # the server runs as another user, and would try to write there
		install -d -o mysql -g mysql /var/log/db /var/log/tmp
		mariadb-install-db --no-defaults --user=mysql --datadir=/var/log/db --tmpdir=/var/log/tmp \
			--skip-test-db --auth-root-authentication-method=socket
		mariadbd --no-defaults --datadir=/var/log/db --tmpdir=/var/log/tmp --user=mysql \
			--bootstrap <<-END
			use mysql;
			flush privileges;
			CREATE DATABASE app;
			CREATE TABLE app.t (id BIGINT PRIMARY KEY, node INT) ENGINE=InnoDB;
			CREATE USER app@'%' IDENTIFIED BY 'app';
			GRANT ALL ON app.* TO app@'%';
			CREATE USER repl@'%' IDENTIFIED BY 'secret-of-replication';
			GRANT REPLICATION SLAVE, SLAVE MONITOR ON *.* TO repl@'%';
		END"
}

# Each node needs its own tmpdir: temporary tables are named after PIDs, which are the same on all nodes.
settings_of()
{
	database_options mariadb "${1#n}" && echo tmpdir=/var/log/tmp
}

databases()
{
	local node first
	first_database || return 1
	disk n1
	first=$REPLY
	mv "$first/db" "$first/db.first" || return 1
	for node in "${nodes[@]}"; do
		data_of "$node"
		cp -a "$first/db.first" "$REPLY" && sync -f "$REPLY" || return 1
		disk "$node"
		[[ $node == n1 ]] || cp -a "$first/tmp" "$REPLY/" || return 1
		settings_of "$node" >"$REPLY/db.cnf" || return 1
		(umask 077 && echo secret-of-replication >"$REPLY/repl.secret")
	done
	rm -r "$first/db.first"
}

# The agent, with simulated obstacles: other nodes are far away (the file distance), and the
# notification of a change of roles hangs (the file notify-hangs).
hard_agent()
{
	mkdir "$work/agents"
	ln -s "$BUILD/libexec" "$work/libexec"
	cat >"$work/agents/mysql" <<-END
		#!/bin/bash
		if [[ \$1 == start && ! -e /run/distance ]]; then
			touch /run/distance
			setsid -f "$BUILD/tests/cluster/distance" 3307 3306 /var/log/distance \
				</dev/null >/var/log/distance.log 2>&1
		fi
		if [[ \$1 == notify && -e /var/log/notify-hangs ]]; then
			what=\$OCF_RESKEY_CRM_meta_notify_type-\$OCF_RESKEY_CRM_meta_notify_operation
			[[ \$what != pre-@(demote|promote) && \$what != post-promote ]] || exec sleep infinity
		fi
		exec "$BUILD/agents/mysql" "\$@"
	END
	chmod 755 "$work/agents/mysql"
	export LAB_AGENTS=$work/agents
	chmod 711 "$work"
}

monitor_timeout=15s

add_database()
{
	at pcs resource create db ocf:quorate:mysql datadir="$datadir" config=/var/log/db.cnf \
		log=/var/log/db.log ${binary:+"binary=$binary"} "node_list=n1=192.0.2.1:3307 n2=192.0.2.2:3307 n3=192.0.2.3:3307" \
		replication_user=repl replication_passwd_file=/var/log/repl.secret retire_timeout="$retire" \
		op start timeout=60s stop timeout=60s promote timeout=60s demote timeout=60s \
		notify timeout=20s monitor interval="${monitors% *}" timeout="$monitor_timeout" \
		monitor interval="${monitors#* }" timeout="$monitor_timeout" role=Promoted \
		promotable promoted-max=1 notify=true
}

# Each fence device runs on another node than its target. Otherwise, fencing a hung node would first
# wait for that node's reply.
fences()
{
	local node
	for node in "${nodes[@]}"; do
		at pcs stonith create "power-$node" fence_digitalocean "${login[@]}" \
			pcmk_host_list="$node" || return 1
		at pcs constraint location "power-$node" avoids "$node" || return 1
	done
	at pcs property set stonith-enabled=true
}

# Uses a timeout, because a server may hang.
sql()
{
	lab exec "$1" -- timeout 20 mariadb --no-defaults --socket=/run/mysqld/mysqld.sock -BN -e "$2"
}

# Other resources in the cluster may also have a promoted instance.
writer_is()
{
	local list
	list=$(at crm_mon -1 | awk '
		/\* Clone Set: / { here = /\[db\]/ }
		here && sub(/.*\* Promoted: \[ /, "") && sub(/ \]$/, "")')
	[[ $list == n[123] ]] && writer=$list
}

ledger()
{
	at crm_attribute --type crm_config --name db-quorate-ledger -G -q 2>/dev/null
}

# Reads the primary's replication state from its disk. That is cheap, and the file is written after
# the cluster's copy.
disks_say_in_sync()
{
	local node line state
	for node in "${nodes[@]}"; do
		data_of "$node"
		{ read -r line && read -r state; } 2>/dev/null <"$REPLY/quorate.state" || continue
		[[ $state != state=writer* || ! $line =~ sync=([^ ]*) || ${BASH_REMATCH[1]} != *,*,* ]] ||
			return 0
	done
	return 1
}

all_in_sync()
{
	disks_say_in_sync && [[ $(ledger) =~ sync=([^ ]*) && ${BASH_REMATCH[1]} == *,*,* ]] && writer_is
}

acked()
{
	wc -l <"$acks"
}

acked_more()
{
	(($(acked) >= $1))
}

# Checks the current primary, which the cluster may not have reported yet.
missing()
{
	eventually 90 writer_is || echo "nobody is the writer: asked is $writer" >&2
	missing_at "$writer"
}

missing_at()
{
	head -n "$(acked)" "$acks" | cut -d ' ' -f 3 | sort >"$work/acked"
	sql "$1" 'SELECT id FROM app.t' | sort >"$work/there"
	comm -23 "$work/acked" "$work/there" >"$work/missing"
	wc -l <"$work/missing"
}

# The client is paused during the comparison.
same_everywhere()
{
	local status=0
	kill -STOP "$writing"
	eventually 90 same_now || status=1
	kill -CONT "$writing"
	return "$status"
}

same_now()
{
	local node sums=()
	for node in "${nodes[@]}"; do
		sums+=("$(sql "$node" 'CHECKSUM TABLE app.t' | cut -f 2)")
	done
	[[ ${sums[0]} && ${sums[0]} == "${sums[1]}" && ${sums[0]} == "${sums[2]}" ]]
}

one_writer()
{
	local node count=0
	for node in "${nodes[@]}"; do
		[[ $(sql "$node" 'SELECT @@read_only') != 0 ]] || count=$((count + 1))
	done
	((count == 1))
}

# followed_by NODE: reads the node's replication status.
followed_by()
{
	sql "$1" 'SHOW ALL SLAVES STATUS' | tr '\t' '\n'
}

# All replicas must replicate from the current primary, not from a former one.
all_follow()
{
	local node
	for node in "${nodes[@]}"; do
		[[ $node == "$writer" ]] || followed_by "$node" | grep -qx "192.0.2.${writer#n}" || return 1
	done
}

# All nodes share the host's clock, so acknowledgements are ordered by server time. In order of
# arrival, a reply delayed by a cut link would appear to be new.
by_time()
{
	tail -n "+$1" "$acks" | awk '$4 > 0' | sort -s -n -k 4,4
}

moves()
{
	by_time "$1" | awk '$2 != node { moves++; node = $2 } END { print moves - 1 }'
}

# A new primary holds every acknowledged commit and continues the sequence. If the node changes and
# the number does not exceed all earlier ones, there were two primaries or a commit was lost.
clashes()
{
	by_time "$1" | awk '{ split($5, gtid, "-") }
		$2 != node { node = $2; clashes += gtid[3] + 0 <= most }
		gtid[3] + 0 > most { most = gtid[3] + 0 }
		END { print clashes + 0 }' || echo 'not counted'
}

# late FROM: counts the replies that came from a different node than the preceding reply.
late()
{
	tail -n "+$1" "$acks" | awk '$4 > 0 && $4 < last && $2 != node { n++ } $4 > last { last = $4; node = $2 }
		END { print n + 0 }'
}

# silence FROM: the longest time without an acknowledgement since line FROM, in ms.
silence()
{
	tail -n "+$1" "$acks" |
		awk 'NR > 1 && $1 - last > most { most = $1 - last } { last = $1 } END { print most + 0 }'
}

start_writing()
{
	acks=$work/acks.$labs_made
	: >"$acks"
	# shellcheck disable=SC2086 # two numbers
	(exec "$lab_lib/lab" client -- "$BUILD/tests/cluster/writers" "$acks" $clients \
		n1=192.0.2.1 n2=192.0.2.2 n3=192.0.2.3 >"$work/writers" 2>&1 </dev/null) &
	writing=$!
}

stop_writing()
{
	[[ -z $writing ]] || kill -KILL "$writing"
	wait "$writing" 2>/dev/null
	writing=
}

# Requires a running test cluster.
set_up_databases()
{
	labs_made=$((labs_made + 1))
	seat=n1
	check "a database is initialized on each node" databases
	[[ $fenced != yes ]] || check "the emulated cloud API for fencing starts" lab cloud serve digitalocean
	check "pcs creates the database as a promotable clone" add_database
	check "one node of the new database cluster is promoted" eventually 180 writer_is
	check "all nodes of the new database cluster are in sync" eventually 120 all_in_sync
	[[ $fenced != yes ]] || check "fencing is configured" fences
	start_writing
	check "the new database cluster accepts writes" eventually 60 acked_more 100
	acked_more 100
}

database_up()
{
	export LAB_FENCES=$BUILD/fence LAB_FIRMWARE=2 TOKEN=500 # for many rounds; a lost node is detected in 2.6 s
	cluster_up hard_agent
	set_up_databases
	((check_failed == 0)) || database_done
}

# Rebuilds the cluster, so that an unrecoverable round does not end the series.
new_lab()
{
	stop_writing
	lab down
	check "a new test cluster starts" lab up 3
	set_up_databases
}

database_done()
{
	stop_writing
	cluster_done
}
