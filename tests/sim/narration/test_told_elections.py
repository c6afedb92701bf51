"""What the reader is told about timeouts, votes, pre-votes, and leaders that come or go."""

from raft_lab import Server, with_quorums, with_rules, without
from raft_lab.raft.messages import InstallSnapshot, PreVote, PreVoteReply, RequestVote, RequestVoteReply, TimeoutNow
from raft_lab.raft.state import Candidate, Follower, Leader, PreCandidate
from raft_lab.sim.actions import CheckQuorum, Heartbeat, Silence, Timeout, WriteDisk
from sim.narration.prepared import (
    after,
    append,
    as_if,
    candidate,
    caption,
    confirmation,
    explain,
    follower,
    leader,
    log_of,
    pre_candidate,
    servers,
    world,
)
from sim.told import S1, S2, S4, About, in_words, kinds

STICKY = with_rules(Server, "leader stickiness")
PRE_VOTE = with_rules(Server, "pre-vote")
SLOW_DISK = with_rules(Server, "slow disk")
VOTES_TWICE = without(Server, "one vote per term")


def asks(term, last_index=0, last_term=0, src="S1"):
    return RequestVote(src, "S2", term, last_index, last_term)


def vote(src, term, granted=True):
    return RequestVoteReply(src, "S2", term, granted)


def answer(dst, term, granted=True):
    return RequestVoteReply("S2", dst, term, granted)


# --- Timeouts ---


def test_a_server_that_campaigns_without_a_new_term_does_not_stay_as_it_is():
    role, request = Candidate(servers("2")), RequestVote("S2", "S1", 3, 0, 0)
    told = as_if(world(follower("S2", 3)), Timeout("S2"), role=role, voted_for="S2", sends=[request])
    assert S2.is_candidate(term=3, asked="S1").text in told.text


def test_a_no_op_that_is_compacted_at_once_is_no_new_configuration():
    class Compacting(Server):
        compact_above = 0

    assert "appends_configuration" not in kinds(explain(world(size=1, server=Compacting), Timeout("S1")))


def test_a_timeout_starts_an_election_and_a_second_one_tries_again():
    first = explain(world(follower("S2", 3, "1:a")), Timeout("S2"))
    assert first.text == in_words(S2.timer_ran_out(), S2.campaigns(term=4))
    assert first.reason == S2.campaigns(when="timer_ran_out", term=4).reason
    again = explain(world(candidate("S2", 3, "1:a")), Timeout("S2"))
    assert caption(again) == S2.campaigns(when="was_candidate", term=4).caption


def test_only_a_candidate_that_votes_for_itself_in_a_new_term_has_started_an_election():
    def timeout(**outcome):
        return as_if(world(follower("S2", 3, "1:a")), Timeout("S2"), **outcome)

    for voted_for, role in [(None, Candidate()), ("S1", Candidate()), ("S3", Candidate()), ("S2", Follower())]:
        told = timeout(current_term=4, voted_for=voted_for, role=role)
        assert told.text == in_words(S2.timer_ran_out(), S2.new_term(term=4))
    assert caption(told) == S2.new_term(term=4).caption
    assert "campaigns" not in kinds(timeout(voted_for="S2", role=Candidate()))


def test_a_timeout_without_effect_blames_the_configuration_only_if_the_server_has_no_vote():
    voter, outsider = (as_if(world(outsiders="4"), Timeout(name)) for name in ("S2", "S4"))
    assert voter.text == in_words(S2.timer_ran_out(), S2.does_nothing())
    assert outsider.text == in_words(S4.timer_ran_out(), S4.is_no_voter())


def test_the_only_server_wins_and_commits_in_one_step():
    told = explain(world(follower("S1", 2, "1:a"), size=1), Timeout("S1"))
    assert told.text == in_words(
        S1.timer_ran_out(),
        S1.leads_alone(term=3),
        S1.appends_noop(),
        S1.commits_alone(entries="entries 1 and 2", holders="S1"),
    )


# --- A server is asked for its vote ---


