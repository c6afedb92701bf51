"""Draw the map of the course. The lessons are cards on the lab's floor, and the next one has the leader's awning."""

import base64
from collections.abc import Sequence
from html import escape

from raft_lab.base.browser import on_a_page
from raft_lab.base.values import Value
from raft_lab.course.progress import look
from raft_lab.course.progress.outline import Item, Stop
from raft_lab.course.progress.places import address_of_free_play

_FLOOR = "rgba(195,165,95,0.2)"
_WIRE = "#8f8672"
_FAINT_WIRE = "rgba(143,134,114,0.35)"
_GREY = "rgba(150,162,182,0.22)"
_SCROLLS = "max-height:500px;overflow-x:hidden;overflow-y:auto"  # on a phone, the cards would fill several screens
_STRIPES = 9  # of the awning


class Card(Value):
    """A lesson with a student's ticks.

    Attributes:
        stop: the lesson.
        done: its items that have a tick.
        address: the link to its notebook, or ''.
        is_absent: whether the student has other lessons, but not this one.
        stages: the names of the stages of its capstone that have passed, as long as that has no tick.
        stage_points: what they have earned.
    """

    stop: Stop
    done: tuple[Item, ...]
    address: str
    is_absent: bool
    stages: tuple[str, ...] = ()
    stage_points: float = 0

    def title_of(self, item: Item) -> str:
        """Return an item's title. That of an unfinished capstone names the stages that have passed."""
        if not (self.stages and item.task and item.task.is_capstone):
            return item.title
        return f"{item.title}. So far: {', '.join(f'✓ {stage}' for stage in self.stages)}"

    @property
    def missing(self) -> tuple[Item, ...]:
        """The items that the student still needs to finish it."""
        return tuple(item for item in self.stop.needed if item not in self.done)

    @property
    def is_begun(self) -> bool:
        """Whether it has a stage, or a tick that no earlier lesson gives."""
        return bool(self.stages) or any(item.name not in self.stop.shared for item in self.done)

    @property
    def is_finished(self) -> bool:
        """Whether it has ticks, and none is missing."""
        return bool(self.done) and not self.missing

    @property
    def is_open(self) -> bool:
        """Whether the student can continue with it."""
        return bool(self.missing) and not self.is_absent

    @property
    def points(self) -> float:
        """The points that the student has earned in it."""
        return sum(item.points for item in self.done) + self.stage_points

    @property
    def possible_points(self) -> float:
        """The points of all its exercises."""
        return sum(item.points for item in self.stop.items)


class Summary(Value):
    """What the map says besides the lessons.

    Attributes:
        current: the lesson with which to continue, or None if all are finished.
        following: the lesson after it, if the student has begun the current one and may want to leave it.
        address: the link to the next exercise of the current lesson, or '' if that lesson has no tick yet.
        headline: what comes next, in words.
        totals: the ticks and points, in a sentence.
        handlers: how many of the finale's handlers the student has written, and how many there are.
        as_of: when the map was made.
        warnings: sentences about files that could not be read or written.
    """

    current: Card | None
    following: Card | None
    address: str
    headline: str
    totals: str
    handlers: tuple[int, int]
    as_of: str
    warnings: tuple[str, ...]


def draw(cards: Sequence[Card], summary: Summary) -> str:
    """Return the map. It has four columns if there is room for them."""
    extras = _further_lessons(cards)
    cards = [card for card in cards if not card.stop.is_optional]
    # The path between two cards is dark once the first of them is finished. It has no piece at either end.
    wires = [_wire("transparent"), *(_wire(_WIRE if card.is_finished else _FAINT_WIRE) for card in cards[:-1])]
    wires.append(_wire("transparent"))
    places = []
    for number, card in enumerate(cards):
        lesson = _lesson(card, look.HUES[number % len(look.HUES)], is_current=card is summary.current)
        places.append(_place(wires[number] + lesson + wires[number + 1]))
    floor = f"margin:8px 8px 0;padding:2px 4px 12px;border-radius:22px;background-color:{_FLOOR};{_SCROLLS}"
    return (
        f'<div class="raft-lab-map" style="{look.FRAME}">'
        f'<div tabindex="0" style="display:flex;flex-wrap:wrap;{floor}">'
        f"{''.join(places)}{_own_handlers(*summary.handlers)}{_short_course(cards)}{extras}</div>"
        f"{_band(summary)}</div>"
    )


