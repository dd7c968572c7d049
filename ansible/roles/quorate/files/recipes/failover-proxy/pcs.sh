#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
#
# An active and a standby proxy, with an external and an internal virtual IP.
# Run this script once, on one node. README.md explains the settings.
set -e
cd "$(dirname "$0")"
# shellcheck source=./settings
. <(tr -d '\r' <settings || echo exit 1)
PATH+=:/usr/libexec/quorate
# shellcheck source=libexec/recipe-steps
. recipe-steps

copy_configuration pcs
add_fence_devices 15 "${power[@]}"
pcs -f new.cib property set stonith-enabled=true
set_resource_defaults "$stickiness"
shorten_startup
freeze_without_quorum

pcs -f new.cib resource create addresses ocf:quorate:vip ip="$outer $inner" kill_connections=true \
	op start timeout=20s stop timeout=20s monitor interval=2s timeout=20s
pcs -f new.cib resource create nginx "$nginx" op start timeout=100s stop timeout=100s monitor interval=10s timeout=100s
pcs -f new.cib alert create id=nginx-retry path=/usr/libexec/quorate/retry-resource options resource=nginx
pcs -f new.cib resource group add proxy addresses nginx
pcs -f new.cib resource meta proxy priority=10
pcs -f new.cib constraint location proxy rule score=50 '#uname' eq "$home" and not_defined addresses-unready

pcs -f new.cib resource create web-check ocf:quorate:track script=/usr/libexec/quorate/check-web user=root \
	attribute=web-ready fall=2 report=true \
	op start timeout=20s stop timeout=20s monitor interval=2s timeout=20s meta critical=false
pcs -f new.cib constraint colocation add web-check with proxy
pcs -f new.cib constraint order start proxy then start web-check

push_configuration
