# A web site with its database on three nodes. Copy this file and edit it; docs/ansible.md describes the variables.
---
quorate:
  hosts:
    n1: {ansible_host: 192.0.2.1, quorate_fence_port: 192.0.2.101}
    n2: {ansible_host: 192.0.2.2, quorate_fence_port: 192.0.2.102}
    n3: {ansible_host: 192.0.2.3, quorate_fence_port: 192.0.2.103}
  vars:
    ansible_user: root
    # The result of `make deb` or `make rpm`, relative to this file.
    quorate_package_dir: build/deb

    quorate_fence_agent: fence_quorate_redfish
    quorate_fence_parameters:
      port_as_ip: 1
      username: admin
      password_file: /etc/quorate/bmc.secret
      ca_file: /etc/quorate/bmc.pem
    quorate_secrets:
      /etc/quorate/bmc.secret: "{{ lookup('file', inventory_dir ~ '/bmc.secret') }}"
      /etc/quorate/bmc.pem: "{{ lookup('file', inventory_dir ~ '/bmc.pem') }}"
    # If the BMCs have no CA, replace the previous line by this one, which ties n1.pem and so on to the nodes' BMCs.
    # quorate_fence_certificate: "{{ lookup('file', inventory_dir ~ '/' ~ inventory_hostname ~ '.pem') }}"

    quorate_recipes:
      web-cluster:
        host: site.example
        visitors: 192.0.2.11/24  # the site's public address
        address: 192.0.2.10/24  # for deployments and uploads
        database: 192.0.2.20/24
      # A certificate from Let's Encrypt, once the host name resolves to `visitors`. This accepts its terms of service.
      # acme: {email: admin@site.example}
    quorate_databases: [site]

    # The certificate is self-signed unless you use the recipe acme, or give your own.
    quorate_https: true
    # quorate_certificate: "{{ lookup('file', inventory_dir ~ '/site.crt') }}"
    # quorate_certificate_key: "{{ lookup('file', inventory_dir ~ '/site.key') }}"

    # Daily backups to another machine; see docs/operations/backup-and-restore.md.
    # quorate_backup_repository: sftp:site-backup@backup.example:site
    # quorate_backup_password: "{{ lookup('file', inventory_dir ~ '/backup.secret') }}"
