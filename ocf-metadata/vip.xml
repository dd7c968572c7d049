<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "/usr/lib/ocf/lib/quorate/resource-agent.dtd">
<resource-agent name="vip" version="@VERSION@">
  <version>1.1</version>
  <longdesc lang="en">Manages one or more virtual IP addresses as a single resource. Start checks
that no other host uses the addresses, adds them to a network interface and
announces them to the neighbors. Stop succeeds only after verifying that they
are gone from every interface.

The agent accepts the parameters of ocf:heartbeat:IPaddr2, so an existing
resource only needs its agent name changed. In addition, it can move routes,
rules and source addresses together with the addresses, reset the connections
of waiting clients, and run as a promotable clone on LVS-DR real servers. The
monitor detects a wrong interface, prefix length or label, a failed duplicate
address detection, a lost carrier or route, and a switch port that no longer
forwards.</longdesc>
  <shortdesc lang="en">virtual IPv4 and IPv6 addresses</shortdesc>
  <parameters>
    <parameter name="ip" unique-group="address" unique="1" required="1" reloadable="0">
      <longdesc lang="en">One or more IPv4 or IPv6 addresses, separated by spaces or commas, each with
an optional prefix length: "192.0.2.10" or "192.0.2.10/24 2001:db8::10/64".
All addresses start, stop and move together. IPv4 and IPv6 addresses,
separated by spaces or commas, each optionally with /PREFIX.</longdesc>
      <shortdesc lang="en">virtual IP addresses</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="nic" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Name or alternative name of the interface to add the addresses to. By default,
the interface of the connected route that contains the address is used: the
longest prefix wins, then the lowest metric, and a tie fails the start.
Required for IPv6 link-local addresses. "eth0:label" is short for nic=eth0
iflabel=label.</longdesc>
      <shortdesc lang="en">network interface</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="cidr_netmask" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Prefix length (24) or IPv4 netmask (255.255.255.0) for addresses that do not
specify one. By default, the prefix length of the connected route is used.</longdesc>
      <shortdesc lang="en">prefix length</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="netmask" unique="0" required="0" reloadable="0">
      <deprecated>
        <replaced-with name="cidr_netmask"/>
      </deprecated>
      <longdesc lang="en">Deprecated alias of cidr_netmask. Use cidr_netmask instead.</longdesc>
      <shortdesc lang="en">deprecated alias of cidr_netmask</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="broadcast" unique="0" required="0" reloadable="0">
      <longdesc lang="en">A broadcast address, "+" for the highest address of the subnet, or "-" for
none. The default is "+", which sets none for /31 and /32.</longdesc>
      <shortdesc lang="en">IPv4 broadcast address</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="iflabel" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Label to append to the interface name: iflabel=web on eth0 gives eth0:web. The
result must not exceed 15 characters. The monitor fails if the label is
missing.</longdesc>
      <shortdesc lang="en">label for IPv4 addresses</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="lvs_support" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Keep the addresses on the loopback interface while they are not active on this
node, so that it can serve packets that an LVS director forwards by direct
routing. An unpromoted instance of a promotable clone adds them to lo itself,
and sets arp_ignore and arp_announce so that the node does not answer ARP
requests for them. A primitive removes an existing address from lo at start
and restores it at stop.</longdesc>
      <shortdesc lang="en">the node is also an LVS-DR real server</shortdesc>
      <content type="boolean" default="false"/>
    </parameter>
    <parameter name="lvs_ipv6_addrlabel" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Assign a separate address label (see ip-addrlabel(8)) to the IPv6 addresses,
so that the kernel does not select them as the source of outgoing connections.
By default this is done if lvs_support is true.</longdesc>
      <shortdesc lang="en">do not use the IPv6 addresses as source addresses</shortdesc>
      <content type="boolean"/>
    </parameter>
    <parameter name="lvs_ipv6_addrlabel_value" unique="0" required="0" reloadable="0">
      <longdesc lang="en">The label that lvs_ipv6_addrlabel assigns. Choose a value that is not
