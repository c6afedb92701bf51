"""The results of grading. All tables, files and pages are made from them.

Saved results contain the names of the fields of `Mark` and `Result`, so these names must not change.
"""

import dataclasses
import json
import re
from collections import defaultdict
from collections.abc import Iterator, Mapping
from dataclasses import field, replace
from enum import StrEnum, auto
from os import PathLike
from pathlib import Path
from typing import Any, NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.base.file_kinds import OwnKind
from raft_lab.base.files import Unreadable, read_whole, write_own
from raft_lab.base.values import Value
from raft_lab.check.fuzz.stepper import NO_HANDLER_FAILS
from raft_lab.course.exercises.verdict import EXPLORATION, SITUATIONS, WALKS
from raft_lab.tools.grading.classroom.tables import as_csv
from raft_lab.tools.grading.register import ADDED_IN_2_1, LEVEL_OF, OURS, Course

FORMAT = "raft_lab grades"
VERSION = 1
OWN_RESULT = OwnKind("a result saved by raft_lab", re.compile(rf'\{{\s*"format":\s*"{FORMAT}"').match)
OWN_GRADESCOPE = OwnKind(
    "a result for Gradescope", re.compile(r'\{\s*"(score|output_format)":[^,]*,\s*"output":').match
)
MAX_CODE_CHARS = 20_000  # the most characters of a student's code that a mark keeps

LEFT_OUT = "Lessons that nobody has handed in are not counted here."
NOTHING_HANDED_IN = "Nothing was handed in for this exercise."
TOO_LATE = "Handed in too late to count."
TOO_MANY = "There are too many answers to grade them all, so an instructor should look at this submission."
UNTESTED = "An answer got no points although no case showed a mistake in it, so an instructor should look at it."
SKIPPED = "A file that was not graded seems to contain an answer, so an instructor should look at it."
OLD_LESSON = "The notebook seems to be from before version 2.1, which added this task, so an instructor must decide."
NO_SCORE = "There is no score yet. Hand in again if you can remove the cause, or your instructor will decide."
NOT_READ_YET = "Your instructor has not yet given points for this answer."
BEFORE_A_REMARK = "\nRemark: "  # in the summary of an answer that has passed
BY_HAND = "the instructor"  # the layer of a written answer, which no check judges
NOT_STARTED = "not started"  # replaces the mistake in tables
UNREAD = "notebook"  # replaces the exercise's name in tables if a whole notebook could not be read
UNREAD_PROGRAM = "program"  # replaces it if programs are graded
MISTAKE_COLUMNS = ("exercise", "title", "property or rule", "caught by", "students", "who")
_NO_LAYER = "–"
_LAYERS_IN_WORDS = {SITUATIONS: "a test case", EXPLORATION: "a short run", WALKS: "a random run"}
_DIGITS_OF_A_SUM = 10  # so that 3.2 + 6.4 is 9.6, and not 9.600000000000001

# What can come of a scenario. Saved results contain these words.
PASSED = "passed"
FAILED = "failed"
NOT_REACHED = "not reached"


class Doubt(StrEnum):
    """Why the grader may have missed a right answer. Saved results contain these names."""

    TOO_MANY = auto()
    UNTESTED = auto()
    SKIPPED = auto()
    UNSAVED = auto()
    OLD_LESSON = auto()


_REASONS_TO_CHECK = {
    Doubt.TOO_MANY: "there are too many to grade them all",
    Doubt.UNTESTED: "they got no points although no case showed a mistake",
    Doubt.SKIPPED: "they seem to be in a file that was not graded",
    Doubt.UNSAVED: "the notebook does not show how the shift went",
    Doubt.OLD_LESSON: "the notebook seems to be older than the task",
}
_DOUBTS_IN_OLD_FILES = {  # by the words with which `shown` begins there. Never reword them.
    "There are too many answers to grade": Doubt.TOO_MANY,
    "An answer got no points although": Doubt.UNTESTED,
    "A file that was not graded": Doubt.SKIPPED,
}


