# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The one source of the database servers' configuration in tests. KIND is mariadb or mysql, and ID the server ID.
#
#	manual_options KIND ID      prints the option file of docs/mysql.md, without any deviation
#	manual_option_file KIND     prints the path at which the manual puts it, next to the package's own files
#	manual_account KIND SECRET  prints the manual's statements that create the replication account
#	database_options KIND ID    prints a complete option file for a server outside the package's directories: the
#	                            package's options and the manual's
#
# A function fails with a message if the manual no longer contains what it extracts. Options that a test appends are
# declared; see tests/deviations.

setups_top=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)

# manual_command KIND: prints the command that writes the option file, as one line.
manual_command() {
	grep -m 1 "^    printf .*'\[mysqld\]'.* >/etc/mysql/$1\.conf\.d/[^ ]*\$" \
		<(sed -e :join -e '/\\$/ { N; s/\\\n//; b join' -e '}' "$setups_top/docs/mysql.md") ||
		{ echo "docs/mysql.md has no printf command that writes an option file for $1" >&2 && return 1; }
}

manual_options() {
	local command
	command=$(manual_command "$1") || return
	bash -ec "crm_node() { echo $2; }; ${command% >*}"
}

manual_option_file() {
	local command
	command=$(manual_command "$1") || return
	echo "${command##* >}"
}

manual_account() {
	local statements escaped=${2//\\/\\\\}
	statements=$(sed -n "/^    $1 <<END\$/,/^    END\$/ { /^    END\$/q; /<<END/!s/^    //p }" "$setups_top/docs/mysql.md")
	[[ $statements == *'CREATE USER'* ]] || { echo "docs/mysql.md creates no account for $1" >&2 && return 1; }
	printf '%s\n' "${statements//\$(cat \/etc\/quorate\/repl.secret)/"${escaped//\'/\'\'}"}"
}

# The server options of the installed package, without its paths and user, which each fixture chooses itself. MySQL comes
# from an archive without option files (tests/host/mysql-image), and its packages set only paths.
packaged_options() {
	local file
	[[ $1 == mariadb ]] || return 0
	for file in /etc/mysql/mariadb.conf.d/50-server.cnf /etc/my.cnf.d/mariadb-server.cnf /etc/my.cnf; do
		[[ -f $file ]] || continue
		my_print_defaults --defaults-file="$file" --mysqld |
			sed -E '/^--(basedir|datadir|tmpdir|socket|pid.file|log.error|user)=/d; s/^--//'
		return
	done
}

database_options() {
	local manual
	manual=$(manual_options "$1" "$2") || return
	echo '[mysqld]'
	packaged_options "$1"
	echo "${manual#*$'\n'}" # without its group
}
