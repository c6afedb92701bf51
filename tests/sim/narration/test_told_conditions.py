"""When a caption tells the condition instead of the step, and how beginnings and recorded steps are told."""

from dataclasses import replace

from raft_lab import Cluster, Paxos, Server, Shop, with_quorums
from raft_lab.raft.messages import RequestVote
from raft_lab.raft.vocabulary import Vocabulary
from raft_lab.sim.actions import Heartbeat, Propose, Read, Wait
from raft_lab.sim.copies import Copy
from raft_lab.sim.narration.narrator import opening
from raft_lab.sim.recording import Arrive, Record, RecordedMessage, recorded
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
    refusal,
    world,
)
from sim.told import CLUSTER, S1, S2, About, kinds, opens

ONE_MAJORITY, ONE_TICKET = S1.two_leaders_one_majority().headline, S1.two_leaders_one_ticket().headline
WHO_WAITS = S1.two_leaders_one_majority(committed="“b”", other="S3", pending="“a”").reason
NO_CONDITION = CLUSTER.wait(ms=1).headline


def waiting(before):
    return explain(before, Wait(1000))


# --- Two leaders ---


def two_leaders(old="1:a", new="2:b", *, old_commit=0, commit=None, copy=None, snapshot=0, cuts="31 32", **options):
    """S3 leads term 1 and is cut off. S1 leads term 2, has committed its log, and S2 has a copy."""
    commit = len(new.split()) if commit is None else commit
    later = leader("S1", 2, new, commit=commit, snapshot=snapshot)
    holder = follower("S2", 2, new if copy is None else copy)
    return world(later, holder, leader("S3", 1, old, commit=old_commit), cuts=cuts, **options)


def test_two_leaders_are_told_with_the_oldest_waiting_command_and_the_latest_committed_one():
    for before in (
        two_leaders(),
        two_leaders(cuts="13 23"),
        two_leaders("1:x 1:a 1:y", "1:x 2:c 2:b 2:z", old_commit=1, commit=3, copy="1:x 2:c 2:b"),
        two_leaders("1:- 1:a", "2:b 2:-"),
        two_leaders("1:- " * 19 + "1:a"),
        two_leaders("1:x 1:a", "1:x 2:b 2:-", old_commit=1, snapshot=1),
    ):
        assert caption(waiting(before)) == f"{ONE_MAJORITY} | {WHO_WAITS}"
    flexible = two_leaders(server=with_quorums(Server, elect=2, commit=2))
    assert waiting(flexible).headline == S1.two_leaders_one_quorum().headline


def test_two_leaders_are_no_condition_unless_exactly_one_can_commit_and_has():
    three = two_leaders(size=3).with_state(leader("S2", 3, "2:b"))
    for before in (
        three,
        two_leaders(down="3"),
        two_leaders(paused="3"),
        two_leaders("1:-"),  # no client waits
        two_leaders("1:a", "1:a 2:b", old_commit=1),
        two_leaders("1:- " * 20 + "1:a"),  # too far to search
        two_leaders(new="2:-"),  # no command is committed
        two_leaders(new="1:b 2:-"),
        two_leaders(new="2:- 2:b", commit=1),
        two_leaders(new="2:b 2:-", snapshot=1),
        two_leaders(new="2:-", commit=2),
        two_leaders(cuts="31"),  # the old leader reaches S2
        two_leaders(cuts="31 32 12"),
        two_leaders(down="2"),
        two_leaders(new="2:- 2:b", copy="2:-"),  # the commit had no majority
    ):
        assert waiting(before).headline == NO_CONDITION