otherwise used on the host. Range: 0 to 2147483646.</longdesc>
      <shortdesc lang="en">IPv6 address label</shortdesc>
      <content type="integer" default="99"/>
    </parameter>
    <parameter name="arp_interval" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Fixed interval between announcements, in milliseconds. By default they are
sent immediately and after 100 ms, 200 ms, 1.1 s and 5 s, which also reaches
neighbors that ignore changes for a second after a cache update. Range: 10 to
60000.</longdesc>
      <shortdesc lang="en">milliseconds between announcements</shortdesc>
      <content type="integer"/>
    </parameter>
    <parameter name="arp_count" unique="0" required="0" reloadable="1">
      <longdesc lang="en">How many times to announce the addresses at start, with gratuitous ARP
(request and reply) for IPv4 and unsolicited neighbor advertisements for IPv6.
The start fails if the first announcement cannot be sent. 0 disables
announcements. Range: 0 to 1000.</longdesc>
      <shortdesc lang="en">number of announcements at start</shortdesc>
      <content type="integer" default="5"/>
    </parameter>
    <parameter name="arp_count_refresh" unique="0" required="0" reloadable="1">
      <longdesc lang="en">How many times each monitor operation announces the addresses again. Range: 0
to 10.</longdesc>
      <shortdesc lang="en">number of announcements per monitor</shortdesc>
      <content type="integer" default="0"/>
    </parameter>
    <parameter name="arp_bg" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Return from start after the first announcement, and send the rest from a
background process. That process exits after the last announcement, or when
the addresses are removed.</longdesc>
      <shortdesc lang="en">repeat announcements in the background</shortdesc>
      <content type="boolean" default="true"/>
    </parameter>
    <parameter name="arp_sender" unique="0" required="0" reloadable="0">
      <deprecated>
        <desc lang="en">Ignored: the agent sends its own announcements.</desc>
      </deprecated>
      <longdesc lang="en">Ignored: the agent sends its own announcements. Accepted for compatibility
with IPaddr2.</longdesc>
      <shortdesc lang="en">ignored</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="send_arp_opts" unique="0" required="0" reloadable="0">
      <deprecated>
        <desc lang="en">Ignored: the agent sends its own announcements.</desc>
      </deprecated>
      <longdesc lang="en">Ignored: the agent sends its own announcements. Accepted for compatibility
with IPaddr2.</longdesc>
      <shortdesc lang="en">ignored</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="run_arping" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Before adding the IPv4 addresses, send ARP probes (RFC 5227) and fail the
start if another host uses one of them. The check takes conflict_wait.</longdesc>
      <shortdesc lang="en">check for IPv4 address conflicts</shortdesc>
      <content type="boolean" default="true"/>
    </parameter>
    <parameter name="nodad" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Do not check whether another host uses the IPv6 addresses before adding them.
The agent performs this check itself, within conflict_wait. It never uses the
kernel's duplicate address detection, which takes a second or more.</longdesc>
      <shortdesc lang="en">skip the check for IPv6 address conflicts</shortdesc>
      <content type="boolean" default="false"/>
    </parameter>
    <parameter name="conflict_wait" unique="0" required="0" reloadable="1">
      <longdesc lang="en">How long start waits for another host to answer for the addresses. Two probes
are sent in this time. 0 disables the check. A monitor with OCF_CHECK_LEVEL=10
waits equally long. Units: ms, s (the default), min, h, d. Range: 0 to 10s.</longdesc>
      <shortdesc lang="en">duration of the address conflict check</shortdesc>
      <content type="string" default="150ms"/>
    </parameter>
    <parameter name="network_wait" unique="0" required="0" reloadable="1">
      <longdesc lang="en">How long start waits for a missing interface, connected route, or route listed
