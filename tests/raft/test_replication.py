"""Log replication: section 5.3, Figure 8 of section 5.4.2, and where implementations go wrong."""

import itertools

import pytest

from raft.states import (
    FIVE,
    answer,
    ask,
    beat,
    behind_in_applying,
    changes_nothing,
    entries,
    indexes,
    leader,
    log,
    receive,
    s3,
    s3_leading,
    sent,
    server,
    success,
    terms,
    with_progress,
    with_role,
)
from raft_lab import (
    AppendEntries,
    AppendEntriesReply,
    Candidate,
    Command,
    Configuration,
    Entry,
    Follower,
    Leader,
    RequestVoteReply,
    Server,
    with_rules,
)
from raft_lab.raft.state import Accepted, Applied, HeartbeatTimeout, Rejected


def append(prev: int, *new: int, prev_term: int | None = None, term: int | None = None, commit: int = 0, src="S2"):
    """An AppendEntries that puts entries of the terms `new` after `prev` (of term 1 if not said otherwise)."""
    prev_term = prev_term if prev_term is not None else min(prev, 1)
    term = term if term is not None else max((prev_term, *new), default=1)
    return AppendEntries(src, "S1", max(term, 1), prev, prev_term, entries(*new, first=prev + 1), commit)


# --- A follower's log ------------------------------------------------------------------------------------

STORED = {
    # my log | prev, its term, new entries | log after, and up to where it matches the leader's
    "into an empty log": ((), (0, 0, (1, 1)), ((1, 1), 2)),
    "at the end": ((1,), (1, 1, (1, 2)), ((1, 1, 2), 3)),
    "a heartbeat at the end": ((1, 1), (2, 1, ()), ((1, 1), 2)),
    "a heartbeat in the middle keeps the rest": ((1, 1, 1), (1, 1, ()), ((1, 1, 1), 1)),
    "the same entries again": ((1, 1), (0, 0, (1, 1)), ((1, 1), 2)),
    "an old shorter request keeps the rest": ((1, 1, 1), (0, 0, (1,)), ((1, 1, 1), 1)),
    "an overlap": ((1, 1), (1, 1, (1, 2)), ((1, 1, 2), 3)),
    "a conflict goes, with all behind it": ((1, 1, 1, 1), (1, 1, (2,)), ((1, 2), 2)),
    "a conflict later than the first new entry": ((1, 1, 1), (0, 0, (1, 1, 2)), ((1, 1, 2), 3)),
    "a conflict at the very beginning": ((1, 1), (0, 0, (2, 2, 2)), ((2, 2, 2), 3)),
}


@pytest.mark.parametrize("case", STORED)
def test_a_follower_appends_new_entries_and_deletes_only_from_a_conflict_on(case):
    mine, (prev, prev_term, new), (after, match) = STORED[case]
    outcome = receive(server(*mine, term=2), append(prev, *new, prev_term=prev_term, term=2))
    assert terms(outcome.state) == list(after)
    assert answer(outcome) == AppendEntriesReply("S1", "S2", 2, True, match, prev)
    assert outcome.state.role == Follower("S2")
    assert outcome.timer_reset


REFUSED = {
    # my log | prev, its term | conflict index, conflict term
    "the log is too short": ((1,), (3, 1), (2, 0)),
    "the log is empty": ((), (1, 1), (1, 0)),
    "another term there": ((1, 2, 2, 2), (4, 3), (2, 2)),
    "another term from the beginning": ((2, 2), (2, 3), (1, 2)),
    "another term, of which one entry": ((1, 1, 2), (3, 3), (3, 2)),
}


@pytest.mark.parametrize("case", REFUSED)
def test_entries_that_fail_the_consistency_check_are_rejected_and_the_log_is_unchanged(case):
    mine, (prev, prev_term), (index, term) = REFUSED[case]
    outcome = receive(server(*mine, term=3), append(prev, 3, prev_term=prev_term, term=3, commit=prev + 1))
    assert answer(outcome) == AppendEntriesReply("S1", "S2", 3, False, 0, prev, index, term)
    assert terms(outcome.state) == list(mine)
    assert outcome.state.commit_index == 0
    assert outcome.timer_reset, "it has heard the leader of its term all the same"


