"""The examples with which lesson 01 argues for its rules."""

import pytest

from raft_lab import Cluster
from raft_lab.sim.scenarios import Director


def with_logs(*logs):
    """Return a cluster whose logs have entries of these terms."""
    entries = [[(int(term), f"set x {term}") for term in log.split()] for log in logs]
    return Cluster(len(logs), logs={f"S{number}": log for number, log in enumerate(entries, start=1)})


@pytest.mark.parametrize(
    ("candidate", "voter", "wins"),
    [("1 1 1 1", "1 2 2", False), ("1 2", "1 1 1 1", True), ("1 2", "1 2 2", False), ("1 2 2", "1 2 2", True)],
)
def test_the_four_cases_of_comparing_logs(candidate, voter, wins):
    cluster = Director(with_logs(candidate, voter, "1 2 2")).elect("S1", "S2").cluster

    assert cluster["S1"].is_leader == wins


def test_the_second_best_log_can_win_and_overwrites_the_entry_with_one_copy():
    cluster = Director(with_logs("1 1 1", "1 1", "1")).elect("S2", "S1", "S3").heartbeat("S2").cluster

    assert [entry.term for _, entry in cluster["S1"].log] == [1, 1, 2]
    assert not cluster.violations
