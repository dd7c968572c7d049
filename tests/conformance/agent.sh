# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Functions that call the agent under test as Pacemaker does.
#
# tests/conformance/NAME.conf is a bash fragment that describes the agent NAME to the suite. It sets these variables
# (the arrays contain PARAMETER=VALUE entries):
#
#	valid       parameters that work once scene has run
#	changed     other values of parameters that are not reloadable, which work as well
#	reload      other values of reloadable parameters
#	bad         one entry for each kind of value that is invalid on every host; an entry may hold
#	            several parameters separated by " & ", and the error must name the first
#	unfit       the same for values that are invalid on this host until an administrator intervenes
#	unread      the same for files that are part of the configuration; validate-all fails at every level
#	away        the same for values that depend on a transient condition of this host
#	peer        the agent that this one replaces without parameter changes, or ''
#	peer_values every parameter of that agent, at its default or a plain value
#	lingers     seconds for which a process may outlive start
#	daemon      1: start leaves a daemon in a session of its own, until stop
#	scripted    1: a monitor runs a user-supplied command, so it may start processes
#	daemon_log  the file that its output goes to, if there is one
#	foreign     a pattern for the files that the agent's libraries open internally
#	scenes      on one line: the values of SCENE to test; by default there is one scene
#	elsewhere   the parts that run in the virtual machine (tests/kernel/test-NAME-conformance)
#	servants    set by scene: the processes that it has started, which do not count as leftovers
#
# It may also define these functions, which do nothing by default:
#
#	scene       creates what the agent needs: interfaces, files, daemons. Runs once per test, in a
#	            private sandbox
#	state       prints what the agent changes beyond the network and its run directory

TABLES=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
INSTANCE=conformance

agent_load() {
	NAME=$1
	AGENT=$OCF/$NAME
	XML=$BUILD/metadata/$NAME.xml
	valid=() changed=() reload=() bad=() unfit=() unread=() away=() peer='' peer_values=() lingers=0 foreign='' servants=()
	daemon='' scripted='' daemon_log='' elsewhere=()
	scene() { :; }
	state() { :; }
	if [[ ! -e $TABLES/$NAME.conf ]]; then
		check_not_ok "$NAME: the agent's test settings exist in tests/conformance/$NAME.conf"
		return 1
	fi
	# shellcheck disable=SC1090
	. "$TABLES/$NAME.conf"
	check "the test environment for agent $NAME is set up" scene
}

# Prints the advertised actions, one per line.
agent_actions() {
	xmllint --nonet --xpath '//action/@name' "$XML" | sed 's/.*name="\(.*\)"/\1/' | sort -u
}

agent_has() {
	[[ $(xmllint --nonet --xpath "count(//action[@name='$1'])" "$XML") != 0 ]]
}

# Prints the environment for PARAMETER=VALUE arguments, one variable per line. OCF variables keep their names.
agent_environment() {
	local pair
	for pair in "$@"; do
		case $pair in
		OCF_* | QUORATE_* | HA_* | PATH=*) environment+=("$pair") ;;
		*) environment+=("OCF_RESKEY_$pair") ;;
		esac
	done
}

# Sets the array environment: Pacemaker's variables for every action, then the parameters. Later entries win.
agent_prepare() {
	environment=(PATH=/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C OCF_ROOT=/usr/lib/ocf
		OCF_RA_VERSION_MAJOR=1 OCF_RA_VERSION_MINOR=1 OCF_RESOURCE_PROVIDER=quorate
		OCF_RESOURCE_TYPE="$NAME" OCF_RESOURCE_INSTANCE="$INSTANCE"
		OCF_RESKEY_CRM_meta_timeout=20000 OCF_RESKEY_crm_feature_set=3.16.1)
	agent_environment "$@"
}

# call ACTION [PARAMETER=VALUE...]: runs the action with the valid parameters plus these. Sets got to the exit status,
# and leaves the output in the files out and err. A monitor is recurring unless CRM_meta_interval is given.
call() {
	local action=$1 interval=()
	shift
	[[ $action != monitor ]] || interval=(CRM_meta_interval=10000)
	agent_prepare "${interval[@]}" "${valid[@]}" "$@"
	got=0
	env -i "${environment[@]}" "$AGENT" "$action" >out 2>err </dev/null || got=$?
}

