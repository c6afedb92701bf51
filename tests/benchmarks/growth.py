"""How processor time and memory grow with ten times the steps, terms, writes or orders. The aim is at most 14 times.

    python -m benchmarks.growth [OTHER_CHECKOUT] [--only orders] [--scale 3] [--rounds 3] [--no-memory]

Each run is made, saved and loaded in a new process. Time is the lowest of all rounds. Memory is the peak of what each
phase allocates. It is measured in a further process, because tracing it takes several times as long.
"""

import argparse
import os
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).parents[2]
PHASES = ("run", "save", "load")
PROGRAM = """\
import gc, tempfile, time, tracemalloc
from raft_lab import Cluster, Shop

def run(count):
    {setup}
    for n in range(count):
        {work}
    return cluster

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
    run(3).save(file)  # imports modules, and fills caches
    Cluster.load(file)
    measured(measured(run, {count}).save, file)
    assert not measured(Cluster.load, file).differs
"""
ELECT = "cluster.run_until(leader=True)"
RUNS = {  # the size of the small run, how it begins, and what it repeats
    "steps": (1000, "cluster = Cluster(5)", "cluster.step()"),
    "terms": (
        150,
        "cluster = Cluster(3); cluster.crash('S2'); cluster.crash('S3')",
        "cluster.timeout('S1'); cluster.deliver_all()",
    ),
    "writes": (100, f"cluster = Cluster(5); {ELECT}", "cluster.propose(f'set k{n} {n}'); cluster.run(50)"),
    "orders": (100, f"cluster = Cluster(5, server=Shop); {ELECT}", "cluster.order(f'C{n}', seat=n); cluster.run(50)"),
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
    size, setup, work = RUNS[name]
    counts = (size * options.scale, 10 * size * options.scale)
    programs = [PROGRAM.format(setup=setup, work=work, count=count, traces_memory=unit == "MB") for count in counts]
    rounds = 1 if unit == "MB" else options.rounds
    checkouts = {"other": options.other.resolve(), "this": HERE} if options.other else {"this": HERE}
    for label, checkout in checkouts.items():
        small, large = (measure(checkout, program, rounds) for program in programs)
        row = f"{counts[0]:5} -> {counts[1]:5} {name:7}{label:6}{unit:3}"
        for phase, one, ten in zip(PHASES, small, large, strict=True):
            row += f"| {phase} {one:6.3f} -> {ten:7.3f} {ten / one:5.1f}x "
        print(row, flush=True)


def main() -> None:
    """Print the table."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("other", type=Path, nargs="?")
    parser.add_argument("--only", choices=RUNS, nargs="+", default=list(RUNS))
    parser.add_argument("--scale", type=int, default=1, help="make all runs this many times as long")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--no-memory", action="store_true")
    options = parser.parse_args()
    for name in options.only:
        print_rows(name, "s", options)
        if not options.no_memory:
            print_rows(name, "MB", options)


if __name__ == "__main__":
    main()
