"""Mark notebooks by their text instead of running them, for tests about what happens to marks afterwards."""

from dataclasses import replace

import pytest

from grading.term_files import RIGHT, WRONG
from raft_lab.tools.grading.grader import Marked
from raft_lab.tools.grading.marks.checking import refused
from raft_lab.tools.grading.register import OURS
from raft_lab.tools.grading.results import Mark, Result
from raft_lab.tools.grading.submissions.submission import Submission

REMARK = "\n# "  # a comment at the end of an answer, and all that follows it, do not change its mark


def _mark(hand_in: Submission, name: str) -> Mark:
    task = OURS.tasks[name]
    for file in hand_in.notebooks:
        for source in (cell.source.partition(REMARK)[0] for cell in file.cells if task.cell in cell.names):
            if source not in (RIGHT[name], WRONG[name]):
                return replace(refused(task, "The answer cannot be loaded."), notebook=file.name, source=source)
            is_right = source == RIGHT[name]
            return Mark(name, task.points * is_right, task.points, is_right, "", notebook=file.name, source=source)
    return Mark(name, 0, task.points, False, "", started=False)


def use_prepared_marks(monkeypatch: pytest.MonkeyPatch) -> None:
    """The answers of `term_files.py` are right or wrong. No other answer can be tested."""

    def mark_all(hand_ins, exercises, *_, **__) -> Marked:
        results = [
            Result(
                one.student,
                one.digest(),
                tuple(_mark(one, name) for name in exercises),
                unread=tuple(file.complaint() for file in one.notebooks if file.trouble),
            )
            for one in hand_ins
        ]
        return Marked(results, answers=0, different=0)

    monkeypatch.setattr("raft_lab.tools.grading.assignment.commands.updating.mark_all", mark_all)
