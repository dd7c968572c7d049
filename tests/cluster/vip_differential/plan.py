# SPDX-License-Identifier: BSD-3-Clause
"""The random steps of a seed.

A step names nodes by their role when it starts: `serving` runs the step's site, `other` does not, and `previous` had the
last fault.
"""

from __future__ import annotations

from dataclasses import dataclass
from random import Random

from configuration import Configuration, Site

LASTING = 0.0  # in place of a duration: until both clusters have settled


@dataclass(frozen=True)
class Fault:
    kind: str  # carrier, port, gateway or restart
    role: str  # or `all`
    seconds: float
    repeats: int = 1
    pause: float = 0

    @property
    def is_long_link_fault(self) -> bool:
        return self.kind in ('carrier', 'port') and (self.seconds == LASTING or self.seconds >= 1)


@dataclass(frozen=True)
class Action:
    verb: str
    role: str = 'serving'
    member: str = ''


@dataclass(frozen=True)
class Step:
    """The actions of a step with a fault take place during that fault."""
    site: Site
    fault: Fault | None
    actions: list[Action]
    other: int = 0  # selects among the nodes that do not serve
    linger: bool = False  # waits for the delayed reactions of vip


def fault_of_separate_link(random: Random) -> Fault:
    role = random.choice(['serving'] * 5 + ['other', 'all'])
    return random.choice([
        Fault('carrier', role, 0.2),
        Fault('carrier', role, random.choice([1, 2, 3])),
        Fault('carrier', role, LASTING),
        Fault('carrier', random.choice(['serving', 'other', 'all']), LASTING),
        Fault('carrier', role, random.choice([0.2, 1.5, 2]), 3, random.choice([0.5, 2])),
        Fault('port', role, random.choice([2, LASTING, LASTING])),
        Fault('gateway', 'all', random.choice([2, LASTING])),
        Fault('restart', role, random.choice([0.1, 1])),
    ])


def fault_of_shared_link(random: Random) -> Fault:
    """Every fault that stalls Corosync ends before the token timeout, so that no node is lost."""
    role = random.choice(['serving', 'serving', 'other', 'all'])
    return random.choice([
        Fault('carrier', 'all', random.choice([5, 8])),
        Fault(random.choice(['carrier', 'port']), 'all', random.choice([5, 8])),
        Fault(random.choice(['carrier', 'port']), role, random.choice([0.2, 2, 5])),
        Fault('carrier', role, 1, 3, 1),
        Fault('gateway', 'all', random.choice([2, LASTING])),
        Fault('restart', role, random.choice([0.1, 1])),
    ])


def administration(random: Random, site: Site) -> list[Action]:
    member = random.choice(site.members)
    return random.choice([
        [Action('move', random.choice(['other', 'previous']), member)],
        [Action('move', 'previous', member), Action('clear')],
        [Action('ban', random.choice(['serving', 'other']), member)],
        [Action('ban', 'serving', member), Action('clear')],
        [Action('online'), Action('standby', random.choice(['serving', 'other']))],
        [Action('standby'), Action('online')],
        [Action('cleanup')],
        [Action('disable', member=member), Action('enable', member=member)],
        [Action('disable', member=site.members[0]), Action('delete'), Action('create')],
    ])


def random_step(random: Random, configuration: Configuration) -> Step:
    site = random.choice(configuration.sites)
    other = random.randrange(len(configuration.nodes) - 1)
    kind = random.choices(['fault', 'administration', 'crash'], [6, 3, 1])[0]
    if kind == 'crash':
        return Step(site, None, [Action('crash', member=random.choice(site.services).name)])
    if kind == 'administration':
        return Step(site, None, administration(random, site), other)
    fault = (fault_of_shared_link if configuration.network.shared else fault_of_separate_link)(random)
    actions = administration(random, site) if fault.seconds == LASTING and random.random() < 0.5 else []
    return Step(site, fault, actions, other, random.random() < (0.8 if fault.kind == 'restart' else 0.25))
