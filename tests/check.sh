# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Assertions and result reporting for test scripts. Source it, run checks, and finish with
# check_done:
#
#	. "$(dirname "$0")/../check.sh"
#	check "name" CMD...          ok when CMD exits 0; its output is shown when it does not
#	check_is "name" GOT WANT     ok when the two strings are equal
#	check_empty "name" CMD...    ok when CMD exits 0 and prints nothing on stdout; it runs in a subshell with pipefail
#	check_silent "name" CMD...   the same, and CMD prints nothing on stderr either
#	check_no_match "name" ARG... ok when grep ARG... can read its files and finds nothing
#	check_no_line "name" RE CMD... ok when CMD exits 0 and no line of its stdout matches the extended regular expression
#	count_lines RE CMD...        prints how many lines of CMD's stdout match; if CMD fails, prints that instead of a number
#	exits_with N CMD...          succeeds when CMD exits N
#	allow_status N CMD...        succeeds when CMD exits 0 or N, such as the 1 of a grep or pgrep that finds nothing
#	eventually SECONDS CMD...    CMD succeeds within SECONDS; its last output is shown when it does not
#	skip "name" "why"            cannot be tested here; tests/run then fails
#	count_of "name" CMD...       runs another test, and adds its results to those of this one
#	check_root                   ends the test with a skip unless it runs as root
#	check_inside "$@"            first command of a test that runs in private network, mount and PID
#	                             namespaces, with the loopback interface up
#	check_own_home DIR           in a private mount namespace: pcs and crm keep settings and caches in DIR,
#	                             and their logs and locks are discarded with the test
#	left_to PID                  prints a process's remaining privileges: the capabilities that it
#	                             and its children can ever gain, no_new_privs and seccomp filtering
#	of_ours CAPABILITIES         prints those available on this machine, in the same form
#	label_of FILE                prints its SELinux label, which root can set without SELinux too
#	check_keep BASE FILE...      copies the files that exist to BUILD/log/SUITE/TEST/, with their paths below BASE
#	check_keep_server_logs       does so for the logs of the database and web servers in the test cluster LAB
#	check_done                   prints the summary; exits 0 if nothing failed
#
# The CMD of check and eventually runs in the test's shell, so it may be a function that sets variables.
# TOP is the top of the source tree and BUILD the build directory, both absolute. Under tests/run, TMPDIR
# is private to the test.

