# SPDX-License-Identifier: BSD-3-Clause
"""Compares the items that the recipes define with those of a CIB, and applies or lists each difference.

The record holds what the role has set, and so tells a change of the inventory from a change by the administrator. A value
that is not in it is never removed. Runs on Python 3.6.
"""

import re
import shlex
from typing import Dict, List, Optional, Set
from xml.etree.ElementTree import Element

from .quorate_cib import (Entry, Item, agent, append_copy, is_login, is_secret, items, milliseconds, pairs, primitives,
                          resources, services)

# Values by the item's title and their name. Those of parameters are empty, because they can be secrets.
Record = Dict[str, Dict[str, str]]

RECONFIGURE = "run the playbook with -e quorate_reconfigure=true"
FENCING_SWITCHES = ("stonith-enabled", "fencing-enabled")
# Reloadable parameters that grow when a node is added.
NODE_LISTS = ("node_list", "pcmk_host_map", "realservers")
# Parameters whose change would interrupt a service until the administrator has done something else.
PREPARATIONS = {
    "directory of site": "copy the content to the new directory on every node and adapt its site.conf",
    "replication_user of db": "create the account on every server (docs/operations/password-rotation.md)",
    "replication_passwd_file of db": "copy the password to the new file on every node",
}
# Earlier releases of the recipes set these for the stock agent.
NGINX_MONITOR_PARAMETERS = {"external_monitor30_cmd", "status10url", "status10regex"}
JOIN_CONF = ("/usr/share/doc/quorate/examples/join-conf", "/usr/libexec/quorate/join-conf")


def node_entries(name: str, value: str) -> Set[str]:
    """An entry of realservers consists of several words."""
    return {" ".join(entry.split()) for entry in re.split("[,;]" if name == "realservers" else r"[\s,;]", value)} - {""}


def same(name: str, old: Optional[str], new: Optional[str]) -> bool:
    if old is None or new is None:
        return old == new
    if name in NODE_LISTS:
        return node_entries(name, old) == node_entries(name, new)
    if name in ("interval", "timeout") and milliseconds(old) is not None:
        return milliseconds(old) == milliseconds(new)
    return old.replace(*JOIN_CONF) == new.replace(*JOIN_CONF)


def shown(name: str, value: Optional[str], hidden: bool = False) -> str:
    if value is None:
        return "not set"
    if is_secret(name):
        return "a secret value"
    if hidden:
        return "a hidden value"
    return shlex.quote(re.sub(r"(?<=://)[^/\s]*@", "********@", value))


def summary(entry: Item) -> str:
    return " ".join(f"{name}={shown(name, value)}" for name, value in entry.values().items()) or "present"


def deletion(item: Item, name: str = "") -> str:
    if item.kind in ("parameter", "meta"):
        option = " --meta" if item.kind == "meta" else ""
        return f"crm_resource --resource {item.element.get('id')}{option} --delete-parameter {shlex.quote(name)}"
    pair = item.pair(name)
    element = item.element if pair is None else pair
    return f"cibadmin --delete --xml-text '<{element.tag} id=\"{element.get('id')}\"/>'"


class Report:
    """`applied` and `differences` are lines for the user. `changes` names the former, and `kept` what awaits reconfigure."""

    def __init__(self) -> None:
        self.changes: List[str] = []
        self.applied: List[str] = []
        self.kept: List[str] = []
        self.differences: List[str] = []

    def change(self, what: str, old: str = "", new: str = "") -> None:
        self.changes.append(what)
        self.applied.append(f"{what}: {old} -> {new}" if old else what)

    def keep(self, subject: str, old: str, new: str, how: str) -> None:
        if how == RECONFIGURE:
            self.kept.append(subject)
        self.differences.append(f"{subject}: {old} in the cluster, {new} in the inventory. To apply: {how}")


