# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
# shellcheck disable=SC2016 # what runs on a node is expanded there
#
# The runbooks of the commit FROM that keep the service running, as printed, for test-upgrade-site. Each expects n1 to
# take the writes, and leaves it so. test-upgrade-runbooks runs the remaining blocks, without mixed releases.

# shellcheck source-path=SCRIPTDIR source=../cluster/runbook.sh
. "${BASH_SOURCE[0]%/*}/../cluster/runbook.sh"

readonly site_backup=/usr/libexec/quorate/site-backup

previous_runbook()
{
	runbook "$older/docs/operations/$1.md"
}

on_all_step()
{
	local node

	for node in "${nodes[@]}"; do
		step "$node" "$1"
	done
}

# all_return STATEMENT RESULT: on every database server.
all_return()
{
	local node

	for node in "${nodes[@]}"; do
		[[ $(on "$node" mariadb -BN -e "$1") == "$2" ]] || return
	done
}

runbook_switchover()
{
	previous_runbook switchover
	step n2 --dry-run
	step n2 '--to n2'
	step n2 'mysql status'
	runbook_done
	check "the switchover has moved the writers to n2" eventually 90 writers_are_on n2
	verify "after the runbook's switchover"
}

# distribute FILE: generates FILE.new on n1, and copies it to the other nodes.
distribute()
{
	local node

	step n1 ">/etc/quorate/$1.new"
	need "setup: n1's secrets are staged for scp" on n1 sh -ec 'rm -rf "$0"; mkdir -p "$0"; cp -a /etc/quorate "$0"' "$work/n1/etc"
	for node in "${nodes[@]:1}"; do
		step "$node" "n1:/etc/quorate/$1.new"
	done
}

runbook_replication_password()
{
	previous_runbook password-rotation
	distribute repl.secret
	step n1 'ALTER USER'
	on_all_step 'mv /etc/quorate/repl.secret.new'
	sleep 11 # the runbook waits for the next monitor
	verify "after the rotation of the replication password"
	step n1 'quorate status'
}

runbook_directory_secret()
{
	previous_runbook password-rotation
	distribute site.secret
	on_all_step 'mv /etc/quorate/site.secret.new'
	step n2 'quorate-rsync sync'
	verify "after the rotation of the directory's secret"
}

runbook_database_backup()
{
	previous_runbook backup-and-restore
	need "setup: a table is created for the dump" on n1 mariadb -e \
		'CREATE DATABASE IF NOT EXISTS site; CREATE OR REPLACE TABLE site.saved (id INT PRIMARY KEY); INSERT INTO site.saved VALUES (7)'
	need "setup: that table reaches every server" eventually 60 all_return 'SELECT id FROM site.saved' 7
	step n2 mariadb-dump
	need "setup: the dump is copied to n1" eval \
		'on n2 tar -cC /var/backups quorate/site.sql | on n1 tar -xC /var/backups'
	need "setup: the table is changed by mistake" on n1 mariadb -e 'UPDATE site.saved SET id = 8'
	step n1 'mariadb </var'
	check "every server holds the restored row" eventually 60 all_return 'SELECT id FROM site.saved' 7
	verify "after restoring a dump"
}

# A directory that all nodes see stands in for the other machine.
schedule_backups()
{
	local node

	for node in "${nodes[@]}"; do
		need "setup: $node has the backup's settings" on "$node" sh -c \
			'umask 077; printf "repository=%s\npassword=secret\n" "$0" >/etc/quorate/backup.conf' "$work/backups"
	done
	need "setup: the earlier release creates the repository" on n1 "$site_backup" init
	need "setup: the earlier release schedules the backups" on n1 "$site_backup" enable
	need "setup: the earlier release makes a backup" on n2 "$site_backup" run
}

# Each release extracts the latest backup, which the other release has made while only n2 is upgraded.
runbook_scheduled_backup()
{
	local node

	previous_runbook backup-and-restore
	for node in n2 n1; do
		check "$node extracts the latest backup" on "$node" sh -ec 'rm -rf /root/saved; "$0" extract /root/saved' "$site_backup"
		check "$node makes a backup" on "$node" "$site_backup" run
	done
	step n2 'cibadmin --replace'
	verify "after restoring the configuration"
}

# The restore deletes newer files, so the uploads pause.
runbook_directory_backup()
{
	local node

	previous_runbook backup-and-restore
	uploads_stop
	step n1 '--exclude ./.quorate'
	need "setup: the start page is overwritten by mistake" on n1 sh -c 'echo defaced >/srv/site/html/index.html'
	need "setup: the mistake reaches n2" eventually 60 on n2 grep -x defaced /srv/site/html/index.html
	step n1 'tar --extract'
	for node in "${nodes[@]:1}"; do
		step "$node" 'quorate-rsync sync'
		check "$node holds the restored start page" on "$node" grep -x one /srv/site/html/index.html
	done
	uploads_start
	verify "after restoring the directory"
}

runbook_monitoring()
{
	previous_runbook monitoring
	on_all_step 'metrics --output'
	on_all_step 'status --nagios'
}

# The nodes have no systemd and no package updates, so those steps are missing.
runbook_patching()
{
	previous_runbook patching
	step n2 'crm_standby --update on'
	check "clients are served while n2 is in standby" clients_are_served
	step n2 'crm_standby --delete'
	verify "after n2 has left standby"
	step n2 mariadb-upgrade
	need "the status is healthy after mariadb-upgrade" eventually 90 is_healthy
	step n2 'until quorate status'
}

# Any node may take the writes afterwards.
runbook_stop_and_start()
{
	previous_runbook shutdown-and-start
	step n1 'stop-all-resources --update'
	check "no database server runs after stop-all-resources" on n1 sh -c '! pidof mariadbd'
	step n1 'stop-all-resources --delete'
	verify "after all resources were stopped and started"
	step n1 'quorate-mysql status'
}
