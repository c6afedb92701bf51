"""One student's practice of one kind of question: which questions wait, and how many answers in a row were right."""

from collections import deque

from raft_lab.base.values import Value
from raft_lab.course.problems.dice import Dice
from raft_lab.course.problems.kinds import make_problem
from raft_lab.course.problems.problem import Problem, Slide

STREAK_TO_FINISH = 3
_HIGHEST_SEED = 10**9
_REMEMBERED = 20  # every kind must have many more different questions than this


class Waiting(Value):
    """A question that the student has not answered yet.

    Attributes:
        number: its place among the questions of its kind, counted from 1.
        problem: the question, with its answer.
        is_warm_up: whether it is the same on every visit, and so does not count.
    """

    number: int
    problem: Problem
    is_warm_up: bool


class Drill:
    """An endless queue of questions of one kind. Each can be answered only once.

    Attributes:
        kind: a key of `KINDS`.
        waiting: the questions that are ready, in order.
        streak: how many of the latest answers were right.
        is_finished: whether a streak has ever been long enough.
    """

    def __init__(self, kind: str, seed: int) -> None:
        self.kind = kind
        self.waiting: deque[Waiting] = deque()
        self.streak = 0
        self.is_finished = False
        self._made = 0
        self._recent: deque[Slide] = deque(maxlen=_REMEMBERED)
        self.reseed(seed)

    def reseed(self, seed: int) -> None:
        """Make all further questions from this seed."""
        self._dice = Dice(self.kind, seed)

    def add_question(self, *, is_warm_up: bool = False) -> None:
        """Add a question whose picture differs from the recent ones."""
        while True:
            problem = make_problem(self.kind, self._dice.between(0, _HIGHEST_SEED))
            if problem.shown not in self._recent:
                break
        self._recent.append(problem.shown)
        self._made += 1
        self.waiting.append(Waiting(self._made, problem, is_warm_up))

    def answer(self, number: int, option: int | None) -> None:
        """Count an answer, unless its question was already answered, perhaps in another window.

        Args:
            number: the number of the question.
            option: the chosen option, counted from 0, or None if the student skipped the question.
        """
        if not any(waiting.number == number for waiting in self.waiting):
            return
        while self.waiting[0].number < number:  # the answer to this one was lost on its way, and may have been wrong
            self.waiting.popleft()
            self.streak = 0
        asked = self.waiting.popleft()
        if not asked.is_warm_up:
            self.streak = self.streak + 1 if option == asked.problem.answer else 0
            self.is_finished |= self.streak >= STREAK_TO_FINISH
