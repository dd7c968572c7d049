#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
#
# A database on two or three nodes, with an address for writers and one for readers: run it once, on one node.
# README.md explains the lines.
set -e
cd "$(dirname "$0")"
. ./settings

pcs cluster cib new.cib
pcs -f new.cib property set stonith-enabled=true priority-fencing-delay=5s
pcs -f new.cib stonith create power "${power[@]}" op monitor interval=60s timeout=30s
pcs -f new.cib resource defaults update resource-stickiness=100 migration-threshold=3 failure-timeout=10min

pcs -f new.cib resource create db ocf:quorate:mysql node_list="$servers" \
	replication_user="$account" replication_passwd_file="$password_file" rejoin=auto resync=backup \
	op start timeout=120s stop timeout=120s promote timeout=120s demote timeout=120s notify timeout=60s \
	monitor interval=10s timeout=30s monitor interval=9s timeout=30s role=Promoted
pcs -f new.cib resource promotable db meta notify=true interleave=true

pcs -f new.cib resource create writer ocf:quorate:vip ip="$writer" \
	op start timeout=20s stop timeout=20s monitor interval=10s timeout=20s meta priority=10
pcs -f new.cib constraint colocation add writer with Promoted db-clone
pcs -f new.cib constraint order promote db-clone then start writer

pcs -f new.cib resource create reader ocf:quorate:vip ip="$reader" \
	op start timeout=20s stop timeout=20s monitor interval=10s timeout=20s meta resource-stickiness=0
pcs -f new.cib constraint location reader rule score=-INFINITY readable ne 1
pcs -f new.cib constraint colocation add reader with writer score=-50
pcs cluster cib-push new.cib --config
rm new.cib
