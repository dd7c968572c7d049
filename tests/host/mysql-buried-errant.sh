# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Makes the applier of the MariaDB replica db2 commit transactions after an errant one. It needs mysql-operations.sh.

# session PATTERN: prints the ID of the replica's session in that state.
session() {
	sql 2 "SELECT id FROM information_schema.processlist WHERE state LIKE '$1'" | grep .
}

applier_has_failed() {
	sql 2 'SHOW SLAVE STATUS' | grep 'out-of-order\|failure of an earlier commit'
}

# bury STATEMENT LOST NEXT...: the replica gets all of these rows but the first. A busy replica commits in groups without the settings.
# The watcher is suspended meanwhile: if it polled between the statement and the end of the lock, it would stop the applier in time.
bury() {
	local statement=$1 watcher
	shift
	sql 2 'LOCK TABLES app.t READ; DO SLEEP(600)' &>/dev/null &
	check "setup: a client locks a table on the replica" eventually 30 session 'User sleep'
	check "setup: the primary commits several rows" insert 1 "$@"
	check "setup: the replica's applier waits for the lock" eventually 30 session '%lock'
	watcher=$(watcher_pids 2 --oldest)
	check "setup: the replica's watcher is suspended" kill -STOP "$watcher"
	check "setup: an errant statement is logged on the replica" sql 2 "$statement"
	sql 2 "SET GLOBAL binlog_commit_wait_count=$#, binlog_commit_wait_usec=10000000; KILL $(session 'User sleep')"
	check "setup: the applier fails" eventually 30 applier_has_failed
	check "setup: the replica has the last row" eventually 30 has 2 "${@: -1}"
	check "setup: the replica lacks the first row" lacks 2 "$1"
	kill -CONT "$watcher"
}
