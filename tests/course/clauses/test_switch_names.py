"""A rule is switched by the name that its lesson prints, and a clause by its rule's name and its own."""

import itertools
import pickle
import re

import pytest

from raft_lab import RULES, Cluster, Paxos, RaftLabError, Server, Shop, as_server, explore, fuzz, with_rules, without
from raft_lab.course.clauses.catalogue import course_rules
from raft_lab.one_page import Raft
from raft_lab.sim.switches.names import ClauseSwitch, switch_named, switches

SAVED_NAMES = {
    "A higher term wins: adopting the term",
    "A higher term wins: clearing its vote",
    "Older terms are refused: replying with its term",
    "Older terms are refused: old replies",
    "A majority elects: a majority of all",
    "A majority elects: votes of one term",
    "A majority elects: following the winner",
    "A majority elects: keeping its vote",
    "A timeout starts an election: becoming a candidate",
    "A timeout starts an election: trying again",
    "A timeout starts an election: the next term",
    "A timeout starts an election: waiting after a vote",
    "A timeout starts an election: waiting after a heartbeat",
    "The election restriction: equal logs",
    "The election restriction: uncommitted entries",
    "The election restriction: the longer log",
    "One vote per term: the same yes",
    "One vote per term: no wait after a refusal",
    "Apply in order: only when committed",
    "Apply in order: log order",
    "The strong leader: only appending",
    "Go back and retry: going back",
    "The consistency check: confirming what was compared",
    "Delete only at a conflict: all later entries",
    "Commit with the leader: not beyond the message",
    "Commit with the leader: raising its commit index",
    "The commit rule: a majority",
    "The commit rule: confirmed copies",
    "Save before you send: its term",
    "Save before you send: its log",
    "Save before you send: its own copy",
    "Save before you send: restarting as a follower",
    "Take a snapshot: the state machine",
    "Take a snapshot: only applied entries",
    "Take a snapshot: the last term",
    "Take a snapshot: the list of servers",
    "Take a snapshot: the list at that entry",
    "Install a snapshot: sending it",
    "Install a snapshot: old snapshots",
    "Install a snapshot: loading it",
    "Install a snapshot: keeping later entries",
    "Install a snapshot: always replying",
    "Joint consensus: both lists",
    "Joint consensus: waiting for the commit",
    "The latest list counts: committed or not",
    "The latest list counts: going back",
    "A removed leader: leading until the commit",
    "A removed leader: not counting itself",
    "Single-server changes: one voter",
    "Learners first: catching up",
    "Leader stickiness: keeping its term",
    "ReadIndex: a new round",
    "Lease reads: answering from memory",
    "Lease reads: an entry of its own term",
    "Lease reads: counting from the sending",
    "Lease reads: ending in time",
    "Lease reads: surviving a restart",
    "Lease reads: surviving a new term",
    "Lease reads: ending at a transfer",
    "Sessions: on every server",
    "Sessions: storing the reply",
    "Sessions: older numbers",
    "Sessions: in snapshots",
    "Sessions expire: by the log alone",
    "Sessions expire: unknown sessions",
}
"""Saved runs contain these. Add a new clause's name here, and never change one."""


def test_the_names_in_saved_runs_stay():
    assert {switch.rule.name for switch in switches() if isinstance(switch.rule, ClauseSwitch)} == SAVED_NAMES


@pytest.mark.parametrize(
    ("name", "switch"),
    [
        ("Joint consensus", "Joint consensus: both lists"),
        ("JOINT CONSENSUS.", "Joint consensus: both lists"),
        ("joint consensus: each list", "separate majorities"),
        ("Joint consensus: Once the entry is committed", "Joint consensus: waiting for the commit"),
        ("latest list counts", "The latest list counts: committed or not"),
        ("single server changes", "Single-server changes: one voter"),
        ("The commit rule", "current-term commit"),
        ("A higher term wins", "step down on a higher term"),
        ("Older terms are refused", "refuse older terms"),
        ("The election restriction", "election restriction"),
        ("The consistency check", "log consistency check"),
        ("Delete only at a conflict", "truncate only at a conflict"),
        ("Save before you send", "durable vote"),
        ("ReadIndex", "read-index round"),
        ("Sessions", "session de-duplication"),
        ("Separate Majorities", "separate majorities"),
        ("No-Op", "no-op"),
    ],
)
def test_a_name_is_understood_as_people_type_it(name, switch):
    assert without(Shop, name).rules_off == (switch,)
    assert Cluster(3, without=[name]).world.behaviour.rules_off == (switch,)


