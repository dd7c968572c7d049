# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The steps that every recipe's pcs.sh and crm.sh share. They edit a copy of the configuration, new.cib, and push only the
# difference: crm would commit the other commands if one fails, and the agents change the cluster's CIB in the meantime.

# Without systemd, as in a container, the stock agent runs nginx.
# shellcheck disable=SC2034 # the recipes use it
nginx=$([[ -d /run/systemd/system ]] && echo systemd:nginx || echo ocf:heartbeat:nginx)

# copy_configuration pcs|crm: changes to a temporary directory that contains new.cib.
copy_configuration()
{
	tool=$1 work=$(mktemp -d)
	trap 'rm -r "$work"' EXIT
	cd "$work" || exit
	if [[ $tool == pcs ]]; then
		pcs cluster cib old.cib
	else
		export LC_ALL=C.UTF-8 # in the C locale, bash quotes other letters in a form that crm misreads
		cibadmin --query >old.cib
	fi
	cp old.cib new.cib
}

# enable_fencing HEAD_START [AGENT [NAME=VALUE...]]: creates a fence device for each node. HEAD_START is the seconds by which
# the active node of a pair is ahead in a split.
enable_fencing()
{
	PATH=$PATH:/usr/libexec/quorate bash add-fencing "$tool" new.cib "$@"
}

# crm_configure: runs the commands on standard input. There, ${NAME@Q} quotes a value, so that crm takes it as it is.
crm_configure()
{
	CIB_file=$work/new.cib crm configure
}

# set_resource_defaults STICKINESS
set_resource_defaults()
{
	local id values=("resource-stickiness=$1" migration-threshold=3 failure-timeout=10min)

	# pcs and crm name their sets differently. Update the last one, which takes precedence.
	id=$(cibadmin --query --xpath '//rsc_defaults/meta_attributes[not(rule)][last()]' 2>/dev/null |
		grep -oP '<meta_attributes[^>]* id="\K[^"]+') || true
	if [[ $tool == pcs ]]; then
		pcs -f new.cib resource defaults ${id:+set} update ${id:+"$id" meta} "${values[@]}"
	else
		crm_configure <<<"rsc_defaults ${id:+$id:} ${values[*]@Q}"
	fi
}

push_configuration()
{
	if [[ $tool == pcs ]]; then
		pcs cluster cib-push new.cib diff-against=old.cib
	else
		crm_diff --no-version --original old.cib --new new.cib >patch.xml || (($? == 1)) # 1: the files differ
		cibadmin --patch --xml-file patch.xml
	fi
}
