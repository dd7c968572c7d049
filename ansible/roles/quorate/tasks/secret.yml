# SPDX-License-Identifier: BSD-3-Clause
#
# shared_secrets.yml for the one file quorate_secret.path, with an optional prefix and length.
---
- name: Distribute the secret
  ansible.builtin.import_tasks: shared_secrets.yml
  vars:
    quorate_shared_secrets: "{{ {quorate_secret.path: quorate_secret.prefix | default('')} }}"
    quorate_secret_length: "{{ quorate_secret.length | default(32) }}"
