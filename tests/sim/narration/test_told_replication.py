"""What the reader is told when entries are sent, stored, erased, confirmed, committed and compacted."""

from raft_lab import Server, Shop, with_quorums, with_rules, without
from raft_lab.raft.messages import InstallSnapshot, InstallSnapshotReply, RequestVoteReply
from raft_lab.raft.state import Follower
from raft_lab.sim.actions import Compact, Heartbeat, Propose, Reconfigure, WriteDisk
from raft_lab.sim.recording import recorded
from sim.caption_reading import readings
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
    refusal,
    servers,
    world,
)
from sim.told import S1, S2, S4, in_words, kinds

SLOW_DISK = with_rules(Server, "slow disk")
FLEXIBLE = with_quorums(Server, elect=2, commit=2)


def receives(log, text, after=(0, 0), commit=0, others=(), **options):
    """S2 has this log, and receives the entries in `text` from S1, the leader of term 3."""
    before = world(follower("S2", 3, log), *others, **options)
    return explain(before, append("S1", "S2", 3, text, after=after, commit=commit))


def confirmed(log, up_to, *, holders="1", after=0, size=3, server=Server, does=explain, outcome=None, **fields):
    """S2 leads term 3, and the `holders` have its whole log. S1 confirms the log up to an index."""
    others = [follower(name, 3, log) for name in sorted(servers(holders))]
    before = world(leader("S2", 3, log, **fields), *others, size=size, server=server)
    return does(before, confirmation("S1", "S2", 3, up_to, after=after), **outcome or {})


# --- A follower receives entries ---


def test_a_heartbeat_says_whether_it_resets_the_timer():
    assert receives("", "").text == in_words(S2.hears(src="S1"), S2.restarts_timer())
    assert as_if(world(follower("S2", 3)), append("S1", "S2", 3)).text == S2.hears(src="S1").text


def test_a_follower_names_the_entries_that_are_new_to_it():
    assert receives("1:a", "1:a 3:b").text == S2.stores_from(entries="entry 2", src="S1").text
    assert receives("", "1:a 3:b").text == S2.stores_from(entries="entries 1 and 2", src="S1").text
    assert receives("1:a", "3:b 3:c 3:d", (1, 1)).text == S2.stores_from(entries="entries 2 to 4", src="S1").text
    assert caption(receives("1:a 3:b", "1:a")) == S2.has_already(cargo="“a”", src="S1").caption
    assert receives("1:a 3:b", "1:a 3:b").headline == S2.has_already().headline


def test_a_caption_names_one_entry_or_one_command_or_two_commands():
    for text, stored in [
        ("3:a", "“a”"),
        ("3:-", "a no-op"),
        ("3:{12}", "the new configuration"),
        ("3:{123}{12}", "the joint configuration"),
        ("3:session", "entry 1"),
        ("3:- 3:Ben 3:session", "Ben’s order"),
        ("3:a 3:- 3:b", "“a” and “b”"),
        ("3:a 3:a", "entries 1 and 2"),
        ("3:a 3:a 3:b", "entries 1 to 3"),
        ("3:a 3:b 3:c", "entries 1 to 3"),
        ("3:- 3:-", "entries 1 and 2"),
        ("3:- 3:- 3:- 3:- 3:- 3:a", "“a”"),
        ("3:- 3:- 3:- 3:- 3:- 3:- 3:a", "entries 1 to 7"),
        ("3:- 3:- 3:- 3:- 3:- 3:- 3:- 3:a", "entries 1 to 8"),
    ]:
        expected = S2.stores_from(entries=stored) if stored.startswith("entr") else S2.stores_from(stored=stored)
        assert receives("", text).headline == expected.headline


def test_a_stored_entry_is_counted_on_the_disks_of_the_voters():
    def reason(log, text, *others, **options):
        return receives(log, text, (len(log.split()), 1), others=others, size=5, **options).reason

    others = (leader("S1", 3, "1:- 3:a"), follower("S3", 3, "1:- 3:a", written="1:-"), follower("S4", 3, "1:- 2:b"))
    assert reason("1:-", "3:a", *others) == S2.stores_from(src="S1", copies="2 of 5").reason
    learner = follower("S3", 3, "1:{12}+3 3:a")
    assert reason("1:{12}+3", "3:a", learner) == S2.stores_from(src="S1", copies="1 of 2").reason
    assert reason("1:{13}+2", "3:a") == S2.stores_from(src="S1", it="it", last_index=2).reason
    joint = "1:{123}{2345}"
    assert (
        reason(joint, "3:a", leader("S1", 3, f"{joint} 3:a"))
        == S2.stores_from(old_copies="2 of 3", new_copies="1 of 4").reason
    )
    assert reason("1:a", "3:-") == S2.stores_from(when="is_no_op", copies="1 of 5").reason
    assert reason("1:a", "3:b 3:c") == S2.stores_from(src="S1", it="them", last_index=3).reason
    assert (
        reason("1:a", "3:session", server=SLOW_DISK) == S2.stores_from(when="waits_for_disk", src="S1", it="it").reason
    )
    assert reason("1:a", "3:b", server=SLOW_DISK) == S2.stores_from(when="waits_for_disk", src="S1", it="it").reason


