"""The bug bank: Raft with one mistake each, as students and products have made them.

Each bug is a small subclass of `Server`. The decorator says what it breaks, and where a search finds that:

    @safety(1, "Election Safety", three, length=6, term=1)
    class VotesTwice(Server): ...

`number` is the number in the catalogue of 56 bugs.

- `safety`: exploring from the bug's scenario breaks the named invariant after `length` actions, and not earlier.
- `scene`: the bug's scenario itself breaks the invariant, in a run that shrinks to `length` actions.
- `liveness`: a healed cluster, driven by its clock, never does what `goes_on` checks, although Raft does.
- `slip`: the bug causes no lasting harm in this engine. Comparing handlers finds it; `why` says why no search can.

OUT_OF_REACH lists the bugs that nothing here can find.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from raft_lab import Cluster, Command, HandlerError, Server

Scenario = Callable[[type[Server]], Cluster]


@dataclass(frozen=True)
class Bug:
    """A bug, what it breaks, and the state that shows it."""

    number: int
    server: type[Server]
    layer: str
    breaks: str
    scenario: Scenario | None = None
    length: int = 0
    control: type[Server] = Server
    bounds: dict[str, int] = field(default_factory=dict)
    goes_on: Callable[[Cluster], bool] | None = None
    differs: bool = True
    why: str = ""

    @property
    def name(self) -> str:
        return self.server.__name__

    def __repr__(self) -> str:
        return f"{self.number} {self.name}"


BUGS: list[Bug] = []
OUT_OF_REACH: dict[int, str] = {}


def safety(
    number: int,
    breaks: str,
    scenario: Scenario,
    *,
    length: int,
    control: type[Server] = Server,
    differs: bool = True,
    **bounds: int,
) -> Callable[[Any], Any]:
    """Register a class that breaks an invariant. Exploring from `scenario` finds that after `length` actions.

    Args:
        number: in the catalogue.
        breaks: the invariant.
        scenario: where to start.
        length: of the shortest run from there.
        control: what is right about it, if it is Raft done in another way.
        differs: whether comparing handlers finds it too.
        **bounds: see `raft_lab.Bounds`.
    """

    def register(server: type[Server]) -> type[Server]:
        BUGS.append(Bug(number, server, "explore", breaks, scenario, length, control, bounds, differs=differs))
        return server

    return register


def scene(number: int, breaks: str, scenario: Scenario, *, length: int) -> Callable[[Any], Any]:
    """Register a class that breaks an invariant in a run that exploring cannot make. The run shrinks to `length`."""

    def register(server: type[Server]) -> type[Server]:
        BUGS.append(Bug(number, server, "shrink", breaks, scenario, length))
        return server

    return register


def liveness(
    number: int,
    scenario: Scenario,
    *,
    control: type[Server] = Server,
    goes_on: Callable[[Cluster], bool] | None = None,
    differs: bool = True,
) -> Callable[[Any], Any]:
    """Register a class that gets stuck: after `scenario` is healed, `goes_on` (by default, a commit) never happens."""

    def register(server: type[Server]) -> type[Server]:
        asks = goes_on or commits
        BUGS.append(Bug(number, server, "stuck", "liveness", scenario, 0, control, {}, asks, differs))
        return server

    return register


def slip(number: int, breaks: str, why: str) -> Callable[[Any], Any]:
    """Register a class that differs from Raft although no run shows it; `why` says why."""

    def register(server: type[Server]) -> type[Server]:
        BUGS.append(Bug(number, server, "difference", breaks, why=why))
        return server

    return register


# --- Whether a healed cluster goes on ---------------------------------------------------------------

STEPS = 1200
"""How many timed steps a healed cluster may take."""


def commits(cluster: Cluster) -> bool:
    """Whether a client gets a command committed."""
    return within_steps(cluster, lambda: _try_to_commit(cluster))


def _try_to_commit(cluster: Cluster) -> bool:
    committed = [entry.value for _, entry in cluster.world.ghosts.committed]
    if any(isinstance(value, Command) and value.op == "set done yes" for value in committed):
        return True
    if cluster.leaders:
        cluster.propose("set done yes")
    return False


def within_steps(cluster: Cluster, is_so: Callable[[], bool], steps: int = STEPS) -> bool:
    """Whether a condition becomes true. It is checked from time to time."""
    for _ in range(steps // 40):
        if is_so():
            return True
        try:
            cluster.step(40)
        except HandlerError:
            return False  # a server that falls over gets nothing done either
    return is_so()
