"""Slips with the key-value store and with pods are never silent."""

import pytest

from raft_lab import Cluster, UnknownName
from raft_lab.kube import Electors
from raft_lab.kv import KV, KVServer, Put, value, version


@pytest.fixture
def store():
    store = KV(Cluster(1, server=KVServer))
    store.put("a", "1")
    return store


@pytest.mark.parametrize(
    "condition",
    [
        lambda: value("a") == "no" and version("a") == 1,
        lambda: value("a") == "no" or version("a") == 1,
        lambda: 5 < version("a") < 9,
        lambda: value("a") in ("1", "2"),
    ],
    ids=["and", "or", "chained", "in"],
)
def test_python_cannot_combine_conditions(condition):
    with pytest.raises(TypeError, match="put them in a list"):
        condition()


def test_python_cannot_combine_operations(store):
    with pytest.raises(TypeError, match=r"\[a, b\]"):
        store.txn([], Put("a", "2") and Put("b", "2"))


def test_a_response_in_an_if_means_what_it_seems_to(store):
    assert store.txn(value("a") == "1", Put("b", "1"))
    assert not store.txn(value("a") == "no", Put("c", "1"))
    assert store.get("b")
    assert store.get("b", count_only=True)
    assert not store.get("c")


def test_a_response_is_not_its_value(store):
    with pytest.raises(TypeError, match=r"\.kvs\[0\]\.value == b'1'"):
        assert store.get("a") != "1"


def test_at_least_and_at_most_work_for_numbers(store):
    conditions = [version("a") >= 1, version("a") >= 2, version("a") <= 1, version("a") <= 0]
    assert [store.txn(condition).succeeded for condition in conditions] == [True, False, True, False]


def test_a_lock_without_with_warns(store):
    with pytest.warns(UserWarning, match="The lock 'door' has not been taken"):
        store.lock("door")


def test_a_lock_in_a_variable_warns_at_the_first_write(store):
    lock = store.lock("door")
    assert "not held" in repr(lock)
    with pytest.warns(UserWarning, match="The lock 'door' has not been taken"):
        store.put("room", "mine")


def test_locks_may_be_created_first_and_taken_later(store):
    door, gate = store.lock("door"), store.lock("gate")
    with door, gate:
        store.put("room", "mine")
        assert store.get("door/", prefix=True).count == 1
    assert store.get("door/", prefix=True).count == 0


def test_a_lock_can_decorate_a_function(store):
    @store.lock("door")
    def holders():
        return store.get("door/", prefix=True).count

    store.put("a", "2")
    assert [holders(), holders()] == [1, 1]


def electors(store):
    electors = Electors(store.connection.cluster)
    electors.start("pod-a")
    return electors


REFUSED = {
    "a call for an operation": (lambda s: s.txn([], s.put("a", "2")), TypeError, "has already run"),
    "at least a text": (lambda s: value("a") >= "1", TypeError, "but not with >="),
    "a text for a request": (lambda s: s.ask("get a"), TypeError, "ask takes a request"),
    "run for wait": (lambda s: s.run(5), TypeError, r"store\.wait"),
    "a prefix as text": (lambda s: s.get("a", prefix="a"), TypeError, "prefix=True"),
    "an option of etcdctl": (lambda s: s.get("a", rev=1), TypeError, "'rev'.*revision="),
    "an unknown option": (lambda s: s.get("a", fast=1), TypeError, "get has no option 'fast'.*serializable"),
    "seconds for a lease": (lambda s: s.lock("door", 10), TypeError, "ttl=10"),
    "seconds for an election's lease": (lambda s: s.election("boss", 10), TypeError, "ttl=10"),
    "names of pods": (lambda s: Electors(["a", "b"]), TypeError, r"electors\.start"),
    "one latency": (lambda s: Electors(s.connection.cluster, latency=0.1), TypeError, "shortest and the longest"),
    "odds for faults": (lambda s: Electors(s.connection.cluster, faults=0.1), TypeError, r"Faults\(error=0\.1\)"),
    "a duration of Go": (lambda s: electors(s).start("b", lease_duration="15s"), ValueError, "number of seconds"),
    "false as text": (lambda s: electors(s).start("b", release_on_cancel="false"), ValueError, "True or False"),
    "a forgotten lambda": (lambda s: electors(s).run_until(None), ValueError, r"run_until\(lambda electors: "),
    "no leader yet": (lambda s: electors(s).crash(None), UnknownName, "no pod leads now"),
    "a misspelled overlap": (lambda s: electors(s).overlaps("work"), ValueError, "the kinds are believes"),
}


@pytest.mark.parametrize(("slip", "kind", "why"), REFUSED.values(), ids=REFUSED)
def test_a_mistake_is_explained(store, slip, kind, why):
    with pytest.raises(kind, match=why):
        slip(store)


def test_the_condition_of_pods_needs_no_argument(store):
    pods = electors(store)
    pods.run_until(lambda: pods.leader)
    assert pods.leader == "pod-a"
