"""What `Cluster(logs=…)` makes of the logs, and what it warns about."""

import warnings

import pytest

from raft_lab import Command, Entry, Paxos, Server, Shop, UnknownName, without
from raft_lab.raft import Noop
from raft_lab.sim.given_logs.start import world_with_logs

IMPOSSIBLE, NEEDS_NO_NO_OPS = "1 / 2", "1 1 2 2 / 1 1 2 2 / 1 3"


def logs_of(written, names=None, server=Server):
    world = world_with_logs(written, names, server, warns=False)
    return {name: [entry for _, entry in state.log] for name, state in world.servers.items()}


def lengths(written, names=None):
    return {name: len(log) for name, log in logs_of(written, names).items()}


def warnings_about(written, names=None, server=Server, warns=True):
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("always")
        world_with_logs(written, names, server, warns=warns)
    return [str(warning.message) for warning in caught]


def test_bare_terms_get_commands_that_the_state_machine_understands():
    assert logs_of("1 3") == {"S1": [Entry(1, Command("set x 1")), Entry(3, Command("set x 2"))]}
    assert logs_of("1 3", server=Shop) == {"S1": [Entry(1, Noop()), Entry(3, Noop())]}


def test_logs_with_commands_or_without_entries_have_five_servers_and_bare_terms_as_many_as_there_are_logs():
    for logs in ({"S1": [(1, "a")]}, {"S1": [[1, "a"]]}, {"S1": [Entry(1, Noop())], "S2": ""}, {"S1": []}, {}):
        assert len(lengths(logs)) == 5
    for logs in ({"S1": [1], "S2": []}, {"S1": "1", "S2": []}, {"S1": iter([1]), "S2": []}, [[1], []]):
        assert lengths(logs) == {"S1": 1, "S2": 0}


def test_an_entry_with_a_command_decides_the_form_of_all_logs():
    with pytest.raises(ValueError, match=r"a \(term, command\) pair"):
        lengths({"S1": [(1, "a"), 1]})
    with pytest.raises(ValueError, match="is not a term"):
        lengths({"S1": [(1, "a")], "S2": "1"})


def test_logs_without_names_go_to_the_servers_in_their_order():
    assert lengths("1 1 / 1", ("b", "a")) == {"b": 2, "a": 1}
    assert lengths("1 1 / 1", ("b", "a", "c")) == {"b": 2, "a": 1, "c": 0}
    assert lengths("1 1 / 1", ("S2", "S1")) == {"S1": 2, "S2": 1}
    with pytest.raises(ValueError, match="there are 3 logs, but only 2 servers"):
        lengths("1 / 1 / 1", ("a", "b"))
    for name in ("S2", "A"):
        with pytest.raises(UnknownName, match=f"no server '{name}'"):
            lengths({name: [1]}, ("a", "b"))


def test_a_cluster_needs_every_log():
    with pytest.raises(ValueError, match="needs the log of S2"):
        lengths("1 / ?")


def test_five_servers_get_a_warning_only_if_their_number_is_a_guess_and_some_have_no_log():
    logs = {f"S{number}": [(1, "a")] for number in range(1, 5)}
    [warning] = warnings_about(logs)
    assert "S5 will start without entries" in warning
    assert warnings_about(logs, ("S1", "S2", "S3", "S4", "S5")) == warnings_about(logs | {"S5": []}) == []


@pytest.mark.parametrize(
    ("written", "words"),
    [
        ("S1 (leader): 1", "is called a leader"),
        ("S1 (leader of term 1): 1", "is called a leader"),
        ("S1 (slow): 1", "ignores the remark 'slow'"),
        (IMPOSSIBLE, 'say nothing about Raft. To see why, call examine("1 / 2")'),
        (NEEDS_NO_NO_OPS, "only if a new leader appends no entry"),
        ({"S1": []}, "five servers"),
    ],
)
def test_each_warning_can_be_turned_off(written, words):
    [warning] = warnings_about(written)
    assert words in warning
    assert warnings_about(written, warns=False) == []


def test_only_a_proof_about_these_servers_is_worth_a_warning():
    no_no_ops = without(Server, "no-op")
    [warning] = warnings_about("1 / 2 / 3 / -", server=no_no_ops)
    assert warning.endswith('To see why, call examine("1 / 2 / 3 / -").')
    assert warnings_about(NEEDS_NO_NO_OPS, server=no_no_ops) == []
    assert warnings_about([[201], [202]]) == []  # too large for the search
    for server in (Paxos, without(Server, "election restriction")):
        assert warnings_about(IMPOSSIBLE, server=server) == []
