"""A "no" is never true. A result with one meaning gives it in an `if`, and any other names the attribute to test."""

import inspect
import pkgutil
import tempfile
import tomllib
from dataclasses import replace
from pathlib import Path

import pytest

from raft_lab import (
    KV,
    Cluster,
    History,
    Operation,
    RaftLabError,
    Server,
    Shop,
    check_linearizable,
    examine,
    explore,
    fuzz,
    replay,
)
from raft_lab.check.quorum_pairs import PairResult
from raft_lab.course import LOG_IS_UP_TO_DATE, STALE_READ
from raft_lab.kube import can_two_work, lease_report, lease_trial
from raft_lab.kv import Clients, Put, value
from raft_lab.kv.protocol.requests import LeaseKeepAlive

pytestmark = [pytest.mark.slow, pytest.mark.tools]


class Generous(Server):
    def may_vote_for(self, candidate):
        return True


class ComparesLogs(LOG_IS_UP_TO_DATE.base):
    def log_is_up_to_date(self, last_log_index, last_log_term):
        return (last_log_term, last_log_index) >= (self.log.last_term, self.log.last_index)


def led(server=Server):
    cluster = Cluster(3, server=server)
    cluster.elect("S1")
    return cluster


def after_a_while(request, ms=1000):
    request.cluster.run(ms)
    return request


def cut_off(cluster):
    cluster.partition({"S1"})
    return cluster


def lost_write():
    write = after_a_while(cut_off(led()).propose("set x 1"))
    write.cluster.heal()
    return after_a_while(write)


def write_at_a_crashed_leader():
    write = cut_off(led()).propose("set x 1")
    write.cluster.crash("S1")
    return write


def second_order(seat):
    shop = led(Shop)
    shop.order("Ben", seat=14)
    return after_a_while(shop.order("Cleo", seat=seat))


def transfer(*, to_a_crashed_server):
    cluster = led()
    cluster.run(100)
    if to_a_crashed_server:
        cluster.crash("S2")
    return after_a_while(cluster.transfer_leadership("S2"))


def store_with_x():
    store = KV(1)
    store.put("x", "1")
    store.lease(5, id=7)
    return store


def revoked_lease():
    lease = KV(1).lease(5)
    lease.revoke()
    return lease


def read_after_writing_1(result):
    write = Operation("a", "write", "x", 1, called=0, returned=1)
    return check_linearizable(History([write, Operation("b", "read", "x", called=2, returned=3, result=result)]))


def failed_process():
    def program():
        yield Put("x", "1", lease=99)

    clients = Clients(KV(1).cluster)
    process = clients.start(program(), "Ada")
    clients.cluster.run(500)
    assert process.error is not None
    return process


def replayed_log():
    with tempfile.TemporaryDirectory() as folder:
        log = Path(folder, "raft.jsonl")
        log.write_text('{"time": 170, "server": "S1", "term": 1, "role": "leader"}\n', encoding="utf-8")
        return replay(log)


# For each kind of result with one meaning: a good outcome, and bad ones.
ONE_MEANING = {
    "Proposal": [
        lambda: second_order(seat=15),
        lambda: second_order(seat=14),
        lambda: led().propose("set x 1", "S2"),
        lambda: after_a_while(led().propose("set x 1", client="without a session", seq=1)),
        lost_write,
    ],
    "ReadHandle": [lambda: after_a_while(led().read()), lambda: led().read("S2")],
    "Transfer": [lambda: transfer(to_a_crashed_server=False), lambda: transfer(to_a_crashed_server=True)],
    "Examination": [lambda: examine("1 / 1 / 1"), lambda: examine("1 2 / 2 2")],
    "ElectionAnswer": [lambda: can_two_work(pauses=1), lambda: can_two_work(15, 10, 2, cuts=1)],
    "Linearizability": [lambda: read_after_writing_1(1), lambda: read_after_writing_1(2)],
    "Verdict": [lambda: LOG_IS_UP_TO_DATE.check(ComparesLogs), lambda: LOG_IS_UP_TO_DATE.check(Generous)],
    "Standing": [lambda: replace(STALE_READ.check(Cluster(3)), solved=True), lambda: STALE_READ.check(Cluster(3))],
    "RangeResponse": [lambda: store_with_x().get("x"), lambda: store_with_x().get("y")],
    "DeleteRangeResponse": [lambda: store_with_x().delete("x"), lambda: store_with_x().delete("y")],
    "TxnResponse": [
        lambda: store_with_x().txn(value("x") == "1", Put("y")),
        lambda: store_with_x().txn(value("x") == "2", Put("y")),
    ],
    "LeaseTimeToLiveResponse": [lambda: KV(1).lease(5).time_to_live(), lambda: revoked_lease().time_to_live()],
    "LeaseKeepAliveResponse": [
        lambda: store_with_x().ask(LeaseKeepAlive(7)),
        lambda: store_with_x().ask(LeaseKeepAlive(8)),
    ],
}

