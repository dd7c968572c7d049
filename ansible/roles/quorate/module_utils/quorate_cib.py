# SPDX-License-Identifier: BSD-3-Clause
"""Presents a CIB as items with named values, independent of the ids and spellings of pcs and crm. Runs on Python 3.6."""

import copy
import math
import re
from typing import Dict, Iterator, List, Optional, Set
from xml.etree.ElementTree import Element, SubElement

# pcs also adds operations for the other actions in an agent's metadata, and crm does not.
ACTIONS = ("start", "stop", "monitor")
CLONE_ACTIONS = ACTIONS + ("promote", "demote", "notify")
SYNONYMS = {"Master": "Promoted", "Slave": "Unpromoted", "+INFINITY": "INFINITY"}
IMPLIED = {("kind", "Mandatory"), ("symmetrical", "true"), ("target-role", "Started")}
INFINITY = 1000000
MILLISECONDS = {"ms": 1, "msec": 1, "": 1000, "s": 1000, "sec": 1000, "m": 60000, "min": 60000, "h": 3600000, "hr": 3600000}


def is_secret(name: str) -> bool:
    return bool(re.search("pass|secret|token|key|community|credential", name, re.I)) and not name.endswith(("_file", "-file"))


def is_login(resource: Element, name: str) -> bool:
    """Returns whether the parameter can be part of a login, and so from a vault, which its value no longer reveals."""
    if resource.get("class") == "stonith":
        return not re.fullmatch(r"pcmk_.*|plug|priority_delay|.*_file", name)
    return resource.get("type") == "floatip" and not re.fullmatch(r"provider|ip|interface|stop|.*_file", name)


def milliseconds(value: Optional[str]) -> Optional[int]:
    match = re.fullmatch(r"(\d+) *([a-z]*)", value or "")
    return int(match.group(1)) * MILLISECONDS[match.group(2)] if match and match.group(2) in MILLISECONDS else None


def resources(cib: Element) -> Dict[str, Element]:
    return {element.attrib["id"]: element for element in cib.iterfind("configuration/resources//*")
            if element.tag in ("primitive", "group", "clone", "master", "bundle")}


def primitives(cib: Element) -> Dict[str, Element]:
    return {name: element for name, element in resources(cib).items() if element.tag == "primitive"}


def services(cib: Element) -> Dict[str, Element]:
    return {name: element for name, element in primitives(cib).items() if element.get("class") != "stonith"}


def agent(resource: Element) -> str:
    return ":".join(resource.attrib[key] for key in ("class", "provider", "type") if key in resource.attrib) or resource.tag


def precedence(attributes: Element) -> float:
    score = attributes.get("score", "0")
    if attributes.get("id") == "cib-bootstrap-options":
        return math.inf
    if score.lstrip("+-") == "INFINITY":
        return -INFINITY if score.startswith("-") else INFINITY
    return int(score) if re.fullmatch(r"[+-]?\d+", score) else 0


def unconditional_sets(element: Element, tag: str) -> List[Element]:
    """Returns the sets in the order in which Pacemaker prefers them: by their scores, and then the later one first."""
    sets = [found for found in element.findall(tag) if found.find("rule") is None and "id-ref" not in found.attrib]
    return sorted(reversed(sets), key=precedence, reverse=True)


def pairs(element: Element, tag: str = "instance_attributes") -> Dict[str, str]:
    result: Dict[str, str] = {}
    for found in unconditional_sets(element, tag):
        for pair in found.iterfind("nvpair[@name]"):
            result.setdefault(pair.attrib["name"], pair.get("value", ""))
    return result


def section(parent: Element, tag: str) -> Element:
    found = parent.find(tag)
    return SubElement(parent, tag) if found is None else found


def append_copy(cib: Element, parent: Element, original: Element) -> Element:
    """Appends a copy of an element of another CIB, with other ids where its own are taken, and returns it."""
    result = copy.deepcopy(original)
    used = {element.get("id") for element in cib.iter()}
    # The id of a resource_ref is that of the resource to which it refers.
    for element in (element for element in result.iter() if "id" in element.attrib and element.tag != "resource_ref"):
        wish, number = element.attrib["id"], 0
        while element.attrib["id"] in used:
            number += 1
            element.set("id", f"{wish}-{number}")
        used.add(element.attrib["id"])
    parent.append(result)
    return result


class Item:
    """The name-value pairs of one kind that belong to an element, such as the parameters of a resource."""

    def __init__(self, cib: Element, element: Element, kind: str, title: str, sets: str, concerns: Set[str]) -> None:
        self.cib = cib
        self.element = element
        self.kind = kind
        self.title = title  # identifies the item in every CIB, and in the record
        self.sets = sets
        self.concerns = concerns  # ids of resources

    def label(self, name: str) -> str:
        if self.kind == "parameter":
            return f"{name} of {self.element.get('id')}"
        return f"{name} in the {self.title}"

    def values(self) -> Dict[str, str]:
        return {name: value for name, value in pairs(self.element, self.sets).items() if (name, value) not in IMPLIED}

    def pair(self, name: str) -> Optional[Element]:
        return next((pair for found in unconditional_sets(self.element, self.sets) for pair in found
                     if pair.get("name") == name), None)

    def take(self, name: str, source: "Item") -> None:
        """Makes one value equal to that of `source`, or removes it if `source` has none."""
        pair, value = self.pair(name), source.values().get(name)
        if value is None:
            for found in unconditional_sets(self.element, self.sets):
                found[:] = [other for other in found if other.get("name") != name]
            return
        if pair is None:
            if not unconditional_sets(self.element, self.sets):
                model = unconditional_sets(source.element, self.sets)[0]
                append_copy(self.cib, self.element, Element(self.sets, id=model.attrib["id"]))
            found = unconditional_sets(self.element, self.sets)[0]
            pair = append_copy(self.cib, found, Element("nvpair", id=f"{found.get('id')}-{name}", name=name))
        pair.set("value", value)


