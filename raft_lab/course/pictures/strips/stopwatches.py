"""Draw a panel's time axis, with the bars of lesson 07's stopwatches: work is coloured, a timer white, a fault dark."""

from collections.abc import Sequence

from raft_lab.base.words import names
from raft_lab.course.clauses.panel_facts import Bar, BarKind, Stopwatches
from raft_lab.course.pictures.strips.facts import hue_in_panel
from raft_lab.view.palette import ACCENT, INK, PAPER
from raft_lab.view.picture.pen import BOLD, PLAIN, QUIET, Font, box, element, label

_LANE_HEIGHT = 20
_BAR_HEIGHT = 17
_BASELINE = 12.5
_AXIS_HEIGHT = 19
_INSET = 3  # between a bar's edge and its words
_THINNEST = 3  # a bar without a duration marks an event
_NOW_FONT = Font(is_bold=True, colour=ACCENT)


class TimeAxis:
    """The lanes and the scale that all panels of a clause share.

    Args:
        watches: what each of those panels shows.
        left: where the lanes' names begin.
        right: where the axis ends.
    """

    def __init__(self, watches: Sequence[Stopwatches], left: float, right: float) -> None:
        bars = [bar for each in watches for bar in each.bars]
        self._lanes = list(dict.fromkeys(bar.lane for bar in bars))
        self._first = min([0.0, *(bar.start for bar in bars)])
        self._last = max([*(each.now for each in watches), *(bar.end for bar in bars)])
        self._left = left
        self._origin = left + round(max(map(BOLD.width_of, self._lanes))) + 5
        self._right = right
        self.height = len(self._lanes) * _LANE_HEIGHT + _AXIS_HEIGHT

    def drawing_of(self, watches: Stopwatches) -> str:
        """Draw the bars of one panel from y = 0, and a line at its present time."""
        bottom = len(self._lanes) * _LANE_HEIGHT
        parts = []
        for number, lane in enumerate(self._lanes):
            top = number * _LANE_HEIGHT
            parts.append(label(self._left, top + _BASELINE, lane, self._origin - self._left, BOLD))
            bars = sorted((bar for bar in watches.bars if bar.lane == lane), key=lambda bar: bar.start)
            limits = [*(self._x(bar.start) for bar in bars[1:]), self._right]
            parts += [self._bar(bar, top, limit) for bar, limit in zip(bars, limits, strict=False)]
        now_x, now = self._x(watches.now), _in_words(watches.now, watches.unit)
        now_width = _NOW_FONT.width_of(now)
        now_left = min(now_x - now_width / 2, self._right - now_width)
        # The line lies behind the bars, so that it crosses no words.
        line = element("path", d=f"M{now_x:.0f} -2v{bottom + 3}", stroke=ACCENT, stroke_width=2)
        parts.append(label(now_left, bottom + _BASELINE, now, now_width + 1, _NOW_FONT))
        if self._x(0) + QUIET.width_of("0") < now_left:
            parts.append(label(self._x(0), bottom + _BASELINE, "0", QUIET.size, QUIET, "middle"))
        return line + "".join(parts)

    def _x(self, time: float) -> float:
        return self._origin + (self._right - self._origin) * (time - self._first) / (self._last - self._first or 1)

    def _bar(self, bar: Bar, top: float, limit: float) -> str:
        """Draw a bar. Its words go inside it, or else behind it if there is more room up to x = `limit`."""
        left = self._x(bar.start)
        width = max(self._x(bar.end) - left, _THINNEST)
        paper, ink = _colours_of(bar)
        shape = box(left, top, width, _BAR_HEIGHT, min(4, width / 2), fill=paper, stroke=INK, stroke_width=1)
        inside, behind = width - 2 * _INSET, limit - left - width - _INSET
        if PLAIN.width_of(bar.words) > inside and behind > inside:
            words = label(left + width + _INSET, top + _BASELINE, bar.words, behind)
            return element("g", shape, data_bar="true") + words
        words = label(left + width / 2, top + _BASELINE, bar.words, inside, Font(colour=ink), "middle")
        return element("g", shape + words, fill=INK, data_bar="true")  # a bar keeps its colours in a dark theme


def _colours_of(bar: Bar) -> tuple[str, str]:
    if bar.kind is BarKind.WORK:
        return hue_in_panel(bar.colour).colour, hue_in_panel(bar.colour).text
    return (INK, PAPER) if bar.kind is BarKind.FAULT else (PAPER, INK)


def _in_words(time: float, unit: str) -> str:
    return f"{round(time, 1) if unit == 's' else round(time):g} {unit}"


def describe_times(watches: Stopwatches) -> str:
    """Say what a time axis shows, for a reader who cannot see it."""

    def span(bar: Bar) -> str:
        start, end = (_in_words(time, watches.unit) for time in (bar.start, bar.end))
        return f"{bar.words or bar.kind.value} {f'at {start}' if start == end else f'from {start} to {end}'}"

    lanes = dict.fromkeys(bar.lane for bar in watches.bars)
    sentences = [f"{lane}: {names([span(bar) for bar in watches.bars if bar.lane == lane])}." for lane in lanes]
    return " ".join([f"The time is {_in_words(watches.now, watches.unit)}.", *sentences])
