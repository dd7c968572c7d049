# SPDX-License-Identifier: BSD-3-Clause
#
# The role does not upgrade installed packages, so a node's can be older than the recipes.
---
- name: Look for Quorate's programs that the change configures
  ansible.builtin.stat:
    path: "{{ item }}"
    get_checksum: false
  loop: "{{ unseen_programs }}"
  register: quorate_program_files

- name: Require these programs
  vars:
    absent: >-
      {{ quorate_program_files.results | default([]) | selectattr('stat', 'defined') | rejectattr('stat.exists')
         | map(attribute='item') | list }}
  ansible.builtin.assert:
    that: absent == []
    fail_msg: >-
      The recipes use {{ absent | join(', ') }}, which this node's version of Quorate does not provide. Upgrade the
      nodes with patch.yml, and run the playbook again.
    quiet: true
