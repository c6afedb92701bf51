"""What the reader is told about Paxos: whose term it is, what votes carry, and how each index of a log changes."""

from raft_lab import Paxos, PaxosShop, Server, with_quorums
from raft_lab.raft.messages import RequestVote, RequestVoteReply, VoteWithEntries
from raft_lab.raft.relatives.paxos import OwnTerms
from raft_lab.raft.state import Candidate, Leader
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
    leader,
    world,
)
from sim.told import S2, in_words, kinds


def vote(src, dst, term, log):
    return VoteWithEntries(src, dst, term, True, entries(log))


def ranges(sentence):
    """The facts about ranges of entries, each as its kind and the range."""
    return [f"{fact.kind} {fact.data['entries']}" for fact in sentence.facts if "entries" in fact.data]


def after_the_campaign(sentence):
    return " ".join(fact.text for fact in sentence.facts[kinds(sentence).index("campaigns") + 1 :])


# --- Terms and votes ---


def test_a_candidate_says_which_terms_it_skips():
    def skips(term, server=Paxos):
        return after_the_campaign(explain(world(follower("S2", term), size=5, server=server), Timeout("S2")))

    assert skips(6) == skips(6, OwnTerms) == S2.owns_term(term=7).text
    for term, skipped in [(5, "term 6"), (4, "terms 5 and 6"), (3, "terms 4 to 6"), (2, "terms 3 to 6")]:
        assert skips(term) == S2.skips_to_own_term(skipped=skipped, term=7).text
    assert skips(2, Server) == ""


def test_a_candidate_that_takes_another_term_is_not_said_to_own_it():
    def takes(term, name="S2"):
        before = world(follower(name, 1), outsiders="4", server=Paxos)
        return after_the_campaign(as_if(before, Timeout(name), current_term=term, voted_for=name, role=Candidate()))

    assert takes(3) == takes(4) == ""
    assert takes(5) == S2.owns_term(term=5).text  # it has skipped a term of its own, so this is not the next one
    assert takes(8) == S2.owns_term(term=8).text
    assert takes(2, "S4") == ""


def asked(log, last_index, last_term, candidate_has="", does=explain, src="S1", **outcome):
    before = world(follower("S2", 4, log), candidate("S1", 4, candidate_has), server=Paxos)
    return does(before, RequestVote(src, "S2", 4, last_index, last_term), **outcome)


def test_a_vote_says_why_raft_would_have_refused_it():
    votes, carries = S2.votes(candidate="S1"), S2.vote_carries_log(count="2 entries")
    assert asked("", 0, 0).text == votes.text
    assert asked("2:a 2:b", 1, 2).text == in_words(votes, S2.although_shorter(candidate="S1"), carries)
    for last_index in (2, 3):
        assert kinds(asked("2:a 2:b", last_index, 1)) == ["votes", "although_older", "vote_carries_log"]
    for last_index, last_term in [(2, 2), (3, 2), (1, 3)]:
        told = asked("2:a 2:b", last_index, last_term)
        assert (told.text, told.reason) == (in_words(votes, carries), S2.votes(when="vote_carries_log", term=4).reason)


def test_a_vote_names_one_or_two_commands_that_the_candidate_lacks():
    def carried(log, candidate_has="", **options):
        return asked(log, 0, 0, candidate_has, **options).reason

    def news(commands):
        return S2.votes(when="candidate_is_behind", candidate="S1", news_for_candidate=commands).reason

    def whole_log(candidate):
        return S2.votes(when="is_behind_and_gets_log", candidate=candidate).reason

    assert carried("2:a 2:-") == carried("2:b 2:a", "1:b") == carried("2:a 2:b", "1:x 1:b") == news("“a”")
    assert carried("2:a 2:b") == news("“a” and “b”")
    assert carried("2:a 2:b 2:c") == carried("2:a 2:a") == carried("2:-") == whole_log("S1")
    assert carried("2:a", src="S9") == whole_log("S9")