def test_a_stored_entry_is_called_committed_only_if_the_commit_index_has_reached_it():
    def is_called_committed(text, commit):
        return bool(readings(receives("1:-", text, (1, 1), commit), "reason", "stores_from:knows_committed"))

    assert [is_called_committed("3:a 3:-", commit) for commit in (1, 2, 3)] == [False, True, True]
    assert [is_called_committed("3:a 3:b", commit) for commit in (2, 3)] == [False, True]


def test_a_conflict_names_what_is_erased_and_what_replaces_it():
    one = receives("1:a 2:b", "3:c", (1, 1))
    assert one.text == in_words(S2.deletes(entries="entry 2"), S2.stores_from(entries="entry 2", src="S1"))
    assert caption(one) == S2.deletes(when="stores_from", erased="“b”", src="S1", stored="“c”").caption
    many = receives("1:a 2:b 2:c 2:d", "3:e 3:f", (1, 1))
    assert many.text == in_words(
        S2.deletes(entries="entries 2 to 4"), S2.stores_from(entries="entries 2 and 3", src="S1")
    )
    assert (
        caption(many)
        == S2.deletes(when="stores_from", entries="entries 2 to 4", src="S1", stored="“e” and “f”").caption
    )
    assert receives("2:b", "3:a").reason == S2.deletes(when="stores_from", src="S1", stored="“a”").reason
    assert receives("2:a", "3:a").reason == S2.deletes(when="stores_from", src="S1").reason


def test_entries_that_are_erased_without_a_conflict_are_told_as_such():
    needless = receives("1:a 3:b", "1:a", server=without(Server, "truncate only at a conflict"))
    assert needless.text == S2.deletes_needlessly(entries="entry 2").text
    by_itself = as_if(world(follower("S2", 3, "1:a 3:b")), Compact("S2"), log="1:a")
    assert caption(by_itself) == S2.deletes(erased="“b”", last_index=1).caption
    assert by_itself.text == S2.deletes(entries="entry 2").text


def test_the_shop_names_the_orders_among_the_entries():
    def text(log, sent):
        return receives(log, sent, server=Shop).text

    ben, cleo = "3:buy_14_Ben", "3:buy_14_Cleo"
    assert text("", ben) == S2.stores_from(entries="Ben's order (entry 1)", src="S1").text
    assert (
        text("", f"{ben} {cleo}")
        == S2.stores_from(entries="entries 1 and 2 (Ben's order and Cleo's order)", src="S1").text
    )
    assert text("", f"{ben} {ben}") == S2.stores_from(entries="entries 1 and 2 (Ben's order)", src="S1").text
    assert text("", f"3:- {ben}") == S2.stores_from(entries="entries 1 and 2 (with Ben's order)", src="S1").text
    assert text("", f"3:- 3:a {ben}") == S2.stores_from(entries="entries 1 to 3 (with Ben's order)", src="S1").text
    assert text("2:buy_14_Dan", "3:a") == in_words(
        S2.erases(entries="Dan's order (entry 1)"), S2.stores_from(entries="entry 1", src="S1")
    )
    committed = confirmed(ben, 1, server=Shop)
    assert committed.text.endswith(S2.commits(entries="Ben's order (entry 1)", holders="S1 and S2").text)


def test_a_failed_consistency_check_says_whether_the_entry_is_missing_or_different():
    assert receives("1:a", "", (2, 3)).text == S2.log_too_short(what=S1.message("Heartbeat"), prev=2).text
    differs = S2.other_term(what=S1.message("AppendEntries"), message="S1's message", prev=2, theirs=3, mine=2)
    for log in ("1:a 2:b", "1:a 2:b 3:c"):
        told = receives(log, "3:d", (2, 3))
        assert (told.text, told.headline) == (differs.text, differs.headline)
    anyway = as_if(world(follower("S2", 3, "1:a")), append("S1", "S2", 3, after=(1, 1)), sends=[refusal("S2", "S1", 3)])
    assert anyway.text == S2.receives(what=S1.message("Heartbeat")).text
    assert anyway.headline == S2.receives(what=S1.message("Heartbeat")).headline


