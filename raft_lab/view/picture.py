"""A cluster as text and as a still SVG picture, for places without widgets. All lengths are in pixels."""

import math
import re
from collections.abc import Iterator
from html import escape
from itertools import combinations
from typing import NamedTuple

from raft_lab.raft import State
from raft_lab.sim import Cluster


class _TermColour(NamedTuple):
    colour: str
    tint: float  # how much of it is mixed into white as a background for text


class _Point(NamedTuple):
    x: float
    y: float


_TERM_COLOURS = (  # as in `theme.css`
    _TermColour("#56B4E9", 0.43),
    _TermColour("#E69F00", 0.88),
    _TermColour("#009E73", 0.99),
    _TermColour("#CC79A7", 1.0),
    _TermColour("#0072B2", 0.53),
    _TermColour("#D55E00", 0.97),
    _TermColour("#666666", 0.42),
    _TermColour("#F0E442", 0.42),
)
_NO_TERM = "#e6e8eb"
_INK = "#1f2328"
_PAPER = "#ffffff"
_FAINT = "#6a737d"

_ENTRIES_IN_TEXT = 6  # how many of the latest entries of a log the text shows
_ENTRIES_IN_PICTURE = 10
_LOGS_LEFT = 420  # the ring is left of this, and the logs are right of it
_LOGS_TOP = 80
_COLUMN_WIDTH = 62
_ROW_HEIGHT = 46
_CORNERS = {"candidate": 4, "leader": 6}  # servers in other roles are circles

_NOT_XML = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f\ufffe\uffff]")


def mimebundle(cluster: Cluster) -> dict[str, str]:
    """Return what a notebook shows for a cluster at the end of a cell."""
    return {"text/plain": text(cluster), "image/svg+xml": svg(cluster)}


def escaped(words: str) -> str:
    """Escape text for SVG and HTML. Replace characters that XML does not allow."""
    return escape(_NOT_XML.sub("\ufffd", words))


def clip(words: str, length: int) -> str:
    """Return words, or their beginning if they are longer than `length`."""
    return words if len(words) <= length else words[: length - 1] + "…"


def term_colour(term: int) -> str:
    """Return a term's colour, the same in every picture. Always print the term's number beside it."""
    if not term:
        return _NO_TERM
    return _TERM_COLOURS[(term - 1) % len(_TERM_COLOURS)].colour


def _term_background(term: int) -> str:
    """Return a term's colour, made light enough to be a background for text."""
    if not term:
        return _NO_TERM
    colour, tint = _TERM_COLOURS[(term - 1) % len(_TERM_COLOURS)]
    red_green_blue = bytes.fromhex(colour.removeprefix("#"))
    return "#" + bytes(round(255 - tint * (255 - channel)) for channel in red_green_blue).hex()


# --- Text ---
def text(cluster: Cluster) -> str:
    """Describe the current step in a few lines of text."""
    now = cluster.now
    lines = [f"Step {now.id}, {now.schedule.now_us / 1000:.1f} ms. {now.sentence}"]
    if cluster.modified:
        lines.append(f"  modified Raft: {cluster.modified}")
    for state in cluster.world.servers.values():
        role = cluster.world.role(state.id)
        vote = f"vote {state.voted_for}" if state.voted_for else "no vote"
        lines.append(f"  {state.id:<4}{role:<10} term {state.current_term:<3} {vote:<9} log {_log_text(state)}")
    notes = [*_network_notes(cluster), *(str(violation) for _, violation in cluster.violations)]
    lines.append("  " + "; ".join(notes))
    return "\n".join(lines)


def _log_text(state: State) -> str:
    """Return a server's latest entries as `index:command(term)`, with a tick after each committed one."""
    log = state.log
    first_shown = max(log.first_index, log.last_index - _ENTRIES_IN_TEXT + 1)
    words = ["…"] if first_shown > log.first_index else []
    for index, entry in enumerate(log.after(first_shown - 1), first_shown):
        tick = "✓" if index <= state.commit_index else ""
        words.append(f"{index}:{entry.value}({entry.term}){tick}")
    return "  ".join(words) or "empty"


def _network_notes(cluster: Cluster) -> Iterator[str]:
    count = len(cluster.schedule.flights)
    yield "1 message in flight" if count == 1 else f"{count} messages in flight"
    if cuts := sorted(cluster.world.cuts):
        yield "links cut: " + ", ".join(f"{src}→{dst}" for src, dst in cuts)
    if latencies := sorted(cluster.schedule.latencies.items()):
        yield "latency: " + ", ".join(f"{src}→{dst} {us / 1000:g} ms" for (src, dst), us in latencies)


# --- The picture ---
def svg(cluster: Cluster) -> str:
    """Draw the current step: the ring of servers, with their logs beside it."""
    last_index = max(state.log.last_index for state in cluster.world.servers.values())
    indexes = range(max(1, last_index - _ENTRIES_IN_PICTURE + 1), last_index + 1)
    names_width = max(84, 8 + 8 * max(map(len, cluster.servers)))
    entries_left = _LOGS_LEFT + names_width
    width = entries_left + max(4, len(indexes)) * _COLUMN_WIDTH
    height = max(360, 120 + len(cluster.servers) * _ROW_HEIGHT)
    line_length = width // 7  # in characters
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" width="{width}" height="{height}" '
        f'role="img" font-family="system-ui, sans-serif" font-size="13" fill="{_INK}">',
        f"<title>{escaped(text(cluster))}</title>",
        f'<rect width="{width}" height="{height}" rx="8" fill="{_PAPER}" stroke="#d0d7de"/>',
        f'<text x="20" y="30" font-size="14">{escaped(clip(str(cluster.now.sentence), line_length))}</text>',
        *_draw_ring(cluster, centre=_Point(200, 60 + (height - 60) / 2), radius=min(130, (height - 150) / 2)),
        *_draw_logs(cluster, indexes, entries_left),
    ]
    if cluster.modified:
        warning = escaped(clip(f"modified Raft: {cluster.modified}", line_length))
        parts.append(f'<text x="20" y="50" font-weight="600" fill="#b3261e">{warning}</text>')
    return "".join([*parts, "</svg>"])


