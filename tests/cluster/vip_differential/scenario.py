# SPDX-License-Identifier: BSD-3-Clause
"""The configuration and the steps of a seed.

Most random combinations are harmless. The seed therefore selects a delicate situation, and scenarios are drawn until the
first step is an instance of it. Any five consecutive seeds cover all situations.
"""

from __future__ import annotations

from random import Random

from configuration import Configuration, random_configuration
from plan import Fault, Step, random_step


def service_cannot_follow(configuration: Configuration, step: Step, fault: Fault) -> bool:
    """The serving node loses its link, and only the address could run on another node."""
    site = step.site
    banned = any(member not in site.addresses and score == '-INFINITY' for member, _, score in site.locations)
    return (bool(banned or site.failed_start) and not configuration.network.shared and fault.role == 'serving' and
            fault.is_long_link_fault and len(configuration.nodes) == 2)


def recovery_in_place(configuration: Configuration, step: Step, fault: Fault) -> bool:
    """An address is deleted between two monitors. Its service need not restart, and only stickiness keeps both from n1."""
    site = step.site
    sticky = configuration.defaults['resource-stickiness'] != 0 and configuration.defaults['migration-threshold'] != 1
    return (fault.kind == 'restart' and fault.role == 'serving' and sticky and site.first_node != 'n1' and
            site.monitor_seconds == 10 and site.members[0] in site.addresses and
            not (site.grouped or site.ordered or site.locations or site.failed_start))


def shared_switch_outage(configuration: Configuration, _: Step, fault: Fault) -> bool:
    """All nodes lose Corosync's link for almost the token timeout."""
    return configuration.network.shared and fault.role == 'all' and fault.seconds >= 8


def administration_during_fault(_: Configuration, step: Step, fault: Fault) -> bool:
    return bool(step.actions) and fault.role != 'all'


def preferred_node_flaps(configuration: Configuration, step: Step, fault: Fault) -> bool:
    return (not configuration.network.shared and fault.role == 'serving' and fault.repeats > 1 and fault.is_long_link_fault and
            [score for _, _, score in step.site.locations] == ['1000'] and not step.site.failed_start and
            step.site.tolerance < fault.seconds)


SITUATIONS = [preferred_node_flaps, service_cannot_follow, recovery_in_place, shared_switch_outage, administration_during_fault]


def scenario(seed: int, steps: int) -> tuple[Configuration, list[Step]]:
    """Fewer steps of a seed are a prefix of more."""
    random = Random(seed)
    while True:
        configuration = random_configuration(random, seed)
        first = random_step(random, configuration)
        if first.fault and SITUATIONS[seed % len(SITUATIONS)](configuration, first, first.fault):
            return configuration, [first, *(random_step(random, configuration) for _ in range(steps - 1))]
