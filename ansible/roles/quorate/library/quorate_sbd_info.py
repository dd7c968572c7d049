# SPDX-License-Identifier: BSD-3-Clause
"""The module quorate_sbd_info. Runs on Python 3.6."""

import os
import re
import shutil
import stat
import subprocess
from pathlib import Path
from typing import Any, Dict, List

from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = """
module: quorate_sbd_info
short_description: Describe sbd on a node
description:
  - Returns whether sbd is C(active), and its C(settings). Changes nothing.
  - With I(watchdog), also returns the C(problems) of the watchdog and the devices, the C(blank) devices, and the C(uuids) of
    the others.
options:
  config: {description: sbd's configuration file., type: path, required: true}
  watchdog: {description: The watchdog to examine., type: str}
  timeout: {description: The watchdog's timeout in seconds., type: int}
  devices: {description: The devices to examine., type: list, elements: str, default: []}
  nodes: {description: The names of the cluster's nodes., type: list, elements: str, default: []}
"""

MAGIC = b"SBD_SBD_"
MIB = 1024 * 1024
MINIMUM_SIZE = 8 * MIB
# Far more than sbd overwrites, so that data without a signature is found too.
BLANK_SIZE = 64 * MIB


class Unsuitable(Exception):
    pass


def run(*command: str) -> "subprocess.CompletedProcess[str]":
    return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, encoding="utf-8", errors="replace",
                          timeout=120)


def read_settings(path: Path) -> Dict[str, str]:
    text = path.read_text("utf-8", "replace") if path.exists() else ""
    return {name: value.strip().strip("\"'") for name, value in re.findall(r"(?m)^(SBD_\w+)=(.*)", text)}


def is_watchdog(path: str) -> bool:
    """Never opens the device, which would start its timer. sbd takes /dev/null to mean that there is no watchdog."""
    return Path(path).is_char_device() and os.stat(path).st_rdev != os.stat(os.devnull).st_rdev


def read_start(device: str) -> bytes:
    """O_EXCL fails for a device that is mounted, or part of a volume group or an array."""
    if not stat.S_ISBLK(os.stat(device).st_mode):
        raise Unsuitable("is not a block device")
    with open(os.open(device, os.O_RDONLY | os.O_EXCL), "rb") as file:
        return file.read(BLANK_SIZE)


def require_blank(device: str, start: bytes) -> None:
    if len(start) < MINIMUM_SIZE:
        raise Unsuitable(f"is smaller than {MINIMUM_SIZE // MIB} MiB")
    # blkid also finds the signatures at the end of a device. It exits with 2 if there is none.
    if start.count(0) != len(start) or run("blkid", "--probe", device).returncode != 2:
        raise Unsuitable("contains data, and is never overwritten. Use a blank device, or fill this one with zeros")


def header_uuid(device: str, timeout: int, nodes: List[str]) -> str:
    """Accepts only a header that an earlier run for this cluster could have written."""
    header = dict(re.findall(r"(?m)^(\S.*?) *: (.*)", run("sbd", "-d", device, "dump").stdout))
    others = [name for name in re.findall(r"(?m)^\d+\s+(\S+)", run("sbd", "-d", device, "list").stdout) if name not in nodes]
    if others:
        raise Unsuitable(f"belongs to another cluster: it has a slot for {', '.join(others)}")
    found = [header.get("Timeout (watchdog)"), header.get("Timeout (msgwait)")]
    if found != [str(timeout), str(2 * timeout)]:
        raise Unsuitable(f"has an sbd header with timeouts of {found[0]} and {found[1]} s instead of {timeout} and "
                         f"{2 * timeout} s. If no cluster uses it, fill it with zeros")
    return str(header["UUID"])


def examine(arguments: Dict[str, Any], state: Dict[str, Any]) -> None:
    if not is_watchdog(arguments["watchdog"]):
        state["problems"].append(f"quorate_sbd_watchdog: {arguments['watchdog']} is not a watchdog device. Load its driver, "
                                 "or add a watchdog to the virtual machine")
    for device in arguments["devices"]:
        try:
            start = read_start(device)
            if not start.startswith(MAGIC):
                require_blank(device, start)
                state["blank"].append(device)
            elif shutil.which("sbd"):
                state["uuids"].append(header_uuid(device, arguments["timeout"], arguments["nodes"]))
        except OSError as error:
            state["problems"].append(f"quorate_sbd_devices: cannot use {device}: {error.strerror}")
        except Unsuitable as error:
            state["problems"].append(f"quorate_sbd_devices: {device} {error}")


def main() -> None:
    module = AnsibleModule(supports_check_mode=True, required_by={"watchdog": "timeout"}, argument_spec={
        "config": {"type": "path", "required": True},
        "watchdog": {"type": "str"},
        "timeout": {"type": "int"},
        "devices": {"type": "list", "elements": "str", "default": []},
        "nodes": {"type": "list", "elements": "str", "default": []},
    })
    settings = read_settings(Path(module.params["config"]))
    state: Dict[str, Any] = {
        "active": run("systemctl", "is-active", "sbd").returncode == 0,
        "settings": {
            "quorate_sbd_watchdog": settings.get("SBD_WATCHDOG_DEV", "/dev/watchdog"),
            "quorate_sbd_timeout": settings.get("SBD_WATCHDOG_TIMEOUT", "5"),
            "quorate_sbd_devices": ";".join(re.findall(r"[^;\s]+", settings.get("SBD_DEVICE", ""))),
        },
        "problems": [], "blank": [], "uuids": [],
    }
    if module.params["watchdog"]:
        examine(module.params, state)
    module.exit_json(changed=False, **state)


if __name__ == "__main__":
    main()