def test_two_leaders_have_one_ticket_if_only_the_later_one_has_sold_the_seat_to_another_customer():
    reason = S1.two_leaders_one_ticket(seat="14", buyer="Cleo", other="S3", waiter="Ben").reason
    for new in ("2:Cleo", "2:set_seat13_Dan 2:set_seat15_Dan 2:Cleo 2:a", "2:- " * 19 + "2:Cleo"):
        assert caption(waiting(two_leaders("1:Ben 1:a", new))) == f"{ONE_TICKET} | {reason}"
    flexible = two_leaders("1:Ben", "2:Cleo", server=with_quorums(Server, elect=2, commit=2))
    assert (
        waiting(flexible).reason
        == S1.two_leaders_one_ticket_by_quorum(seat="14", buyer="Cleo", other="S3", waiter="Ben").reason
    )
    for new in ("2:a", "2:Ben", "2:Dan 2:Cleo", "1:Cleo 2:a", "3:Cleo 2:a", "2:- " * 20 + "2:Cleo"):
        assert waiting(two_leaders("1:Ben", new)).headline == ONE_MAJORITY
    assert waiting(two_leaders("1:buy_14_Ben", "2:Cleo")).headline == ONE_MAJORITY  # only a shop sells with "buy"
    compacted = two_leaders("1:Ben", "2:Dan 2:Cleo", snapshot=1)  # the snapshot may hide another sale
    assert waiting(compacted).headline == ONE_MAJORITY


def test_a_machine_with_its_own_words_sells_no_seats():
    class Plain(Vocabulary):
        pass

    class Worded(Server):
        vocabulary = Plain()

    assert waiting(two_leaders("1:Ben", "2:Cleo", server=Worded)).headline == ONE_MAJORITY


def test_in_a_shop_the_customers_diary_says_who_waits_and_who_has_the_ticket():
    def headline(waits, *orders, log="", diary=lambda before: before):
        before = after(
            two_leaders("", log, server=Shop), Propose("S3", waits), *(Propose("S1", order) for order in orders)
        )
        last = before.servers["S1"].log
        before = before.with_state(replace(before.servers["S2"], log=last))
        return waiting(diary(after(before, confirmation("S2", "S1", 2, last.last_index)))).headline

    assert headline("buy 14 Ben", "buy 14 Cleo") == ONE_TICKET
    assert headline("buy 14 Ben", "buy 13 Dan", "buy 14 Cleo", "buy 14 Mia", "buy 15 Dan") == ONE_TICKET
    assert headline("buy 14 Ben", "buy 15 Cleo") == ONE_MAJORITY
    assert headline("buy 14 Ben", "buy 14 Cleo", "buy 14 Cleo") == ONE_MAJORITY  # two visits have a ticket
    assert headline("show 14 Ben", "buy 14 Cleo") == ONE_MAJORITY
    assert headline("buy 14 Ben", "buy 14 Cleo", "buy 14 Ben") == ONE_MAJORITY  # Ben has left S3

    def sold_by(name):
        def renamed(before):
            return replace(
                before, ghosts=before.ghosts.with_customers(before.customers.with_servers_renamed({"S1": name}))
            )

        return headline("buy 14 Ben", "buy 14 Cleo", diary=renamed)

    assert sold_by("S0") == sold_by("S2") == ONE_MAJORITY


def test_a_routine_step_tells_a_condition_that_it_starts_and_otherwise_itself():
    lasting = explain(two_leaders(), Heartbeat("S1"))
    routine = S1.sends_heartbeats(when="sends_entries")
    assert caption(lasting) == f"{ONE_MAJORITY} | {routine.headline} {routine.reason}"
    starts = as_if(two_leaders(commit=0), Heartbeat("S1"), commit_index=1)
    assert starts.headline == S1.commits(thing="“b”").headline
    unwritten = two_leaders().with_state(follower("S2", 2, "2:b", commit=1, written=""))
    assert as_if(unwritten, append("S1", "S2", 2), disk=None).reason == WHO_WAITS
    assert explain(two_leaders(), Read("S1", "r1")).headline == S1.takes_read().headline
    assert (
        explain(two_leaders(), confirmation("S2", "S1", 2, 1)).headline
        == S1.peer_stores(peer="S2", thing="“b”").headline
    )


def test_a_condition_is_explained_once_at_the_first_step_that_has_room_for_it():
    def explains(step):
        return step.sentence.reason == WHO_WAITS

    cluster = Cluster.at(two_leaders(commit=0, network=[confirmation("S2", "S1", 2, 1)]))
    assert not explains(cluster.deliver("S2", "S1"))
    assert [explains(cluster.heartbeat("S1")) for _ in range(3)] == [True, False, False]
    cluster.read("S1")
    assert not explains(cluster.heartbeat("S1"))
    assert not explains(Cluster.at(two_leaders()).heartbeat("S1"))  # the beginning has explained it


