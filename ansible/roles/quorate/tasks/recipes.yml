# SPDX-License-Identifier: BSD-3-Clause
#
# The recipes' scripts run on an empty CIB, which is compared with the cluster's. The nodes are prepared only if that succeeds,
# and the cluster then receives the difference as one change. The differences that remain go to quorate_differences.
---
- name: Compare the recipes with the cluster; this can take a minute
  quorate_configuration: &arguments
    recipes: "{{ lookup('template', 'recipes.j2') | from_json }}"
    known_resources: "{{ lookup('template', 'known_resources.j2') | from_json }}"
    tool: "{{ 'pcs' if 'pcs' in quorate_installed_packages + quorate_missing else 'crm' }}"
    reconfigure: "{{ quorate_reconfigure | bool }}"
    record: >-
      {{ (([quorate_leader.host] + ansible_play_batch) | map('extract', hostvars, ['quorate_state', 'record']) | select | list
          + [{}]) | first }}
  check_mode: true
  register: quorate_planner
  changed_when: false
  when: inventory_hostname == quorate_leader.host

- name: Give the plan to all nodes
  ansible.builtin.set_fact:
    quorate_plan: "{{ hostvars[quorate_leader.host].quorate_planner.plan }}"

- name: List the changes
  ansible.builtin.debug:
    msg: "{{ quorate_plan.applied }}"
  changed_when: true
  when: inventory_hostname == quorate_leader.host and quorate_plan.changes | length > 0

- name: Prepare the nodes
  ansible.builtin.import_tasks: prepare.yml

- name: Change the cluster's configuration
  quorate_configuration: *arguments
  when: inventory_hostname == quorate_leader.host and quorate_plan.changes | length > 0 and not ansible_check_mode

- name: Compare the nodes with the inventory, and update the record
  vars:
    source: "{{ [inventory_dir, quorate_package_dir | default('', true) | expanduser] | path_join }}/"
    patterns: "{{ [source] | product(quorate_own_packages, [quorate_platform.file_suffix]) | map('join') | list }}"
  quorate_record:
    record: "{{ quorate_plan.record }}"
    record_file: "{{ quorate_record_file }}"
    host: "{{ inventory_hostname }}"
    member: "{{ quorate_node.member }}"
    name: "{{ quorate_node_name | default('') }}"
    address: "{{ quorate_address | default('') }}"
    cluster_name: "{{ quorate_cluster_name }}"
    totem: "{{ quorate_totem | default({}, true) | dict2items | rejectattr('key', 'eq', 'key') | list | items2dict }}"
    package_files: "{{ query('fileglob', *patterns) | map('basename') | list if quorate_package_dir else [] }}"
    packages: "{{ [quorate_extra_packages | default([], true)] | flatten }}"
    databases: "{{ quorate_databases | list }}"
    secrets: "{{ quorate_encoded_secrets | list }}"
    generated: ["{{ quorate_plan.secrets_file }}", "{{ quorate_plan.replication_passwd_file }}"]
    balancer_path: "{{ quorate_plan.config }}"
    balancer_text: "{{ '' if quorate_reconfigure | bool else quorate_plan.balancer_wanted }}"
  register: quorate_comparison
  # The record is the role's own bookkeeping, and no change of the site.
  changed_when: false

- name: Keep the differences for the end of the run
  ansible.builtin.set_fact:
    quorate_differences: "{{ quorate_differences + quorate_plan.differences + quorate_comparison.differences }}"
