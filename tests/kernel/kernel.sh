# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Runs a test on a kernel with IPVS. At its top, a test script declares the files that it needs:
#
#	. "$(dirname "$0")/../check.sh"
#	. "$(dirname "$0")/kernel.sh"
#	kernel_needs tests/kernel/vs.sh "$BUILD/agents/ipvs" /usr/sbin/keepalived
#	kernel_enter "$0"
#
# If the host's kernel has IPVS, the rest of the script runs as root in its own network, mount and
# PID namespaces, with an empty /run. Otherwise it runs in the virtual machine of
# tests/kernel/image, where time is virtual. Only the declared files and their shared libraries are
# guaranteed to exist; TOP and BUILD are the same in both environments. KERNEL=machine forces the
# virtual machine. KERNEL_MEMORY=2G gives it more memory, in which case the test must wait for it to
# boot.

kernel_files=()

kernel_needs() {
	kernel_files+=("$@")
}

# Returns if already in the test environment. Otherwise runs the test there and exits with its
# status.
kernel_enter() {
	local test
	[[ -z ${KERNEL_LAB:-} ]] || return 0
	test=$(cd "$(dirname "$1")" && pwd)/${1##*/}
	rm -f "$check_output"
	if [[ $(id -u) != 0 ]]; then
		skip "${test##*/}" 'needs root'
		check_done
	fi
	if [[ ${KERNEL:-} != machine ]] && kernel_has_ipvs; then
		# shellcheck disable=SC2016
		KERNEL_LAB=host exec unshare --net --mount --pid --fork --mount-proc bash -c '
			mount -t tmpfs run /run && mkdir -p /run/netns /run/lock && ip link set lo up && exec bash "$0"' \
			"$test"
	fi
	kernel_in_machine "$test"
	exit
}

kernel_has_ipvs() {
	[[ -e /proc/net/ip_vs ]] || { modprobe ip_vs 2>/dev/null && [[ -e /proc/net/ip_vs ]]; }
}

# Copies a file and its shared libraries into the machine's root, at their original paths.
kernel_pack() {
	local file=$2 library
	[[ $file == /* ]] || file=$TOP/$file
	[[ -e $file ]] || { echo "not ok kernel_needs: $file does not exist"; return 1; }
	if [[ -d $file ]]; then
		mkdir -p "$1$file"
		cp -RL "$file/." "$1$file/"
		return
	fi
	install -D "$file" "$1$file"
	while read -r library; do
		[[ -e $1$library ]] || install -D "$library" "$1$library"
	done < <(ldd "$file" 2>/dev/null | grep -o '/[^ ]*')
}

# kernel_run MACHINE WORK: sets status, or leaves it empty if the test did not finish.
kernel_run() {
	local state=(-incoming "exec:cat $1/vm.state")
	[[ -z ${KERNEL_MEMORY:-} ]] || state=(-m "$KERNEL_MEMORY")
	: >"$2/log"
	timeout --foreground "${KERNEL_TIMEOUT:-3500}" "$1/qemu" "$2/disk" "$2/log" -monitor none \
		"${state[@]}" >"$2/qemu" 2>&1 </dev/null
	status=$(sed -n 's/^LAB-RC \([0-9]*\).*/\1/p' "$2/log" | tail -n 1)
}

kernel_in_machine() {
	local machine work status file size
	if ! machine=$("$TOP/tests/kernel/image"); then
		skip "${1##*/}" 'this kernel has no IPVS, and the virtual machine cannot be built here'
		check_done
	fi
	work=$(mktemp -d)
	# shellcheck disable=SC2064
	trap "rm -rf '$work'" EXIT
	# The cache locates libraries outside the default directories, such as those of a separately installed compiler.
	for file in "$1" /etc/ld.so.cache tests/check.sh tests/wait.sh tests/disk.sh tests/kernel/kernel.sh "${kernel_files[@]}"; do
		kernel_pack "$work/tree" "$file" || return
	done
	mkdir -p "$work/tree/lab"
	printf 'export KERNEL_LAB=machine BUILD=%q TMPDIR=/tmp\ncd %q\nbash %q\n' "$BUILD" "$TOP" "$1" \
		>"$work/tree/lab/run"
	tar -C "$work/tree" --owner=0 --group=0 -cf "$work/disk" .
	rm -rf "$work/tree"
	size=${KERNEL_MEMORY:-$(cat "$machine/disk-size")}
	(($(stat -c %s "$work/disk") <= $(numfmt --from=iec "$size"))) ||
		{ echo 'not ok kernel_needs: the files do not fit on the disk of the virtual machine'; return 1; }
	truncate -s "$size" "$work/disk"
	kernel_run "$machine" "$work"
	if [[ -z $status ]] && grep -aq "Kernel panic" "$work/log"; then
		echo "note: ${1##*/}: the emulated machine's kernel panicked, and the test runs once more"
		grep -a -m 2 -E 'Comm: |RIP: ' "$work/log"
		kernel_run "$machine" "$work"
	fi
	tr -d '\r' <"$work/log" | grep -avE '^LAB-|\] reboot: Power down'
	[[ -n $status ]] || { echo "not ok ${1##*/}: the virtual machine exited without a result"; cat "$work/qemu"; }
	return "${status:-1}"
}
