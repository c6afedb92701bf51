"""What a single step does when a rule is switched, and how the lab describes a changed class of servers."""

import pickle

import pytest

from raft.states import THREE, answer, entries, leader, receive, s3, s3_leading, success, terms
from raft_lab import (
    RULES,
    AppendEntries,
    AppendEntriesReply,
    Candidate,
    Configuration,
    Follower,
    InstallSnapshot,
    Paxos,
    RaftLabError,
    RequestVote,
    RequestVoteReply,
    Server,
    Snapshot,
    with_quorums,
    with_rules,
    without,
)
from raft_lab.raft.derived_classes import base, modified, without_quorums
from raft_lab.raft.omissions import why_left_out
from raft_lab.raft.rules import rule
from raft_lab.raft.vocabulary import Vocabulary
from raft_lab.sim.switches.switching import switched, turned

# --- One step without a rule ---


@pytest.mark.parametrize(("last_index", "granted"), [(5, False), (6, True), (7, True)])
def test_without_comparing_terms_only_the_length_of_the_log_decides_a_vote(last_index, granted):
    engine = without(Server, "later term before longer log")
    assert answer(receive(s3(), RequestVote("S2", "S3", 8, last_index, 1), engine)).vote_granted is granted


@pytest.mark.parametrize(("prev", "is_accepted"), [(5, True), (6, True), (7, False)])
def test_without_the_consistency_check_any_entry_at_the_previous_index_will_do(prev, is_accepted):
    engine = without(Server, "log consistency check")
    assert answer(receive(s3(), AppendEntries("S2", "S3", 7, prev, 6, (), 0), engine)).success is is_accepted


@pytest.mark.parametrize(("index", "keeps_tail"), [(5, True), (6, True), (7, False)])
def test_without_checking_the_tail_any_log_that_reaches_the_snapshots_end_keeps_it(index, keeps_tail):
    engine, snapshot = without(Server, "a tail must fit the snapshot"), Snapshot(THREE, index, 6)
    assert engine(s3()).keeps_tail(snapshot) is keeps_tail
    assert terms(receive(s3(), InstallSnapshot("S2", "S3", 7, snapshot), engine).state) == [5] * (index == 5)


def test_without_separate_majorities_any_majority_of_all_voters_elects_and_commits():
    engine = without(Server, "separate majorities")
    joint = Configuration({"S3", "S4", "S5"}, old={"S1", "S2", "S3"})
    for first, second in [("S1", "S2"), ("S4", "S5")]:
        state = s3(Candidate({"S3"}), configuration=joint)
        state = receive(state, RequestVoteReply(first, "S3", 7, True), engine).state
        assert not state.is_leader
        state = receive(state, RequestVoteReply(second, "S3", 7, True), engine).state
        state = receive(state, success(state, first, 7), engine).state
        assert state.commit_index == 4
        assert receive(state, success(state, second, 7), engine).state.commit_index == 7


OBEYING = without(Server, "refuse older terms")


def test_without_refusing_older_terms_a_follower_stores_an_old_leaders_entries_and_hides_its_own_term():
    outcome = receive(s3(), AppendEntries("S2", "S3", 6, 4, 4, entries(6, first=5), 5, round=9), OBEYING)
    assert outcome.messages == (AppendEntriesReply("S3", "S2", 6, True, 5, 4, round=9),)
    assert terms(outcome.state) == [1, 2, 2, 4, 6]
    assert (outcome.state.current_term, outcome.state.commit_index, outcome.state.role) == (7, 4, Follower())


def test_without_refusing_older_terms_a_follower_still_checks_consistency():
    outcome = receive(s3(), AppendEntries("S2", "S3", 6, 4, 3, entries(6, first=5), 5, round=9), OBEYING)
    assert outcome.messages == (AppendEntriesReply("S3", "S2", 6, False, 0, 4, conflict_index=4, round=9),)
    assert outcome.state == s3()


def test_without_refusing_older_terms_a_leader_still_refuses():
    outcome = receive(s3_leading(), AppendEntries("S2", "S3", 6, 4, 4, entries(6, first=5), 5), OBEYING)
    assert (outcome.state, outcome.messages) == (s3_leading(), (AppendEntriesReply("S3", "S2", 7, False),))


