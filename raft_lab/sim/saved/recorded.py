"""Steps as they happened: written next to their actions, and played back without asking today's handlers.

Every value is written once, and steps refer to it by its number. So a log entry in many messages takes little space.

A step leaves out what follows from the one before it, without a user's code. Our own state machine rebuilds its data
from the log; other data, a class's own fields and a leader's role are saved as their changes. A read returns all data,
and a *short read* is saved without them, because they are those of its server.

Files before version 6 also leave out the data of a user's state machine, so only today's class can rebuild that.
"""

import functools
import json
from collections.abc import Iterable
from dataclasses import replace
from typing import Any, get_origin

from raft_lab.base.values import FrozenMap, is_same
from raft_lab.raft import AppendEntries, Command, Entry, Event, Leader, Log, Machine, Message, Outcome, State
from raft_lab.raft.messages import Envelope, VoteWithEntries
from raft_lab.raft.state import Answer, ReadDone
from raft_lab.sim.actions import Action, Swap
from raft_lab.sim.behaviour import Behaviour
from raft_lab.sim.cluster.checking import runs_only_our_code
from raft_lab.sim.same_outcome import outcome_of
from raft_lab.sim.saved.outcomes import pack_outcome, unpack_outcome
from raft_lab.sim.saved.own_values import Encoder
from raft_lab.sim.saved.patches import patch_between, patched
from raft_lab.sim.saved.values import decode, encode, is_own
from raft_lab.sim.tape import Step
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import Transition, World

_WRITTEN_IN_PLACE = (int, str | None)  # fields of these types contain their value, and not its number
_WITH_ENTRIES = (AppendEntries, VoteWithEntries)


class Writer:
    """Writes values, each of them once.

    Args:
        checks_fields: whether a user's handlers made the values, so that their fields may have the wrong types.

    Attributes:
        values: all values so far, as JSON. A value's number is its position here.
        own: encodes the user's values.
    """

    def __init__(self, checks_fields: bool = False) -> None:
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
    """Reads what a `Writer` wrote, given its `values`. Files before version 6 have no short reads."""

    def __init__(self, values: list[Any], has_short_reads: bool = True) -> None:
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
        outcomes.py. Among its changes, "patches" stands for the state machine, the own fields and a leader's role.
    """
    assert step.parent is not None
    assert step.action is not None
    world, outcome = step.parent.world, outcome_of(step.action, step.transition)
    if outcome is None:
        return []
    after = outcome.state
    if after.id not in world.servers:
        return [{"new": write(after)}]
    before, patches = world.servers[after.id], {}
    if after is not before:
        patches = _patches_between(before, after, world.behaviour, write)
        role = after.role if "leader" in patches else before.role
        before = replace(before, machine=after.machine, extra=after.extra, role=role)  # so they are no changes
    changes, *rest, _ = pack_outcome(before, replace(outcome, answers=()), write)
    if patches:
        changes["patches"] = patches
    return [changes, *rest, [_pack_answer(answer, after, write) for answer in outcome.answers]]


def _patches_between(before: State, after: State, behaviour: Behaviour, write: Writer) -> dict[str, Any]:
    patches: dict[str, Any] = {}
    if not _follows_from_log(before, after, behaviour):
        old, new = before.machine, after.machine
        data, sessions = (
            patch_between(old.data, new.data, write.own),
            patch_between(old.sessions, new.sessions, write.own),
        )
        patches["machine"] = [data, sessions, new.clock_us]
    if not is_same(before.extra, after.extra):
        patches["extra"] = patch_between(before.extra, after.extra, write.own)
    was, role = before.role, after.role
    if type(was) is Leader and type(role) is Leader and was is not role and was.progress.keys() == role.progress.keys():
        news = {peer: progress for peer, progress in role.progress.items() if progress != was.progress[peer]}
        patches["leader"] = write(replace(role, progress=FrozenMap(news)))
    return patches


def _follows_from_log(before: State, after: State, behaviour: Behaviour) -> bool:
    """Return whether our own state machine gets from one state's machine to the other's."""
    machine = _machine_from_log(_our_part_of(behaviour), before, after)
    # Keep the new one on the left: a `Chain` in it then adopts the list of the run, so the next comparison is quick.
    if machine is None or machine != after.machine:
        return False
    return not ServerTraits(behaviour).has_own_program or is_same(machine.data, after.machine.data)


def _pack_answer(answer: Answer, after: State, write: Writer) -> Any:
    """Return the number of an answer. That of a short read is in a list."""
    if type(answer) is ReadDone and answer.data is after.machine.data:
        return [write(replace(answer, data=None))]
    return write(answer)


def _our_part_of(server: Any) -> Any:
    return next(parent for parent in server.__mro__ if runs_only_our_code(parent))


def unpack(world: World, action: Action, data: Any, read: Reader) -> Outcome | None:
    """Return the outcome that `pack` turned into `data`, or None if no handler has run."""
    if isinstance(action, Swap) or not data:
        return None
    if action.actor not in world.servers:
        return Outcome(read(data[0]["new"], State))
    changes, messages, timer_reset, answers = data
    before = world.servers[action.actor]
    plain = changes and {name: change for name, change in changes.items() if name != "patches"}
    outcome = unpack_outcome(before, [plain, messages, timer_reset, []], read)
    after = outcome.state
    if changes is not None:
        patches = changes.get("patches", {})
        after = _patched(after, patches, read)
        if "machine" not in changes and "machine" not in patches:
            applier = _our_part_of(world.behaviour) if read.has_short_reads else world.behaviour
            # If today's handlers fail on these entries, keep the old machine.
            after = replace(after, machine=_machine_from_log(applier, before, after) or before.machine)
    return replace(outcome, state=after, answers=tuple(_unpack_answer(answer, after, read) for answer in answers))


def _patched(state: State, patches: dict[str, Any], read: Reader) -> State:
    if "machine" in patches:
        data, sessions, clock_us = patches["machine"]
        old = state.machine
        machine = Machine(patched(old.data, data), patched(old.sessions, sessions), decode(clock_us, int))
        state = replace(state, machine=machine)
    if "extra" in patches:
        state = replace(state, extra=FrozenMap(patched(state.extra, patches["extra"])))
    if "leader" in patches:
        was: Any = state.role
        news = read(patches["leader"], Leader)
        state = replace(state, role=replace(news, progress=FrozenMap({**was.progress, **news.progress})))
    return state


def _unpack_answer(data: Any, after: State, read: Reader) -> Any:
    if read.has_short_reads and isinstance(data, list):
        return replace(read(data[0], ReadDone), data=after.machine.data)
    return read(data, Answer)


def play_back(world: World, action: Action, outcome: Outcome | None, now_us: int) -> Transition:
    """Do an action again, with the outcome that it had then."""
    if outcome is None:
        return action.perform(world, now_us)
    # For this one action, replace the handlers with ones that return what was recorded.
    try:
        done = action.perform(replace(world, behaviour=_Playback(world.behaviour, outcome)), now_us)
    except Exception:  # the ghosts apply each command with today's program, which may no longer understand it
        server = _without_program(ServerTraits(world.behaviour).server)
        done = action.perform(replace(world, behaviour=_Playback(server, outcome)), now_us)
    return replace(done, world=replace(done.world, behaviour=world.behaviour))


@functools.cache
def _without_program(server: Any) -> Any:
    return type(server.__name__, (server,), {"apply": lambda _server, data, _op: (data, None)})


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
