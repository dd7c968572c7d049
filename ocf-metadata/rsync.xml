<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "/usr/lib/ocf/lib/quorate/resource-agent.dtd">
<resource-agent name="rsync" version="@VERSION@">
  <version>1.1</version>
  <longdesc lang="en">Replicates a directory asynchronously from the promoted node, the source, to
all other nodes, the targets. The source watches the directory and announces
each change, which the targets fetch with rsync within milliseconds. Each
target also runs a periodic full comparison.

Files that were written on a target are saved as conflicts before they are
overwritten or deleted. An empty, unmounted or outdated source is rejected,
mass deletions wait for confirmation, and nothing changes without quorum.

Configure it as a promotable clone with one instance per node and one promoted
instance.</longdesc>
  <shortdesc lang="en">directory replication from the promoted node</shortdesc>
  <parameters>
    <parameter name="directory" unique-group="directory" unique="1" required="1" reloadable="0">
      <longdesc lang="en">The directory that is replicated from the promoted node. Excluded paths,
mounts below it and its subdirectory .quorate (the agent's state, mode 0700)
are not replicated, nor are the modification times of directories. An absolute
path.</longdesc>
      <shortdesc lang="en">replicated directory</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="network" unique="0" required="0" reloadable="0">
      <longdesc lang="en">For example 10.0.0.0/24. Each node serves at its address in this network,
preferring a Corosync address and avoiding the loopback interface. The default
is the address of Corosync's ring 0. An IPv4 or IPv6 address, optionally with
/PREFIX.</longdesc>
      <shortdesc lang="en">replication network</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="port" unique="0" required="0" reloadable="0">
      <longdesc lang="en">The port on which the source listens, or the port of sshd with transport=ssh.
Each resource needs its own port; otherwise the promotion fails and names the
other resource. Range: 1 to 65535.</longdesc>
      <shortdesc lang="en">TCP port</shortdesc>
      <content type="string" default="1873"/>
    </parameter>
    <parameter name="secrets_file" unique="0" required="0" reloadable="0">
      <longdesc lang="en">A file owned by root, with mode 0600 and the line "quorate:SECRET", identical
on all nodes. Byte-order marks and CRLF are accepted; spaces and quotes are
part of the secret. Its path must not contain a symbolic link owned by another
user. An absolute path. The file must be a regular file of at most 64 KiB,
owned and readable only by root.</longdesc>
      <shortdesc lang="en">shared secret file</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="transport" unique="0" required="0" reloadable="0">
      <longdesc lang="en">rsync: the rsync protocol, authenticated but not encrypted, for a private
network. tls: the same inside TLS (stunnel), with certificates on both sides.
ssh: targets log in to the source. One of: rsync, ssh, tls.</longdesc>
      <shortdesc lang="en">transport protocol</shortdesc>
      <content type="select" default="rsync">
        <option value="rsync"/>
        <option value="ssh"/>
        <option value="tls"/>
      </content>
    </parameter>
    <parameter name="ssh_key_file" unique="0" required="0" reloadable="0">
      <longdesc lang="en">For transport=ssh, which logs in as root and runs rsync with the module's
configuration. Host keys must already be known. Restrict the public key on the
other nodes with command="rsync
--config=/run/quorate/rsync-RESOURCE.state.rsyncd.conf --server --daemon .".
An absolute path. The file must be a regular file of at most 64 KiB, owned and
readable only by root.</longdesc>
      <shortdesc lang="en">private key for ssh</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="tls_certificate_file" unique="0" required="0" reloadable="0">
      <longdesc lang="en">For transport=tls: a PEM file. If the certificate contains the node's cluster
name or its replication address, targets verify that identity. Otherwise they
accept any certificate of the CA, and the source logs a warning. An absolute
path.</longdesc>
      <shortdesc lang="en">certificate of this node</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="tls_key_file" unique="0" required="0" reloadable="0">
      <longdesc lang="en">For transport=tls: a PEM file owned by root, with mode 0600. An absolute path.
The file must be a regular file of at most 64 KiB, owned and readable only by
root.</longdesc>
      <shortdesc lang="en">private key of this node</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="tls_ca_file" unique="0" required="0" reloadable="0">
      <longdesc lang="en">For transport=tls: both sides verify their peer against this CA. Anyone with
one of its certificates can read the directory, unless secrets_file is also
set. An absolute path.</longdesc>
      <shortdesc lang="en">CA certificate</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="exclude" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Space-separated rsync patterns, such as "*.tmp /cache/ lost+found/". A leading
/ anchors a pattern at the top, and a trailing / matches only directories.
Excluded paths are neither transferred nor deleted. Exclude caches and session
files.</longdesc>
      <shortdesc lang="en">excluded paths</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="filter_file" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Lines of the form "- PATTERN" or "+ PATTERN", evaluated before exclude. The
first match decides. The file must be identical on all nodes. After a change,
run "quorate-rsync renew" on each node. An absolute path.</longdesc>
      <shortdesc lang="en">file of filter rules</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="interval" unique="0" required="0" reloadable="1">
      <longdesc lang="en">How often a target compares the whole directory with the source, by size and
nanosecond modification time, and repairs differences. Files that are kept
open are replicated at this interval, other changes immediately. Units: ms, s
(the default), min, h, d. Range: 1s to 1d.</longdesc>
      <shortdesc lang="en">time between full comparisons</shortdesc>
      <content type="string" default="60s"/>
    </parameter>
    <parameter name="checksum_slice" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Each full comparison verifies this percentage of the files by checksum, in
rotation. This finds differences that size and time do not show. Range: 0 to
100.</longdesc>
      <shortdesc lang="en">percentage of files verified by checksum</shortdesc>
      <content type="integer" default="0"/>
    </parameter>
    <parameter name="debounce" unique="0" required="0" reloadable="1">
      <longdesc lang="en">How long the source collects changes before it announces them to the targets.
With 0, each change is announced immediately. Units: ms, s (the default), min,
h, d. Range: 0 to 1min.</longdesc>
      <shortdesc lang="en">time to collect changes</shortdesc>
      <content type="string" default="50ms"/>
    </parameter>
    <parameter name="list_max" unique="0" required="0" reloadable="1">
      <longdesc lang="en">If more paths change, the targets run a full comparison instead. Range: 100 to
1000000.</longdesc>
      <shortdesc lang="en">maximum number of queued paths</shortdesc>
      <content type="integer" default="20000"/>
    </parameter>
    <parameter name="deletion_guard" unique="0" required="0" reloadable="1">
      <longdesc lang="en">limits: those above max_delete or max_delete_percent. trash: the same, but
only if the trash cannot keep them, or if less than a tenth of the paths would
remain. The recipes use trash. One of: limits, trash.</longdesc>
      <shortdesc lang="en">which mass deletions need confirmation</shortdesc>
      <content type="select" default="limits">
        <option value="limits"/>
        <option value="trash"/>
      </content>
    </parameter>
    <parameter name="max_delete" unique="0" required="0" reloadable="1">
      <longdesc lang="en">A target counts deletions before it applies them, including those of the last
minute. Above this limit or max_delete_percent, it holds and reports them
until "quorate-rsync allow" confirms them or the paths reappear. Renamed
files, local files and deleted releases do not count. See also deletion_guard.
Range: 0 to 1000000000.</longdesc>
      <shortdesc lang="en">maximum deletions per minute</shortdesc>
      <content type="integer" default="1000"/>
    </parameter>
    <parameter name="max_delete_percent" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Like max_delete, as a percentage of the paths on the target; releases without
a link to their sibling count too. Up to ten paths may be deleted at any
percentage, but never all paths. Range: 0 to 100.</longdesc>
      <shortdesc lang="en">maximum percentage deleted per minute</shortdesc>
      <content type="integer" default="50"/>
    </parameter>
    <parameter name="max_delete_exempt" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Patterns as in exclude. Deletions inside a matching directory count against
neither max_delete nor max_delete_percent, unless the directory itself is
deleted. Use /.quorate to exempt nothing.</longdesc>
      <shortdesc lang="en">directories whose cleanup is not limited</shortdesc>
      <content type="string" default="*.git node_modules"/>
    </parameter>
    <parameter name="mountpoint" unique="0" required="0" reloadable="0">
      <longdesc lang="en">If yes, the directory is neither served nor written to unless a filesystem is
mounted on it.</longdesc>
      <shortdesc lang="en">require a mount point</shortdesc>
      <content type="boolean" default="no"/>
    </parameter>
    <parameter name="conflict_dir" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Where a target saves local files before it overwrites or deletes them, in
subdirectories named after the time and generation. The default is
.quorate/conflicts in the replicated directory or, with mode=snapshot,
DIRECTORY.snapshots/.conflicts. Give each resource its own. Keep it on the
same mount: otherwise files are copied, and later writes to an open file are
not saved. An absolute path.</longdesc>
      <shortdesc lang="en">conflict store</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="conflict_limit" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Each file counts as at least 4 KiB; 0 means no limit. At the limit, local
files that the source lacks stay in place, the node reports it, and
replication continues. Local files that must be overwritten are saved up to
twice the limit, and then not overwritten. Conflicts are never deleted
automatically. Range: 0 to 1000000000.</longdesc>
      <shortdesc lang="en">size limit of the conflict store in MiB</shortdesc>
      <content type="integer" default="1024"/>
    </parameter>
    <parameter name="trash_age" unique="0" required="0" reloadable="1">
      <longdesc lang="en">A target moves each file that it deletes or overwrites into its trash, and
keeps it this long unless trash_limit is reached or the disk is nearly full. 0
turns the trash off and empties it. Units: ms, s (the default), min, h, d.
Range: 0 to 3660d.</longdesc>
      <shortdesc lang="en">how long deleted files are kept</shortdesc>
      <content type="string" default="168h"/>
    </parameter>
    <parameter name="trash_limit" unique="0" required="0" reloadable="1">
      <longdesc lang="en">0 means a tenth of the filesystem, plus the largest single deletion. At the
limit, old files from frequently changing directories are discarded first.
Each file counts as at least 4 KiB. Range: 0 to 1000000000.</longdesc>
      <shortdesc lang="en">size limit of the trash in MiB</shortdesc>
      <content type="integer" default="0"/>
    </parameter>
    <parameter name="mode" unique="0" required="0" reloadable="0">
      <longdesc lang="en">live: each file is replaced atomically. snapshot: the directory is a symbolic
link to a snapshot. Each pass updates a hard-linked copy and then switches the
link, so small changes wait for large files. One of: live, snapshot.</longdesc>
      <shortdesc lang="en">how a target applies changes</shortdesc>
      <content type="select" default="live">
        <option value="live"/>
        <option value="snapshot"/>
      </content>
    </parameter>
    <parameter name="keep" unique="0" required="0" reloadable="1">
      <longdesc lang="en">For mode=snapshot. "quorate-rsync rollback" returns to the newest of them.
Range: 0 to 1000.</longdesc>
      <shortdesc lang="en">number of old snapshots</shortdesc>
      <content type="integer" default="3"/>
    </parameter>
    <parameter name="hooks" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Entries of the form PATTERN =&gt; COMMAND, separated by ; or newlines; write \;
for a semicolon in a command. After a pass has changed a matching path on a
target, /bin/sh runs the command once in the directory. Passes less than half
a second apart count as one. /usr/libexec/quorate/join-conf joins the shared
and local parts of a configuration.</longdesc>
      <shortdesc lang="en">commands for changed paths</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="source_hooks" unique="0" required="0" reloadable="1">
      <longdesc lang="en">The source runs a hook when a matching path has been changed and closed. Since
it may have missed changes, it also runs each hook that matches an existing
path after a promotion, after a renewal of the daemon, and when this parameter
is enabled.</longdesc>
      <shortdesc lang="en">run the hooks on the source too</shortdesc>
      <content type="boolean" default="no"/>
    </parameter>
    <parameter name="hook_timeout" unique="0" required="0" reloadable="1">
      <longdesc lang="en">A hook that runs longer is killed and counts as failed. Units: ms, s (the
default), min, h, d. Range: 1s to 1d.</longdesc>
      <shortdesc lang="en">hook timeout</shortdesc>
      <content type="string" default="60s"/>
    </parameter>
    <parameter name="bwlimit" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Applies to each target; 0 means no limit. Large transfers pause while small
changes are replicated. Range: 0 to 100000000.</longdesc>
      <shortdesc lang="en">bandwidth limit in KiB/s</shortdesc>
      <content type="integer" default="0"/>
    </parameter>
    <parameter name="partial" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Keep partially transferred files under .quorate/ and resume them in the next
pass.</longdesc>
      <shortdesc lang="en">resume interrupted transfers</shortdesc>
      <content type="boolean" default="yes"/>
    </parameter>
    <parameter name="owner" unique="0" required="0" reloadable="0">
      <longdesc lang="en">They are replicated numerically, so users must have the same IDs on all nodes.</longdesc>
      <shortdesc lang="en">replicate owner and group</shortdesc>
      <content type="boolean" default="yes"/>
    </parameter>
    <parameter name="acls" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Like rsync -A. Set it if the directory uses ACLs: otherwise a replicated file
neither keeps its ACL nor inherits that of its directory. Costs one system
call per file.</longdesc>
      <shortdesc lang="en">replicate ACLs</shortdesc>
      <content type="boolean" default="no"/>
    </parameter>
    <parameter name="xattrs" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Like rsync -X. Costs several system calls per file.</longdesc>
      <shortdesc lang="en">replicate extended attributes</shortdesc>
      <content type="boolean" default="no"/>
    </parameter>
    <parameter name="hard_links" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Like rsync -H. Costs memory in large directories, and a full comparison
whenever a file with several names changes.</longdesc>
      <shortdesc lang="en">replicate hard links</shortdesc>
      <content type="boolean" default="no"/>
    </parameter>
    <parameter name="fanotify" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Use one mark on the filesystem instead of an inotify watch per directory.
Intended for more than about 50000 directories on a dedicated filesystem. A
Btrfs subvolume is watched with inotify anyway.</longdesc>
      <shortdesc lang="en">watch with fanotify</shortdesc>
      <content type="boolean" default="no"/>
    </parameter>
    <parameter name="lag_degraded" unique="0" required="0" reloadable="1">
      <longdesc lang="en">A target that has been out of sync for longer is shown as degraded. Units: ms,
s (the default), min, h, d. Range: 0 to 1d.</longdesc>
      <shortdesc lang="en">replication lag that is reported</shortdesc>
      <content type="string" default="5min"/>
    </parameter>
    <parameter name="lag_fail" unique="0" required="0" reloadable="1">
      <longdesc lang="en">A target that has been out of sync for longer fails and is restarted. 0
disables this. Units: ms, s (the default), min, h, d. Range: 0 to 1d.</longdesc>
      <shortdesc lang="en">replication lag that fails the monitor</shortdesc>
      <content type="string" default="0"/>
    </parameter>
  </parameters>
  <actions>
    <action name="start" timeout="60s"/>
    <action name="stop" timeout="60s"/>
    <action name="monitor" timeout="20s" interval="10s" depth="0"/>
    <action name="monitor" timeout="20s" interval="9s" role="Promoted" depth="0"/>
    <action name="promote" timeout="60s"/>
    <action name="demote" timeout="60s"/>
    <action name="reload-agent" timeout="20s"/>
    <action name="validate-all" timeout="20s"/>
    <action name="meta-data" timeout="5s"/>
  </actions>
</resource-agent>
