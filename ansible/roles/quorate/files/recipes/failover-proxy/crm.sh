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

copy_configuration crm
add_fence_devices 15 "${power[@]}"
set_resource_defaults "$stickiness"
shorten_startup
freeze_without_quorum

crm_configure <<END
property stonith-enabled=true

primitive addresses ocf:quorate:vip params ip=${outer@Q}" "${inner@Q} kill_connections=true \
	op start timeout=20s op stop timeout=20s op monitor interval=2s timeout=20s
primitive nginx $nginx op start timeout=100s op stop timeout=100s op monitor interval=10s timeout=100s
alert nginx-retry /usr/libexec/quorate/retry-resource attributes resource=nginx
group proxy addresses nginx meta priority=10
location proxy-home proxy rule 50: #uname eq $home and not_defined addresses-unready

primitive web-check ocf:quorate:track params script=/usr/libexec/quorate/check-web user=root \
	attribute=web-ready fall=2 report=true \
	op start timeout=20s op stop timeout=20s op monitor interval=2s timeout=20s meta critical=false
colocation check-with-proxy inf: web-check proxy
order proxy-before-check Mandatory: proxy web-check
END

push_configuration
