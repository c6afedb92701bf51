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
    kinds,
    leader,
    refusal,
    world,
)

ONE_MAJORITY, ONE_TICKET = "Two leaders, but only one has a majority.", "Two leaders, but only one ticket."
NO_CONDITION = "Time passes."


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
    reason = "S1 has committed “b”. S3 cannot reach a majority, so “a” has to wait."
    for before in (
        two_leaders(),
        two_leaders(cuts="13 23"),
        two_leaders("1:x 1:a 1:y", "1:x 2:c 2:b 2:z", old_commit=1, commit=3, copy="1:x 2:c 2:b"),
        two_leaders("1:- 1:a", "2:b 2:-"),
        two_leaders("1:- " * 19 + "1:a"),
        two_leaders("1:x 1:a", "1:x 2:b 2:-", old_commit=1, snapshot=1),
    ):
        assert caption(waiting(before)) == f"{ONE_MAJORITY} | {reason}"
    flexible = two_leaders(server=with_quorums(Server, elect=2, commit=2))
    assert waiting(flexible).headline == "Two leaders, but only one reaches enough servers."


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
    reason = "S1 reached a majority and sold seat 14 to Cleo. S3 cannot, so Ben keeps waiting."
    for new in ("2:Cleo", "2:set_seat13_Dan 2:set_seat15_Dan 2:Cleo 2:a", "2:- " * 19 + "2:Cleo"):
        assert caption(waiting(two_leaders("1:Ben 1:a", new))) == f"{ONE_TICKET} | {reason}"
    flexible = two_leaders("1:Ben", "2:Cleo", server=with_quorums(Server, elect=2, commit=2))
    assert waiting(flexible).reason.startswith("S1 reached enough servers and sold seat 14 to Cleo.")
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
    assert caption(lasting) == (
        f"{ONE_MAJORITY} | S1 sends heartbeats. They also carry entries that a follower has not confirmed yet."
    )
    starts = as_if(two_leaders(commit=0), Heartbeat("S1"), commit_index=1)
    assert starts.headline == "S1 commits “b”."
    unwritten = two_leaders().with_state(follower("S2", 2, "2:b", commit=1, written=""))
    assert as_if(unwritten, append("S1", "S2", 2), disk=None).reason.startswith("S1 has committed “b”.")
    assert explain(two_leaders(), Read("S1", "r1")).headline == "A client asks S1 for a read."
    assert explain(two_leaders(), confirmation("S2", "S1", 2, 1)).headline == "S2 confirms that it has “b”."


def test_a_condition_is_explained_once_at_the_first_step_that_has_room_for_it():
    def explains(step):
        return step.sentence.reason.startswith("S1 has committed “b”.")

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
    assert caption(told) == "Ben and Cleo both want seat 14. | Cleo orders it at S2, while Ben is still waiting at S1."
    assert ordered(["set seat14 Dan"]).headline == "Dan and Cleo both want seat 14."
    for others in ([], ["set seat14 Cleo"], [ben, "set seat14 Dan"]):
        assert ordered(others).headline == "Cleo orders seat 14 at S2."
    assert explain(world(leader("S1", 1, "1:Ben")), Propose("S2", "set seat14 Cleo")).headline == (
        "Cleo orders seat 14 at S2."
    )
    assert ordered(["buy 14 Ben"], "buy 14 Cleo", server=Shop).reason.endswith("while Ben is still waiting at S1.")
    assert ordered([], "buy 14 Cleo", "S1", Shop, ["buy 14 Ben"]).reason.endswith("while Ben is still waiting at S2.")
    assert ordered(["buy any Ben"], "buy any Cleo", server=Shop).headline == "Cleo orders a seat at S2."
    assert ordered(["show 14 Ben"], "buy 14 Cleo", server=Shop).headline == "Cleo orders seat 14 at S2."
    sold = after(world(leader("S1", 1), size=1, server=Shop), Propose("S1", "buy 14 Ben"))
    assert as_if(sold, Propose("S1", "buy 14 Cleo")).headline == "Cleo orders seat 14 at S1."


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
    assert caption(told) == (
        "Cleo’s order is on its way to overwrite Ben’s. | "
        "If S2’s message arrives, S1 erases Ben’s order from term 2, and stores Cleo’s order from term 3."
    )
    assert retried("3:a", "2:Ben").headline == "“a” is on its way to overwrite Ben’s order."
    for told in (
        retried("1:x 2:a 3:y", "1:x 1:b 1:z", lacks=2),
        retried("1:x 1:- 1:a 3:-", "1:x 2:y 2:b"),
        retried("1:x 3:y 3:a", "1:x 2:- 2:b", snapshot=1),
        retried("1:- " * 19 + "3:a", "1:- " * 19 + "2:b"),
        retried("3:x 3:a", "1:x 3:b", server=Paxos),
    ):
        assert told.headline == "“a” is on its way to overwrite “b”."


