"""Read and make a student's line of moves. The cell and the grader both do it here, so they agree on what counts."""

import re
from collections.abc import Iterable

from raft_lab.game.moves import MoveRefused
from raft_lab.game.notation import MAX_LINE_CHARS, Choice
from raft_lab.game.play import Play

_SERVER = r"s ?(\d)"
_SPELLINGS = {
    rf"(?:tear|cut)(?:[ -]?off)? ?{_SERVER}": "tear S{}",
    r"join": "join",
    rf"timer ?{_SERVER}": "timer S{}",
    rf"(?:send )?([a-z]{{1,20}}) ?(?:\bto|[-=]{{1,2}}>|→) ?{_SERVER}": "{} to S{}",
    rf"{_SERVER} dismiss(?:es)? {_SERVER}": "S{} dismisses S{}",
}
_ANY_MOVE = re.compile(rf"\b(?:{'|'.join(_SPELLINGS)})\b", re.IGNORECASE)
_BETWEEN_MOVES = re.compile(r"(?:[\W\d]|(?:and|then)\b)*")  # punctuation, and the numbers of a list


def in_standard_form(typed: str) -> str:
    """Return a line such as "1. cut off s1 2. Ben -> S2" as "tear S1, Ben to S2".

    Return the text unchanged if any word in it is not part of a move, so that nothing is guessed.
    """
    if not isinstance(typed, str) or len(typed) > MAX_LINE_CHARS:
        return typed  # the game explains what is wrong with it
    rest = " ".join(typed.casefold().split())
    moves = []
    while rest := _BETWEEN_MOVES.sub("", rest, count=1):
        for spelling, standard in _SPELLINGS.items():
            if found := re.match(rf"{spelling}\b", rest):
                moves.append(standard.format(*map(str.title, found.groups())))
                rest = rest[found.end() :]
                break
        else:
            return typed
    return ", ".join(moves) or typed


def moves_mentioned(text: str) -> list[str]:
    """Return the parts of any text that look like moves, as they are spelled there."""
    return [found[0] for found in _ANY_MOVE.finditer(" ".join(text.split()))]


def make_until_won(play: Play, choices: Iterable[Choice]) -> None:
    """Make moves until the goal is reached. Raise `MoveRefused` at the first one that is not possible."""
    for number, choice in enumerate(choices, start=1):
        if play.won:
            return
        try:
            play.make(choice)
        except MoveRefused as refusal:
            raise MoveRefused(f"Move {number}, “{choice}”, is not possible. {refusal}") from None
