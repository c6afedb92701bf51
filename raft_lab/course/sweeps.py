"""Sweeps: repeat an experiment with several settings and many seeds.

Runs are not stored. A setting and a seed are enough to repeat one: `sweep.run(setting, seed).lab()`.
"""

import math
import statistics
from collections.abc import Callable, Mapping, Sequence
from html import escape
from itertools import cycle
from typing import TYPE_CHECKING, Any, NamedTuple

from raft_lab import ActionRefused, Cluster, Timing, UnknownName
from raft_lab.base.browser import on_a_page
from raft_lab.base.showing import NO_FORMULAS
from raft_lab.base.values import Value
from raft_lab.view.plain_charts import PlainChart, Point, rising_lines

if TYPE_CHECKING:
    import pandas as pd
    import plotly.graph_objects as go

Measure = Callable[[Cluster], float | None]
"""Runs a new cluster, and returns milliseconds, or None if the awaited event never happens."""


# --- Measures. The first line of a measure's docstring becomes the title of its chart. ---
def until_led(cluster: Cluster) -> float | None:
    """Milliseconds from the start until the first leader is elected, at most two seconds.

    Args:
        cluster: a new cluster, which this function runs.

    Returns:
        The time, or None if no leader was elected by then.

    Example:
        >>> from raft_lab import Cluster
        >>> from raft_lab.course import until_led
        >>> until_led(Cluster(5, seed=1))
        271.226
    """
    return _ms_until_led(cluster, limit_us=2_000_000)


def until_led_again(cluster: Cluster) -> float | None:
    """Milliseconds from the first leader's crash until a new leader is elected, at most ten seconds.

    Args:
        cluster: a new cluster. This function runs it, and crashes the leader 200 ms after the first election. If
            nobody leads at that moment, it waits for the next leader and crashes that one.

    Returns:
        The time, or None if no new leader was elected by then.

    Raises:
        ActionRefused: if there is never a leader to crash.
    """
    cluster.run_until(leader=True)
    cluster.run(200)
    while not cluster.leaders:  # with short timeouts, the first leader may have been deposed already
        cluster.run_until(leader=True)
    cluster.crash(cluster._leader_to_ask)
    return _ms_until_led(cluster, limit_us=10_000_000)


def _ms_until_led(cluster: Cluster, limit_us: int) -> float | None:
    begun_us = cluster.schedule.now_us
    while not cluster.leaders:
        due = cluster.next_due()
        if due is not None and due.at_us > begun_us + limit_us:
            return None
        cluster.step()
    return (cluster.schedule.now_us - begun_us) / 1000


def until_committed(cluster: Cluster) -> float | None:
    """Milliseconds from a client's command until the command is committed.

    Args:
        cluster: a new cluster. This function runs it, and sends the command when there is a leader and the network is
            quiet.

    Returns:
        The time, or None if the command was not committed within 2,000 steps.

    Raises:
        ActionRefused: if there is never a leader, or the network is never quiet.
    """
    cluster.run_until(leader=True)
    cluster.run_until(lambda _: not cluster.messages)
    begun_us = cluster.schedule.now_us
    cluster.propose("set x 1")
    try:
        cluster.run_until(committed="set x 1", max_steps=2_000)
    except ActionRefused:
        return None
    return (cluster.schedule.now_us - begun_us) / 1000


# --- Results ---
class Trial(Value):
    """One run of a sweep.

    Attributes:
        setting: the name of its setting.
        seed: the seed of its cluster.
        value: the measured time in milliseconds, or None if the awaited event never happened.
        term: the highest term of any server at its end.
    """

    setting: str
    seed: int
    value: float | None
    term: int

    @property
    def code(self) -> str:
        """The line of Python that shows this trial, if the sweep is in a variable named `sweep`."""
        return f"sweep.run({self.setting!r}, seed={self.seed}).lab()"


class _Style(NamedTuple):
    """How the line of one setting is drawn. Many people cannot tell all colours apart, so colour is not enough."""

    dash: str
    symbol: str


_STYLES = (
    _Style("solid", "circle"),
    _Style("dash", "square"),
    _Style("dot", "diamond"),
    _Style("dashdot", "cross"),
    _Style("longdash", "x"),
    _Style("longdashdot", "triangle-up"),
)


