"""What the reader is told about commands, reads, handovers, and the answers that clients get."""

from dataclasses import replace

from raft_lab import Server, Shop, with_quorums, with_rules, without
from raft_lab.kv import KVServer
from raft_lab.raft import Accepted, Applied, Command, Machine, ReadDone, Rejected, State
from raft_lab.raft.messages import ReadIndex
from raft_lab.raft.state import Follower, PendingRead
from raft_lab.sim.actions import Crash, Heartbeat, Propose, Read, Reconfigure, TransferLeadership
from raft_lab.sim.copies import Copy
from sim.caption_reading import readings
from sim.narration.prepared import (
    after,
    append,
    as_if,
    caption,
    confirmation,
    explain,
    follower,
    leader,
    servers,
    world,
)
from sim.told import S1, S2, in_words, kinds

BATCHING = with_rules(Server, "batching")


def led(log="3:-", commit=1, *, size=3, server=Server, others=(), **fields):
    """S2 leads term 3."""
    return world(leader("S2", 3, log, commit=commit, **fields), *others, size=size, server=server)


def confirms(up_to, **fields):
    return confirmation("S1", "S2", 3, up_to, **fields)


# --- Commands ---


def test_a_leader_says_where_it_appends_a_command_and_whether_it_sends_it():
    told = explain(led(), Propose("S2", "a"))
    assert told.text == S2.appends_command(op="a", index=2, term=3).text
    assert caption(told) == S2.appends_command(when="sends_entries", op="a", index=2).caption
    silent = as_if(led(), Propose("S2", "a"), log="3:- 3:a", answers=[Accepted(2, 3)])
    assert (silent.text, silent.reason) == (told.text, S2.appends_command(index=2).reason)
    assert kinds(as_if(led(), Propose("S2", "a"), log="3:- 3:a")) == ["stores"]
    assert kinds(as_if(led(), Propose("S2", "a"))) == ["does_nothing"]


def test_a_command_waits_for_a_batch_only_if_no_follower_gets_it_now():
    assert kinds(explain(led(server=BATCHING, size=2), Propose("S2", "a"))) == ["appends_for_later"]
    assert kinds(explain(led(server=BATCHING), Propose("S2", "a"))) == ["appends_for_later"]
    assert kinds(explain(led(server=BATCHING, match={"S1": 1}), Propose("S2", "a"))) == ["appends_command"]
    assert kinds(explain(led("3:{2}", server=BATCHING), Propose("S2", "a"))) == ["appends_command", "commits_alone"]


def test_the_start_of_a_session_is_not_told_as_an_order():
    def headline(**session):
        return explain(led(), Propose("S2", "set seat14 Ben", **session)).headline

    assert headline(client="ben", seq=0) == S2.appends_command(when="opens_session").headline
    assert headline(client="ben", seq=1) == headline() == S2.client_asks(words="Ben orders seat 14").headline
    assert explain(led(), Propose("S2", "a", "ben", 1)).headline == S2.appends_command(op="a").headline


def test_a_refused_command_points_to_the_leader_only_if_that_is_another_server():
    told = explain(world(follower("S2", 3, of="S1")), Propose("S2", "a"))
    assert told.text == in_words(
        S2.refuses_propose(op="a", reason="S2 is not the leader"), S2.names_leader(leader="S1")
    )
    for named in (None, "S2"):
        told = as_if(world(), Propose("S2", "a"), answers=[Rejected(named)])
        assert told.text == S2.refuses_propose(op="a", reason="it gives no reason").text
    assert kinds(explain(led(transferee="S3"), Propose("S2", "a"))) == ["refuses_meanwhile"]
    quits = as_if(led(), Propose("S2", "a"), answers=[Rejected("S1", "tired")], role=Follower())
    assert kinds(quits) == ["leader_refuses_command", "steps_down"]


def test_refused_requests_of_administrators_give_the_servers_reason():
    assert (
        explain(led(), TransferLeadership("S2", "S2")).text
        == S2.refuses_transfer_leadership(to="S2", reason="S2 already leads").text
    )
    told = explain(world(), Reconfigure("S2", servers("12")))
    assert told.text == S2.refuses_reconfigure(reason="only the leader can change the configuration").text


