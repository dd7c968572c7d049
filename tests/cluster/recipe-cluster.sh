# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# A cluster built by a recipe of docs/recipes. Source it, then:
#
#	recipe_up NAME NODES [TOOL]   starts a test cluster, fenced by an emulated cloud; TOOL is crm or pcs
#	cluster_up NODES [TOOL]       the same without a recipe
#	edit NAME VALUE               changes one of the recipe's settings, which must exist
#	need WHAT CMD...              like check, but a failure ends the test
#	node_script_runs              runs the recipe's node.sh on all nodes in parallel
#	recipe_runs                   runs the script as printed; the cluster must become idle and healthy
#	by_hand NODE TEXT             runs the page's one command block that contains TEXT and is for TOOL or
#	                              for both
#	stop_jobs PID...              ends background jobs and their descendants
#	recipe_done                   prints the summary
#
# The kernel's IPVS table is simulated; see ipvs-table.sh.

# shellcheck source-path=SCRIPTDIR source=../check.sh
. "${BASH_SOURCE[0]%/*}/../check.sh"
# shellcheck source-path=SCRIPTDIR source=ipvs-table.sh
. "${BASH_SOURCE[0]%/*}/ipvs-table.sh"

nodes=()
tool=
recipe=
work=
hands= # shell functions that replace interactive steps
cloud_provider=digitalocean
expected_rule= # a rule of quorate check that the test's own settings violate
cloud_options=() # more arguments of "lab cloud serve"

lab()
{
	"$TOP/tests/lab/lab" "$@"
}

on()
{
	local node=$1

	shift
	lab exec "$node" -- "$@"
}

recipe_end()
{
	local node kept=$BUILD/log/cluster/${0##*/}

	trap - EXIT
	if ((check_failed)); then
		mkdir -p "$kept"
		for node in "${nodes[@]}"; do
			lab log "$node" >"$kept/$node.log" 2>&1
		done
		check_keep_server_logs
		on "${nodes[-1]}" crm_mon -1Afr
	fi
	lab down >/dev/null 2>&1
	rm -rf --one-file-system "$work" "$check_output"
}

recipe_done()
{
	recipe_end
	check_done
}

# The two-node settings that `pcs cluster setup` and `crm cluster init` write.
two_nodes()
{
	local node

	for node in "${nodes[@]}"; do
		on "$node" sed -i 's/^quorum {/&\n\ttwo_node: 1/' /etc/corosync/corosync.conf || return
	done
	on n1 corosync-cfgtool -R
}

# A test may replace single links later. One that runs other programs than this checkout's redefines this.
install_programs()
{
	mkdir "$work/agents" && ln -s "$BUILD/libexec" "$work/" && ln -s "$BUILD"/agents/* "$work/agents/" &&
		export LAB_AGENTS=$work/agents
}

cluster_up()
{
	check_root
	tool=${2:-crm}
	mapfile -t nodes < <(seq -f n%g "$1")
	export LAB=recipe-$((BASHPID % 100000)) LAB_OWNER=$$
	work=$(mktemp -d)
	trap recipe_end EXIT
	trap 'exit 1' INT TERM
	chmod 711 "$work"
	need "the agents are prepared for the test cluster's nodes" install_programs
	need "the simulation of the IPVS table is built" simulate_ipvs
	need "a cluster of $1 nodes starts" lab --root copy up "$1"
	[[ $1 != 2 ]] || need "Corosync is configured with two_node" two_nodes
	need "the emulated cloud for fencing starts" lab cloud serve "$cloud_provider" "${cloud_options[@]}"
}

# The emulated cloud's fence agent, for the recipe's settings.
power()
{
	local node map=

	for node in "${nodes[@]}"; do
		map+="$node:$node;"
	done
	edit power "(fence_digitalocean token_file=/etc/quorate/cloud.token ca_file=/etc/quorate/cloud.pem \
api_url=https://192.0.2.254/digitalocean pcmk_host_map=\"${map%;}\")"
}

# Replaces that with the emulated BMCs of a pair, for cloud_provider=redfish.
use_bmcs()
{
	edit power "(fence_quorate_redfish port_as_ip=1 username=admin \
password_file=/etc/quorate/bmc.secret ca_file=/etc/quorate/cloud.pem pcmk_host_map=\"n1:192.0.2.101;n2:192.0.2.102\")"
}

recipe_up()
{
	cluster_up "$2" "${@:3}"
	recipe=$work/$1
	cp -r "${RECIPES:-$TOP/docs/recipes}/$1" "$recipe"
	! grep -q ^power= "$recipe/settings" || need "the recipe's fence device settings are filled in" power
}

# A setting continues on lines that start with a tab.
edit()
{
	grep -q "^$1=" "$recipe/settings" &&
		sed -i -e "/^$1=/,/^\$/ { /^\t/d }" -e "s|^$1=.*|$1=$2|" "$recipe/settings"
}

rest()
{
	lab wait idle 180
}

# findings [NODE]: prints the problems found in the cluster, except those about the clock, which is not synchronized
# here, and the host's kernel.
findings()
{
	allow_status 1 on "${1:-n1}" quorate check --json |
		jq -nr --arg expected "$expected_rule" 'input.findings[] | select(.rule != $expected) |
			select(.rule | test("^clock|^module-missing$") | not) | .rule + ": " + .text' 2>&1
}

failed_operations()
{
	on n1 crm_mon -1 | sed -n '/^Failed /,$p'
}

# A prerequisite: if it fails, the test cannot continue.
need()
{
	check "$@"
	((check_failed == 0)) || recipe_done
}

node_script_runs()
{
	local node jobs=() job

	for node in "${nodes[@]}"; do
		on "$node" env -u TMPDIR bash "$recipe/node.sh" &
		jobs+=("$!")
	done
	for job in "${jobs[@]}"; do
		wait "$job" || return
	done
}

recipe_runs()
{
	need "the recipe's $tool.sh succeeds" on n1 bash "$recipe/$tool.sh"
	check "the cluster settles after the recipe has run" rest
	check_empty "quorate check finds no problem after the recipe has run" findings
	check_empty "no operation has failed after the recipe has run" failed_operations
	((check_failed == 0)) || recipe_done
}

by_hand()
{
	local number where scene its rest found=()

	mkdir -p "$work/blocks"
	while IFS='|' read -r number where scene its rest; do
		[[ $its != "$tool" && $its != any ]] || ! grep -qF -- "$2" "$work/blocks/$number" || found+=("$number")
	done < <(cd "$TOP" && python3 tests/cluster/examples.py blocks "$work/blocks" "${RECIPES:-docs/recipes}/${recipe##*/}/README.md")
	check_is "the recipe's README has exactly one command block with \"$2\"" "${#found[@]}" 1
	check "$1: the documented block with '$2' succeeds" on "$1" bash -ec "$hands"$'\n'"$(<"$work/blocks/${found[0]}")"
}

# Skips jobs that have ended, because another process may have their PID by now.
stop_jobs()
{
	local pid pids=() i

	for pid in $(jobs -rp); do
		[[ " $* " != *" $pid "* ]] || pids+=("$pid")
	done
	((${#pids[@]})) || return 0
	for ((i = 0; i < ${#pids[@]}; i++)); do
		mapfile -t -O "${#pids[@]}" pids < <(ps -o pid:1= --ppid "${pids[i]}")
	done
	kill "${pids[@]}" 2>/dev/null
	wait "${pids[@]}" 2>/dev/null
}

# gets URL TEXT: a client receives TEXT from URL.
gets()
{
	[[ $(lab client -- curl -sS --max-time 2 "$1") == "$2" ]]
}
