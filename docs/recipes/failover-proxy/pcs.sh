#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
#
# Two proxies, one address outside and one inside: run it once, on one node. README.md explains the lines.
set -e
cd "$(dirname "$0")"
. ./settings

pcs cluster cib new.cib
pcs -f new.cib property set stonith-enabled=true priority-fencing-delay=5s
pcs -f new.cib stonith create power "${power[@]}" op monitor interval=60s timeout=30s
pcs -f new.cib resource defaults update \
	resource-stickiness="$stickiness" migration-threshold=3 failure-timeout=10min

pcs -f new.cib resource create addresses ocf:quorate:vip ip="$outer $inner" \
	op start timeout=20s stop timeout=20s monitor interval=1s timeout=20s
pcs -f new.cib resource create nginx ocf:heartbeat:nginx status10url=http://localhost/ status10regex=. \
	op start timeout=40s stop timeout=60s monitor interval=10s timeout=30s OCF_CHECK_LEVEL=10
pcs -f new.cib resource group add proxy addresses nginx
pcs -f new.cib resource meta proxy priority=10
pcs -f new.cib constraint location proxy prefers "$home=50"
pcs cluster cib-push new.cib --config
rm new.cib
