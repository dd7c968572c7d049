# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# How the cost of ocf:quorate:rsync grows with the number of files, on two nodes of a real cluster with the content
# recipe's timeouts. Each size has its own resource, and an ext4 loop filesystem on each node. The peer is one run of
# plain rsync between the same nodes. Each of up to three rounds has a new cluster and new filesystems.
#
# FILES selects the sizes, from 2000, 20000, 200000 and 1000000. It uses the functions of measure-rsync.sh.

IFS=, read -r -a scale_sizes <<<"${FILES:-2000,20000,200000}"
scale_files_per_directory=50 # as "lag plant" creates them
# A target compares the files by content that arrived up to a minute before it was last in sync.
scale_recent_seconds=62

name_rsync-scale() { echo rsync; }
floor_rsync-scale() { :; }
packages_rsync-scale() { echo rsync pacemaker corosync; }
need_rsync-scale() { echo "$BUILD"/{agents/rsync,libexec/quorate{,-rsync},tests/lab/lag} /usr/bin/{rsync,jq} /usr/sbin/{corosync,pacemakerd}; }

inside_rsync-scale() {
	local size round
	for size in "${scale_sizes[@]}"; do
		grep -q "^copy.wall.$size " "$bench_lib/rsync-scale.rows" || die "FILES must list 2000, 20000, 200000 or 1000000, not '$size'"
	done
	rsync_set
	for ((round = 0; round < rounds && round < 3; round++)); do
		scale_round
	done
}

scale_round() {
	local size copied
	measure 'two nodes and their files' scale_start
	for size in "${scale_sizes[@]}"; do
		measure "$size files: first copy" scale_step copy scale_first_copy
	done
	copied=$SECONDS
	for size in "${scale_sizes[@]}"; do
		measure "$size files: plain rsync" scale_peer
	done
	rest $((copied + scale_recent_seconds > SECONDS ? copied + scale_recent_seconds - SECONDS : 0))
	for size in "${scale_sizes[@]}"; do
		measure "$size files: stop" scale_stop_resource
	done
	for size in "${scale_sizes[@]}"; do
		measure "$size files: restart" scale_step restart scale_start_resource
		measure "$size files: quorate switchover" scale_pause
		measure "$size files: switchover" scale_step switchover scale_switchover
		measure "$size files: failover" scale_failover
		measure "$size files: verification" scale_verify
	done
	{ lab down >/dev/null 2>&1 && umount --recursive "$rsync_mounts"; } || die "the cluster could not be removed"
}