def test_a_request_of_an_old_term_is_refused_with_the_newer_term_and_changes_nothing():
    before = server(1, 1, term=5, vote="S3")
    outcome = receive(before, append(1, 2, term=4, commit=2))
    assert answer(outcome) == AppendEntriesReply("S1", "S2", 5, False)
    assert outcome.state == before
    assert not outcome.timer_reset


def test_a_server_accepts_entries_from_a_leader_that_its_configuration_does_not_know():
    assert answer(receive(server(1), append(1, 2, src="S9"))).success


# --- A follower's commit index -----------------------------------------------------------------------------

COMMITS = {
    # my log, commit | prev, new entries, leader's commit | commit after
    "as the leader says": ((1, 1), 0, (2, (), 2), 2),
    "less than it holds": ((1, 1, 1), 0, (3, (), 2), 2),
    "no further than this request proves": ((1, 1, 1), 0, (1, (), 3), 1),
    "no further than the last new entry": ((1, 1, 1), 0, (0, (1,), 3), 1),
    "with the entries just stored": ((1,), 0, (1, (1, 1), 3), 3),
    "never back": ((1, 1, 1), 3, (3, (), 1), 3),
    "never back by an old short request": ((1, 1, 1), 3, (0, (1,), 1), 3),
}


@pytest.mark.parametrize("case", COMMITS)
def test_a_follower_commits_up_to_leader_commit_but_not_beyond_the_last_new_entry(case):
    mine, commit, (prev, new, leader_commit), after = COMMITS[case]
    state = receive(server(*mine, commit=commit), append(prev, *new, commit=leader_commit)).state
    assert state.commit_index == after
    assert state.last_applied == after
    assert len(state.machine.data) == after


def test_a_stale_entry_after_the_requests_entries_is_not_committed():
    """ScyllaDB 9965, copycat 265: min(leaderCommit, last index) commits another leader's entries."""
    state = server(1, 2, 2, term=3)
    outcome = receive(state, append(1, term=3, commit=3))
    assert outcome.state.commit_index == 1
    assert answer(outcome).match_index == 1, "nor is the leader told that it matches"


# --- A leader's messages -----------------------------------------------------------------------------------


def test_a_clients_command_is_appended_and_sent_with_what_each_follower_lacks():
    outcome = ask(leader(1, 1, match={"S2": 2, "S3": 0}, next_={"S3": 1}), "set x 1")
    new = Entry(1, Command("set x 1"))
    assert outcome.state.log == log(1, 1).append(new)
    assert outcome.reply == Accepted(index=3, term=1)
    assert sent(outcome) == (
        AppendEntries("S1", "S2", 1, 2, 1, (new,), 0),
        AppendEntries("S1", "S3", 1, 0, 0, (*entries(1, 1), new), 0),
    )


@pytest.mark.parametrize(
    ("role", "hint"),
    [(Follower(), None), (Follower("S2"), "S2"), (Candidate({"S1"}), None)],
    ids=["follower", "led", "candidate"],
)
def test_followers_and_candidates_reject_commands_and_name_the_leader(role, hint):
    before = server(1, role=role)
    outcome = ask(before, "set x 1")
    assert (outcome.state, outcome.messages) == (before, ())
    assert outcome.answers == (Rejected(hint, "S1 is not the leader"),)


def test_a_heartbeat_resends_unconfirmed_entries():
    outcome = beat(leader(1, 1, match={"S2": 1, "S3": 2}, next_={"S2": 2}, commit=2))
    assert sent(outcome) == (
        AppendEntries("S1", "S2", 1, 1, 1, entries(1, first=2), 2),
        AppendEntries("S1", "S3", 1, 2, 1, (), 2),
    )


def test_a_message_carries_a_limited_number_of_entries_and_the_next_follows_the_answer():
    class Two(Server):
        max_entries_per_message = 2

    state = leader(1, 1, 1, 1, 1, next_={"S2": 1}, configuration=FIVE)
    assert len(beat(state, Two).messages[0].entries) == 2
    sent = receive(state, AppendEntriesReply("S2", "S1", 1, True, 2, 0), Two)
    assert answer(sent).prev_log_index == 2
    assert len(answer(sent).entries) == 2


# --- A leader's bookkeeping ---------------------------------------------------------------------------------


