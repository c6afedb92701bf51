"""The world in which a new cluster starts: from the arguments of `Cluster` to that world, and back."""

from collections.abc import Mapping, Sequence
from itertools import combinations
from typing import Any

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.values import FrozenMap
from raft_lab.raft import Command, Configuration, Entry, Log, Machine, Noop, Server, Snapshot, base
from raft_lab.sim.actions.requests import can_be_written
from raft_lab.sim.errors import UnknownName
from raft_lab.sim.fitting import why_unfit
from raft_lab.sim.ghosts import Ghosts
from raft_lab.sim.given_logs.contradictions import Impossibility, why_impossible
from raft_lab.sim.invariants.promised import promises_of
from raft_lab.sim.schedule import Schedule
from raft_lab.sim.shop.backup import PrimaryAndBackup, has_backup
from raft_lab.sim.shop.customers import NO_CUSTOMERS, new_diary
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import World

EntryLike = Entry | tuple[int, Any]  # an entry in `Cluster(logs=…)`: an `Entry`, or a term and a command


def first_world(names: tuple[str, ...], server: type[Server], logs: Mapping[str, Sequence[EntryLike]]) -> World:
    """Return the world in which a cluster starts. All servers are followers in the latest term of any log.

    Args:
        names: the names of the servers.
        server: the class with their handlers.
        logs: the entries that some of the servers have at the start.

    Raises:
        UnknownName: `logs` names a server that does not exist.
        ValueError: `logs` has the wrong form, the terms of a log decrease, two logs break Log Matching, or the class
            does not fit the logs or the number of servers.
    """
    check_handlers(server)
    _check_form(logs, names)
    if has_backup(server):
        _check_primary_and_backup(names, server, logs)
    empty = Log(Snapshot(Configuration(frozenset(names)), machine=Machine(ServerTraits(server).first_data)))
    first_logs = {}
    for name in names:
        entries = [_as_entry(entry, server) for entry in logs.get(name, ())]
        first_logs[name] = empty.append(*entries)
    if not ServerTraits(server).rewrites_terms:
        _refuse([reason for reason in _impossibilities(first_logs) if reason.kind != "leaders"])
    _check_one_proposal_per_term(first_logs)
    term = max((entry.term for log in first_logs.values() for _, entry in log), default=0)
    states = {name: server.initial(name, log, term) for name, log in first_logs.items()}
    customers = new_diary(states.values()) if ServerTraits(server).sells_tickets else NO_CUSTOMERS
    ghosts = Ghosts(empty, customers=customers)
    if ServerTraits(server).program:  # it may start with committed entries, which are the same on all servers
        ghosts = ghosts.observe(states[names[0]], server)
    world = World(FrozenMap(states), ghosts, behaviour=server)
    if why := why_unfit(server, world):
        raise ValueError(why)
    return world


def check_one_leader_per_term(world: World) -> None:
    """Refuse first logs for which a term would need two leaders, unless the servers may be able to elect two.

    `first_world` accepts such logs, because links from earlier versions may have them.
    """
    server: Any = world.behaviour
    traits = ServerTraits(server)
    if is_all_ours(server) and not (traits.rules_off or traits.is_relative):
        _refuse(_impossibilities({name: state.log for name, state in world.servers.items()}))


def check_handlers(server: type[Server]) -> None:
    """Check that the methods of a user's class really replace Raft's; see `guard/overrides.py`."""
    if not is_all_ours(server):  # type: ignore[arg-type]
        from raft_lab.guard.overrides import check_overrides  # it is slow to import, and seldom needed

        check_overrides(server)
        promises_of(ServerTraits(server))  # raises if the class promises an invariant that does not exist


def _check_form(logs: object, names: tuple[str, ...]) -> None:
    if not (isinstance(logs, Mapping) and all(isinstance(log, Sequence) for log in logs.values())):
        raise ValueError(f"logs must map servers to lists of (term, command) pairs, not {logs!r}")
    for name in logs:
        if name not in names:
            raise UnknownName(f"there is no server {name!r}; the servers are {', '.join(names)}")


