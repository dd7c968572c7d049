# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Runs a recipe that needs IPVS in the kernel tests' virtual machine. The configuration that its
# script creates runs on two nodes with Corosync, Pacemaker and fencing, between a client and the
# web servers. Source it, then:
#
#	recipe_nodes, recipe_needs	nodes to use instead of n1 and n2, and additional files for the machine
#	recipe_machine NAME "$@"	enters the machine; `recipe` is the recipe's directory there
#	resources, addresses		override the recipe's script, and the name of its address resource
#	host_settings PID		applies the network settings that a node's own files would
#	recipe_runs			creates the network and the cluster from the recipe's settings (source them first);
#					`active` is the node with the addresses, `standby` the other one
#	answers PATTERN [PORT]		the client reaches a matching server through that port of the address
#	serves NODE			the director and its addresses are on that node, and a client is served
#	directors_table NODE		prints the node's table from ipvsadm -Sn
#	web_off NAME / web_on NAME	the web server web21 is the one whose address ends with 21
#	recipe_done			prints diagnostics after a failure, then the summary

. "$(dirname "${BASH_SOURCE[0]}")/../check.sh"
. "$(dirname "${BASH_SOURCE[0]}")/kernel.sh"
. "$(dirname "${BASH_SOURCE[0]}")/ipvs-scene.sh"

addresses=addresses
recipe_nodes=(n1 n2)
recipe_needs=()

# Creates the resources. A test may override this function.
resources() {
	bash "$work/recipe/crm.sh"
}

host_settings() { :; }

# The configuration is generated outside the virtual machine, which has no Python.
make_cib() {
	work=$(mktemp -d)
	trap 'rm -rf "$work"' EXIT
	# shellcheck source-path=SCRIPTDIR source=../cluster/recipe-file.sh
	. "$TOP/tests/cluster/recipe-file.sh"
	cp -r "$recipe" "$work/recipe"
	echo "power=(fence_machine pcmk_host_list=$(IFS=,; echo "${recipe_nodes[*]}"))" >>"$work/recipe/settings"
	mkdir "$work/fence"
	cp "$TOP/tests/kernel/fence_machine" "$work/fence/"
	installed && mount -t overlay -o "ro,lowerdir=$work/fence:/usr/sbin" machine /usr/sbin || exit
	cibadmin --empty >"$CIB_file"
	resources && cp "$CIB_file" "$cib"
}

