# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The oracle of the administration tests. It uses SQL clients and the status commands, never the agent's stored
# state. After each step:
#
#	- the cluster reports itself healthy again, without manual intervention
#	- exactly one server is writable, and it contains every acknowledged row
#	- no two servers have acknowledged commits during the same period
#	- all servers have the same tables, accounts and checksums, and no acknowledged update of a counter was undone
#	- Pacemaker has recorded only the failures and the fencing that the step allows; nothing else is ever cleared
#	- writes paused no longer than the step allows, and only servers that the step allows were restarted
#
# During each step:
#
#	- `quorate status` reports a problem if writes have stalled
#	- a node with readable=1 does not serve stale data

readonly margin=${MARGIN:-8} # seconds added to each time limit, for a busy machine
readonly stall_limit=$((ack_timeout + margin))
readonly failover_limit=$((25 + margin))
readonly stale_limit=$((20 + margin))
pause_limit=0
restartable=
explained= # NODE:OPERATION for each failure that the step allows
observer=

# violation TEXT: records a failure of the current step. Returns 1.
violation()
{
	echo "$*" >>"$work/violations"
	return 1
}

# await SECONDS COMMAND...
await()
{
	until_true "$@" || violation "timed out after $1 s waiting for: ${*:2}"
}

# await_commits [COUNT]: the client commits up to 20 rows per second.
await_commits()
{
	until_true 90 acked_more $(($(acked) + ${1:-5})) || violation "writes did not resume within 90 s"
}

updated_more()
{
	(($(wc -l <"$work/increments") >= $1))
}

# await_updates SECONDS: with two primaries, commits on the other node do not show that the address works.
await_updates()
{
	await "$1" updated_more $(($(wc -l <"$work/increments") + 2))
}

await_monitor()
{
	await_commits 25
}

allow_pause()
{
	((pause_limit >= $1)) || pause_limit=$1
}

allow_restart()
{
	restartable+=" $*"
}

# allow_failure NODE [OPERATION...]: by default a monitor. `degraded` stands for a monitor's exit code 190 or 191,
# and `fence` for the fencing of that node.
allow_failure()
{
	local operation

	(($# > 1)) || set -- "$1" monitor
	for operation in "${@:2}"; do
		explained+=" $1:$operation"
	done
}

# allow_exclusion NODE...: one of two primaries fails its monitor and is restarted if the other continues without it.
allow_exclusion()
{
	((primaries == 1)) || { allow_restart "$@" && each allow_failure "$@"; }
}

allow_failover()
{
	allow_pause "$failover_limit"
	allow_restart "$primary"
}

# affects primary|replica: the step stops the server in that role.
affects()
{
	if [[ $1 == primary ]]; then allow_failover; else allow_restart "$replica"; fi
}

# For steps that leave no node that may be promoted.
allow_outage()
{
	allow_pause 240
	allow_restart "${nodes[@]}"
}

# attribute NODE NAME
attribute()
{
	at attrd_updater --query --node "$1" --name "$2" 2>/dev/null | sed -n 's/.* value="\(.*\)"$/\1/p'
}

unreadable()
{
	[[ $(attribute "$1" readable) != 1 ]]
}

status_reports_problem()
{
	tool "$seat" quorate status >"$work/status.$BASHPID" 2>&1
	(($? == 1))
}

reported_degraded()
{
	[[ $(attribute "$1" db-degraded) ]] && status_reports_problem
}

reported_healthy()
{
	local status count=${#nodes[@]}

	writer_is && status=$(at crm_mon -1 -A) && [[ $status =~ \*\ Promoted:\ \[(\ n[123]){$primaries}\ \] ]] || return
	[[ ! $status =~ FAILED|db-degraded[[:blank:]]*:\ [^[:space:]] ]] &&
		(($(grep -cE 'readable\s*: 1' <<<"$status") == count)) &&
		(($(tool "$writer" quorate-mysql status --json | grep -o '"in_sync":true' | wc -l) == count))
}

# The client keeps writing, so its table is compared up to the last acknowledged row.
same_data()
{
	local node last

	read -r _ _ last _ < <(tail -n 1 "$acks")
	for node in "${nodes[@]}"; do
		sql "$node" "SELECT COUNT(*), SUM(CRC32(CONCAT(id, ' ', node))) FROM app.t WHERE id <= $last;
			CHECKSUM TABLE app.orders, app.counter; SHOW TABLES FROM app;
			SELECT user, host FROM mysql.user ORDER BY 1, 2" >"$work/checksums.$node" || return
		cmp -s "$work/checksums.n1" "$work/checksums.$node" || return
	done
}

# Prints the readable nodes that lack a row which was acknowledged stale_limit seconds ago.
stale_readers()
{
	local id node

	id=$(tac "$acks" | awk -v before="$((EPOCHSECONDS - stale_limit))000" '$1 < before { print $3; exit }')
	[[ $id ]] || return 0
	for node in $(at timeout 2 attrd_updater --query --all --name readable |
		sed -n 's/.*host="\(n.\)" value="1".*/\1/p'); do
		case $(on "$node" timeout 1 mariadb --no-defaults --socket="$socket" -BN \
			-e "SELECT COUNT(*) FROM app.t WHERE id = $id" 2>&1) in
		0 | *'ERROR 1146'* | *'ERROR 1049'*) echo "$node" ;;
		esac
	done
}

# Prints the milliseconds since the last acknowledged commit.
current_pause()
{
	local now=$((${EPOCHREALTIME/./} / 1000)) last

	read -r last _ < <(tail -n 1 "$acks")
	echo $((now - last))
}

# A database that the administrator has disabled is not a problem to report.
unreported_stall()
{
	(($(current_pause) > stall_limit * 1000)) && [[ $(at crm_mon -1r) != *disabled* ]] &&
		tool "$seat" quorate status >"$work/status.stalled"
}

# A sample is not atomic, so only three consecutive bad samples count.
observe()
{
	local stalls=0 stales=0 stale

	while sleep 2; do
		if unreported_stall; then stalls=$((stalls + 1)); else stalls=0; fi
		stale=$(stale_readers)
		if [[ $stale ]]; then stales=$((stales + 1)); else stales=0; fi
		((stalls != 3)) || violation "writes have stalled, but quorate status reports no problem"
		((stales != 3)) || violation "readable=1 on $stale, which lacks rows older than $stale_limit s"
	done
}

# unlogged NODE: counts the replicated statements that its server executed but could not log. Each costs a full copy.
unlogged()
{
	on "$1" grep -cE 'ERROR.*(out-of-order|failure of an earlier commit).* on query' /var/log/db.log
}

# allow_unlogged NODE: the step logs a statement on that replica, which may be restarted if `unlogged` then increases.
allow_unlogged()
{
	: "${unlogged_before[$1]:=$(unlogged "$1")}"
}

start_observing()
{
	local node

	: >"$work/violations"
	pause_limit=$stall_limit restartable='' explained='' recorded='' first_ack=$(acked) first_epoch=$(epoch)
	declare -gA pids=() unlogged_before=()
	for node in "${nodes[@]}"; do
		pids[$node]=$(server_pid "$node")
	done
	observe &>/dev/null &
	observer=$!
}

stop_observing()
{
	[[ -z $observer ]] || { kill -KILL "$observer" && wait "$observer"; } 2>/dev/null
	observer=
}

# One client increments the counter, so a result that does not exceed the previous one shows a lost update.
verify_data()
{
	local acknowledged counted

	touch "$work/pause-updates"
	until_true 30 same_data || violation "the servers' data differ"
	acknowledged=$(tail -n 1 "$work/increments") counted=$(sql "$writer" 'SELECT n FROM app.counter')
	((counted >= acknowledged)) || violation "LOST: the counter is $counted after $acknowledged was acknowledged"
	sort --check --numeric-sort --unique "$work/increments" || violation "LOST: an acknowledged update was undone"
	rm "$work/pause-updates"
}

may_restart()
{
	[[ $restartable == *$1* || (${unlogged_before[$1]:-} && $(unlogged "$1") -gt ${unlogged_before[$1]}) ]]
}

# Prints NODE:OPERATION for each failed operation and each fencing in Pacemaker's history.
failures()
{
	at crm_mon --output-as xml | sed -n 's/ task="asyncmon"/ task="monitor"/
		s/\(.* exitcode="19[01]".*\) task="monitor"/\1 task="degraded"/
		s/.*<failure .* node="\([^"]*\)".* task="\([^"]*\)".*/\1:\2/p
		s/.*<fence_event .* target="\([^"]*\)".* status="success".*/\1:fence/p
		s/.*<fence_event .* target="\([^"]*\)".*/\1:unsuccessful-fence/p'
}