def test_a_vote_is_explained_by_how_the_logs_compare():
    empty = explain(world(follower("S2", 2)), asks(3))
    assert empty.text == in_words(S2.new_term(term=3), S2.votes(candidate="S1"))
    assert caption(empty) == S2.votes(when="has_empty_log", candidate="S1", term=3).caption
    voter = world(follower("S2", 3, "1:a"))
    for last_index in (1, 2):
        told = explain(voter, asks(3, last_index, 1))
        assert told.text == S2.votes(candidate="S1").text
        assert told.reason == S2.votes(term=3, candidate="S1").reason
    assert (
        explain(voter, asks(3, 1, 2)).reason
        == S2.votes(term=3, candidate="S1", later_log_term=2, own_log_term=1).reason
    )


def test_a_vote_for_a_candidate_that_is_behind_says_so():
    voter = world(follower("S2", 3, "2:a 2:b"), server=without(Server, "election restriction"))
    for request in (asks(3, 1, 2), asks(3, 5, 1)):
        assert explain(voter, request).reason == S2.votes(when="candidate_is_behind", term=3, candidate="S1").reason


def test_a_repeated_vote_is_not_a_second_vote():
    def asked(first, src):
        return explain(world(follower("S2", 3, voted_for=first), server=VOTES_TWICE), asks(3, src=src)).text

    assert asked("S1", "S1") == S2.votes_again(candidate="S1").text
    assert asked("S1", "S3") == S2.votes_twice(term=3, first="S1", candidate="S3").text
    assert asked("S3", "S1") == S2.votes_twice(term=3, first="S3", candidate="S1").text


def test_a_refusal_names_the_earlier_vote():
    for first, called, src in [("S1", "S1", "S3"), ("S3", "S3", "S1"), ("S2", "itself", "S1")]:
        told = explain(world(follower("S2", 3, "1:a", voted_for=first)), asks(3, src=src))
        assert told.text == S2.voted_already(other=called, term=3, candidate=src).text


def test_a_refusal_because_of_the_log_says_how_both_logs_end():
    voter = world(follower("S2", 3, "1:a 2:b 2:c"))
    for request, theirs in [
        (asks(3), "is empty"),
        (asks(3, 1, 1), "ends with entry 1 of term 1"),
        (asks(3, 2, 2), "ends with entry 2 of term 2"),
    ]:
        refuses = S2.log_is_newer(candidate="S1", mine="ends with entry 3 of term 2", theirs=theirs)
        assert explain(voter, request).text == refuses.text
    assert kinds(explain(world(follower("S2", 3, "1:a", voted_for="S1")), asks(3))) == ["log_is_newer"]


def test_a_class_with_its_own_voting_rule_is_said_to_mind_its_vote_only_if_the_log_is_no_reason():
    voter = world(follower("S2", 3, "1:a", voted_for="S3"), server=VOTES_TWICE)
    assert kinds(explain(voter, asks(3))) == ["log_is_newer"]
    assert kinds(as_if(voter, asks(3, 1, 1), sends=[answer("S1", 3, False)])) == ["voted_already"]


def test_a_refusal_for_which_raft_has_no_reason_gets_none():
    voter = world(follower("S2", 3, "1:a 1:b"))
    for request in (asks(3, 2, 1), asks(3, 3, 1), asks(3, 1, 2)):
        assert (
            as_if(voter, request, sends=[answer("S1", 3, False)]).text == S2.does_not_vote(candidate="S1", term=3).text
        )
    assert as_if(voter, asks(3)).text == S2.does_not_vote(candidate="S1", term=3).text


def test_only_the_first_reply_to_the_candidate_counts_as_the_answer():
    def asked(src, *sends):
        return kinds(as_if(world(follower("S2", 3)), asks(3, src=src), sends=sends))

    assert asked("S1", answer("S3", 3)) == asked("S3", answer("S1", 3)) == ["does_not_vote"]
    assert asked("S1", append("S2", "S1", 3), answer("S1", 3), answer("S1", 3, False)) == ["votes"]


def test_a_vote_that_waits_for_the_disk_is_told_at_once_and_only_once():
    voter = world(follower("S2", 2, "1:a"), server=SLOW_DISK)
    assert explain(voter, asks(3, 1, 1)).text == in_words(S2.new_term(term=3), S2.votes(candidate="S1"))
    assert kinds(explain(after(voter, asks(3, 1, 1)), asks(3, 1, 1))) == ["votes_again"]
    assert kinds(explain(after(voter, asks(3, 1, 1)), asks(4))) == ["new_term", "log_is_newer"]
    assert kinds(explain(after(voter, asks(3, 1, 1)), asks(2))) == ["refuses_old_term"]


