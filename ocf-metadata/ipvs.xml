<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "/usr/lib/ocf/lib/quorate/resource-agent.dtd">
<resource-agent name="ipvs" version="@VERSION@">
  <version>1.1</version>
  <longdesc lang="en">Manages virtual services of IPVS (LVS), the Linux kernel's load balancer. A
daemon runs health checks and removes failed real servers. The agent replaces
ldirectord and keepalived's virtual_server, and can read their configuration
files. Use ocf:quorate:vip for the virtual IP address.

Every real server is checked before it receives traffic. The agent changes
only its own virtual services; a monitor reverts and reports manual changes to
them. With OCF_CHECK_LEVEL=10, a monitor also sends a test request through
each NAT (masq) service whose address is on this node.

In a promotable clone, unpromoted instances are warm standbys. They run the
health checks, and with sync_interface they receive the promoted instance's
connections, which then survive a failover.</longdesc>
  <shortdesc lang="en">IPVS load balancer with health checks</shortdesc>
  <parameters>
    <parameter name="vip" unique-group="service" unique="1" required="0" reloadable="0">
      <longdesc lang="en">The address that clients connect to. This agent does not assign it to an
interface; use ocf:quorate:vip for that. A prefix length is ignored. Set
exactly one of vip, fwmark and config. An IPv4 or IPv6 address, optionally
with /PREFIX.</longdesc>
      <shortdesc lang="en">virtual IP address</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="fwmark" unique-group="service" unique="1" required="0" reloadable="0">
      <longdesc lang="en">Selects the service's packets by an nftables or iptables mark, instead of by
vip, port and protocol. Range: 1 to 4294967295.</longdesc>
      <shortdesc lang="en">firewall mark</shortdesc>
      <content type="integer"/>
    </parameter>
    <parameter name="port" unique-group="service" unique="1" required="0" reloadable="0">
      <longdesc lang="en">Comma-separated port numbers or names, for example "80,443". Each port becomes
a virtual service with the same real servers. Port 0 matches all ports and
requires persistence.</longdesc>
      <shortdesc lang="en">service ports</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="protocol" unique-group="service" unique="1" required="0" reloadable="0">
      <longdesc lang="en">The protocol of the virtual service. One of: tcp, udp, sctp.</longdesc>
      <shortdesc lang="en">transport protocol</shortdesc>
      <content type="select" default="tcp">
        <option value="tcp"/>
        <option value="udp"/>
        <option value="sctp"/>
      </content>
    </parameter>
    <parameter name="family" unique-group="service" unique="1" required="0" reloadable="0">
      <longdesc lang="en">IPv4 and IPv6 packets with the same mark belong to separate virtual services.
Ignored with vip. One of: ipv4, ipv6.</longdesc>
      <shortdesc lang="en">address family of a fwmark service</shortdesc>
      <content type="select" default="ipv4">
        <option value="ipv4"/>
        <option value="ipv6"/>
      </content>
    </parameter>
    <parameter name="config" unique-group="service" unique="1" required="0" reloadable="0">
      <longdesc lang="en">Path of an unmodified keepalived.conf or ldirectord.cf. Its virtual services
replace the parameters that describe services, real servers and health checks.
Unsupported settings are reported with file and line. An absolute path.</longdesc>
      <shortdesc lang="en">keepalived or ldirectord configuration file</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="autoreload" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Reloads automatically when the configuration file or an included file changes.
If the new file is invalid, the error is logged and the previous configuration
stays in effect.</longdesc>
      <shortdesc lang="en">reload config when it changes</shortdesc>
      <content type="boolean" default="false"/>
    </parameter>
    <parameter name="realservers" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Comma-separated list of "ADDRESS[:PORT] [masq|gate|ipip|gue|gre] [WEIGHT]
[NAME=VALUE...]", for example "192.168.120.86:443 masq 2, 192.168.120.87:443
masq 1". ADDRESS can be a host name. The forwarding method is NAT (masq),
direct routing (gate) or a tunnel. The defaults are the service's port, masq
and weight 1. Options: upper (connection limit), lower (level at which the
server receives connections again), tunnel_port, and check, check_port and
check_request, which override those parameters for this server.</longdesc>
      <shortdesc lang="en">real servers</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="fallback" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Servers that receive all traffic while too few real servers are healthy (see
quorum), in the format of realservers. They have no health checks. While they
are in use, the resource is degraded, not failed.</longdesc>
      <shortdesc lang="en">fallback (sorry) servers</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="scheduler" unique="0" required="0" reloadable="1">
      <longdesc lang="en">An IPVS scheduler (rr wrr lc wlc lblc lblcr dh sh mh sed nq fo ovf),
