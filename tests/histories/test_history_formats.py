"""Histories of correct stores are never called wrong, in whichever format they are written down."""

from __future__ import annotations

import json
import random
from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Any

import pytest

from histories.concurrent_clients import run_clients
from raft_lab import History, HistoryError, Model, Operation
from raft_lab.base.values import FrozenMap
from raft_lab.histories.models import key_value
from raft_lab.histories.readings import judge


def judged(tmp_path, text: str) -> bool | str | None:
    """Return the verdict, or the explanation if the file does not say enough for one."""
    path = tmp_path / "history"
    path.write_text(text, encoding="utf-8")
    try:
        return judge(History.load(path)).linearizable
    except HistoryError as error:
        return str(error)


# --- The same history in different formats ---------------------------------------------------------------------------


def moments(history: History) -> Iterator[tuple[str, Operation]]:
    """Yield the calls and the ends of all operations in order of time. Those without an answer end last."""
    ends = [("invoke", o.called, o) for o in history.operations]
    ends += [("fail" if o.failed else "ok", o.returned, o) for o in history.operations if o.returned is not None]
    yield from ((kind, o) for kind, _, o in sorted(ends, key=lambda end: end[1]))
    yield from (("info", o) for o in history.operations if o.returned is None)


def edn(value: Any) -> str:
    return (
        "nil" if value is None else f"[{' '.join(map(edn, value))}]" if isinstance(value, tuple) else json.dumps(value)
    )


def jepsen(history: History, line: str = "{{:process {0}, :type :{1}, :f :{2}, :value {3}}}") -> str:
    """Write Jepsen's events, with values of the form `[key value]`."""
    lines = []
    for kind, o in moments(history):
        f = {"get": "read", "put": "write"}.get(o.kind, o.kind)
        value = o.result if f == "read" and kind == "ok" else o.argument
        process = sum(map(ord, o.client)) * 10 + len(o.client)
        lines.append(
            line.format(process, kind if o.result is not False or kind != "ok" else "fail", f, edn((o.key, value)))
        )
    return "\n".join(lines)


def history_txt(history: History) -> str:
    return jepsen(history, "{0}\t:{1}\t:{2}\t{3}")


def asked(o: Operation) -> dict[str, Any]:
    return {"op": o.kind, "key": o.key, "value": o.argument}


def operations(history: History, request: Callable[[Operation], Any] = asked) -> str:
    """Write Porcupine's operations. It has no word for refused ones."""
    lines = []
    for o in history.operations:
        if not o.failed:
            line = {"ClientId": 0, "Input": request(o), "Call": 1000 * o.called, "Output": o.result}
            lines.append(json.dumps(line | ({} if o.returned is None else {"Return": 1000 * o.returned})))
    return "\n".join(lines)


def events(history: History) -> str:
    """Write Porcupine's events."""
    numbers = {o: number for number, o in enumerate(history.operations)}
    return json.dumps(
        [
            {"Kind": kind == "ok", "Value": o.result if kind == "ok" else asked(o), "Id": numbers[o], "ClientId": 0}
            for kind, o in moments(history)
            if not o.failed and kind != "info"
        ]
    )


def from_mit(history: History) -> str:
    """Write operations as MIT's course does since 2025."""
    lines = []
    for o in history.operations:
        if o.failed:
            continue  # the format has no word for it
        version, value = o.argument or (0, "")
        answer = {"Value": "", "Version": 0, "Err": "OK"}
        if o.returned is None:
            answer["Err"] = "ErrMaybe"
        elif o.kind == "read (versioned)":
            answer |= {"Version": o.result[0], "Value": o.result[1] or "", "Err": "OK" if o.result[0] else "ErrNoKey"}
        elif not o.result:
            answer["Err"] = "ErrVersion"
        request = {"Op": int(o.kind.startswith("put")), "Key": o.key, "Value": value, "Version": version}
        times = {"Call": o.called, "Return": o.called + 1 if o.returned is None else o.returned}
        lines.append(json.dumps({"ClientId": 1, "Input": request, "Output": answer} | times))
    return "\n".join(lines)


