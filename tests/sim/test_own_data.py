"""A user's fields and data keep their types and their order from step to step, and in files. Or they are refused."""

import builtins
import copy
import itertools
import pickle
import random
from collections import ChainMap, Counter, OrderedDict, defaultdict, deque, namedtuple
from dataclasses import dataclass

import pytest
from hypothesis import given, settings, strategies as st

from raft_lab import Cluster, HandlerError, Server, as_server, explore
from raft_lab.base.own_data import stored, thawed
from raft_lab.base.values import FrozenMap, is_same
from raft_lab.course.proxies import encoding
from raft_lab.one_page import Raft
from raft_lab.sim.saved.own_values import Encoder
from raft_lab.sim.saved.patches import patch_between, patched

Pair = namedtuple("Pair", "name seen")
frozendict = getattr(builtins, "frozendict", FrozenMap)


def rotate(turns):
    first = next(iter(turns))
    turns[first] = turns.pop(first)
    return turns


def tree():
    return defaultdict(tree)


def changing(function):
    """Return a function that changes a value in place, and then returns it."""
    return lambda value: (function(value), value)[1]


CASES = {
    "Counter": (Counter, changing(lambda heard: heard.update(["S3"]))),
    "defaultdict": (lambda: defaultdict(list), changing(lambda seen: seen[len(seen)].append(1))),
    "a lambda's default": (lambda: defaultdict(lambda: 7), changing(lambda seen: seen[len(seen)])),
    "two defaultdicts": (lambda: defaultdict(lambda: defaultdict(set)), changing(lambda d: d[0][len(d[0])].add(1))),
    "a tree": (tree, changing(lambda root: root["a"][len(root["a"])]["b"])),
    "OrderedDict": (lambda: OrderedDict(a=1, b=1, c=1), changing(lambda d: d.move_to_end(next(iter(d))))),
    "only the order": (lambda: {"a": 1, "b": 1, "c": 1}, rotate),
    "frozendict": (lambda: frozendict(a=[]), changing(lambda fixed: fixed["a"].append(1))),
    "a set in a dict": (lambda: {"acks": set()}, changing(lambda d: d["acks"].add(len(d["acks"])))),
    "a list in a named tuple": (lambda: Pair("x", []), changing(lambda pair: pair.seen.append(1))),
    "Counters in a list": (lambda: [Counter()], changing(lambda all_: (all_[0].update("a"), all_.append(Counter())))),
    "None becomes a list": (lambda: None, lambda seen: changing(lambda items: items.append(1))(seen or [])),
    "a list becomes other things": (list, lambda was: {"list": "abc", "str": (1,), "tuple": None}.get(kind(was), [])),
    "1 becomes True": (lambda: [1], lambda was: [True if type(was[0]) is int else 1]),
}


def kind(value):
    return type(value).__name__


def described(value, depth=3):
    """Return all that code can see of a value."""
    if isinstance(value, dict | frozendict):
        default = [described(value.default_factory(), depth - 1)] if isinstance(value, defaultdict) and depth else []
        return kind(value), default, [(repr(key), described(item)) for key, item in value.items()]
    if isinstance(value, list | tuple):
        return kind(value), [described(item) for item in value]
    return kind(value), repr(sorted(map(repr, value)) if isinstance(value, set | frozenset) else value)


def in_plain_python(first, change, count):
    value, seen = first(), []
    for _ in range(count):
        seen.append(described(value))
        value = change(value)
    return seen


@pytest.mark.parametrize(("first", "change"), CASES.values(), ids=CASES)
def test_a_value_behaves_as_in_plain_python_also_after_a_crash_and_a_load(first, change, tmp_path):
    class Mine(Server):
        durable = {"kept": first(), "seen": ""}
        first_data = {"kept": first()}

        def on_client_request(self, request):
            self.seen = repr(described(self.kept))
            self.kept = change(self.kept)
            super().on_client_request(request)

        def apply(self, data, op):
            seen = repr(described(data["kept"]))
            return {"kept": change(data["kept"])}, seen

    def seen_in_data_and_field(cluster):
        return cluster.propose("go").result, cluster["S1"].extra["seen"]

    cluster = Cluster(1, server=Mine)
    cluster.timeout("S1")
    results = [seen_in_data_and_field(cluster) for _ in range(3)]
    cluster.compact("S1"), cluster.crash("S1"), cluster.restart("S1"), cluster.timeout("S1")
    cluster.save(tmp_path / "run.json")
    loaded = Cluster.load(tmp_path / "run.json", Mine, Pair)
    results += [seen_in_data_and_field(loaded) for _ in range(2)]

    assert results == [(repr(seen), repr(seen)) for seen in in_plain_python(first, change, 5)]
    assert (loaded.differs, loaded.violations) == ("", [])


