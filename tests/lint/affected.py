# SPDX-License-Identifier: BSD-3-Clause
"""affected.py COMMIT [CONFIGURATION]... < FILES

Prints those of the files whose analysis may differ from that of COMMIT: the file, or one that it includes or sources
directly or indirectly, is new, modified or deleted. Prints all if that is true of a file that matches a CONFIGURATION pattern.
Run it at the top of a git work tree. It errs towards printing: conditions and search paths are ignored.
"""

import fnmatch
import re
import subprocess
import sys
from collections import defaultdict
from pathlib import Path

INCLUDE = re.compile(r'^[ \t]*#[ \t]*include[ \t]*["<](?:\.\.?/)*([^">]+)', re.MULTILINE)
COMMENT = re.compile(r"^[ \t]*#(?![ \t]*shellcheck ).*", re.MULTILINE)
SOURCE = re.compile(r"""(?: (?: ^ | [;&|(){!] | \b(?:if|then|else|elif|do|while|until) | =\S*[ \t] ) [ \t]* (?:\.|source) [ \t]+
                          | shellcheck\ .*\bsource= ) ((?:\\\n|.)*)""", re.MULTILINE | re.VERBOSE)


def git_paths(*arguments: str) -> set[str]:
    output = subprocess.run(["git", arguments[0], "-z", *arguments[1:]], check=True, stdout=subprocess.PIPE, text=True).stdout
    return set(output.split("\0")) - {""}


def references(path: str) -> set[str]:
    """Returns how the paths of the files that this one reads end. A script's directories are computed, so they are left out."""
    if Path(path).is_symlink():
        return {Path(path).readlink().name}
    if not Path(path).is_file():
        return set()
    text = Path(path).read_text(errors="replace")
    if path.endswith((".c", ".h")):
        return set(INCLUDE.findall(text))
    arguments = " ".join(SOURCE.findall(COMMENT.sub("", text)))
    return set(re.findall(r"[\w.-]+(?![\w./-])", arguments))


def endings(path: str) -> list[str]:
    parts = path.split("/")
    return ["/".join(parts[start:]) for start in range(len(parts))]


def with_readers(changed: set[str], files: set[str], others: set[str]) -> set[str]:
    """Returns the changed paths, and the paths that lead from one of the files to them."""
    by_ending = defaultdict(set)
    for path in files | others | changed:
        for ending in endings(path):
            by_ending[ending].add(path)
    readers = defaultdict(set)
    unread, seen = list(files), set(files)
    while unread:
        reader = unread.pop()
        for path in {path for ending in references(reader) for path in by_ending[ending]}:
            readers[path].add(reader)
            if path not in seen:
                seen.add(path)
                unread.append(path)
    result, pending = set(changed), list(changed)
    while pending:
        found = readers[pending.pop()] - result
        result |= found
        pending += found
    return result


def main(commit: str, configuration: list[str]) -> None:
    files = set(sys.stdin.read().splitlines())
    analyzed = git_paths("ls-tree", "-r", "--name-only", commit)
    present = git_paths("ls-files", "--cached", "--others", "--exclude-standard") | files
    changed = git_paths("diff", "--name-only", "--no-renames", "--relative", commit, "--") | (present - analyzed)
    if not any(fnmatch.filter(changed, pattern) for pattern in configuration):
        files &= with_readers(changed, files, present)
    sys.stdout.writelines(f"{path}\n" for path in sorted(files))


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2:])