def _polygon(centre: _Point, radius: float, corners: int) -> list[_Point]:
    """Return the corners of a regular polygon, clockwise from the top."""
    angles = [2 * math.pi * number / corners for number in range(corners)]
    return [_Point(centre.x + radius * math.sin(angle), centre.y - radius * math.cos(angle)) for angle in angles]


def _draw_ring(cluster: Cluster, centre: _Point, radius: float) -> Iterator[str]:
    places = dict(zip(cluster.servers, _polygon(centre, radius, len(cluster.servers)), strict=True))
    yield from _draw_links(cluster, places)
    yield from _draw_messages(cluster, places)
    for name, place in places.items():
        yield from _draw_server(cluster[name], cluster.world.role(name), place)


def _draw_links(cluster: Cluster, places: dict[str, _Point]) -> Iterator[str]:
    cuts = cluster.world.cuts
    for first, second in combinations(places, 2):
        is_cut = (first, second) in cuts or (second, first) in cuts
        stroke = 'stroke="#D55E00" stroke-dasharray="3 5"' if is_cut else 'stroke="#d0d7de"'
        start, end = places[first], places[second]
        yield f'<path d="M{start.x:.1f} {start.y:.1f}L{end.x:.1f} {end.y:.1f}" {stroke}/>'


def _draw_messages(cluster: Cluster, places: dict[str, _Point]) -> Iterator[str]:
    for number, flight in enumerate(cluster.schedule.flights):
        message = flight.message
        start, end = places[message.src], places[message.dst]
        along = 0.3 + 0.1 * (number % 4)  # so that messages on the same link do not hide each other
        x = start.x + (end.x - start.x) * along
        y = start.y + (end.y - start.y) * along
        title = escaped(f"{type(message).__name__} {message.src}→{message.dst}")
        yield f'<circle cx="{x:.1f}" cy="{y:.1f}" r="5" fill="{_PAPER}" stroke="{_INK}"><title>{title}</title></circle>'


def _draw_server(state: State, role: str, place: _Point) -> Iterator[str]:
    x, y = place
    fill = _NO_TERM if role == "crashed" else _term_background(state.current_term)
    stroke_width = 3.5 if role == "leader" else 1.5
    outline = f'fill="{fill}" stroke="{_INK}" stroke-width="{stroke_width}"'
    if role == "crashed":
        outline += ' stroke-dasharray="4 4"'
    if role in _CORNERS:
        points = " ".join(f"{corner.x:.1f},{corner.y:.1f}" for corner in _polygon(place, 32, _CORNERS[role]))
        yield f'<polygon points="{points}" {outline} stroke-linejoin="round"/>'
    else:
        yield f'<circle cx="{x:.1f}" cy="{y:.1f}" r="27" {outline}/>'
    yield f'<text x="{x:.1f}" y="{y - 2:.1f}" text-anchor="middle" font-weight="600">{escaped(state.id)}</text>'
    yield f'<text x="{x:.1f}" y="{y + 13:.1f}" text-anchor="middle" font-size="11">term {state.current_term}</text>'
    yield f'<text x="{x:.1f}" y="{y + 46:.1f}" text-anchor="middle" font-size="11">{role}</text>'


def _draw_logs(cluster: Cluster, indexes: range, entries_left: int) -> Iterator[str]:
    """Draw a table with a column for each of these indexes, and a row for each server."""
    column_left = {index: entries_left + _COLUMN_WIDTH * column for column, index in enumerate(indexes)}
    for index, x in column_left.items():
        yield f'<text x="{x + 29}" y="{_LOGS_TOP - 12}" text-anchor="middle" font-size="11" fill="{_FAINT}">'
        yield f"{index}</text>"
    for row, state in enumerate(cluster.world.servers.values()):
        y = _LOGS_TOP + row * _ROW_HEIGHT
        role = cluster.world.role(state.id)
        yield f'<text x="{_LOGS_LEFT}" y="{y + 17}" font-weight="600">{escaped(state.id)}</text>'
        yield f'<text x="{_LOGS_LEFT}" y="{y + 32}" font-size="11" fill="{_FAINT}">{role}</text>'
        for index, x in column_left.items():
            if state.log.first_index <= index <= state.log.last_index:
                yield _draw_entry(state, index, x, y)


def _draw_entry(state: State, index: int, x: int, y: int) -> str:
    entry = state.log.entry(index)
    fill = _term_background(entry.term)
    edge = 'stroke-width="2.5"' if index <= state.commit_index else 'stroke-dasharray="4 3"'
    command = escaped(clip(str(entry.value), 9))
    return (
        f'<rect x="{x}" y="{y}" width="58" height="38" rx="4" fill="{fill}" stroke="{_INK}" {edge}/>'
        f'<text x="{x + 29}" y="{y + 16}" text-anchor="middle" font-size="11">{command}</text>'
        f'<text x="{x + 29}" y="{y + 31}" text-anchor="middle" font-size="10">term {entry.term}</text>'
    )
