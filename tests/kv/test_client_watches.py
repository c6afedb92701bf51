"""A client's watch gets every change once and in order, while members crash, lag behind and compact their history."""

import pytest

from kv.quiet import QUIET, broken, quiet_cluster, settle, store_after
from raft_lab import Cluster
from raft_lab.kv import KV, NOPUT, Clients, DeleteRange, Event, KeyValue, KVServer, Put, Txn, Watch, WatchCreate
from raft_lab.kv.clients.watch import BaseWatch, WatchThatNeedsLeader
from raft_lab.kv.protocol.requests import Compaction
from raft_lab.kv.protocol.responses import WatchResponse

SERVERS = ("S1", "S2", "S3")


@pytest.fixture
def cluster():
    return quiet_cluster()


def commit(cluster, *requests):
    """Let all servers that the leader can reach apply these requests."""
    for request in requests:
        cluster.propose(request)
        cluster.deliver_all()
    settle(cluster)


def revisions(events):
    return [event.kv.mod_revision for event in events]


def changes_at(*numbers, store_at=20):
    return WatchResponse(store_at, events=tuple(Event("PUT", KeyValue(b"x", mod_revision=n)) for n in numbers))


# What responses mean, from our own servers and from a real etcd


@pytest.mark.parametrize(
    ("start", "response", "kept", "reported_up_to", "ended"),
    [
        pytest.param(0, WatchResponse(20, created=True), 0, 20, False, id="created from now on"),
        pytest.param(5, WatchResponse(20, created=True), 0, 4, False, id="created in the past"),
        pytest.param(5, changes_at(6, 7, 9), 1, 9, False, id="events"),
        pytest.param(0, changes_at(6), 1, 6, False, id="events before it has heard of its creation"),
        pytest.param(10, changes_at(6), 1, 9, False, id="old events"),
        pytest.param(5, WatchResponse(20), 0, 20, False, id="progress"),
        pytest.param(30, WatchResponse(20), 0, 29, False, id="progress of a member that is behind"),
        pytest.param(5, WatchResponse(20, canceled=True), 1, 4, True, id="canceled"),
    ],
)
def test_a_response_moves_the_watch_only_past_what_it_reports(start, response, kept, reported_up_to, ended):
    watch = BaseWatch(WatchCreate("x", start_revision=start))

    assert watch.take([response]) == kept
    assert (watch.responses, watch.ended) == ([response] * kept, ended)
    assert (watch.revision, watch.next_revision) == (reported_up_to, reported_up_to + 1)


def test_a_program_gets_each_response_once():
    watch = BaseWatch(WatchCreate("x"))
    first, second, third = changes_at(2), changes_at(3, 4), changes_at(5)

    assert (watch.revision, watch.hand_over()) == (0, ())
    assert watch.take([first, WatchResponse(2), second]) == 2
    assert (watch.hand_over(), watch.hand_over()) == ((first, second), ())
    watch.take([third])
    assert (watch.hand_over(), watch.taken) == ((third,), 3)
    assert (revisions(watch), len(watch)) == ([2, 3, 4, 5], 4)


def test_another_thread_that_sees_the_new_revision_also_finds_its_events():
    watch = BaseWatch(WatchCreate("x", start_revision=5))
    seen = []

    class Observed(list):
        def append(self, response):
            seen.append(watch.revision)
            super().append(response)

    watch.responses = Observed()
    watch.take([changes_at(7)])

    assert (seen, watch.revision) == ([4], 7)


@pytest.mark.parametrize(
    ("server", "responses", "text"),
    [
        (None, [], "0 events, not connected"),
        ("S2", [changes_at(2)], "1 event, at S2"),
        ("S2", [changes_at(2, 3)], "2 events, at S2"),
        (
            "S2",
            [changes_at(2), changes_at(3), WatchResponse(canceled=True, compact_revision=1)],
            "2 events, canceled: revisions before 1 are compacted",
        ),
    ],
)
def test_a_watch_shows_its_events_and_its_connection(server, responses, text):
    watch = BaseWatch(WatchCreate("x"))
    watch.server = server
    watch.take(responses)

    assert repr(watch) == f"<watch x: {text}>"


def test_a_notebook_shows_the_events_of_a_watch():
    watch = BaseWatch(WatchCreate("x"))
    watch.take([WatchResponse(2, events=(Event("PUT", KeyValue(b"x", b"turquoise", mod_revision=2)),))])

    assert "turquoise" in watch._repr_html_()


# Members


@pytest.mark.parametrize(
    ("servers", "first", "crashed", "chosen"),
    [
        (SERVERS, None, [], "S1"),
        (SERVERS, "S2", [], "S2"),
        (SERVERS, "S2", ["S2"], "S3"),
        (SERVERS, "S2", ["S2", "S3"], "S1"),
        (SERVERS, "S2", SERVERS, None),
        (("S9", "S2"), None, [], "S2"),
    ],
)
def test_a_watch_connects_to_the_next_member_that_runs(servers, first, crashed, chosen):
    assert Watch(WatchCreate("x"), servers, broken(crashed=crashed), first).server == chosen


