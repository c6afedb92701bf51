"""Values become the JSON that the file format describes, and decoding refuses everything but the expected type."""

import functools
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any

import pytest

from raft_lab import AppendEntries, Command, Configuration, Entry, Noop, RequestVote
from raft_lab.base.values import LATER, NEVER, Chain, FrozenList, FrozenMap, FrozenSet, Value, extend
from raft_lab.raft import Log, Message, Snapshot
from raft_lab.sim.saved import values
from raft_lab.sim.saved.values import Unsavable, decode, encode, encode_any, fingerprint


class Seat(Value):
    number: int
    guest: Any = None
    notes: tuple[str, ...] = field(default=(), metadata=LATER)


@dataclass(frozen=True)
class Row:
    """A dataclass that is not a `Value`."""

    seats: tuple[int, ...]


class Colour(StrEnum):
    RED = "red"


SEAT = {"is": "Seat", "number": 1, "guest": None}
NOOP = {"is": "Entry", "term": 1, "value": {"is": "Noop"}}

OF_KNOWN_TYPE = {
    "a number": (3, int, 3),
    "a fraction": (0.5, float, 0.5),
    "a text": ("é", str, "é"),
    "a truth value": (False, bool, False),
    "nothing": (None, type(None), None),
    "never": (NEVER, int, -(2**62)),
    "bytes": (b"a\xff", bytes, {"bytes": "aÿ"}),
    "an enum": (Colour.RED, Colour, "red"),
    "a tuple": ((2, 1, 3), tuple[int, ...], [2, 1, 3]),
    "a pair": (("a", 1), tuple[str, int], ["a", 1]),
    "a sequence": ((2, 1), Sequence[int], [2, 1]),
    "a set, sorted as text": (frozenset({9, 10, 8}), frozenset[int], [10, 8, 9]),
    "a map, sorted by key": (FrozenMap({9: "a", 10: "b"}), FrozenMap[int, str], [[10, "b"], [9, "a"]]),
    "a mapping": (FrozenMap({"a": (1,)}), Mapping[str, tuple[int, ...]], [["a", [1]]]),
    "the beginning of a chain": (extend(None, [1, 2, 3]).prefix(2), Chain[int], [1, 2]),
    "plain JSON": ({"a": [1]}, dict[str, Any], {"json": {"a": [1]}}),
    "a value": (Seat(1), Seat, SEAT),
    "a field of any type": (Seat(1, ("Ben",)), Seat, SEAT | {"guest": {"tuple": ["Ben"]}}),
    "a later field": (Seat(1, notes=("aisle",)), Seat, SEAT | {"notes": ["aisle"]}),
    "a dataclass": (Row((1,)), Row, {"is": "Row", "seats": [1]}),
    "none in a union": (None, int | None, None),
    "a truth value in a union": (True, int | bool | None, True),
    "a number in a union": (1, Seat | bool | int, 1),
    "a tuple in a union": ((1,), int | tuple[int, ...], [1]),
    "a chain in a union": (Chain(1, None), None | Chain[int], [1]),
    "bytes in a union": (b"a", Seat | bytes, {"bytes": "a"}),
    "a value in a union": (Seat(1), bytes | Row | Seat | Noop, SEAT),
}


@pytest.mark.parametrize(("value", "kind", "data"), OF_KNOWN_TYPE.values(), ids=OF_KNOWN_TYPE)
def test_a_value_of_a_known_type_comes_back_from_its_json(value, kind, data):
    assert json.dumps(encode(value)) == json.dumps(data)
    again = decode(data, kind)
    assert (again, type(again)) == (value, type(value))


OF_ANY_TYPE = {
    "a fraction": (0.5, 0.5),
    "a tuple": ((1, ()), {"tuple": [1, {"tuple": []}]}),
    "a set": (frozenset({9, 10, (1,)}), {"set": [10, 9, {"tuple": [1]}]}),
    "a map": (FrozenMap({9: (), 10: None}), {"map": [[10, None], [9, {"tuple": []}]]}),
    "a list of a handler": (FrozenList([(1,)]), {"tuple": [{"tuple": [1]}], "is_mutable": True}),
    "a set of a handler": (FrozenSet({1}), {"set": [1], "is_mutable": True}),
    "plain JSON": ([1], {"json": [1]}),
    "bytes": (b"a", {"bytes": "a"}),
    "a registered class": (Entry(1, Noop()), NOOP),
}


@pytest.mark.parametrize(("value", "data"), OF_ANY_TYPE.values(), ids=OF_ANY_TYPE)
def test_in_a_field_of_any_type_a_collection_says_what_it_is(value, data):
    assert encode_any(value) == data
    again = decode(data, Any)
    assert (again, type(again)) == (value, type(value))


def test_never_is_written_as_a_plain_number():
    assert type(encode(NEVER)) is type(encode_any(NEVER)) is int
    assert [decode(number, int) is NEVER for number in (NEVER - 1, int(NEVER), NEVER + 1)] == [False, True, False]
    assert decode(int(NEVER), float) is not NEVER


def test_a_whole_number_may_stand_for_a_fraction():
    assert decode(1, float) == 1


