# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Shared by tests that need another Debian release (tests/release) or another release of a package. Source it after
# check.sh.

# need_root [--fresh] RELEASE: the test requires that root directory.
need_root() {
	local said status=0
	said=$("$TOP/tests/release" "$@" true 2>&1) || status=$?
	check_is "a root file system of the Debian release ${*: -1} is available" "$status" 0
	((status != 0)) || return 0
	printf '%s\n' "$said"
	check_done
}

# builds_without_warnings RELEASE: builds the source in that root. Tests that run at the same time share the build
# directory, so they take turns and use the same flags; other flags would replace the programs under a running test.
builds_without_warnings() {
	local output status=0
	mkdir -p "$TOP/build/release"
	output=$(flock --close "$TOP/build/release/$1.build.lock" \
		"$TOP/tests/release" "$1" make DEVELOPER=1 all objects test-programs 2>&1) || status=$?
	((status == 0)) || printf '%s\n' "$output"
	((status == 0)) && ! grep -A 5 'warning:' <<<"$output"
}

# need_conda NAME=VERSION: the test requires that package of conda-forge. Sets `prefix` to its installation.
need_conda() {
	prefix=$BUILD/conda/${1/=/-}
	[[ ! -e $prefix/.complete ]] || return 0
	if ! command -v micromamba >/dev/null; then
		skip "${0##*/}" "$1 needs micromamba"
		check_done
	fi
	rm -rf "$prefix"
	if ! micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge "$1"; then
		check_not_ok "setup: the conda package $1 is installed"
		check_done
	fi
	touch "$prefix/.complete"
}
