#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
#
# A web server behind a cloud's floating address, and a second one that waits: run it once, on one node.
# README.md explains the lines.
set -e
cd "$(dirname "$0")"
. ./settings

pcs cluster cib new.cib
pcs -f new.cib property set stonith-enabled=true priority-fencing-delay=10s
pcs -f new.cib stonith create power "$fence" "${login[@]}" pcmk_host_map="$servers" \
	op monitor interval=60s timeout=30s
pcs -f new.cib resource defaults update \
	resource-stickiness="$stickiness" migration-threshold=3 failure-timeout=10min

pcs -f new.cib resource create address ocf:quorate:floatip provider="$provider" "${address[@]}" "${login[@]}" \
	op start timeout=60s stop timeout=60s monitor interval=20s timeout=30s
pcs -f new.cib resource create nginx ocf:heartbeat:nginx status10url=http://localhost/ status10regex=. \
	op start timeout=40s stop timeout=60s monitor interval=10s timeout=30s OCF_CHECK_LEVEL=10
pcs -f new.cib resource group add web address nginx
pcs -f new.cib resource meta web priority=10
pcs -f new.cib constraint location web prefers "$home=50"
pcs cluster cib-push new.cib --config
rm new.cib
