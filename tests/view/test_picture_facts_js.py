"""In random runs, everything that the picture draws is true of the servers' states, and every label can be read."""

from __future__ import annotations

import itertools
import random
from collections import Counter
from collections.abc import Iterator
from typing import Any

import pytest

from raft_lab import Cluster, Shop
from raft_lab.raft import Command, Entry, Noop
from raft_lab.raft.state import Applied
from raft_lab.sim import Step, World, scenarios
from raft_lab.sim.shop.orders import order_of
from raft_lab.sim.traits import ServerTraits
from repetitions import repetitions
from view.cluster_picture_page import ClusterPicturePage
from view.random_runs import random_run, random_runs
from view.test_frame_facts import shown_as_committed

pytestmark = pytest.mark.browser

WIDTHS = (1100, 390, 758, 850, 700, 980, 560, 358)
WIDE_TO_NARROW = (1100, 700, 358)
NOTHING = Entry(0, Noop())


@pytest.fixture(scope="module")
def picture(browser: Any) -> Iterator[ClusterPicturePage]:
    with browser.new_context(viewport={"width": 1240, "height": 900}, reduced_motion="reduce") as context:
        yield ClusterPicturePage(context.new_page())


@pytest.fixture(scope="module")
def runs() -> list[Cluster]:
    return list(random_runs(steps=100))


def runs_of_each_kind() -> list[Cluster]:
    others = [random_run(0, kind, steps=100) for kind in ("copies", "backup")]
    return [*itertools.islice(random_runs(steps=100), 0, None, 5), *others]


@pytest.mark.parametrize(("every", "least_steps"), [(24, 1200), pytest.param(7, 4000, marks=pytest.mark.nightly)])
def test_every_drawn_fact_is_a_fact_of_the_run(
    picture: ClusterPicturePage, every: int, least_steps: int, request: pytest.FixtureRequest
) -> None:
    runs = request.getfixturevalue("runs") if request.node.get_closest_marker("nightly") else runs_of_each_kind()
    seen: Counter[str] = Counter()
    for cluster, width in zip(runs, itertools.cycle(WIDTHS)):
        drawings = picture.read("facts", cluster, width, every)
        answered: set[tuple[str, str]] = set()
        for step in cluster.now.path():
            answered |= tickets_sent(step)
            if step.id not in drawings:
                continue
            drawn = drawings[step.id]
            check_servers(drawn, step)
            check_network(drawn, step)
            if drawn["torn"] and ServerTraits(step.world.behaviour).rewrites_terms:
                assert has_lost_a_command(step)
            check_clients(drawn, step.world, answered)
            seen.update(steps=1, stamps=bool(drawn["stamp"]), tears=len(drawn["pieces"]) > 1)
            seen.update(joint=bool(drawn["groupCounts"]))
            for client in drawn["clients"].values():
                seen.update(tickets=len(client["tickets"]), counts=len(client["counts"]))
    assert seen["steps"] > least_steps / every
    assert min(seen.values()) > 20 / every, seen


def tickets_sent(step: Step) -> set[tuple[str, str]]:
    """Return the customers and seats of the orders that a server has answered with a sale at this step."""
    sales = set()
    for answer in step.transition.answers:
        if isinstance(answer, Applied) and (order := order_of(answer.command.op)):
            seat = order.seat if order.kind == "set" else getattr(answer.reply, "seat", None)
            sales.add((order.customer, seat))
    return sales


def has_lost_a_command(step: Step) -> bool:
    """Return whether an entry of the server that acts has changed in more than its term."""
    before, after = (dict(world.servers[step.action.actor].log) for world in (step.parent.world, step.world))
    return any(index not in after or after[index].value != entry.value for index, entry in before.items())


