# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Replaces MariaDB with MySQL (see mysql-image) in mysql-scene.sh. Source it after that file, and call before mysql_scene:
#
#	each_mysql [VERSION...]  repeats the test for the pinned versions and these, unless MYSQL or MYSQL_VERSION is set
#	real_mysql               prepares the server (default: the newest pinned version), or skips the test

# shellcheck source-path=SCRIPTDIR source=mysql-accounts.sh
. "$(dirname "${BASH_SOURCE[0]}")/mysql-accounts.sh"

MYSQL_PINNED=(8.0.33 8.4.2)

each_mysql() {
	local version status
	[[ -z ${MYSQL:-}${MYSQL_VERSION:-} ]] || return 0
	for version in "${MYSQL_PINNED[@]}" "$@"; do
		MYSQL_VERSION=$version "$0" 2>&1 | tee "$check_output" | sed -uE "/^[0-9]+ passed, /d; s/^(not )?ok /&MySQL $version: /"
		status=${PIPESTATUS[0]}
		if [[ $(<"$check_output") =~ ([0-9]+)\ passed,\ ([0-9]+)\ failed,\ ([0-9]+)\ skipped ]] &&
			((status == 0 || BASH_REMATCH[2] > 0)); then
			((check_passed += BASH_REMATCH[1], check_failed += BASH_REMATCH[2], check_skipped += BASH_REMATCH[3]))
		else
			check_not_ok "MySQL $version: the test aborted with status $status"
		fi
	done
	check_done
}

# Runs before the test enters its namespaces, because a download needs the network.
real_mysql() {
	local status=0
	[[ -z ${REAL_MYSQL:-} ]] || return 0
	check_root
	REAL_MYSQL=$(scene_statements 'REPLICATION CLIENT, BACKUP_ADMIN' |
		MYSQL_VERSION=${MYSQL_VERSION:-${MYSQL_PINNED[-1]}} "$TOP/tests/host/mysql-image") || status=$?
	export REAL_MYSQL
	case $status in
	0) return ;;
	69) skip "${0##*/}" "cannot download MySQL ${MYSQL_VERSION:-${MYSQL_PINNED[-1]}}; see tests/host/mysql-image" ;;
	*) check_not_ok 'MySQL is prepared' ;;
	esac
	check_done
}

# mysql_image_options DIRECTORY: prints the options that the image needs at that location.
mysql_image_options() {
	local usr=$1/root/usr
	printf '%s\n' gtid-mode=ON enforce-gtid-consistency=ON mysqlx=0 secure-file-priv=
	[[ $REAL_MYSQL != */unstable ]] || printf '%s\n' basedir="$usr" plugin-dir="$usr/lib/mysql/plugin" \
		lc-messages-dir="$usr/share/mysql" character-sets-dir="$usr/share/mysql/charsets"
}

# The server's user may not have access to the source tree.
scene_template() {
	mkdir "$WORK/mysql"
	mount --bind "$REAL_MYSQL" "$WORK/mysql"
	SCENE_PARAMETERS+=(OCF_RESKEY_binary="$WORK/mysql/mysqld")
	cp -a "$REAL_MYSQL/data" "$WORK/template"
	chown -R mysql:mysql "$WORK/template"
}

scene_options() {
	cat <<-END
		[mysqld]
		server-id=$1
		port=3310$1
		bind-address=127.0.0.1
		skip-name-resolve
		log-bin=binlog
		relay-log=relay
		plugin-load-add=semisync_source.so;semisync_replica.so
		innodb-buffer-pool-size=32M
		innodb-redo-log-capacity=16M
		max-connections=60
		performance-schema=0
		$(mysql_image_options "$WORK/mysql")
		$SCENE_OPTIONS
	END
}

caught_up() {
	[[ $(sql "$1" 'SELECT @@gtid_executed') == "$(sql "$2" 'SELECT @@gtid_executed')" ]]
}

# A start of MySQL takes longer than one of MariaDB.
TIMEOUT_MS=${TIMEOUT_MS:-60000}
