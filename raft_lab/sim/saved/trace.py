"""Runs as files: versioned JSON that appears whole or not at all. Nothing in a file is ever executed.

Format version 2 keeps what every action did, next to the action. So a run is shown as it was recorded, also after a
handler has changed. Version 3 adds what users asked of pods and other clients. Version 1 kept only the actions, which
are repeated with today's handlers. If these act differently from the ones of that time, the run opens as far as it can
be repeated, and `Cluster.differs` says so.
"""

import contextlib
import hashlib
import json
from collections.abc import Callable, Iterator
from dataclasses import replace
from os import PathLike
from typing import Any

from raft_lab.base.errors import RaftLabError, TraceError
from raft_lab.base.file_kinds import RUN, kind_of
from raft_lab.base.files import Unreadable, write_whole
from raft_lab.base.values import Value
from raft_lab.raft import Server, switched
from raft_lab.sim.actions import Action, Instruct, Swap
from raft_lab.sim.arguments import saved_name
from raft_lab.sim.saved import share
from raft_lab.sim.saved.recorded import Writer, pack
from raft_lab.sim.saved.values import decode, encode, fingerprint
from raft_lab.sim.schedule import Schedule, Timing
from raft_lab.sim.tape import Step, Tape, Violation
from raft_lab.sim.world import World, behaviour_name

FORMAT = "raft_lab trace"
WITHOUT_CLIENTS, WITH_CLIENTS = 2, 3  # the versions that are written
_BEGINNING = f'{{"format":"{FORMAT}"'  # of every file


class Recorded(Value):
    """One step in a file."""

    parent: int  # the number of the step before it
    action: Callable[[Step], Action]  # finds the action, given the step before it
    timed: bool  # whether the clock chose the action
    now_us: int  # the clock after the step
    outcome: Any = None  # what the action did, for `perform` in recorded.py; None in version 1
    violations: tuple[Violation, ...] = ()  # the invariants that it broke


def save(path: str | PathLike[str], tape: Tape, cursor: Step, origin: str, with_clients: bool = False) -> None:
    """Write a tape, or raise a `TraceError`, also if it is too large for `load`. See `Step.moves` about clients."""
    start, behaviour, write = tape.start, tape.start.world.behaviour, Writer()
    kept = [step for step in tape.steps if with_clients or not isinstance(step.action, Instruct)]
    number = {step.id: place for place, step in enumerate(kept)}
    for step in tape.steps:  # a step that is left out has the number of its parent
        number.setdefault(step.id, number[step.parent.id] if step.parent else 0)
    if any(step.action is not None and step.action.verb == "record" for step in tape.steps[1:2]):
        raise TraceError("this run was read from logs; keep those, or save a page with save_html(path) of its lab")
    content = {
        "format": FORMAT,
        "version": WITH_CLIENTS if with_clients else WITHOUT_CLIENTS,
        "origin": origin,
        "schedule": encode(start.schedule),
        "behaviour": {
            "class": saved_name(behaviour),
            "rules": list(getattr(behaviour, "rules_on", ())),
            "without": list(getattr(behaviour, "rules_off", ())),
        },
        "world": encode(start.world),
        "steps": [_encode_step(step, number, write, with_clients) for step in kept[1:]],
        "values": write.values,
        "names": [[number[step.id], tape.names[step.id]] for step in tape.steps if step.id in tape.names],
        "cursor": number[cursor.id],
        "outcome": fingerprint(_thin(cursor.world) if tape.first else cursor.world),
    }
    text = json.dumps({**content, "checksum": _checksum(content)}, separators=(",", ":"), ensure_ascii=False)
    write_whole(path, text + "\n")


def content_of(text: str) -> dict[str, Any]:
    """Return the content of a file with this text, if it is a run that is complete and unchanged."""
    kind, advice = kind_of(text)
    if kind not in ("", RUN):
        raise Unreadable(f"it is {kind}, not {RUN}. {advice}")
    if not text.strip():
        raise Unreadable("it is empty")
    try:
        content = json.loads(text)
    except json.JSONDecodeError as error:
        if kind == RUN or _BEGINNING.startswith(text):
            raise Unreadable(f"it is not valid JSON (line {error.lineno}: {error.msg}); was it cut short?") from None
        content = None
    if not isinstance(content, dict) or content.get("format") != FORMAT:
        raise Unreadable(f"it is not {RUN}. If it is a log, use raft-lab replay, or replay(path) in Python")
    version = content.get("version")
    if not isinstance(version, int) or version > WITH_CLIENTS:
        raise Unreadable(f"it has version {version!r}, and this raft_lab reads up to {WITH_CLIENTS}: upgrade raft_lab")
    checksum = content.pop("checksum", None)
    if checksum != _checksum(content):
        raise Unreadable("it was changed after it was saved (the checksum does not match)")
    return content


