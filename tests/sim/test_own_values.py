"""A user's values come back from a file or a share line as they were, or are refused when they are saved."""

import datetime as dt
import math
import os
import random
import subprocess
import sys
from collections import namedtuple
from dataclasses import dataclass, field, fields, is_dataclass, replace
from decimal import Decimal
from enum import Enum, Flag, IntEnum, StrEnum
from types import ModuleType
from typing import Any, ClassVar

import numpy as np
import pytest

import raft_lab
from raft_lab import AppendEntries, Cluster, Follower, Server, TraceError
from raft_lab.base.values import FrozenMap
from raft_lab.histories.formats import own_json
from raft_lab.raft.messages import Envelope
from raft_lab.sim.saved import share

Colour = Enum("Colour", {"RED": (1, 2), "BLUE": None})
Level = IntEnum("Level", "LOW HIGH")
Word = StrEnum("Word", "yes no")
Rights = Flag("Rights", "READ WRITE")
Pair = namedtuple("Pair", "left right")


@dataclass(frozen=True)
class Entry:
    """It has the name and the fields of one of our classes, and useless hints."""

    term: int
    value: "Nowhere"  # noqa: F821


class Other:
    @dataclass(frozen=True, slots=True)
    class Entry:
        term: Any
        value: str


@dataclass(frozen=True, kw_only=True)
class Cents:
    amount: int
    own: object = field(hash=False)

    def __post_init__(self):
        object.__setattr__(self, "amount", self.amount * 100)
        object.__setattr__(self, "text", f"{self.amount} cents")


@dataclass(frozen=True, eq=False)
class Unique:
    number: int


class Note(Envelope):
    line: object
    extra: object = None


class Gossip(AppendEntries):
    news: object = None


class Keeper(Server):
    """Puts each command into its data, its reply, a field, and both kinds of own messages."""

    commands = (object,)
    first_data = ()
    durable: ClassVar = {"latest": None}
    compact_above = 3

    def apply(self, data, op):
        return (*data, op), op

    def on_append_entries(self, m):
        super().on_append_entries(m)
        for entry in m.entries:
            if isinstance(entry.value, raft_lab.Command):
                self.send(Note(self.id, m.src, self.current_term, entry.value.op))

    def on_note(self, m):
        self.latest = m.line
        self.send(Gossip(self.id, m.src, self.current_term, 0, 0, self.log.after(self.commit_index), 0, news=m.line))

    def on_gossip(self, m):
        self.latest = {"z": [m.news], 1: None}


ATOMS = (
    None, True, 1, 1.0, 0, 0.0, -0.0, math.inf, math.nan, 5e-324, (2**70,), Decimal("1.50"), "", "5", "é;:=|\n",
    '{"is":"Noop"}', b"\xff", *Colour, *Level, *Word, Rights(0), Rights(3), raft_lab.Noop(),
    raft_lab.Entry(1, raft_lab.Command(Pair(1, 2))),
)  # fmt: skip
DATE = dt.date(2020, 1, 1)
SHAPES = (
    Pair,
    Entry,
    Other.Entry,
    lambda one, other: (one, other),
    lambda one, other: frozenset({one, other}),
    lambda one, other: FrozenMap({one: other, other: 1}),
    lambda one, other: Cents(amount=2, own=[{one: other}, {other}]),
)


def random_value(rng, depth=3):
    if rng.random() < 0.01:
        return DATE
    if depth == 0 or rng.random() < 0.4:
        return rng.choice(ATOMS)
    return rng.choice(SHAPES)(random_value(rng, depth - 1), random_value(rng, depth - 1))


def exactly(value):
    """Return a text that also tells equal values apart, such as 1 and True."""
    if is_dataclass(value):
        parts = [exactly(getattr(value, each.name)) for each in fields(value)] + [getattr(value, "text", "")]
    elif isinstance(value, set | frozenset):
        parts = sorted(map(exactly, value))
    elif isinstance(value, dict | list | tuple | raft_lab.Log):
        parts = list(map(exactly, value.items() if isinstance(value, dict) else value))
    else:
        return repr(value)
    return f"{type(value).__module__}.{type(value).__qualname__}({', '.join(parts)})"


def contents(cluster):
    for step in cluster.tape.steps:
        states = [(state.log, state.log.snapshot, state.machine, state.extra) for state in step.world.servers.values()]
        yield exactly((step.action, step.transition.sent, step.transition.answers, states))


