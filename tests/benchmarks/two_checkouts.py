"""Compare this checkout with another one: importing, running, clicking, searching, and the memory of a long run.

    git worktree add ../before COMMIT
    python -m benchmarks.two_checkouts ../../before [--rounds 5] [--only clicks]

The two take turns, each time in a new process, so that a busy machine slows both alike. The table has the lowest
processor time of all rounds, in milliseconds, and the memory that the run keeps, in MB.
"""

import argparse
import os
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).parents[2]
PROGRAM = """\
import time, tracemalloc
{setup}
start = time.process_time()
{work}
print(tracemalloc.get_traced_memory()[0] / 1e6 or (time.process_time() - start) * 1000)
"""
ALONE = "cluster = Cluster(5); cluster.partition(*[[name] for name in cluster]); tracemalloc.start()"
IMPORTS = "from raft_lab import Cluster, Server, explore, fuzz"
TASKS = {
    "import raft_lab": ("", "import raft_lab"),
    "import, and a first leader": ("", "from raft_lab import Cluster; Cluster(3).run_until(leader=True)"),
    "10 s of five servers": (IMPORTS, "Cluster(5).run(10_000)"),
    "a minute of three pods": (
        f"{IMPORTS}, Electors, KVServer; pods = Electors(Cluster(3, server=KVServer)); list(map(pods.start, 'abc'))",
        "pods.run(seconds=60)",
    ),
    "300 clicks on Step": (
        f"{IMPORTS}; lab = Cluster(5).lab(); lab.send = lambda *_: None",
        "for n in range(300): lab._handle_custom_msg({'do': 'step', 'count': 1, 'n': n}, [])",
    ),
    "explore": (IMPORTS, "explore(Cluster(3), term=2, log=1)"),
    "fuzz, 20 runs": (IMPORTS, "fuzz(Server, 20, progress=False)"),
    "MB after 10 s of elections": (f"{IMPORTS}; {ALONE}", "cluster.run(10_000)"),
    "MB after 100 s of elections": (f"{IMPORTS}; {ALONE}", "cluster.run(100_000)"),
}


def measure(checkout: Path, setup: str, work: str) -> float:
    """Run one task with the package in this checkout."""
    command = [sys.executable, "-c", PROGRAM.format(setup=setup, work=work)]
    environment = os.environ | {"PYTHONPATH": str(checkout)}
    return float(subprocess.check_output(command, cwd=checkout, env=environment))


def main() -> None:
    """Print the table."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("other", type=Path)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--only", default="", metavar="WORD", help="measure only the tasks whose names have this word")
    options = parser.parse_args()
    print(f"{'':30}{'other':>10}{'this':>10}")
    for name, task in TASKS.items():
        if options.only not in name:
            continue
        rounds = 1 if name.startswith("MB") else options.rounds
        results = [(measure(options.other.resolve(), *task), measure(HERE, *task)) for _ in range(rounds)]
        other, this = map(min, zip(*results, strict=True))
        print(f"{name:30}{other:10.1f}{this:10.1f}", flush=True)


if __name__ == "__main__":
    main()
