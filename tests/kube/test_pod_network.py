"""The network between pods and servers. Each message takes 10 ms, and etcd takes no time."""

from collections import Counter

import pytest

from kube.stores import lease
from kube.worlds import MS, quiet, steady
from raft_lab import ActionRefused
from raft_lab.kube import ApiError, Create, Electors, Faults, Get, List
from raft_lab.kube.election.context import NoAnswer
from raft_lab.kube.pods.network import Chance, Fault
from raft_lab.kube.pods.pod import Call
from raft_lab.kv import Clients, EtcdError, Put, Range
from raft_lab.sim.schedule import Draws

CREATE = Create("leases", "default", lease("other"))


def silent(**options):
    """Return electors whose pod "a" has no process, so that it sends only what the test chooses."""
    electors = steady(**options)
    electors.start("a")
    electors.crash("a")
    return electors


def send(electors, request, seconds=1):
    call = electors.network.send(electors["a"], request)
    electors.run(seconds)
    return call


def was_created(electors):
    return bool(electors.ask(List("leases"))["items"])


@pytest.mark.parametrize(
    ("faults", "is_performed", "outcome", "received_us"),
    [
        (Faults(), True, dict, 20 * MS),
        (Faults(error=1), False, ApiError, 20 * MS),
        (Faults(late_error=1), True, ApiError, 20 * MS),
        (Faults(hang=1), False, type(None), None),
        (Faults(lost_answer=1), True, type(None), None),
        (Faults(slow=1, slow_us=(300 * MS, 300 * MS)), True, dict, 320 * MS),
    ],
)
def test_what_each_fault_does_to_a_request(faults, is_performed, outcome, received_us):
    electors = silent(faults=faults)
    call = send(electors, CREATE)
    assert (was_created(electors), type(call.outcome), call.received_us) == (is_performed, outcome, received_us)
    assert (call.pod, call.to, call.sent_us, call.answered_us) == ("a", "api", 0, received_us and 10 * MS)
    assert outcome is not ApiError or call.outcome.code == 500


@pytest.mark.parametrize(("how", "outcome"), [("errors", ApiError), ("hangs", type(None)), ("refuses", NoAnswer)])
def test_an_outage_fails_requests_to_the_api_but_not_those_to_the_store(how, outcome):
    electors = silent()
    electors.fail_api(5, how)
    assert type(send(electors, CREATE).outcome) is outcome
    assert not was_created(electors)
    write = send(electors, Put("x", "1"))
    assert (write.to, write.outcome.revision) == ("store", 2)
    assert (electors.timeline.events[-1].who, electors.timeline.events[-1].what) == ("api", f"{how} for 5 s")


@pytest.mark.parametrize(("seconds", "outcome"), [(0.009, dict), (0.01, dict), (0.010001, ApiError)])
def test_a_request_that_arrives_when_the_outage_ends_succeeds(seconds, outcome):
    electors = silent()
    electors.run(1)
    electors.fail_api(seconds)
    assert type(send(electors, CREATE).outcome) is outcome


def test_an_error_of_the_store_reaches_the_pod():
    call = send(silent(), Range("x", revision=99))
    assert (isinstance(call.outcome, EtcdError), call.received_us) == (True, 20 * MS)


@pytest.mark.parametrize(
    ("server", "way", "stuck_way", "answered_ms", "received_ms"),
    [
        ("api", "there", "there", 1010, 1020),
        ("api", "both", "there", 1010, 1020),
        ("api", "back", "back", 10, 1010),
        ("store", "both", "", 10, 20),
    ],
)
def test_a_stuck_message_is_sent_again_when_its_cut_is_mended(server, way, stuck_way, answered_ms, received_ms):
    electors = silent()
    electors.cut("a", server, way)
    call = send(electors, CREATE)
    assert (call.stuck_way, call in electors["a"].stuck) == (stuck_way, bool(stuck_way))
    assert electors.timeline.now("cut") == (("a",) if server == "api" else ())

    electors.mend("a")
    electors.run(1)
    assert (call.answered_us, call.received_us) == (answered_ms * MS, received_ms * MS)
    assert (call.stuck_way, electors["a"].stuck, electors.timeline.now("cut")) == ("", [], ())
    cut_off = "is cut off from the API server" if server == "api" else "is cut off from the store"
    assert [event.what for event in electors.timeline.events[-2:]] == [cut_off, "is connected again"]


def test_cuts_add_up_and_have_a_known_direction():
    electors = silent()
    electors.cut("a")
    electors.cut("a", "store", "there")
    assert electors["a"].cuts == {("api", "there"), ("api", "back"), ("store", "there")}
    with pytest.raises(ActionRefused, match="not 'api', 'up'"):
        electors.cut("a", way="up")


