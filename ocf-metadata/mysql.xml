<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "/usr/lib/ocf/lib/quorate/resource-agent.dtd">
<resource-agent name="mysql" version="@VERSION@">
  <version>1.1</version>
  <longdesc lang="en">Runs a MariaDB (10.5 or later) or MySQL (8.0.26 or later) server. As a
promotable clone with notify=true, one node is the primary and the others
replicate from it by GTID. A failover loses no acknowledged commit: the
primary waits until a replica has received each commit, and a node is promoted
only after every node that may hold a commit has answered and its own data
directory has been verified.

Only members of the in-sync set can be promoted. The primary removes a replica
that is stopped, stops acknowledging (see ack_timeout) or has errant
transactions, and adds it again when it has caught up. The cluster option
RESOURCE-quorate-ledger shows the set, and the node attribute
RESOURCE-degraded names any problem.

The server always starts read-only and accepts no writes before its promotion.
As a plain primitive, the agent runs one server without replication.

With promoted-max=2, notify=true and two nodes, both are primaries. Each waits
for the other and uses its own GTID domain and auto-increment offset. Writing
the same row on both is a conflict that stops replication.

Each instance of a clone runs a watcher daemon. It reports a server crash
immediately, detects stalled commits, and stops writes when the node loses
quorum (see write_fence). "quorate-mysql status" shows the role, position and
replication lag of every node.</longdesc>
  <shortdesc lang="en">replicated MariaDB and MySQL servers</shortdesc>
  <parameters>
    <parameter name="binary" unique="0" required="0" reloadable="0">
      <longdesc lang="en">mariadbd or mysqld itself. mysqld_safe is not used: it would start a server
again behind the cluster's back. An absolute path.</longdesc>
      <shortdesc lang="en">the server's program</shortdesc>
      <content type="string" default="/usr/sbin/mariadbd"/>
    </parameter>
    <parameter name="config" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Read by the server before the options that the agent gives it. An absolute
path.</longdesc>
      <shortdesc lang="en">the server's option file</shortdesc>
      <content type="string" default="/etc/mysql/my.cnf"/>
    </parameter>
    <parameter name="datadir" unique-group="datadir" unique="1" required="0" reloadable="0">
      <longdesc lang="en">It must hold an installed database: the agent never creates one. One directory
is one resource's, by whatever name: a second one does not start on it, and
its stop leaves the server alone. An absolute path.</longdesc>
      <shortdesc lang="en">the data directory</shortdesc>
      <content type="string" default="/var/lib/mysql"/>
    </parameter>
    <parameter name="user" unique="0" required="0" reloadable="0">
      <longdesc lang="en">The account that the server runs as.</longdesc>
      <shortdesc lang="en">the server's system user</shortdesc>
      <content type="string" default="mysql"/>
    </parameter>
    <parameter name="group" unique="0" required="0" reloadable="0">
      <deprecated>
        <desc lang="en">Accepted without effect: the server takes the groups of its user.</desc>
      </deprecated>
      <longdesc lang="en">Accepted without effect: the server takes the groups of its user. Of the stock
agent.</longdesc>
      <shortdesc lang="en">the server's system group</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="log" unique="0" required="0" reloadable="0">
      <longdesc lang="en">The server appends to it. Its directory is made if it is missing. An absolute
path.</longdesc>
      <shortdesc lang="en">the server's error log</shortdesc>
      <content type="string" default="/var/log/mysql/error.log"/>
    </parameter>
    <parameter name="pid" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Written for people and scripts. The agent knows its server by the lock on the
data directory. Its directory is made if it is missing. An absolute path.</longdesc>
      <shortdesc lang="en">the server's pid file</shortdesc>
      <content type="string" default="/run/mysqld/mysqld.pid"/>
    </parameter>
    <parameter name="socket" unique-group="socket" unique="1" required="0" reloadable="0">
      <longdesc lang="en">Its directory is made if it is missing, as it is after a boot. An absolute
path.</longdesc>
      <shortdesc lang="en">the server's UNIX socket</shortdesc>
      <content type="string" default="/run/mysqld/mysqld.sock"/>
    </parameter>
    <parameter name="additional_parameters" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Between blanks, without quotes. What the agent decides (--read-only,
--skip-slave-start and others) comes behind them and wins.</longdesc>
      <shortdesc lang="en">further options of the server</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="sql_user" unique="0" required="0" reloadable="0">
      <longdesc lang="en">It logs in over the socket, by the system user that the agent runs as (root),
and so needs no password.</longdesc>
      <shortdesc lang="en">the agent's database user</shortdesc>
      <content type="string" default="root"/>
    </parameter>
    <parameter name="sql_option_file" unique="0" required="0" reloadable="0">
      <longdesc lang="en">A file of root with mode 0600 whose [client] section has user and password,
where the socket alone does not log in. The absolute path of a regular file
that belongs to root and that group and others cannot read (mode 0600). At
most 64 KiB.</longdesc>
      <shortdesc lang="en">option file of the agent's login</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="test_table" unique="0" required="0" reloadable="1">
      <longdesc lang="en">DATABASE.TABLE, read with LIMIT 1 in a monitor with OCF_CHECK_LEVEL 10.</longdesc>
      <shortdesc lang="en">a table that monitor reads</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="node_list" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Their names in the cluster, each with the address under which the others reach