optionally followed by flags: mh-port, mh-fallback, sh-port, sh-fallback,
flag-1 to flag-3, ops.</longdesc>
      <shortdesc lang="en">load balancing algorithm</shortdesc>
      <content type="string" default="wrr"/>
    </parameter>
    <parameter name="persistence" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Sends a client's new connections to the same real server for this long. With
0, each connection is scheduled independently. Range: 0 to 2678400.</longdesc>
      <shortdesc lang="en">session persistence timeout in seconds</shortdesc>
      <content type="integer" default="0"/>
    </parameter>
    <parameter name="netmask" unique="0" required="0" reloadable="1">
      <longdesc lang="en">A netmask or prefix length. With persistence, all clients in one such network
use the same real server.</longdesc>
      <shortdesc lang="en">persistence granularity</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="engine" unique="0" required="0" reloadable="1">
      <longdesc lang="en">With sip, persistence follows the SIP Call-ID instead of the client address.</longdesc>
      <shortdesc lang="en">persistence engine</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="quiescent" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Keeps a failed real server in the IPVS table at weight 0, so that its
established connections can continue. In a persistent service it is still
removed, because its clients would keep returning to it, unless
expire_quiescent_template is set.</longdesc>
      <shortdesc lang="en">keep failed servers at weight 0</shortdesc>
      <content type="boolean" default="false"/>
    </parameter>
    <parameter name="alpha" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Requires check_rise successful health checks before a real server first
receives traffic. Without alpha, one successful check is enough.</longdesc>
      <shortdesc lang="en">treat servers as down at start</shortdesc>
      <content type="boolean" default="false"/>
    </parameter>
    <parameter name="quorum" unique="0" required="0" reloadable="1">
      <longdesc lang="en">If the weights of the healthy real servers add up to less, traffic goes to the
fallback. Without a fallback, see withdraw. This is unrelated to cluster
quorum. Range: 1 to 1000000.</longdesc>
      <shortdesc lang="en">minimum total weight of healthy servers</shortdesc>
      <content type="integer" default="1"/>
    </parameter>
    <parameter name="hysteresis" unique="0" required="0" reloadable="1">
      <longdesc lang="en">A service loses its quorum below quorum - hysteresis, and regains it at quorum
+ hysteresis. Range: 0 to 1000000.</longdesc>
      <shortdesc lang="en">margin around quorum</shortdesc>
      <content type="integer" default="0"/>
    </parameter>
    <parameter name="withdraw" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Removes a virtual service from the IPVS table while it is below quorum and has
no fallback. Otherwise the remaining real servers continue to serve it.</longdesc>
      <shortdesc lang="en">remove a service that is below quorum</shortdesc>
      <content type="boolean" default="false"/>
    </parameter>
    <parameter name="fail_open" unique="0" required="0" reloadable="1">
      <longdesc lang="en">If no real server of a virtual service passes its health check, those that
accept the check's connection keep their weights. A failure that they share,
such as a database outage, then removes none of them. A server that refuses
connections, is unreachable, has left the cluster or is drained stays out. In
an overload, servers that answer correctly but too late are kept even while
others pass, if they have at least a third of the weight. This also applies
with config, but not to a service with a fallback or with withdraw.</longdesc>
      <shortdesc lang="en">keep reachable servers if all health checks fail</shortdesc>
      <content type="boolean" default="false"/>
    </parameter>
    <parameter name="balance" unique="0" required="0" reloadable="1">
      <longdesc lang="en">weight: the scheduler distributes connections by weight. bytraffic: the
weights in the kernel are adjusted continuously, so that each real server's
share of the bytes matches its configured weight. One of: weight, bytraffic.</longdesc>
      <shortdesc lang="en">what the weights distribute</shortdesc>
      <content type="select" default="weight">
        <option value="weight"/>
        <option value="bytraffic"/>
      </content>
    </parameter>
    <parameter name="slow_start" unique="0" required="0" reloadable="1">
      <longdesc lang="en">A real server's weight rises gradually over this time after it recovers. With
