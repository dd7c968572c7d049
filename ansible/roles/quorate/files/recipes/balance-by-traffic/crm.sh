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
vip=${address%/*}
realservers=${servers//=/ masq }

copy_configuration crm
add_fence_devices 15 "${power[@]}"
set_resource_defaults 100
shorten_startup
freeze_without_quorum

crm_configure <<END
property stonith-enabled=true

primitive balancer ocf:quorate:ipvs params vip=${vip@Q} port=${port@Q} realservers=${realservers@Q} \
	balance=bytraffic check=http check_status=200-399,401 fail_open=true ip_forward=1 quiescent=true expire_nodest_conn=1 \
	${sync_interface:+sync_interface=${sync_interface@Q} sync_id=${sync_id@Q}} \
	op start timeout=60s op stop timeout=30s op promote timeout=60s op demote timeout=30s \
	op monitor interval=10s timeout=20s op monitor interval=11s timeout=20s role=Promoted
clone balancer-clone balancer meta promotable=true interleave=true
primitive addresses ocf:quorate:vip params ip=${address@Q}" "${gateway@Q} \
	op start timeout=20s op stop timeout=20s op monitor interval=2s timeout=20s \
	meta priority=10
colocation addresses-with-balancer inf: addresses balancer-clone:Promoted
order balancer-before-addresses Mandatory: balancer-clone:promote addresses:start
END

push_configuration
