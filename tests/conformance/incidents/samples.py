# SPDX-License-Identifier: BSD-3-Clause
"""samples.py [--update] PAGE...: compares the manual's sample outputs with the replayed incidents, or rewrites them.

A sample is the indented block after one of these comments. Prints a diff for each outdated page, and then exits with 1.

    <!-- not run: output of `COMMAND` in the incident NAME -->
    <!-- not run: the mail in the incident NAME -->
"""

import difflib
import re
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
SAMPLE = re.compile(r"^(?P<marker><!-- not run: (?P<what>.*) in the incident (?P<incident>\S+) -->\n)(?:\n*    .*\n)*", re.M)


def output(what: str, incident: str) -> str:
    command = re.fullmatch(r"output of `(.+)`", what)
    if not command and what != "the mail":
        sys.exit(f"invalid sample '{what}': it must be 'output of `COMMAND`' or 'the mail'")
    argv = ["sh", "-c", command[1]] if command else [str(HERE / "first-mail")]
    result = subprocess.run([str(HERE / "replay"), incident, *argv], capture_output=True, text=True, check=False)
    # Nagios has the highest exit status.
    if result.returncode not in range(4) or result.stderr or not result.stdout:
        sys.exit(f"cannot generate {what} in the incident {incident}: exit status {result.returncode}\n{result.stderr}")
    return result.stdout


def regenerate(sample: re.Match[str]) -> str:
    lines = output(sample["what"], sample["incident"]).strip("\n").split("\n")
    return sample["marker"] + "\n" + "".join(f"    {line}".rstrip() + "\n" for line in lines)


def main() -> None:
    updates = sys.argv[1] == "--update"
    outdated = False
    for page in map(Path, sys.argv[1 + updates:]):
        old = page.read_text(encoding="utf-8")
        new = SAMPLE.sub(regenerate, old)
        if new != old and updates:
            page.write_text(new, encoding="utf-8")
        elif new != old:
            outdated = True
            sys.stdout.writelines(difflib.unified_diff(old.splitlines(True), new.splitlines(True), str(page), "replayed"))
    sys.exit(outdated)


main()
