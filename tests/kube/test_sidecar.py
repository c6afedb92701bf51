"""The talk's sidecar, leader-elector:0.5: its answers, its writes, and how today's elector differs."""

import json
import re

import pytest

from kube.scripted import BEGIN, CONFLICT, FakeClock, OneObject, object_with, run_program
from kube.worlds import SECOND, last_renewal, quiet, started, when
from raft_lab.kube.api.errors import ApiError
from raft_lab.kube.api.requests import Get, Patch
from raft_lab.kube.election.context import Context
from raft_lab.kube.election.locks import ObjectLock
from raft_lab.kube.election.sidecar import Sidecar
from raft_lab.kube.explain import explain
from raft_lab.kube.records import ANNOTATION, LeaderElectionRecord, annotation_of, of_annotation

DEMO = "mboye-leader-election-demo"
PODS = [f"{DEMO}-5d4b8c9f7-{suffix}" for suffix in ("x2x4z", "q8k7p", "v6l9m")]


def the_talk(seed=1):
    """Start three pods with the sidecar in the talk's namespace. Kubernetes restarts processes that end."""
    electors = quiet(seed, kind="sidecar", namespace="mboye", election=DEMO, restart_after=1)
    for pod in PODS:
        electors.start(pod)
    electors.run(20)
    return electors


def annotation(electors):
    found = electors.ask(Get("endpoints", electors.namespace, electors.election))
    return found["metadata"]["annotations"][ANNOTATION]


def test_the_annotation_of_the_talk_comes_out_field_by_field():
    electors = the_talk()
    text = annotation(electors)
    assert re.fullmatch(
        r'\{"holderIdentity":"mboye-leader-election-demo-5d4b8c9f7-\w{5}","leaseDurationSeconds":10,'
        r'"acquireTime":"2019-02-27T17:00:\d\dZ","renewTime":"2019-02-27T17:00:\d\dZ","leaderTransitions":0\}',
        text,
    )
    assert json.loads(text)["holderIdentity"] == electors.leader
    assert ("leaderTransitions", "0") in [(name, value) for name, value, _ in explain(text).rows]


def test_every_pod_answers_the_same_name():
    electors = the_talk()
    assert {electors[pod].answer for pod in PODS} == {f'{{"name":"{electors.leader}"}}'}


def test_after_a_takeover_the_count_is_one_for_a_moment_and_zero_for_ever():
    electors = the_talk()
    gone = electors.leader
    electors.delete(gone)
    electors.run(30)
    counts = [
        (lease.record.holder_identity, lease.record.leader_transitions) for lease in electors.leases if lease.record
    ]
    taken = counts.index((electors.leader, 1))
    assert electors.leader != gone
    assert set(counts[taken + 1 :]) == {(electors.leader, 0)}
    assert {electors[pod].answer for pod in PODS if pod != gone} == {f'{{"name":"{electors.leader}"}}'}


def test_a_container_that_is_killed_is_started_again_and_leads_on():
    electors = the_talk()
    leader = electors.leader
    electors.crash(leader)
    assert electors[leader].answer is None
    electors.run(8)
    assert electors.leader == leader


def test_who_loses_the_race_to_create_the_object_ends_and_is_started_again():
    """It expects a Conflict, but gets AlreadyExists."""
    electors = the_talk()
    ends = [event for event in electors.timeline.events if event.what.startswith("ends")]
    assert {event.what for event in ends} == {f'ends: failed to create election: endpoints "{DEMO}" already exists'}
    assert all(electors[pod].state == "running" for pod in PODS)


def test_it_stops_at_its_last_renewal_plus_renew_deadline():
    """The next round follows the last one at once, but sleeps first: RetryPeriod is not added, as it is today."""
    electors = started(quiet(kind="sidecar"), "a")
    electors.fail_api(8)
    electors.run(10)
    [work] = electors.timeline.intervals("works")[:1]
    assert work.end_us / SECOND == pytest.approx(last_stop(electors), abs=0.05)


def last_stop(electors):
    renewals = [
        call.received_us / SECOND
        for call in electors.network.calls
        if type(call.request).__name__ == "Update" and isinstance(call.outcome, dict)
    ]
    return max(at for at in renewals if at < when(electors, "a", "a stopped leading")) + 5


def test_a_request_without_an_answer_is_waited_for_and_it_goes_on_saying_its_own_name():
    """A split brain that was reported: contrib#690."""
    electors = started(quiet(kind="sidecar"), "a", "b")
    electors.cut("a", way="back")
    electors.run(40)
    assert electors["a"].answer == '{"name":"a"}'
    assert electors["b"].answer == '{"name":"b"}'
    assert electors.workers == ("a", "b")
    electors.mend("a")
    electors.run(20)
    assert electors["a"].answer == '{"name":"b"}'


def test_an_elector_of_today_in_its_place_would_have_stopped():
    electors = started(quiet(lock="endpoints", lease_duration=10, renew_deadline=5, retry_period=2.5), "a", "b")
    electors.cut("a", way="back")
    electors.run(40)
    assert electors.workers == ("b",)
    assert when(electors, "a", "OnStoppedLeading") == pytest.approx(last_renewal(electors, "a") + 7.5, abs=0.05)


