# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The site of docs/recipes/content.

. "$site_lib/outside.sh"
. "$site_lib/addresses.sh"
. "$site_lib/web.sh"
# shellcheck source=/dev/null # it would mistake this file for that one
. "$site_lib/content.sh"

modules=(outside addresses web content)
node_counts=(2 2 3)
addresses_resource=address
addresses_exclusive=("$content_address")
generic_events+=(sees_all_nodes_lose_power)
