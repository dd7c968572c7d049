# SPDX-License-Identifier: BSD-3-Clause
"""Extracts the command blocks of the documentation, and verifies their effect on a cluster.

    examples.py blocks DIR FILE...           writes the text of each block into DIR/NUMBER and prints an index:
                                             NUMBER|FILE:LINE|SCENE|TOOL|NODES|REASON
    examples.py runs METADATA SECONDS        waits, on a cluster node, until all resources are running and
                                             monitored, and have their timeouts and constraints
    examples.py stopped METADATA SECONDS     waits until no resource is running

On a timeout, runs and stopped print the remaining problems.

A scene is a section of a page, or the EXAMPLE section of a man page; its blocks run in order. TOOL is pcs, crm or
any. NODES is "every" if the block starts with "# on every node", and otherwise "one". REASON explains why a block
is not run. It comes from a comment: <!-- not run: REASON --> before a block, or .\\" not run: REASON before the
blocks of a man page.
"""

import re
import subprocess
import sys
import time
import xml.etree.ElementTree as xml

# Generated parts of a page, between <!-- NAME --> and <!-- /NAME -->.
GENERATED = re.compile(r"<!-- (demo|rounds|bench \w+) -->")
DIAGRAM = "a Mermaid diagram"
WELL = ("0", "8", "190", "191")
ROFF = {r"\e": "\\", r"\-": "-", r"\(dq": '"', r"\(aq": "'", r"\&": "", r"\(ti": "~", r"\(ha": "^"}


class Block:
    def __init__(self, where, scene, reason):
        self.where, self.scene, self.reason, self.lines = where, scene, reason, []

    def tool(self):
        text = "\n".join(self.lines)
        tools = {t for t in ("pcs", "crm") if re.search(rf"^(sudo )?{t} ", text, re.M)}
        return tools.pop() if len(tools) == 1 else "both" if tools else "any"

    def nodes(self):
        return "every" if self.lines[0].startswith("# on every node") else "one"


def markdown(path, lines):
    """Finds the indented and the fenced code blocks."""
    scene, reason, block, fence, generated = f"{path}:1", "", None, None, None
    for number, line in enumerate(lines, 1):
        if generated:
            generated = None if line == f"<!-- /{generated} -->" else generated
        elif fence:
            if line.startswith(fence):
                if block.reason != DIAGRAM:
                    yield block
                block = fence = None
            else:
                block.lines.append(line)
        elif line.startswith("    ") and (block or not item(lines, number)):
            if not block:
                block, reason = Block(f"{path}:{number}", scene, reason), ""
            block.lines.append(line[4:])
        elif block and block.reason and not line and "".join(lines[number:number + 1]).startswith("    "):
            block.lines.append("")  # an exemption covers sample output that contains empty lines
        elif block and not line:
            yield block
            block = None
        elif line.startswith("```"):
            reason = DIAGRAM if line == "```mermaid" else reason
            fence, block, reason = "```", Block(f"{path}:{number}", scene, reason), ""
        elif line.startswith("#"):
            scene = f"{path}:{number}"
        elif GENERATED.fullmatch(line):
            generated = GENERATED.fullmatch(line)[1]
        elif line:
            found = re.fullmatch(r"<!-- not run: (.+) -->", line.strip())
            reason = found[1] if found else ""
    if block:
        yield block


def item(lines, number):
    """Returns whether an indented line continues a paragraph or a list item."""
    return bool(lines[number - 2].strip())


def unroff(line):
    return re.sub(r"\\(\((..)|.)", lambda m: ROFF[m[0]], line)


def manual(path, lines):
    """Finds the text between .EX and .EE, between .nf and .fi, or after .B in the examples section."""
    inside, reason, block = False, "", None
    for number, line in enumerate(lines, 1):
        if line.startswith(".SH"):
            inside = "EXAMPLE" in line
        elif not inside:
            continue
        elif line in (".EX", ".nf"):
            block = Block(f"{path}:{number}", f"{path}:1", reason)
        elif line in (".EE", ".fi"):
            yield block
            block = None
        elif block:
            block.lines.append(unroff(line))
        elif line.startswith(".B "):
            command = Block(f"{path}:{number}", f"{path}:1", reason)
            command.lines.append(unroff(line[3:]))
            yield command
        elif line.startswith('.\\" not run: '):
            reason = line[len('.\\" not run: '):]


