# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The list of all tests, with their tiers, subjects and costs. Source it at the top of the source tree.
#
# A test is a script tests/SUITE/test-SUBJECT-BEHAVIOUR, or a C file of that name, which is built into BUILD. Within its
# first ten lines a script may declare:
#
#	# tier: TIER...        default: quick in tests/unit, full in tests/long, otherwise ci
#	# subjects: WORD...    subjects that its name does not contain
#	# timeout: SECONDS     default: TIMEOUT, or 900; 3600 at low priority
#	# priority: low        it computes, and no delay can change its result; the default in tests/kernel
#
# tests/costs lists the CPU seconds and the elapsed seconds of each test. `tests/run --measure` writes them
# with one decimal. A whole number is an estimate, and a test without a row is given a typical cost of its suite.

readonly known_tier='(quick|check|ci|static|full|soak|platforms(/[a-z]+)?)'
readonly bounded_tiers=quick,check,ci,full
declare -A path_of tiers_of subjects_of timeout_of priority_of cpu_of wall_of measured_tenths_of
catalog=()

# Prints one line per test: its file, tiers, subjects, timeout and priority, separated by |.
read_headers() {
	find tests -mindepth 2 -maxdepth 2 -type f -regex '.*/test-[a-z0-9-]+\(\.c\)?' | sort | awk '{
		split("", header)
		for (n = 0; n < 10 && (getline line <$0) > 0; n++)
			if (match(line, /^# [a-z]+: /))
				header[substr(line, 3, RLENGTH - 4)] = substr(line, RLENGTH + 1)
		close($0)
		print $0 "|" header["tier"] "|" header["subjects"] "|" header["timeout"] "|" header["priority"]
	}'
}

load_catalog() {
	local file name tiers subjects timeout priority cpu wall words
	while IFS='|' read -r file tiers subjects timeout priority; do
		name=${file#tests/} name=${name%.c} words=${name#*/test-} cpu=10 wall=30
		[[ $file != *.c ]] || file=$BUILD/tests/$name
		case $name in
		unit/*) tiers=${tiers:-quick} cpu=1 wall=2 ;;
		long/*) tiers=${tiers:-full} cpu=200 wall=600 ;;
		kernel/*) priority=${priority:-low} ;;
		esac
		[[ $priority != low ]] || timeout=${timeout:-${TIMEOUT:-3600}}
		catalog+=("$name")
		path_of[$name]=$file tiers_of[$name]=${tiers:-ci} subjects_of[$name]="${words//-/ } $subjects"
		timeout_of[$name]=${timeout:-${TIMEOUT:-900}} priority_of[$name]=$priority
		cpu_of[$name]=$cpu wall_of[$name]=$wall
	done < <(read_headers)
	while read -r name cpu wall; do
		# The queue counts in whole seconds. It takes a test of under a second to use half a core.
		if [[ $cpu == *.* ]]; then
			measured_tenths_of[$name]=$((10#${cpu/./}))
			cpu=$((${cpu%.*} + 1)) wall=$((${wall%.*} > 0 ? ${wall%.*} + 1 : 2))
		fi
		cpu_of[$name]=$cpu wall_of[$name]=$wall
	done < <(grep -sv '^#' tests/costs)
}

has_known_tiers() {
	[[ ${tiers_of[$1]} =~ ^$known_tier( $known_tier)*$ ]]
}

# in_tiers TEST TIER,...: `platforms` includes all of its parts. A test with a misspelled tier is in every tier, and
# fails there, so that it cannot drop out of all runs unnoticed.
in_tiers() {
	local tier
	for tier in ${tiers_of[$1]}; do
		[[ ,$2, != *,@("$tier"|"${tier%/*}"),* ]] || return 0
	done
	! has_known_tiers "$1"
}

# Tests in these suites start a test cluster. The matrices of cloud faults count as one, because their bursts are as heavy.
uses_cluster() {
	[[ $1 == @(cluster|long)/* && ${priority_of[$1]} != low ]]
}
