"""How processor time, memory and files grow if a run is ten times as large. The aim is at most 15 times.

    python -m benchmarks.growth [OTHER_CHECKOUT] [--only orders] [--scale 3] [--seed 7] [--rounds 3] [--no-memory]

Each run is made, asked for its answers, saved and loaded in a new process. Time is the lowest of all rounds. Memory is
the peak of what each phase allocates. It is measured in a further process, because tracing takes several times as long.
"""

import argparse
import os
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

HERE = Path(__file__).parents[2]
PHASES = ("run", "ask", "save", "load", "file MB")
PROGRAM = """\
import gc, os, tempfile, time, tracemalloc
from raft_lab import KV, Cluster, Electors, Server, Shop

seed = {seed}

class Diary(Server):
    first_data = dict(notes=[])

    def apply(self, data, op):
        data["notes"].append(op)
        return data, len(data["notes"])

class Table(Server):
    def apply(self, data, op):
        data[op] = 1
        return data, "OK"

class Lists(Server):
    def apply(self, data, op):
        data.setdefault(op, []).append(1)
        return data, "OK"

class Records(Server):
    first_data = dict(orders=[])

    def apply(self, data, op):
        data["orders"].append(dict(name=op, seats=2))
        return data, "OK"

class Members(Server):
    first_data = dict(members=set())

    def apply(self, data, op):
        data["members"].add(op)
        return data, "OK"

PROGRAMS = (Diary, Table, Lists, Records, Members)

def run(count):
    asked = []
    {setup}
    for n in range(count):
        {work}
    {end}
    return cluster, asked

def ask(asked):
    assert all({answer} for one in asked)

def measured(phase, argument):
    gc.collect()
    if {traces_memory}:
        tracemalloc.start()
    start = time.process_time()
    result = phase(argument)
    print(tracemalloc.get_traced_memory()[1] / 1e6 or time.process_time() - start)
    tracemalloc.stop()
    return result

with tempfile.TemporaryDirectory() as folder:
    file = folder + "/run.json"
    cluster, asked = run(3)  # imports modules, and fills caches
    ask(asked)
    cluster.save(file)
    Cluster.load(file, *PROGRAMS)
    cluster, asked = measured(run, {count})
    measured(ask, asked)
    measured(cluster.save, file)
    assert not measured(lambda file: Cluster.load(file, *PROGRAMS), file).differs
    print(os.path.getsize(file) / 1e6)
"""
ELECT = "cluster.run_until(leader=True)"
STORE = "store = KV(3, seed=seed); cluster = store.cluster"


class Run(NamedTuple):
    """The size of a small run, how it begins, what it repeats, how it ends, and what `one` of `asked` must say."""

    size: int
    setup: str
    work: str
    end: str = "pass"
    answer: str = ""


def own_program(server: str) -> Run:
    """Return a run in which each command adds to the data of a user's own `apply`."""
    setup = f"cluster = Cluster(3, seed=seed, server={server}); {ELECT}"
    return Run(150, setup, "cluster.propose(f'note {n}'); cluster.run(25)")


RUNS = {
    "steps": Run(1000, "cluster = Cluster(5, seed=seed)", "cluster.step()"),
    "terms": Run(
        150,
        "cluster = Cluster(3, seed=seed); cluster.crash('S2'); cluster.crash('S3')",
        "cluster.timeout('S1'); cluster.deliver_all()",
    ),
    "writes": Run(
        100, f"cluster = Cluster(5, seed=seed); {ELECT}", "cluster.propose(f'set k{n} {n}'); cluster.run(50)"
    ),
    "orders": Run(
        100, f"cluster = Cluster(5, seed=seed, server=Shop); {ELECT}", "cluster.order(f'C{n}', seat=n); cluster.run(50)"
    ),
    "burst": Run(
        100,
        f"cluster = Cluster(3, seed=seed); {ELECT}",
        "asked.append(cluster.propose(f'set k{n} {n}'))",
        end="cluster.run_until(asked[-1], max_steps=100 * count); cluster.run(300)",
        answer="one.is_answered",
    ),
    "list": Run(
        100, f"cluster = Cluster(3, seed=seed, server=Diary); {ELECT}", "cluster.propose(f'note {n}'); cluster.run(50)"
    ),
    "dict": own_program("Table"),
    "lists": own_program("Lists"),
    "records": own_program("Records"),
    "set": own_program("Members"),
    "servers": Run(3, "cluster = Cluster(min(count, 25), seed=seed)", "pass", end="cluster.run(2000)"),  # 3 and 25
    "store": Run(40, STORE, "store.put(f'k{n}', 'v'); store.get(f'k{n // 2}')"),
    "pods": Run(25, "pods = Electors(3, seed=seed); cluster = pods.cluster", "pods.run(seconds=1)"),
    "watches": Run(
        40,
        f"{STORE}; asked += [store.watch(f'k{{n}}') for n in range(count)]",
        "store.put(f'k{n}', 'v')",
        end="store.wait(seconds=0.2)",
        answer="len(one) == 1",
    ),
}


def measure(checkout: Path, program: str, rounds: int) -> list[float]:
    """Return the lowest figure of each phase, with the package in this checkout."""
    environment = os.environ | {"PYTHONPATH": str(checkout)}
    results = []
    for _ in range(rounds):
        printed = subprocess.check_output([sys.executable, "-c", program], cwd=checkout, env=environment)
        results.append([float(word) for word in printed.split()])
    return [min(figures) for figures in zip(*results, strict=True)]


def print_rows(name: str, unit: str, options: argparse.Namespace) -> None:
    """Print how the seconds or the MB of one kind of run grow, with a row for each checkout."""
    run = RUNS[name]
    counts = (run.size * options.scale, 10 * run.size * options.scale)
    parts = run._asdict() | {"answer": run.answer or "True", "seed": options.seed, "traces_memory": unit == "MB"}
    programs = [PROGRAM.format(count=count, **parts) for count in counts]
    rounds = 1 if unit == "MB" else options.rounds
    checkouts = {"other": options.other.resolve(), "this": HERE} if options.other else {"this": HERE}
    for label, checkout in checkouts.items():
        small, large = (measure(checkout, program, rounds) for program in programs)
        row = f"{counts[0]:5} -> {counts[1]:5} {name:8}{label:6}{unit:3}"
        for phase, one, ten in zip(PHASES, small, large, strict=True):
            if phase != "ask" or run.answer:
                row += f"| {phase} {one:6.3f} -> {ten:7.3f} {ten / one:5.1f}x "
        print(row, flush=True)


def main() -> None:
    """Print the table."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("other", type=Path, nargs="?")
    parser.add_argument("--only", choices=RUNS, nargs="+", default=list(RUNS))
    parser.add_argument("--scale", type=int, default=1, help="make all runs this many times as long")
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--no-memory", action="store_true")
    options = parser.parse_args()
    for name in options.only:
        print_rows(name, "s", options)
        if not options.no_memory:
            print_rows(name, "MB", options)


if __name__ == "__main__":
    main()