def test_every_older_name_keeps_its_meaning():
    assert all(switch_named(each.name) is switch_named(each.name.upper()) is each for each in RULES)


def test_a_rules_name_alone_strikes_its_first_clause():
    for taught in course_rules():
        if taught.switchable:
            assert switch_named(taught.name) is switch_named(taught.name_of(taught.clauses[0]))


def test_a_clause_is_switched_off_and_on_in_a_running_cluster():
    cluster = Cluster(3, server=Shop)

    off = cluster.switch("learners first", on=False)
    assert "“Learners first: catching up” is now off" in off.sentence.text
    assert Cluster.from_share(cluster.share()).world == cluster.world

    cluster.switch("Learners first: catching up", on=True)
    assert cluster.world.behaviour is Shop


@pytest.mark.parametrize("server", [Shop, with_rules(Shop, "Leader stickiness", "check-quorum")])
def test_an_optional_rule_is_turned_on_before_its_clause_is_struck(server):
    assert without(server, "Leader stickiness: check-quorum").rules_on == ("leader stickiness",)
    assert "leader stickiness" in without(server, "Leader stickiness: keeping its term").rules_on
    assert "leader stickiness" not in without(server, "Leader stickiness").rules_on


def test_a_clause_goes_with_its_optional_rule():
    cluster = Cluster(3)
    cluster.switch("Leader stickiness: keeping its term", on=False)

    step = cluster.switch("leader stickiness", on=False)

    assert "keeping its term" not in step.sentence.text
    assert cluster.world.behaviour is Server


@pytest.mark.slow
def test_two_switches_both_take_effect_or_refuse_each_other():
    needed = [switch.rule for switch in switches() if not switch.rule.optional]
    for one, other in itertools.permutations(needed, 2):
        if not (isinstance(one, ClauseSwitch) or isinstance(other, ClauseSwitch)):
            continue
        shared = one.methods.keys() & other.methods.keys()
        if shared == {"crashed"}:
            continue  # the next test has these
        if shared:
            with pytest.raises(RaftLabError, match="cannot be switched together"):
                without(without(Server, one.name), other.name)
        else:
            server = without(Server, one.name, other.name)
            for name, method in (one.methods | other.methods).items():
                assert next(vars(each)[name] for each in server.__mro__ if name in vars(each)) is method


@pytest.mark.parametrize("clauses", list(itertools.permutations(["its term", "its vote", "its log"])))
def test_a_server_can_forget_everything(clauses):
    cluster = Cluster(3, without=[f"Save before you send: {clause}" for clause in clauses])
    cluster.elect("S1")
    cluster.deliver_all()
    cluster.elect("S2", voters=["S1"])
    cluster.crash("S1")

    assert (cluster["S1"].voted_for, len(cluster["S1"].log)) == (None, 0)
    assert cluster["S1"].current_term == 0


def test_keeping_later_entries_does_not_undo_the_cut_of_a_late_message():
    cluster = Cluster(2, without=["Delete only at a conflict", "Delete only at a conflict: all later entries"])
    cluster.elect("S1")
    [late] = cluster.messages
    cluster.hold(late)
    cluster.run_until(cluster.propose("x"))

    cluster.deliver(late)

    assert cluster["S2"].log.last_index == 1


def test_a_wait_in_vain_names_the_rule_that_is_off():
    with pytest.raises(RaftLabError, match="becoming a candidate"):
        Cluster(3, without=["A timeout starts an election"]).run_until(leader=True, max_steps=50)


def test_a_clause_keeps_the_rest_of_the_users_class():
    class Counting(Shop):
        volatile = {"appended": 0}

        def append_configuration(self, configuration):
            self.appended += 1
            super().append_configuration(configuration)

    cluster = Cluster(3, server=Counting, without=["Joint consensus: waiting for the commit"])
    cluster.elect("S1")
    cluster.deliver_all()
    cluster.reconfigure(remove={"S3"})

    assert cluster["S1"].extra["appended"] == 2


