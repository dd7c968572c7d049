# SPDX-License-Identifier: BSD-3-Clause
#
# docs/operations/alerts.md. Without quorate_alerts, a configuration that was made by hand is left alone.
---
- name: Check quorate_alerts
  ansible.builtin.assert:
    that: quorate_alerts is mapping and not quorate_alerts | reject('in', ['to', 'from', 'command', 'msmtprc']) | list
    fail_msg: quorate_alerts must be a dictionary with the key to or command, and optionally from and msmtprc.
    quiet: true

- name: Configure msmtp
  ansible.builtin.copy:
    dest: /etc/msmtprc
    content: "{{ quorate_alerts.msmtprc }}"
    mode: "0600"
  diff: false
  when: quorate_alerts.msmtprc | default('') is truthy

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
