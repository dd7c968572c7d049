# SPDX-License-Identifier: BSD-3-Clause
---
- name: Check the names
  ansible.builtin.import_tasks: check_option_names.yml

# Its server may be down, and no other may stop until it is back.
- name: Finish the node of an interrupted run
  ansible.builtin.include_tasks: restart_server.yml
  loop: "{{ ansible_play_batch }}"
  when: hostvars[item].quorate_settings_state == 'interrupted'

# A node that has just joined may need a full copy first. Each attempt waits for 15 s.
- name: Wait until the servers can be restarted, and find their order
  ansible.builtin.command: quorate restart db --dry-run --json
  register: quorate_restart_plan
  until: quorate_restart_plan.rc != 1
  retries: "{{ [quorate_timeout | int // 20, 1] | max }}"
  delay: 5
  changed_when: false
  any_errors_fatal: true
  when: inventory_hostname == quorate_leader.host

- name: Restart one server at a time
  vars:
    hosts_by_name: "{{ quorate_nodes | items2dict(key_name='name', value_name='host') }}"
    order: "{{ (hostvars[quorate_leader.host].quorate_restart_plan.stdout | from_json).order }}"
  ansible.builtin.include_tasks: restart_server.yml
  loop: "{{ order | map('extract', hosts_by_name) | list }}"
  when: hostvars[item].quorate_settings_state == 'differs'
