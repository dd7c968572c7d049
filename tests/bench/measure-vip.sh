# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Benchmarks vip against IPaddr2, keepalived and the lower bound, /bin/true. Each measurement prints
# one sample per line, KEY WHO VALUE, where WHO is peer, us or floor; vip.rows defines the keys.
# Every round measures all candidates, so that background load affects them equally.

name_vip() {
	echo vip
}

floor_vip() {
	echo /bin/true
}

packages_vip() {
	echo resource-agents keepalived pacemaker corosync
}

need_vip() {
	echo "$BUILD"/{agents/vip,tests/bench/hear} \
		/usr/{lib/ocf/resource.d/heartbeat/IPaddr2,sbin/keepalived}
}

inside_vip() {
	scene_set
	measure 'programs, processes, system calls' measure_counts
	measure 'monitor' measure_monitor
	measure 'start and stop' measure_cycle
	measure 'memory' measure_memory
	measure 'the first announcement' measure_first
	measure '200 addresses as one resource' measure_all
}

outside_vip() {
	[[ $lab_rounds == 0 ]] || measure 'planned moves in a cluster' measure_move
}

hear() {
	"$BUILD/tests/bench/hear" "$neighbour" eth0 "$@" 2>>"$WORK/complaints"
}

one4=("OCF_RESKEY_ip=$v4.10" OCF_RESKEY_cidr_netmask=24)
one6=("OCF_RESKEY_ip=$v6::10" OCF_RESKEY_cidr_netmask=64)
clustered=(OCF_RESKEY_CRM_meta_on_node=n1 OCF_RESKEY_CRM_meta_interval=1000)
fast=(OCF_RESKEY_run_arping=false OCF_RESKEY_arp_interval=20)

# at_least LEAST NUMBER: sets REPLY to the larger of the two.
at_least() {
	REPLY=$(($2 < $1 ? $1 : $2))
}

# line LABEL WHO ACTION PARAMETER=VALUE...: prints an input line for toll.
line() {
	local label=$1 words
	shift
	words "$@"
	printf '%s:%s' "$label" "$1"
	printf '\t%s' "${words[@]}"
	printf '\n'
}

# The floor and our agent alternate in order, because whichever runs after the peer has cold caches.
in_turn() {
	if (($1 % 2)); then
		turns=(us floor)
	else
		turns=(floor us)
	fi
}

# Converts the output of toll to samples. A failed command aborts the run.
samples() {
	awk '
	$5 { print "bench: " $1 " exited with " $5 > "/dev/stderr"; exit 1 }
	{ split($1, part, ":"); key = part[1]; who = part[2] }
	key == "start" { cpu[who] = $2; print "start.wall", who, $3; next }
	key == "left" { print "start.cpu", who, cpu[who] + $2; next }
	sub(/^memory-/, "", key) { print key ".rss", who, $4; next }
	{ print key ".cpu", who, $2; print key ".wall", who, $3 }'
}

count() {
	local who=$1 action=$2 words
	words "$@"
	env -i "${words[@]:0:${#words[@]}-2}" strace -f -qq -c -o "$WORK/counts" \
		"${words[@]: -2}" >/dev/null 2>>"$WORK/complaints" </dev/null ||
		die "$who $action failed under strace"
	count_calls "$action" "$who"
}

# count_calls KEY WHO: converts strace's summary to samples.
count_calls() {
	awk -v who="$2" -v action="$1" '
	NF < 5 || $4 !~ /^[0-9]+$/ { next }
	$NF == "total" { calls = $4; next }
	$NF ~ /^execve(at)?$/ { execs += $4 - (NF == 6 ? $5 : 0) }
	$NF ~ /^(v?fork|clone3?)$/ { forks += $4 - (NF == 6 ? $5 : 0) }
	END {
		print action ".exec", who, execs + 0
		print action ".fork", who, forks + 0
		print action ".call", who, calls
	}' "$WORK/counts"
}

measure_counts() {
	local who action
	for who in peer us floor; do
		for action in start stop; do
			count "$who" "$action" "${one4[@]}" "${fast[@]}"
		done
	done
}

