#!/usr/bin/env bash
# SPDX-License-Identifier: BSD-3-Clause
#
# Follows an administrator on a minimal Debian: installs the packages in the current directory,
# configures the README's first address (the file first-address), runs the virtual IP demo, and
# removes the packages. test-package-install runs it in a root whose changes are discarded.
set -uo pipefail
here=$PWD
# shellcheck source-path=SCRIPTDIR source=../check.sh
. "$here/tests/check.sh"
. "$here/tests/long/fresh-system.sh"

node=(ip netns exec node)

# The README starts from a node that has Pacemaker.
install_pacemaker()
{
	apt-get update -q &&
		apt-get install -qy --no-install-recommends pacemaker pacemaker-cli-utils resource-agents crmsh \
			iproute2 openssl procps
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
	eventually 180 has_controller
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
	"${node[@]}" ip -o addr show dev eth0 | grep -F ' 192.0.2.50/24 '
}

has_no_address()
{
	! has_address
}

remove_address()
{
	"${node[@]}" crm resource stop web-ip && eventually 60 has_no_address && "${node[@]}" crm configure delete web-ip
}

# Arranges the packaged programs like a build directory. A test cluster finds the daemons next to the agents' directory.
copy_installed()
{
	mkdir installed && cp -r /usr/lib/ocf/resource.d/quorate installed/agents &&
		cp -r ocf-metadata installed/metadata && mkdir installed/libexec &&
		find /usr/libexec/quorate -maxdepth 1 -type f -exec cp -t installed/libexec {} +
}

# A three-node test cluster with the packaged agents.
demo()
{
	LAB_AGENTS=$here/installed/agents LAB_FENCES=$here/fences tests/lab/demo --address
}

install_others()
{
	apt-get install -qy ./quorate-doc_*.deb && mkdir fences &&
		dpkg --listfiles quorate-fence-agents | grep ^/usr/sbin/ | xargs cp -P -t fences
}

# warnings COMMAND...: prints the resources that the removal warning names.
warnings()
{
	"${node[@]}" "$@" 2>&1 | sed -n 's/^WARNING: removing quorate .*: //p'
	[[ ${PIPESTATUS[0]} == 0 ]] || echo "$1 failed"
}

failures()
{
	"${node[@]}" crm_mon -1 | allow_status 1 grep -A 9 Failed
}

maintenance()
{
	"${node[@]}" crm_attribute --name maintenance-mode --update "$1" && "${node[@]}" crm_resource --wait
}

# The conformance suite provides each agent's environment. ipvs may need the virtual machine.
ocf_tester()
{
	apt-get install -qy --no-install-recommends mariadb-server libxml2-utils qemu-system-x86 busybox-static \
		ipvsadm cpio kmod xz-utils lz4 zstd strace || return
	BUILD=$here/installed every_scene='' tests/conformance/test-ocf-tools test_ocf_tester | tee ocf-tester.log &&
		BUILD=$here/installed tests/kernel/test-ipvs-ocf-tester | tee -a ocf-tester.log
}

# Matches by name. Files in the temporary directory of $here belong to this test.
ours()
{
	local tests=${here#/tmp/}

	find / \( -path /proc -o -path /sys -o -path /dev -o -path "/tmp/${tests%%/*}" \) -prune -o -name '*quorate*' -print -prune | sort
}

check_empty "the fresh machine has no Quorate file before the installation" ours
check "setup: Pacemaker is installed" install_pacemaker
check "the README's command installs the packages" readme_block 'apt install ./quorate'
check "the packages pull in mariadb-backup and rsync" hash mariadb-backup rsync
check_empty "installing the Quorate packages pulls in no compiler, server or emulator" unwanted_software gcc mariadbd nginx
check "a cluster of one node starts" eval 'plug_in && start_cluster'
check "the README's first commands succeed" "${node[@]}" bash -e "$here/first-address"
check "the README's virtual IP starts" eventually 60 has_address
check_empty "no operation fails after the README's commands" failures
check_is "Pacemaker logs no fatal assertion after reading the agents' metadata" "$(grep -ci 'fatal assertion' /var/log/pacemaker/pacemaker.log)" 0
check_empty "a package upgrade prints no warning about running resources" warnings dpkg --install ./quorate_*.deb
check "the virtual IP stays up during a package upgrade" has_address
check "setup: maintenance mode is enabled" maintenance true
check_is "removing the package warns about the running resource" "$(warnings dpkg --remove quorate)" web-ip
check "the package is reinstalled after its removal in maintenance mode" dpkg --install ./quorate_*.deb
check "setup: maintenance mode is disabled" maintenance false
install -D -m 600 /dev/null /etc/quorate/cloud.token
check "setup: the virtual IP resource is deleted" remove_address
check_empty "removing the package without resources prints no warning" warnings dpkg --remove quorate
check "the package is reinstalled after its removal without resources" dpkg --install ./quorate_*.deb
stop_cluster
check "apt installs the quorate-doc package" install_others
check "setup: the packaged programs are copied for the tests" copy_installed
check "the demo script completes its virtual IP failovers, with and without fencing" demo
rm -rf /run/quorate-lab
check "ocf-tester passes on the installed agents" ocf_tester
rm -rf /var/cache/quorate-tests
check_is "ocf-tester has passed for all seven agents" "$(sed -n 's/^ok \(.*\): ocf-tester passes$/\1/p' ocf-tester.log | xargs)" "floatip mysql notify rsync track vip ipvs"
install -D -m 600 /dev/null /var/lib/quorate/rsync/site
check "apt purges the Quorate packages" apt-get purge -qy quorate quorate-fence-agents quorate-doc
check "purging the package keeps the replication state files" test -e /var/lib/quorate/rsync/site
check_is "only /etc/quorate and /var/lib/quorate remain after the purge" \
	"$(ours | grep -v ^/run/ | xargs)" "/etc/quorate /var/lib/quorate"
check_done
