"""Share lines: a run as one line of text that people can paste. It has the cluster's settings and the actions.

    raft-lab:2;5;seed=7;step:23;crash:S1;step:40;propose:S3:set+x+1;deliver:S3>S2;end=5f1c9a

`;` separates the parts, and `:` the fields of a part. Spaces are written as `+`, and characters with a meaning as in
web addresses (`%3B`). A message is named by its two ends, and also by its number in the run (`S1>S2#12`) if several
different messages are on that link. `end` is a hash of the final state, which shows if the handlers have changed. In
lines with clients, a hash of the line follows it.

A line of version 2 must end with `end`, so it is refused if it was cut short. In version 1, `end` is optional: use that
version to write a line by hand.
"""

import contextlib
import dataclasses
import functools
import json
from collections.abc import Callable, Iterator, Sequence
from typing import Any, cast
from urllib.parse import quote_plus, unquote_plus

from raft_lab.base.errors import RaftLabError, TraceError
from raft_lab.base.files import Unreadable
from raft_lab.base.values import FrozenMap
from raft_lab.raft import Server, base, switched
from raft_lab.raft.messages import Envelope, Message
from raft_lab.sim.actions import ACTIONS, Action, Instruct, Swap
from raft_lab.sim.arguments import first_world, saved_name, servers_and_logs, servers_by_name
from raft_lab.sim.saved.our_classes import SERVERS, absent_program, our_server, register_instructions
from raft_lab.sim.saved.pasted import line_in
from raft_lab.sim.saved.values import decode, encode, fingerprint
from raft_lab.sim.schedule import Timing
from raft_lab.sim.tape import Step
from raft_lab.sim.world import World, behaviour_name

VERSION = 2  # the latest version
LONGEST = 10_000_000  # longer strings are neither read nor written
MOST_STEPS = 1_000_000  # the same goes for strings that take more timed steps than this
MOST_STEPS_OF_A_WAY = 100_000  # students hand in ways as answers to puzzles, and the grader repeats them

Part = tuple[str, int | Callable[[Step], Action]]
"""The text of a part, and what it means: a number of timed steps, or a function that finds the action for a step."""

_text = functools.partial(quote_plus, safe=" ")
_VALUE = '{"is":'  # how a command that is a value begins; text that begins like this keeps its bracket unquoted

BY_VERB: dict[str, type[Action]] = {Swap.verb: Swap, **{action.verb: action for action in ACTIONS}}


def write(now: Step, with_clients: bool = False) -> str:
    """Return the steps up to this one, and how the cluster was created; see `Step.moves`."""
    if now.action is not None and now.action.verb == "record":
        raise TraceError("this run was read from logs; share those logs instead")
    text = _within_limits([f"raft-lab:{VERSION}", *_start(now.path()[0]), *_acts(now, with_clients)])
    return text + _hash(text) if with_clients else text


def write_way(now: Step) -> str:
    """Return the steps up to this one, without how the cluster was created."""
    return _within_limits([f"raft-lab-way:{VERSION}", *_acts(now)])


def _within_limits(parts: list[str]) -> str:
    text = ";".join(parts)
    steps = sum(int(part.removeprefix("step:")) for part in parts if part.startswith("step:"))
    if len(text) > LONGEST or steps > MOST_STEPS:
        raise TraceError("this run is too long for a share string: save it as a file instead, cluster.save('run.json')")
    return text


def _acts(now: Step, with_clients: bool = False) -> list[str]:
    parts = [f"step:{move}" if isinstance(move, int) else action_text(move) for move in now.moves(with_clients)]
    return [*parts, f"end={_short_end(now) if with_clients else _hash(now.world)}"]


def part(step: Step) -> str | None:
    """Return the part of `write` for this step: the settings for the first one, '' for a timed step, or None."""
    if step.is_by_servers:
        return ""
    if step.parent is not None:
        return None if isinstance(step.action, Instruct) else action_text(step)
    try:
        return ";".join([f"raft-lab:{VERSION}", *_start(step)])
    except TraceError:
        return ""


def ending(step: Step) -> str:
    """Return the last part of a line that ends at this step. The lab appends it to what `part` returned."""
    return f"end={_short_end(step)}"


