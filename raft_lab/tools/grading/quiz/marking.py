"""Grade a quiz: decide which of a student's moves count, and on which puzzle.

Moves earn points only on the student's own puzzle. A code that is not the student's, or not as it was handed out,
always gets a remark for the instructor.
"""

import sys
from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import ClassVar, NamedTuple

from raft_lab import __version__
from raft_lab.base.errors import RaftLabError
from raft_lab.course.quiz.codes import PLACES, PuzzleCode, codes_in, task_name, title_of
from raft_lab.game.personal.kinds import TOPICS
from raft_lab.game.personal.making import PuzzleMaker
from raft_lab.game.personal.puzzle import PersonalPuzzle
from raft_lab.tools.grading.classroom.deadlines import order_of_arrival
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.quiz.answers import PuzzleAnswer, answer_in, stray_moves
from raft_lab.tools.grading.quiz.owners import Owners
from raft_lab.tools.grading.quiz.replay import UNREADABLE, replayed, without_points
from raft_lab.tools.grading.quiz.sheets import NAME, POINTS
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.results import Mark, Result
from raft_lab.tools.grading.submissions.submission import Submission

MAX_LINES = 10
"""How many different lines of one student are tried on one puzzle. More would reward guessing."""

NOT_THERE = "Nothing that was handed in contains this puzzle."
NOT_OWN = "This puzzle is from another sheet. Only the student's own puzzle earns points."
NOT_LISTED = "The submission matches no student on the class list, so it earns no points yet."
CHANGED = "The puzzle's code was changed or removed. Only the puzzle that was handed out counts."
OTHER_QUIZ = "The submission has a puzzle from another quiz."
TOO_MANY = f"There are more than {MAX_LINES} lines of moves for this puzzle. Only the first {MAX_LINES} were tried."
MISTYPED = "The typed moves cannot be read, but you may see what the student meant: “{}”."
STRAY = 'The submission has moves outside of a puzzle\'s moves="…". They were not tried: “{}”.'

_TITLES = {task_name(place): title_of(place) for place in PLACES}


class _Quiz(Course):
    """A quiz in the form that tables, reports and corrections need."""

    is_quiz: ClassVar[bool] = True

    @property
    def points(self) -> dict[str, float]:
        return dict.fromkeys(_TITLES, POINTS)

    @property
    def lessons(self) -> list[str]:
        return [NAME]

    def title_of(self, name: str) -> str:
        return _TITLES.get(name, name)


QUIZ = _Quiz(tasks={})


def mark_quiz(hand_ins: Sequence[Submission], owners: Owners, roster: Roster, progress: bool = False) -> list[Result]:
    """Return the result of each hand-in, in the same order. Deadlines do not matter here.

    Args:
        hand_ins: the files that arrived together, for all students.
        owners: knows the secret of the quiz, and whose sheet each is.
        roster: the class list, which says whose submission each is.
        progress: whether to show a progress bar.

    Raises:
        RaftLabError: most submissions are from another quiz, or no sheet was made for a student on the class list.
    """
    from tqdm import tqdm

    by_student: defaultdict[str, list[Submission]] = defaultdict(list)
    for hand_in in sorted(hand_ins, key=order_of_arrival):
        by_student[roster.listed_as(hand_in.student)].append(hand_in)
    _refuse_another_quiz(by_student.values(), owners)
    grader = _Grader(roster, owners)
    interval_s = 0.1 if sys.stderr.isatty() else 60.0  # in a log, each update is a line
    results: dict[Submission, Result] = {}
    for student, own in tqdm(by_student.items(), disable=not progress, unit=" sheets", mininterval=interval_s):
        work = _Work(student, own, tried={place: set() for place in PLACES})
        results |= {hand_in: grader.result_of(hand_in, work) for hand_in in own}
    return [results[hand_in] for hand_in in hand_ins]


