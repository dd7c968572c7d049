# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Shared by the cluster tests of quorate-readyd: three nodes, and the resource "vip" on a network that Corosync does
# not use. The backend host is that network's gateway, and the client another neighbor.

export LAB_NETWORKS=2
# shellcheck source-path=SCRIPTDIR source=vip-cluster.sh
. "${BASH_SOURCE[0]%/*}/vip-cluster.sh"

ip=10.0.0.10 gateway=10.0.0.20

# held_by NODES [ADDRESS]
held_by()
{
	held "${2:-$ip}" && echo "${2:-$ip} is on $REPLY" && [[ " $1 " == *" $REPLY "* ]]
}

# attribute NODE NAME PATTERN: the pattern "" means that it is not set.
attribute()
{
	local cib value

	cib=$(at cibadmin --query --scope status) || return
	value=$(xmllint --xpath "string(//node_state[@uname='$1']//nvpair[@name='$2']/@value)" - <<<"$cib")
	echo "$2 on $1: $value"
	# shellcheck disable=SC2053 # a pattern
	[[ $value == $3 ]]
}

# Succeeds if no node has a fail count, a readiness problem, or a warning that a monitor would have withdrawn.
nothing_is_published()
{
	local cib names='fail-count-[^"]*|[^"]*-unready'

	[[ ${monitor_interval:-} == 1h ]] || names+='|[^"]*-degraded'
	cib=$(at cibadmin --query --scope status) || return
	! grep -E "name=\"($names)\" value=\"[^\"]" <<<"$cib"
}

all_is_well()
{
	nothing_is_published && held_by "${1:-n1}"
}

# stops [RESOURCE]
stops()
{
	local node sum=0

	for node in n1 n2 n3; do
		sum=$((sum + $(count_in_log "$node" "Result of stop operation for ${1:-vip} on")))
	done
	echo "$sum"
}

daemon_of()
{
	lab exec "$1" -- pgrep --runstates R,S,T --oldest --exact quorate-readyd
}

no_daemon_runs()
{
	! daemon_of n1 && ! daemon_of n2 && ! daemon_of n3
}

# default_route add|del NODE...
default_route()
{
	local node

	for node in "${@:2}"; do
		lab exec "$node" -- ip route "${1/add/replace}" default via "$gateway" dev eth2
	done
}

# on_switch COMMAND...
on_switch()
{
	local pid

	read -r pid _ <"/run/quorate-lab/$LAB/switch.pid" && nsenter -t "$pid" -n -- "$@"
}

# drop_frames [MATCH]: the switch drops the frames that nftables matches; without an argument, none.
drop_frames()
{
	printf '%s\n' 'flush ruleset' 'table bridge test { chain forward { type filter hook forward priority 0;' \
		"${1:+$1 drop}" '}' '}' | on_switch nft -f -
}

# A change of a parameter makes the daemons forget earlier faults, so that the next hold is the shortest.
forget_faults()
{
	set_parameter arp_count $((4 + ++parameter_changes)) && rest
}
parameter_changes=0

# readiness_up [CRM_COMMAND...]: creates "vip" with the operations that pcs would add, and a preference for n1.
readiness_up()
{
	cluster_up "${prepare_nodes:-:}"
	default_route add n1 n2 n3
	check "setup: vip is created" at crm --force configure < <(printf '%s\n' \
		"primitive vip ocf:quorate:vip params ip=$ip/24 op monitor interval=${monitor_interval:-10s} timeout=20s" \
		"${@:-location home vip 50: n1}" commit)
	check "setup: the preferred node holds the address" eventually 30 all_is_well
}
