"""The static picture of an election, as text and as SVG: who was in the Lease, believed that it led, and worked."""

from collections.abc import Iterator
from html import escape

from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.pods.electors import Electors
from raft_lab.kube.pods.timeline import BELIEVES, CUT, DOWN, NAMED, PAUSED, WORKS, Timeline, drawn_intervals
from raft_lab.view import palette
from raft_lab.view.alt_text import image_with_text

# The text
COLUMNS = 60  # how many characters the time axis has
_SIGNS = {BELIEVES: "b", WORKS: "#", PAUSED: "p", DOWN: "x"}  # later signs cover earlier ones

# The picture; all lengths are in pixels
WIDTH = 760
MARGIN = 14
GUTTER = 176  # the space for names, left of the time axis
RIGHT_MARGIN = 26
TOP = 38  # the space above the first pod
ROW = 74  # the height of a pod's row, with the gap below it
ROW_GAP = 5
_LINE_HEIGHT = 16
_BAR_HEIGHT = 11
_LETTER_WIDTH = 7.5
_BARS = {NAMED: "holder", BELIEVES: "believes", WORKS: "works"}
_FAULTS = {PAUSED: "paused", CUT: "cut off", DOWN: "down"}
_FLOOR = f"rx='10' fill='{palette.FLOOR}'"
_DASHED = f"stroke='{palette.SOFT}' stroke-width='1.2' stroke-dasharray='4 3'"


def mimebundle(electors: Electors) -> dict[str, str]:
    """Return text, SVG and HTML for notebooks."""
    picture = svg(electors)
    html = image_with_text(picture, alt_text(electors))
    return {"text/plain": text(electors), "image/svg+xml": picture, "text/html": html}


def alt_text(electors: Electors) -> str:
    """Describe the picture for screen readers, which cannot read the rows of signs in `text`."""
    overlaps = [f"Two pods work at the same time: {overlap}." for overlap in electors.overlaps()]
    return " ".join([f"A timeline of {', '.join(electors.pods)}.", f"{summary(electors)}.", *overlaps])


def text(electors: Electors) -> str:
    """Return one line for each pod, with a character for each stretch of time."""
    now_us = electors.now_us
    lines = [summary(electors)]
    if now_us:
        name_width = max(map(len, electors.pods), default=0)
        lines += [f"{pod.rjust(name_width)} |{_signs(electors.timeline, pod, now_us)}|" for pod in electors.pods]
        end_label = f"{now_us / SECOND:.1f} s"
        lines.append(" " * name_width + "  0 s" + end_label.rjust(COLUMNS - len("0 s")))
        lines.append("# works   b believes that it leads   p paused   x down")
        lines += [f"Two pods work at the same time: {overlap}" for overlap in electors.overlaps()]
    return "\n".join(lines)


def summary(electors: Electors) -> str:
    """Describe the current state in one line."""
    holder = electors.lease.holder_identity if electors.lease else ""
    working = " and ".join(electors.workers) or "nobody"
    return (
        f"{electors.namespace}/{electors.election} at {electors.now_us / SECOND:.1f} s: "
        f"working: {working}; the record names {holder or 'nobody'}"
    )


