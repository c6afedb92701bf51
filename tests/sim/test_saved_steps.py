"""A saved step has only what it changed, and every value is written once."""

import json
from dataclasses import replace

import pytest

from raft_lab import AppendEntries, Cluster, Command, Configuration, Entry, Noop, RequestVote, Server
from raft_lab.base.values import FrozenMap
from raft_lab.raft import Accepted, Log, Machine, Message, Outcome, Snapshot, State
from raft_lab.raft.messages import VoteWithEntries
from raft_lab.raft.state import Disk
from raft_lab.sim.saved.outcomes import pack_changes, pack_outcome, unpack_changes, unpack_outcome
from raft_lab.sim.saved.recorded import Reader, Writer, pack, play_back, unpack

A, B, C, D = (Entry(term, Command(op)) for term, op in zip((1, 1, 2, 3), "abcd", strict=True))
TWO = Snapshot(Configuration(frozenset({"S1", "S2"})), 2, 1)
THREE = replace(TWO, last_included_index=3)
BEFORE = State("S1", 1, None, Log(TWO, [A, B]))
REQUEST = RequestVote("S1", "S2", 2, 4, 1)


def as_it_is(value, _kind=None):
    return value


CHANGES = {
    "nothing": ({}, {}),
    "term and vote": ({"current_term": 2, "voted_for": "S1"}, {"current_term": 2, "voted_for": "S1"}),
    "an equal copy": ({"machine": Machine()}, {}),
    "an equal value of another type": ({"current_term": True}, {"current_term": True}),
    "a new entry": ({"log": Log(TWO, [A, B, C])}, {"log": [{"kept": 4}, C]}),
    "a replaced entry": ({"log": Log(TWO, [A, C])}, {"log": [{"kept": 3}, C]}),
    "no entry left": ({"log": Log(TWO)}, {"log": [{"kept": 2}]}),
    "a snapshot": ({"log": Log(THREE, [B])}, {"log": [THREE, B]}),
    "a waiting message": ({"waiting": (REQUEST,)}, {"waiting": [REQUEST]}),
    "an unfinished write": (
        {"log": Log(TWO, [A, C]), "disk": Disk(7, "S2", BEFORE.log)},
        {"log": [{"kept": 3}, C], "disk": [7, "S2", [{"kept": 3}, B]]},
    ),
}


@pytest.mark.parametrize(("changed", "packed"), CHANGES.values(), ids=CHANGES)
def test_only_the_changes_of_a_state_are_written(changed, packed):
    after = replace(BEFORE, **changed)
    assert pack_changes(BEFORE, after, as_it_is) == packed
    assert unpack_changes(BEFORE, packed, as_it_is) == after
    assert unpack_changes(after, pack_changes(after, BEFORE, as_it_is), as_it_is) == BEFORE


def test_a_step_is_its_changes_its_messages_its_timer_and_its_answers():
    busy = Outcome(replace(BEFORE, current_term=2), (REQUEST,), True, (Accepted(5, 2),))
    for outcome, packed in [
        (Outcome(BEFORE), [None, [], False, []]),
        (busy, [{"current_term": 2}, [REQUEST], True, [Accepted(5, 2)]]),
    ]:
        assert pack_outcome(BEFORE, outcome, as_it_is) == packed
        assert unpack_outcome(BEFORE, packed, as_it_is) == outcome


FORGED = {
    "from an earlier name": [None, [replace(REQUEST, src="S0")], False, []],
    "from a later name": [None, [REQUEST, replace(REQUEST, src="S3")], False, []],
    "to itself": [None, [replace(REQUEST, dst="S1")], False, []],
    "a number for the timer": [None, [], 1, []],
    "another name": [{"id": "S2"}, [], False, []],
    "entries of the snapshot": [{"log": [{"kept": 1}]}, [], False, []],
    "entries that it never had": [{"log": [{"kept": 5}]}, [], False, []],
    "half an entry": [{"log": [{"kept": 4.0}]}, [], False, []],
}


@pytest.mark.parametrize("packed", FORGED.values(), ids=FORGED)
def test_a_step_that_no_server_can_take_is_refused(packed):
    with pytest.raises(ValueError, match=r"from itself to others|not something that a step can change|not a position"):
        unpack_outcome(BEFORE, packed, as_it_is)


# --- The table of values --------------------------------------------------------------------------------


def reader_of(write: Writer) -> Reader:
    return Reader(json.loads(json.dumps(write.values)))


def test_a_value_is_written_once_and_numbers_and_names_stand_for_themselves():
    write = Writer()
    assert [write(value) for value in (A, B, 7, "S1", None, replace(A), B)] == [0, 1, 7, "S1", None, 0, 1]
    read = reader_of(write)
    assert (read(1, Entry), read(7, int), read("S1", str | None), len(write.values)) == (B, 7, "S1", 2)
    assert read(0, Entry) is read(0, Entry)


@pytest.mark.parametrize("kind", [FrozenMap, Machine])
def test_data_with_one_and_with_true_are_two_values(kind):
    write = Writer()
    numbers = [write(kind(FrozenMap({"x": value}))) for value in (1, True)]
    again = [reader_of(write)(number, FrozenMap[str, int] if kind is FrozenMap else kind) for number in numbers]
    assert [type(getattr(value, "data", value)["x"]) for value in again] == [int, bool]


