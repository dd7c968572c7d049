# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Runs the command blocks of documentation pages (examples.py), as printed, in a three-node cluster.
# Source this file first; it sources vip-cluster.sh:
#
#	. "$(dirname "$0")/examples.sh"
#	examples_up                  starts the cluster, with the prerequisites that the pages assume
#	examples_of FILE...          runs all blocks of these pages, scene by scene
#	cluster_done
#
# For each scene, the pcs blocks run in sequence with the blocks that use neither tool, followed by
# the crm blocks. After each sequence, all resources must be running, with recurring monitors and
# the timeouts that the agents recommend. Each node has its own /etc, /srv and databases; the rest
# of the host is read-only.
#
# Some agents need support that does not change the commands. floatip and fence_digitalocean are
# directed to an emulated cloud through api_url and metadata_host. For the other fence agents, the
# parameters are validated but no device is contacted; tests/host/test-fence-cloud tests them
# against their emulators. The kernel's IPVS table is simulated.

# shellcheck source-path=SCRIPTDIR source=vip-cluster.sh
. "$(dirname "${BASH_SOURCE[0]}")/vip-cluster.sh"
# shellcheck source-path=SCRIPTDIR source=ipvs-table.sh
. "$(dirname "${BASH_SOURCE[0]}")/ipvs-table.sh"

emulated="api_url=https://192.0.2.254/digitalocean ca_file=/etc/quorate/cloud.pem"

# led_fence NAME: creates a wrapper script for that fence agent.
led_fence()
{
	local way="sed '/^action=metadata/!s/^action=.*/action=validate-all/'"

	[[ $1 != fence_digitalocean ]] || way="{ cat; printf '%s\n' $emulated; }"
	cat <<-END
		#!/bin/bash
		((\$# == 0)) || exec "$BUILD/fence/$1" "\$@"
		$way | "$BUILD/fence/$1"
	END
}

led_agents()
{
	local agent

	simulate_ipvs
	mkdir "$work/agents" "$work/fence"
	ln -s "$BUILD/libexec" "$work/"
	ln -s "$BUILD"/agents/* "$work/agents/"
	rm "$work/agents/floatip"
	cat >"$work/agents/floatip" <<-END
		#!/bin/bash
		for pair in $emulated metadata_host=192.0.2.254; do
			export "OCF_RESKEY_\$pair"
		done
		exec "$BUILD/agents/floatip" "\$@"
	END
	for agent in "$BUILD"/fence/*; do
		led_fence "${agent##*/}" >"$work/fence/${agent##*/}"
	done
	chmod 755 "$work/agents/floatip" "$work"/fence/*
	chmod 711 "$work"
	export LAB_AGENTS=$work/agents LAB_FENCES=$work/fence
}

# shellcheck disable=SC2016 # the node's shell expands it
own_files()
{
	on "$1" bash -euc '
		mount --bind /tmp /tmp
		mount -t tmpfs tmpfs /srv
		mount -t tmpfs tmpfs /var/lib/mysql
		mkdir /run/keepalived
		cp "$1" /run/keepalived/keepalived.conf
		mount --bind /run/keepalived /etc/keepalived
		cp -aL /etc/mysql /run/etc-mysql
		mount --bind /run/etc-mysql /etc/mysql
		install -d -o mysql -g mysql /run/mysqld
		install -d -o mysql -g adm /var/log/mysql
		mount -o remount,bind,ro /
		mkdir /srv/www
		[[ $2 != n1 ]] || echo content >/srv/www/index.html
	' - "$TOP/tests/cluster/keepalived.conf" "$1"
}

on()
{
	local node=$1

	shift
	lab exec "$node" -- "$@"
}

examples_up()
{
	local node

	LAB_NETWORKS=2 cluster_up led_agents
	for node in n1 n2 n3; do
		check "$node: private configuration and data directories are mounted" own_files "$node"
	done
	((check_failed == 0)) || cluster_done
}

# Replacements for an interactive editor and for systemd.
# shellcheck disable=SC2016
hands='
PATH=$PATH:${BUILD:?}/libexec
editor() {
	case $1 in
	*/www.secret) echo quorate:secret ;;
	*/do.token | */digitalocean.token) cat /etc/quorate/cloud.token ;;
	*/aws.keys) printf "%s\n" "[default]" aws_access_key_id=AKIALABLABLABLABLAB0 aws_secret_access_key=secret ;;
	*/openrc) printf "export %s\n" OS_AUTH_URL=https://192.0.2.254 OS_APPLICATION_CREDENTIAL_{ID,SECRET}=secret ;;
	*) echo secret ;;
	esac >"$1"
}
systemctl() {
	case "$*" in
	"disable --now mariadb") mariadb-admin shutdown ;;
	"disable --now keepalived") ip addr flush dev eth0 to 192.0.2.10 ;;
	*) return 1 ;;
	esac
}
'

# type_in NODE NUMBER: runs a block as printed. A command may fail if the block inspects its exit
# status.
type_in()
{
	local block

	block=$(<"$work/blocks/$2")
	on "$1" bash -ec "$hands"$'\n'"${block//; echo \$\?/ || echo \$?}"
}

mentions()
{
	grep -qF -- "$2" "$work/blocks/$1"
}

# Sets up MariaDB with an empty database, as its package does.
packaged_servers()
{
	local node

	mkdir "$work/mysql" &&
		mariadb-install-db --no-defaults --datadir="$work/mysql" --skip-test-db \
			--auth-root-authentication-method=socket || return
	for node in n1 n2 n3; do
		on "$node" env -u TMPDIR sh -ec "
			cp -a $work/mysql/. /var/lib/mysql
			chown -R mysql:mysql /var/lib/mysql
			setsid -f mariadbd --user=mysql --skip-networking </dev/null >/dev/null 2>&1" || return
	done
	for node in n1 n2 n3; do
		eventually 180 on "$node" mariadb-admin ping || return
	done
}

