"""Runs as files: versioned JSON that appears whole or not at all. Nothing in a file is ever executed.

A file keeps what every action did, next to the action. So a run is shown as it was recorded, also after a handler has
changed. We write only the latest version, and read all:

1. has only the actions, which are repeated with today's handlers, as far as that is possible.
2. adds their outcomes, and 3. what users asked of pods and other clients.
4. and 5. say which rules etcd's store follows (sim/earlier_rules.py), and have the key `with_clients`.
6. has short reads (recorded.py).
7. has patches (patches.py), the types of a user's collections, the key `edition`, and programs.py's `unsaved`.
"""

import contextlib
import functools
import hashlib
import json
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from os import PathLike
from typing import Any, NamedTuple

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.errors import RaftLabError, TraceError
from raft_lab.base.file_kinds import OWN_RUN, RUN, kind_of
from raft_lab.base.files import Unreadable, write_own
from raft_lab.base.terminal import own_name
from raft_lab.base.values import Value
from raft_lab.raft import Server, Snapshot
from raft_lab.sim.actions import Action, OnMessage, Swap
from raft_lab.sim.behaviour import Behaviour, behaviour_name
from raft_lab.sim.earlier_rules import Edition, edition_in, edition_of, with_edition
from raft_lab.sim.fitting import why_unfit
from raft_lab.sim.saved.action_text import BY_VERB, FindAction, action_text, read_action
from raft_lab.sim.saved.final_state import hashed_forms
from raft_lab.sim.saved.own_values import run_fingerprint
from raft_lab.sim.saved.programs import UnsavedProgram
from raft_lab.sim.saved.recorded import Writer, pack
from raft_lab.sim.saved.server_classes import ServerClasses, saved_name, server_classes_in, server_named
from raft_lab.sim.saved.values import decode, encode, with_later_fields
from raft_lab.sim.saved.values_of_2_0 import add_type_of_data
from raft_lab.sim.saved.violations import encode_deleted_steps
from raft_lab.sim.schedule import Schedule
from raft_lab.sim.switches.switching import switched
from raft_lab.sim.tape import Step, Tape, Violation
from raft_lab.sim.timing import Timing
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import World

FORMAT = "raft_lab trace"
WITH_CLIENTS = 3
WITH_SHORT_READS = 6
WITH_PATCHES = 7
LATEST_VERSION = WITH_PATCHES
_LATER_VERSIONS = {Edition.V1_6: 4, Edition.V1_8: 5}
_BEGINNING = f'{{"format":"{FORMAT}"'  # of every file


class Recorded(Value):
    """One step in a file.

    Attributes:
        parent: the number of the step before it.
        action: finds the action, given the step before it.
        timed: whether the clock chose the action.
        now_us: the clock after the step.
        outcome: what the action did, for `unpack` in recorded.py. It is None in version 1.
        violations: the invariants that the step broke.
        world: the world after it, if it began a branch with other first values than the file's. Otherwise None.
    """

    parent: int
    action: FindAction
    timed: bool
    now_us: int
    outcome: Any = None
    violations: tuple[Violation, ...] = ()
    world: World | None = None


# Writing


class SavedClients(NamedTuple):
    """What a file says about clients and pods.

    Attributes:
        go_on: whether they repeat their part after a load. If not, their requests are like those of a user.
        left_out: the numbers of the instructions that the file lacks.
        unsaved: the programs that cannot go on.
    """

    go_on: bool
    left_out: Collection[int]
    unsaved: Sequence[UnsavedProgram] = ()


def save(path: str | PathLike[str], tape: Tape, cursor: Step, origin: str, clients: SavedClients) -> None:
    """Write a run to a file.

    Args:
        path: the file.
        tape: all steps, with their branches and names.
        cursor: the step that is shown when the file is opened.
        origin: the Python code that created the cluster.
        clients: what to keep of the clients.

    Raises:
        TraceError: the run was read from logs, has a value that cannot be saved, or is too large to be loaded again.
            Or the file cannot be written.
    """
    if _was_read_from_logs(tape):
        raise TraceError("this run was read from logs; keep those, or save a web page with save_html(path) of its lab")
    kept = [step for step in tape.steps if step is tape.start or step.id not in clients.left_out]
    numbers = _numbers_in_file(tape, kept)
    servers = server_classes_in(kept)
    has_own_handlers = not all(map(is_all_ours, servers))
    write = Writer(checks_fields=has_own_handlers)
    content = {
        "format": FORMAT,
        "version": LATEST_VERSION,
        "edition": edition_of(tape.start.world.behaviour).value,
        "with_clients": clients.go_on,
        "unsaved": [[one.what, numbers.get(one.first_step, 0), numbers.get(one.last_step)] for one in clients.unsaved],  # type: ignore[arg-type]
        "origin": origin,
        "schedule": encode(tape.start.schedule, write.own),
        "behaviour": _encode_behaviour(tape.start.world.behaviour),
        "world": encode(tape.start.world, write.own),
        "steps": [_encode_step(step, numbers, write, clients.go_on) for step in kept[1:]],
        "values": write.values,
        "names": [[numbers[step.id], tape.names[step.id]] for step in tape.steps if step.id in tape.names],
        "cursor": numbers[cursor.id],
        "outcome": run_fingerprint(cursor.world.servers),
    }
    if tape.start.deleted_before:
        content |= encode_deleted_steps(tape.start)
    if has_own_handlers:
        write.own.check_fields(replace(tape.start.world, behaviour=Server), World)
    write.own.check_names(servers)
    text = json.dumps({**content, "checksum": _checksum(content)}, separators=(",", ":"), ensure_ascii=False)
    write_own(path, text + "\n", OWN_RUN)


