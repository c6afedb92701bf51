"""Check for an order that explains the clients' answers: small cases by hand, many random ones, and hard ones."""

from __future__ import annotations

import random
from dataclasses import replace

import pytest

from histories.concurrent_clients import concurrent_history, explained_by_some_permutation, run_clients, spoiled
from raft_lab import Cluster, History, HistoryError, Operation, Server, check_linearizable, without
from raft_lab.histories.first_values import with_unknown_first_values
from raft_lab.histories.models import Model, growing_set, key_value, lock, queue, register
from raft_lab.histories.models.state_machine import machine
from raft_lab.sim import scenarios


def history(*operations: Operation, **more: object) -> History:
    return History(operations, **more)


def op(client: str, asked: str, called: int, returned: int | None, result: object = None) -> Operation:
    """Return an operation, as in `op("c1", "write x 1", 0, 3)`."""
    kind, key, *argument = asked.split()
    return Operation(client, kind, key, argument[0] if argument else None, called, returned, result)


def judged(*operations: Operation, model: Model | None = None) -> bool | None:
    return check_linearizable(history(*operations), model).linearizable


# --- Registers -------------------------------------------------------------------------------------------------------

UNKNOWN = ("write x 1", 0, None)


@pytest.mark.parametrize(
    ("linearizable", "story", "operations"),
    [
        (True, "a read sees what was written before it", [("write x 1", 0, 1), ("read x", 2, 3, "1")]),
        (True, "during a write, a read may see the old value", [("write x 1", 0, 3), ("read x", 1, 2, None)]),
        (True, "or the new one", [("write x 1", 0, 3), ("read x", 1, 2, "1")]),
        (True, "a call is concurrent with a return of its moment", [("write x 1", 0, 2), ("read x", 2, 3, None)]),
        (True, "registers are independent", [("write x 1", 0, 1), ("write y 2", 2, 3), ("read x", 4, 5, "1")]),
        (True, "a write without an answer may be late", [UNKNOWN, ("read x", 1, 2, None), ("read x", 3, 4, "1")]),
        (True, "it may never take effect", [UNKNOWN, ("read x", 1, 2, None)]),
        (False, "but it does so once", [UNKNOWN, ("read x", 1, 2, "1"), ("write x 2", 3, 4), ("read x", 5, 6, "1")]),
    ],
)
def test_registers(linearizable, story, operations):
    assert judged(*(op(f"c{number}", *one) for number, one in enumerate(operations))) is linearizable, story


def test_a_read_that_misses_a_finished_write_has_no_place():
    verdict = check_linearizable(history(op("c1", "write x 1", 0, 1), op("c2", "read x", 2, 3)))
    assert verdict.linearizable is False
    assert verdict.impossible == op("c2", "read x", 2, 3)
    assert verdict.reason == (
        "c2's read x at moment 3 returned nothing, but write x 1 by c1 had already returned; "
        "it could only have returned 1."
    )


def test_once_the_new_value_was_seen_the_old_one_is_gone():
    operations = op("c1", "write x 1", 0, 9), op("c2", "read x", 1, 2, "1"), op("c3", "read x", 3, 4)
    verdict = check_linearizable(history(*operations))
    assert verdict.impossible is not None
    assert verdict.impossible.client == "c3"
    assert "but read x by c2 had already returned 1" in verdict.reason


def test_a_compare_and_set_succeeds_only_on_the_value_that_is_there():
    write = op("c1", "write x 1", 0, 1)
    wins = Operation("c2", "cas", "x", ("1", "2"), 2, 3, True)
    assert judged(write, wins) is True
    assert judged(write, wins, Operation("c3", "cas", "x", ("1", "3"), 4, 5, True)) is False
    assert judged(write, wins, Operation("c3", "cas", "x", ("1", "3"), 4, 5, False)) is True


def test_a_failed_write_did_not_happen():
    refused = replace(op("c1", "write x 1", 0, 1), failed=True)
    assert judged(refused, op("c2", "read x", 2, 3, None)) is True
    assert judged(refused, op("c2", "read x", 2, 3, "1")) is False


# --- Transactions and locks -------------------------------------------------------------------------------------


def transfer(client: str, called: int, returned: int | None, *, succeeded: bool = True) -> Operation:
    """If x is 1, put 0 into x and 1 into y."""
    argument = ((("x", "=", 1),), (("put", "x", 0), ("put", "y", 1)), (("get", "x"),))
    result = (True, (None, None)) if succeeded else (False, (0,))
    return Operation(client, "txn", None, argument, called, returned, result)


