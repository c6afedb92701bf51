"""What the reader is told about Paxos: whose term it is, what votes carry, and how each index of a log changes."""

from raft_lab import Paxos, PaxosShop, Server, with_quorums
from raft_lab.raft.messages import RequestVote, RequestVoteReply, VoteWithEntries
from raft_lab.raft.state import Candidate, Leader
from raft_lab.relatives.paxos import OwnTerms
from raft_lab.sim.actions import Heartbeat, Read, Timeout
from sim.narration.prepared import (
    append,
    as_if,
    candidate,
    caption,
    confirmation,
    entries,
    explain,
    follower,
    kinds,
    leader,
    world,
)


def vote(src, dst, term, log):
    return VoteWithEntries(src, dst, term, True, entries(log))


def ranges(sentence):
    """The facts about ranges of entries, each as its kind and the range."""
    return [f"{fact.kind} {fact.data['entries']}" for fact in sentence.facts if "entries" in fact.data]


# --- Terms and votes ---


def test_a_candidate_says_which_terms_it_skips():
    def skips(term, server=Paxos):
        return explain(world(follower("S2", term), size=5, server=server), Timeout("S2")).text.partition(
            "their votes."
        )[2]

    own = "because term 7 is the next one that it owns."
    assert skips(6) == skips(6, OwnTerms) == " Term 7 belongs to S2."
    assert skips(5) == f" It skips term 6, {own}"
    assert skips(4) == f" It skips terms 5 and 6, {own}"
    assert skips(3) == f" It skips terms 4 to 6, {own}"
    assert skips(2) == f" It skips terms 3 to 6, {own}"
    assert skips(2, Server) == ""


def test_a_candidate_that_takes_another_term_is_told_whose_that_is():
    def takes(term, name="S2"):
        before = world(follower(name, 1), outsiders="4", server=Paxos)
        return as_if(before, Timeout(name), current_term=term, voted_for=name, role=Candidate()).text.partition(
            "their votes."
        )[2]

    assert takes(3) == " But if the servers own the terms in turn, term 3 belongs to S3."
    assert takes(4).endswith("term 4 belongs to S1.")
    assert takes(5) == " Term 5 belongs to S2."  # it has skipped a term of its own, so this is not the next one
    assert takes(8) == " Term 8 belongs to S2."
    assert takes(2, "S4") == ""


def asked(log, last_index, last_term, candidate_has="", does=explain, src="S1", **outcome):
    before = world(follower("S2", 4, log), candidate("S1", 4, candidate_has), server=Paxos)
    return does(before, RequestVote(src, "S2", 4, last_index, last_term), **outcome)


def test_a_vote_says_why_raft_would_have_refused_it():
    carries = "The vote carries S2's log, which has 2 entries."
    assert asked("", 0, 0).text == "S2 votes for S1."
    assert asked("2:a 2:b", 1, 2).text == f"S2 votes for S1, although S1's log is shorter than its own. {carries}"
    for last_index in (2, 3):
        assert kinds(asked("2:a 2:b", last_index, 1)) == ["votes", "although_older", "vote_carries_log"]
    for last_index, last_term in [(2, 2), (3, 2), (1, 3)]:
        told = asked("2:a 2:b", last_index, last_term)
        assert (told.text, told.reason) == (
            f"S2 votes for S1. {carries}",
            "It gives its vote for term 4, and sends its log with it.",
        )


def test_a_vote_names_one_or_two_commands_that_the_candidate_lacks():
    def carried(log, candidate_has="", **options):
        return asked(log, 0, 0, candidate_has, **options).reason.partition("In Paxos, the vote carries ")[2]

    assert carried("2:a 2:-") == carried("2:b 2:a", "1:b") == carried("2:a 2:b", "1:x 1:b") == "“a” to S1."
    assert carried("2:a 2:b") == "“a” and “b” to S1."
    assert {carried("2:a 2:b 2:c"), carried("2:a 2:a"), carried("2:-"), carried("2:a", src="S9")} == {"S2’s log."}


