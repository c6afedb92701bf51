"""The traits of a class follow from its attributes, whenever they are set and however the class is wrapped."""

import gc
import weakref

import pytest

from raft_lab import Cluster, Paxos, Server, Shop, as_server, with_quorums, without
from raft_lab.check.search.memo import MemoizedServer
from raft_lab.histories.recorder import Recorder, recorder_for
from raft_lab.one_page import Raft
from raft_lab.sim.external import ExternalServer
from raft_lab.sim.traits import ServerTraits


def test_a_wrapper_has_the_traits_of_its_class():
    assert ServerTraits(MemoizedServer(Paxos)).rewrites_terms
    traits = ServerTraits(MemoizedServer(without(Shop, "current-term commit")))
    assert traits.sells_tickets
    assert traits.rules_off == ("current-term commit",)


def test_an_attribute_that_is_set_later_counts_for_subclasses_too():
    parent = type("Parent", (Server,), {})
    traits = ServerTraits(type("Child", (parent,), {}))
    assert not traits.takes_orders
    parent.takes_orders = True
    assert traits.takes_orders


def test_asking_does_not_keep_a_class_alive():
    server = type("Mine", (Server,), {})
    assert ServerTraits(server).can_be_searched
    reference = weakref.ref(server)
    del server
    gc.collect()
    assert reference() is None


def test_a_students_attributes_are_not_taken_for_those_of_a_wrapper_or_a_program():
    class Mine(Shop):
        behaviour = "polite"
        recorder = "Ben"
        broken_by = "Mo"

    cluster = Cluster(3, server=Mine)
    cluster.timeout("S1")
    assert cluster.world.is_shop
    assert type(recorder_for(cluster.world)) is Recorder


def mine(parent: type = Server, **attributes) -> type:
    return type("Mine", (parent,), attributes)


def own_method(self, *arguments):
    return True


def with_a_clock(self):
    return [lambda: self.now]


FLAGS = """
    rewrites_terms votes_carry_entries is_relative is_page has_snapshots has_fixed_members is_changed_raft
    reads_its_clock chooses_own_terms has_own_voting_rule has_standard_commit_rule uses_latest_configuration
    has_own_program changes_only_the_program sells_tickets takes_orders can_be_searched reports_own_state
    is_read_from_logs is_sandboxed
"""
OF_RAFT = {"has_snapshots", "has_standard_commit_rule", "uses_latest_configuration", "can_be_searched"}

DIFFERENCES = {
    "Raft": (Server, ""),
    "a shop": (Shop, "sells_tickets"),
    "a rule less": (without(Server, "no-op"), "is_changed_raft"),
    "other quorums": (with_quorums(Server, elect=3, commit=1), "is_relative has_fixed_members"),
    "Paxos": (
        Paxos,
        "rewrites_terms votes_carry_entries is_relative has_snapshots has_fixed_members chooses_own_terms "
        "has_standard_commit_rule",
    ),
    "a page": (
        as_server(Raft),
        "is_page has_snapshots has_fixed_members is_changed_raft has_own_voting_rule has_standard_commit_rule",
    ),
    "a voting rule": (mine(may_vote_for=own_method), "is_changed_raft has_own_voting_rule"),
    "a commit rule": (mine(may_commit=own_method), "is_changed_raft has_standard_commit_rule"),
    "a configuration": (mine(configuration=property(own_method)), "is_changed_raft uses_latest_configuration"),
    "a clock": (mine(on_election_timeout=with_a_clock, on_silence=own_method), "is_changed_raft reads_its_clock"),
    "a state machine": (mine(apply=own_method), "has_own_program changes_only_the_program"),
    "and a rule less": (without(mine(apply=own_method), "no-op"), "has_own_program is_changed_raft"),
}


@pytest.mark.parametrize(("server", "differences"), DIFFERENCES.values(), ids=DIFFERENCES)
def test_the_traits_in_which_a_class_differs_from_raft(server, differences):
    traits = ServerTraits(server)
    assert {flag for flag in FLAGS.split() if getattr(traits, flag)} ^ OF_RAFT == set(differences.split())


def test_a_separate_program_is_known_only_by_its_reports():
    program = mine(ExternalServer, copies_for_a_ticket=2, supports={"members"}, lacks={"read"})
    traits = ServerTraits(program)
    assert (traits.program, traits.reports_own_state, traits.can_be_searched) == (program, True, False)
    assert (traits.has_standard_commit_rule, traits.copies_for_a_ticket) == (False, 0)
    assert (traits.announced_features, traits.unsupported_verbs) == ({"members"}, {"read"})


def test_declared_values_and_their_defaults():
    names = "known_as copies_for_a_ticket own_disasters declared_vocabulary prefetch lease_us is_sandboxed"
    declared = mine(
        known_as="Zab", copies_for_a_ticket=2, own_disasters=3, vocabulary=4, foresee=5, lease_us=6, sandbox=7
    )
    assert [getattr(ServerTraits(declared), name) for name in names.split()] == ["Zab", 2, 3, 4, 5, 6, True]
    assert [getattr(ServerTraits(object()), name) for name in names.split()] == ["", 0, None, None, None, 0, False]
    odd = ServerTraits(mine(copies_for_a_ticket="all", quorums=3, is_paxos=1, is_shop=1))
    assert (odd.copies_for_a_ticket, odd.quorums.are_majorities, odd.algorithm, odd.sells_tickets) == (
        0,
        True,
        "Raft",
        False,
    )


def test_the_first_data_of_your_own_program_is_frozen():
    assert hash(ServerTraits(mine(apply=own_method, first_data={"x": [1]})).first_data)


def test_example_commands_replace_the_usual_ones_in_turn():
    for examples, commands in [((), ["usual"] * 3), ("up", ["up"] * 3), (["up", "down"], ["up", "down", "up"])]:
        traits = ServerTraits(mine(example_commands=examples))
        assert [traits.command_like("usual", number) for number in range(3)] == commands
