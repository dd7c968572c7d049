# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The site of docs/recipes/balance-by-traffic, which differs from the load balancer's only in the recipe's script.

. "$site_lib/recipes/load-balancer.sh"
