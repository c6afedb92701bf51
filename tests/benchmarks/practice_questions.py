"""Practice questions: the time to make one, how many differ, and what guessing earns.

    python -m benchmarks.practice_questions 500 [KIND ...]

Times are of the processor. All other figures are the same on every machine.
"""

import sys
import time
from statistics import median

from course.guessing import success_rates
from raft_lab.course.problems.kinds import KINDS, make_problem


def measure(kind: str, count: int) -> None:
    problems, times_ms = [], []
    for seed in range(count):
        began = time.process_time()
        problems.append(make_problem(kind, seed))
        times_ms.append(1000 * (time.process_time() - began))
    different = len({problem.shown for problem in problems})
    beliefs = len({belief for problem in problems for belief in problem.misconceptions if belief})
    slow = sum(time_ms > 100 for time_ms in times_ms)
    print(f"{kind}: median {median(times_ms):.0f} ms, slowest {max(times_ms):.0f} ms, {slow} over 100 ms")
    print(f"  {different} different pictures of {count}, {beliefs} misconceptions")
    print("  " + ", ".join(f"{name} {rate:.0%}" for name, rate in success_rates(problems).items()), flush=True)


if __name__ == "__main__":
    for kind in sys.argv[2:] or KINDS:
        measure(kind, int(sys.argv[1]) if sys.argv[1:] else 500)