# Programs use the names of the summary's columns. A displayed sweep has these clearer headings instead.
_HEADINGS = {"came about": "finished", "terms needed": "mean last term"}
_SHARE_FINISHED = "percent of the trials that have finished"


class Sweep(Value):
    """The results of `sweep`. A notebook displays their summary.

    Attributes:
        settings: the timings that were tried, by name.
        measure: the function that ran each cluster.
        servers: how many servers the clusters had.
        trials: all runs, setting by setting.
    """

    settings: Mapping[str, Timing]
    measure: Measure
    servers: int
    trials: tuple[Trial, ...]

    def run(self, setting: str, seed: int) -> Cluster:
        """Repeat one trial, and return its cluster. Show it with `.lab()`.

        Args:
            setting: the name of one of the `settings`.
            seed: the trial's seed.

        Raises:
            UnknownName: if there is no such setting.
        """
        if setting not in self.settings:
            raise UnknownName(f"there is no setting {setting!r}; there are {', '.join(map(repr, self.settings))}")
        cluster = Cluster(self.servers, seed=seed, timing=self.settings[setting])
        self.measure(cluster)
        return cluster

    @property
    def table(self) -> "pd.DataFrame":
        """One row for each trial, with the code that repeats it."""
        import pandas as pd

        from raft_lab.view.data_frames import as_written

        rows = [(trial.setting, trial.seed, trial.value, trial.term, trial.code) for trial in self.trials]
        return as_written(pd.DataFrame(rows, columns=["setting", "seed", "value", "term", "code"]))

    @property
    def summary(self) -> "pd.DataFrame":
        """One row for each setting: how many trials finished, the median and the worst time, and the mean last term.

        The columns are "came about", "median, ms", "worst, ms" and "terms needed". Every trial counts. One that did
        not finish is slower than all others, so a median or a worst time can be "unfinished".
        """
        import pandas as pd

        from raft_lab.view.data_frames import as_written

        return as_written(pd.DataFrame.from_dict(self._rows(), orient="index"))

    @property
    def figure(self) -> "go.Figure":
        """The share of trials that had finished by each time. Hover over a point to see the code that repeats it."""
        title = (self.measure.__doc__ or "Results").splitlines()[0]
        if on_a_page():
            return self._plain_figure(title)  # type: ignore[return-value]

        import plotly.graph_objects as go

        from raft_lab.view.chart_text import as_text
        from raft_lab.view.charts import on_any_page

        figure: Any = go.Figure(layout={"title": as_text(title), "height": 380})
        for setting, style in zip(self.settings, cycle(_STYLES)):
            _add_line(figure, setting, self._trials_with(setting), style)
        figure.update_xaxes(title="milliseconds", rangemode="tozero")
        figure.update_yaxes(title=_SHARE_FINISHED, range=[-5, 105])
        return on_any_page(figure)

    def _plain_figure(self, title: str) -> PlainChart:
        lines = {}
        for setting in self.settings:
            trials = self._trials_with(setting)
            points = [
                Point(trial.value or 0, 100 * count / len(trials), f"seed {trial.seed}, term {trial.term}")
                for count, trial in enumerate(_finished(trials), start=1)
            ]
            lines[setting if points else f"{setting} (none finished)"] = points
        return rising_lines(title, lines, "milliseconds", f"The height is the {_SHARE_FINISHED}.")

    def _rows(self) -> dict[str, dict[str, str]]:
        return {setting: _summarise(self._trials_with(setting)) for setting in self.settings}

    def _trials_with(self, setting: str) -> list[Trial]:
        return [trial for trial in self.trials if trial.setting == setting]

    def __repr__(self) -> str:
        lines = self._lines_of_the_table()
        widths = [max(map(len, column)) for column in zip(*lines, strict=True)]
        return "\n".join("  ".join(map(str.rjust, line, widths)) for line in lines)

    def _repr_html_(self) -> str:
        headings, *rows = self._lines_of_the_table()
        head = "".join(f"<th>{escape(heading)}</th>" for heading in headings)
        body = "".join("<tr>" + "".join(f"<td>{escape(text)}</td>" for text in row) + "</tr>" for row in rows)
        return f'<table class="{NO_FORMULAS}"><thead><tr>{head}</tr></thead><tbody>{body}</tbody></table>'

    def _lines_of_the_table(self) -> list[list[str]]:
        """Return the summary's headings, and then its rows. A page of the site has no pandas to display it with."""
        rows = self._rows()
        columns = next(iter(rows.values()))
        headings = ["setting", *(_HEADINGS.get(column, column) for column in columns)]
        return [headings, *([str(setting), *row.values()] for setting, row in rows.items())]


