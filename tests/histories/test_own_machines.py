"""A history remembers the state machine of its servers, and is never judged against another one."""

from dataclasses import replace

import pytest

from raft_lab import Cluster, History, HistoryError, Operation, Server, check_linearizable, history_of
from raft_lab.histories.models import machine


class Bank(Server):
    def apply(self, data, op):
        data["ada"] = data.get("ada", 0) + len(op)
        return data, data["ada"]


def after(command, server=Bank):
    cluster = Cluster(1, server=server)
    cluster.run_until(leader=True)
    cluster.run_until(cluster.propose(command))
    cluster.run_until(cluster.read())
    return cluster


def saved_and_loaded(history, folder):
    history.save(folder / "history.json")
    return History.load(folder / "history.json")


@pytest.mark.parametrize("command", ["deposit ada 5", "set ada 5", "set  ada 5", "get ada "])
def test_every_form_of_a_history_is_judged_against_the_servers_own_apply(command, tmp_path):
    cluster = after(command)
    for subject in (cluster, history_of(cluster), cluster.operations):
        assert check_linearizable(subject)

    loaded = saved_and_loaded(cluster.operations, tmp_path)
    assert check_linearizable(loaded, machine(Bank))
    with pytest.raises(HistoryError, match=r"machine\(Bank\)"):
        check_linearizable(saved_and_loaded(loaded, tmp_path))


def test_a_history_that_does_not_name_its_machine_gets_no_verdict_on_unknown_commands():
    history = after("deposit ada 5").operations
    for nameless in (History(history.operations), replace(history, machine="", behaviour=None)):
        with pytest.raises(HistoryError, match="does not name"):
            check_linearizable(nameless)


@pytest.mark.parametrize("first", ["a", "b"])
def test_the_order_of_a_dict_counts_if_apply_uses_it(first):
    class Line(Server):
        def apply(self, data, op):
            return (data, next(iter(data))) if op == "first" else (data | {op: True}, None)

    joins = [Operation(name, "command", None, name, called=0, returned=1) for name in "ab"]
    question = Operation("c", "command", None, "first", called=2, returned=3, result=first)
    assert check_linearizable(History([*joins, question]), machine(Line))


def test_a_saved_history_of_the_standard_machine_needs_no_class(tmp_path):
    assert check_linearizable(saved_and_loaded(after("hello", Server).operations, tmp_path))


def test_a_machine_that_is_passed_in_begins_with_the_data_of_the_history(tmp_path):
    later = Cluster.at(after("deposit ada 5").world)
    later.run_until(later.read())
    assert check_linearizable(saved_and_loaded(later.operations, tmp_path), machine(Bank))


def test_a_saved_history_keeps_the_order_of_its_first_data(tmp_path):
    class Cache(Server):
        def apply(self, data, op):
            data.setdefault("shelves", [{"b": 1, "a": 1}])
            data[op] = True
            return data, [*data, *data["shelves"][0]]

    later = Cluster.at(after("a", Cache).world)
    later.run_until(later.propose("c"))
    assert check_linearizable(saved_and_loaded(later.operations, tmp_path), machine(Cache))


def test_answers_from_before_a_swap_are_not_blamed_on_the_new_apply(tmp_path):
    cluster = after("set x 1", Server)
    cluster.swap(Server, rules=["pre-vote"])
    assert cluster.operations.machine == "standard"
    cluster.swap(Bank)
    loaded = saved_and_loaded(cluster.operations, tmp_path)
    for verdict in (check_linearizable(cluster), check_linearizable(loaded, machine(Bank))):
        assert verdict.linearizable is None
        assert "A swap changed" in str(verdict)


def test_a_reply_that_does_not_equal_itself_is_not_accused():
    server = type("Mean", (Server,), {"apply": lambda _, data, _op: (data, ("mean", float("nan")))})
    assert check_linearizable(after("mean", server)).linearizable
