# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# The events and conditions of the module `content`.

content_events=(loses_its_rsync_daemon loses_its_rsync_agent has_a_full_disk gets_a_new_disk gets_renewed_daemons
	sees_a_parameter_change sees_a_deployment sees_a_restore sees_an_accidental_deletion gets_a_new_directory_secret
	is_patched_before_the_others)

has_database()
{
	matches database "${modules[@]}"
}

# Conditions. Both happen a few seconds into the event.

upload_later()
{
	sleep "$1"
	lab client -- "${content_py[@]}" upload "$content_address" "${@:2}"
}

a_video_is_uploaded()
{
	local delay

	vary upload-delay 0 3 8 15 && delay=$REPLY
	vary upload-size 17000000 "$largest_file" "$largest_file"
	in_background upload_later "$delay" "/videos/$((step_number % 3))" "$REPLY"
}

import_photos()
{
	local number

	for number in {1..8}; do
		upload_later 1 "/uploads/import-$((step_number % 3))/$number" $((number * 1000000))
	done
}

photos_are_imported()
{
	in_background import_photos
}

# Failures.

loses_its_rsync_daemon()
{
	killed 'quorate-rsync daemon'
}

loses_its_rsync_agent()
{
	agent_killed rsync
}

# Clients that write to the node's disk fail until there is space again. A target must still run its passes meanwhile.
has_a_full_disk()
{
	fill_content_disk >"$work/full-disk" && ! grep 'directory rejected' "$work/full-disk"
}

# Prints the status of the directory while the disk is full.
fill_content_disk()
{
	affects 'application*'
	! has_database || allow_failovers 1 "$unhealthy_primary_seconds"
	flock "$work/journal.log-lock" "$TOP/tests/lab/lab" exec "$node" -- bash -c "
		fallocate -l \$((\$(df -k --output=avail /srv | tail -n 1) - 8192))K /srv/filler
		! cat /dev/zero >>/srv/filler && sleep $pause; quorate-rsync status site; rm /srv/filler" ||
		{ lab wait online "$node" "$recovery_seconds" && on "$node" rm -f /srv/filler; } || return # it was fenced
	! has_database || allow_write_retry
}

# Administrative operations.

is_running_rsync()
{
	on "$node" quorate-rsync status site &>/dev/null
}

# As docs/rsync/failover.md describes it. The new disk holds either only the directory, or also the agent's state.
gets_a_new_disk()
{
	local lost=(/srv/site /srv/site.snapshots /srv/conflicts)

	vary disk data system
	[[ $REPLY == data ]] || lost+=('/var/lib/corosync/quorate/rsync*')
	echo "the disk holds ${lost[*]}"
	on "$node" crm_standby --update on && rest || return
	on "$node" sh -c "rm -rf ${lost[*]} && mkdir /srv/site && sync -f /srv" && on "$node" crm_standby --delete || return
	until_true 90 is_running_rsync && sleep "$pause" || return
	on "$node" quorate-rsync accept site || echo "accept is refused"
}

gets_renewed_daemons()
{
	allow_failovers 0
	renewed quorate-rsync || return
	! has_database || renewed quorate-mysql
}

sees_a_parameter_change()
{
	allow_failovers 0
	set_parameters "debounce=$((pause * 10))ms" || return
	! has_database || on "$node" crm_resource --resource db --set-parameter retire_timeout --parameter-value "$((pause + 3))s"
}

# commit_release NUMBER: the developers' repository. A release replaces a third of the files.
commit_release()
{
	local file

	[[ -d $work/application ]] || git init -q -b main "$work/application" || return
	for file in {1..30}; do
		(($1 && file % 3 != $1 % 3)) || head -c $((file * 1000)) /dev/urandom >"$work/application/$file.php"
	done
	git -C "$work/application" add -A &&
		git -C "$work/application" -c user.name=developer -c user.email=developer@site.example commit -q -m "Release $1"
}

