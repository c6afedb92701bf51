"""Pre-vote, leader stickiness, check-quorum and transfer: dissertation 9.6, 4.2.3, 6.2, 3.10."""

import pytest

from raft.states import (
    FIVE,
    THREE,
    answer,
    ask,
    beat,
    changes_nothing,
    leader,
    receive,
    s3,
    s3_leading,
    sent,
    server,
    success,
    time_out,
    with_role,
)
from raft_lab import (
    AppendEntries,
    AppendEntriesReply,
    Candidate,
    Cluster,
    Configuration,
    Follower,
    InstallSnapshotReply,
    Leader,
    PreVote,
    PreVoteReply,
    RequestVote,
    RequestVoteReply,
    Server,
    TimeoutNow,
    with_rules,
)
from raft_lab.raft.state import (
    Accepted,
    Outcome,
    PreCandidate,
    QuorumTimeout,
    Rejected,
    Restart,
    Silence,
    TransferLeadership,
)

ASKING = with_rules(Server, "pre-vote")
STICKY = with_rules(Server, "leader stickiness")
CHECKING = with_rules(Server, "check-quorum")
BOTH = with_rules(Server, "pre-vote", "leader stickiness")

# --- Pre-vote: asking ------------------------------------------------------------------------------------------


@pytest.mark.parametrize("role", [Follower(), Follower("S2"), Candidate({"S1"}), PreCandidate({"S1", "S2"})])
def test_a_server_asks_for_pre_votes_without_changing_its_persistent_state(role):
    before = server(1, 2, term=4, vote="S3", role=role)
    outcome = time_out(before, ASKING)
    assert (outcome.state.current_term, outcome.state.voted_for, outcome.state.log) == (4, "S3", before.log)
    assert outcome.state.role == PreCandidate({"S1"})
    assert outcome.messages == (PreVote("S1", "S2", 5, 2, 2), PreVote("S1", "S3", 5, 2, 2))
    assert outcome.timer_reset, "it tries again when no one answers"


PRE_VOTES = {
    # my term, my vote, my log | its next term, its last index, last term | granted
    "the next term, an equal log": ((1, None, (1,)), (2, 1, 1), True),
    "whoever my vote went to": ((1, "S3", (1,)), (2, 1, 1), True),
    "a far term": ((1, None, (1,)), (9, 1, 1), True),
    "a longer log": ((1, None, (1,)), (2, 3, 1), True),
    "my own term": ((2, None, (1,)), (2, 1, 1), False),
    "a term that is over": ((3, None, (1,)), (2, 1, 1), False),
    "a shorter log": ((1, None, (1, 1)), (2, 1, 1), False),
    "a log that ends in an older term": ((2, None, (2,)), (3, 4, 1), False),
}


@pytest.mark.parametrize("role", [Follower(), Follower("S3"), Candidate({"S1"}), PreCandidate({"S1"})])
@pytest.mark.parametrize("case", PRE_VOTES)
def test_answering_a_pre_vote_changes_neither_term_nor_vote_nor_timer(case, role):
    (term, vote, mine), (its_term, last_index, last_term), granted = PRE_VOTES[case]
    before = server(*mine, term=term, vote=vote, role=role)
    outcome = receive(before, PreVote("S2", "S1", its_term, last_index, last_term), ASKING)
    assert outcome.state is before
    assert not outcome.timer_reset
    assert answer(outcome) == PreVoteReply("S1", "S2", its_term if granted else term, granted)


def pre_candidate(*grants: str, configuration: Configuration = FIVE):
    state = time_out(server(1, term=3, configuration=configuration), ASKING).state
    for name in grants:
        state = receive(state, PreVoteReply(name, "S1", 4, True), ASKING).state
    return state


def test_a_quorum_of_pre_votes_starts_the_election():
    state = pre_candidate("S2")
    assert (state.current_term, state.role) == (3, PreCandidate({"S1", "S2"}))
    outcome = receive(state, PreVoteReply("S3", "S1", 4, True), ASKING)
    assert (outcome.state.current_term, outcome.state.voted_for, outcome.state.role) == (4, "S1", Candidate({"S1"}))
    assert {type(m) for m in outcome.messages} == {RequestVote}


@pytest.mark.parametrize(
    "reply",
    [
        PreVoteReply("S2", "S1", 4, True),
        PreVoteReply("S4", "S1", 3, False),
        PreVoteReply("S4", "S1", 3, True),
        PreVoteReply("S4", "S1", 5, True),
    ],
    ids=["the same again", "a refusal", "of an earlier attempt", "for a later term"],
)
def test_only_a_new_pre_vote_for_the_next_term_counts(reply):
    state = pre_candidate("S2")
    outcome = receive(state, reply, ASKING)
    assert (outcome.state, outcome.messages) == (state, ())


