# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Limits static analysis to what has changed. The baseline names the last commit that passed a complete analysis, and the
# analyzers' versions; `make analyze` writes it. Source this file after files.sh.

readonly baseline=tests/lint/baseline

analyzer_version() {
	echo "$1 $("$1" --version | grep -oE '[0-9]+(\.[0-9]+)+' | head -n 1)"
}

# unanalyzed PROGRAM CONFIGURATION...: passes on the files that PROGRAM has not analyzed with their present inputs. That is
# all of them with ANALYZE=all, with another version of PROGRAM, or without the baseline's commit, as in a source archive.
unanalyzed() {
	local commit
	if [[ ${ANALYZE:-} != all ]] && grep -qsxF "$(analyzer_version "$1")" "$baseline" &&
		commit=$(git rev-parse --quiet --verify "$(sed -n 's/^commit //p' "$baseline")^{commit}" 2>/dev/null); then
		python3 "$here/affected.py" "$commit" tests/lint/{affected.py,baseline.sh,files.sh} "${@:2}"
	else
		cat
	fi
}
