# SPDX-License-Identifier: BSD-3-Clause
#
# Gives nginx and the application the site's names, addresses and certificate. The server block belongs to the
# administrator, and includes /etc/quorate/nginx.conf.
---
- name: Describe the site
  vars:
    planned: "{{ quorate_plan.parameters }}"
    balancer: "{{ planned.get('balancer', {}) if 'web-cluster' in quorate_recipes or 'visitors' in quorate_plan.abandoned else {} }}"
    address: '(?<![^\s,])(?:[0-9.]{7,}|[0-9A-Fa-f]*:[0-9A-Fa-f:]+)'
    public: "{{ ['visitors', 'addresses', 'address'] | select('in', planned) | map('extract', planned) | list }}"
    writer_names: "{{ ['database', 'writer'] | select('in', planned) | list }}"
    writers: "{{ (writer_names | reject('in', quorate_plan.abandoned) | list or writer_names) | map('extract', planned) | list }}"
    served_tls: "{{ quorate_nodes | map(attribute='serves_tls') is any }}"
  ansible.builtin.set_fact:
    quorate_site_hosts: >-
      {{ ([balancer.get('check_host')] + quorate_site_names | default([], true)
          + quorate_recipes.get('acme', {}).get('names', '').split()) | select | unique | list }}
    quorate_site_addresses: "{{ public | map(attribute='ip', default='') | join(' ') | regex_findall(address) }}"
    quorate_site_source: "{{ (planned.address.ip | regex_search(address) or '') if 'content' in quorate_needs else '' }}"
    quorate_site_web_servers: "{{ balancer.get('realservers', '') | regex_findall(address) }}"
    quorate_site_database: "{{ writers | map(attribute='ip') | join(' ') | regex_search(address) or '' }}"
    # Visitors, redirects and the balancer's check rely on TLS once it is served.
    quorate_site_tls: >-
      {{ quorate_wants_https | bool or balancer.get('check') == 'https' or (served_tls | bool and not quorate_reconfigure | bool) }}
    quorate_site_needs_tls: "{{ balancer.get('check') == 'https' }}"
    quorate_site_block: "{{ quorate_plan.directory ~ '/site.conf' if 'content' in quorate_needs else '' }}"

- name: Report TLS that the inventory no longer asks for
  vars:
    line: >-
      quorate_https: true in the cluster, false in the inventory. To apply: remove any redirect to HTTPS from the server block,
      and run the playbook with -e quorate_reconfigure=true
  ansible.builtin.set_fact:
    quorate_differences: "{{ quorate_differences + [line] }}"
  when: quorate_site_tls | bool and not quorate_wants_https | bool

- name: Create the directory of the site's settings
  ansible.builtin.command:
    argv: [install, --directory, /etc/quorate]
    creates: /etc/quorate
  when: "'/etc/quorate' not in quorate_state.files"

- name: Install the certificate
  ansible.builtin.include_tasks: certificate.yml
  when: quorate_site_tls | bool and not (ansible_check_mode and quorate_missing | length > 0)

- name: Look for the certificate's timer
  ansible.builtin.stat:
    path: /etc/systemd/system/timers.target.wants/quorate-certificate.timer
    get_checksum: false
  register: quorate_timer_link
  when: not quorate_site_tls | bool

- name: Disable the timer of a certificate that is no longer served
  ansible.builtin.systemd:
    name: quorate-certificate.timer
    state: stopped
    enabled: false
  when: quorate_timer_link.stat.exists | default(false)

- name: Set up the renewal by ACME
  ansible.builtin.import_tasks: acme.yml

# load-nginx-conf rolls back to this copy. Earlier playbooks kept none.
- name: Keep the settings that nginx has used so far
  ansible.builtin.command:
    argv: [cp, -p, /etc/quorate/nginx.conf, /etc/quorate/nginx.conf.accepted]
    creates: /etc/quorate/nginx.conf.accepted
    removes: /etc/quorate/nginx.conf
  when: "'/etc/quorate/nginx.conf.accepted' not in quorate_state.files"

- name: Write the site's settings for nginx
  quorate_files:
    texts:
      /etc/quorate/nginx.conf: "{{ lookup('template', 'nginx.conf.j2') }}"

- name: Apply the site's settings
  ansible.builtin.script: load-nginx-conf
  register: quorate_nginx_load
  changed_when: "'changed:' in quorate_nginx_load.stdout"
  when: not ansible_check_mode

- name: Write the addresses from which nodes pass requests to the source
  vars:
    quorate_site_proxies: >-
      {{ ([quorate_site_source] + quorate_site_web_servers + quorate_nodes | map(attribute='address') | list) | unique | list }}
  quorate_files:
    texts:
      /etc/quorate/nginx-nodes.conf: "{{ lookup('template', 'nginx-nodes.conf.j2') }}"
  when: quorate_site_source | length > 0
  notify: Reload nginx

- name: Write the site's settings for the application
  quorate_files:
    texts:
      /etc/quorate/site.ini: "{{ lookup('template', 'site.ini.j2') }}"

- name: Inspect the site's server block
  ansible.builtin.script:
    cmd: server-block {{ quorate_site_block | quote }} {{ quorate_site_hosts | map('quote') | join(' ') }}
  register: quorate_server_block
  changed_when: false
  check_mode: false

- name: Create a start page for an nginx without a site
  ansible.builtin.copy:
    dest: /etc/nginx/conf.d/site.conf
    content: |
      # Replace the location by your own, for example with proxy_pass, on every node.
      server {
          include /etc/quorate/nginx.conf;

          location / {
              default_type text/plain;
              return 200 "It works.\n";
          }
      }
    mode: "0644"
  when: quorate_site_tls | bool and 'unconfigured' in quorate_server_block.stdout_lines
  notify: Reload nginx

- name: Apply the addresses and the start page
  ansible.builtin.meta: flush_handlers

- name: Compare the server block with the inventory
  vars:
    lacks_tls: "{{ quorate_site_tls | bool and 'lacks port 443' in quorate_server_block.stdout_lines }}"
    lacking: >-
      {{ quorate_server_block.stdout_lines | select('match', 'lacks name ') | map('replace', 'lacks ', '') | list
         + (['port 443'] if lacks_tls | bool else []) }}
    file: "{{ quorate_site_block or 'the nginx configuration of ' ~ quorate_node.name }}"
    remedy: >-
      replace the lines `listen` and `server_name` of the site's server block by `include /etc/quorate/nginx.conf;`, as in
      docs/operations/https.md
  block:
    - name: Require TLS before the balancer checks it
      ansible.builtin.fail:
        msg: "{{ file }} does not serve HTTPS, so the balancer would remove every web server. First {{ remedy }}."
      when: lacks_tls | bool and quorate_site_needs_tls | bool

    - name: Report what the server block lacks
      ansible.builtin.set_fact:
        quorate_differences: >-
          {{ quorate_differences + [file ~ ': without the ' ~ lacking | join(' and the ') ~ ' of the inventory. To apply: ' ~ remedy] }}
      when: lacking | length > 0
