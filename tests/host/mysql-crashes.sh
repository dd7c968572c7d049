# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# A pair from mysql-operations.sh with watchers and automatic full copies, for tests of unclean stops. The variables
# primary and replica hold the nodes' numbers. Set CRASH_OPTIONS to add server options.

SCENE_OPTIONS=${CRASH_OPTIONS:-}
# shellcheck source-path=SCRIPTDIR source=mysql-operations.sh
. "$(dirname "${BASH_SOURCE[0]}")/mysql-operations.sh"

primary=1 replica=2
if is_mariadb; then
	SCENE_PARAMETERS+=(OCF_RESKEY_resync=backup OCF_RESKEY_rejoin=auto)
else
	SCENE_PARAMETERS+=(OCF_RESKEY_resync=clone OCF_RESKEY_rejoin=auto)
fi

# Each donor needs an address of its own.
node_list() {
	echo db1=127.0.0.1:33101 db2=127.0.0.2:33102
}

# restart N [K=V...]: Pacemaker's recovery of an instance, while the other node is the primary.
restart() {
	agent "$1" stop && notify $((3 - $1)) pre start start_uname="db$1" && agent "$1" start "${@:2}"
}

promotable() {
	monitor "$1" && [[ $(attribute "$1" master-db) == [1-9]* ]]
}

# take_over N: promotes that node when it has a score.
take_over() {
	eventually 60 promotable "$1" && agent "$1" promote || return
	primary=$1 replica=$((3 - $1))
	notify "$primary" post promote promote_uname="db$primary"
}

find_candidate() {
	for candidate in 1 2; do
		! promotable "$candidate" || return 0
	done
	return 1
}

# Promotes whichever node gets a score first.
elect_any() {
	eventually 60 find_candidate && take_over "$candidate"
}

# rejoins N kept|copied: the restarted node returns to sync, with the same data files or with a full copy.
rejoins() {
	local before outcome=copied
	before=$(data_files "$1")
	restart "$1" && healthy || return
	[[ $(data_files "$1") != "$before" ]] || outcome=kept
	echo "the data files were $outcome"
	[[ $outcome == "$2" ]]
}

# Checks for the alert about a promotion with unproven data, and removes it.
confirm_alert() {
	grep 'no node had proven data' "$WORK/lib$primary/mysql-db.alert" && rm "$WORK/lib$primary/mysql-db.alert"
}

# under_load COMMAND...: runs it while clients write to the primary.
under_load() {
	local status=0 before
	before=$(acked | wc -l)
	load_begin "$primary"
	eventually 30 eval "((\$(acked | wc -l) > $before + 100))" && "$@" || status=$?
	load_end
	return "$status"
}
