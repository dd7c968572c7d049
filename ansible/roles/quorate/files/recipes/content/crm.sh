#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
#
# Web servers with replicated documents and configuration.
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

copy_configuration crm
add_fence_devices 15 "${power[@]}"
set_resource_defaults 100
shorten_startup
freeze_without_quorum

crm_configure <<END
property stonith-enabled=true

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
	meta priority=10 resource-stickiness=0
colocation address-with-site inf: address site-clone:Promoted
colocation address-with-nginx inf: address nginx-clone
order site-before-address Mandatory: site-clone:promote address:start
order move-first Optional: address:start nginx-clone:stop symmetrical=false

primitive web-check ocf:quorate:track params script=/usr/libexec/quorate/check-web user=root \
	attribute=web-ready fall=2 report=true \
	op start timeout=20s op stop timeout=20s op monitor interval=2s timeout=20s
clone web-check-clone web-check meta interleave=true critical=false
location check-needs-content web-check-clone rule -inf: site-current ne 1
location nginx-needs-content nginx-clone rule -inf: site-current ne 1
location source-serves site-clone rule \$role=Promoted 5000: web-ready eq 1 and defined master-site
location source-awaits-check site-clone rule \$role=Promoted 5000: master-site eq 1000 and not_defined web-ready
order nginx-before-check Optional: nginx-clone web-check-clone
END

push_configuration
