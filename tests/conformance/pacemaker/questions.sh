# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The questions of common/cluster/pacemaker.h about the CIB, and their answers in the cluster that
# cluster/test-library-pacemaker builds. Source it after check.sh.

# ANSWER | QUESTION | WHY
readonly cib_questions="
unknown   | resource_has_type it's Dummy       | the name cannot be quoted
yes       | resource_has_type steady Dummy     | it is configured so
yes       | resource_has_type demoted:0 Stateful | its clone is configured so
yes       | resource_has_type derived Dummy    | its template is configured so
no        | resource_has_type derived Stateful | its template has another type
no        | resource_has_type steady Stateful  | it has another type
no        | resource_has_type missing Dummy    | it does not exist
yes       | resource_is_within steady group    | it is a member
yes       | resource_is_within demoted:1 clone | it is an instance
no        | resource_is_within moved group     | it is not a member
no        | resource_is_within steady steady   | it does not contain itself
yes group | find_top_priority                  | 10 exceeds 9
yes n2    | locate moved                       | it runs there
yes n1    | locate group                       | its members run there
no        | locate stopped                     | it is disabled
unknown   | locate missing                     | the tool fails
yes       | node_is_down n3                    | it was shut down
no        | node_is_down n4                    | it has lost power, but was not fenced
no        | node_is_down n1                    | it is online
no        | node_is_down n9                    | it does not exist
yes       | fencing_is_enabled                 | the option is true
"

# For Filesystem resources on /srv/db and /srv/slash/, and a cloned one on /srv/local.
# shellcheck disable=SC2034 # for the tests
storage_questions="
yes       | path_is_on_shared_storage /srv/db          | it is the mount point
yes       | path_is_on_shared_storage /srv/slash/mysql | it is below one
no        | path_is_on_shared_storage /srv/db2         | only its name starts alike
no        | path_is_on_shared_storage /srv/local/mysql | every node mounts that
"

# ask_each SOURCE TABLE [COMMAND...]: checks the table's answers. COMMAND runs the program that asks.
ask_each()
{
	local answer question why words

	while IFS='|' read -r answer question why; do
		[[ -n $answer ]] || continue
		read -r -a words <<<"$question"
		check_is "$1: ${words[*]}:$why" \
			"$("${@:3}" "$BUILD/tests/conformance/ask-pacemaker" "${words[@]}" </dev/null | xargs)" "$(xargs <<<"$answer")"
	done <<<"$2"
}

# without_answers TABLE: prints one row for each question, whose answer is unknown.
without_answers()
{
	awk -F '|' 'NF { split($2, word, " ") } NF && !seen[word[1]]++ { print "unknown |" $2 "| Pacemaker is not running" }' <<<"$1"
}