def test_a_server_that_ignores_entries_is_not_said_to_have_them():
    def ignored(log, term=3, snapshot=0, sends=(), server=Server):
        before = world(follower("S2", term, log, snapshot=snapshot), server=server)
        return as_if(before, append("S1", "S2", term, "1:b 1:c", after=(1, 1)), sends=sends).text

    has_all = S2.has_already(src="S1").text
    assert ignored("1:a", term=1) == S2.does_not_store(index=2, src="S1").text
    assert ignored("1:a 1:b") == ignored("1:a 1:b", snapshot=2) == S2.does_not_store(index=3, src="S1").text
    assert ignored("1:a 2:b") == ignored("1:a 0:b") == S2.does_not_store(index=2, src="S1").text
    assert ignored("1:a 1:b 1:c") == has_all
    assert ignored("1:a", term=0) == has_all  # only servers without a log stay in term 0
    assert ignored("1:a", server=recorded(True)) == has_all  # a recording may lack the reply and the log
    confirms = [confirmation("S2", "S1", 3, 3)]
    assert ignored("1:a", sends=confirms, server=FLEXIBLE) == S2.does_not_store(index=2, src="S1").text


def test_an_entry_of_a_rival_leader_with_the_same_term_is_mistaken_for_the_own():
    flexible = receives("1:a 3:b", "3:c", (1, 1), server=FLEXIBLE)
    assert receives("1:a 3:b", "3:c", (1, 1)).text == flexible.text
    assert flexible.text == S2.mistakes_entry(index=2, src="S1").text
    for log, text, previous, index in [("3:b", "3:c", (0, 0), 1), ("1:a 3:b 3:c 3:d", "3:b 3:e", (1, 1), 3)]:
        assert receives(log, text, previous).headline == S2.mistakes_entry(index=index, src="S1").headline
    compacted = explain(world(follower("S2", 3, "1:a 1:b 3:c", snapshot=2)), append("S1", "S2", 3, "1:a 1:b 3:d"))
    assert compacted.headline == S2.mistakes_entry(index=3, src="S1").headline
    for log in ("", "1:b", "3:b"):
        kept = as_if(
            world(follower("S2", 3, log)), append("S1", "S2", 3, "2:c"), sends=[confirmation("S2", "S1", 3, 1)]
        )
        assert not readings(kept, "headline", "mistakes_entry")


def test_a_leader_steps_down_for_a_rival_only_in_its_own_term_and_with_unsafe_quorums():
    def hears(term, server=FLEXIBLE):
        return explain(world(leader("S2", 3, "1:a"), server=server), append("S1", "S2", term))

    assert hears(3).text.endswith(f"{S2.steps_down(term=3).phrase} {S2.because_rival(rival='S1').phrase}.")
    assert "because_rival" not in kinds(hears(4)) + kinds(hears(3, Server))
    for message in (append("S1", "S2", 2), RequestVoteReply("S1", "S2", 3, True)):
        assert kinds(as_if(world(leader("S2", 3), server=FLEXIBLE), message, role=Follower()))[-1] == "steps_down"


# --- A follower learns what is committed ---


def test_a_follower_learns_of_commits_from_the_leader():
    def learns(log, commit, had=0):
        before = world(follower("S2", 3, log, commit=had))
        return explain(before, append("S1", "S2", 3, after=(len(log.split()), 1), commit=commit))

    assert S2.learns_one_commit(entries="entry 2").phrase in learns("1:a 1:b 1:c", 2, had=1).text
    assert learns("1:a 1:b 1:c", 2, had=1).headline == S2.learns_one_commit(thing="“b”").headline
    assert S2.learns_commit(entries="entries 1 to 3").phrase in learns("1:a 1:b 1:c", 9).text
    assert learns("1:a 1:b", 2).headline == S2.learns_commit(entries="entries 1 and 2").headline
    assert learns("1:-", 1).headline == S2.learns_one_commit(thing="the no-op").headline
    assert kinds(learns("1:a", 1, had=1)) == ["hears", "restarts_timer"]


def test_a_commit_that_no_leader_has_announced_is_only_a_belief():
    before = world(follower("S2", 3, "1:a 1:b"))
    for event in (append("S1", "S2", 3, commit=1), Compact("S2")):
        told = as_if(before, event, commit_index=2)
        assert S2.believes_commit(entries="entries 1 and 2").phrase in told.text
    beyond_its_log = as_if(world(follower("S2", 3, "1:a", commit=1)), Compact("S2"), commit_index=2)
    assert beyond_its_log.headline == S2.believes_commit(entries="entry 2").headline


