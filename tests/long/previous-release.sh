# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# A recipe's cluster whose nodes run the commit FROM or this checkout. Source it after site.sh, and set `daemons`:
#
#	previous_recipe_up NAME NODES   like recipe_up, with the programs, scripts and recipe of FROM
#	upgrade NODE                    as in docs/upgrades.md
#	downgrade NODE
#	boot_this_release               nodes keep this checkout's programs after a reboot; upgrade all of them first
#
# The caller defines `verify WHEN` and `clients_are_served`.

# shellcheck source-path=SCRIPTDIR source=older-build.sh
. "${BASH_SOURCE[0]%/*}/older-build.sh"

RECIPES=$older/docs/recipes

# The nodes find all programs in $work/installed. That holds the earlier release, until a node mounts a build over it.
install_programs()
{
	mkdir "$work/installed" && cp -a "$older"/build/{agents,fence,libexec} "$work/installed/" &&
		ln -s installed/libexec "$work/" && mkdir "$work/agents" && ln -s "$work"/installed/agents/* "$work/agents/" &&
		export LAB_AGENTS=$work/agents LAB_FENCES=$work/installed/fence
}

boot_this_release()
{
	rm -r "${work:?}"/installed/* && cp -a "$BUILD"/{agents,fence,libexec} "$work/installed/"
}

# install_scripts NODE FILE...: each is replaced atomically, because a monitor may be about to run it.
install_scripts()
{
	# shellcheck disable=SC2016 # expanded on the node
	on "$1" sh -ec 'cd /usr/libexec/quorate; for file; do
		[ -f "$file" ] || continue
		install -m 755 "$file" .new
		mv .new "${file##*/}"
	done' sh "${@:2}"
}

# install_release_scripts NODE SOURCES BUILD: the contents of that release's /usr/libexec/quorate.
install_release_scripts()
{
	install_scripts "$1" "$3"/libexec/{check-web,quorate-readyd} "$2"/libexec/* &&
		on "$1" rsync --recursive --checksum --delete "$2/libexec/site_backup" /usr/libexec/quorate/
}

install_previous_release()
{
	install_release_scripts "$1" "$older" "$older/build" && on "$1" mount --bind "$older/build" "$work/installed"
}

# The scripts come last, because they run programs that the earlier release lacks.
install_this_release()
{
	on "$1" mount --bind "$BUILD" "$work/installed" && install_release_scripts "$1" "$TOP" "$BUILD"
}

previous_recipe_up()
{
	local node

	check_root
	check "the earlier release $FROM builds" build_older build/agents/{vip,ipvs,rsync,mysql} build/fence/fence_digitalocean \
		build/agents/track build/libexec/check-web build/libexec/quorate{,-ipvs,-ipvsd,-mysql,-readyd,-rsync,-vipd}
	((check_failed == 0)) || check_done
	recipe_up "$@"
	for node in "${nodes[@]}"; do
		need "setup: the earlier release's scripts are installed on $node" install_release_scripts "$node" "$older" "$older/build"
	done
}

# commands_of NODE: prints the commands whose daemons run there.
commands_of()
{
	echo "${daemons[@]}"
	! on "$1" pidof quorate-ipvsd >/dev/null || echo quorate-ipvs
}

renew_daemons()
{
	local program

	for program in $(commands_of "$1"); do
		on "$1" "$program" renew || return
	done
}

# runs_release NODE BUILD: the installed programs and the running daemons all have that build's version.
runs_release()
{
	local program versions expected

	for program in $(commands_of "$1"); do
		expected=$("$2/libexec/$program" --version | head -n 1)
		versions=$(on "$1" "$program" --version) || return
		echo "$versions"
		[[ $versions == "$expected"$'\n'* && $versions != *@(is installed|does not respond)* ]] || return
	done
}

# runs_readiness_daemon NODE BUILD: the running daemon is that build's.
runs_readiness_daemon()
{
	# shellcheck disable=SC2016 # expanded on the node
	on "$1" sh -c 'cmp "/proc/$(pidof -s quorate-readyd)/exe" "$0"' "$2/libexec/quorate-readyd"
}

# Differs after a server has been restarted or an address has moved.
services()
{
	local node

	for node in "${nodes[@]}"; do
		on "$node" sh -c 'hostname; pidof mariadbd; cat /run/nginx.pid 2>/dev/null; hostname -I'
	done
}

upgrade()
{
	local before

	before=$(services)
	need "setup: this release is installed on $1" install_this_release "$1"
	sleep 11 # the recipes' longest interval, so that each new agent monitors an old daemon
	check "$1: the readiness daemon restarts with the new program" eventually 60 runs_readiness_daemon "$1" "$BUILD"
	check "$1: clients are served by the new agents and the old daemons" clients_are_served
	check "$1: the new quorate status succeeds with the old daemons" on "$1" quorate status
	need "$1: the renew commands succeed" renew_daemons "$1"
	need "$1: the daemons are of this release" runs_release "$1" "$BUILD"
	verify "after the upgrade of $1"
	check_is "$1: the upgrade restarts no server and moves no address" "$(services)" "$before"
}

downgrade()
{
	need "setup: $1 is put in standby" on "$1" crm_standby --update on
	need "setup: the cluster settles" rest
	need "setup: the database's state is removed on $1" on "$1" sh -c 'rm /var/lib/corosync/quorate/mysql-*'
	need "setup: the earlier release is installed on $1" install_previous_release "$1"
	need "setup: $1 leaves standby" on "$1" crm_standby --delete
	need "$1: the daemons are of the earlier release" eventually 120 runs_release "$1" "$older/build"
	verify "after the downgrade of $1"
}
