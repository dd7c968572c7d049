# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Power losses for the nodes of mysql-scene.sh, which sources this file. Set SCENE_FS=ext4 or xfs before node_make. Each
# node then has a filesystem of its own, $WORK/diskN, and $WORK/dbN and $WORK/libN are links to directories there.
#
#	power_loss N...     the nodes lose their processes, unflushed data, run directories and node attributes at the
#	                    same moment. They return with new boot IDs and without a server
#	write_back N...     flushes their filesystems, as the kernel does by itself after some time
#	on_node N CMD...    runs a program as a process of that node

# shellcheck source-path=SCRIPTDIR source=../disk.sh
. "$(dirname "${BASH_SOURCE[0]}")/../disk.sh"

# A node's processes share a mount namespace, which identifies them and holds the node's boot ID. It follows the test's
# mounts.
node_boot() {
	local n=$1
	cat /proc/sys/kernel/random/uuid >"$WORK/boot_id$n"
	# shellcheck disable=SC2016 # expanded by the inner shell
	unshare --mount --propagation slave sh -ec '
		mount --bind "$1" /proc/sys/kernel/random/boot_id
		setsid sleep infinity </dev/null >/dev/null 2>&1 &
		echo $!' - "$WORK/boot_id$n" >"$WORK/init$n" && on_node "$n" sh -ec "$(own_directories "$n")"
}

# Sets the array node_entry to the words that run a program on the node.
node_entry() {
	node_entry=(nsenter --target "$(<"$WORK/init$1")" --mount --wd="$PWD")
}

on_node() {
	local node_entry
	node_entry "$1"
	"${node_entry[@]}" "${@:2}"
}

# Gives the node an empty database on its own filesystem. A node that exists already loses its processes and data.
node_install() {
	local n=$1 disk=$WORK/disk$1
	if [[ -e $disk ]]; then
		power_loss "$n" && rm -rf "${disk:?}"/{db,lib}
	else
		disk_create "$disk" "$SCENE_FS" 2G
	fi || return
	mkdir -m 700 "$disk/lib" && cp -a "$WORK/template" "$disk/db" &&
		ln -sfn "disk$n/db" "$WORK/db$n" && ln -sfn "disk$n/lib" "$WORK/lib$n" && write_back "$n"
}

write_back() {
	local n
	for n in "$@"; do
		sync -f "$WORK/disk$n" || return
	done
}

# signal_nodes SIGNAL NAMESPACE...: fails if no process is left in these mount namespaces.
signal_nodes() {
	local signal=$1 pids
	shift
	pids=$(ps -e -o pid=,mntns= | awk -v wanted=" $* " 'index(wanted, " " $2 " ") { print $1 }')
	[[ -n $pids ]] || return 1
	# shellcheck disable=SC2086 # a list
	kill "-$signal" $pids 2>/dev/null || true
}

nodes_are_dead() {
	! signal_nodes KILL "$@"
}

power_loss() {
	local n namespaces=()
	for n in "$@"; do
		[[ -e $WORK/disk$n ]] || { echo "power_loss needs SCENE_FS, and node $n" >&2 && return 1; }
		namespaces+=("$(stat -L -c %i "/proc/$(<"$WORK/init$n")/ns/mnt")")
	done
	signal_nodes STOP "${namespaces[@]}"
	for n in "$@"; do
		disk_cut_power "$WORK/disk$n" || return
	done
	eventually 60 nodes_are_dead "${namespaces[@]}" || return
	for n in "$@"; do
		disk_remount "$WORK/disk$n" || return
		find "$WORK/run$n" "$WORK/rundir$n" -mindepth 1 ! -path "$WORK/run$n/log" -delete
		rm -f "$WORK/attributes/db$n" "$WORK"/cib/*"@db$n"
		node_boot "$n" || return
	done
}
