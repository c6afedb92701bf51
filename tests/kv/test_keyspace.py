"""The keys at one revision, beside a plain dict: in order, and never changed by what is written later."""

import random
import tracemalloc

import pytest

from raft_lab.base.showing import text_of
from raft_lab.kv.protocol.responses import KeyValue
from raft_lab.kv.store.keyspace import EMPTY, KeySpace, keyspace

KEYS = [b"key/%03d" % number for number in range(400)]


def written(draw, steps):
    """Key spaces one after another, each with what it should hold."""
    keys, model = EMPTY, {}
    yield keys, model
    for step in range(steps):
        key = draw.choice(KEYS)
        if key in model and draw.random() < 0.4:
            keys, model = keys.without(key), {other: kv for other, kv in model.items() if other != key}
        else:
            kv = KeyValue(key, b"%d" % step)
            keys, model = keys.with_item(kv), {**model, key: kv}
        yield keys, model


def test_every_range_is_that_of_a_sorted_dict():
    draw = random.Random(3)
    for keys, model in list(written(draw, 1500))[::7]:
        assert list(keys) == [model[key] for key in sorted(model)]
        assert len(keys) == len(model)
        begin, end = draw.choice(KEYS), draw.choice([None, *KEYS])
        inside = [model[key] for key in sorted(model) if begin <= key and (end is None or key < end)]
        assert (keys.between(begin, end), keys.count(begin, end)) == (inside, len(inside))
        assert keys.get(begin) == model.get(begin)


def test_all_can_be_deleted_and_written_again():
    full = keyspace((KeyValue(key), 0) for key in KEYS)
    empty = full
    for key in KEYS:
        empty = empty.without(key)
    assert (list(empty), empty) == ([], EMPTY)
    assert empty.with_item(KeyValue(b"new")).between(b"", None) == [KeyValue(b"new")]


def test_ranges_may_begin_and_end_at_any_key_or_between_keys():
    stored = KEYS[1:140:2]  # enough for several blocks
    keys = keyspace((KeyValue(key), 0) for key in stored)
    for place, key in enumerate(KEYS[:142]):
        assert keys.get(key) == (KeyValue(key) if key in stored else None)
        for begin, end in ((b"", key), (key, b"z"), (key, key), (key, KEYS[place + 1]), (KEYS[place + 3], key)):
            inside = [other for other in stored if begin <= other < end]
            assert ([kv.key for kv in keys.between(begin, end)], keys.count(begin, end)) == (inside, len(inside))


@pytest.mark.parametrize("gone", [slice(0, 40), slice(30, 70), slice(60, 100)], ids=["first", "middle", "last"])
def test_a_long_run_of_keys_can_be_deleted_and_written_again(gone):
    keys = keyspace((KeyValue(key), 0) for key in KEYS[:100])
    for key in KEYS[gone]:
        keys = keys.without(key)
    assert ([kv.key for kv in keys], len(keys)) == (KEYS[: gone.start] + KEYS[gone.stop : 100], 60)
    for key in KEYS[gone]:
        keys = keys.with_item(KeyValue(key))
    assert [kv.key for kv in keys] == KEYS[:100]
    assert [keys.get(key).key for key in KEYS[:100]] == KEYS[:100]


def test_a_key_remembers_only_the_position_of_its_latest_write():
    third = EMPTY.with_item(KeyValue(b"a"), sub=2)
    later = [third, third.with_item(KeyValue(b"a"), sub=1), third.with_item(KeyValue(b"a")), third.without(b"a")]
    assert [keys.sub_revision(b"a") for keys in later] == [2, 1, 0, 0]


def test_a_write_does_not_copy_all_keys():
    keys, kv = keyspace((KeyValue(key), 0) for key in KEYS), KeyValue(KEYS[200], b"new")
    tracemalloc.start()
    try:
        revisions = [keys.with_item(kv) for _ in range(100)]
        used, _ = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert used / len(revisions) < 8 * len(KEYS) / 2  # a copy would have a pointer to each key


def test_comparing_equal_key_spaces_again_does_not_read_their_keys(monkeypatch):
    one, other = (EMPTY.with_item(KeyValue(b"a")) for _ in range(2))
    assert one == other
    assert hash(one) == hash(other)
    monkeypatch.delattr(KeySpace, "__iter__")
    assert one == other


def test_comparing_unequal_key_spaces_changes_neither():
    one, other = EMPTY.with_item(KeyValue(b"a")), EMPTY.with_item(KeyValue(b"b"))
    assert one != other
    assert one != [KeyValue(b"a")]
    assert (list(one), list(other)) == ([KeyValue(b"a")], [KeyValue(b"b")])


def test_a_notebook_shortens_a_long_key_space():
    assert repr(keyspace([(KeyValue(b"b", b"2"), 0), (KeyValue(b"a", b"1"), 0)])) == "KeySpace(a = 1, b = 2)"
    assert "… 11 more …" in text_of(keyspace((KeyValue(key), 0) for key in KEYS[:20]))


def test_equal_contents_are_equal_however_they_came_about():
    forwards = keyspace((KeyValue(key), place % 2) for place, key in enumerate(KEYS))
    backwards = keyspace([(KeyValue(key), place % 2) for place, key in enumerate(KEYS)][::-1])
    assert forwards == backwards
    assert forwards != backwards.with_item(KeyValue(KEYS[7], b"other"), 1)
    assert forwards != keyspace((KeyValue(key), 0) for key in KEYS)


@pytest.mark.slow
def test_who_reads_while_it_is_compared_sees_all_of_it():
    shuffled = keyspace((KeyValue(key), 0) for key in random.Random(4).sample(KEYS, len(KEYS)))

    class Compares(bytes):
        """A key during whose look-up another thread, as it were, compares."""

        def __lt__(self, other):
            assert shuffled == forwards
            return bytes.__lt__(self, other)

    for place, key in enumerate(KEYS):
        forwards = keyspace((KeyValue(key), 0) for key in KEYS)
        assert forwards.between(Compares(key), None) == [KeyValue(key) for key in KEYS[place:]]
