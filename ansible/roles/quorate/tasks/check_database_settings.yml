# SPDX-License-Identifier: BSD-3-Clause
#
# Refuses what a restart would not reveal. A server starts with most of the reserved settings, but then loses its data,
# its place in the replication, or the ability to take over.
---
- name: Check the database settings
  when: quorate_database_settings is truthy
  vars:
    reserved:
      - server_id|port|socket|bind_address|networking|user|pid_file|log_error|grant_tables
      - log_bin|log_bin_index|log_basename|log_(slave|replica)_updates|relay_log|relay_log_(index|purge|recovery|info_file)
      - read_only|innodb_read_only|innodb_force_recovery|slave_start|report_host|auto_increment_(increment|offset)
      - rpl_semi_sync_.*|gtid_(domain_id|strict_mode|mode)|master_info_file|binlog_storage_engine
      - (replicate_(wild_)?|binlog_)(do|ignore)_(db|table)|slave_skip_errors
      - datadir|innodb_data_(home_dir|file_path)|innodb_log_group_home_dir|innodb_undo_directory|aria_log_dir_path
    is_mapping: "{{ quorate_database_settings is mapping }}"
    entries: "{{ quorate_database_settings | dict2items if is_mapping | bool else [] }}"
    names: "{{ entries | map(attribute='key') | map('string') | list }}"
    invalid: >-
      {{ names | reject('match', '[A-Za-z][A-Za-z0-9_.-]*\Z') | list
         + entries | selectattr('value', 'mapping') | map(attribute='key') | list }}
    refused: >-
      {{ names | map('lower') | map('replace', '-', '_')
         | select('match', '(loose_)?((skip|enable|disable|maximum|autoset)_)?(' ~ reserved | join('|') ~ ')$') | list }}
  ansible.builtin.assert:
    that: is_mapping | bool and 'database' in quorate_needs and invalid == [] and refused == []
    fail_msg: >-
      quorate_database_settings
      {% if 'database' not in quorate_needs %}needs a recipe with a database. Add one, or remove the variable.
      {% elif not is_mapping | bool or invalid %}must map the names of options to values or lists. Correct
      {{ invalid | join(', ') or 'the variable' }}.
      {% else %}must not contain {{ refused | join(', ') }}, on which the replication depends. Remove it.{% endif %}
    quiet: true