def test_a_leader_hands_over_once_its_successor_has_the_whole_log():
    before = led(match={"S3": 1})
    assert explain(before, TransferLeadership("S2", "S3")).text == S2.hands_over(to="S3").text
    assert kinds(explain(before, TransferLeadership("S2", "S1"))) == ["prepares_transfer"]
    assert explain(led(transferee="S1"), confirms(1)).text.endswith(S2.hands_over(to="S1").text)


# --- Answers to commands ---


def commit_of(log, up_to, **options):
    return explain(led(log, 0, others=[follower("S1", 3, log)], **options), confirms(up_to))


def test_a_caption_gives_the_answer_to_the_command_that_it_names():
    assert commit_of("3:- 3:set_x_1", 2).reason == S2.commits(majority_list="S1 and S2", it="it", answer="OK").reason
    without_answer, no_client_here = commit_of("3:get_x", 1), commit_of("2:set_x_1 3:-", 2)
    assert without_answer.reason == S2.commits(majority_list="S1 and S2", it="it").reason
    assert no_client_here.reason == S2.commits(when="is_committed_by_newer_entry").reason
    assert commit_of("3:set_x_1 3:set_x_2", 2).reason == S2.commits(majority_list="S1 and S2", it="them").reason
    before = led("3:a 3:b 3:c", others=[follower("S1", 3, "3:a 3:b")])
    replies = [Applied(1, Command("a"), "first"), Applied(3, Command("c"), "third"), Applied(2, Command("b"), "second")]
    assert (
        as_if(before, confirms(2), commit_index=2, answers=replies).reason
        == S2.commits(majority_list="S1 and S2", it="it", answer="second").reason
    )


def test_only_the_leader_that_took_an_order_gives_its_ticket():
    ticket = S2.client_hears(words="Ben gets his ticket for seat 14").headline
    stored = S2.client_hears(when="commits", majority_list="S1 and S2", command="Ben's order").reason
    assert caption(commit_of("3:Ben", 1)) == f"{ticket} | {stored}"
    assert commit_of("3:Ben 3:a", 2).headline == commit_of("2:a 3:Ben", 2).headline == ticket
    assert (
        commit_of("2:Ben 3:-", 2).headline
        == commit_of("3:- 2:Ben 3:-", 3).headline
        == S2.commits(thing="Ben's order").headline
    )
    assert commit_of("3:Ben 3:Cleo", 2).reason == "Cleo gets her ticket for seat 14."
    assert explain(led("3:{2}"), Propose("S2", "set seat14 Ben")).headline == ticket


def test_an_answer_is_not_told_if_its_client_cannot_be_waiting_at_this_server():
    ben = Command("set seat14 Ben")
    opening = Command("set seat14 Ben", "ben", 0)
    for before, event, answer in [
        (world(follower("S2", 3, "3:Ben")), Propose("S2", "set seat14 Ben"), Applied(1, ben, "Ben")),
        (led("3:Ben"), Heartbeat("S2"), Applied(1, opening, "Ben")),
        (led(), Heartbeat("S2"), Applied(2, ben, "Ben")),
        (led("3:Ben", snapshot=1), Heartbeat("S2"), Applied(1, ben, "Ben")),
        (led(), Propose("S2", "set seat14 Ada"), Applied(2, ben, "Ben")),
        (led(), Propose("S2", "set seat14 Cleo"), Applied(2, ben, "Ben")),
    ]:
        assert "ticket" not in caption(as_if(before, event, answers=[answer]))


def test_a_ticket_is_explained_by_the_commit_of_its_own_entry():
    joint = commit_of("3:Ben 3:{123}{2}", 2)
    assert joint.reason == S2.client_hears(when="commits_joint", command="Ben's order").reason
    alone = commit_of("3:{123}{2} 3:Ben", 1)
    assert alone.reason == S2.client_hears(when="commits_alone", holders="S2", command="Ben's order").reason


