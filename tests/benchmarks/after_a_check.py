"""What a check costs: how long a ✓ takes, and how quickly the user's other code runs afterwards.

    git worktree add ../before main
    python -m benchmarks.after_a_check ../../before [--rounds 5] [--python PATH]

The machine's speed varies, so the two checkouts run at the same time, each in a new process. Each check counts with its
lowest processor time. The other code is a recursive function, because its many calls suffer most. It takes turns with a
twin that no version watches, and the table has the median of their ratio. `--python` needs our dependencies.
"""

import argparse
import json
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from statistics import median
from typing import NamedTuple

from course import answer_cells

HERE = Path(__file__).parents[2]
PROGRAM = """\
import json, sys, threading, time

FIBONACCI = "def fibonacci(number): return number if number < 2 else fibonacci(number - 1) + fibonacci(number - 2)"

def defined_in(file, source):
    names = {"__name__": "__main__"}
    exec(compile(source, file, "exec"), names)
    return names

def seconds_of(call, *arguments):
    start = time.thread_time()
    call(*arguments)
    return time.thread_time() - start

def slowdown():
    twins = [defined_in(file, FIBONACCI)["fibonacci"] for file in ("<cell>", "<string>")]
    users, unwatched = map(min, zip(*([seconds_of(twin, 27) for twin in twins] for _ in range(15))))
    return users / unwatched

def check(cell):
    definition, _, call = cell.rpartition("\\n")
    assert eval(call, defined_in("<cell>", definition)).passed

def keep_stepping():
    mine = defined_in("<cell>", "from raft_lab import Server\\nclass Mine(Server): pass")["Mine"]
    cluster = sys.modules["raft_lab"].Cluster(3, server=mine)
    while not is_done.wait(0.05):
        cluster.step()

checks = [seconds_of(check, cell) for cell in json.load(sys.stdin)]
after = slowdown()
is_done = threading.Event()
threading.Thread(target=keep_stepping).start()
beside = slowdown()
is_done.set()
print(json.dumps([checks, after, beside]))
"""


class Round(NamedTuple):
    checks: list[float]  # the seconds of each
    after: float  # how many times as long the other code takes after them
    beside: float  # the same, while another thread takes 20 steps a second


def measure(checkout: Path, python: str, cells: list[str]) -> Round:
    """Check these cells with the package in a checkout."""
    environment = os.environ | {"PYTHONPATH": str(checkout)}
    command = [python, "-c", PROGRAM]
    printed = subprocess.check_output(command, cwd=checkout, env=environment, input=json.dumps(cells), text=True)
    return Round(*json.loads(printed))


def main() -> None:
    """Print the table."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("other", type=Path)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--python", default=sys.executable)
    options = parser.parse_args()
    tasks = [task for task in answer_cells.SHORT_TASKS.values() if task.defines != "my_run"]
    cells = [answer_cells.solved(task).strip() for task in tasks]
    rounds: dict[Path, list[Round]] = {options.other.resolve(): [], HERE: []}
    for _ in range(options.rounds):
        with ThreadPoolExecutor() as pool:
            measured = pool.map(lambda checkout: measure(checkout, options.python, cells), rounds)
        for results, result in zip(rounds.values(), measured, strict=True):
            results.append(result)
    print(f"{'':8}{f'{len(cells)} checks':>12}{'other code after them':>24}{'beside a thread that steps':>29}")
    for name, results in zip(("other", "this"), rounds.values(), strict=True):
        checks, after, beside = zip(*results, strict=True)
        seconds = sum(map(min, zip(*checks, strict=True)))
        print(f"{name:8}{seconds:10.1f} s{median(after):18.2f} times{median(beside):23.2f} times")


if __name__ == "__main__":
    main()
