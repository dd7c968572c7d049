# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# A cluster of recipe-cluster.sh whose nodes run `quorate alert`, with msmtp as their sendmail and a mail server
# (aiosmtpd) on the client. Source it, start the cluster, then:
#
#	alerts_up                    configures all nodes as docs/operations/alerts.md describes
#	start_timer NODE             after each boot; a loop takes the place of the systemd timer
#	start_mail_server, signal_mail_server SIGNAL
#	receives WHAT PATTERN        the next message arrives, and its subject matches; sets `message` to its file
#	stays_silent WHAT            no further message arrives while every node has a turn

# shellcheck source-path=SCRIPTDIR source=recipe-cluster.sh
. "${BASH_SOURCE[0]%/*}/recipe-cluster.sh"

interval=2 # seconds between runs, instead of 15
message=
message_count=0

start_mail_server()
{
	# shellcheck disable=SC2016 # for the inner shell
	lab client -- setsid -f sh -c 'echo $$ >"$0.pid"; exec /usr/bin/python3 -m aiosmtpd --nosetuid \
		--listen 192.0.2.100:25 --class aiosmtpd.handlers.Mailbox "$0"' "$work/mail" </dev/null >"$work/smtpd.log" 2>&1
	eventually 30 lab client -- bash -c ': </dev/tcp/192.0.2.100/25' || return
	# The client shares this machine's processes, so the end of the test cluster does not end the server.
	# shellcheck disable=SC2016 # for the inner shell
	setsid -f sh -c 'while kill -0 "$1" && kill -0 "$2"; do sleep 1; done; kill -KILL "$2"' sh $$ "$(<"$work/mail.pid")" \
		</dev/null >/dev/null 2>&1
}

signal_mail_server()
{
	lab client -- bash -c "kill -$1 $(<"$work/mail.pid")"
}

start_timer()
{
	on "$1" setsid -f sh -c "while :; do sleep $interval & quorate alert --interval $interval; wait; done \
		>>/var/log/quorate-alert.log 2>&1" </dev/null >/dev/null 2>&1
}

configure_node()
{
	on "$1" sh -ec 'ln -sf /usr/bin/msmtp /usr/sbin/sendmail
		printf "%s\n" "account default" "host 192.0.2.100" >/etc/msmtprc
		printf "%s\n" "to=admin@example.com" "from=cluster@example.com" >/etc/quorate/alert.conf
		sync'
}

all_nodes_take_turns()
{
	[[ $(on n1 attrd_updater --name quorate-alert-v1 --query --all | grep -c 'value="[^"]') == "${#nodes[@]}" ]]
}

alerts_up()
{
	local node

	need "the mail server starts" start_mail_server
	for node in "${nodes[@]}"; do
		need "$node is configured to send mail" configure_node "$node"
		start_timer "$node"
	done
	need "all nodes run quorate alert" eventually 60 all_nodes_take_turns
}

# Prints the files of the received messages, oldest first.
messages()
{
	find "$work/mail/new" -type f -printf '%T@ %p\n' | sort -n | cut -d ' ' -f 2
}

has_more_messages()
{
	(($(messages | wc -l) > message_count))
}

# Prints the nodes' logs and tables for a failed test.
show_alert_state()
{
	local node

	for node in "${nodes[@]}"; do
		echo "$node:"
		lab log "$node" quorate-alert.log
		on "$node" jq -c '.problems[], del(.problems)' /run/quorate/alert.json
	done 2>&1
}

next_message_matches()
{
	eventually 240 has_more_messages || { show_alert_state; return 1; }
	message_count=$((message_count + 1))
	message=$(messages | sed -n "${message_count}p")
	grep -qE "^Subject: \[[^]]*\] $1" "$message" || { cat "$message"; show_alert_state; return 1; }
}

receives()
{
	need "$1" next_message_matches "$2"
	sed -n '/^Subject/p; /^  20/p' "$message" | sed 's/^/# /'
}

no_message_arrives()
{
	sleep $((interval * (8 + 6 * ${#nodes[@]})))
	has_more_messages || return 0
	messages | tail -n "+$((message_count + 1))" | xargs cat
	show_alert_state
	return 1
}

stays_silent()
{
	need "$1" no_message_arrives
}

boot_with_timer()
{
	lab boot "$1" nowait && start_timer "$1"
}