@pytest.mark.parametrize(
    ("name", "method", "by_default"),
    [
        ("step down on a higher term", "steps_down", True),
        ("no-op", "appends_no_op", True),
        ("slow disk", "writes_at_once", True),
        ("pre-vote", "asks_before_campaigning", False),
        ("leader stickiness", "is_sticky", False),
        ("leader stickiness", "follows_a_live_leader", False),
        ("check-quorum", "checks_quorum", False),
        ("commit notice", "announces_commits", False),
        ("follower reads", "passes_reads_on", False),
    ],
)
def test_a_switch_reverses_the_answer_that_handlers_get(name, method, by_default):
    engine = turned(Server, name, on=rule(name).optional)
    assert getattr(Server(leader(1)), method)() is by_default
    assert getattr(engine(leader(1)), method)() is not by_default


# --- The switches ---


@pytest.mark.parametrize("one", RULES, ids=lambda one: one.name)
def test_a_rule_can_be_switched_and_switched_back_without_touching_the_others(one):
    other = "commit notice" if one.name != "commit notice" else "batching"
    start = without(with_rules(Server, other), "no-op" if one.name != "no-op" else "durable vote")
    changed = turned(start, one.name, on=one.optional)
    assert [each for each in RULES if each.holds(changed) != each.holds(start)] == [one]
    assert turned(changed, one.name, on=not one.optional) is start


def test_by_default_only_the_rules_of_the_paper_are_on():
    assert [one.name for one in RULES if not one.holds(Server)] == [
        *("pre-vote", "leader stickiness", "check-quorum", "one entry a message", "slow disk", "batching"),
        *("commit notice", "follower reads", "back up a whole term"),
    ]


def test_rules_can_be_set_members_and_print_without_their_methods():
    assert len(set(RULES)) == len(RULES)
    assert "methods" not in repr(rule("no-op"))


def test_a_rule_must_be_given_by_its_name():
    with pytest.raises(RaftLabError, match="by its name"):
        without(Server, ["no-op"])


@pytest.mark.parametrize("given", [Server(s3()), int, "Server"], ids=["an instance", "another class", "a name"])
def test_only_subclasses_of_server_have_switches_or_a_description(given):
    assert modified(given) == ""
    with pytest.raises(RaftLabError, match="rules are switched on a class"):
        without(given, "no-op")


class Extended(with_rules(without(Server, "one vote per term"), "pre-vote", "batching")):
    """A class that overrides the methods of the rules which its base class has switched."""

    def may_vote_for(self, candidate):
        return "its own"

    def asks_before_campaigning(self):
        return "its own"


def test_switching_another_rule_keeps_the_methods_that_override_inherited_switches():
    changed = switched(Extended, off=["no-op"], on=["slow disk"])
    assert (changed.may_vote_for(None, "S2"), changed.asks_before_campaigning(None)) == ("its own", "its own")
    assert changed.rules_off == ("one vote per term", "no-op")
    assert changed.rules_on == ("pre-vote", "batching", "slow disk")
    assert (changed.__name__, changed.__module__, base(changed)) == ("Extended", __name__, Extended)


def test_switching_what_is_already_switched_returns_the_class_itself():
    assert switched(Extended) is Extended
    assert switched(Extended, off=["one vote per term"], on=["batching"]) is Extended


@pytest.mark.parametrize(("name", "on", "state"), [("one vote per term", True, "off"), ("batching", False, "on")])
def test_an_inherited_switch_cannot_be_undone(name, on, state):
    with pytest.raises(RaftLabError, match=f"Extended itself was written with '{name}' {state}"):
        turned(Extended, name, on)


def test_a_pickled_class_keeps_the_rules_that_are_off_and_on():
    changed = switched(Server, off=["no-op"], on=["batching"])
    assert pickle.loads(pickle.dumps(changed)) is changed


class Reduced(Server):
    leaves_out = {"no-op": "it has none", "batching": "it sends at once"}