@pytest.mark.parametrize(
    ("server", "clauses"),
    [
        (without(Shop, "Learners first"), ["Learners first: catching up"]),
        (with_rules(Shop, "leader stickiness"), ["Leader stickiness: check-quorum"]),
        (with_rules(Shop, "leader stickiness", "check-quorum"), []),
        (Shop, []),
    ],
)
def test_an_all_clear_of_fuzz_names_the_harm_that_the_course_knows(server, clauses):
    answer = str(fuzz(server, seeds=1, actions=200, mix="undisturbed", progress=False))

    assert re.findall(r'course\.rule\("(.+)"\)', answer) == clauses


def test_an_all_clear_of_explore_names_it_too():
    report = explore(Cluster(2, without=["ReadIndex: a new round"]), term=1)

    assert 'course.rule("ReadIndex: a new round")' in str(report)


@pytest.mark.slow
def test_a_clause_whose_strip_only_closes_the_shop_may_still_be_needed_for_safety():
    name = "The latest list counts: going back"

    assert str(fuzz(without(Shop, name), progress=False)).startswith("Not safe: a new leader lacks a committed entry.")
    assert switch_named(name).protects == "Leader Completeness"


@pytest.mark.slow
@pytest.mark.parametrize("name", sorted(SAVED_NAMES))
def test_explore_takes_every_clause(name):
    needed_in_the_first_term = {
        "A higher term wins: adopting the term",
        "A majority elects: a majority of all",
        "A majority elects: keeping its vote",
        "The commit rule: a majority",
        "The commit rule: confirmed copies",
    }

    is_broken = explore(Cluster(3, without=[name]), term=1, single_steps=False).counterexample is not None

    assert is_broken == (name in needed_in_the_first_term)


def test_sentences_count_by_the_list_that_the_leader_really_uses():
    cluster = Cluster(3, without=["The latest list counts"])
    cluster.elect("S3")
    cluster.deliver_all()
    cluster.reconfigure(remove=["S1"], single=True)
    appended = cluster.now.sentence
    cluster.deliver("S3", "S1")
    committed = cluster.deliver("S1", "S3").sentence

    assert "at once" not in f"{appended.text} {appended.reason}"
    assert "S1 and S3" in committed.text


@pytest.mark.parametrize("is_on", [True, False])
def test_a_leader_does_not_switch_its_list_in_the_middle_of_a_change(is_on):
    cluster = Cluster(3, without=[] if is_on else ["The latest list counts"])
    cluster.run(1000)
    cluster.reconfigure(learners=["S4"])

    with pytest.raises(RaftLabError, match="let its change of members end first"):
        cluster.switch("The latest list counts", on=not is_on)
    cluster.run(500)
    cluster.switch("The latest list counts", on=not is_on)
    cluster.run(500)
    assert not cluster.violations


def test_a_switch_that_cannot_mean_what_it_says_is_refused():
    with pytest.raises(RaftLabError, match="both on and off"):
        Cluster(3, rules=["leader stickiness"], without=["Leader stickiness"])
    with pytest.raises(RaftLabError, match="Turn that rule on"):
        Cluster(3).switch("Leader stickiness: check-quorum", on=True)
    with pytest.raises(RaftLabError, match="give its whole name: 'Joint consensus: each list'"):
        Cluster(3, without=["Joint consensus: each list"]).switch("Joint consensus", on=True)


def test_a_class_without_a_clause_can_be_pickled():
    server = without(Shop, "The latest list counts: going back", "Leader stickiness: keeping its term")

    assert pickle.loads(pickle.dumps(server)) is server


@pytest.mark.parametrize(
    ("server", "name", "message"),
    [
        (Shop, "Joint consensus: every list", "the clauses of that rule are: 'Joint consensus: both lists'"),
        (Shop, "Joint concensus", "did you mean 'Joint consensus'"),
        (Shop, "Fencing", "it lives in the resource that the pods write to"),
        (Shop, "Watches: reading again", "it lives in etcd and its client's code"),
        (Shop, "Lease reads: equal clock speeds", "it lives in the machines"),
        (Paxos, "Install a snapshot", "has no snapshots"),
        (Paxos, "The strong leader", "belongs to Raft"),
        (as_server(Raft), "Apply in order", "in its own code"),
        (Shop, "votes of one term", "did you mean 'A majority elects: votes of one term'"),
        (Shop, "pre-vote", "is off unless you ask for it"),
        (Paxos, "Joint consensus", "fixed members"),
        (as_server(Raft), "Learners first", "fixed members"),
    ],
)
def test_a_name_that_cannot_be_switched_says_why(server, name, message):
    with pytest.raises(RaftLabError, match=message):
        without(server, name)