def _finished(trials: Sequence[Trial]) -> list[Trial]:
    """Return the trials in which the awaited event happened, the quickest first."""
    return sorted((trial for trial in trials if trial.value is not None), key=lambda trial: (trial.value, trial.seed))


def _summarise(trials: Sequence[Trial]) -> dict[str, str]:
    times = [math.inf if trial.value is None else trial.value for trial in trials]
    return {
        "came about": f"{len(_finished(trials))} of {len(trials)}",
        "median, ms": _time_in_words(statistics.median(times)),
        "worst, ms": _time_in_words(max(times)),
        "terms needed": f"{statistics.mean(trial.term for trial in trials):.1f}",
    }


def _time_in_words(ms: float) -> str:
    return "unfinished" if math.isinf(ms) else f"{ms:.0f}"


def _add_line(figure: Any, setting: str, trials: Sequence[Trial], style: _Style) -> None:
    """Add a line that rises by one step for each trial that finishes. If none does, the line lies flat at zero."""
    finished = _finished(trials)
    if not finished:
        _add_flat_line(figure, f"{setting} (none finished)", style)
        return
    figure.add_scatter(
        name=setting,
        mode="lines+markers",
        x=[trial.value for trial in finished],
        y=[100 * count / len(trials) for count in range(1, len(finished) + 1)],
        line={"shape": "hv", "width": 2.5, "dash": style.dash},
        marker={"symbol": style.symbol, "size": 8},
        customdata=[[trial.term, trial.code] for trial in finished],
        hovertemplate="%{x:.1f} ms, term %{customdata[0]}<br><b>%{customdata[1]}</b><extra></extra>",
    )


def _add_flat_line(figure: Any, name: str, style: _Style) -> None:
    """Add a line at zero across the whole chart. Plotly leaves a line without points out of the legend."""
    line = {"width": 2.5, "dash": style.dash, "color": "grey"}
    figure.add_hline(y=0, line=line)
    figure.add_scatter(name=name, mode="lines", x=[0], y=[0], line=line, hoverinfo="skip", showlegend=True)


# --- Experiments ---
def sweep(settings: Mapping[str, Timing], measure: Measure = until_led, *, servers: int = 5, trials: int = 20) -> Sweep:
    """Measure something with several settings, each with the seeds 0, 1, 2 and so on.

    Args:
        settings: the timings to try, by name.
        measure: `until_led`, `until_led_again`, `until_committed`, or your own function. It gets a new cluster, runs
            it, and returns milliseconds, or None if the awaited event never happens.
        servers: how many servers the clusters have.
        trials: how many seeds to try for each setting.

    Raises:
        ValueError: if there is no setting, or `trials` is less than 1.

    Example:
        >>> from raft_lab import Timing
        >>> from raft_lab.course import sweep, until_committed
        >>> near, far = Timing(latency_ms=(1, 1)), Timing(latency_ms=(20, 20))
        >>> settings = {"near": near, "far": far}
        >>> results = sweep(settings, until_committed, servers=3, trials=2)
        >>> [(trial.setting, trial.value) for trial in results.trials]
        [('near', 2.0), ('near', 2.0), ('far', 40.0), ('far', 40.0)]
    """
    if not settings or trials < 1:
        raise ValueError("a sweep needs at least one setting and one trial")
    results = []
    for setting, timing in settings.items():
        for seed in range(trials):
            cluster = Cluster(servers, seed=seed, timing=timing)
            value = measure(cluster)
            highest_term = max(state.current_term for state in cluster.world.servers.values())
            results.append(Trial(setting, seed, value, highest_term))
    return Sweep(dict(settings), measure, servers, tuple(results))
