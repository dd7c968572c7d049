# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# A node for the Ansible role's checks, in the test's private namespaces. Source it after check_inside. The node has
# 192.0.2.1, 192.0.2.2 and 2001:db8::1, and a neighbor has 192.0.2.50 and 2001:db8::50. Changes to /etc and /usr/sbin are
# discarded. An emulator serves the BMC $bmc_address and DigitalOcean's API on the loopback interface.
#
#	enable_apache     installs and enables a unit apache2 whose configuration names port 80

# shellcheck source-path=SCRIPTDIR source=sandbox.sh
. "$TOP/tests/conformance/sandbox.sh"
sandbox_prepare
sandbox_overlay /usr/sbin && sandbox_overlay /etc && mount -t tmpfs tmpfs /var/lib/pacemaker || exit 1
cp -P "$BUILD"/fence/fence_{cloud,digitalocean,quorate_redfish} /usr/sbin/
rm -rf /etc/{quorate,apache2,corosync/*,systemd/system/*.wants}

# shellcheck source-path=SCRIPTDIR source=ansible-modules.sh
. "$TOP/tests/conformance/ansible-modules.sh"
state=$WORK/cloud scratch=$WORK/scratch
mkdir "$scratch" /etc/quorate
# shellcheck source-path=SCRIPTDIR source=../lab/cloud/emulator.sh
. "$TOP/tests/lab/cloud/emulator.sh"

network_up()
{
	ip netns add neighbor && ip link add eth0 type veth peer name eth0 netns neighbor &&
		ip link set eth0 up && ip address add 192.0.2.1/24 dev eth0 && ip address add 192.0.2.2/24 dev eth0 &&
		ip address add 2001:db8::1/64 dev eth0 nodad && ip -n neighbor link set eth0 address 02:00:00:00:00:50 up &&
		ip -n neighbor address add 192.0.2.50/24 dev eth0 && ip -n neighbor address add 2001:db8::50/64 dev eth0 nodad
}

# The cloud agents must not fall back on their default endpoints.
emulator_up()
{
	start "$state" --provider digitalocean,redfish --bmc n1=127.0.0.1:0 --metadata-for digitalocean:n1=127.0.0.1:0 || return
	bmc_address=${bmc#https://}
	bmc_address=${bmc_address%/redfish}
	[[ $bmc_address == 127.0.0.1:* && ${base[digitalocean]} == https://127.0.0.1:* && ${meta[digitalocean]} == http://127.0.0.1:* ]]
}

enable_apache()
{
	mkdir /etc/apache2 &&
		printf '%s\n' 'Listen 80' '#Listen 3306' '<IfModule ssl_module>' 'Listen 443' '</IfModule>' >/etc/apache2/ports.conf &&
		printf '%s\n' '[Service]' ExecStart=/bin/true '[Install]' WantedBy=multi-user.target >/etc/systemd/system/apache2.service &&
		systemctl enable apache2
}

check "setup: the node and its neighbor have addresses" network_up
check "setup: the emulated BMC and API listen on the loopback interface" emulator_up
((check_failed == 0)) || check_done
