# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Failure rounds: each injects a failure and verifies that every acknowledged commit survives.
# Source this file first; it sources mysql-cluster.sh:
#
#	. "$(dirname "$0")/mysql-rounds.sh"
#	rounds NAME BREAK N [PREPARE]  N rounds; BREAK fails the primary, whose name it receives, and ends with
#	                             `mark`; PREPARE is called first, and again in each new cluster
#	bystander_rounds NAME BREAK N the same for failures of a node other than the primary: BREAK calls
#	                             `stand_by`, and the primary must not be affected
#	print_table                  prints one Markdown row per scenario
#
# A round passes if a node accepts writes again, all nodes return to sync automatically, exactly one
# server is writable and the others replicate from it, no two nodes ever acknowledged commits
# alternately, and the primary holds every acknowledged commit. Tables are compared after each
# scenario. If the failure of another node must not affect the primary, the primary must also keep
# its role and its server process, refuse no commit, and delay none for longer than Corosync needs
# to form a ring.
#
# Each round adds a line to the file `results`: "NAME|GOOD|ACKNOWLEDGED|LOST|CLASHES|SILENT MS|MS".
# After a round that failed or had a long outage, diagnostics are saved in a directory under
# EVIDENCE, and the series continues.

# shellcheck source-path=SCRIPTDIR source=mysql-cluster.sh
. "$(dirname "${BASH_SOURCE[0]}")/mysql-cluster.sh"

EVIDENCE=${EVIDENCE:-$BUILD/log/mysql}
results=${RESULTS:-}
readonly long_silence=30000 # ms
readonly margin=1000 # ms that a commit may wait beyond the ring's formation, on a busy machine
marked=0 # number of acknowledged commits when the failure was injected
judge=: # an additional check for each round
faults=() # of this round
lost=0    # acknowledged commits that were missing, over all rounds

# Replies already in transit to the client count as sent before the failure.
mark()
{
	marked=$(acked)
}

blame()
{
	faults+=("$1")
}

# clock WHAT: records the time since the previous call.
clock()
{
	local now=${EPOCHREALTIME/./}
	clocked+=("$1 $(((now - clocked_at) / 1000))")
	clocked_at=$now
}

# one_round BREAK: sets faults, which is empty if the round passed, and silent, the longest time
# without an acknowledgement.
one_round()
{
	local broken=$writer
	first=$(($(acked) + 1))
	faults=() clocked=() clocked_at=${EPOCHREALTIME/./}
	other_than "$broken"
	seat=$REPLY
	"$1" "$broken" >"$work/break" 2>&1 || blame "it could not be broken: $(tail -n 1 "$work/break")"
	clock broken
	until_true 90 acked_more $((marked + 20)) || blame "no writes are accepted"
	clock accepted
	until_true 120 all_in_sync || blame "not all came back into sync: $(ledger)"
	clock synced
	one_writer || blame "not exactly one server accepts writes"
	until_true 30 all_follow || blame "a replica follows another than the writer"
	missed=$(missing)
	((missed == 0)) || blame "$missed acknowledged commits are lost"
	clashed=$(clashes "$first")
	((clashed == 0)) || blame "two nodes have acknowledged by turns: $clashed changes"
	silent=$(silence "$first")
	"$judge" "$broken"
	clock checked
	[[ -z ${V:-} ]] || echo "# $broken -> $writer, ${clocked[*]}, silent $silent ms," \
		"$(moves "$first") moves, $(late "$first") late"
}

server_of()
{
	lab exec "$1" -- pgrep -x "$server"
}

refused()
{
	wc -l <"$acks.refused"
}

# longest_wait FROM: the longest latency of a commit acknowledged since line FROM, in ms.
longest_wait()
{
	tail -n "+$1" "$acks" | awk '$6 > most { most = $6 } END { print most + 0 }'
}

# The time that Corosync needs to form a ring after losing a node, in ms.
ring_time()
{
	lab exec "$1" -- corosync-cmapctl runtime.config.totem. |
		awk '$1 ~ /[.](token|consensus)$/ { sum += $4 } END { print sum }'
}

