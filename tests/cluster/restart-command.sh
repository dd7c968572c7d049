# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# `quorate restart` in the cluster of a database recipe, under load:
#
#	restart_up RECIPE NODES         starts the cluster and the clients
#	restart NODE ARGUMENT...        runs the command there; its output is in $work/restart
#	replace NODE SETTING...         likewise with --replace, for $option_file
#	fails_with TEXT COMMAND...      one of those two exits with 1, and prints that text
#	plan                            sets the array `order`

# shellcheck source-path=SCRIPTDIR source=recipe-cluster.sh
. "${BASH_SOURCE[0]%/*}/recipe-cluster.sh"
# shellcheck source-path=SCRIPTDIR source=recipe-servers.sh
. "${BASH_SOURCE[0]%/*}/recipe-servers.sh"
# shellcheck source-path=SCRIPTDIR source=restart.sh
. "${BASH_SOURCE[0]%/*}/restart.sh"

readonly writer=192.0.2.200 option_file=/etc/mysql/mariadb.conf.d/95-local.cnf
exec 3>&1

restart_up()
{
	recipe_up "$1" "$2"
	need "MariaDB is set up on every node" databases
	edit writer "$writer/24"
	[[ $1 != database ]] || edit reader 192.0.2.201/24
	recipe_runs
	load_start
}

restart()
{
	on "$1" quorate restart db "${@:2}" 2>&1 | tee "$work/restart" | sed 's/^/# /' >&3
	return "${PIPESTATUS[0]}"
}

replace()
{
	printf '%s\n' '[mysqld]' "${@:2}" | on "$1" sh -c 'cat >/root/settings.cnf'
	restart "$1" --replace "$option_file" --with /root/settings.cnf --timeout 90s
}

fails_with()
{
	"${@:2}"
	(($? == 1)) && grep -- "$1" "$work/restart"
}

plan()
{
	mapfile -t order < <(on n1 quorate restart db --dry-run --json | jq -r 'select(.result == "dry-run").order[]')
	need "the dry run lists every node" test "${#order[@]}" = "${#nodes[@]}"
}

# check_rolled_back NODE SETTING TEXT
check_rolled_back()
{
	local files

	begin_phase
	files=$(for_nodes sh -c "cksum $option_file* 2>&1")
	check "$2: the command fails with the cause" fails_with "$3.*was restored" replace "$1" "$2"
	check_is "$2: every node has its previous file, and no backup" "$(for_nodes sh -c "cksum $option_file* 2>&1")" "$files"
	check_is "$2: only that replica was restarted" "$(restarted)" "$1"
	check "$2: the replica is in sync again" on n1 quorate restart db --dry-run
	check_undisturbed "$2"
}
