"""Two finished runs side by side, which go from one key moment to the next together."""

from collections.abc import Mapping, Sequence
from itertools import pairwise
from os import PathLike
from pathlib import Path

from raft_lab.base.file_kinds import OWN_PAGE
from raft_lab.base.files import write_own
from raft_lab.sim import Cluster, Step
from raft_lab.view.lab import page
from raft_lab.view.payload import Json
from raft_lab.view.widget import Picture

KeyMoments = Sequence[str] | Mapping[str, Sequence[int | Step]]
"""The names of steps that both runs have, or for each moment its words and its step in each run."""

_SCRIPT = "course/lessons/relatives/static/pair/pair.js"
_PARTS_OF_THE_LABS = {"both": ["logs"], "logs": ["large-logs"], "network": []}


class SideBySide(Picture):
    """Two runs with one pair of buttons. It needs no kernel. `side_by_side` makes one, and explains the arguments."""

    def __init__(
        self, runs: Mapping[str, Cluster], title: str, moments: KeyMoments | None, show: str, entry: int | None
    ) -> None:
        _check_arguments(runs, show, entry)
        self._names = list(runs)
        steps_by_words = _steps_of_moments(runs, moments)
        first_words, first_steps = next(iter(steps_by_words.items()))
        sides = [
            {"name": name, "tape": page.recording(cluster) | {"cursor": first.id}, "leaders": _leaders(cluster)}
            for (name, cluster), first in zip(runs.items(), first_steps, strict=True)
        ]
        encoded: list[Json] = [
            {"words": words, "steps": [step.id for step in steps]} for words, steps in steps_by_words.items()
        ]
        parts = _PARTS_OF_THE_LABS[show]
        data = {"title": title, "sides": sides, "moments": encoded, "show": parts, "entry": entry}
        # The text has only the first moment, because the later ones may answer a question.
        headlines = [f"  {name}: {step.sentence.headline}" for name, step in zip(runs, first_steps, strict=True)]
        super().__init__(_SCRIPT, data, "\n".join(filter(None, [title, first_words, *headlines])))

    @property
    def picture(self) -> Json:
        """The runs and their key moments, as JSON for the browser."""
        return dict(self.data)

    def save_html(self, path: str | PathLike[str]) -> Path:
        """Write both runs as one web page that plays offline, and return its path.

        Args:
            path: the file to write. It may replace only a web page that raft_lab has saved.

        Raises:
            TraceError: if the page cannot be written.
        """
        title = self.data["title"] or " and ".join(self._names)
        body = page.body_of_one_run(self.text)
        return write_own(path, page.with_runs(title, body, [self.data], widget=_SCRIPT), OWN_PAGE)


def side_by_side(
    runs: Mapping[str, Cluster],
    *,
    title: str = "",
    moments: KeyMoments | None = None,
    show: str = "both",
    entry: int | None = None,
) -> SideBySide:
    """Show two finished runs next to each other. One button plays both up to their next key moment.

    Args:
        runs: two clusters, each under the heading that it gets.
        title: a line above both.
        moments: where the runs stop, in order. Give the names of steps (see `Cluster.name`), or a dictionary with the
            words for each moment and its step in each run. By default, they stop at all names that both have. Without
            such names, they stop at the start and at the end.
        show: "network", "logs" or "both".
        entry: an index to compare. Both logs draw a frame around it, and never merge it with its neighbours.

    Raises:
        TypeError: if `runs` does not consist of two clusters.
        ValueError: if a run lacks a moment, if the moments are out of order, if `show` is unknown, or if `entry`
            is not an index.

    Example:
        >>> from raft_lab import Cluster, Paxos
        >>> from raft_lab.course.lessons.relatives.pictures.pair import side_by_side
        >>> runs = {"Raft": Cluster(3), "Paxos": Cluster(3, server=Paxos)}
        >>> for cluster in runs.values():
        ...     _ = cluster.timeout("S3")
        >>> [moment["words"] for moment in side_by_side(runs).picture["moments"]]
        ['The start', 'The end']
    """
    return SideBySide(runs, title, moments, show, entry)


def _check_arguments(runs: object, show: str, entry: object) -> None:
    clusters = list(runs.values()) if isinstance(runs, Mapping) else []
    if len(clusters) != 2 or not all(isinstance(cluster, Cluster) for cluster in clusters):
        raise TypeError('give two clusters with their headings, such as {"Raft": one, "Paxos": other}')
    if show not in tuple(_PARTS_OF_THE_LABS):
        raise ValueError(f'show is "network", "logs" or "both", not {show!r}')
    if entry is not None and (type(entry) is not int or entry < 1):
        raise ValueError(f"entry is an index of the log, which starts at 1, not {entry!r}")


def _leaders(cluster: Cluster) -> list[Json]:
    """Return each leader of a run with its term, and the step at which it was elected."""
    elected_at: dict[tuple[int, str], int] = {}
    for step in cluster.now.path():
        for term, server in sorted(step.world.ghosts.leader_of.items()):
            elected_at.setdefault((term, server), step.id)
    return [{"step": step, "server": server, "term": term} for (term, server), step in elected_at.items()]


def _steps_of_moments(runs: Mapping[str, Cluster], moments: KeyMoments | None) -> dict[str, list[Step]]:
    """Return the step of each run at each moment, by the moment's words."""
    if isinstance(moments, str):
        raise TypeError(f"moments is a list of names, such as [{moments!r}]")
    if not moments:
        one, other = (_named_steps(cluster) for cluster in runs.values())
        moments = [name for name in one if name in other]
    if not moments:
        paths = [cluster.now.path() for cluster in runs.values()]
        return {"The start": [path[0] for path in paths], "The end": [path[-1] for path in paths]}
    wanted = moments if isinstance(moments, Mapping) else {name: (name, name) for name in moments}
    steps = {words: _steps_of_moment(runs, words, places) for words, places in wanted.items()}
    for earlier, later in pairwise(steps):
        for heading, first, second in zip(runs, steps[earlier], steps[later], strict=True):
            if first.id > second.id:
                raise ValueError(f"in the run {heading!r}, {later!r} comes before {earlier!r}")
    return steps


def _steps_of_moment(runs: Mapping[str, Cluster], words: str, places: Sequence[str | int | Step]) -> list[Step]:
    """Look up a moment in each run, by the name or the number of a step that leads to the run's current one."""
    if isinstance(places, str) or not isinstance(places, Sequence) or len(places) != len(runs):
        raise ValueError(f"the moment {words!r} needs one step for each of the two runs")
    steps = []
    for (heading, cluster), place in zip(runs.items(), places, strict=True):
        known: dict[str | int, Step] = {step.id: step for step in cluster.now.path()}
        known.update(_named_steps(cluster).items())
        key = place.id if isinstance(place, Step) else place
        if key not in known:
            raise ValueError(f"the run {heading!r} has no step {key!r} up to its current one")
        steps.append(known[key])
    return steps


def _named_steps(cluster: Cluster) -> dict[str, Step]:
    names = cluster.tape.names
    return {names[step.id]: step for step in cluster.now.path() if step.id in names}