def check_servers(drawn: dict[str, Any], step: Step) -> None:
    world = step.world
    assert set(drawn["servers"]) == set(world.servers)
    if outlines := drawn["outlines"]:
        joint = [state.configuration for state in world.servers.values() if state.configuration.is_joint]
        assert outlines in [{"old": sorted(one.old), "new": sorted(one.voters)} for one in joint]
    for name, card in drawn["servers"].items():
        state = world.servers[name]
        is_running = name not in world.crashed and name not in world.paused
        assert card["crown"] == (state.is_leader and is_running)
        assert ("crashed" in card["head"]) == (name in world.crashed)
        assert card["hat"].startswith("paused") == (name in world.paused and name not in world.crashed)
        assert (card["hat"] == "candidate") == (world.role(name) == "candidate" and is_running)
        if state.current_term and name not in world.crashed:
            assert card["head"] == f"term {state.current_term}"
        for row in card["votes"]:
            assert row["need"] == (ServerTraits(world.behaviour).quorums.elect or row["all"] // 2 + 1)
        if card["hat"] == "candidate":
            assert {voter for row in card["votes"] for voter in row["filled"]} <= state.role.votes
            assert card["votes"][-1]["filled"] == sorted(state.role.votes & state.configuration.voters)
            for voter in card["votes"][-1]["refused"]:
                assert world.ghosts.votes.get((voter, state.current_term)) != name
        check_slip(card, state, shown_as_committed(name, step))


def check_slip(card: dict[str, Any], state: Any, commit_index: int) -> None:
    log = state.log
    texts = {index: str(log.entry(index).value) for index in range(log.first_index, log.last_index + 1)}
    commands = [index for index in texts if isinstance(log.entry(index).value, Command)]
    if not commands or card["votes"]:
        return
    shown = max(index for index, text in texts.items() if text == card["slip"])
    assert shown >= commands[-1]
    assert card["ticked"] == (shown <= commit_index)


def check_network(drawn: dict[str, Any], step: Step) -> None:
    cuts = step.world.cuts
    in_flight = [[m.src, m.dst, type(m).__name__] for m in (flight.message for flight in step.schedule.flights)]
    assert sorted(drawn["messages"]) == sorted(in_flight)
    crossed = {frozenset(ends) for ends in drawn["crossed"]}
    assert crossed <= {frozenset(cut) for cut in cuts}
    assert not {frozenset(ends) for ends in drawn["wires"]} & {frozenset(cut) for cut in cuts}

    piece_of = {name: number for number, piece in enumerate(drawn["pieces"]) for name in piece}
    for a, b in itertools.permutations(step.world.servers, 2):
        if piece_of[a] != piece_of[b]:
            assert (a, b) in cuts
        elif (a, b) in cuts:
            assert frozenset((a, b)) in crossed


def check_clients(drawn: dict[str, Any], world: World, answered: set[tuple[str, str]]) -> None:
    for name, client in drawn["clients"].items():
        assert {(name, seat) for seat in client["tickets"]} <= answered
        for count in client["counts"]:
            check_count(count, world)
        if world.is_shop:
            tickets = {ticket.seat for ticket in world.customers.tickets(name)}
            assert set(client["tickets"]) <= tickets
            assert bool(client["tickets"]) == bool(tickets)
            check_copies(client["counts"], world, world.customers.visits.get(name, ()))
    for count in drawn["groupCounts"]:
        check_count(count, world)


def check_count(count: dict[str, Any], world: World) -> None:
    have = len(count["filled"])
    assert count["number"].endswith(f"{have} of {count['all']}"), count
    assert count["need"] == (ServerTraits(world.behaviour).quorums.commit or count["all"] // 2 + 1)
    assert (count["verdict"] == f"needs {count['need']}") == (have < count["need"])


def check_copies(counts: list[dict[str, Any]], world: World, visits: Any) -> None:
    """Check that a customer's sockets show the logs with one of his orders. For snapshots, see test_frame_facts.py."""
    if not counts or not all(visit.index for visit in visits):  # a question has no entry
        return
    # A visit has only its first term; test_frame_facts.py follows the later ones.
    if ServerTraits(world.behaviour).rewrites_terms:
        logs = [world.servers[name].log for name in counts[0]["filled"]]
        assert any(
            all(str(visit.order) == str(dict(log).get(visit.index, NOTHING).value) for log in logs) for visit in visits
        )
        return

    def fits(visit: Any, state: Any) -> bool:
        is_in_plain_log = visit.index >= state.log.first_index and state.disk is None
        return not is_in_plain_log or (state.id in counts[0]["filled"]) == state.log.matches(visit.index, visit.term)

    assert any(all(fits(visit, state) for state in world.servers.values()) for visit in visits)


@pytest.mark.nightly
def test_in_random_runs_every_label_can_be_read(picture: ClusterPicturePage, runs: list[Cluster]) -> None:
    found = {}
    for number, (cluster, width) in enumerate(zip(runs, itertools.cycle(WIDTHS[1:] + WIDTHS[:2]))):
        for step, flaws in picture.read("flaws", cluster, width, every=20).items():
            if flaws:
                found.setdefault(flaws[0], f"run {number} at {width} px, step {step}")
    assert not found, "\n".join(f"{place}: {flaw}" for flaw, place in found.items())


def crowded_run(size: int) -> Cluster:
    """Return a shop of some size with orders, a random partition, a crash and an election."""
    dice = random.Random(size)
    cluster = Cluster(size, seed=size, server=Shop)
    cluster.timeout("S1")
    cluster.deliver_all()
    for seat, customer in enumerate(dice.sample(["Ben", "Cleo", "Mia", "Maximiliane", "Noor"], dice.randint(1, 4))):
        cluster.order(customer, seat + 14)
    if size > 2:
        names = dice.sample(list(cluster.servers), size)
        borders = [0, *sorted(dice.sample(range(1, size), dice.randint(1, 2))), size]
        cluster.partition(*(names[start:end] for start, end in itertools.pairwise(borders)))
        cluster.timeout("S2")
        cluster.crash("S3")
    cluster.step(2 * size)
    return cluster


@pytest.mark.at_night(3)
@pytest.mark.sample(2)
@pytest.mark.parametrize("size", [1, 2, 3, 4, 5, 6, 9, 25, *repetitions(7, 8, 12, 17)])
def test_any_number_of_servers_fits_any_width(picture: ClusterPicturePage, size: int) -> None:
    cluster = crowded_run(size)
    for width in WIDE_TO_NARROW:
        assert picture.read_last("flaws", cluster, width) == [], width
        check_network(picture.read_last("facts", cluster, width), cluster.now)


SCENES = ["cable_start", "sold_twice", "two_leaders_one_ticket", "figure_8_with_orders", "moving_house"]


@pytest.mark.sample(2)
@pytest.mark.parametrize("scene", SCENES)
def test_no_word_of_a_scene_is_covered_or_shortened(picture: ClusterPicturePage, scene: str) -> None:
    cluster = getattr(scenarios, scene)()
    for width in WIDE_TO_NARROW:
        assert picture.read_last("flaws", cluster, width) == [], width
        assert picture.read_last("cutShort", cluster, width) == [], width
