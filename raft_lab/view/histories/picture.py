"""Draw a history of concurrent clients, with the order that explains it or the operation that cannot be explained."""

import tomllib
from collections.abc import Iterator
from itertools import chain
from pathlib import Path

from raft_lab.base.showing import NO_FORMULAS
from raft_lab.base.words import counted, inflected
from raft_lab.histories.history import History
from raft_lab.histories.linearizability import Linearizability
from raft_lab.histories.operation import Operation
from raft_lab.histories.recorder import EARLIER
from raft_lab.histories.shop_operations import QUESTION
from raft_lab.histories.texts import value_text
from raft_lab.view.histories.lanes import (
    AXIS_HEIGHT,
    BAR_HEIGHT,
    LANE_GAP,
    MARKS_LABEL,
    Bar,
    Lane,
    Layout,
    arrange,
    label,
)
from raft_lab.view.paper import paper_for
from raft_lab.view.picture import escaped

# With `div`, these rules win over those of an old saved history in the same notebook.
_PAPER = f"""div.raft-history {{ {paper_for("background-color")} }}
div.raft-history .rh-bar :is(rect, path) {{ {paper_for("fill")} }}
"""
_STYLE = _PAPER + Path(__file__).with_name("history.css").read_text(encoding="utf-8")
_LEGEND = tomllib.loads(Path(__file__).with_name("legend.toml").read_text(encoding="utf-8"))
_MEANINGS: dict[str, str] = _LEGEND["meanings"]
_SIGNS: dict[str, str] = _LEGEND["signs"]
_MAX_EARLIER_OPERATIONS = 6  # how many of the operations that were in the logs from the start are named


def mimebundle(history: History, verdict: Linearizability | None = None) -> dict[str, str]:
    """Return what a notebook shows for a history, or for the verdict on it.

    Args:
        history: the operations to draw. Of a long history, only the last ones are drawn, or those up to the error.
        verdict: the result of checking that history, if the picture should show it.
    """
    return {"text/plain": str(history if verdict is None else verdict), "text/html": html(history, verdict)}


def page(history: History, verdict: Linearizability | None = None) -> str:
    """Return the picture as a whole web page.

    Args:
        history: the operations to draw. Of a long history, only the last ones are drawn, or those up to the error.
        verdict: the result of checking that history, if the picture should show it.
    """
    return (
        '<!doctype html><html lang="en"><head><meta charset="utf-8"><title>History</title>'
        "<style>:root { color-scheme: light dark; } body { margin: 24px; }</style></head>"
        f"<body>{html(history, verdict)}</body></html>\n"
    )


def html(history: History, verdict: Linearizability | None = None) -> str:
    """Return HTML with the verdict, the picture and its legend, and a table of the operations.

    Args:
        history: the operations to draw. Of a long history, only the last ones are drawn, or those up to the error.
        verdict: the result of checking that history, if the picture should show it.
    """
    layout = arrange(history, verdict)
    impossible = None if verdict is None else verdict.impossible
    has_late_error = any(bar.operation is impossible and bar.end > layout.width / 2 for bar in layout.bars)
    at_end = " data-at-end" if layout.hidden or has_late_error else ""
    picture = (
        f'<div class="rh-frame">{_names(layout)}'
        f'<div class="rh-scroll" tabindex="0"{at_end}>{svg(layout, history, verdict)}</div></div>'
    )
    return (
        f'<div class="raft-history {NO_FORMULAS}"><style>{_STYLE}</style>{_headline(verdict)}'
        f'<div class="rh-stage">{_notes(layout, history, verdict)}{picture}{_legend(layout, verdict)}</div>'
        f"{_table(layout, history)}</div>"
    )


def _notes(layout: Layout, history: History, verdict: Linearizability | None) -> str:
    """Say what the history is, and what the picture leaves out."""
    notes = [str(history) if verdict is None else history.source]
    if layout.unanswered:
        notes.append(f"only in the table below: {counted(len(layout.unanswered), 'request')} without an answer")
    if others := layout.hidden - len(layout.unanswered):
        notes.append(f"{others:,} other {inflected(others, 'operation is', 'operations are')} not drawn")
    if earlier := [str(operation) for operation in history.operations if operation.client == EARLIER]:
        named = ", ".join(earlier[:_MAX_EARLIER_OPERATIONS])
        if len(earlier) > _MAX_EARLIER_OPERATIONS:
            named += " …"
        notes.append(f"in the logs from the start: {named}")
    text = " · ".join(note for note in notes if note)
    return f'<p class="rh-note">{escaped(text)}</p>'