def _place(content: str) -> str:
    style = "position:relative;display:flex;flex:1 1 25%;min-width:140px;box-sizing:border-box;padding:25px 0 0"
    return f'<div style="{style}">{content}</div>'


def _wire(colour: str) -> str:
    """Return the piece of the path on one side of a card."""
    return f'<div style="flex:0 0 3%;height:4px;margin-top:13px;background-color:{colour}"></div>'


def _lesson(card: Card, hue: str, *, is_current: bool) -> str:
    stop = card.stop
    is_reached = is_current or card.is_begun
    colours = f"background-color:{hue};color:#16181c" if is_reached else f"background-color:{_GREY}"
    title = f'<b style="font-weight:800">{stop.number}</b> {escape(stop.title)}'
    head_style = f"display:block;padding:4px 7px;font-weight:600;color:inherit;text-decoration:none;{colours}"
    if card.address:
        head = look.link(card.address, f"{title}&nbsp;›", head_style)
    else:
        head = f'<div style="{head_style}">{title}</div>'
    line_style = "dashed" if card.is_absent else "solid"
    line_colour = look.EDGE if is_reached else look.LINE
    edge = f"2px {line_style} {line_colour}"
    question = "" if stop.is_optional else escape(stop.question)  # the path should stand out
    body = (
        f'<div style="display:flex;flex-direction:column;flex:1;min-width:0;overflow:hidden;border:{edge};'
        f'border-radius:11px;{look.PAPER}">{head}'
        f'<div style="flex:1;padding:4px 7px 0">{question}</div>{_foot(card)}</div>'
    )
    return _awning(hue) + body if is_current else body


def _foot(card: Card) -> str:
    """Return a card's ticks, points and minutes."""
    signs = "".join(sign_of(item, card) for item in card.stop.items)
    facts = card.stop.duration("min")
    parts = ""
    if card.stop.has_two_parts:
        parts = ' title="Part 1 takes {} minutes, and part 2 takes {}."'.format(*card.stop.parts)
    if card.possible_points:
        facts = f"{card.points:g}/{card.possible_points:g} pts · {facts}"
    if card.is_absent:
        facts = "not on this site" if on_a_page() else "not in this folder"
        signs = signs if card.done else ""
    return (
        '<div style="display:flex;flex-wrap:wrap;align-items:center;gap:2px 1px;'
        f'padding:4px 7px 6px">{signs}'
        f'<span{parts} style="{look.QUIET};margin-left:auto;white-space:nowrap">{facts}</span></div>'
    )


def sign_of(item: Item, card: Card) -> str:
    """Return the sign that says whether an item of a lesson is done, open, or an extra task."""
    is_done = item in card.done
    if is_done or item in card.stop.needed:
        return look.sign(is_done, f"{item.title}: {'done' if is_done else 'open'}")
    return look.plus(f"{item.title}: an extra task")


def _short_course(cards: Sequence[Card]) -> str:
    """Offer the first parts, if the student has all lessons of the course."""
    if any(card.is_absent for card in cards):
        return ""
    offer = (
        "<b>The course's lessons have two parts.</b> For a short course, take part 1 of 01 to 07, in under four hours."
    )
    return f'<div style="flex:1 1 100%;margin:9px 6px 0;padding:0 9px">{offer} Each card has both times.</div>'


def _further_lessons(cards: Sequence[Card]) -> str:
    """Return the further lessons that the student has. They are below the path, and no wire joins them."""
    style = "display:flex;flex:1 1 25%;min-width:140px;box-sizing:border-box;padding:5px 6px 0"
    places = ""
    for number, card in enumerate(cards):
        if card.stop.is_optional and (card.done or not card.is_absent):
            lesson = _lesson(card, look.HUES[number % len(look.HUES)], is_current=False)
            places += f'<div title="{escape(card.stop.question)}" style="{style}">{lesson}</div>'
    if not places:
        return ""
    heading = f"flex:1 1 100%;margin:9px 6px 0;padding:6px 9px 0;border-top:2px dotted {_WIRE}"
    words = "<b>Lessons 08 to 14 are optional,</b> in any order. The capstone, 14, is the crown."
    return f'<div style="{heading}">{words}</div>{places}'


