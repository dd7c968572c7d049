# SPDX-License-Identifier: BSD-3-Clause
#
# Ansible finds quorate.cluster.restore only in this directory.
---
- name: Run restore.yml
  ansible.builtin.import_playbook: ../restore.yml
