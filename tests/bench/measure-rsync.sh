# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The rsync benchmarks, on two nodes of a real cluster with directories on tmpfs. n1 is the source and
# n2 the target, for ocf:quorate:rsync (us) and for lsyncd or plain rsync (peer). Each replicates
# 50 000 files in 1000 directories and 50 000 in one. The floor is a manual rsync of one path. lsyncd
# is tuned: delay=0, TCP_NODELAY at both ends, nanosecond times. LONG=1 adds a burst, a rename and
# memory use.
#
# FILESYSTEM=ext4 puts the directories on loop filesystems in the build directory instead.

rsync_disk=/var/lib/corosync
rsync_directories=1000
rsync_flat=50000
rsync_import=20000
rsync_port=1874
rsync_mounts=$BUILD/bench.mounts
rsync_filesystem=${FILESYSTEM:-tmpfs}
LAB=bench
export LAB

name_rsync() {
	[[ $rsync_filesystem == tmpfs ]] && echo rsync || echo "rsync, $rsync_filesystem"
}

floor_rsync() {
	echo rsync command
}

packages_rsync() {
	echo rsync lsyncd pacemaker corosync
}

need_rsync() {
	echo "$BUILD"/{agents/rsync,libexec/quorate-rsync,tests/lab/lag} /usr/bin/{rsync,lsyncd} \
		/usr/sbin/{corosync,pacemakerd}
}

inside_rsync() {
	rsync_set
	measure 'two nodes in sync' rsync_start
	measure 'changes during an import' measure_rsync_import
	measure 'one changed file, default settings' measure_rsync_stock
	measure 'one changed file' measure_rsync_one
	measure 'a comparison' measure_rsync_verify
	[[ ${LONG:-} == 1 ]] || return 0
	measure 'a burst' measure_rsync_burst
	measure 'a renamed directory' measure_rsync_rename
	measure 'memory' measure_rsync_memory
}

outside_rsync() {
	:
}

lag() {
	"$BUILD/tests/lab/lag" "$@" 2>>"$WORK/complaints"
}

# seen NODE TREE: the directory's path as seen from the host.
seen() {
	local pid
	read -r pid _ <"/run/quorate-lab/$LAB/$1/init.pid"
	echo "/proc/$pid/root$rsync_disk/$2"
}

# within SECONDS CMD...
within() {
	local end=$((SECONDS + $1))
	shift
	until "$@" >/dev/null 2>&1; do
		((SECONDS < end)) || return 1
		read -r -t 0.05 <> <(:) || :
	done
}

# process_of NODE NAME: the host PID of the oldest such process.
process_of() {
	local pid
	read -r pid _ <"/run/quorate-lab/$LAB/$1/init.pid"
	pgrep -o -x "$2" --ns "$pid" --nslist pid
}

# spent PROCESS...: the CPU time of these processes and their descendants, in microseconds.
spent() {
	cat /proc/[0-9]*/stat 2>/dev/null | awk -v roots="$*" '
	{ pid = $1; sub(/.*\) /, ""); parent[pid] = $2; cpu[pid] = $12 + $13 + $14 + $15 }
	function rooted(pid) { return pid in root || (parent[pid] && rooted(parent[pid])) }
	END {
		split(roots, list, " ")
		for (i in list) root[list[i]] = 1
		for (pid in cpu) if (rooted(pid)) sum += cpu[pid]
		print sum * 10000
	}'
}

# spent_of WHO: the CPU time of its daemons and servers on both nodes.
spent_of() {
	if [[ $1 == us ]]; then
		spent "$(process_of n1 quorate-rsync)" "$(process_of n2 quorate-rsync)"
	else
		spent "$(process_of n1 lsyncd)" "$peer_server"
	fi
}

rsync_set() {
	mount -t tmpfs -o mode=755 tmpfs /run
	mount -t sysfs sysfs /sys
	WORK=/run/bench
	mkdir "$WORK"
}

# lsyncd_conf TREE OPTION...: the configuration for a sync to n2.
lsyncd_conf() {
	local tree=$1
	shift
	cat <<-end
		sync { default.rsync, source = "$rsync_disk/$tree", ${1:-}
		target = "rsync://quorate@192.0.2.2:$rsync_port/$tree",
		rsync = { archive = true, password_file = "$rsync_disk/password"${2:+, $2} } }
	end
}

