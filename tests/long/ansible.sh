# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Runs the playbooks of the quorate-ansible package on the test cluster's client, over ssh. Source it, then:
#
#	controller_up                  after machines_up; $inventory is then the package's example
#	set_variable NAME JSON         sets a variable of the group in $inventory; null removes it
#	set_host NODE JSON             likewise for a host
#	use_inventory NAME             replaces $inventory with the example inventories/NAME.yml
#	require_emulated_api           ends the test unless $inventory directs the cloud agents at $emulated_api
#	playbook NAME [ARGUMENT...]    runs a file or a collection's playbook; its output is in $work/output
#	interrupted_at TASK NAME ...   runs a playbook, and interrupts it as Ctrl-C does when that task starts
#	changed_tasks                  prints the number of changes in that output, for each host
#	services                       prints what a run of another release's playbooks must not change
#	refused WHAT TEXT ARGUMENT...  checks that the playbook fails with that text, and that no node has changed
#	check_idempotent               checks that site.yml reports no change and makes none, with and without --check
#	check_no_secret_in_output      of any playbook so far
#
# PLAYBOOKS names another directory of playbooks, and ANSIBLE_PLAYBOOK another release of the program.

# shellcheck source-path=SCRIPTDIR source=systemd-cluster.sh
. "${BASH_SOURCE[0]%/*}/systemd-cluster.sh"

readonly emulated_api=https://192.0.2.254/digitalocean

edit_inventory()
{
	/usr/bin/python3 - "$inventory" "$@" <<'END'
import json, pathlib, sys, yaml

file, section, name, value = pathlib.Path(sys.argv[1]), *sys.argv[2:]
inventory = yaml.safe_load(file.read_text())
inventory["quorate"][section][name] = json.loads(value)
if value == "null":
    del inventory["quorate"][section][name]
file.write_text(yaml.safe_dump(inventory, sort_keys=False))
END
}

set_variable()
{
	edit_inventory vars "$@" || need "setup: the entry $1 is updated in the Ansible inventory" false
}

set_host()
{
	edit_inventory hosts "$@" || need "setup: the entry $1 is updated in the Ansible inventory" false
}

# floatip logs in with the fence device's parameters too.
require_emulated_api()
{
	need "setup: both cloud agents are directed at the emulator" /usr/bin/python3 -c 'import sys, yaml
assert yaml.safe_load(open(sys.argv[1]))["quorate"]["vars"]["quorate_fence_parameters"]["api_url"] == sys.argv[2]' "$inventory" "$emulated_api"
}

# Moves the fence device's credentials from the nodes to the controller.
prepare_controller()
{
	mkdir "$work/build" && ln -s "$LAB_PACKAGES" "$work/build/deb" &&
		on n1 cat /etc/quorate/bmc.secret >"$work/bmc.secret" && on n1 cat /etc/quorate/cloud.pem >"$work/bmc.pem" &&
		ssh-keygen -q -t ed25519 -N '' -f "$work/key" &&
		on_every_node sh -ec "rm -r /etc/quorate; mkdir -p /root/.ssh; echo '$(<"$work/key.pub")' >/root/.ssh/authorized_keys"
}

controller_up()
{
	inventory=$work/inventory.yml
	if [[ -z ${PLAYBOOKS:-} ]]; then
		need "setup: playbooks are unpacked" dpkg-deb --extract "$LAB_PACKAGES"/quorate-ansible_*.deb "$work"
		PLAYBOOKS=$work/usr/share/quorate/ansible
	fi
	need "setup: the Ansible controller's ssh key is installed on the nodes" prepare_controller
	use_inventory_file "$PLAYBOOKS/inventory.yml"
}

use_inventory()
{
	use_inventory_file "$PLAYBOOKS/inventories/$1.yml"
}

use_inventory_file()
{
	cp "$1" "$inventory"
	# The nodes share this machine's clock and kernel.
	set_variable quorate_check_ignore '["clock-unsynchronised", "module-missing"]'
}

