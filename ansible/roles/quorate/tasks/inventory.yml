# SPDX-License-Identifier: BSD-3-Clause
---
# Without the other nodes, a blank node could not be told from the first node of a new cluster.
- name: Require all nodes of the cluster
  ansible.builtin.assert:
    that: ansible_play_batch | sort == groups[quorate_group] | default([]) | sort
    fail_msg: >-
      The play must run on exactly the hosts of the group {{ quorate_group }}, without --limit or serial, and all must be
      reachable.
    quiet: true

- name: Accept variables that are left empty
  ansible.builtin.set_fact:
    "{{ item.key }}": "{{ item.value }}"
  with_dict:
    quorate_databases: []
    quorate_fence_agent: ""
    quorate_fence_parameters: {}
    quorate_secrets: {}
  when: not lookup('vars', item.key)

# The previous task has shown errors such as a file that a lookup cannot find, which this one would hide.
- name: Encode the secrets and the fence device's parameters
  ansible.builtin.set_fact:
    quorate_encoded_secrets: >-
      {{ lookup('template', 'literal.j2', template_vars={'variable': 'quorate_secrets', 'scalars': false}) | from_json }}
    quorate_encoded_fence_parameters: >-
      {{ lookup('template', 'literal.j2', template_vars={'variable': 'quorate_fence_parameters', 'scalars': true}) | from_json }}
  no_log: true

- name: Pin the BMCs' certificates
  vars:
    certified_hosts: >-
      {{ groups[quorate_group] | map('extract', hostvars) | selectattr('quorate_fence_certificate', 'defined')
         | selectattr('quorate_fence_certificate') | map(attribute='inventory_hostname') | list }}
    ca_file: "{{ (quorate_encoded_fence_parameters.get('ca_file') or '') | b64decode }}"
  when: certified_hosts | length > 0
  block:
    - name: Require a file for the BMCs' certificates
      ansible.builtin.assert:
        that: ca_file is match('/')
        fail_msg: quorate_fence_certificate needs the absolute path ca_file in quorate_fence_parameters.
        quiet: true

    - name: Tie each BMC's certificate to its address
      ansible.builtin.set_fact:
        quorate_encoded_secrets: "{{ quorate_encoded_secrets | combine({ca_file: lookup('template', 'bmc_certificates.j2') | b64encode}) }}"
      no_log: true
