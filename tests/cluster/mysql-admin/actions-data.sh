# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Backups, restores and full copies of data directories. run.sh describes the interface of an action.

# backup NODE: makes a physical backup in the node's /var/log/tmp/image.
backup()
{
	local image=/var/log/tmp/image

	on "$1" rm -rf "$image"
	if [[ ${REAL_MYSQL:-} ]]; then
		sql "$1" "CLONE LOCAL DATA DIRECTORY '$image'"
		return
	fi
	on "$1" mariadb-backup --defaults-file=/var/log/db.cnf --backup --user=root --socket="$socket" --target-dir="$image" &&
		on "$1" mariadb-backup --no-defaults --prepare --target-dir="$image" && on "$1" chown -R mysql: "$image"
}

# snapshot NODE TARGET: makes a crash-consistent copy, including the agent's files.
snapshot()
{
	local status=0

	signal_server STOP "$1" || return
	data_of "$1"
	until_true 5 cp -aT "$REPLY" "$2" || status=$? # the agent may rename a file meanwhile
	signal_server CONT "$1" && return "$status"
}

# prepare_image KIND: prepares another data directory for the replica, which lacks the latest commits.
prepare_image()
{
	local image

	disk "$replica"
	image=$REPLY/tmp/image
	rm -rf "$image"
	case $1 in
	empty) cp -a "$work/installed" "$image" ;;
	backup) backup "$replica" ;;
	snapshot) snapshot "$replica" "$image" ;;
	clone) snapshot "$primary" "$image" && rm -f "$image/auto.cnf" ;;
	esac && await_commits
}

# install_image KIND: on the stopped replica. A new installation contains only the accounts.
install_image()
{
	on "$replica" sh -c "rm -rf $datadir && mv /var/log/tmp/image $datadir && sync -f $datadir" || return
	[[ $1 == empty ]] || return 0
	start_manually "$replica" --skip-networking &&
		sql "$replica" "SET sql_log_bin = 0; DROP DATABASE app; ALTER USER repl@'%' IDENTIFIED BY '$password'" &&
		stop_manually "$replica"
}

action routine backup primary replica
do_backup()
{
	backup "${!1}"
}

action disruptive replace_data empty backup snapshot clone
do_replace_data()
{
	allow_restart "$replica"
	prepare_image "$1" && evacuate "$replica" && install_image "$1" && unstandby "$replica"
}

# The whole database is stopped, and the node with the replaced directory starts before the others.
action disruptive replace_data_start_first empty backup snapshot clone
do_replace_data_start_first()
{
	prepare_image "$1" && disable_database && install_image "$1" && each standby "${nodes[@]}" &&
		unstandby "$replica" && at pcs resource enable db-clone && await 90 answers "$replica" || return
	if until_true 6 writable "$replica"; then
		violation "$replica was promoted with a replaced data directory"
		return
	fi
	await 20 reported_degraded "$replica"
	each unstandby "${nodes[@]}"
}

action disruptive purge_needed_logs
do_purge_needed_logs()
{
	allow_restart "$replica"
	evacuate "$replica" && await_commits && purge_logs "$primary" && unstandby "$replica"
}

# An empty replica cannot get its copy.
action disruptive block_copy
do_block_copy()
{
	allow_restart "$replica"
	prepare_image empty && evacuate "$replica" && install_image empty &&
		block_port "$(dialect 4444 3306)" "$replica" && unstandby "$replica" && await 90 answers "$replica" || return
	! until_true 4 fails unreadable "$replica" || violation "readable=1 on the empty replica $replica"
	await 30 reported_degraded "$replica"
	unblock "$replica"
}

# The replica first loses rows without a trace in its binary log, so only a real copy makes the checksums match.
action disruptive reinit
do_reinit()
{
	local progress

	allow_restart "$replica"
	as_root_on_replica 'SET sql_log_bin = 0; DELETE FROM app.t ORDER BY id LIMIT 3' || return
	progress=$(tool "$replica" quorate-mysql reinit db 2>&1) || violation "reinit failed: $progress" || return
	[[ $progress ]] || violation "reinit printed no progress"
}

action routine reinit_primary
do_reinit_primary()
{
	! tool "$primary" quorate-mysql reinit || violation "reinit was accepted on the primary"
}
