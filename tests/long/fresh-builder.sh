#!/usr/bin/env bash
# SPDX-License-Identifier: BSD-3-Clause
#
# The README's package build and demo on a minimal Debian. test-package-install runs it in a root whose changes are discarded.
set -uo pipefail
. "$(dirname "$0")/../check.sh"
. "$(dirname "$0")/fresh-system.sh"
PATH=$TOP/build/gcc/native:$PATH

check "the README's commands build the packages" readme_block 'make build-deps'
echo "# $(dpkg-query --show | wc -l) packages are installed, including the base system"
check_empty "the package build installs no server or emulator" unwanted_software mariadbd nginx pacemakerd sshd
check "make demo works with the packages that it installs" make demo CFLAGS=-O0
check_empty "make demo installs no test-only package" test_only_packages
check_done
