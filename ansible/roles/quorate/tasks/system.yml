# SPDX-License-Identifier: BSD-3-Clause
---
- name: List the missing packages
  vars:
    wanted:
      - [pacemaker, corosync, "{{ quorate_platform.cluster }}", "{{ quorate_own_packages }}", "{{ quorate_extra_packages }}"]
      - "{{ [] if quorate_installed_packages | intersect(['pcs', 'crmsh']) else quorate_platform.shell }}"
      - "{{ [] if quorate_node.time_service else quorate_time_package }}"
      - "{{ quorate_platform.nginx if 'nginx' in quorate_needs else [] }}"
      - "{{ 'openssl' if 'nginx' in quorate_needs and quorate_wants_https | bool else [] }}"
      - "{{ 'rsync' if 'content' in quorate_needs else [] }}"
      - "{{ ['certbot', 'rsync'] if 'acme' in quorate_recipes else [] }}"
      - "{{ 'restic' if quorate_backup_repository else [] }}"
      - "{{ quorate_platform.database if quorate_prepare_database | bool else [] }}"
  ansible.builtin.set_fact:
    quorate_missing: "{{ wanted | flatten | reject('in', quorate_installed_packages) | list }}"

- name: Install the missing packages
  ansible.builtin.include_tasks: packages.yml
  vars:
    quorate_install: "{{ quorate_missing }}"
  when: quorate_missing | length > 0

# Debian's package starts pcsd, which uses about 500 MB. The playbooks do not need it, and nobody can log in before it is set up.
- name: Disable an unused pcsd on a new node
  when:
    - not quorate_node.member and not quorate_node.pcsd_is_set_up
    - quorate_members | selectattr('runs_pcsd') | list == []
    - "'pcs' in quorate_installed_packages + ([] if ansible_check_mode else quorate_missing)"
  block:
    # pcsd-ruby can ignore SIGTERM, which would delay the run by 90 s and leave a failed unit.
    - name: Stop pcsd # noqa: command-instead-of-module
      ansible.builtin.shell: |
        systemctl is-active pcsd pcsd-ruby
        systemctl kill --signal=KILL pcsd pcsd-ruby
        systemctl stop pcsd pcsd-ruby
        systemctl reset-failed pcsd pcsd-ruby
        ! systemctl is-active --quiet pcsd pcsd-ruby
      register: quorate_pcsd
      changed_when: "'active' in quorate_pcsd.stdout_lines"

    - name: Keep pcsd from starting at boot
      ansible.builtin.systemd:
        name: "{{ item }}"
        enabled: false
      loop: [pcsd, pcsd-ruby]

- name: Provide a stock fence agent
  ansible.builtin.include_tasks: fence_package.yml
  when:
    - ansible_facts.os_family == 'Debian' and quorate_fence_agent | length > 0 and not ansible_check_mode
    - ('/usr/sbin/' ~ quorate_fence_agent) not in quorate_state.files

- name: Synchronize the clock
  ansible.builtin.systemd:
    name: "{{ quorate_platform.chrony_service if quorate_time_package == 'chrony' else quorate_time_package }}"
    state: started
    enabled: true
  when:
    - not quorate_node.time_service and not ansible_check_mode
    - "'chrony' in quorate_missing or 'clock-unsynchronised' not in quorate_check_ignore | default([], true)"

- name: Repeat the checks with the installed packages
  ansible.builtin.include_tasks: check.yml
  vars:
    after_installation: true
  when: not ansible_check_mode and ansible_play_batch | map('extract', hostvars, 'quorate_missing') | flatten | length > 0

- name: Create drop-in directories for systemd-networkd
  ansible.builtin.file:
    path: /etc/systemd/network/{{ item }}.d
    state: directory
    mode: "0755"
  loop: "{{ quorate_node.unprotected_networks }}"

- name: Tell systemd-networkd to keep virtual IPs
  ansible.builtin.copy:
    dest: /etc/systemd/network/{{ item }}.d/quorate.conf
    content: |
      [Network]
      KeepConfiguration=static
      IgnoreCarrierLoss=30s
    mode: "0644"
  loop: "{{ quorate_node.unprotected_networks }}"
  notify: Reload systemd-networkd

- name: Apply the network settings
  ansible.builtin.meta: flush_handlers

- name: Let the nodes reach each other through firewalld
  ansible.builtin.script:
    cmd: >-
      open-firewall {{ 'check' if ansible_check_mode else 'apply' }} {{ quorate_node.address | quote }}
      {{ quorate_nodes | map(attribute='address') | map('quote') | join(' ') }}
  register: quorate_firewall
  changed_when: "'rule family' in quorate_firewall.stdout"
  check_mode: false
  when: quorate_node.firewalld
