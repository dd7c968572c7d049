# SPDX-License-Identifier: BSD-3-Clause
"""The module quorate_record. Runs on Python 3.6."""

import difflib
import json
import os
import re
import shlex
from pathlib import Path
from typing import Any, Dict, Iterator, List

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.quorate_commands import output

DOCUMENTATION = """
module: quorate_record
short_description: Record what the role has set up, and compare a node with the inventory
description:
  - Stores the record. Returns C(differences), the lines about differences that the role does not change.
options:
  record: {description: The record of the CIB from quorate_configuration., type: dict, required: true}
  record_file: {description: Where to store it., type: path, required: true}
  host: {description: The node's name in the inventory., type: str, required: true}
  member: {description: Whether to compare Corosync's settings., type: bool, default: false}
  name: {description: The node's wanted name., type: str, default: ""}
  address: {description: Its wanted address., type: str, default: ""}
  cluster_name: {description: The cluster's wanted name., type: str, default: ""}
  totem: {description: The wanted totem settings., type: dict, default: {}}
  package_files: {description: The names of the offered package files., type: list, elements: str, default: []}
  packages: {description: The extra packages., type: list, elements: str, default: []}
  databases: {description: The applications' databases., type: list, elements: str, default: []}
  secrets: {description: The paths of the inventory's secrets., type: list, elements: str, default: []}
  generated: {description: The paths of the recipes' secrets., type: list, elements: str, default: []}
  balancer_path: {description: The load balancer's file., type: str, default: ""}
  balancer_text: {description: Its wanted text., type: str, default: ""}
"""

# The keys that the role or pcs writes for other reasons than quorate_totem.
OTHER_TOTEM_KEYS = r"version|cluster_name|cluster_uuid|config_version|transport|ip_version|crypto_.*|secauth|key.*|interface\..*"
RESTART = "stop Pacemaker and Corosync on all nodes, {}, and start them again"


def line(subject: str, old: str, new: str, how: str) -> str:
    return f"{subject}: {old} in the cluster, {new} in the inventory. To apply: {how}"


def corosync(module: Any, wanted: Dict[str, Any]) -> Iterator[str]:
    totem = dict(re.findall(r"(?m)^totem\.(\S+) \(\w+\) = (.*)$", output("corosync-cmapctl", "totem.")))
    if not totem:
        module.fail_json(msg="cannot read Corosync's settings: corosync-cmapctl failed")
    if totem.get("cluster_name") != str(wanted["cluster_name"]):
        yield line("quorate_cluster_name", totem.get("cluster_name", "not set"), wanted["cluster_name"],
                   RESTART.format("change cluster_name in /etc/corosync/corosync.conf on each"))
    for key in sorted(wanted["totem"].keys() | {key for key in totem if not re.fullmatch(OTHER_TOTEM_KEYS, key)}):
        old, new = totem.get(key, "not set"), str(wanted["totem"].get(key, "not set"))
        if old != new:
            yield line(f"{key} of quorate_totem", old, new,
                       "edit the totem section of /etc/corosync/corosync.conf on every node, then corosync-cfgtool -R")
    links = re.findall(r"(?:addr|id)\s*= (\S+)", output("corosync-cfgtool", "-s"))
    if wanted["address"] and wanted["address"] not in links:
        yield line(f"quorate_address of {wanted['host']}", " ".join(links), wanted["address"],
                   RESTART.format("change this node's ring0_addr in /etc/corosync/corosync.conf on each"))
    name = output("crm_node", "--name")
    if wanted["name"] and wanted["name"] != name:
        yield line(f"quorate_node_name of {wanted['host']}", name, wanted["name"],
                   "remove the node (docs/operations/adding-a-node.md), delete its /etc/corosync/corosync.conf and "
                   "/var/lib/pacemaker/cib/*, and run the playbook")


