# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Clients and checks for rolling restarts of the resource db. Source it after recipe-servers.sh, and set `writer`:
#
#	load_start, load_stop      clients that commit through that address
#	begin_phase                the checks below compare with this moment
#	restarted                  prints the nodes whose server has another process now
#	check_undisturbed WHAT     no writer was disconnected, and the address has not moved
#	check_one_switchover WHAT  the clients have changed their server once
#	check_intact               no commit is lost, no node was fenced or copied, and the cluster is healthy
#	values EXPRESSION          prints its distinct values on all servers

load=

load_start()
{
	need "setup: the clients' table is created" eventually 90 write "$writer" 0
	touch "$work"/rows{,.refused}
	(exec "$TOP/tests/lab/lab" client -- "$BUILD/tests/cluster/writers" "$work/rows" 2 50 "n0=$writer" &>"$work/writers" </dev/null) &
	load=$!
	boot_ids=$(for_nodes cat /proc/sys/kernel/random/boot_id)
}

load_stop()
{
	kill "$load"
	wait "$load" 2>/dev/null
}

for_nodes()
{
	local node

	for node in "${nodes[@]}"; do
		echo "$node $(on "$node" "$@")"
	done
}

values()
{
	for_nodes mariadb -BN -e "SELECT $1" | cut -d ' ' -f 2- | sort -u
}

has_rows()
{
	(($(wc -l <"$work/rows") >= $1))
}

await_commits()
{
	check "the clients commit" eventually 90 has_rows $(($(wc -l <"$work/rows") + 10))
}

holder()
{
	on n1 crm_resource --resource "$1" --locate --quiet
}

begin_phase()
{
	check "the cluster is healthy" eventually 120 on n1 quorate status
	await_commits
	first_row=$(wc -l <"$work/rows")
	refusals=$(wc -l <"$work/rows.refused")
	for_nodes pgrep -x mariadbd >"$work/processes"
}

restarted()
{
	for_nodes pgrep -x mariadbd | allow_status 1 grep -vxFf "$work/processes" | cut -d ' ' -f 1 | xargs
}

# A GTID names the server that has committed.
server_changes()
{
	tail -n "+$first_row" "$work/rows" | awk '$4 > 0' | sort -s -n -k 4,4 |
		awk '{ split($5, gtid, "-") } gtid[2] != server { changes++; server = gtid[2] } END { print changes - 1 }'
}

report_pause()
{
	await_commits
	tail -n "+$first_row" "$work/rows" |
		awk -v what="$1" 'NR > 1 && $1 - at > most { most = $1 - at; end = $1 } { at = $1 }
			END { print "# " what ": longest pause " most " ms, " int((at - end) / 1000) " s before the end" }'
}

check_undisturbed()
{
	report_pause "$1"
	check_empty "$1: no commit fails" tail -n "+$((refusals + 1))" "$work/rows.refused"
	check_is "$1: the clients keep their server" "$(server_changes)" 0
}

check_one_switchover()
{
	report_pause "$1"
	check_is "$1: the clients change their server once" "$(server_changes)" 1
}

lacks_no_commit()
{
	[[ -z $(on "$1" mariadb -BN -e 'SELECT id FROM app.t' | LC_ALL=C sort | LC_ALL=C comm -13 - "$work/acknowledged") ]]
}

check_intact()
{
	local node

	load_stop
	cut -d ' ' -f 3 "$work/rows" | LC_ALL=C sort >"$work/acknowledged"
	for node in "${nodes[@]}"; do
		check "$node contains all acknowledged commits" eventually 30 lacks_no_commit "$node"
		check_empty "$node has taken no full copy" on "$node" find /var/lib -maxdepth 1 -name 'mysql.before-*'
	done
	check_is "no node has rebooted" "$(for_nodes cat /proc/sys/kernel/random/boot_id)" "$boot_ids"
	check_no_line "no node was fenced" '<fence_event' on n1 stonith_admin --history '*' --output-as xml
	check_no_line "no temporary constraint is left" quorate- on n1 cibadmin --query --scope constraints
	check "the cluster is healthy at the end" eventually 60 on n1 quorate status
}