def test_a_transaction_over_two_keys_happens_at_once():
    put = Operation("c1", "put", "x", 1, 0, 1)
    new_y = Operation("c2", "get", "y", None, 3, 4, 1)
    old_x = Operation("c2", "get", "x", None, 5, 6, 1)
    assert judged(put, transfer("c1", 2, 9), new_y, replace(old_x, result=0)) is True
    assert judged(put, transfer("c1", 2, 9), new_y, old_x) is False


def test_of_two_transactions_with_one_condition_the_second_does_something_else():
    put = Operation("c1", "put", "x", 1, 0, 1)
    assert judged(put, transfer("c1", 2, 5), transfer("c2", 3, 4, succeeded=False)) is True
    verdict = check_linearizable(history(put, transfer("c1", 2, 5), transfer("c2", 3, 4)))
    assert verdict.linearizable is False
    assert verdict.reason.endswith("it could only have returned [False [0]].")


def test_two_reads_of_a_set_cannot_each_lack_what_the_other_has():
    """Each element alone has an order: add 1, then c4's read, and the other way round for 2."""
    adds = [Operation(f"c{item}", "add", None, item, 0, 9) for item in (1, 2)]
    reads = [Operation(f"c{item + 2}", "read", None, None, 1, 5 + item, (item,)) for item in (1, 2)]
    verdict = check_linearizable(history(*adds, *reads), growing_set())
    assert verdict.impossible == reads[1]
    assert "returned [2], but read by c3 returned [1]: each lacks what the other has." in verdict.reason


def test_large_sets_are_judged_though_many_adds_are_concurrent_or_have_no_answer():
    adds = [Operation(f"c{n}", "add", None, n, n, None if n % 9 == 0 else 3000 + n) for n in range(2000)]
    read = Operation("reader", "read", None, None, 9000, 9001, tuple(range(2000)))
    assert judged(*adds, read, model=growing_set()) is True
    verdict = check_linearizable(history(*adds, replace(read, result=tuple(range(1999)))), growing_set())
    assert "which lacks 1999, but add 1999 by c1999 had already returned" in verdict.reason


# --- Against the definition ------------------------------------------------------------------------------------------


def small_history(rng: random.Random, model: Model) -> History:
    """Return up to six operations of three clients, with random answers."""
    ends = iter(rng.sample(range(1, 30), 12))
    operations = []
    for number in range(rng.randint(3, 6)):
        called, returned = sorted((next(ends), next(ends)))
        client, key = f"c{number % 3}", rng.choice("xy") if "txn" in model.kinds else "x"
        old, new, told = rng.choice([None, "1", "2"]), rng.choice("12"), rng.choice([None, "1", "2", "12"])
        sure = rng.random() < 0.8
        match rng.choice(sorted(model.kinds - {"delete", "drain"})):
            case "read" | "get" | "dequeue" as kind:
                argument, result = None, tuple(told or "") if model.only_grows else told
            case "add" as kind:
                argument, result = new, None
            case "write" | "put" | "set" | "append" | "enqueue" as kind:
                argument, result = new, None
            case "cas" as kind:
                argument, result = (old, new), rng.random() < 0.6
            case "txn" as kind:
                argument = ((("x", "=", old),), (("put", "y", new), ("get", "x")), (("get", "y"),))
                key, result = None, rng.choice([(True, (None, told)), (False, (told,))])
            case kind:
                argument, result = None, rng.random() < 0.7
        failed = sure and rng.random() < 0.1
        result = result if sure and not failed else None
        operations.append(Operation(client, kind, key, argument, called, returned if sure else None, result, failed))
    return History(tuple(operations))


@pytest.mark.slow
@pytest.mark.parametrize(
    "model",
    [register(), key_value(), lock(), lock(False), queue(), queue(False), growing_set()],
    ids=lambda model: model.name,
)
def test_it_agrees_with_trying_every_order(model):
    rng = random.Random(f"small histories of a {model.name}")
    verdicts = [0, 0]
    for _ in range(250):
        one = small_history(rng, model)
        expected = explained_by_some_permutation(one, model)
        verdict = check_linearizable(one, model)
        assert verdict.linearizable is expected, one.operations
        verdicts[expected] += 1
    assert min(verdicts) > 40, "both answers occur"


