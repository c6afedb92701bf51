"""What the reader is told about a plain class, which may send and save other things than the lab's Raft."""

from raft_lab import as_server
from raft_lab.one_page import Raft
from raft_lab.raft import Machine, ReadDone
from raft_lab.raft.messages import RequestVote, RequestVoteReply
from raft_lab.raft.state import Candidate, Follower, Leader, Progress
from raft_lab.sim.actions import Crash, Heartbeat, Read, Timeout
from sim.narration.prepared import append, as_if, candidate, confirmation, follower, leader, refusal, world
from sim.told import S1, S2, kinds

PAGE = as_server(Raft)
NOTES = {"own_fields": {"seen": 1}}  # the page has changed a field that the lab does not show


def page(state, event, **outcome):
    return as_if(world(state, server=PAGE), event, **outcome)


def asks(term):
    return RequestVote("S1", "S2", term, 0, 0)


def answer(granted, term=3):
    return RequestVoteReply("S2", "S1", term, granted)


def test_heartbeats_are_told_only_if_all_peers_get_one():
    def heartbeats(*sends):
        return page(leader("S2", 3), Heartbeat("S2"), sends=sends).text

    to_s1, to_s3 = append("S2", "S1", 3), append("S2", "S3", 3)
    assert heartbeats(to_s1, to_s3) == S2.sends_heartbeats(term=3).text
    assert heartbeats(to_s3, answer(False)) == S2.skips_heartbeats(skipped="S1").text
    assert kinds(page(leader("S2", 3), confirmation("S1", "S2", 3, 0))) == ["answers_heartbeat"]


def test_an_election_is_told_only_if_all_peers_are_asked():
    def timeout(asked, **outcome):
        sends = [RequestVote("S2", name, 4, 0, 0) for name in asked]
        told = page(follower("S2", 3, "1:a"), Timeout("S2"), sends=sends, **outcome)
        return told.text.removeprefix(S2.timer_ran_out().text + " ")

    campaign = {"current_term": 4, "voted_for": "S2", "role": Candidate()}
    assert timeout(["S1", "S3"], **campaign) == S2.campaigns(term=4).text
    assert timeout(["S3"], **campaign) == S2.is_candidate(term=4, asked="S3").text
    assert timeout(["S1", "S2", "S3"], **campaign).endswith(S2.is_candidate(term=4, asked="S1, S2 and S3").text)
    assert timeout([], role=Candidate()) == S2.is_candidate(term=3, asked="nobody").text
    assert timeout([], current_term=4) == S2.new_term(term=4).text
    assert kinds(page(candidate("S2", 3), RequestVoteReply("S1", "S2", 4, False), current_term=4, voted_for=None)) == [
        "new_term"
    ]


def test_a_request_without_a_reply_is_not_told_as_refused():
    for state in (follower("S2", 3), leader("S2", 3)):
        assert page(state, asks(3)).text == S2.sends_no_reply(what=S1.message("RequestVoteOfEmptyLog")).text
    assert kinds(page(follower("S2", 3), append("S1", "S2", 2))) == ["sends_no_reply"]
    assert kinds(page(follower("S2", 3), append("S1", "S2", 3), sends=[asks(3)])) == ["hears", "sends_no_reply"]


def test_a_vote_is_told_with_what_voted_for_says():
    def asked(granted, had=None, **outcome):
        return page(follower("S2", 3, voted_for=had), asks(3), sends=[answer(granted)], **outcome).text

    assert asked(True, voted_for="S1") == S2.votes(candidate="S1").text
    assert asked(True) == S2.votes_unrecorded(candidate="S1").text
    assert asked(False, had="S3") == S2.vote_is_taken(candidate="S1", other="S3").text


def test_a_page_that_goes_along_with_an_old_message_has_acted_on_it():
    def old(message, **outcome):
        return kinds(page(follower("S2", 3), message, **outcome))

    assert old(asks(2), sends=[answer(False)], extra=NOTES) == ["refuses_old_term"]
    assert old(append("S1", "S2", 2), sends=[refusal("S2", "S1", 3)]) == ["refuses_old_term"]
    assert old(asks(2), sends=[answer(False), answer(True)]) == ["acts_on_old"]
    assert old(append("S1", "S2", 2), sends=[confirmation("S2", "S1", 3, 0)]) == ["acts_on_old"]
    late = RequestVoteReply("S1", "S2", 2, True)
    assert old(late) == ["too_late"]
    assert old(late, sends=[append("S2", "S1", 3)]) == ["acts_on_old"]
    assert page(follower("S2", 3), late, extra=NOTES).text == S2.receives(what=S1.message("RequestVoteReply")).text


