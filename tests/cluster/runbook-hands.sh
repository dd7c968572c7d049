# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Replacements for systemctl, scp and an editor, sourced on a node of the test cluster. $work is the test's directory.

# Records the environment with which the test cluster runs Pacemaker on this node.
save_environment()
{
	cat "/proc/$(pidof -s pacemakerd)/environ" >"$work/environment.$HOSTNAME"
}

# await CMD...: retries for two minutes.
await()
{
	local tries

	for ((tries = 0; tries < 600; tries++)); do
		! "$@" >/dev/null 2>&1 || return 0
		sleep 0.2
	done
	return 1
}

is_gone()
{
	! pidof "$1"
}

start_service()
{
	local environment

	mapfile -d '' environment <"$work/environment.$HOSTNAME"
	setsid -f env -i -C / "${environment[@]}" "$@" </dev/null >/dev/null 2>&1
}

stop_service()
{
	local pid

	pid=$(pidof -s "$1") || return 0
	kill "$pid"
	await is_gone "$1"
}

systemctl()
{
	case "$*" in
	"start mariadb")
		install -d -o mysql -g mysql /run/mysqld
		start_service mariadbd --user=mysql
		await mariadb-admin ping
		;;
	"disable --now mariadb") stop_service mariadbd ;;
	"stop pacemaker corosync") stop_service pacemakerd && stop_service corosync ;;
	"enable --now corosync pacemaker")
		start_service corosync -f
		await corosync-cmapctl runtime.members
		start_service pacemakerd
		;;
	*) return 1 ;;
	esac
}

# scp OPTIONS NODE:PATH... DIRECTORY: reads what the test has copied to $work/NODE.
scp()
{
	local source

	for source in "${@:2:$#-2}"; do
		cp -a "$work/${source/:/}" "${!#}"
	done
}

editor()
{
	case $1 in
	*/corosync.conf)
		sed -i -e /two_node/d \
			-e 's/ring0_addr: 192.0.2.2$/&\n\t}\n\tnode {\n\t\tname: n3\n\t\tnodeid: 3\n\t\tring0_addr: 192.0.2.3/' "$1"
		;;
	*.token.new) cat "${1%.new}" >"$1" ;; # the emulated cloud has only one token
	*) return 1 ;;
	esac
}
