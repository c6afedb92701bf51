"""`fuzz` shows leaders that answer reads after they were replaced. Each test makes only a run that is known to."""

import pytest

from raft_lab import Server, fuzz, with_rules
from raft_lab.check.compare.differences import differences
from raft_lab.check.directed_runs import beyond
from raft_lab.raft.state import Leader


class LeaseAfterTransfer(Server):
    """A leader keeps its lease after it has told a successor to take over."""

    def has_lease(self):
        if not isinstance(self.role, Leader) or self.is_waiting_for_successor():
            return False
        progress = self.role.progress
        return self.now < self.quorum_min(lambda s: self.now if s == self.id else progress[s].acked_at) + self.lease_us

    def is_waiting_for_successor(self):
        return False


class LeaseAfterFailedTransfer(LeaseAfterTransfer):
    """A leader takes its lease back when it stops waiting for the successor."""

    def is_waiting_for_successor(self):
        return self.role.transferee is not None


class LearnersConfirmReads(Server):
    """Learners count towards the majority that confirms a read."""

    def is_confirmed(self, read, confirmed):
        configuration = self.configuration
        if configuration.is_joint or not configuration.learners:
            return super().is_confirmed(read, confirmed)
        return 2 * sum(self.acked_round(s) >= read.round for s in configuration.members) > len(configuration.voters)


@pytest.mark.slow
@pytest.mark.parametrize("server", [LeaseAfterTransfer, LeaseAfterFailedTransfer])
def test_a_single_step_shows_a_lease_after_a_transfer(server):
    difference = differences(with_rules(server, "leader stickiness"), ["ReadRequest"])
    assert "already told a successor" in difference.situation
    assert "no lease for the rest of its term" in difference.rule


def test_a_single_step_shows_that_learners_confirm_reads():
    difference = differences(LearnersConfirmReads, ["AppendEntriesReply"])
    assert "So far, it has an answer from S4." in difference.situation
    assert "Learners do not count" in difference.rule


@pytest.mark.slow
@pytest.mark.parametrize(
    ("server", "story"),
    [(LeaseAfterFailedTransfer, beyond.late_successor), (LearnersConfirmReads, beyond.new_members_take_over)],
)
def test_a_story_shows_a_stale_read(server, story, only_directed_runs):
    only_directed_runs(story)
    assert fuzz(server, 1, 0, progress=False).counterexample.violation.invariant == "Fresh Reads"
