"""Sweeps: repeat an experiment with several settings and many seeds.

Runs are not stored. A setting and a seed are enough to repeat one: `sweep.run(setting, seed).lab()`.
"""

from collections.abc import Callable, Mapping, Sequence
from itertools import cycle
from typing import TYPE_CHECKING, Any, TypeAlias

from raft_lab import ActionRefused, Cluster, Timing, UnknownName
from raft_lab.base.values import Value

if TYPE_CHECKING:
    import pandas as pd
    import plotly.graph_objects as go

Measure: TypeAlias = Callable[[Cluster], float | None]  # runs a new cluster; None if the awaited event never happens


def until_led(cluster: Cluster) -> float | None:
    """Milliseconds from the start until the first leader is elected, at most two seconds."""
    return _until_led(cluster, 2_000_000)


def until_led_again(cluster: Cluster) -> float | None:
    """Milliseconds from the first leader's crash until a new leader is elected, at most ten seconds."""
    cluster.run_until(leader=True)
    cluster.run(200)
    cluster.crash(cluster.leader or "")
    return _until_led(cluster, 10_000_000)


def _until_led(cluster: Cluster, most_us: int) -> float | None:
    begun = cluster.schedule.now_us
    while cluster.leader is None:
        if cluster.schedule.now_us >= begun + most_us:
            return None
        cluster.step()
    return (cluster.schedule.now_us - begun) / 1000


def until_committed(cluster: Cluster) -> float | None:
    """Milliseconds from a client's command until the command is committed."""
    cluster.run_until(leader=True)
    cluster.run_until(lambda c: not c.messages)
    begun = cluster.schedule.now_us
    cluster.propose("set x 1")
    try:
        cluster.run_until(committed="set x 1", max_steps=2_000)
    except ActionRefused:
        return None
    return (cluster.schedule.now_us - begun) / 1000


class Trial(Value):
    """One run: its setting, its seed, the measured value (None if there is none), and the highest term."""

    setting: str
    seed: int
    value: float | None
    term: int


class Sweep(Value):
    """The results of all trials. A notebook displays their summary."""

    settings: Mapping[str, Timing]
    measure: Measure
    servers: int
    trials: tuple[Trial, ...]

    def run(self, setting: str, seed: int) -> Cluster:
        """Repeat one trial, and return its cluster. Show it with `.lab()`."""
        if setting not in self.settings:
            raise UnknownName(f"there is no setting {setting!r}; there are {', '.join(map(repr, self.settings))}")
        cluster = Cluster(self.servers, seed=seed, timing=self.settings[setting])
        self.measure(cluster)
        return cluster

    @property
    def table(self) -> "pd.DataFrame":
        """One row for each trial, with the code that repeats it."""
        import pandas as pd

        rows = [(t.setting, t.seed, t.value, t.term, _CODE.format(t)) for t in self.trials]
        return pd.DataFrame(rows, columns=["setting", "seed", "value", "term", "code"])

    @property
    def summary(self) -> "pd.DataFrame":
        """One row for each setting: how many trials succeeded, median and worst value, and the mean of the terms."""
        import pandas as pd

        rows = {}
        for setting in self.settings:
            mine = [trial for trial in self.trials if trial.setting == setting]
            done = sorted((trial.value, trial.term) for trial in mine if trial.value is not None)
            rows[setting] = {
                "came about": f"{len(done)} of {len(mine)}",
                "median, ms": f"{done[len(done) // 2][0]:.0f}" if done else "–",
                "worst, ms": f"{done[-1][0]:.0f}" if done else "–",
                "terms needed": f"{sum(term for _, term in done) / len(done):.1f}" if done else "–",
            }
        return pd.DataFrame.from_dict(rows, orient="index")

    @property
    def figure(self) -> "go.Figure":
        """The share of trials that had finished by each time. Hover over a point to see the code that repeats it."""
        import plotly.graph_objects as go

        from raft_lab.view.charts import on_any_page

        figure: Any = go.Figure(layout={"title": (self.measure.__doc__ or "Results").splitlines()[0], "height": 380})
        for setting, (colour, dash, symbol) in zip(self.settings, cycle(_LOOKS)):
            mine = [trial for trial in self.trials if trial.setting == setting]
            done = sorted((t for t in mine if t.value is not None), key=lambda t: (t.value, t.seed))
            points = {"x": [t.value for t in done], "y": [100 * n / len(mine) for n in range(1, len(done) + 1)]}
            look = {"line": {"shape": "hv", "color": colour, "dash": dash}, "marker_symbol": symbol}
            about = {"customdata": [[t.term, _CODE.format(t)] for t in done], "hovertemplate": _ABOUT_A_POINT}
            figure.add_scatter(name=setting, mode="lines+markers", **points, **look, **about)
        figure.update_xaxes(title="milliseconds", rangemode="tozero")
        figure.update_yaxes(title="percent of the trials")
        figure.update_layout(margin={"l": 60, "r": 20, "t": 50, "b": 45})
        return on_any_page(figure)

    def __repr__(self) -> str:
        return repr(self.summary)

    def _repr_html_(self) -> str:
        return str(self.summary.to_html())


_CODE = "sweep.run({0.setting!r}, seed={0.seed}).lab()"
_COLOURS = ("#0072B2", "#D55E00", "#009E73", "#CC79A7", "#E69F00", "#56B4E9")
_DASHES = ("solid", "dash", "dot", "dashdot", "longdash", "longdashdot")
_LOOKS = [*zip(_COLOURS, _DASHES, ("circle", "square", "diamond", "cross", "x", "triangle-up"), strict=True)]
_ABOUT_A_POINT = "%{x:.1f} ms, term %{customdata[0]}<br><b>%{customdata[1]}</b><extra></extra>"


def sweep(settings: Mapping[str, Timing], measure: Measure = until_led, *, servers: int = 5, trials: int = 20) -> Sweep:
    """Measure something with several settings, each with the seeds 0, 1, 2 and so on.

    Args:
        settings: what to try, by name.
        measure: `until_led`, `until_led_again`, `until_committed`, or your own function.
        servers: how many servers the clusters have.
        trials: how many seeds.
    """
    if not settings or trials < 1:
        raise ValueError("a sweep needs at least one setting and one trial")
    points = []
    for setting, timing in settings.items():
        for seed in range(trials):
            cluster = Cluster(servers, seed=seed, timing=timing)
            value = measure(cluster)
            points.append(Trial(setting, seed, value, max(s.current_term for s in cluster.world.servers.values())))
    return Sweep(dict(settings), measure, servers, tuple(points))


def elections_by_spread(extra_ms: Sequence[int], trials: int = 20) -> Sweep:
    """Measure the first election with timeouts between 150 ms and 150 ms plus each of these numbers."""
    settings = {f"150 to {150 + ms} ms": Timing(election_timeout_us=(150_000, 150_000 + ms * 1000)) for ms in extra_ms}
    return sweep(settings, until_led, trials=trials)