def test_a_ticket_that_comes_too_early_names_the_last_committed_entry():
    answers = [Applied(1, Command("set seat14 Ben"), "Ben")]
    for log, commit_index, last in [
        ("3:Ben 3:a 3:b", 1, "Ben's order"),
        ("3:Ben 3:a 3:b", 2, "“a”"),
        ("3:Ben 3:a 3:b", 3, "“b”"),
        ("3:Ben 3:a 3:b", 4, "entry 4"),
        ("3:Ben 3:session", 2, "entry 2"),
    ]:
        told = as_if(led(log, 0), Heartbeat("S2"), commit_index=commit_index, answers=answers)
        assert told.reason == S2.client_hears(when="commits_without_majority", last_committed=last).reason


# --- The shop ---


def copied_to_s1(before):
    return before.with_state(State("S1", 3, None, before.servers["S2"].log))


def shop(*events, sold=None):
    """S2 leads a shop that has sold these seats. The events have happened, and S1 has stored their entries."""
    before = after(led(server=Shop, match={"S1": 1}, machine=Machine(sold or {})), *events)
    return copied_to_s1(before)


def test_the_shop_tells_who_orders_and_who_gets_a_ticket():
    assert explain(shop(), Propose("S2", "buy 14 Ben")).text.startswith(
        in_words(S2.client_asks(words="Ben orders seat 14"), S2.appends_command(op="buy 14 Ben", index=2, term=3))
    )
    assert kinds(explain(shop(), Propose("S2", "hello"))) == ["appends_command"]
    three = shop(Propose("S2", "buy 15 Dan"), Propose("S2", "buy 14 Ben"), Propose("S2", "buy 16 Dan"))
    told = explain(three, confirms(4))
    assert told.text.endswith(
        "Dan gets his ticket for seat 15. Ben gets his ticket for seat 14. Dan gets his ticket for seat 16."
    )
    assert told.reason == "Ben gets his ticket for seat 14. Dan gets his ticket for seat 16."
    refused = explain(shop(), Propose("S1", "buy 14 Ben"))
    assert caption(refused) == S1.client_asks(when="refuses_propose", words="Ben orders seat 14").caption


def test_a_customer_who_has_left_gets_no_answer():
    left = shop(Propose("S2", "buy 14 Ben"), Propose("S1", "buy 14 Ben"))
    assert (
        caption(explain(left, confirms(2)))
        == S2.commits(thing="Ben's order", majority_list="S1 and S2", it="it").caption
    )


def test_only_a_customer_who_is_too_late_for_a_seat_hears_who_has_it():
    def answered(order):
        return explain(shop(Propose("S2", order), sold={"seat14": "Ben"}), confirms(2))

    assert (
        caption(answered("buy 14 Cleo"))
        == S2.client_hears(when="seat_owner", words="Cleo hears that seat 14 is sold out", seat_owner="Ben").caption
    )
    for order in ("buy 14 Ben", "show 14 Ben", "show 14 Cleo"):
        assert not readings(answered(order), "reason", "client_hears:seat_owner")


def test_a_question_about_a_seat_is_told_only_in_a_shop():
    question = Read("S2", "ask 14 Noor")
    assert explain(shop(), question).text.startswith(
        in_words(S2.customer_asks(words="Noor asks about seat 14"), S2.takes_read())
    )
    answered = explain(shop(question), confirms(1, after=1, round=1))
    assert (
        caption(answered)
        == S2.customer_hears(when="answers_reads", words="Noor hears that seat 14 is free", sender="S1").caption
    )
    assert explain(led(), question).headline == explain(shop(), Read("S2", "r1")).headline == S2.takes_read().headline


def test_a_restarted_member_of_etcd_refuses_a_local_read_for_its_own_reason():
    etcd = led(server=KVServer, machine=Machine(KVServer.first_data))
    restarted = etcd.with_state(KVServer.crashed(etcd.servers["S2"]))
    assert caption(explain(restarted, Read("S2", "r1", "local"))) == S2.refuses_to_read_yet().caption


