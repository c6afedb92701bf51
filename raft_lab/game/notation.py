"""Moves as text: "tear S1, Ben to S1, timer S2 pause 2". A list of moves is called a line."""

import re
from collections.abc import Iterable
from difflib import get_close_matches
from typing import NamedTuple

from raft_lab.game.moves import Move, MoveRefused

MAX_LINE_CHARS = 20_000
"""The most characters that a line can have. That is enough for `MAX_MOVES` moves."""

MAX_MOVES = 500

_PAUSE = re.compile(r"(?P<move>.*) pause (?P<hops>[0-9]{1,3})")
_NEGATIVE_PAUSE = re.compile(r"pause\s+[-\u2212][0-9]", re.IGNORECASE)


class Choice(NamedTuple):
    """A move, and after how many hops its messages pause. With None, they travel until none is left."""

    move: Move
    pause: int | None = None

    def __str__(self) -> str:
        return str(self.move) if self.pause is None else f"{self.move} pause {self.pause}"


def line_of(choices: Iterable[Choice]) -> str:
    """Return moves as one line of text."""
    return ", ".join(map(str, choices))


class Notation:
    """Reads the moves of one board. Letter case, spaces and the kind of dash do not matter."""

    def __init__(self, moves: Iterable[Move]) -> None:
        self._moves = {_plain(text): move for move in moves for text in move.spellings()}

    def line(self, text: str) -> list[Choice]:
        """Return the moves in a `text`, in which commas, semicolons or line breaks separate them.

        Raises:
            MoveRefused: one of them is not a move of this board, or the line is too long.
        """
        if not isinstance(text, str):
            raise MoveRefused(f"Give the moves as one text, such as 'tear S1, Ben to S1', not as {text!r:.80}.")
        if len(text) > MAX_LINE_CHARS:
            raise MoveRefused(f"A line of moves has at most {MAX_LINE_CHARS:,} characters.")
        parts = [part for part in re.split(r"[,;\r\n]", text) if part.strip()]
        if len(parts) > MAX_MOVES:
            raise MoveRefused(f"A line has at most {MAX_MOVES} moves.")
        return [self.choice(part) for part in parts]

    def choice(self, text: str) -> Choice:
        """Return the one move in a `text`. Raise `MoveRefused` if it is not a move of this board."""
        if not isinstance(text, str):
            raise MoveRefused(f"Give the move as text, such as 'timer S2', not as {text!r:.80}.")
        if _NEGATIVE_PAUSE.search(text):
            raise MoveRefused("A pause comes after 0 or more hops.")
        words, pause = _plain(text), None
        if found := _PAUSE.fullmatch(words):
            words, pause = found["move"], int(found["hops"])
        if words not in self._moves:
            if "," in text.strip(", "):
                raise MoveRefused(f"Make one move at a time. {text.strip()!r:.80} has several.")
            (closest,) = get_close_matches(words[:80], self._moves, n=1, cutoff=0)
            raise MoveRefused(f"{text.strip()!r:.80} is not a move here. Did you mean '{self._moves[closest]}'?")
        return Choice(self._moves[words], pause)


def _plain(text: str) -> str:
    """Return a move without what does not matter. Word processors turn a hyphen into a dash, and add a full stop."""
    without_dashes = re.sub(r"[-\u2010-\u2015\u2212]", " ", text.casefold())
    return " ".join(without_dashes.strip().removesuffix(".").split())