def _names(layout: Layout) -> str:
    """Draw the clients' names. They stay in place when the picture is scrolled."""
    size = f'viewBox="0 0 {layout.left:.0f} {layout.height:.0f}" width="{layout.left:.0f}" height="{layout.height:.0f}"'
    parts = list(_draw_lanes(layout))
    if layout.marks:
        parts.append(f'<text class="rh-servers" x="10" y="14">{MARKS_LABEL}</text>')
    parts += [_draw_name(lane, layout.left) for lane in layout.lanes]
    return f'<svg class="rh-names" {size} aria-hidden="true">{"".join(parts)}</svg>'


def _draw_name(lane: Lane, room: float) -> str:
    return (
        f'<g class="rh-client"><rect x="8" y="{lane.top + 11:.1f}" width="{room - 14:.1f}" height="26" rx="8"/>'
        f'<text x="{room / 2 + 1:.1f}" y="{lane.top + 28.5:.1f}">{escaped(lane.client)}</text></g>'
    )


def svg(layout: Layout, history: History, verdict: Linearizability | None = None) -> str:
    """Draw the lanes without their names. The colours come from the style sheet that `html` puts around the picture.

    Args:
        layout: the positions of everything, from `lanes.arrange(history, verdict)`.
        history: the operations that were laid out.
        verdict: the result of checking that history, if the picture should show it.
    """
    impossible = None if verdict is None else verdict.impossible
    description = escaped(str(history if verdict is None else verdict))
    width = layout.width - layout.left
    bars = (_draw_bar(bar, impossible) for bar in layout.bars)
    ground = chain(_draw_lanes(layout), _draw_marks(layout), _draw_order(layout))
    drawn = chain(ground, bars, _draw_dots(layout), _draw_ticks(layout))
    return (
        f'<svg viewBox="{layout.left:.0f} 0 {width:.0f} {layout.height:.0f}" width="{width:.0f}" '
        f'height="{layout.height:.0f}" role="img" aria-label="{description}">{"".join(drawn)}</svg>'
    )


def _draw_lanes(layout: Layout) -> Iterator[str]:
    """Draw each lane as a strip of floor."""
    for _, top, bottom in layout.lanes:
        size = f'width="{layout.width:.0f}" height="{bottom - top - LANE_GAP:.1f}"'
        yield f'<rect class="rh-lane" y="{top:.1f}" {size} rx="12"/>'


def _draw_marks(layout: Layout) -> Iterator[str]:
    bottom = layout.lanes[-1].bottom - LANE_GAP if layout.lanes else layout.height
    for mark, x, y in layout.marks:
        sign = _SIGNS.get(mark.kind, _SIGNS["other"])
        yield f'<g class="rh-mark" data-kind="{escaped(mark.kind)}">'
        yield f'<path class="rh-line" d="M{x:.1f} {y + 10}V{bottom:.1f}"/>'
        yield f'<g transform="translate({x:.1f} {y})">{sign}</g>'
        yield f'<text x="{x + 13:.1f}" y="{y + 4}">{escaped(mark.text)}</text></g>'


def _draw_bar(bar: Bar, impossible: Operation | None) -> str:
    operation = bar.operation
    is_impossible = operation is impossible
    flag = ' data-impossible=""' if is_impossible else ""
    title = escaped(f"{operation.client}: {label(operation)}")
    sign = "✗ " if is_impossible or operation.failed else ""
    return (
        f'<g class="rh-bar" data-kind="{_kind(operation)}"{flag}><title>{title}</title>{_bar_shape(bar)}'
        f'<text x="{bar.x + 10:.1f}" y="{bar.y + 19:.1f}">{sign}{escaped(label(operation))}</text></g>'
    )


def _bar_shape(bar: Bar) -> str:
    """Draw a rounded box. If the operation got no answer, the box is dashed, and open on the right."""
    if bar.operation.unknown:
        edge = f"M{bar.end:.1f} {bar.y:.1f}H{bar.x + 8:.1f}q-8 0-8 8v{BAR_HEIGHT - 16}q0 8 8 8H{bar.end:.1f}"
        return f'<path d="{edge}"/>'
    return f'<rect x="{bar.x:.1f}" y="{bar.y:.1f}" width="{bar.end - bar.x:.1f}" height="{BAR_HEIGHT}" rx="8"/>'


def _kind(operation: Operation) -> str:
    """Return the kind of bar for an operation, as a key of `_MEANINGS`."""
    if operation.unknown:
        return "unknown"
    if operation.failed:
        return "failed"
    if operation.kind in ("get", QUESTION) or operation.kind.startswith("read"):
        return "read"
    return "write"


