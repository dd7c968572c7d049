# SPDX-License-Identifier: BSD-3-Clause
"""Merges the CIBs that the recipes create into a copy of the cluster's, and refuses conflicts. Runs on Python 3.6."""

import copy
import re
from pathlib import Path
from typing import Any, Dict, List, Set
from xml.etree.ElementTree import Element

from .quorate_cib import (Entry, Item, agent, append_copy, is_login, is_secret, items, pairs, primitives, remove_primitive,
                          resources, section, services)
from .quorate_comparison import FENCING_SWITCHES, RECONFIGURE, Comparison, Report, shown
from .quorate_recipe_scripts import PlanError, Recipe

RECORD_VERSION = 1
# The parameters that the role needs to prepare the nodes, by resource.
EXPORTED = {"site": ("directory", "secrets_file", "hooks"), "balancer": ("config",),
            "db": ("replication_user", "replication_passwd_file")}
# Types of resources that run the same server as a recipe's agent.
SAME_SERVER = {"mysql": r"(mysqld?|mariadb|galera)(\.service)?", "nginx": r"nginx(\.service)?"}
# Resources that earlier releases of a recipe lack. The service works without them, so only reconfigure adds them.
OPTIONAL = {"web-check"}


def arrangement(cib: Element, name: str) -> str:
    """Describes what contains a primitive. That cannot be changed while it runs."""
    for parent in resources(cib).values():
        if any(child.get("id") == name for child in parent.iterfind("primitive")):
            primaries = pairs(parent, "meta_attributes").get("promoted-max", "1")
            return f"in the {parent.tag} {parent.get('id')}" + ("" if primaries == "1" else f" with {primaries} primaries")
    return "in no group or clone"


def addresses(primitive: Element) -> Set[str]:
    return {address.split("/")[0].lower() for address in re.findall(r"[^\s,]+", pairs(primitive).get("ip", ""))}


def can_replace_agent(old: Element, new: Element) -> bool:
    """Returns whether both are fence devices, or both run nginx."""
    return old.get("class") == new.get("class") == "stonith" or old.get("type") == new.get("type") == "nginx"