def test_a_vote_that_leaves_out_entries_is_not_said_to_carry_the_log():
    def sends(*messages, log="2:a 2:b", src="S1"):
        return asked(log, 0, 0, does=as_if, src=src, sends=messages)

    part = sends(append("S2", "S1", 4), vote("S2", "S1", 4, "2:-"))
    assert part.text.endswith("The vote carries 1 entry, which is not the same as S2's log.")
    assert part.reason == "It gives its vote for term 4, although S1’s log is behind its own."
    assert kinds(sends(RequestVoteReply("S2", "S1", 4, True), log="2:a"))[-1] == "vote_carries_nothing"
    twice = sends(vote("S2", "S1", 4, "2:a 2:b"), vote("S2", "S3", 4, "2:c"), RequestVoteReply("S2", "S1", 4, False))
    assert twice.reason.endswith("the vote carries “a” and “b” to S1.")
    for refused in (
        sends(RequestVoteReply("S2", "S1", 4, False)),
        sends(vote("S2", "S3", 4, "2:a")),
        sends(vote("S2", "S1", 4, "2:a"), src="S3"),
    ):
        assert kinds(refused) == ["log_is_newer"]


def test_a_vote_that_arrives_lists_up_to_three_entries_that_are_news():
    def arrives(own, voters, server=Paxos):
        return explain(world(candidate("S2", 7, own), size=5, server=server), vote("S1", "S2", 7, voters))

    def news(*logs):
        return [fact.data["news"] for fact in arrives(*logs).facts if fact.kind == "vote_brings"]

    assert news("1:a 1:b", "2:a") == []
    assert news("1:a 1:b", "2:a 2:c") == ['"c" as entry 2']
    assert news("", "1:- 1:session 1:Ben") == [
        'a no-op as entry 1, the start of a session as entry 2 and "set seat14 Ben" as entry 3'
    ]
    assert news("", "1:a 1:b 1:c 1:d") == ["4 entries"]
    assert news("", "1:buy_14_Ben 1:a", PaxosShop) == ['Ben\'s order as entry 1 and "a" as entry 2']
    assert caption(arrives("1:a", "2:a 2:b")) == "S1’s vote brings “b”. | S2 has 2 of the 3 votes that it needs."


# --- A new leader ---


def elected(own, voters, *, reported=(), commit=0, writes=None, term=5):
    """S2 wins term 5 with S1's vote. If it `writes` a log, its handlers are wrong."""
    state = candidate("S2", 5, own, commit=commit, extra={"reported": tuple(map(entries, reported))})
    before, message = world(state, server=Paxos), vote("S1", "S2", term, voters)
    return explain(before, message) if writes is None else as_if(before, message, role=Leader(), log=writes)


def test_a_new_leader_takes_what_it_lacks_and_proposes_all_open_entries_again():
    assert ranges(elected("", "")) == ["appends_noop entry 1"]
    assert ranges(elected("1:a", "1:a", commit=1)) == ["appends_noop entry 2"]
    own = elected("1:a 1:b 1:-", "", commit=1)
    assert ranges(own) == ["proposes_again entries 2 and 3", "appends_noop entry 4"]
    assert own.reason == "It proposes “b” again, now in its own term, 5."
    both = elected("1:a", "1:a 1:b")
    assert ranges(both) == ["takes_from_votes entry 2", "proposes_again entries 1 and 2", "appends_noop entry 3"]
    assert both.reason == "It takes “b” from the votes, and proposes it again in its own term, 5."
    assert ranges(elected("", "", reported=["1:a"]))[0] == "takes_from_votes entry 1"


def test_entries_that_are_taken_and_proposed_again_are_named_once():
    assert "takes entry 1 from the votes, proposes it again in term 5 and appends" in elected("", "1:a").text
    two = elected("", "1:a 1:b")
    assert "takes entries 1 and 2 from the votes, proposes them again in term 5 and appends" in two.text
    assert two.reason == "It takes “a” and “b” from the votes, and proposes them again in its own term, 5."
    assert elected("", "1:a 1:-").reason == "It takes “a” from the votes, and proposes it again in its own term, 5."
    assert elected("", "1:-").reason == "It takes entry 1 from the votes, and proposes it again in its own term, 5."
    gap = elected("1:x 1:b 1:y", "2:a 2:b 2:c", writes="5:a 1:b 5:c")
    assert ranges(gap)[2:6] == [
        f"{kind} entry {index}" for kind in ("takes_from_votes", "proposes_again") for index in (1, 3)
    ]


