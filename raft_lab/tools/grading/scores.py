"""Results after the arithmetic of an assignment, with the facts that led to their points.

Students read these facts as sentences in the fields of `Mark` and `Result`. The fields here are for code that must
decide something, such as why a grade has changed. `Result.text` does not save them.
"""

from collections.abc import Iterable
from dataclasses import field, replace

from raft_lab.base.values import Value
from raft_lab.tools.grading.long_lists import listed
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.results import Mark, Result, Results, is_written, waits_for_points
from raft_lab.tools.grading.waiting import Wait

NO_ANSWERS = "none"  # saved with a correction, so never reword it
_MAX_FILES_NAMED = 5
_ANSWERS_FOLLOW = "The explanations follow later, when nobody can hand in this assignment any longer."


class Account(Value):
    """How the points for one task came about. Times are texts such as 2026-10-05 23:59, or '' if there is none.

    Attributes:
        answer: a hash of the files in the hand-in that the mark is about, or '' if the student has none.
        all_answers: short hashes of all the student's answers to the task. A correction saves them, to notice new ones.
        share: the part of the points that the answer earns, from 0 to 1. It is 0 if the answer came too late to count.
        handed_in: when the answer came.
        due: the deadline for this answer.
        has_extension: whether that deadline is later than the one of the class.
        days_late: for how many days there is a penalty.
        percent_off: that penalty.
        before_penalty: the points with the task's weight.
        before_correction: the points after the penalty.
        given: for a written question, the points that the instructor's table has for the student's answers.
    """

    answer: str = ""
    all_answers: str = NO_ANSWERS
    share: float = 0.0
    handed_in: str = ""
    due: str = ""
    has_extension: bool = False
    days_late: int = 0
    percent_off: float = 0.0
    before_penalty: float = 0.0
    before_correction: float = 0.0
    given: str = ""


class WrittenAnswer(Value):
    """A text that the instructor must read, because it may be the one that counts.

    Attributes:
        sender: the student or group that handed it in.
        text: the answer, from which its id is made.
        days_late: for how many days there is a penalty.
        percent_off: that penalty.
        own_words: the text without a question that the instructor has reworded in the notebook.
        as_written: these words as Markdown that contains its pictures.
    """

    sender: str
    text: str
    days_late: int = 0
    percent_off: float = 0.0
    own_words: str = ""
    as_written: str = ""


class ScoredMark(Mark):
    """A mark with its final points.

    Attributes:
        account: explains these points.
        written_answers: for a written question, the answer in each hand-in that may count.
        has_newer_answer: whether it has a correction that may have been made without one of the student's answers.
    """

    account: Account = field(default_factory=Account)
    written_answers: tuple[WrittenAnswer, ...] = ()
    has_newer_answer: bool = False


class ScoredResult(Result):
    """One student's final marks. Its `key` changes only with the student's hand-ins.

    Attributes:
        was_late: whether any file came after the student's deadline.
        has_uncounted_files: whether a file came too late to count.
        hand_ins: the hash and the reported time of each hand-in that belongs to the student.
        files: the names of the student's files.
        filed_as: the names under which these files came. In a platform's download, they may be those of groups.
        is_empty: whether these files could be read, but answer no task, and the instructor has given no points either.
        is_excused: whether the platform says that the student is excused from the assignment.
        on_platform: the grade as the gradebook gets it, such as "3.33 of 20 points in Canvas", or ''.
        waits: the doubts that keep the grade out of the import.
        is_left_out: whether the instructor has decided that the platform keeps what it has for this student.
        hides_answers: whether the student gets only the points, because the class may still be working.
        shows_solutions: whether the report has our answer to each of our tasks that the student has missed.
    """

    marks: tuple[ScoredMark, ...]
    was_late: bool = False
    has_uncounted_files: bool = False
    hand_ins: tuple[tuple[str, str], ...] = ()
    files: tuple[str, ...] = ()
    filed_as: tuple[str, ...] = ()
    is_empty: bool = False
    is_excused: bool = False
    on_platform: str = ""
    waits: tuple[Wait, ...] = ()
    is_left_out: bool = False
    hides_answers: bool = False
    shows_solutions: bool = False

    def _is_final(self) -> bool:
        """Return whether no doubt is left. The instructor may have settled those of the marks."""
        return not self.waits

    def for_the_student(self, course: Course) -> Result:
        """Return the result without what only the instructor may read, and without the answers if they are hidden."""
        if not self.hides_answers:
            return Result.for_the_student(self, course)
        return replace(self, marks=tuple(map(_only_points, self.marks)), remarks=(*self.remarks, _ANSWERS_FOLLOW))


def _only_points(mark: ScoredMark) -> ScoredMark:
    summary = mark.summary if waits_for_points(mark) else ""
    layer = mark.layer if is_written(mark) else ""
    return ScoredMark(mark.exercise, mark.points, mark.max_points, mark.passed, summary, layer, started=mark.started)


def is_held_back(result: Result) -> bool:
    """Return whether no export may have a student's grade or feedback. Every export asks this."""
    return isinstance(result, ScoredResult) and (bool(result.waits) or result.is_left_out)


def about_empty_hand_in(result: Result) -> str:
    """Say what was received from a student whose files answer no task. Return '' for all others."""
    if not (isinstance(result, ScoredResult) and result.is_empty):
        return ""
    return f"No task is answered in what we received: {listed(result.files, _MAX_FILES_NAMED)}."


def waits_of(result: Result) -> tuple[Wait, ...]:
    """Return the `waits` of a result. One that no assignment has scored has none."""
    return result.waits if isinstance(result, ScoredResult) else ()


def points_to_import(result: Result) -> str:
    """Return what --import-anyway would give. Without any readable work, that is not even 0."""
    return f"{result.points:g} of {result.max_points:g}" if result.has_a_grade else "no grade"


class ScoredResults(Results):
    """The final results of a class.

    Attributes:
        title: the title of the assignment, or ''.
    """

    results: tuple[ScoredResult, ...]
    title: str = ""

    def with_waits(self, waits: Iterable[tuple[str, Wait]]) -> "ScoredResults":
        """Return the results with more doubts, each of which follows its student's name."""
        by_name = {result.student: result for result in self.results}
        for student, wait in waits:
            by_name[student] = replace(by_name[student], waits=(*by_name[student].waits, wait))
        return replace(self, results=tuple(by_name.values()))


def assignment_title(results: Results) -> str:
    """Return the title of the assignment that has these results, or '' if they belong to none."""
    return results.title if isinstance(results, ScoredResults) else ""