def test_a_follower_that_commits_something_else_than_its_leader_is_told_so():
    def learns(sender, log="3:a 3:b 3:c", server=FLEXIBLE, src="S1"):
        before = world(sender, follower("S2", 3, log), server=server)
        fact = explain(before, append(src, "S2", 3, after=(3, 3), commit=2)).facts[-1]
        return fact.data["differing"] if fact.kind == "misreads_commit" else fact.kind

    assert learns(leader("S1", 3, "3:x 3:y")) == 1
    assert learns(leader("S1", 3, "3:a 3:y")) == learns(leader("S1", 3, "3:x 3:y", snapshot=1)) == 2
    for sender in (
        leader("S1", 3, "3:a 3:b 3:z"),
        follower("S1", 3, "3:x"),
        leader("S1", 4, "3:x"),
        leader("S1", 2, "2:x"),
    ):
        assert learns(sender) == "learns_commit"
    assert learns(leader("S1", 3, "3:x"), server=Server) == learns(leader("S1", 3, "3:x"), src="S9") == "learns_commit"
    without_own_term = world(leader("S1", 3, "1:x"), follower("S2", 3, "1:a"), server=FLEXIBLE)
    assert kinds(explain(without_own_term, append("S1", "S2", 3, after=(1, 1), commit=1)))[-1] == "misreads_commit"
    empty = world(leader("S1", 3, "3:x"), follower("S2", 3), server=FLEXIBLE)
    assert kinds(as_if(empty, append("S1", "S2", 3, commit=1), commit_index=1))[-1] == "learns_one_commit"


def test_a_leader_that_follows_a_rival_learns_of_commits_like_a_follower():
    told = explain(world(leader("S2", 3, "1:a")), append("S1", "S2", 3, "3:b", after=(1, 1), commit=1))
    assert kinds(told) == ["stores_from", "learns_one_commit", "steps_down"]


# --- A leader gets an answer ---


def test_only_a_reply_without_news_and_entries_is_the_answer_to_a_heartbeat():
    def first_fact(known, up_to, after):
        return kinds(confirmed("1:a 3:b 3:c", up_to, after=after, commit=3, match={"S1": known}))[0]

    assert first_fact(2, 2, 2) == first_fact(3, 2, 2) == "answers_heartbeat"
    assert first_fact(1, 2, 2) == first_fact(2, 2, 1) == first_fact(2, 1, 2) == "peer_stores"
    stranger = explain(world(leader("S2", 3), outsiders="4"), confirmation("S4", "S2", 3, 0))
    assert kinds(stranger) == ["peer_stores"]


def test_a_confirmation_names_the_entry_that_it_brings():
    def headline(log, up_to, after):
        return confirmed(log, up_to, after=after, size=5).headline

    assert (
        headline("3:a 3:b 3:c", 2, 1)
        == headline("3:a 3:b 3:c", 2, 2)
        == S2.peer_stores(peer="S1", thing="“b”").headline
    )
    assert headline("3:a 3:b 3:-", 3, 1) == S2.peer_stores(peer="S1", thing="“b”").headline
    assert headline("3:a 3:b 3:c", 3, 1) == S2.peer_stores(peer="S1", match=3).headline
    assert headline("3:-", 1, 0) == S2.peer_stores(peer="S1", thing="the no-op").headline
    of_snapshot = explain(
        world(leader("S2", 3, "3:a 3:b", commit=2, match={"S1": 1})), InstallSnapshotReply("S1", "S2", 3, 1)
    )
    assert caption(of_snapshot) == S2.peer_stores(when="knows_thing_committed", peer="S1", thing="“a”").caption


def test_a_leader_counts_the_copies_that_it_knows_of():
    def reason(log="3:a 3:b 3:c", size=7, after=1, **options):
        return confirmed(log, 2, after=after, size=size, **options).reason

    assert reason() == S2.peer_stores(when="counts_majorities", known_copies="2 copies", copies_needed=4).reason
    assert (
        reason(size=9, match={"S3": 3, "S4": 1})
        == S2.peer_stores(when="counts_majorities", known_copies="3 copies", copies_needed=5).reason
    )
    assert (
        reason("3:a 3:b", after=0)
        == S2.peer_stores(when="counts_majorities", known_copies="2 copies", copies_needed=4).reason
    )
    assert (
        reason("3:{1345} 3:b")
        == S2.peer_stores(when="counts_majorities", known_copies="1 copy", copies_needed=3).reason
    )
    assert (
        reason(server=with_quorums(Server, elect=5, commit=3))
        == S2.peer_stores(known_copies="2 copies", copies_needed=3).reason
    )
    assert reason("3:{345}+1 3:b") == S2.peer_stores(peer="S1").reason
    assert reason("3:{123}{456} 3:b") == S2.peer_stores(when="old_voters").reason
    assert reason(commit=2) == S2.peer_stores(when="knows_thing_committed").reason
    assert reason(commit=2, after=0) == S2.peer_stores(when="knows_committed").reason
    for match in ({}, {"S3": 2}):  # it has enough copies, and no reason not to commit
        assert reason(size=3, does=as_if, match={"S1": 2, **match}) == S2.peer_stores(peer="S1").reason


