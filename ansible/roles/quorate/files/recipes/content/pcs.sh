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

copy_configuration pcs
add_fence_devices 15 "${power[@]}"
pcs -f new.cib property set stonith-enabled=true
set_resource_defaults 100
shorten_startup
freeze_without_quorum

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
	meta priority=10 resource-stickiness=0
pcs -f new.cib constraint colocation add address with Promoted site-clone
pcs -f new.cib constraint colocation add address with nginx-clone
pcs -f new.cib constraint order promote site-clone then start address
pcs -f new.cib constraint order start address then stop nginx-clone kind=Optional symmetrical=false

pcs -f new.cib resource create web-check ocf:quorate:track script=/usr/libexec/quorate/check-web user=root \
	attribute=web-ready fall=2 report=true \
	op start timeout=20s stop timeout=20s monitor interval=2s timeout=20s
pcs -f new.cib resource clone web-check meta interleave=true critical=false
pcs -f new.cib constraint location web-check-clone rule score=-INFINITY site-current ne 1
pcs -f new.cib constraint location nginx-clone rule score=-INFINITY site-current ne 1
pcs -f new.cib constraint location site-clone rule role=Promoted score=5000 web-ready eq 1 and defined master-site
pcs -f new.cib constraint location site-clone rule role=Promoted score=5000 master-site eq 1000 and not_defined web-ready
pcs -f new.cib constraint order start nginx-clone then start web-check-clone kind=Optional

push_configuration
