# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The database of a site.

database_choose()
{
	anchors+=("${database_anchor:-writer}")
}
