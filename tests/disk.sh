# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# A disk that can lose power: a loop filesystem at DIR, whose device is the file DIR.img. Needs root.
#
#	disk_create DIR ext4|xfs SIZE   creates and mounts it
#	disk_cut_power DIR              from now on nothing reaches the device, not even the journal
#	disk_remount DIR                mounts what the device holds, once no process uses the filesystem
#
# Writes that reached the device are never torn or reordered, as with a disk whose cache has a battery.

# shellcheck source-path=SCRIPTDIR source=wait.sh
. "${BASH_SOURCE[0]%/*}/wait.sh"

disk_mount()
{
	mkdir -p "$1" && mount -o loop "$1.img" "$1"
}

disk_create()
{
	truncate -s "$3" "$1.img" || return
	case $2 in
	ext4) mkfs.ext4 -q -b 4096 -E lazy_journal_init=1,lazy_itable_init=0 "$1.img" ;;
	xfs) mkfs.xfs -q "$1.img" ;;
	*) echo "disk_create: \"$2\" is neither ext4 nor xfs" >&2 && false ;;
	esac && disk_mount "$1"
}

# The command would shut down whichever filesystem contains DIR, so that must be the image.
disk_cut_power()
{
	local device

	device=$(findmnt -no SOURCE --mountpoint "$1") &&
		[[ $(losetup --noheadings --output NAME --associated "$1.img") == "$device" ]] && xfs_io -x -c shutdown "$1"
}

disk_is_detached()
{
	[[ -z $(losetup -j "$1.img") ]]
}

# Every mount namespace created meanwhile holds a copy of the mount. Removing the mount point detaches them all.
disk_remount()
{
	umount -l "$1" && rmdir "$1" && until_true 60 disk_is_detached "$1" && disk_mount "$1"
}
