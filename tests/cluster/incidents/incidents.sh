# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
# shellcheck disable=SC2016 # the nodes expand the commands
#
# The incidents of tests/conformance/incidents/table. Each starts on a healthy cluster whose services all run on n1.
# With underscores for the dashes of NAME:
#
#	cause_NAME	causes the incident, and returns once it has had its effect
#	repair_NAME	does what no command of the cluster can, such as powering a node on or correcting a file; optional
#	follow_NAME	runs the commands that the remedy itself has printed, which are in $work/printed; optional
#	remove_NAME	removes what the incident has added to the site; optional

new_file=/root/new.pem # what a remedy calls FILE

# shows NODE REGEX: crm_mon on the node prints a matching line.
shows()
{
	on "$1" crm_mon -1Arf | grep -E -- "$2"
}

# lose_for_good NODE WITNESS: the node's power supply fails. Its BMC confirms that it is off, and cannot power it on.
lose_for_good()
{
	lab cloud fault action-error --on on,reset && power_off "$1" && lab cloud power "$1" off &&
		eventually 180 shows "$2" "OFFLINE: \[ $1 \]"
}

cause_healthy()
{
	:
}

cause_standby_lost()
{
	lose_for_good n2 n1
}

repair_standby_lost()
{
	power_on n2
}

cause_primary_lost()
{
	lose_for_good n1 n2 && eventually 240 works 1
}

repair_primary_lost()
{
	power_on n1
}

cause_node_shut_down()
{
	on n2 systemctl stop corosync && power_off n2 && lab cloud power n2 off
}

repair_node_shut_down()
{
	power_on n2
}

cause_pacemaker_stopped_here()
{
	on n2 systemctl stop pacemaker
}

cause_pacemaker_stopped_on_peer()
{
	on n2 systemctl stop pacemaker
}

cause_node_standby()
{
	on n2 crm_standby --update on
}

cause_node_maintenance()
{
	on n1 crm node maintenance n2
}

cause_maintenance_mode()
{
	on n1 crm configure property maintenance-mode=true
}

cause_qnetd_dead()
{
	on_host "$qnetd_host" systemctl stop corosync-qnetd && eventually 90 has_votes n1 2 && eventually 90 has_votes n2 2
}

cause_qdevice_dead_on_peer()
{
	lab signal n2 KILL corosync-qdevice && eventually 90 has_votes n2 2
}

cause_qdevice_dead_here()
{
	cause_qdevice_dead_on_peer
}

cause_quorum_lost()
{
	cause_qnetd_dead && power_off n2 && lab cloud power n2 off && eventually 120 shows n1 'WITHOUT quorum'
}

repair_quorum_lost()
{
	power_on n2
}

cause_fence_device_failing()
{
	on n1 sh -c 'cp -p /etc/quorate/bmc.secret /etc/quorate/bmc.new && echo outdated >/etc/quorate/bmc.secret' &&
		eventually 180 shows n1 'power-n2.*Stopped'
}

repair_fence_device_failing()
{
	on n1 mv /etc/quorate/bmc.new /etc/quorate/bmc.secret
}

cause_fencing_failed()
{
	lab cloud fault auth && lab poweroff n1 && eventually 240 shows n2 'reboot of n1 .*failed'
}

repair_fencing_failed()
{
	lab cloud fault clear
}

cause_primary_crashed()
{
	lab signal n1 KILL mariadbd && eventually 90 shows n1 '^Failed Resource Actions' && eventually 240 works 1 &&
		rest && eventually 180 on n1 sh -c 'quorate status | grep "n[12] in sync"'
}

cause_applier_stopped()
{
	on n2 mariadb -e 'STOP SLAVE SQL_THREAD' && write "$database" 2
}

cause_nginx_broken_on_one()
{
	break_nginx n2 && eventually 120 shows n1 'nginx.*start.* n2'
}

repair_nginx_broken_on_one()
{
	on_both rm -f /etc/nginx/conf.d/mistake.conf
}

cause_nginx_broken_on_both()
{
	break_nginx n1 && break_nginx n2 && eventually 120 shows n1 'nginx.*start.* n1' && eventually 120 shows n1 'nginx.*start.* n2'
}

repair_nginx_broken_on_both()
{
	repair_nginx_broken_on_one
}