its server, where that is not the name: 'db1=192.0.2.1 db2=192.0.2.2', with an
optional :port. Needed as a promotable clone: only these nodes can hold every
commit. The names are those of 'crm_node -l', at most 16 of them. An empty
server becomes the first writer only when all others have answered that they
are empty, too.</longdesc>
      <shortdesc lang="en">the nodes that hold the data</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="replication_user" unique="0" required="0" reloadable="1">
      <longdesc lang="en">The same on all nodes, with REPLICATION SLAVE and SLAVE MONITOR (MySQL:
REPLICATION CLIENT), by which a candidate asks the others what they have
received.</longdesc>
      <shortdesc lang="en">the database user that replicates</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="replication_passwd" unique="0" required="0" reloadable="1">
      <longdesc lang="en">For a value that Pacemaker keeps out of the CIB (cibsecret). A file is better.</longdesc>
      <shortdesc lang="en">its password</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="replication_passwd_file" unique="0" required="0" reloadable="1">
      <longdesc lang="en">A file of root with mode 0600; its first line is the password. Quotes and
blanks belong to it; line ends and a byte-order mark don't. The absolute path
of a regular file that belongs to root and that group and others cannot read
(mode 0600). At most 64 KiB.</longdesc>
      <shortdesc lang="en">file of its password</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="replication_port" unique="0" required="0" reloadable="0">
      <longdesc lang="en">For nodes of node_list without a port of their own. Range: 1 to 65535.</longdesc>
      <shortdesc lang="en">the port of the others' servers</shortdesc>
      <content type="string" default="3306"/>
    </parameter>
    <parameter name="replication_require_ssl" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Connections between the nodes' servers, and the agent's to them, use TLS. What
refuses a server that has none is a CA (replication_master_ssl_ca), by which
its certificate is verified.</longdesc>
      <shortdesc lang="en">replicate over TLS</shortdesc>
      <content type="boolean" default="false"/>
    </parameter>
    <parameter name="replication_master_ssl_ca" unique="0" required="0" reloadable="0">
      <longdesc lang="en">A PEM file, read by the replicating server and by the agent, which refuse
certificates that it has not signed. An absolute path.</longdesc>
      <shortdesc lang="en">CA of the servers' certificates</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="replication_master_ssl_verify_server_cert" unique="0" required="0" reloadable="0">
      <longdesc lang="en">true: each certificate must name its server's address in node_list. Without it
a replicating MariaDB server also takes a writer that offers no TLS, and the
agent alone refuses it. Not given: as the server has it by default, which is
true since MariaDB 11.4. One of: false, true.</longdesc>
      <shortdesc lang="en">insist on the servers' names</shortdesc>
      <content type="select">
        <option value="false"/>
        <option value="true"/>
      </content>
    </parameter>
    <parameter name="replication_master_ssl_cert" unique="0" required="0" reloadable="0">
      <longdesc lang="en">A PEM file. An absolute path.</longdesc>
      <shortdesc lang="en">the replicating server's certificate</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="replication_master_ssl_key" unique="0" required="0" reloadable="0">
      <longdesc lang="en">A PEM file. An absolute path.</longdesc>
      <shortdesc lang="en">the replicating server's key</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="max_slave_lag" unique="0" required="0" reloadable="1">
      <longdesc lang="en">A replica that is further behind loses the reader attribute. Range: 0 to
315360000.</longdesc>
      <shortdesc lang="en">lag of a reader, in seconds</shortdesc>
      <content type="integer" default="3600"/>
    </parameter>
    <parameter name="evict_outdated_slaves" unique="0" required="0" reloadable="1">
      <longdesc lang="en">monitor fails beyond max_slave_lag, and Pacemaker restarts the replica.</longdesc>
      <shortdesc lang="en">fail a replica that lags too much</shortdesc>
      <content type="boolean" default="false"/>
    </parameter>
    <parameter name="reader_attribute" unique="0" required="0" reloadable="0">
      <longdesc lang="en">A transient node attribute, 1 where the server may be read from, 0 where it
lags too much or replication is broken: for the locations of reader addresses.</longdesc>
      <shortdesc lang="en">node attribute of readers</shortdesc>
      <content type="string" default="readable"/>
    </parameter>
    <parameter name="rejoin" unique="0" required="0" reloadable="1">
      <longdesc lang="en">safe: a crashed writer that another node has replaced is recovered in the role
of a replica, which cuts off what was never acknowledged. auto: and what a
node has that the writer lacks is taken back (flashback), if it is changes of
rows only. manual: both wait for the administrator. What is cut off or taken
back is kept as SQL in the data directory before, in quorate.errant-TIME.sql.
One of: manual, safe, auto.</longdesc>
      <shortdesc lang="en">how far a former writer is repaired</shortdesc>
      <content type="select" default="safe">
        <option value="manual"/>
        <option value="safe"/>
        <option value="auto"/>
      </content>
    </parameter>
    <parameter name="resync" unique="0" required="0" reloadable="1">
      <longdesc lang="en">backup (MariaDB): where rejoin has come to its end, or the writer's binary
