# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# One dual-stack network segment for tests of direct routing and of several resources on a node. n1 and n2
# are directors, n3 and n4 are real servers that hold the virtual addresses 100 to 102 on lo, and n9 is the
# client. n1 to n4 run a web server whose page is the node's name.
#
#	lan_needs			the files that the virtual machine needs
#	lan_up				creates the network
#	lan_family 4|6			selects the family; NET then precedes host numbers, BITS is the prefix length
#	lan_run NODE RESOURCE ACTION [PARAMETER=VALUE...]
#					runs the agent (vip for a resource named vip*, otherwise ipvs) with the
#					parameters in the array named RESOURCE and those given; prints "RC REASON"
#	lan_must NODE RESOURCE ACTION [PARAMETER=VALUE...]
#					the same, but silent; a result other than 0 fails the test
#	lan_get HOST_NUMBER		prints the name of the node that answers the client, or "none"
#	lan_route HOST_NUMBER NODE	routes that address from the client to a director
#	lan_sync NODE			prints the running sync daemons, for example "master 7 backup 7"
#	lan_weights NODE		prints "SERVER=WEIGHT" for each real server in the IPVS table, sorted

. "$(dirname "${BASH_SOURCE[0]}")/ipvs-scene.sh"

# shellcheck disable=SC2034
readonly PROMOTABLE=CRM_meta_promoted_max=1

lan_needs() {
	scene_needs
	kernel_needs tests/kernel/ipvs-lan.sh "$BUILD/agents/vip"
}

lan_web() {
	net_at "$1" busybox httpd -p 80 -h "/run/$1/web"
}

lan_up() {
	local n host
	[[ -e /dev/fd ]] || ln -s /proc/self/fd /dev/fd
	ip link add lan up type bridge
	for n in 1 2 3 4 9; do
		mkdir -p "/run/n$n/"{run,state,web}
		echo "n$n" >"/run/n$n/web/index.html"
		ip netns add "n$n"
		net_at "n$n" sh -c 'echo 0 >/proc/sys/net/ipv6/conf/default/accept_dad'
		ip link add "port$n" up master lan type veth peer name eth0 netns "n$n"
		ip -n "n$n" -batch - <<-END
			link set lo up
			link set eth0 up
			addr add 10.1.0.$n/24 dev eth0
			addr add fd00:1::$n/64 dev eth0
		END
		((n == 9)) || lan_web "n$n"
	done
	for n in 3 4; do
		net_at "n$n" sh -c 'cd /proc/sys/net/ipv4/conf/all && echo 1 >arp_ignore && echo 2 >arp_announce'
		for host in 100 101 102; do
			printf 'addr add %s dev lo\n' "10.1.0.$host/32" "fd00:1::$host/128"
		done | ip -n "n$n" -batch -
	done
	await 30 net_at n9 ping -c 1 -W 1 fd00:1::1 >/dev/null
}

# shellcheck disable=SC2034
lan_family() {
	if [[ $1 == 4 ]]; then NET=10.1.0. BITS=24; else NET=fd00:1:: BITS=64; fi
}

lan_run() {
	local node=$1 resource=$2 action=$3 agent=ipvs interval=10000 rc=0 said
	local -n parameters=$2
	shift 3
	[[ $resource != vip* ]] || agent=vip
	[[ $action != probe ]] || interval=0
	said=$(
		export QUORATE_RUNDIR=/run/$node/run QUORATE_STATEDIR=/run/$node/state QUORATE_LIBEXECDIR=$BUILD/libexec \
			OCF_RESOURCE_INSTANCE=$resource HA_LOGFACILITY=none OCF_RESKEY_CRM_meta_timeout=60000 \
			OCF_RESKEY_CRM_meta_interval=$interval "${parameters[@]/#/OCF_RESKEY_}" "${@/#/OCF_RESKEY_}"
		exec ip netns exec "$node" "$BUILD/agents/$agent" "${action/probe/monitor}" 2>&1 </dev/null
	) || rc=$?
	[[ $said == *ocf-exit-reason:* ]] && said=" ${said##*ocf-exit-reason:}" || said=
	echo "$rc${said%%$'\n'*}"
}

lan_must() {
	local result
	result=$(lan_run "$@")
	[[ $result == 0 ]] || check_is "a setup action succeeds (node, resource, action: $*)" "$result" 0
}

lan_tool() {
	QUORATE_RUNDIR=/run/$1/run net_at "$1" "$BUILD/libexec/quorate-ipvs" "${@:2}"
}

lan_get() {
	local host=$NET$1
	[[ $host != *:* ]] || host=[$host]
	net_at n9 timeout 3 wget -qO- "http://$host/" 2>/dev/null || echo none
}

lan_route() {
	ip -n n9 route replace "$NET$1" via "$NET${2#n}"
}

lan_sync() {
	net_at "$1" ipvsadm -ln --daemon |
		awk '{ sub(/.*=/, "", $5); printf "%s%s %d", (NR > 1 ? " " : ""), $1, $5 }'
}

lan_weights() {
	net_at "$1" ipvsadm -Sn | awk '$1 == "-a" { sub(/]?:80$/, "", $5); sub(/.*[.:]/, "", $5); print "n" $5 "=" $8 }' |
		sort | xargs
}