def read(text: str, servers: Sequence[type[Server]]) -> tuple[dict[str, Any], list[Part], str]:
    """Return the arguments of `Cluster`, the actions, and the hash of the final state ('' if the line has none)."""
    known = servers_by_name(servers)
    with explained(text):
        parts, end = _parts(text, "raft-lab")
        if len(parts) < 2:
            raise Unreadable("it does not say how many servers there are; was it cut short?")
        settings = [part for part in parts[2:] if "=" in part]
        start = _read_start(parts[1], dict(part.split("=", 1) for part in settings), known)
        return start, _read_acts([part for part in parts[2:] if "=" not in part], known), end


def read_way(text: str) -> tuple[list[Part], str]:
    """Return the actions and the hash of the final state from a line of `write_way`."""
    with explained(text):
        parts, end = _parts(text, "raft-lab-way")
        return _read_acts(parts[1:], {"Server": Server}, MOST_STEPS_OF_A_WAY), end


def _parts(text: str, kind: str) -> tuple[list[str], str]:
    """Return the parts of a line, and the hash of the final state."""
    if len(text) > LONGEST:
        raise Unreadable(f"it is longer than {LONGEST} characters")
    parts = [part for part in line_in(text, f"{kind}:").split(";") if part]
    name, _, version = (parts or [""])[0].partition(":")
    if name != kind or not version.isdecimal():
        raise Unreadable(f"it does not begin with {kind}: and a version{_what_else(text, kind)}")
    if int(version) > VERSION:
        raise Unreadable(f"it has version {version}, and this raft_lab reads up to {VERSION}: upgrade raft_lab")
    end = parts.pop().partition("=")[2] if parts[-1].startswith("end=") else ""
    if 0 < len(end) < 6 or (int(version) == VERSION and not end):
        raise Unreadable("it was cut short. Copy the whole line again, up to end= and the characters after that")
    whole = f"{end[:6]}{_hash(';'.join([*parts, f'end={end[:6]}']))}"
    if int(version) == VERSION and end not in (whole[:6], whole):
        raise Unreadable("a part of it was lost or changed; copy the whole line again")
    return parts, end[:6]


def _what_else(text: str, kind: str) -> str:
    """Return a sentence to append to a refusal, if the text is something that users mistake for a line of this kind."""
    if kind == "raft-lab" and "raft-lab-way:" in text:
        return ". It is the answer to a puzzle: paste it into the puzzle's answer cell"
    if kind == "raft-lab-way" and "raft-lab:" in text:
        return ". It is a whole run from the Share drawer: paste the line that appears when the puzzle is solved"
    if text.strip().endswith(".json"):
        return ". To open a file, use Cluster.load(path)"
    return ""


def _read_acts(parts: list[str], known: dict[str, type[Server]], most: int = MOST_STEPS) -> list[Part]:
    acts = [(part, read_action(part, known)) for part in parts]
    if sum(act for _, act in acts if isinstance(act, int)) > most:
        raise Unreadable(f"it takes more than {most} steps")
    return acts


def difference(now: Step, end: str) -> str:
    """Say if a run leads to another situation than when it was shared. Return '' if not."""
    if end in ("", _short_end(now)) or end == _hash(now.world):
        return ""
    why = f"a character was lost, or the handlers of {behaviour_name(now.world.behaviour)} have changed since"
    return f"This run no longer ends as it did when it was shared: {why}."


_DAMAGE = (Unreadable, RaftLabError, LookupError, TypeError, ValueError, AttributeError, RecursionError, OverflowError)


@contextlib.contextmanager
def explained(text: str) -> Iterator[None]:
    """Turn every error about a share line into one sentence that explains it."""
    if not isinstance(text, str):
        raise TraceError(f"a share string is text such as 'raft-lab:1;5;seed=7;step:23', not {text!r}"[:200])
    shown = text if len(text) <= 60 else f"{text[:40]}…{text[-15:]}"
    try:
        yield
    except _DAMAGE as error:
        why = str(error.args[0] if isinstance(error, KeyError) else error)
        raise TraceError(f"the share string {shown!r} cannot be read: {why[:400]}") from None


# The settings of the cluster


def _start(step: Step) -> list[str]:
    world, schedule = step.world, step.schedule
    server: Any = world.behaviour
    servers, logs = servers_and_logs(world)
    if not (isinstance(server, type) and issubclass(server, Server)) or not _is_fresh(world, server, logs):
        raise TraceError(
            "this run does not begin with a new cluster, and its first situation is too much for a short string: "
            "save it as a file instead, cluster.save('run.json')"
        )
    parts = [str(servers) if isinstance(servers, int) else _names(servers), f"seed={schedule.seed}"]
    parts += [f"{name}={_setting(value)}" for name, value in schedule.timing.changes().items()]
    parts += [f"{key}={value}" for key, value in _handlers(server)]
    if logs:
        text = "|".join(f"{_text(n)}:{','.join(f'{t}.{_text(op)}' for t, op in log)}" for n, log in logs.items())
        parts.append(f"logs={text}")
    return parts