def start_of(content: dict[str, Any], known: dict[str, type[Server]]) -> tuple[World, Schedule, str]:
    """Return the situation in which a saved run starts, and the Python code that created it."""
    behaviour = _behaviour(content["behaviour"], known)  # it also knows how to read its commands and data
    world = replace(decode(content["world"], World), behaviour=behaviour)
    if content["version"] > 1:
        schedule = decode(content["schedule"], Schedule)
    else:
        schedule = Schedule.begin(world, decode(content["seed"], int), decode(content["timing"], Timing))
    return world, schedule, decode(content["origin"], str)


def difference(world: World, outcome: str) -> str:
    """Say how the present situation of a loaded run differs from the saved one, or ''."""
    if outcome in (fingerprint(world), fingerprint(_thin(world))):
        return ""
    name = behaviour_name(world.behaviour)
    return f"This run no longer ends as it did when it was saved, so {name} has changed since."


def _thin(world: World) -> World:
    """Leave out the history that long runs delete, because a run that starts in the middle lacks it, too."""
    return replace(world, ghosts=world.ghosts.let_go(world))


@contextlib.contextmanager
def explained(path: str | PathLike[str]) -> Iterator[None]:
    """Turn every error about a file into one sentence that explains it."""
    try:
        yield
    except FileNotFoundError:
        raise TraceError(f"there is no file {path}") from None
    except Unreadable as wrong:
        raise TraceError(f"{path} cannot be loaded: {wrong}") from None
    except RaftLabError as error:
        raise TraceError(f"{path} cannot be loaded: its actions cannot be repeated: {error}") from error
    except (KeyError, TypeError, ValueError, IndexError, AttributeError, RecursionError, OverflowError) as error:
        raise TraceError(f"{path} cannot be loaded: it is damaged ({type(error).__name__}: {error})") from error


def _checksum(content: dict[str, Any]) -> str:
    text = json.dumps(content, sort_keys=True, ensure_ascii=True, separators=(",", ":"))
    return "sha256:" + hashlib.sha256(text.encode()).hexdigest()


def _encode_step(step: Step, number: dict[int, int], write: Writer, with_clients: bool) -> list[Any]:
    assert step.parent is not None
    broken = [[violation.invariant, violation.reason] for violation in step.violations]
    action, outcome = share.action_text(step), pack(step, write)
    is_due = step.timed if with_clients else step.is_by_servers
    return [number[step.parent.id], action, is_due, step.schedule.now_us, outcome, broken]


def step_of(step: Any, number: int, known: dict[str, type[Server]]) -> Recorded:
    """Return a step of the file, which becomes the step `number` of the tape."""
    if isinstance(step, dict):  # version 1
        parent, timed, now_us, outcome, broken = step["parent"], step["timed"], step["now_us"], None, []
        action = _decode_action(step, number, known)
    else:
        parent, text, timed, now_us, outcome, broken = step
        action = share.read_action(decode(text, str), known)
    if not 0 <= decode(parent, int) < number:
        raise Unreadable(f"its step {number} follows step {parent}, which is not before it")
    violations = tuple(Violation(decode(name, str), decode(reason, str)) for name, reason in broken)
    return Recorded(parent, action, decode(timed, bool), decode(now_us, int), outcome, violations)


def _decode_action(step: Any, number: int, known: dict[str, type[Server]]) -> Callable[[Step], Action]:
    """Read the action of a step of version 1."""
    verb = decode(step["verb"], str)
    if (kind := share.BY_VERB.get(verb)) is None:
        raise Unreadable(f"its step {number} is {verb!r}, but there is no such action")
    action = Swap(_behaviour(step["action"], known)) if kind is Swap else decode(step["action"], kind)
    return lambda _: action


def _behaviour(data: Any, known: dict[str, type[Server]]) -> type[Server]:
    on, off = (decode(data[switches], tuple[str, ...]) for switches in ("rules", "without"))
    return switched(share.server_named(decode(data["class"], str), known), on=on, off=off)
