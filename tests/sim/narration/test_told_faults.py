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
from sim.narration.prepared import after, append, as_if, confirmation, explain, follower, kinds, leader, servers, world

SLOW_DISK = with_rules(Server, "slow disk")
HEARTBEAT = append("S1", "S2", 3)

# --- Crashes and disks ---


def test_a_crash_says_what_is_safe_and_what_is_lost():
    def crash(server=Server, **fields):
        return explain(world(follower("S2", 3, "1:a", **fields), server=server), Crash("S2"))

    assert kinds(crash(voted_for="S1")) == ["crashes"]
    assert kinds(crash(snapshot=1)) == ["crashes_with_snapshot"]
    assert crash(SLOW_DISK, written="").text == "S2 crashes and loses its latest write, which had not reached its disk."
    before = world(follower("S2", 3, "1:a", voted_for="S1"))
    everything = as_if(before, Crash("S2"), current_term=0, voted_for=None, log="")
    assert everything.text == "S2 crashes and loses its term, its vote and its log, which had not reached its disk."


def test_a_crash_counts_the_servers_own_messages_in_flight():
    others = [append("S1", "S2", 3), append("S3", "S2", 3)]

    def still_there(*own):
        return explain(world(network=[*others, *own]), Crash("S2")).text.partition("all the rest.")[2]

    own = append("S2", "S1", 3)
    assert still_there() == ""
    assert still_there(own) == " One of its messages is still on its way."
    assert still_there(own, own) == " 2 of its messages are still on their way."


def test_a_restart_says_what_was_on_the_disk():
    def restart(log, server=Server, **fields):
        return explain(world(follower("S2", 3, log, **fields), down="2", server=server), Restart("S2")).text

    assert restart("") == "S2 restarts as a follower in term 3, with no entries in its log."
    assert restart("1:a") == "S2 restarts as a follower in term 3, with 1 entry in its log."
    assert restart("1:a 1:b 1:c", snapshot=1).endswith("term 3, with a snapshot up to entry 1 and 2 entries after it.")
    assert restart("", Copy) == "S2 restarts with an empty disk."


def test_a_server_that_forgets_its_term_restarts_in_the_lower_one():
    def restart(**outcome):
        return as_if(world(follower("S2", 3, "1:a"), down="2"), Restart("S2"), **outcome).text

    restarts = "S2 restarts as a follower in term {}, with 1 entry in its log."
    assert restart(current_term=4) == restarts.format(3) + " S2 moves to term 4."
    assert restart(current_term=2) == restarts.format(2)
    assert restart(current_term=2, log="") == restarts.format(2) + " S2 deletes its old entry 1."
    assert restart(current_term=2, log="1:a 2:b") == restarts.format(2) + " S2 stores entry 2."


def test_a_disk_that_finishes_writing_releases_the_waiting_messages():
    def written(event):
        return explain(after(world(server=SLOW_DISK), event), actions.WriteDisk("S2")).text

    assert written(RequestVote("S1", "S2", 1, 0, 0)).endswith("its disk and sends 1 message that had to wait for this.")
    assert written(Timeout("S2")).endswith("and sends 2 messages that had to wait for this.")


def test_a_paused_server_wakes_up_in_its_term_and_role():
    assert kinds(explain(world(), actions.Pause("S2"))) == ["pause"]
    for state, goes_on in [(follower("S2", 3, "1:a"), "in term 3."), (leader("S2", 3), "as the leader of term 3.")]:
        assert explain(world(state, paused="2"), actions.Wake("S2")).reason == f"It goes on where it stopped, {goes_on}"
    assert explain(world(paused="2", server=Copy), actions.Wake("S2")).reason == "It goes on where it stopped."


def test_a_program_explains_its_own_steps_but_not_what_is_done_to_its_process():
    class Program(ExternalServer):
        @classmethod
        def explain(cls, step):
            return Sentence(f"{step.name} says so.")

    before = world(server=Program)
    assert as_if(before, Timeout("S2")).text == "S2 says so."
    assert as_if(before, Crash("S2")).text == "S2 crashes. Only its files are left."