def _was_read_from_logs(tape: Tape) -> bool:
    first_action = tape.steps[1].action if len(tape.steps) > 1 else None
    return first_action is not None and first_action.verb == "record"


def _numbers_in_file(tape: Tape, kept: list[Step]) -> dict[int, int]:
    """Return each step's number in the file, by its id. A step that is left out has the number of its parent."""
    numbers = {step.id: number for number, step in enumerate(kept)}
    for step in tape.steps:
        if step.id not in numbers:
            numbers[step.id] = numbers[step.parent.id] if step.parent else 0
    return numbers


def _encode_behaviour(behaviour: Behaviour) -> dict[str, Any]:
    return {
        "class": saved_name(behaviour),
        "rules": list(ServerTraits(behaviour).rules_on),
        "without": list(ServerTraits(behaviour).rules_off),
    }


def _encode_step(step: Step, numbers: dict[int, int], write: Writer, with_clients: bool) -> list[Any]:
    """Return a step as a list with the fields of `Recorded`."""
    assert step.parent is not None
    timed = step.timed if with_clients else step.is_by_servers
    violations = [[violation.invariant, violation.reason] for violation in step.violations]
    is_first_step = step.parent.parent is None and not step.parent.deleted_before
    has_own_beginning = is_first_step and _first_snapshot(step) is not _first_snapshot(step.parent)
    return [
        numbers[step.parent.id],
        action_text(step, write.own),
        timed,
        step.schedule.now_us,
        pack(step, write),
        violations,
        *([encode(step.world, write.own)] if has_own_beginning else []),
    ]


def _first_snapshot(step: Step) -> Snapshot:
    return step.world.ghosts.committed.snapshot


def _checksum(content: dict[str, Any]) -> str:
    text = json.dumps(content, sort_keys=True, ensure_ascii=True, separators=(",", ":"))
    return "sha256:" + hashlib.sha256(text.encode()).hexdigest()


# Reading


def content_of(text: str) -> dict[str, Any]:
    """Return the JSON in a run file.

    Raises:
        Unreadable: the text is not a run, has a newer version, was cut short, or was changed.
    """
    content = _parse(text)
    if not isinstance(content, dict) or content.get("format") != FORMAT:
        raise Unreadable(f"it is not {RUN}. If it is a log, use {own_name()} replay, or replay(path) in Python")
    version = content.get("version")
    if not isinstance(version, int) or version > LATEST_VERSION:
        raise Unreadable(
            f"it has version {version!r}, and this raft_lab reads up to {LATEST_VERSION}: upgrade raft_lab"
        )
    checksum = content.pop("checksum", None)
    if checksum != _checksum(content):
        raise Unreadable("it was changed after it was saved (the checksum does not match)")
    return content


def _parse(text: str) -> object:
    """Return the JSON in a text, or None if it has none. If we can tell what the text is instead, say so."""
    kind, advice = kind_of(text)
    if kind not in ("", RUN):
        raise Unreadable(f"it is {kind}, not {RUN}. {advice}")
    if not text.strip():
        raise Unreadable("it is empty")
    try:
        return json.loads(text)
    except json.JSONDecodeError as error:
        if kind == RUN or _BEGINNING.startswith(text):  # it may even end within its first words
            raise Unreadable(f"it is not valid JSON (line {error.lineno}: {error.msg}); was it cut short?") from None
        return None


def has_clients(content: dict[str, Any]) -> bool:
    """Return whether a file has what users asked of clients."""
    if content["version"] <= WITH_CLIENTS:
        return bool(content["version"] == WITH_CLIENTS)
    return bool(decode(content["with_clients"], bool))


