"""What the picture of revisions claims about a store."""

import pytest

from lessons.cells import run_alone, source_of
from raft_lab import Cluster, as_server
from raft_lab.course.scenes import etcd
from raft_lab.kv import KV, KVServer, Put, Unknown
from raft_lab.one_page import Raft


def bars(picture):
    """Return each key's values, with the first and the last revision of their bars."""
    return {
        lane["key"]: [(bar["value"], bar["mod_revision"], bar["last_revision"]) for bar in lane["versions"]]
        for lane in picture.lanes
    }


def test_only_a_cut_after_the_deletion_cancels_the_lessons_watch():
    picture = run_alone(source_of("l6-drive-store"))
    *harmless, at_6 = picture.watch["cuts"]

    assert bars(picture) == {
        "seat7": [("Mia", 3, 3), ("Dan", 4, 5), ("Cleo", 6, 6)],
        "seat14": [("Ben", 2, 4), (None, 5, 5)],
    }
    assert all("can catch up" in caption["headline"] for caption in harmless)
    assert "keep Ben in a free seat" in at_6["reason"]


def test_a_seat_that_is_sold_again_is_not_called_free():
    store = KV(3)
    store.put("seat14", "Ben")
    store.delete("seat14")
    store.put("seat14", "Noor")

    assert "could miss a change" in etcd.the_past_of(store).watch["cuts"][-1]["reason"]


@pytest.mark.parametrize("server", [KVServer, as_server(Raft, KVServer)], ids=["engine", "page"])
def test_it_follows_a_transaction_an_expiry_and_a_compaction_until_it_is_closed(server):
    store = KV(Cluster(3, server=server))
    picture = etcd.the_past_of(store)
    assert (picture.lanes, picture.watch, store.cluster.time_ms) == ([], None, 0)

    store.txn([], [Put("a", "1"), Put("b", "2", lease=store.lease(2).id)])
    store.wait(2.5)
    assert bars(picture) == {"a": [("1", 2, 3)], "b": [("2", 2, 2), (None, 3, 3)]}

    store.compact(3)
    picture.close()
    store.put("a", "3")
    assert bars(picture) == {"a": [("1", 2, 3)], "b": [(None, 3, 3)]}
    assert picture.omissions == ["Your store is compacted at 3."]


def test_it_shows_what_is_committed_while_members_are_down():
    store = KV(3)
    store.put("seat14", "Ben")
    cluster = store.cluster
    leader = cluster.leader
    for follower in sorted(set(cluster.servers) - {leader}):
        cluster.crash(follower)
    with pytest.raises(Unknown):
        store.put("seat14", "Cleo")
    cluster.crash(leader)

    assert bars(etcd.the_past_of(store)) == {"seat14": [("Ben", 2, 2)]}


def test_keys_that_were_lost_with_all_disks_are_not_drawn():
    store = KV(3)
    store.put("seat14", "Ben")
    for name in store.cluster.servers:
        store.cluster.crash(name)
        store.cluster.wipe(name)

    assert bars(etcd.the_past_of(store)) == {}


def test_a_large_store_shows_its_latest_changes_as_short_text():
    store = KV(1)
    for number, value in enumerate([*"abcdef", "", b"\xff\n", "x" * 1000]):
        store.put(f"k{number}", value)

    picture = etcd.the_past_of(store)

    assert [value for [(value, _, _)] in bars(picture).values()] == ["f", '""', r"\xff\n", "xxxxxxxxxxxx…xxxxxxxxxxxx"]
    assert picture.omissions == ["You see 4 of 9 keys and the last 7 revisions."]


def test_a_cluster_is_not_a_store():
    with pytest.raises(TypeError, match=r"such as KV\(3\)"):
        etcd.the_past_of(Cluster(3))
