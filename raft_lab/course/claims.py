"""Lesson 09's design review: readers refute a claim by building a run that breaks it."""

from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING

from raft_lab.base.values import FrozenMap, Value
from raft_lab.course.questions import question
from raft_lab.raft import Command, State
from raft_lab.sim import Cluster, Timing, World, scenarios
from raft_lab.view.questions import Progress

if TYPE_CHECKING:
    from raft_lab.view.lab import Lab

_NEVER_COVERED = ("wipe", "swap", "reconfigure")  # the verbs of the actions that no claim covers
_TASK = "Can you break this claim? Disks keep their data, and the members and the rules stay as they are."


class Claim(Value):
    """A sentence of the design. It looks the same to the reader whether it is true or false.

    Attributes:
        begin: makes the cluster with which the reader starts.
        harm: what would refute the claim, in words.
        is_broken: returns whether that harm is done in a world.
        forbidden: the verbs of the actions that the claim does not cover.
    """

    begin: Callable[[], Cluster]
    harm: str
    is_broken: Callable[[World], bool]
    forbidden: tuple[str, ...] = _NEVER_COVERED

    def progress(self, cluster: Cluster) -> Progress:
        """Return whether the run up to the current step of `cluster` refutes the claim."""
        for step in cluster.history:
            if step.action and step.action.verb in self.forbidden:
                return self._progress(f"Go back: the claim does not cover step {step.id}.", is_refuted=False)
            if self.is_broken(step.world):
                return self._progress(f"Refuted at step {step.id}.", is_refuted=True)
        return self._progress("The claim still stands.", is_refuted=False)

    def _progress(self, summary: str, *, is_refuted: bool) -> Progress:
        return Progress(_TASK, summary, is_refuted, milestones=((self.harm, is_refuted),), is_claim=True)


def review(name: str) -> "Lab":
    """Return a lab in which you can try to break a claim of lesson 09. It says "Refuted" if your run breaks the claim.

    Args:
        name: the name of the question that asks about the claim, such as "09-backup".

    Raises:
        KeyError: if there is no such claim.

    Example:
        >>> from raft_lab.course import review
        >>> lab = review("09-backup")
        >>> lab.progress["summary"]
        'The claim still stands.'
    """
    claim = CLAIMS[name]
    lab: Lab = claim.begin().lab(goal=claim.progress, ask=question(name), show=["logs", "network"])
    return lab


# --- Where the reader starts ---
def _after_bens_order(way: str, servers: int = 3, regions: Mapping[str, str] | None = None) -> Callable[[], Cluster]:
    """Return a function that makes a cluster in which S1 leads and Ben has ordered seat 14.

    Then the actions in `way` happen. They are written as for `Cluster.follow_way`: "step:14" lets 14 steps pass.
    """

    def begin() -> Cluster:
        cluster = scenarios.led(servers)
        cluster.propose("add seat14 Ben")
        cluster.follow_way(f"raft-lab-way:1;{way}")
        return Cluster.at(cluster.world, timing=Timing(regions=FrozenMap(regions or {})))

    return begin


_CITIES = {"S1": "Frankfurt", "S2": "Frankfurt", "S3": "Frankfurt", "S4": "London", "S5": "London"}
_LEADER_FAILS = "drop:S1>S2;drop:S1>S3;crash:S1;timeout:S2"  # while only the leader has the order

_ordered = _after_bens_order("")
_just_committed = _after_bens_order("deliver:S1>S2;deliver:S2>S1")
_sold = _after_bens_order("step:14")
_sold_in_two_cities = _after_bens_order("step:30", servers=5, regions=_CITIES)
_soon_after_the_failure = _after_bens_order(f"{_LEADER_FAILS};step:3")
_long_after_the_failure = _after_bens_order(f"{_LEADER_FAILS};step:12")


# --- What refutes a claim ---
def _running(world: World) -> list[State]:
    return [state for state in world.servers.values() if state.id not in world.crashed]


def _lacks_a_sale(state: State, world: World) -> bool:
    sales = ((index, entry) for index, entry in world.ghosts.committed if isinstance(entry.value, Command))
    return any(not state.log.matches(index, entry.term) for index, entry in sales)


def _follower_lacks_a_sale(world: World) -> bool:
    return any(_lacks_a_sale(state, world) for state in _running(world) if not state.is_leader)


def _latest_leader_lacks_a_sale(world: World) -> bool:
    latest_term = max(state.current_term for state in world.servers.values())
    leaders = (state for state in _running(world) if state.is_leader and state.current_term == latest_term)
    return any(_lacks_a_sale(leader, world) for leader in leaders)


def _uncommitted_sale_is_shown(world: World) -> bool:
    return any(state.last_applied > world.ghosts.committed.last_index for state in _running(world))


def _owners_of_seat_14(world: World) -> list[str]:
    """Return what each running server shows for the seat: its owner, or '' if it is free."""
    return [state.machine.data.get("seat14", "") for state in _running(world)]


def _seat_is_shown_as_free(world: World) -> bool:
    return not all(_owners_of_seat_14(world))


def _ben_is_booked_twice(world: World) -> bool:
    return "BenBen" in _owners_of_seat_14(world)


def _only_frankfurt_is_down(world: World) -> bool:
    return world.crashed == {"S1", "S2", "S3"}


def _leader_is_helpless(world: World) -> bool:
    """Return whether all servers run, and yet one of them leads without being able to reach a majority."""
    if world.crashed:
        return False
    return any(state.is_leader and not _reaches_a_majority(state, world) for state in world.servers.values())


def _reaches_a_majority(leader: State, world: World) -> bool:
    def would_follow(other: State) -> bool:
        is_cut_off = (leader.id, other.id) in world.cuts or (other.id, leader.id) in world.cuts
        return not is_cut_off and other.current_term <= leader.current_term

    return leader.configuration.has_quorum(other.id for other in world.servers.values() if would_follow(other))


def _bens_order_is_committed(world: World) -> bool:
    return world.ghosts.committed.matches(2, term=1)  # entry 1 is the leader's no-op


_SALE_IS_LOST = "The latest leader lacks a confirmed sale."
_ORDER_IS_BACK = "Ben's order is committed after all."

CLAIMS = {
    "09-backup": Claim(_ordered, "A follower lacks a confirmed sale.", _follower_lacks_a_sale),
    "09-power": Claim(_just_committed, _SALE_IS_LOST, _latest_leader_lacks_a_sale),
    "09-shown": Claim(_ordered, "A server shows a sale that is not committed.", _uncommitted_sale_is_shown),
    "09-again": Claim(_sold, "A running server shows seat 14 as free.", _seat_is_shown_as_free),
    "09-twice": Claim(_ordered, "Ben is booked twice.", _ben_is_booked_twice, forbidden=("propose", *_NEVER_COVERED)),
    "09-cities": Claim(_sold_in_two_cities, "Only one city is down, and sales stop.", _only_frankfurt_is_down),
    "09-health": Claim(
        _sold, "All servers run, and one that says that it leads can commit nothing new.", _leader_is_helpless
    ),
    "09-timers": Claim(_just_committed, _SALE_IS_LOST, _latest_leader_lacks_a_sale),
    "09-refund": Claim(_soon_after_the_failure, _ORDER_IS_BACK, _bens_order_is_committed),
    "09-settled": Claim(_long_after_the_failure, _ORDER_IS_BACK, _bens_order_is_committed),
}
"""The claims, by the names of the questions that ask about them."""
