# A complete site on two nodes and a quorum device, with HTTPS, backups and alerts. Copy this file and edit it. The section
# "A complete example" of docs/ansible.md makes the files that it reads.
---
ungrouped:
  hosts:
    # The quorum device. Its vote decides which node continues when the two lose contact.
    arbiter: {ansible_host: 192.0.2.3, ansible_user: root}

quorate:
  hosts:
    n1: {ansible_host: 192.0.2.1, quorate_fence_port: 192.0.2.101}
    n2: {ansible_host: 192.0.2.2, quorate_fence_port: 192.0.2.102}
  vars:
    ansible_user: root
    # The result of `make deb` or `make rpm`, relative to this file.
    quorate_package_dir: build/deb
    quorate_extra_packages: [msmtp-mta]

    quorate_quorum_device: arbiter

    quorate_fence_agent: fence_quorate_redfish
    quorate_fence_parameters:
      port_as_ip: 1
      username: admin
      password_file: /etc/quorate/bmc.secret
      ca_file: /etc/quorate/bmc.pem

    quorate_secrets:
      /etc/quorate/bmc.secret: "{{ lookup('file', inventory_dir ~ '/bmc.secret') }}"
      /etc/quorate/bmc.pem: "{{ lookup('file', inventory_dir ~ '/bmc.pem') }}"
      # The login at the backup machine. ssh refuses a key without its final newline.
      /root/.ssh/id_ed25519: "{{ lookup('file', inventory_dir ~ '/backup.key', rstrip=false) }}"
      /root/.ssh/known_hosts: "{{ lookup('file', inventory_dir ~ '/known_hosts', rstrip=false) }}"

    quorate_recipes:
      web-cluster:
        host: site.example
        visitors: 192.0.2.11/24  # the site's public address
        address: 192.0.2.10/24  # for deployments and uploads
        database: 192.0.2.20/24
      # A certificate from Let's Encrypt, once the host name resolves to `visitors`. This accepts its terms of service.
      # acme: {email: admin@site.example}
    quorate_databases: [site]
    # The certificate is self-signed unless you use the recipe acme.
    quorate_https: true

    # A backup every day at 03:00, into the directory site in that account's home.
    quorate_backup_repository: sftp:site-backup@backup.example:site
    quorate_backup_password: "{{ lookup('file', inventory_dir ~ '/backup.secret') }}"

    quorate_alerts:
      to: admin@site.example
      from: cluster@site.example
      msmtprc: |
        account default
        host smtp.example
        port 587
        tls on
        auth on
        user cluster@site.example
        password "{{ lookup('file', inventory_dir ~ '/smtp.secret') }}"
