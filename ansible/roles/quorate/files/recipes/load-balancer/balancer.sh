#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
#
# Prints the load balancer configuration in keepalived syntax.
# Run this script on both directors. README.md explains the settings.
set -e
cd "$(dirname "$0")"
# shellcheck source=./settings
. <(tr -d '\r' <settings || echo exit 1)

http='HTTP_GET {
            url {
                path /
                status_code 200-499
            }
            connect_timeout 3
        }'
tcp='TCP_CHECK {
            connect_timeout 3
        }'

# service PORT CHECK
service()
{
	cat <<END
virtual_server ${address%/*} $1 {
    protocol TCP
    lvs_method NAT
    lvs_sched wrr
    persistence_timeout 50
    delay_loop 5
    sorry_server $sorry $1
END
	for server in $servers; do
		cat <<END
    real_server ${server%=*} $1 {
        weight ${server#*=}
        $2
    }
END
	done
	echo "}"
}

service 80 "$http"
service 443 "$tcp"
