"""The same work for five servers in `Cluster`, and in the one-page Raft on SimPy.

    python -m benchmarks.stepping [OTHER_CHECKOUT]

Ours runs twice: once as in an experiment, and once with the violations of every step read afterwards. Each side has
its own process. They take turns after each fiftieth of the work, so that a busy machine slows all alike. The table
has the processor time, and a result that shows whether all have done the same.
"""

import argparse
import itertools
import json
import os
import subprocess
import sys
import time
from pathlib import Path

HERE = Path(__file__).parents[2]
PIECES, TURNS = 1000, 50


def with_leader(new_cluster, seed=0):
    cluster = new_cluster(seed)
    cluster.timeout("S1")
    cluster.run(100)
    return cluster


# Each kind of work yields its result so far after each of its pieces. It calls `finish` when it is done with a cluster.
def crashes(new_cluster, finish):
    """1,000 trials of lesson 01. The result is the mean time without a leader."""
    closed_ms = 0
    for seed in range(PIECES):
        cluster = with_leader(new_cluster, seed)
        cluster.crash("S1")
        cluster.run_until(leader=True)
        closed_ms += cluster.time_ms - 100
        finish(cluster)
        yield round(closed_ms / (seed + 1), 1)


def writes(new_cluster, finish):
    """1,000 writes. The result is the leader's commit index."""
    cluster = with_leader(new_cluster)
    for number in range(1, PIECES + 1):
        cluster.propose(f"set x {number}")
        cluster.run(40)
        if number == PIECES:
            finish(cluster)
        yield cluster["S1"].commit_index


def idle(new_cluster, finish):
    """A minute of heartbeats. The result is the clock."""
    cluster = with_leader(new_cluster)
    for number in range(1, PIECES + 1):
        if number % 20 == 0:
            cluster.run(1200)
        if number == PIECES:
            finish(cluster)
        yield round(cluster.time_ms)


KINDS_OF_WORK = (crashes, writes, idle)


def work_in_turns(how: str) -> None:
    """For each line of the input, take a turn at the work that it names. Print the time and the result."""
    from benchmarks.simpy_raft import SimPyCluster
    from raft_lab import Cluster

    def new_cluster(seed):
        return SimPyCluster(seed) if how == "simpy" else Cluster(5, seed=seed)

    def finish(cluster):
        assert how != "reading" or cluster.violations == []

    next(crashes(new_cluster, finish))  # this imports what they need
    begun = {work.__name__: work(new_cluster, finish) for work in KINDS_OF_WORK}
    for line in sys.stdin:
        start = time.process_time()
        *_, result = itertools.islice(begun[line.strip()], PIECES // TURNS)
        print(json.dumps([time.process_time() - start, result]), flush=True)


def start(checkout: Path, how: str) -> subprocess.Popen:
    command = [sys.executable, "-P", "-c", f"from benchmarks.stepping import work_in_turns; work_in_turns({how!r})"]
    environment = os.environ | {"PYTHONPATH": os.pathsep.join((str(checkout), str(HERE / "tests")))}
    return subprocess.Popen(command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)


def take_turn(side: subprocess.Popen, work: str) -> tuple[float, float]:
    print(work, file=side.stdin, flush=True)
    return json.loads(side.stdout.readline())


def main() -> None:
    """Print the table."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("other", type=Path, nargs="?")
    options = parser.parse_args()
    sides = {"SimPy": start(HERE, "simpy"), "ours": start(HERE, ""), "ours, reading violations": start(HERE, "reading")}
    if options.other:
        sides["the other checkout"] = start(options.other.resolve(), "")
    for work in KINDS_OF_WORK:
        rounds = [{name: take_turn(side, work.__name__) for name, side in sides.items()} for _ in range(TURNS)]
        seconds = {name: sum(turns[name][0] for turns in rounds) for name in sides}
        for name in sides:
            ratio, result = seconds[name] / seconds["SimPy"], rounds[-1][name][1]
            print(f"{work.__name__:9}{name:26}{seconds[name]:7.2f} s{ratio:7.1f} × SimPy   result: {result}")
    for side in sides.values():
        side.communicate()


if __name__ == "__main__":
    main()
