#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
#
# Replicates ACME challenges and the issued certificate. This recipe is added to one that runs nginx.
# Run this script once, on one node. README.md explains the settings.
set -e
export LC_ALL=C.UTF-8 # in the C locale, bash quotes other letters in a form that crm misreads
cd "$(dirname "$0")"
. ./settings

# crm commits the other commands if one fails. Edit a copy of the configuration, and push only the difference.
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
cd "$work"
cibadmin --query >old.cib
cp old.cib new.cib

# ${NAME@Q} quotes a value, so that crm takes it as it is.
CIB_file=$work/new.cib crm configure <<END
primitive certificates ocf:quorate:rsync params directory=/var/lib/quorate-acme port=1874 \
	secrets_file=${secrets_file@Q} exclude='*.new' max_delete_percent=100 \
	hooks='/chain.pem => /usr/libexec/quorate/site-certificate install chain.pem' \
	op start timeout=60s op stop timeout=60s op promote timeout=60s op demote timeout=60s \
	op monitor interval=10s timeout=20s op monitor interval=9s timeout=20s role=Promoted
clone certificates-clone certificates meta promotable=true interleave=true
END

crm_diff --no-version --original old.cib --new new.cib >patch.xml || (($? == 1)) # 1: the files differ
cibadmin --patch --xml-file patch.xml
