#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
#
# A site with its content and its database on three nodes: run it once, on one node. README.md explains the lines.
set -e
cd "$(dirname "$0")"
. ./settings
join_conf="/usr/share/doc/quorate/examples/join-conf /etc/nginx/conf.d/site.conf"

pcs cluster cib new.cib
pcs -f new.cib property set stonith-enabled=true load-threshold=0%
pcs -f new.cib stonith create power "${power[@]}" op monitor interval=60s timeout=30s
pcs -f new.cib resource defaults update resource-stickiness=100 migration-threshold=3 failure-timeout=10min

# The site
pcs -f new.cib resource create site ocf:quorate:rsync directory="$site" secrets_file="$secrets_file" \
	hooks="/site.conf => $join_conf \"nginx -t\" \"nginx -s reload\" site.conf" \
	op start timeout=60s stop timeout=60s promote timeout=60s demote timeout=60s \
	monitor interval=10s timeout=20s monitor interval=9s timeout=20s role=Promoted
pcs -f new.cib resource promotable site meta interleave=true
pcs -f new.cib resource create nginx ocf:heartbeat:nginx status10url=http://localhost/ status10regex=. \
	op start timeout=40s stop timeout=60s monitor interval=10s timeout=30s OCF_CHECK_LEVEL=10
pcs -f new.cib resource clone nginx meta interleave=true
pcs -f new.cib resource create address ocf:quorate:vip ip="$address" \
	op start timeout=20s stop timeout=20s monitor interval=10s timeout=20s
pcs -f new.cib constraint colocation add address with Promoted site-clone
pcs -f new.cib constraint colocation add address with nginx-clone
pcs -f new.cib constraint order promote site-clone then start address
pcs -f new.cib constraint order start nginx-clone then start address

# Its visitors
pcs -f new.cib resource create visitors ocf:quorate:vip ip="$visitors" lvs_support=true \
	op start timeout=20s stop timeout=20s promote timeout=20s demote timeout=20s \
	monitor interval=10s timeout=20s monitor interval=9s timeout=20s role=Promoted
pcs -f new.cib resource promotable visitors meta interleave=true
pcs -f new.cib resource create balancer ocf:quorate:ipvs vip="$visitors" port=80 check=http check_host="$host" \
	realservers="$web_servers" op start timeout=60s stop timeout=30s monitor interval=10s timeout=20s
pcs -f new.cib constraint colocation add Promoted visitors-clone with nginx-clone
pcs -f new.cib constraint colocation add balancer with Promoted visitors-clone
pcs -f new.cib constraint order start nginx-clone then promote visitors-clone
pcs -f new.cib constraint order promote visitors-clone then start balancer

# Its database
pcs -f new.cib resource create db ocf:quorate:mysql node_list="$servers" \
	replication_user="$account" replication_passwd_file="$password_file" rejoin=auto resync=backup \
	op start timeout=120s stop timeout=120s promote timeout=120s demote timeout=120s notify timeout=60s \
	monitor interval=10s timeout=30s monitor interval=9s timeout=30s role=Promoted
pcs -f new.cib resource promotable db meta notify=true interleave=true
pcs -f new.cib resource create database ocf:quorate:vip ip="$database" \
	op start timeout=20s stop timeout=20s monitor interval=10s timeout=20s
pcs -f new.cib constraint colocation add database with Promoted db-clone
pcs -f new.cib constraint order promote db-clone then start database
pcs cluster cib-push new.cib --config
rm new.cib
