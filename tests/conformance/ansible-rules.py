# SPDX-License-Identifier: BSD-3-Clause
"""Tests the rules of the Ansible role's module quorate_preflight on described sites. The argument is the role's directory."""

import re
import sys
import tempfile
from pathlib import Path
from typing import Any, Callable, Dict, List, Optional

from ansible_module import load

preflight = load(sys.argv[1], "quorate_preflight")

RECIPES = {
    "web-cluster": {"needs": ["nginx", "content", "database"], "required": ["address", "visitors", "host", "database"]},
    "content": {"needs": ["nginx", "content"], "required": ["address"]},
    "failover-proxy": {"needs": ["nginx"], "required": []},
}
VARIABLES = ["recipes", "databases", "secrets", "fence_parameters", "fence_port", "fence_agent", "reconfigure", "timeout", "address"]
results: List[bool] = []


def blank_node(number: int) -> Any:
    state = {"host": f"n{number}", "name": f"n{number}", "address": f"192.0.2.{number}", "ssh_address": "",
             "fence_port": f"192.0.2.10{number}:443", "corosync": None, "member": False, "running": False, "time_service": False,
             "database_nodes": [], "database_server": "", "has_databases": False, "has_nginx_site": False}
    survey = {"addresses": [state["address"]], "networks": ["192.0.2.0/24", "2001:db8::/64"], "managed": {}, "owners": {},
              "listeners": [], "ports_at_boot": {}, "ipvs": True, "synchronized": True, "sent": 100, "time": 102, "seconds": 1}
    return preflight.Node(state=state, survey=survey, logins={"error": "", "attempts": []}, received=103, distribution="Debian",
                          package_patterns=[], is_supported=True, variables=[], problems=[], invalid_secrets=[], invalid_parameters=[])


def new_site(**recipe: Any) -> Any:
    settings = {"recipes": {"web-cluster": {"host": "site.example", "address": "192.0.2.10/24", "visitors": "192.0.2.11/24",
                                            "database": "192.0.2.20/24", **recipe}},
                "databases": [], "fence_agent": "fence_test", "fence_addresses": ["192.0.2.99"], "sbd": False, "https": False,
                "manages_quorum_device": False,
                "site_names": [], "has_certificate": False, "has_certificate_key": False, "data_is_replicated": False, "check_ignore": []}
    return preflight.Site(nodes=[blank_node(1), blank_node(2)], leader_host="n1", settings=settings, known_recipes=RECIPES,
                          address_settings=["address", "visitors", "database"], sources=[], packages_installed=False,
                          role=Path(sys.argv[1]), valid_variables=["quorate_" + name for name in VARIABLES])


def changed(change: Callable[[Any], object], site: Any = None) -> Any:
    site = site or new_site()
    change(site)
    return site


def surveyed(site: Any = None, **survey: Any) -> Any:
    return changed(lambda site: site.nodes[1].survey.update(survey), site)


def with_settings(site: Any = None, **settings: Any) -> Any:
    return changed(lambda site: site.settings.update(settings), site)


def with_state(site: Any = None, **state: Any) -> Any:
    return changed(lambda site: [node.state.update(state) for node in site.nodes], site)


def expect(name: str, site: Any, problem: Optional[str] = None, warning: Optional[str] = None) -> None:
    """Checks that the report consists of one line for each pattern that is given."""
    report = preflight.report(site)
    passed = all(len(lines) == 1 and re.search(pattern, lines[0]) if pattern else not lines
                 for lines, pattern in ((report["problems"], problem), (report["warnings"], warning)))
    results.append(passed)
    print(f"ok {name}" if passed else f"not ok {name}\n    {report}")


def test_addresses() -> None:
    for address, cause in (
            ("192.0.2.300/24", "invalid virtual IP"), ("192.0.2.10/33", "invalid virtual IP"), ("192.0.2.10/", "invalid virtual IP"),
            ("site.example", "invalid virtual IP"), (None, "invalid virtual IP"), ("192.0.2.2/24", "n2's own address"),
            ("192.0.2.101/24", "n1's BMC"), ("192.0.2.99/24", "the fence device"), ("192.0.2.11/24", "is also address of"),
            ("192.0.2.0/24", "a network, broadcast"), ("192.0.2.255/32", "a network, broadcast"),
            ("198.51.100.10/24", "^n1, n2: .* in none of the node's networks")):
        expect(f"the virtual IP {address} is refused", new_site(address=address), cause)
    expect("an IPv4 and an IPv6 address are accepted together", new_site(address="192.0.2.10/24 2001:db8::10/64"))
    expect("a missing prefix length is a warning", new_site(address="192.0.2.10"), warning="Write 192.0.2.10/24")
    expect("a node's second address is refused", surveyed(addresses=["192.0.2.2", "192.0.2.10"]), "^n2: .*n2's own address")
    expect("an address that another machine answers is refused", surveyed(owners={"192.0.2.10": "02:00"}), "^n2: .*MAC address 02:00")

    def managed(resource: str, address: str, site: Any) -> Any:
        return changed(lambda site: site.leader.survey["managed"].update({address: resource}), site)

    expect("the cluster's own virtual IP is accepted", managed("address", "192.0.2.10", surveyed(owners={"192.0.2.10": "02:00"})))
    expect("another resource's virtual IP is refused", managed("own", "192.0.2.10", new_site()), "the cluster's resource own")
    expect("a node's address is refused although the cluster manages it",
           managed("address", "192.0.2.1", new_site(address="192.0.2.1/24")), "n1's own address")


