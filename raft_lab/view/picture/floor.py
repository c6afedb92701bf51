"""The network as a floor with rows of cards. A partition tears it, and a joint configuration gets two outlines."""

import math
from collections.abc import Iterator, Sequence
from itertools import groupby

from raft_lab.view.palette import ACCENT, FLOOR, INK, LIP, PAPER
from raft_lab.view.payload import Json
from raft_lab.view.picture.cards import CARD_HEIGHT, CARD_WIDTH, LEADING_ROLES, card, role_words
from raft_lab.view.picture.pen import INNER_WIDTH, MARGIN, QUIET, Block, Font, box, element, label, placed, stacked

_MAX_COLUMNS = 5
_HAT_ROOM = 38
_AWNING_ROOM = 56
_OUTLINE_ROOM = 20  # above the hats
_FOOT_ROOM = 24
_LIP_HEIGHT = 6
_TOOTH_HEIGHT = 22  # of a tear

Group = Sequence[str]


def partition_of(frame: Json) -> list[list[str]]:
    """Return the groups of servers between which all links are cut in both directions."""
    cuts = frame["cuts"]
    groups = []
    ungrouped = list(frame["servers"])
    while ungrouped:
        connected = [ungrouped.pop(0)]
        for member in connected:  # this also visits the members that are added below
            apart = [other for other in ungrouped if f"{member}>{other}" in cuts and f"{other}>{member}" in cuts]
            connected += [other for other in ungrouped if other not in apart]
            ungrouped = apart
        groups.append([name for name in frame["servers"] if name in connected])
    return groups


def floor(frame: Json, ground: str) -> Block:
    """Draw the floor with all cards. `ground` is the colour that shows through a tear."""
    slabs: list[list[Group]] = [[]]  # groups that do not fit beside each other go on separate slabs
    for group in partition_of(frame):
        if sum(map(_column_count, [*slabs[-1], group])) > _MAX_COLUMNS:
            slabs.append([])
        slabs[-1].append(sorted(group, key=lambda name: _place_in_move(frame, name)))
    gap = Block(label(MARGIN + INNER_WIDTH / 2, 14, "partition", 80, QUIET, "middle"), 20)
    blocks = [block for groups in slabs for block in (gap, _slab(frame, groups, ground))]
    return stacked(*blocks[1:])


def _row_count(group: Group) -> int:
    return math.ceil(len(group) / _MAX_COLUMNS)


def _column_count(group: Group) -> int:
    return math.ceil(len(group) / _row_count(group))


def _place_in_move(frame: Json, name: str) -> tuple[bool, bool]:
    """Sort the members of a joint configuration: those that leave, those that stay, those that join, and the rest."""
    old, new = frame["quorum"]["old"], frame["quorum"]["voters"]
    if name in old:
        return False, name in new
    return True, bool(old) and name not in new


def _slab(frame: Json, groups: Sequence[Group], ground: str) -> Block:
    """Draw groups beside each other on one piece of floor, with a tear between each two."""
    has_awning = "shop" in frame and any(role_words(frame, name) in LEADING_ROLES for name in frame["servers"])
    headroom = _AWNING_ROOM if has_awning else _HAT_ROOM
    is_joint = bool(frame["quorum"]["old"])
    if is_joint:
        headroom += _OUTLINE_ROOM
    row_height = headroom + CARD_HEIGHT + _FOOT_ROOM
    height = row_height * max(map(_row_count, groups))
    pitch = INNER_WIDTH / sum(map(_column_count, groups))
    parts = [
        box(MARGIN, _LIP_HEIGHT, INNER_WIDTH, height, 30, fill=LIP),
        box(MARGIN, 0, INNER_WIDTH, height, 30, fill=FLOOR),
    ]
    rows = []  # they lie on top of the tears
    left: float = MARGIN
    for group in groups:
        if group is not groups[0]:
            parts.append(_tear(left, height + _LIP_HEIGHT, ground))
        columns = _column_count(group)
        for row in range(_row_count(group)):
            names = group[row * columns : (row + 1) * columns]
            indent = left + (columns - len(names)) * pitch / 2
            middles = {name: indent + (column + 0.5) * pitch for column, name in enumerate(names)}
            cards = [placed(x, headroom, card(frame, name)) for name, x in middles.items()]
            rows.append(placed(0, row * row_height, *_outlines(frame, middles, row_height), *cards))
        left += columns * pitch
    return Block("".join(parts + rows), height + _LIP_HEIGHT + (12 if len(groups) > 1 else 0))


def _tear(x: float, height: float, ground: str) -> str:
    teeth = math.ceil(height / _TOOTH_HEIGHT)
    corners = " ".join(f"{4 if tooth % 2 else -4} {tooth * height / teeth:.0f}" for tooth in range(teeth + 1))
    edge = element("path", d=f"M{corners}", stroke=LIP, stroke_width=14, stroke_linecap="butt")
    gap = element("path", d=f"M-4-6V0L{corners}v6", stroke=ground, stroke_width=11)
    words = label(0, height + 13, "partition", 80, QUIET, "middle")
    return placed(x, 0, element("g", placed(-2, 0, edge) + gap, fill="none"), words)


def _outlines(frame: Json, middles: dict[str, float], row_height: float) -> Iterator[str]:
    """Draw a single outline around the old voters in a row, and a double one around the new voters."""
    old, new = frame["quorum"]["old"], frame["quorum"]["voters"]
    if not old:
        return
    for left, width in _stretches(middles, old, padding=8):
        yield box(left, 19, width, row_height - 33, 16, fill="none", stroke=INK, stroke_width=2)
        yield _tag(left + 54, 19, "Old list", INK)
    for left, width in _stretches(middles, new, padding=13):
        yield box(left, 12, width, row_height - 20, 20, fill="none", stroke=ACCENT, stroke_width=5)
        yield box(left, 12, width, row_height - 20, 20, fill="none", stroke=PAPER)
        yield _tag(left + width - 58, row_height - 8, "New list", ACCENT)


def _stretches(middles: dict[str, float], members: Group, padding: float) -> Iterator[tuple[float, float]]:
    """Return the left edge and the width of each stretch of members that stand next to each other."""
    for is_member, names in groupby(middles, key=lambda name: name in members):
        places = [middles[name] for name in names]
        if is_member:
            yield places[0] - CARD_WIDTH / 2 - padding, places[-1] - places[0] + CARD_WIDTH + 2 * padding


def _tag(x: float, y: float, words: str, colour: str) -> str:
    paper = box(-43, -10, 86, 20, 10, fill=PAPER, stroke=colour)
    return placed(x, y, paper, label(0, 4, words, 78, Font(12, True, colour), "middle"))
