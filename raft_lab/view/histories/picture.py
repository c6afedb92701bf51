"""Draw a history of concurrent clients, with the order that explains it or the operation that cannot be explained."""

import tomllib
from collections.abc import Iterator
from itertools import chain
from pathlib import Path
from typing import Any
from zlib import crc32

from raft_lab.histories.history import History, Operation, value_text
from raft_lab.histories.linearizability import Linearizability
from raft_lab.histories.recorder import EARLIER
from raft_lab.view.histories.lanes import BAR, Bar, Layout, arrange, label
from raft_lab.view.picture import escaped

_STYLE = Path(__file__).with_name("history.css").read_text(encoding="utf-8")
_LEGEND = tomllib.loads(Path(__file__).with_name("legend.toml").read_text(encoding="utf-8"))
_MEANINGS, _SIGNS = _LEGEND["meanings"], _LEGEND["signs"]


def mimebundle(history: History, verdict: Linearizability | None = None) -> dict[str, Any]:
    """Return what a notebook shows for a history, or for the verdict on it."""
    return {"text/plain": str(history if verdict is None else verdict), "text/html": html(history, verdict)}


def page(history: History, verdict: Linearizability | None = None) -> str:
    """Return the picture as a web page."""
    return (
        '<!doctype html><html lang="en"><head><meta charset="utf-8"><title>History</title>'
        "<style>:root { color-scheme: light dark; } body { margin: 24px; }</style></head>"
        f"<body>{html(history, verdict)}</body></html>\n"
    )


def html(history: History, verdict: Linearizability | None = None) -> str:
    """Return the verdict, the picture with its legend, and a table of the operations."""
    layout = arrange(history, verdict)
    earlier = [str(o) for o in history.operations if o.client == EARLIER]
    notes = [escaped(str(history) if verdict is None else history.source)]
    if layout.hidden:
        notes.append(f"{layout.hidden:,} other operations are not drawn")
    if earlier:
        notes.append(f"in the logs from the start: {escaped(', '.join(earlier[:6]))}{' …' * (len(earlier) > 6)}")
    at_end = " data-at-end" if layout.hidden else ""
    return (
        f'<div class="raft-history"><style>{_STYLE}</style>{_headline(verdict)}'
        f'<p class="rh-note">{" · ".join(note for note in notes if note)}</p>'
        f'<div class="rh-frame">{_names(layout)}<div class="rh-scroll" tabindex="0"{at_end}>'
        f"{svg(layout, history, verdict)}</div></div>{_legend(layout, verdict)}{_in_words(layout, history)}</div>"
    )


def _names(layout: Layout) -> str:
    """Draw the clients' names. They stay in place when the picture is scrolled."""
    size = f'viewBox="0 0 {layout.left:.0f} {layout.height:.0f}" width="{layout.left:.0f}" height="{layout.height:.0f}"'
    names = [("servers", 24.0)] if layout.marks else []
    names += [(client, top + 24) for client, top, _ in layout.lanes]
    words = [f'<text x="4" y="{y:.1f}">{escaped(name)}</text>' for name, y in names]
    return f'<svg class="rh-names" {size} aria-hidden="true">{"".join([*_draw_lanes(layout), *words])}</svg>'


def svg(layout: Layout, history: History, verdict: Linearizability | None = None) -> str:
    """Draw the lanes without their names. The colours follow the text around the picture."""
    impossible = verdict.impossible if verdict is not None else None
    label = escaped(str(history if verdict is None else verdict))
    left, width = layout.left, layout.width - layout.left
    hatch = _hatch(layout)
    bars = (_draw_bar(bar, impossible, hatch) for bar in layout.bars)
    drawn = chain(_draw_lanes(layout), _draw_marks(layout), bars, _draw_order(layout), _draw_ticks(layout))
    return (
        f'<svg viewBox="{left:.0f} 0 {width:.0f} {layout.height:.0f}" width="{width:.0f}" '
        f'height="{layout.height:.0f}" role="img" aria-label="{label}">'
        f'<defs><pattern id="{hatch}" width="7" height="7" patternUnits="userSpaceOnUse" '
        f'patternTransform="rotate(45)"><path d="M0 0V7" class="rh-hatch"/></pattern></defs>{"".join(drawn)}</svg>'
    )


def _draw_lanes(layout: Layout) -> Iterator[str]:
    for y in [top for _, top, _ in layout.lanes] + [bottom for *_, bottom in layout.lanes[-1:]]:
        yield f'<path class="rh-lane" d="M0 {y:.1f}H{layout.width:.1f}"/>'


def _draw_marks(layout: Layout) -> Iterator[str]:
    for mark, x, y in layout.marks:
        bottom = layout.lanes[-1][2] if layout.lanes else layout.height
        yield f'<g class="rh-mark" data-kind="{escaped(mark.kind)}">'
        yield f'<path class="rh-line" d="M{x:.1f} {y}V{bottom:.1f}"/>'
        yield f'<g transform="translate({x:.1f} {y})">{_SIGNS.get(mark.kind, _SIGNS[""])}</g>'
        yield f'<text x="{x + 11:.1f}" y="{y + 4}">{escaped(mark.text)}</text></g>'


