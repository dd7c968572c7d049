# SPDX-License-Identifier: BSD-3-Clause
---
- name: Require a clean quorate status and quorate check
  quorate_health:
    timeout: "{{ quorate_health_timeout | default(quorate_timeout) | int }}"
    ignore: "{{ [quorate_check_ignore, quorate_health_ignore | default([])] | flatten }}"
  delegate_to: "{{ item }}"
  loop: "{{ quorate_health_hosts | default([inventory_hostname]) }}"
