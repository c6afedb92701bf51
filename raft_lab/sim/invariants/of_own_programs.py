"""The invariant for a user's program on unchanged Raft. It is not in `INVARIANTS`, because only such classes need it.

Three of Raft's invariants compare a server with one more run of the program. If the program uses chance, they would
quote results that no server has. So this one takes their place: it compares the servers with each other.
"""

from collections.abc import Iterator, Mapping

from raft_lab.base.values import ABSENT
from raft_lab.raft import Applied, State
from raft_lab.sim.invariants.alarms import Alarm
from raft_lab.sim.invariants.registry import Change, Invariant, Reason, Reasons, Scope, listed_in
from raft_lab.sim.tape import ViolationKind
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import World

RERUN_THE_PROGRAM = frozenset({"State Is the Fold", "Snapshot Is the Prefix", "Stored Reply"})
PROGRAM_INVARIANTS: list[Invariant] = []

_MAX_VALUE_CHARS = 60
_Drifts = Iterator[tuple[str, list[str], ViolationKind | None]]  # what differs in words, on which servers, and its kind


def _applies_entries(change: Change) -> bool:
    return change.new.last_applied != change.old.last_applied


@listed_in(
    PROGRAM_INVARIANTS,
    "Same Data",
    Scope.WHOLE,
    "§2",
    alarm=Alarm("DRIFTED APART", "The same log, but different data.", risk="named_by_the_reason"),
    matters=_applies_entries,
)
def same_data(change: Change, after: World) -> Reasons:
    """Servers that have applied the same entries have the same data, and a command's reply follows from them."""
    from raft_lab.guard.drift import cause_of_drift  # only a user's code needs the guard

    if after.ghosts.wiped:  # then the servers may have applied different entries, which other invariants report
        return
    for difference, servers, kind in (*_between_servers(change.new, after), *_when_repeated(change, after)):
        yield Reason(f"{difference}. {cause_of_drift(ServerTraits(change.behaviour).server)}", servers, kind)


def _between_servers(latest: State, world: World) -> _Drifts:
    for other in world.servers.values():
        if other.last_applied == latest.last_applied and _differ(other.machine, latest.machine):
            kind = None if _differ(other.machine.data, latest.machine.data) else ViolationKind.ONLY_REPLIES_DIFFER
            yield f"After entry {latest.last_applied}, {_difference(other, latest)}", [other.id, latest.id], kind


def _when_repeated(change: Change, world: World) -> _Drifts:
    """Yield what no comparison of servers can show: a wrong reply, or the drift of a server that is alone."""
    state, ghosts = change.new, change.ghosts
    if not ghosts.committed.first_index <= state.last_applied <= ghosts.committed.last_index:
        return
    if _differ(state.machine.data, ghosts.machine(state.last_applied).data):
        if len(world.servers) == 1:
            yield f"Applying {state.id}'s log up to entry {state.last_applied} again gives other data", [state.id], None
        return
    for answer in change.answers:
        if not isinstance(answer, Applied) or answer.index < ghosts.committed.first_index:
            continue
        if _differ(answer.reply, ghosts.reply(answer.index, change.behaviour)):
            replied = f"{state.id} replied {_shown(answer.reply)} to the command in entry {answer.index}"
            yield f"{replied}, but applying it again gives another reply", [state.id], ViolationKind.ONLY_REPLIES_DIFFER


def _differ(one: object, other: object) -> bool:
    """Return whether two values are unequal, and also look different. NaN does not even equal itself."""
    return one is not other and one != other and repr(one) != repr(other)


def _difference(one: State, other: State) -> str:
    """Say how the state machines of two servers differ."""
    first, second = one.machine.data, other.machine.data
    if not _differ(first, second):
        return f"{one.id} and {other.id} remember different replies to a client"
    if not (isinstance(first, Mapping) and isinstance(second, Mapping)):
        return f"{one.id} has {_shown(first)}, but {other.id} has {_shown(second)}"
    key = next(key for key in (*first, *second) if _differ(first.get(key, ABSENT), second.get(key, ABSENT)))
    return f"{one.id} has {_item(first, key)}, but {other.id} has {_item(second, key)}"


def _item(data: Mapping[object, object], key: object) -> str:
    return f"{key} = {_shown(data[key])}" if key in data else f"no {key}"


def _shown(value: object) -> str:
    text = repr(value)
    return (
        text if len(text) <= _MAX_VALUE_CHARS else f"{text[: _MAX_VALUE_CHARS // 2]}…{text[-_MAX_VALUE_CHARS // 2 :]}"
    )
