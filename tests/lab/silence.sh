# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The client's view. `ask` runs in the client namespace every `pace` ms, and this file parses its
# output (see ask.c):
#   holder[ADDRESS]   the node that answers; "-" during an outage, "" before the first answer
#   gap[ADDRESS]      the longest outage in ms since forget_gaps
#   dropped[ADDRESS]  the queries that these outages left unanswered; a busy machine only delays them
# on_answer and on_silence are called for each line, with ADDRESS AT NODE GAP.

declare -A holder gap dropped
history=
servers=()
asker=
unfinished=

lab()
{
	"$lab_lib/lab" "$@"
}

# Every node answers, like the web servers behind a floating address.
serve_on()
{
	"$lab_lib/lab" exec "$1" -- "$programs/answer" </dev/null >/dev/null 2>&1 &
	servers+=($!)
	disown
}

start_asking()
{
	exec {answers}< <(exec "$lab_lib/lab" client -- "$programs/ask" -p "$pace" "${addresses[@]}")
	asker=$!
}

stop_asking()
{
	[[ -z $asker ]] || kill "$asker" 2>/dev/null || true
	((${#servers[@]} == 0)) || kill "${servers[@]}" 2>/dev/null || true
	asker='' servers=()
}

forget_gaps()
{
	local address

	for address in "${addresses[@]}"; do
		gap[$address]=0 dropped[$address]=0
	done
}

take_line()
{
	local moment=$1 address=$2 node=$3 ms=$4 lost=$5

	history+="${history:+$'\n'}$address $moment $node"
	holder[$address]=$node
	if [[ $node == - ]]; then
		on_silence "$address" "$moment"
		return
	fi
	((ms <= ${gap[$address]:-0})) || gap[$address]=$ms
	dropped[$address]=$((${dropped[$address]:-0} + lost))
	on_answer "$address" "$moment" "$node" "$ms"
}

# Waits 50 ms if the client has no output, and reads none of it.
has_output()
{
	read -r -t 0 -u "$answers" && return
	sleep 0.05
	read -r -t 0 -u "$answers"
}

# It reads without a timeout, because a read that times out can drop the newline that it has just consumed.
take_lines()
{
	local character

	while has_output && IFS= read -r -N 1 -u "$answers" character; do
		unfinished+=$character
		[[ $character == $'\n' ]] || continue
		# shellcheck disable=SC2086
		take_line $unfinished
		unfinished=
	done
}

# listen SECONDS CMD...: reads the client's output until CMD succeeds; fails on timeout.
listen()
{
	local seconds=$1 end

	shift
	now_ms
	end=$((REPLY + seconds * 1000))
	until take_lines; "$@"; do
		kill -0 "$asker" 2>/dev/null || fail "the polling client has exited"
		now_ms
		((REPLY < end)) || return 1
	done
}

# listen_on SECONDS: reads the client's output for that long.
listen_on()
{
	listen "$1" false || true
}

all_answered()
{
	local address

	for address in "${addresses[@]}"; do
		[[ ${holder[$address]:-} == n* ]] || return 1
	done
}

# Every address is answered by a node other than the given one.
answered_without()
{
	local address

	all_answered || return 1
	for address in "${addresses[@]}"; do
		[[ ${holder[$address]} != "$1" ]] || return 1
	done
}

process_ended()
{
	! kill -0 "$1" 2>/dev/null
}

# listen_while SECONDS CMD...: reads the client's output while CMD runs. Returns CMD's exit status.
listen_while()
{
	local seconds=$1 pid

	shift
	"$@" &
	pid=$!
	listen "$seconds" process_ended "$pid" || return 1
	wait "$pid"
}

holds()
{
	[[ -n $(lab exec "$1" -- ip -o addr show to "$2" 2>/dev/null) ]]
}

# holders_of ADDRESS: REPLY is the list of nodes that have it on an interface.
holders_of()
{
	local node list=()

	for node in n1 n2 n3; do
		! holds "$node" "$1" || list+=("$node")
	done
	REPLY=${list[*]}
}

# All addresses are on one node and on no other.
one_holder()
{
	local address first=

	for address in "${addresses[@]}"; do
		holders_of "$address"
		[[ $REPLY == n? && ${first:-$REPLY} == "$REPLY" ]] || return 1
		first=$REPLY
	done
}
