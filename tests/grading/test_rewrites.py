"""An answer gets the same verdict in the notebook and from the grader, however it is written.

Each way of writing is tried with one short answer. With every answer: `RAFT_LAB_REWRITES=300 pytest
tests/grading/test_rewrites.py --every-case -n 2`, which takes half a day.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterator
from dataclasses import replace
from random import Random
from typing import Any
from unittest.mock import patch

import pytest

from course.frames import framed
from course.kernel import Kernel
from course.right import RIGHT
from course.wrong import WRONG
from course.wrong_second import WRONG_TOO
from grading.rewrites import WAYS, Written, written
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.record import Record
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.tools.grading.marks.marking import grade_answer
from raft_lab.tools.grading.register import OURS
from raft_lab.tools.grading.results import BEFORE_A_REMARK, Doubt, Mark
from raft_lab.tools.grading.submissions.forms import Cell
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission

pytestmark = [pytest.mark.slow, pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")]

COUNT = int(os.environ.get("RAFT_LAB_REWRITES", "1"))  # how many answers are written in each way
SHORT = ("figure-8", "has-quorum", "may-write")
"""Exercises whose checks take little time. If there is only one answer for each way, it belongs to one of them."""


def collection() -> Iterator[tuple[str, str, bool]]:
    """Yield an exercise, an answer to it, and whether that is right."""
    for name, task in OURS.default_tasks.items():
        yield name, task.solution, True
        for right in RIGHT.get(name, {}).values():
            yield name, right, True
        for wrong in (*WRONG.get(name, {}).values(), *WRONG_TOO.get(name, {}).values()):
            yield name, wrong, False


def in_the_notebook(homework: Written) -> tuple[Verdict, list[Record]]:
    """Run the cells. Return the verdict in the answer's cell, or else the last one, and the records."""
    exercise = homework.task.exercise
    check = exercise.check
    verdicts: dict[int, Verdict] = {}  # by the cell in which they were given

    def noted(answer: Any, **options: Any) -> Verdict:
        verdicts[number] = check(answer, **options)
        return verdicts[number]

    with Kernel() as kernel, patch.object(exercise, "check", noted):
        for number in homework.order:
            kernel.run(homework.cells[number])
        if not verdicts:
            noted(kernel.shell.user_ns[homework.task.defines])
    return verdicts.get(homework.own, [*verdicts.values()][-1]), kernel.records


def by_the_grader(homework: Written) -> Mark:
    """Grade the notebook."""
    names = {homework.own: (homework.task.cell,)}
    cells = tuple(Cell(names.get(number, ()), source) for number, source in enumerate(homework.cells))
    notebook = Notebook(f"{homework.task.lesson}.ipynb", cells)
    return grade_answer(Submission("alice", (notebook,)), homework.task.name)


def difference(homework: Written, is_right: bool) -> str:
    """Return what is wrong with the two verdicts on an answer, or ''."""
    (notebook, records), grader = in_the_notebook(homework), by_the_grader(homework)
    if notebook.passed and (warnings := [record.warning for record in records if record.warning]):
        return f"The answer was not recorded: {warnings[0]}"
    said = re.sub(" at 0x[0-9a-f]+", "", notebook.summary)
    if not (is_right or notebook.points or grader.started):  # some wrong answers are the drafts that students get
        return ""
    graders_words = grader.summary.partition(BEFORE_A_REMARK)[0]  # a notebook shows a remark apart
    if notebook.passed == grader.passed == is_right and (notebook.points, said) == (grader.points, graders_words):
        return ""
    return "\n".join(
        [f"The notebook says: {notebook.points:g}, {said}", f"The grader says: {grader.points:g}, {grader.summary}"]
    )


@pytest.mark.sample(4)
@pytest.mark.parametrize("way", WAYS)
def test_an_answer_gets_the_same_verdict_however_it_is_written(way: str) -> None:
    answers = [one for one in collection() if COUNT > 1 or one[0] in SHORT]
    Random(WAYS.index(way)).shuffle(answers)
    homework = ((written(GRADED[name], answer, way), is_right) for name, answer, is_right in answers)
    fitting = [one for one in homework if one[0]][:COUNT]
    assert fitting
    for one, is_right in fitting:
        assert not difference(one, is_right), "\n# %%\n".join(one.cells)


