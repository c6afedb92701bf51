"""What is recorded about an election: intervals, overlaps, events, and the versions of the lease."""

import pytest

from kube.scripted import object_with
from kube.stores import lease
from kube.worlds import MS, SECOND, steady
from raft_lab.kube import Create, Delete, Get, Patch, Update
from raft_lab.kube.api.dispatch import perform
from raft_lab.kube.pods.observer import LeaseVersion, record_in
from raft_lab.kube.pods.pod import Call
from raft_lab.kube.pods.timeline import Interval, Overlap, PodEvent, Timeline
from raft_lab.kube.records import ANNOTATION, LeaderElectionRecord
from raft_lab.kv import Clients, Put, Range, Txn, version

LEASE = ("leases", "default", "demo")
KEY = "/registry/leases/default/demo"


def timeline_with(*intervals):
    timeline = Timeline()
    for who, what, begin_us, end_us in intervals:
        timeline.mark(begin_us, who, what, True)
        if end_us is not None:
            timeline.mark(end_us, who, what, False)
    return timeline


def test_an_interval_begins_at_its_first_mark_and_needs_a_length():
    timeline = Timeline()
    for us, is_true in [(1, False), (2, True), (3, True), (4, False), (5, False), (6, True), (6, False), (7, True)]:
        timeline.mark(us, "a", "works", is_true)
    assert timeline.intervals() == [Interval("a", "works", 2, 4), Interval("a", "works", 7)]


def test_intervals_are_sorted_by_their_start_and_can_be_chosen_by_kind_and_pod():
    c_works, b_works, b_cut, a_down, a_works = rows = [
        ("c", "works", 1, None),
        ("b", "works", 2, 9),
        ("b", "cut", 2, None),
        ("a", "down", 2, 3),
        ("a", "works", 5, None),
    ]
    timeline = timeline_with(*rows)
    for chosen, expected in [
        ((), [c_works, a_down, b_cut, b_works, a_works]),
        (("down",), [a_down]),
        (("", "b"), [b_cut, b_works]),
        (("works", "a"), [a_works]),
    ]:
        assert timeline.intervals(*chosen) == [Interval(*row) for row in expected]
    assert (timeline.now("works"), timeline.now("cut"), timeline.now("down")) == (("a", "c"), ("b",), ())
    with pytest.raises(ValueError, match="no intervals of the kind 'leads'"):
        timeline.intervals("leads")


@pytest.mark.parametrize(
    ("first", "second", "overlaps"),
    [
        ((1, 5), (3, 9), [(3, 5)]),
        ((1, 9), (3, 5), [(3, 5)]),
        ((1, None), (3, None), [(3, 20)]),
        ((1, 4), (3, None), [(3, 4)]),
        ((1, 3), (3, 5), []),
        ((1, 2), (3, 5), []),
    ],
)
@pytest.mark.parametrize("pods", ["ab", "ba"])
def test_two_intervals_overlap_from_the_later_start_to_the_earlier_end(pods, first, second, overlaps):
    timeline = timeline_with((pods[0], "works", *first), (pods[1], "works", *second), ("c", "cut", 0, None))
    assert timeline.overlaps("works", now_us=20) == [Overlap(*pods, *period) for period in overlaps]


def test_records_show_their_times_in_seconds():
    closed, still_open = Interval("a", "works", 500 * MS, 2 * SECOND), Interval("a", "works", 500 * MS)
    assert (closed.begin_s, closed.end_s, still_open.end_s) == (0.5, 2, None)
    assert repr(closed) == "<a works: begin_s=0.50, end_s=2.00>"
    assert repr(Overlap("a", "b", 500 * MS, 2 * SECOND)) == "<a and b from 0.50 s to 2.00 s (1.50 s)>"
    assert [repr(LeaseVersion(500 * MS, 7, record)) for record in (None, LeaderElectionRecord(), RECORD)] == [
        f"<revision 7 at 0.50 s: {holder}>" for holder in ("no record", "held by nobody", "held by a")
    ]

    timeline = Timeline()
    assert repr(timeline) == "<Timeline without events>"
    timeline.note(500 * MS, "a", "starts")
    timeline.note(12 * SECOND, "a", "ends", is_exit=True)
    assert timeline.events == [PodEvent(500 * MS, "a", "starts"), PodEvent(12 * SECOND, "a", "ends", True)]
    assert repr(timeline) == "    0.500 s  a: starts\n   12.000 s  a: ends"
    assert repr(timeline.events[0]) == "<0.500 s  a: starts>"


# The lease

RECORD = LeaderElectionRecord("a", 15)


