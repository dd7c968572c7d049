# SPDX-License-Identifier: BSD-3-Clause
"""The module quorate_configuration. Runs on Python 3.6."""

import re
import tempfile
from pathlib import Path
from typing import Any, Dict
from xml.etree import ElementTree
from xml.etree.ElementTree import Element

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.quorate_plan import RECORD_VERSION, Plan
from ..module_utils.quorate_recipe_scripts import PlanError, Recipe, keeps_quorum_policy, run, save

DOCUMENTATION = """
module: quorate_configuration
short_description: Bring the cluster's configuration in line with the recipes
description:
  - Runs the recipes' scripts on an empty CIB, compares the result with the cluster, and applies the difference in one change.
    It never removes a resource, and keeps the administrator's settings. Run it on one node.
  - Returns C(plan), with the changes, the remaining differences and the new record, without secrets.
  - Check mode returns the same plan, and writes only the cache of the scripts' results in /run.
options:
  recipes:
    description: The recipes, in the order in which their scripts would run.
    type: list
    elements: dict
    required: true
    suboptions:
      name: {description: The recipe's name., type: str, required: true}
      files: {description: The text of each file in its directory and of the shared scripts., type: dict, required: true}
  tool: {description: Which script to run., type: str, choices: [pcs, crm], required: true}
  reconfigure: {description: Apply every difference that is safe to apply., type: bool, default: false}
  record: {description: What the role has set up so far; see quorate_record., type: raw}
  known_resources: {description: The agent of each resource of each recipe. Replaces a missing record., type: dict, default: {}}
"""


def read_configuration() -> Element:
    result = run("cibadmin", "--query")
    if result.returncode != 0:
        raise PlanError(f"cannot read the CIB: {result.stdout}")
    cib = ElementTree.fromstring(result.stdout)
    for status in cib.iterfind("status"):
        status.clear()
    return cib


def valid_record(record: Any) -> Dict[str, Any]:
    if not record:
        return {}
    if not isinstance(record, dict) or "version" not in record:
        reason = "it is damaged"
    elif record["version"] != RECORD_VERSION:
        reason = "a later release of the role has written it"
    else:
        return record
    raise PlanError(f"cannot read /var/lib/quorate/ansible.json: {reason}. To continue without it, remove it on every node")


def difference(old: Element, new: Element, work: Path) -> str:
    result = run("crm_diff", "--no-version", "--original", save(old, work / "old.xml"), "--new", save(new, work / "new.xml"))
    if result.returncode != 1:
        raise PlanError(f"crm_diff failed with status {result.returncode}")
    return result.stdout


def apply(patch: str, work: Path) -> None:
    (work / "patch.xml").write_text(patch, "utf-8")
    result = run("cibadmin", "--patch", "--xml-file", str(work / "patch.xml"))
    if result.returncode != 0:
        # cibadmin can print the whole rejected CIB, with its passwords.
        message = " ".join(line for line in result.stdout.splitlines() if not line.lstrip().startswith("<"))
        raise PlanError(f"cannot change the cluster's configuration: {message}")


def converge(arguments: Dict[str, Any], check_mode: bool, work: Path) -> Dict[str, Any]:
    record, live = valid_record(arguments["record"]), read_configuration()
    recipes = {entry["name"]: Recipe(entry["name"], entry["files"], work) for entry in arguments["recipes"]}
    keep_policy = keeps_quorum_policy(live, recipes, arguments["reconfigure"])
    wanted = {name: recipe.configuration(arguments["tool"], live, keep_policy) for name, recipe in recipes.items()}
    plan = Plan(live, wanted, arguments["tool"], arguments["reconfigure"])
    plan.find_abandoned(record, arguments["known_resources"])
    new_record = plan.compare(record)
    patch = difference(live, plan.cib, work) if plan.report.changes else ""
    result = {**plan.exported(recipes), **vars(plan.report), "created": plan.created(), "record": new_record,
              "programs": sorted(set(re.findall(r"/usr/libexec/quorate/[a-z-]+", patch)))}
    if patch and not check_mode:
        apply(patch, work)
    return result


def main() -> None:
    module = AnsibleModule(supports_check_mode=True, argument_spec={
        "recipes": {"type": "list", "elements": "dict", "required": True, "options": {
            "name": {"type": "str", "required": True},
            "files": {"type": "dict", "required": True, "no_log": True},
        }},
        "tool": {"type": "str", "choices": ["pcs", "crm"], "required": True},
        "reconfigure": {"type": "bool", "default": False},
        "record": {"type": "raw"},
        "known_resources": {"type": "dict", "default": {}},
    })
    try:
        # The settings can contain a password, so they stay in memory.
        with tempfile.TemporaryDirectory(prefix="quorate-ansible.", dir="/run") as work:
            plan = converge(module.params, module.check_mode, Path(work))
    except PlanError as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=bool(plan["changes"]), plan=plan)


if __name__ == "__main__":
    main()
