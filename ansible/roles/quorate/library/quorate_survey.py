# SPDX-License-Identifier: BSD-3-Clause
"""The module quorate_survey. Runs on Python 3.6."""

import ctypes
import glob
import ipaddress
import os
import re
import select
import socket
import subprocess
import time
from contextlib import ExitStack
from pathlib import Path
from typing import Any, Dict, List, Set, Tuple, Union
from xml.etree import ElementTree

from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = """
module: quorate_survey
short_description: Survey a node's addresses, ports, kernel support and clock
description: [Returns C(survey) for quorate_preflight. Changes nothing.]
options:
  sent: {description: The controller's time before it ran this module., type: float, required: true}
  clock_wait: {description: Seconds to wait for the clock to be synchronized., type: float, default: 0}
  addresses: {description: The virtual IPs to probe., type: list, elements: str, default: []}
"""

Address = Union[ipaddress.IPv4Address, ipaddress.IPv6Address]
# A server's configuration files, the directive that names a port, and the ports without that directive.
Server = Tuple[List[str], str, List[int]]

ADDRESS_AGENTS = ("vip", "IPaddr", "IPaddr2")
APACHE: Server = (["/etc/apache2/ports.conf", "/etc/apache2/listen.conf", "/etc/apache2/*-enabled/*.conf",
                   "/etc/httpd/conf/httpd.conf", "/etc/httpd/conf.d/*.conf"], r"Listen\s+(?:\S*:)?(\d+)", [])
SERVERS: Dict[str, Server] = {
    "apache2": APACHE,
    "httpd": APACHE,
    "caddy": (["/etc/caddy/Caddyfile"], r"(?:http_port\s+|https_port\s+|\S*:)(\d+)\b", [80, 443]),
    "haproxy": (["/etc/haproxy/haproxy.cfg", "/etc/haproxy/conf.d/*.cfg"], r"bind\s+\S*:(\d+)", []),
    "lighttpd": (["/etc/lighttpd/lighttpd.conf"], r"server\.port\s*:?=\s*(\d+)", [80]),
}
ETH_P_ARP = 0x0806
ARPHRD_ETHER = 1
NEIGHBOR_SOLICITATION, NEIGHBOR_ADVERTISEMENT = 135, 136
PROBES, PROBE_SECONDS = 3, 0.25
TIME_ERROR = 5


def output(*command: str) -> str:
    """Returns the command's output, or an empty string if it is not installed."""
    try:
        result = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, timeout=120)
    except FileNotFoundError:
        return ""
    return result.stdout.decode(errors="replace")


def read(*patterns: str) -> str:
    paths = [Path(name) for pattern in patterns for name in sorted(glob.glob(pattern))]
    return "\n".join(path.read_text("utf-8", "replace") for path in paths if path.is_file())


def local_addresses() -> List[Tuple[str, str]]:
    """Returns pairs of an interface and one of its addresses, with the prefix length unless it has a peer."""
    return re.findall(r"(?m)^\d+: (\S+)\s+inet6? (\S+)", output("ip", "-oneline", "address", "show"))


def connected_networks() -> Dict[str, str]:
    """Returns the interface of each network that is reached without a gateway, the smallest network first."""
    routes = output("ip", "-4", "route", "show") + output("ip", "-6", "route", "show")
    pairs = [(name, network) for network, name in re.findall(r"(?m)^([0-9a-f:.]+/\d+) dev (\S+)", routes)] + local_addresses()
    networks = {ipaddress.ip_interface(text).network: name for name, text in pairs if name != "lo"}
    return {str(network): networks[network] for network in sorted(networks, key=lambda network: network.num_addresses)
            if network.num_addresses > 1}


def parse_addresses(text: str) -> List[Address]:
    """Returns the valid addresses in a list. quorate_preflight reports the others."""
    addresses = []
    for word in re.split(r"[\s,]+", text):
        try:
            addresses.append(ipaddress.ip_address(word.partition("/")[0]))
        except ValueError:
            continue
    return addresses


def managed_addresses() -> Dict[str, str]:
    """Returns the resource of each virtual IP in the cluster's configuration."""
    cib = ElementTree.fromstring(output("cibadmin", "--query", "--scope", "resources").strip() or "<resources/>")
    return {str(address): primitive.attrib["id"]
            for primitive in cib.iter("primitive") if primitive.get("type") in ADDRESS_AGENTS
            for pair in primitive.iterfind("instance_attributes/nvpair[@name='ip']")
            for address in parse_addresses(pair.get("value", ""))}


