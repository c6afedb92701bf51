"""A user's program in `apply`: ordinary Python works, and a program that lets servers drift apart is told why."""

import datetime
import random
import time
from collections import Counter, defaultdict, deque

import pytest

from raft_lab import Cluster, HandlerError, RaftLabError, Server, explore, fuzz
from raft_lab.check.compare.purity import impurity
from raft_lab.view.lab.encoding.frames import frame


class Bank(Server):
    example_commands = ["deposit ada 5", "withdraw ada 8"]

    def apply(self, data, op):
        verb, who, amount = op.split()
        balance = data.get(who, 0) + (int(amount) if verb == "deposit" else -int(amount))
        if balance < 0:
            return data, "refused"
        data[who] = balance
        return data, balance


class Lock(Server):
    first_data = {"queue": [], "seen": set()}

    def apply(self, data, op):
        verb, who = op.split()
        data["seen"].add(who)
        if verb == "lock":
            data["queue"].append(who)
        else:
            data["queue"].remove(who)
        return data, data["queue"]


def program(function, **attributes):
    return type("Mine", (Server,), {"apply": function, **attributes})


def after(server, *commands):
    """Return a cluster that has applied these commands everywhere, and their results."""
    cluster = Cluster(3, server=server)
    cluster.run_until(leader=True)
    proposals = [cluster.propose(command) for command in commands]
    cluster.run(200)
    return cluster, [proposal.result for proposal in proposals]


def test_a_bank_changes_a_plain_dict_and_the_caller_sees_its_replies():
    cluster, results = after(Bank, "deposit ada 5", "withdraw ada 8", "withdraw ada 2")
    assert results == [5, "refused", 3]
    assert [cluster[name].machine.data for name in cluster] == [{"ada": 3}] * 3
    assert (cluster.violations, cluster.modified) == ([], "")


def test_a_result_appears_with_the_commit_and_goes_with_back():
    cluster, _ = after(Bank)
    proposal = cluster.propose("deposit ada 5")
    assert proposal.result is None
    cluster.run(100)
    assert repr(proposal).endswith("committed, entry 2 of term 1, result 5>")
    cluster.goto(proposal.step)
    assert (proposal.result, cluster["S1"].machine.data) == (None, {})


def test_lists_and_sets_stay_what_they_are_in_snapshots_and_files(tmp_path):
    cluster, results = after(Lock, "lock ada", "lock ben")
    assert results == [["ada"], ["ada", "ben"]]
    for name in cluster:
        cluster.compact(name), cluster.crash(name), cluster.restart(name)
    cluster.save(tmp_path / "run.json")

    loaded = Cluster.load(tmp_path / "run.json", Lock)
    loaded.run_until(leader=True)
    unlock = loaded.propose("unlock ada")
    loaded.run(200)
    assert (unlock.result, loaded.differs, loaded.violations) == (["ben"], "", [])
    assert Lock.first_data == {"queue": [], "seen": set()}


def count(_server, data, op):
    data[op] += 1
    return data, data[op]


def push(_server, data, op):
    data.append(op)
    return data, len(data)


@pytest.mark.parametrize(
    "server",
    [
        program(count, first_data=Counter()),
        program(count, first_data=defaultdict(int)),
        program(push, first_data=[]),
        program(push, first_data=deque()),
        program(lambda _, data, _op: (data + 1, data + 1), first_data=0),
        program(lambda _, data, op: (data.with_item(op, data.get(op, 0) + 1), data.get(op, 0) + 1)),
        program(lambda _, data, _op: (data | {data}, len(data) + 1), first_data=frozenset()),
    ],
    ids=["Counter", "defaultdict", "list", "deque", "number", "with_item", "a frozenset"],
)
def test_other_kinds_of_data_work(server):
    cluster, results = after(server, "a", "a", "a")
    assert (results, cluster.violations) == ([1, 2, 3], [])


def test_a_large_dict_keeps_its_order_and_its_past():
    def move_to_end(_server, data, op):
        data[op] = [*data.pop(op, []), op]
        return data, None

    cluster, _ = after(program(move_to_end, first_data={f"k{number}": [] for number in range(100)}), "k3", "new", "new")
    assert list(cluster["S1"].machine.data.items())[-2:] == [("k3", ["k3"]), ("new", ["new", "new"])]
    assert cluster.history[0].world.servers["S1"].machine.data["k3"] == []


def test_a_program_without_a_reply_may_return_only_its_data_or_nothing():
    for server in (program(lambda _, data, op: data.update({op: 1})), program(lambda _, d, op: d.update({op: 1}) or d)):
        cluster, results = after(server, "a")
        assert (cluster["S1"].machine.data, results) == ({"a": 1}, [None])


class Account:
    def __init__(self):
        self.balance = 0


