# SPDX-License-Identifier: BSD-3-Clause
"""The module quorate_node_info. Runs on Python 3.6."""

import glob
import hashlib
import json
import os
import re
import shutil
from pathlib import Path
from typing import Any, Dict, List, Optional
from xml.etree import ElementTree

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.quorate_commands import output

DOCUMENTATION = """
module: quorate_node_info
short_description: Describe a node
description:
  - Returns the node's C(state), its installed C(packages), and the role's C(record), without secrets. Changes nothing.
  - C(files) lists Quorate's programs and settings and the fence agents, which saves later tasks from looking for them.
options:
  record_file: {description: The file that quorate_record writes., type: path, required: true}
"""

COROSYNC_CONF = Path("/etc/corosync/corosync.conf")
AUTHKEY = Path("/etc/corosync/authkey")
CIB = Path("/var/lib/pacemaker/cib/cib.xml")
NGINX_SETTINGS = Path("/etc/quorate/nginx.conf")
LISTED_FILES = ("/usr/libexec/quorate/*", "/usr/sbin/fence_*", "/etc/quorate", "/etc/quorate/*")
TIME_SERVICES = ("chrony", "chronyd", "ntp", "ntpd", "ntpsec", "openntpd", "systemd-timesyncd")


def any_active(*units: str) -> bool:
    return bool(output("systemctl", "is-active", *units))


def read_corosync_conf() -> Dict[str, Any]:
    """Returns the settings by their cmap keys, `nodes`, and `nodelist_end`, the index of the line that closes them."""
    conf: Dict[str, Any] = {"nodes": [], "nodelist_end": -1}
    section: List[str] = []
    text = COROSYNC_CONF.read_text("utf-8", "replace") if COROSYNC_CONF.exists() else ""
    for index, line in enumerate(line.strip() for line in text.splitlines()):
        key, _, value = (part.strip() for part in line.partition(":"))
        if not line or line.startswith("#"):
            continue
        if line.endswith("{"):
            section.append(line[:-1].strip())
            if section == ["nodelist", "node"]:
                conf["nodes"].append({})
        elif line == "}":
            if section == ["nodelist"]:
                conf["nodelist_end"] = index
            section = section[:-1]
        elif section == ["nodelist", "node"]:
            conf["nodes"][-1][key] = value
        else:
            conf[".".join(section + [key])] = value
    return conf


def corosync_state(has_resources: bool) -> Optional[Dict[str, Any]]:
    """Returns None if the node has no configuration, or only the unused example of Debian's package."""
    conf = read_corosync_conf()
    nodes = conf["nodes"]
    if not COROSYNC_CONF.exists() or ([node.get("ring0_addr") for node in nodes] == ["127.0.0.1"] and not has_resources):
        return None
    key = AUTHKEY.read_bytes() if AUTHKEY.exists() else b""
    known = output("crm_node", "--list")
    names = dict(re.findall(r"(?m)^(\d+) (\S+) ", known))
    return {
        "identity": [conf.get("totem.cluster_name"), hashlib.sha256(key).hexdigest()],
        "nodes": [{"id": int(node.get("nodeid", 0)), "address": node.get("ring0_addr", ""),
                   "name": node.get("name") or names.get(node.get("nodeid")) or node.get("ring0_addr")} for node in nodes],
        "partition": re.findall(r"(?m)^\d+ (\S+) member$", known),
        "nodelist_end": conf["nodelist_end"],
        "mode": "%04o" % (COROSYNC_CONF.stat().st_mode & 0o777),
        "has_quorum_device": "quorum.device.model" in conf,
        "extensible": bool(nodes) and not (
            "totem.keyfile" in conf or any_active("sbd")
            or any(re.match(r"ring[1-7]_addr", name) for node in nodes for name in node)),
    }


def corosync_address() -> str:
    match = re.search(r"(?:addr|id)\s*= (\S+)", output("corosync-cfgtool", "-s"))
    return match.group(1) if match else ""


def database_nodes(cib: str) -> List[str]:
    path = ".//primitive[@provider='quorate'][@type='mysql']//nvpair[@name='node_list']"
    pairs = ElementTree.fromstring(cib or "<cib/>").iterfind(path)
    return [entry.split("=")[0] for pair in pairs for entry in re.split(r"[\s,]+", pair.get("value", ""))]


def database_server() -> str:
    for program, server in (("mariadbd", "mariadb"), ("mysqld", "mysql")):
        if shutil.which(program, path=os.environ["PATH"] + ":/usr/libexec"):
            return server
    return ""


