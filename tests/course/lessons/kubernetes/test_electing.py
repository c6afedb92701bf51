"""Pods that use a student's own rule for taking over (lesson 07)."""

from __future__ import annotations

import pytest

from raft_lab.course import MAY_TAKE_OVER, MAY_WRITE
from raft_lab.kube import scenarios
from raft_lab.kube.election.elector import elector_with

SECOND = 1_000_000


def waits_by_its_own_clock(record, observed_at, now):
    return record.holder_identity == "" or now - observed_at > record.lease_duration_seconds * SECOND


def test_who_waits_by_its_own_clock_is_right():
    verdict = MAY_TAKE_OVER.check(waits_by_its_own_clock)
    assert (verdict.passed, verdict.points) == (True, MAY_TAKE_OVER.points)


@pytest.mark.slow
def test_a_decision_can_be_put_to_work():
    electors = scenarios.three_pods(elector=elector_with(lambda record, observed_at, now: True))
    electors.run(10)
    assert electors.overlaps("believes")


def test_an_answer_that_raises_is_told_what_it_was_asked_and_in_which_line() -> None:
    def may_write(seen, token):
        return seen <= token

    said = MAY_WRITE.check(may_write).summary
    assert said.startswith("may_write(None, 1) fails: TypeError: ")
    assert said.endswith(
        " of may_write: return seen <= token). `seen` is None here. Test for that first, with `is None`."
    )