def test_a_watch_stays_with_its_new_member_when_the_old_one_is_back():
    watch = Watch(WatchCreate("x"), SERVERS, broken(crashed=["S2"]), "S2")

    assert (watch.look(broken()), watch.server, watch.serving(broken())) == (0, "S3", "S3")
    assert watch.serving(broken(crashed=["S3"])) == "S1"


def test_a_watch_falls_silent_at_a_member_that_has_lost_its_leader(cluster):
    watch = KV(cluster).watch("x", member="S2")
    commit(cluster, Put("x", "1"))
    cluster.partition({"S2"})
    commit(cluster, Put("x", "2"))
    assert (watch.server, revisions(watch)) == ("S2", [2])  # S2 still believes in S1

    cluster.timeout("S2")
    assert (watch.server, watch.ended, revisions(watch)) == ("S2", False, [2])

    cluster.crash("S2")
    assert (watch.server, revisions(watch)) == ("S3", [2, 3])


def test_a_watch_like_that_of_kubernetes_leaves_a_member_that_has_lost_its_leader(cluster):
    watch = WatchThatNeedsLeader(WatchCreate("x"), SERVERS, cluster.world, "S2")
    cluster.partition({"S2"})
    commit(cluster, Put("x", "1"))
    cluster.timeout("S2")

    watch.look(cluster.world)

    assert (watch.server, revisions(watch)) == ("S3", [2])


@pytest.mark.parametrize("member", SERVERS)
def test_a_watch_begins_at_the_chosen_member_even_if_that_knows_no_leader_yet(member):
    assert KV(3).watch("x", member=member).server == member


@pytest.mark.parametrize("is_in_a_program", [False, True])
@pytest.mark.parametrize(
    ("fault", "repair"),
    [
        pytest.param(lambda cluster: cluster.partition({"S2"}), lambda cluster: cluster.heal(), id="cut off"),
        pytest.param(lambda cluster: cluster.crash("S2"), lambda cluster: cluster.restart("S2"), id="crashed"),
        pytest.param(lambda cluster: cluster.pause("S2"), lambda cluster: cluster.wake("S2"), id="paused"),
    ],
)
def test_the_watch_of_a_client_of_one_member_waits_for_that_member(fault, repair, is_in_a_program):
    cluster = Cluster(3, server=KVServer, timing=QUIET)
    cluster.elect("S1")
    settle(cluster)
    client = KV(cluster, member="S2")
    watch = client.ask(WatchCreate("x")) if is_in_a_program else client.watch("x")
    fault(cluster)
    commit(cluster, Put("x", "1"))
    assert (revisions(watch), watch.ended) == ([], False)

    (copy,) = Clients(Cluster.from_share(cluster.share(with_clients=True))).watches
    assert revisions(copy) == []

    repair(cluster)
    client.wait(1)
    assert (watch.server, revisions(watch)) == ("S2", [2])


def test_a_watch_that_moves_to_a_member_that_is_behind_reports_nothing_twice(cluster):
    watch = KV(cluster).watch("x", member="S2")
    cluster.partition({"S3"})
    commit(cluster, Put("x", "1"), Put("x", "2"))

    cluster.crash("S2")
    assert (watch.server, watch.revision) == ("S3", 3)
    cluster.heal()
    settle(cluster)
    commit(cluster, Put("x", "3"))

    assert revisions(watch) == [2, 3, 4]


def test_a_watch_waits_at_its_member_for_the_first_leader():
    cluster = Cluster(3, server=KVServer)
    watch = KV(cluster).watch("x", revision=1, member="S1")
    assert (watch.server, watch.look(cluster.world), watch.revision) == ("S1", 0, 1)

    cluster.elect("S3")
    commit(cluster, Put("x", "1"))

    assert (watch.server, revisions(watch)) == ("S1", [2])


def test_a_watch_that_loses_all_members_keeps_what_it_has(cluster):
    watch = Watch(WatchCreate("x"), SERVERS, cluster.world)
    commit(cluster, Put("x", "1"), Put("x", "2"))

    assert [watch.look(cluster.world), watch.look(cluster.world)] == [2, 0]
    assert watch.look(broken(cluster.world, crashed=SERVERS)) == 0
    assert (watch.server, watch.revision, revisions(watch)) == (None, 3, [2, 3])


def test_a_watch_from_now_on_skips_the_past_and_counts_the_changes_of_other_keys(cluster):
    commit(cluster, Put("x", "old"))
    watch = KV(cluster).watch("x")
    assert (watch.revision, revisions(watch)) == (2, [])

    commit(cluster, Put("x", "new"), Put("y", "1"))

    assert (watch.revision, revisions(watch)) == (4, [3])