playbook()
{
	local status=0 name=$1

	[[ $name != *.yml ]] || name=$PLAYBOOKS/$name
	lab client -- env HOME="$work" LC_ALL=C.UTF-8 ANSIBLE_HOST_KEY_CHECKING=false ANSIBLE_SSH_CONTROL_PATH="$work/%%h" \
		"${ANSIBLE_PLAYBOOK:-ansible-playbook}" --private-key "$work/key" --ssh-common-args '-o UserKnownHostsFile=/dev/null' \
		--inventory "$inventory" "$name" "${@:2}" >"$work/output" 2>&1 </dev/null || status=$?
	cat "$work/output" >>"$work/all-output"
	grep -E -A 25 '^(fatal|failed|ERROR|\[ERROR)' "$work/output" | cut -c 1-3000 | head -n 60
	return "$status"
}

interrupted_at()
{
	local job

	cat >"$work/recorded" <<-END
		#!/bin/sh
		echo \$\$ >"$work/pid"
		exec env --default-signal=INT setsid "${ANSIBLE_PLAYBOOK:-ansible-playbook}" "\$@"
	END
	chmod +x "$work/recorded"
	: >"$work/output"
	ANSIBLE_PLAYBOOK=$work/recorded playbook "${@:2}" &
	job=$!
	until grep -qF ": $1]" "$work/output"; do
		kill -0 "$job" || ! echo "the playbook has ended before that task" || return
		sleep 0.1
	done
	kill -INT -- "-$(<"$work/pid")"
	! wait "$job" || ! grep -F -A 30 ": $1]" "$work/output"
}

changed_tasks()
{
	sed -n '/^PLAY RECAP/,$s/^n[0-9] .* changed=\([0-9]*\) .*/\1/p' "$work/output" | xargs
}

# The replication state in the CIB changes with every commit.
state_of_nodes()
{
	local node

	for node in "${nodes[@]}"; do
		on "$node" sh -c 'find /etc /var/lib/dpkg/status -type f -exec cksum {} + | sort
			pidof corosync pacemakerd mariadbd
			cat /run/nginx.pid
			cibadmin --query --scope configuration | grep -v quorate-ledger' 2>&1 | sed "s/^/$node: /"
	done
}

# What must survive a run of another release. The replication state in the CIB changes with every commit.
services()
{
	local node

	for node in "${nodes[@]}"; do
		on "$node" sh -c 'pidof corosync pacemakerd mariadbd
			cat /run/nginx.pid
			cksum /etc/quorate/*.secret /etc/quorate/site.pem /etc/corosync/*.conf /etc/corosync/authkey
			systemctl is-enabled pcsd
			systemctl is-active pcsd
			cibadmin --query --scope configuration | grep -v quorate-ledger' 2>&1 | sed "s/^/$node: /"
	done
}

check_unchanged()
{
	check "$1: the playbook has changed no node" diff "$work/before" <(state_of_nodes)
}

error_matches()
{
	cat "$work/error"
	grep -q -- "$1" "$work/error"
}

refused()
{
	state_of_nodes >"$work/before"
	playbook "${@:3}" >"$work/error"
	check_is "invalid scenario '$1': ansible-playbook fails" "$?" 2
	check "invalid scenario '$1': ansible-playbook's error message names the cause" error_matches "$2"
	check_unchanged "$1"
}

check_idempotent()
{
	local option

	state_of_nodes >"$work/before"
	for option in --check -vvv; do
		check "a repeated site.yml with $option succeeds" playbook site.yml --diff "$option"
		check_is "a repeated site.yml with $option reports no change" "$(changed_tasks | tr ' ' '\n' | sort -u)" 0
	done
	check_unchanged "site.yml repeated with --check and with -vvv"
}

check_no_secret_in_output()
{
	# shellcheck disable=SC2016 # expanded on the node
	on n1 sh -c 'for file in /etc/quorate/*.secret /etc/corosync/authkey; do
		grep -aoE "[[:alnum:]-]{12}" "$file"; head -c 12 "$file" | base64; done' >"$work/secrets"
	check "setup: the secrets on n1 are collected to search the playbooks' output" test "$(wc -l <"$work/secrets")" -ge 6
	check_is "the playbooks' output contains no secret" "$(grep -cFf "$work/secrets" "$work/all-output")" 0
}
