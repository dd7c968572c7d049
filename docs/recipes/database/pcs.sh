#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
#
# A database on two or three nodes, with one virtual IP for writes and one for reads.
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
freeze_without_quorum

pcs -f new.cib resource create db ocf:quorate:mysql node_list="$servers" \
	replication_user="$account" replication_passwd_file="$password_file" rejoin=auto resync=backup "${db_options[@]}" \
	op start timeout=120s stop timeout=120s promote timeout=120s demote timeout=120s notify timeout=60s \
	monitor interval="$replica_monitor" timeout=30s monitor interval=9s timeout=30s role=Promoted
pcs -f new.cib resource promotable db meta notify=true interleave=true migration-threshold=INFINITY

pcs -f new.cib resource create writer ocf:quorate:vip ip="$writer" kill_connections=true \
	op start timeout=20s stop timeout=20s monitor interval=10s timeout=20s \
	meta priority=10
pcs -f new.cib constraint colocation add writer with Promoted db-clone
pcs -f new.cib constraint order promote db-clone then start writer
pcs -f new.cib constraint location db-clone rule role=Promoted score=-2 defined writer-unready

pcs -f new.cib resource create reader ocf:quorate:vip ip="$reader" kill_connections=true \
	op start timeout=20s stop timeout=20s monitor interval=10s timeout=20s \
	meta resource-stickiness=1
pcs -f new.cib constraint location reader rule score=-INFINITY readable ne 1
pcs -f new.cib constraint location reader rule score=-100 defined reader-unready
pcs -f new.cib constraint colocation add reader with writer score=-50

push_configuration