def test_a_counter_can_be_read_like_one():
    class Listening(Server):
        volatile = {"heard": Counter()}

        def on_request_vote(self, m):
            self.heard.update([m.src])

    cluster = Cluster(2, server=Listening)
    cluster.timeout("S1")
    cluster.deliver_all()
    heard = cluster["S2"].extra["heard"]
    assert (heard, heard["S9"], heard.most_common()) == (Counter(S1=1), 0, [("S1", 1)])
    assert repr(pickle.loads(pickle.dumps(heard))) == "Counter({'S1': 1})"


class Tally(dict):
    pass


class Account:
    def __init__(self):
        self.balance = 0


@dataclass(unsafe_hash=True)
class Changing:
    count: int = 0


@dataclass(frozen=True)
class Box:
    content: object


REFUSED = {
    "an object in a set": lambda _: {Account()},
    "an object as a key": lambda _: {Account(): 1},
    "an object in a dataclass": lambda _: Box(Account()),
    "an object that is still empty": lambda _: type("Empty", (), {})(),
    "an object that can be called": lambda _: type("Called", (Account,), {"__call__": print})(),
    "a method of the server": lambda server: server.send,
    "a subclass of dict": lambda _: Tally(),
    "a ChainMap": lambda _: ChainMap(),
    "a deque": lambda _: deque(),
    "a view": lambda _: {}.values(),
    "an iterator": lambda _: itertools.cycle("ab"),
    "an object": lambda _: Account(),
    "random numbers": lambda _: random.Random(1),
    "a dataclass that is not frozen": lambda _: Changing(),
    "a default that counts": lambda _: defaultdict(itertools.count().__next__),
    "a default from the server": lambda server: defaultdict(lambda: server.log.last_index),
}


@pytest.mark.parametrize("make", REFUSED.values(), ids=REFUSED)
def test_what_could_not_come_back_is_refused_in_the_step_that_stores_it(make):
    class InAField(Server):
        volatile = {"kept": None}

        def on_election_timeout(self):
            self.kept = [make(self)]

    class InTheData(Server):
        def apply(self, data, op):
            return {"kept": make(self)}, None

    with pytest.raises(HandlerError, match=r"InAField failed on S1 .* instead"):
        Cluster(1, server=InAField).timeout("S1")
    cluster = Cluster(1, server=InTheData)
    cluster.timeout("S1")
    with pytest.raises(HandlerError, match="instead"):
        cluster.propose("go")


SHARED = {
    "one list under two keys": lambda: dict.fromkeys("ab", []),  # noqa: RUF024  that is the mistake
    "one list in three rows": lambda: [[0]] * 3,
    "one set in two tuples": lambda: [(shared := set(),), Pair("x", shared)],
    "one dict at two depths": lambda: [shared := {}, Counter(a=[shared])],
    "one list in a FrozenMap": lambda: FrozenMap(a=(shared := []), b=shared),
    "a default that is always one list": lambda: defaultdict(lambda shared=[]: shared),
}


@pytest.mark.parametrize("make", SHARED.values(), ids=SHARED)
def test_one_list_in_two_places_is_refused(make):
    class InAField(Server):
        volatile = {"kept": None}

        def on_election_timeout(self):
            self.kept = make()

    class InTheData(Server):
        def apply(self, data, op):
            return {"kept": make()}, None

    with pytest.raises(HandlerError, match="in two places"):
        Cluster(1, server=InAField).timeout("S1")
    cluster = Cluster(1, server=InTheData)
    cluster.timeout("S1")
    with pytest.raises(HandlerError, match="in two places"):
        cluster.propose("go")
    for declaration in ("durable", "volatile", "first_data"):
        with pytest.raises(HandlerError, match="in two places"):
            Cluster(1, server=type("Declared", (InTheData,), {declaration: {"kept": make()}}))


def test_two_fields_and_the_data_cannot_share_a_list():
    class Sharing(Server):
        durable = {"all": []}
        volatile = {"mine": []}

        def on_heartbeat_timeout(self):
            self.mine = self.all

        def apply(self, data, op):
            return {"all": self.all}, None

    cluster = Cluster(1, server=Sharing)
    cluster.timeout("S1")
    with pytest.raises(HandlerError, match=r"self\.all and self\.mine are the same list"):
        cluster.heartbeat("S1")
    with pytest.raises(HandlerError, match=r"data\['all'\] and self\.all are the same list"):
        cluster.propose("go")
    with pytest.raises(HandlerError, match="in two places"):
        type("Heir", (Sharing,), {"volatile": {"other": Sharing.durable["all"]}})


def test_a_page_keeps_one_list_in_two_places():
    class Mine(Raft):
        def __init__(self, *arguments):
            super().__init__(*arguments)
            self.rows = [[]] * 2
            self.first = self.rows[0]

        def on_election_timeout(self):
            self.first.append(1)
            self.current_term = len(self.rows[1])

    cluster = Cluster(3, server=as_server(Mine))
    cluster.timeout("S1"), cluster.timeout("S1")
    assert cluster["S1"].current_term == 2