class ScenarioMark(Value):
    """How a program did in one named scenario of a level.

    Attributes:
        name: the name of the scenario, such as "Figure 8".
        outcome: "passed", "failed", or "not reached" if the program did something else, so that it was not tested.
        reason: why it did not pass, or ''.
    """

    name: str
    outcome: str
    reason: str = ""


class TrapMark(Value):
    """How a student did with one trap that they have met in a shift.

    Attributes:
        trap: the trap's id, such as "old-term".
        was_right_at_first: whether their first answer was right, or None if the notebook does not show that.
        is_passed: whether the trap needs no more right answers.
    """

    trap: str
    was_right_at_first: bool | None
    is_passed: bool


class Guess(Value):
    """A student's prediction in a lesson's first part: its `question`, and whether it was right. It earns no points."""

    question: str
    is_right: bool


class Mark(Value):
    """The points of one answer, and the reasons. Marks contain no times, so equal answers get equal marks.

    A text that does not apply is ''.

    Attributes:
        exercise: the name of the exercise, such as "request-vote".
        points: the points that the answer earns.
        max_points: the points of a right answer.
        passed: whether the answer is right, as far as the checks look.
        summary: the verdict in one sentence.
        layer: the layer of the check that found the mistake, or "the instructor" for a written answer.
        states: how many situations, states or actions that layer had tried.
        property: the name of the property that a run breaks.
        rule: the rule that the answer breaks, with its section.
        situation: the smallest situation in which the answer differs from the rule, or a written question.
        expected: what the rule says in that situation.
        found: what the answer does instead. For the capstone, the lines that made the mistake, and its harm.
        steps: the shortest run that shows the mistake, one sentence for each step.
        run: the same run in the form that the browser plays, or None.
        looked: how much the checks have tried.
        note: a remark, such as that a cell was there twice.
        notebook: the file that contains the answer.
        started: False if the answer is missing, or is still the draft that students get.
        corrected: how and why the instructor changed the points.
        shown: why an instructor should look at the answer, such as that the notebook's output shows a better result.
        code: the answer's code without the student's names and layout; see `sandbox/fingerprint.py`.
        source: the code that was graded, the answer's cell if no answer was found, or a written answer.
        checked: if the notebook shows a better result, the code that earned it, as far as that is known.
        scenarios: for a program, how it did in each named scenario of the level.
        credit: sentences that explain partial credit for these scenarios, and a late penalty.
        story: for a program, the `steps` with the lines that it read and wrote, or with the steps that repeat.
        doubt: the kind of remark in `shown`: "too_many", "untested", "skipped", "unsaved", "old_lesson", or else None.
        traps: for a shift, the traps that the student has met.
        guesses: for a lesson's first shift, the predictions whose outcome the student has seen. The site saves none.
    """

    exercise: str
    points: float
    max_points: float
    passed: bool
    summary: str
    layer: str = ""
    states: int = 0
    property: str = ""
    rule: str = ""
    situation: str = ""
    expected: str = ""
    found: str = ""
    steps: tuple[str, ...] = ()
    run: Mapping[str, Any] | None = None
    looked: str = ""
    note: str = ""
    notebook: str = ""
    started: bool = True
    corrected: str = ""
    shown: str = ""
    code: str = ""
    source: str = ""
    checked: str = ""
    scenarios: tuple[ScenarioMark, ...] = ()
    credit: str = ""
    story: str = ""
    doubt: Doubt | None = None
    traps: tuple[TrapMark, ...] = ()
    guesses: tuple[Guess, ...] = ()

    def passed_scenarios(self) -> list[str]:
        """Return the names of the scenarios that the program passed."""
        return [scenario.name for scenario in self.scenarios if scenario.outcome == PASSED]

    def needs_a_look(self) -> bool:
        """Return whether the points may be too low, and the instructor has not yet decided about them."""
        return bool(self.shown) and not self.corrected


