# SPDX-License-Identifier: BSD-3-Clause
"""Runs the same random configuration, faults and administration with IPaddr2 and with vip, and compares the results."""

from __future__ import annotations

import argparse
import signal
import sys
import time
from pathlib import Path

from oracle import Violation
from pair import Pair, Stuck
from plan import Step
from scenario import scenario
from trial import Trial


def passes(pair: Pair, seed: int, options: argparse.Namespace) -> bool:
    configuration, steps = scenario(seed, options.steps)
    trial = Trial(pair, configuration)
    start = time.monotonic()
    pair.story.clear()
    try:
        trial.set_up()
        for number, step in enumerate(steps, 1):
            trial.restore()
            pair.tell(f'--- step {number}')
            trial.play(step)
        pair.tell('--- the end')
        trial.play(Step(configuration.sites[0], None, [], linger=True))
        trial.tear_down()
    except (Violation, Stuck) as problem:
        print(configuration, *pair.story, sep='\n')
        print(f'seed {seed}: {"violation" if isinstance(problem, Violation) else "cannot continue"}: {problem}')
        print(f'replay: SEED={seed} STEPS={options.steps} tests/cluster/test-vip-differential', flush=True)
        for cluster in pair.both:
            cluster.keep_logs(options.logs / str(seed))
        return False
    if options.verbose:
        print(configuration, *pair.story, sep='\n')
    reasons = ', '.join(f'{count} {reason}' for reason, count in sorted(trial.reasons.items())) or 'none'
    print(f'# seed {seed}: {len(steps)} steps in {time.monotonic() - start:.0f} s; stops only with vip: {reasons}; '
          f'longest delay: {trial.longest_delay:.1f} s', flush=True)
    return True


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--seeds', type=int, nargs='+', required=True)
    parser.add_argument('--steps', type=int, required=True)
    parser.add_argument('--programs', type=Path, required=True, help='the directory of ask and answer')
    parser.add_argument('--logs', type=Path, required=True, help='receives the logs of each failed seed')
    parser.add_argument('--verbose', action='store_true', help='also print the story of a seed that passes')
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    nodes_of = {seed: scenario(seed, 1)[0].nodes for seed in options.seeds}
    waiting = sorted(options.seeds, key=nodes_of.__getitem__)
    failed: list[int] = []
    while waiting:  # Seeds with the same nodes share a pair of clusters until one fails.
        pair = Pair(nodes_of[waiting[0]], options.programs)
        try:
            pair.start()
            while waiting and nodes_of[waiting[0]] == pair.nodes:
                if not passes(pair, seed := waiting.pop(0), options):
                    failed.append(seed)
                    break
        finally:
            pair.remove()
    if failed:
        print('failed seeds:', *sorted(failed))
    return int(bool(failed))


sys.exit(main())