def test_a_new_leader_says_which_entry_it_has_chosen_over_which():
    def choice(*logs, **options):
        [fact] = [fact for fact in elected(*logs, **options).facts if "rival" in fact.data]
        return fact.text

    higher = 'For entry 2, S2 chooses "b" from term 3 over "a" from term 2, because the higher term wins.'
    assert choice("1:x 2:a", "1:x 3:b") == choice("1:x 3:b", "1:x 2:a") == higher
    assert choice("1:x 1:c", "1:x 3:b", reported=["1:x 2:a", "1:x 1:b", "1:x"]) == higher
    assert choice("1:y 2:a", "1:x 3:b", commit=1) == higher
    assert choice("2:a", "2:b") == (
        'For entry 1, S2 chooses "a" over "b". Both are from term 2, so the terms cannot decide.'
    )
    assert choice("2:a", "3:b", writes="5:a") == (
        'For entry 1, S2 chooses "a" from term 2, although it knows of "b" from the higher term 3.'
    )
    for writes in ("", "5:-"):
        assert choice("", "3:b", writes=writes) == 'For entry 1, S2 knows of "b" from term 3, but does not choose it.'
    told = elected("1:x 2:a 1:y", "1:x 3:b")
    assert caption(told) == (
        "S2 leads, and chooses “b”. | For entry 2, “b” is from term 3, and “a” only from term 2. The higher term wins."
    )
    assert ranges(told)[:2] == ["overwrites entry 2", "takes_from_votes entry 2"]


def test_of_many_choices_three_are_told_and_a_mistake_is_among_them():
    def choices(writes):
        told = elected("1:a 1:a 1:a 1:a 1:a", "2:b 2:b 2:b 2:b 2:b", writes=writes)
        return [(fact.data["index"], fact.kind) for fact in told.facts if "rival" in fact.data]

    latest = [(1, "chooses_latest"), (2, "chooses_latest")]
    assert choices("5:b 5:b 5:b 5:b 5:b") == [*latest, (3, "chooses_latest")]
    assert choices("5:b 5:b 5:b 5:b 5:a") == [*latest, (5, "chooses_older")]
    assert choices("5:b 5:b 5:b 5:b") == [*latest, (5, "leaves_out")]


def test_only_votes_of_the_election_that_it_wins_count_as_known_to_a_leader():
    for term in (4, 6):
        assert "leaves_out" not in kinds(elected("", "1:a", writes="5:-", term=term))
    alone = with_quorums(Paxos, elect=1, commit=3)
    left_over = follower("S2", 4, "1:a", extra={"reported": (entries("3:b"),)})
    assert kinds(explain(world(left_over, server=alone), Timeout("S2")))[2:] == ["proposes_again", "appends_noop"]
    without_message = world(candidate("S2", 5, extra={"reported": (entries("3:b"),)}), server=Paxos)
    assert "leaves_out" in kinds(as_if(without_message, Timeout("S2"), role=Leader()))


def test_a_subclass_may_keep_anything_in_the_fields_of_paxos():
    for reported in (None, [entries("3:b")], (list(entries("3:b")),), ((*entries("3:b"), "c"),)):
        before = world(candidate("S2", 5, extra={"reported": reported}), server=Paxos)
        assert kinds(as_if(before, vote("S1", "S2", 5, ""), role=Leader())) == ["vote_arrives", "leads"]
    for noop_index in ("two", None):
        before = world(leader("S2", 5, "5:a", commit=1, extra={"noop_index": noop_index}), server=Paxos)
        assert kinds(as_if(before, Read("S2", "r1"))) == []


def test_a_wrong_new_leader_is_told_index_by_index():
    assert ranges(elected("1:a", "", writes="1:a 5:-")) == ["keeps_old_term entry 1", "appends_noop entry 2"]
    assert ranges(elected("1:a 1:b", "", commit=1, writes="1:a 1:b")) == ["keeps_old_term entry 2"]
    assert ranges(elected("1:a 1:b", "", commit=2, writes="2:a 1:b")) == ["keeps_old_term entry 1"]
    assert ranges(elected("1:a", "", commit=1, writes="5:a")) == ["proposes_again entry 1"]
    assert ranges(elected("1:a", "", writes="6:a")) == ["keeps_old_term entry 1"]
    assert ranges(elected("5:a", "", writes="5:a")) == ranges(elected("5:-", "", writes="5:-")) == []
    assert ranges(elected("", "1:a", writes="5:b 5:c")) == ["stores entries 1 and 2"]
    assert ranges(elected("", "1:-", writes="1:-")) == ["takes_from_votes entry 1", "keeps_old_term entry 1"]
    assert ranges(elected("1:a 1:b 1:c", "", writes="5:a")) == ["deletes entries 2 and 3", "proposes_again entry 1"]
    assert elected("1:a", "", writes="1:a 5:-").reason == "It does not give “a” its own term, 5."


