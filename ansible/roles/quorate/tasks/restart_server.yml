# SPDX-License-Identifier: BSD-3-Clause
#
# Restarts the server of the host `item`. One command does every step, so an interrupted playbook leaves none half done.
---
- name: Restart the server with the new settings, or restore its file
  ansible.builtin.command:
    argv: [quorate, restart, db, --timeout, "{{ quorate_timeout | int }}s", --replace, "{{ quorate_settings_file }}",
           --with, "{{ '/dev/stdin' if quorate_database_settings else '/dev/null' }}"]
    stdin: "{{ quorate_settings_text }}"
    stdin_add_newline: false
  changed_when: true
  any_errors_fatal: true
  when: inventory_hostname == item