# --- Two customers ---


def test_two_customers_want_the_same_seat_only_if_both_wait_for_it():
    def ordered(at_s1, op="set seat14 Cleo", at="S2", server=Server, at_s2=""):
        before = world(leader("S1", 1), leader("S2", 2), leader("S3", 3), server=server)
        earlier = [Propose("S1", one) for one in at_s1] + [Propose("S2", one) for one in at_s2]
        return explain(after(before, *earlier), Propose(at, op))

    ben = "set seat14 Ben"
    told = ordered(["a", "set seat13 Dan", ben, "set seat15 Dan"])
    assert caption(told) == S2.same_seat(waiter="Ben", buyer="Cleo", seat="14", other="S1").caption
    assert ordered(["set seat14 Dan"]).headline == S2.same_seat(waiter="Dan", buyer="Cleo", seat="14").headline
    for others in ([], ["set seat14 Cleo"], [ben, "set seat14 Dan"]):
        assert ordered(others).headline == S2.client_asks(words="Cleo orders seat 14").headline
    assert (
        explain(world(leader("S1", 1, "1:Ben")), Propose("S2", "set seat14 Cleo")).headline
        == S2.client_asks(words="Cleo orders seat 14").headline
    )
    assert (
        ordered(["buy 14 Ben"], "buy 14 Cleo", server=Shop).reason
        == S2.same_seat(buyer="Cleo", waiter="Ben", other="S1").reason
    )
    assert (
        ordered([], "buy 14 Cleo", "S1", Shop, ["buy 14 Ben"]).reason
        == S1.same_seat(buyer="Cleo", waiter="Ben", other="S2").reason
    )
    assert (
        ordered(["buy any Ben"], "buy any Cleo", server=Shop).headline
        == S2.client_asks(words="Cleo orders a seat").headline
    )
    assert (
        ordered(["show 14 Ben"], "buy 14 Cleo", server=Shop).headline
        == S2.client_asks(words="Cleo orders seat 14").headline
    )
    sold = after(world(leader("S1", 1), size=1, server=Shop), Propose("S1", "buy 14 Ben"))
    assert as_if(sold, Propose("S1", "buy 14 Cleo")).headline == S1.client_asks(words="Cleo orders seat 14").headline


# --- An entry that is about to be overwritten ---


def retried(own, theirs, *, lacks=1, snapshot=0, **options):
    """S2 leads term 3, and goes back to the entry `lacks` for S1."""
    last = len(own.split())
    before = world(
        leader("S2", 3, own, next_index={"S1": last + 1}), follower("S1", 3, theirs, snapshot=snapshot), **options
    )
    return explain(before, refusal("S1", "S2", 3, after=last, lacks=lacks))


def test_a_retry_says_which_command_it_would_overwrite():
    told = retried("3:Cleo", "2:Ben")
    assert (
        caption(told)
        == S2.overwrite_on_its_way(
            sent="Cleo's order", kept_briefly="Ben's", peer="S1", kept="Ben's order", kept_term=2, sent_term=3
        ).caption
    )
    assert retried("3:a", "2:Ben").headline == S2.overwrite_on_its_way(sent="“a”", kept_briefly="Ben's order").headline
    for told in (
        retried("1:x 2:a 3:y", "1:x 1:b 1:z", lacks=2),
        retried("1:x 1:- 1:a 3:-", "1:x 2:y 2:b"),
        retried("1:x 3:y 3:a", "1:x 2:- 2:b", snapshot=1),
        retried("1:- " * 19 + "3:a", "1:- " * 19 + "2:b"),
        retried("3:x 3:a", "1:x 3:b", server=Paxos),
    ):
        assert told.headline == S2.overwrite_on_its_way(sent="“a”", kept_briefly="“b”").headline


def test_a_retry_without_a_rival_command_is_only_a_retry():
    for told in (
        retried("1:a 3:b", "1:a"),
        retried("3:a", "3:b"),
        retried("3:a", "1:a", server=Paxos),
        retried("1:- " * 20 + "3:a", "1:- " * 20 + "2:b"),  # too far to search
    ):
        assert told.headline == S2.retries(peer="S1").headline


