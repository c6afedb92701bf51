"""What the reader is told about crashes, disks, the network, time, rules that are switched, and clients' programs."""

import pytest

from raft_lab import Paxos, Server, Shop, with_quorums, with_rules, without
from raft_lab.raft.messages import RequestVote
from raft_lab.sim import actions
from raft_lab.sim.actions import Boot, Crash, Cut, Drop, Heal, Mend, Partition, Restart, SetLatency, Swap, Timeout
from raft_lab.sim.actions.clients import Arguments
from raft_lab.sim.copies import Copy
from raft_lab.sim.external import ExternalServer
from raft_lab.sim.narration.narrator import narrate
from raft_lab.sim.narration.wording import Sentence
from raft_lab.sim.world import Transition
from sim.narration.prepared import after, append, as_if, confirmation, explain, follower, leader, servers, world
from sim.told import CLUSTER, S1, S2, S4, in_words, kinds, rule_behind

SLOW_DISK = with_rules(Server, "slow disk")
HEARTBEAT = append("S1", "S2", 3)

# --- Crashes and disks ---


def test_a_crash_says_what_is_safe_and_what_is_lost():
    def crash(server=Server, **fields):
        return explain(world(follower("S2", 3, "1:a", **fields), server=server), Crash("S2"))

    assert kinds(crash(voted_for="S1")) == ["crashes"]
    assert kinds(crash(snapshot=1)) == ["crashes_with_snapshot"]
    assert crash(SLOW_DISK, written="").text == S2.crashes_and_loses(lost="its latest write").text
    before = world(follower("S2", 3, "1:a", voted_for="S1"))
    everything = as_if(before, Crash("S2"), current_term=0, voted_for=None, log="")
    assert everything.text == S2.crashes_and_loses(lost="its term, its vote and its log").text


def test_a_crash_counts_the_servers_own_messages_in_flight():
    others = [append("S1", "S2", 3), append("S3", "S2", 3)]

    def crash(*own):
        return explain(world(network=[*others, *own]), Crash("S2")).text

    own = append("S2", "S1", 3)
    assert crash() == S2.crashes().text
    assert crash(own) == in_words(S2.crashes(), S2.one_still_in_flight())
    assert crash(own, own) == in_words(S2.crashes(), S2.still_in_flight(count=2))


def test_a_restart_says_what_was_on_the_disk():
    def restart(log, server=Server, **fields):
        return explain(world(follower("S2", 3, log, **fields), down="2", server=server), Restart("S2")).text

    assert restart("") == S2.restarts(role="follower", term=3, log="no entries").text
    assert restart("1:a") == S2.restarts(role="follower", term=3, log="1 entry").text
    assert restart("1:a 1:b 1:c", snapshot=1).endswith(
        S2.restarts_with_snapshot(role="follower", term=3, index=1, log="2 entries").text
    )
    assert restart("", Copy) == S2.restarts_empty().text


def test_a_server_that_forgets_its_term_restarts_in_the_lower_one():
    def restart(**outcome):
        return as_if(world(follower("S2", 3, "1:a"), down="2"), Restart("S2"), **outcome).text

    in_term_2, in_term_3 = (S2.restarts(role="follower", term=term, log="1 entry") for term in (2, 3))
    assert restart(current_term=4) == in_words(in_term_3, S2.new_term(term=4))
    assert restart(current_term=2) == in_term_2.text
    assert restart(current_term=2, log="") == in_words(in_term_2, S2.deletes(entries="entry 1"))
    assert restart(current_term=2, log="1:a 2:b") == in_words(in_term_2, S2.stores(entries="entry 2"))


def test_a_disk_that_finishes_writing_releases_the_waiting_messages():
    def written(event):
        return explain(after(world(server=SLOW_DISK), event), actions.WriteDisk("S2")).text

    assert written(RequestVote("S1", "S2", 1, 0, 0)).endswith(
        in_words(S2.disk_written(), S2.sends_waiting(count="1 message"))
    )
    assert S2.sends_waiting(count="2 messages").phrase in written(Timeout("S2"))


