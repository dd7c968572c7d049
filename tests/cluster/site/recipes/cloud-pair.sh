# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The site of docs/recipes/cloud-pair.

. "$site_lib/outside.sh"
. "$site_lib/web.sh"
. "$site_lib/floating.sh"

modules=(outside web floating)
node_counts=(2)
