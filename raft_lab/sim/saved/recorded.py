"""Steps as they happened: written next to their actions, and played back without asking today's handlers.

Every value is written once, and steps refer to it by its number. So a log entry in many messages takes little space.
"""

import json
from collections.abc import Iterable
from dataclasses import replace
from types import SimpleNamespace
from typing import Any, get_origin

from raft_lab.base.values import FrozenMap
from raft_lab.raft import AppendEntries, Command, Entry, Machine, Outcome, State
from raft_lab.sim.actions import Action, Swap
from raft_lab.sim.saved.outcomes import pack_outcome, unpack_outcome
from raft_lab.sim.saved.values import decode, encode, encode_any
from raft_lab.sim.tape import Step
from raft_lab.sim.world import Transition

_PLAIN = (int, str | None)  # types of fields that are written in place


class Writer:
    """Writes values, each of them once. `values` is what a `Reader` needs."""

    def __init__(self) -> None:
        self.values: list[Any] = []
        self._numbers: dict[Any, int] = {}

    def __call__(self, value: Any) -> Any:
        """Return the number of a value. Numbers, names and None stand for themselves."""
        if value is None or isinstance(value, int | str):
            return value
        # Maps that hold 1 and True are equal, but not the same.
        data = encode_any(value) if isinstance(value, FrozenMap | Machine) else None
        key = json.dumps(data) if data is not None else value
        if key not in self._numbers:
            if isinstance(value, AppendEntries):
                entries = _runs(self(entry) for entry in value.entries)
                data = encode(replace(value, entries=())) | {"entries": entries}
            self.values.append(encode(value) if data is None else data)
            self._numbers[key] = len(self.values) - 1
        return self._numbers[key]


def _runs(numbers: Iterable[int]) -> list[list[int]]:
    """Write 5, 6, 7, 9 as [[5, 3], [9, 1]]."""
    runs: list[list[int]] = []
    for number in numbers:
        if runs and sum(runs[-1]) == number:
            runs[-1][1] += 1
        else:
            runs.append([number, 1])
    return runs


class Reader:
    """Reads what a `Writer` wrote."""

    def __init__(self, values: list[Any]) -> None:
        self._values = values
        self._known: dict[tuple[int, str], Any] = {}

    def __call__(self, data: Any, kind: Any) -> Any:
        """Return the value of the type `kind`."""
        if kind in _PLAIN:
            return decode(data, kind)
        if type(data) is not int or data < 0:
            raise TypeError(f"expected the number of a value, found {data!r}"[:200])
        if (data, str(kind)) not in self._known:
            self._known[data, str(kind)] = self._read(self._values[data], kind)
        return self._known[data, str(kind)]

    def _read(self, value: Any, kind: Any) -> Any:
        if get_origin(kind) is FrozenMap:
            return decode(value, Any)
        if not isinstance(value, dict) or value.get("is") != "AppendEntries":
            return decode(value, kind)
        entries: list[Entry] = []
        for first, count in value["entries"]:
            if count > len(self._values) or len(entries) > len(self._values):
                raise ValueError("a message has more entries than there are values")
            entries += (self(number, Entry) for number in range(first, first + count))
        message: AppendEntries = decode({**value, "entries": []}, kind)
        return replace(message, entries=tuple(entries))


def pack(step: Step, write: Writer) -> list[Any]:
    """Return what a step did to its server, as JSON."""
    assert step.parent is not None
    done = step.transition
    name = step.action.actor if step.action else ""
    before, after = step.parent.world.servers.get(name), done.world.servers.get(name)
    if after is None:
        return []
    if before is None:
        return [{"new": write(after)}]
    outcome = Outcome(after, done.sent, done.timer_reset == name, done.answers)
    if after is not before and after.machine == _applied(step.parent.world.behaviour, before, after):
        # What a command does to the state machine follows from the log, which is written already.
        return pack_outcome(replace(before, machine=after.machine), outcome, write)
    changes, *rest = pack_outcome(before, outcome, write)
    return [changes and {**changes, "machine": write(after.machine)}, *rest]


def perform(before: Step, action: Action, data: Any, read: Reader, now_us: int) -> Transition:
    """Do an action again, with the outcome that `pack` wrote."""
    world, name = before.world, action.actor
    if isinstance(action, Swap) or not data:
        return action.perform(world, now_us)
    if name not in world.servers:
        outcome = Outcome(read(data[0]["new"], State))
    else:
        old = world.servers[name]
        outcome = unpack_outcome(old, data, read)
        if data[0] is not None and "machine" not in data[0]:
            machine = _applied(world.behaviour, old, outcome.state) or old.machine
            outcome = replace(outcome, state=replace(outcome.state, machine=machine))
    recorded: Any = SimpleNamespace(  # handlers that do what the file says
        behaviour=world.behaviour,
        step=lambda *_: outcome,
        initial=lambda *_: outcome.state,
        crashed=lambda _: outcome.state,
    )
    done = action.perform(replace(world, behaviour=recorded), now_us)
    return replace(done, world=replace(done.world, behaviour=world.behaviour))


def _applied(behaviour: Any, before: State, after: State) -> Machine | None:
    """Return the state machine after a step that applied entries of the log, or installed a snapshot."""
    if after.last_applied == before.last_applied:
        return before.machine
    if after.last_applied <= after.log.snapshot.last_included_index:
        return after.log.snapshot.machine
    try:
        server = behaviour(replace(before, log=after.log))
        for index in range(before.last_applied + 1, after.last_applied + 1):
            value = after.log.entry(index).value
            if isinstance(value, Command):
                server.apply_command(value)
        machine: Machine = server.machine
    except Exception:  # a user's handler failed
        return None
    return machine