# Creates the files that a man page's example expects from other pages.
credentials()
{
	local files file node

	mapfile -t files < <(grep -o '/etc/quorate/[a-z.]*' "$work/blocks/$1" | sort -u)
	for file in "${files[@]}"; do
		for node in n1 n2 n3; do
			on "$node" bash -ec "$hands
				umask 077
				[[ -e $file ]] || editor $file" || return
		done
	done
}

# prepare NUMBER WHERE: sets up the prerequisites that the block assumes.
prepare()
{
	if mentions "$1" 'mariadb <<END'; then
		packaged_servers || return
	fi
	if grep -qE '/(do|digitalocean)\.token' "$work/blocks/$1" && [[ ! -e /run/quorate-lab/$LAB/cloud.pid ]]; then
		lab cloud serve digitalocean --metadata 192.0.2.254:80 --server web-1 --server web-2 --server web-3 ||
			return
	fi
	if mentions "$1" 'migrate --live'; then
		at pcs resource create old-ip ocf:heartbeat:IPaddr2 ip=192.0.2.10 cidr_netmask=24 &&
			at crm configure primitive older-ip ocf:heartbeat:IPaddr2 \
				params ip=192.0.2.11 op monitor interval=10s timeout=20s &&
			comes_to runs || return
	fi
	if [[ $2 == *.[78]:* ]]; then
		credentials "$1" || return
	fi
	if mentions "$1" ocf:quorate:ipvs; then
		real_servers_start backend eth2 10.0.0.{21,22} && real_servers_start client eth0 192.0.2.{21,22} || return
	fi
	if mentions "$1" '--now keepalived'; then
		on n1 ip addr replace 192.0.2.10/32 dev eth0
	fi
}

# run_block NUMBER WHERE NODES
run_block()
{
	local node nodes=(n1)

	[[ $3 != every ]] || nodes=(n1 n2 n3)
	prepare "$1" "$2" >"$work/prepared" 2>&1 || check "$2: the command block's prerequisites are set up" cat "$work/prepared" /nonexistent
	for node in "${nodes[@]}"; do
		check "$2: the command block succeeds on $node" type_in "$node" "$1"
	done
	if mentions "$1" 'migrate --live'; then
		check_is "$2: both IPaddr2 resources are converted to ocf:quorate:vip" \
			"$(at crm_mon -1 | sed -n 's/.*\* \(old[a-z-]*\)\t*(\(.*\)):.*/\1 \2/p' | sort | xargs)" \
			"old-ip ocf:quorate:vip older-ip ocf:quorate:vip"
	fi
}

# comes_to runs|stopped
comes_to()
{
	at python3 "$TOP/tests/cluster/examples.py" "$1" "$TOP/ocf-metadata" 120 || {
		at crm_mon -1 -r
		return 1
	}
}

# Removes the resources as an administrator would: they are stopped first.
remove_all()
{
	lab client -- ip addr flush dev eth0 to 192.0.2.20/30 # real servers; another page has a virtual IP there
	at crm_attribute --name stop-all-resources --update true && comes_to stopped && at sh -ec '
		cibadmin --replace --scope constraints --xml-text "<constraints/>"
		cibadmin --replace --scope resources --xml-text "<resources/>"
		crm_attribute --name stop-all-resources --delete
		crm_resource --cleanup --quiet'
}

# run_row TOOL SCENE: runs the scene's blocks for that tool. Blocks that use neither tool run with the first one.
run_row()
{
	local tool=$1 number where scene its nodes reason made=''

	while IFS='|' read -r number where scene its nodes reason <&3; do
		[[ $scene == "$2" && -z $reason && ($its == "$tool" || ($its == any && $tool == "$first")) ]] ||
			continue
		[[ -z $made || $its != any ]] || check "$where: the resources created by the page's earlier examples are running" \
			comes_to runs
		run_block "$number" "$where" "$nodes"
		[[ $its == any ]] || made=yes
	done 3<"$work/index"
	[[ $(at cibadmin --query --scope resources) == *primitive* ]] || return 0
	check "$2: $tool: the documented example's resources run and are monitored" comes_to runs
	check_empty "$2: $tool: no operation of the documented example's resources has failed" failures
	check "$2: $tool: the example's resources are stopped and removed" remove_all
}

run_scene()
{
	local tools first tool

	tools=$(awk -F '|' -v scene="$1" '$3 == scene && $6 == "" && $4 != "any" { print $4 }' "$work/index" |
		sort -ru)
	first=${tools%%$'\n'*}
	: "${first:=any}"
	for tool in ${tools:-any}; do
		run_row "$tool" "$1"
	done
}

# examples_of FILE...: all scenes.
examples_of()
{
	local scene number where its nodes reason

	rm -rf "$work/blocks"
	mkdir "$work/blocks"
	check "the command blocks are extracted from the documentation" python3 "$TOP/tests/cluster/examples.py" blocks "$work/blocks" "$@"
	python3 "$TOP/tests/cluster/examples.py" blocks "$work/blocks" "$@" >"$work/index"
	while IFS='|' read -r number where scene its nodes reason; do
		[[ -z $reason ]] || printf '# %s is not run: %s\n' "$where" "$reason"
		[[ $its != both ]] || check "$where: the block does not mix pcs and crm commands" false
	done <"$work/index"
	for scene in $(cut -d '|' -f 3 "$work/index" | uniq); do
		run_scene "$scene"
	done
}
