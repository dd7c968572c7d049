# SPDX-License-Identifier: BSD-3-Clause
"""The module quorate_preflight."""

from dataclasses import replace
from pathlib import Path
from typing import Any, Dict, List

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.quorate_preflight_addresses import CHECKS as ADDRESS_CHECKS
from ..module_utils.quorate_preflight_cluster import CHECKS as CLUSTER_CHECKS
from ..module_utils.quorate_preflight_inventory import CHECKS as INVENTORY_CHECKS
from ..module_utils.quorate_preflight_model import Finding, Node, Site
from ..module_utils.quorate_preflight_nodes import CHECKS as NODE_CHECKS

DOCUMENTATION = """
module: quorate_preflight
short_description: Check the inventory against the nodes
description:
  - Runs on the controller, and changes nothing. Returns C(report), with the C(problems) and the C(warnings) of all nodes.
  - Run it with no_log, because a recipe's settings can contain a token.
options:
  role_path: {description: The role's directory., type: path, required: true}
  site: {description: The other fields of Site in quorate_preflight_model., type: dict, required: true}
"""

CHECKS = (*INVENTORY_CHECKS, *CLUSTER_CHECKS, *ADDRESS_CHECKS, *NODE_CHECKS)


def report(site: Site) -> Dict[str, List[str]]:
    """Returns one line for each finding, which names all nodes that have it."""
    places: Dict[Finding, List[str]] = {}
    for check in CHECKS:
        for finding in check(site):
            if not finding.rule or finding.rule not in site.settings["check_ignore"]:
                places.setdefault(replace(finding, where=""), []).append(finding.where)
    lines: Dict[str, List[str]] = {"problems": [], "warnings": []}
    for finding, where in places.items():
        # Ansible would print a backslash before each double quote.
        line = ": ".join(filter(None, [", ".join(where), finding.rule, finding.text])).replace('"', "'")
        lines["warnings" if finding.is_warning else "problems"].append(line)
    return lines


def main() -> None:
    module = AnsibleModule(supports_check_mode=True, argument_spec={
        "role_path": {"type": "path", "required": True},
        "site": {"type": "dict", "required": True},
    })
    fields: Dict[str, Any] = dict(module.params["site"], nodes=[Node(**node) for node in module.params["site"]["nodes"]])
    module.exit_json(changed=False, report=report(Site(role=Path(module.params["role_path"]), **fields)))


if __name__ == "__main__":
    main()