def test_a_confirmation_of_a_rivals_entry_is_told_as_a_misunderstanding():
    def reason(theirs, server=FLEXIBLE, src="S1"):
        before = world(leader("S2", 3, "3:a", commit=1), follower("S1", 3, theirs), server=server)
        return explain(before, confirmation(src, "S2", 3, 1)).reason

    assert reason("3:b") == S2.peer_stores(thing="“a”", peer="S1", instead_at_sender="“b”").reason
    usual = {reason("3:a"), reason("2:b"), reason("4:b"), reason(""), reason("3:b", Server), reason("3:b", src="S9")}
    assert usual == {S2.peer_stores(when="knows_thing_committed").reason}
    assert confirmed("3:a 3:b", 2, commit=2, server=FLEXIBLE).headline == S2.peer_stores(peer="S1", match=2).headline


def test_a_leader_goes_back_after_a_refusal_unless_it_is_late_or_contradicts_a_confirmation():
    def refused(after, match, next_index, src="S1"):
        state = leader("S2", 3, "1:a 3:b 3:c 3:d", match={"S1": match}, next_index={"S1": next_index})
        return explain(world(state, outsiders="4"), refusal(src, "S2", 3, after=after, lacks=2)).text

    assert refused(3, 0, 4) == S2.retries(peer="S1", next=2).text
    assert refused(2, 2, 3) == S2.stays_there(peer="S1", match=2).text
    for late in [(1, 2, 3), (3, 2, 3), (2, 2, 4), (2, 2, 2)]:
        assert refused(*late) == S2.known_refusal(what=S1.message("AppendEntriesRefusal")).text
    assert refused(3, 0, 4, src="S4") == S2.known_refusal(what=S4.message("AppendEntriesRefusal")).text


def test_a_former_leader_ignores_replies_unless_its_handlers_are_wrong():
    former, reply = world(follower("S2", 3, "1:a 1:b"), follower("S1", 3, "1:a 1:b")), confirmation("S1", "S2", 3, 2)
    assert explain(former, reply).text == S2.ignores_as_no_leader(what=S1.message("AppendEntriesReply")).text
    assert kinds(as_if(former, reply, commit_index=1)) == ["peer_stores", "believes_commit"]
    assert as_if(former, reply, voted_for="S3").reason == S2.peer_stores(peer="S1").reason
    steps_down = as_if(world(leader("S2", 3)), refusal("S1", "S2", 3), role=Follower())
    assert kinds(steps_down) == ["known_refusal", "steps_down"]


# --- A leader does not commit ---


def test_a_majority_for_an_entry_of_an_earlier_term_is_not_enough():
    held = confirmed("1:- 2:a 3:-", 2, after=1, commit=1)
    assert held.text.endswith(S2.majority_of_old_term(index=2, term=2).text)
    assert held.headline == S2.majority_of_old_term(share="Two of three", thing="“a”").headline
    assert (
        confirmed("2:a", 1, holders="13").headline == S2.majority_of_old_term(share="All three", thing="“a”").headline
    )
    assert confirmed("2:a", 1, size=2).headline == S2.majority_of_old_term(share="Both", thing="“a”").headline
    assert confirmed("2:a", 5).facts[-1].data == {"index": 1, "term": 2}  # S1 confirms more than there is
    assert kinds(confirmed("2:a", 1, server=FLEXIBLE)) == ["peer_stores", "quorum_of_old_term"]


def test_the_term_of_an_entry_is_not_blamed_if_it_is_not_the_reason():
    any_term = without(Server, "current-term commit")
    for told in (
        confirmed("2:a", 1, size=5),  # no majority has it
        confirmed("3:a", 1, holders="13", size=5),  # a majority has it, but the leader does not know that
        confirmed("2:a", 1, holders="13", size=5, server=any_term),
        confirmed("2:a 3:b", 1, commit=1),
        confirmed("2:a 3:b", 1, commit=2),
        confirmed("2:a 2:b 3:c", 1, snapshot=2),
        explain(world(leader("S2", 3, "2:a"), follower("S1", 3, "2:a", commit=1)), confirmation("S1", "S2", 3, 1)),
    ):
        assert kinds(told) == ["peer_stores"]
    one_more = world(leader("S2", 3, "2:a 2:b"), follower("S1", 3, "2:a 2:b", commit=1))
    assert kinds(explain(one_more, confirmation("S1", "S2", 3, 2))) == ["peer_stores", "majority_of_old_term"]


