"""Charts of a run, made with plotly. A page of the site has no plotly, so it gets those of `plain_charts.py`."""

import tomllib
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

from raft_lab.base.browser import on_a_page
from raft_lab.sim import Cluster, Step
from raft_lab.view import palette, plain_charts
from raft_lab.view.chart_text import as_text, keep_data_as_text
from raft_lab.view.plain_charts import LINE_COLOURS as LINE_COLOURS

if TYPE_CHECKING:
    import plotly.graph_objects as go

_LOOK: dict[str, Any] = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))


def styled(figure: "go.Figure", *, never: str = "") -> "go.Figure":
    """Return a copy of a plotly figure in the look of the course. Make it the last line of a cell.

    The copy is readable in light and dark notebooks, and 380 pixels high unless you chose a height. Groups that have
    plotly's default colours get colours that colour-blind readers can tell apart, and each gets its own marker, dash or
    pattern. Names and other data stay text, even if they look like HTML or a formula; titles keep their markup. Other
    figures and plotly's defaults do not change.

    Args:
        figure: any plotly figure, such as one of `plotly.express`.
        never: a label for trials that did not finish, such as "no leader within 2 s". plotly leaves out dots whose
            value is infinite or missing (NaN). With a label, they become hollow dots in a lane beyond the axis.

    Raises:
        TypeError: it is not a plotly figure.
        ValueError: with `never`, there are such values in a chart without dots, such as a histogram. Or a
            bar would add up several trials.

    Example:
        >>> import plotly.express as px
        >>> from raft_lab import Cluster, styled
        >>> cluster = Cluster(3)
        >>> _ = cluster.run(500)
        >>> figure = px.strip(cluster.tables.all_messages, x="sent_ms", y="src", color="kind")
        >>> styled(figure).layout.height
        380
    """
    import plotly.graph_objects as go
    from plotly.basedatatypes import BaseFigure

    from raft_lab.view.figure import Figure, restyle_groups, reword_facets
    from raft_lab.view.unfinished import add_lanes

    if figure is None:
        raise TypeError("styled takes a plotly figure, not None. If you wrote figure.show(), leave out .show()")
    if not isinstance(figure, BaseFigure):
        raise TypeError(f"styled takes a plotly figure, such as px.strip(table, x=…), not a {type(figure).__name__}")
    copy: Any = go.Figure(figure)
    if not isinstance(figure, Figure):  # the data of our own figures is already escaped
        keep_data_as_text(copy)
    for frame in (copy, *copy.frames):  # an animation has frames
        restyle_groups(frame)
    reword_facets(copy)
    if never:
        add_lanes(copy, as_text(never))
    copy.layout.height = copy.layout.height or _LOOK["styled"]["height"]
    result = _in_our_look(copy)
    result.update_layout(template_data=_LOOK["styled"]["traces"])
    return result


def on_any_page(figure: Any) -> "go.Figure":
    """Return the figure in the look of the lab, and with a text for pages that cannot draw it.

    plotly does not follow the notebook's theme. So the background is transparent, and the text has a grey that is
    readable on both light and dark pages.

    Args:
        figure: any plotly figure. It is changed, too: its data is escaped, so that names stay text.
    """
    keep_data_as_text(figure)
    return _in_our_look(figure)


def _in_our_look(figure: Any) -> "go.Figure":
    from raft_lab.view.figure import Figure

    figure.layout.template = _template()
    figure.update_layout(_LOOK["page"])
    return Figure(figure)


def _template() -> dict[str, Any]:
    """Return the plotly template that all charts share."""
    layout = _LOOK["template"]
    return {
        "layout": {
            **layout,
            "font": {**layout["font"], "family": palette.FONT},
            "colorway": LINE_COLOURS,
            "xaxis": _LOOK["axes"],
            "yaxis": _LOOK["axes"],
            "hoverlabel": {"bgcolor": palette.INK, "font": {"family": palette.FONT, "color": palette.PAPER}},
        }
    }


# --- Roles and terms ---
class _Tenure(NamedTuple):
    """A stretch of the axis during which a server keeps its role and its term."""

    server: str
    term: int
    role: str
    begin: float
    end: float


def timeline(cluster: Cluster) -> "go.Figure":
    """Draw the role and term of each server over time, from the first step to the current one.

    The colour of a bar shows the term, and its shape shows the role. The axis shows the cluster's clock in
    milliseconds, or the number of steps if the clock never moved.

    Args:
        cluster: the cluster whose current branch to draw.

    Example:
        >>> from raft_lab import Cluster
        >>> from raft_lab.view.charts import timeline
        >>> cluster = Cluster(3)
        >>> _ = cluster.run(500)
        >>> figure = timeline(cluster)  # a notebook draws it at the end of a cell
        >>> [bars.name for bars in figure.data]
        ['term 0, follower', 'term 1, candidate', 'term 1, follower', 'term 1, leader']
    """
    history = cluster.history
    is_timed = history[-1].schedule.now_us > 0
    if is_timed:
        places = [step.schedule.now_us / 1000 for step in history]
    else:
        places = [float(number) for number in range(len(history))]
    axis_end = max(places[-1], 1.0)

    unit, axis_title = ("ms", "milliseconds") if is_timed else ("steps", "steps")
    tenures = [tenure for server in cluster.world.servers for tenure in _tenures(server, history, places, axis_end)]
    if on_a_page():
        return _plain_timeline(tenures, unit, axis_title)  # type: ignore[return-value]

    import plotly.graph_objects as go

    by_term_and_role = defaultdict(list)
    for tenure in tenures:
        by_term_and_role[tenure.term, tenure.role].append(tenure)
    figure: Any = go.Figure()
    for _, alike in sorted(by_term_and_role.items()):
        _add_tenures(figure, alike, axis_end, unit)
    figure.update_layout(
        _LOOK["timeline"]["layout"],
        xaxis_title=axis_title,
        yaxis={"categoryorder": "array", "categoryarray": list(reversed(cluster.servers))},
        height=110 + 46 * len(cluster.servers),
    )
    return on_any_page(figure)


