"""Pods go back in time with their cluster, branch, and are saved and shared."""

import copy
import pickle
from pathlib import Path

import pytest

from kube.worlds import MS, SECOND, quiet, started, steady, with_raft
from raft_lab import ActionRefused, Cluster, TraceError
from raft_lab.kube import scenarios
from raft_lab.kube.api.requests import Create, Delete, Get
from raft_lab.kube.election.elector import LeaderElector
from raft_lab.kube.pods.electors import Electors
from raft_lab.kube.pods.network import Faults
from raft_lab.kv import KVServer
from raft_lab.sim.actions import Instruct
from raft_lab.sim.narration.narrator import narrate
from sim.explanation_facts import is_true
from sim.told import CLUSTER

LEASE = ("leases", "default", "demo")


def facts(electors: Electors) -> object:
    """Everything that has happened, as text."""
    calls = [(call.pod, call.sent_us, call.received_us, str(call.outcome)) for call in electors.network.calls]
    return list(map(str, electors.timeline.events)), electors.guarded.writes, electors.leases, calls


@pytest.fixture
def electors() -> Electors:
    """A leader is paused, its lease is deleted by hand, and a server of etcd crashes, while requests get lost."""
    electors = with_raft(faults=Faults(error=0.1, slow=0.1, lost_answer=0.1))
    for name in ("a", "b", "c"):
        electors.start(name)
        electors.run(3)
    electors.run_until(lambda e: e.leader)
    electors.pause(electors.leader, 20)
    electors.run(5)
    electors.ask(Delete(*LEASE))
    electors.cluster.crash(electors.cluster.leader)
    electors.run(30)
    return electors


@pytest.mark.slow
def test_at_any_earlier_time_pods_are_as_they_were_and_do_the_same_again(electors: Electors) -> None:
    cluster, end, steps = electors.cluster, electors.cluster.now, len(electors.cluster.tape)
    then = facts(electors)

    for seconds in (3, 12, 15.5, 0.1, 30):
        electors.goto(seconds)
        assert electors.now_us <= seconds * SECOND < cluster.tape.onward(cluster.now).schedule.now_us
        assert all(event.us <= electors.now_us for event in electors.timeline.events)
        following = cluster.tape.onward(cluster.now)
        if following.timed:
            assert cluster.step() is following  # they would do the same again

    electors.to_present()
    assert (cluster.now, len(cluster.tape), facts(electors)) == (end, steps, then)


@pytest.mark.slow
def test_an_action_in_the_past_begins_a_branch_and_the_other_one_stays(electors: Electors) -> None:
    end, before = electors.cluster.now, facts(electors)
    electors.goto(8)
    electors.crash("a")
    electors.run(30)
    assert (electors["a"].state, "a: crashes" in str(list(map(str, electors.timeline.events)))) == ("crashed", True)

    electors.cluster.goto(end)
    assert facts(electors) == before
    assert len(electors.cluster.branches) == 2


def crashed_and_restarted() -> Electors:
    """Return a run of 1 s. Its only pod starts at 0.1 s, leads from 0.14 s, crashes at 0.5 s, and restarts at once."""
    electors = steady()
    electors.run(0.1)
    electors.start("a")
    electors.run(0.4)
    electors.crash("a")
    electors.restart("a", speed=2)
    electors.run(0.5)
    return electors


def test_a_time_leads_to_the_last_step_that_is_not_later() -> None:
    electors = crashed_and_restarted()
    end, then = electors.cluster.now, facts(electors)
    for seconds, now_ms, workers in [(0.14, 140, ("a",)), (0.139999, 130, ()), (0, 0, ()), (1, 1000, ("a",))]:
        electors.goto(seconds)
        assert (electors.now_us, electors.workers, electors.present_us) == (now_ms * MS, workers, SECOND)
    for seconds in (-0.000001, 1.000001):
        with pytest.raises(ActionRefused, match="this run goes from 0 to 1 s"):
            electors.goto(seconds)

    electors.back(0.5)
    assert (electors.now_us, electors["a"].starts) == (500 * MS, 2)
    electors.to_present()
    assert (electors.cluster.now, facts(electors)) == (end, then)
    electors.run(0.14)
    electors.back()
    assert electors.now_us == 140 * MS


def test_the_code_of_a_run_has_the_actions_and_the_time_between_them() -> None:
    electors = crashed_and_restarted()
    lines = ["run(0.1)", "start('a')", "run(0.4)", "crash('a')", "restart('a', speed=2)", "run(0.5)"]
    assert electors.code().splitlines() == [f"electors.{line}" for line in lines]

    end = electors.cluster.now
    electors.cluster.crash("S1")
    assert electors.code(since=end) == "electors.cluster.crash('S1')"
    electors.goto(0.1)
    assert electors.code(since=end) == "electors.run(0.1)\nelectors.start('a')"  # `end` is not on the way here
    electors.cluster.goto(0)
    assert electors.code() == ""