in src, for example while the network service restarts or a DHCP lease is
pending. A waiting start delays the failover of other resources. Under
Pacemaker with on-fail=restart, the starts on a node therefore share this
time. 0 disables waiting. Units: ms, s (the default), min, h, d. Range: 0 to
1min.</longdesc>
      <shortdesc lang="en">how long start waits for the network</shortdesc>
      <content type="string" default="5s"/>
    </parameter>
    <parameter name="noprefixroute" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Prevent the kernel from adding a connected route for the subnet of each
address.</longdesc>
      <shortdesc lang="en">do not add a prefix route</shortdesc>
      <content type="boolean" default="false"/>
    </parameter>
    <parameter name="preferred_lft" unique="0" required="0" reloadable="0">
      <longdesc lang="en">A number of seconds, or "forever". 0 marks the addresses as deprecated: they
accept connections, but the kernel avoids them as source addresses.</longdesc>
      <shortdesc lang="en">preferred lifetime of IPv6 addresses</shortdesc>
      <content type="string" default="forever"/>
    </parameter>
    <parameter name="flush_routes" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Flush the kernel's route cache after removing the addresses.</longdesc>
      <shortdesc lang="en">flush the route cache at stop</shortdesc>
      <content type="boolean" default="false"/>
    </parameter>
    <parameter name="network_namespace" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Name of the network namespace (see ip-netns(8)) in which to manage the
addresses.</longdesc>
      <shortdesc lang="en">network namespace</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="check_link_status" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Check the carrier of the interface and of its parent device, such as the one
under a VLAN, and the routes that the addresses depend on. A start fails
without a carrier, unless no other cluster node could do better. Likewise, a
running address moves only if another node is better.</longdesc>
      <shortdesc lang="en">leave a node whose network is unusable</shortdesc>
      <content type="boolean" default="true"/>
    </parameter>
    <parameter name="check_neighbors" unique="0" required="0" reloadable="1">
      <longdesc lang="en">In a cluster, check that the gateway or another neighbor answers ARP or
neighbor discovery on the interface. If none does, the monitor reports a
warning. The address moves only if another node is better. Requires
check_link_status.</longdesc>
      <shortdesc lang="en">detect a switch port that does not forward</shortdesc>
      <content type="boolean" default="true"/>
    </parameter>
    <parameter name="link_tolerance" unique="0" required="0" reloadable="1">
      <longdesc lang="en">How long the addresses stay on a node whose interface has no carrier, or does
not forward. A shorter fault stops nothing. Raise it if the resources that
follow the addresses take long to restart. A port that does not forward is
tolerated for at least 1.2 s, and a lost route for at least 2.5 s. Units: ms,
s (the default), min, h, d. Range: 700ms to 10min.</longdesc>
      <shortdesc lang="en">how long a link fault is tolerated</shortdesc>
      <content type="string" default="700ms"/>
    </parameter>
    <parameter name="readiness_daemon" unique="0" required="0" reloadable="1">
      <longdesc lang="en">In a cluster, start the daemon quorate-readyd on every node. It compares the
nodes' networks, moves the address after a fault, and clears failures. Without
it, a fault is only a warning of the monitor, and no neighbor is probed.</longdesc>
      <shortdesc lang="en">have quorate-readyd watch this resource</shortdesc>
      <content type="boolean" default="true"/>
    </parameter>
    <parameter name="clear_failures" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Have quorate-readyd clear a failure when its cause has ended, or when the
resource runs nowhere. Otherwise a failure remains until a cleanup or the
failure-timeout, including one that moved the resource to a better node.</longdesc>
      <shortdesc lang="en">clear failures automatically</shortdesc>
      <content type="boolean" default="true"/>
    </parameter>
    <parameter name="proto" unique="0" required="0" reloadable="0">
      <longdesc lang="en">When deriving the interface or prefix length from the routes, consider only
routes of this protocol: kernel, boot, static, dhcp, ra or a number.</longdesc>
      <shortdesc lang="en">routing protocol for interface selection</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="table" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Number of the routing table from which the interface and prefix length are