def test_a_successful_reply_updates_next_index_and_match_index():
    outcome = receive(leader(1, 1, next_={"S2": 1}, configuration=FIVE), AppendEntriesReply("S2", "S1", 1, True, 2, 0))
    assert indexes(outcome.state, "S2") == (3, 2)


def test_a_stale_success_does_not_lower_match_index():
    state = leader(1, 1, match={"S2": 2}, configuration=FIVE)
    assert receive(state, AppendEntriesReply("S2", "S1", 1, True, 1, 0)).state == state


def test_entries_appended_after_a_request_do_not_count_as_replicated():
    """MIT guide: matchIndex = nextIndex - 1 at reply time counts entries that were never sent."""
    state = ask(leader(1, next_={"S2": 1}, configuration=FIVE), "late").state
    outcome = receive(state, AppendEntriesReply("S2", "S1", 1, True, 1, 0))
    assert indexes(outcome.state, "S2")[1] == 1


def test_after_a_rejection_the_leader_lowers_next_index_and_retries():
    outcome = receive(leader(1, 1, 1), AppendEntriesReply("S2", "S1", 1, False, 0, 3, 2, 0))
    assert indexes(outcome.state, "S2") == (2, 0)
    assert answer(outcome) == AppendEntries("S1", "S2", 1, 1, 1, entries(1, 1, first=2), 0)


RETRIES = {
    # the leader's log (the probe was at its end) | conflict index, conflict term | next index after
    "too short a log": ((1, 1, 2, 2), (2, 0), 2),
    "an empty log": ((1, 1, 2, 2), (1, 0), 1),
    "a term that the leader has: behind its last entry of it": ((1, 1, 3, 3), (1, 1), 3),
    "a term that the leader lacks: where it begins there": ((1, 1, 3, 3), (2, 2), 2),
}


@pytest.mark.parametrize("case", RETRIES)
def test_a_rejections_hint_lets_the_leader_skip_whole_terms(case):
    mine, (index, term), next_index = RETRIES[case]
    state = leader(*mine, term=4)
    outcome = receive(state, AppendEntriesReply("S2", "S1", 4, False, 0, 4, index, term))
    assert indexes(outcome.state, "S2") == (next_index, 0)


def test_a_stale_rejection_is_ignored():
    state = leader(1, 1, 1, next_={"S2": 2})
    outcome = receive(state, AppendEntriesReply("S2", "S1", 1, False, 0, 3, 1, 0))
    assert (outcome.state, outcome.messages) == (state, ())


def test_a_rejection_never_lowers_next_index_to_match_index():
    state = leader(1, 1, 1, match={"S2": 2}, next_={"S2": 4})
    outcome = receive(state, AppendEntriesReply("S2", "S1", 1, False, 0, 3, 1, 0))
    assert indexes(outcome.state, "S2") == (3, 2)


@pytest.mark.parametrize("success", [True, False])
def test_replies_from_an_earlier_term_are_ignored(success):
    state = leader(1, 1, 3, term=3, next_={"S2": 3})
    outcome = receive(state, AppendEntriesReply("S2", "S1", 1, success, 2 * success, 2, 1, 0))
    assert (outcome.state, outcome.messages) == (state, ())


def test_a_rejection_with_a_higher_term_makes_the_leader_step_down_without_a_retry():
    outcome = receive(leader(1), AppendEntriesReply("S2", "S1", 2, False, 0, 1))
    assert outcome.state.role == Follower()
    assert sent(outcome) == ()


def test_an_answer_of_a_server_outside_the_configuration_is_ignored():
    state = leader(1)
    assert receive(state, AppendEntriesReply("S9", "S1", 1, True, 1, 0)).state == state


def test_for_any_two_logs_the_leader_finds_the_last_matching_entry():
    """Every pair of small logs: probing ends, with equal logs, and never asks about the same place twice."""
    logs = [t for n in range(5) for t in itertools.combinations_with_replacement((1, 2, 3), n)]
    pairs = [(mine, theirs) for mine, theirs in itertools.product(logs, logs) if match_where_they_meet(mine, theirs)]
    assert len(pairs) > 500
    for mine, theirs in pairs:
        lead, follow = leader(*mine, term=4), server(*theirs, term=4, id="S2")
        (message, _) = beat(lead).messages
        probes = []
        while message is not None:
            probes.append(message.prev_log_index)
            done = receive(follow, message)
            follow = done.state
            outcome = receive(lead, answer(done))
            lead = outcome.state
            message = next((m for m in outcome.messages if m.dst == "S2"), None)
        assert lead.role.progress["S2"].match_index == len(mine)
        assert len(probes) == len(set(probes)) <= 4
        assert follow.log.same_prefix(lead.log, len(mine))


