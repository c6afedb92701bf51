"""The scenes of lesson 01."""

import pytest

from raft_lab import Server, Shop
from raft_lab.course.scenes import election
from raft_lab.sim import scenarios


def test_a_majority_has_voted_for_the_leader_that_wrote_the_entry_of_term_2() -> None:
    cluster = scenarios.voting_criteria()

    assert {(cluster[name].current_term, cluster[name].voted_for) for name in cluster} == {(2, "S1")}


@pytest.mark.parametrize(
    "scenario",
    [
        scenarios.returning_server,
        scenarios.committed_without_s3,
        scenarios.longer_but_older,
        scenarios.deaf_leader,
        scenarios.quorum_loss,
    ],
)
def test_only_a_shop_gets_real_orders(scenario) -> None:
    def logs(server: type[Server]) -> str:
        return str([list(state.log) for state in scenario(server).world.servers.values()])

    assert "buy 14 Ben" in logs(Shop)
    assert "Ben" not in logs(Server)


@pytest.mark.parametrize(
    ("is_up_to_date", "outcome"),
    [
        (lambda *_: True, "elected S5"),
        (Shop.log_is_up_to_date, "Ben keeps his seat"),
        (lambda *_: False, "but also S2"),
    ],
)
def test_noors_last_try_says_what_the_voting_rule_did(is_up_to_date, outcome) -> None:
    voter = type("Voter", (Shop,), {"log_is_up_to_date": is_up_to_date})

    assert outcome in election._outcome_of_the_attack(election._attack_on_bens_seat(voter), "Your")


def test_when_noors_last_try_fails_no_server_shows_cleos_order_as_pending() -> None:
    cluster = election._attack_on_bens_seat(Shop)

    assert all(cluster[name].commit_index == cluster["S2"].log.last_index for name in cluster)
