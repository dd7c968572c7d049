# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# A cluster with one replicated directory: "web", a promotable clone of ocf:quorate:rsync. Source
# it, optionally set nodes and define prepare NODE, then call cluster_start. A process on the source
# writes increasing numbers to the files f0 to f199, so that the newer of two copies can be
# identified.

nodes=(n1 n2 n3)
work=$(mktemp -d)
export LAB=rsync-$((BASHPID % 100000)) LAB_OWNER=$$
# This path is on the node's persistent disk, so it survives a power-off.
tree=/var/lib/corosync/www
secret=/var/lib/corosync/secret
command=$BUILD/libexec/quorate-rsync

lab() {
	"$TOP/tests/lab/lab" "$@"
}

on() {
	local node=$1
	shift
	lab exec "$node" -- "$@"
}

# After a failure, the nodes' logs are saved next to the test's log.
cluster_end() {
	local node kept=$BUILD/log/cluster/${0##*/}
	if ((check_failed)); then
		for node in "${nodes[@]}"; do
			mkdir -p "$kept/$node"
			lab log "$node" >"$kept/$node/corosync.log" 2>&1
			lab log "$node" pacemaker/pacemaker.log >"$kept/$node/pacemaker.log" 2>&1
		done
		on "${nodes[-1]}" crm_mon -1Afr
	fi
	lab down >/dev/null 2>&1
	rm -rf "$work"
}

fails() {
	! "$@"
}

operation() {
	printf '<op id="web-%s-%s" name="%s" interval="%s" timeout="40s"%s/>' "$1" "$2" "$1" "$2" \
		"${3:+ role=\"$3\"}"
}

# resource PARAMETER=VALUE...
resource() {
	local pair
	printf '<clone id="web-clone"><meta_attributes id="web-meta"><nvpair id="web-promotable" name="promotable" value="true"/></meta_attributes>'
	printf '<primitive id="web" class="ocf" provider="quorate" type="rsync"><operations>'
	operation monitor 2s
	operation monitor 1s Promoted
	operation start 0
	operation stop 0
	operation promote 0
	operation demote 0
	printf '</operations><instance_attributes id="web-attributes">'
	for pair in "directory=$tree" "secrets_file=$secret" "$@"; do
		printf '<nvpair id="web-%s" name="%s" value="%s"/>' "${pair%%=*}" "${pair%%=*}" "${pair#*=}"
	done
	printf '</instance_attributes></primitive></clone>'
}

# cluster_start PARAMETER=VALUE...: n1 holds the initial content. If this fails, the test cannot
# continue.
cluster_start() {
	local node
	check "a cluster of ${#nodes[@]} nodes starts" lab up "${#nodes[@]}"
	for node in "${nodes[@]}"; do
		on "$node" sh -c "mkdir -p $tree; umask 077; echo quorate:secret >$secret"
		! declare -F prepare >/dev/null || prepare "$node"
	done
	on n1 sh -c "mkdir -p $tree/sub; for i in \$(seq 0 199); do echo 0 >$tree/f\$i; done; echo deep >$tree/sub/deep"
	for node in "${nodes[@]}"; do
		[[ -z ${LAB_FS:-} ]] || on "$node" sync -f "$tree"
	done
	check "the rsync resource is created" on n1 cibadmin --create --scope resources \
		--xml-text "$(resource "$@")"
	check "the only node with files in the replicated directory becomes the rsync source" eventually 120 promoted n1
	check "all rsync targets complete the initial sync" eventually 120 confirmed "${nodes[@]}"
	((check_failed == 0)) || {
		on n1 crm_mon -1
		check_done
	}
}

# complains TEXT: crm_mon shows TEXT for a failed or degraded instance, or in a standby's node
# attribute.
complains() {
	[[ $(on "${nodes[-1]}" crm_mon -1A) == *"$1"* ]]
}

promoted() {
	lab wait promoted web "$1" 0
}

# find_promoted EXCEPT: sets REPLY to the promoted node, which must not be EXCEPT.
find_promoted() {
	for REPLY in n1 n2 n3; do
		[[ $REPLY == "$1" ]] || ! promoted "$REPLY" 2>/dev/null || return 0
	done
	return 1
}

# picture NODE: lists every path in the node's directory with its content, except the agent's own
# files.
picture() {
	on "$1" sh -c "cd $tree && find . -path ./.quorate -prune -o -type f -print | sort | xargs md5sum"
}

# level NODE...: the directory is identical on these nodes.
level() {
	local first node
	first=$(picture "$1") || return
	shift
	for node in "$@"; do
		[[ $(picture "$node") == "$first" ]] || return
	done
	[[ -n $first ]]
}

# confirmed SOURCE TARGET...: the directories are identical, and the targets have recorded the source's last announcement.
# Files arrive before that, and a source makes at least one announcement, when it has scanned its directory.
confirmed() {
	level "$@" && on "$1" "$command" status --json | python3 -c '
import json, sys
nodes = {n["node"]: n for n in json.load(sys.stdin)["nodes"]}
states = {(nodes[n]["generation"], nodes[n]["sequence"], nodes[n]["pending"]) for n in sys.argv[1:]}
_, sequence, pending = states.pop()
sys.exit(bool(states or pending or not sequence))' "$@"
}

# numbers NODE FILE: writes "fN NUMBER" for each file in the directory, including saved conflicts.
numbers() {
	on "$1" sh -c "cd $tree && grep -H '' f[0-9]* | tr ':' ' '" | sort >"$2"
}

all_numbers() {
	on "$1" sh -c "cd $tree && find . -name 'f[0-9]*' -type f | xargs grep -H ''" |
		sed -E 's,.*/(f[0-9]+):,\1 ,' | sort >"$2"
}

writer_start() {
	on "$1" setsid -f bash -c "echo \$\$ >/run/writer.pid; i=0; exec 9>/dev/null
		while :; do i=\$((i + 1)); echo \$i >$tree/f\$((i % 200)); done" \
		</dev/null >/dev/null 2>&1
}

# disk_numbers NODE FILE: like numbers, for a node that is powered off.
disk_numbers() {
	(cd "/run/quorate-lab/$LAB/$1/disk/lib/corosync/www" && grep -H '' f[0-9]* | tr ':' ' ') |
		sort >"$2"
}

# writing NODE: the node has received numbers from the writing process.
writing() {
	[[ $(on "$1" cat "$tree/f199") -gt ${2:-0} ]]
}

# nothing_lost HAD... HAS: for each file, the highest number in HAS is at least that in every HAD.
nothing_lost() {
	awk -v last="${!#}" '
		FILENAME == last { if ($2 + 0 > has[$1] + 0) has[$1] = $2; next }
		{ if ($2 + 0 > had[$1] + 0) had[$1] = $2 }
		END { for (f in had) if (has[f] + 0 < had[f] + 0) {
			print f ": there was " had[f] ", there is " has[f]; bad = 1 } exit bad }' "$@"
}

status_of() {
	on "$1" "$command" status
}

# copy_of NODE: sets REPLY to "GENERATION WHOLE SEQUENCE" of the node's local copy.
copy_of() {
	REPLY=$(on "$1" "$command" status --json | python3 -c '
import json, sys
for n in json.load(sys.stdin)["nodes"]:
    if n["node"] == sys.argv[1]:
        print(n["generation"], int(n["whole"]), n["sequence"])' "$1")
}

# copy_before NODE: sets REPLY to the state of the node's copy when it became the source.
copy_before() {
	REPLY=$(lab log "$1" pacemaker/pacemaker.log |
		sed -n 's/.*promoted to source, .* copy was generation \([0-9]*\), sequence \([0-9]*\).*/\1 1 \2/p' |
		tail -n 1)
}

# newest COPY COPY...: the first copy is complete and at least as new as the others.
newest() {
	[[ $1 == *" 1 "* && $1 == "$(printf '%s\n' "$@" | sort -k 1,1n -k 2,2n -k 3,3n | tail -n 1)" ]] ||
		{ printf 'copy %s\n' "$@"; return 1; }
}

# failover_round SOURCE: powers SOURCE off during a burst of writes. Sets `new` to the promoted
# node.
failover_round() {
	local old=$1 node generation
	local -a left=()
	local -A copies=()
	for node in n1 n2 n3; do
		[[ $node == "$old" ]] || left+=("$node")
	done
	writer_start "$old"
	check "writes on the rsync source $old reach a target before the power failure" eventually 90 writing "${left[0]}" 400
	copy_of "$old"
	generation=${REPLY%% *}
	lab poweroff "$old"
	# No target can pull until the cluster detects the loss, so the surviving copies do not
	# change.
	sleep 0.5
	numbers "${left[0]}" "$work/had0"
	numbers "${left[1]}" "$work/had1"
	for node in "${left[@]}"; do
		copy_of "$node"
		copies[$node]=$REPLY
	done
	check "an rsync target is promoted after the source loses power" eventually 180 find_promoted "$old"
	find_promoted "$old"
	new=$REPLY
	# On a slow machine, a new source may be promoted before the nodes can be queried.
	for node in "${left[@]}"; do
		[[ ${copies[$node]%% *} != "$generation" ]] || continue
		unset "copies[$node]"
		[[ $node != "$new" ]] || { copy_before "$node" && copies[$node]=$REPLY; }
	done
	check "the new rsync source $new had the newest complete copy before the failover" newest "${copies[$new]}" "${copies[@]}"
	check "the surviving nodes are in sync after the failover" eventually 180 level "${left[@]}"
	for node in "${left[@]}"; do
		all_numbers "$node" "$work/has.$node"
	done
	cat "$work/has.${left[0]}" "$work/has.${left[1]}" >"$work/has"
	check "the failover loses no write that had reached a surviving node" nothing_lost "$work/had0" "$work/had1" "$work/has"
	disk_numbers "$old" "$work/had.old"
	check "the former source $old boots again" lab boot "$old"
	check "all nodes are in sync after the former source rejoins" eventually 180 level n1 n2 n3
	all_numbers "$old" "$work/kept"
	check "no data that existed only on the former rsync source $old is lost" nothing_lost "$work/had.old" "$work/kept"
}
