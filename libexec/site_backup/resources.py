# SPDX-License-Identifier: BSD-3-Clause
"""Adds the administrator's own resources from a saved CIB to a cluster that the recipes have built anew."""

from pathlib import Path
from typing import Set
from xml.etree import ElementTree
from xml.etree.ElementTree import Element

from .cluster import read_configuration
from .programs import Failure, query


def ids(element: Element) -> Set[str]:
    return {child.get("id", "") for child in element.iter() if child.tag != "resource_ref"} - {""}


def named_resources(constraint: Element) -> Set[str]:
    names = {constraint.get(attribute, "") for attribute in ("rsc", "with-rsc", "first", "then")}
    return (names | {reference.get("id", "") for reference in constraint.iter("resource_ref")}) - {""}


def missing_configuration(saved: Element, live: Element) -> Element:
    """Omits fence devices, which belong to the former machines, and the constraints of manual moves."""
    missing, existing = Element("configuration"), ids(live)
    resources, constraints, alerts = (ElementTree.SubElement(missing, name) for name in ("resources", "constraints", "alerts"))
    resources.extend([resource for resource in saved.iterfind("resources/*")
                      if not ids(resource) & existing and all(item.get("class") != "stonith" for item in resource.iter())])
    added = ids(resources)
    for constraint in saved.iterfind("constraints/*"):
        names = named_resources(constraint)
        if names & added and names <= added | existing and not constraint.get("id", "").startswith("cli-"):
            constraints.append(constraint)
    alerts.extend([alert for alert in saved.iterfind("alerts/*") if not ids(alert) & existing])
    return missing


def add_resources(file: Path) -> None:
    try:
        saved = ElementTree.parse(str(file)).getroot()
    except ElementTree.ParseError as error:
        raise Failure(f"cannot read {file}: {error}") from error
    missing = missing_configuration(saved, ElementTree.fromstring(read_configuration()))
    names = [element.get("id", "") for element in missing.iterfind("*/*")]
    if names:
        query("cibadmin", "--modify", "--allow-create", "--scope", "configuration", "--xml-pipe",
              data=ElementTree.tostring(missing))
        print("added", *names)
