# SPDX-License-Identifier: BSD-3-Clause
#
# Applies quorate_database_settings to the servers that the cluster runs, as in docs/operations/server-settings.md. Only
# `quorate restart` replaces the file, so an equal file without a backup is in effect.
---
- name: Look for the file of the database settings
  ansible.builtin.find:
    paths: "{{ quorate_settings_file | dirname }}"
    patterns: ["{{ quorate_settings_file | basename }}", "{{ quorate_settings_file | basename }}.previous"]
    get_checksum: true
  register: quorate_settings_found

- name: Compare the database settings
  vars:
    checksums: "{{ quorate_settings_found.files | items2dict(key_name='path', value_name='checksum') }}"
    differs: "{{ checksums[quorate_settings_file] | default('' | hash('sha1')) != quorate_settings_text | hash('sha1') }}"
  ansible.builtin.set_fact:
    quorate_settings_state: >-
      {{ 'interrupted' if quorate_settings_file ~ '.previous' in checksums else 'differs' if differs | bool else 'current' }}

- name: Report changed database settings
  ansible.builtin.set_fact:
    quorate_differences: "{{ quorate_differences + [line] }}"
  vars:
    line: >-
      quorate_database_settings: other settings on {{ inventory_hostname }} than in the inventory.
      To apply: run the playbook with -e quorate_reconfigure=true, which restarts that server
  changed_when: quorate_reconfigure | bool
  when: quorate_settings_state != 'current' and (ansible_check_mode or not quorate_reconfigure | bool)

- name: Restart the servers with changed settings
  ansible.builtin.include_tasks: rolling_restart.yml
  when:
    - quorate_reconfigure | bool and not ansible_check_mode
    - ansible_play_batch | map('extract', hostvars, 'quorate_settings_state') | reject('eq', 'current') | list != []