class Probe:
    """Asks the link who has an address, without claiming it and without adding to this node's neighbor cache."""

    def __init__(self, sockets: ExitStack, interface: str, address: Address) -> None:
        self.address = address
        self.socket = sockets.enter_context(socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, 0))
        self.socket.bind((interface, ETH_P_ARP))
        hardware, mac = self.socket.getsockname()[3:5]
        if hardware != ARPHRD_ETHER:
            raise OSError("not an Ethernet interface")
        self.destination: Tuple[Any, ...] = (interface, ETH_P_ARP, 0, 0, b"\xff" * 6)
        # An ARP probe as in RFC 5227: Ethernet, IPv4, a request, and no sender address.
        self.request = bytes.fromhex("0001 0800 06 04 0001") + mac + bytes(4 + 6) + address.packed
        if address.version == 6:
            self.socket = sockets.enter_context(socket.socket(socket.AF_INET6, socket.SOCK_RAW, socket.IPPROTO_ICMPV6))
            self.socket.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_HOPS, 255)
            group = ipaddress.IPv6Address(ipaddress.IPv6Address("ff02::1:ff00:0").packed[:13] + address.packed[13:])
            self.destination = (str(group), 0, 0, socket.if_nametoindex(interface))
            self.request = bytes([NEIGHBOR_SOLICITATION]) + bytes(7) + address.packed + b"\1\1" + mac

    def fileno(self) -> int:
        return self.socket.fileno()

    def receive(self) -> str:
        """Returns the MAC address of the owner, or an empty string if the next packet is not from one."""
        packet = self.socket.recv(1500)
        if self.address.version == 4:
            is_answer, mac = packet[14:18] == self.address.packed, packet[8:14]
        else:
            is_answer, mac = packet[0] == NEIGHBOR_ADVERTISEMENT and packet[8:24] == self.address.packed, packet[26:32]
        return (":".join("%02x" % byte for byte in mac) or "unknown") if is_answer else ""


def find_owners(addresses: List[Address], networks: Dict[str, str]) -> Dict[str, str]:
    """Returns the MAC address of the machine that answers for each address. A link that cannot be probed has none."""
    owners = {}
    with ExitStack() as sockets:
        probes = []
        for address in addresses:
            interfaces = [name for network, name in networks.items() if address in ipaddress.ip_network(network)]
            try:
                for probe in [Probe(sockets, name, address) for name in interfaces[:1]]:
                    probe.socket.sendto(probe.request, probe.destination)
                    probes.append(probe)
            except OSError:
                continue
        for remaining in reversed(range(PROBES if probes else 0)):
            deadline = time.monotonic() + PROBE_SECONDS
            while time.monotonic() < deadline:
                for probe in select.select(probes, [], [], PROBE_SECONDS / 5)[0]:
                    mac = probe.receive()
                    if mac:
                        owners[str(probe.address)] = mac
            for probe in probes if remaining else []:
                probe.socket.sendto(probe.request, probe.destination)
    return owners


def listeners() -> List[Dict[str, Any]]:
    pattern = r'(?m)^(tcp|udp) +\S+ +\d+ +\d+ +\[?(\S*?)\]?(?:%\S+)?:(\d+) +\S+ *(?:users:\(\("([^"]*)")?'
    return [{"protocol": protocol, "address": address, "port": int(port), "process": process}
            for protocol, address, port, process in re.findall(pattern, output("ss", "-lntup"))]


def configured_ports(server: str) -> Set[int]:
    patterns, directive, defaults = SERVERS[server]
    text = read(*patterns)
    if not os.path.exists("/etc/apache2/mods-enabled/ssl.load"):
        text = re.sub(r"(?is)<IfModule (ssl_module|mod_ssl\.c|mod_gnutls\.c)>.*?</IfModule>", "", text)
    return {int(port) for port in re.findall(r"(?im)^\s*" + directive, text)} or set(defaults)


def ports_at_boot() -> Dict[str, List[int]]:
    """Returns the TCP ports of the enabled servers and socket units, whether or not they are running."""
    units = output("systemctl", "list-unit-files", "--state=enabled", "--no-legend", "*.socket",
                   *(server + ".service" for server in SERVERS))
    ports = {}
    for name, kind in re.findall(r"(?m)^([^@\s]+)\.(service|socket)\s", units):
        if kind == "service":
            ports[name + ".service"] = sorted(configured_ports(name))
        else:
            listen = output("systemctl", "show", "--property=Listen", "--", name + ".socket")
            ports[name + ".socket"] = [int(port) for port in re.findall(r"(?m)^Listen=[^/@]*:(\d+) \(Stream\)", listen)]
    return {unit: numbers for unit, numbers in ports.items() if numbers}


def has_ipvs() -> bool:
    lists = [f"/lib/modules/{os.uname().release}/modules.{kind}" for kind in ("dep", "builtin")]
    return os.path.exists("/sys/module/ip_vs") or os.path.exists("/proc/net/ip_vs") or "/ip_vs.ko" in read(*lists)


def clock_is_synchronized(wait_seconds: float) -> bool:
    deadline = time.monotonic() + wait_seconds
    # A zeroed struct timex only queries the clock.
    while ctypes.CDLL(None).adjtimex(ctypes.create_string_buffer(512)) == TIME_ERROR:
        if time.monotonic() >= deadline:
            return False
        time.sleep(1)
    return True


def main() -> None:
    started = time.monotonic()
    module = AnsibleModule(supports_check_mode=True, argument_spec={
        "sent": {"type": "float", "required": True},
        "clock_wait": {"type": "float", "default": 0},
        "addresses": {"type": "list", "elements": "str", "default": []},
    })
    networks, managed = connected_networks(), managed_addresses()
    wanted = parse_addresses(" ".join(module.params["addresses"]))
    unmanaged = [address for address in wanted if str(address) not in managed]
    survey = {
        "addresses": [text.partition("/")[0] for _, text in local_addresses()],
        "networks": list(networks),
        "managed": managed,
        "owners": find_owners(unmanaged, networks),
        "listeners": listeners(),
        "ports_at_boot": ports_at_boot(),
        "ipvs": has_ipvs(),
        "synchronized": clock_is_synchronized(module.params["clock_wait"]),
    }
    times = {"sent": module.params["sent"], "seconds": time.monotonic() - started, "time": time.time()}
    module.exit_json(changed=False, survey={**survey, **times})


if __name__ == "__main__":
    main()
