"""Show "Safe or not?" in the game's picture, and keep the reader's progress."""

from raft_lab.course.problems.dice import opening_seed
from raft_lab.course.progress import outline
from raft_lab.course.progress.journal import Journal
from raft_lab.course.progress.widget import ProgressWidget
from raft_lab.course.safety.changes import LESSON_OF_SUBJECT
from raft_lab.course.safety.session import SafetySession
from raft_lab.course.safety.standing import QuestionDealer, SafetyStanding
from raft_lab.view.game.widget import Game
from raft_lab.view.payload import Json

_LESSON = 12
_GOAL = "safe-or-not"
_LAST_LESSON_WITH_RULES = max(LESSON_OF_SUBJECT.values())


class _SafetyGame(Game, ProgressWidget):
    """Without a seed, it counts as the reader's progress. Only the changes of all lessons earn the tick."""

    def __init__(self, last_lesson: int, seed: int | None) -> None:
        self._journal = Journal(outline.goal(_LESSON, _GOAL), is_saved=seed is None)
        self._earns_tick = seed is None and last_lesson == _LAST_LESSON_WITH_RULES
        self._standing = SafetyStanding(self._journal, last_lesson)
        dealer = QuestionDealer(last_lesson, opening_seed() if seed is None else seed)
        super().__init__(SafetySession(dealer, self._standing, self._praise))
        self._give_tick()
        self._keep([self._journal], is_personal=seed is None)

    def answer(self, request: object) -> Json:
        match request:
            case {"do": "next"}:
                self.note = ""
        return super().answer(request)

    def _catch_up(self) -> None:
        self._give_tick()
        self.shown = {**self.shown, **self._session.state(), "film": []}

    def _give_tick(self) -> None:
        if self._earns_tick and self._standing.is_complete:
            self._journal.finish()

    def _praise(self) -> None:
        self._give_tick()
        if self._standing.is_complete and self._earns_tick:
            self.note = "★ You have earned the tick on the map of the course. You can keep going."
        elif self._standing.is_complete:
            self.note = "★ You have ticked every box. Further questions have any length."

    def _draw(self) -> dict[str, str]:
        level = self.play.level
        still = super()._draw()
        return {**still, "text/plain": f"{level.words.flaw}\n{still['text/plain']}"}


def safe_or_not(up_to_lesson: int = _LAST_LESSON_WITH_RULES, *, seed: int | None = None) -> Game:
    """Show a random history and one change to Raft. Cheat a customer in a few moves, or say that the change is safe.

    About a third of the changes are safe: nobody is ever cheated, although the shop may stall. The unsafe ones need two
    moves at first, and five in the end. For the tick, solve a question of each length, and two safe ones, all
    without a hint. If you miss a way, the next question is shorter, but your boxes stay ticked.

    Args:
        up_to_lesson: change only the rules of the lessons up to this one. Lesson 05 has the last of them, and only
            all rules together earn the tick.
        seed: a number that gives the same questions for the same answers, such as for a lecture. These earn no tick.

    Raises:
        TypeError: if an argument is not a whole number.
        ValueError: if `up_to_lesson` is below 1.

    Example:
        >>> from raft_lab.course import safe_or_not
        >>> questions = safe_or_not(up_to_lesson=2)
    """
    if type(up_to_lesson) is not int:
        raise TypeError(f"up_to_lesson is the number of a lesson, such as 2, not {up_to_lesson!r:.80}")
    if up_to_lesson < 1:
        raise ValueError("lesson 01 teaches the first rules, so up_to_lesson must be at least 1")
    if not isinstance(seed, int | None):
        raise TypeError(f"seed is a whole number, not {seed!r:.80}")
    return _SafetyGame(min(up_to_lesson, _LAST_LESSON_WITH_RULES), seed)
