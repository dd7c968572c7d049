# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Builds the commit FROM in the directory `older`, for clusters whose nodes are upgraded one at a time.

older=$BUILD/older-$FROM

# build_older [FILE...]: by default, builds the programs of either_agent. Concurrent tests share the
# directory.
build_older()
(
	missing=()
	(($#)) || set -- build/agents/{vip,rsync,mysql} build/libexec/quorate-{rsync,mysql}
	exec {lock}>"$older.lock" && flock "$lock" || exit
	for file; do
		[[ -x $older/$file ]] || missing+=("$file")
	done
	((${#missing[@]})) || exit 0
	mkdir -p "$older" && git -C "$TOP" archive "$FROM" | tar x -C "$older" &&
		env -u BUILD -u MAKEFLAGS make -C "$older" B=build CFLAGS=-O1 "${missing[@]}"
)

# Prints a directory that contains the commit's Debian packages. They have a source tree of their own, because the
# checksum of tests/lab/packages would include the build of build_older.
older_packages()
(
	exec {lock}>"$older.lock" && flock "$lock" || exit
	mkdir -p "$older-packages/build" && git -C "$TOP" archive "$FROM" | tar x -C "$older-packages" &&
		env -u BUILD -u MAKEFLAGS "$older-packages/tests/lab/packages"
)

# For cluster_up. A node runs the older programs until /var/log/upgraded exists on it.
either_agent()
{
	local agent

	mkdir "$work/agents"
	for agent in vip rsync mysql; do
		cat >"$work/agents/$agent" <<-END
			#!/bin/bash
			programs=$older/build
			[[ ! -e /var/log/upgraded ]] || programs=$BUILD
			QUORATE_LIBEXECDIR=\$programs/libexec exec "\$programs/agents/$agent" "\$@"
		END
		chmod 755 "$work/agents/$agent"
	done
	export LAB_AGENTS=$work/agents
	chmod 711 "$work"
}
