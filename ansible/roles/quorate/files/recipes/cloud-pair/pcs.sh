#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
#
# An active and a standby web server behind a cloud's floating IP.
# Run this script once, on one node. README.md explains the settings.
set -e
cd "$(dirname "$0")"
# shellcheck source=./settings
. <(tr -d '\r' <settings || echo exit 1)
PATH+=:/usr/libexec/quorate
# shellcheck source=libexec/recipe-steps
. recipe-steps

# A stop that needs no API cannot fail during an API outage, which would get the node fenced.
[[ " ${address[*]}" == *" stop="* ]] || address+=(stop=leave)

copy_configuration pcs
add_fence_devices 15 "$fence" "${login[@]}" "${fence_options[@]}" pcmk_host_map="$servers" meta failure-timeout=60s
pcs -f new.cib property set stonith-enabled=true
set_resource_defaults "$stickiness"
shorten_startup
freeze_without_quorum

pcs -f new.cib resource create address ocf:quorate:floatip provider="$provider" "${address[@]}" "${login[@]}" \
	op start timeout=300s stop timeout=300s monitor interval=20s timeout=30s
pcs -f new.cib resource create nginx "$nginx" op start timeout=100s stop timeout=100s monitor interval=10s timeout=100s
pcs -f new.cib alert create id=nginx-retry path=/usr/libexec/quorate/retry-resource options interval=60 resource=nginx
pcs -f new.cib resource group add web address nginx
pcs -f new.cib resource meta web priority=10
pcs -f new.cib constraint location web rule score=50 '#uname' eq "$home" and not_defined address-unready

pcs -f new.cib resource create web-check ocf:quorate:track script=/usr/libexec/quorate/check-web user=root \
	attribute=web-ready fall=2 report=true \
	op start timeout=20s stop timeout=20s monitor interval=2s timeout=20s meta critical=false
pcs -f new.cib constraint colocation add web-check with web
pcs -f new.cib constraint order start web then start web-check

push_configuration
