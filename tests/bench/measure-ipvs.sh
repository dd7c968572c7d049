# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Benchmarks ipvs against keepalived and ldirectord, by running machine-ipvs in the kernel tests'
# virtual machine. Its time is virtual, so the results do not depend on the host.

name_ipvs() {
	echo ipvs
}

floor_ipvs() {
	:
}

packages_ipvs() {
	echo keepalived ldirectord qemu-system-x86
}

need_ipvs() {
	echo "$BUILD"/{agents/ipvs,libexec/quorate-ipvsd} "$BUILD"/tests/kernel/{crowd,ipvs-call,spent} \
		/usr/sbin/{keepalived,ldirectord} /usr/bin/qemu-system-x86_64
}

# Runs outside the namespaces, because the virtual machine's kernel may have to be downloaded.
inside_ipvs() {
	:
}

outside_ipvs() {
	local which
	WORK=$(mktemp -d)
	trap 'rm -rf "$WORK"' EXIT
	for which in deaths crowds checks changes; do
		measure "in the virtual machine: $which" "measure_ipvs_$which"
	done
	rm -rf "$WORK"
	trap - EXIT
}

# Half as many server failures as rounds; five are spread over the check interval.
measure_ipvs_deaths() {
	machine_ipvs deaths $(((rounds + 1) / 2))
}
measure_ipvs_crowds() {
	machine_ipvs crowds $(((rounds + 1) / 2))
}
measure_ipvs_checks() {
	machine_ipvs checks 1
}
measure_ipvs_changes() {
	machine_ipvs changes 1
}

# machine_ipvs PART TRIALS: runs one part of machine-ipvs, and prints its samples.
machine_ipvs() {
	local log=$BUILD/bench.ipvs.$1.log
	echo "$1 $2" >"$BUILD/bench.ipvs.part"
	if ! KERNEL=machine KERNEL_TIMEOUT=1200 "$bench_lib/machine-ipvs" >"$log" 2>&1 || grep -q '^not ok' "$log"; then
		grep '^not ok' "$log" >>"$WORK/complaints"
		return 1
	fi
	sed -n 's/^sample //p' "$log"
}
