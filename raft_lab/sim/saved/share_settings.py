"""The part of a share line that says how the cluster was created.

    3;seed=7;latency_us=1000-2000;speeds=S1:0.5;rules=pre-vote;logs=S1:1.set+x+1,2.no-op|S2:1.set+x+1

The number of servers, or their names, comes first. Apart from the seed, settings that have their defaults are left out.
If no new cluster starts as the run does, `from=` contains the first state (prepared_start.py) in place of `logs=`.
"""

from collections.abc import Callable, Iterable, Sequence
from functools import partial
from typing import Any, NamedTuple
from urllib.parse import quote_plus, unquote_plus

from raft_lab.base.errors import RaftLabError, TraceError
from raft_lab.base.files import Unreadable
from raft_lab.base.values import FrozenMap
from raft_lab.raft import Server, base
from raft_lab.sim.arguments import server_names
from raft_lab.sim.earlier_rules import Edition, with_edition
from raft_lab.sim.given_logs.contradictions import why_impossible
from raft_lab.sim.ignored_timing import why_ignored
from raft_lab.sim.saved import prepared_start
from raft_lab.sim.saved.class_table import SERVERS
from raft_lab.sim.saved.limits import Limits
from raft_lab.sim.saved.prepared_start import PreparedStart
from raft_lab.sim.saved.server_classes import ServerClasses, name_without_quorums, saved_name, server_named
from raft_lab.sim.schedule import Schedule
from raft_lab.sim.start import first_world, logs_argument, servers_argument
from raft_lab.sim.switches.switching import switched
from raft_lab.sim.tape import Step
from raft_lab.sim.timing import Timing

Settings = dict[str, str]  # the text of each setting, by its name


def escape(text: str) -> str:
    """Write spaces as `+`, and characters with a meaning as in web addresses."""
    return quote_plus(text, safe=" ")


def write_names(names: Iterable[str]) -> str:
    """Return names with commas between them."""
    return ",".join(map(escape, names))


def read_names(text: str) -> list[str]:
    """Return the names that `write_names` wrote."""
    return [unquote_plus(name) for name in text.split(",") if name]


# Writing


def write_start(start: Step) -> list[str]:
    """Return the parts that describe the cluster at its first step.

    Raises:
        TraceError: the servers have no class, or the state has a value that cannot be saved.
    """
    world, schedule = start.world, start.schedule
    server = world.behaviour
    if not (isinstance(server, type) and issubclass(server, Server)):
        raise TraceError("only a run whose servers are a subclass of Server can be shared")
    settings = {"seed": str(schedule.seed)}
    settings |= {name: _write_value(value) for name, value in schedule.timing.changes().items()}
    settings |= write_handlers(server)
    logs = logs_argument(world)
    has_only_text = all(type(op) is str for entries in logs.values() for _, op in entries)
    if not (has_only_text and is_new_cluster(start)):
        settings["from"] = prepared_start.pack(world, schedule)
    elif logs:
        settings["logs"] = "|".join(_write_log(name, entries) for name, entries in logs.items())
    return [_write_servers(servers_argument(world)), *(f"{name}={text}" for name, text in settings.items())]


def write_handlers(server: type[Server]) -> Settings:
    """Return the settings that name a class and its switched rules. Plain Raft needs none."""
    settings = {}
    if base(server) is not Server:
        settings["server"] = escape(saved_name(server))
    if server is base(server):  # any rules that it has are part of the class itself
        return settings
    if server.rules_on:
        settings["rules"] = write_names(server.rules_on)
    if server.rules_off:
        settings["without"] = write_names(server.rules_off)
    return settings


def is_new_cluster(start: Step) -> bool:
    """Return whether `Cluster(…)` with the servers, logs, seed and timing of this step starts in this very step."""
    world, schedule = start.world, start.schedule
    server = world.behaviour
    if not (isinstance(server, type) and issubclass(server, Server)):
        return False
    try:
        new_world = first_world(tuple(world.servers), server, logs_argument(world))
    except (RaftLabError, ValueError):
        return False
    return new_world == world and Schedule.begin(world, schedule.seed, schedule.timing) == schedule


def _write_servers(servers: int | Sequence[str]) -> str:
    if isinstance(servers, int):
        return str(servers)
    text = write_names(servers)
    if text.isdecimal():  # escape the first digit, so that one server called "3" is not read as three servers
        return f"%{ord(text[0]):X}{text[1:]}"
    return text


def _write_value(value: object) -> str:
    if isinstance(value, tuple):
        return "-".join(map(str, value))
    if isinstance(value, FrozenMap):
        return ",".join(f"{escape(server)}:{_write_value(item)}" for server, item in value.items())
    return str(value)


def _write_log(server: str, entries: list[tuple[int, str]]) -> str:
    return f"{escape(server)}:" + ",".join(f"{term}.{escape(op)}" for term, op in entries)


