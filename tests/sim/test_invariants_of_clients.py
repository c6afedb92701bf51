"""The invariants about state machines, snapshots, reads and replies, at their boundaries. See `made_up_states.py`."""

from dataclasses import replace

import pytest

from raft_lab import Command, Entry, Log, Server, Shop, Ticket
from raft_lab.raft import Applied, Machine, Noop, ReadDone
from raft_lab.raft.machine import Session
from raft_lab.raft.state import Accepted
from raft_lab.sim.actions import Read
from sim.made_up_states import history, leader, names, server, step, why, why_among

WRONG = Machine({"x": "wrong"})


class OwnProgram(Server):
    def apply(self, data, op):
        return super().apply(data, op)


def test_a_state_machine_is_compared_with_every_state_that_the_run_still_knows():
    log, ghosts = "1a 1b 1c 1d 1e 1f", history("1a 1b | 1c 1d")
    for applied in range(7):
        assert not why("State Is the Fold", server("S1", log, commit=6, applied=applied), ghosts)
        reason = why("State Is the Fold", server("S1", log, commit=6, applied=applied, machine=WRONG), ghosts)
        assert f"up to entry {applied}," in reason if 2 <= applied <= 4 else reason is None


def test_each_field_of_a_snapshot_is_compared_with_the_committed_entries():
    def with_snapshot(committed="1a | 2{1234} 3b 4{123}", **changes):
        state = server("S1", "1a 2{1234} |")
        return why(
            "Snapshot Is the Prefix",
            replace(state, log=Log(replace(state.log.snapshot, **changes))),
            history(committed),
        )

    assert not with_snapshot()
    assert not with_snapshot("1a 2{1234}")
    assert "entry 2, but the last committed entry is 1" in with_snapshot("1a")
    for term in (1, 3):
        assert f"entry 2 of term {term}, but that entry is of term 2" in with_snapshot(last_included_term=term)
    reason = with_snapshot("1a 2b 2{1234}")
    assert (reason.endswith("not the configuration at entry 2."), set(reason.servers)) == (True, names("1234"))
    assert with_snapshot(machine=WRONG).endswith("the result of the entries up to 2.")
    assert not any(with_snapshot(forgotten, machine=WRONG) for forgotten in ("1a 2{1234} |", "1a 2{1234} 3b |"))
    assert not why("Snapshot Is the Prefix", server("S1", "1a 1b |"), history("1a 1b 1c"))


def reads(index, value, *, began_at=0, name="r1", behaviour=Server):
    answers = (Accepted(1, 1), ReadDone(name, index, {"x": value}))
    ghosts = history("1a 1b | 1c 1d", reads={"r1": began_at})
    return why("Fresh Reads", step(leader("S1"), ghosts=ghosts, behaviour=behaviour, answers=answers))


def test_a_read_includes_everything_that_was_committed_when_it_began():
    assert not reads(3, "c", began_at=3)
    assert not reads(4, "d", began_at=3)
    assert reads(2, "b", began_at=3) == "S1 answered a read as of entry 2, but entry 3 was already committed."
    assert not reads(2, "wrong", began_at=3, name="a local read")


def test_a_read_returns_the_committed_state_at_its_index_if_the_run_still_knows_that():
    assert not reads(1, "wrong")
    assert not reads(2, "b")
    for index in (2, 3, 4):
        assert reads(index, "wrong").endswith(f"not the state at entry {index}.")
    assert reads(5, "d")
    assert not reads(3, "wrong", behaviour=OwnProgram)  # "Same Data" reports this


def committed(*values, behaviour=Server):
    """Return the ghosts of a run that has forgotten entry 1, and has committed these values after it."""
    return history("1- |").commit(tuple(Entry(1, value) for value in values), 1, behaviour)


def replies(ghosts, index, reply, behaviour=Server):
    answers = (Accepted(1, 1), Applied(index, Command("any"), reply))
    return why("Stored Reply", step(leader("S1"), ghosts=ghosts, behaviour=behaviour, answers=answers))


def test_a_reply_is_the_result_of_a_committed_command():
    ghosts = history("1a | 1b 1c")
    assert not replies(ghosts, 1, "forgotten")
    assert not replies(ghosts, 2, "b")
    assert not replies(ghosts, 3, "c")
    assert replies(ghosts, 2, "a") == "S1 replied 'a' to the command in entry 2, but the command returned 'b'."
    assert replies(ghosts, 3, "z") == "S1 replied 'z' to the command in entry 3, but the command returned 'c'."
    assert replies(ghosts, 4, "d") == "S1 replied to the command in entry 4, which is not committed."


def test_a_repeated_command_gets_the_reply_of_its_first_entry():
    opened = [Command("", client) for client in ("ada", "ben", "cleo")]
    others = [Noop(), Command("add x a", "ada", 1), Command("add x c", "cleo", 1)]
    first, second = Command("add x 1", "ben", 1), Command("add x 2", "ben", 2)
    ghosts = committed(*opened, *others, first, first, second, first, opened[0])  # entries 2 to 12
    assert replies(ghosts, 8, "?").endswith("but the command returned 'ac1'.")
    assert not replies(ghosts, 9, "ac1")
    assert replies(ghosts, 9, "ac11").endswith("was sent before, in entry 8, and returned 'ac1'.")
    assert not any(replies(ghosts, 11, reply) for reply in ("ac1", "z"))  # the client has moved on
    assert "sent before, in entry 2," in replies(ghosts, 12, "?")


