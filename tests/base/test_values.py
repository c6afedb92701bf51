"""The immutable values that states are made of."""

import copy
import pickle
import random

import pytest

from raft_lab import Cluster, Command, Entry, HandlerError, Noop, Server
from raft_lab.base.values import Chain, FrozenMap, Value, extend, freeze

# --- FrozenMap ---------------------------------------------------------------------------------------------


def test_a_frozen_map_reads_like_a_dict():
    one = FrozenMap({"a": 1, "b": 2})
    assert (one["a"], one.get("c", 0), len(one), "b" in one, list(one)) == (1, 0, 2, True, ["a", "b"])
    assert one == {"b": 2, "a": 1}


@pytest.mark.parametrize(
    "change",
    [
        lambda m: m.__setitem__("a", 2),
        lambda m: m.__delitem__("a"),
        lambda m: m.update(a=2),
        lambda m: m.pop("a"),
        lambda m: m.popitem(),
        lambda m: m.clear(),
        lambda m: m.setdefault("c", 1),
        lambda m: m.__ior__({"c": 1}),
    ],
)
def test_a_frozen_map_cannot_change_and_says_what_to_do_instead(change):
    one = FrozenMap({"a": 1})
    with pytest.raises(TypeError, match="with_item"):
        change(one)
    assert one == {"a": 1}


def test_changing_makes_another():
    one = FrozenMap({"a": 1})
    assert one.with_item("b", 2) == {"a": 1, "b": 2}
    assert one.with_item("a", 3) == {"a": 3}
    assert one.without("a") == {}
    assert one == {"a": 1}
    with pytest.raises(KeyError):
        one.without("b")


def test_equality_and_hash_ignore_the_order():
    one, other = FrozenMap({"a": 1, "b": 2}), FrozenMap({"b": 2, "a": 1})
    assert one == other
    assert hash(one) == hash(other)
    assert hash(one) != hash(one.with_item("c", 3))
    assert len({one, other}) == 1


@pytest.mark.parametrize("make", [lambda x: pickle.loads(pickle.dumps(x)), copy.copy, copy.deepcopy])
def test_a_copied_or_pickled_frozen_map_is_an_equal_one(make):
    one = FrozenMap({"a": FrozenMap({"b": (1, 2)})})
    hash(one)
    assert make(one) == one
    assert type(make(one)) is FrozenMap
    assert hash(make(one)) == hash(one)


# --- Chain -------------------------------------------------------------------------------------------------


def items_of(chain):
    return chain.shared[: chain.length]


def test_a_chain_is_a_sequence_that_grows_at_its_end():
    chain = extend(None, "abc")
    assert (chain.length, chain.item, items_of(chain)) == (3, "c", [*"abc"])
    assert chain.prefix(2).item == "b"


def test_chains_that_continue_each_other_share_one_list():
    chain = extend(None, "abc")
    one, same, other = extend(chain, "d"), extend(chain, "d"), extend(chain, "e")
    assert one.shared is same.shared is chain.shared
    assert [items_of(each) for each in (chain, one, other)] == [[*"abc"], [*"abcd"], [*"abce"]]


def test_chains_are_equal_if_their_items_are():
    assert extend(None, "abc") == extend(None, "abc")
    assert hash(extend(None, "abc")) == hash(extend(None, "abc"))
    assert extend(None, "abc") != extend(None, "abd")
    assert extend(None, "abc") != extend(None, "ab")
    assert extend(None, "abc") != extend(None, "xbc")


def test_comparing_any_two_chains_never_changes_what_they_hold():
    rng = random.Random(1)
    lists = [[rng.choice("ab") for _ in range(rng.randint(1, 9))] for _ in range(60)]
    chains = [extend(None, items) for items in lists]
    for _ in range(3):
        for one, first in zip(chains, lists, strict=True):
            for other, second in zip(chains, lists, strict=True):
                assert (one == other) == (first == second)
                assert (one.prefix(1) == other.prefix(1)) == (first[0] == second[0])
    for chain, items in zip(chains, lists, strict=True):
        assert items_of(chain) == items
        assert [chain.prefix(n).item for n in range(1, len(items) + 1)] == items
        assert items_of(extend(chain, "c")) == [*items, "c"]


