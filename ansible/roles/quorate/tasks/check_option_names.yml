# SPDX-License-Identifier: BSD-3-Clause
#
# Finds a misspelt setting without stopping a server. --help parses the options, and the empty directory keeps it away from the
# data. If the present options do not pass either, only a start can tell.
---
- name: Let MariaDB check the names of the settings
  ansible.builtin.shell:
    cmd: |
      work=$(mktemp -d) || exit
      trap 'rm -r "$work"' EXIT
      cat >"$work/settings.cnf"
      parse() { PATH=$PATH:/usr/sbin:/usr/libexec mariadbd "$@" --datadir="$work" --skip-log-bin --help --verbose >/dev/null; }
      ! parse 2>/dev/null || parse --defaults-extra-file="$work/settings.cnf"
    stdin: "{{ quorate_settings_text }}"
  changed_when: false
  check_mode: false
  when: quorate_database_settings is truthy