def test_a_sticky_server_says_why_it_ignores_a_candidate():
    ignores = S2.ignores_candidate(what=S1.message("RequestVoteOfEmptyLog"))
    for state, why in [
        (leader("S2", 2), S2.because_leads()),
        (follower("S2", 2, of="S3", in_touch=True), S2.because_leader()),
        (follower("S2", 2, in_touch=True), S2.because_maybe_leader()),
    ]:
        assert explain(world(state, server=STICKY), asks(3)).text == in_words(ignores, why)
    silence = explain(world(follower("S2", 2, in_touch=True), server=STICKY), Silence("S2"))
    assert kinds(silence) == ["silence"]


# --- A candidate gets an answer ---


def test_a_candidate_counts_only_the_votes_of_voters():
    asking = world(candidate("S2", 3, "1:a", votes="6"), size=5, outsiders="6")
    assert explain(asking, vote("S1", 3)).text == in_words(S2.vote_arrives(src="S1"), S2.has_votes(votes=2, needed=3))
    refused = explain(asking, vote("S1", 3, False))
    assert refused.text == in_words(S2.refusal_arrives(src="S1"), S2.has_votes(votes=1, needed=3))


def test_a_candidate_in_a_joint_configuration_counts_each_group():
    joint = "1:{12345}{267}"
    told = explain(world(candidate("S2", 3, joint), size=7), vote("S1", 3))
    assert told.text.endswith(S2.has_joint_votes(votes=1, needed=2, old_votes=2, old_needed=3).text)
    told = explain(world(pre_candidate("S2", 3, "1:{1234}{267}"), size=7), PreVoteReply("S6", "S2", 4, True))
    assert told.text.endswith(S2.has_joint_pre_votes(votes=2, needed=2, old_votes=1, old_needed=3).text)


def test_a_new_leader_lists_its_votes():
    told = explain(world(candidate("S2", 3, "1:a", votes="5"), size=5), vote("S1", 3))
    assert told.text == in_words(S2.vote_arrives(src="S1"), S2.leads(term=3, votes="S1, S2 and S5"), S2.appends_noop())
    assert caption(told) == S2.leads(vote_count="3 of 5", vote_list="its own, S1's and S5's").caption


def test_a_caption_lists_at_most_five_votes_and_only_those_that_count():
    def reason(state, **options):
        return explain(world(state, **options), vote("S1", 3)).reason

    assert (
        reason(candidate("S2", 3, votes="345"), size=9)
        == S2.leads(vote_count="5 of 9", vote_list="its own, S1's, S3's, S4's and S5's").reason
    )
    assert reason(candidate("S2", 3, votes="3456"), size=10) == S2.leads(vote_count="6 of 10").reason
    assert (
        reason(candidate("S2", 3, "1:{134}", votes="3"), size=4)
        == S2.leads(vote_count="2 of 3", vote_list="S1's and S3's").reason
    )


def test_a_server_that_is_being_removed_is_not_among_its_own_voters():
    told = explain(world(candidate("S2", 3, "1:{134}", votes="3"), size=4), vote("S1", 3))
    assert told.text == in_words(S2.vote_arrives(src="S1"), S2.leads(term=3, votes="S1 and S3"), S2.appends_noop())


def test_a_leader_of_a_joint_configuration_names_both_majorities():
    told = explain(world(candidate("S2", 3, "1:{123}{245}", votes="4"), size=5), vote("S1", 3))
    assert S2.leads_joint(term=3, old_votes="S1 and S2", votes="S2 and S4").phrase in told.text


def test_a_leader_without_a_majority_is_told_with_the_group_in_which_it_lacks_one():
    def wins(log, voter):
        return as_if(world(candidate("S2", 3, log), size=4), vote(voter, 3), role=Leader())

    half = wins("1:a", "S1")
    assert half.text == in_words(
        S2.vote_arrives(src="S1"), S2.leads_without_majority(term=3, voters="S1, S2, S3 and S4", votes="S1 and S2")
    )
    assert caption(half) == S2.leads_without_majority(vote_count="2 of 4").caption
    for voter, lacking in [("S1", "234"), ("S4", "123")]:
        fact = wins("1:{123}{234}", voter).facts[-1]
        assert (fact.kind, fact.data["voters"]) == ("leads_without_joint_majority", servers(lacking))