def test_a_no_op_at_the_end_is_the_leaders_own_unless_it_was_there_or_came_with_a_vote():
    assert ranges(elected("1:a 1:b", "", writes="5:a 5:-")) == [
        "deletes entry 2",
        "proposes_again entry 1",
        "appends_noop entry 2",
    ]
    assert ranges(elected("1:a 1:b", "", writes="5:-")) == ["deletes entries 1 and 2", "appends_noop entry 1"]
    assert ranges(elected("1:a 1:b", "1:a", writes="5:a 5:-"))[-1] == "appends_noop entry 2"
    assert (
        ranges(elected("1:-", "", writes="5:-"))
        == ranges(elected("1:- 1:a", "", writes="5:-"))[1:]
        == ["proposes_again entry 1"]
    )
    assert ranges(elected("1:a", "2:-", writes="5:-")) == [
        "overwrites entry 1",
        "takes_from_votes entry 1",
        "proposes_them_again entry 1",
    ]
    assert ranges(elected("", "2:a", writes="5:-")) == ["appends_noop entry 1"]


# --- A follower ---


def receives(log, text, after=(0, 0), writes=None, others=()):
    before, message = world(follower("S2", 4, log), *others, server=Paxos), append("S1", "S2", 4, text, after=after)
    return explain(before, message) if writes is None else as_if(before, message, log=writes)


def test_a_follower_renews_overwrites_stores_and_keeps_entries():
    assert receives("1:a 1:b", "4:a 4:c 4:d").text == (
        "S2 gives entry 1 the term 4, overwrites entry 2 and stores entries 2 and 3 from S1."
    )
    assert ranges(receives("1:a 1:b 1:c 1:d", "4:b", (1, 1))) == [
        "gives_new_term entry 2",
        "keeps_rest entries 3 and 4",
    ]
    assert ranges(receives("1:a 1:b", "4:a")) == ["gives_new_term entry 1", "keeps_rest entry 2"]
    assert ranges(receives("1:a 1:b 1:c", "4:a 4:b 4:c")) == ["gives_new_term entries 1 to 3"]
    assert receives("1:a 1:b 4:c", "3:a 4:b 4:c").text == "S2 gives entry 1 the term 3 and gives entry 2 the term 4."
    assert kinds(receives("4:a 1:b", "4:a")) == ["has_already"]


def test_a_new_term_for_an_entry_is_explained_by_who_gave_it():
    assert caption(receives("1:a 1:b 1:c", "4:b 4:c", (1, 1))) == (
        "S2 gives “b” and “c” the term 4. | S1 has proposed them again in its own term. The content stays the same."
    )
    for term in (3, 5):
        assert receives("1:a", f"{term}:a").reason == "The content stays the same."
    assert "S2 keeps “b”, which the message does not cover" in receives("1:a 1:b", "4:a").reason
    assert "S2 keeps entry 2, which the message does not cover" in receives("1:a 1:-", "4:a").reason
    assert caption(receives("1:a", "4:b")) == (
        "S2 overwrites “a”. | S1, the leader, has sent “b” for that place in the log."
    )


def test_a_wrong_follower_is_told_whether_the_message_covered_what_it_deletes():
    assert ranges(receives("1:a 1:b 1:c 1:d", "4:b", (1, 1), "1:a 4:b"))[1:] == ["deletes_rest entries 3 and 4"]
    assert ranges(receives("1:a 1:b 1:c", "1:a", writes="1:a 1:b")) == ["deletes_rest entry 3"]
    assert ranges(receives("1:a 1:b 1:c", "1:a 4:b", writes="1:a")) == ["deletes entries 2 and 3"]
    assert ranges(receives("1:a 1:b", "4:a", writes="4:a 4:b")) == ["gives_new_term entries 1 and 2"]

    def by_itself(writes):
        return as_if(world(follower("S2", 4, "1:a 1:b"), server=Paxos), Timeout("S2"), log=writes)

    assert ranges(by_itself("1:a")) == ["deletes entry 2"]
    assert ranges(by_itself("1:a 1:b 4:c")) == ["stores entry 3"]
    assert by_itself("1:a 1:b 4:-").headline == "S2 stores an empty entry."
    assert (ranges(by_itself("1:a 4:b")), by_itself("1:a 4:b").reason) == (
        ["gives_new_term entry 2"],
        "The content stays the same.",
    )


