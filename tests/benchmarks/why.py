"""How often `verdict.why()` marks a guilty line, and how long it takes: python -m benchmarks.why.

It checks the wrong answers in `new_mistakes.toml`. For a missing line, only the mark of its whole method counts.
"""

import argparse
import ast
import statistics
import textwrap
import time
import tomllib
from pathlib import Path
from typing import NamedTuple

from course import answer_cells
from course.pages import page_of
from raft_lab import RaftLabError
from raft_lab.course import YOUR_RAFT
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.sim.why.in_a_run import why_different

BANK = tomllib.loads(Path(__file__).with_name("new_mistakes.toml").read_text(encoding="utf-8"))
PRESSES = 2


class Mistake(NamedTuple):
    """A wrong answer to a task, and the numbers of the lines that a mark should include."""

    task: str
    cell: str
    guilty: frozenset[int]

    def verdict(self) -> Verdict:
        if self.task == "capstone":
            return YOUR_RAFT.check(page_of(self.cell))
        return GRADED[self.task].exercise.check(answer_cells.answer(GRADED[self.task], self.cell))


def mistake_named(name: str) -> Mistake:
    """Return a mistake of the bank, as a whole cell."""
    entry = BANK["mistakes"][name]
    if entry["task"] != "capstone":
        return mistake_in(entry["task"], entry["methods"])
    cell = BANK["page"]
    for old, new in entry["edits"]:
        assert cell.count(old) == 1, old
        cell = cell.replace(old, new)
    return _labelled("capstone", cell)


def mistake_in(task: str, methods: str) -> Mistake:
    """Return the mistake whose cell has the imports and the class of a task's draft, with these methods."""
    head = [line for line in answer_cells.source(GRADED[task]).splitlines() if line.startswith(("from ", "class "))]
    return _labelled(task, "\n".join([*head, textwrap.indent(methods, "    ")]))


def _labelled(task: str, cell: str) -> Mistake:
    lines = list(enumerate(cell.splitlines(), start=1))
    wrong = [number for number, line in lines if line.endswith("# wrong")]
    gaps = [number for number, line in lines if line.strip() == "# missing"]
    return Mistake(task, cell, frozenset([*wrong, *(method_before(gap, cell) for gap in gaps)]))


def method_before(number: int, cell: str) -> int:
    """Return the line with the last `def` up to a line."""
    methods = (node.lineno for node in ast.walk(ast.parse(cell)) if isinstance(node, ast.FunctionDef))
    return max(first for first in methods if first <= number)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--sentences", action="store_true", help="also print each first answer")
    shows_sentences = parser.parse_args().sentences
    at_once, soon, first_sizes, sizes, seconds = 0, 0, [], [], []
    for name in BANK["mistakes"]:
        mistake = mistake_named(name)
        verdict = mistake.verdict()
        try:
            answer = verdict.why()
        except RaftLabError as error:
            print(f"{name}: {error}")
            continue
        if answer.step.id > 0:  # a handler that fails has no step
            began = time.process_time()
            why_different(answer.step)
            seconds.append(time.process_time() - began)
        marks = answer.marks[: 1 + PRESSES]
        hits = [not mistake.guilty.isdisjoint(mark) for mark in marks]
        at_once, soon = at_once + any(hits[:1]), soon + any(hits)
        first_sizes += map(len, marks[:1])
        sizes += map(len, marks)
        if shows_sentences or not any(hits[:1]):
            print(f"{name}: guilty {sorted(mistake.guilty)}, marked {marks}\n  {answer}")
    print(f"Of {len(BANK['mistakes'])} mistakes, {at_once} are marked at once, and {soon} within {PRESSES} presses.")
    print(f"Lines in a mark: {statistics.mean(first_sizes):.2f} in the first, {statistics.mean(sizes):.2f} in all.")
    print(f"Processor seconds of a search: median {statistics.median(seconds):.3f}, most {max(seconds):.3f}.")


if __name__ == "__main__":
    main()