def history_with_timeouts(rng: random.Random, kinds: list[str], most: int) -> History:
    """Return operations on one key, of which half get no answer. Some values repeat, and some are never read."""
    operations = []
    for number in range(rng.randint(4, most)):
        kind, called = rng.choice(kinds), rng.randrange(12)
        old, new, told = rng.choice([None, "a", "b"]), rng.choice("abcde"), rng.choice([None, "a", "b", "ab"])
        argument = {"get": None, "delete": None, "cas": (old, new)}.get(kind, new)
        result = {"get": told, "delete": rng.random() < 0.7, "cas": rng.random() < 0.4}.get(kind)
        if kind != "get" and rng.random() < 0.6:
            operations.append(Operation(f"c{number}", kind, "x", argument, called))
        else:
            operations.append(Operation(f"c{number}", kind, "x", argument, called, called + rng.randint(0, 3), result))
    return History(tuple(operations))


KINDS_WITH_TIMEOUTS = ["get put", "get put put cas", "get put delete cas", "get put append", "get put append cas"]
KINDS_WITH_TIMEOUTS += ["get put delete", "get put append delete"]


@pytest.mark.slow
@pytest.mark.parametrize("kinds", KINDS_WITH_TIMEOUTS)
def test_leaving_out_unread_writes_agrees_with_trying_every_order(kinds):
    rng, verdicts = random.Random(kinds), []
    for _ in range(200):
        one = history_with_timeouts(rng, kinds.split(), most=6)
        verdicts.append(check_linearizable(one, key_value()).linearizable)
        assert verdicts[-1] is explained_by_some_permutation(one, key_value()), one.operations
    assert 20 < sum(verdicts) < 180


@pytest.mark.slow
@pytest.mark.parametrize("kinds", KINDS_WITH_TIMEOUTS)
def test_the_shortcuts_blame_the_same_operation_and_hide_no_possible_result(kinds):
    rng, plain = random.Random(kinds), replace(key_value(), effect=None, overwrites=False, request=None)
    for _ in range(400):
        one = history_with_timeouts(rng, kinds.split(), most=10)
        verdict = check_linearizable(one, key_value())
        assert verdict.impossible == check_linearizable(one, plain).impossible, one.operations
        read, (_, _, possible) = verdict.impossible, verdict.reason.partition("could only have returned")
        for result in "abcde" if possible and read.kind == "get" else "":
            other = History(replace(read, result=result) if o is read else o for o in one.operations)
            if check_linearizable(other, plain).linearizable:
                assert result in possible.strip(".").split(), one.operations


def test_a_refused_cas_can_need_a_write_that_nobody_has_read():
    first = Operation("a", "write", "x", 1, called=0, returned=1)
    refused = Operation("b", "cas", "x", (1, 3), called=4, returned=5, result=False)
    assert judged(first, refused) is False
    assert judged(first, Operation("c", "write", "x", 2, called=2), refused) is True


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(3))
@pytest.mark.parametrize("further_kind", [None, "cas", "delete"])
def test_timeouts_do_not_hide_a_stale_read(seed, further_kind):
    def ask(rng, client, number, moment):
        further = {None: [], "cas": [("cas", (number - 2, number))], "delete": [("delete", None)]}[further_kind]
        kind, argument = rng.choice([("get", None), ("get", None), ("put", number), ("put", number), *further])
        return Operation(client, kind, "x", argument, moment)

    good = run_clients(seed, key_value(), ask, clients=5, operations=1000, unanswered=0.05)
    first_value = next(one.result for one in good.operations if one.kind == "get" and one.result is not None)
    stale = Operation("z", "get", "x", called=10_000, returned=10_001, result=first_value)
    assert check_linearizable(good).linearizable is True
    assert check_linearizable(History([*good.operations, stale])).impossible == stale


def test_the_order_it_shows_is_a_proof():
    """The order has every answered operation once, respects time and gives the results that clients got."""
    for seed in range(5):
        one = concurrent_history(seed, operations=300, unanswered=0.05)
        verdict = check_linearizable(one)
        assert {o for o in one.operations if not o.unknown} <= set(verdict.order)
        state, model, reached = key_value().initial, key_value(), 0
        for operation, point in zip(verdict.order, verdict.points, strict=True):
            fits, state = model.step(state, operation)
            assert fits
            assert operation.called <= point
            assert operation.unknown or point <= operation.returned
            assert reached <= point
            reached = point


# --- Large ones ------------------------------------------------------------------------------------------------------


@pytest.mark.sample(1)
@pytest.mark.slow
@pytest.mark.parametrize(("clients", "keys"), [(8, 8), (16, 4), (12, 1)])
def test_a_planted_lie_among_a_thousand_operations_is_found(clients, keys):
    for seed in range(3):
        good = concurrent_history(seed, clients=clients, keys=keys, unanswered=0.01)
        assert check_linearizable(good).linearizable is True
        bad, lie = spoiled(good, seed)
        verdict = check_linearizable(bad)
        assert verdict.linearizable is False
        assert verdict.impossible is not None
        assert verdict.impossible.key == lie.key
        assert verdict.impossible.returned <= lie.returned


