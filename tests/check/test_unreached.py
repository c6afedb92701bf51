"""If `explore` finds nothing in a changed Raft, it says whether it has reached the change, and what was missing."""

import pytest

from raft_lab import Cluster, Server, Shop, explore, without

pytestmark = pytest.mark.slow

NOT_REACHED = "no run has reached a step that differs from Raft"


def report_on(server, **bounds):
    return str(explore(Cluster(3, server=server), term=1, states=1500, **bounds))


@pytest.mark.parametrize(
    ("clause", "bound"),
    [
        ("Save before you send: its vote", "crashes=1"),
        ("Install a snapshot: loading it", "compactions=1"),
        ("Joint consensus: each list", "reconfigurations=1"),
        ("Single-server changes: one voter", "single_changes=1"),
        ("ReadIndex: a new round", "reads=1"),
        ("Sessions: no second execution", "retries=1"),
    ],
)
def test_it_names_the_bound_that_kept_it_from_a_struck_clause(clause, bound):
    report = report_on(without(Shop, clause))

    assert NOT_REACHED in report.splitlines()[0]
    assert f"explore(cluster, {bound})" in report


def test_it_does_the_same_for_a_class_that_is_written_by_hand():
    class NeverCompacts(Server):
        def on_compact(self):
            pass

    assert "explore(cluster, compactions=1)" in report_on(NeverCompacts)
    assert NOT_REACHED not in report_on(NeverCompacts, compactions=1)


def test_it_names_only_the_optional_rules_that_matter():
    report = report_on(without(Server, "Lease reads: counting from the sending"))

    assert "“leader stickiness”" in report
    assert "slow disk" not in report


def test_the_advice_leads_to_the_mistake():
    assert explore(Cluster(3, without=["Save before you send: its vote"]), crashes=1).counterexample


def test_a_search_that_has_reached_the_change_lists_what_it_never_tried():
    report = report_on(without(Server, "no-op"), commands=1)

    assert NOT_REACHED not in report
    assert "their bounds are 0: retries, heartbeats, crashes" in report


def test_it_names_its_standing_clocks():
    class WaitsForASecond(Server):
        def on_election_timeout(self):
            if self.now >= 1_000_000:
                super().on_election_timeout()

    report = report_on(WaitsForASecond)

    assert "there is no verdict" in report
    assert "Clocks stand still" in report
    assert "raise the bounds" not in report


def test_plain_raft_gets_no_such_advice():
    assert "bounds are 0" not in report_on(Server)
