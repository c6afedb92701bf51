"""Draw one panel of a strip: a row for each server, a count, and the customers.

It uses the parts of the still picture, in the colours of the light theme. `strip.css` exchanges these in a dark one.
"""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from itertools import accumulate, pairwise, zip_longest
from typing import NamedTuple

from raft_lab.base.words import counted, names
from raft_lab.sim.clauses.panel_facts import Customer, Facts, PanelSlip, Row, SessionRow
from raft_lab.view.palette import ACCENT, ALARM_GROUND, FLOOR, FONT, INK, OFF, PAPER, SOFT, WIRE, hue_of
from raft_lab.view.picture.cards import slip_paper
from raft_lab.view.picture.clients import customer_head, ticket
from raft_lab.view.picture.pen import BOLD, CROWN, PLAIN, QUIET, SMALLEST_SIZE, Font, box, element, label, placed
from raft_lab.view.strips.facts import Tally
from raft_lab.view.strips.stopwatches import TimeAxis, describe_times

_PADDING = 8
_GAP = 2.5
_HEADING_HEIGHT = 15
_ROW_HEIGHT = 26
_SLIP_HEIGHT = 22
_BASELINE = 15.5  # of the words in a row
_TEAR_HEIGHT = 9
_CARD_WIDTH = 80
_WIDE_CARD_WIDTH = 112  # for a longer name than a server's
_TERM_WIDTH = 14  # the coloured end of a slip
_COLUMN_WIDTH = 32  # beside the logs, at least
_ARROW_WIDTH = 16
_NO_OP_WIDTH = 26
_COUNT_HEIGHT = 20
_SESSION_HEIGHT = 22
_SESSION_WIDTH = 132
_CUSTOMERS_HEIGHT = 42
_CUSTOMER_WIDTH = 146
_NARROWEST = 312  # three such panels fit into JupyterLab on a laptop, and one into a phone
_NO_OP = "–"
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
    """The places that all panels of a clause share, so that nothing moves when the reader puts the clause back."""

    def __init__(self, panels: Sequence[Panel]) -> None:
        rows = [row for panel in panels for row in panel.facts.rows]
        columns = zip_longest(*map(_widths_of_places, rows), fillvalue=0)
        self.card_width = _CARD_WIDTH if all(row.state is None for row in rows) else _WIDE_CARD_WIDTH
        self.lefts = list(
            accumulate((max(column) + _GAP for column in columns), initial=_PADDING + self.card_width + 4)
        )
        self.has_column = bool(panels[0].facts.column)
        asides = [round(PLAIN.width_of(row.aside)) for row in rows if row.aside]
        self.column_width = max(_COLUMN_WIDTH, *asides) if asides else 0
        ends = [self._right_of(row, panel) for panel in panels for row in panel.facts.rows]
        ends += [self.arrow_left(panel) + _ARROW_WIDTH for panel in panels if panel.arrow]
        self.width = max(_NARROWEST, round(max(ends)) + self.column_width + _PADDING)

        tears = {tear for panel in panels for tear in panel.facts.tears}
        self.tops = []
        y = _PADDING + (_HEADING_HEIGHT - 4 if self.has_column or panels[0].facts.first_index else 0)
        for number in range(len(panels[0].facts.rows)):
            y += _TEAR_HEIGHT if number in tears else 0
            self.tops.append(y)
            y += _ROW_HEIGHT
        watches = [panel.facts.stopwatches for panel in panels if panel.facts.stopwatches]
        self.axis = TimeAxis(watches, _PADDING, self.width - _PADDING) if watches else None
        self.axis_top = y + 3
        y += self.axis.height + 3 if self.axis else 0
        self.sessions_top = y
        y += _SESSION_HEIGHT * max(len(panel.facts.sessions) for panel in panels)
        self.count_top = y
        self.customers_top = y + (_COUNT_HEIGHT if any(panel.tallies for panel in panels) else 0)
        has_customers = any(panel.facts.customers for panel in panels)
        self.height = self.customers_top + (_CUSTOMERS_HEIGHT if has_customers else 0) + 4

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


def _tag_width(slip: PanelSlip) -> int:
    return _TERM_WIDTH if len(slip.tag) < 2 else _TERM_WIDTH + 7


def _slip_width(slip: PanelSlip) -> int:
    return _tag_width(slip) + round(PLAIN.width_of(slip.words) * 0.9) + 5 if slip.words else _NO_OP_WIDTH


