# SPDX-License-Identifier: BSD-3-Clause
# A message is one string, so that grep finds it.
# flake8: noqa: E501
"""Finds the states in which the role could damage a cluster or its data."""

import ipaddress
import re
from typing import Iterator

from .quorate_preflight_model import INVENTORY, Finding, Site


def check_identities(site: Site) -> Iterator[Finding]:
    names = [node.state["name"] for node in site.nodes]
    addresses = [node.state["address"] for node in site.nodes]
    for node, name, address in zip(site.nodes, names, addresses):
        if not re.fullmatch(r"[A-Za-z0-9][A-Za-z0-9._-]*", str(name)) or names.count(name) > 1:
            yield Finding(node.host, f"'{name}' must be a unique host name. Set quorate_node_name.")
        if address not in node.survey["addresses"] or addresses.count(address) > 1:
            yield Finding(node.host, f"'{address}' must be a unique address of this node. Set quorate_address.")


def check_membership(site: Site) -> Iterator[Finding]:
    names = [node.state["name"] for node in site.nodes]
    for node in site.nodes:
        corosync = node.state["corosync"]
        if node.state["member"] and not node.state["running"]:
            yield Finding(node.host,
                          "the node has a cluster configuration, but Pacemaker is not running. Start it. To reuse a node of a former cluster, remove /etc/corosync/corosync.conf and the files in /var/lib/pacemaker/cib.")
        if not corosync:
            continue
        if corosync["identity"] != (site.leader.state["corosync"] or corosync)["identity"]:
            yield Finding(node.host,
                          f"this node and {site.leader_host} belong to different clusters; their names or keys differ. Give each cluster its own group.")
        absent = [entry["name"] for entry in corosync["nodes"] if entry["name"] not in names]
        if absent:
            yield Finding(node.host,
                          f"the inventory lacks the cluster's node {', '.join(absent)}. The role never removes a node; see docs/operations/adding-a-node.md.")


def check_partitions(site: Site) -> Iterator[Finding]:
    """A split cluster would not start the services that it receives, or would fence the nodes that it cannot reach."""
    running = [node for node in site.nodes if node.state["running"]]
    for node in running:
        corosync = node.state["corosync"]
        unreachable = [other.state["name"] for other in running if other.state["corosync"]["identity"] == corosync["identity"]
                       and other.state["name"] not in corosync["partition"]]
        if unreachable:
            yield Finding(node.host,
                          f"the node cannot reach {', '.join(unreachable)} through Corosync. Open UDP port 5405 between the addresses in /etc/corosync/corosync.conf; corosync-cfgtool -s shows the links.")


def check_returning_nodes(site: Site) -> Iterator[Finding]:
    """A reinstalled node receives the cluster's corosync.conf, with the address that it had before."""
    corosync = site.leader.state["corosync"]
    listed = {entry["name"]: entry["address"] for entry in corosync["nodes"]} if corosync else {}
    for node in site.nodes:
        try:
            address = str(ipaddress.ip_address(listed.get(node.state["name"], "")))
        except ValueError:  # a host name, or a new node
            continue
        if not node.state["member"] and address != node.state["address"]:
            yield Finding(node.host,
                          f"the cluster knows this node by the address {address}, not {node.state['address']}. Give it that address and set quorate_address, or first remove the node as in docs/operations/adding-a-node.md.",
                          is_warning=address in node.survey["addresses"])


def check_web_servers(site: Site) -> Iterator[Finding]:
    """Without replicated content, nothing brings the site's nginx configuration to a node that joins."""
    configured = [node.host for node in site.nodes if node.state["member"] and node.state["has_nginx_site"]]
    for node in site.nodes if configured and site.needs("nginx") and not site.needs("content") else []:
        if not node.state["member"] and not node.state["has_nginx_site"]:
            yield Finding(node.host,
                          f"nginx has no site on this node, and would serve a default page after a failover. Copy /etc/nginx and the files that it uses from {configured[0]}.",
                          "nginx-unconfigured")


def check_new_nodes(site: Site) -> Iterator[Finding]:
    new = [node for node in site.nodes if not node.state["member"]]
    corosync = site.leader.state["corosync"]
    if len(new) == len(site.nodes):
        if not (site.settings["recipes"] and (site.settings["fence_agent"] or site.settings["sbd"])):
            yield Finding(INVENTORY,
                          "a new cluster needs a fence device, which the recipes create. Set quorate_recipes, and quorate_fence_agent or quorate_sbd.")
        return
    for node in new if corosync else []:
        listed = [entry["name"] for entry in corosync["nodes"]]
        if node.state["name"] in listed and not corosync["extensible"]:
            yield Finding(node.host,
                          "the role cannot restore a node of a cluster that uses sbd, a keyfile or several links. Copy their settings from another node, follow steps 1 and 3 of docs/operations/adding-a-node.md, and run the playbook again.")
        elif node.state["name"] in listed and corosync["has_quorum_device"]:
            if not site.settings["manages_quorum_device"]:
                yield Finding(node.host,
                              "the node needs a certificate from the cluster's quorum device. Add that host to the inventory, and name it in quorate_quorum_device.")
        elif corosync["has_quorum_device"] or not corosync["extensible"]:
            yield Finding(node.host,
                          "the cluster uses sbd, a quorum device, a keyfile or several links. Add the node with pcs or crm, and run the playbook again.")
        elif sum(other.state["name"] not in listed for other in new) >= len(listed):
            yield Finding(node.host,
                          "the cluster would lose quorum until the new nodes have joined. Add fewer nodes than it has, or use pcs or crm, and run the playbook again.")


def check_database_servers(site: Site) -> Iterator[Finding]:
    replicated = site.leader.state["database_nodes"]
    holders = [node for node in site.nodes if node.state["has_databases"]]
    for node in site.nodes if site.needs("database") else []:
        # The opposite of quorate_prepare_database.
        if node.state["member"] and node.state["database_server"] and node.state["name"] in replicated:
            continue
        if any(other.state["database_server"] == "mysql" for other in site.nodes):
            yield Finding(node.host,
                          "MySQL is installed, and the role prepares only MariaDB. Prepare this node and list it in the resource's node_list as docs/mysql.md describes, and run the playbook again.")
        if node.state["has_databases"] and (len(holders) > 1 or replicated) and not site.settings["data_is_replicated"]:
            yield Finding(node.host,
                          "this node has databases, and so has another node or the cluster. Merge them as docs/migrating.md describes, or set quorate_data_is_replicated if they are copies of each other.")


def list_other_problems(site: Site) -> Iterator[Finding]:
    for node in site.nodes:
        for text in node.problems:
            yield Finding(node.host, text)


CHECKS = (check_identities, check_membership, check_partitions, check_returning_nodes, check_web_servers, check_new_nodes,
          check_database_servers, list_other_problems)
