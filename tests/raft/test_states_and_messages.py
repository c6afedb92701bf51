"""The values that handlers work with: their defaults, their conversions and their derived fields."""

from dataclasses import replace

import pytest

from raft.states import FIVE, THREE, entries, log, s3, s3_leading
from raft_lab import (
    AppendEntries,
    AppendEntriesReply,
    Candidate,
    Command,
    Follower,
    InstallSnapshot,
    InstallSnapshotReply,
    Leader,
    Machine,
    PreVoteReply,
    Progress,
    RequestVote,
    RequestVoteReply,
    Server,
    Session,
    Snapshot,
    State,
)
from raft_lab.base.values import NEVER, FrozenMap
from raft_lab.raft.messages import VoteWithEntries, is_of_kind
from raft_lab.raft.state import (
    MEMBERS_IN_USE,
    Accepted,
    ClientRequest,
    Outcome,
    PendingRead,
    PreCandidate,
    ReadDone,
    Rejected,
)
from raft_lab.raft.vocabulary import Vocabulary
from raft_lab.sim.saved.values import decode, encode

SNAPSHOT = Snapshot(THREE)
HEAD = ("S1", "S2", 1)


@pytest.mark.parametrize(
    ("short", "complete"),
    [
        (Command("a"), Command("a", client="", seq=0, time_us=0)),
        (ClientRequest("a"), ClientRequest("a", client="", seq=0)),
        (Session(), Session(seq=0, reply=None, active_us=0)),
        (Machine(), Machine(data={}, sessions={}, clock_us=0)),
        (SNAPSHOT, Snapshot(THREE, last_included_index=0, last_included_term=0, machine=Machine())),
        (PendingRead("r", 1), PendingRead("r", 1, index=0, follower="")),
        (Progress(1), Progress(1, match_index=0, acked_round=0, acked_at=NEVER, rounds=0, round_end=0)),
        (State("S1", 1, None, log()), State("S1", 1, None, log(), commit_index=0, last_applied=0)),
        (Outcome(s3()), Outcome(s3(), messages=(), timer_reset=False, answers=())),
        (AppendEntries(*HEAD, 0, 0, (), 0), AppendEntries(*HEAD, 0, 0, (), 0, round=0, sent_at=0, reads=())),
        (AppendEntriesReply(*HEAD, False), AppendEntriesReply(*HEAD, False, 0, 0, 0, 0, round=0, sent_at=NEVER)),
        (InstallSnapshot(*HEAD, SNAPSHOT), InstallSnapshot(*HEAD, SNAPSHOT, round=0, sent_at=0)),
        (InstallSnapshotReply(*HEAD, 0), InstallSnapshotReply(*HEAD, 0, round=0, sent_at=NEVER)),
    ],
    ids=lambda value: type(value).__name__,
)
def test_an_omitted_field_claims_nothing(short, complete):
    assert short == complete


@pytest.mark.parametrize(
    ("plain", "frozen"),
    [
        (Candidate({"S1"}), Candidate(frozenset({"S1"}))),
        (PreCandidate({"S1"}), PreCandidate(frozenset({"S1"}))),
        (Leader({"S2": Progress(1)}), Leader(FrozenMap({"S2": Progress(1)}))),
        (Machine({"x": [1]}), Machine(FrozenMap({"x": (1,)}))),
        (Machine(sessions={"a": Session()}), Machine(sessions=FrozenMap({"a": Session()}))),
        (AppendEntries(*HEAD, 0, 0, list(entries(1)), 0), AppendEntries(*HEAD, 0, 0, entries(1), 0)),
    ],
    ids=lambda value: type(value).__name__,
)
def test_plain_sets_dicts_and_lists_are_frozen(plain, frozen):
    assert plain == frozen
    assert hash(plain) == hash(frozen)


@pytest.mark.parametrize(
    ("message", "shown"),
    [
        (RequestVote(*HEAD, 0, 0), "last_log_index=0, last_log_term=0"),
        (AppendEntries(*HEAD, 0, 0, (), 0), "prev_log_index=0, prev_log_term=0, entries=(), leader_commit=0"),
        (AppendEntriesReply(*HEAD, True, 3), "success=True, match_index=3, prev_log_index=0"),
        (InstallSnapshotReply(*HEAD, 3), "match_index=3"),
        (InstallSnapshotReply(*HEAD, 3, round=2), "match_index=3, round=2"),
    ],
)
def test_a_message_hides_the_fields_of_extensions_while_they_are_unused(message, shown):
    assert repr(message) == f"{type(message).__name__}(src='S1', dst='S2', term=1, {shown})"