TOP=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
BUILD=${BUILD:-build}
[[ $BUILD == /* ]] || BUILD=$TOP/$BUILD
export TOP BUILD
# shellcheck source-path=SCRIPTDIR source=wait.sh
. "$TOP/tests/wait.sh"

check_script=$0
[[ $0 == /* ]] || check_script=$PWD/${0#./}
check_passed=0
check_failed=0
check_skipped=0
check_output=$(mktemp)
check_tried=$check_output.tried

check_ok() {
	check_passed=$((check_passed + 1))
	printf 'ok %s\n' "$1"
}

check_not_ok() {
	check_failed=$((check_failed + 1))
	printf 'not ok %s\n' "$1"
}

check() {
	local name=$1 status=0
	shift
	"$@" >"$check_output" 2>&1 || status=$?
	if [[ $status == 0 ]]; then
		check_ok "$name"
		return
	fi
	check_not_ok "$name"
	printf '    exit status %s of: %s\n' "$status" "$*"
	sed 's/^/    | /' "$check_output"
}

check_is() {
	if [[ $2 == "$3" ]]; then
		check_ok "$1"
		return
	fi
	check_not_ok "$1"
	printf '    got:  %s\n    want: %s\n' "${2//$'\n'/$'\n'          }" "${3//$'\n'/$'\n'          }"
}

# CMD sees the local variables, so their names are ones that no test uses.
check_empty() {
	local check_printed check_status=0
	check_printed=$(set -o pipefail && "${@:2}") || check_status=$?
	if [[ $check_status == 0 && -z $check_printed ]]; then
		check_ok "$1"
		return
	fi
	check_not_ok "$1"
	printf '    exit status %s of: %s\n' "$check_status" "${*:2}"
	[[ -z $check_printed ]] || printf '    | %s\n' "${check_printed//$'\n'/$'\n'    | }"
}

check_with_stderr() {
	"$@" 2>&1
}

check_silent() {
	check_empty "$1" check_with_stderr "${@:2}"
}

allow_status() {
	"${@:2}" || return $(($? == $1 ? 0 : $?))
}

# Without -a, grep reports a match in binary data only on stderr.
check_no_match() {
	check_empty "$1" allow_status 1 grep -a "${@:2}"
}

check_matching_lines() {
	"${@:2}" | allow_status 1 grep -aE -e "$1"
}

check_no_line() {
	check_empty "$1" check_matching_lines "${@:2}"
}

count_lines() {
	local check_count
	check_count=$(set -o pipefail && "${@:2}" | allow_status 1 grep -acE -e "$1") || check_count="(exit status $? of: ${*:2})"
	echo "$check_count"
}

exits_with() {
	"${@:2}"
	[[ $? == "$1" ]]
}

check_try() {
	"$@" >"$check_tried" 2>&1
}

eventually() {
	local status=0
	until_true "$1" check_try "${@:2}" || status=$?
	[[ $status == 0 ]] || cat "$check_tried"
	return "$status"
}

skip() {
	check_skipped=$((check_skipped + 1))
	printf 'skip %s: %s\n' "$1" "$2"
}

count_of() {
	local status
	"${@:2}" 2>&1 | tee "$check_output" | grep --line-buffered -avE '^[0-9]+ passed, '
	status=${PIPESTATUS[0]}
	if [[ $(tail -n 1 "$check_output") =~ ^([0-9]+)\ passed,\ ([0-9]+)\ failed,\ ([0-9]+)\ skipped$ ]]; then
		((check_passed += BASH_REMATCH[1], check_failed += BASH_REMATCH[2], check_skipped += BASH_REMATCH[3]))
		((status != 0 && BASH_REMATCH[2] == 0)) || return 0
	fi
	check_not_ok "the nested test $1 passes (exit status $status)"
}

label_of() {
	getfattr -h --absolute-names --only-values -n security.selinux "$1" | tr -d '\0'
}

left_to() {
	awk '/^(CapBnd|NoNewPrivs|Seccomp):/ { printf "%s%s", n++ ? " " : "", $2 }' "/proc/$1/status"
}

of_ours() {
	printf '%016x' $((0x$1 & 0x$(awk '/^CapBnd:/ { print $2 }' /proc/self/status)))
}

check_root() {
	[[ $(id -u) != 0 ]] || return 0
	skip "${0##*/}" 'needs root, for namespaces'
	check_done
}

check_inside() {
	check_root
	if [[ ${CHECK_INSIDE:-} != yes ]]; then
		rm -f "$check_output" "$check_tried"
		CHECK_INSIDE=yes exec unshare --mount --net --pid --fork --kill-child --mount-proc "$0" "$@"
	fi
	unset CHECK_INSIDE
	ip link set lo up
}

check_own_home() {
	export HOME=$1
	mkdir "$HOME" && mount -t tmpfs -o mode=755 tmpfs /run && mount -t tmpfs -o mode=755 tmpfs /var/log &&
		mkdir /var/log/{crmsh,pacemaker}
}

check_keep() {
	local suite=${check_script%/*} file kept
	kept=$BUILD/log/${suite##*/}/${check_script##*/}
	for file in "${@:2}"; do
		[[ ! -f $file ]] || install -D -m 644 "$file" "$kept/${file#"$1"/}"
	done
	echo "# logs: $kept"
}

check_keep_server_logs() {
	local home=/run/quorate-lab/$LAB
	check_keep "$home" "$home"/n*/log/{db.log*,mysql/*,nginx/error.log}
}

check_done() {
	rm -f "$check_output" "$check_tried"
	printf '%s passed, %s failed, %s skipped\n' "$check_passed" "$check_failed" "$check_skipped"
	[[ $check_failed == 0 ]]
	exit
}
