# SPDX-License-Identifier: BSD-3-Clause
# A message is one string, so that grep finds it.
# flake8: noqa: E501
"""Checks the recipes' virtual IPs against each other, the nodes, the BMCs and the network."""

import ipaddress
import re
from typing import Dict, Iterator, List, Tuple, Union

from .quorate_preflight_model import INVENTORY, Finding, Site

Interface = Union[ipaddress.IPv4Interface, ipaddress.IPv6Interface]

UNUSED = "Choose an address that no machine uses."


def virtual_ips(site: Site) -> Iterator[Tuple[str, str]]:
    """Yields the name of each setting, and each address in it. A cloud's address is the provider's to check."""
    for recipe, settings in site.recipes.items():
        for name in site.address_settings:
            if name in settings and recipe != "cloud-pair":
                for word in re.findall(r"[^\s,]+", str(settings[name] or "")) or [""]:
                    yield f"{name} of {recipe}", word


def host_of(plug: str) -> str:
    """Returns the address in a plug or an ip parameter, which may have a port, or else the text itself."""
    text = plug.replace("\\", "")
    for candidate in (text, text.rpartition(":")[0]):
        try:
            return str(ipaddress.ip_address(candidate.strip("[]")))
        except ValueError:
            continue
    return text


def reserved_addresses(site: Site) -> Dict[str, str]:
    """Returns the addresses that the cluster cannot work without, each with its description."""
    reserved = {host_of(str(address)): "the address of the fence device" for address in site.settings["fence_addresses"]}
    for node in site.nodes:
        reserved[host_of(str(node.state["fence_port"]))] = f"the address of {node.host}'s BMC"
    for node in site.nodes:
        for address in (node.state["address"], node.state["ssh_address"]):
            reserved[host_of(address)] = f"{node.host}'s own address"
    return reserved


def is_host_address(interface: Interface, networks: List[str]) -> bool:
    address = interface.ip
    if address.is_multicast or address.is_loopback or address.is_unspecified:
        return False
    candidates = [interface.network] + [ipaddress.ip_network(network) for network in networks]
    return not any(address == network.network_address or (address.version == 4 and address == network.broadcast_address)
                   for network in candidates if network.num_addresses > 2)


def check_owner(site: Site, label: str, address: str) -> Iterator[Finding]:
    # A recipe names a resource after its setting, or `addresses`. quorate_configuration refuses to move an address between those.
    own_resources = ["addresses"] + site.address_settings
    resource = site.leader.survey["managed"].get(address)
    if resource:
        if resource not in own_resources:
            yield Finding(INVENTORY,
                          f"{label} belongs to the cluster's resource {resource}. Choose another address, or delete that resource.",
                          "address-in-use")
        return
    holders = [node for node in site.nodes if address in node.survey["addresses"]]
    for node in holders:
        yield Finding(node.host, f"{label} is {node.host}'s own address. {UNUSED}", "address-in-use")
    for node in [] if holders else site.nodes:
        if address in node.survey["owners"]:
            yield Finding(node.host,
                          f"{label} is in use by the machine with the MAC address {node.survey['owners'][address]}. {UNUSED}",
                          "address-in-use")


def check_network(site: Site, label: str, interface: Interface, has_prefix: bool) -> Iterator[Finding]:
    is_configured = str(interface.ip) in site.leader.survey["managed"]
    for node in site.nodes:
        networks = [network for network in map(ipaddress.ip_network, node.survey["networks"]) if not network.is_link_local]
        matches = [network for network in networks if interface.ip in network]
        if not matches:
            yield Finding(node.host,
                          f"{label} is in none of the node's networks ({', '.join(map(str, networks))}). Correct it, or configure that network.",
                          "address-unreachable",
                          is_warning=is_configured and node.state["member"])
        elif not has_prefix:
            yield Finding(node.host,
                          f"{label} has no prefix length, so it gets that of the node's network. Write {interface.ip}/{matches[0].prefixlen}.", is_warning=True)
        elif interface.network.prefixlen not in [network.prefixlen for network in matches] + [interface.max_prefixlen]:
            yield Finding(node.host,
                          f"{label} has another prefix length than the node's network {matches[0]}. Write {interface.ip}/{matches[0].prefixlen}.", is_warning=True)


def check_addresses(site: Site) -> Iterator[Finding]:
    reserved = reserved_addresses(site)
    networks = [network for node in site.nodes for network in node.survey["networks"]]
    users: Dict[str, str] = {}
    for setting, text in virtual_ips(site):
        label = f"the virtual IP {text} ({setting})"
        try:
            interface = ipaddress.ip_interface(text)
        except ValueError:
            yield Finding(INVENTORY,
                          f"invalid virtual IP '{text}' ({setting}). Write an address and its prefix length, such as 192.0.2.10/24.")
            continue
        address = str(interface.ip)
        if address in users:
            yield Finding(INVENTORY, f"{label} is also {users[address]}. Give each its own address.")
        elif address in reserved:
            yield Finding(INVENTORY, f"{label} is {reserved[address]}. {UNUSED}")
        elif not is_host_address(interface, networks):
            yield Finding(INVENTORY, f"{label} is a network, broadcast, multicast or loopback address. Choose a host address.")
        else:
            yield from check_owner(site, label, address)
            yield from check_network(site, label, interface, "/" in text)
        users.setdefault(address, setting)


CHECKS = (check_addresses,)
