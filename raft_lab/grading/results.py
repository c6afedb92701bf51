"""The results of grading. All tables, files and pages are made from them."""

import dataclasses
import json
import re
from collections import defaultdict
from collections.abc import Iterator, Mapping
from dataclasses import replace
from os import PathLike
from pathlib import Path
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import Unreadable, read_whole, write_whole
from raft_lab.base.values import Value
from raft_lab.grading.register import GRADED, title_of
from raft_lab.grading.tables import as_csv

FORMAT, VERSION = "raft_lab grades", 1
LEFT_OUT = "Lessons that nobody has handed in are not counted here."
TOO_LATE = "Handed in too late to count."
UNREAD = "notebook"  # replaces the exercise's name in tables if a whole notebook could not be read


class Mark(Value):
    """The points of one answer, and the reasons. Marks contain no times, so equal answers get equal marks."""

    exercise: str
    points: float
    max_points: float
    passed: bool  # whether the answer is right, as far as the checks look
    summary: str  # the verdict in one sentence
    layer: str = ""  # the layer of the check that found the mistake, or ''
    states: int = 0  # how many situations, states or actions that layer had tried
    property: str = ""  # the name of the property that a run breaks, or ''
    rule: str = ""  # the rule that the answer breaks, with its section, or ''
    situation: str = ""  # the smallest situation in which it differs from the rule, or ''
    expected: str = ""
    found: str = ""
    steps: tuple[str, ...] = ()  # the shortest run that shows the mistake, one sentence for each step
    run: Mapping[str, Any] | None = None  # the same run in the form that the browser plays, or None
    looked: str = ""  # how much the checks have tried
    note: str = ""  # a remark, such as that a cell was there twice
    notebook: str = ""  # the file that contains the answer
    started: bool = True  # False if the answer is missing, or still the draft that students get
    corrected: str = ""  # how and why the instructor changed the points, or ''
    shown: str = ""  # that the notebook's saved output shows a better result, or ''
    code: str = ""  # the answer's code without the student's names and layout; see fingerprint.py
    source: str = ""  # the code that was graded, or the answer's cell if none was found
    checked: str = ""  # if the notebook shows a better result: the code that it was shown for, as far as it is known


class Result(Value):
    """One student's marks."""

    student: str  # the name under which the submission is filed
    key: str  # differs between different submissions, graders, seeds and sets of exercises
    marks: tuple[Mark, ...]  # one for each exercise, in the order of the lessons
    unread: tuple[str, ...] = ()  # the notebooks that could not be read, and why
    remarks: tuple[str, ...] = ()  # about the whole submission, such as that it came late

    @property
    def points(self) -> float:
        return sum(mark.points for mark in self.marks)

    @property
    def max_points(self) -> float:
        return sum(mark.max_points for mark in self.marks)

    def text(self) -> str:
        """Return the result as JSON. Equal results give equal texts."""
        content = {"format": FORMAT, "version": VERSION, **dataclasses.asdict(self)}
        return json.dumps(content, indent=1, sort_keys=True, ensure_ascii=False) + "\n"

    def save(self, path: str | PathLike[str]) -> Path:
        """Save the result. The file appears complete or not at all."""
        return write_whole(path, self.text())

    @classmethod
    def load(cls, path: str | PathLike[str]) -> "Result":
        """Read a saved result."""
        try:
            content = json.loads(read_whole(path))
            if content.pop("format") != FORMAT or content.pop("version") != VERSION:
                raise RaftLabError(f"{path} has no grades that this version of raft_lab can read")
            marks = tuple(Mark(**{**mark, "steps": tuple(mark["steps"])}) for mark in content.pop("marks"))
            unread, remarks = tuple(content.pop("unread")), tuple(content.pop("remarks", ()))
            return cls(marks=marks, unread=unread, remarks=remarks, **content)
        except FileNotFoundError:
            raise RaftLabError(f"there is no file {path}") from None
        except (Unreadable, ValueError, KeyError, TypeError, AttributeError) as error:
            raise RaftLabError(f"{path} does not contain grades, or is damaged: {error}"[:300]) from None

    def gradescope(self) -> str:
        """Return the result in the format of Gradescope's `results.json`, with one test for each exercise."""
        tests = [
            {
                "name": f"{title_of(mark.exercise)} ({mark.exercise})",
                "score": mark.points,
                "max_score": mark.max_points,
                "status": "passed" if mark.passed else "failed",
                "output": "\n".join(told(mark)),
                "visibility": "visible",
            }
            for mark in self.marks
        ]
        text = "\n".join((*self.unread, *self.remarks))
        return json.dumps({"score": self.points, "output": text, "tests": tests}, indent=1, ensure_ascii=False) + "\n"


