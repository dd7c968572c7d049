# SPDX-License-Identifier: BSD-3-Clause
"""Writes the results of the availability benchmark into the manual and the README.

    publish.py TOP      reads tests/bench/availability/results/ in that source tree

A file of results has the samples of evaluate.py, after a comment that describes the machine.
"""

import math
import re
import sys
from dataclasses import dataclass
from html import escape
from pathlib import Path

from evaluate import ALLOWED_SECONDS, Event, Row, read_events, read_rows, table

SITES = {"3-nodes": "three nodes", "2-nodes": "two nodes and a quorum device"}
SECTION = "docs/benchmarks.md#availability-compared-with-one-server"
CHART = "availability.svg"

LABEL_WIDTH, PANEL_WIDTH, BAR_WIDTH, ROW_HEIGHT, HEADER_HEIGHT = 410, 295, 160, 28, 92
CLUSTER_COLOR, SINGLE_COLOR = "#2f81f7", "#8c959f"
# The chart has its own background, because the page's need not follow the reader's color scheme.
STYLE = """text { font: 12px sans-serif; fill: #1f2328 } .bold { font-weight: bold } .small { font-size: 11px }
.page { fill: #ffffff } .stripe { fill: #f3f5f7 }
@media (prefers-color-scheme: dark) { text { fill: #e6edf3 } .page { fill: #0d1117 } .stripe { fill: #1a2029 } }"""


@dataclass
class Site:
    name: str
    machine: str
    rows: list[Row]

    def worst(self, event: Event) -> Row | None:
        """An event that was repeated counts once."""
        rows = [row for row in self.rows if row.event == event]
        return max(rows, key=lambda row: (bool(row.missed()), row.cluster.outage())) if rows else None


def summary(events: list[Event], sites: list[Site]) -> str:
    def score(site: Site) -> str:
        rows = [row for row in map(site.worst, events) if row]
        not_run = f" ({len(events) - len(rows)} more were not run)" if len(rows) < len(events) else ""
        return f"{sum(not row.missed() for row in rows)} of {len(rows)} events on {site.name}{not_run}"

    counts = [row.cluster.commits for site in sites for row in site.rows]
    unknown = " in the events where they could be counted" if None in counts else ""
    return (f"The site met its [availability goal]({SECTION}) in {', and in '.join(map(score, sites))}, and lost"
            f" {sum(filter(None, counts)) or 'none'} of its acknowledged commits{unknown}. The goal: no data loss beyond the"
            f" documented bound, no manual intervention, and an outage at most {ALLOWED_SECONDS:g} s longer than a single"
            " server's, or one failover longer after a network or hardware fault.")


def text(x: float, y: float, content: str, style: str = "") -> str:
    return f'<text x="{x:g}" y="{y:g}"' + (f' class="{style}"' if style else "") + f">{escape(content)}</text>"


def box(x: float, y: float, width: float, height: float, paint: str) -> str:
    return f'<rect x="{x:g}" y="{y:g}" width="{width:g}" height="{height:g}" {paint}/>'


def bars(x: int, y: int, row: Row | None, longest: float) -> list[str]:
    if not row:
        return [text(x, y + 18, "not run", "small")]
    shapes = []
    for top, sample, color, missed in ((y + 4, row.cluster, CLUSTER_COLOR, row.missed()), (y + 15, row.single, SINGLE_COLOR, [])):
        width = max(1, math.ceil(sample.outage() / longest * BAR_WIDTH))
        label = f"{sample.outage():g}" + (" (goal missed)" if missed else "")
        shapes += [box(x, top, width, 9, f'fill="{color}"'),
                   text(x + width + 4, top + 9, label, "small bold" if missed else "small")]
    return shapes


def chart(events: list[Event], sites: list[Site]) -> str:
    """Omits the events that met the goal with about the same outage on both sides."""
    notable = [row for site in sites for row in site.rows
               if row.missed() or abs(row.cluster.outage() - row.single.outage()) > ALLOWED_SECONDS]
    shown = [event for event in events if any(row.event == event for row in notable)]
    longest = max([1.0] + [sample.outage() for row in notable for sample in (row.cluster, row.single)])
    width, height = LABEL_WIDTH + PANEL_WIDTH * len(sites), HEADER_HEIGHT + ROW_HEIGHT * len(shown) + 32
    columns = [(LABEL_WIDTH + PANEL_WIDTH * index, site) for index, site in enumerate(sites)]
    title = "Seconds without reads or without writes, whichever is longer"
    shapes = [box(0, 0, width, height, 'class="page"'), text(12, 24, title, "bold"),
              box(12, 39, 18, 9, f'fill="{CLUSTER_COLOR}"'), text(36, 48, "the cluster"),
              box(122, 39, 18, 9, f'fill="{SINGLE_COLOR}"'), text(146, 48, "a single server during the same event")]
    shapes += [text(x, HEADER_HEIGHT - 10, site.name, "bold") for x, site in columns]
    for index, event in enumerate(shown):
        y = HEADER_HEIGHT + ROW_HEIGHT * index
        if index % 2 == 0:
            shapes.append(box(0, y, width, ROW_HEIGHT, 'class="stripe"'))
        shapes.append(text(12, y + 18, event.title.replace("`", "")))
        for x, site in columns:
            shapes += bars(x, y, site.worst(event), longest)
    level = len({row.event for site in sites for row in site.rows}) - len(shown)
    others = f"Other events, which met the goal and in which the sides differ by at most {ALLOWED_SECONDS:g} s: {level}"
    shapes.append(text(12, height - 12, others, "small"))
    size = f'width="{width}" height="{height}" viewBox="0 0 {width} {height}"'
    return "\n".join([f'<svg xmlns="http://www.w3.org/2000/svg" {size}>',
                      f"<title>{title}</title>", f"<style>{STYLE}</style>", *shapes, "</svg>", ""])


def tables(events: list[Event], sites: list[Site]) -> str:
    parts = [f"![The outages of the cluster and of the single server, as in the following tables]({CHART})"]
    parts += [f"### Results on {site.name}\n\n{table(events, site.rows)}\n{site.machine}." for site in sites]
    return "\n\n".join(parts)


def replace(page: Path, pattern: str, content: str) -> None:
    new, count = re.subn(pattern, lambda _: content, page.read_text(), flags=re.MULTILINE)
    if count != 1:
        sys.exit(f"cannot update {page}: it has {count} matches of {pattern} instead of one")
    page.write_text(new)


def main() -> None:
    top = Path(sys.argv[1])
    events = read_events(str(top / "tests/bench/availability.rows"))
    files = {name: top / "tests/bench/availability/results" / file for file, name in SITES.items()}
    sites = [Site(name, file.read_text().partition("\n")[0].removeprefix("# "), read_rows(events, str(file)))
             for name, file in files.items() if file.exists()]
    if not sites or not all(site.rows for site in sites):
        sys.exit("cannot publish the availability benchmark: the results are missing or empty")
    replace(top / "docs/benchmarks.md", r"(?s)(?<=^<!-- bench availability -->\n).*(?=^<!-- /bench availability -->$)",
            tables(events, sites) + "\n")
    replace(top / "README.md", r"^.*(?= <!-- availability -->$)", summary(events, sites))
    (top / "docs" / CHART).write_text(chart(events, sites))


if __name__ == "__main__":
    main()