class MistakeRow(NamedTuple):
    """A line in the table of mistakes.

    Attributes:
        exercise: the name of the exercise, or `UNREAD`.
        reason: the broken property, else the broken rule, else the verdict's sentence.
        layer: the layer of the check that found it, or a dash.
    """

    exercise: str
    reason: str
    layer: str


class Result(Value):
    """One student's marks.

    Attributes:
        student: the name under which the submission is filed.
        key: differs between submissions, graders, seeds and sets of exercises. It is '' if nothing was handed in.
        marks: one for each exercise, in the order of the lessons.
        unread: a sentence for each notebook that could not be read.
        remarks: sentences about the whole submission, such as that it came late.
        graded_with: the version of raft_lab that gave these marks. It is '' in results from before version 1.0.0.
    """

    student: str
    key: str
    marks: tuple[Mark, ...]
    unread: tuple[str, ...] = ()
    remarks: tuple[str, ...] = ()
    graded_with: str = ""

    @property
    def has_submission(self) -> bool:
        """Whether the student has handed in anything. Other students are known only from the class list."""
        return bool(self.key)

    @property
    def has_a_grade(self) -> bool:
        """Whether there is a correction or readable work. Without either, a 0 in the gradebook would look final."""
        if any(mark.corrected for mark in self.marks):
            return True
        if not self.unread:
            return self.has_submission
        # Saved marks have no flag for an unreadable file, but their summary is then one of the complaints.
        return any(mark.started and mark.summary not in self.unread for mark in self.marks)

    @property
    def points(self) -> float:
        """The sum of the student's points."""
        return round(sum(mark.points for mark in self.marks), _DIGITS_OF_A_SUM)

    @property
    def max_points(self) -> float:
        """The sum of the points that were possible."""
        return round(sum(mark.max_points for mark in self.marks), _DIGITS_OF_A_SUM)

    def text(self) -> str:
        """Return the result as JSON. Equal results give equal texts."""
        marks = tuple(Mark(**fields_of(mark, Mark)) for mark in self.marks)
        plain = replace(Result(**fields_of(self, Result)), marks=marks)
        content = {"format": FORMAT, "version": VERSION, **dataclasses.asdict(plain)}
        return json.dumps(content, indent=1, sort_keys=True, ensure_ascii=False) + "\n"

    def save(self, path: str | PathLike[str]) -> Path:
        """Save the result in the file `path`, which appears complete or not at all. It replaces only a result."""
        return write_own(path, self.text(), OWN_RESULT)

    @classmethod
    def load(cls, path: str | PathLike[str]) -> "Result":
        """Read the result that was saved in the file `path`.

        Raises:
            RaftLabError: the file is missing, damaged, or in another format.
        """
        try:
            content = json.loads(read_whole(path))
            if content.pop("format") != FORMAT or content.pop("version") != VERSION:
                raise RaftLabError(f"{path} has no grades that this version of raft_lab can read")
            marks = tuple(mark_from_json(fields) for fields in content.pop("marks"))
            unread = tuple(content.pop("unread"))
            remarks = tuple(content.pop("remarks", ()))  # older files have none
            return cls(marks=marks, unread=unread, remarks=remarks, **content)
        except FileNotFoundError:
            raise RaftLabError(f"there is no file {path}") from None
        except (Unreadable, ValueError, KeyError, TypeError, AttributeError) as error:
            raise RaftLabError(f"{path} does not contain grades, or is damaged: {error}"[:300]) from None

    def for_the_student(self, course: Course) -> "Result":
        """Return the result without what only the instructor may read. Remarks on a quiz can name other students."""
        if not course.is_quiz:
            return self
        return replace(self, marks=tuple(replace(mark, shown="", doubt=None) for mark in self.marks))

    def _is_final(self) -> bool:
        """Return whether the points are known, so that the instructor has nothing left to decide."""
        return not any(mark.needs_a_look() or waits_for_points(mark) for mark in self.marks)

    def gradescope(self, course: Course = OURS) -> str:
        """Return the result in the format of Gradescope's `results.json`, with one test for each exercise.

        The marks of questions stay hidden until the grades are published. Otherwise, students could try every option.
        A result that is not final has no score at all, because Gradescope would add up those of its tests.

        Args:
            course: the course that has the exercises.
        """
        questions = course.questions
        tests = [
            {
                "name": f"{course.title_of(mark.exercise)} ({mark.exercise})",
                "score": mark.points,
                "max_score": mark.max_points,
                "status": "passed" if mark.passed else "failed",
                "output": _as_plain_text(mark),
                "output_format": "text",
                "visibility": "after_published" if mark.exercise in questions else "visible",
            }
            for mark in self.for_the_student(course).marks
        ]
        text = "\n".join((*self.unread, *self.remarks))
        content: dict[str, object]
        if self._is_final():
            content = {"score": self.points, "output": text, "output_format": "text", "tests": tests}
        else:
            unscored = [{key: value for key, value in test.items() if "score" not in key} for test in tests]
            content = {"output_format": "text", "output": f"{NO_SCORE}\n{text}".strip(), "tests": unscored}
        if self.graded_with:
            content["extra_data"] = {"graded_with": self.graded_with}
        return json.dumps(content, indent=1, ensure_ascii=False) + "\n"


