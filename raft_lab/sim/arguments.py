"""Checks for the arguments that users pass to a cluster, which turn them into the engine's values."""

import re
from collections.abc import Iterable, Mapping, Sequence
from itertools import combinations
from numbers import Integral, Real
from typing import Any

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.slips import warn
from raft_lab.base.values import FrozenMap
from raft_lab.raft import Command, Configuration, Entry, Log, Machine, Noop, Server, Snapshot, base
from raft_lab.raft.guard.overrides import check_overrides
from raft_lab.sim.actions.requests import MOST_SERVERS, can_be_written, misnamed
from raft_lab.sim.errors import ActionRefused, UnknownName
from raft_lab.sim.external import is_program
from raft_lab.sim.saved.our_classes import SERVERS
from raft_lab.sim.schedule import Schedule, Timing
from raft_lab.sim.world import Behaviour, Ghosts, World, behaviour_name

EntryLike = Entry | tuple[int, Any]  # an entry in `Cluster(logs=…)`


def shown(value: object) -> str:
    """Return a wrong argument as an error message shows it: shortened if it is long."""
    text = repr(value)
    return text if len(text) <= 100 else f"{text[:99]}…"


def plain_number(value: Any) -> Any:
    """Return a number of numpy, as pandas' tables contain them, as Python's own. Return other values as they are."""
    if isinstance(value, bool):
        return value
    if isinstance(value, Integral):
        return int(value)
    return float(value) if isinstance(value, Real) else value


def _listed(text: str) -> tuple[str, ...]:
    """Return the names in a text such as "S1, S2"."""
    return tuple(name.strip() for name in text.split(",") if name.strip()) if "," in text else (text,)


def rule_names(names: Iterable[str]) -> tuple[str, ...]:
    """Return the names of rules as a tuple. They may be given as one text, with commas between them."""
    if isinstance(names, str):
        return _listed(names)
    if not _are_names(names):
        raise ValueError(f"give rules by name, such as ['pre-vote'], not {names!r}")
    return tuple(names)


def server_set(names: Iterable[str], existing: Iterable[str] = ()) -> frozenset[str]:
    """Return the names of servers as a set. A text is one of the `existing` names, or names with commas between."""
    if isinstance(names, str):
        return frozenset([names] if names in existing else _listed(names))
    if not _are_names(names):
        raise ActionRefused(f"give servers by name, such as {{'S1', 'S2'}}, not {names!r}")
    return frozenset(names)


def _are_names(names: Any) -> bool:
    return isinstance(names, list | tuple | set | frozenset) and all(isinstance(name, str) for name in names)


def step_count(count: int) -> int:
    """Return `count`, if it is a number of steps."""
    count = plain_number(count)
    if not isinstance(count, int) or isinstance(count, bool) or count < 1:
        raise ActionRefused(f"the number of steps must be a whole number above 0, not {count!r}")
    return count


def microseconds(ms: float, method: str) -> int:
    """Return a number of milliseconds, which a user gave to `method`, in microseconds."""
    ms = plain_number(ms)
    if not (isinstance(ms, int | float) and not isinstance(ms, bool) and 0 < ms < 1e9):
        raise ActionRefused(f"{method} takes a number of milliseconds above 0, not {ms!r}")
    return round(ms * 1000)


def servers_by_name(servers: Sequence[type[Server]]) -> dict[str, type[Server]]:
    """Return the classes whose handlers a saved run can use: `Server` and those that were given."""
    for server in servers:
        if not (isinstance(server, type) and issubclass(server, Server)):
            raise ValueError(f"only subclasses of Server can replay a run, not {server!r}"[:200])
    return {"Server": Server, **{name(server): server for name in (behaviour_name, saved_name) for server in servers}}


def saved_name(server: Behaviour) -> str:
    """Return the name by which saved runs know a class. A user's class may be called like one of ours."""
    name = behaviour_name(server)
    is_theirs = isinstance(server, type) and not is_all_ours(base(server))
    return f"your {name}" if is_theirs and name in ("Server", *SERVERS) else name


def server_names(servers: int | Iterable[str]) -> tuple[str, ...]:
    """Return the names of the servers: S1, S2, … for a number, or the names that were given.

    A text is read as a number ("3"), or as names with commas between them ("S1, S2, S3").
    """
    servers = plain_number(servers)
    if isinstance(servers, str) and re.fullmatch(r"\s*[-+]?\d{1,9}\s*", servers):
        servers = int(servers)
    if isinstance(servers, int):
        if isinstance(servers, bool) or not 1 <= servers <= MOST_SERVERS:
            raise ValueError(f"a cluster has 1 to {MOST_SERVERS} servers, not {servers}")
        return tuple(f"S{number}" for number in range(1, servers + 1))
    names: tuple[str, ...] = ()
    if isinstance(servers, str):
        names = _listed(servers)
    elif isinstance(servers, set | frozenset):
        names = tuple(sorted(servers, key=str))  # a set has another order in every process, and the run would differ
    elif isinstance(servers, Iterable):
        names = tuple(servers)
    if not names or not all(isinstance(name, str) for name in names) or len(set(names)) != len(names):
        raise ValueError("servers must be a number or a list of different names such as ['S1', 'S2', 'S3']")
    if len(names) > MOST_SERVERS:
        raise ValueError(f"a cluster has 1 to {MOST_SERVERS} servers, not {len(names)}")
    for name in names:
        if wrong := misnamed(name):
            raise ValueError(wrong)
    if isinstance(servers, str) and len(names) == 1:
        warn(
            f"This cluster has only one server, which is called {servers!r}. For several servers, write Cluster(3) or "
            f"Cluster(['S1', 'S2', 'S3']). If you do want one, write Cluster([{servers!r}])."
        )
    return names


