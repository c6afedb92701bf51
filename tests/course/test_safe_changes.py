"""The safe changes of "Safe or not?": no checker finds harm, and each class does what its text says."""

import inspect
from collections.abc import Callable
from dataclasses import replace
from typing import Any

import pytest

from check.changes import subclass
from raft_lab import Cluster, Shop, explore, fuzz, without
from raft_lab.check.directed_runs import directed, restarts
from raft_lab.check.fuzz.arguments import DEFAULT_ACTIONS, make_plan
from raft_lab.check.fuzz.mixes import MIXES, Mix
from raft_lab.check.fuzz.playing import play
from raft_lab.check.fuzz.recovery.liveness import GOALS
from raft_lab.course.safety import safe_servers
from raft_lab.course.safety.changes import RaftChange, raft_changes
from raft_lab.raft import Server
from raft_lab.raft.messages import AppendEntries

Opening = Callable[[type[Server]], Cluster]

each_safe_change = pytest.mark.parametrize(
    "change", [change for change in raft_changes() if change.is_safe], ids=lambda change: change.name
)

# For each subject: the bounds that let `explore` reach it, and the events that `fuzz` must have seen.
BOUNDS: dict[str, dict[str, Any]] = {
    "election": {"commands": 1},
    "replication": {"commands": 1},
    "disks": {"crashes": 1},
    "membership": {"single_changes": 1, "reconfigurations": 1},
    "reads": {"reads": 1, "commands": 1},
    "sessions": {"retries": 1},
}
EVENTS = {
    "election": {"election repeated"},  # if equal logs are refused, no random run gets its first leader
    "replication": {"committed", "conflict truncated"},
    "disks": {"crash", "restart"},
    "membership": {"single change", "joint configuration entered"},
    "reads": {"read answered", "leader deposed"},
    "sessions": {"session opened", "duplicate answered"},
}
WITHOUT_OPTIONAL_RULES = Mix("no optional rules", {**MIXES["plain"].weights, "session": 2.0}, sizes=(3, 5), staged=50)


def server_of(change: RaftChange) -> type[Server]:
    return without(change.server, *change.clauses) if change.clauses else change.server


def shop_with(server: type[Server]) -> Cluster:
    """Return a shop that S1 leads, and in which all servers have applied Dan's order. Then make the change."""
    cluster = Cluster(3, server=Shop)
    cluster.elect("S1")
    cluster.propose("", client="Dan")
    cluster.order("Dan", "any", client="Dan", seq=1)
    cluster.deliver_all()
    cluster.heartbeat("S1")
    cluster.deliver_all()
    cluster.swap(server)
    return cluster


def takeover_with(server: type[Server]) -> Cluster:
    """Return a shop in which S1 has sold to Ben, and is cut off. S2 has just won, and S3 lacks Ben's order."""
    cluster = shop_with(Shop)
    cluster.partition({"S3"})
    cluster.order("Ben", 15)
    cluster.deliver_all()
    cluster.partition({"S1"})
    cluster.elect("S2")
    cluster.swap(server)
    return cluster


@pytest.mark.slow
@pytest.mark.parametrize("opening", [shop_with, takeover_with])
@pytest.mark.parametrize("states", [300, pytest.param(10_000, marks=pytest.mark.nightly)])
@each_safe_change
def test_explore_finds_no_broken_invariant(change: RaftChange, states: int, opening: Opening) -> None:
    cluster = opening(server_of(change))
    report = explore(cluster, single_steps=False, states=states, **BOUNDS[change.subject])
    assert (report.counterexample, report.failure) == (None, "")
    assert not report.is_empty


@pytest.mark.slow
@pytest.mark.parametrize("seeds", [6, pytest.param(30, marks=pytest.mark.nightly)])
@each_safe_change
def test_random_runs_at_worst_stall(change: RaftChange, seeds: int) -> None:
    plan = make_plan(server_of(change), DEFAULT_ACTIONS, WITHOUT_OPTIONAL_RULES, invariants=None)
    # A stall takes a second to show, and `fuzz` takes several to shorten it. So only one run waits for progress.
    results = [play(replace(plan, checks_progress=seed == 0), seed) for seed in range(seeds)]
    assert {result.violation.invariant for result in results if result.violation} <= set(GOALS)
    assert EVENTS[change.subject] <= {event for result in results for event in result.seen}


def as_a_student_writes_it(change: RaftChange) -> type[Server]:
    """Return the change as a subclass of `Server`. Only such a class is also searched for shortcuts."""
    if change.clauses:
        return without(Server, *change.clauses)
    return subclass(inspect.getsource(change.server).replace("(Shop)", "(Server)"))


def assert_that_fuzz_agrees(change: RaftChange, **options: Any) -> None:
    report = fuzz(as_a_student_writes_it(change), progress=False, **options)
    assert report.answer in ("No harm found", "Slower", "Gets stuck"), report
    assert "may be unsafe" not in str(report)


