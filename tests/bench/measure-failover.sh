# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Failover time and overhead with the three Corosync settings of docs/failover-time.md, compared
# with keepalived's VRRP during the same power loss.

# shellcheck source-path=SCRIPTDIR source=../lab/quick.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lab/quick.sh"

name_failover() {
	echo vip
}

floor_failover() {
	:
}

packages_failover() {
	echo corosync pacemaker keepalived
}

need_failover() {
	echo "$BUILD/agents/vip" /usr/sbin/keepalived
}

# All measurements run in separate clusters.
inside_failover() {
	:
}

outside_failover() {
	measure 'careful' measure_careful
	measure 'usual' measure_usual
	measure 'quick' measure_quick
}

# failovers NAME: measures failovers with the Corosync settings in TOKEN and LAB_TOTEM.
failovers() {
	at_least 1 "$lab_rounds"
	LAB=bench "$bench_lib/failover" "$REPLY" 2>>"$BUILD/bench.failover.log" |
		awk -v name="$1" '
		$1 == "us" { print name, "us", $2 * 1000 }
		$1 == "vrrp" { print name, "peer", $2 * 1000 }
		$1 == "hiccup" { print name ".hiccup", "us", $2 * 1000 }'
}

measure_careful() {
	TOKEN=3000 failovers careful
}

measure_usual() {
	TOKEN=1000 LAB_TOTEM='token_coefficient: 0' failovers usual
}

measure_quick() (
	quick_setting
	failovers quick
)