def fields_of(value: Mark | Result, base: type[Mark] | type[Result]) -> dict[str, Any]:
    """Return the fields of a mark or a result by name, without those that a subclass of `base` adds."""
    return {one.name: getattr(value, one.name) for one in dataclasses.fields(base)}


def mark_from_json(fields: Mapping[str, Any]) -> Mark:
    """Return the mark with these saved fields."""
    scenarios = tuple(ScenarioMark(**scenario) for scenario in fields.get("scenarios", ()))  # older files have none
    traps = tuple(TrapMark(**trap) for trap in fields.get("traps", ()))
    converted = {"steps": tuple(fields["steps"]), "scenarios": scenarios, "doubt": _doubt_in(fields), "traps": traps}
    converted["guesses"] = tuple(Guess(**guess) for guess in fields.get("guesses", ()))
    return Mark(**{**fields, **converted})


def _doubt_in(fields: Mapping[str, Any]) -> Doubt | None:
    """Return the doubt of a saved mark. Older files have only its sentence."""
    if "doubt" in fields:
        return Doubt(fields["doubt"]) if fields["doubt"] else None
    remark = fields.get("shown", "")
    return next((doubt for words, doubt in _DOUBTS_IN_OLD_FILES.items() if remark.startswith(words)), None)


def caught_by(layer: str) -> str:
    """Return what has shown a mistake, in the words of a table that instructors read."""
    return _LAYERS_IN_WORDS.get(layer, layer)


def is_written(mark: Mark) -> bool:
    """Return whether a mark is for a written answer."""
    return mark.layer == BY_HAND


def waits_for_points(mark: Mark) -> bool:
    """Return whether a mark is for a written answer that the instructor has yet to read."""
    return is_written(mark) and mark.summary == NOT_READ_YET


def broken_property(mark: Mark) -> str:
    """Return a line that names the property that a mark's run breaks, or ''. A crash is explained in its summary."""
    if not mark.property or not mark.steps or mark.property == NO_HANDLER_FAILS:
        return ""
    return f"Broken property: {mark.property}"


def _as_plain_text(mark: Mark) -> str:
    lines = [mark.corrected or mark.shown, mark.summary]
    if mark.situation:
        lines.append(f"{mark.situation} {mark.expected} {mark.found}")
    else:
        lines.append(mark.found)
    lines.append(broken_property(mark))
    if mark.rule:
        lines.append(f"Rule: {mark.rule}")
    scenarios = [f"Scenario “{scenario.name}”: {scenario.outcome}." for scenario in mark.scenarios]
    lines += [mark.story or "\n".join(mark.steps), *scenarios, mark.credit, mark.note, mark.looked]
    return "\n".join(line for line in lines if line)


