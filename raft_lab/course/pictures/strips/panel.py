"""Draw one panel of a strip: a row for each server, a count, and the customers.

It uses the parts of the still picture, in the colours of the light theme. `strip.css` exchanges these in a dark one.
"""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from itertools import accumulate, pairwise, zip_longest
from typing import NamedTuple

from raft_lab.base.words import counted, names
from raft_lab.course.clauses.panel_facts import Customer, Facts, PanelSlip, Row, SessionRow
from raft_lab.course.pictures.strips.facts import Tally, hue_in_panel
from raft_lab.course.pictures.strips.stopwatches import TimeAxis, describe_times
from raft_lab.view.palette import ACCENT, ALARM_GROUND, FLOOR, FONT, INK, OFF, PAPER, SOFT, WIRE
from raft_lab.view.picture.cards import slip_paper
from raft_lab.view.picture.clients import customer_head, ticket
from raft_lab.view.picture.pen import BOLD, CROWN, PLAIN, QUIET, SMALLEST_SIZE, Font, box, element, label, placed

_PADDING = 8
_GAP = 2.5
_HEADING_HEIGHT = 15
_LOWEST_ROW = 29
_HIGHEST_ROW = 46
_ROW_GAP = 2
_MOST_STRETCH = 16  # of a slip
_TO_BASELINE = 4.3  # from the middle of a line
_NOTE_HEIGHT = 20
_TEAR_HEIGHT = 9
_CARD_WIDTH = 54
_WIDE_CARD_WIDTH = 76  # for a longer name than a server's
_COLUMN_WIDTH = 32  # beside the logs, at least
_INDEX_MARGIN = 10  # from an index to the edge of its column, at least
_ARROW_WIDTH = 16
_COUNT_HEIGHT = 20
_SESSION_HEIGHT = 22
_SESSION_BASELINE = 15.5
_SESSION_WIDTH = 132
_CUSTOMERS_HEIGHT = 42
_CUSTOMER_WIDTH = 146
_NARROWEST = 312  # three such panels fit into JupyterLab on a laptop, and one into a phone
_NO_OP = "no-op"
_HUES = 8  # as in theme.css


class Panel(NamedTuple):
    """What a panel draws.

    Attributes:
        facts: the servers and the customers.
        notes: a few words beside a server, by its name.
        counted: what the `tallies` count, such as "Ben’s order", or ''.
        tallies: the count on each list.
        arrow: the sender and the receiver of the deciding message, if there is one.
        culprit: in a shift, the server that decides wrongly, or ''. It gets a blue ring.
    """

    facts: Facts
    notes: Mapping[str, str]
    counted: str
    tallies: Sequence[Tally]
    arrow: tuple[str, str] | None
    culprit: str = ""


