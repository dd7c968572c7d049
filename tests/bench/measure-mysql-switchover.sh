# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The write pause that clients see during a switchover, for mysql and ocf:heartbeat:mariadb, and after a crash of mysql's
# primary. The agents alternate twice; each turn is LAB_ROUNDS switchovers in a new cluster (measure-mysql.sh).

name_mysql-switchover() { name_mysql; }
floor_mysql-switchover() { :; }
packages_mysql-switchover() { packages_mysql; }
need_mysql-switchover() { need_mysql; }
inside_mysql-switchover() { :; }

outside_mysql-switchover() {
	local who relative=${BUILD#"$TOP"/}
	((lab_rounds)) || return 0
	[[ -x $BUILD/tests/cluster/writers ]] || make -s -C "$TOP" B="$relative" "$relative/tests/cluster/writers"
	for who in us mariadb us mariadb; do
		mysql_open
		agent_is "$who"
		measure "$title: a primary and two replicas" mysql_begin
		measure "$title: switchovers" measure_switchovers
		[[ $who != us ]] || measure "$title: crashes" measure_crashes
		mysql_down
	done
}

commits_reach() {
	(($(wc -l <"$WORK/commits") >= $1))
}

commits_continue() {
	until_true 60 commits_reach $(($(wc -l <"$WORK/commits") + 100))
}

# write_pause COMMAND...: runs it under a light load. REPLY is the longest time between two commits, in microseconds.
write_pause() {
	local client status=0
	until_true 60 mysql_ready && sql "$writer" 'TRUNCATE app.t' || return
	: >"$WORK/commits"
	"$TOP/tests/lab/lab" client -- "$BUILD/tests/cluster/writers" "$WORK/commits" 2 20 \
		n1=192.0.2.1 n2=192.0.2.2 n3=192.0.2.3 &>>"$WORK/complaints" </dev/null &
	client=$!
	sleep 3 # monitors update the promotion scores
	mysql_rest
	commits_continue && "$@" && commits_continue || status=$?
	kill "$client"
	wait "$client" 2>/dev/null || :
	REPLY=$(awk 'NR > 1 && $1 - last > most { most = $1 - last } { last = $1 } END { print most * 1000 }' "$WORK/commits")
	return "$status"
}

switch_to() {
	on n1 crm_resource --resource db-clone --move --promoted --node "$1" >>"$WORK/complaints" &&
		until_true 60 grep -q " $1 " "$WORK/commits"
}

# Pacemaker notifies the nodes in a fixed order, so each node takes its turn as the target.
measure_switchovers() {
	local round
	for ((round = 0; round < lab_rounds; round++)); do
		until_true 60 mysql_ready && write_pause switch_to "n$((${writer#n} % 3 + 1))" || return
		sample switchover "$REPLY"
	done
	on n1 crm_resource --resource db-clone --clear >>"$WORK/complaints"
}

# The table compares these with the same agent's switchovers.
measure_crashes() {
	local round since
	for ((round = 0; round < lab_rounds; round++)); do
		mysql_rest
		until_true 60 mysql_ready && write_pause kill_server "$writer" || return
		echo "switchover1 peer $REPLY"
	done
}
