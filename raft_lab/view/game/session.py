"""The conversation between a game and its picture in the browser. It does not know how messages travel.

Each request gets the whole new state as its answer, so the browser needs no memory of earlier ones. This module must
not import any library for widgets, so that other hosts can do without them.
"""

import threading
from collections.abc import Callable

from raft_lab.game.advice import advise
from raft_lab.game.level import Level
from raft_lab.game.levels import LEVELS
from raft_lab.game.links import BadLink, link_to, read_link
from raft_lab.game.moves import MoveRefused
from raft_lab.game.notation import Choice, line_of
from raft_lab.game.play import Play
from raft_lab.game.rematch import Rematch
from raft_lab.sim.shop.customers import Status
from raft_lab.view.game import acts, controls
from raft_lab.view.game.tricks import Tricks
from raft_lab.view.lab.encoding.clients import MAX_CLIENTS
from raft_lab.view.payload import Json, error_text


class GameSession:
    """A game without its host.

    A host gives the browser `state()` to begin with. Then it passes each request to `answer`, and sends the result
    back. The requests are:

        {"do": "move", "move": "tear S1"}    {"do": "pause", "hops": 2}    {"do": "pause", "hops": None}
        {"do": "undo"}    {"do": "start again"}    {"do": "hint"}    {"do": "open", "level": 3}
        {"do": "rematch"}    {"do": "finish rematch"}    {"do": "give up"}
        {"do": "watch challenger"}    {"do": "demonstrate", "moves": 2}    {"do": "stop watching"}

    A demonstration shows the first moves of the level's solution, for a lecture. It leaves `play` as it is.

    Another game in the same picture is a subclass. It overrides `handle`, `comment_on` and `amend_state`, and these
    call `begin` and `show`. They run under the session's lock, and never during `__init__`.

    Args:
        level: a level, or the number of one of `LEVELS`. Without it, the browser shows the map or level 0.
        line: the first moves, separated by commas.

    Attributes:
        play: the present attempt.

    Raises:
        TypeError: `level` is neither a number nor a `Level`.
        ValueError: there is no level with this number, or the level has more than six customers.
        MoveRefused: a move of `line` is not possible.

    Example:
        >>> from raft_lab.view.game.session import GameSession
        >>> session = GameSession(3)
        >>> session.answer({"do": "move", "move": "Ben to S2"})["refusal"]
        'S2 is not in charge, so it serves no customers.'
    """

    def __init__(self, level: int | Level | None = None, line: str = "") -> None:
        self._lock = threading.RLock()  # some notebooks send requests on another thread while a cell runs
        self._listeners: list[Callable[[Play], object]] = []
        self._serial = 0
        self._rematch: Rematch | None = None
        self._demonstration: Play | None = None
        self._challenge: Play | None = None  # another player's win
        self._link_problem = ""
        self._take_up(Play(_level_of(0 if level is None else level), line))
        self._act = self._enter_position()
        self._may_open_map = level is None and not line

    def follow(self, link: str) -> None:
        """Open the level of a link, and offer its win as the one to beat. The state says if the link is damaged.

        Args:
            link: what follows the "#" in the address; see `raft_lab.game.links`.
        """
        with self._lock:
            try:
                level, self._challenge = read_link(link)
            except BadLink as problem:
                self._link_problem = str(problem)
                return
            self._may_open_map = False
            self.begin(Play(level))

    def on_change(self, listener: Callable[[Play], object]) -> Callable[[], None]:
        """Call `listener(play)` whenever the moves or the level change. Return a function that ends this."""
        self._listeners.append(listener)

        def stop() -> None:
            if listener in self._listeners:
                self._listeners.remove(listener)

        return stop

    def state(self) -> Json:
        """Return all that the browser shows."""
        with self._lock:
            self._catch_up()
            play, act = self.play, self._act
            state: Json = {
                "serial": self._serial,
                "levels": controls.encode_map() if controls.is_ours(play.level) else [],
                "may_open_map": self._may_open_map,
                "level": controls.encode_level(play.level),
                "phase": act.phase,
                "headline": act.headline,
                "text": act.text,
                "winning_move": act.winning_move,
                "scene": act.film[-1],
                "film": [],
                "line": self._line(),
                "is_demonstration": self._demonstration is not None,
                "moves": controls.encode_moves(play),
                "pauses": controls.encode_pauses(play),
                "obstacle": play.obstacle,
                "is_harmless": not (self._rematch.play if self._rematch else play).harms,
                "tricks": self._tricks.checklist() if self._tricks else [],
                "stopped": self._tricks.news() if self._tricks else "",
                "hint": self._hint,
                "advice": self._advice,
                "refusal": "",
                "link": link_to(play),
                "link_problem": self._link_problem,
                "moves_to_beat": len(self._rival.made) if self._rival else None,
            }
            return self.amend_state(state)

    def answer(self, request: object) -> Json:
        """Carry out a request, and return the new state. If that is not possible, its "refusal" says why."""
        with self._lock:
            self._serial += 1
            self._may_open_map = False
            self._link_problem = ""
            play, line, act = self.play, self.play.line, self._act
            refusal = ""
            try:
                self._catch_up()
                self.handle(request)
                if self.play is not play or self.play.line != line:
                    for listener in list(self._listeners):
                        listener(self.play)
            except Exception as error:  # the player looks at the game, not at a log
                refusal = error_text(error)
            film = [] if self._act is act else self._act.film
            return {**self.state(), "film": film, "refusal": refusal}

    def begin(self, play: Play) -> None:
        """Replace the present attempt, which may have had another level."""
        self._take_up(play)
        self._show_position()

    def show(self, act: acts.Act, demonstration: Play | None = None) -> None:
        """Show an act until the position changes. With a demonstration, its moves are listed in place of `play`'s."""
        self._act, self._demonstration = act, demonstration

    def comment_on(self, act: acts.Act) -> acts.Act:
        """Return what to show for a position that `play` has just reached. `act` is what the game would show."""
        return act

    def amend_state(self, state: Json) -> Json:
        """Return what the browser gets. `state` is what the game would send."""
        return state

    @property
    def _rival(self) -> Play | None:
        """The challenger's win, as long as its level is open."""
        return self._challenge if self._challenge and self._challenge.level is self.play.level else None

    def _catch_up(self) -> None:
        """Show the present position if other code has made or undone moves in `play`."""
        if self.play.line != self._shown_line:
            self._show_position()

    def handle(self, request: object) -> None:
        """Carry out a request for `answer`, which turns any exception into a refusal."""
        play = self.play
        has_extras = controls.is_ours(play.level)
        match request:
            case {"do": "move", "move": str(move)}:
                play.make(move)
                self._show_position(is_new=True)
            case {"do": "pause", "hops": int(hops)}:
                play.pause(hops)
                self._show_position()
            case {"do": "pause", "hops": None} if play.made:
                paused = play.made[-1].choice.move
                play.undo()
                play.make(paused)
                self._show_position()
            case {"do": "undo"}:
                play.undo()
                self._show_position()
            case {"do": "start again"}:
                play.start_again()
                self._show_position()
            case {"do": "hint"} if has_extras:
                self._give_hint()
            case {"do": "open", "level": int(number)} if has_extras:
                self.begin(Play(_level_of(number)))
            case {"do": "rematch"} if has_extras and (win := self._demonstration or play).won:
                self._rematch = Rematch(win)
                rule = play.level.missing_rule
                self._act = acts.until_turning_point(self._rematch, rule.name if rule else "")
            case {"do": "finish rematch"} if self._rematch:
                if self._act.phase == "turning point":  # otherwise, the button was pressed twice
                    self._act = acts.until_end(self._rematch)
            case {"do": "give up"} if self._tricks:
                self._act = acts.ending(play)
            case _:
                self._handle_watching(request)

    def _handle_watching(self, request: object) -> None:
        level = self.play.level
        match request:
            case {"do": "watch challenger"} if self._rival:
                self._rematch = self._demonstration = None
                self._act = acts.replay(self._rival)
            case {"do": "demonstrate", "moves": int(count)} if controls.is_ours(level) and level.solution and count > 0:
                solution = self.play.referee.notation.line(level.solution)
                self._rematch = None
                self._demonstration = Play(level, line_of(solution[:count]))
                self._act = acts.demonstration(self._demonstration)
            case {"do": "stop watching"}:
                self._show_position()
            case _:
                raise MoveRefused(f"The game cannot do that now: {request!r:.200}")

    def _take_up(self, play: Play) -> None:
        self.play = play
        is_unwinnable = controls.is_ours(play.level) and play.level.par is None
        self._tricks = Tricks(play.level) if is_unwinnable else None
        self._hints_given = 0
        self._hint = ""
        self._advice: Json | None = None
        self._advised_after = 0  # how many moves come before the advised one

    def _show_position(self, *, is_new: bool = False) -> None:
        self._act = self.comment_on(self._enter_position(is_new=is_new))

    def _enter_position(self, *, is_new: bool = False) -> acts.Act:
        """Drop what belonged to the last position, and return the act for the present one."""
        self._rematch = self._demonstration = None
        self._shown_line: str = self.play.line
        if self._advice and not self._awaits_advised_pause():  # the level's own hints stay true, but advice does not
            self._hint, self._advice = "", None
        act = acts.after_move(self.play, is_new=is_new)
        if self._tricks and not self.play.won:
            self._tricks.look_at(self.play)
            if self._have_all_answers:
                return acts.ending(self.play)._replace(film=act.film)
        return act

    def _awaits_advised_pause(self) -> bool:
        """Return whether the player has just made the advised move, and has yet to pause it."""
        advice, made = self._advice, self.play.made
        if advice is None or advice["pause"] is None or len(made) != self._advised_after + 1:
            return False
        return str(made[-1]) == str(advice["move"])

    @property
    def _have_all_answers(self) -> bool:
        visits_of_each = self.play.position.customers.visits.values()
        return all(any(visit.status is Status.ANSWERED for visit in visits) for visits in visits_of_each)

    def _give_hint(self) -> None:
        """Give the level's hints one by one, and then a good next move. Without one, the hints repeat."""
        hints = self.play.level.words.hints
        advice = advise(self.play) if self._hints_given >= len(hints) else None
        if advice is None:
            self._hint = hints[self._hints_given % len(hints)]
            self._hints_given += 1
            return
        move, pause = advice.move
        self._advised_after = len(self.play.made) - advice.undo
        self._advice = {"undo": advice.undo, "move": str(move), "pause": pause}
        if advice.undo:
            self._hint = (
                "Take back your last move." if advice.undo == 1 else f"Take back your last {advice.undo} moves."
            )
        elif pause is None:
            self._hint = f"Try “{controls.words_for(move)}”. From here, you can win with {_moves(advice.moves_left)}."
        else:
            self._hint = f"Try “{controls.words_for(move)}”, and then pause it after hop {pause}."

    def _line(self) -> list[Json]:
        """Return the moves that are shown. In a rematch, each says why it is not possible, or ""."""
        if self._rematch:
            return [_encode_choice(choice, refusal) for choice, _, refusal in self._rematch.moves]
        watched = (self._demonstration or self._rival) if self._act.phase == "watching" else None
        shown = watched or self.play
        return [_encode_choice(made.choice) for made in shown.made]


def _encode_choice(choice: Choice, refusal: str = "") -> Json:
    return {"text": str(choice), "words": controls.words_for(choice), "refusal": refusal}


def _moves(count: int) -> str:
    return "this one move" if count == 1 else f"{count} moves"


def _level_of(level: object) -> Level:
    if isinstance(level, Level):
        if len(level.board.customers) > MAX_CLIENTS:
            raise ValueError(f"the picture has room for {MAX_CLIENTS} customers, not {len(level.board.customers)}")
        return level
    if not isinstance(level, int) or isinstance(level, bool):
        raise TypeError(f"the level is a number such as 3, or a raft_lab.game.Level, not {level!r:.100}")
    if not 0 <= level < len(LEVELS):
        raise ValueError(f"there is no level {level}; the levels are 0 to {len(LEVELS) - 1}")
    return LEVELS[level]