def test_a_leader_waits_for_its_own_disk_only_if_that_lacks_the_confirmed_entry():
    def waits(written, **options):
        return confirmed("3:a 3:b 3:c", 2, size=5, server=SLOW_DISK, written=written, **options)

    assert waits("3:a").text.endswith(S2.waits_for_own_disk(index=2).text)
    assert kinds(waits("3:a 3:b")) == kinds(waits("3:a", commit=2)) == kinds(waits("", commit=3)) == ["peer_stores"]
    assert (
        waits("3:a 3:b").reason
        == S2.peer_stores(when="counts_majorities", known_copies="2 copies", copies_needed=3).reason
    )
    committed_earlier = follower("S1", 3, "3:a 3:b", commit=2)
    unwritten = world(leader("S2", 3, "3:a 3:b", written="3:a"), committed_earlier, size=5, server=SLOW_DISK)
    assert (
        explain(unwritten, confirmation("S1", "S2", 3, 2)).reason
        == S2.peer_stores(when="counts_majorities", known_copies="1 copy", copies_needed=3).reason
    )


# --- A leader commits ---


def test_a_commit_names_the_majority_that_the_leader_knows_of():
    told = confirmed("1:a 3:b 3:c 3:d", 3, holders="134", size=5, commit=1, match={"S3": 4, "S4": 2})
    assert told.text.endswith(S2.commits(entries="entries 2 and 3", holders="S1, S2 and S3").text)
    assert caption(told) == S2.commits(entries="entries 2 and 3", majority_list="S1, S2 and S3", it="them").caption
    learner = confirmed("3:{12}+3 3:a", 2, holders="13", commit=1, match={"S3": 2})
    assert learner.text.endswith(S2.commits(entries="entry 2", holders="S1 and S2").text)
    all_have_it = world(follower("S1", 3, "3:a"), leader("S2", 3, "3:a"), follower("S3", 3, "3:a"))
    assert explain(all_have_it, confirmation("S3", "S2", 3, 1)).text.endswith(
        S2.commits(entries="entry 1", holders="S2 and S3").text
    )


def test_a_caption_lists_at_most_five_copies():
    def reason(holders, size):
        return confirmed("3:-", 1, holders=holders, size=size, match=dict.fromkeys(servers(holders[1:]), 1)).reason

    assert reason("1345", 9) == S2.commits(majority_list="S1, S2, S3, S4 and S5", it="it").reason
    assert reason("13456", 10) == S2.commits(it="it").reason


def test_a_commit_of_an_older_command_is_explained_by_the_newer_entry():
    newer = S2.commits(when="is_committed_by_newer_entry", thing="“a”")
    for log in ("2:a 3:-", "2:a 3:- 3:b"):
        assert caption(confirmed(log, 2)) == newer.caption
    assert (
        confirmed("2:a 3:-", 2, server=FLEXIBLE).reason
        == S2.commits_by_quorum(when="is_committed_by_newer_entry").reason
    )
    for told, thing in [(confirmed("3:a 3:-", 2), "“a”"), (confirmed("3:-", 1), "its no-op")]:
        assert caption(told) == S2.commits(thing=thing, majority_list="S1 and S2", it="it").caption
    assert confirmed("2:a 2:b 3:-", 3).reason == S2.commits(majority_list="S1 and S2", it="them").reason


def test_a_commit_by_counting_copies_of_an_earlier_term_is_told_as_such():
    for log in ("1:a 2:-", "1:a 2:- 3:b"):
        told = confirmed(log, 2, commit=1, server=without(Server, "current-term commit"))
        assert told.text.endswith(S2.commits_old_term(entries="entry 2", term=2).text)
        assert caption(told) == S2.commits_old_term(thing="the no-op", term=2, term_now=3).caption


def test_a_commit_without_enough_copies_names_those_that_there_are():
    def hasty(log, commit_index, **options):
        told = confirmed(log, 1, does=as_if, outcome={"commit_index": commit_index}, **options)
        return told.text.removeprefix(S2.peer_stores(peer="S1", match=1).text + " ")

    assert hasty("3:a", 1, size=4) == (
        S2.commits_without_majority(entries="entry 1", voters="S1, S2, S3 and S4", holders="S1 and S2").text
    )
    assert hasty("3:a", 2).endswith(
        S2.commits_without_majority(entries="entries 1 and 2", voters="S1, S2 and S3", holders="none of them").text
    )
    assert hasty("3:{123}{245}", 1, size=5) == (
        S2.commits_without_joint_majority(entries="entry 1", voters="S2, S4 and S5", holders="S2").text
    )
    assert hasty("3:a", 1, size=5, holders="13").endswith(S2.commits(entries="entry 1", holders="S1, S2 and S3").text)
    three = with_quorums(Server, elect=1, commit=3)
    assert hasty("3:a", 1, server=three) == (
        S2.commits_without_quorum(entries="entry 1", needed="3 copies", holders="S1 and S2").text
    )
    joint = confirmed("3:{123}{245}", 1, size=5, does=as_if, outcome={"commit_index": 1})
    assert kinds(joint)[-1] == "commits_without_joint_majority"