rsyncd_conf() {
	cat <<-end
		port = $rsync_port
		pid file = /run/peer.pid
		socket options = TCP_NODELAY
		uid = 0
		gid = 0
		use chroot = yes
		read only = no
		auth users = quorate
		secrets file = $rsync_disk/secret
		[peer]
		path = $rsync_disk/peer
		[stock]
		path = $rsync_disk/stock
	end
}

# start_lsyncd NAME: starts lsyncd in the background on n1, with the configuration NAME.lua.
start_lsyncd() {
	on n1 setsid -f lsyncd -nodaemon "$rsync_disk/$1.lua" </dev/null >>"$WORK/lsyncd" 2>&1
}

# Both nodes hold all files; n1 must become the source.
resource_xml() {
	cat <<-end
		<configuration><constraints><rsc_location id="first" rsc="web-clone" role="Promoted"
		node="n1" score="100000"/></constraints><resources>
		<clone id="web-clone"><meta_attributes id="web-meta"><nvpair id="web-promotable"
		name="promotable" value="true"/></meta_attributes>
		<primitive id="web" class="ocf" provider="quorate" type="rsync"><operations>
		$(printf '<op id="web-%s" name="%s" interval="0" timeout="60s"/>' \
			start start stop stop promote promote demote demote)
		<op id="web-monitor" name="monitor" interval="3600" timeout="60s"/>
		<op id="web-watch" name="monitor" role="Promoted" interval="3601" timeout="60s"/>
		</operations><instance_attributes id="web-attributes">
		<nvpair id="web-directory" name="directory" value="$rsync_disk/us"/>
		<nvpair id="web-interval" name="interval" value="1h"/>
		<nvpair id="web-secrets" name="secrets_file" value="$rsync_disk/secret"/>
		</instance_attributes></primitive></clone></resources></configuration>
	end
}

# arrives TREE: replicates one change while nothing else is in transit.
arrives() {
	[[ $(lag one "$(seen n1 "$1")" "$(seen n2 "$1")" 1 1) ]]
}

# rsync_format NODE TREE: mounts an empty filesystem, which the node inherits when it starts.
rsync_format() {
	local image=$BUILD/bench.$1.$2.img directory=$rsync_mounts/$1/$2 status=0
	mkdir -p "$directory" || return
	case $rsync_filesystem in
	tmpfs) mount -t tmpfs tmpfs "$directory" ;;
	ext4)
		truncate -s 4G "$image" && mkfs.ext4 -qF -N 400000 "$image" &&
			mount -o loop,noinit_itable "$image" "$directory" && rmdir "$directory/lost+found" || status=1
		rm -f "$image"
		return $status
		;;
	*) die "FILESYSTEM must be tmpfs or ext4" ;;
	esac
}

rsync_start() {
	local node tree
	mount --mkdir -t tmpfs -o mode=755 tmpfs "$rsync_mounts" || return
	for tree in us peer stock; do
		{ rsync_format n1 $tree && rsync_format n2 $tree; } 2>>"$WORK/complaints" || return
	done
	"$TOP/tests/lab/lab" up 2 >>"$WORK/complaints" 2>&1 || return
	for node in n1 n2; do
		for tree in us peer stock; do
			on "$node" mount --mkdir --bind "$rsync_mounts/$node/$tree" "$rsync_disk/$tree" 2>>"$WORK/complaints" || return
		done
		on "$node" sh -c "cd $rsync_disk; umask 077; echo quorate:secret >secret; echo secret >password"
	done
	for node in n1 n2; do
		lag plant "$(seen "$node" us)" $rsync_directories $rsync_flat &&
			lag plant "$(seen "$node" peer)" $rsync_directories $rsync_flat || return
	done
	lag plant "$(seen n1 stock)" 10 10 || return
	rsyncd_conf >"$(seen n2 rsyncd.conf)"
	lsyncd_conf peer 'delay = 0,' '_extra = {"--sockopts=TCP_NODELAY", "--modify-window=-1"}' \
		>"$(seen n1 peer.lua)"
	on n2 setsid -f rsync --daemon --config="$rsync_disk/rsyncd.conf" </dev/null
	within 10 on n2 test -s /run/peer.pid || return
	peer_server=$(process_of n2 rsync)
	start_lsyncd peer
	on n1 cibadmin --modify --allow-create --scope configuration --xml-text "$(resource_xml)" || return
	within 120 "$TOP/tests/lab/lab" wait promoted web n1 0 || return
	within 120 arrives us && within 120 arrives peer &&
		within 60 on n2 "$BUILD/libexec/quorate-rsync" sync web || return
	sync -f "$(seen n1 us)" "$(seen n2 us)" "$(seen n1 peer)" "$(seen n2 peer)"
}