# Reading. Each function removes the settings that it has read, so that unknown ones remain.


def read_start(
    servers: str, settings: Settings, known: ServerClasses, limits: Limits, edition: Edition
) -> dict[str, Any] | PreparedStart:
    """Return the arguments of `Cluster`, or the prepared state, that `write_start` described.

    Args:
        servers: the first part, with the number or the names of the servers.
        settings: the other parts.
        known: the classes that the line may use.
        limits: how large the start may be.
        edition: the rules that the line's version gives etcd's store.

    Raises:
        Unreadable: a setting is unknown, or its value is malformed or too large.
    """
    arguments: dict[str, Any] = {
        "servers": int(servers) if servers.isdecimal() else tuple(map(unquote_plus, servers.split(","))),
        "seed": _read_value("seed", settings.pop("seed", "0"), _SEED),
        "timing": _read_timing(settings),
        "server": with_edition(read_handlers(settings, known, limits), edition),
    }
    limits.check_timing(arguments["timing"])
    word = settings.pop("from", "")
    if not word and (logs := settings.pop("logs", "")):
        arguments["logs"] = dict(map(_read_log, logs.split("|")))
        limits.check_start(_as_lists(arguments["logs"].values()), "term")
    if settings:
        raise Unreadable(f"there is no setting {min(settings)!r}")
    if word:
        return prepared_start.unpack(word, arguments["server"], arguments["seed"], arguments["timing"], limits)
    logs_terms = {name: [term for term, _ in log] for name, log in arguments.get("logs", {}).items()}
    has_impossible_logs, timing = why_impossible(logs_terms), arguments["timing"]
    if has_impossible_logs or timing.changes():  # earlier versions accepted logs and timings that `Cluster` refuses
        world = first_world(server_names(arguments["servers"]), arguments["server"], arguments.get("logs", {}))
        if has_impossible_logs or why_ignored(timing, world):
            return PreparedStart(world, Schedule.begin(world, arguments["seed"], timing))
    return arguments


def _as_lists(logs: Iterable[list[tuple[int, str]]]) -> list[Any]:
    return [list(entry) for log in logs for entry in log]


def read_handlers(settings: Settings, known: ServerClasses, limits: Limits) -> type[Server]:
    """Return the class that `write_handlers` described."""
    name = unquote_plus(settings.pop("server", "Server"))
    if not (limits.allows_other_classes or name_without_quorums(name) in (*known, *SERVERS)):
        raise Unreadable(f"it needs the class {name[:40]!r}, and a link never contains code")
    server = server_named(name, known)
    return switched(server, on=read_names(settings.pop("rules", "")), off=read_names(settings.pop("without", "")))


def _read_range(text: str) -> tuple[int, ...]:
    return tuple(map(int, text.split("-")))


def _read_map(text: str, item_type: Callable[[str], object]) -> FrozenMap[str, Any]:
    items = {}
    for pair in text.split(","):
        server, _, item = pair.partition(":")
        items[unquote_plus(server)] = item_type(item)
    return FrozenMap(items)


def _read_disks(text: str) -> object:
    return _read_map(text, _read_range) if ":" in text else _read_range(text)


class _Format(NamedTuple):
    """How the value of a setting is written."""

    parse: Callable[[str], object]  # raises a ValueError if the text is malformed
    example: str  # for the error message


_SEED = _Format(int, "0")
TIMING_FORMATS = {  # for each field of `Timing`
    "election_timeout_us": _Format(_read_range, "150000-300000"),
    "heartbeat_us": _Format(int, "50000"),
    "latency_us": _Format(_read_range, "5000-15000"),
    "loss": _Format(float, "0.0"),
    "duplication": _Format(float, "0.0"),
    "disk_us": _Format(_read_disks, "1000-5000"),
    "speeds": _Format(partial(_read_map, item_type=float), "S1:0.5"),
    "answer_us": _Format(_read_range, "5000-15000"),
    "regions": _Format(partial(_read_map, item_type=str), "S1:Tokyo,S2:London"),
}


def _read_timing(settings: Settings) -> Timing:
    arguments = {}
    for name, form in TIMING_FORMATS.items():
        if name in settings:
            arguments[name] = _read_value(name, settings.pop(name), form)
    return Timing(**arguments)


def _read_value(name: str, text: str, form: _Format) -> Any:
    try:
        return form.parse(text)
    except ValueError:
        raise Unreadable(f"{name} is {text!r}, which is not a number as in {name}={form.example}") from None


def _read_log(text: str) -> tuple[str, list[tuple[int, str]]]:
    server, _, entries = text.partition(":")
    log = []
    for entry in entries.split(","):
        term, dot, op = entry.partition(".")
        if not dot or not term.isdecimal():
            raise Unreadable(f"a log looks like S1:1.set+x+1,2.set+y+2, not {text!r}"[:200])
        log.append((int(term), unquote_plus(op)))
    return unquote_plus(server), log
