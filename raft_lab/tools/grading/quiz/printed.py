"""A sheet of practice questions to print, and its key. Each is a web page that needs no other file."""

from pathlib import Path
from typing import NamedTuple

from raft_lab import __version__
from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import refuse_unwritable, write_whole
from raft_lab.course.problems.dice import Dice
from raft_lab.course.problems.kinds import KINDS, make_problem
from raft_lab.course.problems.problem import Problem
from raft_lab.course.problems.still import slide_svg
from raft_lab.tools.grading.privacy import make_private
from raft_lab.tools.grading.quiz.owners import SHEETS
from raft_lab.tools.grading.reporting.templating import rendered

_LABEL_LETTERS = "BCDFGHJKLMNPQRSTVWXZ"  # without vowels, they spell no words


class Printed(NamedTuple):
    """The files of a sheet and its key."""

    sheet: Path
    key: Path


def sheet_problems(count: int, seed: int) -> list[Problem]:
    """Return different questions, with the kinds in turn. A longer sheet begins with those of a shorter one."""
    dice, kinds = Dice("sheet", seed), list(KINDS)
    problems: list[Problem] = []
    while len(problems) < count:
        problem = make_problem(kinds[len(problems) % len(kinds)], dice.between(0, 2**63))
        is_new = all(problem.shown != earlier.shown for earlier in problems)
        same_letter = sum(problem.answer == earlier.answer for earlier in problems)
        if is_new and same_letter <= max(1, len(problems) // 3):  # by chance, one letter could pass a short exam
            problems.append(problem)
    return problems


def write_sheet(out: Path, count: int, seed: int) -> Printed:
    """Write a sheet and its key. A label pairs them: with the seed, students could make the key themselves.

    Raises:
        RaftLabError: a file cannot be written, or it exists with other content.
    """
    label = label_for(count, seed)
    files = Printed(out / SHEETS / f"sheet-{label}.html", out / f"key-{label}.html")
    shared = {"problems": sheet_problems(count, seed), "label": label, "svg": slide_svg}
    pages = {
        files.sheet: rendered("printed.html", **shared, is_key=False),
        files.key: rendered("printed.html", **shared, is_key=True, seed=seed, version=__version__),
    }
    write_pages(pages)
    make_private(out)
    return files


def label_for(*key: object) -> str:
    """Return four letters that depend only on `key`."""
    dice = Dice("label", *key)
    return "".join(dice.choice(_LABEL_LETTERS) for _ in range(4))


def write_pages(pages: dict[Path, str], *, is_private: bool = False) -> None:
    """Write each page into its file. If a file exists with other content, write none of them."""
    for file, page in pages.items():
        refuse_unwritable(file)
        if file.exists() and file.read_bytes() != page.encode():
            raise RaftLabError(f"{file} already exists with other content: choose another folder")
    for file, page in pages.items():
        file.parent.mkdir(parents=True, exist_ok=True)
        write_whole(file, page, is_private=is_private)
