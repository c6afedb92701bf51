"""The clients below the floor: who asked what, how far each request is from a majority, and who has a ticket."""

from raft_lab.base.words import counted
from raft_lab.view.palette import ALARM, INK, LINE, PAPER, SOFT, TICKET, hue_of
from raft_lab.view.payload import Json
from raft_lab.view.picture.cards import short_name
from raft_lab.view.picture.pen import (
    BOLD,
    HOURGLASS,
    INNER_WIDTH,
    MARGIN,
    PLAIN,
    QUIET,
    TICK,
    WIDTH,
    Block,
    Font,
    box,
    element,
    label,
    paragraph,
    placed,
    stacked,
)

_PER_ROW = 3
_GAP = 8
_PANEL_WIDTH = (INNER_WIDTH - (_PER_ROW - 1) * _GAP) // _PER_ROW
_PADDING = 12
_ROOM = _PANEL_WIDTH - 2 * _PADDING
_WORDS_LEFT = 60
_TICKET_ROOM = 66
_WIDEST_SOCKET = 40

_CLOTHES = ("#52688f", "#8a5a94", "#6f8f7a", "#8c6a55", "#4f7f86", "#7d5266")
_MOUTHS = {  # by the client's state
    "idle": "M-4 5q4 3 8 0",
    "waiting": "M-3 7l6-1",
    "at risk": "M-5 7q1.7-2 3.3 0t3.3 0 3.3 0",
    "served": "M-5 4q5 7 10 0z",
    "refused": "M-4 8q4-4 8 0",
    "lost": "M-4 8q4-4 8 0",
}
_SHOCKED_MOUTH = "M0 4a2.5 3 0 1 0 .1 0z"
_TERMINAL = box(-19, -13, 38, 30, 6) + element("path", d="M-11-4l6 5-6 5M0 7h9", fill="none", stroke=PAPER)
_TICKET_OUTLINE = "M-30-19H30V-4a4 4 0 0 0 0 8V19H-30V4a4 4 0 0 0 0-8z"


def clients(frame: Json) -> Block:
    """Draw a panel for each client. Those who asked the same server are next to each other."""
    order = {name: number for number, name in enumerate(frame["servers"])}
    everyone = frame.get("clients", {})
    names = sorted(everyone, key=lambda name: order.get(everyone[name]["server"], len(order)))
    rows = [_row(frame, names[start : start + _PER_ROW]) for start in range(0, len(names), _PER_ROW)]
    if more := frame.get("more_clients"):
        words = f"{counted(more, 'more client waits', 'more clients wait')}."
        rows.append(paragraph(MARGIN, words, INNER_WIDTH, QUIET))
    return stacked(*rows, gap=_GAP)


def _row(frame: Json, names: list[str]) -> Block:
    victims = frame.get("disaster", {}).get("victims", ())
    contents = {name: _content(frame, name, name in victims) for name in names}
    height = max(content.height for content in contents.values())
    pitch = _PANEL_WIDTH + _GAP
    left = (WIDTH - len(names) * pitch + _GAP) / 2
    panels = []
    for column, (name, content) in enumerate(contents.items()):
        paper = box(0, 0, _PANEL_WIDTH, height, 13, fill=PAPER, stroke=ALARM if name in victims else LINE)
        panels.append(placed(left + column * pitch, 0, paper, content.drawing))
    return Block("".join(panels), height)


def _content(frame: Json, name: str, is_victim: bool) -> Block:
    client = frame["clients"][name]
    tickets = client["tickets"]
    room = _PANEL_WIDTH - _WORDS_LEFT - _PADDING - (_TICKET_ROOM if tickets else 0)
    server = short_name(frame, client["server"])
    asked = f"asked {server}" if client["is_customer"] else f"to {server}: {client['request']}"
    head = [
        placed(32, 18, _customer(client, is_victim) if client["is_customer"] else _TERMINAL),
        label(_WORDS_LEFT, 14, name, room, Font(14, True)),
        label(_WORDS_LEFT, 30, client["words"], room),
        label(_WORDS_LEFT, 45, asked if server else "", room, QUIET),
        placed(_PANEL_WIDTH - 42, 24, ticket(tickets[-1]), turn=-6) if tickets else "",
    ]
    blocks = [Block("".join(head), 52)]
    if copies := client.get("copies"):
        blocks.append(paragraph(_PADDING, copies["about"], _ROOM, QUIET, max_lines=1))
        blocks += [_count(count, client["term"], bool(copies["why"])) for count in copies["counts"]]
        blocks.append(paragraph(_PADDING, copies["why"], _ROOM))
    return stacked(*blocks, gap=3, padding=9)


def _customer(client: Json, is_victim: bool) -> str:
    """Draw a head with shoulders around (0, 0)."""
    clothes = _CLOTHES[client["rank"] % len(_CLOTHES)]
    shoulders = element("path", d="M-19 31q0-18 19-18t19 18z", fill=clothes, stroke=INK)
    return shoulders + customer_head(client["state"], is_victim=is_victim)


def customer_head(state: str, *, is_victim: bool) -> str:
    """Draw a head around (0, 0). The mouth shows what has become of the order."""
    parts = [
        element("circle", r=16, fill=PAPER),
        element("path", d="M-5.5-3v1M5.5-3v1", stroke_width=3.4),
        element("path", d=_SHOCKED_MOUTH if is_victim else _MOUTHS[state], fill="none"),
    ]
    return element("g", "".join(parts), stroke=INK)


def ticket(seat: str) -> str:
    """Draw a ticket around (0, 0)."""
    paper = element("path", d=_TICKET_OUTLINE, fill=TICKET, stroke=INK)
    size = 19 if len(seat) <= 3 else 12
    return paper + label(0, -6, "SEAT", 46, BOLD, "middle") + label(0, 15, seat, 48, Font(size, True), "middle")


def _count(count: Json, term: int, is_in_vain: bool) -> Block:
    """Draw "2 of 5", and a socket for each voter, with a line after the quorum if its size is known."""
    members, have, need = count["members"], count["have"], count.get("need")
    is_quorum = count["is_quorum"] if need is None else have >= need
    is_enough = is_quorum and not is_in_vain
    if is_enough:
        verdict = "enough"
    elif is_quorum:
        verdict = "but…"
    else:
        verdict = "not yet" if need is None else f"needs {need}"
    group = f"{count['name']}: " if count["name"] else ""
    parts = [
        label(0, 17, f"{group}{have} of {len(members)}", _ROOM - 84, Font(20, True)),
        label(_ROOM - 19, 15, verdict, 62, BOLD if is_enough else PLAIN, "end"),
        placed(_ROOM - 7, 11, TICK if is_enough else HOURGLASS),
    ]
    pitch = min(_WIDEST_SOCKET, (_ROOM - 6) // len(members))
    for number, member in enumerate(members):
        is_before_line = need is None or number < need
        x = number * pitch + (0 if is_before_line else 6)
        if not member["counts"]:
            parts.append(box(x, 25, pitch - 4, 20, 5, fill="none", stroke=SOFT if is_before_line else LINE))
            continue
        hue = hue_of(member.get("term", term))
        parts.append(box(x, 25, pitch - 4, 20, 5, fill=hue.colour, stroke=INK))
        font = Font(12, True, hue.text)
        if font.width_of(member["id"]) <= pitch - 6:
            parts.append(label(x + pitch / 2 - 2, 39.5, member["id"], pitch, font, "middle"))
    if need is not None:
        parts.append(box(need * pitch, 22, 2, 26, 0))
    return Block(placed(_PADDING, 0, *parts), 49)