def _awning(hue: str) -> str:
    """Return a striped awning with a sign on it. It is an image, because JupyterLab would remove inline SVG."""
    stripes = ""
    for stripe in range(_STRIPES):
        top, bottom = 10 + stripe * 20, 1 + stripe * 22
        colour = "#fff" if stripe % 2 else hue
        stripes += f'<path d="M{top} 1h20L{bottom + 22} 13a11 6 0 0 1-22 0z" fill="{colour}"/>'
    svg = (
        '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 200 20" preserveAspectRatio="none" '
        f'stroke="{look.PEN}" stroke-width="1.3" stroke-linejoin="round">{stripes}</svg>'
    )
    image = base64.b64encode(svg.encode()).decode()
    place = "position:absolute;left:1%;top:11px;width:98%;max-width:none;height:20px;margin:0"
    sign = f"padding:1px 10px;border-radius:7px;font-size:12px;font-weight:700;{look.ON_BLACK}"
    return (
        f'<img alt="" src="data:image/svg+xml;base64,{image}" style="{place}">'
        '<div style="position:absolute;left:0;top:2px;width:100%;text-align:center">'
        f'<span style="display:inline-block;{sign}">continue here</span></div>'
    )


def _own_handlers(written: int, total: int) -> str:
    """Return the line that says how many of the finale's handlers the student has written."""
    segments = ""
    for number in range(total):
        colour = look.HUES[2] if number < written else "transparent"
        segments += (
            f'<span style="flex:1;height:10px;border:1px solid {look.EDGE};border-radius:3px;'
            f'background-color:{colour}"></span>'
        )
    return (
        '<div style="display:flex;flex:1 1 60%;flex-wrap:wrap;align-items:center;gap:2px 14px;margin:8px 6px 0;'
        f'padding:0 9px"><b>Your handlers: {written} of {total}</b>'
        f'<span style="display:flex;flex:0 1 130px;gap:2px">{segments}</span>'
        f'<span style="{look.QUIET}">They sell tickets at the end of lesson 05.</span></div>'
    )


def age_of(summary: Summary) -> str:
    """Say how current the ticks are."""
    if on_a_page():
        return "This shows the work that you have done in this browser."
    return f"As of {summary.as_of}. Run this cell again to update it."


def warnings_of(summary: Summary) -> str:
    """Return the warnings about files, as HTML."""
    return "".join(f'<div style="margin-top:4px">⚠ {escape(warning)}</div>' for warning in summary.warnings)


def _band(summary: Summary) -> str:
    return (
        '<div style="display:flex;flex-wrap:wrap;align-items:center;gap:8px 16px;padding:10px 16px 12px">'
        '<div style="flex:1 1 280px;overflow-wrap:anywhere">'
        f'<div style="font-size:16px;font-weight:700">{escape(summary.headline)}</div>'
        f'<div>{summary.totals}</div><div style="{look.QUIET}">{age_of(summary)}</div>{warnings_of(summary)}</div>'
        f'<div style="display:flex;flex-wrap:wrap;gap:8px">{_free_play()}{_buttons(summary)}</div></div>'
    )


def _free_play() -> str:
    address = address_of_free_play()
    return look.button(address, "Free play", is_primary=False) if address else ""


def _buttons(summary: Summary) -> str:
    current, following = summary.current, summary.following
    if current is None or not current.address:
        return ""
    words = f"Continue lesson {current.stop.number}" if current.is_begun else f"Open lesson {current.stop.number}"
    buttons = look.button(summary.address or current.address, words)
    if following:
        buttons += look.button(following.address, f"Go on to {following.stop.number}", is_primary=False)
    return buttons
