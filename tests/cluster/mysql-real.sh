# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Runs MySQL servers (tests/host/mysql-image) in the clusters of mysql-cluster.sh. Source it after
# that file, and call before database_up:
#
#	real_mysql_cluster	ends the test if no MySQL server is available

# shellcheck source-path=SCRIPTDIR source=../host/mysql-real.sh
. "$(dirname "${BASH_SOURCE[0]}")/../host/mysql-real.sh"

real_mysql_cluster()
{
	real_mysql
	server=mysqld
	[[ $REAL_MYSQL != */unstable ]] || server=ld-linux-x86-64 # its own loader
}

# Uses a location that the server's user can read, regardless of the permissions above the source
# tree.
first_database()
{
	binary=$work/mysql/mysqld
	[[ -d $work/mysql ]] || {
		install -d -m 755 "$work/mysql"
		cp -a "$REAL_MYSQL/root" "$REAL_MYSQL/mysqld" "$work/mysql/"
	} || return
	disk n1
	install -d -o mysql -g mysql "$REPLY/tmp"
	cp -a "$REAL_MYSQL/data" "$REPLY/db" && chown -R mysql:mysql "$REPLY/db"
}

settings_of()
{
	database_options mysql "${1#n}" && echo tmpdir=/var/log/tmp && mysql_image_options "$work/mysql"
}

followed_by()
{
	sql "$1" 'SHOW REPLICA STATUS' | tr '\t' '\n'
}

# MySQL numbers GTIDs per server, so only timestamps can be used: after a failure, the primary must
# change once.
clashes()
{
	local count

	count=$(moves "$1")
	echo $((count > 1 ? count - 1 : 0))
}
