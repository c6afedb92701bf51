"""The puzzle of lesson 04 has no dead end for a student who uses only the lab's buttons."""

import pytest

from raft_lab import ActionRefused, Cluster
from raft_lab.course import MOVE_HOUSE_RUN
from raft_lab.view.lab import requests

OLD, NEW = ["S1", "S2", "S3"], ["S4", "S5", "S6"]
PUZZLE = MOVE_HOUSE_RUN.puzzle


def click(cluster: Cluster, verb: str, *args: object) -> None:
    cluster.perform(requests.action(cluster.now, verb, list(args)))


def press_next_event(cluster: Cluster) -> None:
    requests.run_until(cluster, "event")


def with_empty_learners() -> Cluster:
    cluster = PUZZLE.begin()
    for name in NEW:
        click(cluster, "boot", name)
    click(cluster, "reconfigure", "S1", OLD, NEW)
    press_next_event(cluster)
    return cluster


def test_an_early_promotion_is_refused_and_costs_no_action() -> None:
    cluster = with_empty_learners()
    actions = PUZZLE.check(cluster).actions

    with pytest.raises(ActionRefused, match="must first catch up as learners"):
        click(cluster, "reconfigure", "S1", NEW, [])

    assert PUZZLE.check(cluster).actions == actions


def test_next_event_goes_on_until_the_learners_have_caught_up() -> None:
    cluster = with_empty_learners()
    assert not PUZZLE.check(cluster).reached[0]

    press_next_event(cluster)

    assert PUZZLE.check(cluster).reached[0]


@pytest.mark.slow
def test_the_removed_servers_leave_the_new_leader_alone() -> None:
    cluster = with_empty_learners()
    press_next_event(cluster)
    click(cluster, "reconfigure", "S1", NEW, [])
    cluster.run(2000)
    assert (cluster.leader, cluster["S4"].current_term) == ("S4", 2)

    for name in OLD:
        click(cluster, "crash", name)
    click(cluster, "order", "Cleo", "14", "")
    press_next_event(cluster)

    assert PUZZLE.check(cluster).solved