def test_each_election_of_a_cluster_has_its_own_code() -> None:
    first = steady()
    second = Electors(first.cluster, election="other")
    first.start("a")
    second.start("b")
    starts_a, starts_b = (CLUSTER.acts_on_pods(call=f"start({pod!r})").text for pod in "ab")
    assert second.code().splitlines() == [f"# {starts_a}", "electors.start('b')"]
    assert first.code().splitlines()[1] == "electors.start('a')"
    assert repr(first.branches[0]) == f"<Branch until 0.00 s, after {starts_b} at 0.00 s>"


def test_a_command_by_hand_does_not_disturb_pods() -> None:
    electors = started(quiet(), "a", "b", seconds=2)
    electors.cluster.propose("put x 1")
    electors.run(20)
    assert electors.leader == "a"
    assert electors.leases[-1].us > 18 * SECOND


def test_the_lab_of_the_servers_says_what_users_asked_of_clients_and_pods() -> None:
    electors = started(quiet(), "a", seconds=1)
    electors.pause("a", 3)
    electors.kv.put("x", "1")
    electors.kv.lease(5).keep_alive().let_go()
    electors.kv.watch("x")
    electors.stop("a")
    asked = [step for step in electors.cluster.history if isinstance(step.action, Instruct)]

    assert [str(step.sentence) for step in asked[2:]] == [
        CLUSTER.acts_on_pods(call="pause('a', 3)").text,
        CLUSTER.asks_to_run(client="kubectl", request="put x 1").text,
        CLUSTER.asks_to_run(client="kubectl", request="lease grant 5").text,
        CLUSTER.starts_program(client="kubectl2").text,
        CLUSTER.asks_to_stop(client="kubectl2").text,
        CLUSTER.asks_to_watch(request="watch x").text,
        CLUSTER.acts_on_pods(call="stop('a')").text,
    ]
    assert f"# {asked[3].sentence}" in electors.code().splitlines()
    for step in asked:
        assert step.parent is not None
        facts = narrate(step.parent.world, step.action, step.transition).facts
        assert [is_true(fact, step.parent.world, step.action, step.transition) for fact in facts] == [True]


def test_undo_takes_back_one_action_after_the_other() -> None:
    electors = started(quiet(), "a", "b", seconds=5)
    electors.pause("a", 3)
    electors.run(1)
    electors.cluster.crash("S1")
    electors.run(1)

    electors.undo()
    assert (electors.cluster.world.crashed, electors["a"].state) == (set(), "paused")
    electors.undo()
    assert (electors["a"].state, electors.now_us / SECOND) == ("running", pytest.approx(5, abs=0.6))
    for _ in ("b", "a"):
        electors.undo()
    assert electors.pods == {}
    with pytest.raises(ActionRefused, match="there is nothing to undo"):
        electors.undo()


def test_before_the_election_there_are_no_pods_and_none_can_start() -> None:
    electors = started(with_raft(), "a", seconds=5)
    electors.cluster.goto(0)
    assert (electors.pods, electors.workers, electors.lease) == ({}, (), None)
    with pytest.raises(ActionRefused, match="do not exist at this step"):
        electors.start("b")


@pytest.mark.slow
def test_the_code_of_a_run_does_the_same_again() -> None:
    electors, again = scenarios.three_pods(), scenarios.three_pods()
    since = electors.cluster.now
    electors.run(4)
    electors.cut("pod-a", way="back")
    electors.run(2.5)
    electors.cluster.crash("S1")
    electors.run(20)

    code = electors.code(since)

    assert code.splitlines()[:4] == [
        "electors.run(4)", "electors.cut('pod-a', way='back')", "electors.run(2.5)", "electors.cluster.crash('S1')",
    ]  # fmt: skip
    exec(code, {"electors": again})
    assert facts(again) == facts(electors)


@pytest.mark.slow
@pytest.mark.parametrize("how", ["a line", "a file"])
def test_a_run_opens_with_the_same_pods_which_go_on_as_they_would_have(
    how: str, electors: Electors, tmp_path: Path
) -> None:
    electors.save(tmp_path / "run.json")
    opened = Electors.from_share(electors.share()) if how == "a line" else Electors.load(tmp_path / "run.json")

    assert opened.cluster.differs == ""
    assert facts(opened) == facts(electors)
    for each in (electors, opened):
        each.run(20)
        assert each.ask(Get(*LEASE))["metadata"]["name"] == "demo"
    assert facts(opened) == facts(electors)


