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

copy_configuration crm
add_fence_devices 15 "${power[@]}"
set_resource_defaults 100
shorten_startup
stop_without_quorum

crm_configure <<END
property stonith-enabled=true

primitive db ocf:quorate:mysql params node_list=${servers@Q} \
	replication_user=${account@Q} replication_passwd_file=${password_file@Q} rejoin=auto resync=backup \
	op start timeout=120s op stop timeout=120s op promote timeout=120s op demote timeout=120s \
	op notify timeout=60s op monitor interval=10s timeout=30s \
	op monitor interval=9s timeout=30s role=Promoted
clone db-clone db meta promotable=true promoted-max=2 clone-max=2 notify=true interleave=true migration-threshold=INFINITY

primitive writer ocf:quorate:vip params ip=${writer@Q} kill_connections=true \
	op start timeout=20s op stop timeout=20s op monitor interval=10s timeout=20s \
	meta priority=10
colocation writer-with-db inf: writer db-clone:Promoted
order db-before-writer Optional: db-clone:promote writer:start
order demote-before-writer Optional: db-clone:demote writer:start symmetrical=false
order stop-before-writer Optional: db-clone:stop writer:start symmetrical=false
END

push_configuration