# The mistake takes effect when nginx next starts.
break_nginx()
{
	on "$1" sh -c 'echo "client_max_body_size 64m" >/etc/nginx/conf.d/mistake.conf && kill "$(cat /run/nginx.pid)"'
}

start_php()
{
	on "$1" sh -c 'mkdir -p /run/php && setsid /usr/sbin/php-fpm[0-9]* </dev/null >/dev/null 2>&1'
}

cause_php_dead()
{
	start_php n2 && on n2 sh -ec '
		echo "server { listen 8080; location / { fastcgi_pass unix:$(echo /run/php/php[0-9]*.sock); } }" >/etc/nginx/conf.d/php.conf
		nginx -s reload
		sleep 5
		kill "$(cat /run/php/php*.pid)"' && eventually 90 shows n1 'web-ready[[:space:]]*: 0'
}

repair_php_dead()
{
	start_php n2
}

remove_php_dead()
{
	on n2 sh -ec 'rm /etc/nginx/conf.d/php.conf; nginx -s reload; sleep 5; kill "$(cat /run/php/php*.pid)"'
}

cause_carrier_lost()
{
	lab carrier off eth1 n2 && eventually 90 shows n1 'address-unready'
}

repair_carrier_lost()
{
	lab carrier on eth1 n2
}

cause_database_disabled()
{
	on n1 crm resource stop db-clone
}

cause_forgotten_ban()
{
	on n1 crm_resource --ban --resource database --node n2
}

# The source loses power before it has replicated a file, and returns. The conflict outlasts the news of that.
cause_conflict_kept()
{
	lab freeze n1 quorate-rsync && on n1 sh -c 'echo edit >/srv/site/html/page.html' && lab poweroff n1 &&
		eventually 300 on n1 sh -c 'quorate-rsync conflicts | grep page.html' && eventually 240 works 1 && rest &&
		eventually 180 on n2 sh -c '[ "$(quorate status | grep -c "n1 in sync")" = 2 ]' && forget_events
}

follow_conflict_kept()
{
	grep 'run on n1:$' "$work/printed" &&
		on n1 bash -exc "$(sed -n '/^  to restore it/,/^  to discard it/s/^    //p' "$work/printed")" &&
		eventually 60 on_both grep -x edit /srv/site/html/page.html
}

# The guard does not count files that have arrived within the last minute.
cause_deletions_held()
{
	on n1 sh -c 'mkdir /srv/site/html/uploads && cd /srv/site/html/uploads && seq -f %g.jpg 200 | xargs touch' &&
		eventually 90 on n2 test -e /srv/site/html/uploads/200.jpg && sleep 70 && on n1 rm -r /srv/site/html/uploads &&
		eventually 90 on n2 sh -c 'quorate-rsync status --json | jq -e "any(.nodes[]; .held)"'
}

cause_server_drained()
{
	on n1 quorate-ipvs drain 192.0.2.2
}

# The repository is on a network share, which both nodes reach through a link.
cause_backup_failed()
{
	mkdir "$work/share" && on_both sh -ec "
		ln -s $work/share /srv/backup
		umask 077
		printf 'repository=/srv/backup/site\npassword=word\nmethod=physical\n' >/etc/quorate/backup.conf" &&
		on n2 sh -ec '/usr/libexec/quorate/site-backup init; /usr/libexec/quorate/site-backup enable' &&
		mv "$work/share" "$work/unmounted" && exits_with 1 on n2 /usr/libexec/quorate/site-backup run
}

repair_backup_failed()
{
	mv "$work/unmounted" "$work/share"
}

remove_backup_failed()
{
	on n1 /usr/libexec/quorate/site-backup disable && on_both rm /etc/quorate/backup.conf /srv/backup && rm -r "$work/share"
}

# make_certificate DAYS FILE: writes a certificate and its key to the file on both nodes.
make_certificate()
{
	openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=site.example -keyout "$work/key" |
		openssl x509 -req -signkey "$work/key" -days "$1" | cat - "$work/key" >"$work/pem" &&
		on_both install -m 600 "$work/pem" "$2"
}

cause_certificate_expired()
{
	make_certificate 0 /etc/quorate/site.pem && sleep 2
}

repair_certificate_expired()
{
	make_certificate 90 "$new_file"
}

remove_certificate_expired()
{
	on_both rm /etc/quorate/site.pem "$new_file"
}