def test_a_retry_without_a_rival_command_is_only_a_retry():
    for told in (
        retried("1:a 3:b", "1:a"),
        retried("3:a", "3:b"),
        retried("3:a", "1:a", server=Paxos),
        retried("1:- " * 20 + "3:a", "1:- " * 20 + "2:b"),  # too far to search
    ):
        assert told.headline == "S2 tries again with S1."


def test_only_the_message_of_this_retry_is_searched_for_a_rival():
    others = [
        RequestVote("S2", "S1", 3, 0, 0),
        append("S2", "S1", 2, "3:x"),
        append("S2", "S3", 3, "3:x"),
        append("S3", "S1", 3, "3:x"),
    ]
    assert retried("3:a", "1:b", network=others).headline == "“a” is on its way to overwrite “b”."
    assert retried("2:a", "1:b").headline == "“a” is on its way to overwrite “b”."


def test_a_rival_command_is_not_said_to_overwrite_unless_the_message_would_be_stored():
    class Mine(Server):
        pass

    for told in (
        retried("3:a", "2:b", cuts="21"),
        retried("3:a", "2:b", server=Mine),  # a user's handlers are not tried out
        retried("3:- 3:a", "2:- 2:b", lacks=2),  # the logs differ before it
    ):
        assert caption(told) == (
            "S2 sends “a” to S1. | At the same place in its log, S1 has “b”. That is from term 2, and “a” from term 3."
        )


# --- A joint configuration ---


def moving(holders, log="1:{123}{145} 1:a", size=5, *others):
    copies = [follower(f"S{digit}", 1, log) for digit in holders]
    return world(leader("S1", 1, log, commit=1), *copies, *others, size=size)


def test_most_voters_are_not_enough_without_a_majority_of_both_groups():
    assert (
        waiting(moving("23")).headline
        == waiting(moving("45")).headline
        == ("Three of five have “a”. It is not enough.")
    )
    assert waiting(moving("236", size=6)).headline.startswith("Three of five")
    long = "1:{123}{145} 1:" + "a" * 30
    assert waiting(moving("23", long)).headline == "Three of five have entry 2. It is not enough."
    behind = moving("23", "1:{123}{145} 1:a").with_state(leader("S1", 1, "1:{123}{145} 1:a 1:b", commit=1))
    assert waiting(behind).headline == "Three of five have “a”. It is not enough."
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
    full = (
        "Three of five have “a”. It is not enough. | "
        "While the members change, it needs a majority of the old group and of the new one."
    )
    assert (
        caption(explain(before, copy)) == caption(explain(after(before, copy), confirmation("S3", "S1", 1, 2))) == full
    )
    cluster = Cluster.at(before.plus([copy]))
    assert caption(cluster.deliver(copy).sentence) == full
    assert cluster.heartbeat("S1").sentence.reason.startswith("S1 sends heartbeats.")


# --- The beginning of a run ---


def begins(*states, regions=None, **options):
    return opening(world(*states, **options), regions or {})


def test_a_fresh_cluster_is_told_by_its_size_and_kind():
    for options, headline in [
        ({"size": 1}, "One server, and no leader yet."),
        ({"size": 2}, "Two servers, and no leader yet."),
        ({"size": 10}, "Ten servers, and no leader yet."),
        ({"size": 11}, "11 servers, and no leader yet."),
        ({"size": 12}, "12 servers, and no leader yet."),
        ({"size": 1, "server": Copy}, "One server keeps all the data."),
        ({"server": recorded(False)}, "The recording begins."),
        ({"size": 2, "server": Copy}, "Two servers each keep a copy of the data."),
    ]:
        assert begins(**options).headline == headline