USES_OF_LARGE_DATA = {
    "an item": lambda data: data[1].append(2),
    "get": lambda data: data.get(1).append(2),
    "setdefault": lambda data: data.setdefault(1, []).append(2),
    "pop": lambda data: data.pop(1).append(2),
    "popitem": lambda data: data.popitem()[1].append(2),
    "values": lambda data: [row.append(2) for row in data.values()],
    "items": lambda data: [row.append(key) for key, row in data.items()],
    "dict": lambda data: dict(data)[1].append(2),
    "stars": lambda data: {**data}[1].append(2),
    "copy": lambda data: data.copy()[1].append(2),
    "deepcopy": lambda data: copy.deepcopy(data)[1].append(2),
    "left union": lambda data: (data | {})[1].append(2),
    "right union": lambda data: ({} | data)[1].append(2),
    "a move": lambda data: data.update(moved=data.pop(1)),
}


@pytest.mark.parametrize("use", USES_OF_LARGE_DATA.values(), ids=USES_OF_LARGE_DATA)
def test_large_data_behaves_as_in_plain_python(use):
    expected = {key: [1] for key in range(70)}

    class Large(Server):
        first_data = copy.deepcopy(expected)

        def apply(self, data, op):
            use(data)

    cluster = Cluster(1, server=Large)
    cluster.timeout("S1")
    cluster.propose("go")
    use(expected)
    assert described(thawed(cluster["S1"].machine.data)) == described(expected)


def test_large_data_cannot_share_a_list_either():
    class Large(Server):
        first_data = {key: [] for key in range(70)}

        def apply(self, data, op):
            data["twin"] = data[1]

    cluster = Cluster(1, server=Large)
    cluster.timeout("S1")
    with pytest.raises(HandlerError, match="in two places"):
        cluster.propose("go")


def test_a_search_tells_states_apart_that_differ_only_in_an_order():
    class Rotating(Server):
        volatile = {"turns": {"a": 1, "b": 1, "c": 1}}

        def on_election_timeout(self):
            rotate(self.turns)

    def is_turn_of_c(world):
        return next(iter(world.servers["S1"].extra["turns"])) == "c"

    assert explore(Cluster(1, server=Rotating), until=is_turn_of_c).found


def test_a_page_keeps_a_frozendict(tmp_path):
    class Mine(Raft):
        def __init__(self, *arguments):
            super().__init__(*arguments)
            self.ranks = frozendict(S1=1)

        def on_election_timeout(self):
            assert type(self.ranks) is frozendict
            self.ranks = frozendict({**self.ranks, "S1": self.ranks["S1"] + 1})
            super().on_election_timeout()

    server = as_server(Mine)
    cluster = Cluster(3, server=server)
    cluster.timeout("S1")
    cluster.save(tmp_path / "run.json")
    loaded = Cluster.load(tmp_path / "run.json", server)
    assert (loaded.differs, loaded.timeout("S1").world.servers["S1"].current_term) == ("", 2)


ATOMS = st.sampled_from([None, 0, 1, True, 1.0, "a", "b", ()])
VALUES = st.recursive(
    ATOMS | st.sets(st.integers(0, 3)),
    lambda inner: st.one_of(
        st.lists(inner, max_size=4),
        st.tuples(inner, inner),
        *(st.dictionaries(ATOMS, inner, max_size=4).map(kind) for kind in (dict, OrderedDict, Counter, frozendict)),
    ),
    max_leaves=8,
)


@pytest.mark.slow
@settings(max_examples=300, derandomize=True, deadline=None, database=None)
@given(VALUES, VALUES)
def test_any_value_comes_back_from_a_step_a_file_and_the_grader_whatever_was_there_before(before, value):
    old = stored({"x": before})
    new = stored({"x": value}, old)
    from_a_file = patched(old, patch_between(old, new, Encoder()))
    from_the_grader = encoding.unpack(encoding.pack(new))
    for again in (new, from_a_file, from_the_grader):
        assert described(thawed(again)["x"]) == described(value)
    assert is_same(old, new) == (described(before) == described(value))


@pytest.mark.slow
@settings(max_examples=200, derandomize=True, deadline=None, database=None)
@given(st.lists(VALUES, min_size=1, max_size=3), VALUES, st.integers(0, 59))
def test_one_change_among_many_collections_is_found(examples, value, place):
    def fresh(example):
        return thawed(stored(example))

    rows = [fresh(examples[number % len(examples)]) for number in range(60)]
    old = stored(rows)
    assert described(thawed(old)) == described(rows)
    rows = thawed(old)
    rows[place] = value
    new = stored(rows, old)
    assert described(thawed(new)) == described(rows)
    assert described(thawed(patched(old, patch_between(old, new, Encoder())))) == described(rows)
