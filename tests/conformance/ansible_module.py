# SPDX-License-Identifier: BSD-3-Clause
"""ansible_module.py ROLE MODULE: runs a module of that role, with the JSON arguments on standard input.

It prints the module's result, and takes a fraction of the time of ansible-playbook. "_ansible_check_mode": true selects
check mode.
"""

import importlib
import json
import sys
import tempfile
from types import ModuleType

import ansible.module_utils
import ansible.modules


def load(role: str, name: str) -> ModuleType:
    ansible.module_utils.__path__.append(role + "/module_utils")
    ansible.modules.__path__.append(role + "/library")
    return importlib.import_module("ansible.modules." + name)


if __name__ == "__main__":
    module = load(*sys.argv[1:])
    with tempfile.NamedTemporaryFile("w") as arguments:
        json.dump({"ANSIBLE_MODULE_ARGS": json.load(sys.stdin)}, arguments)
        arguments.flush()
        sys.argv[1:] = [arguments.name]
        module.main()
