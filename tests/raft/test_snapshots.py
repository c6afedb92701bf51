"""Compaction and InstallSnapshot: section 7, Figure 13, and where a log and a snapshot meet."""

from dataclasses import replace

import pytest

from raft.states import (
    FIVE,
    THREE,
    answer,
    beat,
    behind_in_applying,
    entries,
    indexes,
    leader,
    log,
    receive,
    s3,
    s3_leading,
    sent,
    server,
    terms,
    with_role,
)
from raft_lab import (
    AppendEntries,
    AppendEntriesReply,
    Candidate,
    Configuration,
    Entry,
    Follower,
    InstallSnapshot,
    InstallSnapshotReply,
    Log,
    Machine,
    Server,
    Snapshot,
    State,
    with_rules,
)
from raft_lab.base.values import FrozenMap
from raft_lab.raft.machine import Session
from raft_lab.raft.state import Compact, HeartbeatTimeout

MACHINE = Machine(FrozenMap({"x": "1"}), FrozenMap({"alice": Session(2, "1", 5)}), 7)


def snapshot(index: int, term: int, configuration: Configuration = THREE) -> Snapshot:
    return Snapshot(configuration, index, term, MACHINE)


def install(index: int, snapshot_term: int, term: int = 3, **options) -> InstallSnapshot:
    return InstallSnapshot("S2", "S1", term, snapshot(index, snapshot_term, **options), round=9, sent_at=77)


def compact(state: State, engine: type[Server] = Server) -> State:
    outcome = engine.step(state, Compact())
    assert outcome.messages == ()
    assert not outcome.timer_reset
    return outcome.state


# --- Compaction ------------------------------------------------------------------------------------------------

COMPACTED = {
    # my log, how much of it is applied | last index and term of the snapshot, terms of what is left
    "all of it": ((1, 1, 2), 3, (3, 2, [])),
    "what is not applied stays": ((1, 1, 2, 2), 2, (2, 1, [2, 2])),
    "one entry": ((1, 2), 1, (1, 1, [2])),
}


@pytest.mark.parametrize("case", COMPACTED)
def test_a_snapshot_replaces_exactly_the_applied_entries(case):
    mine, applied, (index, term, left) = COMPACTED[case]
    before = server(*mine, commit=applied)
    after = compact(before)
    assert (after.log.snapshot.last_included_index, after.log.snapshot.last_included_term) == (index, term)
    assert after.log.snapshot.machine == before.machine
    assert terms(after) == left
    assert after.log.last_index == before.log.last_index
    assert (after.commit_index, after.last_applied, after.machine) == (applied, applied, before.machine)
    assert after.log.same_prefix(before.log, before.log.last_index)


def test_with_nothing_applied_since_the_last_snapshot_there_is_nothing_to_compact():
    state = compact(server(1, 1, 1, commit=2))
    assert compact(state) is state
    assert compact(server(1, 1)) == server(1, 1)


def test_a_snapshot_has_the_configuration_at_its_last_included_index():
    two = Configuration({"S1", "S2"})
    state = server(1, 1, commit=2)
    grown = State("S1", 1, None, state.log.append(Entry(1, two)), commit_index=2, last_applied=2, machine=state.machine)
    after = compact(grown)
    assert after.log.snapshot.configuration == THREE
    assert after.configuration == two
    later = receive(after, AppendEntries("S2", "S1", 1, 3, 1, (), 3)).state
    assert compact(later).log.snapshot.configuration == two


def test_a_crash_keeps_the_snapshot_and_restores_the_state_machine_from_it():
    state = compact(server(1, 1, 2, commit=2))
    left = Server.crashed(state)
    assert left.log == state.log
    assert (left.commit_index, left.last_applied, left.machine) == (2, 2, state.machine)


def test_a_log_that_grows_too_long_is_compacted_automatically():
    class Tidy(Server):
        compact_above = 3

    state = server(1)
    for index in (2, 3, 4):
        state = receive(state, AppendEntries("S2", "S1", 1, index - 1, 1, entries(1, first=index), index), Tidy).state
    assert state.log.first_index == 5, "four entries are applied, and three may stay"
    assert state.log.snapshot.machine.data == {"e1": "1", "e2": "1", "e3": "1", "e4": "1"}


# --- A follower gets a snapshot ---------------------------------------------------------------------------------

INSTALLED = {
    # my log, my commit index | snapshot's last index and term | terms left behind it, commit index after
    "into an empty log": ((), 0, (3, 1), [], 3),
    "a log that ends before it": ((1, 1), 1, (3, 1), [], 3),
    "a log that ends with it": ((1, 1, 1), 1, (3, 1), [], 3),
    "a tail that fits stays": ((1, 1, 1, 2, 2), 1, (3, 1), [2, 2], 3),
    "a tail of another term goes": ((1, 1, 1, 1, 1), 1, (3, 2), [], 3),
    "a tail that fits by its index only goes": ((1, 2, 2, 2), 1, (2, 3), [], 2),
    "known already: nothing changes": ((1, 1, 1, 2), 3, (3, 1), None, 3),
    "an old one: nothing changes": ((1, 1, 1, 2), 4, (2, 1), None, 4),
}


