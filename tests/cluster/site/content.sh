# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The module `content`: the replicated directory /srv/site, with photos, videos, sessions, a busy log and a git checkout.
# Its application uploads files through nginx at the source's address. content.py contains the users and the oracle,
# and content-events.sh the events.

# shellcheck source-path=SCRIPTDIR source=content-events.sh
. "$site_lib/content-events.sh"

readonly content_address=198.51.100.200
readonly largest_file=50000000
last_change=0
content_py=() # the command line of content.py

content_choose()
{
	choose transport rsync rsync tls ssh
	choose rsync_mode live live snapshot
	choose bwlimit 0 0 1000 4000 # KiB/s: some nodes are in another data centre
	choose photos 100 1000
	choose log_megabytes none 1 30
	choose sessions no yes
	anchors+=(address)
	events+=("${content_events[@]}")
	conditions+=(a_video_is_uploaded photos_are_imported)
	weight_of+=([sees_a_deployment]=3 [gets_a_new_disk]=3 [is_patched_before_the_others]=2)
}

# changes NODE PREFIX COMMAND: an administrator changes the paths with that prefix. Without one, the application is
# stopped meanwhile.
changes()
{
	on "$1" env -u TMPDIR "${content_py[@]}" change "$2" "$3" && last_change=$SECONDS
}

site_configuration()
{
	cat <<-'END'
		log_format numbered 'request $args';
		server {
			listen 80;
			server_name site.example;
			root /srv/site/html;
			add_header Node $hostname always;
			location ~ ^/(uploads|sessions|photos|videos)/ {
				dav_methods PUT DELETE;
				dav_access user:rw all:r;
				create_full_put_path on;
				client_max_body_size 100m;
			}
			location = /log {
				set $name app; # with a variable, nginx opens the file for each line, as PHP does
				access_log /srv/site/logs/$name.txt numbered; # the recipes exclude *.log
				return 204;
			}
		}
	END
}

first_content()
{
	cat <<-END
		umask 022
		mkdir -p /srv/site/{logs,html/{photos,videos,releases/0}}
		cd /srv/site
		cp $work/site.conf .
		/usr/libexec/quorate/join-conf /etc/nginx/conf.d/site.conf 'nginx -t' 'nginx -s reload' site.conf
		echo home >html/index.html
		head -c $((photos * 20))K /dev/urandom | split -b 20K -a 4 -d - html/photos/
		head -c 5M /dev/urandom >html/videos/short
		head -c 20M /dev/urandom >html/videos/long
		[[ $log_megabytes == none ]] || head -c ${log_megabytes}M /dev/urandom >logs/app.txt
		chown -R www-data: logs html
		cp -r $work/application/. html/releases/0
		ln -s releases/0 html/current
		git clone -q $work/application html/app
	END
}

issue_certificates()
{
	local key=(-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2) one

	openssl req -x509 "${key[@]}" -subj /CN=ca -keyout "$work/ca.key" -out "$work/ca.pem" || return
	for one in "${nodes[@]}"; do
		on "$one" sh -c "umask 077; cd /etc/quorate; cp $work/ca.pem .; openssl req -x509 ${key[*]} -subj /CN=$one \
			-addext basicConstraints=CA:FALSE -CA ca.pem -CAkey $work/ca.key -keyout node.key -out node.pem" || return
	done
}

# The test cluster's nodes have no service manager. Corosync runs only once a node has mounted its disk.
run_sshd()
{
	while sleep 1 && [[ -d $work ]]; do
		! on "$1" pgrep -x corosync || on "$1" sh -c 'mkdir -p /run/sshd; exec /usr/sbin/sshd -D -f /etc/quorate/sshd_config'
	done
}

install_ssh()
{
	local command='rsync --config=/run/quorate/rsync-site.state.rsyncd.conf --server --daemon .' one

	ssh-keygen -q -t ed25519 -N '' -f "$work/host.key" && ssh-keygen -q -t ed25519 -N '' -f "$work/ssh.key" || return
	for one in "${nodes[@]}"; do
		on "$one" sh -e <<-END || return
			cd /etc/quorate
			cp -p $work/host.key $work/ssh.key .
			echo 'command="$command",restrict $(<"$work/ssh.key.pub")' >authorized_keys
			echo '192.0.2.* $(<"$work/host.key.pub")' >/etc/ssh/ssh_known_hosts
			printf '%s\n' 'HostKey /etc/quorate/host.key' 'AuthorizedKeysFile /etc/quorate/authorized_keys' \
				'PermitRootLogin forced-commands-only' 'PidFile none' >sshd_config
		END
		server_start run_sshd "$one"
	done
}

content_prepare()
{
	local one

	content_py=(python3 -B "$site_lib/content.py" "$work/journal")
	for one in "${nodes[@]}"; do
		on "$one" sh -c 'mkdir -p /srv/site && umask 077 && echo quorate:secret >/etc/quorate/site.secret' || return
	done
	site_configuration >"$work/site.conf"
	commit_release 0 && changes n1 '' "$(first_content)" && edit address "$content_address/24" || return
	case $transport in
	tls) issue_certificates ;;
	ssh) install_ssh ;;
	esac
}

