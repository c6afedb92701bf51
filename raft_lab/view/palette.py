"""The lab's colours and fonts, for pictures that Python draws. They are those of the light theme in `theme.css`.

Vermilion (`ALARM` and its relatives) is only for broken promises, and yellow (`TICKET`) is only for tickets.
"""

from typing import NamedTuple

FONT = "Inter, system-ui, sans-serif"

PAPER = "#ffffff"
INK = "#22252b"
SOFT = "#565b64"  # quiet text
LINE = "#dedbd4"  # quiet borders
OFF = "#e7e7e8"  # a crashed server
FLOOR = "#f3eddf"
LIP = "#ddd2ba"  # the floor's front edge
WIRE = "#8f8672"
ACCENT = "#00629c"  # "look here"
TICKET = "#f7e659"
ALARM = "#c24400"  # under white text
ALARM_WASH = "#fff1e6"
ALARM_GROUND = "#ffdcc2"


class Hue(NamedTuple):
    """The colours of a term.

    Attributes:
        colour: the strong colour, as in the head of a server's card.
        text: the colour of text on the strong colour.
        tint: the pale colour, as in a committed entry. Text on it is `INK`.
    """

    colour: str
    text: str
    tint: str


_NO_TERM = Hue("#b7c1d0", "#16181c", "#eef0f4")
_HUES = (
    Hue("#6fc0ed", "#16181c", "#dcf0fb"),
    Hue("#eeab26", "#16181c", "#fbebcb"),
    Hue("#22b389", "#16181c", "#caede3"),
    Hue("#d78db5", "#16181c", "#f5e4ed"),
    Hue("#0072b2", "#ffffff", "#c2dded"),
    Hue("#9f7dff", "#16181c", "#e8e0ff"),
    Hue("#9fdd92", "#16181c", "#e8f7e5"),
    Hue("#885566", "#ffffff", "#e2d6da"),
)
_POD_HUES = (
    Hue("#96622f", "#ffffff", "#e3d7cc"),
    Hue("#b5b35c", "#16181c", "#edecd8"),
    Hue("#1d7780", "#ffffff", "#c7dadc"),
)


def hue_of_pod(position: int) -> Hue:
    """Return the colours of the pod at a position, from 0. No term has them. They repeat, so print the name, too."""
    return _POD_HUES[position % len(_POD_HUES)]


def hue_of(term: int) -> Hue:
    """Return the colours of a term. They repeat after eight terms, so always print the term's number, too.

    Args:
        term: a term, or 0 for the grey of something that has none.

    Example:
        >>> from raft_lab.view.palette import hue_of
        >>> hue_of(2).colour
        '#eeab26'
        >>> hue_of(10) == hue_of(2)
        True
    """
    if term <= 0:
        return _NO_TERM
    return _HUES[(term - 1) % len(_HUES)]