def test_a_fresh_cluster_says_where_its_servers_run():
    told = begins(size=4, regions={"S1": "Paris", "S2": "Tokyo", "S4": "Paris"})
    assert told.text == "The cluster has 4 servers and is ready to start. S1 and S4 run in Paris. S2 runs in Tokyo."


def test_a_later_beginning_names_the_running_leaders_and_what_is_committed():
    nobody = begins(leader("S1", 1), down="1")
    assert nobody.text == "The cluster has 3 servers. There is no leader, and the latest term is 1."
    assert begins(follower("S2", 4, "1:a")).reason == "The cluster has three servers, and has reached term 4."
    one = begins(leader("S2", 3, "1:- 1:a 1:b", commit=2))
    assert one.text == "The cluster has 3 servers. S2 leads term 3. So far, the cluster has committed 2 entries."
    assert caption(one) == "S2 is the leader. | It leads term 3. So far, the cluster has committed 2 entries."
    assert begins(leader("S2", 3, "1:-", snapshot=1)).reason.endswith("has committed 1 entry.")
    assert begins(leader("S2", 3, "1:- 1:a", commit=1)).reason == "It leads term 3, in a cluster of three servers."
    two = begins(leader("S1", 3), leader("S2", 2))
    assert two.text == "The cluster has 3 servers. S1 leads term 3 and S2 leads term 2."
    assert caption(two) == "Two servers act as the leader. | S2 leads term 2 and S1 leads term 3."
    assert opening(two_leaders(), {}).headline == ONE_MAJORITY


# --- Recorded steps ---


def line(old, new, words="It says so.", **fields):
    return explain(world(old, server=recorded(False)), Record(new, words, "a.log, line 7", **fields))


def test_a_recorded_step_is_told_by_its_most_important_change():
    idle, source = follower("S2", 3), "Source: a.log, line 7."
    for told, expected in [
        (line(idle, leader("S2", 4), is_down=True), "S2 stops. | It says so."),
        (line(idle, idle, is_down=True, tells_changes=False), f"S2 stops. | {source}"),
        (line(leader("S2", 3), leader("S2", 4), restarts=True), f"S2 becomes the leader. | It leads term 4. {source}"),
        (line(leader("S2", 3), idle, restarts=True), "S2 restarts. | It says so."),
        (line(idle, idle, restarts=True, tells_changes=False), f"S2 restarts. | {source}"),
        (line(leader("S2", 3), candidate("S2", 4)), f"S2 is no longer the leader. | It is now in term 4. {source}"),
        (line(idle, candidate("S2", 4)), f"S2 starts an election. | It is a candidate in term 4. {source}"),
        (line(idle, follower("S2", 3, voted_for="S1")), f"S2 votes for S1. | This is its vote for term 3. {source}"),
        (line(idle, idle, tells_changes=False), f"It says so. | {source}"),
        (line(idle, follower("S9", 3)), f"It says so. | {source}"),
    ]:
        assert caption(told) == expected
    assert (told.text, told.section) == ("It says so.", "a.log, line 7")


def test_a_recorded_line_that_is_too_long_for_the_headline_becomes_the_reason():
    idle, fits, long = follower("S2", 3), "x" * 54, "x" * 55
    message = RecordedMessage("S1", "S2", 3, "ping")
    assert caption(line(idle, idle, fits)) == f"{fits} | Source: a.log, line 7."
    assert caption(line(idle, idle, long)) == f"S2 reports a change. | {long}"
    assert line(idle, idle, long, sent=(message,)).headline == "S2 sends a message."
    arrives = explain(world(network=[message]), Arrive(message, "a.log, line 8"))
    assert caption(arrives) == "S2 receives “ping” from S1. | Source: a.log, line 8."
    assert kinds(as_if(world(), message, current_term=3)) == ["receives", "new_term"]
