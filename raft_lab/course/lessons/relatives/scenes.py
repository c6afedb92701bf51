"""The scenes of lesson 11: Ada's shop with Paxos, and with other quorums than majorities."""

from collections.abc import Callable

from raft_lab import Cluster, Leader, PaxosShop, Shop
from raft_lab.course.lessons.relatives.pictures.pair import SideBySide, side_by_side
from raft_lab.course.lessons.relatives.pictures.quorum_grid import quorum_grid
from raft_lab.course.lessons.relatives.runs import cleo_orders
from raft_lab.course.questions import question
from raft_lab.sim import Step, World
from raft_lab.sim.scenarios import Director, relatives
from raft_lab.sim.scenarios.director import led_by_s1
from raft_lab.view.lab import Lab
from raft_lab.view.widget import Picture

SHOPS: dict[str, type[Shop]] = {"Raft": Shop, "Paxos": PaxosShop}
SERVERS_WITH_QUORUMS = 4
_BENS_INDEX = 2  # the first leader's no-op comes before his order

Moments = dict[str, Callable[[World], object]]
"""For each moment of a story, its words and what has become true by then."""


# --- Elections ---
def the_same_crash_twice() -> SideBySide:
    """Play that crash with Raft and with Paxos."""
    moments: Moments = {
        "Ben has his ticket, and S1 has crashed": lambda world: "S1" in world.crashed,
        "S3 asks S2 for its vote": lambda world: world.servers["S2"].current_term > 1,
        "A new leader is elected": lambda world: len(_leaders(world)) > 1,
        "Cleo orders seat 14": lambda world: _has_answer(world, "Cleo"),
    }
    runs = {name: _until_cleo_is_answered(shop) for name, shop in SHOPS.items()}
    steps = _steps_of(moments, runs)
    return side_by_side(runs, title="S3 lacks Ben's order", moments=steps, show="logs", entry=_BENS_INDEX)


def two_timers_run_out() -> Lab:
    """The leader has crashed. Ask what happens in Paxos if both followers start an election at the same moment."""
    director = Director(led_by_s1(3, PaxosShop)).heartbeat("S1").attempt("crash", "S1")
    return _from_here(director.cluster).lab(ask=question("11-split"), title="S1 has crashed", show="ring")


# --- Figure 8 ---
def figure_8_twice() -> SideBySide:
    """Play Figure 8 on three servers, with Raft and with Paxos."""
    moments: Moments = {
        "Each order is on only one server": lambda world: "Cleo" in world.customers.visits and not world.network,
        "S1 leads again": lambda world: _leaders(world) == ["S1", "S3", "S1"],
        "S1 hears that S2 has Ben's order": _s2_has_confirmed_bens_order,
        "S1 is down, and S3 leads again": lambda world: _leaders(world) == ["S1", "S3", "S1", "S3"],
        "S2 stores S3's entry 2": _s2_has_s3s_entry,
        "S3 answers Cleo": lambda world: _has_answer(world, "Cleo"),
    }
    runs = {name: relatives.figure_8_of_three(shop) for name, shop in SHOPS.items()}
    steps = _steps_of(moments, runs)
    return side_by_side(runs, title="Figure 8 with three servers", moments=steps, show="logs", entry=_BENS_INDEX)


# --- Quorums ---
def mark_the_pairs() -> Picture:
    """Let you guess which quorum sizes are safe for four servers, and then show what a search finds."""
    return quorum_grid(SERVERS_WITH_QUORUMS)


# --- A cut link ---
def one_cut_link_twice() -> SideBySide:
    """Cut the link between S1 and the leader S3, with Raft and with Paxos. Customers keep ordering."""
    runs = {name: relatives.one_cut_link(shop) for name, shop in SHOPS.items()}
    moments: Moments = {
        "The link between S1 and S3 is cut": lambda world: len(world.cuts) == 2,
        "S1 times out, and asks S2 for its vote": lambda world: _has_passed(world, "S2", "S3"),
        "Another server leads": lambda world: len(_leaders(world)) > 1,
    }
    elections = " and ".join(f"{len(_leaders(run.world)) - 1} in {name}" for name, run in runs.items())
    ending = {f"Changes of leader: {elections}": [_last_sale(run) for run in runs.values()]}
    return side_by_side(runs, title="One cut link", moments=_steps_of(moments, runs) | ending, show="network")


# --- Helpers ---
def _from_here(cluster: Cluster) -> Cluster:
    return Cluster.resume(cluster.world, cluster.schedule)


def _until_cleo_is_answered(shop: type[Shop]) -> Cluster:
    """S3 campaigns first. If it loses, S2 campaigns. Then Cleo orders Ben's seat."""
    cluster = relatives.stale_candidate(shop)
    if not cluster.leaders:
        Director(cluster).elect("S2", "S3")
    assert cluster.leaders
    cleo_orders(cluster, cluster._leader_to_ask)
    return cluster


def _steps_of(moments: Moments, runs: dict[str, Cluster]) -> dict[str, list[Step]]:
    """Return the first step of each run at which each moment has come."""
    return {
        words: [next(step for step in run.history if has_come(step.world)) for run in runs.values()]
        for words, has_come in moments.items()
    }


def _has_answer(world: World, customer: str) -> bool:
    return any(visit.answer is not None for visit in world.customers.visits.get(customer, ()))


def _last_sale(run: Cluster) -> Step:
    tickets = len(run.world.customers.tickets())
    return next(step for step in run.history if len(step.world.customers.tickets()) == tickets)


def _s2_has_s3s_entry(world: World) -> bool:
    logs = [world.servers[name].log for name in ("S2", "S3")]
    if any(log.last_index < _BENS_INDEX for log in logs):
        return False
    return logs[0].entry(_BENS_INDEX) == logs[1].entry(_BENS_INDEX)


def _s2_has_confirmed_bens_order(world: World) -> bool:
    role = world.servers["S1"].role
    return isinstance(role, Leader) and role.progress["S2"].match_index >= _BENS_INDEX


def _leaders(world: World) -> list[str]:
    """Return the leaders so far, in the order of their terms."""
    return [leader for _, leader in sorted(world.ghosts.leader_of.items())]


def _has_passed(world: World, server: str, other: str) -> bool:
    return world.servers[server].current_term > world.servers[other].current_term
