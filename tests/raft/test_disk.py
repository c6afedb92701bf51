"""Where writes take time: what waits for the disk, and what a crash then takes (Figure 2; dissertation 10.2.1)."""

import pytest

from raft.states import FIVE, answer, changes_nothing, entries, leader, receive, s3, sent, server, time_out
from raft_lab import (
    AppendEntries,
    AppendEntriesReply,
    Candidate,
    Configuration,
    Follower,
    InstallSnapshot,
    Machine,
    PreVote,
    PreVoteReply,
    RequestVote,
    RequestVoteReply,
    Server,
    Snapshot,
    State,
    with_rules,
)
from raft_lab.raft.state import ClientRequest, Disk, DiskWritten, HeartbeatTimeout, Outcome, Restart

SLOW = with_rules(Server, "slow disk")
THREE = Configuration({"S1", "S2", "S3"})


def got(state: State, message) -> Outcome:
    return receive(state, message, SLOW)


def written(state: State) -> Outcome:
    return SLOW.step(state, DiskWritten())


def crashed(state: State) -> State:
    return SLOW.step(SLOW.crashed(state), Restart()).state


# --- A follower ------------------------------------------------------------------------------------------------

PROMISES = {
    "a vote": (RequestVote("S2", "S1", 2, 1, 1), RequestVoteReply("S1", "S2", 2, True)),
    "a refusal that shows a new term": (RequestVote("S2", "S1", 2, 0, 0), RequestVoteReply("S1", "S2", 2, False)),
    "entries": (
        AppendEntries("S2", "S1", 2, 1, 1, entries(2, first=2), 0),
        AppendEntriesReply("S1", "S2", 2, True, 2, 1),
    ),
    "a snapshot": (InstallSnapshot("S2", "S1", 2, Snapshot(THREE, 4, 2, Machine())), None),
}


@pytest.mark.parametrize("case", PROMISES)
def test_a_reply_waits_until_the_state_that_it_depends_on_is_on_disk(case):
    message, reply = PROMISES[case]
    before = server(1)
    outcome = got(before, message)
    assert outcome.messages == ()
    assert outcome.state.disk == Disk(1, None, before.log)
    assert len(outcome.state.waiting) == 1
    assert "disk" in SLOW.timers(outcome.state)
    done = written(outcome.state)
    assert len(done.messages) == 1
    assert reply is None or sent(done) == (reply,)
    assert (done.state.disk, done.state.waiting) == (None, ())
    assert "disk" not in SLOW.timers(done.state)
    assert done.state.log == outcome.state.log
    assert done.state.voted_for == outcome.state.voted_for


@pytest.mark.parametrize("case", PROMISES)
def test_a_crash_before_the_write_loses_both_the_change_and_its_reply(case):
    message, _ = PROMISES[case]
    before = server(1)
    left = crashed(got(before, message).state)
    assert (left.current_term, left.voted_for, left.log) == (1, None, before.log)
    assert (left.waiting, left.disk) == ((), None)
    assert written(left).messages == ()


@pytest.mark.parametrize("case", PROMISES)
def test_a_crash_after_the_write_keeps_the_term_the_vote_and_the_log(case):
    message, _ = PROMISES[case]
    state = written(got(server(1), message).state).state
    left = crashed(state)
    assert (left.current_term, left.voted_for, left.log) == (state.current_term, state.voted_for, state.log)


def test_after_a_crash_a_server_votes_again_only_if_its_vote_was_not_on_disk():
    voted = got(server(1), RequestVote("S2", "S1", 2, 1, 1)).state
    other = RequestVote("S3", "S1", 2, 1, 1)
    assert answer(written(got(crashed(voted), other).state)).vote_granted
    assert not answer(got(crashed(written(voted).state), other)).vote_granted


def test_a_reply_that_depends_on_no_new_state_is_sent_at_once():
    heartbeat = AppendEntries("S2", "S1", 1, 1, 1, (), 0)
    assert answer(got(server(1), heartbeat)) == AppendEntriesReply("S1", "S2", 1, True, 1, 1)
    assert not answer(got(server(1, vote="S3"), RequestVote("S2", "S1", 1, 1, 1))).vote_granted


def test_later_replies_also_wait_for_a_pending_write():
    state = got(server(1), AppendEntries("S2", "S1", 1, 1, 1, entries(1, first=2), 0)).state
    outcome = got(state, AppendEntries("S2", "S1", 1, 2, 1, (), 0))
    assert outcome.messages == ()
    assert [m.match_index for m in written(outcome.state).messages] == [2, 2]


def test_a_pre_vote_promises_nothing_and_does_not_wait():
    state = got(server(1), AppendEntries("S2", "S1", 1, 1, 1, entries(1, first=2), 0)).state
    assert got(state, PreVote("S3", "S1", 2, 9, 1)).messages == (PreVoteReply("S1", "S3", 2, True),)


def test_one_write_covers_all_pending_changes():
    state = got(server(1), RequestVote("S2", "S1", 2, 1, 1)).state
    state = got(state, AppendEntries("S2", "S1", 2, 1, 1, entries(2, first=2), 0)).state
    assert state.disk == Disk(1, None, server(1).log), "the first state that is on disk stays it"
    assert [type(m) for m in written(state).messages] == [RequestVoteReply, AppendEntriesReply]


