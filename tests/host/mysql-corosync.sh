# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# A real Corosync on each node of mysql-scene.sh, which sources this file. The watchers exchange their reports and
# row checksums through it. Its membership does not follow the mocks of the cluster tools.
#
# The nodes share a network namespace, and with it abstract sockets. So libqb is told to use files, which it puts into /run
# or /tmp, depending on its build. Each node's mount namespace (mysql-power.sh) gets its own of both. Corosync is
# outside that namespace, and survives a power loss.

# The default timeouts, so that a busy machine loses no member. Without knet and with a resting token, it needs half the CPU time.
corosync_configuration() {
	local n
	printf '%s\n' 'totem {' 'version: 2' 'cluster_name: scene' 'transport: udpu' 'crypto_cipher: none' \
		'crypto_hash: none' 'seqno_unchanged_const: 1' '}' 'nodelist {'
	for n in $SCENE_NODES; do
		printf '%s\n' 'node {' "name: db$n" "nodeid: $n" "ring0_addr: 127.0.1.$n" '}'
	done
	printf '%s\n' '}' 'quorum {' 'provider: corosync_votequorum' '}' 'system {' 'move_to_root_cgroup: no' \
		'state_dir: /run' '}' 'logging {' 'to_syslog: no' 'to_stderr: yes' '}'
}

# Prints the commands that give a mount namespace the /run and /tmp of node N.
own_directories() {
	echo "mount --bind $WORK/node$1/tmp /tmp; mount --rbind $WORK $WORK/node$1/${WORK#/run/}; mount --rbind $WORK/node$1 /run"
}

# Prepares the mounts that all nodes share. The nodes' namespaces follow the test's later mounts.
corosync_prepare() {
	mkdir -p "$WORK/libqb/libqb" && touch "$WORK/libqb/libqb/force-filesystem-sockets" &&
		mount -t overlay -o "lowerdir=$WORK/libqb:/etc" overlay /etc && mount -t tmpfs tmpfs /dev/shm && mount --make-rshared /
}

# Gives a new node its address, directories and mount namespace. The source tree may be in /tmp, hence the overlay.
node_create() {
	local n=$1 home=$WORK/node$1
	[[ ! -d $home ]] || return 0
	mkdir -p "$home"/{"${WORK#/run/}",tmp,upper,work} && chmod 1777 "$home/upper" &&
		mount -t overlay -o "lowerdir=/tmp,upperdir=$home/upper,workdir=$home/work" overlay "$home/tmp" &&
		ip address add "127.0.1.$n/8" dev lo && node_boot "$n"
}

# Corosync finds its entry of the node list by the host name.
corosync_start_node() {
	local n=$1
	corosync_configuration >"$WORK/node$n/corosync.conf" &&
		unshare --mount --uts --propagation slave sh -ec "hostname db$n; $(own_directories "$n")
			setsid corosync -f -c /run/corosync.conf </dev/null >/run/corosync.log 2>&1 &
			echo \$!" >>"$WORK/corosync.pids"
}

corosync_is_gone() {
	! ps -p "$(paste -sd , "$WORK/corosync.pids")"
}

corosync_stop() {
	[[ -e $WORK/corosync.pids ]] || return 0
	xargs kill -KILL <"$WORK/corosync.pids" && eventually 60 corosync_is_gone && rm "$WORK/corosync.pids" && corosync_nodes=''
}

corosync_has_all_members() {
	local n
	for n in $SCENE_NODES; do
		on_node "$n" corosync-quorumtool -s | grep "^Total votes: *$(wc -w <<<"$SCENE_NODES")" || return
	done
}

# Makes SCENE_NODES the members, unless they are already.
corosync_start() {
	local n
	[[ ${corosync_nodes:-} != "$SCENE_NODES" ]] || return 0
	corosync_stop || return
	for n in $SCENE_NODES; do
		corosync_start_node "$n" || return
	done
	corosync_nodes=$SCENE_NODES
	eventually 60 corosync_has_all_members || { tail "$WORK"/node?/corosync.log && false; }
}
