"""What a step changed in one server, also if the server does not follow Raft."""

import pytest

from raft_lab import Candidate, Configuration, Entry, Follower, Leader, Noop
from raft_lab.raft import Log, Snapshot, State
from raft_lab.sim.state_diff import StateDiff

FACTS = (
    "changes_term raises_term starts_election led_this_term_before starts_leading_term steps_down votes_for_peer "
    "withdraws_vote"
)
F, C, L = Follower(), Candidate(), Leader()
EMPTY = Log(Snapshot(Configuration(frozenset({"S1"}))))


@pytest.mark.parametrize(
    ("old", "new", "vote_cast", "facts"),
    [
        ((F, 1, "S2"), (F, 1, "S2"), None, ""),
        ((F, 1, None), (F, 1, None), None, ""),
        ((F, 1, None), (F, 1, "S2"), "S2", "votes_for_peer"),
        ((F, 1, "S2"), (F, 2, "S2"), "S2", "changes_term raises_term votes_for_peer"),
        ((F, 2, "S2"), (F, 1, None), None, "changes_term"),
        ((F, 1, "S2"), (F, 1, None), None, "withdraws_vote"),
        ((F, 1, "S3"), (F, 1, "S2"), "S2", "votes_for_peer withdraws_vote"),
        ((C, 1, "S1"), (C, 2, "S1"), "S1", "changes_term raises_term starts_election"),
        ((C, 1, "S1"), (C, 1, "S1"), None, ""),
        ((C, 1, "S1"), (L, 1, "S1"), None, "starts_leading_term"),
        ((L, 1, "S1"), (L, 1, "S1"), None, "led_this_term_before"),
        ((L, 1, "S1"), (L, 2, "S1"), "S1", "changes_term raises_term starts_leading_term"),
        ((L, 1, "S1"), (F, 1, "S1"), None, "led_this_term_before steps_down"),
    ],
    ids=range(13),
)
def test_changes_of_role_term_and_vote(old, new, vote_cast, facts):
    diff = StateDiff(*(State("S1", term, vote, EMPTY, role=role) for role, term, vote in (old, new)))
    assert [fact for fact in FACTS.split() if getattr(diff, fact)] == facts.split()
    assert diff.vote_cast == vote_cast
    assert [role for role in (F, C, L) if diff.becomes(type(role))] == ([] if old[0] is new[0] else [new[0]])


@pytest.mark.parametrize(
    ("terms", "deleted", "appended"), [("112", [], []), ("11233", [], [4, 5]), ("13", [2, 3], [2]), ("1", [2, 3], [])]
)
def test_changes_of_the_log_and_the_commit_index(terms, deleted, appended):
    old, new = (EMPTY.append(*(Entry(int(term), Noop()) for term in each)) for each in ("112", terms))
    diff = StateDiff(State("S1", 3, None, old, commit_index=1), State("S1", 3, None, new, commit_index=3))
    assert (list(diff.deleted), list(diff.appended), diff.changes_log) == (deleted, appended, terms != "112")
    assert list(diff.committed) == [2, 3]
