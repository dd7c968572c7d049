# SPDX-License-Identifier: BSD-3-Clause
"""Runs the recipes' scripts without touching the cluster. Runs on Python 3.6."""

import hashlib
import json
import os
import shutil
import subprocess
from pathlib import Path
from typing import Dict, Iterable
from xml.etree import ElementTree
from xml.etree.ElementTree import Element, SubElement

from .quorate_cib import is_secret, pairs, primitives, resources, services

# pcs takes up to a minute for a recipe, so the last result of each is kept until a reboot. It can contain a password.
CACHE = Path("/run/quorate-recipes")
# A result also depends on Pacemaker and on the agents' metadata. Installing a package changes the times of its directories.
PROGRAM_DIRECTORIES = ("/usr/sbin", "/usr/lib/ocf/resource.d/quorate", "/usr/lib/ocf/resource.d/heartbeat")
COROSYNC_CONF = "/etc/corosync/corosync.conf"  # two_node decides about no-quorum-policy


class PlanError(Exception):
    """The recipes cannot be applied. The message contains no secret."""


def run(*command: str, **environment: str) -> "subprocess.CompletedProcess[str]":
    return subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          encoding="utf-8", env=dict(os.environ, **environment))


def save(cib: Element, path: Path) -> str:
    path.write_bytes(ElementTree.tostring(cib))
    return str(path)


def empty_cluster(live: Element) -> Element:
    """Returns a CIB with only the nodes and the schema of `live`."""
    versions = {name: live.attrib[name] for name in ("validate-with", "crm_feature_set") if name in live.attrib}
    cib = Element("cib", {**versions, "admin_epoch": "0", "epoch": "1", "num_updates": "0"})
    configuration = SubElement(cib, "configuration")
    options, nodes, resources, _ = (SubElement(configuration, tag) for tag in ("crm_config", "nodes", "resources", "constraints"))
    SubElement(cib, "status")
    for node in live.iterfind("configuration/nodes/node"):
        SubElement(nodes, "node", node.attrib)
    # The recipes enable this option only where it exists.
    if live.find("configuration/crm_config/*/nvpair[@name='fencing-enabled']") is not None:
        SubElement(SubElement(options, "cluster_property_set", id="cib-bootstrap-options"),
                   "nvpair", id="fencing-enabled", name="fencing-enabled", value="true")
    # crm accepts no resource without a fence device.
    SubElement(resources, "primitive", {"id": "placeholder", "class": "stonith", "type": "fence_quorate_redfish"})
    return cib


def keeps_quorum_policy(live: Element, recipes: Iterable[str], reconfigure: bool) -> bool:
    """Returns whether the recipes must not choose no-quorum-policy=freeze. See can_freeze in recipe-steps."""
    options = {name: value for config in live.iterfind("configuration/crm_config")
               for name, value in pairs(config, "cluster_property_set").items()}
    has_two_primaries = "database-dual" in recipes or any(
        pairs(resource, "meta_attributes").get("promoted-max", "1") != "1" for resource in resources(live).values())
    if has_two_primaries or options.get("have-watchdog") == "true":
        return True
    if "no-quorum-policy" in options:
        return options["no-quorum-policy"] != "freeze"
    return bool(services(live)) and not reconfigure


class Recipe:
    """A copy of a recipe's directory, below the private directory `work`. `files` are its contents by name."""

    def __init__(self, name: str, files: Dict[str, str], work: Path) -> None:
        self.name = name
        self.files = files
        self.directory = work / name
        self.directory.mkdir()
        for file, text in files.items():
            (self.directory / file).write_text(text, "utf-8")

    def run(self, script: str, **environment: str) -> str:
        """Returns the script's output. If it fails, raises that output, less the credentials of the fence device."""
        result = run("bash", str(self.directory / script), **environment)
        text = result.stdout
        if result.returncode == 0:
            return text
        words = run("bash", "-c", r'. "$0"; printf "%s\0" "${power[@]}" "${login[@]}"', str(self.directory / "settings"))
        for name, _, value in (word.partition("=") for word in words.stdout.split("\0")):
            if value and is_secret(name):
                text = "\n".join(line for line in text.splitlines() if name + "=" not in line).replace(value, "********")
        raise PlanError(f"recipe {self.name}: {script} failed: {text}")

    def fingerprint(self, tool: str, empty: Element, switches: Dict[str, str]) -> str:
        """Returns a digest of everything on which the result of the tool's script depends."""
        paths = (shutil.which(tool), COROSYNC_CONF, *PROGRAM_DIRECTORIES)
        times = [os.stat(path).st_ctime_ns for path in paths if path and os.path.exists(path)]
        inputs = [tool, self.files, ElementTree.tostring(empty).decode(), switches, times]
        return hashlib.sha256(json.dumps(inputs, sort_keys=True).encode()).hexdigest()

    def configuration(self, tool: str, live: Element, keep_quorum_policy: bool) -> Element:
        """Returns the CIB that the tool's script creates in an empty cluster with the nodes and the schema of `live`."""
        empty = empty_cluster(live)
        # A shared device stays shared.
        switches = {"QUORATE_SHARED_FENCE_DEVICE": "yes" if "power" in primitives(live) else "no",
                    "QUORATE_KEEP_QUORUM_POLICY": "yes" if keep_quorum_policy else "no"}
        cached = CACHE / f"{self.name}.{self.fingerprint(tool, empty, switches)}.xml"
        try:
            return ElementTree.parse(str(cached)).getroot()
        except (OSError, ElementTree.ParseError):
            pass
        file = save(empty, self.directory / "cib.xml")
        # The files include recipe-steps and add-fencing, because the node may have an earlier release.
        self.run(tool + ".sh", CIB_file=file, PATH=f"{self.directory}:{os.environ['PATH']}", **switches)
        result = ElementTree.parse(file).getroot()
        for section in result.iterfind("configuration/resources"):
            section[:] = [resource for resource in section if resource.get("id") != "placeholder"]
        CACHE.mkdir(mode=0o700, exist_ok=True)
        for outdated in CACHE.glob(self.name + ".*"):
            outdated.unlink()
        save(result, cached)
        return result
