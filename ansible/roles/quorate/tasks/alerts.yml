# SPDX-License-Identifier: BSD-3-Clause
#
# docs/operations/alerts.md. Without quorate_alerts, a configuration that was made by hand is left alone.
---
- name: Check quorate_alerts
  ansible.builtin.assert:
    that: quorate_alerts is mapping and not quorate_alerts | reject('in', ['to', 'from', 'command', 'msmtprc']) | list
    fail_msg: quorate_alerts must be a dictionary with the key to or command, and optionally from and msmtprc.
    quiet: true

- name: Set up msmtp
  when: quorate_alerts.msmtprc | default('') is truthy
  block:
    - name: Look up the web server's group
      ansible.builtin.command: getent group www-data apache
      register: quorate_web_groups
      failed_when: quorate_web_groups.rc not in [0, 2]
      changed_when: false
      check_mode: false

    # msmtp runs as its caller, and needs a sender, which PHP's mail() does not pass.
    - name: Configure msmtp
      vars:
        sender: "{{ quorate_alerts['from'] | default('', true) }}"
        names_sender: >-
          {{ quorate_alerts.msmtprc.splitlines() | map('trim') | select('match', '(auto_)?from[^_a-z]') | list is truthy }}
      ansible.builtin.copy:
        dest: /etc/msmtprc
        content: "{{ quorate_alerts.msmtprc }}{{ '\nfrom ' ~ sender ~ '\n' if sender and not names_sender | bool else '' }}"
        owner: root
        group: "{{ quorate_web_groups.stdout.split(':')[0] or 'root' }}"
        mode: "{{ '0640' if 'password' in quorate_alerts.msmtprc | lower else '0644' }}"
      diff: false

- name: Create the directory for the alerts' configuration
  ansible.builtin.file:
    path: /etc/quorate
    state: directory
    mode: u+rwx

# A node keeps its previous configuration unless it can send a message with the new one.
- name: Send a test message, and install the alerts' configuration
  ansible.builtin.copy:
    dest: /etc/quorate/alert.conf
    content: |
      to={{ [quorate_alerts.to | default([], true)] | flatten | join(', ') }}
      from={{ quorate_alerts['from'] | default('', true) }}
      command={{ quorate_alerts.command | default('', true) | trim }}
    mode: "0600"
    validate: quorate alert --test --config %s
  diff: false

- name: Enable the timer that sends alerts
  ansible.builtin.systemd:
    name: quorate-alert.timer
    state: started
    enabled: true
  register: quorate_alert_timer
  # With --check, the package may not be installed yet.
  failed_when: quorate_alert_timer is failed and not ansible_check_mode
