"""Lesson 09's design review: readers refute a claim by building a run that breaks it."""

from collections.abc import Callable
from typing import Any

from raft_lab.base.values import FrozenMap, Value
from raft_lab.course.questions import question
from raft_lab.raft import Command, State
from raft_lab.sim import Cluster, Timing, World, scenarios
from raft_lab.view.questions import Progress

_OUTSIDE = ("wipe", "swap", "reconfigure")  # actions that no claim covers
_TASK = "Can you break this claim? Disks keep their data, and the members and the rules stay as they are."


class Claim(Value):
    """A sentence of the design. It looks the same whether it is true or false."""

    begin: Callable[[], Cluster]
    harm: str  # what would refute it
    is_broken: Callable[[World], bool]
    forbidden: tuple[str, ...] = _OUTSIDE

    def progress(self, cluster: Cluster) -> Progress:
        """Return whether the run up to the present step refutes the claim."""
        said, is_refuted = "The claim still stands.", False
        for step in reversed(cluster.history):  # the earliest step that matters decides
            if step.action and step.action.verb in self.forbidden:
                said, is_refuted = f"Go back: the claim does not cover step {step.id}.", False
            elif self.is_broken(step.world):
                said, is_refuted = f"Refuted at step {step.id}.", True
        return Progress(_TASK, said, is_refuted, ((self.harm, is_refuted),), is_claim=True)


def review(name: str) -> Any:
    """Return a lab for the claim that the question of this name asks about. It turns red if your run breaks it."""
    return CLAIMS[name].begin().lab(goal=CLAIMS[name].progress, ask=question(name), show=["logs", "network"])


def _after(way: str, servers: int = 3, **regions: str) -> Callable[[], Cluster]:
    """Return a beginning: S1 leads, Ben has ordered seat 14, and then the actions of this share line have happened."""

    def begin() -> Cluster:
        cluster = scenarios.led(servers)
        cluster.propose("add seat14 Ben")
        cluster.follow_way(f"raft-lab-way:1;{way}")
        return Cluster.at(cluster.world, timing=Timing(regions=FrozenMap(regions)))

    return begin


def _running(world: World) -> list[State]:
    return [state for state in world.servers.values() if state.id not in world.crashed]


def _lacks_a_sale(state: State, world: World) -> bool:
    sales = [(index, entry.term) for index, entry in world.ghosts.committed if isinstance(entry.value, Command)]
    return not all(state.log.matches(*sale) for sale in sales)


def _is_lost(world: World) -> bool:
    latest = max(state.current_term for state in world.servers.values())
    return any(s.is_leader and s.current_term == latest and _lacks_a_sale(s, world) for s in _running(world))


def _is_helpless(world: World) -> bool:
    def reaches_a_majority(s: State) -> bool:
        willing = (other.id for other in world.servers.values() if other.current_term <= s.current_term)
        return s.configuration.has_quorum(o for o in willing if not {(s.id, o), (o, s.id)} & world.cuts)

    return not world.crashed and any(s.is_leader and not reaches_a_majority(s) for s in _running(world))


def _is_sold(world: World) -> bool:
    return world.ghosts.committed.matches(2, term=1)  # Ben's order


def _is_behind(world: World) -> bool:
    return any(_lacks_a_sale(state, world) for state in _running(world) if not state.is_leader)


def _is_ahead(world: World) -> bool:
    return any(state.last_applied > world.ghosts.committed.last_index for state in _running(world))


def _shown(world: World) -> list[str]:
    return [state.machine.data.get("seat14", "") for state in _running(world)]


_ORDERED, _SOLD, _SUCCEEDED = _after(""), _after("step:14"), "drop:S1>S2;drop:S1>S3;crash:S1;timeout:S2;step:"
_CITIES = _after("step:30", 5, S1="Frankfurt", S2="Frankfurt", S3="Frankfurt", S4="London", S5="London")
_LOST, _BACK = "The latest leader lacks a confirmed sale.", "Ben's order is committed after all."
CLAIMS = {
    "09-backup": Claim(_ORDERED, "A follower lacks a confirmed sale.", _is_behind),
    "09-power": Claim(_after("deliver:S1>S2;deliver:S2>S1"), _LOST, _is_lost),
    "09-shown": Claim(_ORDERED, "A server shows a sale that is not committed.", _is_ahead),
    "09-again": Claim(_SOLD, "A running server shows seat 14 as free.", lambda world: not all(_shown(world))),
    "09-twice": Claim(_ORDERED, "Ben is booked twice.", lambda w: "BenBen" in _shown(w), ("propose", *_OUTSIDE)),
    "09-cities": Claim(_CITIES, "Only one city is down, and sales stop.", lambda w: w.crashed == {"S1", "S2", "S3"}),
    "09-health": Claim(_SOLD, "All servers run, and one that says that it leads can commit nothing new.", _is_helpless),
    "09-timers": Claim(_after("deliver:S1>S2;deliver:S2>S1"), _LOST, _is_lost),
    "09-refund": Claim(_after(f"{_SUCCEEDED}3"), _BACK, _is_sold),
    "09-settled": Claim(_after(f"{_SUCCEEDED}12"), _BACK, _is_sold),
}
