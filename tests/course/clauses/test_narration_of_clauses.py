"""When a strip's run opens in the lab, the sentences tell what the broken server did, and not what Raft would do."""

import pytest

from raft_lab.course.clauses.catalogue import find
from raft_lab.course.clauses.twins import play

pytestmark = pytest.mark.slow


def facts_without(name):
    history = play(*find(name), is_struck=True).cluster.history
    return [fact for step in history for fact in step.sentence.facts]


@pytest.mark.parametrize(
    ("name", "kind"),
    [
        ("A majority elects: votes of one term", "mistakes_entry"),
        ("A higher term wins: clearing its vote", "vote_is_taken"),
        ("Commit with the leader: not beyond the message", "misreads_commit"),
        ("Install a snapshot: keeping later entries", "deletes_needlessly"),
        ("Lease reads: answering from memory", "takes_read"),
    ],
)
def test_the_mistake_is_told(name, kind):
    assert kind in [fact.kind for fact in facts_without(name)]


def test_a_leader_that_never_goes_back_has_not_dealt_with_the_refusal():
    assert "known_refusal" not in [fact.kind for fact in facts_without("Go back and retry: going back")]


def test_a_leader_that_restarts_as_leader_is_not_called_a_follower():
    facts = facts_without("Save before you send: restarting as a follower")

    assert [fact.data["role"] for fact in facts if fact.kind == "restarts"] == ["leader"]


def test_a_retry_after_its_session_is_not_said_to_have_been_refused_before():
    violations = play(*find("Sessions expire: unknown sessions"), is_struck=True).cluster.violations

    assert any("had to be refused" in violation.reason for _, violation in violations)


def test_an_entry_that_stays_is_not_said_to_be_deleted():
    facts = facts_without("Delete only at a conflict: all later entries")
    first_deletion = next(fact for fact in facts if fact.kind == "erases")

    assert first_deletion.data["entries"].last == 3  # Eva's order is entry 4
