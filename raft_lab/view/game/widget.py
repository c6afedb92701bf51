"""The game in a notebook."""

from collections.abc import Callable
from typing import Any

import traitlets

from raft_lab.game.level import Level
from raft_lab.game.play import Play
from raft_lab.view import picture
from raft_lab.view.assets import Script
from raft_lab.view.game.session import GameSession
from raft_lab.view.payload import Json
from raft_lab.view.request_numbers import RequestNumbers
from raft_lab.view.widget import Widget


class Game(Widget):
    """The game "Sell seat 14 twice" on screen. `raft_lab.play` makes one, and explains its arguments and errors.

    Args:
        session: answers the browser's requests. A subclass of `GameSession` makes another game in the same picture.

    Attributes:
        note: a sentence of your own, which the game shows below its caption.
        shown: all that the browser shows, as JSON.
    """

    _esm = Script("game/game.js")

    note = traitlets.Unicode().tag(sync=True)
    shown: Any = traitlets.Dict().tag(sync=True)

    def __init__(self, session: GameSession) -> None:
        super().__init__(shown=session.state())
        self._session = session
        self._numbers = RequestNumbers()
        self.on_msg(self._receive)

    @property
    def play(self) -> Play:
        """The present attempt. `play.line` has its moves, and `play.cluster.lab()` shows each of its steps."""
        return self._session.play

    def on_change(self, listener: Callable[[Play], object]) -> Callable[[], None]:
        """Call `listener(play)` whenever the moves or the level change. Return a function that ends this."""
        return self._session.on_change(listener)

    def answer(self, request: object) -> Json:
        """Carry out a request of the browser, and return the new state. A subclass can do more before and after."""
        return self._session.answer(request)

    def _receive(self, _widget: object, request: object, _buffers: object) -> None:
        answer = self.answer(self._numbers.read(request))
        self.shown = self._numbers.stamped(answer)

    def _draw(self) -> dict[str, str]:
        level, cluster = self.play.level, self.play.cluster
        with cluster.lock:
            still = picture.mimebundle(cluster)
        task = f"{level.words.title}. Your goal: {level.goal.text}\nMoves: {self.play.line or 'none yet'}"
        return {**still, "text/plain": f"{task}\n{still['text/plain']}"}


def play(level: int | Level | None = None, line: str = "") -> Game:
    """Play "Sell seat 14 twice": each level lacks one rule of Raft, and you must cheat a customer.

    A notebook shows the game at the end of a cell. Your browser remembers your best results.

    Args:
        level: a number from 0 to 16, or a `raft_lab.game.Level` of your own, which gets no map, hints or rematch.
            By default, you see the map of all levels, or level 0 if you have not won any yet.
        line: moves to begin with, separated by commas.

    Returns:
        The game. Its `play` is the present attempt.

    Raises:
        TypeError: `level` is neither a number nor a `Level`.
        ValueError: there is no level with this number, or the level has more than six customers.
        MoveRefused: a move of `line` is not possible.

    Example:
        >>> import raft_lab
        >>> game = raft_lab.play(3, "tear S2, Ben to S1")
        >>> game.play
        <Play, not won: tear S2, Ben to S1>
    """
    return Game(GameSession(level, line))


def linked_game(link: str) -> Game:
    """Return the game that an address of the site leads to. If the link is damaged, the game says so above its map.

    Args:
        link: what follows the "#" in the address, or ""; see `raft_lab.game.links`.
    """
    session = GameSession()
    if link:
        session.follow(link)
    return Game(session)