class Plan:
    """`cib` starts as the cluster's configuration, and receives the changes."""

    def __init__(self, live: Element, recipes: Dict[str, Element], tool: str, reconfigure: bool) -> None:
        self.live = live
        self.cib = copy.deepcopy(live)
        self.recipes = recipes
        self.tool = tool
        self.reconfigure = reconfigure
        self.report = Report()
        self.recipe_of: Dict[str, str] = {}
        self.abandoned: Dict[str, str] = {}
        for recipe, wanted in recipes.items():
            if not reconfigure:
                self.postpone_optional(wanted)
            for name in primitives(wanted):
                if self.recipe_of.setdefault(name, recipe) != recipe and name in services(wanted):
                    raise PlanError(
                        f"recipes {self.recipe_of[name]} and {recipe} cannot be combined: both define the resource {name}")

    def postpone_optional(self, wanted: Element) -> None:
        """Removes from a deployed recipe the optional resources that the cluster lacks, and reports them."""
        absent = services(wanted).keys() - resources(self.live).keys()
        if absent <= OPTIONAL:
            for name in sorted(absent):
                self.report.keep(f"resource {name}", "absent", agent(services(wanted)[name]), RECONFIGURE)
                remove_primitive(wanted, name)

    def removal(self, names: List[str]) -> str:
        """Returns the commands that remove these primitives, each before those that were created earlier."""
        commands = []
        for name in (name for name in reversed(list(primitives(self.live))) if name in names):
            if self.tool == "crm":
                commands += [f"crm --wait resource stop {name}", f"crm configure delete {name}"]
            else:
                commands.append(f"pcs {'resource' if name in services(self.live) else 'stonith'} delete {name}")
        return " && ".join(commands)

    def refuse(self, reason: str, obstacles: List[str]) -> None:
        abandoned = [name for name in self.abandoned if name in services(self.live)]
        raise PlanError(
            f"{reason}. The role never removes a resource. To continue, run this on one node, which stops these services "
            f"and keeps their data: {self.removal(obstacles + abandoned)}; then {RECONFIGURE}")

    def find_abandoned(self, record: Dict[str, Any], known: Dict[str, Dict[str, str]]) -> None:
        """Without a record, a recipe counts as deployed if the cluster contains all of its resources."""
        existing = {name: agent(primitive) for name, primitive in primitives(self.live).items()}
        complete = sorted((recipe for recipe in known if known[recipe].items() <= existing.items()), key=lambda r: len(known[r]))
        deployed = record.get("resources", {name: recipe for recipe in complete for name in known[recipe]})
        self.abandoned = {name: deployed[name] for name in existing if name in deployed and name not in self.recipe_of}
        for name, recipe in reversed(list(self.abandoned.items())):
            subject = f"resource {name} of the recipe {recipe}" if name in services(self.live) else f"fence device {name}"
            self.report.keep(subject, existing[name], "absent", self.removal([name]))

    def check(self, recipe: str, wanted: Element) -> bool:
        """Exits if the recipe conflicts with the cluster. Returns whether its resources are arranged differently there."""
        existing = resources(self.live)
        shared, absent = sorted(services(wanted).keys() & existing.keys()), sorted(services(wanted).keys() - existing.keys())
        for name, resource in resources(wanted).items():
            other = existing.get(name, resource)
            if agent(other) != agent(resource) and not can_replace_agent(other, resource):
                self.refuse(f"recipe {recipe}: the resource {name} exists as {agent(other)}, not {agent(resource)}",
                            shared + [member.attrib["id"] for member in other.iter("primitive")])
            server = SAME_SERVER.get(resource.get("type", ""))
            for other_name, other in existing.items():
                if server and name in absent and re.fullmatch(server, other.get("type", "")):
                    self.refuse(f"recipe {recipe}: the resource {other_name} already runs the server that {name} would run",
                                [other_name])
        moved = [name for name in shared if arrangement(self.live, name) != arrangement(wanted, name)]
        for name in moved:
            old, new = arrangement(self.live, name), arrangement(wanted, name)
            if absent:
                self.refuse(f"recipe {recipe}: the resource {name} is {old}, and must be {new}", shared)
            self.report.keep(f"resource {name}", old, new, f"{self.removal(shared)}; then run the playbook")
        if shared and absent and not self.reconfigure:
            reason = f"recipe {recipe}: the cluster has its resources {', '.join(shared)}, but not {', '.join(absent)}"
            if self.abandoned.keys() & services(self.live).keys():
                self.refuse(reason, [])
            raise PlanError(f"{reason}. To create those, {RECONFIGURE}")
        return bool(moved)

    def create(self, wanted: Element) -> None:
        for resource in wanted.iterfind("configuration/resources/*"):
            members = [member.attrib["id"] for member in resource.iter("primitive")]
            present = [name for name in members if name in resources(self.cib)]
            if not present:
                append_copy(self.cib, section(section(self.cib, "configuration"), "resources"), resource)
                for name in {resource.attrib["id"], *members} - resources(self.cib).keys():
                    raise PlanError(f"cannot create the resource {name}: the cluster uses this id for something else")
            elif present != members:
                self.refuse(f"the group {resource.get('id')} lacks some of its members {', '.join(members)}", present)

    def wanted_items(self) -> List[Item]:
        """Merges the recipes. As when their scripts run in turn, the last one decides an option, and the first the device."""
        merged = {item.title: item for item in items(Element("cib"))}
        for recipe, wanted in self.recipes.items():
            for item in items(wanted):
                first = merged.setdefault(item.title, item)
                for name, value in item.values().items():
                    earlier = first.values().get(name)
                    if item.title == "resource defaults" and earlier not in (None, value):
                        self.report.differences.append(
                            f"{item.label(name)}: the recipe {recipe} sets {shown(name, value)}, and overrides "
                            f"{shown(name, earlier)} of an earlier recipe. To apply that: list {recipe} first in quorate_recipes")
                    if not isinstance(item, Entry) and (earlier is None or item.kind == "option"):
                        first.take(name, item)
        return list(merged.values())

    def compare(self, record: Dict[str, Any]) -> Dict[str, Any]:
        """Makes all changes, and returns the new record."""
        comparison = Comparison(self.cib, record.get("settings", {}), self.reconfigure, self.report)
        for recipe, wanted in self.recipes.items():
            comparison.wanted.update(resources(wanted))
            if self.check(recipe, wanted):
                comparison.rearranged.update(name for name, resource in resources(wanted).items()
                                             if resource.get("class") != "stonith")
            self.create(wanted)
        comparison.created = resources(self.cib).keys() - resources(self.live).keys()
        comparison.abandoned = {name for name, resource in resources(self.live).items() if name not in comparison.wanted
                                and any(member.get("id") in self.abandoned for member in resource.iter("primitive"))}
        for name, recipe in self.recipe_of.items():
            new = primitives(self.recipes[recipe])[name]
            if agent(primitives(self.cib)[name]) != agent(new):
                comparison.change_agent(name, new)
        settings = comparison.run(self.wanted_items())
        for name in self.created():
            self.report.change("create " + name)
        self.require_free_addresses()
        self.require_fencing()
        return {"version": RECORD_VERSION, "resources": {**self.abandoned, **self.recipe_of}, "settings": settings}

    def created(self) -> List[str]:
        return [name for name in primitives(self.cib) if name not in primitives(self.live)]

    def require_free_addresses(self) -> None:
        """Pacemaker does not order one resource's start after another's stop, so an address cannot be handed over."""
        old = {name: addresses(primitive) for name, primitive in services(self.live).items()}
        for name, primitive in services(self.cib).items():
            for holder in old:
                for address in (addresses(primitive) - old.get(name, set())) & old[holder]:
                    reason = f"cannot give {address} to the resource {name}: the resource {holder} holds it"
                    if holder in self.recipe_of:
                        raise PlanError(
                            f"{reason}. First change only the address of {holder}, to an unused one, and {RECONFIGURE}")
                    self.refuse(reason, [holder])

    def require_fencing(self) -> None:
        options = pairs(section(section(self.cib, "configuration"), "crm_config"), "cluster_property_set")
        has_device = len(primitives(self.cib)) > len(services(self.cib)) or options.get("have-watchdog") == "true"
        enables_fencing = any(name in change for name in FENCING_SWITCHES for change in self.report.changes)
        if not has_device and (self.created() or enables_fencing):
            raise PlanError("the recipes need fencing, and the cluster has no fence device: set quorate_fence_agent")

    def exported(self, recipes: Dict[str, Recipe]) -> Dict[str, Any]:
        """Returns the parameters as they are after the change, and the load balancer's file.

        They include the resources of abandoned recipes, whose addresses the site uses until those resources are removed.
        """
        parameters = {name: {key: value for key, value in pairs(primitive).items()
                             if not (is_secret(key) or is_login(primitive, key))}
                      for name, primitive in services(self.cib).items() if name in self.recipe_of or name in self.abandoned}
        result: Dict[str, Any] = {key: parameters.get(name, {}).get(key, "") if name in self.recipe_of else ""
                                  for name in EXPORTED for key in EXPORTED[name]}
        balancer = recipes.get(self.recipe_of.get("balancer", ""))
        wanted = present = ""
        if balancer and "balancer.sh" in balancer.files and result["config"]:
            wanted = present = balancer.run("balancer.sh")
        # A new node gets the file that the others use.
        if wanted and not self.reconfigure and Path(result["config"]).exists():
            present = Path(result["config"]).read_text("utf-8")
        return {**result, "parameters": parameters, "abandoned": sorted(self.abandoned),
                "balancer_conf": present, "balancer_wanted": wanted}
