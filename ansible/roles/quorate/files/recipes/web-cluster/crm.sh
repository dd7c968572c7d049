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

copy_configuration crm
add_fence_devices 0 "${power[@]}"
set_resource_defaults 100
shorten_startup
freeze_without_quorum

crm_configure <<END
property stonith-enabled=true

property load-threshold=0% node-action-limit=20

# Content and web servers
primitive site ocf:quorate:rsync params directory=${site@Q} secrets_file=${secrets_file@Q} \
	hooks='/site.conf => $join_conf "nginx -t" "nginx -s reload" site.conf; /current => $reload_php current' \
	source_hooks=true deletion_guard=trash exclude='*.log' \
	op start timeout=60s op stop timeout=60s op promote timeout=60s op demote timeout=60s \
	op monitor interval=10s timeout=20s op monitor interval=9s timeout=20s role=Promoted
clone site-clone site meta promotable=true interleave=true
primitive nginx $nginx op start timeout=100s op stop timeout=100s op monitor interval=10s timeout=100s
alert nginx-retry /usr/libexec/quorate/retry-resource attributes resource=nginx
clone nginx-clone nginx meta interleave=true
primitive address ocf:quorate:vip params ip=${address@Q} kill_connections=true \
	op start timeout=20s op stop timeout=20s op monitor interval=10s timeout=20s \
	meta resource-stickiness=0
colocation address-with-site inf: address site-clone:Promoted
colocation address-with-nginx inf: address nginx-clone
order site-before-address Mandatory: site-clone:promote address:start

# Load balancer
primitive visitors ocf:quorate:vip params ip=${visitors@Q} lvs_support=true kill_connections=true \
	op start timeout=20s op stop timeout=20s op promote timeout=20s op demote timeout=20s \
	op monitor interval=2s timeout=20s op monitor interval=9s timeout=20s role=Promoted
clone visitors-clone visitors meta promotable=true interleave=true
primitive balancer ocf:quorate:ipvs params vip=${visitors@Q} ${service[*]} check_host=${host@Q} \
	realservers=${web_servers@Q} quiescent=true expire_nodest_conn=1 fail_open=true node_attribute=web-ready \
	op start timeout=60s op stop timeout=30s op monitor interval=10s timeout=20s
colocation balancer-with-visitors inf: balancer visitors-clone:Promoted
order visitors-before-balancer Mandatory: visitors-clone:promote balancer:start

# Database
primitive db ocf:quorate:mysql params node_list=${servers@Q} \
	replication_user=${account@Q} replication_passwd_file=${password_file@Q} rejoin=auto resync=backup ${db_options[*]} \
	op start timeout=120s op stop timeout=120s op promote timeout=120s op demote timeout=120s \
	op notify timeout=60s op monitor interval=$replica_monitor timeout=30s \
	op monitor interval=9s timeout=30s role=Promoted
clone db-clone db meta promotable=true notify=true interleave=true migration-threshold=INFINITY
primitive database ocf:quorate:vip params ip=${database@Q} kill_connections=true \
	op start timeout=20s op stop timeout=20s op monitor interval=10s timeout=20s
colocation database-with-db inf: database db-clone:Promoted
order db-before-database Mandatory: db-clone:promote database:start
location db-ready db-clone rule \$role=Promoted -2: defined database-unready

# Which nodes can serve visitors
primitive web-check ocf:quorate:track params script=/usr/libexec/quorate/check-web user=root \
	attribute=web-ready fall=2 report=true stop_delay=3s \
	op start timeout=20s op stop timeout=20s op monitor interval=2s timeout=20s
clone web-check-clone web-check meta interleave=true critical=false
location check-needs-content web-check-clone rule -inf: site-current ne 1
location nginx-needs-content nginx-clone rule -inf: site-current ne 1
location source-serves site-clone rule \$role=Promoted 5000: web-ready eq 1 and defined master-site
location source-awaits-check site-clone rule \$role=Promoted 5000: master-site eq 1000 and not_defined web-ready
colocation check-with-visitors inf: web-check-clone visitors-clone
order drain-first Optional: ( nginx-clone visitors-clone address balancer database ) web-check-clone
order move-first Optional: ( address:start balancer:start database:start ) nginx-clone:stop symmetrical=false
END

push_configuration
