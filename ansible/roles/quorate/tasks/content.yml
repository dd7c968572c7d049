# SPDX-License-Identifier: BSD-3-Clause
---
- name: Look for the replicated directory
  ansible.builtin.stat:
    path: "{{ quorate_plan.directory }}"
  register: quorate_directory

- name: Create the replicated directory
  ansible.builtin.file:
    path: "{{ quorate_plan.directory }}"
    state: directory
    mode: "0755"
    setype: httpd_sys_content_t
  when: not quorate_directory.stat.exists

- name: Set up the first content
  when: "'site' in quorate_plan.created and not ansible_check_mode"
  vars:
    holders: "{{ ansible_play_batch | map('extract', hostvars, ['quorate_content', 'stdout']) | select | list }}"
  block:
    - name: Look for existing content
      ansible.builtin.command:
        argv: [find, "{{ quorate_plan.directory }}/", -mindepth, "1", -maxdepth, "1", -not, -name, lost+found, -print, -quit]
      register: quorate_content
      changed_when: false

    - name: Require a single origin of the content
      ansible.builtin.assert:
        that: holders | length <= 1 or quorate_data_is_replicated | bool
        fail_msg: >-
          Several nodes have files in {{ quorate_plan.directory }}. Move them away on all but one, or set
          quorate_data_is_replicated if they are copies of each other.
        quiet: true

    # One task, because another run would take a partial site for existing content.
    - name: Create an example site if no node has content
      ansible.builtin.shell:
        cmd: umask 022 && cat >site.conf && mkdir html && echo 'It works.' >html/index.html
        chdir: "{{ quorate_plan.directory }}"
        stdin: |-
          server {
              include /etc/quorate/nginx.conf;
              root {{ (quorate_plan.directory ~ '/html') | to_json(ensure_ascii=false) }};
          }
      changed_when: true
      when: inventory_hostname == quorate_leader.host and holders == []

    # The other nodes run the same command as a hook when they receive the file.
    - name: Install the server block
      ansible.builtin.command:
        cmd: "{{ quorate_plan.hooks.split(';')[0].split('=>', 1)[1] }}"
        chdir: "{{ quorate_plan.directory }}"
        removes: site.conf