def _names(servers: Sequence[str]) -> str:
    text = ",".join(map(_text, servers))
    return f"%{ord(text[0]):X}{text[1:]}" if text.isdecimal() else text  # one server called "3" is not three servers


def _is_fresh(world: World, server: type[Server], logs: dict[str, Any]) -> bool:
    """Return whether `Cluster(…)` with these logs starts in this world."""
    try:
        return first_world(tuple(world.servers), server, logs) == world
    except (RaftLabError, ValueError):
        return False


def _setting(value: Any) -> str:
    if isinstance(value, tuple):
        return "-".join(map(str, value))
    if isinstance(value, FrozenMap):
        return ",".join(f"{_text(name)}:{item}" for name, item in value.items())
    return str(value)


def _handlers(server: type[Server]) -> Iterator[tuple[str, str]]:
    if base(server) is not Server:
        yield "server", _text(saved_name(server))
    if server is base(server):
        return
    for key, rules in (("rules", server.rules_on), ("without", server.rules_off)):
        if rules:
            yield key, ",".join(map(_text, rules))


def _read_start(servers: str, settings: dict[str, str], known: dict[str, type[Server]]) -> dict[str, Any]:
    names: Any = int(servers) if servers.isdecimal() else tuple(map(unquote_plus, servers.split(",")))
    start: dict[str, Any] = {"servers": names, "seed": _read_setting("seed", settings.pop("seed", "0"), 0)}
    given = [field.name for field in dataclasses.fields(Timing) if field.name in settings]
    timing = {name: _read_setting(name, settings.pop(name), getattr(Timing(), name)) for name in given}
    start["timing"] = Timing(**timing)
    start["server"] = _read_handlers(settings, known)
    if logs := settings.pop("logs", ""):
        start["logs"] = dict(map(_read_log, logs.split("|")))
    if settings:
        raise Unreadable(f"there is no setting {sorted(settings)[0]!r}")
    return start


def _read_setting(name: str, text: str, default: Any) -> Any:
    try:
        if isinstance(default, tuple):
            return tuple(map(int, text.split("-")))
        if isinstance(default, FrozenMap):
            pairs = [pair.partition(":")[::2] for pair in text.split(",")]
            read = str if name == "regions" else float
            return FrozenMap({unquote_plus(server): read(value) for server, value in pairs})
        return type(default)(text)
    except ValueError:
        example = f"{name}={_setting(default) or 'S1:0.5'}"
        raise Unreadable(f"{name} is {text!r}, which is not a number as in {example}") from None


def _read_handlers(settings: dict[str, str], known: dict[str, type[Server]]) -> type[Server]:
    server = server_named(unquote_plus(settings.pop("server", "Server")), known)
    on, off = ([unquote_plus(one) for one in settings.pop(key, "").split(",") if one] for key in ("rules", "without"))
    return switched(server, on=on, off=off)


def server_named(name: str, known: dict[str, type[Server]]) -> type[Server]:
    """Return the class of this name: one that the user gave, or one of ours."""
    if name not in known and name in SERVERS:
        known[name] = our_server(name)
    if name not in known and name.startswith("program("):  # never run a command that a file names
        known[name] = absent_program(name)
    if name not in known:
        given = name.split()[-1]
        calls = f"Cluster.load(path, {given}) or Cluster.from_share(text, {given})"
        raise Unreadable(f"it needs the handlers of {name}: give that class, {calls}")
    return known[name]


def _read_log(text: str) -> tuple[str, list[tuple[int, str]]]:
    name, _, entries = text.partition(":")
    pairs = [entry.split(".", 1) for entry in entries.split(",")]
    if not all(len(pair) == 2 and pair[0].isdecimal() for pair in pairs):
        raise Unreadable(f"a log looks like S1:1.set+x+1,2.set+y+2, not {text!r}"[:200])
    return unquote_plus(name), [(int(term), unquote_plus(op)) for term, op in pairs]


# The actions