@pytest.mark.slow
def test_what_is_known_of_an_object_with_one_value_changes_no_verdict():
    """If a model knows the effects of operations, the search looks ahead. It finds the same without them."""
    rng = random.Random("effects")
    for seed in range(60):
        one = concurrent_history(seed, clients=4, operations=14, keys=1, unanswered=0.1)
        operations = list(one.operations)
        number = rng.randrange(len(operations))
        if operations[number].kind == "get" and not operations[number].unknown:
            operations[number] = replace(operations[number], result=rng.randrange(14))
        spoilt = History(tuple(operations))
        assert check_linearizable(spoilt).linearizable is check_linearizable(spoilt, BLIND).linearizable
        assert check_linearizable(spoilt).impossible == check_linearizable(spoilt, BLIND).impossible


BLIND = replace(key_value(), effect=None)  # without effects, the search cannot look ahead


def hard_history(writes: int) -> History:
    """Return concurrent writes and sums that nobody can have read, so that the search must try every order."""
    writers = [Operation(f"c{n}", "append", "x", chr(97 + n), n, 100 + n) for n in range(writes)]
    return history(*writers, Operation("reader", "get", "x", None, 50, 200, "no such value"))


def test_a_hard_history_ends_with_unknown_within_the_budget():
    verdict = check_linearizable(hard_history(12), BLIND, budget=5_000)
    assert verdict.linearizable is None
    assert verdict.impossible is None
    assert 5_000 <= verdict.steps < 5_100
    assert str(verdict).startswith("Unknown within the budget of 5,000 steps")


def test_a_hard_key_does_not_hide_a_wrong_one():
    wrong = [Operation("a", "put", "y", 1, 0, 1), Operation("b", "get", "y", None, 2, 3, None)]
    verdict = check_linearizable(history(*wrong, *hard_history(12).operations), BLIND, budget=5_000)
    assert verdict.linearizable is False
    assert verdict.impossible == wrong[1]


def test_what_an_easy_key_does_not_use_is_left_to_a_hard_one():
    easy = [Operation("a", "put", f"k{n}", n, 2 * n, 2 * n + 1) for n in range(9)]
    assert check_linearizable(history(*easy, *hard_history(5).operations), BLIND, budget=5_000).linearizable is False


def test_the_verdict_does_not_depend_on_the_order_of_writing_down():
    one, _ = spoiled(concurrent_history(1), 1)
    shuffled = list(one.operations)
    random.Random(1).shuffle(shuffled)
    again = History(tuple(shuffled), source=one.source)
    assert (check_linearizable(one).reason, again.operations) == (check_linearizable(again).reason, one.operations)


# --- Runs of the lab -------------------------------------------------------------------------------------------------


def test_a_local_read_at_a_deposed_leader_is_not_linearizable():
    cluster = scenarios.old_reign()
    cluster.deliver_all()
    cluster.read("S1", how="local")
    verdict = check_linearizable(cluster)
    assert verdict.linearizable is False
    assert "read all (local)" in verdict.reason
    assert "but set x new by" in verdict.reason
    assert "it could only have returned {x: new}" in verdict.reason


def test_a_read_by_read_index_waits_rather_than_lie():
    assert check_linearizable(scenarios.stale_read()).linearizable is True


@pytest.mark.parametrize(
    ("scenario", "rule"),
    [
        (scenarios.stale_read, "read-index round"),
        (scenarios.read_of_a_new_leader, "own-term commit before a read"),
        (scenarios.duplicate_command, "session de-duplication"),
    ],
)
def test_without_its_rule_clients_see_what_cannot_be(scenario, rule):
    assert check_linearizable(scenario(without(Server, rule))).linearizable is False
    assert check_linearizable(scenario(Server)).linearizable is True


def test_a_lease_read_by_a_slow_clock_is_not_linearizable():
    assert check_linearizable(scenarios.stale_lease_read(speed=0.4)).linearizable is False
    assert check_linearizable(scenarios.stale_lease_read(speed=1.0)).linearizable is True


def test_a_state_machine_of_ones_own_is_judged_by_itself():
    class Counter(Server):
        def apply(self, data, op):
            count = data.get("count", 0) + 1
            return data.with_item("count", count), count

    cluster = Cluster(3, seed=1, server=Counter)
    cluster.run_until(leader=True)
    for _ in range(3):
        cluster.propose("tick")
    cluster.run(100)
    assert [o.result for o in cluster.operations.operations] == [1, 2, 3]
    assert check_linearizable(cluster).linearizable is True


# --- Bad input -------------------------------------------------------------------------------------------------------