class Layout:
    """The places that all panels of a clause share, so that nothing moves when the reader puts the clause back.

    The slips grow until they fill the width of a panel, and until it is as high as the `room`.
    """

    def __init__(self, panels: Sequence[Panel], room: int) -> None:
        rows = [row for panel in panels for row in panel.facts.rows]
        self.card_width = _CARD_WIDTH if all(row.state is None for row in rows) else _WIDE_CARD_WIDTH
        self.has_column = bool(panels[0].facts.column)
        asides = [round(PLAIN.width_of(row.aside)) for row in rows if row.aside]
        self.column_width = max(_COLUMN_WIDTH, *asides) if asides else 0
        columns = [max(column) + _GAP for column in zip_longest(*map(_widths_of_places, rows), fillvalue=0)]
        first_left = _PADDING + self.card_width + 4
        self.lefts = list(accumulate(columns, initial=first_left))
        self.width = max(_NARROWEST, self._needed_width(panels))
        stretch = min((self.width - self._needed_width(panels)) // max(len(columns), 1), _MOST_STRETCH)
        self.lefts = list(accumulate((column + stretch for column in columns), initial=first_left))

        has_indexes = any(panel.facts.first_index for panel in panels)
        heading_left = self.width - _PADDING - QUIET.width_of(panels[0].facts.column)
        is_crowded = has_indexes and self.lefts[-1] - _INDEX_MARGIN > heading_left
        self.index_baseline = _HEADING_HEIGHT + (SMALLEST_SIZE if is_crowded else 0)
        tears = {tear for panel in panels for tear in panel.facts.tears}
        watches = [panel.facts.stopwatches for panel in panels if panel.facts.stopwatches]
        self.axis = TimeAxis(watches, _PADDING, self.width - _PADDING) if watches else None
        axis = self.axis.height + 3 if self.axis else 0
        sessions = _SESSION_HEIGHT * max(len(panel.facts.sessions) for panel in panels)
        count = _COUNT_HEIGHT if any(panel.tallies for panel in panels) else 0
        customers = _CUSTOMERS_HEIGHT if any(panel.facts.customers for panel in panels) else 0
        y = _PADDING + (self.index_baseline - 4 if self.has_column or has_indexes else 0)
        row_count = len(panels[0].facts.rows)
        free = room - y - _TEAR_HEIGHT * len(tears) - axis - sessions - count - customers
        row_height = min(max(free // max(row_count, 1), _LOWEST_ROW), _HIGHEST_ROW)
        self.slip_height = row_height - _ROW_GAP
        self.tops = []
        for number in range(row_count):
            y += _TEAR_HEIGHT if number in tears else 0
            self.tops.append(y)
            y += row_height
        self.axis_top = y + 3
        self.sessions_top = y + axis
        self.count_top = self.sessions_top + sessions
        self.customers_top = self.count_top + count
        self.height = self.customers_top + customers + 4

    def _needed_width(self, panels: Sequence[Panel]) -> int:
        ends = [self._right_of(row, panel) for panel in panels for row in panel.facts.rows]
        ends += [self.arrow_left(panel) + _ARROW_WIDTH for panel in panels if panel.arrow]
        return round(max(ends)) + self.column_width + _PADDING

    def note_left(self, row: Row) -> float:
        """Return where a row's log ends."""
        return self.lefts[row.places] + (QUIET.width_of(_lack_in_words(row)) if row.lacks else 0)

    def _right_of(self, row: Row, panel: Panel) -> float:
        return self.note_left(row) + _note_width(panel.notes.get(row.name, ""))

    def arrow_left(self, panel: Panel) -> float:
        """Return where the longest of the rows ends that a panel's arrow passes."""
        first, last = sorted(_rows_of_arrow(panel))
        return max(self._right_of(row, panel) for row in panel.facts.rows[first : last + 1])


def _rows_of_arrow(panel: Panel) -> list[int]:
    servers = [row.name for row in panel.facts.rows]
    return [servers.index(name) for name in panel.arrow or ()]


def _widths_of_places(row: Row) -> list[float]:
    return [_slip_width(slip) / slip.places for slip in row.slips for _ in range(slip.places)]


def _lines_on(slip: PanelSlip) -> tuple[str, str]:
    return slip.words or _NO_OP, slip.tag or f"term {slip.term}"


def _slip_width(slip: PanelSlip) -> int:
    return round(max(map(PLAIN.width_of, _lines_on(slip))) * 0.8) + 6


def _note_width(words: str) -> float:
    return round(BOLD.width_of(words) * 0.86) + 14 if words else 0


def _lack_in_words(row: Row) -> str:
    return f"lacks {counted(row.lacks, 'entry', 'entries')}"


def drawing_of(panel: Panel, layout: Layout, *, is_parting: bool) -> str:
    """Draw a panel from (0, 0). The one in which the two runs part gets a blue frame."""
    facts, height = panel.facts, layout.slip_height
    ground = ALARM_GROUND if facts.is_disaster else FLOOR
    frame: dict[str, str | float] = {"stroke": ACCENT, "stroke_width": 3} if is_parting else {}
    parts = [box(1.5, 1.5, layout.width - 3, layout.height - 3, 12, fill=ground, **frame)]
    if layout.has_column:
        parts.append(label(layout.width - _PADDING, _HEADING_HEIGHT, facts.column, layout.width, QUIET, "end"))
    if facts.first_index:
        parts.append(_indexes(facts, layout))
    if layout.axis and facts.stopwatches:
        parts.append(placed(0, layout.axis_top, layout.axis.drawing_of(facts.stopwatches)))
    for row, top in zip(facts.rows, layout.tops, strict=True):
        parts.append(placed(0, top, _row(row, panel.notes.get(row.name, ""), layout)))
        if row.name == panel.culprit:
            ring = box(-1, -1, layout.card_width + 2, height + 2, 7, fill="none", stroke=ACCENT, stroke_width=3)
            parts.append(placed(_PADDING, top, ring))
    parts += [_tear(layout.tops[row] - _TEAR_HEIGHT / 2 - 2, layout.width) for row in facts.tears]
    if panel.arrow:
        start, end = (layout.tops[row] + height / 2 for row in _rows_of_arrow(panel))
        parts.append(_arrow(layout.arrow_left(panel) + 3, start, end))
    for number, session in enumerate(facts.sessions):
        parts.append(placed(0, layout.sessions_top + number * _SESSION_HEIGHT, _session(session, layout.width)))
    if panel.tallies:
        parts.append(label(_PADDING, layout.count_top + 13, _count_in_words(panel), layout.width - 2 * _PADDING))
    for number, customer in enumerate(facts.customers):
        left = _PADDING + number * _CUSTOMER_WIDTH
        parts.append(placed(left, layout.customers_top + _CUSTOMERS_HEIGHT / 2 - 1, _customer(customer, facts)))
    return "".join(parts)


def svg_of(drawing: str, width: float, height: float, **attributes: str) -> str:
    """Return a whole picture with the pen's usual settings."""
    return element(
        "svg",
        drawing,
        xmlns="http://www.w3.org/2000/svg",
        viewBox=f"0 0 {width:g} {height:g}",
        width=width,
        height=height,
        font_family=FONT,
        font_size=SMALLEST_SIZE,
        fill=INK,
        stroke_width=1.4,
        stroke_linecap="round",
        stroke_linejoin="round",
        **attributes,
    )


def _indexes(facts: Facts, layout: Layout) -> str:
    """Number the places of the logs, above the first row."""
    y = layout.index_baseline
    parts = [label(layout.lefts[0] - 4, y, "entry", layout.card_width, QUIET, "end")]
    for place in range(max(row.places for row in facts.rows)):
        left, right = layout.lefts[place : place + 2]
        parts.append(label((left + right - _GAP) / 2, y, str(facts.first_index + place), right - left, QUIET, "middle"))
    return "".join(parts)


def _row(row: Row, note: str, layout: Layout) -> str:
    height = layout.slip_height
    baseline = height / 2 + _TO_BASELINE
    parts = [placed(_PADDING, 0, _card(row, layout.card_width, height))]
    edges = [layout.lefts[place] for place in accumulate((slip.places for slip in row.slips), initial=0)]
    for slip, (left, right) in zip(row.slips, pairwise(edges), strict=True):
        parts.append(placed(left, 0, _slip(slip, right - left - _GAP, height)))
    if row.lacks:
        parts.append(label(layout.lefts[0], baseline, _lack_in_words(row), _NARROWEST, QUIET))
    if note:
        width = _note_width(note)
        words = label(width / 2, baseline, note, width - 10, Font(is_bold=True, colour=PAPER), "middle")
        paper = box(0, (height - _NOTE_HEIGHT) / 2, width, _NOTE_HEIGHT, 10, fill=ACCENT)
        parts.append(placed(layout.note_left(row), 0, paper, words))
    parts.append(label(layout.width - _PADDING, baseline, row.aside, layout.column_width + 4, BOLD, "end"))
    return "".join(parts)


def _middles_of_lines(height: int) -> tuple[float, float]:
    """Return where the two lines of a card or a slip are."""
    distance = round(height * 0.22, 1)
    return round(height / 2 - distance, 1), round(height / 2 + distance, 1)


def _card(row: Row, width: float, height: int) -> str:
    hue = hue_in_panel(row.term)
    paper, ink = (OFF, SOFT) if row.is_down else (hue.colour, hue.text)
    state = "down" if row.is_down else f"term {row.term}"
    upper, lower = _middles_of_lines(height)
    parts = [
        box(0, 0, width, height, 6, fill=paper, stroke=SOFT if row.is_down else INK),
        label(5, upper + _TO_BASELINE, row.name, width - (24 if row.leads else 9), Font(is_bold=True, colour=ink)),
        label(5, lower + _TO_BASELINE, state if row.state is None else row.state, width - 9, Font(colour=ink)),
    ]
    if row.leads:
        parts.append(placed(width - 11, upper, element("g", CROWN.replace(PAPER, ink), transform="scale(.7)")))
    return "".join(parts)


def _slip(slip: PanelSlip, width: float, height: int) -> str:
    hue, (words, tag) = hue_in_panel(slip.term), _lines_on(slip)
    upper, lower = _middles_of_lines(height)
    chip_width, chip_height = min(width - 3, PLAIN.width_of(tag) + 10), round(height * 0.42)
    parts = [
        slip_paper(width, height, hue, slip.is_committed),
        box((width - chip_width) / 2, lower - chip_height / 2, chip_width, chip_height, 4.5, fill=hue.colour),
        label(width / 2, upper + _TO_BASELINE, words, width - 5, PLAIN if slip.words else QUIET, "middle"),
        label(width / 2, lower + _TO_BASELINE, tag, width - 5, Font(colour=hue.text), "middle"),
    ]
    hue_name = f"pod-{-1 - slip.term}" if slip.term < 0 else str((slip.term - 1) % _HUES)
    return element("g", "".join(parts), data_slip="true", data_hue=hue_name)


def _whose_session(session: SessionRow) -> str:
    return f"Dan’s row on {', '.join(session.servers)}"


def _session(session: SessionRow, width: float) -> str:
    left = width - _PADDING - _SESSION_WIDTH
    parts = [label(_PADDING, _SESSION_BASELINE, _whose_session(session), left - _PADDING, QUIET)]
    words = label(left + 5, _SESSION_BASELINE, session.words or "no row", _SESSION_WIDTH - 10, BOLD)
    if session.words:
        paper = box(left, 1.5, _SESSION_WIDTH, _SESSION_HEIGHT - 3, 2, fill=PAPER, stroke=INK, stroke_width=1)
        words = element("g", paper + words, fill=INK)  # it stays white in a dark theme
    return "".join([*parts, words])


def _tear(y: float, width: float) -> str:
    tooth = 12
    teeth = int(width - 2 * _PADDING) // (2 * tooth)
    return element("path", d=f"M{_PADDING} {y + 2:g}" + f"l{tooth}-4 {tooth} 4" * teeth, fill="none", stroke=WIRE)


def _arrow(x: float, start: float, end: float) -> str:
    curve = f"M{x:g} {start:g}h3c11 0 11 {end - start:g} 0 {end - start:g}h-3"
    return element("path", d=f"{curve}m4.5-4.5-4.5 4.5 4.5 4.5", fill="none", stroke=ACCENT, stroke_width=1.8)


def _count_in_words(panel: Panel) -> str:
    counts = []
    for tally in panel.tallies:
        its_list = f" ({tally.list_name})" if tally.list_name else ""
        counts.append(f"{tally.have} of {tally.of}{its_list} {'✓' if tally.is_majority else '✗'}")
    return f"{panel.counted}: {', '.join(counts)}"


def _customer(customer: Customer, facts: Facts) -> str:
    """Draw a customer, with the middle of the head at y = 0. The widget puts the customer's own face in its place."""
    if facts.is_disaster:
        mood, state = "shocked", "served"
    elif customer.seat:
        mood, state = "happy", "served"
    else:
        mood, state = ("waiting", "waiting") if customer.is_waiting else ("sad", "refused")
    head = element("g", customer_head(state, is_victim=facts.is_disaster), transform="scale(.85)")
    parts = [placed(18, 0, element("g", head, data_customer=customer.name, data_mood=mood))]
    if customer.seat:
        parts += [
            label(39, 5, customer.name, 34, BOLD),
            placed(104, 0, element("g", ticket(customer.seat), fill=INK), turn=-3),
        ]
    else:
        room = 100 if len(facts.customers) > 1 else 100 + _CUSTOMER_WIDTH
        parts += [label(39, -2, customer.name, room, BOLD), label(39, 12, customer.fate, room, QUIET)]
    return "".join(parts)


def description_of(panel: Panel) -> str:
    """Say what a panel shows, for a reader who cannot see it."""
    facts = panel.facts
    alike: defaultdict[str, list[str]] = defaultdict(list)
    for row in facts.rows:
        alike[_describe_row(row, facts.column, panel.notes.get(row.name, ""))].append(row.name)
    sentences = [f"{names(servers)}: {description}." for description, servers in alike.items()]
    sentences += [f"Cut off from the rest: {names([row.name for row in facts.rows[tear:]])}." for tear in facts.tears]
    if facts.first_index > 1:
        sentences.append(f"These logs begin at entry {facts.first_index}.")
    if facts.stopwatches:
        sentences.append(describe_times(facts.stopwatches))
    sentences += [f"{_whose_session(session)}: {session.words or 'none'}." for session in facts.sessions]
    if panel.arrow:
        sentences.append("A message from {} has reached {}.".format(*panel.arrow))
    for tally in panel.tallies:
        verdict = "a majority" if tally.is_majority else "no majority"
        its_list = f", on the list “{tally.list_name}”" if tally.list_name else ""
        sentences.append(f"{panel.counted}{its_list}: {tally.have} of {tally.of}, {verdict}.")
    for customer in facts.customers:
        has = f"has a ticket for seat {customer.seat}" if customer.seat else customer.fate
        sentences.append(f"{customer.name} {has}.")
    return " ".join(sentences)


def _describe_slip(slip: PanelSlip) -> str:
    if slip.tag:
        return f"“{slip.words}” marked {slip.tag}"
    return f"“{slip.words or 'no-op'}” of term {slip.term}"


def _describe_row(row: Row, column: str, note: str) -> str:
    if row.is_down:
        return "down"
    parts = [f"leads term {row.term}" if row.leads else f"term {row.term}"]
    if row.state is not None:
        parts = [row.state] if row.state else []
    if row.lacks:
        parts.append(_lack_in_words(row))
    if row.slips:
        parts.append(f"has {names([_describe_slip(slip) for slip in row.slips])}")
    if row.aside:
        parts.append(f"{column} “{row.aside}”")
    return ", ".join(parts) + (f" ({note})" if note else "")