def check_handlers(server: type[Server]) -> None:
    """Check that the methods of a user's class really replace Raft's; see `raft/guard/overrides.py`."""
    if not is_all_ours(server):  # type: ignore[arg-type]
        check_overrides(server)


def check_timing(timing: Timing, names: Sequence[str]) -> None:
    """Warn about settings that are allowed, but probably not meant for a cluster of these servers."""
    for setting, chosen in (("speeds", timing.speeds), ("regions", timing.regions)):
        if unknown := [name for name in chosen if name not in names]:
            warn(
                f"Timing({setting}=…) names {unknown[0]!r}, but the servers are {', '.join(names)}. "
                "This has no effect unless you add a server of that name later."
            )
    if timing.heartbeat_us * 10 < timing.latency_us[0] and timing.heartbeat_us < 1000:
        warn(
            f"heartbeat_us={timing.heartbeat_us} is in microseconds, so the leader will flood the network. "
            f"For {timing.heartbeat_us} ms, write heartbeat_us={timing.heartbeat_us * 1000:_}."
        )


def check_command(op: Any, server: Any) -> None:
    """Warn about a text that begins like a command of the standard state machine, but is none.

    Other texts are fine: lessons use words such as "first" to tell entries apart.
    """
    if not isinstance(op, str) or getattr(server, "apply", None) is not Server.apply or is_program(server):
        return
    match op.split(maxsplit=2):
        case ["set" | "add", _, _] | ["get", _]:
            pass
        case [verb, _, *_] if verb.lower() in ("set", "add", "get"):
            warn(
                f"The servers will replicate {shown(op)}, but it does nothing to their data. "
                "The commands are 'set KEY VALUE', 'add KEY VALUE' and 'get KEY'."
            )


def first_world(names: tuple[str, ...], server: type[Server], logs: Mapping[str, Sequence[EntryLike]]) -> World:
    """Return the world in which a cluster with these servers and logs starts."""
    check_handlers(server)
    if not (isinstance(logs, Mapping) and all(isinstance(log, Sequence) for log in logs.values())):
        raise ValueError(f"logs must map servers to lists of (term, command) pairs, not {logs!r}")
    if unknown := [name for name in logs if name not in names]:
        raise UnknownName(f"there is no server {unknown[0]!r}; the servers are {', '.join(names)}")
    empty = Log(Snapshot(Configuration(frozenset(names)), machine=Machine(server.first_data)))
    filled = {name: empty.append(*(_entry(entry, server) for entry in logs.get(name, ()))) for name in names}
    for name, log in filled.items():
        terms = [entry.term for _, entry in log]
        if terms != sorted(terms):
            raise ValueError(f"terms never decrease within a log, but those of {name} are {terms}")
    for (one, log), (other, theirs) in combinations(filled.items(), 2):
        same = [n for n in range(1, min(log.last_index, theirs.last_index) + 1) if log.term(n) == theirs.term(n)]
        if same and not log.same_prefix(theirs, same[-1]):
            why = f"entry {same[-1]} has the same term in {one} and {other}, so all entries before it must be the same"
            raise ValueError(f"no run can produce these logs: {why}, too")
    term = max(log.last_term for log in filled.values())
    states = {name: server.initial(name, filled[name], term) for name in names}
    return World(FrozenMap(states), Ghosts(empty), behaviour=server)


def _entry(entry: EntryLike, server: type[Server]) -> Entry:
    if isinstance(entry, Entry):
        return entry
    term, op = entry if isinstance(entry, tuple | list) and len(entry) == 2 else (0, "")
    if type(term) is not int or term < 1 or not isinstance(op, server.commands) or not can_be_written(f"{op}"):
        raise ValueError(f"a log entry is a (term, command) pair such as (1, 'set x 1'), not {entry!r}"[:200])
    return Entry(term, Noop() if op == "no-op" else Command(op))


def servers_and_logs(world: World) -> tuple[int | tuple[str, ...], dict[str, list[tuple[int, Any]]]]:
    """Return the arguments `servers` and `logs` with which a new cluster starts in this world."""
    names = tuple(world.servers)
    states = {name: state for name, state in world.servers.items() if state.log.last_index}
    logs = {name: [(entry.term, _op(entry.value)) for _, entry in state.log] for name, state in states.items()}
    return len(names) if names == server_names(len(names)) else names, logs


def _op(value: Any) -> Any:
    """Return the command of an entry. A new cluster's log cannot have a configuration, so its text fits no cluster."""
    return "no-op" if isinstance(value, Noop) else value.op if isinstance(value, Command) else str(value)


def origin_code(world: World, schedule: Schedule) -> str:
    """Return the Python code that creates the cluster."""
    server: Any = world.behaviour
    servers, logs = servers_and_logs(world)
    arguments = [str(servers) if isinstance(servers, int) else repr(list(servers)), f"seed={schedule.seed}"]
    if schedule.timing.changes():
        arguments.append(f"timing={schedule.timing!r}")
    if base(server) is not Server:
        arguments.append(f"server={server.__name__}")
    switches = {"rules": list(server.rules_on), "without": list(server.rules_off), "logs": logs}
    arguments += [f"{name}={value!r}" for name, value in switches.items() if value]
    return f"cluster = Cluster({', '.join(arguments)})"
