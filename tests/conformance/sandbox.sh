# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# A sandbox for an agent, with private mount, network, PID and UTS namespaces. The provider directory contains the
# built agents as if they were installed, next to the host's agents; /run and /var/log are empty. Changes do not reach
# the host, and are discarded when the test ends.
#
#	sandbox_enter "$@"     first command of a test, after sourcing check.sh: the rest runs
#	                       once for each built agent, whose name is in SANDBOX. If
#	                       `every_scene=yes` is set first, it runs once
#	                       for each of the agent's scenes, named in SCENE
#	sandbox_agents         the names of the built agents
#	is_first_scene         whether this is the agent's first scene
#
# OCF is the provider directory. HOME and WORK are private to the test.

OCF=/usr/lib/ocf/resource.d/quorate

sandbox_agents() {
	local file
	for file in "$BUILD"/agents/*; do
		[[ -f $file && -x $file ]] && printf '%s\n' "${file##*/}"
	done
}

# Prints the scenes listed in an agent's .conf file. Tests that need only one scene use the first.
sandbox_scenes() {
	local scenes=() table=$TOP/tests/conformance/$1.conf
	[[ ! -e $table ]] || read -r -a scenes < <(sed -n 's/^scenes=(\(.*\))$/\1/p' "$table")
	[[ -n ${every_scene:-} ]] || scenes=("${scenes[@]:0:1}")
	printf '%s\n' "${scenes[@]:-plain}"
}

is_first_scene() {
	[[ ${SCENE:-} == $(every_scene='' sandbox_scenes "$SANDBOX") ]]
}

# Installed files and persistent data remain visible, but writes to them are discarded with the sandbox.
sandbox_overlay() {
	[[ ${KERNEL_LAB:-} != machine ]] || return 0 # the virtual machine is discarded anyway
	mkdir -p "$WORK/over$1/up" "$WORK/over$1/work"
	mount -t overlay -o "lowerdir=$1,upperdir=$WORK/over$1/up,workdir=$WORK/over$1/work" overlay "$1"
}

# Places the agents, daemons and DTD at their installed paths.
sandbox_install() {
	local file
	sandbox_overlay /var/lib
	sandbox_overlay /usr/libexec
	sandbox_overlay /usr/lib/ocf
	rm -rf "$OCF"
	mkdir -p "$OCF" /usr/libexec/quorate
	for file in $(sandbox_agents); do
		install -m 755 "$BUILD/agents/$file" "$OCF/$file"
	done
	for file in "$BUILD"/libexec/*; do
		[[ ! -x $file ]] || install -m 755 "$file" /usr/libexec/quorate/
	done
	install -D -m 644 -t /usr/lib/ocf/lib/quorate "$TOP/ocf-metadata/resource-agent.dtd"
}

# Disables duplicate address detection, so that the flags of a scene's addresses do not change during the test.
sandbox_network() {
	mount -t sysfs sysfs /sys
	printf 0 >/proc/sys/net/ipv6/conf/default/accept_dad
	printf 0 >/proc/sys/net/ipv6/conf/default/router_solicitations
	ip link set lo up
}

sandbox_prepare() {
	WORK=$(mktemp -d)
	sandbox_install
	check_own_home "$WORK/home"
	sandbox_network
	cd "$WORK" || exit 1
	trap 'cd / && rm -rf --one-file-system "$WORK"' EXIT
}

# Adds the results from one agent's sandbox to the totals.
sandbox_count() {
	local line passed failed skipped
	line=$(tail -n 1 "$1")
	if [[ $line =~ ^([0-9]+)\ passed,\ ([0-9]+)\ failed,\ ([0-9]+)\ skipped$ ]]; then
		passed=${BASH_REMATCH[1]} failed=${BASH_REMATCH[2]} skipped=${BASH_REMATCH[3]}
		check_passed=$((check_passed + passed))
		check_failed=$((check_failed + failed))
		check_skipped=$((check_skipped + skipped))
	else
		check_not_ok "agent $2: the sandboxed test runs to completion and prints its summary"
	fi
}

# Labels a test's output with the scene, and drops its summary line.
sandbox_tell() {
	local name="$1: "
	[[ $1 != plain && -n ${every_scene:-} ]] || name=
	sed -u -E -e '/^[0-9]+ passed, [0-9]+ failed, /d' -e "s/^(ok|not ok|skip) /&$name/"
}

# Reruns the test in a new sandbox for each agent, then exits.
sandbox_each() {
	local agent scene log
	log=$(mktemp)
	for agent in $(sandbox_agents); do
		for scene in $(sandbox_scenes "$agent"); do
			SANDBOX=$agent SCENE=$scene unshare --mount --net --ipc --uts --pid --fork --kill-child \
				--mount-proc "$0" "$@" | tee "$log" | sandbox_tell "$scene"
			sandbox_count "$log" "$agent"
		done
	done
	rm -f "$log"
	[[ $((check_passed + check_failed + check_skipped)) != 0 ]] ||
		check_not_ok "there are agents in $BUILD/agents"
	check_done
}

sandbox_enter() {
	check_root
	[[ -n ${SANDBOX:-} ]] || sandbox_each "$@"
	set -e
	sandbox_prepare
	set +e
}