def _check_primary_and_backup(names: tuple[str, ...], server: type[Server], logs: Mapping[str, object]) -> None:
    name = server.__name__
    if len(names) != PrimaryAndBackup.size:
        raise ValueError(f"a primary and its backup are two servers, not {len(names)}: Cluster(2, server={name})")
    if any(logs.values()) or server.rules_on or server.rules_off:
        raise ValueError(f"{name} is not Raft, so it has no logs and no rules to switch. For these, use server=Shop")


def _as_entry(entry: EntryLike, server: type[Server]) -> Entry:
    if isinstance(entry, Entry):
        return entry
    if isinstance(entry, tuple | list) and len(entry) == 2:
        term, op = entry
        is_term = type(term) is int and term >= 1
        if is_term and isinstance(op, server.commands) and can_be_written(f"{op}"):
            return Entry(term, Noop() if op == "no-op" else Command(op))
    raise ValueError(f"a log entry is a (term, command) pair such as (1, 'set x 1'), not {entry!r}"[:200])


def _impossibilities(logs: Mapping[str, Log]) -> list[Impossibility]:
    return why_impossible({name: [entry.term for _, entry in log] for name, log in logs.items() if log.last_index})


def _refuse(reasons: Sequence[Impossibility]) -> None:
    if reasons:
        raise ValueError(f"no run can produce these logs in Raft: {reasons[0].sentence}")


def _check_one_proposal_per_term(logs: Mapping[str, Log]) -> None:
    """Refuse two commands with the same index and term. Paxos keeps this much of Log Matching."""
    for a, b in combinations(logs, 2):
        for (index, of_a), (_, of_b) in zip(logs[a], logs[b], strict=False):
            if of_a.term == of_b.term and of_a != of_b:
                raise ValueError(
                    f"no run can produce these logs: entry {index} has the same term in {a} and {b}, "
                    "so it must have the same command, too"
                )


# From a world back to the arguments


def servers_argument(world: World) -> int | tuple[str, ...]:
    """Return the argument `servers` for this world: their number if they are S1, S2, …, and otherwise their names."""
    names = tuple(world.servers)
    has_default_names = all(name == f"S{number}" for number, name in enumerate(names, start=1))
    return len(names) if has_default_names else names


def logs_argument(world: World) -> dict[str, list[tuple[int, Any]]]:
    """Return the argument `logs` for this world. It leaves out the empty logs."""
    if ServerTraits(world.behaviour).program:  # a program makes its first entries itself
        return {}
    logs = {}
    for name, state in world.servers.items():
        if state.log.last_index:
            logs[name] = [(entry.term, _op_of(entry)) for _, entry in state.log]
    return logs


def _op_of(entry: Entry) -> Any:
    """Return the command of an entry, or the text of a no-op or a configuration.

    `first_world` turns the text of a no-op into a no-op again. It cannot do that for a configuration.
    """
    return entry.value.op if isinstance(entry.value, Command) else str(entry.value)


def origin_code(world: World, schedule: Schedule) -> str:
    """Return the Python code that creates a cluster which starts in this world, with this schedule."""
    server: Any = world.behaviour
    servers = servers_argument(world)
    arguments = [str(servers) if isinstance(servers, int) else repr(list(servers)), f"seed={schedule.seed}"]
    if schedule.timing.changes():
        arguments.append(f"timing={schedule.timing!r}")
    if base(server) is not Server:
        arguments.append(f"server={server.__name__}")
    if server.rules_on:
        arguments.append(f"rules={list(server.rules_on)!r}")
    if server.rules_off:
        arguments.append(f"without={list(server.rules_off)!r}")
    if logs := logs_argument(world):
        arguments.append(f"logs={logs!r}")
    return f"cluster = Cluster({', '.join(arguments)})"


def todays_first_world(world: World, schedule: Schedule, origin: str) -> World | None:
    """Return the world in which the code `origin` would begin today, because a user may have edited the class since.

    Return None if the class is ours, or if the run did not begin as a new cluster.
    """
    server: Any = world.behaviour
    is_users_class = isinstance(server, type) and not is_all_ours(server) and not ServerTraits(server).program
    if not is_users_class or origin != origin_code(world, schedule):
        return None
    return first_world(tuple(world.servers), server, logs_argument(world))


def has_same_timers(world: World, schedule: Schedule) -> bool:
    """Return whether a new cluster in this world would have the timers with which a schedule has begun."""
    return Schedule.begin(world, schedule.seed, schedule.timing).timers == schedule.timers
