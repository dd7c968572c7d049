# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Faults that leave the servers running: storage, firewalls and long statements. run.sh describes the interface of an
# action.

readonly unhealthy_limit=$((20 + failover_limit)) # health_timeout, and then a failover

# attach_disk NODE: moves the data directory to a file system of its own, and sets `device`. `disk_fd` keeps that file
# system within reach if the node is fenced.
attach_disk()
{
	local pid

	truncate -s 700M "$work/image" && mkfs.ext4 -qF -m 0 "$work/image" && device=$(losetup --find --show "$work/image") &&
		rm "$work/image" && cp -a "$device" "$work/device" && evacuate "$1" || return
	on "$1" sh -ec "cd ${datadir%/*}; mv db db.moved; mkdir db; mount '$work/device' db; cp -a db.moved/. db; rm -r db.moved" || return
	read -r pid _ <"/run/quorate-lab/$LAB/$1/init.pid"
	exec {disk_fd}<"/proc/$pid/root$datadir"
	[[ $(stat -Lc %d "/proc/$$/fd/$disk_fd") == "$(stat -c %r "$device")" ]] && unstandby "$1" && await 90 reported_healthy
}

# detach_disk NODE
detach_disk()
{
	evacuate "$1" || return
	on "$1" sh -ec "cd ${datadir%/*}; cp -a db db.moved; umount --lazy db; rmdir db; mv db.moved db
		rm -rf db/lost+found db/.quorate" && unstandby "$1"
}

# with_disk primary|replica FUNCTION: calls the function with a node that has that role and a file system of its own.
with_disk()
{
	local device='' disk_fd='' status=0

	allow_restart "$replica"
	allow_exclusion "$replica"
	[[ $1 == replica ]] || { allow_failover && allow_pause "$unhealthy_limit"; }
	attach_disk "$replica" && { [[ $1 == replica ]] || { move_primary "$replica" && await 90 reported_healthy; }; } &&
		"$2" "$replica" && await 120 reported_healthy && detach_disk "$replica" || status=$?
	[[ -z $disk_fd ]] || exec {disk_fd}<&-
	[[ -z $device ]] || losetup --detach "$device" # takes effect at the unmount
	rm -f "$work/device"
	return "$status"
}

# The timer thaws the file system even if the test is killed.
freeze_disk()
{
	local timer status=0

	setsid sh -c 'sleep 200; fsfreeze --unfreeze /proc/self/fd/3' 3<&"$disk_fd" &>/dev/null &
	timer=$!
	fsfreeze --freeze "/proc/$$/fd/$disk_fd" && await 30 status_reports_problem &&
		await_updates "$unhealthy_limit" || status=$?
	fsfreeze --unfreeze "/proc/$$/fd/$disk_fd"
	kill -- "-$timer"
	wait "$timer" 2>/dev/null
	! fenced_off "$1" || violation "$1 was fenced, and has lost its file system" || return
	return "$status"
}

fill_disk()
{
	local status=0

	# shellcheck disable=SC2016 # expanded on the node
	on "$1" env -C "$datadir" sh -c 'fallocate -l "$(($(stat -f -c "%a * %S" .) - 1000000))" ballast
		cat /dev/zero >>ballast; sync -f .; cat /dev/zero >>ballast' 2>/dev/null
	await 30 status_reports_problem && await_commits 100 && await_updates "$unhealthy_limit" || status=$?
	on "$1" rm "$datadir/ballast" && return "$status"
}

rebuild_disk()
{
	tool "$1" quorate-mysql reinit db && on "$1" sh -c "ls -d $datadir/.quorate/data.before-*"
}

action disruptive hang_disk primary replica
do_hang_disk()
{
	with_disk "$1" freeze_disk
}

action disruptive fill_disk primary replica
do_fill_disk()
{
	allow_failure "$replica" degraded
	with_disk "$1" fill_disk
}

action disruptive reinit_mount_point
do_reinit_mount_point()
{
	with_disk replica rebuild_disk
}

# drop_incoming NODE CONDITION: packets in the other direction still pass.
drop_incoming()
{
	on "$1" nft "add table inet admin; add chain inet admin in { type filter hook input priority 0; };
		add rule inet admin in iif != lo $2 drop"
}

# primary: nothing reaches the primary's port, so another node takes over. replica: one replica receives nothing from it.
action disruptive block_one_way primary replica
do_block_one_way()
{
	allow_exclusion "${nodes[@]}"
	if [[ $1 == primary ]]; then
		allow_failover
		allow_pause "$unhealthy_limit"
		drop_incoming "$primary" 'tcp dport 3306' && await 20 status_reports_problem &&
			await_updates "$unhealthy_limit"
	else
		allow_restart "$replica"
		drop_incoming "$replica" 'tcp sport 3306' && await_commits && await 60 reported_degraded "$replica"
	fi && unblock "${!1}"
}

# The replicas are busy with one statement for 40 s; it does not sleep on the primary.
action disruptive long_statement alone crash
do_long_statement()
{
	sql "$primary" "SET binlog_format = STATEMENT;
		UPDATE app.orders SET amount = amount + 1 + SLEEP(IF(@@global.server_id = ${primary#n}, 0, 40))
		WHERE id = 1" &&
		await_commits 20 || return
	[[ $1 == crash ]] || { await 20 status_reports_problem; return; }
	allow_failover
	allow_pause $((40 + failover_limit))
	kill_server "$primary"
}