# Must precede anything that erases the history. Sets `recorded` to the result of `failures`.
verify_failures()
{
	local failure status=0

	recorded=$(failures) || violation "cannot read Pacemaker's failures" || return
	for failure in $recorded; do
		[[ "$explained " == *" $failure "* ]] || violation "unexplained failure: $failure" || status=1
	done
	return "$status"
}

clear_failures()
{
	verify_failures || return
	[[ -z $recorded ]] || { at crm_resource --cleanup --quiet && at stonith_admin --cleanup --history '*' && rest; }
}

# Every promotion of a single primary increments it.
epoch()
{
	[[ $(tool "$writer" quorate-mysql status) =~ epoch\ ([0-9]+) ]] && echo "${BASH_REMATCH[1]}"
}

# Prints how often a server acknowledged a commit within a second of its previous one, with another's in between.
overlaps()
{
	by_time "$first_ack" | awk '$2 != node && $2 in last && $4 - last[$2] < 1e6 { n++ } { node = $2; last[$2] = $4 }
		END { print n + 0 }' || echo 'not counted'
}

# A former primary that acknowledges even one commit after its successor's first adds two changes, but no promotion.
verify_single_primary()
{
	local changes promotions

	changes=$(moves "$first_ack") promotions=$(($(epoch) - first_epoch))
	((changes <= promotions)) || violation "the acknowledging server changed $changes times in $promotions promotions"
	[[ $(overlaps) == 0 ]] || violation "two servers acknowledged commits during the same period"
}

verify_recovery()
{
	await_monitor && await_updates 90 && await 90 reported_healthy && await 1 rest && await 90 reported_healthy || return
	verify_data
	await 30 one_writer
	((primaries == 2)) || verify_single_primary
	[[ ! -s $work/violations ]] && clear_failures && await 30 tool "$writer" quorate status
}

has_all_rows()
{
	(($(missing_at "$1") == 0))
}

# Sets `pause` to the longest write pause of the step, in milliseconds.
verify_client_view()
{
	local node ongoing

	pause=$(silence "$first_ack") ongoing=$(current_pause)
	((pause >= ongoing)) || pause=$ongoing
	((pause <= pause_limit * 1000)) || violation "writes paused for $pause ms; the limit is $pause_limit s"
	for node in "${nodes[@]}"; do
		may_restart "$node" || [[ $(server_pid "$node") == "${pids[$node]}" ]] ||
			violation "the server on $node was restarted or stopped"
		writable "$node" || continue
		# With two primaries, the other's latest row may be in transit.
		until_true $((primaries == 1 ? 0 : 10)) has_all_rows "$node" ||
			violation "LOST: the primary $node lacks $(wc -l <"$work/missing") of $(acked) acknowledged rows"
	done
}
