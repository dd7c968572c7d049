# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The conformance tests (tests/conformance) on a kernel that has IPVS.
#
#	conformance_needs		declares the files that they need
#	conformance_prepare		call once, inside the test environment
#	conformance TEST PART...	runs parts of a test, prints their results and adds up their totals

conformance_needs() {
	kernel_needs tests/kernel/conformance.sh tests/conformance ocf-metadata "$BUILD/agents/ipvs" "$BUILD/libexec/quorate-ipvsd" \
		/usr/bin/unshare /usr/bin/mount /usr/bin/umount /usr/bin/find /usr/bin/ps /usr/bin/strace \
		/usr/bin/script /usr/bin/xmllint /usr/bin/diff /usr/bin/grep /usr/bin/sed /usr/bin/timeout \
		/usr/bin/env /usr/bin/ls /usr/sbin/sysctl /usr/bin/tee /usr/bin/sort /usr/bin/head /usr/bin/tail \
		/usr/sbin/ocf-tester /usr/lib/ocf /usr/bin/id /usr/sbin/crm_resource /usr/sbin/cibadmin /usr/sbin/crm_verify \
		/usr/share/resource-agents /usr/share/pacemaker /usr/bin/rm /usr/bin/iconv /usr/bin/install /usr/bin/stat /usr/bin/printenv \
		/usr/bin/flock "$BUILD/metadata/ipvs.xml"
}

conformance_prepare() {
	mkdir -p /var/log /var/lib /usr/libexec
	[[ -e /dev/fd ]] || ln -s /proc/self/fd /dev/fd
	mount -t tmpfs tmpfs /usr/libexec
	install -D -t /usr/libexec/quorate "$BUILD/libexec/quorate-ipvsd"
}

conformance() {
	count_of "$1" "$TOP/tests/conformance/$1" "${@:2}"
}