# Results with several meanings, or without an answer so far, and the attribute that their error names.
UNCLEAR = [
    ("FuzzReport", "answer", lambda: fuzz(Generous, seeds=2, progress=False)),
    ("Report", "is_clear", lambda: explore(Cluster(3, server=Generous))),
    ("PairResult", "counterexample", lambda: PairResult(size=3, elect=2, commit=2, situations=9)),
    ("Replay", "verdict", replayed_log),
    ("LeaseReport", "overlaps", lease_report),
    ("Electors", "overlaps", lambda: lease_trial(3, 2, 1, pause=1)),
    ("Linearizability", "linearizable", lambda: check_linearizable(write_at_a_crashed_leader().cluster)),
    ("Lock", "with", lambda: KV(1).lock("door")),
    ("Process", "error", failed_process),
    ("Rejected", "status", lambda: led().propose("set x 1", "S2").reply),
    ("Proposal", "status", lambda: led().propose("set x 1")),
    ("Proposal", "status", write_at_a_crashed_leader),
    ("ReadHandle", "status", lambda: after_a_while(cut_off(led()).read("S1"))),
    ("ElectionAnswer", "possible", lambda: replace(can_two_work(pauses=0), possible=None)),
    ("Examination", "can_occur", lambda: examine([[1]] * 10)),
]

FOUND = "Counterexample Finding Problem"  # A search returns None or an empty list in their place.
WITHOUT_AN_OUTCOME = """
    Coverage Election Endpoints Event KeyValue Kubernetes LeaseHandle PutResponse Result Results Sweep Turn Watch
"""


@pytest.mark.parametrize("kind", ONE_MEANING)
def test_only_a_good_outcome_is_true(kind):
    good, *bad = (outcome() for outcome in ONE_MEANING[kind])

    assert {type(result).__name__ for result in (good, *bad)} == {kind}
    assert good
    assert [result for result in bad if result] == []


@pytest.mark.parametrize(("kind", "attribute", "outcome"), UNCLEAR, ids=[kind for kind, _, _ in UNCLEAR])
def test_an_unclear_result_names_the_attribute_to_test(kind, attribute, outcome):
    result = outcome()

    assert type(result).__name__ == kind
    with pytest.raises(TypeError, match=rf"\b{attribute}\b"):
        bool(result)


def test_every_result_in_the_reference_is_in_one_of_these_tables():
    contents = tomllib.loads((Path(__file__).parents[1] / "manual/reference/contents.toml").read_text(encoding="utf-8"))
    sections = [section for page in contents["page"] for section in page["section"]]
    lists = [paths for section in sections for paths in section.get("results", {}).values()]
    paths = [path for paths in lists for path in paths]
    results = [pkgutil.resolve_name(f"raft_lab.{path}") for path in paths]
    kinds = {result.__name__ for result in results if inspect.isclass(result) and not issubclass(result, Exception)}
    known = {*ONE_MEANING, *(kind for kind, _, _ in UNCLEAR), *FOUND.split(), *WITHOUT_AN_OUTCOME.split()}

    assert kinds - known == set()


@pytest.mark.parametrize("text", ["sold out", "session expired"])
def test_a_write_succeeds_whatever_its_value_says(text):
    assert after_a_while(led().propose(f"set banner {text}"))


def test_only_a_search_that_has_tested_something_and_found_nothing_is_clear():
    class IgnoresLogs(Server):
        def log_is_up_to_date(self, last_log_index, last_log_term):
            return True

    assert explore(Cluster(3), term=1).is_clear
    assert not explore(Cluster(3), term=0).is_clear
    assert not explore(Cluster(3, server=IgnoresLogs), term=1).is_clear
    assert not explore(Cluster(3, server=Generous)).is_clear


def test_a_wait_that_runs_out_of_time_is_false():
    cluster = Cluster(2)
    cluster.crash("S1")
    assert not cluster.run_until(leader=True, at_most_ms=2000)

    cluster.restart("S1")
    assert cluster.run_until(leader=True, at_most_ms=2000) is cluster.now


def test_an_undecided_search_does_not_say_that_nothing_is_wrong():
    report = fuzz(Server, seeds=3, progress=False)
    assert (report.answer, report.is_wrong) == ("No harm found", False)

    interrupted = replace(report, interrupted=True)
    assert interrupted.answer == "Undecided"
    with pytest.raises(RaftLabError, match="interrupted"):
        _ = interrupted.is_wrong