def test_a_paused_server_wakes_up_in_its_term_and_role():
    assert kinds(explain(world(), actions.Pause("S2"))) == ["pause"]
    for state, wakes in [(follower("S2", 3, "1:a"), S2.wakes(term=3)), (leader("S2", 3), S2.wakes_leading(term=3))]:
        assert explain(world(state, paused="2"), actions.Wake("S2")).reason == wakes.reason
    assert explain(world(paused="2", server=Copy), actions.Wake("S2")).reason == S2.wakes(when="is_copy").reason


def test_a_program_explains_its_own_steps_but_not_what_is_done_to_its_process():
    class Program(ExternalServer):
        @classmethod
        def explain(cls, step):
            return Sentence(f"{step.name} says so.")

    before = world(server=Program)
    assert as_if(before, Timeout("S2")).text == "S2 says so."
    assert as_if(before, Crash("S2")).text == S2.is_killed().text


# --- The network and time ---


def test_a_lost_message_is_told_with_the_first_reason_that_applies():
    def lost(message=HEARTBEAT, **options):
        return explain(world(network=[message], **options), Drop(message)).text

    what = S1.message("Heartbeat")
    assert lost() == lost(cuts="21", down="1") == CLUSTER.drop(what=what, dst="S2").text
    assert lost(cuts="12") == CLUSTER.drop_cut(what=what, src="S1", dst="S2").text
    assert lost(cuts="12", down="2") == CLUSTER.drop_crashed(what=what, dst="S2").text
    assert lost(append("S1", "S9", 3)) == CLUSTER.drop_no_server(what=what, dst="S9").text


def test_a_lost_message_is_called_by_its_only_command():
    def headline(message):
        return explain(world(network=[message]), Drop(message)).headline

    for text in ("3:Ben", "3:- 3:- 3:- 3:- 3:session 3:Ben"):
        assert headline(append("S1", "S2", 3, text)) == CLUSTER.drop(cargo="Ben's order").headline
    for text in ("3:-", "3:a 3:b", "3:- 3:- 3:- 3:- 3:- 3:- 3:Ben"):
        assert headline(append("S1", "S2", 3, text)) == CLUSTER.drop(message="S1's message").headline
    assert (
        headline(RequestVote("S1", "S2", 1, 0, 0)) == CLUSTER.drop(message=S1.message("RequestVoteOfEmptyLog")).headline
    )


def test_the_network_is_a_cable_only_between_two_servers():
    def reason(**options):
        return explain(world(network=[HEARTBEAT], **options), Drop(HEARTBEAT)).reason

    assert reason(size=2, cuts="12 21") == CLUSTER.drop_cut(when="is_cable_cut", dst="S2").reason
    assert reason(size=2, cuts="12") == reason(cuts="12 21") == CLUSTER.drop_cut(src="S1", dst="S2").reason
    assert explain(world(size=2, cuts="12"), Heal()).headline == CLUSTER.heal(when="has_one_cable").headline
    assert explain(world(cuts="12"), Heal()).headline == CLUSTER.heal().headline
    assert explain(world(cuts="21"), Cut("S1", "S2")).headline == CLUSTER.cut(ends="S1 and S2").headline
    assert explain(world(), Cut("S1", "S2")).headline == CLUSTER.cut_one_way(src="S1", dst="S2").headline
    assert explain(world(cuts="12"), Mend("S1", "S2")).headline == CLUSTER.mend(when="is_whole").headline
    assert explain(world(cuts="12 21"), Mend("S1", "S2")).headline == CLUSTER.mend(src="S1", dst="S2").headline


