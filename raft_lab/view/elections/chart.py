"""The chart of `electors.timeline()`: who held the lease, what each pod did, and when two pods worked at once."""

from collections.abc import Iterator
from itertools import pairwise
from typing import Any

from raft_lab.base.browser import on_a_page
from raft_lab.kube.pods.pod import API
from raft_lab.kube.pods.timeline import CUT, DOWN, NAMED, PAUSED, WORKS, Overlap, Timeline, drawn_intervals
from raft_lab.view import palette
from raft_lab.view.charts import on_any_page
from raft_lab.view.plain_charts import Span, spans_in_rows

_TITLE = "Who held the lease, and who worked"
_KEY = "Thick: works. Pale: on standby. Striped: paused or cut off. Grey: down."
_PLAIN_KEY = "Thick: works. Pale: on standby. Dashed: paused or cut off. Grey: down."
_LEASE_ROW = "named in the Lease"
_OVERLAP_ROW = "two at once"
_THICK, _THIN = 0.8, 0.52  # as a share of a row's height
_MAX_HEIGHT = 560  # pixels, so that many pods still fit on a laptop's screen


def timeline_chart(timeline: Timeline, now_us: int) -> object:
    """Return a plotly figure, or a plain chart on a page of the site."""
    pods = list(dict.fromkeys(event.who for event in timeline.events if event.who != API))
    hues = {pod: palette.hue_of_pod(position) for position, pod in enumerate(pods)}
    overlaps = timeline.overlaps(WORKS, now_us)
    spans = [
        *_lease_spans(timeline, hues, now_us),
        *(span for pod in pods for span in _pod_spans(timeline, pod, hues[pod], now_us)),
        *map(_overlap_span, overlaps),
    ]
    if on_a_page():
        return spans_in_rows(_TITLE, _PLAIN_KEY, spans, "seconds")
    return _figure(spans)


def _lease_spans(timeline: Timeline, hues: dict[str, palette.Hue], now_us: int) -> Iterator[Span]:
    for held in (interval for interval in drawn_intervals(timeline) if interval.what == NAMED):
        pod = held.who if held.who in hues else held.who.rpartition("_")[0]  # a unique identity ends with a number
        hue = hues.get(pod, palette.hue_of(0))
        begin, end = held.begin_s, held.until_us(now_us) / 1e6
        words = f"The Lease names {held.who}, from {begin:.2f} s to {end:.2f} s"
        yield Span(_LEASE_ROW, begin, end, _THIN, hue.colour, hue.text, hue.colour, False, held.who, words)


def _pod_spans(timeline: Timeline, pod: str, hue: palette.Hue, now_us: int) -> Iterator[Span]:
    """Yield a bar for each period in which a pod's state stayed the same."""
    intervals = [interval for what in (WORKS, PAUSED, CUT, DOWN) for interval in timeline.intervals(what, pod)]
    started_us = next(event.us for event in timeline.events if event.who == pod)
    changes_us = {us for interval in intervals for us in (interval.begin_us, interval.until_us(now_us))}
    for begin_us, end_us in pairwise(sorted({started_us, *changes_us, now_us})):
        facts = {interval.what for interval in intervals if interval.begin_us <= begin_us < interval.until_us(now_us)}
        if DOWN in facts:
            label, look = "down", (_THIN, palette.OFF, palette.INK, palette.SOFT)
        elif WORKS in facts:
            label, look = "works", (_THICK, hue.colour, hue.text, palette.INK)
        else:
            label, look = "paused" if PAUSED in facts else "on standby", (_THIN, hue.tint, palette.INK, hue.colour)
        is_cut_off = CUT in facts and DOWN not in facts
        if is_cut_off:
            label += ", cut off"
        begin, end = begin_us / 1e6, end_us / 1e6
        words = f"{pod}: {label}, from {begin:.2f} s to {end:.2f} s"
        yield Span(pod, begin, end, *look, is_cut_off or PAUSED in facts, label, words)


def _overlap_span(overlap: Overlap) -> Span:
    look = (_THIN, palette.ALARM, palette.PAPER, palette.ALARM)
    label = f"{overlap.end_s - overlap.begin_s:.3g} s"
    return Span(_OVERLAP_ROW, overlap.begin_s, overlap.end_s, *look, False, label, f"Two pods work: {overlap}")


def _figure(spans: list[Span]) -> object:
    import plotly.graph_objects as go

    rows = list(dict.fromkeys(span.row for span in spans))
    begin = min((span.begin for span in spans), default=0)
    end = max((span.end for span in spans), default=1)
    room = (end - begin) / 200  # for the outlines
    figure: Any = go.Figure()
    for row in rows:
        _add_row(figure, [span for span in spans if span.row == row])
    for span in spans:
        if span.row == _OVERLAP_ROW:
            figure.add_vrect(span.begin, span.end, fillcolor=palette.ALARM, opacity=0.16, line_width=0, layer="below")
    figure.update_layout(
        barmode="overlay",
        title={"text": _TITLE, "subtitle": {"text": _KEY}},
        margin_t=70,
        xaxis={"title": "seconds", "range": [begin - room, end + room]},
        yaxis={"type": "category", "categoryorder": "array", "categoryarray": rows[::-1], "dtick": 1},
        height=min(110 + 46 * max(len(rows), 1), _MAX_HEIGHT),
    )
    return on_any_page(figure)


def _add_row(figure: Any, spans: list[Span]) -> None:
    stripes = {"shape": ["/" if span.is_dashed else "" for span in spans], "fillmode": "overlay"}
    figure.add_bar(
        name=spans[0].row,
        y=[span.row for span in spans],
        base=[span.begin for span in spans],
        x=[span.end - span.begin for span in spans],
        width=[span.thickness for span in spans],
        text=[span.label for span in spans],
        hovertext=[span.words for span in spans],
        hoverinfo="text",
        insidetextfont={"color": [span.ink for span in spans]},
        marker={
            "color": [span.fill for span in spans],
            "pattern": {**stripes, "fgcolor": palette.SOFT, "fgopacity": 0.22},
            "line": {"color": [span.outline for span in spans], "width": 1.5},
        },
        orientation="h",
        textposition="inside",
        insidetextanchor="middle",
        textangle=0,
        showlegend=False,
    )
