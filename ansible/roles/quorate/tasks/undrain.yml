# SPDX-License-Identifier: BSD-3-Clause
---
- name: End the drains that the playbooks have begun
  ansible.builtin.script:
    cmd: drain end
    removes: /var/lib/quorate/ansible-drains
  delegate_to: "{{ item }}"
  loop: "{{ quorate_undrain_hosts | default([inventory_hostname]) }}"
  register: quorate_drain
  changed_when: "'changed:' in quorate_drain.stdout | default('')"