# stand_by WRITER: call before failing a node other than the primary.
stand_by()
{
	server_before=$(server_of "$1") refused_before=$(refused)
}

undisturbed()
{
	local count limit waited
	count=$(($(refused) - refused_before)) waited=$(longest_wait "$first")
	limit=$(($(ring_time "$1") + margin))
	[[ $writer == "$1" ]] || blame "$writer has become the writer"
	[[ $(server_of "$1") == "$server_before" ]] || blame "the writer's server was restarted"
	((count == 0)) || blame "$count commits were refused: $(tail -n 1 "$acks.refused")"
	((waited <= limit)) || blame "a commit has waited for $waited ms, and a ring takes $limit at the most"
	((waited <= longest)) || longest=$waited
}

bystander_rounds()
{
	local judge=undisturbed longest=0
	rounds "$@"
	echo "# $1: the longest that a commit has waited is $longest ms"
}

positions()
{
	local node
	ledger
	at crm_mon -1 -r -n -A
	lab exec "$seat" -- "$BUILD/libexec/quorate-mysql" status
	for node in "${nodes[@]}"; do
		data_of "$node"
		printf '\n== %s\n%s\n' "$node" "$(<"$REPLY/quorate.state")"
		sql "$node" "SELECT @@read_only, @@gtid_binlog_pos, @@gtid_slave_pos, @@relay_log_purge;
			SHOW GLOBAL STATUS LIKE 'rpl_semi%'; SHOW ALL SLAVES STATUS\G; SHOW PROCESSLIST"
	done
}

# keep_evidence NAME ROUND: saves all logs, replication positions and acknowledged commits.
keep_evidence()
{
	local dir=$EVIDENCE/${1//[^a-z0-9]/-}-$2-$LAB-$labs_made node
	mkdir -p "$dir"
	printf '%s\n' "${faults[@]}" "${clocked[@]}" >"$dir/faults"
	positions >"$dir/positions" 2>&1
	tail -n "+$first" "$acks" >"$dir/acks"
	cp "$work/missing" "$work/break" "$acks.refused" "$dir"
	for node in "${nodes[@]}"; do
		disk "$node"
		lab log "$node" | tail -n 40000 >"$dir/$node.log"
		tail -n 20000 "$REPLY/db.log" >"$dir/$node.db.log"
	done
	echo "#   evidence: $dir"
}

# The state left by a failed round must not fail the next one.
round_failed()
{
	echo "# $1, round $2:"
	printf '#   %s\n' "${faults[@]}"
	keep_evidence "$1" "$2"
	at crm_resource --cleanup --quiet
	until_true 120 all_in_sync && return
	echo "#   it does not come back: another lab"
	new_lab && "$3"
}

rounds()
{
	local name=$1 break=$2 wanted=$3 prepare=${4:-:} n good=0 fine start missed clashed silent first
	results=${results:-$work/results}
	"$prepare"
	for ((n = 1; n <= wanted; n++)); do
		start=${EPOCHREALTIME/./} fine=1
		one_round "$break"
		((${#faults[@]} == 0)) || fine=0
		good=$((good + fine)) lost=$((lost + missed))
		printf '%s|%s|%s|%s|%s|%s|%s\n' "$name" "$fine" "$(($(acked) - first + 1))" "$missed" \
			"$clashed" "$silent" "$(((${EPOCHREALTIME/./} - start) / 1000))" >>"$results"
		((fine)) || round_failed "$name" "$n" "$prepare" || break
		((!fine || silent < long_silence)) || keep_evidence "$name" "$n"
	done
	check "fault $name: all nodes have identical tables after the last round" same_everywhere
	check_is "fault $name: the database recovers correctly in all $wanted rounds" "$good" "$wanted"
	awk -f "$TOP/tests/cluster/mysql-table.awk" "$results" | tail -n 1 | sed 's/^/# /'
}

print_table()
{
	awk -f "$TOP/tests/cluster/mysql-table.awk" "$results"
}
