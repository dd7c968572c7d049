# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The site of docs/recipes/failover-proxy.

. "$site_lib/outside.sh"
. "$site_lib/addresses.sh"
. "$site_lib/ports.sh"
. "$site_lib/web.sh"
. "$site_lib/proxy.sh"

modules=(outside addresses ports web proxy)
node_counts=(2)
addresses_resource=proxy
addresses_exclusive=("$proxy_outer" "$proxy_inner")
addresses_networks=2
ports_outer_clients=(app static static-remote)