def test_a_canceled_watch_gets_nothing_more(cluster):
    watch = Watch(WatchCreate("x"), SERVERS, cluster.world)
    watch.cancel()
    commit(cluster, Put("x", "1"))

    assert (watch.look(cluster.world), watch.ended, watch.events) == (0, True, ())


def test_a_rewound_watch_begins_again_at_its_first_member(cluster):
    commit(cluster, Put("x", "1"))
    earlier = cluster.world
    commit(cluster, Put("x", "2"))
    watch = Watch(WatchCreate("x", start_revision=1), SERVERS, broken(cluster.world, crashed=["S2"]), "S2")
    watch.hand_over()
    watch.cancel()

    watch.rewind(earlier)

    assert (watch.server, watch.ended, watch.taken, revisions(watch)) == ("S2", False, 0, [2])


def test_the_options_of_a_watch_reach_the_member():
    store = KV(quiet_cluster(1))
    deletions = store.watch("b", from_key=True, filters=[NOPUT], prev_kv=True)
    plain = store.watch("b")
    for key in "abc":
        store.put(key, key.upper())
    store.delete("", prefix=True)

    assert [(event.type, event.prev_kv.value) for event in deletions] == [("DELETE", b"B"), ("DELETE", b"C")]
    assert [(str(event), event.prev_kv) for event in plain] == [("PUT b = B", None), ("DELETE b", None)]


def test_a_watch_of_an_empty_range_is_refused(cluster):
    watch = KV(cluster).watch("b", "a")

    assert (watch.ended, [response.cancel_reason for response in watch.responses]) == (
        True,
        ["mvcc: watcher range is empty"],
    )


# Compaction


@pytest.mark.parametrize(("compacted", "reported", "ended"), [(3, [2, 3, 4], False), (4, [2], True)])
def test_after_a_failover_a_watch_ends_if_its_next_revision_is_compacted(cluster, compacted, reported, ended):
    watch = KV(cluster).watch("x", member="S2")
    commit(cluster, Put("x", "1"))
    cluster.partition({"S2"})
    commit(cluster, Put("x", "2"), Put("x", "3"), Compaction(compacted))

    cluster.crash("S2")

    assert (revisions(watch), watch.ended) == (reported, ended)
    assert watch.responses[-1].compact_revision == (compacted if ended else 0)


def test_a_compaction_does_not_end_a_watch_that_stays_connected(cluster):
    watch = KV(cluster).watch("x", member="S2")

    commit(cluster, Put("y", "1"), Put("y", "2"), Compaction(3), Put("x", "1"))

    assert (revisions(watch), watch.ended) == ([4], False)


# The latest events, which the lab shows

WRITES = (Put("a"), Put("b"), Txn(success=[Put("a"), Put("c")]), DeleteRange("a"), Put(b"\0"))  # revisions 2 to 6


@pytest.mark.parametrize(
    ("request_", "count", "latest"),
    [
        (WatchCreate("a"), 9, [(5, b"a"), (4, b"a"), (2, b"a")]),
        (WatchCreate("a"), 2, [(5, b"a"), (4, b"a")]),
        (WatchCreate("a", "d"), 2, [(5, b"a"), (4, b"a")]),
        (WatchCreate("a", "d"), 4, [(5, b"a"), (4, b"a"), (4, b"c"), (3, b"b")]),
        (WatchCreate("a", start_revision=4), 9, [(5, b"a"), (4, b"a")]),
        (WatchCreate(""), 9, [(6, b"\0")]),
    ],
    ids=str,
)
def test_the_latest_events_are_those_in_the_range_with_the_newest_first(request_, count, latest):
    watch = Watch(request_, SERVERS, broken(crashed=SERVERS))

    events = watch.latest(store_after(*WRITES), count)

    assert [(event.kv.mod_revision, event.kv.key) for event in events] == latest


@pytest.mark.parametrize(("compacted", "latest"), [(3, [5, 4]), (4, [5])])
def test_the_latest_events_begin_after_the_compacted_revision(cluster, compacted, latest):
    watch = Watch(WatchCreate("a"), SERVERS, cluster.world)

    assert revisions(watch.latest(store_after(*WRITES, Compaction(compacted)), 9)) == latest


def test_the_latest_events_begin_where_the_watch_began_even_after_a_failover(cluster):
    commit(cluster, Put("x", "before"))
    watch = KV(cluster).watch("x", member="S2")
    commit(cluster, Put("x", "1"))
    cluster.crash("S2")
    commit(cluster, Put("x", "2"))

    assert revisions(watch.latest(cluster["S3"].machine.data, 9)) == [4, 3]


def test_the_search_for_the_latest_events_goes_back_200_revisions(cluster):
    store = store_after(Put("x"), Put("x"), *[Put("y")] * 200)

    assert (store.revision, revisions(Watch(WatchCreate("x"), SERVERS, cluster.world).latest(store, 9))) == (203, [3])