@pytest.mark.parametrize("role", [Follower("S2"), Candidate({"S1"}), Leader({})])
def test_only_a_pre_candidate_counts_pre_votes(role):
    state = server(1, term=3, role=role, configuration=Configuration({"S1"}))
    assert receive(state, PreVoteReply("S2", "S1", 4, True), ASKING).state == state


def test_a_denied_pre_vote_with_a_higher_term_makes_a_follower_of_that_term():
    state = receive(pre_candidate(), PreVoteReply("S2", "S1", 8, False), ASKING).state
    assert (state.current_term, state.role) == (8, Follower())


def test_a_granted_pre_vote_does_not_raise_the_current_term():
    """Who has moved on to another role must not take it for news of a higher term."""
    state = receive(server(1, term=3), PreVoteReply("S2", "S1", 4, True), ASKING).state
    assert state.current_term == 3


def test_a_pre_candidate_follows_the_leader_of_its_term():
    state = receive(pre_candidate("S2"), AppendEntries("S4", "S1", 3, 1, 1, (), 0), ASKING).state
    assert state.role == Follower("S4")


def test_pre_votes_in_a_joint_configuration_need_separate_majorities():
    joint = Configuration({"S1", "S4", "S5"}, old={"S1", "S2", "S3"})
    state = pre_candidate("S2", "S3", configuration=joint)
    assert isinstance(state.role, PreCandidate)
    assert isinstance(receive(state, PreVoteReply("S5", "S1", 4, True), ASKING).state.role, Candidate)


def test_a_single_server_needs_no_pre_votes():
    assert time_out(server(term=0, configuration=Configuration({"S1"})), ASKING).state.is_leader


# --- Leader stickiness -----------------------------------------------------------------------------------------


def in_touch():
    return receive(server(1), AppendEntries("S2", "S1", 1, 1, 1, (), 0), STICKY).state


REQUESTS = [RequestVote("S3", "S1", 1, 1, 1), RequestVote("S3", "S1", 9, 5, 8)]


@pytest.mark.parametrize("m", REQUESTS, ids=["its term", "a higher term"])
def test_a_follower_that_has_just_heard_from_a_leader_ignores_vote_requests(m):
    before = in_touch()
    assert before.role == Follower("S2", in_touch=True)
    outcome = receive(before, m, STICKY)
    assert outcome.state is before
    assert (outcome.messages, outcome.timer_reset) == ((), False)


def test_with_stickiness_a_leader_ignores_vote_requests():
    before = leader(1)
    outcome = receive(before, RequestVote("S3", "S1", 9, 5, 8), STICKY)
    assert (outcome.state, outcome.messages) == (before, ())


def test_a_follower_votes_again_after_the_minimum_election_timeout():
    state = STICKY.step(in_touch(), Silence()).state
    assert state.role == Follower("S2")
    assert answer(receive(state, REQUESTS[1], STICKY)) == RequestVoteReply("S1", "S3", 9, True)


def test_stickiness_does_not_block_the_election_of_a_leadership_transfer():
    m = RequestVote("S3", "S1", 9, 5, 8, disrupt=True)
    assert answer(receive(in_touch(), m, STICKY)) == RequestVoteReply("S1", "S3", 9, True)
    assert answer(receive(leader(1), m, STICKY)) == RequestVoteReply("S1", "S3", 9, True)


@pytest.mark.parametrize(
    "m",
    [
        AppendEntries("S3", "S1", 9, 1, 1, (), 0),
        AppendEntriesReply("S3", "S1", 9, False),
        RequestVoteReply("S3", "S1", 9, False),
    ],
    ids=lambda m: type(m).__name__,
)
def test_only_requests_for_votes_are_ignored(m):
    assert receive(leader(1), m, STICKY).state.current_term == 9


@pytest.mark.parametrize(
    "state", [server(1), server(1, role=Candidate({"S1"}), vote="S1")], ids=["has heard no one", "a candidate"]
)
def test_a_server_without_a_current_leader_handles_vote_requests(state):
    assert receive(state, REQUESTS[1], STICKY).state.current_term == 9


def test_without_stickiness_a_follower_never_ignores_vote_requests():
    state = receive(server(1), AppendEntries("S2", "S1", 1, 1, 1, (), 0)).state
    assert state.role == Follower("S2", in_touch=False)
    assert receive(state, REQUESTS[1]).state.current_term == 9