def test_a_command_without_a_session_is_never_a_repetition():
    ghosts = committed(Command("add x 1"), Command("add x 1"), Noop())
    assert replies(ghosts, 3, "1").endswith("but the command returned '11'.")
    assert replies(ghosts, 4, "1").endswith("but the command returned None.")


def test_a_wrong_ticket_is_described_in_words():
    reason = replies(committed(Command("buy 14 Ben"), behaviour=Shop), 2, Ticket(15, "Ben"), Shop)
    assert reason.startswith("S1 replied with a ticket for seat 15 to")
    assert reason.endswith("returned a ticket for seat 14.")


def test_a_leader_answers_by_its_lease_only_while_no_later_term_has_a_leader():
    def read(other, how="lease", answers=(Accepted(1, 1), ReadDone("r1", 0, {}))):  # noqa: B008
        return why_among("Lease", step(leader("S1", term=2), action=Read("S1", "r1", how), answers=answers), other)

    successor = leader("S2", term=3)
    reason = read(successor)
    assert (reason, reason.servers) == ("S1 used its lease of term 2, but S2 already leads a later term.", ("S1", "S2"))
    assert not any(read(other) for other in (leader("S2", term=1), server("S2", term=3)))
    assert not any(read(successor, how) for how in ("local", "read-index"))
    assert not read(successor, answers=())
    assert not why_among("Lease", step(leader("S1"), answers=(ReadDone("r1", 0, {}),)), successor)


# A user's own program

LOG = "1a 1b 1c 1d 1e"


def drift(state, *others, ghosts=None, answers=()):
    """Return the difference that "Same Data" finds after a server has applied an entry, without its cause."""
    old = replace(state, last_applied=state.last_applied - 1)
    change = step(old, state, ghosts or history(LOG), behaviour=OwnProgram, answers=answers)
    reason = why_among("Same Data", change, *others)
    return reason and (reason.partition(". OwnProgram")[0], reason.servers)


def with_data(name, data, applied=2, **fields):
    return server(name, LOG, commit=4, applied=applied, machine=Machine(data, **fields))


@pytest.mark.parametrize(
    ("of_s2", "of_s1", "difference"),
    [
        ({"a": 1, "b": 2}, {"a": 1, "b": 3}, "S2 has b = 2, but S1 has b = 3"),
        ({"a": None}, {}, "S2 has a = None, but S1 has no a"),
        ({}, {"a": 1}, "S2 has no a, but S1 has a = 1"),
        ({"a": 1}, 7, "S2 has {'a': 1}, but S1 has 7"),
        (7, {"a": 1}, "S2 has 7, but S1 has {'a': 1}"),
        ("a" * 58, "b" * 30 + "c" * 29, f"S2 has '{'a' * 58}', but S1 has '{'b' * 29}…{'c' * 29}'"),
    ],
)
def test_servers_that_have_applied_the_same_entries_have_the_same_data(of_s2, of_s1, difference):
    assert drift(with_data("S1", of_s1), with_data("S2", of_s2)) == (f"After entry 2, {difference}", ("S2", "S1"))


def test_servers_also_remember_the_same_replies():
    s1, s2 = (with_data(name, {}, sessions={"ada": Session(1, name)}) for name in ("S1", "S2"))
    assert drift(s1, s2)[0] == "After entry 2, S2 and S1 remember different replies to a client"


def test_data_is_compared_only_after_the_same_entries_and_only_if_no_disk_was_lost():
    s1 = with_data("S1", {"x": 1})
    assert not drift(s1, with_data("S2", {}, applied=1), with_data("S3", {}, applied=3))
    assert not drift(s1, with_data("S2", {"x": 1.0}))
    assert not drift(s1, with_data("S2", {}), ghosts=replace(history(LOG), wiped=frozenset({"S2"})))
    assert not why_among("Same Data", step(s1, behaviour=OwnProgram), with_data("S2", {}))
    assert why_among("Same Data", step(with_data("S1", {}, applied=3), s1, behaviour=OwnProgram), with_data("S2", {}))


def test_a_single_server_is_compared_with_a_second_run_of_its_program():
    ghosts = history("1a | 1b 1c")
    for applied in (2, 3):
        expected = f"Applying S1's log up to entry {applied} again gives other data"
        assert drift(with_data("S1", {}, applied), ghosts=ghosts) == (expected, ("S1",))
        assert not drift(server("S1", LOG, commit=4, applied=applied), ghosts=ghosts)
    assert not any(drift(with_data("S1", {}, applied), ghosts=ghosts) for applied in (1, 4))


def test_a_reply_is_compared_with_a_second_run_from_the_first_entry_that_the_run_still_knows():
    def replying(index, reply, state=None):
        answers = (Accepted(1, 1), Applied(index, Command("any"), reply))
        return drift(state or server("S1", LOG, commit=3), server("S2"), ghosts=history("1a | 1b 1c"), answers=answers)

    assert not any(replying(*answer) for answer in ((1, "forgotten"), (2, "b"), (3, "c")))
    for index in (2, 3):
        expected = f"S1 replied '?' to the command in entry {index}, but applying it again gives another reply"
        assert replying(index, "?") == (expected, ("S1",))
    assert not replying(3, "?", with_data("S1", {}, applied=3))  # the next server to apply it will show the drift