0, it gets its full weight immediately. Units: ms, s (the default), min, h, d.
Range: 0 to 1d.</longdesc>
      <shortdesc lang="en">ramp-up time of a recovered server</shortdesc>
      <content type="string" default="0"/>
    </parameter>
    <parameter name="check" unique="0" required="0" reloadable="1">
      <longdesc lang="en">connect opens a TCP connection. http, https, smtp, dns, mysql(s), pgsql,
ldap(s), imap(s), pop(s), ftp, nntp, sip and radius speak that protocol; (s)
adds TLS. simpletcp sends check_request and expects check_receive. ping, udp
and sctp test reachability. external runs check_command: exit status 0 means
up, 1 down, and 2 to 255 up with a weight of the status minus 2. agent reads
an HAProxy agent-check reply. on and off treat the server as always up or
always down. One of: connect, http, https, smtp, dns, mysql, mysqls, ping,
udp, sctp, ldap, ldaps, imap, imaps, pop, pops, ftp, nntp, pgsql, radius, sip,
simpletcp, external, agent, on, off.</longdesc>
      <shortdesc lang="en">health check type</shortdesc>
      <content type="select" default="connect">
        <option value="connect"/>
        <option value="http"/>
        <option value="https"/>
        <option value="smtp"/>
        <option value="dns"/>
        <option value="mysql"/>
        <option value="mysqls"/>
        <option value="ping"/>
        <option value="udp"/>
        <option value="sctp"/>
        <option value="ldap"/>
        <option value="ldaps"/>
        <option value="imap"/>
        <option value="imaps"/>
        <option value="pop"/>
        <option value="pops"/>
        <option value="ftp"/>
        <option value="nntp"/>
        <option value="pgsql"/>
        <option value="radius"/>
        <option value="sip"/>
        <option value="simpletcp"/>
        <option value="external"/>
        <option value="agent"/>
        <option value="on"/>
        <option value="off"/>
      </content>
    </parameter>
    <parameter name="check_interval" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Time between health checks of a real server. Identical checks of the same
server in several services run only once. Units: ms, s (the default), min, h,
d. Range: 0 to 1d.</longdesc>
      <shortdesc lang="en">health check interval</shortdesc>
      <content type="string" default="10s"/>
    </parameter>
    <parameter name="check_timeout" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Time limit for a whole health check, including the connection, the TLS
handshake and the complete response. Units: ms, s (the default), min, h, d.
Range: 0 to 1d.</longdesc>
      <shortdesc lang="en">health check timeout</shortdesc>
      <content type="string" default="5s"/>
    </parameter>
    <parameter name="check_retries" unique="0" required="0" reloadable="1">
      <longdesc lang="en">A real server is marked down after check_retries + 1 consecutive failed
checks. Range: 0 to 1000.</longdesc>
      <shortdesc lang="en">health check retries</shortdesc>
      <content type="integer" default="1"/>
    </parameter>
    <parameter name="check_retry_interval" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Controls how soon a check is repeated to confirm that a server has failed
(check_retries) or recovered (check_rise): after a quarter of this time, but
between 20 and 500 ms. Units: ms, s (the default), min, h, d. Range: 0 to 1d.</longdesc>
      <shortdesc lang="en">health check interval after a failure</shortdesc>
      <content type="string" default="1s"/>
    </parameter>
    <parameter name="check_rise" unique="0" required="0" reloadable="1">
      <longdesc lang="en">A failed real server is marked up after this many consecutive successful
checks. Range: 1 to 1000.</longdesc>
      <shortdesc lang="en">successful checks needed to recover</shortdesc>
      <content type="integer" default="1"/>
    </parameter>
    <parameter name="check_warmup" unique="0" required="0" reloadable="1">
      <longdesc lang="en">After the first round, health checks are staggered over this time, so that
they do not all run together. The default is check_interval. Units: ms, s (the
default), min, h, d. Range: 0 to 1d.</longdesc>
      <shortdesc lang="en">time over which checks are spread</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="check_address" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Sends health checks to this address instead of the real server's. An IPv4 or
