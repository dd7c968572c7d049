# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Power losses for the nodes of mysql-scene.sh, which sources this file. Set SCENE_FS=ext4 or xfs before node_make. Each
# node then has a filesystem of its own, $WORK/diskN, and $WORK/dbN and $WORK/libN are links to directories there.
#
#	power_loss N...     the nodes lose their processes, unflushed data, run directories and node attributes at the
#	                    same moment. They return with new boot IDs and without a server
#	write_back N...     flushes their filesystems, as the kernel does by itself after some time
#	on_node N CMD...    runs a program as a process of that node; without SCENE_FS, it just runs it

# A node's processes share a mount namespace, which identifies them and holds the node's boot ID. It follows the test's
# mounts under /run, so that it never keeps another node's filesystem mounted.
node_boot() {
	local n=$1
	cat /proc/sys/kernel/random/uuid >"$WORK/boot_id$n"
	# shellcheck disable=SC2016 # expanded by the inner shell
	unshare --mount --propagation slave sh -ec '
		mount --bind "$1" /proc/sys/kernel/random/boot_id
		setsid sleep infinity </dev/null >/dev/null 2>&1 &
		echo $!' - "$WORK/boot_id$n" >"$WORK/init$n"
}

# Sets the array node_entry to the words that run a program on the node.
node_entry() {
	node_entry=()
	[[ ! -e $WORK/init$1 ]] || node_entry=(nsenter --target "$(<"$WORK/init$1")" --mount --wd="$PWD")
}

on_node() {
	local node_entry
	node_entry "$1"
	"${node_entry[@]}" "${@:2}"
}

disk_make() {
	local n=$1 image=$WORK/disk$1.image
	[[ ! -e $image ]] || { power_loss "$n" && rm -rf "$WORK/disk$n"/{db,lib}; } || return
	if [[ ! -e $image ]]; then
		mount --make-shared /run
		truncate -s 2G "$image"
		case $SCENE_FS in
		ext4) mkfs.ext4 -q -J size=16 -E lazy_itable_init=0 "$image" ;;
		xfs) mkfs.xfs -q "$image" ;;
		*) echo "SCENE_FS must be ext4 or xfs" >&2 && false ;;
		esac || return
		mkdir "$WORK/disk$n" && mount -o loop "$image" "$WORK/disk$n" && node_boot "$n" || return
	fi
	mkdir -m 700 "$WORK/disk$n/lib" && cp -a "$WORK/template" "$WORK/disk$n/db" &&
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
		[[ -e $WORK/init$n ]] || { echo "power_loss needs SCENE_FS, and node $n" >&2 && return 1; }
		namespaces+=("$(stat -L -c %i "/proc/$(<"$WORK/init$n")/ns/mnt")")
	done
	signal_nodes STOP "${namespaces[@]}"
	for n in "$@"; do
		xfs_io -x -c shutdown "$WORK/disk$n" || return # without -f, the journal is not flushed; also for ext4
	done
	eventually 60 nodes_are_dead "${namespaces[@]}" || return
	for n in "$@"; do
		eventually 60 umount "$WORK/disk$n" && mount -o loop "$WORK/disk$n.image" "$WORK/disk$n" || return
		find "$WORK/run$n" "$WORK/rundir$n" -mindepth 1 ! -path "$WORK/run$n/log" -delete
		rm -f "$WORK/attributes/db$n" "$WORK"/cib/*"@db$n"
		node_boot "$n" || return
	done
}