class Results(Value):
    """The results of a whole class.

    Attributes:
        results: the result of each student.
        course: the tasks that the grader knew.
    """

    results: tuple[Result, ...]
    course: Course = field(default=OURS, compare=False, repr=False)

    @property
    def exercises(self) -> tuple[str, ...]:
        """The names of the graded exercises, in the order of the lessons."""
        return tuple(dict.fromkeys(mark.exercise for mark in self._all_marks()))

    @property
    def are_for_programs(self) -> bool:
        """Whether programs were graded at levels, and not notebooks."""
        return any(exercise in LEVEL_OF for exercise in self.exercises)

    @property
    def graded_with(self) -> str:
        """A sentence that names the versions of raft_lab that gave these results, or '' if there are no results."""
        versions = sorted({result.graded_with or "before 1.0.0" for result in self.results})
        return f"Graded with raft_lab {' and '.join(versions)}." if versions else ""

    def scenarios_passed(self, exercise: str) -> dict[str, list[str]]:
        """Return the students who passed each named scenario of a level.

        Args:
            exercise: the name of the level, such as "level-2".
        """
        students: dict[str, list[str]] = {}
        for result in self.results:
            for mark in result.marks:
                if mark.exercise == exercise:
                    for scenario in mark.scenarios:
                        students.setdefault(scenario.name, [])
                    for name in mark.passed_scenarios():
                        students[name].append(result.student)
        return students

    def _all_marks(self) -> Iterator[Mark]:
        for result in self.results:
            yield from result.marks

    def handed_in(self) -> "Results":
        """If all lessons were graded, leave out those that nobody handed in, and say so. Otherwise return `self`."""
        extra = {name: task for name, task in self.course.extra_tasks.items() if name in self.exercises}
        tasks = self.course.default_tasks | extra
        if set(self.exercises) not in (
            set(tasks),
            set(tasks) - ADDED_IN_2_1,
        ):  # the instructor has chosen the exercises
            return self
        lessons = {tasks[mark.exercise].lesson for mark in self._all_marks() if _is_for_work_handed_in(mark)}
        if not lessons:  # leaving out all lessons would leave nothing to show
            return self
        if lessons == {task.lesson for task in tasks.values()}:  # there is nothing to leave out
            return self
        shortened = []
        for result in self.results:
            marks = tuple(mark for mark in result.marks if tasks[mark.exercise].lesson in lessons)
            shortened.append(replace(result, marks=marks, remarks=(*result.remarks, LEFT_OUT)))
        return replace(self, results=tuple(shortened))

    def csv(self) -> str:
        """Return a line for each student: the points for each exercise, their sum, and remarks to check."""
        exercises = self.exercises
        has_remarks = any(_remarks_on(result) for result in self.results)
        header = ["student", *exercises, "points", "max_points", "total"]
        if has_remarks:
            header.append("remarks")
        rows = [[*header, "unread"]]
        for result in self.results:
            row = [result.student, *_points_as_cells(result, exercises)]
            if has_remarks:
                row.append(_remarks_on(result))
            rows.append([*row, " ".join(result.unread)])
        return as_csv(rows)

    def to_check(self) -> list[str]:
        """Return lines that name the answers that an instructor should look at, and say why."""
        if self.course.is_quiz:
            return self._sheets_to_check()
        marks = {(result.student, mark.exercise): mark for result in self.results for mark in result.marks}
        answers: dict[str, list[str]] = defaultdict(list)
        for mistake, students in self.mistakes(to_check=True).items():
            if mistake.exercise != UNREAD:
                for student in students:
                    reason = self._reason_to_check(marks[student, mistake.exercise])
                    answers[reason].append(f"{student} ({mistake.exercise})")
        return [f"Look at these answers, because {reason}: {', '.join(names)}." for reason, names in answers.items()]

    def _sheets_to_check(self) -> list[str]:
        names = ", ".join(result.student for result in self.results if any(map(Mark.needs_a_look, result.marks)))
        if not names:
            return []
        return [f"Look at the sheets of these students. The table and the class report say why: {names}."]

    def _reason_to_check(self, mark: Mark) -> str:
        if mark.doubt:
            return _REASONS_TO_CHECK[mark.doubt]
        if mark.exercise in self.course.questions:
            return "it is unclear what they choose"
        return "the notebook shows a better result"

    def mistakes(self, to_check: bool = False) -> dict[MistakeRow, list[str]]:
        """Return the students who made each mistake.

        The most frequent mistakes of an exercise come first. Notebooks that could not be read come before all others,
        under the name `UNREAD`.

        Args:
            to_check: whether to include only those answers that an instructor should look at.
        """
        students: dict[MistakeRow, list[str]] = defaultdict(list)
        for result in self.results:
            for mistake in _mistakes_in(result, to_check):
                students[mistake].append(result.student)
        exercises = (UNREAD, *self.exercises)

        def rank(mistake: MistakeRow) -> tuple[int, int, MistakeRow]:
            return exercises.index(mistake.exercise), -len(students[mistake]), mistake

        return {mistake: students[mistake] for mistake in sorted(students, key=rank)}

    def table(self) -> str:
        """Return as CSV which students broke which property."""
        rows = [list(MISTAKE_COLUMNS)]
        for (exercise, reason, layer), students in self.mistakes().items():
            name = UNREAD_PROGRAM if exercise == UNREAD and self.are_for_programs else exercise
            title = self.course.title_of(name)
            rows.append([name, title, reason, caught_by(layer), str(len(students)), ", ".join(students)])
        return as_csv(rows)


