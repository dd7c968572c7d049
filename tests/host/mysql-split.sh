# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Extends mysql-scene.sh with a split of the cluster during the announcement of a replication state.

# While the file `splits` exists, the node that announces a state is cut off, and loses quorum.
intercept_announcements() {
	cp "$WORK/bin/attrd_updater" "$WORK/attrd_updater"
	cat >"$WORK/bin/attrd_updater" <<-END
		#!/bin/bash
		if [[ -e $WORK/splits && \$* == *quorate-current*-U* ]]; then
			sleep 1
			echo 0 >$WORK/quorate
			echo "\$OCF_RESKEY_CRM_meta_on_node" >$WORK/members
		fi
		exec $WORK/attrd_updater "\$@"
	END
}

# form_partition N...
form_partition() {
	rm -f "$WORK/splits"
	echo 1 >"$WORK/quorate"
	echo "${*/#/db}" >"$WORK/members"
}

has_stored() {
	grep " sync=$2 " "$WORK/lib$1/mysql-db.ledger"
}

shut_down() {
	agent "$1" demote && agent "$1" stop
}

# announce_during_split N COMMAND...: the other node then sees the CIB and the attributes from before the command.
announce_during_split() {
	local node=$1
	rm -rf "$WORK/cib.before"
	cp -a "$WORK/cib" "$WORK/cib.before" && touch "$WORK/splits" || return
	"${@:2}"
	has_stored "$node" "db$node" && shut_down "$node" || return
	ledger >"$WORK/option.db$node"
	rm -f "$WORK"/cib/* && cp -a "$WORK"/cib.before/* "$WORK/cib" && rm "$WORK"/cib/*"@db$node"
}
