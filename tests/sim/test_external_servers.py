"""The simulator trusts a separate program less than a class: it knows only what the program reports."""

from dataclasses import replace

import pytest

from raft_lab import ActionRefused, Cluster, Configuration, Server
from raft_lab.raft import Log, Snapshot
from raft_lab.raft.quorums import Quorums
from raft_lab.sim.actions import Timeout
from raft_lab.sim.arguments import check_command
from raft_lab.sim.copies import Copy
from raft_lab.sim.external import ExternalServer
from raft_lab.sim.fitting import why_unfit
from raft_lab.sim.invariants.registry import Invariant, Scope
from raft_lab.sim.start import logs_argument
from raft_lab.sim.tape import Violation
from raft_lab.sim.violations import broken_among, by_scope


class Reporter(ExternalServer):
    """Stands in for a program that reports only its term, and cannot compact."""

    lacks = frozenset({"compact"})

    @classmethod
    def broken_by(cls, before, action, done):
        return iter([Violation("its own rule", action.verb)])

    @classmethod
    def reports_the_same(cls, old, new):
        return old.current_term == new.current_term


def test_the_first_entries_of_a_program_are_not_arguments_of_its_cluster():
    world = Cluster(1, logs={"S1": [(1, "a")]}).world
    assert logs_argument(replace(world, behaviour=Reporter)) == {}


def test_a_program_is_checked_by_its_own_rules_and_otherwise_only_if_it_reports_something_new():
    always = by_scope([Invariant("state", Scope.SERVER, "", "", lambda _: "broken")])
    cluster = Cluster(2, server=Reporter)
    steps = cluster.timeout("S1"), cluster.crash("S1"), cluster.boot("S3")
    found = [broken_among(always, step.parent.world, step.action, step.transition) for step in steps]
    assert [[violation.invariant for violation in each] for each in found] == [
        ["its own rule", "state"],
        ["its own rule"],
        ["its own rule", "state"],
    ]


def test_what_a_program_lacks_is_neither_offered_nor_done():
    cluster = Cluster(1, server=Reporter)
    assert "compact" not in {action.verb for action, _ in cluster.every_action()}
    with pytest.raises(ActionRefused, match="does not support compact"):
        cluster.compact("S1")
    sized = type("Sized", (Reporter,), {"quorums": Quorums(1, 1)})
    assert "does not use the lab's quorums" in why_unfit(sized, cluster.world)
    check_command("set x", Reporter)  # a warning would be an error here: a program may have commands of its own


def test_a_new_program_gets_only_the_configuration_and_can_time_out_without_a_vote():
    cluster = Cluster(1, server=Reporter)
    members = Configuration(frozenset({"S1"}))
    ghosts = replace(cluster.world.ghosts, committed=Log(Snapshot(members, 5, 1)), commit_terms=None, machines=None)
    world = Cluster.at(replace(cluster.world, ghosts=ghosts)).boot("S2").world
    assert world.servers["S2"].log.snapshot == Snapshot(members)
    assert Timeout("S2").refusal(world) is None
    assert Timeout("S2").refusal(replace(world, behaviour=Server)) is not None


def test_an_answer_of_a_program_may_belong_to_an_earlier_command():
    answers_at_once = type("AtOnce", (Reporter,), {"on_client_request": Copy.on_client_request})
    assert Cluster(1, server=answers_at_once).propose("set x 1", "S1").status == "unknown"