def test_times_are_told_in_milliseconds():
    for action, text in [
        (actions.Duplicate(HEARTBEAT), CLUSTER.duplicate(what=S1.message("Heartbeat"), dst="S2").text),
        (actions.Hold(HEARTBEAT), CLUSTER.hold(what=S1.message("Heartbeat"), dst="S2").text),
        (actions.Release(HEARTBEAT), CLUSTER.release(what=S1.message("Heartbeat"), dst="S2").text),
        (actions.Delay(HEARTBEAT, 20_500), CLUSTER.delay(what=S1.message("Heartbeat"), dst="S2", ms="20.5").text),
        (SetLatency("S1", "S2", 100_250), CLUSTER.latency_set(way="between S1 and S2", ms="100.25").text),
        (SetLatency("S1", "S2", 0, one_way=True), CLUSTER.latency_usual(way="from S1 to S2").text),
        (actions.Wait(1_234_567), CLUSTER.wait(ms="1234.6").text),
        (actions.Stall(2000), CLUSTER.stall(ms="2").text),
        (Boot("S4"), S4.boot().text),
    ]:
        assert explain(world(network=[HEARTBEAT]), action).text == text


def split(sides, *states, **options):
    return explain(world(*states, size=5, **options), Partition(tuple(map(servers, sides.split()))))


def test_a_partition_says_which_side_has_a_running_majority():
    told = split("12 345")
    assert told.text == CLUSTER.partition(sides="{S1, S2} and {S3, S4, S5}", side="{S3, S4, S5}").text
    assert told.reason == CLUSTER.partition(one_side="S1 and S2", other_side="S3, S4 and S5").reason
    assert split("1 2 345").reason == CLUSTER.partition(sides="{S1}, {S2} and {S3, S4, S5}").reason
    assert kinds(split("12 345", down="3")) == kinds(split("12 345", paused="3")) == ["partition_none"]
    both = split("12 345", follower("S2", 1, "1:{123}"))
    assert (kinds(both), both.facts[0].data["side"]) == (["partition_both"], "{S1, S2}")


def test_with_flexible_quorums_a_partition_says_which_sides_can_elect_and_which_can_commit():
    def enough(sides, elect, commit, **options):
        [fact] = split(sides, server=with_quorums(Server, elect=elect, commit=commit), **options).facts
        assert fact.kind == "partition_with_quorums"
        assert (fact.data["votes"], fact.data["copies"]) == (f"{elect} running servers", commit)
        return fact.data["electing"], fact.data["committing"]

    assert enough("12 345", 4, 2) == ("no side has", "each side has")
    assert enough("12 345", 3, 1) == ("only {S3, S4, S5} has", "each side has")
    assert enough("1 23 45", 4, 2) == ("no side has", "only {S2, S3} and {S4, S5} have")
    assert enough("12 345", 4, 2, down="3", paused="4") == ("no side has", "only {S1, S2} has")


def test_an_instruction_to_a_client_or_to_pods_is_told_as_what_it_is():
    for what, arguments, text in [
        ("run", ("put x 1", "more"), CLUSTER.asks_to_run(client="ada", request="put x 1").text),
        ("run", (print,), CLUSTER.starts_program(client="ada").text),
        ("advance", (), CLUSTER.asks_to_advance(client="ada").text),
        ("stop", (), CLUSTER.asks_to_stop(client="ada").text),
        ("watch", ("watch x",), CLUSTER.asks_to_watch(request="watch x").text),
        ("cancel", (1,), CLUSTER.cancels_watch().text),
        ("elect", (), CLUSTER.asks_to_elect().text),
        ("stop", ("pod-a",), CLUSTER.acts_on_pods(call="stop('pod-a')").text),
        ("kill", ("pod-a",), CLUSTER.acts_on_pods(call="kill('pod-a')").text),
    ]:
        assert explain(world(), actions.Instruct("ada", what, Arguments(arguments))).text == text


def test_an_action_without_an_explanation_is_an_error():
    class Sneeze(actions.Action):
        pass

    with pytest.raises(TypeError, match="Sneeze"):
        narrate(world(), Sneeze(), Transition(world()))


