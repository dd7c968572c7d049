# SPDX-License-Identifier: BSD-3-Clause
"""The module quorate_health. Runs on Python 3.6."""

import json
import subprocess
import time
from typing import Any, Callable, Dict, List

from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = """
module: quorate_health
short_description: Wait until the cluster is healthy
description: [Fails with the problems that this node still sees after the timeout. Changes nothing.]
options:
  require:
    description:
      - C(healthy) requires a clean quorate check, and that no problem of quorate status blocks maintenance.
      - C(serving) requires only that every service runs.
      - C(takeover) requires only that other nodes could take over the services of this one.
    type: str
    choices: [healthy, serving, takeover]
    default: healthy
  timeout: {description: Seconds to wait., type: float, required: true}
  ignore: {description: Rules of quorate check to accept., type: list, elements: str, default: []}
"""

# Of the findings, only an unsynchronized clock resolves itself.
CLOCK_SECONDS = 60
# An expired certificate makes no step unsafe, and site.yml renews or reports it only in a healthy cluster.
CERTIFICATE_RULE = "certificate-expired"


def run(*command: str) -> "subprocess.CompletedProcess[str]":
    return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, encoding="utf-8", errors="replace")


def obstacles_in_earlier_release(status: Dict[str, Any]) -> List[str]:
    """Releases up to 0.4.0 list no problems. These rules stand in for them during a rolling upgrade."""
    sections = [value for value in status.values() if isinstance(value, list)] + [status["fencing"]["devices"]]
    unhealthy = [item for section in sections for item in section if not item["well"]]
    blocking = [item for item in unhealthy if item.get("subject") not in ("TLS certificate", "site backup")
                and not (item.get("reason") or "").startswith("local files were saved as conflicts")]
    if blocking or not status["quorum"] or not (status["well"] or unhealthy):
        return ["quorate status reports a problem", run("quorate", "status").stdout, run("quorate", "why").stdout]
    return [f"{resource['resource']} on {copy['node']} is not in sync"
            for section, copies in (("databases", "replicas"), ("trees", "copies"))
            for resource in status[section] for copy in resource.get(copies) or [] if copy["in_sync"] is False]


def obstacles(diagnosis: Dict[str, Any]) -> List[str]:
    """Returns the verdict, and the cause and remedy of each problem that blocks maintenance; or nothing."""
    causes = []
    for problem in diagnosis["problems"]:
        if problem["cause"] is None:
            cause = problem  # its consequences follow it
        if problem["blocks_maintenance"] and cause not in causes:
            causes.append(cause)
    texts = ["\n    ".join([f"{cause['code']}: {cause['text']}"] + cause["remedy"]) for cause in causes]
    return [diagnosis["verdict"]] + texts if texts else []


def status_problems() -> List[str]:
    idle = run("crm_resource", "--wait", "--timeout", "10s")
    result = run("quorate", "status", "--json")
    if result.returncode not in (0, 1):
        return [result.stderr.strip() or "quorate status failed"]
    status = json.loads(result.stdout)
    found = obstacles(status["diagnosis"]) if "diagnosis" in status else obstacles_in_earlier_release(status)
    if not found and idle.returncode != 0:
        return ["Pacemaker has pending actions", idle.stdout + idle.stderr]
    return found


def is_withheld(resource: Dict[str, Any]) -> bool:
    """Releases up to 0.3.0 say so only in words."""
    in_words = any(condition.startswith("withheld on ") for condition in resource["conditions"])
    return bool(resource.get("withheld", in_words))


def stopped_services() -> List[str]:
    result = run("quorate", "status", "--json")
    if result.returncode not in (0, 1):
        return ["quorate status failed: " + result.stderr]
    status = json.loads(result.stdout)
    return [f"{resource['resource']} is stopped, withheld or not promoted"
            for section in ("addresses", "balancers", "databases", "trees", "others") for resource in status[section]
            if not resource["disabled"] and (not resource["nodes"] or resource["promoted"] == [] or is_withheld(resource))]


def services_bound_to_this_node() -> List[str]:
    """Returns the services that would stop with this node. An earlier release does not report them."""
    node = run("crm_node", "--name").stdout.strip()
    result = run("quorate", "status", "--json")
    if result.returncode not in (0, 1):
        return ["quorate status failed: " + result.stderr]
    return [f"no other node could take over {service['resource']}: {service['reason']}"
            for service in json.loads(result.stdout).get("failover", [])
            if service["nodes"] == [node] and service["possible"] is False]


def describe(finding: Dict[str, Any]) -> str:
    lines = [f"{finding['rule']}: {finding['text']}"]
    if finding["rule"] == "fence-device-failed":  # the CIB does not contain the agent's message
        log = run("journalctl", "--boot", "--output=cat", "--lines=20", "--identifier=pacemaker-fenced").stdout
        lines += [line.strip() for line in log.splitlines() if "stderr:" in line][-1:]
    return "\n    ".join(lines + finding["remedy"])


def findings(ignored: List[str]) -> List[str]:
    check = run("quorate", "check", "--json")
    if check.returncode not in (0, 1):
        return ["quorate check failed: " + check.stderr]
    return [describe(finding) for finding in json.loads(check.stdout)["findings"] if finding["rule"] not in ignored]


def wait_for_none(query: Callable[[], List[str]], seconds: float, transient: str = "") -> List[str]:
    """Returns the problems that remain after that time, or as soon as one does not start with `transient`."""
    deadline = time.monotonic() + seconds
    while True:
        problems = query()
        if not problems or time.monotonic() >= deadline or not all(problem.startswith(transient) for problem in problems):
            return problems
        time.sleep(3)


def wait_until_healthy(seconds: float, ignored: List[str]) -> List[str]:
    # A finding can mean that a resource will never start. Others appear only while the resources run.
    for _ in range(2):
        run("crm_resource", "--wait", "--timeout", "30s")
        problems = (wait_for_none(lambda: findings(ignored + [CERTIFICATE_RULE]), min(seconds, CLOCK_SECONDS), "clock")
                    or wait_for_none(status_problems, seconds))
        if problems:
            return problems
    return []


def main() -> None:
    module = AnsibleModule(supports_check_mode=True, argument_spec={
        "require": {"type": "str", "choices": ["healthy", "serving", "takeover"], "default": "healthy"},
        "timeout": {"type": "float", "required": True},
        "ignore": {"type": "list", "elements": "str", "default": []},
    })
    require, seconds = module.params["require"], module.params["timeout"]
    try:
        if require == "healthy":
            problems = wait_until_healthy(seconds, module.params["ignore"])
        else:
            problems = wait_for_none(stopped_services if require == "serving" else services_bound_to_this_node, seconds)
    except FileNotFoundError as error:
        problems = [f"{error.filename} is not installed"]
    if problems:
        module.fail_json(msg="\n".join(["The cluster is not healthy:"] + problems))
    module.exit_json(changed=False)


if __name__ == "__main__":
    main()
