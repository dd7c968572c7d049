# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The module `outside`: a name server, an IPv6 router and the cloud's API, and their faults. It suits every recipe; list
# it first. A fault refuses or hangs, hits one node or all, and may coincide with another event.
#
# A module declares which of its clients depend on a service, as patterns of their names:
#
#	outside_users[SERVICE]		they need it for each request
#	outside_start_users[SERVICE]	they need it when their server starts
#	outside_detection[SERVICE]	seconds after which the status must account for the fault
#	outside_companions		events that may happen during a fault

declare -A outside_users=() outside_start_users=() outside_detection=()
outside_companions=(loses_power)
readonly remote_client=2001:db8:ffff::100 # the nodes reach it through the router

outside_choose()
{
	events+=(loses_the_name_server loses_the_router loses_the_cloud_api)
}

# server_start COMMAND...: unlike a client, a server runs until the test ends. It must exit once $work is removed.
server_start()
{
	"$@" </dev/null &>>"$work/servers.log" {report}>&- &
	disown
}

has_default_route()
{
	[[ $(on "$1" ip -6 route show default) ]]
}

outside_prepare()
{
	local one

	mkdir "$work/faults" || return
	lab client -- ip -batch - <<-END || return
		addr add 192.0.2.53/24 dev eth0
		addr add fe80::1/64 dev eth0 nodad
		addr add $remote_client/128 dev lo
	END
	# Otherwise its neighbor advertisements deny that it is a router, and each one makes a node delete its default route.
	lab client -- sh -c 'echo 1 >/proc/sys/net/ipv6/conf/eth0/forwarding' || return
	server_start lab client -- python3 "$site_lib/outside.py" network "$work/faults" "${#nodes[@]}"
	for one in "${nodes[@]}"; do
		on "$one" sh -c 'rm -f /etc/resolv.conf && echo nameserver 192.0.2.53 >/etc/resolv.conf' &&
			until_true 30 has_default_route "$one" && until_true 30 on "$one" getent hosts app.example || return
	done
}

# cloud_api_fault refuse|hang|ok NODE: a firewall rejects the node's requests, or they are sent to a dead next hop.
cloud_api_fault()
{
	case $1 in
	refuse) on "$2" ip route add prohibit 192.0.2.254 ;;
	hang) on "$2" ip neigh replace 192.0.2.254 lladdr 02:00:00:00:00:01 dev eth0 ;;
	ok) on "$2" sh -c 'ip route flush type prohibit; ip neigh flush to 192.0.2.254 nud all' || : ;;
	esac
}

# cloud_token_fault refuse|hang|ok NODE: the API rejects the node's token in both modes.
cloud_token_fault()
{
	if [[ $1 == ok ]]; then
		until_true 120 on "$2" sh -c 'cd /etc/quorate && cp cloud.token.valid cloud.token && sync -f .'
	else
		on "$2" sh -c 'cd /etc/quorate && cp cloud.token cloud.token.valid && sync -f . && echo expired >cloud.token'
	fi
}

# outside_fault SERVICE refuse|hang|ok NODE...
outside_fault()
{
	local one

	if [[ $1 == cloud && $(($# - 2)) == "${#nodes[@]}" ]]; then
		case $2 in
		refuse) lab cloud fault server-error 503 ;;
		hang) lab cloud fault hang ;;
		ok) lab cloud fault clear ;;
		esac
		return
	fi
	for one in "${@:3}"; do
		case $1 in
		cloud) cloud_api_fault "$2" "$one" ;;
		token) cloud_token_fault "$2" "$one" ;;
		*) echo "$2" >"$work/faults/$1.$one" ;;
		esac || return
	done
}

# affects_users LIST: LIST contains patterns, which must not be expanded as file names.
affects_users()
{
	local patterns

	read -r -a patterns <<<"$1"
	affects "${patterns[@]}"
}

# outside_fails SERVICE LONG [COMPANION...]: LONG is a duration in seconds that outlasts the timeouts which concern the
# service. A fault of all nodes permits no failover, because no node can do better.
outside_fails()
{
	local service=$1 mode seconds companion hit=("$node") timer until status=0

	vary mode refuse hang && mode=$REPLY
	vary seconds "$pause" $((pause + 20)) $((pause + 20)) $((pause + $2)) && seconds=$REPLY
	vary scope one all all
	[[ $REPLY == one ]] || { hit=("${nodes[@]}") && allow_failovers 0; }
	vary companion "${@:3}" '' "${@:3}" && companion=$REPLY
	vary with-companion yes no
	[[ $REPLY == yes ]] || companion=
	echo "$service: $mode for ${hit[*]} during $seconds s${companion:+, while $node $companion}"

	affects_users "${outside_users[$service]:-}"
	[[ -n $companion ]] || ((failovers > 0)) || moves_nothing
	outside_fault "$service" "$mode" "${hit[@]}" || return
	until=$(($(now) + seconds * 1000))
	{ sleep "$seconds" && outside_fault "$service" ok "${hit[@]}"; } &
	timer=$!
	if [[ -n $companion ]]; then
		allow_failovers $((failovers + ${usual_failovers:-1}))
		affects_users "${outside_start_users[$service]:-}"
		"$companion" || status=$?
		[[ -n $ended ]] || fault_ends
	elif ((seconds > ${outside_detection[$service]:-seconds})); then
		fault_lasts "${outside_detection[$service]}"
	fi
	wait "$timer" || status=$?
	((${ended:-0} > until)) || ended=$until
	return "$status"
}

loses_the_name_server()
{
	outside_fails dns 45 "${outside_companions[@]}"
}

loses_the_router()
{
	outside_fails router 45 "${outside_companions[@]}"
}

# No node can be fenced meanwhile, so no other event coincides. floatip tolerates an outage for five minutes.
loses_the_cloud_api()
{
	outside_fails cloud "${cloud_api_long_seconds:-70}"
}

has_an_expired_cloud_token()
{
	outside_fails token "${cloud_api_long_seconds:-70}"
}
