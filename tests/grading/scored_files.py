"""Score files or finished results, without the command."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path

from raft_lab.tools.grading.assignment.arithmetic.scoring import scored
from raft_lab.tools.grading.assignment.received.downloads import Download
from raft_lab.tools.grading.assignment.received.hand_ins import hand_ins
from raft_lab.tools.grading.assignment.settings.settings import Settings
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.marks.marking import grade_answer
from raft_lab.tools.grading.register import OURS
from raft_lab.tools.grading.results import Result, Results
from raft_lab.tools.grading.scores import ScoredResults
from raft_lab.tools.grading.submissions.submission import Submission


def due_at(time: str, task: str = "tally", counts: str = "best") -> Settings:
    """Return settings with one task and this deadline, which may be ''."""
    deadline = datetime.fromisoformat(time).replace(tzinfo=UTC) if time else None
    return Settings(exercises=(task,), deadline=deadline, counts=counts)


def scored_hand_ins(work: Sequence[Submission], settings: Settings, roster: Roster | None = None) -> ScoredResults:
    marked = [Result(one.student, "key", tuple(grade_answer(one, task) for task in settings.exercises)) for one in work]
    return scored(work, marked, settings, roster, OURS)


def scored_folder(folder: Path, settings: Settings, class_list: Path | None = None) -> ScoredResults:
    download = Download(folder, worksheets=(class_list,) if class_list else ())
    found = hand_ins([download], OURS, settings.exercises, (), Roster(class_list) if class_list else None)
    return scored_hand_ins([one for own in found.by_student.values() for one in own], settings, found.roster)


def on_the_list(roster: Roster, results: Results, group_work: bool = False) -> ScoredResults:
    """Give results under the names of submissions to the students on a class list."""
    names = [result.student for result in results.results]
    points = {mark.exercise: mark.max_points for mark in results.results[0].marks}
    settings = Settings(exercises=tuple(points), points=points, group_work=group_work)
    in_files = [
        replace(one, marks=tuple(replace(mark, notebook="a.ipynb") for mark in one.marks)) for one in results.results
    ]
    return scored([Submission(name, ()) for name in names], in_files, settings, roster.among(names), OURS)