def match_where_they_meet(one, other):
    """What two logs of one run always have: a term begins at one place only, and equal terms mean equal logs so far."""
    return all(one.index(term) == other.index(term) for term in {*one} & {*other}) and all(
        one[:i] == other[:i] for i in range(1, min(len(one), len(other)) + 1) if one[i - 1] == other[i - 1]
    )


# --- A leader's commit index ---------------------------------------------------------------------------------


def acknowledged(state, *answers):
    for peer, match in answers:
        state = receive(state, success(state, peer, match)).state
    return state


def test_an_entry_of_the_leaders_term_is_committed_when_a_majority_stores_it():
    state = leader(1, 1, configuration=FIVE)
    state = acknowledged(state, ("S2", 2))
    assert state.commit_index == 0
    state = acknowledged(state, ("S3", 1))
    assert state.commit_index == 1
    state = acknowledged(state, ("S4", 2))
    assert state.commit_index == 2
    assert dict(state.machine.data) == {"e1": "1", "e2": "1"}


def test_a_duplicated_reply_counts_once():
    assert acknowledged(leader(1, configuration=FIVE), ("S2", 1), ("S2", 1), ("S2", 1)).commit_index == 0


def test_an_entry_of_an_older_term_is_not_committed_by_counting_replicas():
    """Figure 8: it can still be overwritten though a majority stores it."""
    state = leader(1, 2, 4, term=4, next_={"S2": 1, "S3": 1})
    state = acknowledged(state, ("S2", 2))
    assert state.commit_index == 0
    assert acknowledged(state, ("S3", 3)).commit_index == 3, "with one of its own term, all before it"


def test_a_joint_configuration_commits_with_both_majorities():
    joint = Configuration(voters={"S1", "S4", "S5"}, old={"S1", "S2", "S3"})
    state = acknowledged(leader(1, configuration=joint), ("S2", 1), ("S3", 1))
    assert state.commit_index == 0
    assert acknowledged(state, ("S4", 1)).commit_index == 1


def test_learners_do_not_count():
    state = leader(1, configuration=Configuration({"S1", "S2", "S3"}, learners={"S4", "S5"}))
    assert acknowledged(state, ("S4", 1), ("S5", 1)).commit_index == 0


def test_a_majority_is_more_than_half():
    four = Configuration({"S1", "S2", "S3", "S4"})
    state = acknowledged(leader(1, configuration=four), ("S2", 1))
    assert state.commit_index == 0
    assert acknowledged(state, ("S3", 1)).commit_index == 1


def test_a_new_leader_commits_earlier_entries_with_its_no_op():
    state = server(1, 1, term=2, vote="S1", role=Candidate({"S1"}))
    state = receive(state, RequestVoteReply("S2", "S1", 2, True)).state
    assert isinstance(state.role, Leader)
    assert acknowledged(state, ("S2", 3)).commit_index == 3


# --- The state machine ---------------------------------------------------------------------------------------


def test_committed_commands_are_applied_once_and_in_log_order():
    class Diary(Server):
        def apply(self, data, op):
            return data.with_item("diary", data.get("diary", "") + op[-1]), None

    state = server(1)
    for index, op in enumerate("abc", start=1):
        m = AppendEntries("S2", "S1", 1, index, 1, (Entry(1, Command(op)),), index)
        state = receive(state, m, Diary).state
        state = receive(state, m, Diary).state
    final = receive(state, AppendEntries("S2", "S1", 1, 4, 1, (), 4), Diary).state
    assert final.machine.data["diary"] == "1abc"