# --- The network and time ---


def test_a_lost_message_is_told_with_the_first_reason_that_applies():
    def lost(message=HEARTBEAT, **options):
        return explain(world(network=[message], **options), Drop(message)).text.removeprefix("S1's heartbeat is lost ")

    assert lost() == lost(cuts="21", down="1") == "on its way to S2."
    assert lost(cuts="12") == "because the link from S1 to S2 is cut."
    assert lost(cuts="12", down="2") == "because S2 is down."
    assert lost(append("S1", "S9", 3)) == "because there is no server S9."


def test_a_lost_message_is_called_by_its_only_command():
    def headline(message):
        return explain(world(network=[message]), Drop(message)).headline

    for text in ("3:Ben", "3:- 3:- 3:- 3:- 3:session 3:Ben"):
        assert headline(append("S1", "S2", 3, text)) == "A copy of Ben’s order is lost."
    for text in ("3:-", "3:a 3:b", "3:- 3:- 3:- 3:- 3:- 3:- 3:Ben"):
        assert headline(append("S1", "S2", 3, text)) == "S1’s message is lost."
    assert headline(RequestVote("S1", "S2", 1, 0, 0)) == "S1’s vote request is lost."


def test_the_network_is_a_cable_only_between_two_servers():
    def reason(**options):
        return explain(world(network=[HEARTBEAT], **options), Drop(HEARTBEAT)).reason

    assert reason(size=2, cuts="12 21") == "It cannot reach S2, because the cable is cut."
    assert reason(size=2, cuts="12") == reason(cuts="12 21") == "The link from S1 to S2 is cut."
    assert explain(world(size=2, cuts="12"), Heal()).headline == "The cable works again."
    assert explain(world(cuts="12"), Heal()).headline == "The network is whole again."
    assert explain(world(cuts="21"), Cut("S1", "S2")).headline == "The link between S1 and S2 is cut."
    assert explain(world(), Cut("S1", "S2")).headline == "The link from S1 to S2 is cut."
    assert explain(world(cuts="12"), Mend("S1", "S2")).headline == "The network is whole again."
    assert explain(world(cuts="12 21"), Mend("S1", "S2")).headline == "The link from S1 to S2 works again."


def test_times_are_told_in_milliseconds():
    for action, text in [
        (actions.Duplicate(HEARTBEAT), "The network makes a second copy of S1's heartbeat for S2."),
        (actions.Hold(HEARTBEAT), "S1's heartbeat will not reach S2 until you release it."),
        (actions.Release(HEARTBEAT), "S1's heartbeat continues on its way to S2."),
        (actions.Delay(HEARTBEAT, 20_500), "S1's heartbeat will reach S2 20.5 ms later."),
        (SetLatency("S1", "S2", 100_250), "New messages between S1 and S2 take 100.25 ms."),
        (SetLatency("S1", "S2", 0, one_way=True), "New messages from S1 to S2 take their usual time."),
        (actions.Wait(1_234_567), "Nothing happens for 1234.6 ms."),
        (actions.Stall(2000), "Nothing happens for 2 ms. Anything that was due during this time happens late."),
        (Boot("S4"), "S4 starts with an empty disk. It is not a member yet."),
    ]:
        assert explain(world(network=[HEARTBEAT]), action).text == text


def split(sides, *states, **options):
    return explain(world(*states, size=5, **options), Partition(tuple(map(servers, sides.split()))))


def test_a_partition_says_which_side_has_a_running_majority():
    told = split("12 345")
    assert told.text == (
        "The network splits into {S1, S2} and {S3, S4, S5}. Only {S3, S4, S5} can still form a majority."
    )
    assert told.reason == "S1 and S2 cannot reach S3, S4 and S5."
    assert split("1 2 345").reason == "It has split into {S1}, {S2} and {S3, S4, S5}."
    assert kinds(split("12 345", down="3")) == kinds(split("12 345", paused="3")) == ["partition_none"]
    both = split("12 345", follower("S2", 1, "1:{123}"))
    assert (kinds(both), both.facts[0].data["side"]) == (["partition_both"], "{S1, S2}")


