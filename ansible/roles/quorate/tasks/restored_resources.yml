# SPDX-License-Identifier: BSD-3-Clause
#
# The last step of restore.yml. It precedes the health check, because the site may need these resources, such as PHP.
---
- name: Add the saved resources that no recipe creates
  ansible.builtin.command:
    argv: ["{{ quorate_backup_program }}", add-resources, "{{ quorate_restored_cib }}"]
  register: quorate_added_resources
  changed_when: quorate_added_resources.stdout | length > 0
  when: inventory_hostname == quorate_leader.host

- name: Finish the restore
  ansible.builtin.file:
    path: "{{ quorate_restored_cib }}"
    state: absent
