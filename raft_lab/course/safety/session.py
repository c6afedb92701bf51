"""The conversation of "Safe or not?": the game's requests, and those for a verdict, for help and for a new question."""

from collections.abc import Callable
from dataclasses import replace

from raft_lab.course.safety.changes import MEANING_OF_SAFE
from raft_lab.course.safety.other_flaws import what_has_stopped
from raft_lab.course.safety.question import SETTINGS, SafetyQuestion
from raft_lab.course.safety.standing import LENGTHS, SAFE_ONES_NEEDED, QuestionDealer, SafetyStanding
from raft_lab.course.shifts.encoding import encode_struck_run
from raft_lab.game.moves import MoveRefused
from raft_lab.game.play import Play
from raft_lab.view.game import acts, scenes
from raft_lab.view.game.controls import words_for
from raft_lab.view.game.session import GameSession
from raft_lab.view.payload import Json

SPARE_MOVES = 3
"""How many more moves than the shortest way an attempt can have. With no limit, random moves would win in the end."""
_ABOUT_MOVES = "A leader’s timer sends heartbeats, and a new cut repairs the old one."


class SafetySession(GameSession):
    """A series of questions without its host.

    It takes the game's requests for moves, and these:

        {"do": "safe"}    {"do": "hint"}    {"do": "show the way"}    {"do": "next"}

    Args:
        dealer: deals the questions.
        standing: the reader's successes, which decide how long the next question is.
        on_success: is called after each of them.

    Attributes:
        question: the present question.
    """

    def __init__(self, dealer: QuestionDealer, standing: SafetyStanding, on_success: Callable[[], object]) -> None:
        first = dealer.deal(standing.moves)
        super().__init__(first.level)
        self._dealer = dealer
        self._standing = standing
        self._on_success = on_success
        self._number = 0
        self.ask(first)

    def ask(self, question: SafetyQuestion) -> None:
        """Replace the present question."""
        self.question = question
        self._number += 1
        self._has_hint = False
        self._has_missed = False
        self._result = ""  # until the question is decided
        self._warning = ""
        self.begin(Play(question.level))

    def amend_state(self, state: Json) -> Json:
        """Add the question and the standing. Until the question is decided, nothing depends on its answer."""
        change, standing = self.question.change, self._standing
        state["level"]["rule"] = None  # only some safe changes strike no clause
        state["safety"] = {
            "number": self._number,
            "story": self.question.story,
            "enough": self.question.moves,
            "lengths": [{"moves": moves, "is_done": moves in LENGTHS[: standing.cheats]} for moves in LENGTHS],
            "safe_ones": [number < standing.safe_ones for number in range(SAFE_ONES_NEEDED)],
            "has_hint": self._has_hint,
            "has_missed": self._has_missed,
            "result": self._result,
            "warning": self._warning,
            "strip": encode_struck_run(change.name) if self._result and change.clauses else None,
        }
        return state | self._first_move()

    def handle(self, request: object) -> None:
        """Carry out one of the requests above, or one for a move."""
        match request:
            case {"do": "next"} if self._result or self._has_missed:
                self.ask(self._dealer.deal(self._standing.moves))
            case {"do": "show the way"}:
                self._show_the_way()
            case _ if self._result:
                raise MoveRefused("This question is decided. Press “Next”.")
            case {"do": "safe"}:
                self._call_it_safe()
            case {"do": "hint"}:
                self._has_hint = True
                self._warning = ""
            case {"do": "move"} if len(self.play.made) >= self.question.moves + SPARE_MOVES:
                enough = f"If the change is unsafe, {self.question.moves} moves are enough."
                raise MoveRefused(f"You have no moves left. {enough} Take some back, or start again.")
            case _:
                super().handle(request)

    def comment_on(self, act: acts.Act) -> acts.Act:
        """Ask the question at the start, reward a win, and warn of an attempt that another rule has stopped."""
        play = self.play
        self._warning = ""
        if play.won:
            return self._reward_the_cheat(act)
        if not play.made:
            return self._opening_act()
        if len(play.made) >= self.question.moves - 1:
            flaws = [change for change in self._dealer.changes if not change.is_safe]
            self._warning = what_has_stopped(play, flaws)
        return act

    def _opening_act(self) -> acts.Act:
        """Return the start as it was just before the change, so that nothing in its picture can tell the answer."""
        level = self.play.level
        before = Play(replace(level, board=level.board.with_all_rules))
        note = SETTINGS[self.question.setting].note or _ABOUT_MOVES
        text = f"{MEANING_OF_SAFE} The change applies from now on. {note}"
        return acts.Act("playing", [scenes.still(level, before.step)], "Is this change safe? If not, show it.", text)

    def _reward_the_cheat(self, act: acts.Act) -> acts.Act:
        change = self.question.change
        if change.is_safe:
            self._result = (
                "You are right, and we were wrong to think that this change is safe. Please tell us your moves."
            )
        elif not self._result:
            self._count_success(f"✓ Not safe. The broken rule: “{change.rule}”.")
            return act._replace(text=change.reason)
        return act

    def _call_it_safe(self) -> None:
        if self.question.change.is_safe:
            self._explain_safety("Right: this change is safe.")
            self._count_success(f"Its cost: {self.question.change.cost}")
            return
        text = f"From the start, {self.question.moves} moves cheat a customer. Look for them, or ask for a hint."
        self._miss()
        if self._standing.moves in range(self.question.moves):
            text += " The next question is shorter, but your boxes stay ticked."
        self._warning = ""
        self.show(acts.after_move(self.play)._replace(headline="No: this change is not safe.", text=text))

    def _show_the_way(self) -> None:
        change = self.question.change
        if change.is_safe:
            self._explain_safety("There is no way: this change is safe.")
            self._result = self._result or f"Its cost: {change.cost}"
            return
        if not self._result:
            self._miss()
            self._result = f"The broken rule: “{change.rule}”."
        way = Play(self.play.level, self.question.way)
        headline = f"Not safe: {way.harms[0].reason}"
        self.show(acts.replay(way)._replace(headline=headline, text=change.reason), demonstration=way)

    def _explain_safety(self, headline: str) -> None:
        picture = [scenes.still(self.play.level, self.play.step)]
        self.show(acts.Act("judged", picture, headline, self.question.change.reason))

    def _miss(self) -> None:
        if not self._has_missed:
            self._has_missed = True
            self._standing.step_back()

    def _count_success(self, result: str) -> None:
        if self._has_hint:
            remark = "With a hint, you tick no box."
        elif self._has_missed:
            remark = "You called it safe first, so you tick no box."
        else:
            remark = self._tick_a_box()
        self._result = f"{result} {remark}".strip()

    def _tick_a_box(self) -> str:
        """Count an answer that needed no help. If that ticks no new box although some are open, say why."""
        standing = self._standing
        before = standing.cheats, standing.safe_ones
        standing.note_success(self.question)
        self._on_success()
        if standing.is_complete or (standing.cheats, standing.safe_ones) != before:
            return ""
        if self.question.change.is_safe:
            return "You already have both boxes for “safe”."
        if standing.moves is None:
            return "You already have this box, and only need “safe”."
        return f"You already have this box. Next, you need {standing.moves} moves."

    def _first_move(self) -> Json:
        """Return the hint. A safe question has the move of its unsafe twin, so that the hint leaves the answer open."""
        if not self._has_hint or self._result:
            return {}
        move, pause = self.play.referee.notation.line(self.question.way)[0]
        condition = "One way" if self._has_missed else "If the change is unsafe, one way"
        paused = "" if pause is None else f", paused after hop {pause}"
        advice = None if self.play.made else {"undo": 0, "move": str(move), "pause": pause}
        return {"hint": f"{condition} from the start begins with “{words_for(move)}”{paused}.", "advice": advice}
