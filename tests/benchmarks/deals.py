"""The time to deal a decision of each shift: python -m benchmarks.deals [FIRST_SEED] [ROLE ...].

Readers who are wrong three times in ten play whole shifts, until 300 decisions are dealt. Times are of the processor.
"""

import sys
import time
from collections.abc import Iterator
from itertools import count, islice
from statistics import median

from raft_lab.course.problems.dice import Dice
from raft_lab.course.shifts.dealing import Dealer
from raft_lab.course.shifts.roles import ROLES, role_named

DEALS = 300
MAX_MS = 300  # for 99 deals in 100


def times_ms(name: str, first_seed: int) -> Iterator[float]:
    for seed in count(first_seed):
        dealer, reader = Dealer([role_named(name)], seed), Dice("reader", seed)
        while not dealer.traps.are_passed:
            began = time.process_time()
            decision = dealer.deal()
            yield 1000 * (time.process_time() - began)
            dealer.record(decision.trap.name, is_right=reader.happens(0.7))


def is_quick(name: str, first_seed: int) -> bool:
    times = sorted(islice(times_ms(name, first_seed), DEALS))
    percentile_99 = times[DEALS * 99 // 100 - 1]
    print(f"{name}: median {median(times):.0f} ms, 99 in 100 within {percentile_99:.0f} ms, slowest {times[-1]:.0f} ms")
    return percentile_99 < MAX_MS


if __name__ == "__main__":
    verdicts = [is_quick(name, int(sys.argv[1]) if sys.argv[1:] else 0) for name in sys.argv[2:] or ROLES]
    raise SystemExit(not all(verdicts))