def told(mark: Mark) -> Iterator[str]:
    """Yield a mark as lines of plain text."""
    differs = mark.situation and f"{mark.situation} {mark.expected} {mark.found}"
    rule = mark.rule and f"Rule: {mark.rule}"
    remark = mark.corrected or mark.shown
    yield from filter(None, (remark, mark.summary, differs, rule, *mark.steps, mark.note, mark.looked))


class Results(Value):
    """The results of a whole class."""

    results: tuple[Result, ...]

    @property
    def exercises(self) -> tuple[str, ...]:
        """The names of the graded exercises, in the order of the lessons."""
        return tuple(dict.fromkeys(mark.exercise for result in self.results for mark in result.marks))

    def handed_in(self) -> "Results":
        """Leave out the lessons that nobody handed in, and say so, if all lessons were graded."""
        there = {mark.exercise for one in self.results for mark in one.marks if mark.notebook or mark.corrected}
        lessons = {task.lesson for name, task in GRADED.items() if name in there}
        names = {name for name, task in GRADED.items() if task.lesson in lessons}
        if {*self.exercises} != {*GRADED} or names in (set(), {*GRADED}):
            return self
        kept = (replace(one, marks=tuple(m for m in one.marks if m.exercise in names)) for one in self.results)
        return Results(tuple(replace(one, remarks=(*one.remarks, LEFT_OUT)) for one in kept))

    def csv(self) -> str:
        """Return a line for each student: the points for each exercise, their sum, and remarks to check."""
        remarks = ["; ".join(_remarks(result)) for result in self.results]
        column = ["remarks"] if any(remarks) else []
        rows = [["student", *self.exercises, "points", "max_points", "total", *column, "unread"]]
        for result, own in zip(self.results, remarks, strict=True):
            points = {mark.exercise: mark.points for mark in result.marks}
            share = result.points / result.max_points if result.max_points else 0.0
            numbers = [*(points.get(name, 0) for name in self.exercises), result.points, result.max_points]
            texts = [f"{100 * share:.1f}%", *(own for _ in column), " ".join(result.unread)]
            rows.append([result.student, *(f"{number:g}" for number in numbers), *texts])
        return as_csv(rows)

    def to_check(self) -> list[str]:
        """Return a line that names the answers whose notebooks show a better result, or nothing."""
        mistakes = self.mistakes(to_check=True).items()
        found = [f"{student} ({name})" for (name, *_), who in mistakes for student in who if name != UNREAD]
        said = f"Look at these answers, because the notebook shows a better result: {', '.join(found)}."
        return [said] if found else []

    def mistakes(self, to_check: bool = False) -> dict[tuple[str, str, str], list[str]]:
        """Return who made each mistake. A mistake is an exercise, the broken property or rule, and the layer.

        The most frequent mistakes of an exercise come first. Notebooks that could not be read come before all others,
        under the name `UNREAD`. With `to_check`, include only answers whose notebooks show a better result.
        """
        found: dict[tuple[str, str, str], list[str]] = defaultdict(list)
        for result in self.results:
            for reason in result.unread:
                found[UNREAD, reason, "–"].append(result.student)
            for mark in result.marks:
                wanted = not to_check or (mark.shown and not mark.corrected)
                if wanted and not mark.passed and mark.summary not in result.unread:  # which is listed once, on its own
                    found[mark.exercise, why(mark), (mark.started and mark.layer) or "–"].append(result.student)
        order = (UNREAD, *self.exercises)
        return dict(sorted(found.items(), key=lambda one: (order.index(one[0][0]), -len(one[1]), one[0])))

    def table(self) -> str:
        """Return as CSV which students broke which property."""
        rows = [["exercise", "title", "property or rule", "caught by", "students", "who"]]
        for (exercise, reason, layer), students in self.mistakes().items():
            rows.append([exercise, title_of(exercise), reason, layer, str(len(students)), ", ".join(students)])
        return as_csv(rows)


def _remarks(result: Result) -> Iterator[str]:
    yield from result.remarks
    for mark in result.marks:
        if remark := mark.corrected or mark.shown or "not started" * (not mark.started):
            yield f"{mark.exercise}: {remark}"


def why(mark: Mark) -> str:
    """Return what was wrong: the broken property, else the rule, else the verdict's sentence."""
    said = re.sub(r" \(line \d+.*", "", mark.summary)  # which is different for each student
    return (mark.property or mark.rule or said) if mark.started else "not started"
