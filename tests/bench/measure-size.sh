# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Cost at ten times the size, from the samples of tests/kernel/test-vip-ipvs-action-scaling and test-ipvs-size. They
# count instructions in the virtual machine, independently of the host.

name_size() {
	echo 'ten times'
}

floor_size() {
	:
}

packages_size() {
	echo qemu-system-x86
}

need_size() {
	echo "$BUILD"/agents/{vip,ipvs} "$BUILD"/libexec/quorate-ipvs{,d} "$BUILD"/tests/kernel/spent \
		/usr/bin/qemu-system-x86_64
}

# Runs outside the namespaces, because the virtual machine's kernel may have to be downloaded.
inside_size() {
	:
}

outside_size() {
	local round
	WORK=$(mktemp -d)
	trap 'rm -rf "$WORK"' EXIT
	for ((round = 1; round <= rounds; round++)); do
		measure "in the virtual machine: sizes, round $round" measure_size_all
	done
	rm -rf "$WORK"
	trap - EXIT
}

measure_size_all() {
	local log=$BUILD/bench.size.log
	if ! { "$TOP/tests/kernel/test-vip-ipvs-action-scaling" && "$TOP/tests/kernel/test-ipvs-size"; } >"$log" 2>&1; then
		grep '^not ok' "$log" >>"$WORK/complaints"
		return 1
	fi
	sed -n 's/^sample //p' "$log"
}