IPv6 address, optionally with /PREFIX.</longdesc>
      <shortdesc lang="en">health check address</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="check_port" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Sends health checks to this port instead of the real server's, for example to
a separate status service. Range: 1 to 65535.</longdesc>
      <shortdesc lang="en">health check port</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="check_request" unique="0" required="0" reloadable="1">
      <longdesc lang="en">http: the URL path. dns: the name to query. mysql and pgsql: the SQL
statement. simpletcp and udp: the text to send. ldap: the search base. ftp: a
file to fetch, anonymously unless check_login is set.</longdesc>
      <shortdesc lang="en">health check request</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="check_receive" unique="0" required="0" reloadable="1">
      <longdesc lang="en">A regular expression (PCRE) that the response must match.</longdesc>
      <shortdesc lang="en">expected health check response</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="check_host" unique="0" required="0" reloadable="1">
      <longdesc lang="en">http: the Host header and the TLS server name. smtp: the name sent in HELO.</longdesc>
      <shortdesc lang="en">host name for health checks</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="check_method" unique="0" required="0" reloadable="1">
      <longdesc lang="en">The method of http and https checks: GET or HEAD.</longdesc>
      <shortdesc lang="en">HTTP method</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="check_status" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Codes and ranges, for example "200-299,302". The default is 200 to 299.</longdesc>
      <shortdesc lang="en">accepted HTTP status codes</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="check_digest" unique="0" required="0" reloadable="1">
      <longdesc lang="en">The digest in hexadecimal, as printed by keepalived's genhash.</longdesc>
      <shortdesc lang="en">expected MD5 digest of the HTTP body</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="check_type" unique="0" required="0" reloadable="1">
      <longdesc lang="en">The record type that a dns check queries: A, AAAA, NS, CNAME, SOA, MX or TXT.</longdesc>
      <shortdesc lang="en">DNS record type</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="check_login" unique="0" required="0" reloadable="1">
      <longdesc lang="en">The user name for checks that log in, such as mysql, pgsql, ftp, imap and pop.</longdesc>
      <shortdesc lang="en">health check user name</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="check_password_file" unique="0" required="0" reloadable="1">
      <longdesc lang="en">A file owned by root with mode 0600, whose first line is the password. Quotes
and spaces are part of the password; the line ending and a byte-order mark are
not. An absolute path. The file must be a regular file of at most 64 KiB,
owned and readable only by root.</longdesc>
      <shortdesc lang="en">health check password file</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="check_database" unique="0" required="0" reloadable="1">
      <longdesc lang="en">The database that a mysql or pgsql check connects to.</longdesc>
      <shortdesc lang="en">health check database</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="check_lag" unique="0" required="0" reloadable="1">
      <longdesc lang="en">A mysql check fails if the server's replication lag exceeds this time. By
default, lag is ignored. Units: ms, s (the default), min, h, d. Range: 0 to
1d.</longdesc>
      <shortdesc lang="en">maximum replication lag</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="check_lag_weight" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Scales a real server's weight from its full value at no lag down to 1 at
check_lag.</longdesc>
      <shortdesc lang="en">reduce the weight as replication lag grows</shortdesc>
      <content type="boolean" default="false"/>
    </parameter>
    <parameter name="check_read_only" unique="0" required="0" reloadable="1">
      <longdesc lang="en">A mysql check fails unless read_only has this value. Use no to select the
primary, and yes to select replicas. One of: any, yes, no.</longdesc>
      <shortdesc lang="en">required value of read_only</shortdesc>
      <content type="select" default="any">
        <option value="any"/>
        <option value="yes"/>
        <option value="no"/>
      </content>
    </parameter>
    <parameter name="check_command" unique="0" required="0" reloadable="1">
      <longdesc lang="en">The program that check=external runs, with its arguments.</longdesc>
      <shortdesc lang="en">external health check program</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="check_user" unique="0" required="0" reloadable="1">
      <longdesc lang="en">The default is root. If set, exit status 126 or 127 also means down.</longdesc>
      <shortdesc lang="en">user that runs check_command</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="check_verify" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Verifies the real server's certificate against check_ca_file or the system's