recipe_machine() {
	recipe=${RECIPES:-$TOP/docs/recipes}/$1 cib=$BUILD/tests/kernel/${0##*/}.xml
	if [[ ${2:-} == cib ]]; then
		make_cib
		exit
	elif [[ -z ${KERNEL_LAB:-} ]]; then
		check_root
		unshare --mount "$0" cib || exit
	fi
	scene_needs
	scene_loads libexpat.so.1
	kernel_needs tests/lab tests/kernel/{fence_machine,recipe-machine.sh} "$recipe" "$cib" \
		/usr/lib/pacemaker/pacemaker-* /usr/share/pacemaker \
		/usr/sbin/{corosync,corosync-quorumtool,corosync-cmapctl,pacemakerd,cibadmin,crm_attribute,crm_mon,crm_node} \
		/usr/sbin/{crm_resource,crm_simulate,crmadmin,stonith_admin,attrd_updater,bridge} \
		/usr/bin/{env,install,sleep,mount,umount,nsenter,unshare,realpath,stat,setsid,flock,mawk} \
		"$BUILD/agents/vip" "$BUILD/libexec/quorate" "$BUILD/tests/lab/quorate" "${recipe_needs[@]}"
	# RECIPES may come with the programs of a release that predates this daemon.
	[[ -n ${RECIPES:-} && ! -e $BUILD/libexec/quorate-readyd ]] || kernel_needs "$BUILD/libexec/quorate-readyd"
	KERNEL=machine kernel_enter "$0"
	prepare
}

lab() {
	"$TOP/tests/lab/lab" "$@"
}

prepare() {
	echo 'hacluster:x:189:189::/var/lib/pacemaker:/bin/sh' >>/etc/passwd
	ln -sf mawk /usr/bin/awk
	mkdir -p /etc/corosync /etc/quorate /var/lib/{corosync,pacemaker} /var/log /usr/lib/ocf/resource.d/quorate /tmp/power
	touch /etc/hosts
	[[ -e /dev/fd ]] || ln -s /proc/self/fd /dev/fd
	install tests/kernel/fence_machine /usr/sbin/
	# knet uses 100 MB of memory per node.
	sed -i 's/knet/udpu/' tests/lab/corosync.conf.in
	((${#recipe_nodes[@]} != 2)) || sed -i 's/provider: .*/&\n\ttwo_node: 1/' tests/lab/corosync.conf.in
}

# cable NAME NAMESPACE: connects eth1 in NAMESPACE to the servers' network.
cable() {
	ip link add "$1" type veth peer name eth1 netns "$2"
	ip link set "$1" master inner up
}

web() {
	local name=web${1##*.} port
	ip netns add "$name"
	cable "$name" "$name"
	printf '%s\n' 'link set lo up' "addr add $1/24 dev eth1" 'link set eth1 up' "route add default via ${gateway%/*}" |
		ip -n "$name" -batch -
	mkdir -p "/run/web/$name"
	echo "$name" >"/run/web/$name/index.html"
	web_on "$name"
}

web_on() {
	local port
	for port in 80 443; do
		net_at "$1" busybox httpd -p "$port" -h "/run/web/$1"
	done
}

web_off() {
	ip netns pids "$1" | xargs -r kill -9
}

# Connects a director to the servers' network, which an ordinary test node lacks.
director() {
	local node=$1 home=/run/quorate-lab/lab/$1 pid
	until read -r pid _ 2>/dev/null <"$home/init.pid"; do
		sleep 0.1
	done
	cp -r /etc/quorate/. "$home/disk/etc/quorate/" # each node has a private /etc/quorate
	cable "$node-inner" "$pid"
	nsenter -t "$pid" -n ip addr add "${gateway%.*}.1${node#n}/24" dev eth1
	nsenter -t "$pid" -n ip link set eth1 up
	host_settings "$pid"
}

# A node takes ten seconds to boot. One that rejoined before the other had begun to take over could be promoted again.
power_switch() {
	local request node
	mkfifo /tmp/never # to wait without starting a process, which is slow to emulate
	while ! read -r -t 0.3 <>/tmp/never; do
		for request in /tmp/power/*; do
			node=${request##*/}
			case $node in
			*.off) lab poweroff "${node%.off}" ;;
			*.on) LAB_FIRMWARE=10 lab boot "${node%.on}" nowait && director "${node%.on}" ;;
			*) continue ;;
			esac
			rm "$request"
		done
	done
} >/dev/null 2>&1

answers() {
	# shellcheck disable=SC2053
	[[ $(net_ask 1 "${address%/*}/${2:-80}") == $1 ]]
}

directors_table() {
	lab exec "$1" -- ipvsadm -Sn
}

serves() {
	lab wait promoted balancer "$1" 1 && lab wait resource "$addresses" "$1" 1 && answers "web2[12]"
} 2>/dev/null

located() {
	[[ $(lab exec n1 -- crm_resource --resource "$addresses" --locate --quiet) ]]
} 2>/dev/null

recipe_runs() {
	local server client
	ip link add inner type bridge
	ip link set inner up
	# shellcheck disable=SC2154 # of the settings
	for server in ${servers//,/} ${sorry:-}; do
		web "${server%=*}"
	done
	power_switch &
	director n1 &
	director n2 &
	cp "$cib" tests/lab/cib.xml
	check "a cluster of two nodes starts" lab up 2
	read -r client _ </run/quorate-lab/lab/client.pid
	ip netns attach client "$client"
	check "the recipe's virtual IPs are running" until_true 200 located
	active=$(lab exec n1 -- crm_resource --resource "$addresses" --locate --quiet)
	standby=n1
	[[ $active != n1 ]] || standby=n2
	check "the active node serves a client" until_true 60 serves "$active"
}

recipe_done() {
	local node
	if ((check_failed)); then
		lab status
		lab exec "$standby" -- crm_mon -1rA
		for node in "${recipe_nodes[@]}"; do
			lab log "$node" | grep -v pacemaker-based |
				grep -E 'exit-reason|error:|pacemaker-fenced.*notice:|(ipvs|vip)\(' | tail -n 60 | cut -c 1-250
		done
	fi
	check_done
}