@pytest.mark.parametrize(
    ("op", "keys"),
    [
        ("set x 1", {"x": "1"}),
        ("set x two words", {"x": "two words"}),
        ("set x", {}),
        ("noise", {}),
        ("", {}),
        ("SET x 1", {}),
    ],
)
def test_set_changes_a_key_and_anything_else_changes_nothing(op, keys):
    state = acknowledged(ask(leader(), op).state, ("S2", 1))
    assert state.last_applied == 1
    assert dict(state.machine.data) == keys


def test_a_student_may_name_a_method_after_the_rpc():
    class Mine(Server):
        def append_entries(self, entries):
            self.log = self.log.append(*entries)

    assert beat(leader(1), Mine).messages == beat(leader(1)).messages


# --- Every field, and both sides of each boundary --------------------------------------------------------------


def test_a_heartbeat_carries_the_current_term_the_commit_index_the_round_and_the_time():
    state = with_role(behind_in_applying(s3_leading(next_={"S1": 1, "S2": 4, "S4": 6})), round=12)
    assert Server.step(state, HeartbeatTimeout(), now=99).messages == (
        AppendEntries("S3", "S1", 7, 0, 0, entries(1, 2, 2, 4, 5, 5), 4, round=12, sent_at=99),
        AppendEntries("S3", "S2", 7, 3, 2, entries(4, 5, 5, first=4), 4, round=12, sent_at=99),
        AppendEntries("S3", "S4", 7, 5, 5, entries(5, first=6), 4, round=12, sent_at=99),
        AppendEntries("S3", "S5", 7, 6, 5, (), 4, round=12, sent_at=99),
    )


def test_a_message_carries_at_most_100_entries_by_default():
    assert len(beat(leader(*[1] * 102, next_={"S2": 1})).messages[0].entries) == 100


def test_a_new_command_gets_the_current_term_and_not_that_of_the_last_entry():
    outcome = ask(s3_leading(), "set x 1")
    assert outcome.state.log.entry(7) == Entry(7, Command("set x 1"))
    assert outcome.answers == (Accepted(index=7, term=7),)


@pytest.mark.parametrize(
    ("prev", "hint"),
    [(1, (1, 1)), (2, (2, 2)), (3, (2, 2)), (4, (4, 4)), (5, (5, 5)), (6, (5, 5)), (7, (7, 0)), (8, (7, 0))],
)
def test_a_rejection_names_the_conflicting_term_and_its_first_index(prev, hint):
    outcome = receive(s3(), AppendEntries("S2", "S3", 7, prev, 6, (), 0, round=12))
    assert outcome.messages == (AppendEntriesReply("S3", "S2", 7, False, 0, prev, *hint, round=12),)


@pytest.mark.parametrize("term", [4, 6], ids=["older", "newer"])
def test_an_entry_of_any_other_term_is_a_conflict(term):
    state = receive(s3(), AppendEntries("S2", "S3", 7, 4, 4, entries(term, first=5), 0)).state
    assert terms(state) == [1, 2, 2, 4, term]


def test_a_follower_keeps_its_commit_index_and_applies_what_is_still_unapplied():
    state = receive(behind_in_applying(s3()), AppendEntries("S2", "S3", 7, 6, 5, (), 1)).state
    assert state == s3(Follower("S2"))


@pytest.mark.parametrize(
    ("match", "new_indexes", "sends_from"),
    [(1, (5, 2), None), (2, (5, 2), None), (3, (5, 3), 5), (4, (5, 4), 5), (5, (6, 5), 6), (6, (7, 6), None)],
)
def test_after_a_success_the_leader_sends_more_only_if_the_follower_advanced_and_still_lacks_entries(
    match, new_indexes, sends_from
):
    state = s3_leading(match={"S2": 2}, next_={"S2": 5})
    outcome = receive(state, success(state, "S2", match))
    assert indexes(outcome.state, "S2") == new_indexes
    assert [m.prev_log_index + 1 for m in outcome.messages] == ([sends_from] if sends_from else [])


def test_next_index_ends_up_beyond_match_index_even_after_a_repeated_success():
    state = s3_leading(match={"S2": 4}, next_={"S2": 4})
    assert indexes(receive(state, success(state, "S2", 4)).state, "S2") == (5, 4)


