# SPDX-License-Identifier: BSD-3-Clause
#
# quorate_shared_secrets maps paths to prefixes. Gives every node the same files: those that a node already has, the values in
# quorate_secrets, or the prefix followed by random characters. A secret that may be in use is never replaced.
---
- name: Read the secrets
  ansible.builtin.command:
    argv: "{{ ['sh', '-ec', script, 'sh'] + quorate_shared_secrets | list }}"
    strip_empty_ends: false
  vars:
    script: for file; do test ! -e "$file" || base64 --wrap=0 "$file"; echo; done
  register: quorate_secret_files
  changed_when: false
  check_mode: false
  no_log: true

- name: Distribute the secrets
  vars:
    paths: "{{ quorate_shared_secrets | list }}"
    files: "{{ ansible_play_batch | map('extract', hostvars, ['quorate_secret_files', 'stdout_lines']) | list }}"
    copies: "{{ (files | map(attribute=paths.index(secret_path)) | list + [quorate_encoded_secrets.get(secret_path, '')]) | select | list }}"
    missing: "{{ paths | zip(quorate_secret_files.stdout_lines) | rejectattr('1') | map('first') | list }}"
  block:
    - name: Compare the copies of the secrets
      ansible.builtin.assert:
        that: copies | map('b64decode', 'latin-1') | map('trim') | unique(case_sensitive=true) | list | length <= 1
        fail_msg: >-
          {{ secret_path }} differs between the nodes, or from quorate_secrets. The role never replaces it; see
          docs/operations/password-rotation.md.
        quiet: true
      loop: "{{ paths }}"
      loop_control:
        loop_var: secret_path

    - name: Choose the contents of the secrets
      vars:
        random: "{{ lookup('password', '/dev/null chars=ascii_letters,digits length=' ~ quorate_secret_length | default(32)) }}"
        content: "{{ copies[0] if copies else (quorate_shared_secrets[secret_path] ~ random ~ '\n') | b64encode }}"
      ansible.builtin.set_fact:
        quorate_secret_contents: "{{ quorate_secret_contents | default({}) | combine({secret_path: content}) }}"
      loop: "{{ paths if inventory_hostname == quorate_leader.host and '' in files | flatten else [] }}"
      loop_control:
        loop_var: secret_path
      no_log: true

    - name: Write the missing secrets
      quorate_files:
        secrets: "{{ dict(missing | zip(missing | map('extract', hostvars[quorate_leader.host].quorate_secret_contents))) }}"
      when: missing | length > 0