def test_a_new_leader_is_credited_only_with_granted_votes_of_its_own_term():
    def votes(event, **outcome):
        told = as_if(world(candidate("S2", 3, "1:a", votes="3"), size=5), event, role=Leader(), **outcome)
        return told.facts[-1].data["votes"]

    assert votes(vote("S1", 3, False)) == votes(vote("S1", 2)) == votes(vote("S1", 4)) == servers("23")
    assert votes(Timeout("S2"), current_term=4) == servers("2")
    for voted_for in (None, "S1", "S3"):
        told = as_if(world(follower("S2", 3, "1:a", voted_for=voted_for)), Timeout("S2"), role=Leader())
        assert told.text.endswith(S2.leads_without_majority(term=3, voters="S1, S2 and S3", votes="none of them").text)


def test_a_second_vote_is_blamed_only_if_the_leader_needed_it():
    for server, blameless in [(Server, "leads"), (with_quorums(Server, elect=3, commit=3), "leads_by_quorum")]:
        voters = (follower("S1", 3, voted_for="S5"), follower("S3", 3, voted_for="S2"))
        needed = explain(world(candidate("S2", 3, "1:a", votes="3"), *voters, size=5, server=server), vote("S1", 3))
        assert S2.leads_by_second_votes(term=3, votes="S1, S2 and S3", twice="S1").text in needed.text
        spare = explain(world(candidate("S2", 3, votes="34"), *voters, size=5, server=server), vote("S1", 3))
        assert kinds(spare) == ["vote_arrives", blameless, "appends_noop"]


def test_with_flexible_quorums_a_new_leader_compares_its_votes_with_the_number_that_it_needs():
    def needing(elect, state):
        return world(state, size=4, server=with_quorums(Server, elect=elect, commit=3))

    enough = explain(needing(2, candidate("S2", 3, "1:a")), vote("S1", 3))
    assert S2.leads_by_quorum(term=3, votes="S1 and S2", needed="2 votes").phrase in enough.text
    assert (
        enough.reason == S2.leads_by_quorum(needed="2 votes", vote_count="2 of 4", vote_list="its own and S1's").reason
    )
    assert kinds(explain(needing(1, follower("S2", 3)), Timeout("S2")))[1] == "leads_by_own_vote"
    too_few = as_if(needing(4, candidate("S2", 3, votes="3")), vote("S1", 3), role=Leader())
    assert too_few.text.endswith(S2.leads_without_quorum(term=3, needed="4 votes", votes="S1, S2 and S3").text)


def test_a_vote_that_is_of_no_use_any_more_is_explained_by_the_role():
    for state, reply, ignores, called in [
        (leader("S2", 3, "1:a"), vote("S1", 3), S2.ignores_as_leader, "RequestVoteReply"),
        (follower("S2", 3), vote("S1", 3, False), S2.ignores_as_follower, "RequestVoteRefusal"),
        (pre_candidate("S2", 3), vote("S1", 3), S2.ignores_as_precandidate, "RequestVoteReply"),
        (candidate("S2", 3), PreVoteReply("S1", "S2", 3, True), S2.ignores_as_candidate, "PreVoteReply"),
    ]:
        assert explain(world(state), reply).text == ignores(what=S1.message(called)).text
    counted_anyway = as_if(world(follower("S2", 3)), vote("S1", 3), voted_for="S3")
    assert caption(counted_anyway) == S2.vote_arrives(src="S1", term=3).caption


def test_the_candidates_own_vote_can_win_when_its_disk_has_written_it():
    waiting = after(world(follower("S1", 2), size=1, server=SLOW_DISK), Timeout("S1"))
    assert kinds(explain(waiting, WriteDisk("S1"))) == ["disk_written", "leads_alone", "appends_noop"]


# --- Pre-votes ---