def test_with_stickiness_a_follower_of_a_current_leader_denies_pre_votes():
    before = in_touch()
    outcome = receive(before, PreVote("S3", "S1", 2, 1, 1), BOTH)
    assert outcome.state is before
    assert answer(outcome) == PreVoteReply("S1", "S3", 1, False)
    assert answer(receive(before, PreVote("S3", "S1", 2, 1, 1), ASKING)).vote_granted


# --- Check-quorum ----------------------------------------------------------------------------------------------

HEARD = {
    "no one": ((), False),
    "one of four": (("S2",), False),
    "one of four, again and again": (("S2", "S2", "S2"), False),
    "two of four": (("S2", "S5"), True),
    "all": (("S2", "S3", "S4", "S5"), True),
}


@pytest.mark.parametrize("case", HEARD)
def test_a_leader_that_has_not_heard_from_a_quorum_steps_down(case):
    heard, stays = HEARD[case]
    state = leader(1, configuration=FIVE)
    for peer in heard:
        state = receive(state, AppendEntriesReply(peer, "S1", 1, True, 1), CHECKING).state
    after = CHECKING.step(state, QuorumTimeout()).state
    assert after.is_leader == stays
    assert (after.current_term, after.voted_for) == (1, "S1")
    assert after.log == state.log
    if stays:
        assert not CHECKING.step(after, QuorumTimeout()).state.is_leader, "each timeout asks anew"
    else:
        assert after.role == Follower()


@pytest.mark.parametrize(
    "reply",
    [AppendEntriesReply("S2", "S1", 1, False, 0, 1, 1), InstallSnapshotReply("S2", "S1", 1, 1)],
    ids=["a refusal", "an answer about a snapshot"],
)
def test_any_reply_of_the_current_term_counts_for_check_quorum(reply):
    state = receive(leader(1), reply, CHECKING).state
    assert CHECKING.step(state, QuorumTimeout()).state.is_leader


def test_a_reply_of_an_earlier_term_does_not_count_for_check_quorum():
    state = receive(leader(3, term=3), AppendEntriesReply("S2", "S1", 2, True, 1), CHECKING).state
    assert not CHECKING.step(state, QuorumTimeout()).state.is_leader


def test_learners_do_not_count_for_check_quorum():
    state = leader(1, configuration=Configuration({"S1", "S2", "S3"}, learners={"S4", "S5"}))
    for peer in ("S4", "S5"):
        state = receive(state, AppendEntriesReply(peer, "S1", 1, True, 1), CHECKING).state
    assert not CHECKING.step(state, QuorumTimeout()).state.is_leader


def test_without_check_quorum_a_leader_has_no_quorum_timer_and_stays():
    assert Server.step(leader(1), QuorumTimeout()).state.is_leader
    assert "quorum" not in Server.timers(leader(1))
    assert "quorum" in CHECKING.timers(leader(1))


@pytest.mark.parametrize("role", [Follower("S2"), Candidate({"S1"})])
def test_followers_and_candidates_ignore_the_quorum_timeout(role):
    state = server(1, role=role)
    assert CHECKING.step(state, QuorumTimeout()).state == state


# --- Transfer --------------------------------------------------------------------------------------------------


def hand_over(state, to):
    return Server.step(state, TransferLeadership(to))


def test_a_successor_with_the_whole_log_gets_timeout_now_at_once():
    outcome = hand_over(leader(1, 1, match={"S2": 2}), "S2")
    assert isinstance(outcome.reply, Accepted)
    assert outcome.messages == (TimeoutNow("S1", "S2", 1),)
    assert outcome.state.is_leader, "until it hears of the new term"
    assert outcome.state.role.transferee == "S2"


def test_a_successor_that_lacks_entries_gets_timeout_now_only_after_it_catches_up():
    outcome = hand_over(leader(1, 1, 1, match={"S2": 1}, next_={"S2": 2}), "S2")
    assert outcome.messages == ()
    partly = receive(outcome.state, AppendEntriesReply("S2", "S1", 1, True, 2))
    assert not [m for m in partly.messages if isinstance(m, TimeoutNow)]
    fully = receive(partly.state, AppendEntriesReply("S2", "S1", 1, True, 3))
    assert TimeoutNow("S1", "S2", 1) in fully.messages
    other = receive(partly.state, AppendEntriesReply("S3", "S1", 1, True, 3))
    assert not [m for m in other.messages if isinstance(m, TimeoutNow)], "another one's answer is no reason"


