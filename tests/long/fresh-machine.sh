#!/usr/bin/env bash
# SPDX-License-Identifier: BSD-3-Clause
#
# On a machine with nothing but a minimal Debian: what an administrator does with the packages in the current
# directory, from their installation over the first address of the README (the file first-address) and the demo of an
# address to their removal. test-install runs it in a root directory whose changes are lost.
set -uo pipefail
here=$PWD
# shellcheck source-path=SCRIPTDIR source=../check.sh
. "$here/tests/check.sh"

export DEBIAN_FRONTEND=noninteractive
node=(ip netns exec node)

install_packages()
{
	apt-get update -q && apt-get install -qy ./quorate_*.deb
}

# The package brings Pacemaker; the shell for the README's command is the administrator's choice.
install_shell()
{
	apt-get install -qy --no-install-recommends crmsh iproute2 procps
}

plug_in()
{
	ip netns add node
	"${node[@]}" ip -batch - <<-'END'
		link set lo up
		link add eth0 type veth peer name switch
		addr add 192.0.2.1/24 dev eth0
		link set eth0 up
		link set switch up
	END
}

configure_corosync()
{
	cat >/etc/corosync/corosync.conf <<-'END'
		totem {
		    version: 2
		    cluster_name: first
		    transport: knet
		}
		nodelist {
		    node {
		        name: n1
		        nodeid: 1
		        ring0_addr: 192.0.2.1
		    }
		}
		quorum {
		    provider: corosync_votequorum
		    expected_votes: 1
		}
		resources {
		    watchdog_device: off
		}
		logging {
		    to_logfile: yes
		    logfile: /var/log/corosync/corosync.log
		}
	END
}

start_cluster()
{
	hostname n1
	configure_corosync
	"${node[@]}" corosync -f >"$here/corosync.log" 2>&1 &
	corosync=$!
	eventually 60 "${node[@]}" corosync-quorumtool -s || return
	"${node[@]}" pacemakerd >"$here/pacemakerd.log" 2>&1 &
	pacemaker=$!
	eventually 180 has_controller && "${node[@]}" crm configure property stonith-enabled=false
}

has_controller()
{
	"${node[@]}" crm_mon -1 | grep 'Current DC: n1'
}

stop_cluster()
{
	kill "$pacemaker" && wait "$pacemaker"
	kill "$corosync" && wait "$corosync"
}

has_address()
{
	"${node[@]}" ip -o addr show dev eth0 | grep -F ' 192.0.2.10/24 '
}

has_no_address()
{
	! has_address
}

remove_address()
{
	"${node[@]}" crm resource stop web-ip && eventually 60 has_no_address && "${node[@]}" crm configure delete web-ip
}

# Three nodes of the laboratory, with the agents of the packages.
demo()
{
	LAB_AGENTS=/usr/lib/ocf/resource.d/quorate LAB_FENCES=$here/fences tests/lab/demo --address
}

install_others()
{
	apt-get install -qy ./quorate-fence-agents_*.deb ./quorate-doc_*.deb && mkdir fences &&
		dpkg --listfiles quorate-fence-agents | grep ^/usr/sbin/ | xargs cp -P -t fences
}

# By name; what is in the temporary directory with $here is this test's.
ours()
{
	local tests=${here#/tmp/}

	find / \( -path /proc -o -path /sys -o -path /dev -o -path "/tmp/${tests%%/*}" \) -prune -o -name '*quorate*' -print -prune | sort
}

check_is "nothing of Quorate is there" "$(ours)" ""
check "apt installs the package, and Pacemaker with it" install_packages
check "and a shell for the cluster" install_shell
check "a cluster of one node starts" eval 'plug_in && start_cluster'
check "the README's first command" "${node[@]}" bash -e "$here/first-address"
check "makes the address" eventually 60 has_address
check_is "and nothing fails" "$("${node[@]}" crm_mon -1 | grep -A 9 'Failed')" ""
check_is "Pacemaker has read the metadata without an error" "$(grep -ci 'fatal assertion' /var/log/pacemaker/pacemaker.log)" 0
check "the package is installed over itself" apt-get install -qy --reinstall ./quorate_*.deb
check "the address stays" has_address
install -D -m 600 /dev/null /etc/quorate/cloud.token
check "the address is removed" remove_address
stop_cluster
check "apt installs the fence agents and the manual" install_others
check "addresses outlive their nodes in the demo, with and without fencing" demo
rm -rf /run/quorate-lab
check "apt removes the packages" apt-get purge -qy quorate quorate-fence-agents quorate-doc
check_is "what people wrote is left, and nothing else" "$(ours)" /etc/quorate
check_done
