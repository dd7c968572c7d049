#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
#
# Two IPVS directors that balance bytes instead of connections.
# Run this script once, on one node. README.md explains the settings.
set -e
cd "$(dirname "$0")"
# shellcheck source=./settings
. <(tr -d '\r' <settings || echo exit 1)
PATH+=:/usr/libexec/quorate
# shellcheck source=libexec/recipe-steps
. recipe-steps
: "${sync_interface:=}" "${sync_id:=1}"

copy_configuration pcs
add_fence_devices 15 "${power[@]}"
pcs -f new.cib property set stonith-enabled=true
set_resource_defaults 100
shorten_startup
freeze_without_quorum

pcs -f new.cib resource create balancer ocf:quorate:ipvs vip="${address%/*}" port="$port" \
	realservers="${servers//=/ masq }" balance=bytraffic check=http check_status=200-399,401 fail_open=true \
	ip_forward=1 quiescent=true expire_nodest_conn=1 \
	${sync_interface:+"sync_interface=$sync_interface" "sync_id=$sync_id"} \
	op start timeout=60s stop timeout=30s promote timeout=60s demote timeout=30s \
	monitor interval=10s timeout=20s monitor interval=11s timeout=20s role=Promoted
pcs -f new.cib resource promotable balancer meta interleave=true
pcs -f new.cib resource create addresses ocf:quorate:vip ip="$address $gateway" \
	op start timeout=20s stop timeout=20s monitor interval=2s timeout=20s \
	meta priority=10
pcs -f new.cib constraint colocation add addresses with Promoted balancer-clone
pcs -f new.cib constraint order promote balancer-clone then start addresses

push_configuration
