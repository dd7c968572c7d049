# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# A test cluster for the lifetime of a script, with one resource, `vip`, whose outages a client
# measures. Set `lab_lib`, `build`, `programs`, `agent`, `v4` and `addresses`. silence.sh provides
# the client.

fail()
{
	printf '%s%s %s%s\n' "${colour[bad]:-}" "${glyph[cross]:-${0##*/}:}" "$*" "${colour[off]:-}" >&2
	exit 1
}

keep_evidence()
{
	local node

	lab status || true
	for node in n1 n2 n3; do
		mkdir -p "$build/log/$LAB/$node"
		cp -r "$lab_root/$LAB/$node/log/." "$build/log/$LAB/$node/" || true
	done
	printf 'The logs of the nodes are in %s.\n' "$build/log/$LAB"
}

# A pre-existing test cluster with this name is not ours.
our_lab()
{
	local pid=''

	{ read -r pid _ <"$lab_root/$LAB/owner"; } 2>/dev/null || true
	[[ $pid == "$$" ]]
}

# Always removes the test cluster. After a failure, its logs are kept.
finish()
{
	local rc=$?

	trap - EXIT
	stop_asking
	if our_lab; then
		((rc == 0 || rc > 128)) || keep_evidence >&2
		lab down
	fi
	exit "$rc"
}

need_everything()
{
	local name=${agent##*:}

	((EUID == 0)) || fail "this needs root"
	[[ -x $programs/ask && -x $programs/answer ]] ||
		fail "$programs/ask is not built: \"make lab-programs\" builds it"
	[[ $agent != ocf:quorate:* || -x ${LAB_AGENTS:-$build/agents}/$name ]] ||
		fail "${LAB_AGENTS:-$build/agents}/$name is not built: \"make\" builds it"
	[[ -x ${LAB_FENCES:-$build/fence}/fence_digitalocean ]] ||
		fail "${LAB_FENCES:-$build/fence}/fence_digitalocean is not built: \"make\" builds it"
}

open_lab()
{
	export LAB=$1 LAB_OWNER=$$ LAB_AGENTS=${LAB_AGENTS:-$build/agents}
	trap finish EXIT
	trap 'exit 130' INT
	trap 'exit 143' TERM
	lab up 3 >/dev/null || exit 1
	for node in n1 n2 n3; do
		serve_on "$node"
	done
}

# configure AGENT: uses pcs if it is installed, otherwise crm. Stores the command in `configured`.
configure()
{
	local parameters=("ip=${addresses[*]}") tool output

	if [[ $1 == *:IPaddr2 ]]; then
		parameters+=(cidr_netmask=24 nic=eth0)
	fi
	if command -v pcs >/dev/null; then
		tool=(pcs resource create vip "$1" "${parameters[@]}" op monitor interval=1s)
	else
		tool=(crm configure primitive vip "$1" params "${parameters[@]}" op monitor interval=1s)
	fi
	configured=${tool[*]/#ip=*/ip=\"${addresses[*]}\"}
	output=$(lab exec n1 -- "${tool[@]}" 2>&1) || fail "$configured"$'\n'"$output"
}

remove_resource()
{
	lab exec n1 -- cibadmin --delete --xml-text '<primitive id="vip"/>'
	lab wait idle
	lab wait stopped vip
}

# Keeps an address from moving back when its previous node returns.
prefer_staying()
{
	lab exec n1 -- crm_attribute --type rsc_defaults --name resource-stickiness --update 100 ||
		fail "cannot set resource-stickiness"
}

# All addresses are one resource: they are always on the same node.
active_node()
{
	REPLY=${holder[${addresses[0]}]}
}