def test_with_flexible_quorums_a_commit_needs_no_majority():
    told = confirmed("3:a", 1, size=5, server=with_quorums(Server, elect=4, commit=2))
    assert told.text.endswith(S2.commits_by_quorum(entries="entry 1", holders="S1 and S2", needed="2 copies").text)


def test_the_leaders_own_disk_or_a_vote_can_complete_a_commit():
    writing = leader("S2", 3, "3:a", written="", match={"S1": 1})
    told = explain(
        world(writing, follower("S1", 3, "3:a"), follower("S3", 3, "3:a"), server=SLOW_DISK), WriteDisk("S2")
    )
    assert told.text == in_words(S2.disk_written(), S2.commits(entries="entry 1", holders="S1 and S2"))
    one_copy = world(candidate("S2", 3, "1:a"), server=with_quorums(Server, elect=2, commit=1))
    assert explain(one_copy, RequestVoteReply("S1", "S2", 3, True)).text.endswith(
        S2.commits_by_quorum(entries="entries 1 and 2", holders="S2", needed="1 copy").text
    )


# --- Changes of the members ---


def test_a_change_of_members_names_the_groups_and_the_learners():
    before = world(leader("S2", 3, "3:-", commit=1), outsiders="4")
    joint = explain(before, Reconfigure("S2", servers("12")))
    assert joint.text == S2.appends_joint(configuration="{S1, S2, S3} and {S1, S2}").text
    assert joint.reason == S2.appends_joint(old_voters="S1, S2 and S3", new_voters="S1 and S2").reason
    assert (
        explain(before, Reconfigure("S2", servers("12"), single=True)).reason
        == S2.appends_configuration(new_voters="S1 and S2").reason
    )
    learner = explain(before, Reconfigure("S2", servers("123"), servers("4")))
    assert learner.reason == S2.appends_configuration(new_voters="S1, S2 and S3", learners="S4").reason
    assert kinds(as_if(before, Reconfigure("S2", servers("12")))) == ["does_nothing"]


def test_a_commit_before_the_joint_configuration_also_needs_both_majorities():
    told = confirmed("3:a 3:{123}{245}", 1, holders="14", size=5, match={"S4": 1})
    assert told.text.endswith(S2.commits_joint(entries="entry 1", old_holders="S1 and S2", holders="S2 and S4").text)


def test_one_reply_can_commit_under_the_joint_configuration_and_then_under_the_new_one():
    def told(log, up_to, **fields):
        facts = confirmed(log, up_to, **fields).facts[1:]
        return [f"{fact.kind} {fact.data.get('entries', '')}".strip() for fact in facts]

    assert told("3:- 3:{123}{12}", 2, commit=1) == ["commits_joint entry 2", "appends_configuration"]
    assert told("3:{123}{2}", 1) == ["commits_joint entry 1", "appends_configuration", "commits_alone entry 2"]
    assert told("3:{123}{2} 3:a", 1) == [
        "commits_joint entry 1",
        "appends_configuration",
        "commits_alone entries 2 and 3",
    ]
    assert told("3:{123}{2} 3:a 3:b", 2) == [
        "commits_joint entries 1 and 2",
        "appends_configuration",
        "commits_alone entries 3 and 4",
    ]


def test_a_leader_that_leaves_the_joint_configuration_too_early_is_told_so():
    def told(log, new_log, commit_index, commit=0):
        outcome = {"log": new_log, "commit_index": commit_index}
        before = world(leader("S2", 3, log, commit=commit))
        facts = as_if(before, Heartbeat("S2"), **outcome).facts[1:]
        return [f"{fact.kind} {fact.data.get('entries', '')}".strip() for fact in facts]

    joint, too_early, appends = "3:{123}{2}", "commits_without_joint_majority", "appends_configuration"
    assert told(f"{joint} 3:a", f"{joint} 3:a 3:{{2}}", 3) == [
        f"{too_early} entries 1 and 2",
        appends,
        "commits_alone entry 3",
    ]
    assert told(f"{joint} 3:a", f"{joint} 3:a 3:{{2}}", 1) == [f"{too_early} entry 1", appends]
    assert told(joint, f"{joint} 3:{{2}}", 2, commit=1) == [appends, "commits_alone entry 2"]
    assert told("3:a", f"3:a {joint} 3:{{2}}", 3) == [
        "stores entries 2 and 3",
        f"{too_early} entries 1 and 2",
        "commits_alone entry 3",
    ]
    assert told("3:a", "3:a 3:{2}", 1) == [appends, "commits_alone entry 1"]
    assert told("3:{2}", "3:{2} 3:a", 1) == ["commits_alone entry 1", "stores entry 2"]
    assert told("3:{2}", "3:{2} 3:a", 2) == ["stores entry 2", "commits_alone entries 1 and 2"]