def _is_for_work_handed_in(mark: Mark) -> bool:
    """Return whether the answer came from a notebook, or the instructor has set its points."""
    return bool(mark.notebook or mark.corrected)


def _points_as_cells(result: Result, exercises: tuple[str, ...]) -> list[str]:
    """Return the points for each exercise, their sum, the most that was possible, and the percentage."""
    points = {mark.exercise: mark.points for mark in result.marks}
    numbers = [*(points.get(exercise, 0) for exercise in exercises), result.points, result.max_points]
    share = result.points / result.max_points if result.max_points else 0.0
    return [*(f"{number:g}" for number in numbers), f"{100 * share:.1f}%"]


def _remarks_on(result: Result) -> str:
    remarks = list(result.remarks)
    for mark in result.marks:
        if remark := mark.corrected or mark.shown:
            remarks.append(f"{mark.exercise}: {remark}")
        elif mark.credit and not mark.passed and mark.scenarios:
            passed = f"{len(mark.passed_scenarios())} of {len(mark.scenarios)} scenarios"
            remarks.append(f"{mark.exercise}: {'partial credit' if mark.points else 'no credit'} for {passed}")
        elif not mark.started:
            remarks.append(f"{mark.exercise}: {NOT_STARTED}")
    without_full_stops = [remark.removesuffix(".") for remark in remarks[:-1]]
    return "; ".join(without_full_stops + remarks[-1:])


def _mistakes_in(result: Result, only_to_check: bool) -> Iterator[MistakeRow]:
    for reason in result.unread:
        yield MistakeRow(UNREAD, reason, _NO_LAYER)
    for mark in result.marks:
        if (mark.passed or is_written(mark)) and not only_to_check:
            continue
        if mark.summary in result.unread:  # the unreadable notebook is already listed above
            continue
        if only_to_check and not mark.needs_a_look():
            continue
        yield _mistake_of(mark)


def _mistake_of(mark: Mark) -> MistakeRow:
    if not mark.started:
        return MistakeRow(mark.exercise, NOT_STARTED, _NO_LAYER)
    summary = re.sub(r" \(line \d+.*", "", mark.summary)  # the line is different for each student
    return MistakeRow(mark.exercise, mark.property or mark.rule or summary, mark.layer or _NO_LAYER)
