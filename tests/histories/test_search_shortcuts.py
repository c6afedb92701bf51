"""The search's shortcuts change no verdict, and make hard histories easy. RAFT_LAB_RUNS asks for more histories."""

import itertools
import os
import random
from dataclasses import replace

import pytest

from histories.concurrent_clients import explained_by_some_permutation, run_clients
from histories.hard_histories import Diary, after_cut_off_writes, counter_with_timeouts, register_with_repeated_values
from raft_lab import History, Model, Operation, Server, Shop, check_linearizable
from raft_lab.histories import linearizability, search
from raft_lab.histories.first_values import with_unknown_first_values
from raft_lab.histories.models import counter, machine, register
from raft_lab.histories.readings import judge
from raft_lab.histories.shop_operations import KINDS
from raft_lab.histories.texts import value_text

RUNS = int(os.environ.get("RAFT_LAB_RUNS", "60"))


def asking(*requests):
    return lambda rng, client, _, moment: Operation(client, *rng.choice(requests), called=moment)


def ask_shop(rng, _client, _number, moment):
    if rng.random() < 0.3:
        return Operation("Noor", "read all", called=moment)
    kind = KINDS[rng.choice(["buy", "buy", "buy", "show", "ask"])]
    return Operation(
        rng.choice(["Ben", "Cleo", "Dan"]), kind, rng.choice(["14", "15", "16"] * 5 + ["any"]), called=moment
    )


SETS = [("set", key, value) for key in "xyz" for value in "ab"]
READS = [("read all",)] * 4 + [("get", "x")]
OBJECTS = {
    "sets": (machine(), asking(*SETS, *READS)),
    "adds": (machine(), asking(*SETS[:4], *READS, ("add", "x", "a"), ("add", "x", "c"), ("add", "y", "ab"))),
    "shop": (machine(Shop), ask_shop),
    "own machine": (machine(Diary), asking(("command", None, "a"), ("command", None, "b"), ("read all",))),
    "rising counter": (counter(), asking(*[("add", "x", n) for n in (0, 1, 1, 3)], *[("read", "x")] * 4)),
    "counter": (counter(2), asking(*[("add", "x", n) for n in (-2, -1, 1, 3)], *[("read", "x")] * 4)),
    "register": (
        register(),
        asking(*[("write", "x", n) for n in range(3)], ("cas", "x", (1, 2)), *[("read", "x")] * 4),
    ),
}


def without_shortcuts(model):
    return Model(model.name, model.kinds, model.initial, model.step, keys=lambda _: None, reply=model.reply)


def random_history(seed, model, ask, size):
    """Return what clients of a correct object see, but with one result from another run of the same object."""
    rng = random.Random(seed)
    operations, others = (
        list(run_clients((seed, run), model, ask, clients=4, operations=size, unanswered=0.35).operations)
        for run in range(2)
    )
    pairs = [
        (position, other.result)
        for (position, one), other in itertools.product(enumerate(operations), operations + others)
        if one.kind == other.kind and one.result != other.result and not (one.unknown or other.unknown)
    ]
    if pairs:
        position, result = rng.choice(pairs)
        operations[position] = replace(operations[position], result=result)
    hint = frozenset(one.called for one in operations if rng.random() < 0.3)  # even a wrong hint must do no harm
    return History(operations, uncommitted=hint)


@pytest.mark.slow
@pytest.mark.parametrize("name", OBJECTS)
def test_the_shortcuts_agree_with_trying_every_order(name):
    model, ask = OBJECTS[name]
    verdicts = set()
    for seed in range(RUNS):
        history = random_history(seed, model, ask, size=6)
        verdicts.add(expected := explained_by_some_permutation(history, model))
        assert check_linearizable(history, model).linearizable is expected, history.operations
    assert verdicts == {True, False}


@pytest.mark.slow
@pytest.mark.parametrize("name", OBJECTS)
def test_the_shortcuts_blame_what_a_plain_search_blames_and_hide_no_possible_result(name):
    model, ask = OBJECTS[name]
    for seed in range(RUNS):
        history = random_history(seed, model, ask, size=11)
        verdict, plain = (check_linearizable(history, one) for one in (model, without_shortcuts(model)))
        assert (verdict.linearizable, verdict.impossible) == (plain.linearizable, plain.impossible), history.operations
        blamed, (_, _, listed) = verdict.impossible, verdict.reason.partition("could only have returned ")
        if not listed or name == "shop":  # a shop has its own words for results
            continue
        for result in {one.result for one in history.operations if one.kind == blamed.kind}:
            other = History(replace(one, result=result) if one is blamed else one for one in history.operations)
            if check_linearizable(other, without_shortcuts(model)).linearizable:
                assert sorted(value_text(result)) in map(sorted, listed[:-1].split(" or ")), history.operations