def _signs(timeline: Timeline, pod: str, now_us: int) -> str:
    signs = ["·"] * COLUMNS
    for what, sign in _SIGNS.items():
        for interval in timeline.intervals(what, pod):
            end_us = now_us if interval.end_us is None else interval.end_us
            first = min(interval.begin_us * COLUMNS // now_us, COLUMNS - 1)
            end = min(end_us * COLUMNS // now_us, COLUMNS)
            for column in range(first, max(end, first + 1)):  # even the shortest interval gets a column
                signs[column] = sign
    return "".join(signs)


def svg(electors: Electors) -> str:
    """Draw one row for each pod: a pale bar for the holder, a dashed one for believing, a solid one for working."""
    now_us = max(electors.now_us, 1)
    height = TOP + ROW * len(electors.pods) + 24
    parts = [_box(MARGIN, TOP + row * ROW, WIDTH - MARGIN, ROW - ROW_GAP, _FLOOR) for row in range(len(electors.pods))]
    parts += _draw_overlaps(electors, now_us)
    for row, pod in enumerate(electors.pods):
        hue = palette.hue_of_pod(row)
        parts += _draw_name(pod, TOP + row * ROW, hue)
        parts += _draw_faults(electors.timeline, pod, TOP + row * ROW, now_us)
        parts += _draw_bars(electors.timeline, pod, TOP + row * ROW, now_us, hue)
    parts.append(_text(GUTTER, height - 11, "0 s"))
    parts.append(_text(WIDTH - RIGHT_MARGIN, height - 11, f"{now_us / SECOND:.1f} s", "text-anchor='end'"))
    return (
        f"<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 {WIDTH} {height}' width='{WIDTH}' height='{height}' "
        f"role='img' font-family='{palette.FONT}' font-size='12' fill='{palette.SOFT}'>"
        f"<title>{escape(summary(electors))}</title><rect x='0.5' y='0.5' width='{WIDTH - 1}' height='{height - 1}' "
        f"rx='14' fill='{palette.PAPER}' stroke='{palette.LINE}'/>{''.join(parts)}</svg>"
    )


def _x(time_us: int | None, now_us: int) -> float:
    """Return the place of a time on the axis. The end of an interval that has not ended is None, and means now."""
    if time_us is None:
        time_us = now_us
    return GUTTER + time_us / now_us * (WIDTH - GUTTER - RIGHT_MARGIN)


def _draw_overlaps(electors: Electors, now_us: int) -> Iterator[str]:
    """Draw a vermilion box with a stamp around each time at which two pods work."""
    pods = list(electors.pods)
    alarm = f"rx='4' fill='{palette.ALARM_GROUND}' stroke='{palette.ALARM}' stroke-width='2'"
    half_stamp = 38
    for overlap in electors.overlaps():
        upper_row, lower_row = sorted((pods.index(overlap.first), pods.index(overlap.second)))
        left, right = _x(overlap.begin_us, now_us), _x(overlap.end_us, now_us)
        yield _box(left, TOP + upper_row * ROW, right, (lower_row - upper_row + 1) * ROW - ROW_GAP, alarm)
        middle = min((left + right) / 2, WIDTH - MARGIN - half_stamp)
        yield _box(middle - half_stamp, TOP - 26, middle + half_stamp, 21, f"rx='6' fill='{palette.ALARM}'")
        yield _text(middle, TOP - 11, "two work", "text-anchor='middle' font-weight='bold' fill='white'")


def _draw_name(pod: str, top: int, hue: palette.Hue) -> Iterator[str]:
    """Draw a pod's name in its colour."""
    left = MARGIN + 7
    right = left + 14 + _LETTER_WIDTH * len(pod)
    yield _box(left, top + 24, right, 20, f"rx='6' fill='{hue.colour}'")
    yield _text((left + right) / 2, top + 38, pod, f"text-anchor='middle' font-weight='bold' fill='{hue.text}'")


def _draw_bars(timeline: Timeline, pod: str, top: int, now_us: int, hue: palette.Hue) -> Iterator[str]:
    looks = {
        NAMED: f"fill='{hue.tint}' stroke='{hue.colour}' stroke-width='1.5'",
        BELIEVES: f"fill='{palette.PAPER}' {_DASHED}",
        WORKS: f"fill='{hue.colour}'",
    }
    intervals = [interval for interval in drawn_intervals(timeline) if interval.who == pod]
    for number, (what, label) in enumerate(_BARS.items()):
        bar_top = top + 6 + _LINE_HEIGHT * number
        yield _text(GUTTER - 8, bar_top + 10, label, "text-anchor='end'")
        for interval in (interval for interval in intervals if interval.what == what):
            left, right = _x(interval.begin_us, now_us), _x(interval.end_us, now_us)
            yield _box(left, bar_top, right, _BAR_HEIGHT, f"rx='4' {looks[what]}")


def _draw_faults(timeline: Timeline, pod: str, top: int, now_us: int) -> Iterator[str]:
    """Shade the times of a pod's faults, and name those that are long enough."""
    for what, label in _FAULTS.items():
        for interval in timeline.intervals(what, pod):
            left, right = _x(interval.begin_us, now_us), _x(interval.end_us, now_us)
            yield _box(left, top, right, ROW - ROW_GAP, f"rx='4' fill='{palette.INK}' fill-opacity='0.09'")
            if right - left > _LETTER_WIDTH * len(label):
                yield _text(left + 4, top + 63, label, f"font-weight='bold' fill='{palette.INK}'")


def _box(left: float, top: float, right: float, height: float, style: str) -> str:
    return f"<rect x='{left:.1f}' y='{top}' width='{max(1.5, right - left):.1f}' height='{height}' {style}/>"


def _text(x: float, y: float, words: str, style: str = "") -> str:
    return f"<text x='{x:.1f}' y='{y}' {style}>{escape(words)}</text>"
