# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Two primaries with watchers, on top of mysql-operations.sh. The verbs include the notification of the other node.
#
# A mock of quorate gives Pacemaker's view: there is one shared address on the node in the file `address`, if that exists,
# and the file `maintenance` turns maintenance mode on.

# shellcheck source-path=SCRIPTDIR source=mysql-operations.sh
. "$(dirname "${BASH_SOURCE[0]}")/mysql-operations.sh"

# shellcheck disable=SC2034 # for mysql-scene.sh
PROMOTED_MAX=2 wrap=(env "QUORATE_LIBEXECDIR=$WORK/libexec")
mkdir "$WORK/libexec" && ln -s "$BUILD/libexec/quorate-mysql" "$WORK/libexec/"
cat >"$WORK/libexec/quorate" <<-END
	#!/bin/bash
	[[ -e $WORK/maintenance ]] && echo managed=0 || echo managed=1
	case \$(cat "$WORK/address" 2>/dev/null) in
	'') printf '%s\n' addresses=0 here=0 elsewhere=0 ;;
	"\$4") printf '%s\n' addresses=1 here=1 elsewhere=0 ;;
	*) printf '%s\n' addresses=1 here=0 elsewhere=1 ;;
	esac
END
chmod 755 "$WORK/libexec/quorate"
SCENE_PARAMETERS+=(OCF_RESKEY_resync="$(is_mariadb && echo backup || echo clone)" OCF_RESKEY_rejoin=auto)

# The donors of full copies listen on the same port.
node_list() {
	echo db1=127.0.0.1:33101 db2=127.0.0.2:33102
}

# observe N: a recurring monitor, whose result may be 191.
observe() {
	agent "$1" monitor CRM_meta_interval=10000 >/dev/null
	return 0
}

# promotable N: after a monitor of each node.
promotable() {
	observe 1 && observe 2 && [[ $(attribute "$1" master-db) == [1-9]* ]]
}

shows() {
	observe "$1" && attribute "$1" db-degraded | tee /dev/stderr | grep -q "$2"
}

in_sync() {
	monitor 1 && monitor 2 && [[ $(ledger) =~ sync=db.,db. ]]
}

# join N: promotes the node as the second primary, when it is in sync.
join() {
	eventually 90 in_sync && agent "$1" promote && notify $((3 - $1)) post promote promote_uname="db$1"
}

# Elects whichever node has a score.
promote_any() {
	{ promotable 2 && elect 2 1; } || { promotable 1 && elect 1 2; }
}

join_unpromoted() {
	if [[ $(ledger) == *writer=db1* ]]; then join 2; else join 1; fi
}

# serve_on N: the shared address is on that node. No vip resource asks the watchers to admit it, so the nodes forget
# what they knew, and a probe asks Pacemaker.
serve_on() {
	echo "db$1" >"$WORK/address"
	eventually 30 learn_authority "$1" local && eventually 30 learn_authority $((3 - $1)) peer
}

learn_authority() {
	grep -qx "authority=$2" "$WORK/lib$1/mysql-db.dual" && grep -q ^single_address "$WORK/lib$1/mysql-db.dual" && return
	sed -i '/^authority=/d' "$WORK/lib$1/mysql-db.dual"
	agent "$1" monitor
	return 1
}

is_locked() {
	sql "$1" 'SHOW PROCESSLIST' | grep -q 'DO SLEEP(300)'
}

# block_applier N: with the table lock of a client, until the agent disconnects that.
block_applier() {
	sql "$1" 'LOCK TABLES app.t READ; DO SLEEP(300)' >/dev/null &
	eventually 30 is_locked "$1"
}

demote() {
	agent "$1" demote && { notify $((3 - $1)) post demote demote_uname="db$1" || true; }
}

stop() {
	agent "$1" stop && { notify $((3 - $1)) post stop stop_uname="db$1" || true; }
}

start() {
	notify $((3 - $1)) pre start start_uname="db$1"
	agent "$1" start
}

# is_saved N ID: a file on that node contains the row of the other.
is_saved() {
	local bytes
	bytes=$(printf '\\x%02x\\x00{7}\\x%02x\\x00{3}' "$2" $((3 - $1)))
	LC_ALL=C grep -laP "$bytes" "$WORK/db$1"/quorate.errant-*.relay
}
