# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Fixture for the components of the rsync agent, with a real rsync at both ends, in private namespaces and with the
# directories on tmpfs. Source it after tests/check.sh.
#
#	scene_enter "$@"      first command of a test: re-executes it in private namespaces
#	scene_trees N         new directories src and dst in $work, src with N files in d/
#	serve [NAME=VALUE...] starts the module of src; its process is $server
#	full, allowed, conflicts, batch [NAME=VALUE...]
#	                      a pass into dst; its result is $said, its exit status $rc
#	word NAME             a field of the result ("deleted")
#	same                  whether both directories are equal, except for .quorate

PASS=$BUILD/tests/host/rsync-pass

scene_enter() {
	check_inside "$@"
	mount --make-rshared / # as under systemd
	work=$(mktemp -d)
	trap scene_end EXIT
	mount -t tmpfs tmpfs "$work"
	(umask 077 && echo 'quorate:secret of the scene' >"$work/secret")
	export BASE=$work/base
	settings=(port=1873 "secrets_file=$work/secret")
	unset HA_LOGFACILITY HA_logfacility HA_LOGFILE HA_logfile HA_debug HA_DEBUGLOG
	export HA_LOGFILE=$work/log
	server=
}

scene_end() {
	[[ -z $server ]] || kill "$server" 2>/dev/null
	wait
	((check_failed == 0)) || check_keep "$work" "$work"/log* >/dev/null
	umount -l "$work"
	rmdir "$work"
}

unserve() {
	[[ -n $server ]] || return 0
	kill "$server" 2>/dev/null
	wait "$server"
	server=
}

scene_trees() {
	local i
	unserve
	rm -rf "$work/src" "$work/dst" "$work/dst.snapshots"
	mkdir -p "$work/src/d" "$work/dst"
	for ((i = 0; i < $1; i++)); do
		echo "$i" >"$work/src/d/$i"
	done
}

serve() {
	local tries
	unserve
	: >"$work/served"
	"$PASS" serve directory="$work/src" "${settings[@]}" "$@" >"$work/served" 2>&1 &
	server=$!
	for ((tries = 0; tries < 500; tries++)); do
		grep -qs ready "$work/served" && return
		sleep 0.02
	done
	cat "$work/served"
	return 1
}

run_pass() {
	rc=0
	said=$("$PASS" "$1" directory="$work/dst" "${settings[@]}" "${@:2}" 2>"$work/err") || rc=$?
	cat "$work/err"
}

full() { run_pass full "$@"; }
allowed() { run_pass allowed "$@"; }
conflicts() { run_pass conflicts "$@"; }
batch() { run_pass batch "$@"; }

word() {
	sed -n "s/^\(.* \)\?$1=\([0-9]*\).*/\2/p" <<<"$said"
}

# Prints the names, types, modes, owners, times (in nanoseconds) and contents of the files in a directory.
picture() {
	(
		cd "$1" || exit 1
		find . -path ./.quorate -prune -o \( -type d -printf '%p %y %m %U %G %l\n' -o \
			-printf '%p %y %m %U %G %l %T@\n' \) | sort
		find . -path ./.quorate -prune -o -type f -exec sha256sum {} + | sort
	)
}

same() {
	diff -U 0 <(picture "$work/src") <(picture "$work/dst/")
}

TARGET=$BUILD/tests/host/rsync-target

# follow [NAME=VALUE...]: starts a target for dst. Write changes to ${COPROC[1]}.
follow() {
	coproc "$TARGET" directory="$work/dst" "${settings[@]}" "$@" 2>"$work/err"
	follower=$COPROC_PID
}

unfollow() {
	eval "exec ${COPROC[1]}>&-"
	wait "$follower"
}

announce() {
	printf '%s\n' "$@" >&"${COPROC[1]}"
}

# told TEXT: the target's state contains TEXT. Sets $said to the whole line.
told() {
	announce tell
	IFS= read -r said <&"${COPROC[0]}"
	[[ $said == *$1* ]]
}

equal() {
	cmp -s "$work/src/$1" "$work/dst/$1"
}