# changes KEY WHO TREE COUNT: records the replication delay of each change, in microseconds.
changes() {
	lag one "$(seen n1 "$3")" "$(seen n2 "$3")" "$4" "$rsync_directories" |
		awk -v key="$1" -v who="$2" '{ print key, who, $1 * 1000 }'
}

import_has_arrived() {
	[[ $(find "$1" -type f 2>/dev/null | wc -l) == "$rsync_import" ]]
}

# upload WHO SOURCE TARGET: records the replication delay of a new file, in microseconds.
upload() {
	local began=${EPOCHREALTIME/./} end=$((SECONDS + 120))
	echo upload >"$2/$began" || return
	until [[ -s $3/$began ]]; do
		((SECONDS < end)) && rest 0.01 || return
	done
	echo "import.wall $1 $((${EPOCHREALTIME/./} - began))"
}

# import_turn WHO: creates one file after another until an import has arrived, and records the longest delay.
import_turn() {
	local source target import=import$round
	source=$(seen n1 "$1") target=$(seen n2 "$1")
	mkdir "$source/$import"{,-uploads} || return
	lag plant "$source/$import" $((rsync_import / 50)) 0 &
	until import_has_arrived "$target/$import"; do
		upload "$1" "$source/$import-uploads" "$target/$import-uploads" && rest 0.2 || return
	done >"$WORK/import"
	wait $! && sort -g -k 3 "$WORK/import" | tail -n 1 && within 120 stays_idle "$1"
}

measure_rsync_import() {
	local round who
	for ((round = 0; round < 3; round++)); do
		import_turn peer && import_turn us || return
	done
	# The later measurements need the original number of files.
	for who in us peer; do
		rm -r "$(seen n1 "$who")"/import?{,-uploads} && within 120 stays_idle "$who" || return
	done
	on n2 "$BUILD/libexec/quorate-rsync" allow web >/dev/null
}

# Measures the default debounce, and then turns it off. lsyncd's default is a fixed delay of 15 s.
measure_rsync_stock() {
	changes stock.wall us us $((rounds * 2)) || return
	on n1 crm_resource --resource web --set-parameter debounce --parameter-value 0 >/dev/null &&
		within 30 quiet
}

# Waits until the cluster is idle.
quiet() {
	on n1 crm_resource --wait --timeout 20
}

# by_hand: times a manual rsync of one changed path.
by_hand() {
	date +%N >"$(seen n1 stock)/d1/f1"
	printf 'hand\tRSYNC_PASSWORD=secret\t/bin/sh\t-c\t%s\n' \
		"echo d1/f1 | exec rsync -a --modify-window=-1 --sockopts=TCP_NODELAY --files-from=- $rsync_disk/stock/ rsync://quorate@192.0.2.2:$rsync_port/stock/" |
		on n1 "$BUILD/tests/bench/toll" | awk '$5 { exit 1 } { print "one.wall floor", $3 }'
}

# one_turn WHO TREE: makes some changes and records their cost.
one_turn() {
	local before some=6
	before=$(spent_of "$1")
	changes one.wall "$1" "$2" $some || return
	rest 0.2
	echo "one.cpu $1 $((($(spent_of "$1") - before) / some))"
}

rest() {
	read -r -t "$1" <> <(:) || :
}

measure_rsync_one() {
	local round
	for ((round = 0; round < rounds; round++)); do
		one_turn peer peer && one_turn us us && by_hand || return
	done
}

