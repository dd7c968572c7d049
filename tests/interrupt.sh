# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Interrupts an operation of the real programs between any two of its steps, with preload/interrupt.c. An uninterrupted
# run discovers the points, so a new step is tested without a change to the test. Source it after check.sh.
#
#	interrupt_setup DIR PROGRAM...   sets interruptible=(), the prefix of commands that start those programs
#	interrupt_each NAME ROUND [RE]   runs the function ROUND once uninterrupted, and then once for each point that
#	                                 matches RE. A round performs the operation, recovers, and verifies the result
#	interrupt_begin [NODE]           in a round: the operation starts, on that node
#	interrupt_end                    in a round: the operation has ended
#	interrupted                      whether this round has reached its point
#	interrupted_frozen               whether interrupt_by is due or has run, and interrupt_end has not waited for it
#
# POINTS=RE replaces the test's selection, SHARE=K/N runs every Nth point from the Kth, and LIST=1 only prints the points.
# If the test sets interrupt_by to a command, the programs freeze at the point, and that command must end them.

interrupt_setup() {
	interrupt_dir=$1
	interrupt_by=()
	mkdir "$interrupt_dir"
	cp "$BUILD/tests/preload/interrupt.so" "$interrupt_dir" || exit # other users may lack access to BUILD
	# shellcheck disable=SC2034 # for the tests
	interruptible=(env "LD_PRELOAD=$interrupt_dir/interrupt.so" "INTERRUPT_DIR=$interrupt_dir" "INTERRUPT_PROGRAMS=${*:2}"
		ASAN_OPTIONS=verify_asan_link_order=0)
}

interrupted() {
	[[ -e $interrupt_dir/reached ]]
}

interrupted_frozen() {
	[[ -n ${interrupt_helper:-} ]] && interrupted
}

_interrupt_when_frozen() {
	until interrupted || [[ ! -e $interrupt_dir/points ]]; do
		sleep 0.05
	done
	! interrupted || "${interrupt_by[@]}"
	rm -f "$interrupt_dir/points"
}

interrupt_begin() {
	echo "${1:-}" >"$interrupt_dir/node"
	[[ -z $interrupt_point ]] || echo "$interrupt_point" >"$interrupt_dir/target"
	: >"$interrupt_dir/passed.new" && mv "$interrupt_dir"/passed{.new,}
	[[ -z ${interrupt_by[*]} ]] || : >"$interrupt_dir/freeze"
	ln "$interrupt_dir/passed" "$interrupt_dir/points"
	[[ -n $interrupt_point && -n ${interrupt_by[*]} ]] || return 0
	_interrupt_when_frozen &
	interrupt_helper=$!
}

interrupt_end() {
	rm -f "$interrupt_dir/target"
	interrupted_frozen || rm -f "$interrupt_dir/points"
	[[ -z ${interrupt_helper:-} ]] || wait "$interrupt_helper"
	interrupt_helper=
}

# _interrupt_round ROUND POINT
_interrupt_round() {
	local interrupt_point=$2 status=0
	rm -f "$interrupt_dir/reached"
	"$1" || status=$?
	interrupt_end
	return "$status"
}

# Prints the points of the last round. A power loss leaves the same state before and after a change in the run
# directory. Three points represent the emptying of a directory.
_interrupt_points() {
	local redundant='^$'
	[[ -z ${interrupt_by[*]} ]] || redundant=': [a-z ]* rundirN/[^ ]* => '
	awk '!seen[$0]++' "$interrupt_dir/passed" | grep -v "$redundant" |
		awk -F / '!/: remove .* => remove / || ++removals[$1] <= 3'
}

# A point that depends on timing may not recur. Such a round does not count, and most rounds must.
interrupt_each() {
	local name=$1 round=$2 share=${SHARE:-1/1} failed=$check_failed points point reached=0 status
	check "$name: succeeds without an interruption" _interrupt_round "$round" ''
	((check_failed == failed)) || return
	mapfile -t points < <(_interrupt_points | grep -E -- "${POINTS:-${3:-.}}" | sed -n "${share/\//\~}p")
	echo "# $name: ${#points[@]} of $(_interrupt_points | wc -l) points are selected"
	[[ -z ${LIST:-} ]] || { printf '#   %s\n' "${points[@]}"; return; }
	for point in "${points[@]}"; do
		status=0
		_interrupt_round "$round" "$point" >"$interrupt_dir/output" 2>&1 || status=$?
		if interrupted; then
			((reached += 1))
			check "$name: survives an interruption at: $point" _interrupt_replay "$status"
		elif ((status)); then
			check "$name: succeeds in a round that does not reach: $point" _interrupt_replay "$status"
		else
			echo "# $name: not reached: $point"
		fi
	done
	check "$name: most selected points are reached ($reached of ${#points[@]})" test $((2 * reached)) -gt "${#points[@]}"
}

_interrupt_replay() {
	cat "$interrupt_dir/output"
	return "$1"
}
