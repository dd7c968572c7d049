#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
#
# Two directors in front of web servers: run it once, on one of them. README.md explains the lines.
set -e
cd "$(dirname "$0")"
. ./settings

pcs cluster cib new.cib
pcs -f new.cib property set stonith-enabled=true priority-fencing-delay=5s
pcs -f new.cib stonith create power "${power[@]}" op monitor interval=60s timeout=30s
pcs -f new.cib resource defaults update resource-stickiness=100 migration-threshold=3 failure-timeout=10min

pcs -f new.cib resource create balancer ocf:quorate:ipvs config="$config" ip_forward=1 \
	op start timeout=60s stop timeout=30s promote timeout=60s demote timeout=30s \
	monitor interval=10s timeout=20s monitor interval=11s timeout=20s role=Promoted
pcs -f new.cib resource promotable balancer meta interleave=true
pcs -f new.cib resource create addresses ocf:quorate:vip ip="$address $gateway" \
	op start timeout=20s stop timeout=20s monitor interval=1s timeout=20s meta priority=10
pcs -f new.cib constraint colocation add addresses with Promoted balancer-clone
pcs -f new.cib constraint order promote balancer-clone then start addresses
pcs cluster cib-push new.cib --config
rm new.cib
