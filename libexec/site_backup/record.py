# SPDX-License-Identifier: BSD-3-Clause
"""The state of the backups, in a property set of the CIB, where every node finds it. cli/cluster/backup.c reads it too."""

import re
import time
from typing import Dict, NamedTuple
from xml.etree import ElementTree

from .cluster import NO_SUCH_OBJECT, has_quorum
from .programs import Failure, query

SET_ID = "quorate-backup"
VERSION = 1
TEXT_MAX = 300
SETTLE_SECONDS = 20


class Record(NamedTuple):
    """Times are in seconds since 1970, or 0."""
    deadline: int  # when the next backup is overdue; 0 if none is scheduled
    completed: int
    running: str  # the node
    started: int
    failed: int  # 0 again after a complete backup
    failed_node: str
    error: str
    expiry_failing_since: int
    expiry_error: str
    damage: str  # the result of the repository's last check, if that failed
    warning: str  # about the data of the last complete backup


def property_name(field: str) -> str:
    return f"{SET_ID}-{field.replace('_', '-')}"


def read_record() -> Record:
    text = query("cibadmin", "--query", "--xpath", f"//cluster_property_set[@id='{SET_ID}']", accepted=(0, NO_SUCH_OBJECT))
    pairs = {pair.get("name"): pair.get("value", "") for pair in ElementTree.fromstring(text or "<none/>").iter("nvpair")}
    values = []
    for field, kind in Record.__annotations__.items():
        value = pairs.get(property_name(field), "")
        values.append(value if kind is str else int(value) if value.isdecimal() else 0)
    return Record._make(values)


def change_set(operation: str, values: Dict[str, str]) -> None:
    # A change of the CIB makes Pacemaker recalculate a failover that is under way.
    try:
        query("crm_resource", "--wait", "--timeout", f"{SETTLE_SECONDS}s")
    except Failure:
        pass
    # A change in a minority partition could replace the majority's CIB when they merge.
    if not has_quorum():
        raise Failure("cannot record the state of the backups: this node is not in a running cluster with quorum")
    element = ElementTree.Element("cluster_property_set", id=SET_ID)
    for name, value in values.items():
        ElementTree.SubElement(element, "nvpair", id=name, name=name, value=value)
    query("cibadmin", *operation.split(), "--scope", "crm_config", "--xml-text", ElementTree.tostring(element).decode())


def without_running_backup(configuration: str) -> str:
    """A backup saves the CIB while it is running. After a return to that CIB, it would count as cut off, and block others."""
    return re.sub(rf'\s*<nvpair [^>]*name="{property_name("running")}"[^>]*/>', "", configuration)


def plain_text(value: object) -> str:
    """Returns one short line of ASCII without the characters that the cluster shells would have to quote."""
    return " ".join(re.sub(r"""[^ -~]|["'\\<>&$`]""", " ", str(value)).split())[:TEXT_MAX]


def update_record(**fields: object) -> None:
    """Changes these fields atomically, and leaves the others."""
    fields["version"] = VERSION
    change_set("--modify --allow-create", {property_name(field): plain_text(value) for field, value in fields.items()})


def record_failure(node: str, error: str) -> None:
    release = {"running": ""} if read_record().running == node else {}
    update_record(failed=int(time.time()), failed_node=node, error=error, **release)


def delete_record() -> None:
    change_set("--delete", {})