@pytest.mark.parametrize("case", INSTALLED)
def test_a_follower_installs_a_newer_snapshot_and_keeps_later_entries_only_if_its_log_matches(case):
    mine, commit, (index, term), left, commit_after = INSTALLED[case]
    before = server(*mine, term=3, commit=commit)
    outcome = receive(before, install(index, term))
    after = outcome.state
    assert after.commit_index == after.last_applied == commit_after
    if left is None:
        assert after.log is before.log
        assert after.machine == before.machine
    else:
        assert after.log.snapshot == snapshot(index, term)
        assert terms(after) == left
        assert after.machine == MACHINE, "sessions and log time included"
    assert after.role == Follower("S2")
    assert outcome.timer_reset
    assert outcome.messages == (InstallSnapshotReply("S1", "S2", 3, index, round=9),)


def test_a_snapshot_of_an_old_term_is_refused_with_the_newer_term_and_changes_nothing():
    before = server(1, term=5, vote="S3")
    outcome = receive(before, install(3, 1, term=4))
    assert outcome.state == before
    assert not outcome.timer_reset
    assert outcome.messages == (InstallSnapshotReply("S1", "S2", 5, 0),)


def test_a_snapshot_of_a_higher_term_makes_a_leader_step_down():
    state = receive(leader(1, 1), install(3, 2, term=4)).state
    assert (state.current_term, state.role, state.voted_for) == (4, Follower("S2"), None)
    assert state.log == Log(snapshot(3, 2))


def test_a_candidate_follows_a_leader_that_sends_a_snapshot():
    state = receive(server(1, term=3, vote="S1", role=Candidate({"S1"})), install(3, 1)).state
    assert state.role == Follower("S2")
    assert state.voted_for == "S1"


def test_the_configuration_comes_with_the_snapshot():
    four = Configuration({"S1", "S2", "S3", "S4"})
    assert receive(server(1, term=3), install(5, 2, configuration=four)).state.configuration == four


def test_the_same_snapshot_twice_is_the_same_as_once():
    once = receive(server(1, term=3), install(3, 1)).state
    again = receive(once, install(3, 1))
    assert again.state == once
    assert answer(again).match_index == 3


def test_a_delayed_snapshot_does_not_discard_later_entries():
    state = receive(server(term=3), install(3, 1)).state
    state = receive(state, AppendEntries("S2", "S1", 3, 3, 1, entries(3, 3, first=4), 5)).state
    after = receive(state, install(3, 1)).state
    assert after == state
    assert (after.commit_index, after.log.last_index) == (5, 5)


# --- Entries around one's own snapshot ---------------------------------------------------------------------------

AROUND = {
    # prev, its term, new entries | match index, terms behind the snapshot (which ends with entry 3 of term 1)
    "right behind it": ((3, 1, (2,)), 4, [2]),
    "inside it": ((1, 1, ()), 1, []),
    "inside it, with what it holds": ((0, 0, (1, 1)), 2, []),
    "across its end": ((1, 1, (1, 1, 2)), 4, [2]),
}


@pytest.mark.parametrize("case", AROUND)
def test_append_entries_that_overlaps_the_snapshot_is_accepted(case):
    (prev, prev_term, new), match, left = AROUND[case]
    state = Server.initial("S1", Log(snapshot(3, 1)), 2)
    outcome = receive(state, AppendEntries("S2", "S1", 2, prev, prev_term, entries(*new, first=prev + 1), 0))
    assert answer(outcome) == AppendEntriesReply("S1", "S2", 2, True, match, prev)
    assert terms(outcome.state) == left
    assert outcome.state.log.snapshot == snapshot(3, 1)
    assert outcome.state.commit_index == 3


# --- A leader sends its snapshot ---------------------------------------------------------------------------------


def compacted_leader(*mine: int, applied: int, **options) -> State:
    return compact(leader(*mine, commit=applied, **options))


def test_only_a_follower_that_needs_compacted_entries_gets_the_snapshot():
    state = compacted_leader(1, 1, 1, applied=2, match={"S2": 2}, next_={"S2": 3, "S3": 1})
    assert sent(beat(state)) == (
        AppendEntries("S1", "S2", 1, 2, 1, entries(1, first=3), 2),
        InstallSnapshot("S1", "S3", 1, state.log.snapshot),
    )


@pytest.mark.parametrize(("next_index", "gets"), [(1, InstallSnapshot), (2, InstallSnapshot), (3, AppendEntries)])
def test_a_snapshot_is_sent_only_if_the_next_entry_is_compacted(next_index, gets):
    state = compacted_leader(1, 1, 1, applied=2, next_={"S3": next_index})
    assert type(beat(state).messages[1]) is gets


def test_after_the_snapshot_reply_the_leader_sends_the_following_entries():
    state = compacted_leader(1, 1, 1, applied=2, match={"S2": 3}, next_={"S3": 1})
    outcome = receive(state, InstallSnapshotReply("S3", "S1", 1, 2))
    assert indexes(outcome.state, "S3") == (3, 2)
    assert answer(outcome) == AppendEntries("S1", "S3", 1, 2, 1, entries(1, first=3), outcome.state.commit_index)


