"""A quiz for a whole class: the time to make and to grade it, and how much cheating earns.

    python -m benchmarks.quiz 300

Times are of the processor. The secret is fixed, so all other figures are the same on every machine.
"""

import contextlib
import csv
import io
import re
import resource
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Sequence
from itertools import permutations
from pathlib import Path
from statistics import mean

from game.cheating import is_solved_by, is_solved_by_the_clock, with_other_names
from grading.quizzes import SECRET, filled_in
from raft_lab.cli import main
from raft_lab.game.personal.making import Solved
from raft_lab.tools.grading.classroom.class_list import ClassList
from raft_lab.tools.grading.quiz.handing_out import Sheet, assign_quiz


def make(folder: Path, students: int) -> list[Sheet]:
    rows = [f"Student {spelled(number)},s{number}@uni.edu" for number in range(students)]
    (folder / "class.csv").write_text("\n".join(["Name,Email", *rows]), encoding="utf-8")
    (folder / "secret.txt").write_text(SECRET, encoding="utf-8")
    began = time.process_time()
    sheets = assign_quiz(ClassList(folder / "class.csv"), folder)
    memory = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss // 1024
    print(f"made in {time.process_time() - began:.0f} s, with {memory} MiB", flush=True)
    began = time.process_time()
    assign_quiz(ClassList(folder / "class.csv"), folder)
    print(f"the same command again: {time.process_time() - began:.0f} s", flush=True)
    return sheets


def spelled(number: int) -> str:
    return "".join("abcdefghij"[int(digit)] for digit in f"{number:04}").title()


def grade(folder: Path, sheets: list[Sheet]) -> None:
    """Every third student hands in the own sheet with the moves of a neighbour."""
    (folder / "in").mkdir()
    for number, sheet in enumerate(sheets):
        source = sheet if number % 3 else sheets[number - 1]
        filled_in(sheet.file, folder / "in", [solved.solution for solved in source.puzzles])
    options = ["--quiz", folder, "--roster", folder / "class.csv", "--out", folder / "grades.csv"]
    began = time.process_time()
    with contextlib.redirect_stdout(io.StringIO()), contextlib.redirect_stderr(io.StringIO()):
        assert main(list(map(str, ["grade", folder / "in", *options, "--reports", folder / "reports"]))) == 0
    print(f"graded in {time.process_time() - began:.0f} s, reports included", flush=True)
    with (folder / "grades.csv").open(encoding="utf-8-sig") as file:
        totals = [row["total"] for row in csv.DictReader(file)]
    assert all(total == "100.0%" for number, total in enumerate(totals) if number % 3)


def trick_of(solved: Solved) -> tuple[str, str]:
    """Return the kind and the solution, with servers and customers numbered in the order in which they appear."""
    numbers: dict[str, int] = {}
    line = re.sub(r"S\d|Ben|Cleo|Dan", lambda name: f"#{numbers.setdefault(name[0], len(numbers))}", solved.solution)
    return solved.puzzle.kind.name, line


def cheat_sheets(column: Sequence[Solved]) -> dict[str, float]:
    """Return the share of students whom each kind of cheat sheet serves. It is made from the others' solutions."""
    served: Counter[str] = Counter()
    for own in column:
        lines = Counter(other.solution for other in column if other is not own)
        tricks = Counter(with_other_names(line)[0] for line in lines.elements())
        to_try = {
            "five lines": [line for line, _ in lines.most_common(5)],
            "all lines": list(lines),
            "one trick": with_other_names(tricks.most_common(1)[0][0]),
            "five tricks": [line for trick, _ in tricks.most_common(5) for line in with_other_names(trick)],
        }
        for name, candidates in to_try.items():
            served[name] += any(is_solved_by(own.puzzle, line) for line in candidates)
    return {name: count / len(column) for name, count in served.items()}


def cheat(sheets: list[Sheet]) -> None:
    for place, column in enumerate(zip(*(sheet.puzzles for sheet in sheets), strict=True), start=1):
        lines = Counter(solved.solution for solved in column)
        served = {line: sum(is_solved_by(solved.puzzle, line) for solved in column) for line in lines}
        print(
            f"puzzle {place}: {dict(Counter(solved.puzzle.kind.name for solved in column))},",
            f"{len({solved.puzzle for solved in column})} different, {len(set(map(trick_of, column)))} tricks,",
            f"the best single line solves {max(served.values()) / len(column):.1%}",
            flush=True,
        )
        print("  a cheat sheet solves:", *(f"{name} {share:.1%};" for name, share in cheat_sheets(column).items()))
    earned = [
        sum(is_solved_by(own.puzzle, copied.solution) for own, copied in zip(one.puzzles, other.puzzles, strict=True))
        for one, other in permutations(sheets, 2)
    ]
    print(f"another student's moves earn {mean(earned) / 3:.2%}")
    print(f"pairs of students by the number of puzzles that copying solves: {sorted(Counter(earned).items())}")

    everything = [solved for sheet in sheets for solved in sheet.puzzles]
    odds = [solved.odds for solved in everything]
    print(f"odds of guessing: 1 in {float(1 / max(odds)):.0f} to {float(1 / min(odds)):.0f}", flush=True)
    for joins in (False, True):
        wins = sum(is_solved_by_the_clock(solved.puzzle, joins, seed) for seed, solved in enumerate(everything))
        print(f"the clock{' after join' if joins else ''} solves {wins} of {len(everything)}", flush=True)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as name:
        made = make(Path(name), int(sys.argv[1]))
        grade(Path(name), made)
        cheat(made)