logs don't go back far enough, the watcher gets a copy of another node's data
by mariadb-backup, of a replica's if there is one, while the own server stands
by; it comes over TLS whose key is the replication password. clone (MySQL):
the same by the CLONE plugin. When the copy is complete, a failure of the
resource is reported, and the start that follows puts it in place; the data of
before are kept beside, in DATADIR.before-TIME (one of them). DATADIR may be
no mount point, and all of the server's files must be in it. none: this is
left to the administrator. One of: none, backup, clone.</longdesc>
      <shortdesc lang="en">a full copy for a node that can't rejoin</shortdesc>
      <content type="select" default="none">
        <option value="none"/>
        <option value="backup"/>
        <option value="clone"/>
      </content>
    </parameter>
    <parameter name="resync_port" unique="0" required="0" reloadable="1">
      <longdesc lang="en">A TCP port, on the node's address of node_list, that is open while
resync=backup. Only a node that knows the replication password gets a copy.
Range: 1 to 65535.</longdesc>
      <shortdesc lang="en">where the watcher serves copies</shortdesc>
      <content type="string" default="4444"/>
    </parameter>
    <parameter name="retire_timeout" unique="0" required="0" reloadable="1">
      <longdesc lang="en">For writes to end and a replica to have them. Then the server is killed and
started again as a replica: a client gets an error, and nothing is committed
here that the new writer lacks. A number with a unit (ms, s, min, h); without
one it means seconds. Range: 0 to 1h.</longdesc>
      <shortdesc lang="en">how long demote may wait</shortdesc>
      <content type="string" default="10s"/>
    </parameter>
    <parameter name="ack_timeout" unique="0" required="0" reloadable="1">
      <longdesc lang="en">If no replica acknowledges commits, the primary removes the replicas from the
in-sync set and resumes committing within this time. Failover is then
impossible until a replica has caught up. Detection takes about 5 s, so lower
values have little effect. With 0, commits wait until the replica recovers or
is stopped. A number with a unit (ms, s, min, h); without one it means
seconds. Range: 0 to 1h.</longdesc>
      <shortdesc lang="en">longest wait for a replica</shortdesc>
      <content type="string" default="10s"/>
    </parameter>
    <parameter name="write_fence" unique="0" required="0" reloadable="1">
      <longdesc lang="en">When corosync has no quorum, is gone, or has proved none for longer than a
ring takes to form after the loss of another node, the watcher refuses writes
by itself as demote does, within retire_timeout, also while Pacemaker hangs.
Set it to false before the cluster software is stopped while the databases are
to run on, as in maintenance mode.</longdesc>
      <shortdesc lang="en">end the writing without quorum</shortdesc>
      <content type="boolean" default="true"/>
    </parameter>
    <parameter name="client_binary" unique="0" required="0" reloadable="0">
      <deprecated>
        <desc lang="en">Accepted without effect: the agent speaks the protocol itself.</desc>
      </deprecated>
      <longdesc lang="en">Accepted without effect: the agent speaks the protocol itself. Of the stock
agent.</longdesc>
      <shortdesc lang="en">the client program</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="test_user" unique="0" required="0" reloadable="0">
      <deprecated>
        <desc lang="en">Accepted without effect: sql_user logs in over the socket.</desc>
      </deprecated>
      <longdesc lang="en">Accepted without effect: sql_user logs in over the socket. Of the stock agent.</longdesc>
      <shortdesc lang="en">the monitor's database user</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="test_passwd" unique="0" required="0" reloadable="0">
      <deprecated>
        <desc lang="en">Accepted without effect: sql_option_file holds a login, where one is needed.</desc>
      </deprecated>
      <longdesc lang="en">Accepted without effect: sql_option_file holds a login, where one is needed.
Of the stock agent.</longdesc>
      <shortdesc lang="en">its password</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="enable_creation" unique="0" required="0" reloadable="0">
      <deprecated>
        <desc lang="en">Accepted without effect: the agent never creates a database; run
mariadb-install-db.</desc>
      </deprecated>
      <longdesc lang="en">Accepted without effect: the agent never creates a database; run
mariadb-install-db. Of the stock agent.</longdesc>
      <shortdesc lang="en">create a database at start</shortdesc>
      <content type="string"/>
    </parameter>
  </parameters>
  <actions>
    <action name="start" timeout="120s"/>
    <action name="stop" timeout="120s"/>
    <action name="monitor" timeout="30s" interval="10s" depth="0"/>
    <action name="monitor" timeout="30s" interval="9s" role="Promoted" depth="0"/>
    <action name="promote" timeout="120s"/>
    <action name="demote" timeout="120s"/>
    <action name="notify" timeout="60s"/>
    <action name="reload-agent" timeout="30s"/>
    <action name="validate-all" timeout="20s"/>
    <action name="meta-data" timeout="5s"/>
  </actions>
</resource-agent>