def test_a_snapshot_reply_counts_towards_the_commit():
    state = compacted_leader(1, 1, applied=1, next_={"S2": 1})
    assert receive(state, InstallSnapshotReply("S2", "S1", 1, 2)).state.commit_index == 2


@pytest.mark.parametrize("term", [1, 2])
def test_a_snapshot_reply_from_an_earlier_term_is_ignored(term):
    state = compacted_leader(1, 1, applied=1, term=3, next_={"S2": 1})
    assert receive(state, InstallSnapshotReply("S2", "S1", term, 2)).state == state


def test_a_snapshot_reply_with_a_higher_term_makes_the_leader_step_down():
    state = receive(leader(1), InstallSnapshotReply("S2", "S1", 4, 0)).state
    assert (state.current_term, state.role) == (4, Follower())


def test_a_rejection_that_points_into_the_compacted_prefix_is_answered_with_the_snapshot():
    state = compacted_leader(1, 1, 1, 1, applied=3)
    outcome = receive(state, AppendEntriesReply("S2", "S1", 1, False, 0, 4, 1, 0))
    assert answer(outcome) == InstallSnapshot("S1", "S2", 1, state.log.snapshot)
    assert indexes(outcome.state, "S2") == (1, 0)


def test_a_compacted_log_has_the_same_prefix_as_the_whole_log():
    whole = log(1, 1, 2, 2)
    short = compact(server(1, 1, 2, 2, commit=3)).log
    assert short.same_prefix(whole, 4)
    assert whole.same_prefix(short, 4)
    assert not short.same_prefix(log(1, 1, 2, 3), 4)


# --- Every field, and both sides of each boundary ----------------------------------------------------------------


def test_a_snapshot_ends_at_the_last_applied_entry_and_not_at_the_commit_index():
    state = behind_in_applying(s3(commit=6))
    assert compact(state).log == Log(Snapshot(FIVE, 4, 4, state.machine), entries(5, 5, first=5))


def test_a_server_that_has_lost_applied_entries_does_not_compact():
    """This can happen if a rule is off."""
    state = replace(s3(), log=s3().log.truncate(4))
    assert compact(state) is state


def test_a_snapshot_includes_a_configuration_that_is_its_last_entry():
    state = receive(s3(), AppendEntries("S2", "S3", 7, 6, 5, (Entry(7, THREE),), 7)).state
    assert compact(state).log.snapshot.configuration == THREE


@pytest.mark.parametrize(("commit", "snapshot_index"), [(2, 1), (3, 1), (4, 4), (5, 5)])
def test_automatic_compaction_counts_the_applied_entries_after_the_snapshot(commit, snapshot_index):
    class Tidy(Server):
        compact_above = 2

    state = receive(compact(s3(commit=1)), AppendEntries("S2", "S3", 7, 6, 5, (), commit), Tidy).state
    assert state.log.snapshot.last_included_index == snapshot_index


@pytest.mark.parametrize(("index", "term", "is_installed"), [(3, 2, False), (4, 4, False), (5, 5, True)])
def test_a_snapshot_is_installed_only_if_it_goes_beyond_the_commit_index(index, term, is_installed):
    message = InstallSnapshot("S2", "S3", 7, snapshot(index, term), round=9, sent_at=77)
    outcome = receive(behind_in_applying(s3()), message, with_rules(Server, "leader stickiness"))
    assert (outcome.state.machine == MACHINE) == is_installed
    assert outcome.messages == (InstallSnapshotReply("S3", "S2", 7, index, round=9, sent_at=77),)


@pytest.mark.parametrize(("index", "term", "tail"), [(3, 2, [4, 5, 5]), (4, 4, [5, 5]), (4, 2, []), (4, 5, [])])
def test_only_the_entry_at_the_snapshots_last_index_decides_whether_the_tail_stays(index, term, tail):
    assert terms(receive(s3(commit=0), InstallSnapshot("S2", "S3", 7, snapshot(index, term))).state) == tail


def test_a_sent_snapshot_carries_the_current_term_the_round_and_the_time():
    state = with_role(compact(s3_leading(next_={"S1": 4})), round=12)
    message = Server.step(state, HeartbeatTimeout(), now=99).messages[0]
    assert message == InstallSnapshot("S3", "S1", 7, state.log.snapshot, round=12, sent_at=99)


def test_the_first_entry_after_a_snapshot_can_conflict():
    state = receive(compact(s3()), AppendEntries("S2", "S3", 7, 2, 2, entries(2, 4, 6, first=3), 0)).state
    assert list(state.log) == [(5, *entries(6, first=5))]


def test_a_conflicting_term_that_is_older_than_the_snapshot_leads_to_the_snapshot():
    rejection = AppendEntriesReply("S2", "S3", 7, False, 0, 6, conflict_index=2, conflict_term=3)
    assert type(answer(receive(compact(s3_leading()), rejection))) is InstallSnapshot