def test_a_vote_that_leaves_out_entries_is_not_said_to_carry_the_log():
    def sends(*messages, log="2:a 2:b", src="S1"):
        return asked(log, 0, 0, does=as_if, src=src, sends=messages)

    part = sends(append("S2", "S1", 4), vote("S2", "S1", 4, "2:-"))
    assert kinds(part) == ["votes", "although_shorter"]
    assert part.reason == S2.votes(when="candidate_is_behind", term=4, candidate="S1").reason
    assert kinds(sends(RequestVoteReply("S2", "S1", 4, True), log="2:a")) == kinds(part)
    twice = sends(vote("S2", "S1", 4, "2:a 2:b"), vote("S2", "S3", 4, "2:c"), RequestVoteReply("S2", "S1", 4, False))
    assert twice.reason == S2.votes(when="candidate_is_behind", candidate="S1", news_for_candidate="“a” and “b”").reason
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
    assert (
        caption(arrives("1:a", "2:a 2:b"))
        == S2.vote_brings(when="has_votes", sender="S1", news_in_vote="“b”", votes=2, needed=3).caption
    )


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
    assert own.reason == S2.proposes_again(commands="“b”", term=5).reason
    both = elected("1:a", "1:a 1:b")
    assert ranges(both) == ["takes_from_votes entry 2", "proposes_again entries 1 and 2", "appends_noop entry 3"]
    assert both.reason == S2.takes_from_votes(commands="“b”", those="it", term_now=5).reason
    assert ranges(elected("", "", reported=["1:a"]))[0] == "takes_from_votes entry 1"


def test_entries_that_are_taken_and_proposed_again_are_named_once():
    one, two = elected("", "1:a"), elected("", "1:a 1:b")
    for told, taken, them in [(one, "entry 1", "it"), (two, "entries 1 and 2", "them")]:
        expected = [S2.takes_from_votes(entries=taken), S2.proposes_them_again(them=them, term=5), S2.appends_noop()]
        assert [fact.text for fact in told.facts[-3:]] == [fact.phrase for fact in expected]
    assert two.reason == S2.takes_from_votes(commands="“a” and “b”", those="them", term_now=5).reason
    assert elected("", "1:a 1:-").reason == S2.takes_from_votes(commands="“a”", those="it", term_now=5).reason
    assert elected("", "1:-").reason == S2.takes_from_votes(entries="entry 1", it="it", term_now=5).reason
    gap = elected("1:x 1:b 1:y", "2:a 2:b 2:c", writes="5:a 1:b 5:c")
    assert ranges(gap)[2:6] == [
        f"{kind} entry {index}" for kind in ("takes_from_votes", "proposes_again") for index in (1, 3)
    ]


def test_a_new_leader_says_which_entry_it_has_chosen_over_which():
    def choice(*logs, **options):
        [fact] = [fact for fact in elected(*logs, **options).facts if "rival" in fact.data]
        return fact.text

    higher = S2.chooses_latest(index=2, chosen='"b"', chosen_term=3, rival='"a"', rival_term=2).text
    assert choice("1:x 2:a", "1:x 3:b") == choice("1:x 3:b", "1:x 2:a") == higher
    assert choice("1:x 1:c", "1:x 3:b", reported=["1:x 2:a", "1:x 1:b", "1:x"]) == higher
    assert choice("1:y 2:a", "1:x 3:b", commit=1) == higher
    older = S2.chooses_older(index=1, chosen='"a"', chosen_term=2, rival='"b"', rival_term=3).text
    assert choice("2:a", "3:b", writes="5:a") == older
    told = elected("1:x 2:a 1:y", "1:x 3:b")
    assert caption(told) == S2.chooses_latest(winner="“b”", index=2, chosen_term=3, loser="“a”", rival_term=2).caption
    assert ranges(told)[:2] == ["overwrites entry 2", "takes_from_votes entry 2"]


def choices(told):
    return [(fact.data["index"], fact.kind) for fact in told.facts if "rival" in fact.data]


def test_of_many_choices_three_are_told():
    told = elected("1:a 1:a 1:a 1:a 1:a", "2:b 2:b 2:b 2:b 2:b")
    assert choices(told) == [(index, "chooses_latest") for index in (1, 2, 3)]


def test_no_choice_is_told_if_the_terms_have_not_decided():
    assert choices(elected("2:a", "2:b")) == choices(elected("2:a", "3:b", writes="5:-")) == []


def test_only_votes_of_the_election_that_it_wins_count_as_known_to_a_leader():
    for term in (4, 6):
        assert choices(elected("1:b", "2:a", writes="5:b", term=term)) == []
    alone = with_quorums(Paxos, elect=1, commit=3)
    left_over = follower("S2", 4, "1:a", extra={"reported": (entries("3:b"),)})
    assert kinds(explain(world(left_over, server=alone), Timeout("S2")))[2:] == ["proposes_again", "appends_noop"]
    without_message = world(candidate("S2", 5, "1:a", extra={"reported": (entries("3:b"),)}), server=Paxos)
    assert choices(as_if(without_message, Timeout("S2"), role=Leader())) == [(1, "chooses_older")]