CA certificates, and against the name in check_host.</longdesc>
      <shortdesc lang="en">verify TLS certificates</shortdesc>
      <content type="boolean" default="false"/>
    </parameter>
    <parameter name="check_ca_file" unique="0" required="0" reloadable="1">
      <longdesc lang="en">A PEM file with the CA certificates for check_verify.</longdesc>
      <shortdesc lang="en">CA certificate file</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="sync_interface" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Enables connection sync, which lets established connections survive a
failover. The active instance multicasts its connections on this interface,
and standbys receive them. If the interface is missing, the resource is
degraded until a monitor can start the sync. Give all ipvs resources on a node
the same sync_* parameters: of two in the same role that differ, one runs
degraded, without sync.</longdesc>
      <shortdesc lang="en">interface for connection sync</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="sync_id" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Distinguishes this cluster's sync messages from those of other load balancers
on the network. Range: 0 to 255.</longdesc>
      <shortdesc lang="en">connection sync ID</shortdesc>
      <content type="integer" default="0"/>
    </parameter>
    <parameter name="sync_group" unique="0" required="0" reloadable="1">
      <longdesc lang="en">An IPv4 or IPv6 multicast address. The default is 224.0.0.81. An IPv4 or IPv6
address, optionally with /PREFIX.</longdesc>
      <shortdesc lang="en">multicast group for connection sync</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="sync_port" unique="0" required="0" reloadable="1">
      <longdesc lang="en">The default is 8848. Range: 1 to 65535.</longdesc>
      <shortdesc lang="en">UDP port for connection sync</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="sync_ttl" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Increase it if there are routers between the nodes. Range: 1 to 255.</longdesc>
      <shortdesc lang="en">TTL of connection sync packets</shortdesc>
      <content type="integer" default="1"/>
    </parameter>
    <parameter name="sync_maxlen" unique="0" required="0" reloadable="1">
      <longdesc lang="en">The size in bytes. With 0, it is derived from the interface's MTU. Range: 0 to
65467.</longdesc>
      <shortdesc lang="en">maximum size of connection sync packets</shortdesc>
      <content type="integer" default="0"/>
    </parameter>
    <parameter name="timeout_tcp" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Applies to all virtual services on the node, so resources that set it must
agree. It overrides lvs_timeouts in a configuration file. 0 leaves the value
unchanged. Range: 0 to 31536000.</longdesc>
      <shortdesc lang="en">idle TCP connection timeout in seconds</shortdesc>
      <content type="integer" default="0"/>
    </parameter>
    <parameter name="timeout_fin" unique="0" required="0" reloadable="1">
      <longdesc lang="en">How long IPVS tracks a connection after a FIN. Like timeout_tcp, it applies to
the whole node. 0 leaves the value unchanged. Range: 0 to 31536000.</longdesc>
      <shortdesc lang="en">closing TCP connection timeout in seconds</shortdesc>
      <content type="integer" default="0"/>
    </parameter>
    <parameter name="timeout_udp" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Like timeout_tcp, it applies to the whole node. 0 leaves the value unchanged.
Range: 0 to 31536000.</longdesc>
      <shortdesc lang="en">idle UDP flow timeout in seconds</shortdesc>
      <content type="integer" default="0"/>
    </parameter>
    <parameter name="ip_forward" unique="0" required="0" reloadable="1">
      <longdesc lang="en">NAT (masq) over IPv4 requires 1. 0 disables forwarding; 2 and 3 have the same
effect as 1. The value is set at start, restored by monitor, and kept after
stop. It applies to the whole node, so resources that set it must agree. By
default it is not changed. Range: 0 to 3.</longdesc>
      <shortdesc lang="en">value of the sysctl net.ipv4.ip_forward</shortdesc>
      <content type="integer"/>
    </parameter>
    <parameter name="expire_nodest_conn" unique="0" required="0" reloadable="1">
      <longdesc lang="en">With 1, connections to a removed real server are closed instead of stalling.
The value is set at start, restored by monitor, and kept after stop. It
applies to the whole node, so resources that set it must agree. By default it
is not changed. Range: 0 to 3.</longdesc>
      <shortdesc lang="en">value of the sysctl net.ipv4.vs.expire_nodest_conn</shortdesc>
      <content type="integer"/>
    </parameter>
    <parameter name="expire_quiescent_template" unique="0" required="0" reloadable="1">
      <longdesc lang="en">With 1, persistent clients leave any server of weight 0, even a draining one.