class MoreReduced(Reduced):
    leaves_out = {"pre-vote": "it never asks", "batching": "it has its own reason"}


def test_the_nearest_class_that_leaves_a_rule_out_gives_the_reason():
    reasons = {one.name: one.why_not_for(MoreReduced) for one in RULES if not one.applies_to(MoreReduced)}
    assert reasons == {"no-op": "it has none", "pre-vote": "it never asks", "batching": "it has its own reason"}
    assert why_left_out(Server, "no-op") == why_left_out(object(), "no-op") == ""


@pytest.mark.parametrize(
    "switch", [lambda: without(Reduced, "no-op"), lambda: turned(Reduced, "no-op", on=True)], ids=["off", "on"]
)
def test_a_rule_that_a_class_leaves_out_cannot_be_switched(switch):
    with pytest.raises(RaftLabError, match="Reduced has no rule 'no-op' to switch: it has none"):
        switch()


# --- Which classes still count as Raft ---


def program(_self, data, op):
    return data, op


def subclass(*bases: type, **attributes: object) -> type:
    return type("Mine", bases or (Server,), attributes)


MACHINE = subclass(apply=program)
HANDLER = subclass(on_silence=lambda self: None)
COMPACTING = subclass(compact_above=5)
STILL_RAFT = {
    "a program": MACHINE,
    "a program with all its settings": subclass(
        apply=program, commands=(str,), compact_above=5, example_commands=["a"], first_data=0, vocabulary=Vocabulary()
    ),
    "a program with a helper and fields": subclass(apply=program, helper=program, durable={"a": 0}, volatile={"b": 0}),
    "only other words": subclass(vocabulary=Vocabulary()),
    "a subclass of a program": subclass(MACHINE, example_commands=["a"]),
    "a program on an optional rule": subclass(with_rules(Server, "pre-vote"), apply=program),
    "only compaction": COMPACTING,
    "compaction twice": subclass(COMPACTING, compact_above=6),
    "compaction, and a repeated setting": subclass(compact_above=5, max_entries_per_message=100),
}
NOT_RAFT = {
    "nothing new": subclass(),
    "a handler": HANDLER,
    "a program and a handler": subclass(apply=program, on_silence=lambda self: None),
    "a handler on a program": subclass(MACHINE, on_silence=lambda self: None),
    "a program on a handler": subclass(HANDLER, apply=program),
    "a program on two classes": subclass(MACHINE, HANDLER, apply=program),
    "other words and a helper": subclass(vocabulary=Vocabulary(), helper=program),
    "compaction on a handler": subclass(HANDLER, compact_above=5),
    "compaction on two classes": subclass(COMPACTING, HANDLER, compact_above=6),
    "compaction and a lower limit": subclass(compact_above=5, max_entries_per_message=2),
    "compaction and a higher limit": subclass(compact_above=5, max_entries_per_message=200),
    "a program on Paxos": subclass(Paxos, apply=program, another_machine=True),
    "quorums of the wrong type": subclass(quorums=3),
    "a name of its own": subclass(known_as="Raft"),
    "a page of its own": subclass(page=int),
}


@pytest.mark.parametrize("case", STILL_RAFT)
def test_a_class_that_changes_only_the_state_machine_or_compaction_counts_as_raft(case):
    assert modified(STILL_RAFT[case]) == ""


@pytest.mark.parametrize("case", NOT_RAFT)
def test_any_other_class_is_named_in_the_description(case):
    assert modified(NOT_RAFT[case]) == "handlers of Mine"


def test_only_a_class_with_its_own_program_has_another_machine():
    assert [each.another_machine for each in (Server, HANDLER, MACHINE)] == [False, False, True]


def test_the_description_names_the_algorithm_the_quorums_and_the_rules_that_are_off():
    flexible = with_quorums(Server, elect=4, commit=2)
    assert modified(Paxos) == "Multi-Paxos"
    assert modified(without(flexible, "no-op")) == "4 votes to elect, 2 copies to commit, without no-op"
    assert without_quorums(flexible) is without_quorums(Server) is Server