def test_what_no_model_knows_is_said():
    with pytest.raises(HistoryError, match="no model supports all of enqueue, read"):
        judged(op("c1", "enqueue q", 0, 1), op("c1", "read x", 2, 3))
    with pytest.raises(HistoryError, match="a lock supports acquire, release, but c1 sent 'read'"):
        judged(op("c1", "read x", 0, 1), model=lock())


@pytest.mark.parametrize(
    ("kind", "argument", "result"), [("cas", 5, True), ("txn", (1, 2), None), ("txn", ((), ((),), ()), (True, ()))]
)
def test_an_operation_of_another_form_than_its_model_expects_is_said(kind, argument, result):
    with pytest.raises(HistoryError, match=f"c1's {kind} does not fit a key-value store: its argument"):
        judged(Operation("c1", kind, "x", argument, 0, 1, result), model=key_value())


def test_a_subject_or_budget_that_is_none_is_refused():
    with pytest.raises(TypeError, match="takes a Cluster or a History"):
        check_linearizable([1, 2])
    with pytest.raises(ValueError, match="a number of steps, at least 1"):
        check_linearizable(history(), budget=0)
    assert judged() is True


def test_a_cas_that_is_refused_with_0_overwrites_nothing():
    writes = [Operation("a", "write", "x", 1, called=0, returned=2), Operation("b", "write", "x", 2, 0, returned=3)]
    refused = Operation("c", "cas", "x", (7, 8), called=4, returned=5, result=0)
    assert judged(*writes, refused, Operation("d", "read", "x", called=6, returned=7, result=1)) is True


@pytest.mark.parametrize("unanswered", [{"old"}, {"new"}, {"old", "new"}])
def test_a_stale_read_is_refuted_at_once_if_the_writes_have_timed_out(unanswered):
    def ask(rng, client, number, moment):
        return Operation(client, *rng.choice([("get", "x", None), ("put", "x", number)]), moment)

    operations = list(run_clients(0, key_value(), ask, clients=5, operations=600, unanswered=0).operations)
    for moment, value in [(10_000, "old"), (10_010, "new")]:
        operations.append(Operation(value, "put", "x", value, moment, None if value in unanswered else moment + 1))
        operations.append(Operation("y", "get", "x", called=moment + 2, returned=moment + 3, result=value))
    stale = Operation("z", "get", "x", called=10_020, returned=10_021, result="old")
    assert check_linearizable(History([*operations, stale]), budget=3000).impossible == stale


def test_a_read_of_the_first_value_does_not_date_a_later_write_of_it():
    reads = [Operation("a", "read", "x", None, moment, moment + 1, 0) for moment in (0, 8)]
    writes = [Operation("b", "write", "x", 0, called=2, returned=5), Operation("c", "write", "x", 1, 3, returned=6)]
    assert check_linearizable(History([*reads, *writes]), register(0)).linearizable is True


def test_no_results_are_listed_for_a_read_that_may_have_seen_an_unknown_first_value():
    cas = Operation("a", "cas", "x", (1, 2), called=0, returned=2, result=True)
    history = History([cas, Operation("b", "read", "x", called=1, returned=3, result=7)])
    verdict = check_linearizable(history, with_unknown_first_values(history, "register"))
    assert verdict.linearizable is False
    assert "could only" not in verdict.reason  # it could have returned 1 as well as 2


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(3))
def test_among_many_clients_the_stale_read_is_blamed_and_not_its_neighbor(seed):
    rng, operations, value = random.Random(seed), [], None
    for number in range(200):  # each takes effect at the moment 10 * number, and overlaps with about 25 others
        called, returned = 10 * number - rng.randrange(250), 10 * number + rng.randrange(250)
        if number % 2:
            operations.append(Operation(f"c{number}", "read", "x", None, called, returned, value))
        else:
            value = number
            operations.append(Operation(f"c{number}", "write", "x", value, called, returned))
    stale = Operation("z", "read", "x", called=1500, returned=1600, result=0)
    assert check_linearizable(History([*operations, stale])).impossible == stale


@pytest.mark.parametrize("last", [("set", "x", ""), ("get", "x", None)])
def test_the_state_machine_stores_text_and_ignores_a_set_without_a_value(last):
    sets = [Operation("a", "set", "x", 1, 0, returned=2, result="1"), Operation("b", "set", "x", 2, 0, 3, result="2")]
    between = Operation("c", *last, called=4, returned=5, result="1" if last[0] == "get" else None)
    read = Operation("d", "get", "x", called=6, returned=7, result="1")
    assert check_linearizable(History([*sets, between, read]), machine()).linearizable is True