# --- Random histories ------------------------------------------------------------------------------------------------


def ask_register(rng: random.Random, client: str, number: int, moment: int) -> Operation:
    """Use few values, so that refused writes, first values and other keys have the same ones."""
    kind, key = rng.choice(["get", "get", "put", "cas"]), rng.choice(["x", "y"])
    argument = {"get": None, "put": rng.randrange(3), "cas": (rng.randrange(3), rng.randrange(3))}[kind]
    return Operation(client, kind, key, argument, moment)


def ask_versions(rng: random.Random, client: str, number: int, moment: int) -> Operation:
    if rng.random() < 0.5:
        return Operation(client, "read (versioned)", "x", None, moment)
    return Operation(client, "put (versioned)", "x", (rng.randrange(number // 3 + 1), rng.choice("ab")), moment)


def count_versions(state: tuple[int, Any], o: Operation) -> tuple[tuple[int, Any], Any]:
    if o.kind == "read (versioned)":
        return state, state
    fits = o.argument[0] == state[0]
    return ((state[0] + 1, o.argument[1]) if fits else state), fits


VERSIONS = Model(
    "counted register",
    frozenset(),
    (0, None),
    lambda state, operation: (True, count_versions(state, operation)[0]),
    reply=lambda state, operation: count_versions(state, operation)[1],
)


def correct_history(seed: int, write: Callable[[History], str]) -> History:
    """Return what three clients of a correct store see, which already has data."""
    rng = random.Random(f"first values {seed}")
    first = FrozenMap({key: rng.randrange(3) for key in "xy" if rng.random() < 0.8})
    store, ask = (VERSIONS, ask_versions) if write is from_mit else (key_value(data=first), ask_register)
    return run_clients(seed, store, ask, clients=3, operations=12, unanswered=0.3, refused=0.2)


def with_a_lie(history: History) -> History | None:
    """Return the history with a read that returns what nobody wrote, after a write; None if it has no such read."""
    for number, o in enumerate(history.operations):
        written = any(
            w.kind.startswith("put") and w.key == o.key and w.result in (None, True) and not w.failed
            for w in history.operations
            if w.returned is not None and w.returned < o.called
        )
        if written and o.kind in ("get", "read (versioned)") and o.returned is not None and not o.failed:
            lie = replace(o, result=(o.result[0], "never") if isinstance(o.result, tuple) else "never")
            return replace(history, operations=(*history.operations[:number], lie, *history.operations[number + 1 :]))
    return None


@pytest.mark.sample(2)
@pytest.mark.slow
@pytest.mark.parametrize("write", [jepsen, history_txt, operations, events, from_mit])
def test_a_correct_store_is_never_called_wrong_and_a_lie_always(tmp_path, write):
    lies = 0
    for seed in range(40):
        history = correct_history(seed, write)
        verdict = judged(tmp_path, write(history))
        assert verdict is True or "depends on something the file does not say" in str(verdict), (seed, verdict)
        if wrong := with_a_lie(history):
            assert judged(tmp_path, write(wrong)) is False, seed
            lies += 1
    assert lies > 15


# --- What people have ------------------------------------------------------------------------------------------------

BOOLEANS = """\
[{"ClientId": 0, "Input": {"op": false, "value": 100}, "Call": 0, "Output": 0, "Return": 100},
{"ClientId": 1, "Input": {"op": true, "value": 0}, "Call": 25, "Output": 100, "Return": 75},
{"ClientId": 2, "Input": {"op": true, "value": 0}, "Call": 30, "Output": 0, "Return": 60}]"""
SET = '{"input": {"op": "set", "key": "x", "value": 1}, "call": 1, "output": "OK", "return": 2}\n'
GET = '{"input": {"op": "get", "key": "x"}, "call": 3, "output": 1, "return": 4}'
LOG = """\
10:00:00 INFO [main] jepsen.core: Running the test
10:00:01 INFO [jepsen worker 0] jepsen.util: 0\t:invoke\t:cas\t[0 1]
10:00:02 INFO [jepsen worker 0] jepsen.util: 0\t:info\t:cas\t[0 1]\t:timeout
10:00:03 INFO [jepsen worker 1] jepsen.util: 1\t:invoke\t:read\tnil
10:00:04 INFO [jepsen worker 1] jepsen.util: 1\t:ok\t:read\t1"""
DRAIN = """\
0 :invoke :enqueue 1
0 :ok :enqueue 1
0 :invoke :enqueue 2
1 :invoke :drain nil
0 :ok :enqueue 2
1 :ok :drain DRAINED"""


@pytest.mark.parametrize(
    ("text", "said"),
    [
        (BOOLEANS, True),  # the register in Porcupine's README starts at 0
        (BOOLEANS.replace('"Call": 30, "Output": 0, "Return": 60', '"Call": 80, "Output": 0, "Return": 90'), False),
        (SET + GET, True),
        (SET + GET.replace('"output": 1', '"output": null'), False),
        (SET + GET.replace("4", "4.0").replace("1", "1.0"), True),
        (LOG, "With --initial as-read, it may be"),
        (LOG.replace("[0 1]", "[nil 1]"), True),
        (DRAIN.replace("DRAINED", "[1 2]"), True),
        (DRAIN.replace("DRAINED", "[1]"), True),  # 2 was added after the queue was found empty
        (DRAIN.replace("DRAINED", "[2]"), False),
        (DRAIN.replace("DRAINED", "[]"), False),
        (DRAIN.replace("DRAINED", "[2 1]"), "With --model 'unordered queue', it may be"),
        (DRAIN.replace(":ok :drain", ":info :drain"), "line 4: this drain has no answer"),
        ('{"input": {"op": "get"}, "start": 1}', "the field 'call' is missing. An operation looks like this: {\"cl"),
        ('{"Kind": true, "Value": 1, "Id": 0}', "the operation with the Id 0 returns, but was never called"),
    ],
)
def test_other_forms_of_histories(tmp_path, text, said):
    verdict = judged(tmp_path, text)
    assert verdict is said or (isinstance(said, str) and said in str(verdict)), verdict


@pytest.mark.parametrize("value", ["NaN", "##NaN", "7" * 5000])
def test_a_value_equals_itself(tmp_path, value):
    write = "".join(f'{{"process": 0, "type": "{end}", "f": "write", "value": {value}}}' for end in ("invoke", "ok"))
    assert judged(tmp_path, write + write.replace("write", "read")) is True


def test_control_characters_do_not_reach_the_terminal(tmp_path):
    moves = '{"process": "\\u001b[2J", "type": "invoke", "f": "\\u001b[1m", "value": "\\u001b[0m"}'
    assert "\x1b" not in judged(tmp_path, moves)
    writes = moves.replace("\\u001b[1m", "write")
    reads = writes.replace("write", "read").replace("[0m", "[3m")
    (tmp_path / "history").write_text(
        "\n".join(x.replace("invoke", end) for x in (writes, reads) for end in ("invoke", "ok"))
    )
    verdict = judge(History.load(tmp_path / "history"))
    assert "\x1b" not in str(verdict)


def test_a_history_without_operations_proves_nothing(tmp_path):
    assert judged(tmp_path, "[]") == "the history contains no operations, so it proves nothing"


def test_text_and_numbers_that_look_alike_are_told_apart(tmp_path):
    path = tmp_path / "history.txt"
    path.write_text('0 :invoke :write 1\n0 :ok :write 1\n1 :invoke :read nil\n1 :ok :read "1"', encoding="utf-8")
    reason = judge(History.load(path)).reason
    assert 'returned "1", but write 1 by client 0 had already returned; it could only have returned 1.' in reason
    assert reason.endswith('Here, "1" is text and 1 is not, so they differ.')


@pytest.mark.parametrize(
    ("read", "said"), [("[2]", "which lacks 1, but add 1 by"), ("[1 2 3]", "but 3 had not been added")]
)
def test_what_is_wrong_with_a_set_is_named(tmp_path, read, said):
    adds = "\n".join(f"0 :{kind} :add {item}" for item in (1, 2) for kind in ("invoke", "ok"))
    (tmp_path / "history").write_text(f"{adds}\n0 :invoke :read nil\n0 :ok :read #{{{read[1:-1]}}}", encoding="utf-8")
    assert said in judge(History.load(tmp_path / "history"), name="set").reason


# --- etcd's robustness tests -----------------------------------------------------------------------------------------


def etcd_put(value: str, call: int, revision: int, **output: object) -> str:
    """Return a put of x, as etcd's robustness tests write it."""
    put = {"Type": "put-operation", "Put": {"Key": "x", "Value": {"Value": value}}}
    answer = {"Txn": {"Results": [{}]}, "Revision": revision} | output
    request = {"Type": "txn", "Txn": {"Conditions": None, "OperationsOnSuccess": [put]}}
    return json.dumps({"ClientId": 1, "Input": request, "Call": call, "Output": answer, "Return": call + 5})


def etcd_get(value: str, call: int, changed: int, revision: int) -> str:
    found = {"KVs": [{"Key": "x", "Value": {"Value": value}, "ModRevision": changed}], "Count": 1}
    request = {"Type": "range", "Range": {"Start": "x", "End": ""}}
    answer = {"Range": found, "Revision": revision}
    return json.dumps({"ClientId": 2, "Input": request, "Call": call, "Output": answer, "Return": call + 5})


TIMEOUT = {"Txn": None, "Error": "context deadline exceeded"}


@pytest.mark.parametrize(
    ("requests", "said"),
    [
        ([etcd_put("a", 10, 2), etcd_get("a", 20, 2, 2)], True),
        ([etcd_put("a", 10, 2), etcd_put("b", 20, 3), etcd_get("a", 30, 2, 3)], False),
        ([etcd_put("a", 10, 0, **TIMEOUT), etcd_put("b", 20, 3), etcd_get("b", 30, 3, 3)], True),
        ([etcd_put("a", 10, 0, **TIMEOUT), etcd_get("a", 20, 2, 2), etcd_put("b", 30, 2)], False),
        ([etcd_get("a", 20, 2, 2)], "no request in the file wrote 'a' to 'x', but a verdict needs the requests of all"),
        ([etcd_put("a", 10, 7)], "the file has 1 of 6 changes, but a verdict needs the requests of all clients"),
    ],
)
def test_requests_of_etcds_robustness_tests(tmp_path, requests, said):
    verdict = judged(tmp_path, "\n".join(requests))
    assert verdict is said or (isinstance(said, str) and said in str(verdict)), verdict


def etcd_request(request: dict, answer: dict, call: int) -> str:
    return json.dumps({"ClientId": 3, "Input": request, "Call": call, "Output": answer, "Return": call + 5})


def etcd_delete_if(condition: dict, succeeded: bool, call: int, revision: int) -> str:
    """Return a transaction that deletes x if the condition about x holds."""
    delete = {"Type": "delete-operation", "Delete": {"Key": "x"}}
    request = {"Type": "txn", "Txn": {"Conditions": [{"Key": "x", **condition}], "OperationsOnSuccess": [delete]}}
    answer = {"Failure": not succeeded, "Results": [{"Deleted": 1}] if succeeded else []}
    return etcd_request(request, {"Txn": answer, "Revision": revision}, call)


def etcd_range(request: dict, found: list[dict], revision: int, **more: object) -> str:
    """Return a read of x, which begins when all other requests have ended."""
    answer = {"Range": {"KVs": found, "Count": len(found)} | more, "Revision": revision}
    return etcd_request({"Type": "range", "Range": {"Start": "x"} | request}, answer, 90)


def x_with(value: str, changed: int, **more: object) -> dict:
    return {"Key": "x", "Value": {"Value": value}, "ModRevision": changed} | more


@pytest.mark.parametrize(
    ("last", "said"),
    [
        (etcd_range({"KeysOnly": True}, [x_with("", 4)], 4), True),
        (etcd_range({"KeysOnly": True}, [], 1), False),
        (etcd_range({"KeysOnly": True, "End": "z"}, [x_with("", 3)], 4), False),
        (etcd_range({"Revision": 1}, [], 4), True),
        (etcd_range({"Revision": 2}, [x_with("a", 2)], 4), True),
        (etcd_range({"Revision": 3}, [x_with("b", 3)], 4), True),
        (etcd_range({"Revision": 3}, [x_with("a", 2)], 4), False),
        (etcd_range({"Revision": 2}, [x_with("c", 4)], 4), False),
        (etcd_range({"Revision": 2}, [x_with("a", 2)], 3), False),
        (etcd_range({"Revision": 9}, [x_with("c", 4)], 4), "an answer from the earlier revision 4"),
        (etcd_range({}, [x_with("c", 4, Version=3)], 4), True),
        (etcd_range({}, [x_with("c", 4, Version=2)], 4), False),
        (etcd_range({}, [x_with("c", 4), x_with("b", 3)], 4), False),
        (etcd_range({}, [x_with("c", 4)], 4, Count=0), False),
        (etcd_range({"End": "\0"}, [x_with("c", 4)], 4), True),
        (etcd_range({"CountOnly": True}, [], 4), "line 4: etcd's field 'CountOnly' cannot be checked"),
        (etcd_request({"Type": "range", "Range": {"Start": "x", "Revision": 2}}, {"ClientError": "old"}, 90), True),
        (etcd_request({"Type": "leaseGrant"}, {"Revision": 4}, 90), True),
        (etcd_request({"Type": "leaseGrant"}, {"Revision": 2}, 90), False),
        (etcd_request({"Type": "range"}, {"Revision": 4}, 90), "line 4: it does not have the form"),
        (etcd_put("d", 90, 5, Txn={"Results": [{}, {}]}), "one result for each operation"),
        (etcd_put("d", 90, 0, Persisted=True), "not recorded by a client"),
    ],
)
def test_all_that_etcd_has_answered_is_checked_or_refused(tmp_path, last, said):
    verdict = judged(tmp_path, "\n".join([etcd_put("a", 10, 2), etcd_put("b", 20, 3), etcd_put("c", 30, 4), last]))
    assert verdict is said or (isinstance(said, str) and said in str(verdict)), verdict


def test_a_history_of_etcd_names_the_requests_that_it_leaves_out(tmp_path):
    compact = etcd_request({"Type": "compact", "Compact": {"Revision": 2}}, {"Revision": -1}, 20)
    assert judged(tmp_path, f"{etcd_put('a', 10, 2)}\n{compact}") is True
    assert "without 1 request to compact" in History.load(tmp_path / "history").source


def etcd_list(values: list[str], call: int, revision: int) -> str:
    """Return a read of all keys from a to z. It finds x with this value from revision 2, or nothing."""
    found = [{"Key": "x", "Value": {"Value": value}, "ModRevision": 2} for value in values]
    answer = {"Range": {"KVs": found, "Count": len(found)}, "Revision": revision}
    return etcd_request({"Type": "range", "Range": {"Start": "a", "End": "z"}}, answer, call)


@pytest.mark.parametrize(
    ("after_the_put", "is_linearizable"),
    [
        ([etcd_delete_if({"ExpectedRevision": 2}, True, 20, 3), etcd_list([], 30, 3)], True),
        ([etcd_delete_if({"ExpectedVersion": 1}, True, 20, 3), etcd_list([], 30, 3)], True),
        ([etcd_delete_if({"ExpectedRevision": 1}, False, 20, 2), etcd_list(["a"], 30, 2)], True),
        ([etcd_delete_if({"ExpectedRevision": 1}, True, 20, 3)], False),
        ([etcd_delete_if({"ExpectedVersion": 2}, True, 20, 3)], False),
        ([etcd_delete_if({"ExpectedRevision": 2}, False, 20, 2)], False),
        ([etcd_delete_if({"ExpectedRevision": 2}, True, 20, 3), etcd_list(["a"], 30, 3)], False),
        ([etcd_list([], 20, 2)], False),
    ],
)
def test_conditions_deletions_and_ranges_of_etcds_robustness_tests(tmp_path, after_the_put, is_linearizable):
    assert judged(tmp_path, "\n".join([etcd_put("a", 10, 2), *after_the_put])) is is_linearizable
