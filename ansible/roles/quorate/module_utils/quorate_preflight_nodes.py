# SPDX-License-Identifier: BSD-3-Clause
# A message is one string, so that grep finds it.
# flake8: noqa: E501
"""Checks what each node provides: ports, kernel modules, the clock, and the logins of its agents."""

from typing import Any, Dict, Iterator, List, NamedTuple, Tuple

from .quorate_preflight_model import Finding, Node, Site

CLOCK_SKEW_MAX_SECONDS = 2  # as in quorate check
IPVS_ALTERNATIVES = {"web-cluster": "the recipes content and database", "load-balancer": "the recipe failover-proxy",
                     "balance-by-traffic": "the recipe failover-proxy"}


class Port(NamedTuple):
    number: int
    purpose: str
    owners: Tuple[str, ...]  # the processes that the cluster runs there, or that the role hands over to it
    protocol: str = "tcp"
    on_all_addresses: bool = True


def needed_ports(site: Site, node: Node) -> List[Port]:
    rsync = ("rsync", "quorate-rsync") if node.state["member"] else ()
    candidates = [
        (not node.state["member"], Port(5405, "Corosync", ("corosync",), "udp", on_all_addresses=False)),
        (site.needs("nginx"), Port(80, "nginx", ("nginx",))),
        (site.needs("nginx") and site.wants_https, Port(443, "nginx", ("nginx",))),
        (site.needs("content"), Port(1873, "the replication of the content", rsync, on_all_addresses=False)),
        ("acme" in site.recipes, Port(1874, "the replication of the certificates", rsync, on_all_addresses=False)),
        (site.needs("database"), Port(3306, "the database", ("mariadbd", "mysqld"))),
        (site.needs("database"), Port(4444, "full copies of the database", ("quorate-mysql",))),
    ]
    return [port for is_needed, port in candidates if is_needed]


def check_ports(site: Site) -> Iterator[Finding]:
    for node in site.nodes:
        for port in needed_ports(site, node):
            name = f"{port.protocol.upper()} port {port.number}, which the cluster needs for {port.purpose}"
            processes = {listener["process"] for listener in node.survey["listeners"]
                         if (listener["protocol"], listener["port"]) == (port.protocol, port.number)
                         and (port.on_all_addresses or listener["address"] in ("*", "0.0.0.0", "::", node.state["address"]))}
            units = [unit for unit, ports in node.survey["ports_at_boot"].items() if port.protocol == "tcp" and port.number in ports]
            # Two servers that listen at the same time use different addresses.
            if processes & set(port.owners):
                processes = set()
            for unit in units:
                yield Finding(node.host,
                              f"{unit} is enabled, and takes {name}. Run `systemctl disable --now {unit}`, or move it to another port.",
                              "service-enabled")
            for process in sorted(processes - {unit.partition(".")[0] for unit in units}):
                yield Finding(node.host,
                              f"{process or 'another process'} listens on {name}. Stop and disable it, or move it to another port.",
                              "port-in-use")


def check_modules(site: Site) -> Iterator[Finding]:
    for recipe in site.recipes.keys() & IPVS_ALTERNATIVES.keys():
        for node in site.nodes:
            if not node.survey["ipvs"]:
                yield Finding(node.host,
                              f"the running kernel has no module ip_vs (IPVS), which the recipe {recipe} needs. Boot a kernel that has it, or use {IPVS_ALTERNATIVES[recipe]} instead.",
                              "module-missing")


def clock_offset(node: Node) -> Tuple[float, float]:
    """Returns the least and the most by which the node's clock can be ahead of the controller's."""
    return node.survey["time"] - node.received, node.survey["time"] - node.survey["seconds"] - node.survey["sent"]


def check_clocks(site: Site) -> Iterator[Finding]:
    """On a node without a running time service, the role starts one, which sets its clock."""
    nodes = [node for node in site.nodes if node.state["time_service"]]
    for node in nodes:
        if not node.survey["synchronized"]:
            yield Finding(node.host, "the time service has not synchronized the clock. Check that it reaches its servers.",
                          "clock-unsynchronised")
        slowest = min(nodes, key=lambda other: clock_offset(other)[1])
        ahead = clock_offset(node)[0] - clock_offset(slowest)[1]
        if ahead > CLOCK_SKEW_MAX_SECONDS:
            yield Finding(node.host,
                          f"the clock is at least {ahead:.0f} s ahead of {slowest.host}'s. Give the nodes the same time servers.",
                          "clocks-differ")


def check_login(site: Site, node: Node, login: Dict[str, Any]) -> Iterator[Finding]:
    """A failure stops the run only if the run would configure the values that have failed."""
    outcome, agent = login["outcome"], login["agent"]
    attempt = "floatip cannot use the cloud's API" if agent == "floatip" else f"{agent} cannot query the power of {login['target']}"
    failure = f"{attempt}: {login['message'].rstrip('.')}."
    if outcome == "missing":
        if site.packages_installed:
            yield Finding(node.host,
                          f"the agent {agent} is not installed. Correct its name, or add its package to quorate_extra_packages.")
    elif outcome == "off":
        yield Finding(node.host,
                      f"{agent} reports that {login['target']} is off, although it is running. Check its quorate_fence_port.", is_warning=True)
    elif outcome != "ok" and login["changes"]:
        yield Finding(node.host,
                      f"with the inventory's values, {failure} Correct them; the node keeps {' and '.join(login['changes'])}.",
                      "login-unverified")
    elif outcome == "failed" and login["new"]:
        yield Finding(node.host, f"{failure} Check quorate_fence_parameters, quorate_fence_port and quorate_secrets.",
                      "fence-device-failed")
    elif outcome != "ok":
        yield Finding(node.host, f"{failure} Check the device.", "fence-device-failed", is_warning=True)


def check_logins(site: Site) -> Iterator[Finding]:
    for node in site.nodes:
        if node.logins["error"]:
            yield Finding(node.host, f"cannot try the fence login: {node.logins['error']}", "login-unverified")
            continue
        for login in node.logins["attempts"]:
            yield from check_login(site, node, login)


CHECKS = (check_ports, check_modules, check_clocks, check_logins)
