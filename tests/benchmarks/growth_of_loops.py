"""How the processor time of users' ordinary loops grows with ten times the rounds.

    python -m benchmarks.growth_of_loops [OTHER_CHECKOUT] [--only status paused] [--rounds 3]

The aim is at most 13 times, unless the output of each round grows, as the list `cluster.history` does. Each loop runs
in a new process, and the table has the lowest time of all rounds. "hour" takes minutes, and runs only if it is named.
"""

import argparse
from pathlib import Path
from typing import NamedTuple

from benchmarks.growth import HERE, measure

PROGRAM = """\
import gc, os, time
os.environ["TQDM_DISABLE"] = "1"
from raft_lab import Cluster
from raft_lab.kube import Electors
from raft_lab.kv import KV, KVServer

def loop(count):
    {loop.setup}
    for n in range(count):
        {loop.work}
    before_end = time.process_time()
    {loop.end}
    return before_end

loop(2)  # imports modules, and fills caches
for count in ({loop.count}, 10 * {loop.count}):
    gc.collect()
    start = time.process_time()
    before_end = loop(count)
    print(time.process_time() - (before_end if {loop.times_only_the_end} else start))
"""


class Loop(NamedTuple):
    """The number of rounds in the short run, and the code before, in and after the rounds."""

    count: int
    setup: str
    work: str
    end: str = ""
    times_only_the_end: bool = False


CLUSTER = "cluster = Cluster(3); cluster.run(500)"
STORE = "store = KV(Cluster(3, server=KVServer)); watch = store.watch('w')"
PODS = "electors = Electors(Cluster(3, server=KVServer))"
THREE_PODS = f"{PODS}; electors.start('pod-0'); electors.start('pod-1'); electors.start('pod-2')"
WRITE = "write = cluster.propose(f'set x {n}')"
SESSION = "for i in 0, 1, 2: cluster.run_until(cluster.propose(f'set k{n} 1' if i else '', client=f'c{n}', seq=i))"
LOOPS = {
    "step": Loop(1000, CLUSTER, "cluster.step()"),
    "status": Loop(100, CLUSTER, f"{WRITE}; cluster.run_until(lambda: write.status == 'committed')"),
    "answered": Loop(100, CLUSTER, f"{WRITE}; cluster.run_until(lambda: write.is_answered)"),
    "committed": Loop(100, CLUSTER, f"{WRITE}; cluster.run_until(committed=write.op)"),
    "read": Loop(100, CLUSTER, "read = cluster.read(); cluster.run(40); read.data"),
    "leader": Loop(100, CLUSTER, "cluster.run(50); cluster.leader"),
    "servers": Loop(100, CLUSTER, "cluster.run(50); cluster.tables.servers"),
    "leaders": Loop(30, CLUSTER, "cluster.run(50); cluster.tables.leaders"),
    "history": Loop(500, CLUSTER, "cluster.step(); cluster.history[-1]"),
    "violations": Loop(300, CLUSTER, "cluster.step(); assert not cluster.violations"),
    "sessions": Loop(20, CLUSTER, SESSION, end="assert not cluster.violations", times_only_the_end=True),
    "keys": Loop(100, CLUSTER, "cluster.propose(f'set k{n} 1'); cluster.run(40)"),
    "follower-down": Loop(100, f"{CLUSTER}; cluster.crash('S1')", f"{WRITE}; cluster.run(40)"),
    "paused": Loop(200, f"{CLUSTER}; cluster.pause('S1')", "cluster.run(100)"),
    "puts": Loop(200, STORE, "store.put(f'k{n}', 'v')"),
    "gets": Loop(200, STORE, "store.get('k')"),
    "watch": Loop(100, STORE, "store.put('w', 'v'); len(watch)"),
    "watches": Loop(30, STORE, "other = store.watch(f'k{n}'); store.put(f'k{n}', 'v'); other.cancel()"),
    "locks": Loop(30, STORE, "with store.lock('door'): pass"),
    "pods": Loop(10, PODS, "electors.start(f'pod-{n}')", end="electors.run(20)"),
    "hour": Loop(360, THREE_PODS, "pass", end="electors.run(seconds=count)"),
}


def main() -> None:
    """Print a row for each loop."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("other", type=Path, nargs="?")
    parser.add_argument("--only", choices=LOOPS, nargs="+", default=[name for name in LOOPS if name != "hour"])
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    checkouts = {"other": options.other.resolve(), "this": HERE} if options.other else {"this": HERE}
    for name in options.only:
        row = f"{name:14}{LOOPS[name].count:5} "
        for label, checkout in checkouts.items():
            short, long = measure(checkout, PROGRAM.format(loop=LOOPS[name]), options.rounds)
            row += f"| {label} {short:6.3f} -> {long:7.3f} s {long / short:5.1f}x "
        print(row, flush=True)


if __name__ == "__main__":
    main()
