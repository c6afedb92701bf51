"""Show "Safe or not?" in the game's picture, and keep the reader's progress."""

from raft_lab.base.browser import on_a_page
from raft_lab.course.problems.dice import opening_seed
from raft_lab.course.progress import answers, earning, outline
from raft_lab.course.safety.changes import LESSON_OF_SUBJECT
from raft_lab.course.safety.session import SafetySession
from raft_lab.course.safety.standing import LENGTHS, SAFE_ONES_NEEDED, QuestionDealer, SafetyStanding
from raft_lab.view.game.widget import Game
from raft_lab.view.payload import Json

_LESSON = 12
_GOAL = "safe-or-not"
_LAST_LESSON_WITH_RULES = max(LESSON_OF_SUBJECT.values())


class _SafetyGame(Game):
    """Without a seed, it counts as the reader's progress. Only the changes of all lessons earn the tick."""

    def __init__(self, last_lesson: int, seed: int | None) -> None:
        self._last_lesson = last_lesson
        self._keeps_progress = seed is None
        # On the site, a widget must open as it was recorded. So seed and progress wait for the browser's requests.
        self._awaits_seed = seed is None and on_a_page()
        self._dealer = QuestionDealer(last_lesson, opening_seed() if seed is None else seed)
        self._standing = SafetyStanding()
        self._has_read_progress = False
        if not self._awaits_seed:
            self._read_progress()
        super().__init__(SafetySession(self._dealer, self._standing, self._keep_progress))

    def answer(self, request: object) -> Json:
        self._read_progress()
        match request:
            case {"do": "next", "seed": int(seed)}:
                self.note = ""
                if self._awaits_seed:
                    self._awaits_seed = False
                    self._dealer.reseed(seed)
        return super().answer(request)

    def _part(self, kind: str, count: int) -> str:
        return f"lesson {self._last_lesson} {kind} {count}"

    def _read_progress(self) -> None:
        if self._has_read_progress or not self._keeps_progress:
            return
        self._has_read_progress = True

        def most(kind: str, limit: int) -> int:
            counts = range(1, limit + 1)
            return sum(earning.has_reached(_LESSON, _GOAL, part=self._part(kind, count)) for count in counts)

        self._standing.cheats = most("cheats", len(LENGTHS))
        self._standing.safe_ones = most("safe", SAFE_ONES_NEEDED)

    def _keep_progress(self) -> None:
        standing = self._standing
        if self._keeps_progress:
            for kind, count in (("cheats", standing.cheats), ("safe", standing.safe_ones)):
                if count:
                    earning.give_tick(self, _LESSON, _GOAL, part=self._part(kind, count))
        if not standing.is_complete:
            return
        self.note = "★ You have ticked every box. Further questions have any length."
        if self._keeps_progress and self._last_lesson == _LAST_LESSON_WITH_RULES:
            earning.give_tick(self, _LESSON, _GOAL)
            problem = answers.memory.unsaved.get(outline.goal(_LESSON, _GOAL).key)
            saving = f"Save this notebook to keep it, because {problem}." if problem else "You can keep going."
            self.note = f"★ You have earned the tick on the map of the course. {saving}"

    def _draw(self) -> dict[str, str]:
        level = self.play.level
        still = super()._draw()
        return {**still, "text/plain": f"{level.words.flaw}\n{still['text/plain']}"}


def safe_or_not(up_to_lesson: int = _LAST_LESSON_WITH_RULES, *, seed: int | None = None) -> Game:
    """Show a random history and one change to Raft. Cheat a customer in a few moves, or say that the change is safe.

    About a third of the changes are safe: nobody is ever cheated, although the shop may stall. The unsafe ones need two
    moves at first, and five in the end. For the tick, solve a question of each length, and two safe ones, all
    without a hint. If you miss a way, the next question is shorter.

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