def test_saved_runs_from_before_follower_reads_lack_their_fields():
    for value, later_field in [(AppendEntries(*HEAD, 0, 0, (), 0), "reads"), (PendingRead("r", 1), "follower")]:
        assert later_field not in encode(value)
        assert decode(encode(value), type(value)) == value


def test_roles_and_states_hide_the_fields_of_extensions_while_they_are_unused():
    assert repr(Follower("S2")) == "Follower(leader_id='S2')"
    assert repr(Leader({"S2": Progress(1)})) == "Leader(progress={'S2': Progress(next_index=1, match_index=0)})"
    assert "waiting" not in repr(s3())
    assert "sent_at" not in repr(InstallSnapshot(*HEAD, SNAPSHOT))


@pytest.mark.parametrize(
    ("message", "kinds"),
    [
        (PreVoteReply(*HEAD, True), ["PreVoteReply"]),
        (RequestVoteReply(*HEAD, True), ["RequestVoteReply"]),
        (VoteWithEntries(*HEAD, True), ["RequestVoteReply", "VoteWithEntries"]),
    ],
)
def test_a_message_is_of_its_own_kind_and_a_vote_with_entries_is_also_a_vote(message, kinds):
    candidates = ["PreVoteReply", "RequestVoteReply", "TimeoutNow", "VoteWithEntries"]
    assert [kind for kind in candidates if is_of_kind(message, kind)] == kinds
    assert is_of_kind(message, None)


@pytest.mark.parametrize(
    ("state", "believed_leader", "redirects_to"),
    [(s3(), None, None), (s3(Follower("S2")), "S2", "S2"), (s3(Candidate()), None, None), (s3_leading(), "S3", None)],
)
def test_a_leader_knows_itself_as_the_leader_but_redirects_no_client(state, believed_leader, redirects_to):
    assert (state.leader_id, Server(state).leader_id) == (believed_leader, redirects_to)


def test_a_program_can_report_other_members_than_those_in_its_log():
    assert s3().configuration == FIVE
    assert replace(s3(), extra=FrozenMap({MEMBERS_IN_USE: ("S1", "S2", "S3")})).configuration == THREE


@pytest.mark.parametrize("reply", [Accepted(1, 1), Rejected(None)])
def test_the_reply_of_an_outcome_is_the_answer_that_accepts_or_rejects(reply):
    other = ReadDone("r", 0, FrozenMap())
    assert Outcome(s3(), answers=(other, reply)).reply == reply
    assert Outcome(s3(), answers=(other,)).reply is None


@pytest.mark.parametrize("role", [Follower, PreCandidate, Candidate, Leader])
def test_comparing_a_role_with_a_class_or_its_name_is_an_error(role):
    for other in (role, role.__name__, role.__name__.lower()):
        with pytest.raises(TypeError, match=rf"isinstance\(….role, {role.__name__}\)"):
            assert role() != other


@pytest.mark.parametrize("other", ["S1", "a", int, b"leader"])
def test_comparing_a_role_with_anything_else_is_allowed(other):
    assert Follower() != other


@pytest.mark.parametrize(
    ("op", "reply", "slip", "answer"),
    [
        ("set x two words", "two words", ("x", "= two words"), "OK"),
        ("set x 1", "session expired", ("x", "= 1"), "session expired"),
        ("set x z", "answered before", ("x", "= z"), "answered before"),
        ("add x two words", "two words", ("x", "append two words"), "two words"),
        ("get x", None, ("get x", ""), "nothing"),
        (5, 6, ("5", ""), "6"),
    ],
)
def test_the_standard_words_for_commands_and_replies(op, reply, slip, answer):
    words = Vocabulary()
    assert (words.request(op), words.slip(op), words.answer(op, reply)) == (str(op), slip, answer)
    assert (words.name(op), words.asking(op), words.hearing(op, reply)) == ("", "", "")