# Repeats our samples of 200 000 files beside those of 20 000 or, for the pause, of 2000.
outside_rsync-scale() {
	local growth
	growth=$(awk '$2 == "us" && sub($1 ~ /^pause/ ? "[.]2000$" : "[.]20000$", ".growth", $1) { print $1, "peer", $3 }
		$2 == "us" && sub(/\.200000$/, ".growth", $1) { print }' "$samples")
	[[ $growth != *peer* ]] || echo "$growth" >>"$samples"
}

# The functions below work on the resource of $size files.

scale_resource_xml() {
	cat <<-end
		<clone id="files$size-clone"><meta_attributes id="files$size-meta">
		<nvpair id="files$size-promotable" name="promotable" value="true"/>
		<nvpair id="files$size-role" name="target-role" value="Stopped"/></meta_attributes>
		<primitive id="files$size" class="ocf" provider="quorate" type="rsync"><operations>
		$(printf "<op id='files$size-%s' name='%s' interval='0' timeout='60s'/>" \
			start start stop stop promote promote demote demote)
		<op id="files$size-monitor" name="monitor" interval="10s" timeout="20s"/>
		<op id="files$size-watch" name="monitor" role="Promoted" interval="9s" timeout="20s"/>
		</operations><instance_attributes id="files$size-attributes">
		<nvpair id="files$size-directory" name="directory" value="$rsync_disk/disks/$size/us"/>
		<nvpair id="files$size-interval" name="interval" value="1h"/>
		<nvpair id="files$size-port" name="port" value="$((rsync_port + ${#size}))"/>
		<nvpair id="files$size-secrets" name="secrets_file" value="$rsync_disk/secret"/>
		</instance_attributes></primitive></clone>
	end
}

scale_site_xml() {
	cat <<-end
		<configuration><resources><primitive id="site$size" class="ocf" provider="pacemaker" type="Dummy">
		<instance_attributes id="site$size-attributes">
		<nvpair id="site$size-state" name="state" value="$rsync_disk/disks/$size/site"/>
		</instance_attributes></primitive></resources><constraints>
		<rsc_colocation id="site$size-with" rsc="site$size" with-rsc="files$size-clone" with-rsc-role="Promoted" score="INFINITY"/>
		<rsc_order id="site$size-after" first="files$size-clone" first-action="promote" then="site$size" then-action="start"/>
		</constraints></configuration>
	end
}

# scale_format NODE: n2's filesystem also takes the peer's copy.
scale_format() {
	local image=$BUILD/bench.$1.$size.img directory=$rsync_mounts/$1/$size status=0
	truncate -s $((size * 20 + 500000))K "$image" && mkfs.ext4 -qF -b 4096 -N $((size * 3)) "$image" &&
		mount --mkdir -o loop,noinit_itable "$image" "$directory" && mkdir "$directory/us" || status=1
	rm -f "$image"
	return $status
}

# Starts the peer's server on n1, with a module for each size.
scale_start_peer_server() {
	local config=$rsync_mounts/n1/rsyncd.conf size
	printf '%s\n' "port = $rsync_port" 'socket options = TCP_NODELAY' 'uid = 0' 'gid = 0' 'use chroot = yes' >"$config"
	for size in "${scale_sizes[@]}"; do
		printf '%s\n' "[peer$size]" "path = $rsync_mounts/n1/$size/us"
	done >>"$config"
	on n1 setsid -f rsync --daemon --config="$config" </dev/null
	within 10 on n2 rsync "rsync://192.0.2.1:$rsync_port/" || return
	peer_server=$(pgrep -o -f "rsync --daemon --config=$config")
}

scale_start() {
	local node size
	mount --mkdir -t tmpfs -o mode=755 tmpfs "$rsync_mounts" || return
	for size in "${scale_sizes[@]}"; do
		{ scale_format n1 && scale_format n2; } 2>>"$WORK/complaints" || return
		lag plant "$rsync_mounts/n1/$size/us" $((size / scale_files_per_directory)) 0 && sync -f "$rsync_mounts/n1/$size" || return
	done
	lab up 2 >>"$WORK/complaints" 2>&1 || return
	for node in n1 n2; do
		on "$node" sh -c "cd $rsync_disk; ln -s $rsync_mounts/$node disks; umask 077; echo quorate:secret >secret" &&
			on "$node" sed -i '/corosync_votequorum/a two_node: 1' /etc/corosync/corosync.conf || return
	done
	on n1 corosync-cfgtool -R >/dev/null || return
	for size in "${scale_sizes[@]}"; do
		on n1 cibadmin --create --scope resources --xml-text "$(scale_resource_xml)" &&
			on n1 cibadmin --modify --allow-create --scope configuration --xml-text "$(scale_site_xml)" || return
	done
	scale_start_peer_server
}

# scale_status: "SOURCE TARGET" if the target has a complete copy of everything that the source has announced.
scale_status() {
	on n1 "$BUILD/libexec/quorate-rsync" status --json "files$size" | jq -er '.nodes | sort_by(.role) |
		select(map(.role) == ["source", "target"] and (map([.generation, .sequence]) | unique | length) == 1 and
			all(.sequence > 0 and .pending == 0 and (.stale | not)) and .[1].complete) | "\(.[0].node) \(.[1].node)"'
}

# scale_in_sync [SOURCE]: waits, and sets scale_source and scale_target.
scale_in_sync() {
	local end=$((SECONDS + 60 + size / 500))
	until read -r scale_source scale_target < <(scale_status) && [[ $scale_source == "${1:-$scale_source}" ]]; do
		if ((SECONDS >= end)); then
			on n1 "$BUILD/libexec/quorate-rsync" status "files$size" >>"$WORK/complaints"
			return 1
		fi
		rest 0.2
	done
}

scale_daemons() {
	pgrep -f "quorate-rsync .*files$size\\b" || :
}

# The CPU time of the resource's daemons and their children.
scale_spent() {
	# shellcheck disable=SC2046
	spent $(scale_daemons)
}

# Waits for the end of the background scans, so that they count for the step that has caused them.
scale_settle() {
	local before=-100000 now
	while now=$(scale_spent) && ((now - before > 10000)); do
		before=$now
		rest 0.5
	done
}

# scale_peak PROCESS...: the highest peak RSS among them, in KiB.
scale_peak() {
	local process
	for process in "$@"; do
		cat "/proc/$process/status" 2>/dev/null || :
	done | awk '/^VmHWM/ && $2 > most { most = $2 } END { print most + 0 }'
}

scale_sample_rsync() {
	while rest 0.2; do
		# shellcheck disable=SC2046
		scale_peak $(pgrep -x rsync)
	done
}

# scale_step KEY COMMAND...: measures a command that ends with both nodes in sync.
scale_step() {
	local before process sampler
	for process in $(scale_daemons); do
		echo 5 >"/proc/$process/clear_refs" # resets the peak
	done
	scale_sample_rsync >"$WORK/peaks" &
	sampler=$! before=$(scale_spent) scale_began=${EPOCHREALTIME/./}
	"${@:2}" || return
	scale_elapsed "$1.wall"
	scale_settle
	kill "$sampler"
	echo "$1.cpu.$size us $(($(scale_spent) - before))"
	# shellcheck disable=SC2046
	echo "$1.peak.$size us $(scale_peak $(scale_daemons) | sort -n - "$WORK/peaks" | tail -n 1)"
}

scale_elapsed() {
	echo "$1.$size us $((${EPOCHREALTIME/./} - scale_began))"
}

scale_set_role() {
	on n1 crm_resource --resource "files$size-clone" --meta --set-parameter target-role --parameter-value "$1" >/dev/null
}

scale_start_resource() {
	scale_set_role Started && scale_in_sync
}

scale_first_copy() {
	scale_start_resource && sync -f "$rsync_mounts/n2/$size"
}

# scale_site_runs NODE
scale_site_runs() {
	[[ -e $rsync_mounts/$1/$size/site ]]
}

# Measures for how long a resource is stopped that follows the source, as the recipe's address does.
scale_pause() {
	local from=$scale_source to=$scale_target command end=$((SECONDS + 300))
	within 60 scale_site_runs "$from" && within 30 quiet || return
	on n1 "$BUILD/libexec/quorate" switchover "files$size" --to "$to" >>"$WORK/complaints" 2>&1 &
	command=$!
	while scale_site_runs "$from" && ((SECONDS < end)); do rest 0.01; done
	scale_began=${EPOCHREALTIME/./}
	while ! scale_site_runs "$to" && ((SECONDS < end)); do rest 0.01; done
	scale_elapsed pause.wall
	wait "$command" && scale_in_sync "$to" && scale_settle
}

scale_stop_resource() {
	within 600 on "$scale_target" "$BUILD/libexec/quorate-rsync" sync "files$size" &&
		scale_set_role Stopped && scale_no_daemons
}

scale_no_daemons() {
	local end=$((SECONDS + 120))
	while [[ $(scale_daemons) ]]; do
		((SECONDS < end)) || return 1
		rest 0.2
	done
}

scale_switchover() {
	local next=$scale_target
	on n1 crm_resource --resource "files$size-clone" --move --promoted --node "$next" >/dev/null &&
		lab wait promoted "files$size" "$next" 180 || return
	scale_elapsed switchover.promoted
	scale_in_sync "$next"
}

# The failed node's processes are gone, so the step that counts CPU time starts after the power loss.
scale_failover() {
	local failed=$scale_source next=$scale_target
	on n1 crm_resource --resource "files$size-clone" --clear >/dev/null && within 30 quiet &&
		lab poweroff "$failed" >>"$WORK/complaints" 2>&1 || return
	rm -f "$rsync_mounts/$failed/$size/site" # as on a tmpfs
	scale_step failover scale_take_over "$failed" "$next"
}

# scale_take_over FAILED NEXT
scale_take_over() {
	lab wait promoted "files$size" "$2" 180 || return
	scale_elapsed failover.promoted
	lab boot "$1" nowait >>"$WORK/complaints" 2>&1 && scale_in_sync "$2"
}

# scale_peer_run KEY...: one pull from n1 to n2. A first copy is also flushed.
scale_peer_run() {
	local before key flush=0
	before=$(spent "$peer_server")
	printf 'peer\t/usr/bin/rsync\t-a\t--delete\t--exclude=/.quorate\t--sockopts=TCP_NODELAY\t%s\t%s\n' \
		"rsync://192.0.2.1:$rsync_port/peer$size/" "$rsync_mounts/n2/$size/peer/" |
		on n2 "$BUILD/tests/bench/toll" -f >"$WORK/peer" || return
	if [[ $1 == copy ]]; then
		flush=${EPOCHREALTIME/./}
		sync -f "$rsync_mounts/n2/$size" || return
		flush=$((${EPOCHREALTIME/./} - flush))
	fi
	rest 0.2
	for key; do
		awk -v key="$key" -v size="$size" -v flush="$flush" -v server=$(($(spent "$peer_server") - before)) '$5 { exit 1 } {
			print key ".wall." size, "peer", $3 + flush
			print key ".cpu." size, "peer", $2 + server
			print key ".peak." size, "peer", $4 }' "$WORK/peer" || return
	done
}

scale_peer() {
	scale_peer_run copy && scale_peer_run restart switchover failover
}

# scale_logged PATTERN: the number of the resource's log lines that match.
scale_logged() {
	{ lab log n1 && lab log n2; } | grep -cE "\\(files$size\\).*($1)" || :
}

scale_verify() {
	local differences
	differences=$(rsync -ain --omit-dir-times --delete --exclude=/.quorate "$rsync_mounts"/n{1,2}/"$size"/us/) || return
	if [[ $differences || $(find "$rsync_mounts/n2/$size/us" -name .quorate -prune -o -type f -printf . | wc -c) != "$size" ]]; then
		echo "the copies differ or are incomplete: ${differences:0:200}" >>"$WORK/complaints"
		return 1
	fi
	echo "failures.$size us $(on n1 crm_mon --output-as=xml | grep -c "<failure op_key=\"files${size}_")"
	echo "stalls.$size us $(scale_logged 'process stalled')"
	echo "unconfirmed.$size us $(scale_logged 'demoted: 0 of 1')"
	scale_set_role Stopped && scale_no_daemons
}
