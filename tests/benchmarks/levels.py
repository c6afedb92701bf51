"""Time levels 1 to 6 for the Raft in Go, with one worker and with all cores.

    python -m benchmarks.levels [OTHER_CHECKOUT] [--seeds 50] [--rounds 1]

Each measurement is a new process, and the table has the best of all rounds, in seconds. The checkouts take turns, and
test the same program. Processor time includes all workers and all processes of the program, and is not measured on
Windows. With one worker, the lab's own share is known, too. A checkout that has no workers is measured once.
"""

import argparse
import json
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import NamedTuple

from programs.mistakes import built

HERE = Path(__file__).parents[2]
# The Raft in Go may support later levels, which would spoil the comparison. So `supported` stops at level 6.
PROGRAM = """\
import json, os, sys
from raft_lab.cli.dispatch import main
from raft_lab.tools.programs import levels
levels.supported = lambda server: levels.LEVELS[:6]
code = main(sys.argv[1:])
print(json.dumps(os.times()[:4]))
sys.exit(code)
"""


class Seconds(NamedTuple):
    """How long the levels took: on the clock, on all processors, and in the lab's first process."""

    wall: float
    processor: float
    lab: float


def measure(checkout: Path, program: str, seeds: int, one_worker: bool) -> Seconds:
    """Let the program pass the levels of this checkout."""
    command = [sys.executable, "-c", PROGRAM, "fuzz", "--server", program, "--seeds", str(seeds)]
    if one_worker:
        command += ["--workers", "1"]
    environment = os.environ | {"PYTHONPATH": str(checkout)}
    begun = time.perf_counter()
    done = subprocess.run(command, cwd=checkout, env=environment, stdout=subprocess.PIPE, check=False)
    wall = time.perf_counter() - begun
    output = done.stdout.decode(errors="replace")
    if done.returncode:
        sys.exit(f"The program did not pass the levels of {checkout}:\n{output}")
    user, system, *of_children = json.loads(output.splitlines()[-1])
    return Seconds(wall, user + system + sum(of_children), user + system)


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("other", nargs="?", type=Path, help="another checkout to compare with")
    parser.add_argument("--seeds", type=int, default=50, help="random runs per level")
    parser.add_argument("--rounds", type=int, default=1)
    options = parser.parse_args()
    checkouts = {"this": HERE} | ({"other": options.other.resolve()} if options.other else {})
    times = {(name, True): [] for name in checkouts}
    for name, checkout in checkouts.items():
        if any(checkout.glob("raft_lab/**/programs/workers.py")):
            times[name, False] = []
    with tempfile.TemporaryDirectory() as folder:
        (program,) = built("go", folder)
        for _ in range(options.rounds):
            for (name, one_worker), rounds in times.items():
                rounds.append(measure(checkouts[name], program, options.seeds, one_worker))
    print(f"{'checkout':10}{'workers':>8}{'wall':>8}{'processor':>11}{'lab alone':>11}")
    for (name, one_worker), rounds in times.items():
        best = Seconds(*map(min, zip(*rounds, strict=True)))
        workers, lab = ("1", f"{best.lab:.1f}") if one_worker else ("all", "")
        print(f"{name:10}{workers:>8}{best.wall:8.1f}{best.processor:11.1f}{lab:>11}")


if __name__ == "__main__":
    main()
