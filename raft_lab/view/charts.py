"""Charts of a run, made with plotly."""

import tomllib
from itertools import groupby, pairwise
from operator import itemgetter
from pathlib import Path
from typing import TYPE_CHECKING, Any

from raft_lab.sim import Cluster
from raft_lab.view.picture import term_colour
from raft_lab.view.tables import commit_times

if TYPE_CHECKING:
    import plotly.graph_objects as go

_LOOK: dict[str, Any] = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))


def on_any_page(figure: Any) -> "go.Figure":
    """Return the figure with a transparent background, and with a text for pages that cannot draw it.

    The background is transparent because plotly does not follow the notebook's theme.
    """
    from raft_lab.view.figure import Figure

    figure.update_layout(_LOOK["page"])
    figure.update_xaxes(_LOOK["axes"])
    figure.update_yaxes(_LOOK["axes"])
    return Figure(figure)


def timeline(cluster: Cluster) -> "go.Figure":
    """Draw the role and term of each server over time, from the first step to the current one.

    The axis shows the cluster's clock in milliseconds, or the number of steps if the clock never moved.
    """
    import plotly.graph_objects as go

    history = cluster.history
    timed = history[-1].schedule.now_us > 0
    places = [step.schedule.now_us / 1000 if timed else float(n) for n, step in enumerate(history)]
    end = max(places[-1], 1.0)
    unit = "ms" if timed else "steps"
    figure: Any = go.Figure()
    spans: dict[tuple[str, int], list[tuple[str, float, float]]] = {}
    for name in history[-1].world.servers:
        known = [(place, step.world) for place, step in zip(places, history, strict=True) if name in step.world.servers]
        looks = [(place, (world.role(name), world.servers[name].current_term)) for place, world in known]
        changes = [next(same) for _, same in groupby(looks, key=itemgetter(1))]
        for (begun, shown), (ended, _) in pairwise([*changes, (end, None)]):
            if shown and ended > begun:
                spans.setdefault(shown, []).append((name, begun, ended))
    for (role, term), bars in sorted(spans.items(), key=lambda item: (item[0][1], item[0][0])):
        figure.add_bar(
            name=f"term {term}, {role}",
            y=[name for name, *_ in bars],
            base=[start for _, start, _ in bars],
            x=[stop - start for _, start, stop in bars],
            text=[str(term) if stop - start < end / 12 else f"{role}, term {term}" for _, start, stop in bars],
            marker={
                "color": "#d5d9dd" if role == "crashed" else term_colour(term),
                "pattern": {"shape": _LOOK["patterns"][role], "fgcolor": "rgba(0,0,0,0.35)", "size": 6},
                "line": {"color": "#1f2328", "width": 2.5 if role == "leader" else 0.5},
            },
            hovertemplate=f"%{{y}}: {role} in term {term}, from %{{base:.1f}} {unit}<extra></extra>",
            **_LOOK["timeline"]["bars"],
        )
    figure.update_layout(
        _LOOK["timeline"]["layout"],
        xaxis_title="milliseconds" if timed else "steps",
        yaxis={"categoryorder": "array", "categoryarray": list(reversed(cluster.servers))},
        height=120 + 44 * len(cluster.servers),
    )
    return on_any_page(figure)


def commit_latency(cluster: Cluster) -> "go.Figure":
    """Draw how long each command of this branch took from request to commit, or how long it has been waiting."""
    import plotly.graph_objects as go

    commands = commit_times(cluster)
    end = cluster.schedule.now_us
    figure: Any = go.Figure()
    for committed, name, pattern in ((True, "committed", ""), (False, "not committed yet", "/")):
        mine = [(i, op, came, done) for i, _, op, came, done in commands if (done is not None) == committed]
        figure.add_bar(
            name=name,
            x=[came / 1000 for _, _, came, _ in mine],
            y=[((end if done is None else done) - came) / 1000 for *_, came, done in mine],
            width=3,
            marker={
                "color": "#0072B2" if committed else "#D55E00",
                "pattern": {"shape": pattern},
                "line": {"color": "#1f2328", "width": 0.5},
            },
            customdata=[[index, op] for index, op, *_ in mine],
            hovertemplate="%{customdata[1]}, entry %{customdata[0]}<br>%{y:.1f} ms after %{x:.1f} ms<extra></extra>",
        )
    figure.update_layout(_LOOK["commit latency"], xaxis_range=[-5, max(end / 1000, 50)])
    return on_any_page(figure)