def action_text(step: Step) -> str:
    """Return what was done at a step, as a part of a share string."""
    action, parent = step.action, step.parent
    assert action is not None
    assert parent is not None
    if isinstance(action, Swap):
        return ":".join(["swap", *(f"{key}~{value}" for key, value in _handlers(cast(Any, action.behaviour)))])
    values = [(getattr(action, field.name), field.default) for field in dataclasses.fields(action)]
    while values and values[-1][0] == values[-1][1]:
        values.pop()  # leave out fields at the end that have their defaults
    return ":".join([action.verb, *(_value(value, parent) for value, _ in values)])


def _value(value: Any, at: Step) -> str:
    match value:
        case bool():
            return "yes" if value else "no"
        case int():
            return str(value)
        case str():
            return _text(value).replace("%7B", "{", 1) if value.startswith(_VALUE) else _text(value)
        case _ if dataclasses.is_dataclass(value) and not isinstance(value, Envelope):
            return _text(json.dumps(encode(value), separators=(",", ":")))
        case frozenset():
            return ",".join(map(_text, sorted(value)))
        case tuple():
            return "|".join(_value(group, at) for group in value)
    here = {m for m in at.world.network if (m.src, m.dst) == (value.src, value.dst)}
    number = f"#{at.schedule.first_flight(value).serial}" if len(here) > 1 else ""
    return f"{_text(value.src)}>{_text(value.dst)}{number}"


def read_action(part: str, known: dict[str, type[Server]]) -> Any:
    """Return a number of timed steps, or a function that finds the action, given the step before it."""
    verb, *texts = part.split(":")
    if verb == "step" and len(texts) == 1 and texts[0].isdecimal() and int(texts[0]) > 0:
        return int(texts[0])
    if (kind := BY_VERB.get(verb)) is None:
        raise Unreadable(f"there is no action {part!r}"[:100])
    if kind is Instruct:
        register_instructions()
    if kind is Swap:
        if not all("~" in text for text in texts):
            raise Unreadable(f"{part!r} should say which rules are switched, as in swap:without~durable+vote"[:200])
        server = _read_handlers(dict(text.split("~", 1) for text in texts), known)
        return lambda _: Swap(server)
    fields = dataclasses.fields(kind)
    needed = sum(field.default is dataclasses.MISSING for field in fields)
    if not needed <= len(texts) <= len(fields):
        raise Unreadable(f"{part!r} should say {', '.join(field.name for field in fields)}"[:200])
    return lambda at: kind(*(_READERS[field.type](text, at) for field, text in zip(fields, texts, strict=False)))


def _read_message(text: str, at: Step) -> Message:
    ends, _, number = text.partition("#")
    src, _, dst = map(unquote_plus, ends.partition(">"))
    here = [f for f in at.schedule.flights if (f.message.src, f.message.dst) == (src, dst)]
    found = [f for f in here if not number or str(f.serial) == number]
    if len({f.message for f in found}) != 1:
        raise Unreadable(f"{'no' if not found else 'more than one'} message {text!r} is in flight at step {at.id}")
    return found[0].message


def _read_bool(text: str, _: Step) -> bool:
    if text not in ("yes", "no"):
        raise Unreadable(f"expected yes or no, found {text[:40]!r}")
    return text == "yes"


def _read_number(text: str, _: Step) -> int:
    if not text.lstrip("-").isdecimal() or len(text) > 20:
        raise Unreadable(f"expected a whole number, found {text[:40]!r}")
    return int(text)


def _read_command(text: str, _: Step) -> Any:
    words = unquote_plus(text)
    return decode(json.loads(words), Any) if text.startswith(_text(_VALUE)) else words


def _read_set(text: str, _: Step) -> frozenset[str]:
    return frozenset(unquote_plus(name) for name in text.split(",") if name)


_READERS: dict[Any, Callable[[str, Step], Any]] = {  # how to read a field of an action, by its type
    str: lambda text, _: unquote_plus(text),
    int: _read_number,
    bool: _read_bool,
    Any: _read_command,
    frozenset[str]: _read_set,
    tuple[frozenset[str], ...]: lambda text, at: tuple(_read_set(group, at) for group in text.split("|")),
    Message: _read_message,
}


def _short_end(now: Step) -> str:
    """Return a hash of the clock and the logs' lengths. That of a whole store with pods takes seconds."""
    servers = ((s.current_term, s.log.last_term, s.log.last_index, s.commit_index) for s in now.world.servers.values())
    return _hash((now.schedule.now_us, *servers))


def _hash(value: Any) -> str:
    return fingerprint(value)[:6]
