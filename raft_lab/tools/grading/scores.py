"""Results after the arithmetic of an assignment, with the facts that led to their points.

Students read these facts as sentences in the fields of `Mark` and `Result`. The fields here are for code that must
decide something, such as why a grade has changed. `Result.text` does not save them.
"""

from collections.abc import Iterable
from dataclasses import field, replace

from raft_lab.base.values import Value
from raft_lab.tools.grading.long_lists import listed
from raft_lab.tools.grading.results import Mark, Result, Results
from raft_lab.tools.grading.waiting import Wait

NO_ANSWERS = "none"  # saved with a correction, so never reword it
_MAX_FILES_NAMED = 5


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
    """

    account: Account = field(default_factory=Account)
    written_answers: tuple[WrittenAnswer, ...] = ()


class ScoredResult(Result):
    """One student's final marks. Its `key` changes only with the student's hand-ins.

    Attributes:
        was_late: whether any file came after the student's deadline.
        has_uncounted_files: whether a file came too late to count.
        hand_ins: the hash and the reported time of each hand-in that belongs to the student.
        files: the names of the student's files.
        filed_as: the names under which these files came. In a platform's download, they may be those of groups.
        surprises: sentences about what may have made the grade wrong, such as a missing notebook or an unclear date.
        is_empty: whether these files could be read, but answer no task, and the instructor has given no points either.
        is_excused: whether the platform says that the student is excused from the assignment.
        on_platform: the grade as the gradebook gets it, such as "3.33 of 20 points in Canvas", or ''.
        waits: the doubts that keep the grade out of the import.
        is_left_out: whether the instructor has decided that the platform keeps what it has for this student.
    """

    marks: tuple[ScoredMark, ...]
    was_late: bool = False
    has_uncounted_files: bool = False
    hand_ins: tuple[tuple[str, str], ...] = ()
    files: tuple[str, ...] = ()
    filed_as: tuple[str, ...] = ()
    surprises: tuple[str, ...] = ()
    is_empty: bool = False
    is_excused: bool = False
    on_platform: str = ""
    waits: tuple[Wait, ...] = ()
    is_left_out: bool = False


def is_held_back(result: Result) -> bool:
    """Return whether no export may have a student's grade or feedback. Every export asks this."""
    return isinstance(result, ScoredResult) and (bool(result.waits) or result.is_left_out)


def about_empty_hand_in(result: Result) -> str:
    """Say what was received from a student whose files answer no task. Return '' for all others."""
    if not (isinstance(result, ScoredResult) and result.is_empty):
        return ""
    return f"No task is answered in what we received: {listed(result.files, _MAX_FILES_NAMED)}."


def surprises_in(result: Result) -> tuple[str, ...]:
    """Return the `surprises` of a result. One that no assignment has scored has none."""
    return result.surprises if isinstance(result, ScoredResult) else ()


def reasons_to_look(result: Result) -> list[str]:
    """Return why an instructor should look at a student's whole submission. Single marks have their own reasons."""
    return list(filter(None, [about_empty_hand_in(result), *result.unread, *surprises_in(result)]))


class ScoredResults(Results):
    """The final results of a class.

    Attributes:
        title: the title of the assignment, or ''.
        remarks: sentences for the instructor about corrections that may be out of date.
        has_chosen_tasks: whether the instructor has named the lessons or tasks.
    """

    results: tuple[ScoredResult, ...]
    title: str = ""
    remarks: tuple[str, ...] = ()
    has_chosen_tasks: bool = False

    def handed_in(self) -> Results:
        """Leave out the lessons that nobody handed in, unless the instructor has assigned them."""
        return self if self.has_chosen_tasks else Results.handed_in(self)

    def with_waits(self, waits: Iterable[tuple[str, Wait]]) -> "ScoredResults":
        """Return the results with more doubts, each of which follows its student's name."""
        by_name = {result.student: result for result in self.results}
        for student, wait in waits:
            by_name[student] = replace(by_name[student], waits=(*by_name[student].waits, wait))
        return replace(self, results=tuple(by_name.values()))


def assignment_title(results: Results) -> str:
    """Return the title of the assignment that has these results, or '' if they belong to none."""
    return results.title if isinstance(results, ScoredResults) else ""