def test_during_a_transfer_clients_are_redirected_to_the_successor():
    state = hand_over(leader(1, match={"S2": 1}), "S2").state
    outcome = ask(state, "set x 1")
    assert (outcome.state, outcome.messages) == (state, ())
    assert outcome.reply == Rejected("S2", "S1 is handing over leadership")


def test_a_transfer_that_times_out_is_aborted_and_commands_are_accepted_again():
    state = hand_over(leader(1, match={"S2": 1}), "S2").state
    assert "quorum" in Server.timers(state), "there is a timer for it, whatever the rules"
    state = Server.step(state, QuorumTimeout()).state
    assert state.is_leader
    assert state.role.transferee is None
    assert "quorum" not in Server.timers(state)
    assert isinstance(ask(state, "set x 1").reply, Accepted)


@pytest.mark.parametrize(
    ("state", "to", "reason"),
    [
        (leader(1), "S1", "S1 already leads"),
        (leader(1), "S9", "S9 is not a voting member"),
        (leader(1, configuration=Configuration({"S1", "S2"}, learners={"S3"})), "S3", "S3 is not a voting member"),
        (server(1, role=Follower("S2")), "S3", "only the leader can hand over leadership"),
    ],
    ids=["to itself", "to a stranger", "to a learner", "by a follower"],
)
def test_an_impossible_transfer_is_refused(state, to, reason):
    outcome = hand_over(state, to)
    assert (outcome.state, outcome.messages) == (state, ())
    assert outcome.reply.reason == reason


@pytest.mark.parametrize("engine", [Server, ASKING, BOTH], ids=["plain", "pre-vote", "pre-vote and stickiness"])
def test_timeout_now_starts_an_election_that_skips_pre_vote_and_stickiness(engine):
    state = receive(server(1, role=Follower("S2")), AppendEntries("S2", "S1", 1, 1, 1, (), 0), engine).state
    outcome = receive(state, TimeoutNow("S2", "S1", 1), engine)
    assert (outcome.state.current_term, outcome.state.role) == (2, Candidate({"S1"}))
    assert outcome.messages == (
        RequestVote("S1", "S2", 2, 1, 1, disrupt=True),
        RequestVote("S1", "S3", 2, 1, 1, disrupt=True),
    )


@pytest.mark.parametrize(
    "state",
    [
        server(1, term=4),
        leader(1),
        server(1, configuration=Configuration({"S2", "S3"}, learners={"S1"})),
        server(1, configuration=Configuration({"S2", "S3"})),
    ],
    ids=["of a term that is over", "a leader", "a learner", "a stranger"],
)
def test_timeout_now_is_ignored_if_it_is_stale_or_the_server_may_not_campaign(state):
    outcome = receive(state, TimeoutNow("S2", "S1", 1))
    assert (outcome.state, outcome.messages) == (state, ())


def test_an_ordinary_election_does_not_override_stickiness():
    assert not any(m.disrupt for m in time_out(server(1)).messages)


@pytest.mark.parametrize("rules", [(), ("pre-vote", "leader stickiness", "check-quorum")], ids=["plain", "all rules"])
def test_a_transfer_from_beginning_to_end(rules):
    cluster = Cluster(3, seed=1, rules=rules)
    cluster.run_until(leader=True)
    first, term = cluster.leader, cluster[cluster.leader].current_term
    to = next(name for name in cluster.servers if name != first)
    cluster.propose("set x 1")
    transfer = cluster.transfer_leadership(to)
    assert transfer.status == "pending"
    begun = cluster.schedule.now_us
    cluster.run_until(leader=to)
    assert transfer.status == "done"
    assert cluster[to].current_term == term + 1
    assert cluster.schedule.now_us - begun < 150_000, "no election timeout has passed"
    assert cluster[first].current_term == term + 1
    cluster.run_until(committed="set x 1")
    assert cluster.violations == []


def test_a_transfer_reports_its_status():
    cluster = Cluster(3, seed=1)
    cluster.timeout("S1")
    cluster.deliver_all()
    assert cluster.transfer_leadership("S2", server="S3").status == "rejected"
    transfer = cluster.transfer_leadership("S2")
    cluster.crash("S1")
    assert transfer.status == "unknown", "S2 may be told yet"
    cluster.drop("S1", "S2", "TimeoutNow")
    cluster.timeout("S3")
    cluster.deliver_all()
    assert transfer.status == "overtaken"
    assert repr(transfer) == "<hand over from S1 to S2: overtaken>"