def test_ports() -> None:
    def listener(process: str, port: int, address: str = "*") -> List[Dict[str, Any]]:
        return [{"protocol": "tcp", "address": address, "port": port, "process": process}]

    expect("another web server is refused", surveyed(listeners=listener("caddy", 80)), "^n2: .*caddy listens on TCP port 80")
    expect("nginx and MariaDB are handed over", surveyed(listeners=listener("nginx", 80) + listener("mariadbd", 3306)))
    expect("port 443 is free to use without HTTPS", surveyed(listeners=listener("sshd", 443)))
    expect("port 443 is needed for HTTPS", with_settings(surveyed(listeners=listener("sshd", 443)), https=True), "port 443")
    expect("a new node's own rsync daemon is refused", surveyed(listeners=listener("rsync", 1873)), "port 1873")
    expect("rsync's port is free on other addresses", surveyed(listeners=listener("other", 1873, "127.0.0.1")))
    expect("an enabled server is refused while nginx has its port",
           surveyed(listeners=listener("nginx", 80), ports_at_boot={"apache2.service": [80]}), "systemctl disable --now apache2")
    expect("an enabled server on another port is accepted", surveyed(ports_at_boot={"apache2.service": [8080]}))


def test_kernel_and_clocks() -> None:
    expect("a kernel without IPVS is refused", surveyed(ipvs=False), "^n2: module-missing: .*ip_vs.*content and database")
    expect("module-missing can be waived", with_settings(surveyed(ipvs=False), check_ignore=["module-missing"]))
    expect("content needs no IPVS", with_settings(surveyed(ipvs=False), recipes={"content": {"address": "192.0.2.10/24"}}))
    expect("a wrong clock without a time service is left to chrony", surveyed(time=200, synchronized=False))
    expect("a clock that is ahead is refused", with_state(surveyed(time=200), time_service=True), "^n2: .* ahead of n1's")
    expect("a slow node is not taken for a wrong clock",
           changed(lambda site: setattr(site.nodes[1], "received", 201), with_state(surveyed(time=200), time_service=True)))
    unsynchronized = with_state(surveyed(synchronized=False), time_service=True)
    expect("an unsynchronized time service is refused", unsynchronized, "^n2: clock-unsynchronised")
    expect("clock-unsynchronised can be waived", with_settings(unsynchronized, check_ignore=["clock-unsynchronised"]))


def test_variables() -> None:
    def defining(name: str) -> Any:
        return changed(lambda site: site.nodes[1].variables.append(name))

    for name, valid in (("quorate_databses", "databases"), ("quorate_secret", "secrets"), ("quorate_reconfig", "reconfigure"),
                        ("quorate_fence_params", "fence_parameters"), ("qourate_timeout", "timeout"), ("quorate_port_fence", "fence_port")):
        expect(f"the variable {name} is refused", defining(name), f"^n2: .*Did you mean quorate_{valid}[?]")
    expect("a variable that resembles none is a warning", defining("quorate_bmc_password"), warning="has no effect")
    for name in ("quorate_node", "quorate_state", "quorate_retries", "request_timeout"):
        expect(f"the variable {name} is not reported", defining(name))
    with tempfile.TemporaryDirectory() as directory:
        Path(directory, "group_vars").mkdir()
        Path(directory, "group_vars/all").write_text('quorate_databases: ["{{ quorate_database }}"]\n')
        expect("a variable that another one uses is accepted",
               changed(lambda site: site.sources.append(directory + "/hosts"), defining("quorate_database")))