def test_in_etcd_a_request_without_a_session_may_come_from_another_member():
    etcd = led(server=KVServer, machine=Machine(KVServer.first_data))
    assert explain(etcd, Read("S2", "r1")).headline == S2.takes_read(when="may_be_forwarded").headline
    for client, seq, is_direct in [("", 0, False), ("ada", 1, True)]:
        request = Propose("S2", "put x 1", client, seq)
        assert (S2.appends_command(op="put x 1").headline in explain(etcd, request).headline) == is_direct
        stored = copied_to_s1(after(etcd, request))
        assert (
            S2.commits(majority_list="S1 and S2", it="it", answer="session expired").reason
            in explain(stored, confirms(2)).reason
        ) == is_direct


# --- Reads ---


def read(before, how="read-index"):
    return explain(before, Read("S2", "r1", how))


def test_a_local_read_shows_the_data_only_if_it_is_short():
    def shown(data):
        return as_if(world(), Read("S2", "r1", "local"), answers=[Accepted(0, 0), ReadDone("r1", 0, data)]).text

    assert shown({"x": 1, "y": 2}) == S2.reads_locally(data=": x = 1, y = 2").text
    assert shown({"x": "a" * 36}) == S2.reads_locally(data=f": x = {'a' * 36}").text
    assert shown({"x": "a" * 37}) == shown({}) == shown([1]) == S2.reads_locally(data="").text


def test_a_read_waits_for_the_others_and_at_first_for_a_commit_in_the_leaders_term():
    assert kinds(read(led())) == kinds(read(led("2:a 3:- 3:b", 2))) == ["takes_read"]
    assert kinds(read(led(), "lease")) == ["has_no_lease"]
    for early in (led("2:a 3:-", 1), led("2:a", 1), led("3:-", 0)):
        assert kinds(read(early)) == ["takes_read", "takes_read_early"]
    assert kinds(read(led("2:a 3:-", 1, server=without(Server, "own-term commit before a read")))) == ["takes_read"]
    assert kinds(read(led("2:a 3:-", 1, reads=(PendingRead("r0", 1, index=1),)))) == ["takes_read", "takes_read_early"]
    assert kinds(read(led("2:{2}", 1))) == ["holds_read", "takes_read_early"]
    assert kinds(read(led("2:a", 2))) == ["takes_read"]  # it has lost a committed entry
    assert kinds(read(world())) == ["refuses_read"]


def test_a_read_that_waits_for_the_next_heartbeat_has_a_caption():
    class BatchesReads(Server):
        def begin_read(self, role, id, follower=""):
            self.role = replace(role, reads=(PendingRead(id, role.round + 1),))

    told = read(led(server=BatchesReads))
    assert (told.text, caption(told)) == (S2.holds_read().text, S2.holds_read().caption)


def test_a_read_that_is_ignored_gets_no_reason():
    for before in (led("2:a 3:- 3:b", 2), world(follower("S2", 3, "3:-", commit=1))):
        assert caption(as_if(before, Read("S2", "r1"))) == S2.runs_handler(handler="on_read_request").caption


def test_a_read_that_is_answered_at_once_says_why_that_was_possible():
    assert kinds(read(led("3:{2}"))) == ["reads_alone"]
    assert kinds(read(led(server=with_quorums(Server, elect=3, commit=1)))) == ["reads_as_quorum"]
    assert kinds(read(led(server=without(Server, "read-index round")))) == ["reads_unasked"]


def test_a_read_by_lease_names_a_leader_of_a_later_term():
    def by_lease(*others):
        return as_if(led("1:a", others=others), Read("S2", "r1", "lease"), answers=[ReadDone("r1", 1, {})])

    outlived = by_lease(leader("S3", 4, "1:a"))
    assert outlived.text.endswith(S2.lease_outlived(leader="S3", term=4).text)
    assert outlived.reason == S2.reads_by_lease(when="lease_outlived", leader="S3", term=4).reason
    assert kinds(by_lease(leader("S1", 2), follower("S3", 4))) == kinds(by_lease(leader("S1", 3))) == ["reads_by_lease"]


