# SPDX-License-Identifier: BSD-3-Clause
#
# What the recipes' pages require on each node. Paths and accounts come from the parameters of the planned resources.
---
- name: Check that the nodes have the programs that the change configures
  vars:
    https_programs: "{{ [quorate_certificate_program] if quorate_wants_https | bool and 'nginx' in quorate_needs else [] }}"
    unseen_programs: "{{ (quorate_plan.programs + https_programs) | reject('in', quorate_state.files) | unique | list }}"
  ansible.builtin.include_tasks: programs.yml
  when: unseen_programs | length > 0 and not (ansible_check_mode and 'quorate' in quorate_missing)

- name: Distribute the secrets of the recipes
  ansible.builtin.include_tasks: shared_secrets.yml
  vars:
    quorate_shared_secrets: "{{ quorate_recipe_secrets }}"
  when: quorate_recipe_secrets | length > 0

- name: Prepare the load balancer
  ansible.builtin.include_tasks: balancer.yml
  when: quorate_plan.balancer_conf | length > 0

- name: Prepare the web server
  ansible.builtin.include_tasks: web.yml
  when: "'nginx' in quorate_needs"

- name: Prepare the replicated directory
  ansible.builtin.include_tasks: content.yml
  when: quorate_plan.directory | length > 0

- name: Prepare the database server
  ansible.builtin.include_tasks: database.yml
  when: quorate_prepare_database | bool and not (ansible_check_mode and quorate_missing)

- name: Adapt the servers' systemd units
  vars:
    drop_ins:
      # systemctl must not start a second server on the data that the cluster's server uses.
      - need: database
        path: /etc/systemd/system/mariadb.service.d/quorate.conf
        content: "[Unit]\nAssertPathExists=!/run/quorate/mysql-db.state\n"
      # systemd restarts a crashed server sooner than Pacemaker would notice it.
      - need: nginx
        path: /etc/systemd/system/nginx.service.d/quorate.conf
        content: "[Service]\nRestart=on-abnormal\n"
    needed: "{{ drop_ins | selectattr('need', 'in', quorate_needs) | list }}"
  quorate_files:
    texts: "{{ needed | items2dict(key_name='path', value_name='content') }}"
  notify: Reload systemd
  when: needed | length > 0 and not (ansible_check_mode and quorate_missing)

- name: Apply the drop-ins
  ansible.builtin.meta: flush_handlers

# Once the resource exists, an active unit on a member is the cluster's.
- name: Hand nginx over to the cluster
  ansible.builtin.systemd:
    name: nginx
    state: "{{ 'stopped' if 'nginx' in quorate_plan.created or not quorate_node.member else omit }}"
    enabled: false
  when: "'nginx' in quorate_needs and not (ansible_check_mode and quorate_missing)"

# Last, because a new password may work only with the parameters that the cluster receives next.
- name: Install the secrets of the inventory
  ansible.builtin.import_tasks: given_secrets.yml
