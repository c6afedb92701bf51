"""Steps as they happened: written next to their actions, and played back without asking today's handlers.

Every value is written once, and steps refer to it by its number. So a log entry in many messages takes little space.

A read returns all data. In a file with *short reads*, it is saved without them if they are those of its server. They
then follow from the log, and our own state machine rebuilds them, whatever has become of the user's class.
"""

import json
from collections.abc import Iterable
from dataclasses import replace
from typing import Any, get_origin

from raft_lab.base.values import FrozenMap
from raft_lab.raft import AppendEntries, Command, Entry, Event, Log, Machine, Message, Outcome, State
from raft_lab.raft.messages import Envelope, VoteWithEntries
from raft_lab.raft.state import Answer, ReadDone
from raft_lab.sim.actions import Action, Swap
from raft_lab.sim.behaviour import Behaviour
from raft_lab.sim.cluster.checking import runs_only_our_code
from raft_lab.sim.ghosts import SESSION_METHODS
from raft_lab.sim.saved.outcomes import pack_outcome, unpack_outcome
from raft_lab.sim.saved.own_values import Encoder
from raft_lab.sim.saved.values import decode, encode, is_own
from raft_lab.sim.tape import Step
from raft_lab.sim.world import Transition, World

_WRITTEN_IN_PLACE = (int, str | None)  # fields of these types contain their value, and not its number
_WITH_ENTRIES = (AppendEntries, VoteWithEntries)


class Writer:
    """Writes values, each of them once.

    Args:
        checks_fields: whether a user's handlers made the values, so that their fields may have the wrong types.
        has_short_reads: whether reads leave out their data.

    Attributes:
        values: all values so far, as JSON. A value's number is its position here.
        own: encodes the user's values.
    """

    def __init__(self, checks_fields: bool = False, has_short_reads: bool = False) -> None:
        self.has_short_reads = has_short_reads
        self.values: list[Any] = []
        self.own = Encoder()
        self._checks_fields = checks_fields
        self._by_text: dict[str, int] = {}
        self._by_id: dict[int, tuple[int, object]] = {}  # it keeps the values alive, so that their ids stay unique

    def __call__(self, value: object) -> int | str | None:
        """Return the number of a value. Numbers, names and None stand for themselves."""
        if value is None or isinstance(value, int | str):
            return value
        return self._number_of(value)

    def _number_of(self, value: object) -> int:
        if id(value) not in self._by_id:
            data = self._encode(value)  # this can add other values first
            # Equal values need not be the same: 1 equals True, and a named tuple equals a tuple. Their JSON differs.
            number = self._by_text.setdefault(json.dumps(data), len(self.values))
            if number == len(self.values):
                self.values.append(data)
            self._by_id[id(value)] = (number, value)
        return self._by_id[id(value)][0]

    def _encode(self, value: object) -> Any:
        kind: type = type(value)
        if isinstance(value, FrozenMap):
            return self.own(value)
        entries = {}
        if isinstance(value, _WITH_ENTRIES) and not is_own(kind):
            entries["entries"] = _as_ranges(self._number_of(entry) for entry in value.entries)
            value = replace(value, entries=())
        if self._checks_fields:
            self.own.check_fields(value, Message if isinstance(value, Envelope) else kind)
        return encode(value, self.own) | entries


def _as_ranges(numbers: Iterable[int]) -> list[tuple[int, int]]:
    """Return consecutive numbers as pairs of the first one and their count: 5, 6, 7, 9 becomes (5, 3), (9, 1)."""
    ranges: list[tuple[int, int]] = []
    for number in numbers:
        if ranges:
            first, count = ranges[-1]
            if number == first + count:
                ranges[-1] = (first, count + 1)
                continue
        ranges.append((number, 1))
    return ranges


class Reader:
    """Reads what a `Writer` wrote, given its `values`."""

    def __init__(self, values: list[Any], has_short_reads: bool = False) -> None:
        self.has_short_reads = has_short_reads
        self._values = values
        self._decoded: dict[tuple[int, str], Any] = {}  # by number and type

    def __call__(self, data: Any, kind: Any) -> Any:
        """Return the value of the type `kind` for which the writer returned `data`."""
        if kind in _WRITTEN_IN_PLACE:
            return decode(data, kind)
        if type(data) is not int or data < 0:
            raise TypeError(f"expected the number of a value, found {data!r}"[:200])
        key = (data, str(kind))
        if key not in self._decoded:
            self._decoded[key] = self._decode(self._values[data], kind)
        return self._decoded[key]

    def _decode(self, data: Any, kind: Any) -> Any:
        if get_origin(kind) is FrozenMap:
            return decode(data, Any)
        if isinstance(data, dict) and "entries" in data:
            entries = self._entries(data["entries"])
            message: AppendEntries | VoteWithEntries = decode({**data, "entries": []}, kind)
            return replace(message, entries=entries)
        return decode(data, kind)

    def _entries(self, ranges: Iterable[tuple[int, int]]) -> tuple[Entry, ...]:
        entries: list[Entry] = []
        for first, count in ranges:
            if count > len(self._values) or len(entries) > len(self._values):  # a small file must not fill the memory
                raise ValueError("a message has more entries than there are values")
            entries += (self(number, Entry) for number in range(first, first + count))
        return tuple(entries)


