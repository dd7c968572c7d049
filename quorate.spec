# SPDX-License-Identifier: BSD-3-Clause
#
# `make rpm` builds the packages into build/rpm/, with the version of the tag and the commit.

# The manual and the recipes name this directory, also on SUSE, which keeps documentation elsewhere.
%global shared_docs %{_datadir}/doc/quorate
%define _docdir_fmt %%{NAME}

Name:           quorate
Version:        0.5.0
Release:        1%{?dist}
Summary:        Resource agents for highly available web clusters
License:        BSD-3-Clause
Source0:        %{name}-%{version}.tar.gz

BuildRequires:  gcc
BuildRequires:  make
BuildRequires:  pkgconfig(expat)
BuildRequires:  pkgconfig(jansson)
BuildRequires:  pkgconfig(libcmap)
BuildRequires:  pkgconfig(libcpg)
BuildRequires:  pkgconfig(libcurl) >= 7.76
BuildRequires:  pkgconfig(libmariadb)
BuildRequires:  pkgconfig(libmd)
BuildRequires:  pkgconfig(libpcre2-8)
BuildRequires:  pkgconfig(libqb)
BuildRequires:  pkgconfig(libquorum) >= 3.1
BuildRequires:  pkgconfig(libssl)
BuildRequires:  pkgconfig(libxml-2.0)
BuildRequires:  pkgconfig(zlib)
# Expat is loaded at run time, so rpm does not detect it.
Requires:       libexpat.so.1()(64bit)
# Libraries that are loaded at run time, only if the configuration needs them.
Recommends:     libcrypto.so.3()(64bit)
Recommends:     libcurl.so.4()(64bit)
Recommends:     libmariadb.so.3()(64bit)
Recommends:     libpcre2-8.so.0()(64bit)
Recommends:     libssl.so.3()(64bit)
Recommends:     ca-certificates
Recommends:     (iproute or iproute2)
Recommends:     pacemaker
Recommends:     rsync
Recommends:     (mariadb-backup if mariadb-server)
Recommends:     (pcs or crmsh)
Recommends:     resource-agents
Suggests:       ipvsadm
Suggests:       mariadb-server
Suggests:       nginx
Suggests:       openssl
Suggests:       restic
Suggests:       stunnel

%description
Agents for Pacemaker and Corosync, provider "quorate", written in C: virtual
IPs (vip), a load balancer with health checks (ipvs), MariaDB and MySQL
replication (mysql), directory replication (rsync), floating IPs in clouds
(floatip), and keepalived's check and notification scripts (track, notify).
Monitor operations are cheap enough to run every second. The quorate command
shows the status of a cluster, finds configuration errors and suggests fixes.

%package fence-agents
Summary:        Fence agents for clouds and Redfish
Requires:       libexpat.so.1()(64bit)
Recommends:     libcrypto.so.3()(64bit)
Recommends:     libcurl.so.4()(64bit)
Recommends:     ca-certificates
Recommends:     pacemaker

%description fence-agents
Power fencing for Pacemaker through cloud APIs, with one agent for each
provider, and through the Redfish API of a server's management controller.

%package doc
Summary:        Resource agents for highly available web clusters (manual)
BuildArch:      noarch

%description doc
The manual of the packages quorate and quorate-fence-agents: setup guides,
runbooks, parameter reference, troubleshooting, benchmarks and design notes.

%package ansible
Summary:        Resource agents for highly available web clusters (Ansible role)
BuildArch:      noarch
Requires:       ansible-core

%description ansible
An Ansible role and playbooks that deploy a Pacemaker cluster with Quorate
from one inventory file, and update its nodes one at a time. Install this
package on the machine that runs Ansible.

%prep
%autosetup

%build
%make_build all VERSION=%{version} B=build PREFIX=%{_prefix} SBINDIR=%{_sbindir} CFLAGS="%{optflags}"

%install
%make_install VERSION=%{version} B=build PREFIX=%{_prefix} SBINDIR=%{_sbindir} CFLAGS="%{optflags}"
make install-manual DESTDIR=%{buildroot} MANUALDIR=%{_docdir}/quorate-doc
ln -sr %{buildroot}%{_docdir}/quorate-doc/* %{buildroot}%{shared_docs}/
install -m 644 CHANGELOG.md %{buildroot}%{shared_docs}/NEWS

%preun -f debian/quorate.prerm

%files
%license LICENSE
%dir %{_sysconfdir}/needrestart
%dir %{_sysconfdir}/needrestart/conf.d
%config(noreplace) %{_sysconfdir}/needrestart/conf.d/quorate.conf
%dir %{_prefix}/lib/firewalld
%dir %{_prefix}/lib/firewalld/services
%{_prefix}/lib/firewalld/services/quorate.xml
%dir %{_prefix}/lib/ocf
%dir %{_prefix}/lib/ocf/lib
%{_prefix}/lib/ocf/lib/quorate
%dir %{_prefix}/lib/ocf/resource.d
%{_prefix}/lib/ocf/resource.d/quorate
%dir %{_prefix}/lib/systemd/system/pacemaker.service.d
%{_prefix}/lib/systemd/system/pacemaker.service.d/quorate-await-nodes.conf
%{_prefix}/lib/systemd/system/quorate-*
%{_prefix}/lib/tmpfiles.d/quorate.conf
%{_prefix}/libexec/quorate
%{_sbindir}/quorate*
%{_datadir}/bash-completion/completions/quorate*
%{_mandir}/man7/ocf_quorate_*
%{_mandir}/man8/quorate*
%dir %{shared_docs}
%{shared_docs}/examples
%doc %{shared_docs}/NEWS

%files fence-agents
%license LICENSE
%{_sbindir}/fence_*
%{_mandir}/man8/fence_*

%files doc
%license LICENSE
%doc %{_docdir}/quorate-doc
%dir %{shared_docs}
%{shared_docs}/*.md
%{shared_docs}/LICENSE
%{shared_docs}/ansible
%{shared_docs}/docs
%{shared_docs}/tests

%files ansible
%license LICENSE
%dir %{_datadir}/quorate
%{_datadir}/quorate/ansible

%changelog
* Fri Jan 08 2027 The Quorate authors <maintainers@quorate.invalid> - 0.5.0-1
- Fixes for data loss in mysql, rsync and the backups, for wrong fencing, and for outages.
- The status and the alerts name the cause of a problem and its remedy.
- Read docs/upgrades.md in quorate-doc before upgrading from 0.4.0.

* Fri Jan 01 2027 The Quorate authors <maintainers@quorate.invalid> - 0.4.0-1
- Fixes for data loss in mysql, for wrong fencing, and for outages.
- Scheduled backups, alerts by mail, and rolling restarts of the database.
- Read docs/upgrades.md in quorate-doc before upgrading from 0.3.0.

* Thu Dec 31 2026 The Quorate authors <maintainers@quorate.invalid> - 0.3.0-1
- Fixes for data loss in mysql and rsync, for wrong fencing, and for outages.
- HTTPS for the recipes, and an Ansible collection.
- Read docs/upgrades.md in quorate-doc before upgrading from 0.2.0.

* Tue Dec 29 2026 The Quorate authors <maintainers@quorate.invalid> - 0.2.0-1
- Fixes for data loss in mysql and rsync, and for fencing the wrong machine.
- Ansible playbooks, in the new package quorate-ansible.
- Read docs/upgrades.md in quorate-doc before upgrading from 0.1.0.

* Sun Dec 20 2026 The Quorate authors <maintainers@quorate.invalid> - 0.1.0-1
- The agents vip, ipvs, mysql, rsync and floatip.
- Fence agents for clouds and Redfish.