REJECTIONS = {
    # matchIndex, nextIndex | the rejected prevLogIndex, conflict index, conflict term | new nextIndex, None if ignored
    "of a request that began earlier": ((0, 6), (4, 1, 0), None),
    "of a request that began later": ((0, 6), (6, 1, 0), None),
    "of an entry that the follower has confirmed since": ((5, 6), (5, 1, 0), None),
    "of the entry after the last confirmed one": ((4, 6), (5, 1, 0), 5),
    "with a hint that would not go back": ((0, 6), (5, 5, 5), 5),
    "with a term of which the leader has one entry": ((0, 7), (6, 2, 4), 5),
    "with a term of which the leader has two entries": ((0, 7), (6, 1, 2), 4),
    "with a term that the leader lacks": ((0, 7), (6, 2, 3), 2),
}


@pytest.mark.parametrize("case", REJECTIONS)
def test_the_leader_retries_after_a_rejection_of_its_latest_request_and_ignores_others(case):
    (match, next_index), rejected, retry_at = REJECTIONS[case]
    state = s3_leading(match={"S2": match}, next_={"S2": next_index})
    outcome = receive(state, AppendEntriesReply("S2", "S3", 7, False, 0, *rejected))
    if retry_at is None:
        assert changes_nothing(outcome, state)
    else:
        assert indexes(outcome.state, "S2") == (retry_at, match)
        assert answer(outcome).prev_log_index == retry_at - 1


def test_the_leader_remembers_the_latest_round_and_time_that_each_follower_has_acknowledged():
    state = s3_leading()
    for number, sent_at in [(3, 30), (5, 50), (4, 40)]:
        state = receive(state, success(state, "S2", 0, round=number, sent_at=sent_at)).state
    assert state == with_progress(s3_leading(), "S2", acked_round=5, acked_at=50)


def test_a_reply_from_the_term_of_the_last_entry_is_stale():
    state = s3_leading()
    assert changes_nothing(receive(state, AppendEntriesReply("S2", "S3", 5, True, 6)), state)


@pytest.mark.parametrize("peers", [("S1", "S2"), ("S2", "S4"), ("S4", "S5")])
@pytest.mark.parametrize(("stored", "commit"), [(3, 4), (5, 4), (6, 4), (7, 7), (8, 8)])
def test_any_majority_commits_from_the_first_entry_of_the_current_term_on(peers, stored, commit):
    state = acknowledged(s3_leading(3), (peers[0], stored))
    assert state.commit_index == 4
    assert acknowledged(state, (peers[1], stored)).commit_index == commit


def test_a_leader_without_an_entry_of_its_own_term_commits_nothing():
    assert acknowledged(s3_leading(), ("S1", 6), ("S2", 6)).commit_index == 4


@pytest.mark.parametrize("stored", [8, 9])
def test_a_leaders_commit_index_never_decreases(stored):
    """After a membership change, the new majority may store less than the old one has committed."""
    state = behind_in_applying(s3_leading(4, commit=10, match={"S1": stored}))
    assert acknowledged(state, ("S2", stored)).commit_index == 10


def test_the_leader_answers_each_newly_committed_command_with_its_own_index():
    state = s3_leading(3, commit=6, match={"S1": 8})
    assert receive(state, success(state, "S4", 8)).answers == (
        Applied(7, Command("set e7 7"), "7"),
        Applied(8, Command("set e8 7"), "7"),
    )


def test_match_index_is_the_leaders_own_last_index_and_zero_for_unknown_servers():
    leading = Server(s3_leading(match={"S2": 2, "S4": 5}))
    assert [leading.match_index(name) for name in ("S1", "S2", "S3", "S4", "S9")] == [0, 2, 6, 5, 0]
    assert Server(s3()).match_index("S2") == 0


def test_with_one_entry_a_message_only_the_next_entry_is_sent():
    engine = with_rules(Server, "one entry a message")
    assert beat(s3_leading(next_={"S1": 2}), engine).messages[0].entries == entries(2, first=2)


def test_backing_up_a_whole_term_ignores_the_leaders_own_entries_of_that_term():
    rejection = AppendEntriesReply("S2", "S3", 7, False, 0, 6, conflict_index=2, conflict_term=2)
    assert indexes(receive(s3_leading(), rejection).state, "S2") == (4, 0)
    assert indexes(receive(s3_leading(), rejection, with_rules(Server, "back up a whole term")).state, "S2") == (2, 0)
