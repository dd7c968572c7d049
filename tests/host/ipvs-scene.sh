# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The ipvs agent with a simulated table, and web servers on 127.0.0.N. Source it after check_inside.
#
#	scene N...			starts these servers, which answer 200
#	answer STATUS N...		makes them answer with that status, "STATUS DELAY", or "hang"
#	ipvs ACTION PARAMETER=VALUE...	runs the agent, and prints its exit code and exit reason
#	control ARGUMENT...		runs quorate-ipvs
#	uses [N...]			succeeds if exactly these servers get new connections

# shellcheck source-path=SCRIPTDIR source=../cluster/ipvs-table.sh
. "$TOP/tests/cluster/ipvs-table.sh"

# The simulated table and the daemon's lock must not be shared with other tests.
mount -t tmpfs -o mode=755 tmpfs /run || exit
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export QUORATE_LIBEXECDIR=$BUILD/libexec QUORATE_STATEDIR=$work/state
# The sanitizers' runtime expects to be loaded before the simulated table.
export ASAN_OPTIONS=${ASAN_OPTIONS:-}:verify_asan_link_order=0
declare -a server_pid

on() {
	"${@:2}"
}

answer() {
	local n
	for n in "${@:2}"; do
		echo "$1" >"$work/answer$n"
	done
}

scene() {
	local n
	simulate_ipvs || return
	answer 200 "$@"
	for n; do
		"$TOP/tests/host/status-server.py" "127.0.0.$n" 80 "$work/answer$n" &>/dev/null &
		# shellcheck disable=SC2034 # for the tests
		server_pid[n]=$!
		eventually 60 curl -fsS --noproxy '*' "http://127.0.0.$n/" || return
	done
}

ipvs() {
	local action=$1 code=0 reason
	shift
	env LD_PRELOAD="$LAB_PRELOAD" OCF_RESOURCE_INSTANCE=web HA_LOGFACILITY=none HA_LOGFILE="$work/log" \
		OCF_RESKEY_CRM_meta_interval=10000 OCF_RESKEY_CRM_meta_timeout=60000 "${@/#/OCF_RESKEY_}" \
		"$BUILD/agents/ipvs" "$action" &>"$work/$action.out" || code=$?
	reason=$(sed -n 's/^ocf-exit-reason://p' "$work/$action.out")
	echo "$code${reason:+ $reason}"
}

control() {
	LD_PRELOAD=$LAB_PRELOAD "$BUILD/libexec/quorate-ipvs" "$@"
}

uses() {
	control status
	[[ $(ipvs_servers here 192.0.2.10 80) == "${*/#/127.0.0.}" ]]
}
