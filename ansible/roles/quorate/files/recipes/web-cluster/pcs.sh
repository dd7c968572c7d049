#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
#
# A web site with replicated content and a database on three nodes.
# Run this script once, on one node. README.md explains the settings.
set -e
cd "$(dirname "$0")"
# shellcheck source=./settings
. <(tr -d '\r' <settings || echo exit 1)
PATH+=:/usr/libexec/quorate
# shellcheck source=libexec/recipe-steps
. recipe-steps
join_conf="/usr/libexec/quorate/join-conf /etc/nginx/conf.d/site.conf"
reload_php=/usr/libexec/quorate/reload-php

service=(port=80 check=http)
[[ ! $https =~ ^(yes|true)$ ]] || service=("port=80,443" check=https check_port=443)
# The start page may redirect, or ask for a password.
service+=("check_status=200-399,401")

copy_configuration pcs
add_fence_devices 0 "${power[@]}"
pcs -f new.cib property set stonith-enabled=true
set_resource_defaults 100
shorten_startup
freeze_without_quorum

pcs -f new.cib property set load-threshold=0% node-action-limit=20

# Content and web servers
pcs -f new.cib resource create site ocf:quorate:rsync directory="$site" secrets_file="$secrets_file" \
	hooks="/site.conf => $join_conf \"nginx -t\" \"nginx -s reload\" site.conf; /current => $reload_php current" \
	source_hooks=true deletion_guard=trash exclude='*.log' \
	op start timeout=60s stop timeout=60s promote timeout=60s demote timeout=60s \
	monitor interval=10s timeout=20s monitor interval=9s timeout=20s role=Promoted
pcs -f new.cib resource promotable site meta interleave=true
pcs -f new.cib resource create nginx "$nginx" op start timeout=100s stop timeout=100s monitor interval=10s timeout=100s
pcs -f new.cib alert create id=nginx-retry path=/usr/libexec/quorate/retry-resource options resource=nginx
pcs -f new.cib resource clone nginx meta interleave=true
pcs -f new.cib resource create address ocf:quorate:vip ip="$address" kill_connections=true \
	op start timeout=20s stop timeout=20s monitor interval=10s timeout=20s \
	meta resource-stickiness=0
pcs -f new.cib constraint colocation add address with Promoted site-clone
pcs -f new.cib constraint colocation add address with nginx-clone
pcs -f new.cib constraint order promote site-clone then start address

# Load balancer
pcs -f new.cib resource create visitors ocf:quorate:vip ip="$visitors" lvs_support=true kill_connections=true \
	op start timeout=20s stop timeout=20s promote timeout=20s demote timeout=20s \
	monitor interval=2s timeout=20s monitor interval=9s timeout=20s role=Promoted
pcs -f new.cib resource promotable visitors meta interleave=true
pcs -f new.cib resource create balancer ocf:quorate:ipvs vip="$visitors" "${service[@]}" check_host="$host" \
	realservers="$web_servers" quiescent=true expire_nodest_conn=1 fail_open=true node_attribute=web-ready \
	op start timeout=60s stop timeout=30s monitor interval=10s timeout=20s
pcs -f new.cib constraint colocation add balancer with Promoted visitors-clone
pcs -f new.cib constraint order promote visitors-clone then start balancer

# Database
pcs -f new.cib resource create db ocf:quorate:mysql node_list="$servers" \
	replication_user="$account" replication_passwd_file="$password_file" rejoin=auto resync=backup "${db_options[@]}" \
	op start timeout=120s stop timeout=120s promote timeout=120s demote timeout=120s notify timeout=60s \
	monitor interval="$replica_monitor" timeout=30s monitor interval=9s timeout=30s role=Promoted
pcs -f new.cib resource promotable db meta notify=true interleave=true migration-threshold=INFINITY
pcs -f new.cib resource create database ocf:quorate:vip ip="$database" kill_connections=true \
	op start timeout=20s stop timeout=20s monitor interval=10s timeout=20s
pcs -f new.cib constraint colocation add database with Promoted db-clone
pcs -f new.cib constraint order promote db-clone then start database
pcs -f new.cib constraint location db-clone rule role=Promoted score=-2 defined database-unready

# Which nodes can serve visitors
pcs -f new.cib resource create web-check ocf:quorate:track script=/usr/libexec/quorate/check-web user=root \
	attribute=web-ready fall=2 report=true stop_delay=3s \
	op start timeout=20s stop timeout=20s monitor interval=2s timeout=20s
pcs -f new.cib resource clone web-check meta interleave=true critical=false
pcs -f new.cib constraint location web-check-clone rule score=-INFINITY site-current ne 1
pcs -f new.cib constraint location nginx-clone rule score=-INFINITY site-current ne 1
pcs -f new.cib constraint location site-clone rule role=Promoted score=5000 web-ready eq 1 and defined master-site
pcs -f new.cib constraint location site-clone rule role=Promoted score=5000 master-site eq 1000 and not_defined web-ready
pcs -f new.cib constraint colocation add web-check-clone with visitors-clone
pcs -f new.cib constraint order set nginx-clone visitors-clone address balancer database sequential=false \
	set web-check-clone setoptions id=drain-first kind=Optional
pcs -f new.cib constraint order set address balancer database sequential=false action=start \
	set nginx-clone action=stop setoptions id=move-first kind=Optional symmetrical=false

push_configuration
