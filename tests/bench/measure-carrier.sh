# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Carrier losses and dead ports on a service network, compared with keepalived; see the script `carrier`.

name_carrier() { echo vip; }
floor_carrier() { :; }
packages_carrier() { echo corosync pacemaker keepalived; }
need_carrier() { echo "$BUILD"/{agents/vip,libexec/quorate} /usr/sbin/keepalived; }
inside_carrier() { :; }

outside_carrier() {
	((lab_rounds == 0)) || measure 'carrier losses, dead ports and switch restarts' measure_carrier
}

measure_carrier() {
	LAB=bench-carrier "$bench_lib/carrier" "$lab_rounds" 2>>"$BUILD/bench.carrier.log"
}