class Entry(Item):
    """An element that exists or not as a whole: an operation, a constraint or an alert. Its attributes are values too."""

    IDENTITY = ("id", "name", "role", "rsc", "rsc-role", "with-rsc", "with-rsc-role", "first", "first-action", "then",
                "then-action", "description")

    def values(self) -> Dict[str, str]:
        attributes = {name: SYNONYMS.get(value, value) for name, value in self.element.attrib.items()
                      if name not in self.IDENTITY and (name, value) not in IMPLIED}
        if self.kind == "operation" and milliseconds(attributes.get("interval")) == 0:
            del attributes["interval"]
        return {**attributes, **super().values()}

    def take(self, name: str, source: Item) -> None:
        if name in source.element.attrib:
            self.element.set(name, source.element.attrib[name])
        elif self.element.attrib.pop(name, None) is None:
            super().take(name, source)

    def container(self, cib: Element) -> Element:
        """Returns the element of `cib` in which such an entry belongs."""
        if self.kind == "operation":
            return section(resources(cib)[min(self.concerns)], "operations")
        return section(section(cib, "configuration"), "alerts" if self.kind == "alert" else "constraints")


class Location(Entry):
    """A location constraint. Its condition is one value, whether it is written as a node or as a rule."""

    def values(self) -> Dict[str, str]:
        return {"rule": condition(self.element)}

    def take(self, name: str, source: Item) -> None:
        self.element.attrib = {**source.element.attrib, "id": self.element.attrib["id"]}
        self.element[:] = []
        for rule in source.element:
            append_copy(self.cib, self.element, rule)


def condition(element: Element) -> str:
    if "node" in element.attrib:
        return "#uname eq " + element.attrib["node"]
    if element.tag in ("rsc_location", "rule"):
        return f" {element.get('boolean-op', 'and')} ".join(condition(child) for child in element)
    order = ("attribute", "operation", "value") if "value" in element.attrib else ("operation", "attribute", "start", "end")
    return " ".join(element.attrib[name] for name in order if name in element.attrib)


def in_role(element: Element, attribute: str, noun: str) -> str:
    role = element.get(attribute, "Started")
    return noun if role == "Started" else f"{SYNONYMS.get(role, role)} {noun}"


def constraint(cib: Element, element: Element) -> Entry:
    get = element.attrib.get
    concerns = {element.attrib[name] for name in ("rsc", "with-rsc", "first", "then") if name in element.attrib}
    members = {member.attrib["id"] for member in element.iter("resource_ref")}
    title = f"constraint {get('id')}"
    if element.tag == "rsc_location" and concerns:
        rule = element.find("rule")
        scored = element if rule is None else rule
        tested = next((test.get("attribute") for test in element.iter("expression")), "#uname")
        score = scored.get("score", "")
        # The constraints of a move or a ban are never a recipe's.
        if not element.attrib["id"].startswith("cli-"):
            subject = in_role(scored if "role" in scored.attrib else element, "role", element.attrib["rsc"])
            title = f"location constraint of {subject} by {tested} with score {SYNONYMS.get(score, score)}"
        return Location(cib, element, "location", title, "instance_attributes", concerns)
    if element.tag == "rsc_colocation" and concerns:
        title = (f"colocation of {in_role(element, 'rsc-role', element.attrib['rsc'])} "
                 f"with {in_role(element, 'with-rsc-role', element.attrib['with-rsc'])}")
    elif element.tag == "rsc_order" and concerns:
        first = get("first-action", "start")
        title = f"order {first} {get('first')} then {get('then-action', first)} {get('then')}"
    return Entry(cib, element, "constraint", title, "instance_attributes", concerns | members)


def remove_primitive(cib: Element, name: str) -> None:
    """Removes a primitive that is in no group, with its clone and their constraints."""
    configuration = section(cib, "configuration")
    declared, constraints = section(configuration, "resources"), section(configuration, "constraints")
    outermost = next(element for element in declared if any(member.get("id") == name for member in element.iter("primitive")))
    declared.remove(outermost)
    removed = {name, outermost.attrib["id"]}
    constraints[:] = [element for element in constraints if not constraint(cib, element).concerns & removed]


def items(cib: Element) -> Iterator[Item]:
    configuration = section(cib, "configuration")
    yield Item(cib, section(configuration, "crm_config"), "option", "cluster options", "cluster_property_set", set())
    yield Item(cib, section(configuration, "rsc_defaults"), "option", "resource defaults", "meta_attributes", set())
    cloned = configuration.findall("resources/clone//primitive")
    for name, resource in resources(cib).items():
        yield Item(cib, resource, "parameter", f"parameters of {name}", "instance_attributes", {name})
        yield Item(cib, resource, "meta", f"meta attributes of {name}", "meta_attributes", {name})
        for operation in resource.iterfind("operations/op"):
            if operation.get("name") in (CLONE_ACTIONS if resource in cloned else ACTIONS):
                title = in_role(operation, "role", f"{operation.get('name')} operation of {name}")
                yield Entry(cib, operation, "operation", title, "instance_attributes", {name})
    for element in configuration.iterfind("constraints/*"):
        yield constraint(cib, element)
    for alert in configuration.iterfind("alerts/alert"):
        concerns = {value for name, value in pairs(alert).items() if name == "resource"}
        yield Entry(cib, alert, "alert", f"alert {alert.get('id')}", "instance_attributes", concerns)