@pytest.mark.nightly
@pytest.mark.at_night(2)
@each_safe_change
def test_the_search_for_harm_finds_none(change: RaftChange) -> None:
    assert_that_fuzz_agrees(change)


@pytest.mark.slow
@pytest.mark.parametrize("name", ["Waiting for all copies", "Reading through the log"])
def test_fuzz_agrees_with_a_student_who_writes_the_change(name: str, only_directed_runs) -> None:
    only_directed_runs(directed.ordinary_day, directed.second_reign, restarts.busy_readers)
    assert_that_fuzz_agrees(next(change for change in raft_changes() if change.name == name), seeds=4)


def test_a_candidate_skips_a_term() -> None:
    cluster = shop_with(safe_servers.SkipsATerm)
    cluster.timeout("S2")
    assert (cluster["S1"].current_term, cluster["S2"].current_term) == (1, 3)


def test_a_new_leader_sends_its_whole_log() -> None:
    cluster = shop_with(safe_servers.StartsAtIndexOne)
    cluster.elect("S2")
    assert [len(m.entries) for m in cluster.messages if isinstance(m, AppendEntries)] == [4, 4]


def test_a_leader_waits_for_the_last_copy_but_reads_need_only_a_majority() -> None:
    cluster = shop_with(safe_servers.WaitsForAllCopies)
    cluster.partition({"S3"})
    order, question = cluster.order("Ben", 15), cluster.ask("Mia")
    cluster.deliver_all()
    assert (order.status, question.status) == ("pending", "done")
    cluster.heal()
    cluster.heartbeat("S1")
    cluster.deliver_all()
    assert order.is_answered


def test_a_follower_deletes_entries_at_a_failed_check() -> None:
    old, new = [(1, "a"), (1, "b"), (1, "c")], [(1, "a"), (2, "d")]
    cluster = Cluster(3, server=safe_servers.DeletesAtAFailedCheck, logs={"S1": new, "S2": new, "S3": old})
    cluster.elect("S1")
    cluster.deliver("S1", "S3", "AppendEntries")
    assert cluster["S3"].log.last_index == 1


def test_a_server_restarts_in_the_next_term_without_a_vote() -> None:
    cluster = shop_with(safe_servers.RestartsInANewTerm)
    cluster.crash("S1")
    cluster.restart("S1")
    assert (cluster["S1"].current_term, cluster["S1"].voted_for) == (2, None)


@pytest.mark.parametrize("single", [True, False])
def test_a_leader_steps_down_and_the_next_one_finishes_the_change(single: bool) -> None:
    cluster = shop_with(safe_servers.StepsDownDuringAChange)
    change = cluster.reconfigure(remove={"S3"}, single=single)
    assert not cluster["S1"].is_leader
    cluster.deliver_all()
    cluster.timeout("S2")
    cluster.deliver_all()
    assert change.status == "committed"


def test_a_read_waits_for_an_entry_instead_of_a_round() -> None:
    cluster = shop_with(safe_servers.ReadsThroughTheLog)
    question = cluster.ask("Mia")
    assert [(m.round, len(m.entries)) for m in cluster.messages if isinstance(m, AppendEntries)] == [(0, 1), (0, 1)]
    assert question.status == "pending"
    cluster.deliver_all()
    assert question.status == "done"


@pytest.mark.parametrize("knows_the_commit", [True, False])
def test_a_read_overtakes_the_no_op_only_if_all_earlier_entries_are_committed(knows_the_commit: bool) -> None:
    cluster = shop_with(safe_servers.ReadsBeforeItsNoOp)
    cluster.partition({"S3"})
    cluster.order("Ben", 15)
    cluster.deliver_all()
    if knows_the_commit:
        cluster.heartbeat("S1")
        cluster.deliver_all()
    cluster.partition({"S1"})
    cluster.elect("S2")
    cluster.drop("S2", "S3")
    question = cluster.ask("Mia", 15, "S2")
    cluster.deliver("S2", "S3")  # S3 lacks Ben's order, so it answers the round, but refuses the no-op
    cluster.deliver("S3", "S2")
    assert cluster["S2"].commit_index < cluster["S2"].log.last_index
    assert question.status == ("done" if knows_the_commit else "pending")


def test_a_follower_that_is_cut_off_answers_a_retry_but_no_new_order() -> None:
    cluster = shop_with(safe_servers.AnswersRetriesItself)
    cluster.partition({"S3"})
    cluster.order("Dan", "any", "S3", client="Dan", seq=1)
    first, retry = cluster.world.customers.visits["Dan"]
    assert retry.ticket is not None
    assert retry.ticket == first.ticket
    assert cluster.order("Dan", "any", "S3", client="Dan", seq=2).status == "rejected"