READS_THE_CLOCK = "uses time in has_quorum, but a handler may depend only on self and the message"
NOT_ALLOWED = [
    ("may-write", "import requests\n\nallowed = bool(requests.codes)", "but not requests"),
    ("may-write", "allowed = input() == 'y'", "uses input, but it may use only its arguments"),
    ("may-write", f"allowed = bool(open({__file__!r}).read())", "uses open, but it may use only its arguments"),
    ("may-write", "import os\n\nallowed = 'HOME' in os.environ", "uses os, but it may use only its arguments"),
    ("has-quorum", "import requests\n\nreturn bool(requests.codes)", "but not requests"),
    ("has-quorum", "return bool(open('agreed.txt').read())", "uses open() in has_quorum"),
    ("has-quorum", "import time\n\nreturn time.time() > 0", READS_THE_CLOCK),
]


@pytest.mark.parametrize(("name", "answer", "reason"), NOT_ALLOWED)
def test_the_notebook_refuses_what_the_grader_refuses(name: str, answer: str, reason: str) -> None:
    homework = written(GRADED[name], framed(name, answer))
    assert not difference(homework, is_right=False)
    assert reason in in_the_notebook(homework)[0].summary


def test_a_forgotten_breakpoint_costs_no_points() -> None:
    answer = framed("may-write", "breakpoint()\nallowed = seen is None or token >= seen")
    assert not difference(written(GRADED["may-write"], answer), is_right=True)


def test_the_grade_waits_if_an_answer_needs_a_value_that_its_cell_awaits() -> None:
    """The sandbox has no event loop."""
    answer = framed("may-write", "allowed = token >= (LOWEST if seen is None else seen)")
    homework = written(GRADED["may-write"], answer)
    awaiting = "async def lowest():\n    return -1\n\nLOWEST = await lowest()\n"
    cells = [awaiting + cell if number == homework.own else cell for number, cell in enumerate(homework.cells)]
    assert by_the_grader(replace(homework, cells=tuple(cells))).doubt is Doubt.UNTESTED


def test_numpy_may_be_used() -> None:
    answer = framed("may-write", "import numpy as np\n\nallowed = bool(np.greater_equal(token, seen or 0))")
    assert not difference(written(GRADED["may-write"], answer), is_right=True)


@pytest.mark.parametrize("mistake", ["yield Txn([mod_revision(key) >= 1], [])", "yield Range(key)\n1 / 0"])
def test_an_error_in_a_client_is_explained_in_the_same_words(mistake: str) -> None:
    assert not difference(written(GRADED["increment"], framed("increment", mistake)), is_right=False)


WITH_NUMPY = {
    "may-write": "return np.greater_equal(token, seen or 0), max(token, seen or 0)",
    "may-take-over": "is_over = now - observed_at > record.lease_duration_seconds * 1_000_000\n"
    "return np.logical_or(record.holder_identity == '', is_over)",
    "invariant": "pairs = combinations(world.servers.values(), 2)\n"
    "return np.all([a.log.same_prefix(b.log, min(a.commit_index, b.commit_index)) for a, b in pairs])",
}


@pytest.mark.sample(1)
@pytest.mark.parametrize("name", WITH_NUMPY)
def test_a_truth_value_of_numpy_may_be_returned(name: str) -> None:
    assert not difference(written(GRADED[name], f"import numpy as np\n\n{WITH_NUMPY[name]}"), is_right=True)


def test_a_helper_may_be_corrected_in_a_lower_cell() -> None:
    answer = "def may_write(seen, token):\n    return is_new(seen, token), max(seen or 0, token)"
    cells = (
        "from raft_lab.course import MAY_WRITE\n\ndef is_new(seen, token):\n    return True",
        f"{answer}\n\nMAY_WRITE.check(may_write)",
        "def is_new(seen, token):\n    return token >= (seen or 0)",
    )
    homework = replace(written(GRADED["may-write"], "return True, token"), cells=cells, order=(0, 1, 2, 1), own=1)
    assert not difference(homework, is_right=True)


@pytest.mark.nightly
def test_the_grader_runs_a_wrong_answer_about_sessions_in_a_shop_as_the_notebook_does() -> None:
    answer = WRONG["sessions"]["in a field that a crash takes (52)"]
    assert not difference(written(GRADED["sessions"], answer), is_right=False)


def test_raft_itself_may_fail_in_a_state_that_an_answer_has_damaged() -> None:
    forgetful = GRADED["install-snapshot"].solution.replace(" = self.last_applied", "")
    assert not difference(written(GRADED["install-snapshot"], forgetful), is_right=False)


@pytest.mark.nightly
@pytest.mark.at_night(1, per="name")
@pytest.mark.parametrize(
    ("name", "answer", "is_right"), [pytest.param(*one, id=f"{one[0]}-{at}") for at, one in enumerate(collection())]
)
def test_every_answer_of_the_collection_gets_the_same_verdict(name: str, answer: str, is_right: bool) -> None:
    assert not difference(written(GRADED[name], answer), is_right)