def test_a_log_comes_back_with_its_snapshot():
    log = Log(Snapshot(Configuration(frozenset({"S1"})), 4, 1), [Entry(1, Noop()), Entry(2, Command("a"))])
    assert encode(log)["entries"][0] == NOOP
    assert decode(encode(log), Log) == log


def test_a_message_comes_back_as_its_own_kind():
    for message in (RequestVote("S1", "S2", 1, 0, 0), AppendEntries("S1", "S2", 1, 0, 0, (), 0)):
        assert decode(encode(message), Message) == message


@pytest.mark.parametrize("word", ["line", "extra"])
def test_only_messages_can_be_those_of_a_program_or_a_page(word):
    @dataclass(frozen=True)
    class Note:
        line: int = 1
        extra: int = 2

    assert word in encode(Note())
    assert decode(encode(Note()), Note | None) == Note()


WRONG = {
    "a truth value for a number": (True, int, "expected int, found True"),
    "a number for a truth value": (1, bool, "expected bool"),
    "a fraction for a number": (1.0, int, "expected int"),
    "a text for a fraction": ("1", float, "expected float"),
    "a number for a text": (1, str, "expected str"),
    "a text for a tuple": ("ab", tuple[str, ...], "expected a list"),
    "a pair of three": (["a", 1, 2], tuple[str, int], "shorter"),
    "an earlier class": (SEAT | {"is": "Row"}, Seat, "expected Seat, found 'Row'"),
    "a later class": (SEAT | {"is": "Table"}, Seat, "expected Seat, found 'Table'"),
    "a missing field": ({"is": "Seat", "number": 1}, Seat, "has the fields number, guest"),
    "an extra field": (SEAT | {"colour": 1}, Seat, "has the fields number, guest"),
    "none of a union": ("a", int | None, "none of the 2 things"),
    "a fraction in a union": (0.5, float | None, "none of the 2 things"),
    "a list in a union": ([1], int | None, "none of the 2 things"),
    "another class in a union": (SEAT, bytes | Row | Noop, "none of the 3 things"),
    "an unknown type": ([], list[int], "cannot read"),
    "a class that is no dataclass": ({}, complex, "cannot read"),
    "a class that is not registered": (SEAT, Any, "expected a value"),
    "a bare list": ([1], Any, "expected a value"),
    **{
        f"more than {', '.join(data)}": (data | {"more": 1}, Any, "expected a value")
        for data in (
            {"map": []}, {"set": []}, {"tuple": []}, {"json": 1}, {"bytes": ""},
            {"set": [], "is_mutable": True}, {"tuple": [], "is_mutable": True},
        )
    },
}  # fmt: skip


@pytest.mark.parametrize(("data", "kind", "why"), WRONG.values(), ids=WRONG)
def test_json_of_another_type_is_refused(data, kind, why):
    with pytest.raises((TypeError, ValueError), match=why):
        decode(data, kind)


LONG = "x" * 1000


@pytest.mark.parametrize(
    ("data", "kind", "length"),
    [
        (LONG, int, 200),
        (LONG, tuple[int, ...], 200),
        (LONG, int | None, 200),
        ([LONG], Any, 200),
        ({"is": LONG}, Seat, 200),
        (SEAT | {LONG: 1}, Seat, 300),
    ],
    ids=range(6),
)
def test_a_long_wrong_value_is_cut_off_in_the_message(data, kind, length):
    with pytest.raises((TypeError, ValueError)) as caught:
        decode(data, kind)
    assert len(str(caught.value)) == length


@pytest.mark.parametrize(
    ("value", "what"),
    [
        (1j, "a complex"),
        (print, "the program print"),
        (functools.partial(print), "the program print"),
        (Row, "the program Row"),
    ],
)
def test_what_cannot_be_saved_is_named(value, what):
    with pytest.raises(Unsavable) as caught:
        encode((value,))
    assert caught.value.what == what
    assert str(caught.value) == f"{what} cannot be saved; {caught.value.advice}"


def test_two_classes_cannot_be_registered_under_one_name():
    values.register(Entry)
    with pytest.raises(ValueError, match="two classes called Entry"):
        values.register(type("Entry", (), {}))


def test_a_class_can_be_saved_as_another_one(monkeypatch):
    for table in ("_REGISTERED", "_PLAIN", "_FROM_PLAIN"):  # other tests must not see these classes
        monkeypatch.setattr(values, table, dict(getattr(values, table)))
    values.register(Row)
    values.register_as(Seat, Row, write=lambda seat: Row((seat.number,)), read=lambda row: Seat(*row.seats))
    assert encode(Seat(7)) == {"is": "Row", "seats": [7]}
    assert decode(encode(Seat(7)), Any) == Seat(7)


def test_a_fingerprint_ignores_only_what_older_versions_did_not_keep():
    assert fingerprint(Seat(1, FrozenList([1]))) == fingerprint(Seat(1, (1,))) != fingerprint(Seat(1, FrozenList([2])))
    assert fingerprint({"a": 1, "b": 2}) == fingerprint({"b": 2, "a": 1})
    assert fingerprint(Seat(1, True)) != fingerprint(Seat(1, 1))
