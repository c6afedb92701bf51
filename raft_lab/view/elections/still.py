"""The static picture of an election, as text and as SVG: who held a valid lease, believed that it led, and worked."""

from collections.abc import Iterator
from html import escape

from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.pods.electors import Electors
from raft_lab.kube.pods.timeline import BELIEVES, CUT, DOWN, MAY, PAUSED, WORKS, Timeline

# The text
COLUMNS = 60  # how many characters the time axis has
_SIGNS = {BELIEVES: "b", WORKS: "#", PAUSED: "p", DOWN: "x"}  # later signs cover earlier ones

# The picture; all lengths are in pixels
WIDTH = 760
GUTTER = 150  # the space for names, left of the time axis
RIGHT_MARGIN = 12
TOP = 20  # the space above the first pod
ROW = 56  # the height of a pod's row
_BARS = ((MAY, "lease valid", "none"), (BELIEVES, "believes", "#9ad0f5"), (WORKS, "works", "#0072b2"))  # label, fill
_FAULTS = {PAUSED: "paused", CUT: "cut off", DOWN: "down"}


def mimebundle(electors: Electors) -> dict[str, str]:
    """Return text and SVG for notebooks."""
    return {"text/plain": text(electors), "image/svg+xml": svg(electors)}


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
    """Draw one row for each pod: an outline for a valid lease, light for believing, dark for working."""
    now_us = max(electors.now_us, 1)
    height = TOP + ROW * len(electors.pods) + 24
    parts = [f"<title>{escape(summary(electors))}</title>", *_draw_overlaps(electors, now_us)]
    for row, pod in enumerate(electors.pods):
        parts += _draw_pod(electors.timeline, pod, TOP + row * ROW, now_us)
    end_label = f"{now_us / SECOND:.1f} s"
    parts.append(_text(GUTTER, height - 8, "0 s", "font-size='11'"))
    parts.append(_text(WIDTH - RIGHT_MARGIN, height - 8, end_label, "text-anchor='end' font-size='11'"))
    return (
        f"<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 {WIDTH} {height}' width='{WIDTH}' height='{height}' "
        f"role='img' font-family='system-ui, sans-serif' font-size='13'>"
        f"<rect width='100%' height='100%' fill='white'/>{''.join(parts)}</svg>"
    )


def _x(time_us: int | None, now_us: int) -> float:
    """Return the place of a time on the axis. The end of an interval that has not ended is None, and means now."""
    if time_us is None:
        time_us = now_us
    return GUTTER + time_us / now_us * (WIDTH - GUTTER - RIGHT_MARGIN)


def _draw_overlaps(electors: Electors, now_us: int) -> Iterator[str]:
    """Draw a red box around each time at which two pods work."""
    pods = list(electors.pods)
    alarm = "fill-opacity='0.25' style='stroke: #d55e00; stroke-width: 2'"
    for overlap in electors.overlaps():
        upper_row, lower_row = sorted((pods.index(overlap.first), pods.index(overlap.second)))
        left, right = _x(overlap.begin_us, now_us), _x(overlap.end_us, now_us)
        yield _bar(left, TOP + upper_row * ROW, right, (lower_row - upper_row + 1) * ROW, "#d55e00", alarm)
        yield _text((left + right) / 2, TOP - 6, "two work", "text-anchor='middle' font-weight='bold'")


def _draw_pod(timeline: Timeline, pod: str, top: int, now_us: int) -> Iterator[str]:
    """Draw a pod's name, its three bars, and a dashed box around each of its faults."""
    yield _text(8, top + 30, pod, "font-weight='bold'")
    for number, (what, label, fill) in enumerate(_BARS):
        bar_top = top + 5 + 15 * number
        yield _text(GUTTER - 6, bar_top + 10, label, "text-anchor='end' font-size='10'")
        for interval in timeline.intervals(what, pod):
            yield _bar(_x(interval.begin_us, now_us), bar_top, _x(interval.end_us, now_us), 12, fill)
    for what, label in _FAULTS.items():
        for interval in timeline.intervals(what, pod):
            left, right = _x(interval.begin_us, now_us), _x(interval.end_us, now_us)
            yield _bar(left, top + 1, right, ROW - 4, "none", "stroke-dasharray='3 3'")
            yield _text(left + 4, top + ROW - 7, label, "font-size='10'")


def _bar(left: float, top: float, right: float, height: float, fill: str, style: str = "") -> str:
    width = max(1.5, right - left)
    return f"<rect x='{left:.1f}' y='{top}' width='{width:.1f}' height='{height}' fill='{fill}' stroke='#333' {style}/>"


def _text(x: float, y: float, words: str, style: str) -> str:
    return f"<text x='{x:.1f}' y='{y}' fill='#111' {style}>{escape(words)}</text>"