def test_a_subclass_that_takes_snapshots_is_told_like_raft():
    before = world(follower("S2", 4, "1:a 1:b", snapshot=1), server=Paxos)
    assert ranges(as_if(before, append("S1", "S2", 4, "4:b", after=(1, 1)), log="1:a 4:b", snapshot=1)) == [
        "deletes entry 2",
        "stores_from entry 2",
    ]


def test_copies_with_another_term_are_not_counted_as_the_same():
    def reason(third, text="4:b", **fields):
        return receives(
            "1:a", text, (1, 1), others=[leader("S1", 4, "1:a 4:b"), follower("S3", 4, third, **fields)]
        ).reason

    assert reason("2:x 4:b") == "S1 has sent a copy. It is now on 3 of 3 servers."
    two = {reason("1:a"), reason("1:a 2:c"), reason("1:a 4:c"), reason("1:a 4:b", written="1:a")}
    assert two == {"S1 has sent a copy. It is now on 2 of 3 servers."}
    assert reason("1:a 2:b") == reason("1:a 5:b") == "S1 has sent a copy. With term 4, it is now on 2 of 3 servers."
    assert reason("1:a", "4:b 4:c") == "S1 has sent them. S2’s log now ends with entry 3."
    assert reason("1:a", "3:b 4:-").startswith("S1 has sent a copy. With term 3, it is now on 1 of 3")


# --- A leader ---


def test_a_commit_counts_a_copy_with_an_earlier_term_only_if_it_was_confirmed():
    def commits(theirs, event):
        before = world(leader("S2", 5, "5:a 5:b 5:c"), follower("S1", 5, theirs), server=Paxos)
        return kinds(as_if(before, event, commit_index=2))[-1]

    confirms, unasked = confirmation("S1", "S2", 5, 2), Heartbeat("S2")
    assert commits("1:a 1:b 1:x", confirms) == commits("1:a 5:b", unasked) == commits("1:a 8:b", unasked) == "commits"
    assert {commits("5:a 1:b 5:c", unasked), commits("1:a 1:x", confirms), commits("1:a", confirms)} == {
        "commits_without_majority"
    }
    old_neighbors = world(leader("S2", 5, "1:a 5:b 1:c"), follower("S1", 5, "1:a 1:b 1:c"), server=Paxos)
    assert kinds(as_if(old_neighbors, unasked, commit_index=2))[-1] == "commits_without_majority"


def test_an_entry_is_never_held_back_for_its_term():
    before = world(leader("S2", 5, "1:a"), follower("S1", 5, "1:a"), server=Paxos)
    assert kinds(as_if(before, confirmation("S1", "S2", 5, 1))) == ["peer_stores"]


def test_a_leader_has_created_only_its_no_op_and_what_follows():
    def headline(log, noop_index, commit):
        state = leader("S2", 5, log, commit=commit, extra={"noop_index": noop_index})
        return explain(
            world(state, follower("S1", 5, log), server=Paxos), confirmation("S1", "S2", 5, commit + 1)
        ).headline

    assert headline("5:- 5:-", 2, commit=0) == "S2 commits the empty entry."
    assert headline("5:- 5:-", 2, commit=1) == "S2 commits its empty entry."
    assert headline("5:Ben 5:- 5:Cleo", 2, commit=0) == "S2 commits Ben’s order."
    assert headline("5:Ben 5:- 5:Cleo", 2, commit=2) == "Cleo gets her ticket for seat 14."


def test_a_read_waits_for_the_no_op_only_until_that_is_committed():
    def read(commit, does=explain, server=Paxos):
        state = leader("S2", 5, "5:a 5:- 5:b", commit=commit, extra={"noop_index": 2})
        return does(world(state, server=server), Read("S2", "r1"))

    assert read(1).text.endswith("Before S2 can answer the read, it must commit its no-op (entry 2).")
    assert kinds(read(2)) == ["takes_read"]
    assert kinds(read(2, as_if)) == kinds(read(3, as_if)) == kinds(read(1, as_if, Server)) == []