def test_with_flexible_quorums_a_partition_says_which_sides_can_elect_and_which_can_commit():
    def needs(sides, elect, commit, **options):
        return split(sides, server=with_quorums(Server, elect=elect, commit=commit), **options).text.partition(". ")[2]

    assert needs("12 345", 4, 2) == (
        "An election needs 4 running servers, and no side has enough. A commit needs 2, and each side has enough."
    )
    assert needs("12 345", 3, 1).startswith("An election needs 3 running servers, and only {S3, S4, S5} has enough.")
    assert needs("1 23 45", 4, 2).endswith("A commit needs 2, and only {S2, S3} and {S4, S5} have enough.")
    assert needs("12 345", 4, 2, down="3", paused="4").endswith("and only {S1, S2} has enough.")


def test_an_instruction_to_a_client_or_to_pods_is_told_as_what_it_is():
    for what, arguments, text in [
        ("run", ("put x 1", "more"), "Client ada asks for “put x 1”."),
        ("run", (print,), "Client ada starts a program."),
        ("advance", (), "Client ada takes its turn early."),
        ("stop", (), "Client ada stops its program."),
        ("watch", ("watch x",), "A client starts “watch x”."),
        ("elect", (), "From now on, pods can elect a leader. Its name will be in this store."),
        ("stop", ("pod-a",), "A user acts on the pods: stop('pod-a')."),
        ("kill", ("pod-a",), "A user acts on the pods: kill('pod-a')."),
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
    assert off.text == "The rule “one vote per term” is now off. Without it, Election Safety is no longer guaranteed."
    assert on.text == "The rule “one vote per term” is now on."
    assert (
        (off.rule, off.section)
        == (on.rule, on.section)
        == ("A server votes for at most one candidate per term.", "§5.2")
    )
    assert off.headline == "The rule “one vote per term” is off."
    assert kinds(swapped(Server, without(Server, "no-op"))) == ["rule_off"]
    two = swapped(Server, with_rules(one_off, "pre-vote"))
    assert (kinds(two), two.rule) == (["rule_off", "may_break", "rule_on"], "")
    assert swapped(with_rules(Server, "pre-vote"), with_rules(Server, "batching")).rule == ""
    assert swapped(one_off, with_rules(Server, "pre-vote", "batching")).headline == (
        "The rule “one vote per term” is on."
    )
    assert swapped(one_off, without(Server, "no-op")).headline == "The rule “no-op” is off."


def test_other_handlers_are_told_by_their_name():
    assert swapped(Server, Server).text == "From now on, every server runs Server."
    assert swapped(without(Server, "no-op"), Shop).text == "From now on, every server runs Shop."


def test_relatives_lose_only_guarantees_that_they_gave_and_cite_no_rule_that_does_not_fit():
    assert kinds(swapped(Paxos, without(Paxos, "log consistency check"))) == ["rule_off"]
    told = swapped(Paxos, without(Paxos, "step down on a higher term"))
    assert (kinds(told), told.section) == (["rule_off", "may_break"], "")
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
    follows = "that entry and all entries before it are committed."
    by_majority = f"When a majority has stored an entry from the leader's own term, {follows}"
    by_two = f"When an entry from the leader's own term is stored on 2 servers, {follows}"
    assert rule(Server, commit) == (by_majority, "§5.3, §5.4.2")
    assert rule(flexible, commit) == (by_two, "")
    for server, holders in [(Paxos, "a majority"), (with_quorums(Paxos, elect=3, commit=2), "2 servers")]:
        assert rule(server, commit)[0].startswith(
            f"An entry is committed when it is stored with the leader's term on {holders}."
        )
    heartbeats, section = rule(Server, actions.Heartbeat("S2"))
    assert rule(flexible, actions.Heartbeat("S2")) == (heartbeats, section) == (heartbeats, "§5.2")
    assert rule(Paxos, actions.Heartbeat("S2")) == (heartbeats, "")
    assert rule(Paxos, Heal())[0].endswith("Paxos resends what is still needed.")
    assert rule(Paxos, actions.Wait(1)) == ("", "")