@pytest.mark.parametrize(
    ("stored", "record"),
    [
        (object_with(RECORD), RECORD),
        (object_with(RECORD, "endpoints"), RECORD),
        (object_with(None, "endpoints"), None),
        ({"metadata": {"annotations": {ANNOTATION: "a"}}}, None),
    ],
)
def test_the_record_of_an_object_is_in_its_spec_or_in_its_annotation(stored, record):
    assert record_in(stored) == record


def test_each_version_of_the_lease_is_recorded_once_with_its_writer():
    electors = steady(work_every=0)
    electors.start("a")
    electors.run(0.1)
    electors.ask(Patch(*LEASE, {"spec": {"holderIdentity": "b"}}))
    electors.run(0.1)
    electors.ask(Delete(*LEASE))
    electors.run(0.1)

    assert [
        (one.us / MS, one.revision, one.record and one.record.holder_identity, one.writer, one.client)
        for one in electors.leases
    ] == [(30, 2, "a", "a", ""), (50, 3, "a", "a", ""), (100, 4, "b", "", "kubectl"), (200, 5, None, "", "kubectl")]
    assert electors.lease is None
    assert electors.timeline.intervals("may") == [
        Interval("a", "may", 30 * MS, 100 * MS),
        Interval("b", "may", 100 * MS, 200 * MS),
    ]


@pytest.mark.parametrize("holders", ["ab", "ba"])
def test_a_lease_is_valid_until_it_is_taken_released_or_not_renewed_for_its_duration(holders):
    first, second = holders
    electors = steady()
    electors.ask(Create("leases", "default", lease("demo", holderIdentity=first, leaseDurationSeconds=3)))
    for seconds, holder in [(2, first), (4, first), (1, second), (1, "")]:
        electors.run(seconds)
        electors.ask(Patch(*LEASE, {"spec": {"holderIdentity": holder, "leaseTransitions": len(electors.leases)}}))
    electors.run(5)
    periods = [(one.who, one.begin_s, one.end_s) for one in electors.timeline.intervals("may")]
    assert periods == [(first, 0, 5), (first, 6, 7), (second, 7, 8)]


@pytest.mark.parametrize(("name", "shown"), [("", ""), ("operator", "operator"), ("c3po", "c3po")])
def test_another_writer_is_named_if_the_user_has_named_it(name, shown):
    def onlooker():
        for _ in range(3):  # each of these can report the same revision as the write
            yield Range(KEY)
            yield Txn([version("missing") == 1], [Put("missing", "")])

    electors = steady()
    clients = Clients(electors.cluster)
    electors.kv.put("other", "")
    clients.start(onlooker(), "onlooker")
    clients.finish(clients.start(perform(Create("leases", "default", lease("demo")), lambda: 0), name))
    electors.run_until(lambda: electors.leases)
    assert [(one.writer, one.client) for one in electors.leases] == [("", shown)]


def answer(electors, request, revision, holder="a", **metadata):
    """Pretend that the API server has answered a request of pod "a" with this Lease."""
    metadata = {"namespace": "default", "name": "demo", "resourceVersion": str(revision), **metadata}
    outcome = {"metadata": metadata, "spec": {"holderIdentity": holder}}
    electors.network.on_performed(Call("a", "api", request, 0), outcome)


def test_only_writes_of_the_lock_count():
    electors = steady()
    answer(electors, Get(*LEASE), 2)
    answer(electors, Update("endpoints", "default", "demo", {}), 3)
    answer(electors, Update("namespaces", "", "demo", {}), 4)
    answer(electors, Update(*LEASE, {}), 5, name="another")
    answer(electors, Update(*LEASE, {}), 6, namespace="elsewhere")
    answer(electors, Patch(*LEASE, {}), 7)
    assert [one.revision for one in electors.leases] == [7]


def test_a_revision_is_recorded_again_only_if_etcd_has_reused_it_for_another_record():
    electors = steady()
    for revision, holder in [(2, "a"), (4, "b"), (4, "b"), (2, "a"), (3, "late"), (4, "a"), (2, "b")]:
        answer(electors, Update(*LEASE, {}), revision, holder)
    recorded = [(one.revision, one.record.holder_identity) for one in electors.leases]
    assert recorded == [(2, "a"), (4, "b"), (4, "a"), (2, "b")]


def test_deleting_the_guarded_key_is_no_write():
    electors = steady()
    electors.start("a")
    electors.run(0.1)
    electors.kv.delete(electors.guarded.key)
    electors.run(0.1)
    assert len(electors.guarded.writes) == 1