said() {
	printf 'exit status %s, wanted %s\n' "$got" "$1"
	sed 's/^/stdout: /' out
	sed 's/^/stderr: /' err
}

# gives STATUSES ACTION [PARAMETER=VALUE...]: succeeds if the exit status is one of STATUSES ("7|5").
gives() {
	local want=$1
	shift
	call "$@"
	[[ "|$want|" == *"|$got|"* ]] && return
	said "$want"
	return 1
}

# Prints the last exit reason on stderr, which is the one that Pacemaker shows.
reason() {
	sed -n 's/^.*ocf-exit-reason://p' err | tail -n 1
}

# blames STATUSES WORD ACTION [PARAMETER=VALUE...]: the action fails with one exit reason of at most 128 bytes that
# contains WORD, and writes nothing to stdout.
blames() {
	local want=$1 word=$2 said LC_ALL=C
	shift 2
	gives "$want" "$@" || return
	said=$(reason)
	if [[ $(grep -c ocf-exit-reason: err) != 1 || -s out ]]; then
		said "$want, and one exit reason"
	elif [[ ${#said} -gt 128 ]]; then
		echo "the reason has ${#said} bytes: $said"
	elif [[ -n $word && $said != *"$word"* ]]; then
		echo "the reason does not name $word: $said"
	else
		return 0
	fi
	return 1
}

# Prints the host state that an agent could change, in a form that can be compared. Lock files in the run directory
# persist by design.
host_state() {
	ip -o link show
	ip -o address show | sed 's/ tentative//'
	ip -o -4 route show table all
	ip -o -6 route show table all
	ip rule show
	ip -6 rule show
	ip addrlabel show
	grep -r . /proc/sys/net/ipv4/conf /proc/sys/net/ipv6/conf
	# mysql's watcher adds a timer to the run record on its own schedule, so that line does not count towards the size.
	# shellcheck disable=SC2016 # expanded by the inner shell
	find /run -mindepth 1 -not -name '*.lock' -not -path /run/quorate -printf '%p %y %m ' \
		\( -name '*.state' -exec sh -c 'grep -v ^sent_since= "$1" | wc -c' sh {} \; -o -printf '%s\n' \) | sort
	state
} 2>/dev/null

remember() {
	host_state >before
}

# unchanged: succeeds if the host state equals the one saved by the last call of remember.
unchanged() {
	host_state >after
	diff -U 0 before after
}

# Sets the array strangers to the processes in the sandbox, except the test's shell and those of the scene. Starts no
# process, which would be listed too. Must not be called in a subshell.
find_strangers() {
	local file stat
	strangers=()
	for file in /proc/[0-9]*/stat; do
		{ read -r stat <"$file"; } 2>/dev/null || continue
		[[ ${stat%% *} == "$$" || ${stat##*) } == Z* || " ${servants[*]} " == *" ${stat%% *} "* ]] ||
			strangers+=("${stat%% *}")
	done
}

# alone SECONDS: succeeds if no such process is left within that time.
alone() {
	local until=$((${EPOCHREALTIME/./} + $1 * 1000000))
	while find_strangers && [[ ${#strangers[@]} != 0 ]]; do
		if ((${EPOCHREALTIME/./} > until)); then
			ps -o pid=,args= -p "${strangers[*]}"
			return 1
		fi
		sleep 0.05
	done
}

# Cleans up whatever the previous part has left.
clean() {
	call stop
	call stop CRM_meta_promoted_max=1
}

is_elsewhere() {
	[[ -z ${KERNEL_LAB:-} && " ${elsewhere[*]} " == *" $1 "* ]]
}

# run_parts PART...: runs the parts of a test, which are functions, for the agent of this sandbox.
run_parts() {
	local part
	if agent_load "$SANDBOX"; then
		for part in "$@"; do
			if is_elsewhere "$part"; then
				echo "note: $NAME: $part is run by the kernel suite"
				continue
			fi
			"$part"
			clean
		done
	fi
	check_done
}
