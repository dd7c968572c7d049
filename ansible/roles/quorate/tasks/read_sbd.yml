# SPDX-License-Identifier: BSD-3-Clause
#
# Sets quorate_sbd_state. The watchdog and the devices are examined only for a new cluster.
---
- name: Read the state of sbd
  quorate_sbd_info:
    config: "{{ quorate_sbd_config }}"
    watchdog: "{{ quorate_sbd_wanted.quorate_sbd_watchdog if quorate_sbd_is_new | bool else omit }}"
    timeout: "{{ quorate_sbd_seconds }}"
    devices: "{{ quorate_sbd_disks }}"
    nodes: "{{ quorate_nodes | map(attribute='name') | list }}"
  register: quorate_sbd_state
