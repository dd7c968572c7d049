# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The state of a test cluster, under /run/quorate-lab/NAME:
#   settings           shell assignments: count, networks, filesystem, token, agents, fences; for systemd nodes, image,
#                      blank and packages
#   NODE/system        the same for a node that runs from another system's root: system, tree, agents, fences
#   owner              the process that owns the cluster, or "-" for none
#   switch.pid client.pid backend.pid neighbor.pid cloud-host.pid NODE/init.pid
#   cloud.pid cloud    the emulated cloud and its state
#   NODE/log NODE/disk the node's persistent storage; both survive a power-off
#   NODE/disk.img      with LAB_FS, the device of NODE/disk
# A process is recorded as "PID START", where START is field 22 of /proc/PID/stat, so that a reused
# PID is never mistaken for the recorded process.

# shellcheck source-path=SCRIPTDIR source=../wait.sh
source "${BASH_SOURCE[0]%/*}/../wait.sh"

lab_root=/run/quorate-lab
mounts_done=/run/lab-mounts-done # exists on a node once it no longer sees the host's /proc, /etc and /run

fail()
{
	printf 'lab: %s\n' "$*" >&2
	exit 1
}

# process_start PID: REPLY is its start time; fails when there is no such process, or only a zombie.
process_start()
{
	local line fields

	{ read -r line <"/proc/$1/stat"; } 2>/dev/null || return 1
	# The command name may contain spaces and parentheses, so read after the last parenthesis.
	read -r -a fields <<<"${line##*) }"
	[[ ${fields[0]} != [ZX] ]] || return 1
	REPLY=${fields[19]}
}

# record_process FILE PID: writes the record atomically.
record_process()
{
	process_start "$2" || return 1
	printf '%s %s\n' "$2" "$REPLY" >"$1.new" && mv "$1.new" "$1"
}

# recorded_process FILE: sets REPLY to the PID if the recorded process is still running.
recorded_process()
{
	local pid start

	{ read -r pid start <"$1"; } 2>/dev/null || return 1
	[[ $pid =~ ^[0-9]+$ ]] || return 1
	process_start "$pid" && [[ $REPLY == "$start" ]] || return 1
	REPLY=$pid
}

# kill_recorded FILE: sends SIGKILL and waits for the process to exit. Succeeds if it has already
# exited.
kill_recorded()
{
	local pid

	recorded_process "$1" || return 0
	pid=$REPLY
	kill -KILL "$pid" 2>/dev/null || true
	until_true 10 not recorded_process "$1" || fail "process $pid does not die"
}

not()
{
	! "$@"
}

now_ms()
{
	REPLY=$((${EPOCHREALTIME/[.,]/} / 1000))
}

# drop_inherited_files: a process that outlives us must not hold a pipe or a lock of our caller.
drop_inherited_files()
{
	local path fd

	for path in /proc/self/fd/*; do
		fd=${path##*/}
		((fd <= 2 || fd == 255)) || eval "exec $fd>&-"
	done
}

lab_exists()
{
	[[ -d $lab_dir ]]
}

load_lab()
{
	lab_exists || fail "no lab \"$lab_name\" here: start one with \"lab up\", see \"lab list\""
	[[ -r $lab_dir/settings ]] || fail "lab \"$lab_name\" was never completed: \"lab clean\" removes it"
	# shellcheck source=/dev/null
	source "$lab_dir/settings"
	nodes=()
	local i
	for ((i = 1; i <= count; i++)); do
		nodes+=("n$i")
	done
}

save_settings()
{
	printf '%s=%q\n' count "$count" networks "$networks" gateway "$gateway" filesystem "$filesystem" token "$token" \
		agents "$agents" fences "$fences" image "$image" blank "$blank" packages "$packages" >"$lab_dir/settings"
}

# A test cluster is abandoned if its owning process has exited; the owner "-" keeps it until "lab
# down". .PID.NAME is a cluster that process PID is creating or removing.
lab_abandoned()
{
	local name=${1##*/} pid

	if [[ $name == .* ]]; then
		pid=${name#.}
		! process_start "${pid%%.*}"
	else
		! grep -qsx -- - "$1/owner" && ! recorded_process "$1/owner"
	fi
}

# claim_lab: claims the name and records its owner in one step; fails if the name is taken.
claim_lab()
{
	local new=$lab_root/.$$.new

	# Removing the last test cluster also removes the empty parent directory.
	until mkdir -p "$lab_root" && mkdir "$new" 2>/dev/null; do
		sleep 0.01
	done
	record_process "$new/owner" $$
	mv -T "$new" "$lab_dir" 2>/dev/null && return
	rm -rf "$new"
	return 1
}

# remove_lab DIR: renames the directory first, so that a process that is still starting cannot
# record its PID and exits (see record_process).
remove_lab()
{
	local dir=$1 gone record

	gone=$lab_root/.$BASHPID.${dir##*/}
	mv -T "$dir" "$gone" || return 1
	for record in "$gone"/{cloud,*/init,client,backend,neighbor,cloud-host,switch}.pid; do
		kill_recorded "$record"
	done
	umount -l "$gone"/n* 2>/dev/null || true # LAB_DISK and LAB_FS
	# A child of a killed "up" may still be writing there.
	until_true 5 rm -rf "$gone" || fail "cannot remove $gone"
	rmdir "$lab_root" 2>/dev/null || true
}

clean_labs()
{
	local dir removed=0

	for dir in "$lab_root"/* "$lab_root"/.[0-9]*; do
		[[ -d $dir ]] || continue
		if [[ ${1:-} == all ]] || lab_abandoned "$dir"; then
			printf 'removing %s\n' "${dir##*/}"
			remove_lab "$dir" || continue
			removed=$((removed + 1))
		fi
	done
	rmdir "$lab_root" 2>/dev/null || true
	((removed)) || printf 'nothing to clean\n'
}

list_labs()
{
	local dir state

	for dir in "$lab_root"/*; do
		[[ -d $dir ]] || continue
		state=up
		if lab_abandoned "$dir"; then
			state="abandoned (lab clean removes it)"
		fi
		printf '%-16s %s\n' "${dir##*/}" "$state"
	done
}
