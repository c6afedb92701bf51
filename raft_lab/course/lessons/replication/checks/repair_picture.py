"""Draw how a leader's `next_index` goes back along two logs, as HTML for a verdict.

The terms have the lab's colours. Lines and words take the colour of the notebook's text, so they suit both themes.
"""

from collections.abc import Mapping, Sequence
from itertools import pairwise
from typing import NamedTuple

from raft_lab.base.words import counted
from raft_lab.view.palette import hue_of

# Lengths in pixels
_LABELS_WIDTH = 96
_COLUMN = 46
_SLIP_WIDTH, _SLIP_HEIGHT = 40, 28
_LEADER_Y, _FOLLOWER_Y = 36, 70
_FIRST_WALK_Y, _WALK_HEIGHT = 122, 50
_RADIUS = 10
_COUNT_WIDTH = 110

_LINE = 'fill="none" stroke="currentColor" stroke-width="1.6" stroke-linecap="round" stroke-linejoin="round"'
_CROSS = "m-4 -4l8 8m0 -8l-8 8"
_TICK = "m-5 0l3.5 4l6.5 -8"
_ARROW_TIP = "m1 -7l-1 7l7 -1"


class Walk(NamedTuple):
    """The requests that a leader has sent to one follower.

    Attributes:
        next_indexes: the leader's `next_index` at each request.
        is_accepted: whether the follower has accepted the last request. It has refused all others.
    """

    next_indexes: Sequence[int]
    is_accepted: bool

    @property
    def refusals(self) -> int:
        """How many requests the follower has refused."""
        return len(self.next_indexes) - self.is_accepted


def repair_picture(leader: Sequence[int], follower: Sequence[int], walks: Mapping[str, Walk]) -> str:
    """Return a picture of two logs, and of each walk below them.

    Args:
        leader: the terms in the leader's log, without its no-op.
        follower: the terms in the follower's log.
        walks: the walks by their labels.
    """
    columns = max(len(leader) + 1, len(follower))
    parts = [_text(_middle(index), 12, index, "opacity:0.75") for index in range(1, columns + 1)]
    parts += [_label(12, "entry"), *_log(_LEADER_Y, "leader", [*leader, 0]), *_log(_FOLLOWER_Y, "follower", follower)]
    for row, (label, walk) in enumerate(walks.items()):
        parts += _walk(_FIRST_WALK_Y + row * _WALK_HEIGHT, label, walk, columns)
    width = _LABELS_WIDTH + columns * _COLUMN + _COUNT_WIDTH
    height = _FIRST_WALK_Y + (len(walks) - 1) * _WALK_HEIGHT + 2 * _RADIUS
    drawing = (
        f'<svg role="img" aria-label="{_in_words(leader, follower, walks)}" width="{width}" height="{height}" '
        f'style="max-width:none;font-size:13px">{"".join(parts)}</svg>'
    )
    legend = "Each slip shows its term. Each circle marks next_index in one request: a cross means refused."
    return (
        f'<div tabindex="0" style="margin:12px 0 0;overflow-x:auto">{drawing}</div>'
        f'<div style="font-size:13px;opacity:0.8">{legend}</div>'
    )


def _in_words(leader: Sequence[int], follower: Sequence[int], walks: Mapping[str, Walk]) -> str:
    sentences = [f"The leader has the terms {_listed(leader)}, and the follower has {_listed(follower)}."]
    sentences += [f"With {label}, next_index is {_listed(walk.next_indexes)}." for label, walk in walks.items()]
    return " ".join(sentences)


def _listed(numbers: Sequence[int]) -> str:
    return ", ".join(map(str, numbers))


def _log(y: int, label: str, terms: Sequence[int]) -> list[str]:
    """Return one row of slips. Term 0 stands for the leader's no-op."""
    parts = [_label(y, label)]
    for index, term in enumerate(terms, start=1):
        x, hue = _middle(index), hue_of(term)
        parts.append(
            f'<rect x="{x - _SLIP_WIDTH / 2}" y="{y - _SLIP_HEIGHT / 2}" width="{_SLIP_WIDTH}" height="{_SLIP_HEIGHT}" '
            f'rx="7" fill="{hue.colour}"/>'
        )
        font = "font-weight:700" if term else "font-size:12px"
        parts.append(_text(x, y, term or "no-op", f"fill:{hue.text};{font}"))
    return parts


def _walk(y: int, label: str, walk: Walk, columns: int) -> list[str]:
    """Return a circle for each request, an arrow from each to the next, and the number of refusals."""
    parts = [_label(y, label)]
    top = y - _RADIUS - 2
    for start, end in pairwise(map(_middle, walk.next_indexes)):
        if end < start:
            arc = f"M{start - 5} {top}C{start - 18} {top - 15} {end + 18} {top - 15} {end + 5} {top}"
            parts.append(f'<path d="{arc}{_ARROW_TIP}" {_LINE}/>')
    for number, next_index in enumerate(walk.next_indexes):
        x = _middle(next_index)
        sign = _CROSS if number < walk.refusals else _TICK
        parts.append(f'<circle cx="{x}" cy="{y}" r="{_RADIUS}" {_LINE}/><path d="M{x} {y}{sign}" {_LINE}/>')
    count = counted(walk.refusals, "refusal")
    return [*parts, _text(_middle(columns + 1) - 12, y, count, "text-anchor:start;font-weight:700;font-size:15px")]


def _middle(index: int) -> int:
    return _LABELS_WIDTH + index * _COLUMN - _COLUMN // 2


def _label(y: int, words: str) -> str:
    return _text(0, y, words, "text-anchor:start")


def _text(x: int, y: int, words: object, style: str) -> str:
    return f'<text x="{x}" y="{y + 4.5}" style="fill:currentColor;text-anchor:middle;{style}">{words}</text>'