def run_with(*commands, server=Keeper, **settings):
    cluster = Cluster(2, server=server, **settings)
    cluster.elect("S1")
    for command in commands:
        cluster.propose(command, "S1")
        cluster.run(25)
    return cluster


@pytest.fixture(params=["file", "line"])
def keep(request, tmp_path):
    """A function that saves or shares a run, and returns a file for `Cluster.load`."""
    path = tmp_path / "run.json"

    def write(cluster):
        if request.param == "file":
            cluster.save(path)
        else:
            path.write_text(cluster.share(), encoding="utf-8")
        return path

    return write


def assert_comes_back(cluster, keep, *classes):
    loaded = Cluster.load(keep(cluster), *classes)
    assert not loaded.differs
    assert list(contents(loaded)) == list(contents(cluster))


@pytest.mark.parametrize("seed", range(int(os.environ.get("RAFT_LAB_RUNS", "15"))))
def test_random_values_come_back_or_are_refused(seed, keep):
    rng = random.Random(seed)
    commands = [random_value(rng) for _ in range(4)]
    cluster = run_with(*commands, seed=seed)
    if repr(DATE) in repr(commands):
        with pytest.raises(TraceError, match=r"a date .*cannot be saved"):
            keep(cluster)
    else:
        assert_comes_back(cluster, keep, Keeper, Other.Entry)


def test_equal_values_of_different_types_stay_apart(keep):
    assert_comes_back(run_with(1, True, 1.0, Level.LOW, (0.0, 1), (-0.0, 1), Pair(0, 1), "yes", Word.yes), keep, Keeper)


def test_the_first_logs_can_have_own_commands(keep):
    assert_comes_back(run_with(logs={"S1": [(1, Pair(Colour.RED, 2))]}), keep, Keeper)


@pytest.mark.parametrize(
    ("value", "words"),
    [
        (Entry(1, DATE), "a date in Entry.value"),
        (Entry(1, Unique(1)), "a Unique .* eq=False"),
        (len, "the program len"),
        (np.True_, "a numpy.bool"),
    ],
)
def test_a_refusal_names_the_value_and_leaves_the_old_file(value, words, keep):
    path = keep(run_with(1))
    before = path.read_bytes()
    with pytest.raises(TraceError, match=words):
        keep(run_with(value))
    assert path.read_bytes() == before


def test_the_line_of_a_lab_says_what_it_could_not_keep():
    cluster = Cluster(1, server=Keeper)
    cluster.propose(DATE, "S1")
    line = ";".join([*map(share.part, cluster.tape.steps), share.ending(cluster.now)])
    with pytest.raises(TraceError, match="a date, which cannot be shared"):
        Cluster.from_share(line, Keeper)


def test_a_link_refuses_an_enum_that_passes_for_text():
    with pytest.raises(TraceError, match="needs the class Word"):
        run_with(Word.yes, server=Server).share(site="https://example.org")


def test_a_wrong_type_in_one_of_our_fields_is_refused(tmp_path):
    class Sloppy(Server):
        def on_append_entries(self, m):
            super().on_append_entries(m)
            self.role = replace(self.role, in_touch=0.5)

    with pytest.raises(TraceError, match=r"Follower.*expected bool, found 0.5"):
        run_with("set x 1", server=Sloppy).save(tmp_path / "run.json")


def test_local_classes_and_own_roles_are_found(keep):
    class Witness(Follower):
        seen: int = 0

    class Watching(Server):
        def on_append_entries(self, m):
            super().on_append_entries(m)
            self.role = Witness(m.src, seen=3)

    cluster = run_with("set x 1", server=Watching)
    assert Cluster.load(keep(cluster), Watching)["S2"].role == Witness("S1", seen=3)


def test_a_missing_class_is_named_and_its_namesake_is_not_used(keep):
    with pytest.raises(TraceError, match=r"needs your class Other.Entry .* Cluster.load\(path, …, Other.Entry\)"):
        Cluster.load(keep(run_with(Other.Entry(1, 2))), Keeper)


def test_two_classes_that_loading_would_confuse_are_refused(keep):
    first, second = (namedtuple("Twin", "x") for _ in range(2))
    with pytest.raises(TraceError, match="two different classes called Twin"):
        keep(run_with(second(1), server=type("Twins", (Keeper,), {"commands": (first, second)})))


