# SPDX-License-Identifier: BSD-3-Clause
#
# Describes the nodes in facts. Changes nothing.
---
- name: Read the state of the node
  quorate_node_info:
    record_file: "{{ quorate_record_file }}"
  register: quorate_state

- name: Determine the name and address of the node
  vars:
    state: "{{ quorate_state.state }}"
    node_name: "{{ state.name or quorate_node_name | default(inventory_hostname) }}"
    own: "{{ ansible_facts.all_ipv4_addresses | default([]) + ansible_facts.all_ipv6_addresses | default([]) }}"
    preferred: ["{{ state.address }}", "{{ ansible_host }}", "{{ ansible_facts.default_ipv4.address | default('') }}"]
    identity:
      host: "{{ inventory_hostname }}"
      name: "{{ node_name }}"
      address: "{{ quorate_address | default((preferred | select('in', own) | list + own + ['']) | first) }}"
      ssh_address: "{{ ansible_host if ansible_host in own else '' }}"
      fence_port: "{{ quorate_fence_port | default(node_name) }}"
  ansible.builtin.set_fact:
    quorate_node: "{{ state | combine(identity) }}"
    quorate_installed_packages: "{{ quorate_state.packages }}"

# Facts instead of variables, which Ansible would evaluate again in every task that uses them.
- name: List the nodes
  ansible.builtin.set_fact:
    quorate_nodes: "{{ groups[quorate_group] | map('extract', hostvars, 'quorate_node') | list }}"

# A member is a node on which Pacemaker has run with this cluster's configuration.
- name: Choose the node that leads the changes
  vars:
    members: "{{ quorate_nodes | selectattr('member') | list }}"
  ansible.builtin.set_fact:
    quorate_members: "{{ members }}"
    quorate_leader: "{{ (members + quorate_nodes | selectattr('corosync') | list + quorate_nodes) | first }}"
