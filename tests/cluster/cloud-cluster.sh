# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# A three-node cluster in an emulated cloud. Fencing and moves of the floating address use only the
# cloud API. Source this file first; it sources vip-cluster.sh:
#
#	. "$(dirname "$0")/cloud-cluster.sh"
#	cloud_up                     the cluster, the cloud, the stonith device "power", and "web-ip"
#	break_node FAULT NODE        poweroff, cut, corosync or pacemaker (both frozen)
#	fault_round FAULT            fails the node that holds the address, and waits until another holds
#	                             it and the failed node is back; `phases` lists the phase durations
#
# The client reaches the address on the node that its route points to, provided that the address is
# also configured on that node.

# shellcheck source-path=SCRIPTDIR source=vip-cluster.sh
. "$(dirname "${BASH_SOURCE[0]}")/vip-cluster.sh"

floating=203.0.113.7
addresses=("$floating")
login=(token_file=/etc/quorate/cloud.token ca_file=/etc/quorate/cloud.pem
	api_url=https://192.0.2.254/digitalocean)
faults=(poweroff cut corosync pacemaker)
holders_seen=0 # the most nodes that had the address at the same moment
phases=()      # of the last round, in ms: detection, fencing, assignment, answer

events()
{
	cat "/run/quorate-lab/$LAB/cloud/events.log"
}

configure_cloud()
{
	at pcs stonith create power fence_digitalocean "${login[@]}" pcmk_host_list="n1 n2 n3" &&
		at pcs property set stonith-enabled=true &&
		at pcs resource create web-ip ocf:quorate:floatip provider=digitalocean ip="$floating" \
			interface=eth0 "${login[@]}" op monitor interval=1s
}

cloud_up()
{
	export LAB_FENCES=$BUILD/fence
	cluster_up
	check "the emulated cloud API starts for the test cluster" lab cloud serve digitalocean
	check "the fence device and the floating IP resource are created" configure_cloud
	check "the cluster settles after the floating IP resource is created" rest
	begin_asking
	check "the floating IP answers the client" listen_for 20 all_answered
	check "only the node that the cloud reports as owner has the floating IP" one_owner
}

# The cloud and the interfaces agree on the owner. Sets `active` to that node.
one_owner()
{
	active=$(lab cloud owner "$floating")
	is_at "$floating" "$active:eth0"
}

# Polls all nodes together. It runs continuously, so it must be cheap.
watch_holders()
{
	local node pid count=0

	for node in n1 n2 n3; do
		{ read -r pid _ <"/run/quorate-lab/$LAB/$node/init.pid"; } 2>/dev/null || continue
		[[ -z $(nsenter -t "$pid" -n ip -o addr show to "$floating" 2>/dev/null) ]] ||
			count=$((count + 1))
	done
	((count <= holders_seen)) || holders_seen=$count
}

# Checks the cloud's event log: an address may be reassigned only after its previous holder was
# powered off or released it. Prints the lines that violate this.
double_holders()
{
	events | awk -v ip="$floating" '
	$3 == "end" && $4 == "done" && $5 == "off" && $6 == holder { holder = "" }
	$3 == "end" && $4 == "done" && $5 == "unassign" && $6 == ip { holder = "" }
	$3 == "begin" && $5 == "assign" && $6 == ip && holder != "" && holder != $7 { print }
	$3 == "end" && $4 == "done" && $5 == "assign" && $6 == ip { holder = $7 }'
}

break_node()
{
	case $1 in
	poweroff) lab poweroff "$2" ;;
	cut) lab cut "$2" ;;
	corosync | pacemaker) lab freeze "$2" "$1" ;;
	esac
}

another_answers()
{
	watch_holders
	answered_without "$1"
}

# event_ms WHEN VERB THING [FROM]: the time of the first such event after FROM, in ms since
# midnight.
event_ms()
{
	events | awk -v when="$1" -v verb="$2" -v thing="$3" -v from="${4:-0}" '
	{
		split($1, t, /[:.]/)
		ms = ((t[1] * 60 + t[2]) * 60 + t[3]) * 1000 + t[4]
	}
	$3 == when && $5 == verb && $6 == thing && ms >= from { print ms; exit }'
}

# Converts ms since 1970 to ms since midnight, the unit of the event log.
of_today()
{
	REPLY=$((10#$(date -d "@$(($1 / 1000))" +%H) * 3600000 + 10#$(date -d "@$(($1 / 1000))" +%M) * 60000 +
		10#$(date -d "@$(($1 / 1000))" +%S) * 1000 + $1 % 1000))
}

last_answer()
{
	local address moment node

	read -r address moment node <<<"${history##*$'\n'}"
	of_today "$moment"
}

# measure_phases NODE SINCE: times the failover phases after NODE failed at SINCE (ms since
# midnight).
measure_phases()
{
	local off done_off assign done_assign answer

	off=$(event_ms begin off "$1" "$2")
	done_off=$(event_ms end off "$1" "$2")
	assign=$(event_ms begin assign "$floating" "$done_off")
	done_assign=$(event_ms end assign "$floating" "$assign")
	last_answer
	answer=$REPLY
	phases=($((off - $2)) $((done_off - off)) $((done_assign - done_off)) $((answer - done_assign)))
}

is_back()
{
	lab wait online "$1" 90 && serve_on "$1" && rest
}

print_phases()
{
	printf '%s: detection %s, fencing %s, assignment %s, answer %s ms; silent for %s ms\n' "$1" \
		"${phases[@]}" "${gap[$floating]}"
}

# Other nodes cannot detect a hung Pacemaker: membership is unchanged and the service keeps running.
# The administrator or a watchdog must request fencing.
ask_for_fencing()
{
	check "the floating IP still answers while Pacemaker hangs on its node" fails listen 3 nobody_answers
	now_ms
	of_today "$REPLY"
	since=$REPLY
	check "node $1 is fenced by stonith_admin --reboot while its Pacemaker hangs" at stonith_admin --reboot "$1" --timeout 40
}

nobody_answers()
{
	watch_holders
	[[ ${holder[$floating]} == - ]]
}

fault_round()
{
	local fault=$1 broken=$active since

	other_than "$broken"
	seat=$REPLY
	forget_gaps
	now_ms
	of_today "$REPLY"
	since=$REPLY
	check "fault $fault is injected on node $broken, which has the floating IP" break_node "$fault" "$broken"
	[[ $fault != pacemaker ]] || ask_for_fencing "$broken"
	check "fault $fault: the floating IP fails over to another node" listen_for 90 another_answers "$broken"
	measure_phases "$broken" "$since"
	check "fault $fault: the failed node $broken rejoins the cluster" listen_while 100 is_back "$broken"
	check "fault $fault: exactly one node has the floating IP after the failed node rejoins" one_owner
}
