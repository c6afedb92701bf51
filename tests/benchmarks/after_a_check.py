"""What a check costs: how long a ✓ takes, and how quickly the user's other code runs afterwards.

    git worktree add ../before 6ffd0607
    python -m benchmarks.after_a_check ../../before [--rounds 3] [--python PATH]

The two checkouts take turns, each time in a new process. The table has the lowest processor time of all rounds. The
other code is a recursive function, because its many calls suffer most. `--python` needs only `lazy_loader`.
"""

import argparse
import json
import os
import subprocess
import sys
from pathlib import Path

from course import answer_cells

HERE = Path(__file__).parents[2]
PROGRAM = """\
import json, sys, threading, time

def fibonacci(number):
    return number if number < 2 else fibonacci(number - 1) + fibonacci(number - 2)

def seconds_of(call):
    start = time.thread_time()
    call()
    return time.thread_time() - start

def other_code():
    return min(seconds_of(lambda: fibonacci(28)) for _ in range(5))

def check_all():
    for cell in json.load(sys.stdin):
        definition, _, check = cell.rpartition("\\n")
        names = {"__name__": "__main__"}
        exec(compile(definition, "<cell>", "exec"), names)
        assert eval(check, names).passed

def keep_stepping():
    from raft_lab import Cluster, Server
    cluster = Cluster(3, server=type("Mine", (Server,), {}))
    while not is_done.wait(0.05):
        cluster.step()

times = {"before": other_code(), "checks": seconds_of(check_all), "after": other_code()}
is_done = threading.Event()
threading.Thread(target=keep_stepping).start()
times["beside"] = other_code()
is_done.set()
print(json.dumps(times))
"""


def measure(checkout: Path, python: str, cells: list[str]) -> dict[str, float]:
    """Check these cells with the package in a checkout. Return the seconds of each part of `PROGRAM`."""
    environment = os.environ | {"PYTHONPATH": str(checkout)}
    printed = subprocess.check_output(
        [python, "-c", PROGRAM], cwd=checkout, env=environment, input=json.dumps(cells), text=True
    )
    return json.loads(printed)


def main() -> None:
    """Print the table."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("other", type=Path)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--python", default=sys.executable)
    options = parser.parse_args()
    tasks = [task for task in answer_cells.SHORT_TASKS.values() if task.defines != "my_run"]
    cells = [answer_cells.solved(task).strip() for task in tasks]
    checkouts = {"other": options.other.resolve(), "this": HERE}
    rounds = [
        {name: measure(path, options.python, cells) for name, path in checkouts.items()} for _ in range(options.rounds)
    ]
    print(f"{'':8}{f'{len(cells)} checks':>12}{'other code after them':>24}{'beside a thread that steps':>29}")
    for name in checkouts:
        best = {part: min(times[name][part] for times in rounds) for part in rounds[0][name]}
        after, beside = (best[part] / best["before"] for part in ("after", "beside"))
        print(f"{name:8}{best['checks']:10.1f} s{after:18.2f} times{beside:23.2f} times")


if __name__ == "__main__":
    main()