def test_repeated_transfer_requests_do_not_postpone_check_quorum():
    """Each transfer has a whole timeout, which begins when it is asked for: a second one waits for the first."""
    cluster = Cluster(3, seed=1, rules=["check-quorum"])
    cluster.run_until(leader=True)
    first = cluster.leader
    to = next(name for name in cluster.servers if name != first)
    cluster.partition({first})
    for _ in range(10):
        cluster.transfer_leadership(to, first)
        cluster.run(100)
    assert not cluster[first].is_leader


def test_a_second_transfer_waits_for_the_first():
    state = hand_over(leader(1, 1, match={"S2": 1}), "S2").state
    outcome = hand_over(state, "S3")
    assert outcome.state == state
    assert outcome.reply == Rejected("S1", "S1 is handing over leadership to S2")


def test_a_leader_keeps_replicating_during_a_transfer():
    state = hand_over(leader(1, 1, match={"S2": 2}), "S2").state
    assert {m.dst for m in sent(beat(state))} == {"S2", "S3"}
    assert set(state.role.progress) == set(THREE.members) - {"S1"}


@pytest.mark.parametrize("to", ["S2", "S4"])
def test_a_transfer_reports_the_last_index_and_the_current_term_and_starts_its_timer(to):
    state = s3_leading(match={to: 6})
    assert hand_over(state, to) == Outcome(
        with_role(state, transferee=to, asked_over=True), (TimeoutNow("S3", to, 7),), True, (Accepted(6, 7),)
    )


def test_a_leader_keeps_its_lease_until_it_really_asks_its_successor():
    state = s3_leading(match={"S2": 5})
    assert hand_over(state, "S2").state == with_role(state, transferee="S2", asked_over=False)


def test_a_refused_transfer_names_the_server_to_ask_next():
    assert hand_over(s3(Follower("S2")), "S4").reply.leader_id == "S2"
    assert [hand_over(s3_leading(), to).reply.leader_id for to in ("S3", "S9")] == ["S3", "S3"]


@pytest.mark.parametrize(("term", "term_after"), [(5, 7), (6, 7), (7, 8)])
def test_timeout_now_starts_an_election_only_in_the_current_term(term, term_after):
    assert receive(s3(), TimeoutNow("S2", "S3", term)).state.current_term == term_after


# --- Which servers these rules apply to ------------------------------------------------------------------------


@pytest.mark.parametrize(
    "state", [s3_leading(), s3(configuration=Configuration({"S1"}, learners={"S3"}))], ids=["a leader", "a learner"]
)
def test_leaders_and_learners_do_not_ask_for_pre_votes(state):
    assert changes_nothing(time_out(state, ASKING), state)


def test_only_voters_are_asked_for_pre_votes():
    state = s3(configuration=Configuration({"S2", "S3", "S4"}, learners={"S1", "S5"}))
    assert time_out(state, ASKING).messages == (PreVote("S3", "S2", 8, 6, 5), PreVote("S3", "S4", 8, 6, 5))


@pytest.mark.parametrize(
    ("term", "last_index", "reply"), [(6, 6, (7, False)), (7, 6, (7, False)), (8, 5, (7, False)), (8, 6, (8, True))]
)
def test_a_pre_vote_is_compared_with_the_current_term_and_the_last_entry(term, last_index, reply):
    assert receive(s3(), PreVote("S2", "S3", term, last_index, 5)).messages == (PreVoteReply("S3", "S2", *reply),)


@pytest.mark.parametrize("was_in_touch", [True, False])
def test_a_higher_term_does_not_end_stickiness_because_a_lease_may_depend_on_it(was_in_touch):
    state = receive(s3(Follower("S2", was_in_touch)), AppendEntriesReply("S4", "S3", 8, False), STICKY).state
    assert (state.current_term, state.role) == (8, Follower(None, was_in_touch))


def test_with_stickiness_a_restarted_server_ignores_candidates_at_first():
    state = STICKY.step(STICKY.crashed(s3()), Restart()).state
    assert state.role == Follower(None, in_touch=True)
    assert changes_nothing(receive(state, RequestVote("S2", "S3", 8, 6, 5), STICKY), state)
    assert Server.step(Server.crashed(s3()), Restart()).state.role == Follower(None, in_touch=False)


@pytest.mark.parametrize("state", [s3(Candidate({"S3"})), s3(PreCandidate({"S3"})), s3_leading()])
def test_silence_concerns_only_followers(state):
    assert changes_nothing(STICKY.step(state, Silence()), state)


def test_only_with_check_quorum_does_a_leader_record_who_has_answered():
    state = s3_leading()
    assert receive(state, success(state, "S2", 0), CHECKING).state.role.in_touch == {"S2"}
    assert receive(state, success(state, "S2", 0)).state.role.in_touch == set()
