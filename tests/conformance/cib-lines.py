# SPDX-License-Identifier: BSD-3-Clause
"""Prints the resources and constraints of a CIB as sorted lines that are the same for pcs and crmsh."""

import sys
import xml.etree.ElementTree as xml


def values(node, kind):
    pairs = node.findall(kind + "/nvpair")
    return " ".join(sorted(f"{pair.get('name')}={pair.get('value')}" for pair in pairs))


def operations(primitive, promotable):
    """Lists the operations that Pacemaker runs. pcs also creates some for roles that a primitive never has."""
    for op in primitive.iter("op"):
        name = op.get("name")
        if not promotable and (name in ("promote", "demote") or op.get("role", "Stopped") != "Stopped"):
            continue
        if name == "monitor":
            role = {"Promoted": "-promoted", "Master": "-promoted", "Stopped": "-stopped"}.get(op.get("role"), "")
            yield f"{name}{role}:{op.get('interval')}/{op.get('timeout')}"
        elif name in ("start", "stop", "promote", "demote"):
            yield f"{name}:{op.get('timeout')}"


def role(node, name):
    value = node.get(name, "Started")
    return "" if value == "Started" else ":" + value


def resources(top):
    promotable = {
        node
        for clone in top.iter("clone")
        if "promotable=true" in values(clone, "meta_attributes")
        for node in clone.iter("primitive")
    }
    for node in top.iter("primitive"):
        agent = ":".join(filter(None, (node.get("class"), node.get("provider"), node.get("type"))))
        yield f"{node.get('id')} {agent} {values(node, 'instance_attributes')}".rstrip()
        yield f"{node.get('id')} {' '.join(sorted(operations(node, node in promotable)))}"
    for node in [*top.iter("group"), *top.iter("clone")]:
        members = " ".join(member.get("id") for member in node.findall("primitive"))
        yield f"{node.tag} {node.get('id')}: {members}"
    for node in top.iter():
        if node.find("meta_attributes/nvpair") is not None:
            yield f"meta {node.get('id')} {values(node, 'meta_attributes')}"


def rule(node):
    for part in node.iter("rule"):
        yield part.get("score") or part.get("score-attribute")
    for part in node.iter("expression"):
        yield " ".join(filter(None, map(part.get, ("attribute", "operation", "value"))))


def constraints(top):
    for node in top.iter("rsc_colocation"):
        leader = node.get("with-rsc") + role(node, "with-rsc-role")
        yield f"{node.get('rsc')} with {leader} {node.get('score')}"
    for node in top.iter("rsc_order"):
        first = f"{node.get('first-action', 'start')} {node.get('first')}"
        yield f"{first} before {node.get('then')} {node.get('kind', 'Mandatory')}"
    for node in top.iter("rsc_location"):
        where = ", ".join(rule(node)) or f"{node.get('node')} {node.get('score')}"
        yield f"{node.get('rsc')} on {where}"


cib = xml.parse(sys.argv[1]).getroot()
print("\n".join(sorted([*resources(cib), *constraints(cib)])))
