# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The site of docs/recipes/database. Its clients are on the cluster's network, or on one of their own.

. "$site_lib/outside.sh"
# shellcheck source=/dev/null # it would mistake this file for that one
. "$site_lib/database.sh"

modules=(outside database)
outside_companions+=(loses_its_database_server)
weight_of[loses_the_router]=0 # no client is behind it
node_counts=(2 3)
choose client_network shared shared separate
database_writer=192.0.2.200
database_reader=192.0.2.201
if [[ $client_network == separate ]]; then
	export LAB_NETWORKS=1
	database_writer=198.51.100.200
	database_reader=198.51.100.201
	generic_events+=(loses_carrier sees_the_switch_restart)
	weight_of[loses_carrier]=3
fi