class _Work(NamedTuple):
    """All hand-ins of one student. A good one must not hide a doubtful one, and more of them give no more tries.

    Attributes:
        student: the name on the class list.
        hand_ins: the earliest first.
        tried: the lines of moves that were tried so far, by the number of the puzzle.
    """

    student: str
    hand_ins: list[Submission]
    tried: dict[int, set[str]]


def _refuse_another_quiz(students_hand_ins: Iterable[list[Submission]], owners: Owners) -> None:
    """Stop if the sheets do not fit the secret or the class list. That is the instructor's mistake."""
    secret = owners.secret
    sheets = [codes for codes in map(_all_codes, students_hand_ins) if codes]
    strangers = sum(all(code.quiz != secret.quiz_tag for code in codes) for codes in sheets)
    if strangers > len(sheets) / 2:  # a few students may have mixed up their files
        raise RaftLabError(
            f"{strangers} of {len(sheets)} submissions have only sheets that were made with another secret. Name "
            "the folder of their own quiz. If the submissions are from several quizzes, grade each separately"
        )
    sealed = [code for codes in sheets for code in codes if secret.has_sealed(code)]
    if sealed and not any(owners.student_with(code.owner) for code in sealed):
        raise RaftLabError(
            "none of these sheets was made for a student on this class list. Use a list with the same email "
            "addresses or IDs as the one with which the quiz was made"
        )


def _all_codes(hand_ins: list[Submission]) -> list[PuzzleCode]:
    cells = [cell for hand_in in hand_ins for notebook in hand_in.notebooks for cell in notebook.cells]
    return [code for cell in cells for code in codes_in(cell.source)]


def _answers_in(hand_ins: list[Submission], place: int) -> list[PuzzleAnswer]:
    return [answer for hand_in in hand_ins for file in hand_in.notebooks if (answer := answer_in(file, place))]