def test_a_request_that_replaces_a_joint_configuration_commits_nothing_under_it():
    before = world(leader("S2", 3, "3:{123}{12}"))
    told = as_if(before, Reconfigure("S2", servers("2")), log="3:{123}{12} 3:{2}", commit_index=2)
    assert told.text.endswith(
        in_words(
            S2.appends_configuration(configuration="{S2}"), S2.commits_alone(entries="entries 1 and 2", holders="S2")
        )
    )


def test_a_leader_that_commits_its_own_removal_hands_over_and_steps_down():
    told = confirmed("3:{134}", 1, holders="134", size=4, match={"S3": 1})
    assert told.text.endswith(
        in_words(
            S2.commits(entries="entry 1", holders="S1 and S3"),
            S2.hands_over(to="S1"),
            S2.steps_down(term=3),
            S2.is_removed(),
        )
    )


def test_a_leader_that_steps_down_for_another_reason_is_not_called_removed():
    leaving = world(leader("S2", 3, "3:{13}"))
    assert kinds(as_if(leaving, Heartbeat("S2"), role=Follower()))[-1] == "steps_down"
    assert "is_removed" not in kinds(explain(leaving, append("S1", "S2", 4, after=(1, 3), commit=1)))
    voter = confirmed("3:a", 1, does=as_if, outcome={"role": Follower(), "commit_index": 1})
    assert kinds(voter) == ["peer_stores", "commits", "steps_down"]


def test_entries_that_a_server_makes_up_are_told_by_what_they_are():
    def appends(log, snapshot=0):
        return as_if(world(follower("S2", 3, "1:{123}")), Compact("S2"), log=f"1:{{123}} {log}", snapshot=snapshot)

    assert kinds(appends("3:-")) == kinds(appends("3:-", snapshot=1))[:1] == ["appends_noop"]
    assert kinds(appends("3:-", snapshot=2))[-1] == "compacts"
    assert caption(appends("3:a")) == S2.stores(thing="“a”", last_index=2).caption
    assert appends("3:a 3:-").text == appends("3:a 3:{12}").text == S2.stores(entries="entries 2 and 3").text
    assert as_if(world(), Compact("S2")).text == S2.does_nothing().text


# --- Snapshots ---


def test_a_snapshot_is_installed_with_or_without_the_rest_of_the_log():
    def installs(log, does=explain, **fields):
        snapshot = log_of("1:a 2:b", snapshot=2).snapshot
        return does(world(follower("S2", 3, log, **fields)), InstallSnapshot("S1", "S2", 3, snapshot)).text

    covers = S2.takes_snapshot(src="S1", index=2, term=2)
    assert installs("") == installs("1:a 2:b", commit=1) == installs("1:a", snapshot=1) == covers.text
    assert installs("1:a 2:b 2:c") == in_words(covers, S2.keeps_tail(entries="entry 3"))
    for commit in (2, 3):
        assert installs("1:a 2:b 2:c", commit=commit) == S2.needs_no_snapshot(src="S1", index=2).text
    assert installs("1:a 2:b", as_if, commit=1) == S2.receives(what=S1.message("InstallSnapshot")).text


def test_a_server_that_only_erases_entries_for_a_snapshot_has_not_installed_it():
    message = InstallSnapshot("S1", "S2", 3, log_of("1:a", snapshot=1).snapshot)
    assert kinds(as_if(world(follower("S2", 3, "1:a 1:b")), message, log="1:a")) == ["deletes_needlessly"]


def test_a_server_says_how_far_it_has_compacted_its_log():
    before = world(follower("S2", 3, "1:a 1:b 1:c", snapshot=1, commit=2))
    assert explain(before, Compact("S2")).text == S2.compacts(index=2).text
    assert "compacts" not in kinds(as_if(before, Compact("S2"), log="1:a 1:b 1:c"))
    alone = after(world(leader("S1", 3), size=1), Propose("S1", "a"))
    assert kinds(explain(alone, Compact("S1"))) == ["compacts"]
