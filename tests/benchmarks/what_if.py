"""How well and how soon `fuzz` answers "Is it still safe?", here and in another checkout.

    python -m benchmarks.what_if                     # the answers to all changes of check/changes.toml
    git worktree add ../before main
    python -m benchmarks.what_if ../../before        # the processor time of an answer without harm, in both

Each question is asked in a new process, and the two checkouts take turns. The comparison has ten safe
subclasses and three safe pages.
"""

import argparse
from collections import Counter
from pathlib import Path
from statistics import median
from typing import NamedTuple

from benchmarks.turns import HERE, in_turns
from check.changes import CHANGES, RIGHT_ANSWERS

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


class Answer(NamedTuple):
    """The processor time, the length of the run, and the first line of the report."""

    seconds: float
    length: int
    line: str


def ask(name: str, *checkouts: Path) -> list[Answer]:
    """Ask about one change in each checkout."""
    outputs = (output.splitlines() for output in in_turns(checkouts, PROGRAM, name))
    return [Answer(float(seconds), int(length), line) for seconds, length, line in outputs]


def answers(part: slice) -> None:
    """Print each answer, and for each label how many are right and how long they take."""
    right: Counter[str] = Counter()
    times: dict[str, list[float]] = {}
    for name, change in list(CHANGES.items())[part]:
        [(seconds, length, answer)] = ask(name, HERE)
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
    """Print the times of both checkouts, and for subclasses and pages the median of their ratios."""
    for kind, key, every in (("subclasses", "code", 6), ("pages", "edits", 11)):
        safe = [name for name, change in CHANGES.items() if change["label"] == "safe" and key in change]
        pairs = []
        for name in safe[::every][part]:
            pairs.append(ask(name, other, HERE))
            print(*(f"{answer.seconds:5.1f} s {answer.line[:8]:8}" for answer in pairs[-1]), name, flush=True)
        ratio = median(here.seconds / there.seconds for there, here in pairs)
        print(f"{kind}: median {median(here.seconds for _, here in pairs):.1f} s here, median ratio {ratio:.2f}")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("other", type=Path, nargs="?")
    parser.add_argument("--half", type=int, choices=(1, 2), help="ask only every second question, to use two cores")
    options = parser.parse_args()
    chosen = slice(None) if options.half is None else slice(options.half - 1, None, 2)
    answers(chosen) if options.other is None else compare(options.other.resolve(), chosen)