# Compares the daemon's full pass with a cron job's rsync.
measure_rsync_verify() {
	local round before began
	for ((round = 0; round < rounds; round++)); do
		before=$(spent_of us) began=${EPOCHREALTIME/./}
		on n2 "$BUILD/libexec/quorate-rsync" sync >/dev/null 2>>"$WORK/complaints" || return
		echo "verify.wall us $((${EPOCHREALTIME/./} - began))"
		rest 0.2
		echo "verify.cpu us $((($(spent_of us) - before) / 10))"
		before=$(spent "$peer_server")
		printf 'cron\tRSYNC_PASSWORD=secret\t/usr/bin/rsync\t-avz\t--delete\t%s\t%s\n' "$rsync_disk/peer/" \
			"rsync://quorate@192.0.2.2:$rsync_port/peer/" | on n1 "$BUILD/tests/bench/toll" >"$WORK/cron"
		rest 0.2
		awk -v before="$before" -v after="$(spent "$peer_server")" '$5 { exit 1 } {
			print "verify.wall peer", $3
			print "verify.cpu peer", ($2 + after - before) / 10 }' "$WORK/cron" || return
	done
}

# idle WHO: it has no work, according to its status or its child processes.
idle() {
	if [[ $1 == us ]]; then
		on n2 "$BUILD/libexec/quorate-rsync" status | awk '$1 == "*" { exit $NF != 0 }'
	else
		[[ -z $(pgrep -P "$(process_of n1 lsyncd)") ]]
	fi
}

stays_idle() {
	idle "$1" && rest 0.5 && idle "$1"
}

# burst_of WHO TREE
burst_of() {
	local before
	before=$(spent_of "$1")
	lag burst "$(seen n1 "$2")" "$(seen n2 "$2")" 5000 >"$WORK/burst" || return
	within 120 stays_idle "$1" || return
	awk -v who="$1" '{ print "burst.wall", who, $1 * 1000 }' "$WORK/burst"
	echo "burst.cpu $1 $(($(spent_of "$1") - before))"
}

measure_rsync_burst() {
	local round
	for ((round = 0; round * 3 < rounds; round++)); do
		burst_of us us || return
	done
	burst_of peer peer
}

# traffic: bytes that n2 has sent and received, including those of Corosync and Pacemaker.
traffic() {
	on n2 cat /proc/net/dev | awk '$1 == "eth0:" { print $2 + $10 }'
}

# same_names TREE DIRECTORY
same_names() {
	[[ $(ls "$(seen n1 "$1")/$2") == $(ls "$(seen n2 "$1")/$2") ]]
}

# 1 GiB of random data: 2048 files of 256 KiB and 8 of 64 MiB.
measure_rsync_rename() {
	local who source before
	for who in us peer; do
		source=$(seen n1 "$who")
		mkdir "$source/before" &&
			head -c 512M /dev/urandom | split -b 256K - "$source/before/small" &&
			head -c 512M /dev/urandom | split -b 64M - "$source/before/large" &&
			within 600 same_names "$who" before && within 120 stays_idle "$who" || return
		before=$(traffic)
		mv "$source/before" "$source/after"
		within 600 same_names "$who" after && within 120 test ! -e "$(seen n2 "$who")/before" &&
			within 120 stays_idle "$who" || return
		echo "rename.bytes $who $((($(traffic) - before) / 1024))"
		diff -r "$source/after" "$(seen n2 "$who")/after" >>"$WORK/complaints" || return
		truncate -s 0 "$source"/after/*
		within 120 stays_idle "$who" || return
	done
}

# watches PROCESS COUNT: succeeds if the process has at least COUNT watches.
watches() {
	[[ $(cat "/proc/$1"/fdinfo/* 2>/dev/null | grep -c '^inotify') -ge $2 ]]
}

# Runs them in turn, because the per-user watch limit suffices for only one.
measure_rsync_memory() {
	local who process many=99000
	kill "$(process_of n1 lsyncd)"
	on n1 sh -c "cd $rsync_disk/us; seq -f m%.0f $many | xargs mkdir"
	for who in us peer; do
		process=$(process_of n1 quorate-rsync)
		if [[ $who == peer ]]; then
			on n1 crm_resource --resource web-clone --meta --set-parameter target-role \
				--parameter-value Stopped >/dev/null
			"$TOP/tests/lab/lab" wait stopped web || return
			echo "sync { source = \"$rsync_disk/us\", onCreate = \"/bin/true\" }" >"$(seen n1 many.lua)"
			start_lsyncd many
			within 5 process_of n1 lsyncd || return
			process=$(process_of n1 lsyncd)
		fi
		within 60 watches "$process" $many || return
		rest 1
		echo "memory.many $who $(awk '/^VmRSS/ { print $2 }' "/proc/$process/status")"
	done
	kill "$process"
}
