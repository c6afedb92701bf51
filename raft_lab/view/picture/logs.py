"""The logs: a shelf for each server, with its latest entries as slips, aligned by index."""

import zlib

from raft_lab.view.palette import FLOOR, INK, OFF, PAPER, SOFT, hue_of
from raft_lab.view.payload import Json
from raft_lab.view.picture.cards import (
    LEADING_ROLES,
    entry_lines,
    known_commit_index,
    role_words,
    short_name,
    slip_paper,
    term_words,
)
from raft_lab.view.picture.pen import (
    HOURGLASS,
    INNER_WIDTH,
    MARGIN,
    PLAIN,
    QUIET,
    TICK,
    Block,
    Font,
    box,
    element,
    label,
    placed,
)

_MAX_COLUMNS = 7
_WIDEST_COLUMN = 176
_NARROWEST_WITH_STATE = 140  # a narrower slip has only the sign for "committed" or "pending"
_NAME_WIDTH = 116
_GAP = 4
_HEADING_HEIGHT = 20
_SHELF_HEIGHT = 36
_ROW_HEIGHT = 39
_ROLES_WITHOUT_LOG = ("primary", "backup")


def logs(frame: Json) -> Block:
    """Draw the latest entries of all logs, or nothing if there are none."""
    servers = frame["servers"]
    last_index = max(server["last_index"] for server in servers.values())
    if last_index == 0 or any(server["role"] in _ROLES_WITHOUT_LOG for server in servers.values()):
        return Block()
    indexes = range(max(1, last_index - _MAX_COLUMNS + 1), last_index + 1)
    pitch = min(_WIDEST_COLUMN, (INNER_WIDTH - _NAME_WIDTH) // len(indexes))
    lefts = {index: _NAME_WIDTH + _GAP + column * pitch for column, index in enumerate(indexes)}
    width = pitch - _GAP
    parts = [label(2, 13, "The logs", _NAME_WIDTH, QUIET)]
    parts += [label(x + width / 2, 13, f"entry {index}", width, QUIET, "middle") for index, x in lefts.items()]

    slips: dict[str, str] = {}  # by id; most slips are in every log, so each is written only once
    for row, (name, server) in enumerate(servers.items()):
        shelf = [box(0, 0, INNER_WIDTH, _SHELF_HEIGHT, 8, fill=FLOOR), _name_card(frame, name)]
        shelf.append(_earlier_entries(server, indexes, pitch))
        for index, x in lefts.items():
            if entry := server["log"].get(str(index)):
                slip = _slip(entry, index <= known_commit_index(server), width)
                slip_id = f"s{zlib.crc32(slip.encode()):x}"  # several pictures on one page share their ids
                slips[slip_id] = slip
                shelf.append(f'<use x="{x}" xlink:href="#{slip_id}"/>')
        parts.append(placed(0, _HEADING_HEIGHT + row * _ROW_HEIGHT, *shelf))
    definitions = element("defs", "".join(element("g", slip, id=slip_id) for slip_id, slip in slips.items()))
    return Block(definitions + placed(MARGIN, 0, *parts), _HEADING_HEIGHT + len(servers) * _ROW_HEIGHT + _GAP)


def _name_card(frame: Json, name: str) -> str:
    """Draw the small card at the beginning of a shelf. A leader's is dark, like its sign."""
    server = frame["servers"][name]
    role = role_words(frame, name)
    if role in LEADING_ROLES:
        paper, ink = INK, PAPER
    else:
        paper, ink = (OFF, SOFT) if server["crashed"] else (PAPER, INK)
    stripe = paper if server["crashed"] else hue_of(server["term"]).colour
    parts = [
        box(0, 0, _NAME_WIDTH, _SHELF_HEIGHT, 7, fill=paper, stroke=INK),
        box(3, 4, 6, _SHELF_HEIGHT - 8, 3, fill=stripe),
        label(14, 15, short_name(frame, name), _NAME_WIDTH - 18, Font(13, True, ink)),
        label(14, 30, role, _NAME_WIDTH - 18, Font(colour=ink)),
    ]
    return "".join(parts)


def _earlier_entries(server: Json, indexes: range, pitch: int) -> str:
    """Draw a snapshot over the columns that it replaces, or say where a log ends that reaches no column."""
    left = _NAME_WIDTH + _GAP
    last_index, replaced = server["last_index"], server["first_index"] - 1
    if last_index < indexes.start:
        return label(left + 8, 22, f"ends at entry {last_index}" if last_index else "no entries", 300, QUIET)
    if replaced < indexes.start:
        return ""
    width = (replaced - indexes.start + 1) * pitch - _GAP
    paper = slip_paper(width, _SHELF_HEIGHT, hue_of(server["snapshot"]["term"]), is_committed=True)
    return placed(left, 0, paper, label(7, 15, "snapshot", width - 12), label(7, 30, f"to {replaced}", width - 12))


def _slip(entry: Json, is_committed: bool, width: int) -> str:
    first, second = entry_lines(entry)
    words = f"{first} · {second}" if "customer" in entry else f"{first} {second}".strip()
    if entry["kind"] == "configuration" and PLAIN.width_of(words) > width:
        words = second
    hue = hue_of(entry["term"])
    parts = [
        slip_paper(width, _SHELF_HEIGHT, hue, is_committed),
        label(6, 14, words, width - 11, QUIET if entry["kind"] == "no-op" else PLAIN),
        placed(width - 11, 26, TICK if is_committed else HOURGLASS),
    ]
    if term := term_words(entry["term"]):
        parts += [box(5, 19, 52, 14, 4, fill=hue.colour), label(31, 30, term, 48, Font(colour=hue.text), "middle")]
    if width >= _NARROWEST_WITH_STATE:
        parts.append(label(width - 21, 30, "committed" if is_committed else "pending", width - 82, PLAIN, "end"))
    return "".join(parts)
