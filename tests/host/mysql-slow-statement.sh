# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# A statement that occupies a replica's applier until the test ends it. Requires mysql-scene.sh.

# create_slow_function PRIMARY: app.slow() returns at once on a writable server.
create_slow_function() {
	sql "$1" 'DELIMITER //
		CREATE FUNCTION app.slow() RETURNS INT DETERMINISTIC BEGIN
			WHILE @@global.read_only AND @@global.wait_timeout <> 12345 DO DO SLEEP(0.2); END WHILE;
			RETURN 0;
		END//'
}

# commit_slow_statement PRIMARY ID: inserts the row ID with a statement that the replicas have to execute again.
commit_slow_statement() {
	sql "$1" "SET binlog_format = STATEMENT; INSERT INTO app.t VALUES ($2, app.slow())"
}

# finish_slow_statement REPLICA: also applies to later statements, until that server restarts.
finish_slow_statement() {
	sql "$1" 'SET GLOBAL wait_timeout = 12345'
}

sleeping_session() {
	sql "$1" "SELECT id, $(server "$1") FROM information_schema.processlist WHERE state = 'User sleep'" | grep '^[0-9]'
}

# slow_session REPLICA: prints the session that executes the statement, and the process id of its server. The session
# has another state between two calls of SLEEP(), so a single query can miss it.
slow_session() {
	until_true 5 sleeping_session "$1"
}

# same_slow_session REPLICA SESSION: whether that result of slow_session still executes the statement.
same_slow_session() {
	local current
	current=$(slow_session "$1")
	echo "session before: ${2:-none}; now: ${current:-none}"
	[[ $current && $current == "$2" ]]
}
