"""An answer cannot choose by which invariants, algorithm or quorums it is judged."""

import pytest

from raft_lab.course import HIDE_A_BUG, REQUEST_VOTE
from raft_lab.raft.quorums import Quorums

pytestmark = pytest.mark.slow


def answer_with(exercise, **attributes):
    def on_request_vote(self, m):
        self.reset_election_timer()

    return type("Mine", (exercise.base,), {"on_request_vote": on_request_vote, **attributes})


@pytest.mark.parametrize("exercise", [REQUEST_VOTE, HIDE_A_BUG], ids=["request-vote", "hide-a-bug"])
@pytest.mark.parametrize(
    ("attributes", "reason"),
    [
        ({"promises": set()}, "defines promises"),
        ({"promises": {"One Candidate per Term"}}, "defines promises"),
        ({"promises": "a typo"}, "defines promises"),
        ({"is_paxos": True}, "runs Paxos"),
        ({"quorums": Quorums(4, 1)}, "has its own quorum sizes"),
    ],
)
def test_a_class_that_changes_the_checks_is_refused(exercise, attributes, reason):
    verdict = exercise.check(answer_with(exercise, **attributes))
    assert not verdict.passed
    assert reason in verdict.summary


def test_a_helper_method_may_be_called_quorums():
    assert not HIDE_A_BUG.refusal(answer_with(HIDE_A_BUG, quorums=lambda self: []))
