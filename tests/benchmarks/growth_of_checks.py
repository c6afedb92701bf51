"""How the processor time of `check_linearizable` grows if a history is ten times as long. The aim is at most 15 times.

    python -m benchmarks.growth_of_checks [--only WORD] [--rounds 5]

Each time is the lowest of all rounds. For a cluster, it includes reading the history from the run. The last row shows
how long a search takes to give up. In "reads of many keys", ten times the reads each return ten times the keys.
"""

import argparse
import time
from collections.abc import Callable
from functools import partial

from histories.hard_histories import Diary, after_cut_off_writes, counter_with_timeouts, register_with_repeated_values
from raft_lab import Cluster, History, Server, check_linearizable


def cut_off(write: str, count: int, *, stale_read: bool = False, server: type[Server] = Server) -> Cluster:
    return after_cut_off_writes([write.format(n) for n in range(count)], server, stale_read=stale_read)


def one_after_another(count: int, *, server: type[Server] = Server, reads: bool = False) -> Cluster:
    """Return a run with writes to different keys. With `reads`, a read of all data follows each of them."""
    cluster = Cluster(3, seed=0, server=server)
    cluster.run_until(leader=True)
    for number in range(count):
        cluster.run_until(cluster.propose(f"set k{number} {number}"))
        if reads:
            cluster.run_until(cluster.read())
    return cluster


def unanswered_writes(count: int) -> Cluster:
    """Return a run in which the leader has lost both followers."""
    cluster = one_after_another(1)
    for name in cluster.servers:
        if name != cluster.leader:
            cluster.crash(name)
    for number in range(count):
        cluster.propose(f"set k{number} {number}")
    return cluster


CHECKS: dict[str, tuple[int, Callable[[int], Cluster | History]]] = {
    "cut-off writes": (2, partial(cut_off, "set k{0} {0}")),
    "cut-off writes, stale read": (2, partial(cut_off, "set x {}", stale_read=True)),
    "cut-off writes, own machine": (2, partial(cut_off, "line {}", server=Diary)),
    "unanswered writes": (200, unanswered_writes),
    "counter, wrong read": (100, partial(counter_with_timeouts, error=-40)),
    "register, stale read": (100, partial(register_with_repeated_values, last_read=0)),
    "register, unknown value": (100, partial(register_with_repeated_values, last_read=99)),
    "reads of many keys": (150, partial(one_after_another, reads=True)),
    "growing list": (100, partial(one_after_another, server=Diary)),
}


def measure(subject: Cluster | History, rounds: int) -> tuple[float, bool | None]:
    """Return the seconds that a check takes, and its verdict."""
    times = []
    for _ in range(rounds):
        start = time.process_time()
        verdict = check_linearizable(subject)
        times.append(time.process_time() - start)
    return min(times), verdict.linearizable


def main() -> None:
    """Print the table."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", default="", help="a word in the names of the rows")
    parser.add_argument("--rounds", type=int, default=5)
    options = parser.parse_args()
    for name, (size, make) in CHECKS.items():
        if options.only in name:
            (small, _), (large, verdict) = (measure(make(count), options.rounds) for count in (size, 10 * size))
            times = f"{1000 * small:6.1f} -> {1000 * large:6.1f} ms"
            print(f"{name:28} {size:4} -> {10 * size:4} | {times} {large / small:5.1f}x | {verdict}", flush=True)
    if options.only in "giving up":
        seconds, verdict = measure(cut_off("line {}", 20, stale_read=True, server=Diary), rounds=1)
        print(f"giving up on a stale read after 20 cut-off commands of an own machine: {seconds:.1f} s, {verdict}")


if __name__ == "__main__":
    main()