def unsaved_programs(content: dict[str, Any]) -> tuple[UnsavedProgram, ...]:
    """Return the programs of which a file has only the steps."""
    return tuple(UnsavedProgram(*decode(one, tuple[str, int, int | None])) for one in content.get("unsaved", []))


def start_of(content: dict[str, Any], known: ServerClasses) -> tuple[World, Schedule, str]:
    """Return the state in which a saved run starts, and the Python code that created it."""
    # The class comes first: importing it registers the types of its commands and data, which the world contains.
    behaviour = _decode_behaviour(content["behaviour"], known)
    if content["version"] >= WITH_PATCHES:
        behaviour = with_edition(behaviour, Edition(content["edition"]))
    else:
        behaviour = with_edition(behaviour, edition_in(content["version"], _LATER_VERSIONS))
        add_type_of_data(content, behaviour)
    world = replace(decode(content["world"], World), behaviour=behaviour)
    if why := why_unfit(behaviour, world):
        raise Unreadable(why)
    if content["version"] > 1:
        schedule = decode(content["schedule"], Schedule)
    else:
        schedule = Schedule.begin(world, decode(content["seed"], int), decode(content["timing"], Timing))
    return world, schedule, decode(content["origin"], str)


def step_of(step: Any, number: int, known: ServerClasses) -> Recorded:
    """Return a step of the file, which becomes the step `number` of the tape."""
    recorded = _decode_step_of_version_1(step, number, known) if isinstance(step, dict) else _decode_step(step, known)
    if not 0 <= recorded.parent < number:
        raise Unreadable(f"its step {number} follows step {recorded.parent}, which is not before it")
    return recorded


def _decode_step(step: Any, known: ServerClasses) -> Recorded:
    parent, text, timed, now_us, outcome, broken, *own_world = step
    action = read_action(decode(text, str), known)
    violations = tuple(Violation(decode(name, str), decode(reason, str)) for name, reason in broken)
    world = decode(own_world[0], World) if own_world else None
    return Recorded(decode(parent, int), action, decode(timed, bool), decode(now_us, int), outcome, violations, world)


def _decode_step_of_version_1(step: dict[str, Any], number: int, known: ServerClasses) -> Recorded:
    verb = decode(step["verb"], str)
    if verb not in BY_VERB:
        raise Unreadable(f"its step {number} is {verb!r}, but there is no such action")
    kind = BY_VERB[verb]
    action = Swap(_decode_behaviour(step["action"], known)) if kind is Swap else decode(step["action"], kind)
    return Recorded(
        parent=decode(step["parent"], int),
        action=functools.partial(_with_todays_message, action),
        timed=decode(step["timed"], bool),
        now_us=decode(step["now_us"], int),
    )


def _with_todays_message(action: Action, before: Step) -> Action:
    """Return an action of version 1, which names a whole message, with that message as it is in flight today."""
    if isinstance(action, OnMessage):
        for flight in before.schedule.flights:
            if with_later_fields(action.message, flight.message) == flight.message:
                return replace(action, message=flight.message)
    return action


def _decode_behaviour(data: Any, known: ServerClasses) -> type[Server]:
    on = decode(data["rules"], tuple[str, ...])
    off = decode(data["without"], tuple[str, ...])
    return switched(server_named(decode(data["class"], str), known), on=on, off=off)


def difference(now: Step, content: dict[str, Any]) -> str:
    """Say that a loaded run has not led to the saved state, or return ''. The log alone gives some state machines."""
    world, outcome = now.world, decode(content["outcome"], str)
    if content["version"] >= WITH_PATCHES:
        is_as_saved = outcome == run_fingerprint(world.servers)
    else:  # these hashed the ghosts, too, but cannot rebuild them if steps were deleted
        forms = hashed_forms(world)
        is_as_saved = bool(now.path()[0].deleted_before) or outcome in map(run_fingerprint, forms)
    if is_as_saved:
        return ""
    name = behaviour_name(world.behaviour)
    return f"This run no longer ends as it did when it was saved, so {name} has changed since."


@contextlib.contextmanager
def explained(path: str | PathLike[str]) -> Iterator[None]:
    """Turn every error about a file into a `TraceError` that explains it in one sentence."""
    try:
        yield
    except FileNotFoundError:
        raise TraceError(f"there is no file {path}") from None
    except Unreadable as error:
        raise TraceError(f"{path} cannot be loaded: {error}") from None
    except RaftLabError as error:
        raise TraceError(f"{path} cannot be loaded: its actions cannot be repeated: {error}") from error
    except (KeyError, TypeError, ValueError, IndexError, AttributeError, RecursionError, OverflowError) as error:
        raise TraceError(f"{path} cannot be loaded: it is damaged ({type(error).__name__}: {error})") from error
