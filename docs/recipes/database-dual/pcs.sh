#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
#
# A database with two primaries, and one virtual IP through which all clients write.
# Run this script once, on one node. README.md explains the settings.
set -e
cd "$(dirname "$0")"
# shellcheck source=./settings
. <(tr -d '\r' <settings || echo exit 1)
PATH+=:/usr/libexec/quorate
# shellcheck source=libexec/recipe-steps
. recipe-steps

copy_configuration pcs
add_fence_devices 15 "${power[@]}"
pcs -f new.cib property set stonith-enabled=true
set_resource_defaults 100
shorten_startup
stop_without_quorum

pcs -f new.cib resource create db ocf:quorate:mysql node_list="$servers" \
	replication_user="$account" replication_passwd_file="$password_file" rejoin=auto resync=backup \
	op start timeout=120s stop timeout=120s promote timeout=120s demote timeout=120s notify timeout=60s \
	monitor interval=10s timeout=30s monitor interval=9s timeout=30s role=Promoted
pcs -f new.cib resource promotable db meta promoted-max=2 clone-max=2 notify=true interleave=true migration-threshold=INFINITY

pcs -f new.cib resource create writer ocf:quorate:vip ip="$writer" kill_connections=true \
	op start timeout=20s stop timeout=20s monitor interval=10s timeout=20s \
	meta priority=10
pcs -f new.cib constraint colocation add writer with Promoted db-clone
pcs -f new.cib constraint order promote db-clone then start writer kind=Optional
pcs -f new.cib constraint order demote db-clone then start writer kind=Optional symmetrical=false
pcs -f new.cib constraint order stop db-clone then start writer kind=Optional symmetrical=false

push_configuration
