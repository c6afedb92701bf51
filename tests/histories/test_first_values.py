"""A file does not say which values its registers had at first, or what a read of nil means."""

from __future__ import annotations

import itertools
import os
import random

import pytest

from raft_lab import History, HistoryError, Operation, check_linearizable
from raft_lab.histories.first_values import with_unknown_first_values
from raft_lab.histories.models import key_value
from raft_lab.histories.readings import judge


def history(*operations: tuple[str, int, int | None, object], **more: object) -> History:
    """Return a history of operations such as `("read x", 0, 1, 5)`. A write with the result "refused" failed."""
    made = []
    for number, (asked, called, returned, result) in enumerate(operations):
        kind, key, *values = asked.split()
        argument = tuple(map(int, values)) if kind == "cas" else int(values[0]) if values else None
        failed = result == "refused"
        made.append(Operation(f"c{number}", kind, key, argument, called, returned, None if failed else result, failed))
    return History(tuple(made), **more)


ZERO = ("read x", 2, 3, 0)


@pytest.mark.parametrize(
    "refused", [("write x 0", 4, 5, "refused"), ("write y 0", 0, 1, "refused"), ("write x 0", 0, 1, "refused")]
)
def test_a_register_may_have_started_with_a_value_that_a_refused_write_also_had(refused):
    with pytest.raises(HistoryError, match="depends on something the file does not say"):
        judge(history(ZERO, refused))
    assert judge(history(ZERO, refused), initial="0").linearizable is True


def test_a_refused_write_that_would_explain_a_read_is_named():
    with pytest.raises(HistoryError, match=r"c1's write x 0 was refused before that"):
        judge(history(ZERO, ("write x 0", 0, 1, "refused")))


def test_the_first_value_need_not_be_what_the_first_read_returned():
    """A `cas` without an answer changed 0 to 7 after c2 had read 0, although c2's answer came last."""
    operations = ("cas x 0 7", 0, None, None), ("read x", 1, 2, 7), ("read x", 1, 3, 0)
    assert judge(history(*operations), initial="as-read").linearizable is True


def test_no_first_value_explains_a_stale_read():
    stale = ("write x 1", 0, 1, None), ("write x 2", 2, 3, None), ("read x", 4, 5, 1)
    assert judge(history(*stale)).linearizable is False
    assert judge(history(*stale), initial="as-read").linearizable is False


def test_many_registers_that_start_with_the_same_value_are_judged_one_by_one():
    operations = [(f"read k{n}", 2 * n, 2 * n + 1, 0) for n in range(300)]
    assert judge(history(*operations), initial="as-read", budget=2_000).linearizable is True


def test_a_read_of_nil_has_two_meanings_in_jepsens_histories():
    operations = ("write x 1", 0, 1, None), ("read x", 2, 3, None)
    assert judge(history(*operations)).linearizable is False
    with pytest.raises(HistoryError, match="what a read of nil means"):
        judge(history(*operations, nil_is_unknown=True))
    assert judge(history(*operations, nil_is_unknown=True), nil="unknown").linearizable is True
    assert judge(history(*operations, nil_is_unknown=True), initial="nil").linearizable is False


def test_a_read_of_nil_is_only_mentioned_if_it_matters():
    assert judge(history(("read x", 0, 1, None), ("write x 1", 2, 3, None), nil_is_unknown=True)).reason == ""


def test_a_key_that_a_delete_found_missing_has_no_first_value():
    missing, read = ("delete x", 4, 5, False), ("get x", 15, 18, 2)
    assert judge(history(missing, ("put x 1", 15, 18, None), read)).impossible.result == 2
    assert judge(history(missing, read), initial="as-read").linearizable is False


def test_a_refused_cas_rules_out_a_first_value():
    refused = ("cas x 1 2", 0, 1, False)
    assert judge(history(refused, ("read x", 2, 3, 1)), initial="as-read").linearizable is False
    assert judge(history(refused, ("read x", 2, 3, 3)), initial="as-read").linearizable is True


def test_a_condition_on_an_unknown_first_value_gets_no_verdict():
    txn = Operation("a", "txn", None, ((("x", "=", 1),), (("put", "y", 2),), ()), 0, 1, (True, (None,)))
    with pytest.raises(HistoryError, match="first values that no read has shown"):
        judge(History([txn]))
    assert judge(History([txn]), initial="1").linearizable is True


def test_a_deleted_key_reads_as_empty_text_whatever_its_first_value():
    operations = ("get x", 0, 1, "old"), ("delete x", 2, 3, True), ("get x", 4, 5, "")
    assert judge(history(*operations), initial="as-read").linearizable is True


def random_history(rng: random.Random, kinds: str) -> History:
    """Return five operations on two keys with random answers. Only some of them are possible."""
    operations = []
    for number in range(5):
        called, returned = sorted(rng.sample(range(12), 2))
        kind, key, new = rng.choice(kinds.split()), rng.choice("xxy"), rng.randrange(3)
        argument = {"put": new, "cas": (rng.randrange(3), new)}.get(kind)
        result = {"get": rng.choice([None, 0, 1, 2]), "cas": rng.random() < 0.6}.get(kind)
        if kind == "delete":
            result = rng.choice([None, True, False])
        if kind == "txn":
            argument, result, key = ((), (("get", "x"), ("put", "y", new)), ()), (True, (rng.randrange(3), None)), None
        returned = None if rng.random() < 0.2 else returned
        operations.append(Operation(f"c{number}", kind, key, argument, called, returned, result if returned else None))
    return History(tuple(operations))


@pytest.mark.slow
@pytest.mark.parametrize("kinds", ["get put cas", "get put delete", "get put txn", "get cas delete"])
def test_unknown_first_values_are_like_trying_all(kinds):
    rng = random.Random(f"first values {kinds}")
    verdicts = [0, 0]
    for _ in range(int(os.environ.get("RAFT_LAB_RUNS", "150"))):
        one = random_history(rng, kinds)
        firsts = itertools.product([None, 0, 1, 2, "another"], repeat=2)
        stores = (
            key_value(data={key: value for key, value in zip("xy", f, strict=True) if value is not None})
            for f in firsts
        )
        expected = any(check_linearizable(one, store).linearizable for store in stores)
        verdict = check_linearizable(one, with_unknown_first_values(one, "key-value store"))
        assert verdict.linearizable is expected, one.operations
        verdicts[expected] += 1
    assert min(verdicts) > 20, "both answers occur"