class Counted:
    """An item that counts how often items are compared."""

    comparisons = 0

    def __init__(self, value):
        self.value = value

    def __eq__(self, other):
        Counted.comparisons += 1
        return self.value == other.value

    def __hash__(self):
        return hash(self.value)


def test_three_chains_that_grow_are_compared_again_and_again_in_few_looks():
    first = second = third = None
    for number in range(200):
        first, second, third = (Chain(Counted(number), chain) for chain in (first, second, third))
        assert first == third
        assert second == third
    assert Counted.comparisons < 1200


def test_the_past_of_two_chains_is_compared_in_few_looks():
    first, second = (extend(None, map(Counted, range(200))) for _ in range(2))
    before = Counted.comparisons
    assert all(first.prefix(length) == second.prefix(length) for length in range(1, 201))
    assert Counted.comparisons - before < 400


def test_long_chains_that_were_equal_differ_after_a_fork():
    first, second = extend(None, range(100)), extend(None, range(100))
    assert first == second
    fork = extend(first.prefix(50), [-1, *range(51, 100)])
    assert fork != second
    assert second != fork
    assert fork.begins_like(second, 50)
    assert extend(first, "a") != extend(second, "b")


def test_a_long_chain_survives_pickling():
    chain = extend(None, range(20_000))
    assert pickle.loads(pickle.dumps(chain)) == chain


# --- freeze ------------------------------------------------------------------------------------------------


def test_freezing_goes_all_the_way_down():
    frozen = freeze({"a": [1, {2}, {"b": []}], "c": (1, [2])})
    assert frozen == {"a": (1, frozenset({2}), {"b": ()}), "c": (1, (2,))}
    assert type(frozen) is type(frozen["a"][2]) is FrozenMap
    hash(frozen)


def test_what_is_a_value_already_stays_what_it_is():
    for value in (1, "x", None, True, 1.5, Entry(1, Noop()), frozenset({1})):
        assert freeze(value) == value


@pytest.mark.parametrize("value", [bytearray(b"x"), [bytearray(b"x")], {"a": bytearray()}])
def test_what_is_no_value_is_refused_with_a_sentence(value):
    with pytest.raises(HandlerError, match=r"a bytearray is not one: use numbers, strings"):
        freeze(value)


def test_the_refusal_names_the_list_in_a_command_and_not_the_entry_around_it():
    with pytest.raises(HandlerError, match=r"a list can change, .* use a tuple"):
        freeze((Entry(1, Command(["Ben", "Cleo"])),))


# --- Equal, but not the same -------------------------------------------------------------------------------


def test_a_value_can_use_super():
    class Seat(Value):
        number: int

        def __str__(self):
            return super().__str__().upper()

    assert str(Seat(14)).endswith("SEAT(NUMBER=14)")


@pytest.mark.parametrize(("one", "other"), [(1, True), (1, 1.0), (FrozenMap(x=0), FrozenMap(x=False))])
def test_a_chain_keeps_its_own_item_although_another_has_an_equal_one(one, other):
    start = Chain("first", None)
    abandoned, chosen = Chain(("x", one), start), Chain(("x", other), start)

    assert abandoned == chosen
    assert (repr(abandoned.item), repr(chosen.item)) == (repr(("x", one)), repr(("x", other)))


def test_a_cluster_applies_the_new_command_and_not_an_equal_one_that_was_abandoned():
    class Echo(Server):
        commands = (tuple,)

        def apply(self, data, op):
            return data, op[1]

    cluster = Cluster(3, server=Echo)
    cluster.run_until(leader=True)
    start = cluster.now
    cluster.propose(("x", 1))
    cluster.goto(start)
    proposal = cluster.propose(("x", True))
    cluster.run(200)

    assert proposal.result is True
