"""The scenes of lesson 11: Ada's shop with Paxos, and with other quorums than majorities."""

from collections.abc import Callable
from dataclasses import replace

from raft_lab import Cluster, Counterexample, Leader, PaxosShop, Shop
from raft_lab.check.quorum_pairs import search_pair
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.questions import question
from raft_lab.course.quorum_grid import quorum_grid
from raft_lab.course.runs.lesson_11 import cleo_orders
from raft_lab.course.scenes import outcomes
from raft_lab.course.scenes.alarms import judged_by_customers
from raft_lab.sim import Step, World
from raft_lab.sim.scenarios import Director, relatives
from raft_lab.sim.scenarios.director import led_by_s1
from raft_lab.view.lab import Lab
from raft_lab.view.pair import SideBySide, side_by_side
from raft_lab.view.tours import Move, Tour
from raft_lab.view.widget import Picture

SHOPS: dict[str, type[Shop]] = {"Raft": Shop, "Paxos": PaxosShop}
AttackedShop = judged_by_customers(Shop, saved_as="AttackedShop")
AttackedPaxosShop = judged_by_customers(PaxosShop, saved_as="AttackedPaxosShop")
_ATTACKED_SHOPS = {"Raft": AttackedShop, "Paxos": AttackedPaxosShop}
SERVERS_WITH_QUORUMS = 4
_BENS_INDEX = 2  # the first leader's no-op comes before his order

Moments = dict[str, Callable[[World], object]]
"""For each moment of a story, its words and what has become true by then."""


# --- One seat ---
def one_seat() -> Lab:
    """Let you sell seat 14 with Paxos, one kind of message at a time."""
    moves = (
        Move(
            text="Phase 1. S1 picks ballot 1, and sends *prepare*. The lab calls it a request for votes in term 1.",
            label="Prepare",
            run=lambda cluster: cluster.timeout("S1"),
            at="S1",
            watch="The message names a ballot, but no customer.",
        ),
        Move(
            text="S2 and S3 have seen no higher ballot. So each sends a *promise* to refuse lower ones: its vote.",
            label="Promise",
            run=lambda cluster: cluster.deliver_all(),
            at="S2",
            watch="With a majority, S1 may propose. Its no-op takes index 1, so index 2 will decide the seat.",
        ),
        Move(
            text="Phase 2. Ben orders seat 14. S1 asks the others to *accept* his order for index 2, in ballot 1.",
            label="Accept",
            run=lambda cluster: Director(cluster).order("Ben", 14, "S1").lose_to("S3"),
            at="S1",
            watch="The message to S3 gets lost.",
        ),
        Move(
            text="S2 has promised no higher ballot. So it stores Ben's order, and answers *accepted*.",
            label="Accepted",
            run=lambda cluster: Director(cluster).ask("S1", "S2"),
            at="S2",
            watch="Does S1 have to wait for S3?",
        ),
    )
    ending = "Two of three servers have accepted Ben's order in the same ballot, so it is *chosen*. S3 has missed it."
    tour = Tour("Sell one seat with Paxos", moves, ending, outcome=outcomes.a_seat_is_sold)
    return Cluster(3, server=PaxosShop).lab(goal=tour, show="logs")


# --- Elections ---
def a_stale_candidate() -> Lab:
    """S3 lacks Ben's committed order. Ask what happens if Paxos elects it."""
    cluster = _from_here(relatives.stale_candidate_start(PaxosShop))
    return cluster.lab(ask=question("11-stale"), title="S1 has crashed", show="ring")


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


def attack(algorithm: str, *, elect: int, commit: int, servers: int = SERVERS_WITH_QUORUMS) -> Lab | Verdict:
    """Search for a run in which Ben loses his seat. Show it in a lab, or say what was searched.

    Args:
        algorithm: "Raft" or "Paxos".
        elect: how many votes make a leader, including its own.
        commit: how many copies commit an order, including the leader's.
        servers: how many servers the shop has.

    Raises:
        ValueError: if the algorithm is unknown, or a size is not between 1 and the number of servers.
    """
    if algorithm not in tuple(SHOPS):
        raise ValueError(f'the algorithm is "Raft" or "Paxos", not {algorithm!r}')
    result = search_pair(_ATTACKED_SHOPS[algorithm], servers, elect, commit)
    if result.counterexample is None:
        return Verdict(
            passed=True,
            summary=f"With {algorithm}, Ben kept his seat in every run that the search tried.",
            looked=result.summary(),
        )
    title = "Raft" if algorithm == "Raft" else ""  # the badge names only the other algorithms
    return _until_the_first_harm(result.counterexample).lab(title=title, show="logs", speed=2)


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


def _until_the_first_harm(run: Counterexample) -> Counterexample:
    """End the run where the lab pauses, so that one press of Play shows all of it."""
    step, harm = run.cluster().violations[0]
    return replace(run, actions=run.actions[: step.id], violation=harm)


def _until_cleo_is_answered(shop: type[Shop]) -> Cluster:
    """S3 campaigns first. If it loses, S2 campaigns. Then Cleo orders Ben's seat."""
    cluster = relatives.stale_candidate(shop)
    if cluster.leader is None:
        Director(cluster).elect("S2", "S3")
    assert cluster.leader is not None
    cleo_orders(cluster, cluster.leader)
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
