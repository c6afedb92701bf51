"""Grade a quiz: decide which of a student's moves count, and on which puzzle.

Moves earn points only on the student's own puzzle. A code that is not the student's, or not as it was handed out,
always gets a remark for the instructor.
"""

import sys
from collections.abc import Sequence
from dataclasses import replace
from typing import ClassVar

from raft_lab.base.errors import RaftLabError
from raft_lab.course.quiz.codes import PLACES, PuzzleCode, codes_in, task_name, title_of
from raft_lab.game.personal.kinds import TOPICS
from raft_lab.game.personal.making import PuzzleMaker
from raft_lab.game.personal.puzzle import PersonalPuzzle
from raft_lab.grading.quiz.answers import Answer, answer_in
from raft_lab.grading.quiz.owners import Owners
from raft_lab.grading.quiz.replay import replayed, without_points
from raft_lab.grading.quiz.secret import Secret
from raft_lab.grading.quiz.sheets import NAME, POINTS
from raft_lab.grading.register import Course
from raft_lab.grading.results import TOO_LATE, Mark, Result, Results
from raft_lab.grading.roster import Roster
from raft_lab.grading.submission import Submission

MOST_LINES = 10
"""How many different lines of one student are tried on one puzzle. More would reward guessing."""

NOT_THERE = "Nothing that was handed in contains this puzzle."
NOT_OWN = "Only the student's own puzzle earns points."
NOT_LISTED = "The submission matches no student on the class list, so it earns no points yet."
CHANGED = "The puzzle's code was changed or removed. The grader used the puzzle that was handed out."
OTHER_QUIZ = "The puzzle is from a quiz with another secret, or its code was changed."
TOO_MANY = f"There are more than {MOST_LINES} lines of moves for this puzzle. Only the first {MOST_LINES} were tried."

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


def grade_quiz(handed_in: Sequence[Submission], secret: Secret, roster: Roster, progress: bool = False) -> Results:
    """Return the results of a quiz, under the names of the submissions.

    Args:
        handed_in: the submissions.
        secret: the secret with which the quiz was made.
        roster: the class list, which says whose submission each is.
        progress: whether to show a progress bar.

    Raises:
        RaftLabError: all sheets were made with another secret, or for students who are not on the class list.
    """
    from tqdm import tqdm

    owners = Owners(roster, secret)
    _refuse_another_quiz([code for submission in handed_in for code in _all_codes(submission)], secret, owners)
    grader = _Grader(secret, roster, owners)
    interval_s = 0.1 if sys.stderr.isatty() else 60.0  # in a log, each update is a line
    submissions = tqdm(handed_in, disable=not progress, unit=" sheets", mininterval=interval_s)
    return Results(tuple(map(grader.result_of, submissions)), QUIZ)


def _refuse_another_quiz(codes: list[PuzzleCode], secret: Secret, owners: Owners) -> None:
    """Stop if no sheet fits the secret or the class list. That is the instructor's mistake, and not the students'."""
    if codes and all(code.quiz != secret.quiz_tag for code in codes):
        raise RaftLabError("these sheets were made with another secret. Give --quiz the folder of their own quiz")
    sealed = [code for code in codes if secret.has_sealed(code)]
    if sealed and not any(owners.student_with(code.owner) for code in sealed):
        raise RaftLabError(
            "none of these sheets was made for a student on this class list. Use a list with the same email "
            "addresses or IDs as the one with which the quiz was made"
        )


def _all_codes(submission: Submission) -> list[PuzzleCode]:
    return [code for notebook in submission.notebooks for cell in notebook.cells for code in codes_in(cell.source)]