# set_parameters NAME=VALUE...: in one change.
set_parameters()
{
	at pcs resource update site "$@"
}

# The recipe has no settings for these, so they are changed afterwards. The bandwidth limit would only delay the setup.
content_populate()
{
	local parameters=()

	case $transport in
	tls) parameters=(transport=tls tls_{certificate_file=/etc/quorate/node.pem,key_file=/etc/quorate/node.key,ca_file=/etc/quorate/ca.pem}) ;;
	ssh) parameters=(transport=ssh port=22 ssh_key_file=/etc/quorate/ssh.key secrets_file=) ;;
	esac
	[[ $rsync_mode == live ]] || parameters+=(mode=snapshot conflict_dir=/srv/conflicts)
	eventually 120 all_copies_in_sync || return
	((bwlimit == 0)) || parameters+=("bwlimit=$bwlimit")
	((${#parameters[@]} == 0)) || { set_parameters "${parameters[@]}" && rest && eventually 120 all_copies_in_sync; }
}

# Tells the oracle of each loss of power, whether an event or fencing has caused it.
watch_power()
{
	local one pid
	local -A before=()

	while sleep 0.5; do
		for one in "${nodes[@]}"; do
			pid=
			{ read -r pid _ <"/run/quorate-lab/$LAB/$one/init.pid"; } 2>/dev/null
			if [[ -n ${before[$one]:-} && $pid != "${before[$one]}" ]] && ! rm "$work/shut-down.$one" 2>/dev/null; then
				"${content_py[@]}" crash "$one"
			fi
			before[$one]=$pid
		done
	done
}

content_clients()
{
	in_background watch_power
	visitor page "$content_address" / home
	client_start application lab client -- "${content_py[@]}" application "$content_address" "$SEED" "$sessions"
	[[ $log_megabytes == none ]] || client_start application-log lab client -- "${content_py[@]}" log "$content_address"
}

# Prints "NODE LAG" for the source and for each target that the status calls in sync.
copies_in_sync()
{
	node_of address || return
	on "$REPLY" quorate status --json |
		jq -r '.directories[0] | "\(.promoted[]) 0", (.copies[] | select(.in_sync) | "\(.node) \(.lag)")'
	return 0
}

all_copies_in_sync()
{
	[[ $(copies_in_sync | wc -l) == "${#nodes[@]}" ]]
}

# remove_unique_conflicts NODE SOURCE: fails at a conflict whose content is the start of the source's file, or all of it.
remove_unique_conflicts()
{
	local store=/srv/site/.quorate/conflicts/ size name

	[[ $rsync_mode == live ]] || store=/srv/conflicts/
	on "$1" test -d "$store" || return 0
	on "$1" find "$store" -type f -printf '%s %P\n' >"$work/found-conflicts" || return
	while read -r size name; do
		if on "$1" cat "$store$name" </dev/null | on "$2" cmp -s -n "$size" - "/srv/site/${name#*/}"; then
			echo "$1 has saved $name as a conflict, although $2 has its $size bytes" && return 1
		fi
		echo "# removed on $1: the conflict $name of $size bytes" >>"$work/removed-conflicts"
	done <"$work/found-conflicts"
	on "$1" find "$store" -mindepth 1 -delete
}

# The status reports conflicts until the administrator has dealt with them. The oracle does not look for files there.
content_recovered()
{
	local source one

	node_of address && source=$REPLY || return
	for one in "${nodes[@]}"; do
		on "$one" quorate-rsync status site >/dev/null && remove_unique_conflicts "$one" "$source" &&
			lab client -- curl -fsS --max-time 2 -H 'Host: site.example' "http://192.0.2.${one#n}/" | grep -qx home || return
	done
	node_of address
}

# compare_copies SECONDS: a target may lag by that much more than the status reports.
compare_copies()
{
	local since=$EPOCHSECONDS seconds=5 copies one lag status=0

	((bwlimit == 0)) || seconds=$((2 * largest_file / 1024 / bwlimit))
	copies=$(copies_in_sync)
	[[ -n $copies ]] || { echo "the directory has no source" && return 1; }
	while read -r one lag; do
		on "$one" "${content_py[@]}" compare $((since - lag - $1)) "$seconds" "$rsync_mode" </dev/null || status=1
	done <<<"$copies"
	"${content_py[@]}" reads "$seconds" "$rsync_mode" && return "$status"
}

caught_up()
{
	[[ $(copies_in_sync | grep -c ' 0$') == "${#nodes[@]}" ]]
}

content_content()
{
	if [[ $1 == running ]]; then
		((SECONDS - last_change > 7)) || sleep 7 # otherwise the oracle accepts any state of a deployment
		compare_copies 5
	else
		sleep 2
		wait_pause=900 eventually "$recovery_seconds" caught_up && compare_copies 0
	fi
}
