# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Runs the Ansible role's modules without a playbook, in a sandbox. Source it after sandbox_prepare.
#
#	module NAME                        reads the arguments as JSON, and prints the result
#	recipe_arguments TOOL RECIPE...    prints the arguments of quorate_configuration for these recipes of $WORK/recipes

role=${PLAYBOOKS:-$TOP/ansible}/roles/quorate
mount -t tmpfs tmpfs /run || exit 1

module()
{
	/usr/bin/python3 -B "$TOP/tests/conformance/ansible_module.py" "$role" "$1"
}

recipe_arguments()
{
	local recipe file

	for recipe in "${@:2}"; do
		for file in "$WORK/recipes/$recipe"/{settings,*.sh} "$role/files/"{add-fencing,recipe-steps}; do
			jq -Rs --arg name "${file##*/}" '{($name): .}' "$file"
		done | jq -s --arg name "$recipe" '{$name, files: add}'
	done | jq -s --arg tool "$1" '{$tool, recipes: .}'
}