def package_versions(wanted: Dict[str, Any]) -> Iterator[str]:
    for file in wanted["package_files"]:
        match = re.fullmatch(r"([a-z-]+)_(.+)_\w+\.deb", file) or re.fullmatch(r"([a-z-]+)-(\d.*)\.\w+\.rpm", file)
        if match:
            name, offered = match.groups()
            installed = (output("dpkg-query", "-Wf", "${Version}", name) if file.endswith(".deb")
                         else output("rpm", "-q", "--queryformat", "%{VERSION}-%{RELEASE}", name))
            if installed and installed != offered:
                yield line(f"package {name} on {wanted['host']}", installed, offered,
                           "run patch.yml; for an older version, see Downgrade in docs/upgrades.md")


def databases(wanted: Dict[str, Any]) -> Iterator[str]:
    """The file with a database's password shows that the role has created it."""
    for file in sorted(Path("/etc/quorate").glob("db-*.secret")):
        name = file.stem[len("db-"):]
        if name not in wanted["databases"] and str(file) not in wanted["secrets"] and re.fullmatch(r"[\w-]+", name):
            yield line(f"database {name}", "present", "absent",
                       f"back it up, run mariadb -e 'DROP DATABASE `{name}`; DROP USER `{name}`' on the primary, "
                       f"and rm {file} on every node")


def public_lines(text: str) -> List[str]:
    return [re.sub(r"(?i)(pass|secret|token).*", r"\1********", " ".join(row.split())) for row in text.splitlines()]


def balancer_file(wanted: Dict[str, Any]) -> Iterator[str]:
    path = Path(wanted["balancer_path"])
    if wanted["balancer_text"] and path.is_file():
        old, new = public_lines(path.read_text("utf-8", "replace")), public_lines(wanted["balancer_text"])
        for kind, old_start, old_end, new_start, new_end in difflib.SequenceMatcher(None, old, new, False).get_opcodes():
            if kind != "equal":
                yield line(f"line {old_start + 1} of {path} on {wanted['host']}", shlex.quote(" ".join(old[old_start:old_end])),
                           shlex.quote(" ".join(new[new_start:new_end])), "run the playbook with -e quorate_reconfigure=true")


def is_installed(package: str) -> bool:
    return output("dpkg-query", "-Wf", "${db:Status-Status}", package) == "installed" or bool(output("rpm", "-q", package))


def store(record: Dict[str, Any], path: Path) -> None:
    path.parent.mkdir(exist_ok=True)
    temporary = path.with_suffix(".new")
    with temporary.open("w") as file:
        json.dump(record, file, indent=1, sort_keys=True)
        file.flush()
        os.fsync(file.fileno())
    temporary.replace(path)


def main() -> None:
    text, texts = {"type": "str", "default": ""}, {"type": "list", "elements": "str", "default": []}
    module = AnsibleModule(supports_check_mode=True, argument_spec={
        "record": {"type": "dict", "required": True},
        "record_file": {"type": "path", "required": True},
        "host": {"type": "str", "required": True},
        "member": {"type": "bool", "default": False},
        "totem": {"type": "dict", "default": {}},
        **{name: dict(text) for name in ("name", "address", "cluster_name", "balancer_path", "balancer_text")},
        **{name: dict(texts) for name in ("package_files", "packages", "databases", "secrets", "generated")},
    })
    wanted = module.params
    record_file = Path(wanted["record_file"])
    record = json.loads(record_file.read_text()) if record_file.exists() else {}
    secrets = [path for path in record.get("secrets", []) if path not in wanted["secrets"] and os.path.exists(path)]
    packages = [name for name in record.get("packages", []) if name not in wanted["packages"] and is_installed(name)]
    new_record = {**wanted["record"], "secrets": sorted(secrets + wanted["secrets"]),
                  "packages": sorted(packages + wanted["packages"])}
    if new_record != record and not module.check_mode:
        store(new_record, record_file)

    lines: List[str] = list(corosync(module, wanted)) if wanted["member"] else []
    lines += [*package_versions(wanted), *databases(wanted), *balancer_file(wanted)]
    lines += [line(f"{path} of quorate_secrets", "present", "absent",
                   f"once nothing uses the file, rm {shlex.quote(path)} on every node")
              for path in secrets if path not in wanted["generated"]]
    lines += [line(f"{name} of quorate_extra_packages", "installed", "absent",
                   "once nothing uses the package, remove it on every node") for name in packages]
    module.exit_json(changed=new_record != record, differences=lines)


if __name__ == "__main__":
    main()