def test_a_history_refuses_what_it_could_not_read(tmp_path):
    with pytest.raises(TraceError, match=r"Cents.* cannot be saved"):
        own_json.write(raft_lab.Command(Cents(amount=1, own=None)), tmp_path / "history.json")


CELL = """
from dataclasses import dataclass
from enum import Enum
from raft_lab import Cluster, Server

class Coin(Enum):
    EURO = 1

@dataclass(frozen=True)
class Deposit:
    coin: Coin

@dataclass(frozen=True)
class Receipt:
    tags: frozenset

class Bank(Server):
    commands = (Deposit,)
    def apply(self, data, op):
        return {**data, op.coin: 1}, Receipt(frozenset("abc"))
"""


@pytest.fixture
def notebook(monkeypatch):
    """The module of a notebook that has run `CELL`, with a `cluster` of its bank."""
    module = ModuleType("__main__")
    monkeypatch.setitem(sys.modules, "__main__", module)
    run_cell(module, CELL)
    module.cluster = run_with(module.Deposit(module.Coin.EURO), server=module.Bank)
    module.cluster.run(100)
    return module


def run_cell(notebook, code):
    exec(code, vars(notebook))


def test_after_a_cell_has_run_again_the_run_opens_with_its_new_classes(notebook, keep):
    run_cell(notebook, CELL)
    loaded = Cluster.load(keep(notebook.cluster), notebook.Bank)
    assert not loaded.differs
    assert loaded["S1"].log.entry(2).value.op == notebook.Deposit(notebook.Coin.EURO)


def test_a_run_opens_with_a_copy_of_its_classes_in_a_module(notebook, keep, monkeypatch):
    copy = ModuleType("bank")
    monkeypatch.setitem(sys.modules, "bank", copy)
    run_cell(copy, CELL)
    loaded = Cluster.load(keep(notebook.cluster), copy.Bank)
    assert loaded["S1"].log.entry(2).value.op == copy.Deposit(copy.Coin.EURO)


def test_a_crash_is_not_said_to_erase_a_durable_field():
    cluster = Cluster(3, server=type("Counter", (raft_lab.Server,), {"durable": {"count": 0}}))
    assert "forgets" not in str(cluster.crash("S1"))


def test_a_run_with_the_old_and_the_new_class_is_refused(notebook, keep):
    old_deposit = notebook.Deposit
    run_cell(notebook, CELL)
    notebook.cluster.propose(old_deposit(notebook.Coin.EURO))
    with pytest.raises(TraceError, match="two different classes called Coin"):
        keep(notebook.cluster)


@pytest.mark.parametrize(
    ("old", "new", "words"),
    [
        ("coin", "money", r"Deposit had the fields \(coin\) .* now has \(money\)"),
        ("EURO", "YEN", "Coin no longer has the member 'EURO'"),
    ],
)
def test_a_changed_class_is_named(old, new, words, notebook, keep):
    path = keep(notebook.cluster)
    run_cell(notebook, CELL.replace(old, new))
    with pytest.raises(TraceError, match=words):
        Cluster.load(path, notebook.Bank)


@pytest.mark.parametrize("label", ["this:Zen", "subprocess:Popen", f"{__name__}:Keeper", f"{__name__}:run_with"])
def test_a_line_cannot_import_or_call_anything(label):
    command = share.escape(f'{{"is":"a value","value":{{"own":"{label}","fields":{{}}}}}}')
    with pytest.raises(TraceError, match="needs your class"):
        Cluster.from_share(f"raft-lab:1;1;server=Keeper;propose:S1:{command}", Keeper)
    assert "this" not in sys.modules


@pytest.mark.slow
def test_a_notebooks_run_opens_in_a_new_process_that_has_the_classes_in_a_module(notebook, keep, tmp_path):
    keep(notebook.cluster)
    (tmp_path / "bank.py").write_text(CELL, encoding="utf-8")
    code = "import bank; run = bank.Cluster.load('run.json', bank.Bank); print(run.differs or run['S1'].machine.data)"
    done = subprocess.run([sys.executable, "-c", code], cwd=tmp_path, capture_output=True, text=True, check=True)
    assert done.stdout.strip() == "{<Coin.EURO: 1>: 1}"
