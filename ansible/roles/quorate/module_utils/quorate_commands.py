# SPDX-License-Identifier: BSD-3-Clause
"""Runs the node's programs for the modules. Runs on Python 3.6."""

import subprocess


def output(*command: str) -> str:
    """Returns the command's output, or an empty string if it is not installed or fails."""
    try:
        return subprocess.check_output(command, stderr=subprocess.DEVNULL, timeout=120).decode(errors="replace").strip()
    except (FileNotFoundError, subprocess.CalledProcessError):
        return ""