def test_only_the_message_of_this_retry_is_searched_for_a_rival():
    others = [
        RequestVote("S2", "S1", 3, 0, 0),
        append("S2", "S1", 2, "3:x"),
        append("S2", "S3", 3, "3:x"),
        append("S3", "S1", 3, "3:x"),
    ]
    assert (
        retried("3:a", "1:b", network=others).headline
        == S2.overwrite_on_its_way(sent="“a”", kept_briefly="“b”").headline
    )
    assert retried("2:a", "1:b").headline == S2.overwrite_on_its_way(sent="“a”", kept_briefly="“b”").headline


def test_a_rival_command_is_not_said_to_overwrite_unless_the_message_would_be_stored():
    class Mine(Server):
        pass

    for told in (
        retried("3:a", "2:b", cuts="21"),
        retried("3:a", "2:b", server=Mine),  # a user's handlers are not tried out
        retried("3:- 3:a", "2:- 2:b", lacks=2),  # the logs differ before it
    ):
        assert caption(told) == S2.rival_on_its_way(sent="“a”", peer="S1", kept="“b”", kept_term=2, sent_term=3).caption


# --- A joint configuration ---


def moving(holders, log="1:{123}{145} 1:a", size=5, *others):
    copies = [follower(f"S{digit}", 1, log) for digit in holders]
    return world(leader("S1", 1, log, commit=1), *copies, *others, size=size)


def test_most_voters_are_not_enough_without_a_majority_of_both_groups():
    assert (
        waiting(moving("23")).headline
        == waiting(moving("45")).headline
        == S1.not_in_both_groups(share="Three of five", pending="“a”").headline
    )
    assert waiting(moving("236", size=6)).headline == waiting(moving("23")).headline
    long = "1:{123}{145} 1:" + "a" * 30
    assert waiting(moving("23", long)).headline == S1.not_in_both_groups(share="Three of five", index=2).headline
    behind = moving("23", "1:{123}{145} 1:a").with_state(leader("S1", 1, "1:{123}{145} 1:a 1:b", commit=1))
    assert waiting(behind).headline == S1.not_in_both_groups(share="Three of five", pending="“a”").headline
    for before in (
        moving("2"),
        moving("26", size=6),
        moving("24"),
        moving("23", "1:{123}{456} 1:a", 6),  # exactly half
        moving("23", "1:{123}{145} 1:-"),
        moving("23", "1:{12345} 1:a"),
        moving("23", "1:{123}{145} 1:a", 5, leader("S5", 2)),
        replace(moving("23"), crashed=frozenset({"S1"})),
    ):
        assert waiting(before).headline == NO_CONDITION


def test_the_copy_that_makes_most_voters_tells_the_condition_with_its_reason():
    before = moving("2", "1:{123}{145} 1:a", 5, follower("S3", 1, "1:{123}{145}", commit=1))
    copy = append("S1", "S3", 1, "1:a", after=(1, 1))
    full = S1.not_in_both_groups(share="Three of five", pending="“a”").caption
    assert (
        caption(explain(before, copy)) == caption(explain(after(before, copy), confirmation("S3", "S1", 1, 2))) == full
    )
    cluster = Cluster.at(before.plus([copy]))
    assert caption(cluster.deliver(copy).sentence) == full
    assert cluster.heartbeat("S1").sentence.reason.startswith(S1.sends_heartbeats().headline)


# --- The beginning of a run ---


def begins(*states, regions=None, **options):
    return opening(world(*states, **options), regions or {})


def test_a_fresh_cluster_is_told_by_its_size_and_kind():
    for options, headline in [
        ({"size": 1}, CLUSTER.opens_alone().headline),
        ({"size": 2}, CLUSTER.opens_fresh(servers="Two servers").headline),
        ({"size": 10}, CLUSTER.opens_fresh(servers="Ten servers").headline),
        ({"size": 11}, CLUSTER.opens_fresh(servers="11 servers").headline),
        ({"size": 12}, CLUSTER.opens_fresh(servers="12 servers").headline),
        ({"size": 1, "server": Copy}, CLUSTER.opens_with_one_copy().headline),
        ({"server": recorded(False)}, CLUSTER.opens_recorded().headline),
        ({"size": 2, "server": Copy}, CLUSTER.opens_with_copies(servers="Two servers").headline),
    ]:
        assert begins(**options).headline == headline