def test_a_subclass_may_keep_anything_in_the_fields_of_paxos():
    for reported in (None, [entries("3:b")], (list(entries("3:b")),), ((*entries("3:b"), "c"),)):
        before = world(candidate("S2", 5, extra={"reported": reported}), server=Paxos)
        assert kinds(as_if(before, vote("S1", "S2", 5, ""), role=Leader())) == ["vote_arrives", "leads"]
    for noop_index in ("two", None):
        before = world(leader("S2", 5, "5:a", commit=1, extra={"noop_index": noop_index}), server=Paxos)
        assert kinds(as_if(before, Read("S2", "r1"))) == ["runs_handler"]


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
    assert elected("1:a", "", writes="1:a 5:-").reason == S2.keeps_old_term(commands="“a”", term=5).reason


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
    assert receives("1:a 1:b", "4:a 4:c 4:d").text == in_words(
        S2.gives_new_term(entries="entry 1", term=4),
        S2.overwrites(entries="entry 2"),
        S2.stores_from(entries="entries 2 and 3", src="S1"),
    )
    assert ranges(receives("1:a 1:b 1:c 1:d", "4:b", (1, 1))) == [
        "gives_new_term entry 2",
        "keeps_rest entries 3 and 4",
    ]
    assert ranges(receives("1:a 1:b", "4:a")) == ["gives_new_term entry 1", "keeps_rest entry 2"]
    assert ranges(receives("1:a 1:b 1:c", "4:a 4:b 4:c")) == ["gives_new_term entries 1 to 3"]
    assert receives("1:a 1:b 4:c", "3:a 4:b 4:c").text == in_words(
        S2.gives_new_term(entries="entry 1", term=3), S2.gives_new_term(entries="entry 2", term=4)
    )
    assert kinds(receives("4:a 1:b", "4:a")) == ["has_already"]


def test_a_new_term_for_an_entry_is_explained_by_who_gave_it():
    assert (
        caption(receives("1:a 1:b 1:c", "4:b 4:c", (1, 1)))
        == S2.gives_new_term(when="is_proposed_again", renewed="“b” and “c”", term=4, sender="S1", it="them").caption
    )
    for term in (3, 5):
        assert receives("1:a", f"{term}:a").reason == S2.gives_new_term().reason
    assert S2.gives_new_term(when="keeps_rest", kept="“b”").reason in receives("1:a 1:b", "4:a").reason
    assert S2.gives_new_term(when="keeps_rest", kept="entry 2").reason in receives("1:a 1:-", "4:a").reason
    assert (
        caption(receives("1:a", "4:b"))
        == S2.overwrites(when="stores_from", erased="“a”", src="S1", stored="“b”").caption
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
    assert by_itself("1:a 1:b 4:-").headline == S2.stores(thing="a no-op").headline
    assert (ranges(by_itself("1:a 4:b")), by_itself("1:a 4:b").reason) == (
        ["gives_new_term entry 2"],
        S2.gives_new_term().reason,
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

    assert reason("2:x 4:b") == S2.stores_from(src="S1", copies="3 of 3").reason
    two = {reason("1:a"), reason("1:a 2:c"), reason("1:a 4:c"), reason("1:a 4:b", written="1:a")}
    assert two == {S2.stores_from(src="S1", copies="2 of 3").reason}
    assert (
        reason("1:a 2:b")
        == reason("1:a 5:b")
        == S2.stores_from(src="S1", entry_term=4, copies_with_term="2 of 3").reason
    )
    assert reason("1:a", "4:b 4:c") == S2.stores_from(src="S1", it="them", last_index=3).reason
    assert reason("1:a", "3:b 4:-") == S2.stores_from(src="S1", entry_term=3, copies_with_term="1 of 3").reason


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

    assert headline("5:- 5:-", 2, commit=0) == S2.commits(thing="the no-op").headline
    assert headline("5:- 5:-", 2, commit=1) == S2.commits(thing="its no-op").headline
    assert headline("5:Ben 5:- 5:Cleo", 2, commit=0) == S2.commits(thing="Ben's order").headline
    assert headline("5:Ben 5:- 5:Cleo", 2, commit=2) == "Cleo gets her ticket for seat 14."


def test_a_read_waits_for_the_no_op_only_until_that_is_committed():
    def read(commit, does=explain, server=Paxos):
        state = leader("S2", 5, "5:a 5:- 5:b", commit=commit, extra={"noop_index": 2})
        return does(world(state, server=server), Read("S2", "r1"))

    assert read(1).text.endswith(S2.read_waits_for_noop(index=2).text)
    assert kinds(read(2)) == ["takes_read"]
    assert kinds(read(2, as_if)) == kinds(read(3, as_if)) == kinds(read(1, as_if, Server)) == ["runs_handler"]