With 0, they stay even on a failed quiescent server. The value is set at
start, restored by monitor, and kept after stop. It applies to the whole node,
so resources that set it must agree. By default it is not changed. Range: 0 to
3.</longdesc>
      <shortdesc lang="en">value of the sysctl net.ipv4.vs.expire_quiescent_template</shortdesc>
      <content type="integer"/>
    </parameter>
    <parameter name="conn_reuse_mode" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Controls whether a connection that reuses a client port is scheduled anew. The
value is set at start, restored by monitor, and kept after stop. It applies to
the whole node, so resources that set it must agree. By default it is not
changed. Range: 0 to 3.</longdesc>
      <shortdesc lang="en">value of the sysctl net.ipv4.vs.conn_reuse_mode</shortdesc>
      <content type="integer"/>
    </parameter>
    <parameter name="drain_limit" unique="0" required="0" reloadable="1">
      <longdesc lang="en">A draining real server is removed from the IPVS table when its connections
have ended, or after this time. Units: ms, s (the default), min, h, d. Range:
0 to 1d.</longdesc>
      <shortdesc lang="en">maximum drain time</shortdesc>
      <content type="string" default="1h"/>
    </parameter>
    <parameter name="membership" unique="0" required="0" reloadable="1">
      <longdesc lang="en">If a real server runs on a cluster node, marks it down as soon as that node
leaves the cluster, without waiting for a health check. This applies only
while the local node has cluster quorum.</longdesc>
      <shortdesc lang="en">mark servers down when their node leaves</shortdesc>
      <content type="boolean" default="true"/>
    </parameter>
    <parameter name="nodes" unique="0" required="0" reloadable="1">
      <longdesc lang="en">"ADDRESS=NODE, ..." for real servers whose address is not a Corosync address
of their node. NODE is a node name or ID. An empty NODE means that the address
belongs to no node. See membership and node_attribute.</longdesc>
      <shortdesc lang="en">map of real servers to cluster nodes</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="node_attribute" unique="0" required="0" reloadable="1">
      <longdesc lang="en">The name of a transient node attribute, as ocf:quorate:track sets it. A real
server on a cluster node (see nodes) gets new connections only while that
node's value is 1. Otherwise it has weight 0, and its connections continue. A
change takes effect within about a second. The attribute is ignored while it
would exclude every usable server of a virtual service, or cannot be queried.</longdesc>
      <shortdesc lang="en">node attribute that admits a real server</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="no_quorum" unique="0" required="0" reloadable="1">
      <longdesc lang="en">withdraw removes the virtual services and stops sending sync messages, so that
two nodes never serve at the same time. Services and their connections resume
when quorum returns. ignore keeps serving; use it with
no-quorum-policy=ignore, and before stopping Corosync in maintenance mode. If
Corosync has never run, this has no effect. One of: withdraw, ignore.</longdesc>
      <shortdesc lang="en">action on loss of cluster quorum</shortdesc>
      <content type="select" default="withdraw">
        <option value="withdraw"/>
        <option value="ignore"/>
      </content>
    </parameter>
    <parameter name="notify" unique="0" required="0" reloadable="1">
      <longdesc lang="en">An absolute path, with optional arguments. Four more arguments are appended:
the virtual service, the real server (or the word quorum), up or down, and the
reason.</longdesc>
      <shortdesc lang="en">program to run on state changes</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="omega" unique="0" required="0" reloadable="1">
      <longdesc lang="en">When the resource stops, runs notify for every real server and service that
was up. The same applies to notify_down and quorum_down in a keepalived
configuration.</longdesc>
      <shortdesc lang="en">notify when the resource stops</shortdesc>
      <content type="boolean" default="false"/>
    </parameter>
  </parameters>
  <actions>
    <action name="start" timeout="60s"/>
    <action name="stop" timeout="30s"/>
    <action name="monitor" timeout="20s" interval="10s" depth="0"/>
    <action name="monitor" timeout="20s" interval="11s" role="Promoted" depth="0"/>
    <action name="promote" timeout="60s"/>
    <action name="demote" timeout="30s"/>
    <action name="reload-agent" timeout="60s"/>
    <action name="validate-all" timeout="20s"/>
    <action name="meta-data" timeout="5s"/>
  </actions>
</resource-agent>
