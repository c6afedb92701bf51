"""How well and how soon `fuzz` answers "Is it still safe?", here and in another checkout.

    python -m benchmarks.what_if                     # the answers to all changes of check/changes.toml
    git worktree add ../before 1a327280
    python -m benchmarks.what_if ../../before        # the processor time of an answer without harm, in both

Each question is asked in a new process, and the two checkouts take turns. The comparison has every tenth safe change.
"""

import argparse
import os
import subprocess
import sys
from collections import Counter
from pathlib import Path
from statistics import median

from check.changes import CHANGES, RIGHT_ANSWERS

HERE = Path(__file__).parents[2]
PROGRAM = """\
import sys, time
from check.changes import changed
from raft_lab import fuzz
server = changed(sys.argv[1])
start = time.process_time()
report = fuzz(server, progress=False)
print(time.process_time() - start)
print(len(report.counterexample.actions) if report.counterexample else 0)
print(str(report).splitlines()[0])
"""


def ask(checkout: Path, name: str) -> tuple[float, int, str]:
    """Return the processor time, the length of the run, and the answer."""
    command = [sys.executable, "-c", PROGRAM, name]
    environment = os.environ | {"PYTHONPATH": os.pathsep.join([str(checkout), str(HERE / "tests")]), "PYTHONUTF8": "1"}
    done = subprocess.run(command, cwd=checkout, env=environment, capture_output=True, encoding="utf-8", check=False)
    if done.returncode:
        return float("inf"), 0, "crashed"
    seconds, length, answer = done.stdout.splitlines()
    return float(seconds), int(length), answer


def answers(part: slice) -> None:
    """Print each answer, and for each label how many are right and how long they take."""
    right: Counter[str] = Counter()
    times: dict[str, list[float]] = {}
    for name, change in list(CHANGES.items())[part]:
        seconds, length, answer = ask(HERE, name)
        is_right = answer.startswith(RIGHT_ANSWERS[change["label"]])
        right[change["label"]] += is_right
        times.setdefault(change["label"], []).append(seconds)
        print(
            f"{'' if is_right else 'WRONG':6}{change['label']:7}{seconds:5.1f} s {length:3} {name}: {answer}",
            flush=True,
        )
    for label, seconds in times.items():
        typical, most = median(seconds), max(seconds)
        print(f"{label}: {right[label]} of {len(seconds)} right; median {typical:.1f} s, most {most:.1f} s")


def compare(other: Path, part: slice) -> None:
    """Print the times of both checkouts, and their medians."""
    safe = [name for name, change in CHANGES.items() if change["label"] == "safe"]
    pairs = []
    for name in safe[::10][part]:
        pairs.append((ask(other, name), ask(HERE, name)))
        print(*(f"{seconds:5.1f} s {answer[:8]:8}" for seconds, _, answer in pairs[-1]), name, flush=True)
    for title, results in zip(("other", "this"), zip(*pairs, strict=True), strict=True):
        print(f"{title}: median {median(result[0] for result in results):.1f} s")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("other", type=Path, nargs="?")
    parser.add_argument("--half", type=int, choices=(1, 2), help="ask only every second question, to use two cores")
    options = parser.parse_args()
    chosen = slice(None) if options.half is None else slice(options.half - 1, None, 2)
    answers(chosen) if options.other is None else compare(options.other.resolve(), chosen)