class _Grader:
    def __init__(self, roster: Roster, owners: Owners) -> None:
        self._secret = owners.secret
        self._roster = roster
        self._owners = owners
        self._maker = PuzzleMaker()

    def result_of(self, submission: Submission, work: _Work) -> Result:
        stray = [line for file in submission.notebooks for line in stray_moves(file)]
        marks = tuple(_with_stray_moves(self._mark(submission, place, work), stray) for place in PLACES)
        unread = tuple(notebook.complaint() for notebook in submission.notebooks if notebook.trouble)
        return Result(submission.student, submission.digest(), marks, unread, graded_with=__version__)

    def _mark(self, submission: Submission, place: int, work: _Work) -> Mark:
        """Return the best mark for a puzzle, with all that the instructor should know about its codes."""
        found = _answers_in([submission], place)
        if not found:
            complaints = [notebook.complaint() for notebook in submission.notebooks if notebook.is_unreadable]
            return without_points(place, complaints[0] if complaints else NOT_THERE, started=bool(complaints))
        answers = [answer for answer in found if answer.lines] or found
        student = work.student
        own = [answer for answer in answers if self._may_be_own(answer, student)]
        if own:
            mark = _best_mark(self._own_puzzle(work.hand_ins, place, student), place, own, work.tried[place])
        else:
            mark = self._on_a_foreign_sheet(answers[0], place, student)
        doubts = [doubt for answer in _answers_in(work.hand_ins, place) for doubt in self._doubts(answer, student)]
        unsaid = [doubt for doubt in dict.fromkeys(doubts) if doubt not in mark.shown]
        shown = " ".join([mark.shown, *unsaid]).strip()
        return replace(mark, shown=shown, started=mark.started or bool(shown))

    def _is_own(self, code: PuzzleCode, student: str) -> bool:
        return self._secret.has_sealed(code) and self._owners.student_with(code.owner) == student

    def _is_foreign(self, code: PuzzleCode, student: str) -> bool:
        """Return whether a code is from another quiz or from another student's sheet, and not merely damaged."""
        if self._secret.has_sealed(code):
            return not self._is_own(code, student)
        return self._is_from_another_quiz(code)

    def _is_from_another_quiz(self, code: PuzzleCode) -> bool:
        """Both tags follow from the secret. If either one fits, the code is only damaged."""
        return code.quiz != self._secret.quiz_tag and not self._owners.student_with(code.owner)

    def _may_be_own(self, answer: PuzzleAnswer, student: str) -> bool:
        if student not in self._roster.rows:
            return False
        return not answer.codes or not all(self._is_foreign(code, student) for code in answer.codes)

    def _own_puzzle(self, hand_ins: list[Submission], place: int, student: str) -> PersonalPuzzle:
        """Return a student's puzzle: from its sealed code, or else by making it again."""
        own_codes = [code for code in _all_codes(hand_ins) if self._is_own(code, student)]
        for code in own_codes:
            if code.place == place:
                return code.puzzle()
        tag = own_codes[0].owner if own_codes else self._owners.tag_of(student)
        return self._maker.make(TOPICS[place - 1], self._secret.seed(tag, place)).puzzle

    def _doubts(self, answer: PuzzleAnswer, student: str) -> list[str]:
        """Return a sentence about each code that is not the student's own."""
        if not answer.codes:
            return [CHANGED]
        return [self._doubt(code, student) for code in answer.codes if not self._is_own(code, student)]

    def _doubt(self, code: PuzzleCode, student: str) -> str:
        if self._is_from_another_quiz(code):
            return OTHER_QUIZ
        if not self._secret.has_sealed(code):
            return CHANGED
        owner = self._owners.student_with(code.owner) or "a student whom this class list does not identify"
        return f"The submission has the puzzle that was made for {owner}."

    def _on_a_foreign_sheet(self, answer: PuzzleAnswer, place: int, student: str) -> Mark:
        """Return a mark without points that tells the instructor what the moves would earn on that sheet."""
        is_listed = student in self._roster.rows
        mark = without_points(place, NOT_OWN if is_listed else NOT_LISTED)
        sealed = next(filter(self._secret.has_sealed, answer.codes), None)
        shown = ""
        if sealed:
            is_solved = any(replayed(sealed.puzzle(), place, line).passed for line in answer.lines[:MAX_LINES])
            verdict = "The moves solve that puzzle." if is_solved else "That puzzle is not solved."
            shown = f"{self._doubt(sealed, student)} {verdict}"
        return replace(mark, shown=shown, notebook=answer.notebook.name)


def _with_stray_moves(mark: Mark, stray: list[str]) -> Mark:
    """Ask the instructor to look at an unsolved puzzle if moves that may be meant for it are in the wrong place."""
    if mark.passed or not stray:
        return mark
    remark = STRAY.format("; ".join(dict.fromkeys(stray))[:300])
    return replace(mark, shown=f"{mark.shown} {remark}".strip(), started=True)


def _best_mark(puzzle: PersonalPuzzle, place: int, answers: list[PuzzleAnswer], tried: set[str]) -> Mark:
    """Return the mark for the best of a student's attempts at their own puzzle, and add them to those `tried`."""
    files = {line: answer.notebook.name for answer in answers for line in answer.lines}
    new_lines = [line for line in files if line not in tried]
    tried.update(new_lines[: MAX_LINES - len(tried)])
    marks = {line: replace(replayed(puzzle, place, line), notebook=files[line]) for line in files if line in tried}
    if not marks:
        mark = replace(without_points(place, TOO_MANY), shown=TOO_MANY) if files else replayed(puzzle, place, "")
        return replace(mark, notebook=answers[-1].notebook.name)
    best = max(marks.values(), key=lambda mark: mark.points)
    if len(marks) < len(files):
        return replace(best, shown=TOO_MANY, note=TOO_MANY)
    unreadable = [line for line, mark in marks.items() if mark.summary == UNREADABLE]
    if unreadable and not best.passed:
        return replace(best, shown=MISTYPED.format(unreadable[0][:200]))
    return best