# --- A candidate -----------------------------------------------------------------------------------------------


def test_a_candidate_asks_and_counts_itself_when_its_term_and_vote_are_on_disk():
    outcome = time_out(server(1, configuration=FIVE), SLOW)
    assert outcome.messages == ()
    assert outcome.state.role == Candidate(frozenset())
    assert outcome.timer_reset
    done = written(outcome.state)
    assert done.state.role == Candidate({"S1"})
    assert [m.dst for m in done.messages] == ["S2", "S3", "S4", "S5"]


def test_a_candidate_that_crashes_before_the_write_returns_to_its_old_term():
    left = crashed(time_out(server(1), SLOW).state)
    assert (left.current_term, left.voted_for) == (1, None)


def test_a_single_server_leads_after_one_write_and_commits_after_the_next():
    state = time_out(server(term=0, configuration=Configuration({"S1"})), SLOW).state
    assert not state.is_leader
    state = written(state).state
    assert state.is_leader
    assert (state.log.last_index, state.commit_index) == (1, 0)
    assert written(state).state.commit_index == 1


# --- A leader --------------------------------------------------------------------------------------------------


def proposed(configuration: Configuration = THREE) -> Outcome:
    return SLOW.step(leader(1, commit=1, match={"S2": 1}, configuration=configuration), ClientRequest("set x 1"))


def test_a_leader_sends_entries_to_the_others_while_its_own_disk_still_writes():
    outcome = proposed()
    assert [(m.dst, len(m.entries)) for m in outcome.messages] == [("S2", 1), ("S3", 1)]
    assert outcome.state.disk is not None
    assert outcome.state.durable_index == 1


def test_a_leader_counts_its_own_copy_only_once_it_is_on_disk():
    state = got(proposed().state, AppendEntriesReply("S2", "S1", 1, True, 2)).state
    assert state.commit_index == 1, "S2 alone stores entry 2"
    assert written(state).state.commit_index == 2


def test_a_majority_of_followers_can_commit_an_entry_before_the_leader_has_written_it():
    state = proposed().state
    for peer in ("S2", "S3"):
        state = got(state, AppendEntriesReply(peer, "S1", 1, True, 2)).state
    assert state.commit_index == 2
    assert state.durable_index == 1
    assert crashed(state).log.last_index == 1, "the leader itself may still lose them"


def test_after_the_crash_of_a_leader_its_unwritten_entries_are_gone():
    left = crashed(proposed().state)
    assert left.log == leader(1).log
    assert left.role == Follower()


def test_heartbeats_do_not_wait_for_the_disk():
    state = proposed().state
    assert len(SLOW.step(state, HeartbeatTimeout()).messages) == 2


# --- Where writes take no time ----------------------------------------------------------------------------------


@pytest.mark.parametrize("case", PROMISES)
def test_without_a_slow_disk_everything_is_written_when_a_step_ends(case):
    message, _ = PROMISES[case]
    outcome = receive(server(1), message)
    assert len(outcome.messages) == 1
    assert (outcome.state.disk, outcome.state.waiting) == (None, ())
    left = Server.crashed(outcome.state)
    assert (left.current_term, left.log) == (outcome.state.current_term, outcome.state.log)


# --- A term that is newer than the last entry --------------------------------------------------------------------


def test_a_crash_restores_the_term_on_disk_even_if_no_entry_has_it():
    voted = got(s3(), RequestVote("S2", "S3", 8, 6, 5)).state
    assert voted.on_disk == Disk(7, None, s3().log)
    assert crashed(voted).current_term == 7
    done = written(voted).state
    assert (done.disk, done.on_disk) == (None, Disk(8, "S2", s3().log))
    assert crashed(done).current_term == 8


def test_nothing_waits_if_the_term_is_on_disk_but_no_entry_has_it():
    outcome = got(s3(), AppendEntries("S2", "S3", 7, 6, 5, (), 0))
    assert (len(outcome.messages), outcome.state.disk) == (1, None)


def test_a_message_leaves_when_its_write_is_done_even_if_that_step_starts_another_write():
    candidate = time_out(server(term=0, configuration=Configuration({"S1"})), SLOW).state
    refusing = got(candidate, RequestVote("S2", "S1", 1, 0, 0)).state
    outcome = written(refusing)
    assert outcome.state.disk is not None, "the new leader's no-op is not written yet"
    assert (outcome.messages, outcome.state.waiting) == ((RequestVoteReply("S1", "S2", 1, False),), ())


@pytest.mark.parametrize(("vote", "votes"), [("S3", {"S3"}), ("S2", set()), ("S4", set()), (None, set())])
def test_a_candidate_counts_itself_only_if_the_written_vote_is_for_itself(vote, votes):
    """Without the rule "step down on a higher term", a candidate can have voted for another server."""
    assert written(s3(Candidate(), vote=vote)).state.role == Candidate(votes)


def test_a_write_does_not_turn_a_former_candidate_back_into_one():
    state = s3(Follower("S2"), vote="S3")
    assert changes_nothing(written(state), state)


def test_the_durable_index_ends_where_the_log_on_disk_differs():
    assert s3().durable_index == 6
    assert got(s3(), AppendEntries("S2", "S3", 7, 5, 5, entries(7, 7, first=6), 0)).state.durable_index == 5
