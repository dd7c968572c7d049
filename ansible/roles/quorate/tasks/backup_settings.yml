# SPDX-License-Identifier: BSD-3-Clause
#
# Replaces the settings only if the command quorate_backup_probe succeeds with them, so that a wrong password never
# replaces the right one.
---
- name: Create the directory of the backup settings
  ansible.builtin.command:
    argv: [install, --directory, /etc/quorate]
    creates: /etc/quorate

# The first node creates the repository.
- name: Open the repository, and write the backup settings
  ansible.builtin.template:
    src: backup.conf.j2
    dest: /etc/quorate/backup.conf
    owner: root
    mode: "0600"
    validate: "{{ quorate_backup_program }} --config %s {{ quorate_backup_probe }}"
  throttle: 1
  diff: false
