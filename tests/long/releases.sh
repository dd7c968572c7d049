# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Shared by tests whose checks run in the root directories of tests/release. Source it after
# check.sh.

# need_root [--fresh] RELEASE: the test requires that root directory.
need_root() {
	local said status=0
	said=$("$TOP/tests/release" "$@" true 2>&1) || status=$?
	check_is "the root directory of ${*: -1} exists" "$status" 0
	((status != 0)) || return 0
	printf '%s\n' "$said"
	check_done
}