def data_directory() -> Path:
    """Asks the server, which knows its option files and its built-in default. Without the grant tables, it opens no data."""
    server = shutil.which("mariadbd", path=os.environ["PATH"] + ":/usr/libexec")
    variables = output(server, "--skip-grant-tables", "--help", "--verbose") if server else ""
    found = re.search(r"(?m)^datadir +(/.*)", variables)
    return Path(found.group(1) if found else "/var/lib/mysql")


def has_databases() -> bool:
    tables = data_directory().glob("*/*.frm")
    return any(table.parent.name not in ("mysql", "performance_schema", "sys") for table in tables)


def skips_name_resolve() -> bool:
    values = re.findall(r"(?m)^--skip[-_]name[-_]resolve(?:=(.*))?$", output("my_print_defaults", "--mysqld"))
    return bool(values) and values[-1].lower() not in ("0", "off", "false")


def has_nginx_site() -> bool:
    """Returns whether nginx has a file other than the distribution's default site and the start page of web.yml."""
    files = [file for name in ("conf.d", "sites-enabled", "vhosts.d") for file in Path("/etc/nginx", name).glob("*")]
    return any(file.is_file() and file.name != "default" and b'return 200 "It works.' not in file.read_bytes() for file in files)


def installed_packages() -> List[str]:
    debian = re.findall(r"(?m)^installed (\S+)", output("dpkg-query", "-Wf", "${db:Status-Status} ${Package}\n"))
    names = debian or output("rpm", "-qa", "--queryformat", "%{NAME}\n").split()
    # MariaDB's own repository capitalizes the names of the distribution's packages.
    return sorted({spelling for name in names for spelling in (name, name.lower())})


def unprotected_networks() -> List[str]:
    """Returns the names of the .network files with which systemd-networkd would remove a virtual IP."""
    status = output("networkctl", "status", "--all", "--full") if any_active("systemd-networkd") else ""
    return [name for name in sorted(set(re.findall(r"Network File: /.*/(.*)", status)))
            if not re.search(r"(?m)^KeepConfiguration *= *(static|yes|true)",
                             output("systemd-analyze", "cat-config", "systemd/network/" + name))]


def pcsd_is_set_up() -> bool:
    """Returns whether the administrator has given hacluster a password, or has run `pcs host auth` here."""
    has_password = re.match(r"hacluster:[^!*:]", output("getent", "shadow", "hacluster"))
    return bool(has_password) or os.path.exists("/var/lib/pcsd/known-hosts")


def read_record(path: Path) -> Any:
    """Returns the text of a damaged record, which quorate_configuration refuses."""
    text = path.read_text("utf-8", "replace").strip() if path.exists() else ""
    try:
        return json.loads(text or "{}")
    except ValueError:
        return text


def node_state() -> Dict[str, Any]:
    live = output("cibadmin", "--query", "--scope", "configuration")
    has_resources = "<primitive" in live or (CIB.exists() and b"<primitive" in CIB.read_bytes())
    corosync = corosync_state(has_resources)
    member = has_resources or bool(corosync and (live or CIB.exists()))
    name = output("crm_node", "--name") if member and live else ""
    return {
        "corosync": corosync,
        "member": member,
        "has_resources": has_resources,
        "running": bool(name and corosync),
        "name": name,
        "address": corosync_address() if name else "",
        "database_nodes": database_nodes(live),
        "database_server": database_server(),
        "has_databases": has_databases(),
        "skips_name_resolve": skips_name_resolve(),
        "has_nginx_site": has_nginx_site(),
        "serves_tls": NGINX_SETTINGS.exists() and bool(re.search(b"(?m)^ssl_certificate", NGINX_SETTINGS.read_bytes())),
        "time_service": any_active(*TIME_SERVICES),
        "firewalld": any_active("firewalld"),
        "runs_sbd": any_active("sbd"),
        "runs_pcsd": any_active("pcsd"),
        "pcsd_is_set_up": pcsd_is_set_up(),
        "unprotected_networks": unprotected_networks(),
    }


def main() -> None:
    module = AnsibleModule(supports_check_mode=True, argument_spec={"record_file": {"type": "path", "required": True}})
    module.exit_json(changed=False, state=node_state(), packages=installed_packages(),
                     files=sorted(path for pattern in LISTED_FILES for path in glob.glob(pattern)),
                     record=read_record(Path(module.params["record_file"])))


if __name__ == "__main__":
    main()