def _hatch(layout: Layout) -> str:
    """Return an id for this picture's hatching. A hatching shared with a hidden picture would not be drawn."""
    places = repr([(bar.x, bar.y, bar.end) for bar in layout.bars])
    return f"rh-hatch-{crc32(places.encode()):08x}"


def _draw_bar(bar: Bar, impossible: Operation | None, hatch: str) -> str:
    operation, y, width = bar.operation, bar.y, bar.end - bar.x
    wrong = operation is impossible
    shape = f'<rect x="{bar.x:.1f}" y="{y:.1f}" width="{width:.1f}" height="{BAR}" rx="5"/>'
    if operation.unknown:  # without a right edge
        edge = f"M{bar.end:.1f} {y:.1f}H{bar.x + 5:.1f}q-5 0-5 5v{BAR - 10}q0 5 5 5H{bar.end:.1f}"
        shape = f'<path d="{edge}" style="fill:url(#{hatch})"/>'
    sign = "✗ " if wrong or operation.failed else ""
    mark = ' data-impossible=""' if wrong else ""
    return (
        f'<g class="rh-bar" data-kind="{_kind(operation)}"{mark}>'
        f"<title>{escaped(f'{operation.client}: {label(operation)}')}</title>{shape}"
        f'<text x="{bar.x + 8:.1f}" y="{y + 16:.1f}">{sign}{escaped(label(operation))}</text></g>'
    )


def _kind(operation: Operation) -> str:
    if operation.unknown or operation.failed:
        return "unknown" if operation.unknown else "failed"
    return "read" if operation.kind == "get" or operation.kind.startswith("read") else "write"


def _draw_order(layout: Layout) -> Iterator[str]:
    """Draw the order that was found: a numbered dot on each bar, and a line that connects them."""
    dots = sorted((b.number, b.point, b.y + BAR + 2) for b in layout.bars if b.number and b.point is not None)
    if len(dots) > 1:
        yield f'<path class="rh-order" d="M{"L".join(f"{x:.1f} {y:.1f}" for _, x, y in dots)}"/>'
    for number, x, y in dots:
        half = max(8.0, 4 + 3.2 * len(str(number)))
        yield (
            f'<g class="rh-dot"><rect x="{x - half:.1f}" y="{y - 8:.1f}" width="{2 * half:.1f}" height="16" rx="8"/>'
            f'<text x="{x:.1f}" y="{y + 3.5:.1f}">{number}</text></g>'
        )


def _draw_ticks(layout: Layout) -> Iterator[str]:
    foot = layout.height - 30
    for x, said in layout.ticks:
        yield f'<path class="rh-tick" d="M{x:.1f} {foot:.1f}v5"/>'
        yield f'<text class="rh-time" x="{x:.1f}" y="{foot + 19:.1f}">{escaped(said)}</text>'


def _headline(verdict: Linearizability | None) -> str:
    if verdict is None:
        return ""
    if verdict.linearizable is None:
        sign, words = "?", "Unknown within the budget"
        told = f"After {verdict.steps:,} steps, {len(verdict.order):,} operations had a place, but the search was "
        told += "not finished. Give it a larger budget or a shorter history."
    elif verdict.linearizable:
        sign, words, told = "✓", "Linearizable", f"One order explains every answer of this {verdict.model}."
    else:
        sign, words, told = "✗", "Not linearizable", verdict.reason
    return f'<p class="rh-verdict" data-verdict="{words.lower()}"><strong>{sign} {words}.</strong> {escaped(told)}</p>'


def _legend(layout: Layout, verdict: Linearizability | None) -> str:
    """Explain the signs that occur in this picture."""
    kinds = [kind for kind in _MEANINGS if any(_kind(bar.operation) == kind for bar in layout.bars)]
    items = [f'<span class="rh-swatch" data-kind="{kind}"></span>{_MEANINGS[kind]}' for kind in kinds]
    if any(bar.number for bar in layout.bars):
        items.append('<span class="rh-swatch" data-kind="order">1</span>the order found')
    if verdict is not None and verdict.impossible is not None:
        items.append('<span class="rh-swatch" data-kind="impossible">✗</span>fits nowhere in the order')
    items.append("events are shown in order, not to scale")
    return f'<p class="rh-note rh-legend">{"".join(f"<span>{item}</span>" for item in items)}</p>'


def _in_words(layout: Layout, history: History) -> str:
    """Return a table of the operations in the picture."""
    rows = []
    for bar in sorted(layout.bars, key=lambda bar: bar.operation.called):
        o = bar.operation
        if o.unknown or o.returned is None:
            told = "no answer"
        else:
            told = f"{'refused' if o.failed else value_text(o.result)}, {history.when(o.returned)}"
        place = "" if bar.number is None else str(bar.number)
        cells = (o.client, str(o), history.when(o.called), told, place)
        rows.append("<tr>" + "".join(f"<td>{escaped(cell)}</td>" for cell in cells) + "</tr>")
    heads = "".join(f"<th>{head}</th>" for head in ("client", "asked for", "when", "answer", "place in the order"))
    return (
        f"<details><summary>The operations as a table</summary><table><thead><tr>{heads}</tr></thead>"
        f"<tbody>{''.join(rows)}</tbody></table></details>"
    )