derived. The default is the main table (254). Range: 1 to 4294967295.</longdesc>
      <shortdesc lang="en">routing table for interface selection</shortdesc>
      <content type="integer"/>
    </parameter>
    <parameter name="metric" unique="0" required="0" reloadable="0">
      <longdesc lang="en">When deriving the interface or prefix length from the routes, consider only
routes with this metric. Range: 0 to 4294967295.</longdesc>
      <shortdesc lang="en">route metric for interface selection</shortdesc>
      <content type="integer"/>
    </parameter>
    <parameter name="routes" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Comma-separated routes in ip-route(8) syntax, such as "198.51.100.0/24 via
192.0.2.1 table 100, default via 192.0.2.1 table 100". Supported keywords:
via, onlink, dev, table, metric, src, scope and mtu, and the types blackhole,
unreachable, prohibit, throw and local. A table is a number or a name from
iproute2's rt_tables files. The routes are added in this order after the
addresses, and deleted in reverse order before them. A route that another vip
resource on the node also lists remains until both have stopped.</longdesc>
      <shortdesc lang="en">routes to add with the addresses</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="rules" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Comma-separated rules in ip-rule(8) syntax, such as "from 192.0.2.10 table 100
priority 1000". Supported keywords: not, from, to, fwmark, iif, oif, tos,
ipproto, sport, dport, uidrange, suppress_prefixlength, priority, and table,
lookup, blackhole, unreachable or prohibit. The rules are added after the
routes and deleted before them. A rule that another vip resource on the node
also lists remains until both have stopped.</longdesc>
      <shortdesc lang="en">policy routing rules to add with the addresses</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="src" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Destinations of existing routes in the main table, such as "default" or
"198.51.100.0/24", separated by spaces or commas. Start sets the preferred
source of each route to the resource's first address of the same family, and
stop restores the original route. Only one resource on a node can set the
source of a route.</longdesc>
      <shortdesc lang="en">routes that use the address as their source</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="kill_connections" unique="0" required="0" reloadable="1">
      <longdesc lang="en">Close the TCP and UDP connections that use the addresses when the resource
stops or is demoted. TCP clients then get a connection reset immediately,
instead of waiting for a reply that never arrives. This cannot help after a
node crash; see tickle_ack. Requires a kernel with CONFIG_INET_DIAG_DESTROY.</longdesc>
      <shortdesc lang="en">close connections at stop</shortdesc>
      <content type="boolean" default="false"/>
    </parameter>
    <parameter name="tickle_ack" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Send TCP tickle ACKs after taking over the addresses, so that clients that are
waiting for a reply from the previous node get a connection reset instead of
hanging. Unlike kill_connections, this also works after that node has crashed.
The resource must be a promotable clone: a daemon on each node receives the
list of connections (at most 7000) through Corosync.</longdesc>
      <shortdesc lang="en">release waiting clients after a failover</shortdesc>
      <content type="boolean" default="false"/>
    </parameter>
    <parameter name="tickle_interval" unique="0" required="0" reloadable="0">
      <longdesc lang="en">With tickle_ack, how often the promoted instance checks for new and closed
connections. A connection that was opened less than this long before a crash
may not be released. Units: ms, s (the default), min, h, d. Range: 100ms to
1min.</longdesc>
      <shortdesc lang="en">interval between updates of the connection list</shortdesc>
      <content type="string" default="500ms"/>
    </parameter>
    <parameter name="unique_clone_address" unique="0" required="0" reloadable="0">
      <longdesc lang="en">Must be false. List all addresses in the ip parameter instead.</longdesc>
      <shortdesc lang="en">not supported</shortdesc>
      <content type="boolean" default="false"/>
    </parameter>
    <parameter name="mac" unique="0" required="0" reloadable="0">
      <deprecated>
        <desc lang="en">Ignored: Linux removed CLUSTERIP in 2023; use ocf:quorate:ipvs to distribute