def pack(step: Step, write: Writer) -> list[Any]:
    """Return what a step did to its server, as JSON.

    Returns:
        `[]` if the step concerns no server, `[{"new": state}]` if it starts a new one, and otherwise the form of
        outcomes.py. That leaves out the state machine if it follows from the log.
    """
    assert step.parent is not None
    world, done = step.parent.world, step.transition
    name = step.action.actor if step.action else ""
    if name not in done.world.servers:
        return []
    after = done.world.servers[name]
    if name not in world.servers:
        return [{"new": write(after)}]
    before = world.servers[name]
    outcome = Outcome(after, done.sent, done.timer_reset == name)
    applier = _our_part_of(world.behaviour) if write.has_short_reads else world.behaviour
    # The reader computes the state machine from the log, unless the changes contain it.
    # Keep the new one on the left: a `Chain` in it then adopts the list of the run, so the next comparison is quick.
    if after is not before and _machine_from_log(applier, before, after) == after.machine:
        with_same_machine = replace(before, machine=after.machine)  # so that it does not appear among the changes
        changes, *rest, _ = pack_outcome(with_same_machine, outcome, write)
    else:
        changes, *rest, _ = pack_outcome(before, outcome, write)
        if changes:  # write the machine even if it has not changed, because the log would give another one
            changes["machine"] = write(after.machine)
    may_only_seem_unchanged = after.extra is not before.extra and "extra" not in changes  # as from 1 to True
    if may_only_seem_unchanged and json.dumps(write.own(after.extra)) != json.dumps(write.own(before.extra)):
        changes["extra"] = write(after.extra)
    return [changes, *rest, [_pack_answer(answer, after, write) for answer in done.answers]]


def _pack_answer(answer: Answer, after: State, write: Writer) -> Any:
    """Return the number of an answer. That of a short read is in a list."""
    if write.has_short_reads and type(answer) is ReadDone and answer.data is after.machine.data:
        return [write(replace(answer, data=None))]
    return write(answer)


def has_our_machine(server: type) -> bool:
    """Return whether a class applies its commands with our own code, so that its reads can be short."""
    ours = _our_part_of(server)
    return all(getattr(server, name) is getattr(ours, name) for name in ("apply", *SESSION_METHODS))


def _our_part_of(server: Any) -> Any:
    return next(parent for parent in server.__mro__ if runs_only_our_code(parent))


def perform(before: Step, action: Action, data: Any, read: Reader, now_us: int) -> Transition:
    """Do an action again, with the outcome that `pack` turned into `data`."""
    world = before.world
    if isinstance(action, Swap) or not data:  # no handler runs, so there is nothing to play back
        return action.perform(world, now_us)
    # For this one action, replace the handlers with ones that return what was recorded.
    playback = _Playback(world.behaviour, _unpack(world, action.actor, data, read))
    done = action.perform(replace(world, behaviour=playback), now_us)
    return replace(done, world=replace(done.world, behaviour=world.behaviour))


def _unpack(world: World, name: str, data: Any, read: Reader) -> Outcome:
    """Return the outcome that `pack` turned into `data`, with the state machine that it has left out."""
    if name not in world.servers:
        return Outcome(read(data[0]["new"], State))
    changes, messages, timer_reset, answers = data
    before = world.servers[name]
    outcome = unpack_outcome(before, [changes, messages, timer_reset, []], read)
    after = outcome.state
    if changes is not None and "machine" not in changes:
        applier = _our_part_of(world.behaviour) if read.has_short_reads else world.behaviour
        # If today's handlers fail on these entries, keep the old machine.
        after = replace(after, machine=_machine_from_log(applier, before, after) or before.machine)
    return replace(outcome, state=after, answers=tuple(_unpack_answer(answer, after, read) for answer in answers))


def _unpack_answer(data: Any, after: State, read: Reader) -> Any:
    if read.has_short_reads and isinstance(data, list):
        return replace(read(data[0], ReadDone), data=after.machine.data)
    return read(data, Answer)


class _Playback:
    """Handlers that return one recorded outcome, whatever happens."""

    def __init__(self, behaviour: Behaviour, outcome: Outcome) -> None:
        self.behaviour = behaviour  # the real handlers: the ghosts need their state machine
        self._outcome = outcome

    def step(self, state: State, event: Event, now: int = 0) -> Outcome:
        return self._outcome

    def initial(self, id: str, log: Log, current_term: int = 0, voted_for: str | None = None) -> State:
        return self._outcome.state

    def crashed(self, state: State) -> State:
        return self._outcome.state

    def timers(self, state: State) -> tuple[str, ...]:
        return self.behaviour.timers(state)


def _machine_from_log(behaviour: Any, before: State, after: State) -> Machine | None:
    """Return the state machine that follows from the entries or the snapshot that a step applied.

    Return None if a user's handler fails on them.
    """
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
    except Exception:
        return None
    return machine