def test_a_fresh_cluster_says_where_its_servers_run():
    told = begins(size=4, regions={"S1": "Paris", "S2": "Tokyo", "S4": "Paris"})
    paris, tokyo = (
        opens("in_region_together", names="S1 and S4", region="Paris"),
        opens("in_region", names="S2", region="Tokyo"),
    )
    assert told.text == f"{opens('fresh', servers='4 servers')} {paris} {tokyo}"


def test_a_later_beginning_names_the_running_leaders_and_what_is_committed():
    nobody = begins(leader("S1", 1), down="1")
    three = opens("later", servers="3 servers")
    assert nobody.text == f"{three} {opens('no_leader', term=1)}"
    assert (
        begins(follower("S2", 4, "1:a")).reason == CLUSTER.opens_without_leader(servers="three servers", term=4).reason
    )
    one = begins(leader("S2", 3, "1:- 1:a 1:b", commit=2))
    assert one.text == f"{three} {opens('leader', name='S2', term=3)}. {opens('committed', entries='2 entries')}"
    assert caption(one) == S2.opens_with_leader(term=3, committed="2 entries").caption
    assert begins(leader("S2", 3, "1:-", snapshot=1)).reason == S2.opens_with_leader(term=3, committed="1 entry").reason
    assert (
        begins(leader("S2", 3, "1:- 1:a", commit=1)).reason
        == S2.opens_with_leader(term=3, servers="three servers").reason
    )
    two = begins(leader("S1", 3), leader("S2", 2))
    later, earlier = opens("leader", name="S1", term=3), opens("leader", name="S2", term=2)
    assert two.text == f"{three} {later} and {earlier}."
    assert caption(two) == CLUSTER.opens_with_leaders(count="Two", leaders=f"{earlier} and {later}").caption
    assert opening(two_leaders(), {}).headline == ONE_MAJORITY


# --- Recorded steps ---


def line(old, new, words="It says so.", **fields):
    return explain(world(old, server=recorded(False)), Record(new, words, "a.log, line 7", **fields))


def test_a_recorded_step_is_told_by_its_most_important_change():
    idle, source = follower("S2", 3), "a.log, line 7"
    for told, expected in [
        (line(idle, leader("S2", 4), is_down=True), S2.recorded_stop(words="It says so.")),
        (line(idle, idle, is_down=True, tells_changes=False), S2.recorded_stop(source=source)),
        (line(leader("S2", 3), leader("S2", 4), restarts=True), S2.recorded_leader(term=4, source=source)),
        (line(leader("S2", 3), idle, restarts=True), S2.recorded_restart(words="It says so.")),
        (line(idle, idle, restarts=True, tells_changes=False), S2.recorded_restart(source=source)),
        (line(leader("S2", 3), candidate("S2", 4)), S2.recorded_step_down(term=4, source=source)),
        (line(idle, candidate("S2", 4)), S2.recorded_election(term=4, source=source)),
        (line(idle, follower("S2", 3, voted_for="S1")), S2.recorded_vote(candidate="S1", term=3, source=source)),
        (line(idle, idle, tells_changes=False), S2.recorded_line(words="It says so.", source=source)),
        (line(idle, follower("S9", 3)), About("S9").recorded_line(words="It says so.", source=source)),
    ]:
        assert caption(told) == expected.caption
    assert (told.text, told.section) == ("It says so.", "a.log, line 7")


def test_a_recorded_line_that_is_too_long_for_the_headline_becomes_the_reason():
    idle, fits, long = follower("S2", 3), "x" * 54, "x" * 55
    message = RecordedMessage("S1", "S2", 3, "ping")
    assert caption(line(idle, idle, fits)) == S2.recorded_line(words=fits, source="a.log, line 7").caption
    assert caption(line(idle, idle, long)) == S2.recorded_line(when="is_long", words=long).caption
    assert line(idle, idle, long, sent=(message,)).headline == S2.recorded_line(when="sends").headline
    arrives = explain(world(network=[message]), Arrive(message, "a.log, line 8"))
    assert caption(arrives) == S2.recorded_message(words="S2 receives “ping” from S1.", source="a.log, line 8").caption
    assert kinds(as_if(world(), message, current_term=3)) == ["receives", "new_term"]
