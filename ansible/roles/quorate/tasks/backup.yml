# SPDX-License-Identifier: BSD-3-Clause
---
- name: Configure the backups
  ansible.builtin.include_tasks: backup_settings.yml
  vars:
    quorate_backup_probe: init

- name: Record the schedule in the cluster
  ansible.builtin.command:
    argv: ["{{ quorate_backup_program }}", "{{ 'enable' if quorate_backup_enabled | bool else 'disable' }}"]
  register: quorate_backup_schedule
  changed_when: quorate_backup_schedule.stdout | length > 0
  when: inventory_hostname == quorate_leader.host

- name: Enable the timer of the backups
  ansible.builtin.systemd:
    name: quorate-backup.timer
    state: started
    enabled: true
  when: not (ansible_check_mode and quorate_missing)