def _note_width(words: str) -> float:
    return round(BOLD.width_of(words) * 0.86) + 14 if words else 0


def _lack_in_words(row: Row) -> str:
    return f"lacks {counted(row.lacks, 'entry', 'entries')}"


def drawing_of(panel: Panel, layout: Layout, *, is_parting: bool) -> str:
    """Draw a panel from (0, 0). The one in which the two runs part gets a blue frame."""
    facts = panel.facts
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
            ring = box(-1, -1, layout.card_width + 2, _SLIP_HEIGHT + 2, 7, fill="none", stroke=ACCENT, stroke_width=3)
            parts.append(placed(_PADDING, top, ring))
    parts += [_tear(layout.tops[row] - _TEAR_HEIGHT / 2 - 2, layout.width) for row in facts.tears]
    if panel.arrow:
        start, end = (layout.tops[row] + _SLIP_HEIGHT / 2 for row in _rows_of_arrow(panel))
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
    y = _HEADING_HEIGHT
    parts = [label(layout.lefts[0] - 4, y, "entry", layout.card_width, QUIET, "end")]
    for place in range(max(row.places for row in facts.rows)):
        left, right = layout.lefts[place : place + 2]
        parts.append(label((left + right - _GAP) / 2, y, str(facts.first_index + place), right - left, QUIET, "middle"))
    return "".join(parts)


def _row(row: Row, note: str, layout: Layout) -> str:
    parts = [placed(_PADDING, 0, _card(row, layout.card_width))]
    edges = [layout.lefts[place] for place in accumulate((slip.places for slip in row.slips), initial=0)]
    for slip, (left, right) in zip(row.slips, pairwise(edges), strict=True):
        parts.append(placed(left, 0, _slip(slip, right - left - _GAP)))
    if row.lacks:
        parts.append(label(layout.lefts[0], _BASELINE, _lack_in_words(row), 2 * _CARD_WIDTH, QUIET))
    if note:
        width = _note_width(note)
        words = label(width / 2, _BASELINE, note, width - 10, Font(is_bold=True, colour=PAPER), "middle")
        parts.append(placed(layout.note_left(row), 0, box(0, 1, width, _SLIP_HEIGHT - 2, 10, fill=ACCENT), words))
    parts.append(label(layout.width - _PADDING, _BASELINE, row.aside, layout.column_width + 4, BOLD, "end"))
    return "".join(parts)


def _card(row: Row, width: float) -> str:
    hue = hue_of(row.term)
    paper, ink = (OFF, SOFT) if row.is_down else (hue.colour, hue.text)
    if row.state is None:
        name_room, state = 20, "down" if row.is_down else f"term {row.term}"
    else:
        name_room, state = 46, row.state
    parts = [
        box(0, 0, width, _SLIP_HEIGHT, 6, fill=paper, stroke=SOFT if row.is_down else INK),
        label(5, _BASELINE, row.name, name_room, Font(is_bold=True, colour=ink)),
        label(width - 4, _BASELINE, state, width - name_room - (24 if row.leads else 12), Font(colour=ink), "end"),
    ]
    if row.leads:
        parts.append(placed(name_room + 11, 11, element("g", CROWN.replace(PAPER, ink), transform="scale(.7)")))
    return "".join(parts)


def _slip(slip: PanelSlip, width: float) -> str:
    hue, end = hue_of(slip.term), _tag_width(slip)
    parts = [
        slip_paper(width, _SLIP_HEIGHT, slip.term, slip.is_committed),
        box(2, 2.5, end - 2, _SLIP_HEIGHT - 5, 4.5, fill=hue.colour),
        label(end / 2 + 1, _BASELINE, slip.tag or str(slip.term), end, Font(colour=hue.text), "middle"),
        label((end + width - 1) / 2, _BASELINE, slip.words or _NO_OP, width - end - 5, PLAIN, "middle"),
    ]
    return element("g", "".join(parts), data_slip="true", data_hue=str((slip.term - 1) % _HUES))


def _whose_session(session: SessionRow) -> str:
    return f"Dan’s row on {', '.join(session.servers)}"


def _session(session: SessionRow, width: float) -> str:
    left = width - _PADDING - _SESSION_WIDTH
    parts = [label(_PADDING, _BASELINE, _whose_session(session), left - _PADDING, QUIET)]
    words = label(left + 5, _BASELINE, session.words or "no row", _SESSION_WIDTH - 10, BOLD)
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
    if facts.first_index:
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
