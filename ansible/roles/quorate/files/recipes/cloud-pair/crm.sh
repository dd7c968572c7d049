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

copy_configuration crm
add_fence_devices 15 "$fence" "${login[@]}" "${fence_options[@]}" pcmk_host_map="$servers" meta failure-timeout=60s
set_resource_defaults "$stickiness"
shorten_startup
freeze_without_quorum

crm_configure <<END
property stonith-enabled=true

primitive address ocf:quorate:floatip params provider=${provider@Q} ${address[*]@Q} ${login[*]@Q} \
	op start timeout=300s op stop timeout=300s op monitor interval=20s timeout=30s
primitive nginx $nginx op start timeout=100s op stop timeout=100s op monitor interval=10s timeout=100s
alert nginx-retry /usr/libexec/quorate/retry-resource attributes interval=60 resource=nginx
group web address nginx meta priority=10
location web-home web rule 50: #uname eq $home and not_defined address-unready

primitive web-check ocf:quorate:track params script=/usr/libexec/quorate/check-web user=root \
	attribute=web-ready fall=2 report=true \
	op start timeout=20s op stop timeout=20s op monitor interval=2s timeout=20s meta critical=false
colocation check-with-web inf: web-check web
order web-before-check Mandatory: web web-check
END

push_configuration