def blocks(directory, paths):
    number = 0
    for path in paths:
        with open(path, encoding="utf-8") as file:
            lines = file.read().split("\n")
        for block in (markdown if path.endswith(".md") else manual)(path, lines):
            number += 1
            with open(f"{directory}/{number}", "w", encoding="utf-8") as file:
                file.write("\n".join(block.lines) + "\n")
            print(number, block.where, block.scene, block.tool(), block.nodes(), block.reason, sep="|")


def seconds(text):
    """Converts a Pacemaker duration (20s, 2min, 500ms, 20) to seconds."""
    number, unit = re.fullmatch(r"([\d.]+)\s*(\w*)", text).groups()
    return float(number) * {"ms": 0.001, "min": 60, "m": 60, "h": 3600}.get(unit, 1)


def advised(directory, primitive):
    """Returns the timeouts that the agent's metadata recommends, by action."""
    root = xml.parse(f"{directory}/{primitive.get('type')}.xml").getroot()
    return {a.get("name"): seconds(a.get("timeout")) for a in root.iter("action")}


def judge_operations(directory, primitive, promotable):
    name, wanted = primitive.get("id"), advised(directory, primitive)
    operations = primitive.findall("operations/op")
    have = {o.get("name"): seconds(o.get("timeout", "20s")) for o in operations}
    relevant = ["start", "stop", "monitor"] + ["promote", "demote", "notify"] * promotable
    for action in relevant:
        if have.get(action, 20) < wanted.get(action, 0):
            yield f"{name}: {action} has {have.get(action, 20):g} s, the agent wants {wanted[action]:g} s"
    roles = {o.get("role") for o in operations if o.get("name") == "monitor" and seconds(o.get("interval", "0"))}
    if not roles & {None, "Started", "Unpromoted"}:
        yield f"{name}: no recurring monitor"
    if promotable and "Promoted" not in roles:
        yield f"{name}: no recurring monitor of the promoted role"


def judge_constraints(root):
    orders = {frozenset((o.get("first"), o.get("then"))) for o in root.iter("rsc_order")}
    for together in root.iter("rsc_colocation"):
        pair = frozenset((together.get("rsc"), together.get("with-rsc")))
        if pair not in orders:
            yield f"{together.get('id')}: a colocation without an order"


def instances(root):
    """Returns the running (resource, node) pairs, and those for which a recurring monitor has succeeded."""
    running, watched = set(), set()
    for node in root.iter("node_state"):
        for resource in node.iter("lrm_resource"):
            pair = resource.get("id").split(":")[0], node.get("uname")
            results = resource.findall("lrm_rsc_op")
            once = [r for r in results if r.get("interval", "0") == "0" and r.get("rc-code") != "193"]
            if not once:
                continue
            last = max(once, key=lambda r: int(r.get("call-id")))
            if last.get("operation") != "stop" and last.get("rc-code") in WELL:
                running.add(pair)
            if any(r.get("interval") != "0" and r.get("rc-code") in WELL for r in results):
                watched.add(pair)
    return running, watched


def judge_stopped(_, root):
    yield from (f"{name}: runs on {node}" for name, node in sorted(instances(root)[0]))


def judge_running(directory, root):
    clones = {p.get("id"): c for c in root.iter("clone") for p in c.iter("primitive")}
    running, watched = instances(root)
    for primitive in root.findall("configuration/resources//primitive"):
        name = primitive.get("id")
        if primitive.get("provider") == "quorate":
            yield from judge_operations(directory, primitive, name in clones)
        if name not in {r for r, _ in running}:
            yield f"{name}: it was started nowhere"
    for name, node in sorted(running - watched):
        yield f"{name}: no recurring monitor has succeeded on {node}"
    yield from judge_constraints(root)


def wait(judge, directory, limit):
    """Polls from one process, which costs a tenth of starting a process for each query."""
    end = time.monotonic() + limit
    while True:
        cib = subprocess.run(["cibadmin", "--query"], stdout=subprocess.PIPE, check=True).stdout
        findings = list(judge(directory, xml.fromstring(cib)))
        if not findings or time.monotonic() > end:
            print("\n".join(findings))
            return bool(findings)
        time.sleep(0.5)


if __name__ == "__main__":
    if sys.argv[1] == "blocks":
        blocks(sys.argv[2], sys.argv[3:])
    else:
        sys.exit(wait({"runs": judge_running, "stopped": judge_stopped}[sys.argv[1]], sys.argv[2], int(sys.argv[3])))
