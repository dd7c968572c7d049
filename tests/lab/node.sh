# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Manages a node's disk and power, and runs commands on it.

# shellcheck source-path=SCRIPTDIR source=../disk.sh
source "${BASH_SOURCE[0]%/*}/../disk.sh"

need_node()
{
	[[ " ${nodes[*]} " == *" ${1:-} "* ]] ||
		fail "\"${1:-}\" is not a node of lab \"$lab_name\", whose nodes are ${nodes[*]}"
}

# node_on NODE: sets REPLY to the host PID of the node's init process.
node_on()
{
	recorded_process "$lab_dir/$1/init.pid"
}

need_power()
{
	need_node "$1"
	node_on "$1" || {
		printf 'lab: %s is powered off\n' "$1" >&2
		exit 125
	}
}

write_corosync_conf()
{
	local node list=

	for node in "${nodes[@]}"; do
		list+=$'\tnode {\n\t\tname: '$node$'\n\t\tnodeid: '${node#n}$'\n\t\tring0_addr: '
		list+=$network4.${node#n}$'\n\t}\n'
	done
	local text
	text=$(<"$lab_lib/corosync.conf.in")
	text=${text//@NAME@/$lab_name}
	text=${text//@TOKEN@/$token}
	text=${text//@TOTEM@/${LAB_TOTEM:-}}
	printf '%s\n' "${text//@NODES@/${list%$'\n'}}" >"$1"
}

write_hosts()
{
	local node

	printf '127.0.0.1 localhost\n::1 localhost\n' >"$1"
	for node in "${nodes[@]}"; do
		printf '%s %s\n' "$network4.${node#n}" "$node" >>"$1"
	done
	printf '%s client\n' "$network4.100" >>"$1"
}

# install_preload ETC...: makes every program load the library of LAB_PRELOAD, if the lab has one.
install_preload()
{
	local etc

	[[ -e $lab_dir/preload.so ]] || return 0
	for etc in "$@"; do
		install -D -m 644 "$lab_dir/preload.so" "$etc/lab-preload.so" &&
			install -m 644 /dev/stdin "$etc/ld.so.preload" <<</etc/lab-preload.so || return
	done
}

# Creates the files of a freshly installed machine: configuration, an empty cluster and empty logs.
# Uses relative paths so that, if this script is killed, a surviving child cannot recreate a removed
# directory.
install_node()
(
	if systemd_nodes; then
		install_systemd_node "$1"
		exit
	fi
	owner=(-o hacluster -g haclient)
	cd "$lab_dir" || exit
	mkdir "$1"
	if [[ -n $filesystem ]]; then
		mount -t tmpfs -o mode=755 image "$1" && disk_create "$1/disk" "$filesystem" "${LAB_DISK:-3G}" || exit
	elif [[ -n ${LAB_DISK:-} ]]; then
		mount -t tmpfs -o "mode=755,size=$LAB_DISK" disk "$1" || exit
	fi
	cd "$1" || exit
	install -d stage/dev stage/agents stage/etc/quorate log/corosync log/cluster
	install -d disk/etc/corosync disk/etc/quorate disk/lib/corosync
	install -d -m 750 "${owner[@]}" disk/lib/pacemaker disk/lib/pacemaker/{cib,cores,blackbox,pengine}
	install -d -m 770 "${owner[@]}" log/pacemaker log/crmsh
	write_corosync_conf disk/etc/corosync/corosync.conf
	write_hosts disk/etc/hosts
	install -m 600 "${owner[@]}" "$lab_lib/cib.xml" disk/lib/pacemaker/cib/cib.xml
	install_preload stage/etc disk/root/etc # for a shared and for a private system
	sync_disk "$1"
)

# Setting up a node takes no time here, whereas a real one has long since written its installation back.
sync_disk()
{
	[[ -z $filesystem ]] || sync -f "$lab_dir/$1/disk"
}

# Serializes changes of power until this shell exits, so that no node boots from a disk that is being remounted.
lock_power()
{
	local lock

	[[ -n $filesystem ]] || return 0
	exec {lock}>"$lab_dir/power.lock"
	flock "$lock"
}

# save_system NODE: saves the node's --root settings, if any.
save_system()
{
	((${#system[@]} == 0)) || printf '%s=%q\n' "${system[@]}" >"$lab_dir/$1/system"
}

power_on()
{
	local node=$1 machine=(unshare --net --mount --uts --ipc --pid --fork -- "$lab_lib/node-init")

	! systemd_nodes || machine=("$lab_lib/systemd/machine")
	rm -f "$lab_dir/$node/init.pid" "$lab_dir/$node/log/gave-up"
	(
		drop_inherited_files
		cd /
		exec setsid "${machine[@]}" "$lab_dir" "$node" </dev/null >>"$lab_dir/$node/log/boot.log" 2>&1
	) &
	disown
}

connect_node()
{
	local node=$1 pid

	if systemd_nodes; then
		connect_systemd_node "$node"
		return
	fi
	until_true 10 node_on "$node" || fail "$node does not start: $(tail -n 3 "$lab_dir/$node/log/boot.log")"
	node_on "$node"
	pid=$REPLY
	plug_networks "$node" "$pid" "1${node#n}"
	plug "$node" "$pid" "${node#n}"
}

boot_node()
{
	local lock

	need_node "$1"
	(
		lock_power
		# A node counts as off until its firmware has run, so fencing and a test could both start it.
		exec {lock}>"$lab_dir/$1/boot.lock"
		flock "$lock"
		! node_on "$1" || fail "$1 is already on"
		save_system "$1"
		power_on "$1"
		connect_node "$1"
	)
	report_power_on "$1"
	case ${2:-} in
	nowait) ;;
	"") wait_for online "$1" 60 ;;
	*) fail "boot $1: \"$2\" is not \"nowait\"" ;;
	esac
}

# Disconnects the network first, because a machine that loses power sends no more packets. The nodes' mount
# namespaces are held open until their disks have lost power, because the kernel syncs an overlay when it unmounts it.
poweroff_nodes()
{
	local node namespace namespaces=()

	(($#)) || need_node
	lock_power
	for node in "$@"; do
		need_power "$node"
		exec {namespace}<"/proc/$REPLY/ns/mnt"
		namespaces+=("$namespace")
	done
	for node in "$@"; do
		unplug "$node"
		unplug_networks "$node"
	done
	for node in "$@"; do
		kill_recorded "$lab_dir/$node/init.pid"
		rm -f "$lab_dir/$node/init.pid"
		[[ -z $filesystem ]] || disk_cut_power "$lab_dir/$node/disk" || fail "cannot cut the power of the disk of $node"
	done
	for namespace in "${namespaces[@]}"; do
		exec {namespace}<&-
	done
	for node in "$@"; do
		[[ -z $filesystem ]] || disk_remount "$lab_dir/$node/disk" || fail "cannot remount the disk of $node"
	done
}

# For internal queries: runs without an environment or a terminal.
in_node()
{
	local node=$1

	shift
	node_on "$node" || return 125
	if systemd_nodes; then
		(enter_systemd_node "$node" "$REPLY" "$@")
	else
		nsenter -t "$REPLY" -m -u -i -n -p -- "$@"
	fi
}

in_node_net()
{
	local node=$1

	shift
	node_on "$node" || return 125
	nsenter -t "$REPLY" -n -- "$@"
}

# mounted_or_off NODE PID
mounted_or_off()
{
	[[ -e /proc/$2/root$mounts_done ]] || ! node_on "$1"
}

# The command exits with its caller, even though they are in different PID namespaces.
exec_node()
{
	local node=${1:-} pid dir=$PWD

	need_power "$node"
	shift
	[[ ${1:-} != -- ]] || shift
	(($#)) || fail "exec $node: missing command"
	pid=$REPLY
	! systemd_nodes || enter_systemd_node "$node" "$pid" setpriv --pdeathsig TERM "$@"
	until_true 60 mounted_or_off "$node" "$pid" || fail "exec $node: the node has not mounted its file systems"
	need_power "$node"
	[[ -d /proc/$pid/root$dir ]] || dir=/
	exec nsenter -t "$pid" -m -u -i -n -p -- env -C "$dir" HOME=/run/home \
		QUORATE_LAB="$lab_name" QUORATE_NODE="$node" setpriv --pdeathsig TERM "$@"
}

# entered PROC: this process was started from outside, by in_node or exec_node.
entered()
{
	local line fields

	{ read -r line <"$1/stat"; } 2>/dev/null || return 1
	read -r -a fields <<<"${line##*) }"
	[[ ${fields[1]} == 0 && ${1##*/} != 1 ]]
}

# processes_of NODE WHAT: sets REPLY to the PIDs in the node's namespace. `all` includes only the
# node's own processes: nsenter stops when its child stops, and an unreaped child would block the
# node's power-off.
processes_of()
{
	local node=$1 what=$2 pid proc name
	local found=()

	need_power "$node"
	proc=/proc/$REPLY/root/proc
	for pid in "$proc"/[0-9]*; do
		{ read -r name <"$pid/comm"; } 2>/dev/null || continue
		# The kernel keeps 15 characters of a name.
		case $what:$name in
		all:*) entered "$pid" || found+=("${pid##*/}") ;;
		pacemaker:pacemaker*) found+=("${pid##*/}") ;;
		*) [[ $name != "${what:0:15}" ]] || found+=("${pid##*/}") ;;
		esac
	done
	REPLY="${found[*]}"
}

# signal_node NODE WHAT SIGNAL
signal_node()
{
	local pids

	processes_of "$1" "$2"
	read -r -a pids <<<"$REPLY"
	((${#pids[@]})) || fail "$1 runs no $2"
	# A process may have ended since.
	in_node "$1" kill "-$3" "${pids[@]}" 2>/dev/null || node_on "$1"
}

# print_log NODE [FILE]
print_log()
{
	local node=$1 file dir

	need_node "$node"
	dir=$lab_dir/$node/log
	if [[ -n ${2:-} ]]; then
		[[ -f $dir/$2 ]] || fail "log $node: no file $2; available files: $(cd "$dir" && find . -type f -printf '%P ')"
		cat "$dir/$2"
		return
	fi
	for file in boot.log corosync/corosync.log pacemaker/pacemaker.log; do
		[[ -s $dir/$file ]] || continue
		printf '==> %s %s <==\n' "$node" "$file"
		cat "$dir/$file"
	done
}
