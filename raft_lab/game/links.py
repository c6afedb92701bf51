"""A level, and perhaps a win of it, as the end of an address: "3", or "0;v1t1s11e2s22".

The level comes before the semicolon. After it come the version of the format and the moves. Each move is a letter and
the numbers of its servers, so that a link gives no solution away at a glance:

    t14  tear S1 S4      c23  cut S2-S3          j   join              e2  timer S2    s21  the second customer to S1
    r2   restart S2      d12  S1 dismisses S2    h1  S1 moves house    l2  late S2     g    go on
    p2   the move before pauses after 2 hops

Chat programs treat no letter or digit as markup or as the end of a link. A link has no score and no checksum: its
moves are made again, and they must win.
"""

import re
from typing import NamedTuple
from urllib.parse import unquote

from raft_lab.base.errors import RaftLabError
from raft_lab.game import moves
from raft_lab.game.level import Level
from raft_lab.game.levels import LEVELS
from raft_lab.game.notation import Choice
from raft_lab.game.play import Play

VERSION = 1
MAX_MOVES_IN_LINK = 60
MAX_LINK_CHARS = 500
"""That is enough characters for `MAX_MOVES_IN_LINK` moves."""

_LETTERS = {
    "tear": "t",
    "cut": "c",
    "join": "j",
    "timer": "e",
    "send": "s",
    "restart": "r",
    "dismiss": "d",
    "move house": "h",
    "late": "l",
    "go on": "g",
}
_LINK = re.compile(r"(?P<level>[0-9]{1,3})(?:;v(?P<version>[1-9][0-9]{0,2})(?P<moves>.*))?")
_MOVE = re.compile(r"(?P<move>[a-z][0-9]*)(?:p(?P<hops>[0-9]{1,3}))?")
_END_OF_SENTENCE = " \t\r\n.,;:!?)]>\"'”’*_/"
_DAMAGED = "This link is damaged or incomplete. Ask for a new one."


class BadLink(RaftLabError):
    """A link names no level, or its moves do not win. The message is for players, and never quotes the link."""


class Linked(NamedTuple):
    """What a link leads to.

    Attributes:
        level: one of `LEVELS`.
        win: the attempt of the player who made the link, or None if it only names the level.
    """

    level: Level
    win: Play | None


def link_to(play: Play) -> str:
    """Return the link to a won attempt at one of `LEVELS`. Return "" for any other, or if it has too many moves."""
    if play.level not in LEVELS or not play.won or len(play.made) > MAX_MOVES_IN_LINK:
        return ""
    codes = []
    for move, pause in (made.choice for made in play.made):
        codes.append(_code_of(move, play.level))
        if pause is not None:
            codes.append(f"p{pause}")
    return f"{play.level.number};v{VERSION}{''.join(codes)}"


def read_link(link: str) -> Linked:
    """Return what a link leads to. Letter case, percent signs and the punctuation of a sentence do not matter.

    Args:
        link: what follows the "#" in the address.

    Raises:
        BadLink: it is damaged, too long or from a later version.
    """
    if len(link) > MAX_LINK_CHARS:
        raise BadLink("This link is too long to be a link of the game.")
    parts = _LINK.fullmatch(unquote(link).lower().strip(_END_OF_SENTENCE))
    if parts is None:
        raise BadLink(_DAMAGED)
    if int(parts["version"] or VERSION) > VERSION:
        raise BadLink("This link needs a later version of the game.")
    if int(parts["level"]) >= len(LEVELS):
        raise BadLink(f"This link leads to no level. The levels are 0 to {len(LEVELS) - 1}.")
    level = LEVELS[int(parts["level"])]
    return Linked(level, _replay(level, parts["moves"]) if parts["version"] else None)


def _replay(level: Level, codes: str) -> Play:
    """Make the moves of a link, and check that they win."""
    play = Play(level)
    by_code = {_code_of(move, level): move for move in play.referee.moves}
    written = list(_MOVE.finditer(codes))
    if len(written) > MAX_MOVES_IN_LINK or "".join(one[0] for one in written) != codes:
        raise BadLink(_DAMAGED)
    try:
        for one in written:
            play.make(Choice(by_code[one["move"]], int(one["hops"]) if one["hops"] else None))
    except (KeyError, moves.MoveRefused):
        raise BadLink(_DAMAGED) from None
    if not play.won:
        raise BadLink(_DAMAGED)
    return play


def _code_of(move: moves.Move, level: Level) -> str:
    customers = [order.customer for order in level.board.customers]
    numbers = {name: number for names in (level.board.servers, customers) for number, name in enumerate(names, 1)}
    return _LETTERS[move.kind] + "".join(str(numbers[name]) for name in moves.names_in(move))