# The methods of docs/rsync.md, and git.
sees_a_deployment()
{
	local new=$step_number source method

	allow_failovers 0
	node_of address && source=$REPLY && commit_release "$new" || return
	vary method link git directory
	method=$REPLY
	echo "the method is: $method"
	case $method in
	link)
		changes "$source" html/releases/ "cp -r $work/application /srv/site/html/releases/$new" &&
			changes "$source" html/current "cd /srv/site/html; ln -s releases/$new next; mv -T next current" &&
			changes "$source" html/releases/ "cd /srv/site/html/releases; ls | grep -vx $new | xargs rm -rf"
		;;
	git) changes "$source" html/app/ 'cd /srv/site/html/app; git pull -q --ff-only; git gc -q' ;;
	directory)
		affects '*' # the site is incomplete during the copy
		changes "$source" '' "cd /srv; mkdir new; rsync -a --exclude /.quorate site/ new; cp $work/application/*.php new/html
			rm -rf site; cp -a new site; rm -rf new"
		;;
	esac
}

# all_but NODE: prints the other nodes.
all_but()
{
	printf '%s\n' "${nodes[@]}" | grep -vx "$1"
}

sees_a_restore()
{
	local source one block

	allow_failovers 0
	affects 'application*' # it is stopped during the backup and the restore
	open_runbook backup-and-restore
	node_of address && source=$REPLY || return
	{ flock 9 && follow "$source" '--exclude ./.quorate'; } 9>>"$work/journal.lock" || return
	sleep "$pause"
	block=$(grep -l restored= "$work"/runbook/[0-9]*) && changes "$source" '' "$(<"$block")" && fault_ends || return
	for one in $(all_but "$source"); do
		follow "$one" 'quorate-rsync sync' || return
	done
}

has_no_videos()
{
	on "$1" test ! -e /srv/site/html/videos
}

# "Undo a deletion" of docs/rsync.md. The journal records nothing, so the oracle expects the same files as before.
undo_deletion()
{
	local source keeper since

	node_of address && source=$REPLY && other_than "$source" && keeper=$REPLY || return
	wait_pause=900 eventually "$recovery_seconds" caught_up && sleep 2 || return
	since=$(date -u +%Y%m%d-%H%M%S)
	on "$source" rm -r /srv/site/html/videos && eventually 30 has_no_videos "$keeper" && sleep "$pause" || return
	on "$keeper" sh -ec "rm -rf /root/undo; mkdir -m 700 /root/undo
		quorate-rsync restore --trash --since $since html/videos --to /root/undo site" &&
		on "$keeper" tar -C "$(on "$keeper" find /root/undo -name videos -printf %h)" -c videos |
		on "$source" tar -C /srv/site/html -x && write_back && wait_pause=900 eventually "$recovery_seconds" caught_up
}

sees_an_accidental_deletion()
{
	allow_failovers 0
	affects 'application*' # it is stopped meanwhile
	{ flock 9 && undo_deletion; } 9>>"$work/journal.lock"
}

gets_a_new_directory_secret()
{
	local one

	allow_failovers 0
	open_runbook password-rotation "s/n1:/$node:/"
	follow "$node" 'echo "quorate:' && offer_files "$node" || return
	for one in $(all_but "$node"); do
		follow "$one" ':/etc/quorate/site.secret.new' || return
	done
	follow_everywhere 'mv /etc/quorate/site.secret.new' && sleep 5 && write_back && node_of address || return
	for one in $(all_but "$REPLY"); do
		follow "$one" 'quorate-rsync sync' || return
	done
}

# docs/operations/shutdown-and-start.md, for a site without a database.
sees_all_nodes_lose_power()
{
	local one

	affects '*'
	lab poweroff "${nodes[@]}" && sleep 2 || return
	for one in "${nodes[@]}"; do
		lab boot "$one" nowait || return
	done
	services_start
}
