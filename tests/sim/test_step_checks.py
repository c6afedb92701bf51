"""Which invariants are asked after a step, about which servers, and how a violation is reported."""

from dataclasses import replace

import pytest
from IPython.lib.pretty import pretty

from raft_lab import Cluster, Server, Shop, Timing
from raft_lab.sim import scenarios
from raft_lab.sim.invariants.registry import Invariant, Reason, Scope
from raft_lab.sim.tape import Step, Violation
from raft_lab.sim.violations import broken_among, broken_in, by_scope


def found_after(step: Step, matters: bool = True, reason: str = "broken") -> list[Violation]:
    """Check a step with one invariant of each scope, which is always broken."""
    always = [Invariant(scope.value, scope, "", "", lambda *_: reason, lambda _: matters) for scope in Scope]
    return broken_among(by_scope(always), step.parent.world, step.action, step.transition)


def asked_after(step: Step, matters: bool = True) -> str:
    return ", ".join(" ".join([found.invariant, *found.servers]) for found in found_after(step, matters))


def test_a_step_is_checked_only_where_it_can_have_broken_something():
    cluster = Cluster(2)
    assert asked_after(cluster.cut("S2", "S1")) == "world"
    assert asked_after(cluster.timeout("S1")) == "step S1, whole S1, servers, server S1, pair S1 S2, history S1, world"
    assert asked_after(cluster.now, matters=False) == "step S1, server S1, pair S1 S2, history S1, world"
    assert asked_after(cluster.drop("S1")) == "world"
    assert asked_after(cluster.boot("S3")) == "server S3, pair S3 S1, pair S3 S2, history S3, world"


def test_a_message_or_an_answer_is_checked_even_if_no_state_changes():
    cluster = scenarios.led(2)
    assert asked_after(cluster.propose("a", "S2").step) == "step S2, whole S2, servers, world"
    assert asked_after(cluster.heartbeat("S1")) == "step S1, whole S1, servers, world"


def test_a_new_commit_is_compared_with_every_server():
    cluster = scenarios.led(2)
    cluster.propose("a")
    assert asked_after(cluster.deliver_all()).endswith("history S1, history S2, world")


def test_a_reason_brings_its_own_servers_kind_and_entry():
    [found] = found_after(Cluster(2).cut("S1", "S2"), reason=Reason("broken", ["S2"], "kind", "entry"))
    assert (found.reason, found.servers, found.kind, found.entry) == ("broken", ("S2",), "kind", "entry")


def test_after_a_lost_disk_every_violation_says_so_and_the_widest_comes_first():
    cluster = Cluster(3)
    for name in ("S3", "S2"):
        cluster.crash(name)
        cluster.wipe(name)
    found = found_after(cluster.timeout("S1"))
    assert (found[0].invariant, found[0].servers) == ("world", ("S2", "S3"))
    assert (found[-1].invariant, found[-1].servers) == ("step", ("S1", "S2", "S3"))
    assert found[0].reason == "broken Raft keeps its promises only if no server loses its disk, but S2 and S3 did."


def test_in_a_whole_world_each_server_is_checked_once():
    world = scenarios.before_the_move().world
    leader = world.servers["S1"]
    assert broken_in(world) == []
    for name in ("S2", "S3"):
        world = world.with_state(replace(leader, id=name))
    world = world.with_state(replace(leader, last_applied=3))
    found = [(violation.invariant, *sorted(violation.servers)) for violation in broken_in(world)]
    assert [names for invariant, *names in found if invariant == "Index Order"] == [["S1"]]
    assert [names for invariant, *names in found if invariant == "Election Safety"] == [["S1", "S2"], ["S1", "S3"]]


@pytest.mark.parametrize("odd_one", ["S1", "S2", "S3"])
def test_in_a_whole_world_a_log_is_compared_with_each_other_log(odd_one):
    world = Cluster(3, logs=dict.fromkeys(["S1", "S2", "S3"], ((1, "a"),))).world
    other_log = Cluster(3, logs={odd_one: [(1, "b")]})[odd_one]
    found = broken_in(world.with_state(other_log))
    pairs = [set(violation.servers) for violation in found if violation.invariant == "Log Matching"]
    assert pairs == [{odd_one, other} for other in world.servers if other != odd_one]


@pytest.mark.parametrize("early", ["timeout", "silence"])
@pytest.mark.parametrize("server", [Server, Shop])
def test_a_lease_promises_nothing_after_a_user_has_let_a_timer_run_out_early(server, early):
    cluster = Cluster(3, server=server, rules=["leader stickiness"])
    cluster.elect("S1")
    cluster.deliver_all()
    cluster.partition({"S1"})
    getattr(cluster, early)("S3")
    cluster.elect("S2")
    cluster.deliver_all()
    cluster.propose("buy 14 Ben", "S2")
    cluster.deliver_all()

    read = cluster.read("S1", how="lease", name="ask 14 Mia")

    harms = [(found.invariant, found.reason.rpartition(". ")[2]) for found in read.step.violations]
    assert read.status == "done"
    assert harms == ([("Sold Means Sold", "A lease is not safe if a timer runs out early.")] if server is Shop else [])


@pytest.mark.parametrize(("waited_us", "is_excused"), [(149_999, True), (150_000, False), (150_001, False)])
def test_a_timer_is_early_only_within_the_shortest_election_timeout(waited_us, is_excused):
    timing = Timing(speeds={"S1": 0.1})  # this clock makes S1 trust its lease for too long
    cluster = Cluster(3, timing=timing, rules=["leader stickiness"], without=["read-index round"])
    cluster.elect("S1")
    cluster.deliver_all()
    cluster.partition({"S1"})
    cluster.stall(waited_us / 1000)
    cluster.silence("S3")
    cluster.elect("S2")
    cluster.deliver_all()
    assert bool(cluster.read("S1", how="lease").step.violations) != is_excused
    assert cluster.read("S1").step.violations  # another kind of read has no such excuse


def test_a_cluster_can_skip_the_checks():
    for checks in (True, False):
        cluster = Cluster(3, without=["one vote per term"])
        cluster.checks_invariants = checks
        scenarios.Director(cluster).elect("S1", "S2").elect("S3", "S2")
        assert bool(cluster.violations) == checks


def test_a_violation_that_lasts_is_printed_once():
    cluster = Cluster(3, rules=["check-quorum", "leader stickiness"])
    cluster.elect("S1")
    cluster.run(100)
    cluster.crash("S2")
    cluster.wipe("S2")
    cluster.run(1500)
    violations = [violation for _, violation in cluster.violations]
    assert len(violations) > 10 * len(set(violations))
    assert all(str(cluster.violations).count(repr(violation)) == 1 for violation in violations)


def test_many_different_violations_print_as_a_few_and_a_count():
    class Miscounting(Server):
        def apply(self, data, op):
            return super().apply(data, f"{op}{self.id}")

    cluster = Cluster(3, server=Miscounting)
    cluster.elect("S1")
    for number in range(12):
        cluster.run_until(cluster.propose(f"set x {number}"))
    different = list(dict.fromkeys(violation for _, violation in cluster.violations))

    for text in (repr(cluster.violations), pretty(cluster.violations)):
        assert [violation for violation in different if repr(violation) in text] == different[:5]
        assert f"{sum(violation in different[5:] for _, violation in cluster.violations)} more violations of" in text
    shown_with_the_cluster = cluster._repr_mimebundle_()["text/plain"]
    assert sum(str(violation) in shown_with_the_cluster for violation in different) == 5