def test_a_request_that_has_timed_out_does_not_arrive_after_the_cut():
    electors = steady(request_timeout=0.5)
    electors.start("a")
    electors.cut("a")
    electors.run(1.7)  # the first read timed out at 0.5 s, and the second began at 1.5 s
    electors.mend("a")
    electors.run(0.1)
    first, second = electors.network.calls[:2]
    assert (first.given_up, first.answered_us) == (True, None)
    assert (second.given_up, second.sent_us, second.answered_us) == (False, 1500 * MS, 1710 * MS)


@pytest.mark.parametrize(("timeout", "is_given_up"), [(0.02, False), (0.019999, True)])
def test_after_a_pause_an_answer_that_came_exactly_at_the_timeout_counts(timeout, is_given_up):
    electors = steady(request_timeout=timeout)
    electors.start("a")
    electors.run(0.005)
    electors.pause("a", 0.1)  # so the answer and the timeout are both there when it looks
    electors.run(0.2)
    assert electors.network.calls[0].given_up is is_given_up


def test_the_api_server_reuses_its_idle_clients_and_two_elections_share_none():
    first = silent()
    second = Electors(first.cluster, election="other", latency=(0.01, 0.01))
    second.start("a")
    second.crash("a")
    first.run(1)
    for _ in range(2):
        send(first, Get("leases", "default", "demo"))
    first.ask(List("leases"))

    assert (first.name, second.name) == ("electors", "electors2")
    clients = {asked.client for asked in Clients(first.cluster).asked}
    assert sorted(clients) == ["apiserver -1", "apiserver 2-1", "kubectl -2"]


def test_the_api_server_has_a_correct_clock():
    electors = silent()
    electors.run(3)
    assert electors.ask(CREATE)["metadata"]["creationTimestamp"] == "2019-02-27T17:00:03Z"


# Chance


def test_each_fault_is_as_frequent_as_its_probability():
    chance, faults = Chance(1), Faults(error=0.3, late_error=0.1, lost_answer=0.2, slow=0.1)
    shares = {fault: count / 1000 for fault, count in Counter(chance.fault("x", faults) for _ in range(1000)).items()}
    expected = {Fault.ERROR: 0.3, Fault.LATE_ERROR: 0.1, Fault.LOST_ANSWER: 0.2, Fault.SLOW: 0.1, None: 0.3}
    assert shares == pytest.approx(expected, abs=0.04)
    assert Chance(1).draw("x") != Draws(1).draw("x")


def test_latencies_follow_the_seed_of_the_electors_or_else_that_of_their_cluster():
    def round_trips(cluster_seed, **options):
        electors = Electors(quiet(cluster_seed).cluster, work_every=0, **options)
        electors.start("a")
        electors.run(0.1)
        return [call.received_us - call.sent_us for call in electors.network.calls]

    usual = round_trips(1)
    assert usual == round_trips(2, seed=1) != round_trips(1, seed=0)
    assert all(2 * MS <= us <= 10 * MS for us in usual)


@pytest.mark.parametrize(
    "fields",
    [
        {"error": -0.1},
        {"hang": 1.5, "slow": -0.5},
        {"slow": "often"},
        {"error": 0.5, "late_error": 0.6},
        {"slow_us": (0, 5)},
        {"slow_us": (-1, 5)},
        {"slow_us": (6, 5)},
    ],
)
def test_impossible_faults_are_refused(fields):
    with pytest.raises(ValueError, match=r"probability|slow_us"):
        Faults(**fields)


def test_faults_may_reach_their_limits():
    assert Faults(error=0.5, hang=0.5, slow_us=(1, 1)).slow_us == (1, 1)
    assert Faults().slow_us == (500_000, 4_000_000)


@pytest.mark.parametrize(
    ("request_", "fields", "text"),
    [
        (CREATE, {}, "a: create leases …"),
        (CREATE, {"received_us": 0, "given_up": True}, "a: create leases"),
        (CREATE, {"given_up": True}, "a: create leases: no answer"),
        (CREATE, {"received_us": 9, "outcome": NoAnswer("refused")}, "a: create leases: refused"),
        (Put("x", "1"), {"received_us": 9}, "a: put store"),
    ],
)
def test_a_call_says_how_it_has_ended(request_, fields, text):
    call = Call("a", "store" if isinstance(request_, Put) else "api", request_, 1500 * MS, **fields)
    assert (str(call), repr(call)) == (text, f"<1.500 s  {text}>")
