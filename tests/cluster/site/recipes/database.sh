# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The site of docs/recipes/database.

. "$site_lib/database.sh"

modules=(database)
node_counts=(2 3)
database_writer=192.0.2.200
database_reader=192.0.2.201
