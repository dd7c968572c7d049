# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The database cluster of mysql-cluster.sh under write load, with a virtual IP on the primary and the
# replicated directory "www", prepared for runbook.sh. Source it first, then call operations_up.

# shellcheck source-path=SCRIPTDIR source=mysql-cluster.sh
. "$(dirname "${BASH_SOURCE[0]}")/mysql-cluster.sh"
# shellcheck source-path=SCRIPTDIR source=runbook.sh
. "$(dirname "${BASH_SOURCE[0]}")/runbook.sh"

fenced=no
clients="2 50"
monitors="5s 4s"
tool=pcs
hands=
www=/var/lib/corosync/www

on()
{
	lab exec "$1" -- "${@:2}"
}

need()
{
	local failed=$check_failed
	check "$@"
	((check_failed == failed)) || database_done
}

quorate()
{
	on "$1" "$BUILD/libexec/quorate" "${@:2}"
}

# reports NODE SAMPLE: the node's metrics include that line.
reports()
{
	[[ $(quorate "$1" metrics) == *$'\n'"quorate_$2"$'\n'* ]]
}

add_services()
{
	local node
	cp "$BUILD"/agents/{rsync,vip} "$work/agents/" || return
	for node in "${nodes[@]}"; do
		on "$node" sh -c "mkdir $www; umask 077; echo quorate:secret >$www.secret" || return
	done
	on n1 sh -c "echo first >$www/index.html" &&
		at pcs resource create www ocf:quorate:rsync directory="$www" secrets_file="$www.secret" promotable &&
		at pcs resource create db-ip ocf:quorate:vip ip=192.0.2.200/24 &&
		at pcs constraint colocation add db-ip with Promoted db-clone
}

operations_up()
{
	database_up
	need "a virtual IP and a replicated directory are configured" add_services
	need "the replicated directory is in sync on both rsync targets after setup" eventually 120 reports n1 'rsync_in_sync_replicas{resource="www"} 2'
	need "the cluster settles after the virtual IP and the replicated directory are added" lab wait idle 120
}
