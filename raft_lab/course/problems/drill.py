"""One student's practice of one kind of question: which questions wait, and how far the student is."""

from collections import deque

from raft_lab.base.values import Value
from raft_lab.course.problems.dice import Dice
from raft_lab.course.problems.kinds import KINDS, make_problem
from raft_lab.course.problems.problem import Problem, Slide
from raft_lab.course.problems.traps import Traps

STREAK_TO_FINISH = 3
_HIGHEST_SEED = 10**9
_REMEMBERED = 20  # every kind must have many more different questions than this


class Waiting(Value):
    """A question that the student has not answered yet.

    Attributes:
        number: its place among the questions of its kind, counted from 1.
        problem: the question, with its answer.
        trap: the false belief that it was made to test, or "".
    """

    number: int
    problem: Problem
    trap: str


class Drill:
    """An endless queue of questions of one kind. Each can be answered only once.

    With `deals_traps`, the student finishes by passing each trap of the kind, and then gets questions of all its cases.
    Otherwise, a streak finishes it, and the questions depend only on the seed, as a lecture needs.

    Attributes:
        kind: a key of `KINDS`.
        waiting: the questions that are ready, in order.
        streak: how many of the latest answers were right.
        traps: how far the student is with each trap, if the drill deals them.
        is_finished: whether the student has ever finished this kind.
        has_just_finished: whether the latest answer did that.
    """

    def __init__(self, kind: str, seed: int, *, deals_traps: bool = False) -> None:
        self.kind = kind
        self.waiting: deque[Waiting] = deque()
        self.streak = 0
        self._dice = Dice(kind, seed)
        self.traps = Traps(list(KINDS[kind].traps), self._dice) if deals_traps else None
        self.is_finished = False
        self.has_just_finished = False
        self._made = 0
        self._recent: deque[Slide] = deque(maxlen=_REMEMBERED)

    def add_question(self) -> None:
        """Add a question whose picture differs from the recent ones."""
        trap = ""
        if self.traps and not self.is_finished:
            trap = self.traps.next_name(avoid=[waiting.trap for waiting in self.waiting])
        while True:
            problem = make_problem(self.kind, self._dice.between(0, _HIGHEST_SEED), trap)
            if problem.shown not in self._recent and not (self.traps and problem.has_falling_option):
                break
        self._recent.append(problem.shown)
        self._made += 1
        self.waiting.append(Waiting(self._made, problem, trap))

    def answer(self, number: int, option: int) -> None:
        """Count an answer, unless its question was already answered, perhaps in another window.

        Args:
            number: the number of the question.
            option: the chosen option, counted from 0.
        """
        if not any(waiting.number == number for waiting in self.waiting):
            return
        while self.waiting[0].number < number:  # the answer to this one was lost on its way, and may have been wrong
            self.waiting.popleft()
            self.streak = 0
        asked = self.waiting.popleft()
        is_right = option == asked.problem.answer
        self.streak = self.streak + 1 if is_right else 0
        if self.traps and asked.trap:
            self.traps.record(asked.trap, is_right=is_right)
        is_enough = self.traps.are_passed if self.traps else self.streak >= STREAK_TO_FINISH
        self.has_just_finished = is_enough and not self.is_finished
        self.is_finished |= is_enough
