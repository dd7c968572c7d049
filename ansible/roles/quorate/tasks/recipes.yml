# SPDX-License-Identifier: BSD-3-Clause
#
# The recipes' scripts run on an empty CIB, which is compared with the cluster's. The nodes are prepared only if that succeeds,
# and the cluster then receives the difference as one change. The differences that remain go to quorate_differences.
---
- name: Apply the recipes
  vars:
    # A failed run leaves this to the next one. With an `always` section, Ansible 2.14 would ignore any_errors_fatal.
    work: /run/quorate-ansible
    quorate_plan: "{{ hostvars[quorate_leader.host].quorate_planner.stdout_lines | last | from_json }}"
  block:
    - name: Read the record of what the role has set up
      ansible.builtin.command:
        argv: [sh, -c, 'test ! -e "$0" || cat "$0"', "{{ quorate_record_file }}"]
      register: quorate_record
      changed_when: false
      check_mode: false

    - name: Plan the change
      when: inventory_hostname == quorate_leader.host
      check_mode: false
      diff: false
      block:
        - name: Create an empty working directory
          ansible.builtin.command:
            argv: [sh, -ec, 'rm -rf "$0"; mkdir -m 700 "$0"', "{{ work }}"]
          changed_when: false

        - name: Copy the recipes' scripts
          ansible.builtin.copy:
            src: "{{ item }}"
            dest: "{{ work }}/{{ item | dirname | basename }}/"
            mode: "0600"
          loop: "{{ query('fileglob', *(['recipes'] | product(quorate_recipes, ['*.sh']) | map('join', '/'))) }}"
          changed_when: false

        - name: Copy their shared steps
          ansible.builtin.copy:
            src: recipes/shared-steps.sh
            dest: "{{ work }}/{{ item }}/"
            mode: "0600"
          loop: "{{ quorate_recipes | list }}"
          changed_when: false

        - name: Write their settings
          ansible.builtin.template:
            src: settings.j2
            dest: "{{ work }}/{{ item }}/settings"
            mode: "0600"
          loop: "{{ quorate_recipes | list }}"
          changed_when: false

        - name: Copy the planner
          ansible.builtin.copy:
            src: "{{ item }}"
            dest: "{{ work }}/"
            mode: "0600"
          loop: [plan.py, comparison.py, cib_items.py, recipe_scripts.py, add-fencing]
          changed_when: false

        - name: Write what is known about earlier runs
          ansible.builtin.template:
            src: history.json.j2
            dest: "{{ work }}/history.json"
            mode: "0600"
          changed_when: false

        - name: Compare the recipes with the cluster; this can take a minute
          ansible.builtin.command: >-
            {{ quorate_python }} {{ work }}/plan.py {{ '--reconfigure' if quorate_reconfigure | bool else '' }} {{ work }}
            {{ 'pcs.sh' if 'pcs' in quorate_installed_packages + quorate_missing else 'crm.sh' }} {{ quorate_recipes | join(' ') }}
          register: quorate_planner
          changed_when: false

        - name: List the changes
          ansible.builtin.debug:
            msg: "{{ quorate_plan.applied }}"
          changed_when: true
          when: quorate_plan.changes | length > 0

    - name: Prepare the nodes
      ansible.builtin.import_tasks: prepare.yml

    - name: Change the cluster's configuration
      ansible.builtin.command: cibadmin --patch --xml-file {{ work }}/patch.xml
      changed_when: true
      when: inventory_hostname == quorate_leader.host and quorate_plan.changes | length > 0

    - name: Compare the nodes with the inventory, and update the record
      vars:
        source: "{{ [inventory_dir, quorate_package_dir | default('', true) | expanduser] | path_join }}/"
        patterns: "{{ [source] | product(quorate_own_packages, [quorate_platform.file_suffix]) | map('join') | list }}"
        wanted:
          check: "{{ ansible_check_mode }}"
          record: "{{ quorate_plan.record }}"
          record_file: "{{ quorate_record_file }}"
          host: "{{ inventory_hostname }}"
          member: "{{ quorate_node.member }}"
          name: "{{ quorate_node_name | default('') }}"
          address: "{{ quorate_address | default('') }}"
          cluster_name: "{{ quorate_cluster_name }}"
          totem: "{{ quorate_totem | default({}, true) | dict2items | rejectattr('key', 'eq', 'key') | list | items2dict }}"
          package_files: "{{ query('fileglob', *patterns) | map('basename') | list if quorate_package_dir else [] }}"
          packages: "{{ [quorate_extra_packages | default([], true)] | flatten }}"
          databases: "{{ quorate_databases }}"
          secrets: "{{ quorate_secrets | list }}"
          generated: ["{{ quorate_plan.secrets_file }}", "{{ quorate_plan.replication_passwd_file }}"]
          balancer_path: "{{ quorate_plan.config }}"
          balancer_text: "{{ '' if quorate_reconfigure | bool else quorate_plan.balancer_wanted }}"
      ansible.builtin.script:
        cmd: compare_node.py {{ wanted | to_json | b64encode }}
        executable: "{{ quorate_python }}"
      register: quorate_comparison
      changed_when: false
      check_mode: false

    - name: Keep the differences for the end of the run
      ansible.builtin.set_fact:
        quorate_differences: >-
          {{ quorate_differences + quorate_plan.differences + quorate_comparison.stdout_lines | last | from_json }}

    - name: Remove the working directory
      ansible.builtin.file:
        path: "{{ work }}"
        state: absent
      changed_when: false
      check_mode: false
      diff: false
      when: inventory_hostname == quorate_leader.host
