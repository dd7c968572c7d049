# SPDX-License-Identifier: BSD-3-Clause
#
# Updates one node as in docs/operations/patching.md.
---
# The update itself resolves the ignored findings.
- name: Stop unless every node is healthy
  ansible.builtin.include_tasks: health.yml
  vars:
    quorate_health_hosts: "{{ groups[quorate_group] }}"
    quorate_health_ignore: [daemon-replaced, mariadb-upgrade-pending]
    quorate_health_timeout: 10

# The status is healthy with a service that is pinned to this node, but the standby would stop it.
- name: Stop unless other nodes could take over the services of this one
  quorate_health:
    require: takeover
    timeout: 10

- name: Find Quorate's packages and refresh the package lists
  ansible.builtin.include_tasks: fetch_packages.yml
  vars:
    quorate_install: "{{ quorate_own_packages }}"

- name: Prepare the update
  when: not ansible_check_mode
  block:
    # Release 0.2.0 cannot undrain where the balancer has stopped; that drain ends after its node's update.
    - name: End the drains of an earlier run
      ansible.builtin.import_tasks: undrain.yml
      vars:
        quorate_undrain_hosts: "{{ groups[quorate_group] }}"
      ignore_errors: true # noqa: ignore-errors

    - name: Stop if apt would refuse Quorate's packages, such as older ones
      ansible.builtin.command:
        argv: "{{ quorate_platform.install.split() + ['--simulate'] + quorate_install_arguments }}"
      changed_when: false
      when: quorate_package_dir is truthy and ansible_facts.os_family == 'Debian'

    - name: Read the node's address
      quorate_node_info:
        record_file: "{{ quorate_record_file }}"
      register: quorate_state

    - name: Stop if this is the last web server in service
      ansible.builtin.script:
        cmd: drain check {{ quorate_state.state.address | quote }}
      delegate_to: "{{ item }}"
      loop: "{{ groups[quorate_group] | reject('eq', inventory_hostname) | list }}"
      changed_when: false

- name: Find the databases on this node
  ansible.builtin.import_tasks: primaries.yml

# With two primaries, the standby moves the writers. Unlike a switchover, it also works while a node runs an earlier release.
- name: Switch the primaries over
  ansible.builtin.command: quorate switchover {{ item.resource | quote }} --timeout {{ quorate_timeout | int }}s
  loop: "{{ quorate_local_primaries }}"
  loop_control:
    label: "{{ item.resource }}"
  changed_when: true
  when: item.promoted | length == 1

- name: Update the node
  when: not ansible_check_mode
  block:
    # The node's own load balancer stops with it.
    - name: Drain the node's web server
      ansible.builtin.script:
        cmd: drain begin {{ quorate_state.state.address | quote }}
      delegate_to: "{{ item }}"
      loop: "{{ groups[quorate_group] | reject('eq', inventory_hostname) | list }}"
      register: quorate_drain
      changed_when: "'changed:' in quorate_drain.stdout"

    - name: Put the node in standby
      ansible.builtin.shell: crm_standby --update on && crm_resource --wait --timeout {{ quorate_timeout | int }}s
      changed_when: true

    - name: Continue only if the other nodes can run the services
      block:
        - name: Wait until the services run elsewhere
          quorate_health:
            require: serving
            timeout: 30
      rescue:
        - name: End the standby
          ansible.builtin.command: crm_standby --delete
          changed_when: true

        - name: End the drain
          ansible.builtin.import_tasks: undrain.yml
          vars:
            quorate_undrain_hosts: "{{ groups[quorate_group] }}"

        - name: Stop the playbook
          ansible.builtin.fail:
            msg: The cluster is not healthy without this node. It was returned to service without an update.

    - name: Stop the cluster services
      ansible.builtin.systemd:
        name: "{{ item }}"
        state: stopped
      loop: [pacemaker, corosync]

    - name: Install the updates; after a failure, the node stays stopped and in standby
      ansible.builtin.command: "{{ quorate_platform.upgrade }}"
      changed_when: true

    - name: Install Quorate from quorate_package_dir
      ansible.builtin.import_tasks: install_packages.yml
      when: quorate_package_dir is truthy

    - name: Reboot
      ansible.builtin.reboot:
        reboot_timeout: "{{ quorate_timeout }}"
      when: quorate_reboot | bool

    - name: Start the cluster services
      ansible.builtin.systemd:
        name: pacemaker
        state: started

    # It stopped with Corosync, and only a reboot would start it again.
    - name: Start the quorum device's client # noqa: command-instead-of-module
      ansible.builtin.shell: |
        systemctl is-enabled --quiet corosync-qdevice && corosync-cmapctl -g quorum.device.model || exit 0
        systemctl start corosync-qdevice
      register: quorate_quorum_client
      changed_when: quorate_quorum_client.stdout | length > 0

    - name: Wait for the node
      ansible.builtin.import_tasks: joined.yml

    - name: Return the node to service
      ansible.builtin.shell: crm_standby --delete && crm_resource --wait --timeout {{ quorate_timeout | int }}s
      changed_when: true

    - name: Wait for the node to catch up
      ansible.builtin.include_tasks: health.yml
      vars:
        quorate_health_ignore: [mariadb-upgrade-pending]

    - name: Send visitors to the node
      ansible.builtin.import_tasks: undrain.yml
      vars:
        quorate_undrain_hosts: "{{ groups[quorate_group] }}"

    - name: Look for outdated system tables
      ansible.builtin.command: quorate check --json
      register: quorate_check
      failed_when: quorate_check.rc > 1
      changed_when: false

    - name: Upgrade the MariaDB system tables
      ansible.builtin.command:
        argv: [sh, -ec, "{{ item }}"]
      loop: >-
        {{ (quorate_check.stdout | from_json).findings | selectattr('rule', 'eq', 'mariadb-upgrade-pending')
           | map(attribute='remedy') | flatten }}
      changed_when: true

    - name: Verify the node
      ansible.builtin.include_tasks: health.yml