def test_a_run_without_pods_or_with_an_elector_of_ones_own_says_why_it_cannot(tmp_path: Path) -> None:
    cluster = Cluster(3, server=KVServer)
    with pytest.raises(TraceError, match="there are no pods in this run"):
        Electors.from_share(cluster.share())

    class Mine(LeaderElector):
        pass

    with pytest.raises(TraceError, match="cannot be saved"):
        started(quiet(elector=Mine), "a").share()


@pytest.mark.slow
def test_the_servers_alone_can_still_be_shared_and_saved(electors: Electors, tmp_path: Path) -> None:
    cluster = electors.cluster
    cluster.save(tmp_path / "run.json", with_clients=False)
    for opened in (Cluster.from_share(cluster.share()), Cluster.load(tmp_path / "run.json")):
        assert (opened.differs, opened.world) == ("", cluster.world)
        assert opened.clients is None


def test_pods_wait_while_the_cluster_is_elsewhere_if_they_cannot_go_back() -> None:
    electors = started(quiet(), "a", "b", seconds=60)
    cluster, leases = electors.cluster, len(electors.leases)
    assert cluster.let_go(50)  # as in a cluster that was live for long

    cluster.back()
    assert (electors.leader, len(electors.leases)) == ("a", leases)
    with pytest.raises(ActionRefused, match="the beginning of this run was deleted, so pods"):
        electors.crash("a")

    electors.to_present()
    electors.run(5)
    assert len(electors.leases) > leases


def test_a_line_with_a_typo_does_not_open_as_another_run() -> None:
    line = started(quiet(), "pod-a", seconds=1).share()
    with pytest.raises(TraceError, match="a part of it was lost or changed; copy the whole line again"):
        Electors.from_share(line.replace("pod-a", "pod-b"))


def test_branches_are_named_by_their_last_action_and_can_be_visited():
    electors = scenarios.three_pods(servers=1)
    electors.run(5)
    electors.crash("pod-a")
    electors.back(2)
    electors.pause("pod-b", 30)

    crashed, paused = electors.branches
    assert "after electors.crash('pod-a') at " in repr(crashed)
    assert "after electors.pause('pod-b', 30) at " in repr(paused)
    electors.goto(crashed)
    assert (electors["pod-a"].state, electors["pod-b"].state) == ("crashed", "running")
    electors.back(seconds=1000)
    assert electors.pods == {}


def test_the_objects_that_users_hold_describe_the_present_step() -> None:
    electors = steady()
    before, guarded = electors.cluster.now, electors.guarded
    pod = electors.start("a")
    electors.run(1)
    reading = electors.send(Get(*LEASE))
    electors.run(2)

    electors.back(1)
    electors.crash("a")
    assert (pod.state, reading.done, guarded.writes) == ("crashed", True, electors.guarded.writes)

    electors.cluster.goto(before)
    assert (pod.state, pod.works, reading.done, guarded.writes) == ("not started", False, False, [])


def test_a_refused_election_leaves_nothing_behind() -> None:
    cluster = Cluster(1, server=KVServer)
    with pytest.raises(ValueError, match="fencing"):
        Electors(cluster, fencing="resourceversion")
    electors = started(Electors(cluster, fencing="resourceVersion"), "a", seconds=1)

    electors.back(0.1)

    assert (electors.name, electors.leader) == ("electors", "a")


def test_editing_a_request_does_not_change_the_past() -> None:
    electors, body = steady(), {"metadata": {"name": "first"}}
    electors.ask(Create("configmaps", "default", body))
    body["metadata"]["name"] = "second"

    opened = Electors.from_share(electors.share())

    assert opened.ask(Get("configmaps", "default", "first"))["metadata"]["name"] == "first"


@pytest.mark.parametrize("copied", [copy.copy, copy.deepcopy, lambda pods: pickle.loads(pickle.dumps(pods))])
def test_a_crash_in_a_copy_leaves_the_original_alone(copied) -> None:
    electors = started(steady(), "a", seconds=1)
    other = copied(electors)
    assert facts(other) == facts(electors)

    other.crash("a")

    assert (other.leader, electors.leader) == (None, "a")


def test_a_copy_keeps_a_subclass_and_its_attributes() -> None:
    class Team(Electors):
        pass

    team = Team(Cluster(1, server=KVServer))
    team.colour = "red"

    other = copy.copy(team)

    assert (type(other), other.colour) == (Team, "red")


def test_a_pod_is_copied_along_with_its_electors() -> None:
    electors = steady()
    other, other_pod = copy.deepcopy((electors, electors.start("a")))

    assert other_pod is other["a"]


def test_a_run_that_was_saved_before_its_election_still_has_its_pods(tmp_path: Path) -> None:
    electors = started(steady(), "a", seconds=1)
    electors.cluster.goto(0)
    electors.save(tmp_path / "run.json")

    opened = Electors.load(tmp_path / "run.json")
    opened.to_present()

    assert opened.leader == "a"