@pytest.mark.parametrize(
    ("entries", "ranges"),
    [
        ((), []),
        ((A, B, C, D), [(0, 4)]),
        ((B, C), [(1, 2)]),
        ((A, B, D), [(0, 2), (3, 1)]),
        ((C, D, A, B), [(2, 2), (0, 2)]),
        ((A, A, D, B, C), [(0, 1), (0, 1), (3, 1), (1, 2)]),
    ],
    ids=range(6),
)
def test_a_message_refers_to_its_entries_by_ranges_of_numbers(entries, ranges):
    for message in (AppendEntries("S1", "S2", 3, 0, 0, entries, 0), VoteWithEntries("S1", "S2", 3, True, entries)):
        write = Writer()
        for entry in (A, B, C, D):
            write(entry)
        assert write(message) == 4
        assert write.values[4]["entries"] == ranges
        assert reader_of(write)(4, Message) == message


@pytest.mark.parametrize("ranges", [[(0, 3)], [(0, 1)] * 4], ids=["a long range", "many ranges"])
def test_a_small_file_cannot_describe_a_huge_message(ranges):
    write = Writer()
    number = write(AppendEntries("S1", "S2", 1, 0, 0, (Entry(1, Noop()),), 0))
    write.values[number]["entries"] = ranges
    with pytest.raises(ValueError, match="more entries than there are values"):
        reader_of(write)(number, Message)


def test_a_message_may_have_as_many_entries_as_there_are_other_values():
    write = Writer()
    message = AppendEntries("S1", "S2", 1, 0, 0, (A, B, C, A), 0)
    number = write(message)
    assert reader_of(write)(number, Message) == message


@pytest.mark.parametrize("number", [-1, True, "0", None])
def test_a_value_is_named_by_its_position(number):
    write = Writer()
    write(A), write(B)
    with pytest.raises(TypeError, match="expected the number of a value"):
        reader_of(write)(number, Entry)


# --- Playing a step back --------------------------------------------------------------------------------


def packed_and_played_back(cluster: Cluster) -> list:
    """Check that every step can be played back, and return the packed steps."""
    write = Writer()
    packed = json.loads(json.dumps([pack(step, write) for step in cluster.history[1:]]))
    read = reader_of(write)
    for step, data in zip(cluster.history[1:], packed, strict=True):
        world = step.parent.world
        outcome = unpack(world, step.action, data, read)
        assert play_back(world, step.action, outcome, step.schedule.now_us) == step.transition
    return packed


def has_machine(changes) -> bool:
    return "machine" in (changes or {}).get("patches", {})


def test_every_kind_of_step_is_played_back_and_a_machine_that_follows_from_the_log_is_left_out():
    cluster = Cluster(3)
    cluster.elect("S1")
    cluster.deliver_all()
    cluster.crash("S3")
    for op in ("add x a", "add x b", "add x c"):
        cluster.propose(op)
    cluster.drop("S1", "S3")
    cluster.deliver_all()
    cluster.compact("S1")
    cluster.wipe("S3")
    cluster.reconfigure(learners={"S4"})
    cluster.deliver_all()
    cluster.switch("slow disk", on=True)
    cluster.timeout("S2")
    cluster.write_disk("S2")
    cluster.crash("S1")
    cluster.restart("S1")
    assert cluster["S4"].machine.data == {"x": "abc"}

    for step, data in zip(cluster.history[1:], packed_and_played_back(cluster), strict=True):
        if step.action.verb in ("drop", "swap"):
            assert data == []
        elif step.action.verb == "boot":
            assert [list(part) for part in data] == [["new"]]
        else:
            assert not has_machine(data[0])


def test_a_machine_that_does_not_follow_from_the_log_is_written():
    class SkipsCommands(Server):
        def on_heartbeat_timeout(self):
            self.log = self.log.append(Entry(1, Command("set x 1")))
            self.commit_index = self.last_applied = self.log.last_index

        def on_quorum_timeout(self):
            self.machine = Machine({"y": "1"})

    cluster = Cluster(1, server=SkipsCommands)
    cluster.checks_invariants = False
    cluster.timeout("S1")
    cluster.heartbeat("S1")
    cluster.check_quorum("S1")
    assert [has_machine(changes) for changes, *_ in packed_and_played_back(cluster)] == [False, True, True]


def test_a_step_is_played_back_without_the_handlers_of_today(monkeypatch):
    cluster = Cluster(1, server=type("Mine", (Server,), {}))
    cluster.timeout("S1")
    cluster.crash("S1")
    cluster.restart("S1")
    cluster.boot("S2")
    for method in ("step", "crashed", "initial"):
        monkeypatch.setattr(cluster.world.behaviour, method, None)
    packed_and_played_back(cluster)


def test_if_todays_state_machine_fails_on_an_entry_of_an_old_file_the_data_stays_as_it_was(monkeypatch):
    cluster = Cluster(1, server=type("Mine", (Server,), {}))
    cluster.timeout("S1")
    step, write = cluster.propose("set x 1").step, Writer()
    data = pack(step, write)
    before = step.parent.world
    monkeypatch.setattr(before.behaviour, "apply_command", lambda *_: 1 / 0)
    after = unpack(before, step.action, data, Reader(reader_of(write)._values, has_short_reads=False)).state
    assert (after.last_applied, after.machine) == (2, before.servers["S1"].machine)


def test_a_machine_follows_from_the_applied_entries_even_if_more_are_committed():
    class AppliesLate(Server):
        def on_heartbeat_timeout(self):
            self.log = self.log.append(Entry(1, Command("add x a")))
            self.commit_index = self.log.last_index

        def on_quorum_timeout(self):
            self.last_applied += 1
            self.apply_command(self.log.entry(self.last_applied).value)

    cluster = Cluster(1, server=AppliesLate)
    cluster.checks_invariants = False
    for call in (cluster.timeout, cluster.heartbeat, cluster.heartbeat, cluster.check_quorum, cluster.check_quorum):
        call("S1")
    assert cluster["S1"].machine.data == {"x": "aa"}
    assert not any(has_machine(changes) for changes, *_ in packed_and_played_back(cluster))