def test_reads_that_had_to_wait_are_counted():
    def confirmed(count):
        reads = tuple(PendingRead(f"r{number}", 1, index=1) for number in range(count))
        return explain(led(reads=reads), confirms(1, round=1))

    assert confirmed(1).text.endswith(S2.answers_reads(reads="a read").text)
    assert caption(confirmed(2)) == S2.answers_reads(when="is_reply", reads="2 reads", sender="S1").caption
    assert as_if(led(), Heartbeat("S2"), answers=[ReadDone("r1", 1, {})]).reason == S2.answers_reads().reason
    refused = as_if(led(), Read("S2", "r1"), answers=[Rejected(None, "busy"), ReadDone("r1", 1, {})])
    assert kinds(refused) == ["leader_refuses_read"]


def test_a_followers_read_goes_to_the_leader_and_back():
    server, asks = with_rules(Server, "follower reads"), ReadIndex("S1", "S2", 3, "r1")
    before = led(server=server, match={"S1": 1}, others=[follower("S1", 3, "3:-", of="S2", commit=1)])
    assert S1.passes_read_on(leader="S2").text in explain(before, Read("S1", "r1")).text
    assert kinds(explain(before, asks)) == ["takes_read_for"]
    assert explain(after(before, asks), confirms(1, after=1, round=1)).text.endswith(S2.allows_read(to="S1").text)
    allowed = explain(before, append("S2", "S1", 3, after=(1, 3), commit=1, reads=("r1",)))
    assert allowed.text.endswith(S1.answers_reads_itself(reads="a read").text)


def test_a_leader_takes_a_followers_read_only_if_it_remembers_or_allows_that_read():
    asks, others = ReadIndex("S1", "S2", 3, "r1"), (PendingRead("r0", 1), PendingRead("r2", 2))
    hasty = led(server=without(Server, "read-index round"), match={"S1": 1})
    assert kinds(explain(hasty, asks)) == ["receives", "allows_read"]
    assert kinds(explain(after(led(), ReadIndex("S3", "S2", 3, "r0")), asks)) == ["takes_read_for"]
    assert kinds(as_if(led(reads=others), asks, sends=[append("S2", "S1", 3), confirmation("S2", "S1", 3, 0)])) == [
        "unchanged"
    ]
    assert kinds(explain(world(follower("S2", 3)), asks)) == ["unchanged"]


# --- Servers that only copy each other ---


def test_a_copy_carries_out_a_command_and_tells_the_others_if_there_are_any():
    carries_out = S1.carries_out(op="set x 1")
    assert explain(world(server=Copy), Propose("S1", "set x 1")).text == in_words(carries_out, S1.passes_on())
    assert explain(world(server=Copy, size=1), Propose("S1", "set x 1")).text == carries_out.text
    assert kinds(explain(after(world(server=Copy), Propose("S1", "set x 1")), Crash("S1")))[0] == "loses_data"


def test_copies_differ_only_when_no_message_is_left():
    def arrives(data_of_sender, network=()):
        before = world(follower("S1", 0, machine=Machine(data_of_sender)), size=2, server=Copy, network=network)
        return explain(before, append("S1", "S2", 0, "0:set_x_1"))

    assert arrives({"x": "1"}).text == S2.carries_out_from(op="set x 1", src="S1").text
    assert kinds(arrives({"x": "2"})) == ["carries_out_from", "copies_differ"]
    assert kinds(arrives({"x": "2"}, [append("S1", "S2", 0, "0:set_x_2")])) == ["carries_out_from"]


def test_data_that_changes_with_the_applied_entries_or_not_at_all_is_not_told_as_copied():
    before = world(follower("S2", 3, "3:set_x_1 3:b"))
    assert kinds(explain(before, append("S1", "S2", 3, after=(2, 3), commit=1)))[0] == "hears"
    assert kinds(explain(after(before, append("S1", "S2", 3, after=(2, 3), commit=1)), Crash("S2")))[0] == "crashes"
    equal = as_if(
        world(follower("S2", 3, machine=Machine({"x": "1"}))), Propose("S2", "a"), machine=Machine({"x": "1"})
    )
    assert kinds(equal) == ["does_nothing"]