@pytest.mark.parametrize(
    ("function", "advice"),
    [
        (lambda _, _data, _op: "ok", "Write: return data, reply"),
        (lambda _, _data, _op: {"ok": 1, "why": ""}, "Write: return data, reply"),
        (lambda _, _data, op: ({op: Account()}, None), "cannot keep an object of the class Account"),
    ],
)
def test_what_cannot_work_is_explained(function, advice):
    with pytest.raises(HandlerError, match=advice):
        after(program(function), "a")


# Drifting apart


class Lottery(Server):
    def apply(self, data, op):
        data[op] = random.getrandbits(64)
        return data, data[op]


@pytest.mark.parametrize(
    ("server", "cause"),
    [
        (Lottery, "Lottery uses random numbers, and each server draws its own."),
        (program(lambda _, _data, op: ({op: time.perf_counter_ns()}, 0)), "reads a clock"),
        (program(lambda server, _data, op: ({op: server.now}, 0)), "reads a clock"),
        (program(lambda server, _data, op: ({op: server.id}, 0)), "differs from server to server."),
    ],
    ids=["random", "time", "now", "id"],
)
def test_drift_is_shown_with_values_that_servers_have_and_with_its_cause(server, cause):
    cluster, _ = after(server, "draw")
    assert {violation.invariant for _, violation in cluster.violations} == {"Same Data"}
    _, violation = cluster.violations[0]
    assert cause in violation.reason
    for name in violation.servers:
        assert f"{name} has draw = {cluster[name].machine.data['draw']!r}" in violation.reason


def test_the_lab_shows_the_data_and_offers_a_command_that_the_program_knows():
    picture = frame(after(Lottery, "draw")[0].now)
    assert len({server["data"] for server in picture["servers"].values()}) == 3
    assert (picture["disaster"]["stamp"], picture["command"]) == ("DRIFTED APART", "draw")
    assert frame(after(Bank)[0].now)["command"] == "deposit ada 5"


def test_drift_is_found_in_a_reply_and_on_a_single_server():
    cluster, _ = after(program(lambda _, data, _op: (data, random.getrandbits(64))), "draw")
    [(_, violation)] = cluster.violations
    assert "but applying it again gives another reply. Mine uses random numbers" in violation.reason

    alone = Cluster(1, server=Lottery)
    alone.elect("S1")
    assert "again gives other data" in alone.propose("draw").step.violations[0].reason


def test_a_value_that_does_not_equal_itself_is_no_drift():
    assert after(program(lambda _, _data, op: ({op: float("nan")}, None)), "a")[0].violations == []


def test_data_and_reply_in_the_wrong_order_get_a_warning():
    with pytest.warns(UserWarning, match="Did you mean: return data, reply"):
        after(program(lambda _, data, _op: ("ok", data)), "a")


# Searches and random runs


@pytest.mark.parametrize(
    "result",
    [
        lambda op: datetime.date.fromisoformat(op).year,
        lambda op: time.strftime("%Y", time.gmtime(len(op))),
        lambda op: random.Random(op).randrange(10),
    ],
    ids=["a date", "a time", "a seed"],
)
def test_a_time_or_a_seed_from_the_command_is_harmless(result):
    server = program(lambda _, _data, op: ({op: result(op)}, None), example_commands=["2026-05-04"])
    assert impurity(server) == ""


def test_data_outside_the_dict_is_named():
    def deposit(server, data, op):
        server.accounts[op] = server.accounts.get(op, 0) + 5
        return data, server.accounts[op]

    assert "changes accounts (an attribute of the class Mine)" in impurity(program(deposit, accounts={}))


@pytest.mark.slow
def test_a_short_run_has_the_command_that_fails():
    server = program(lambda _, data, op: (data, data[op.split()[1]]), example_commands=["get bob"])
    assert "KeyError: 'bob'" in fuzz(server, seeds=2, progress=False).counterexample.violation.reason


@pytest.mark.slow
def test_fuzz_and_explore_send_the_example_commands():
    report = fuzz(Bank, seeds=4, progress=False)
    assert (report.is_wrong, report.runs) == (False, 4)
    is_rich = lambda world: world.servers["S1"].machine.data.get("ada") == 10  # noqa: E731
    assert explore(Cluster(1, server=Bank), commands=2, until=is_rich).found


@pytest.mark.slow
def test_fuzz_names_the_cause_of_drift():
    assert "each server draws its own (random.getrandbits). So its servers can drift apart" in str(
        fuzz(Lottery, progress=False)
    )


@pytest.mark.slow
def test_without_examples_fuzz_does_not_blame_a_program_for_the_usual_commands():
    with pytest.raises(RaftLabError, match="example_commands = "):
        fuzz(Lock, progress=False)