def test_a_leader_is_said_to_go_back_only_if_it_does():
    def refused(role):
        state = leader("S2", 3, "1:a 1:b 1:c", next_index={"S1": 3})
        return page(state, refusal("S1", "S2", 3, after=2), role=role).text

    assert refused(Leader({"S1": Progress(2)})) == S2.retries(peer="S1", next=2).text
    for role in (Leader({"S1": Progress(3)}), Leader({"S1": Progress(4)}), Follower()):
        assert refused(role).startswith(f"S2 receives {S1.message('AppendEntriesRefusal')}")
    assert kinds(page(follower("S2", 3), refusal("S1", "S2", 3), role=Leader()))[0] == "receives"


def writes(log, text, after, new_log):
    message, reply = append("S1", "S2", 3, text, after=after), confirmation("S2", "S1", 3, 0)
    told = page(follower("S2", 3, log), message, log=new_log, sends=[reply])
    return [f"{fact.kind} {fact.data['entries']}" for fact in told.facts]


def test_a_deletion_is_needless_unless_the_message_contradicts_the_log():
    assert writes("1:a 2:b", "3:c", (1, 1), "1:a 3:c") == ["deletes entry 2", "stores_from entry 2"]
    assert writes("1:a 2:b 2:c", "3:d", (1, 1), "1:a") == ["deletes entries 2 and 3"]
    assert writes("1:a 2:b", "", (2, 3), "1:a") == ["deletes entry 2"]
    assert writes("1:a 2:b", "", (1, 1), "1:a") == ["deletes_needlessly entry 2"]
    assert writes("1:a 2:b", "2:b 3:c", (1, 1), "1:a 3:c") == ["deletes_needlessly entry 2", "stores entry 2"]
    assert kinds(page(follower("S2", 3, "1:a"), Timeout("S2"), log=""))[-1] == "deletes"


def test_entries_at_the_end_that_a_page_has_kept_are_not_told_as_changed():
    assert writes("1:a 1:b 1:c 1:d", "3:x", (0, 0), "3:x 1:b 1:c 1:d") == ["deletes entry 1", "stores_from entry 1"]
    assert writes("1:a 1:b 1:c", "3:x 3:y", (0, 0), "3:x 3:y 1:c") == [
        "deletes entries 1 and 2",
        "stores_from entries 1 and 2",
    ]


def test_entries_are_from_the_leader_only_if_each_is_where_the_message_puts_it():
    assert writes("1:a", "3:b 3:c", (1, 1), "1:a 3:b 3:c") == ["stores_from entries 2 and 3"]
    for new_log in ("1:a 3:x 3:c", "1:a 3:b 3:x"):
        assert writes("1:a", "3:b 3:c", (1, 1), new_log) == ["stores entries 2 and 3"]
    confirms = [confirmation("S2", "S1", 3, 1)]
    assert kinds(page(follower("S2", 3), append("S1", "S2", 3, "3:a"), sends=confirms)) == ["does_not_store"]


def test_a_commit_of_another_entry_than_the_leaders_is_told_as_such():
    before = world(leader("S1", 3, "3:a"), follower("S2", 3, "1:b"), server=PAGE)
    assert "misreads_commit" in kinds(as_if(before, append("S1", "S2", 3, commit=1), commit_index=1))


def test_a_crash_says_so_if_a_page_keeps_more_than_term_vote_and_log():
    def crash(**outcome):
        return kinds(page(follower("S2", 3, "1:a", commit=1), Crash("S2"), extra={}, **outcome))

    assert crash(commit_index=0) == ["crashes"]
    assert crash() == ["crashes_with_more"]
    assert crash(log="", machine=Machine({"x": "1"})) == ["loses_data"]


def test_a_read_waits_for_the_next_entry_and_has_no_lease():
    state = leader("S2", 3, "3:a 3:b", commit=1)
    assert page(state, Read("S2", "r1")).text == S2.read_waits_for_entry(index=3).text
    assert kinds(page(state, Read("S2", "r1", "lease"), answers=[ReadDone("r1", 1, {})])) == ["reads_unasked"]
