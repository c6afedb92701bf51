"""Exactly one API server compacts the store, and only revisions that all have known for a whole period."""

import pytest

from kube.direct_store import DirectStore
from kube.stores import Server
from raft_lab.kube.api.compaction import KEY, compact
from raft_lab.kv import EtcdError
from raft_lab.kv.protocol.requests import Put, Range


def test_the_first_round_only_takes_notice(api: Server) -> None:
    api.store.put("x", "1")

    assert api.store.run(compact()) == (1, 3)
    assert api.store.get("x", revision=2).kvs[0].value == b"1"


def test_next_time_what_was_known_then_is_compacted(api: Server) -> None:
    first = api.store.run(compact())
    api.store.put("x", "1")
    api.store.put("x", "2")

    api.store.run(compact(*first))

    assert api.store.get("x", revision=3).kvs[0].value == b"1"
    with pytest.raises(EtcdError, match="has been compacted"):
        api.store.get("x", revision=1)


def test_of_two_api_servers_one_compacts(api: Server) -> None:
    one = api.store.run(compact())
    other = api.store.run(compact())  # it learns that another server compacted before
    one = api.store.run(compact(*one))
    other = api.store.run(compact(*other))

    assert one[0] == other[0] == api.store.get(KEY).kvs[0].version == 2


def test_the_compacted_revision_is_exactly_the_one_that_the_last_round_saw() -> None:
    store = DirectStore()
    first = store.run(compact())
    assert (store.state.compacted, store.ask(Range(KEY)).kvs[0].value) == (-1, b"0")
    store.ask(Put(b"x", b"1"))

    assert store.run(compact(*first)) == (2, 4)
    assert (store.state.compacted, store.ask(Range(KEY)).kvs[0].value) == (2, b"2")


def test_an_api_server_that_loses_the_race_learns_the_version_and_compacts_nothing() -> None:
    store = DirectStore()
    assert store.run(compact(5, 1)) == (0, 1), "the key does not exist"
    store.run(compact())

    assert store.run(compact(0, 2)) == (1, 2)
    assert store.state.compacted == -1