# Measures monitor while the address is present. As under Pacemaker, it also checks the default route and the gateway.
measure_monitor() {
	local round who turns
	ip route add default via "$v4.2"
	act us start "${one4[@]}" "${fast[@]}" OCF_RESKEY_arp_count=1
	for ((round = 0; round < rounds * 40; round++)); do
		in_turn "$round"
		for who in peer "${turns[@]}"; do
			line monitor "$who" monitor "${one4[@]}" "${clustered[@]}"
		done
	done | toll | samples || return
	for who in us floor peer; do # ours first, while the kernel's evidence of the gateway is fresh
		count "$who" monitor "${one4[@]}" "${clustered[@]}"
	done
	act us stop "${one4[@]}"
	ip route del default
}

# Measures start, including its background announcements, and stop.
cycle() {
	line start "$1" start "${one4[@]}" "${fast[@]}"
	printf 'left:%s\n' "$1"
	line stop "$1" stop "${one4[@]}" "${fast[@]}"
}

measure_cycle() {
	local round who turns
	for ((round = 0; round < rounds * 2; round++)); do
		in_turn "$round"
		for who in peer "${turns[@]}"; do
			cycle "$who"
		done
	done | toll | samples
}

measure_memory() {
	local round who action
	for ((round = 0; round < rounds; round++)); do
		for who in peer us floor; do
			for action in start monitor stop; do
				line "memory-$action" "$who" "$action" "${one4[@]}" "${fast[@]}"
			done
		done
	done | toll -f | samples
}

# heard KEY WHO PARAMETER=VALUE...: the time from one start until the neighbor receives an
# announcement.
heard() {
	local key=$1 who=$2 words first
	shift 2
	words "$who" start "$@"
	read -r first _ < <(hear "${1#*=}" -- "${words[@]}") ||
		die "$key: no announcement received from $who: $(complaints)"
	printf '%s %s %s\n' "$key" "$who" "$first"
	act "$who" stop "$@"
}

measure_first() {
	local round
	for ((round = 0; round < rounds; round++)); do
		heard first4 peer "${one4[@]}"
		heard first4 us "${one4[@]}" OCF_RESKEY_run_arping=false
		heard first6nodad peer "${one6[@]}" OCF_RESKEY_nodad=true
		heard first6nodad us "${one6[@]}" OCF_RESKEY_nodad=true
		heard first4check peer "${one4[@]}" OCF_RESKEY_run_arping=true
		heard first4check us "${one4[@]}"
		heard first6 peer "${one6[@]}"
		heard first6 us "${one6[@]}"
	done
}

keepalived_configuration() {
	cat <<-end
		vrrp_instance bench {
		state MASTER
		interface eth0
		virtual_router_id 51
		priority 255
		advert_int 1
		virtual_ipaddress { $v4.250/24 }
		virtual_ipaddress_excluded {
		$(printf '%s/24\n' "${all[@]}")
		}
		}
	end
}

# spread WHO WORD...: the times at which the first and the last address are announced.
spread() {
	local who=$1 first last
	shift
	read -r first last _ < <(hear "${all[@]}" "$@") ||
		die "200 addresses: no announcement received from $who: $(complaints)"
	printf 'all.%s '"$who"' %s\n' first "$first" last "$last" spread $((last - first))
}

measure_all() {
	local round all=() words
	for ((round = 0; round < 200; round++)); do
		all+=("$v4.$((10 + round))")
	done
	keepalived_configuration >"$WORK/keepalived.conf"
	for ((round = 0; round < rounds; round++)); do
		spread peer -k -- PATH=/usr/sbin:/usr/bin:/sbin:/bin /usr/sbin/keepalived -n -G -P \
			-f "$WORK/keepalived.conf" -p "$WORK/keepalived.pid" -r "$WORK/vrrp.pid"
		words us start OCF_RESKEY_ip="${all[*]}" OCF_RESKEY_cidr_netmask=24 \
			OCF_RESKEY_run_arping=false
		spread us -- "${words[@]}"
		act us stop OCF_RESKEY_ip="${all[*]}"
	done
}

# Runs outside the benchmark namespaces, in a cluster. The part "failover" measures the loss of a node.
measure_move() {
	local agent ms
	LAB=bench "$TOP/tests/lab/demo" --silence-only ocf:heartbeat:IPaddr2,ocf:quorate:vip "$lab_rounds" move |
		while read -r agent ms; do
			case $agent in
			*IPaddr2) echo "move peer $((ms * 1000))" ;;
			*vip) echo "move us $((ms * 1000))" ;;
			*) printf '%s %s\n' "$agent" "$ms" >&2 ;;
			esac
		done
}