def _tenures(server: str, history: Sequence[Step], places: Sequence[float], axis_end: float) -> list[_Tenure]:
    """Return a server's tenures, except those without a length. `places` has the place of each step on the axis."""
    tenures: list[_Tenure] = []  # the last one lasts until the end of the axis, unless another one cuts it short
    for place, step in zip(places, history, strict=True):
        if server not in step.world.servers:  # it joins later
            continue
        term, role = step.world.servers[server].current_term, step.world.role(server)
        if tenures:
            previous = tenures[-1]
            if (previous.term, previous.role) == (term, role):
                continue
            tenures[-1] = previous._replace(end=place)
        tenures.append(_Tenure(server, term, role, begin=place, end=axis_end))
    return [tenure for tenure in tenures if tenure.end > tenure.begin]


def _add_tenures(figure: Any, tenures: Sequence[_Tenure], axis_end: float, unit: str) -> None:
    """Add the bars for tenures that all have the same term and role."""
    term, role = tenures[0].term, tenures[0].role
    lengths = [tenure.end - tenure.begin for tenure in tenures]
    hue = palette.hue_of(term)
    fill, ink = _fill_and_ink_of(role, hue)
    figure.add_bar(
        name=f"term {term}, {role}",
        y=[tenure.server for tenure in tenures],
        base=[tenure.begin for tenure in tenures],
        x=lengths,
        width=_LOOK["heights"][role],
        text=[_bar_words(role, term, length / axis_end) for length in lengths],
        insidetextfont={"color": ink, "weight": 700 if role == "leader" else 400},
        marker={
            "color": fill,
            "pattern": {"shape": _LOOK["patterns"].get(role, ""), "fgcolor": hue.colour, "fillmode": "overlay"},
            "line": {"color": _outline_of(role, hue), "width": 1.5},
        },
        hovertemplate=f"%{{y}}: {role} in term {term}, from %{{base:.1f}} {unit}<extra></extra>",
        **_LOOK["timeline"]["bars"],
    )


def _bar_words(role: str, term: int, share_of_axis: float) -> str:
    """Return as many words as a bar has room for. plotly hides those that still do not fit."""
    if share_of_axis > _LOOK["timeline"]["share_for_role"]:
        return f"{role}, term {term}"
    return f"term {term}" if share_of_axis > _LOOK["timeline"]["share_for_term"] else str(term)


def _plain_timeline(tenures: Sequence[_Tenure], unit: str, axis_title: str) -> plain_charts.PlainChart:
    spans = []
    for server, term, role, begin, end in tenures:
        hue = palette.hue_of(term)
        look = (_LOOK["heights"][role], *_fill_and_ink_of(role, hue), _outline_of(role, hue), role in _LOOK["patterns"])
        words = f"{server}: {role} in term {term}, from {begin:.0f} {unit}"
        spans.append(plain_charts.Span(server, begin, end, *look, label=str(term), words=words))
    title = _LOOK["timeline"]["layout"]["title"]["text"]
    return plain_charts.spans_in_rows(title, _LOOK["timeline"]["plain_key"], spans, axis_title)


def _fill_and_ink_of(role: str, hue: palette.Hue) -> tuple[str, str]:
    if role == "leader":
        return hue.colour, hue.text
    return palette.OFF if role == "crashed" else hue.tint, palette.INK


def _outline_of(role: str, hue: palette.Hue) -> str:
    return {"leader": palette.INK, "crashed": palette.SOFT}.get(role, hue.colour)


# --- Your own measurements ---
def bars(rows: Iterable[Mapping[str, Any]], *, x: str, y: str, group: str) -> "go.Figure":
    """Draw your own measurements as bars that stand side by side.

    Args:
        rows: a dictionary for each bar.
        x: the key of its place on the horizontal axis.
        y: the key of its height, which is not negative.
        group: the key of its name in the legend. Bars with the same name have the same colour.

    Raises:
        KeyError: if a row lacks one of these keys.

    Example:
        >>> from raft_lab.view.charts import bars
        >>> rows = [{"seats": 1, "server": "S1", "entries": 2}, {"seats": 1, "server": "S2", "entries": 1}]
        >>> figure = bars(rows, x="seats", y="entries", group="server")  # a notebook draws it at the end of a cell
        >>> [(group.name, group.y) for group in figure.data]
        [('S1', (2,)), ('S2', (1,))]
    """
    groups: dict[str, dict[str, float]] = defaultdict(dict)
    for row in rows:
        groups[str(row[group])][str(row[x])] = row[y]
    if on_a_page():
        return plain_charts.grouped_bars(groups, x, y)  # type: ignore[return-value]

    import plotly.graph_objects as go

    figure: Any = go.Figure(layout={"barmode": "group", "height": 360})
    figure.update_layout(xaxis_title=as_text(x), yaxis_title=as_text(y))
    for name, heights in groups.items():
        figure.add_bar(name=name, x=list(heights), y=list(heights.values()))
    return on_any_page(figure)