def test_a_pre_candidate_asks_about_the_next_term_and_stays_in_its_own():
    told = explain(world(follower("S2", 3, "1:a"), server=PRE_VOTE), Timeout("S2"))
    assert told.text.endswith(S2.asks_first(term=4).text)
    assert told.reason == S2.asks_first(term_now=3).reason
    for sends, term in [([], 4), ([append("S2", "S1", 3), PreVote("S2", "S1", 6, 1, 1)], 6)]:
        told = as_if(world(follower("S2", 3, "1:a")), Timeout("S2"), role=PreCandidate(), sends=sends)
        assert told.facts[-1].data == {"term": term}


def test_a_refused_pre_vote_gives_the_first_reason_that_applies():
    def asked(state, term, last_index):
        return explain(world(state, server=STICKY), PreVote("S1", "S2", term, last_index, 1)).text

    free, sticky = follower("S2", 3, "1:a 1:b"), follower("S2", 3, "1:a 1:b", of="S3", in_touch=True)
    assert asked(free, 4, 2) == S2.would_vote(candidate="S1", term=4).text
    assert asked(sticky, 2, 1) == in_words(S2.would_not_vote(candidate="S1", term=2), S2.because_term(term=3))
    assert asked(sticky, 3, 1) == in_words(S2.would_not_vote(candidate="S1", term=3), S2.because_term(term=3))
    assert asked(sticky, 4, 1) == in_words(S2.would_not_vote(candidate="S1", term=4), S2.because_log())
    assert asked(sticky, 4, 2) == in_words(S2.would_not_vote(candidate="S1", term=4), S2.because_leader())
    without_reason = as_if(world(free), PreVote("S1", "S2", 4, 2, 1), sends=[PreVoteReply("S2", "S1", 3, False)])
    assert without_reason.text == S2.would_not_vote(candidate="S1", term=4).text
    unanswered = as_if(world(free), PreVote("S1", "S2", 4, 2, 1), sends=[answer("S1", 3)])
    assert unanswered.text == S2.sends_no_reply(what=S1.message("PreVote")).text
    both = [PreVoteReply("S2", "S1", 3, False), PreVoteReply("S2", "S1", 4, True)]
    assert kinds(as_if(world(free), PreVote("S1", "S2", 4, 2, 1), sends=both)) == ["would_vote"]


def test_a_pre_candidate_counts_pre_votes_and_adopts_only_the_term_of_a_refusal():
    def answered(term, granted):
        return explain(world(pre_candidate("S2", 3, "1:a"), size=5), PreVoteReply("S1", "S2", term, granted)).text

    assert answered(4, True) == in_words(S2.pre_vote_arrives(src="S1", term=4), S2.has_pre_votes(votes=2, needed=3))
    assert answered(3, False) == in_words(S2.pre_refusal_arrives(src="S1"), S2.has_pre_votes(votes=1, needed=3))
    assert answered(4, False) == in_words(S2.new_term(term=4), S2.stops_asking())


# --- Other terms ---


def test_a_message_from_an_older_term_is_refused_ignored_or_acted_on():
    server = world(follower("S2", 3, "1:a"))
    for message, fact, called in [
        (asks(2), S2.refuses_old_term, "RequestVoteOfEmptyLog"),
        (append("S1", "S2", 2, "2:b"), S2.refuses_old_term, "AppendEntries"),
        (vote("S1", 2), S2.too_late, "RequestVoteReply"),
    ]:
        assert explain(server, message).text == fact(what=S1.message(called), old=2, term=3).text
    assert (
        explain(server, confirmation("S1", "S2", 2, 1)).headline
        == S2.too_late(message=S1.message("AppendEntriesReply")).headline
    )
    acts = as_if(
        server, append("S1", "S2", 2, "2:b", after=(1, 1)), log="1:a 2:b", sends=[confirmation("S2", "S1", 2, 2)]
    )
    assert acts.text == in_words(
        S2.acts_on_old(what=S1.message("AppendEntries"), old=2, term=3), S2.stores_from(entries="entry 2", src="S1")
    )


