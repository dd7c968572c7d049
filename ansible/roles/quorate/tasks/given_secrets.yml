# SPDX-License-Identifier: BSD-3-Clause
#
# Writes the files quorate_given_secrets of quorate_secrets. check.yml has tried the logins that use them.
---
- name: Write the secrets of the inventory
  quorate_files:
    secrets: "{{ dict(quorate_given_secrets | zip(quorate_given_secrets | map('extract', quorate_encoded_secrets))) }}"
  when: quorate_given_secrets | length > 0