@pytest.mark.slow
@pytest.mark.parametrize("name", ["rising counter", "counter"])
def test_the_bounds_of_a_counter_hold_if_its_first_sum_is_unknown(name):
    for seed in range(RUNS):
        history = random_history(seed, *OBJECTS[name], size=10)
        model = with_unknown_first_values(history, "counter")
        expected = check_linearizable(history, without_shortcuts(model)).linearizable
        assert check_linearizable(history, model).linearizable is expected, history.operations


CUT_OFF = {
    "one key": (Server, "set x {}"),
    "many keys": (Server, "set k{0} {0}"),
    "adds": (Server, "add x {}"),
    "one seat": (Shop, "buy 15 C{}"),
    "many seats": (Shop, "buy 10{0} C{0}"),
    "the same own command": (Diary, "again"),
}


@pytest.mark.slow
@pytest.mark.parametrize("stale_read", [False, True])
@pytest.mark.parametrize("name", CUT_OFF)
def test_twenty_writes_to_a_cut_off_leader_need_few_steps(name, stale_read):
    server, write = CUT_OFF[name]
    cluster = after_cut_off_writes([write.format(n) for n in range(20)], server, stale_read=stale_read)
    assert check_linearizable(cluster, budget=2000).linearizable is not stale_read


@pytest.mark.slow
def test_a_correct_run_of_an_own_machine_passes_despite_twenty_different_cut_off_writes(tmp_path):
    cluster = after_cut_off_writes([f"line {n}" for n in range(20)], Diary)
    cluster.operations.save(tmp_path / "history.json")
    assert check_linearizable(cluster, budget=2000)
    assert check_linearizable(History.load(tmp_path / "history.json"), machine(Diary), budget=2000)


@pytest.mark.parametrize("returned", [None, 100])
def test_a_stale_read_is_found_after_twenty_overlapping_writes_that_were_all_read(returned):
    writes = [Operation(f"c{n}", "set", f"k{n}", "v", n, returned, returned and "v") for n in range(20)]
    all_data = machine().initial
    for write in writes:
        _, all_data = machine().step(all_data, write)
    fresh = Operation("a", "read all", called=101, returned=102, result=all_data)
    stale = Operation("b", "read all", called=103, returned=104, result=all_data.without("k7"))
    assert check_linearizable(History([*writes, fresh, stale]), budget=2000).impossible == stale


@pytest.mark.slow
@pytest.mark.parametrize("amounts", [(1,), (1, 2, 3, 5, 8), (-1, 1)])
@pytest.mark.parametrize("error", [0, -400, 400])
def test_a_counter_with_timeouts_gets_a_verdict(amounts, error):
    verdict = judge(counter_with_timeouts(1000, amounts, error), budget=30_000)
    assert verdict.linearizable is (error == 0)
    assert verdict.linearizable or verdict.impossible.client == "last"


@pytest.mark.slow
@pytest.mark.parametrize("last_read", [0, 99])
def test_a_wrong_register_with_repeated_values_needs_few_steps(last_read):
    verdict = check_linearizable(register_with_repeated_values(1000, last_read))
    assert (verdict.impossible.client, verdict.steps < 15_000) == ("last", True)


def test_a_stale_read_is_found_beyond_the_place_where_the_budget_ends():
    verdict = check_linearizable(counter_with_timeouts(100, error=-40), budget=10)
    assert verdict.impossible.client == "last"


def test_the_search_gives_up_when_its_time_is_over(monkeypatch):
    clock = itertools.count(step=0.1)
    for module in (linearizability, search):
        monkeypatch.setattr(module, "monotonic", lambda: next(clock))
    writes = [Operation(f"c{n}", "command", None, f"line {n}", called=n) for n in range(20)]
    verdict = check_linearizable(History([*writes, Operation("a", "read all", called=20, returned=21)]), machine(Diary))
    assert verdict.linearizable is None
    assert next(clock) < linearizability.SECONDS + 1


def test_many_puts_and_appends_to_one_key_get_a_verdict_in_time():
    operations = []
    for n in range(6000):
        steps = [("put", f"v{n}", None), ("append", "+", None), ("get", None, f"v{n}+")]
        for kind, argument, result in steps:
            moment = 2 * len(operations)
            operations.append(Operation("alice", kind, "x", argument, moment, moment + 1, result))
    assert check_linearizable(History(operations))
