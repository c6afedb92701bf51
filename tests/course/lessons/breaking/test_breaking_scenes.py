"""The labs and searches of lesson 08 do what its text says."""

from pathlib import Path
from typing import Any

import pytest

from raft_lab import Cluster, Shop, explore, without
from raft_lab.check.compare.differences import departure
from raft_lab.course.scenes import breaking
from sim.told import S1, S2


@pytest.mark.slow
@pytest.mark.parametrize("number", [1, 2, 3])
def test_each_suspect_sells_a_seat_twice_and_departs_from_raft(number: int, tmp_path: Path) -> None:
    cluster = breaking.suspect(number).cluster
    cluster.goto(len(cluster.tape) - 1)

    assert any(map(departure, cluster.history))
    assert "One Ticket per Seat" in [broken.invariant for broken in cluster.now.violations]
    cluster.save(tmp_path / "run.json")
    assert Cluster.load(tmp_path / "run.json").world.customers == cluster.world.customers


def test_a_sale_is_not_taken_for_a_mistake() -> None:
    cluster = breaking.quiet_day(Shop)
    cluster.order("Ben", seat=14)
    cluster.run_until(committed="buy 14 Ben")
    assert not any(map(departure, cluster.history))


@pytest.mark.slow
@pytest.mark.parametrize(("bound", "is_found"), [("term", False), ("commands", False), ("crashes", True)])
def test_only_a_crash_exposes_the_second_patch(bound: str, is_found: bool) -> None:
    bounds: dict[str, Any] = {"term": 1, "commands": 0, "crashes": 0}
    bounds[bound] += 1
    patched = Cluster(3, server=without(Shop, "durable vote"))
    found = explore(patched, **bounds, invariants=["Election Safety"], states=2000).counterexample
    assert (found is not None and len(found.actions) == 8) == is_found


@pytest.mark.slow
@pytest.mark.parametrize(("states", "headline"), [(100, "gave up after 100"), (50_000, "found nothing")])
def test_the_bars_of_a_search_add_up_to_its_states(states: int, headline: str) -> None:
    report = explore(Cluster(3, server=Shop), term=1, commands=0, states=states)
    assert sum(report.levels) == report.states
    assert len(report.levels) == report.depth + 1
    assert headline in breaking.chart(report).headline


@pytest.mark.slow
def test_the_last_bar_of_a_search_is_at_the_step_that_breaks_the_invariant() -> None:
    report = explore(Cluster(3, server=without(Shop, "one vote per term")), term=1, invariants=["Election Safety"])
    assert len(report.levels) == 1 + 6
    assert "breaks Election Safety in 6 steps" in breaking.chart(report).headline


@pytest.mark.slow
def test_the_film_of_the_first_patch_explains_nothing_by_the_rule_that_is_missing() -> None:
    patched = Cluster(3, server=without(Shop, "one vote per term"))
    chart = breaking.chart(explore(patched, term=1, commands=0, invariants=["Election Safety"]))
    reasons = {frame["headline"]: frame["reason"] for frame in chart.film}
    refusal = S2.log_is_newer(candidate="S1", mine="ends with entry 1 of term 1", theirs="is empty")
    assert reasons[refusal.headline] == refusal.reason
    assert "confirms them and stores nothing" in reasons[S1.steps_down().headline]