load.</desc>
      </deprecated>
      <longdesc lang="en">Ignored: Linux removed CLUSTERIP in 2023; use ocf:quorate:ipvs to distribute
load. Accepted for compatibility with IPaddr2.</longdesc>
      <shortdesc lang="en">ignored</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="clusterip_hash" unique="0" required="0" reloadable="0">
      <deprecated>
        <desc lang="en">Ignored: Linux removed CLUSTERIP in 2023; use ocf:quorate:ipvs to distribute
load.</desc>
      </deprecated>
      <longdesc lang="en">Ignored: Linux removed CLUSTERIP in 2023; use ocf:quorate:ipvs to distribute
load. Accepted for compatibility with IPaddr2.</longdesc>
      <shortdesc lang="en">ignored</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="clusterip_firewall" unique="0" required="0" reloadable="0">
      <deprecated>
        <desc lang="en">Ignored: Linux removed CLUSTERIP in 2023; use ocf:quorate:ipvs to distribute
load.</desc>
      </deprecated>
      <longdesc lang="en">Ignored: Linux removed CLUSTERIP in 2023; use ocf:quorate:ipvs to distribute
load. Accepted for compatibility with IPaddr2.</longdesc>
      <shortdesc lang="en">ignored</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="clusterip_hash_seed" unique="0" required="0" reloadable="0">
      <deprecated>
        <desc lang="en">Ignored: Linux removed CLUSTERIP in 2023; use ocf:quorate:ipvs to distribute
load.</desc>
      </deprecated>
      <longdesc lang="en">Ignored: Linux removed CLUSTERIP in 2023; use ocf:quorate:ipvs to distribute
load. Accepted for compatibility with IPaddr2.</longdesc>
      <shortdesc lang="en">ignored</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="clusterip_table" unique="0" required="0" reloadable="0">
      <deprecated>
        <desc lang="en">Ignored: Linux removed CLUSTERIP in 2023; use ocf:quorate:ipvs to distribute
load.</desc>
      </deprecated>
      <longdesc lang="en">Ignored: Linux removed CLUSTERIP in 2023; use ocf:quorate:ipvs to distribute
load. Accepted for compatibility with IPaddr2.</longdesc>
      <shortdesc lang="en">ignored</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="clusterip_chain" unique="0" required="0" reloadable="0">
      <deprecated>
        <desc lang="en">Ignored: Linux removed CLUSTERIP in 2023; use ocf:quorate:ipvs to distribute
load.</desc>
      </deprecated>
      <longdesc lang="en">Ignored: Linux removed CLUSTERIP in 2023; use ocf:quorate:ipvs to distribute
load. Accepted for compatibility with IPaddr2.</longdesc>
      <shortdesc lang="en">ignored</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="clusterip_mac_mangle" unique="0" required="0" reloadable="0">
      <deprecated>
        <desc lang="en">Ignored: Linux removed CLUSTERIP in 2023; use ocf:quorate:ipvs to distribute
load.</desc>
      </deprecated>
      <longdesc lang="en">Ignored: Linux removed CLUSTERIP in 2023; use ocf:quorate:ipvs to distribute
load. Accepted for compatibility with IPaddr2.</longdesc>
      <shortdesc lang="en">ignored</shortdesc>
      <content type="string"/>
    </parameter>
  </parameters>
  <actions>
    <action name="start" timeout="20s"/>
    <action name="stop" timeout="20s"/>
    <action name="monitor" timeout="20s" interval="10s" depth="0"/>
    <action name="monitor" timeout="20s" interval="11s" role="Promoted" depth="0"/>
    <action name="promote" timeout="20s"/>
    <action name="demote" timeout="20s"/>
    <action name="reload-agent" timeout="20s"/>
    <action name="validate-all" timeout="20s"/>
    <action name="meta-data" timeout="5s"/>
  </actions>
</resource-agent>
