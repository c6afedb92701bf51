"""The arguments of `Cluster.lab` as a type, for methods that pass them on."""

from collections.abc import Callable, Iterable
from typing import TypedDict

from raft_lab.sim import Cluster
from raft_lab.view.questions import Progress, Question
from raft_lab.view.tours import Tour


class LabOptions(TypedDict, total=False):
    """What a lab can be opened with. `Cluster.lab` explains each option."""

    title: str
    speed: float
    ask: str | Question
    show: str | Iterable[str] | None
    play: bool
    goal: Callable[[Cluster], Progress | bool] | Tour | None
    height: int | None