class _Grader:
    def __init__(self, secret: Secret, roster: Roster, owners: Owners) -> None:
        self._secret = secret
        self._roster = roster
        self._owners = owners
        self._maker = PuzzleMaker()

    def result_of(self, submission: Submission) -> Result:
        marks = tuple(self._mark(submission, place) for place in PLACES)
        unread = tuple(notebook.complaint() for notebook in submission.notebooks if notebook.trouble)
        return Result(submission.student, submission.digest(), marks, unread, submission.remarks)

    def _mark(self, submission: Submission, place: int) -> Mark:
        """Return the best mark for a puzzle, with all that the instructor should know about its codes."""
        found = [answer for notebook in submission.notebooks if (answer := answer_in(notebook, place))]
        if not found:
            complaints = [notebook.complaint() for notebook in submission.notebooks if notebook.is_unreadable]
            return without_points(place, complaints[0] if complaints else NOT_THERE, started=bool(complaints))
        started = [answer for answer in found if answer.lines] or found
        counting = submission.counting([answer.notebook for answer in started])
        answers = [answer for answer in started if answer.notebook in counting]
        if not answers:
            return replace(without_points(place, TOO_LATE), notebook=started[0].notebook.name)

        student = self._roster.listed_as(submission.student)
        own = [answer for answer in answers if self._may_be_own(answer, student)]
        if not own:
            return self._on_a_foreign_sheet(answers[0], place, student)
        puzzle = self._own_puzzle(submission, place, student)
        attempts = {line: answer.notebook.name for answer in own for line in answer.lines or [""]}
        marks = (
            replace(replayed(puzzle, place, line), notebook=file) for line, file in list(attempts.items())[:MOST_LINES]
        )
        best = max(marks, key=lambda mark: mark.points)
        doubts = [doubt for answer in answers for doubt in self._doubts(answer, student)]
        if len(attempts) > MOST_LINES:
            doubts.append(TOO_MANY)
        return replace(best, shown=" ".join(dict.fromkeys(doubts)), started=best.started or bool(doubts))

    def _is_own(self, code: PuzzleCode, student: str) -> bool:
        return self._secret.has_sealed(code) and self._owners.student_with(code.owner) == student

    def _is_foreign(self, code: PuzzleCode, student: str) -> bool:
        """Return whether a code is from another quiz or from another student's sheet, and not merely damaged."""
        if code.quiz != self._secret.quiz_tag:
            return True
        return self._secret.has_sealed(code) and not self._is_own(code, student)

    def _may_be_own(self, answer: Answer, student: str) -> bool:
        if student not in self._roster.rows:
            return False
        return not answer.codes or not all(self._is_foreign(code, student) for code in answer.codes)

    def _own_puzzle(self, submission: Submission, place: int, student: str) -> PersonalPuzzle:
        """Return a student's puzzle: from its sealed code, or else by making it again."""
        own_codes = [code for code in _all_codes(submission) if self._is_own(code, student)]
        for code in own_codes:
            if code.place == place:
                return code.puzzle()
        tag = own_codes[0].owner if own_codes else self._owners.tag_of(student)
        return self._maker.make(TOPICS[place - 1], self._secret.seed(tag, place)).puzzle

    def _doubts(self, answer: Answer, student: str) -> list[str]:
        """Return a sentence about each code that is not the student's own."""
        if not answer.codes:
            return [CHANGED]
        return [self._doubt(code, student) for code in answer.codes if not self._is_own(code, student)]

    def _doubt(self, code: PuzzleCode, student: str) -> str:
        if code.quiz != self._secret.quiz_tag:
            return OTHER_QUIZ
        if not self._secret.has_sealed(code):
            return CHANGED
        owner = self._owners.student_with(code.owner) or "a student whom this class list does not identify"
        return f"The submission has the puzzle that was made for {owner}."

    def _on_a_foreign_sheet(self, answer: Answer, place: int, student: str) -> Mark:
        """Return a mark without points that tells the instructor what the moves would earn on that sheet."""
        doubts = self._doubts(answer, student)
        summary = NOT_OWN
        if student not in self._roster.rows:
            summary = NOT_LISTED
            doubts = [doubt for doubt in doubts if doubt != CHANGED] or [summary]
        for code in filter(self._secret.has_sealed, answer.codes[:1]):
            is_solved = any(replayed(code.puzzle(), place, line).passed for line in answer.lines[:MOST_LINES])
            doubts.append("The moves solve that puzzle." if is_solved else "That puzzle is not solved.")
        shown = " ".join(dict.fromkeys(doubts))
        return replace(without_points(place, summary), shown=shown, notebook=answer.notebook.name)
