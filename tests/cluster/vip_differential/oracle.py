# SPDX-License-Identifier: BSD-3-Clause
"""Decides whether vip was worse than IPaddr2 in one step, which both clusters began with the same placement.

Stops. Each stop or demotion of a service with vip needs one on the same node with IPaddr2, or one of these reasons:

  escape   The service left a node whose fault had outlasted the tolerance and caused an outage with IPaddr2, and resumed
           on a node without that fault. No program knows when a fault will end, so this holds even if it ended before the
           move did. It does not hold once the address has been restarted in place, and never on Corosync's link, where
           the nodes cannot agree on a move until the fault is over.
  command  The administrator gave a command while the service ran on different nodes in the two clusters.
  return   After the fault, the service returned once to the node that IPaddr2 uses, and the configuration demands that.

Delay. The time in which a service is up only with IPaddr2 must stay within an allowance. Time gained earlier in the step
is not credited.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from dataclasses import dataclass, field
from typing import Callable

from cluster import Stop
from configuration import Site

REACTION = 4.0  # from the end of a fault to the last stop that it may have caused
ALLOWANCE = 4.0  # for scheduling noise and the gateway's ARP retries; half of vip's shortest hold after a fault
MOVE = 3.0  # added for each stop that has a reason


class Violation(Exception):
    """vip was worse than IPaddr2."""


@dataclass
class Record:
    """The observations of one step. Times are in seconds."""
    escapable: set[str] = field(default_factory=set)  # the nodes with a fault that a move could avoid
    fault_seconds: float = 0  # of the longest interruption; measured, and never too short
    fault_ended: float = 0
    detection: float = 0  # by how much the timers of monitors and of Corosync can favor either cluster
    reference_busy: float = 0  # Pacemaker's transitions with IPaddr2, which reflect the machine's load
    reference_outages: set[str] = field(default_factory=set)
    commands_while_apart: Counter[str] = field(default_factory=Counter)  # by service
    delay: defaultdict[str, float] = field(default_factory=lambda: defaultdict(float))  # by service


def is_escape(record: Record, site: Site, stop: Stop) -> bool:
    return (stop.node in record.escapable and stop.resumed_on not in {None, *record.escapable} and
            record.fault_seconds >= site.tolerance and stop.service in record.reference_outages and
            stop.address_started < record.fault_ended and stop.at <= record.fault_ended + REACTION + site.slow_seconds)


def explain_stops(record: Record, site: Site, stops: list[Stop], reference_stops: list[Stop],
                  must_return: Callable[[Stop], bool]) -> list[str]:
    """Returns the reasons for the stops of one service that only vip made. Raises Violation if a stop has none."""
    matches = Counter(stop.node for stop in reference_stops)
    reasons: list[str] = []
    for stop in stops:
        if matches[stop.node]:
            matches[stop.node] -= 1
        elif is_escape(record, site, stop):
            reasons.append('escape')
        elif reasons.count('command') < record.commands_while_apart[stop.service]:
            reasons.append('command')
        elif record.escapable and stop.at > record.fault_ended and 'return' not in reasons and must_return(stop):
            reasons.append('return')
        else:
            outcome = f'resumed on {stop.resumed_on}' if stop.resumed_on else 'did not resume'
            raise Violation(f'only vip stopped {stop.service} on {stop.node}, which shortened no outage; it {outcome}')
    return reasons


def check_delay(record: Record, site: Site, service: str, moves: int) -> None:
    allowance = ALLOWANCE + record.detection + record.reference_busy + moves * (MOVE + site.slow_seconds)
    if record.delay[service] > allowance:
        raise Violation(f'{service} was down with vip for {record.delay[service]:.1f} s in which it was up with IPaddr2; '
                        f'the allowance is {allowance:.1f} s')