# --- Rules ---


def swapped(old, new):
    return explain(world(server=old), Swap(new))


def test_a_rule_that_is_switched_off_names_the_guarantee_that_it_protects():
    one_off = without(Server, "one vote per term")
    off, on = swapped(Server, one_off), swapped(one_off, Server)
    assert off.text == in_words(
        CLUSTER.rule_off(rule="One vote per term: one candidate"), CLUSTER.may_break(protects="Election Safety")
    )
    assert on.text == CLUSTER.rule_on(rule="One vote per term: one candidate").text
    assert (
        (off.rule, off.section)
        == (on.rule, on.section)
        == ("A server votes for at most one candidate per term.", "§5.2")
    )
    assert off.headline == CLUSTER.rule_off(rule="One vote per term: one candidate").headline
    assert kinds(swapped(Server, without(Server, "no-op"))) == ["rule_off"]
    two = swapped(Server, with_rules(one_off, "pre-vote"))
    assert (kinds(two), two.rule) == (["rule_off", "may_break", "rule_on"], "")
    assert swapped(with_rules(Server, "pre-vote"), with_rules(Server, "batching")).rule == ""
    assert (
        swapped(one_off, with_rules(Server, "pre-vote", "batching")).headline
        == CLUSTER.rule_on(rule="One vote per term: one candidate").headline
    )
    assert swapped(one_off, without(Server, "no-op")).headline == CLUSTER.rule_off(rule="no-op").headline


def test_other_handlers_are_told_by_their_name():
    assert swapped(Server, Server).text == CLUSTER.new_handlers(handlers="Server").text
    assert swapped(without(Server, "no-op"), Shop).text == CLUSTER.new_handlers(handlers="Shop").text


def test_relatives_lose_only_guarantees_that_they_gave_and_cite_no_rule_that_does_not_fit():
    assert kinds(swapped(Paxos, without(Paxos, "log consistency check"))) == ["rule_off"]
    told = swapped(Paxos, without(Paxos, "step down on a higher term"))
    assert (kinds(told), told.section) == (["rule_off", "may_break", "caveat"], "")
    flexible = with_quorums(Server, elect=2, commit=2)
    assert swapped(flexible, with_rules(flexible, "check-quorum")).rule == ""
    assert swapped(flexible, with_rules(flexible, "pre-vote", "batching")).rule == ""
    assert swapped(flexible, with_rules(flexible, "slow disk")).section == "Figure 2"
    assert swapped(Server, with_rules(Server, "check-quorum")).section == "dissertation 6.2"


def test_the_rule_under_a_step_is_that_of_the_servers_algorithm():
    def rule(server, event, log="3:a"):
        told = explain(world(leader("S2", 3, log), follower("S1", 3, log), server=server, cuts="13"), event)
        return told.rule, told.section

    commit, flexible = confirmation("S1", "S2", 3, 1), with_quorums(Server, elect=3, commit=2)
    by_majority, by_two = rule_behind("commits"), rule_behind("commits", "with_quorums", holders="2 servers")
    assert rule(Server, commit) == (by_majority, "§5.3, §5.4.2")
    assert rule(flexible, commit) == (by_two, "")
    for server, holders in [(Paxos, "a majority"), (with_quorums(Paxos, elect=3, commit=2), "2 servers")]:
        assert rule(server, commit)[0] == rule_behind("commits", "in_paxos", holders=holders)
    heartbeats, section = rule(Server, actions.Heartbeat("S2"))
    assert rule(flexible, actions.Heartbeat("S2")) == (heartbeats, section) == (heartbeats, "§5.2")
    assert rule(Paxos, actions.Heartbeat("S2")) == (heartbeats, "")
    assert rule(Paxos, Heal())[0] == rule_behind("heal", "in_paxos")
    assert rule(Paxos, actions.Wait(1)) == ("", "")
