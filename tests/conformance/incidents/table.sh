# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Reads the table of incidents. Source it after check.sh:
#
#	incident_names		prints the names, in the table's order
#	read_incident NAME	sets the array `expected`, whose keys are the table's column headings
#	verdict_of LINE		prints the table's word for the first line of a diagnosis
#	remedy_of FILE		prints the commands in a diagnosis

incident_table=$TOP/tests/conformance/incidents/table
declare -A expected
declare -A verdicts=([yes]='The site is serving' [partly]='The site is serving only in part' [no]='The site is not serving'
	[unknown]='Cannot determine whether the site is serving')

table_rows()
{
	sed -E '/^(#|$)/d; s/ *\| */|/g' "$incident_table"
}

incident_names()
{
	table_rows | sed '1d; s/|.*//'
}

read_incident()
{
	local headings values i

	IFS='|' read -ra headings < <(table_rows)
	IFS='|' read -ra values < <(table_rows | grep "^$1|") || { echo "the table has no incident $1" && return 1; }
	for i in "${!headings[@]}"; do
		# shellcheck disable=SC2034 # for the tests
		expected[${headings[i]}]=${values[i]}
	done
}

# One verdict starts with another, so the order matters.
verdict_of()
{
	local key

	for key in partly yes no unknown; do
		[[ $1 != "${verdicts[$key]}"* ]] || { echo "$key" && return; }
	done
	echo "$1"
}

remedy_of()
{
	sed -n 's/^    \([^ ]\)/\1/p' "$1"
}
