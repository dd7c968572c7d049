# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
# shellcheck disable=SC2016 # the nodes expand the commands
#
# The web-cluster recipe on two nodes, with a quorum device on the client, a BMC for each node, and the site's addresses on
# a network of their own. Source it, then:
#
#	pair_up			builds the cluster
#	on_host HOST CMD...	runs CMD on a node, or on the host of the quorum device
#	is_healthy		nothing is wrong, according to both nodes and to a client
#	make_n1_active		moves every service to n1, unless it runs there
#	power_off, power_on NODE
#	forget_events
#	reset_cluster		ends any incident, without relying on the printed remedies

# shellcheck source-path=SCRIPTDIR source=../cluster/site.sh
. "${BASH_SOURCE[0]%/*}/../site.sh"

helpers=$TOP/tests/cluster/incidents
qnetd_host=192.0.2.100
skip_cluster=/etc/corosync/skip-at-boot
site=198.51.100.200
visitors=198.51.100.202
cloud_provider=redfish
export LAB_NETWORKS=1 TOKEN=${TOKEN:-3000}

on_host()
{
	if [[ $1 == "$qnetd_host" ]]; then
		lab client -- env "PATH=$helpers:$PATH" "QNETD_DIR=$work" "${@:2}"
	else
		on "$@"
	fi
}

on_both()
{
	on n1 "$@" && on n2 "$@"
}

# Replaces the function of recipe-cluster.sh: a cluster with a quorum device does not set two_node.
two_nodes()
{
	on_both sed -i "s/^quorum {/&\n\tdevice {\n\t\tmodel: net\n\t\tvotes: 1\n\t\tnet {\n\t\t\thost: $qnetd_host\n\t\t\ttls: off\n\t\t\talgorithm: ffsplit\n\t\t}\n\t}/" \
		/etc/corosync/corosync.conf && on n1 corosync-cfgtool -R
}

# At boot, a node runs corosync and pacemakerd. Wrappers let it skip the cluster once, and start the quorum device's client.
install_units()
{
	on_both bash -ec "
		tr '\0' '\n' </proc/\$(pgrep -x pacemakerd)/environ >/etc/corosync/environment
		install '$helpers/systemctl' /usr/bin/systemctl
		printf '#!/bin/sh\n[ \$# != 0 ] || systemctl start corosync-qdevice\nexec /usr/sbin/pacemakerd \"\$@\"\n' |
			install /dev/stdin /usr/local/sbin/pacemakerd
		printf '#!/bin/sh\n[ \"\$*\" = -f ] && rm $skip_cluster 2>/dev/null || exec /usr/sbin/corosync \"\$@\"\n' |
			install /dev/stdin /usr/local/sbin/corosync"
}

# has_votes NODE NUMBER
has_votes()
{
	[[ $(on "$1" corosync-quorumtool -s) =~ Total\ votes:\ +$2 ]]
}

start_quorum_device()
{
	on_host "$qnetd_host" systemctl start corosync-qnetd && on_both systemctl start corosync-qdevice &&
		eventually 90 has_votes n1 3 && eventually 90 has_votes n2 3
}

# The daemon runs outside the nodes, so it would survive the test cluster.
pair_end()
{
	on_host "$qnetd_host" systemctl stop corosync-qnetd
	recipe_end
}

recipe_done()
{
	pair_end
	check_done
}

pair_up()
{
	recipe_up web-cluster 2
	trap pair_end EXIT
	need "the fence devices are the nodes' BMCs" use_bmcs
	edit web_servers '"192.0.2.1 gate, 192.0.2.2 gate"'
	edit servers '"n1=192.0.2.1 n2=192.0.2.2"'
	edit address "$site/24"
	edit visitors "$visitors/24"
	edit database "$database/24"
	by_hand n1 "openssl rand"
	need "the recipe's node.sh succeeds on every node" nodes_ready
	need "the stand-in for systemctl is installed" install_units
	need "the quorum device votes" start_quorum_device
	need "the site's initial content is written" first_site
	need "the recipe's crm.sh succeeds" on n1 bash "$recipe/crm.sh"
	need "the database gets a primary" eventually 300 runs database 'n[12]'
	need "the application account is created" accounts
	need "the cluster is healthy" eventually 180 is_healthy
	check_empty "quorate check finds no problem" findings
}

# runs RESOURCE NODE: NODE is a regular expression.
runs()
{
	on n1 crm_resource --resource "$1" --locate --quiet | grep -qx "$2"
}

# crm_mon keeps listing degraded results and failed fencing after they have ended.
is_healthy()
{
	has_votes n1 3 && has_votes n2 3 && works 0 && lab wait idle 1 && on_both quorate status --nagios &&
		on_both quorate status && ! failed_operations | grep -Ev 'degraded|later attempt' | grep '^  \* '
}

n1_is_active()
{
	runs address n1 && runs database n1 && runs balancer n1
}

make_n1_active()
{
	n1_is_active && return
	on n1 crm_standby --node n2 --update on && eventually 180 n1_is_active && rest &&
		on n1 crm_standby --node n2 --delete && rest && eventually 180 is_healthy && n1_is_active
}

# The node will not start the cluster when it returns, so that only a remedy does.
power_off()
{
	on "$1" touch "$skip_cluster" && lab poweroff "$1"
}

power_on()
{
	lab cloud fault clear && lab boot "$1" nowait && eventually 60 on "$1" test ! -e "$skip_cluster"
}

# Pacemaker and the readiness daemon remember fencing and cleared failures, about which `quorate alert` sends a message.
forget_events()
{
	on n1 stonith_admin --cleanup --history '*' && on_both attrd_updater --private --delete --name quorate-cleared-failure-v1
}

reset_cluster()
{
	local node

	lab cloud fault clear
	for node in n1 n2; do
		on "$node" true || power_on "$node"
		lab carrier on eth1 "$node"
	done
	on_host "$qnetd_host" systemctl start corosync-qnetd
	sleep 10 # a node that boots starts its own daemons
	on_both systemctl start corosync-qdevice pacemaker
	lab wait up 120
	on n1 bash -c '
		for node in n1 n2; do
			crm_standby --node $node --delete
			crm_attribute --node $node --name maintenance --delete
		done
		crm_attribute --name maintenance-mode --delete
		crm_resource --resource db-clone --meta --delete-parameter target-role
		crm_resource --resource database --clear
		stonith_admin --cleanup --history "*"
		crm_resource --cleanup'
	on_both sh -c 'rm -rf /srv/site/.quorate/conflicts/*; quorate-rsync allow; quorate-ipvs undrain 192.0.2.2; :'
	rest
	eventually 240 is_healthy
}