def test_logins() -> None:
    def login(outcome: str, new: bool = False, changes: Optional[List[str]] = None) -> Any:
        result = {"agent": "fence_test", "target": "n1", "message": "HTTP 401", "outcome": outcome, "new": new, "changes": changes or []}
        return changed(lambda site: site.nodes[1].logins.update(attempts=[result]))

    expect("a new device that fails is refused", login("failed", new=True), "^n2: fence-device-failed: .* of n1: HTTP 401")
    expect("a device that fails without a change is a warning", login("failed"), warning="HTTP 401")
    for outcome in ("failed", "untried"):
        expect(f"a secret is kept if its replacement is {outcome}, also where a failed device is accepted",
               with_settings(login(outcome, changes=["/secret"]), check_ignore=["fence-device-failed"]), "keeps /secret")
    expect("a missing agent is accepted before the packages are installed", login("missing", new=True))
    expect("a missing agent is refused afterwards",
           changed(lambda site: setattr(site, "packages_installed", True), login("missing", new=True)), "quorate_extra_packages")


def member(number: int, listed: Dict[str, str], partition: List[str], site: Any = None, **state: Any) -> Any:
    corosync = {"identity": ["web", "key"], "nodes": [{"name": name, "address": address} for name, address in listed.items()],
                "partition": partition, "extensible": True, "has_quorum_device": False}
    return changed(lambda site: site.nodes[number - 1].state.update(corosync=corosync, member=True, running=True, **state), site)


def test_members() -> None:
    pair = {"n1": "192.0.2.1", "n2": "192.0.2.2"}
    both, trio = list(pair), {**pair, "n3": "192.0.2.3"}
    expect("a running cluster is accepted", member(1, pair, both, member(2, pair, both)))
    expect("a member that the inventory lacks is refused", member(1, trio, both, member(2, trio, both)), "node n3")
    expect("a member that cannot reach another is refused", member(1, pair, ["n1"], member(2, pair, both)), "^n1: .*cannot reach n2")
    expect("a reinstalled node is accepted", member(1, pair, ["n1"]))
    expect("a reinstalled node that is listed by a host name is accepted", member(1, {**pair, "n2": "n2.example"}, ["n1"]))
    expect("a reinstalled node with another address is refused", member(1, {**pair, "n2": "192.0.2.9"}, ["n1"]),
           "^n2: .*192.0.2.9, not 192.0.2.2")
    expect("a reinstalled node that has its former address in addition is a warning",
           member(1, {**pair, "n2": "192.0.2.9"}, ["n1"], surveyed(addresses=["192.0.2.2", "192.0.2.9"])), warning="set quorate_address")

    def cluster_with(listed: Dict[str, str], **corosync: Any) -> Any:
        return changed(lambda site: site.nodes[0].state["corosync"].update(corosync), member(1, listed, ["n1"]))

    expect("a reinstalled node is accepted with the inventory's quorum device",
           with_settings(cluster_with(pair, has_quorum_device=True), manages_quorum_device=True))
    expect("a reinstalled node is refused with another quorum device", cluster_with(pair, has_quorum_device=True),
           "^n2: .*quorate_quorum_device")
    expect("a reinstalled node is refused with sbd", cluster_with(pair, extensible=False), "^n2: .*steps 1 and 3")
    expect("a new node is refused with a quorum device",
           with_settings(cluster_with({"n1": "192.0.2.1"}, has_quorum_device=True), manages_quorum_device=True), "^n2: .*pcs or crm")

    def proxy(**state: Any) -> Any:
        return with_settings(member(1, pair, ["n1"], **state), recipes={"failover-proxy": {}})

    expect("a reinstalled proxy without the site is refused", proxy(has_nginx_site=True), "^n2: nginx-unconfigured: .* from n1")
    expect("a reinstalled proxy with the site is accepted", with_state(proxy(), has_nginx_site=True))
    expect("a reinstalled proxy is accepted if the cluster has no site either", proxy())
    expect("a reinstalled node needs no site if the content is replicated", member(1, pair, ["n1"], has_nginx_site=True))


def test_settings() -> None:
    expect("a complete inventory is accepted", new_site())
    expect("a misspelled setting is refused", new_site(adress="192.0.2.12/24"), "unknown setting adress. Did you mean address")
    expect("a list of recipes is refused", with_settings(recipes=["content"]), "must map recipes")
    expect("a new cluster without fencing is refused", with_settings(fence_agent=""), "needs a fence device")
    expect("a new cluster can use sbd", with_settings(fence_agent="", sbd=True))
    expect("a reserved database name is refused", with_settings(databases=["mysql"]), "invalid name 'mysql'")
    expect("a key without a certificate is refused", with_settings(has_certificate_key=True), "without quorate_certificate")
    expect("a URL is refused as a site name", with_settings(site_names=["https://site.example"]), "invalid host name")
    expect("databases on two nodes are refused", with_state(has_databases=True), "^n1, n2: this node has databases")


for test in (test_addresses, test_ports, test_kernel_and_clocks, test_variables, test_logins, test_members, test_settings):
    test()
print(f"{results.count(True)} passed, {results.count(False)} failed, 0 skipped")
sys.exit(not all(results))