def test_it_does_not_give_the_lease_back_and_does_not_take_an_empty_one_at_once():
    electors = started(quiet(kind="sidecar"), "a", "b")
    electors.stop("a")
    empty = LeaderElectionRecord("", 1, 0, 0, 3)
    patch = {"metadata": {"annotations": {ANNOTATION: annotation_of(empty)}}}
    electors.ask(Patch("endpoints", "default", "demo", patch))
    emptied = electors.now_us / SECOND
    electors.run(20)
    assert when(electors, "b", "b became leader") > emptied + 10


class Scripted:
    """The sidecar "baz", and an API whose Endpoints object has this record."""

    def __init__(self, record=None):
        self.api, self.clock, self.events = OneObject(object_with(record, "endpoints")), FakeClock(BEGIN), []
        self.context = Context(self.clock)
        self.sidecar = Sidecar(ObjectLock("endpoints", "foo", "bar", "baz", self.events.append), self.clock)

    def do(self, program):
        return run_program(program(self.context), self.api, self.clock)

    def tries(self):
        return self.do(self.sidecar.elector.try_acquire_or_renew)

    @property
    def stored(self):
        return of_annotation(self.api.object["metadata"]["annotations"][ANNOTATION])


FAILURE = ApiError(503, "ServiceUnavailable", "try later")


def test_it_creates_a_missing_object_but_not_after_another_error():
    baz = Scripted()
    baz.api.object = None
    assert baz.tries()
    assert (baz.api.calls, baz.stored.holder_identity) == (["get", "create"], "baz")
    for error in (FAILURE, CONFLICT):
        baz.api.answers["get"] = lambda _, error=error: error
        assert baz.tries() is False
        assert baz.do(baz.sidecar.run) == f"failed to create election: {error}"
    assert baz.api.calls[2:] == ["get"] * 4


@pytest.mark.parametrize("holder", ["another", "zed"])
def test_the_lease_of_another_sidecar_is_not_its_own_and_each_renewal_starts_the_wait_again(holder):
    baz = Scripted()
    for renewed_us in (BEGIN, BEGIN + SECOND):
        baz.api.written(object_with(LeaderElectionRecord(holder, 10, BEGIN, renewed_us), "endpoints"))
        assert baz.tries() is False
        baz.clock.step(11 * SECOND)
    assert baz.tries()


@pytest.mark.parametrize(
    ("read_takes_s", "attempts_s"), [(0, [2.5, 5]), (1, [2.5, 5]), (4, [2.5, 6.5])]
)  # the second attempt is at the deadline, or as soon after it as it can be
def test_a_leader_sleeps_before_each_attempt_and_tries_a_last_time_at_its_deadline(read_takes_s, attempts_s):
    baz, attempts = Scripted(), []

    def get(request):
        attempts.append((baz.clock.time_us - BEGIN) / SECOND)
        baz.clock.step(read_takes_s * SECOND)
        return FAILURE

    baz.api.answers["get"] = get
    baz.do(baz.sidecar.elector.renew)
    assert (attempts, baz.events) == (attempts_s, ["baz stopped leading"])


def test_the_name_that_it_answers_follows_each_read_and_is_empty_after_a_failed_one():
    baz, names = Scripted(LeaderElectionRecord("baz", 10)), []
    own, theirs = baz.api.object, object_with(LeaderElectionRecord("bing", 10), "endpoints")
    # It checks that the object exists, reads the leader, and acquires. Two renewals fail, and so does the next read.
    answers = [own, theirs, own, FAILURE, FAILURE, FAILURE, theirs, theirs, own]

    def get(request):
        names.append(baz.sidecar.name)
        if len(names) == len(answers) - 1:
            baz.context.cancel()
        return answers[len(names) - 1]

    baz.api.answers["get"] = get
    assert baz.do(baz.sidecar.run) == ""
    assert names == ["", "", "bing", "baz", "baz", "baz", "", "bing"]


def test_a_sidecar_that_is_stopped_during_its_takeover_does_not_lead():
    baz = Scripted()

    def update(request):
        baz.context.cancel()
        return request.object

    baz.api.answers["update"] = update
    assert baz.do(baz.sidecar.elector.acquire) is False


def test_it_waits_for_as_long_as_it_was_itself_told_and_not_for_what_the_record_says():
    baz = Scripted(LeaderElectionRecord("bing", 600, leader_transitions=4))
    assert baz.tries() is False
    baz.clock.step(10 * SECOND - 1)
    assert baz.tries() is False
    baz.clock.step(1)
    assert baz.tries()
    taken_us = BEGIN + 10 * SECOND
    assert baz.stored == LeaderElectionRecord("baz", 10, taken_us, taken_us, leader_transitions=5)
    baz.clock.step(SECOND)
    assert baz.tries()
    assert baz.stored == LeaderElectionRecord("baz", 10, taken_us, taken_us + SECOND, leader_transitions=0)


def test_every_renewal_reads_first():
    electors = started(quiet(kind="sidecar"), "a", seconds=10)
    verbs = [type(call.request).__name__ for call in electors.network.calls if call.to == "api"]
    assert verbs[:4] == ["Get", "Create", "Get", "Get"]
    assert verbs[4:10] == ["Update", "Get", "Update", "Get", "Update", "Get"]