class Comparison:
    """Edits `cib`, which already contains the resources in `created`."""

    def __init__(self, cib: Element, record: Record, reconfigure: bool, report: Report) -> None:
        self.cib = cib
        self.record = record
        self.reconfigure = reconfigure
        self.report = report
        self.created: Set[str] = set()
        self.wanted: Set[str] = set()  # the recipes' resources
        self.abandoned: Set[str] = set()  # those of recipes that have left the inventory
        self.rearranged: Set[str] = set()  # those of recipes whose groups or clones differ in the cluster

    def run(self, wanted: List[Item]) -> Record:
        """Returns the new record."""
        unmatched = list(items(self.cib))
        for item in wanted:
            candidates = [other for other in unmatched if other.title == item.title]
            if candidates:
                match = max(candidates, key=lambda other: len(other.values().items() & item.values().items()))
                unmatched.remove(match)
                for name in {**item.values(), **match.values()}:
                    self.compare(match, item, name)
            elif isinstance(item, Entry):
                self.add(item)
        titles = {item.title for item in wanted}
        for item in unmatched:
            if isinstance(item, Entry) and not item.concerns & self.abandoned:
                self.remove(item, item.title not in titles and self.record.get(item.title) == item.values())
        return self.new_record(wanted)

    def new_record(self, wanted: List[Item]) -> Record:
        record: Record = {}
        values = {item.title: item.values() for item in wanted}
        for item in items(self.cib):
            if item.title in values or item.title in self.record:
                old, new = self.record.get(item.title, {}), record.setdefault(item.title, {})
                for name, value in item.values().items():
                    if same(name, value, values.get(item.title, {}).get(name)):
                        new[name] = "" if item.kind == "parameter" else value
                    elif name in old:
                        new.setdefault(name, old[name])
        return record

    def compare(self, item: Item, wanted: Item, name: str) -> None:
        old, new = item.values().get(name), wanted.values().get(name)
        recorded = name in self.record.get(item.title, {})
        if same(name, old, new) or (item.kind == "option" and new is None and (not recorded or name in FENCING_SWITCHES)):
            return
        required = new is not None and self.is_required(item, name, old, new)
        obstacle = "" if required else self.obstacle(item, wanted, name)
        hidden = item.kind == "parameter" and is_login(item.element, name)
        old_text, new_text = shown(name, old, hidden), shown(name, new, hidden)
        if required or (self.reconfigure and not obstacle):
            item.take(name, wanted)
            self.report.change(f"{'remove' if new is None else 'set'} {item.label(name)}", old_text, new_text)
        else:
            self.report.keep(item.label(name), old_text, new_text, obstacle or RECONFIGURE)

    def is_required(self, item: Item, name: str, old: Optional[str], new: str) -> bool:
        """Returns whether a new node or a new resource needs this value, which is then set even without reconfigure."""
        if item.kind == "option":
            is_first_recipe = services(self.cib).keys() <= self.created
            return bool(self.created) and (old is None or is_first_recipe or name in FENCING_SWITCHES)
        return name in NODE_LISTS and set() < node_entries(name, old or "") < node_entries(name, new)

    def obstacle(self, item: Item, wanted: Item, name: str) -> str:
        """Returns how the administrator can apply a value that the role must not, or an empty string."""
        old, new = item.values().get(name), wanted.values().get(name)
        recorded = self.record.get(item.title, {}).get(name)
        if item.concerns & self.rearranged and item.kind != "parameter":
            return "first recreate the recipe's resources as listed above"
        if new is None and (recorded is None or (item.kind == "option" and (self.abandoned or not self.wanted))):
            return deletion(item, name) if item.pair(name) is not None else f"{deletion(item)}, and {RECONFIGURE}"
        if new is not None and item.label(name) in PREPARATIONS:
            return (f"{PREPARATIONS[item.label(name)]}, then crm_resource --resource {item.element.get('id')} "
                    f"--set-parameter {name} --parameter-value {shlex.quote(new)}")
        if name == "interval" and isinstance(wanted, Entry):
            clash = self.clash(wanted)
            if clash:
                return clash
        if old is not None and new is not None and self.is_tuned(item, name, old, new):
            pair = item.pair(name)
            element, attribute = (item.element, name) if pair is None else (pair, "value")
            change = f'<{element.tag} id="{element.get("id")}" {attribute}="{new}"/>'
            return f"cibadmin --modify --xml-text {shlex.quote(change)}"
        return ""

    def is_tuned(self, item: Item, name: str, old: str, new: str) -> bool:
        """Returns whether the administrator has chosen the cluster's value. Parameters and rules follow the inventory."""
        if item.kind in ("parameter", "location"):
            return False
        recorded = self.record.get(item.title, {}).get(name)
        if recorded is not None:
            return same(name, recorded, new)
        if item.kind == "option":
            return bool(services(self.cib).keys() - self.wanted - self.abandoned)
        # No release has shortened a timeout.
        return name == "timeout" and (milliseconds(old) or 0) > (milliseconds(new) or 0)

    def clash(self, wanted: Entry) -> str:
        """Returns how to remove an operation with the same name and interval, since Pacemaker accepts only one."""
        # Without reconfigure, the other operation still has an interval that reconfigure may change first.
        if wanted.kind == "operation" and self.reconfigure:
            for other in items(self.cib):
                is_sibling = other.kind == "operation" and other.concerns == wanted.concerns
                if is_sibling and other.element.get("name") == wanted.element.get("name") and same(
                        "interval", other.element.get("interval"), wanted.element.get("interval")):
                    return f"{deletion(other)}, which has the same interval, and {RECONFIGURE}"
        return ""

    def add(self, entry: Entry) -> None:
        obstacle = self.clash(entry)
        if entry.concerns & self.rearranged or not entry.concerns <= resources(self.cib).keys():
            obstacle = "first recreate the recipe's resources as listed above"
        is_new = bool(entry.concerns & self.created)
        if obstacle or not (self.reconfigure or is_new):
            self.report.keep(entry.title, "absent", summary(entry), obstacle or RECONFIGURE)
            return
        append_copy(self.cib, entry.container(self.cib), entry.element)
        if not is_new:
            self.report.change(f"add the {entry.title}", "absent", summary(entry))

    def remove(self, entry: Entry, is_recorded: bool) -> None:
        if is_recorded and self.reconfigure and not entry.concerns & self.rearranged:
            entry.container(self.cib).remove(entry.element)
            self.report.change(f"remove the {entry.title}", summary(entry), "absent")
        elif is_recorded and not self.reconfigure:
            self.report.keep(entry.title, summary(entry), "absent", RECONFIGURE)
        elif entry.concerns and entry.concerns <= self.wanted:
            self.report.keep(entry.title, summary(entry), "absent", deletion(entry))

    def change_agent(self, name: str, wanted: Element) -> None:
        """A fence device's parameters then count as the role's, since the new agent would refuse them.

        nginx's own parameters, such as another configuration file, would be lost under systemd, so they prevent the change.
        """
        resource = primitives(self.cib)[name]
        is_device = resource.get("class") == "stonith"
        old, new = (element.attrib["type"] if is_device else agent(element) for element in (resource, wanted))
        recorded = self.record.setdefault(f"parameters of {name}", {})
        own = [] if is_device else sorted(pairs(resource).keys() - recorded.keys() - NGINX_MONITOR_PARAMETERS)
        if own:
            self.report.keep(f"agent of {name}", old, new, f"delete its parameters {', '.join(own)}, and {RECONFIGURE}")
        elif self.reconfigure:
            recorded.update({key: "" for key in pairs(resource) if not key.startswith("pcmk_")})
            resource.attrib.pop("provider", None)
            resource.attrib.update(wanted.attrib)
            self.report.change(f"set the agent of {name}", old, new)
        else:
            self.report.keep(f"agent of {name}", old, new, RECONFIGURE)
