# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Routine operations on a pair from mysql-scene.sh. Sets up the scene, with MySQL if MYSQL or MYSQL_VERSION is set.

# shellcheck source-path=SCRIPTDIR source=mysql-scene.sh
. "$(dirname "${BASH_SOURCE[0]}")/mysql-scene.sh"
if [[ -n ${MYSQL:-}${MYSQL_VERSION:-} ]]; then
	# shellcheck source-path=SCRIPTDIR source=mysql-real.sh
	. "$(dirname "${BASH_SOURCE[0]}")/mysql-real.sh"
	real_mysql
fi
mysql_scene "$@"

is_mariadb() {
	[[ -z ${REAL_MYSQL:-} ]]
}

# monitor N [K=V...]: a recurring monitor that finds no failure.
monitor() {
	agent "$1" monitor CRM_meta_interval=10000 "${@:2}" || (($? == 8))
}

# attribute N NAME: prints the current value.
attribute() {
	sed -n "s/^-n $2 -[UD] *//p" "$WORK/attributes/db$1" | tail -n 1
}

# reports N PATTERN: after a monitor, db-degraded matches.
reports() {
	monitor "$1" && attribute "$1" db-degraded | tee /dev/stderr | grep -q "$2"
}

# is_alone N: the in-sync set contains only that primary, which is degraded.
is_alone() {
	reports "$1" . && ledger | grep " sync=db$1 "
}

healthy_now() {
	monitor 1 && monitor 2 && [[ $(ledger) =~ sync=db.,db. ]] && same_everywhere 1 2 &&
		! attribute 1 db-degraded | grep . && ! attribute 2 db-degraded | grep .
}

healthy() {
	eventually 60 healthy_now
}

# Prints an identifier of the node's data files, which a full copy changes.
data_files() {
	stat -c %i:%w "$WORK/db$1/ibdata1"
}

# switchover FROM TO
switchover() {
	agent "$1" demote && elect "$2" "$1" && healthy
}

# insert N ID...
insert() {
	local id
	for id in "${@:2}"; do
		app "$1" "INSERT INTO t VALUES ($id, $1)" || return
	done
}

# write_on_replica N STATEMENTS: as root.
write_on_replica() {
	if is_mariadb; then sql "$1" "$2"; else sql "$1" "SET GLOBAL super_read_only=0; $2; SET GLOBAL super_read_only=1"; fi
}

# refused N PATTERN: a promotion fails for that reason, and the server stays read-only.
refused() {
	! agent "$1" promote && grep "$2" "$WORK/said" && [[ $(sql "$1" 'SELECT @@read_only') == 1 ]]
}

# needs_rebuild ACTION [K=V...]: the action succeeds on node 2, which then waits for a copy because its data is tainted.
needs_rebuild() {
	agent 2 "$@" && awaits_copy 2 'tables may differ'
}

# shows_errant N: its watcher reports errant transactions.
shows_errant() {
	QUORATE_RUNDIR=$WORK/rundir$1 "$BUILD/libexec/quorate-mysql" status --json db | grep '"errant":[1-9]'
}

# has_received N PRIMARY
has_received() {
	sql "$1" 'SHOW SLAVE STATUS' | grep -w "$(sql "$2" 'SELECT @@gtid_binlog_pos')"
}

# request_admission N: sends the request of an address that waits on that node.
request_admission() {
	python3 -c '
import socket, sys
control = socket.socket(socket.AF_UNIX)
control.connect(sys.argv[1])
control.sendall(b"admit 1 writer\n")
control.recv(1)' "$WORK/rundir$1/mysql-db.state.sock"
}
