# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Another machine that stores a site's backups. Source it after ansible.sh:
#
#	storage_up           serves $work/storage by SFTP, and creates the files that the inventory needs for the login
#	use_backup_storage   sets the repository and its secrets in $inventory

readonly storage=192.0.2.100

# The client is the other machine. Its sshd offers only SFTP, and ends with the test.
storage_up()
{
	mkdir "$work/storage" && ssh-keygen -q -t ed25519 -N '' -f "$work/storage-host" &&
		ssh-keygen -q -t ed25519 -N '' -f "$work/backup.key" &&
		echo "$storage $(<"$work/storage-host.pub")" >"$work/known_hosts" && openssl rand -hex 16 >"$work/backup.secret" || return
	# shellcheck disable=SC2016 # expanded on the client
	lab client -- unshare --mount sh -ec 'mount -t tmpfs -o mode=755 tmpfs /run; mkdir /run/sshd
		/usr/sbin/sshd -D -e -f /dev/null -h "$0/storage-host" -o "ListenAddress=$1" -o PidFile=none -o UsePAM=no -o StrictModes=no \
			-o "AuthorizedKeysFile=$0/backup.key.pub" -o "Subsystem=sftp internal-sftp" -o ForceCommand=internal-sftp &
		tail --pid="$2" -f /dev/null; kill "$!"' "$work" "$storage" "$$" &>"$work/sshd.log" &
	eventually 30 grep listening "$work/sshd.log"
}

file_lookup()
{
	echo "\"{{ lookup('file', inventory_dir ~ '/$1', rstrip=false) }}\""
}

use_backup_storage()
{
	set_variable quorate_backup_repository "\"sftp:root@$storage:$work/storage/site\""
	set_variable quorate_backup_password "$(file_lookup backup.secret)"
	set_variable quorate_secrets "{\"/etc/quorate/bmc.secret\": $(file_lookup bmc.secret), \"/etc/quorate/bmc.pem\": $(file_lookup bmc.pem),
		\"/root/.ssh/id_ed25519\": $(file_lookup backup.key), \"/root/.ssh/known_hosts\": $(file_lookup known_hosts)}"
}