def _dots(layout: Layout) -> list[tuple[int, float, float]]:
    """Return the number, x and y of each point at which an operation takes effect, in the order that was found."""
    return sorted(
        (bar.number, bar.point, bar.y + BAR_HEIGHT + 2)
        for bar in layout.bars
        if bar.number is not None and bar.point is not None
    )


def _draw_order(layout: Layout) -> Iterator[str]:
    """Draw a line that connects the dots. It runs behind the bars, so that it crosses no text."""
    dots = _dots(layout)
    if len(dots) > 1:
        line = "L".join(f"{x:.1f} {y:.1f}" for _, x, y in dots)
        yield f'<path class="rh-order" d="M{line}"/>'


def _draw_dots(layout: Layout) -> Iterator[str]:
    for number, x, y in _dots(layout):
        half = max(9.0, 4 + 3.8 * len(str(number)))
        yield (
            f'<g class="rh-dot"><rect x="{x - half:.1f}" y="{y - 9:.1f}" width="{2 * half:.1f}" height="18" rx="9"/>'
            f'<text x="{x:.1f}" y="{y + 4.3:.1f}">{number}</text></g>'
        )


def _draw_ticks(layout: Layout) -> Iterator[str]:
    foot = layout.height - AXIS_HEIGHT - LANE_GAP
    for x, time in layout.ticks:
        yield f'<path class="rh-tick" d="M{x:.1f} {foot:.1f}v5"/>'
        yield f'<text class="rh-time" x="{x:.1f}" y="{foot + 20:.1f}">{escaped(time)}</text>'


def _headline(verdict: Linearizability | None) -> str:
    if verdict is None:
        return ""
    if verdict.linearizable is None and verdict.reason:
        return _verdict_paragraph("?", "No verdict", verdict.reason)
    if verdict.linearizable is None:
        explanation = (
            f"After {verdict.steps:,} steps, {len(verdict.order):,} operations had a place, but the search was "
            "not finished. Give it a larger budget or a shorter history."
        )
        return _verdict_paragraph("?", "Unknown within the budget", explanation)
    if verdict._why_it_shows_nothing:
        return _verdict_paragraph("?", "This history shows nothing", verdict._why_it_shows_nothing)
    if verdict.linearizable:
        return _verdict_paragraph("✓", "Linearizable", f"One sequence explains every answer of this {verdict.model}.")
    return _verdict_paragraph("✗", "Not linearizable", verdict.reason)


def _verdict_paragraph(sign: str, result: str, explanation: str) -> str:
    content = f"<strong>{sign} {result}.</strong> {escaped(explanation)}"
    return f'<p class="rh-verdict" data-verdict="{result.lower()}">{content}</p>'


def _legend(layout: Layout, verdict: Linearizability | None) -> str:
    """Explain the signs that occur in this picture."""
    kinds_drawn = {_kind(bar.operation) for bar in layout.bars}
    items = [
        f'<span class="rh-swatch" data-kind="{kind}"></span>{meaning}'
        for kind, meaning in _MEANINGS.items()
        if kind in kinds_drawn
    ]
    if any(bar.number for bar in layout.bars):
        items.append('<span class="rh-swatch" data-kind="order">1</span>its place in the sequence')
    if verdict is not None and verdict.impossible is not None:
        items.append('<span class="rh-swatch" data-kind="impossible">✗</span>fits nowhere')
    items.append("events are shown in order, not to scale")
    spans = "".join(f"<span>{item}</span>" for item in items)
    return f'<p class="rh-note rh-legend">{spans}</p>'


def _answer_text(operation: Operation, history: History) -> str:
    if operation.unknown or operation.returned is None:
        return "no answer"
    answer = "refused" if operation.failed else value_text(operation.result)
    return f"{answer}, {history.when(operation.returned)}"


def _table(layout: Layout, history: History) -> str:
    """Return a table of the operations in the picture, and of the unanswered ones beside them."""
    numbered = [(bar.operation, bar.number) for bar in layout.bars] + [(each, None) for each in layout.unanswered]
    rows = []
    for operation, number in sorted(numbered, key=lambda pair: pair[0].called):
        when = history.when(operation.called)
        place = "" if number is None else str(number)
        cells = (operation.client, str(operation), when, _answer_text(operation, history), place)
        rows.append("<tr>" + "".join(f"<td>{escaped(cell)}</td>" for cell in cells) + "</tr>")
    heads = "".join(f"<th>{head}</th>" for head in ("client", "asked for", "when", "answer", "place in the order"))
    return (
        f"<details><summary>The operations as a table</summary><table><thead><tr>{heads}</tr></thead>"
        f"<tbody>{''.join(rows)}</tbody></table></details>"
    )
