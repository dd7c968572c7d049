# SPDX-License-Identifier: BSD-3-Clause
"""The module quorate_files. Runs on Python 3.6."""

import base64
import os
import tempfile
from pathlib import Path
from typing import Any, Dict, List

from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = """
module: quorate_files
short_description: Write several small files
description:
  - Replaces each file that differs atomically, and creates missing directories with mode 0755. The module copy would run
    twice for each file, and cannot write binary content such as a key from corosync-keygen.
options:
  texts: {description: The text of each path. The files get mode 0644., type: dict, default: {}}
  secrets:
    description:
      - The content of each path in base64. It is never shown. The files get mode 0600, or 0700 if they start with C(#!),
        because a stock fence agent runs its password_script.
    type: dict
    default: {}
"""


def create_directory(path: Path) -> None:
    if not path.is_dir():
        create_directory(path.parent)
        path.mkdir()
        path.chmod(0o755)


def write(module: Any, path: Path, content: bytes, mode: int) -> bool:
    """Returns whether the file's content or mode differed."""
    if path.is_file() and path.read_bytes() == content:
        return bool(module.set_mode_if_different(str(path.resolve()), mode, False))
    if not module.check_mode:
        create_directory(path.parent)
        descriptor, temporary = tempfile.mkstemp(prefix=f".{path.name}.", dir=str(path.parent))
        with open(descriptor, "wb") as file:
            file.write(content)
            file.flush()
            os.fchmod(descriptor, mode)
            os.fsync(descriptor)
        # As with the module copy, a file keeps its owner and its SELinux label.
        if path.exists():
            os.chown(temporary, path.stat().st_uid, path.stat().st_gid)
        context = module.selinux_context(str(path)) if path.exists() else module.selinux_default_context(str(path))
        module.set_context_if_different(temporary, context, False)
        os.replace(temporary, str(path))
    return True


def main() -> None:
    module = AnsibleModule(supports_check_mode=True, argument_spec={
        "texts": {"type": "dict", "default": {}},
        "secrets": {"type": "dict", "default": {}, "no_log": True},
    })
    written: List[str] = []
    diffs: List[Dict[str, str]] = []
    try:
        for name, text in module.params["texts"].items():
            before = Path(name).read_text("utf-8", "replace") if os.path.isfile(name) else ""
            if write(module, Path(name), text.encode(), 0o644):
                written.append(name)
                diffs.append({"before_header": name, "before": before, "after_header": name, "after": text})
        for name, encoded in module.params["secrets"].items():
            content = base64.b64decode(encoded)
            if write(module, Path(name), content, 0o700 if content.startswith(b"#!") else 0o600):
                written.append(name)
    except OSError as error:
        module.fail_json(msg=f"cannot write {name}: {error.strerror}", changed=bool(written))
    module.exit_json(changed=bool(written), written=written, diff=diffs)


if __name__ == "__main__":
    main()