def test_a_server_obeys_an_old_leader_only_if_it_answers_in_the_old_term():
    obedient = world(follower("S2", 3, "1:a"), server=without(Server, "refuse older terms"))
    heartbeat = append("S1", "S2", 2, after=(1, 1))
    assert (
        explain(obedient, heartbeat).text
        == S2.obeys_old_leader(src="S1", what=S1.message("Heartbeat"), old=2, term=3).text
    )
    for term in (1, 3):
        assert kinds(as_if(obedient, heartbeat, sends=[confirmation("S2", "S1", term, 1)])) == ["refuses_old_term"]
    assert kinds(as_if(obedient, heartbeat)) == ["refuses_old_term"]
    assert kinds(as_if(obedient, asks(2), sends=[answer("S1", 2, False)])) == ["refuses_old_term"]


def test_a_leader_that_hears_of_a_later_term_steps_down_unless_that_rule_is_off():
    told = explain(world(leader("S2", 3, "1:a")), vote("S1", 5))
    assert told.text == in_words(S2.new_term(term=5), S2.steps_down(term=3))
    assert told.reason == S2.steps_down(when="new_term", term_now=5, sender="S1").reason
    stubborn = world(leader("S2", 3, "1:a"), server=without(Server, "step down on a higher term"))
    assert explain(stubborn, vote("S1", 5)).text == in_words(S2.new_term(term=5), S2.keeps_leading(term=5))
    assert as_if(stubborn, vote("S1", 5)).text == S2.unchanged(what=S1.message("RequestVoteReply")).text


def test_a_candidate_that_gives_up_names_the_winner_only_if_the_sender_has_won():
    def gives_up(message, winner="S1"):
        return explain(world(candidate("S2", 3, "1:a"), leader(winner, message.term)), message).reason

    def won(sender):
        return S2.gives_up(when="sender_leads", sender=sender, term_now=3).reason

    assert gives_up(append("S1", "S2", 3)) == won("S1")
    assert gives_up(InstallSnapshot("S3", "S2", 3, log_of("").snapshot), "S3") == won("S3")
    assert gives_up(append("S1", "S2", 3), "S3") == gives_up(append("S3", "S2", 3), "S1") == S2.gives_up().reason
    assert gives_up(vote("S1", 4, False)) == S2.gives_up(when="new_term", term=4, sender="S1").reason


def test_a_quorum_check_tells_whether_the_leader_stays():
    checking = with_rules(Server, "check-quorum")

    def checked(server, **fields):
        return explain(world(leader("S2", 3, "1:a", **fields), server=server), CheckQuorum("S2"))

    assert checked(Server).text == S2.keeps_majority().text
    assert checked(Server, transferee="S3").text == S2.gives_up_transfer(to="S3").text
    assert checked(checking).text == in_words(S2.lost_majority(), S2.steps_down(term=3))
    assert kinds(checked(checking, transferee="S3")) == ["gives_up_transfer", "lost_majority", "steps_down"]
    assert kinds(checked(with_quorums(checking, elect=2, commit=2))) == ["lost_quorum", "steps_down"]


def test_heartbeats_say_whether_they_carry_entries():
    def heartbeats(**match):
        return explain(world(leader("S2", 3, "1:a", commit=1, match=match)), Heartbeat("S2"))

    assert heartbeats(S1=1, S3=1).reason == S2.sends_heartbeats(term=3).reason
    assert heartbeats(S1=1, S3=0).reason == S2.sends_heartbeats(when="sends_entries").reason
    only_snapshots = explain(world(leader("S2", 3, "1:a", snapshot=1)), Heartbeat("S2"))
    assert only_snapshots.text == S2.sends_heartbeats(term=3).text


def test_a_server_that_is_asked_to_take_over_says_why_it_does_not():
    def asked(state, term=3, does=explain):
        told = does(world(state, outsiders="4"), TimeoutNow("S1", state.id, term))
        return told.text.removeprefix(About(state.id).asked_to_take_over(src="S1").text + " ")

    assert asked(follower("S2", 3, "1:a")) == S2.campaigns(term=4).text
    assert asked(follower("S2", 3, "1:a"), 2) == in_words(S2.stays_out(), S2.because_term(term=3))
    assert asked(follower("S4", 3)) == in_words(S4.stays_out(), S4.because_no_voter())
    assert asked(leader("S2", 3)) == in_words(S2.stays_out(), S2.because_leads())
    assert asked(follower("S2", 3), 4, as_if) == S2.stays_out().text
