"""The world in which `Cluster(logs=…)` starts."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from raft_lab.base.usage_warnings import warn
from raft_lab.base.words import names as listed
from raft_lab.raft import Entry, Noop, Server
from raft_lab.raft.derived_classes import modified
from raft_lab.raft.log import Command
from raft_lab.sim.arguments import server_names, shown
from raft_lab.sim.given_logs.notation import WrittenLogs, read_logs
from raft_lab.sim.given_logs.past import past_of
from raft_lab.sim.given_logs.rows import Row
from raft_lab.sim.given_logs.terms import Terms
from raft_lab.sim.start import check_one_leader_per_term, first_world
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import World

_USUAL_SERVERS = server_names(5)


def world_with_logs(written: Any, names: tuple[str, ...] | None, server: type[Server], *, warns: bool) -> World:
    """Return the first world of a cluster with given logs.

    Args:
        written: the logs, as their terms or as pairs of a term and a command.
        names: the names of the servers, or None if the user has given neither those nor their number.
        server: the class of the servers.
        warns: whether to warn about logs that are probably not what the user meant.
    """
    has_commands = _has_commands(written)
    logs = written if has_commands else _with_commands(_terms_in(written, warns=warns), names, server)
    world = first_world(names or (_USUAL_SERVERS if has_commands else tuple(logs)), server, logs)
    check_one_leader_per_term(world)
    if warns and names is None and (left_empty := [name for name in world.servers if name not in logs]):
        warn(
            f"This cluster has five servers, and {listed(left_empty)} will start without entries. That decides what a "
            "majority is, so say how many servers you mean, as in Cluster(3, logs=…)."
        )
    if warns:
        _warn_if_impossible(world)
    return world


def _has_commands(written: object) -> bool:
    """Return whether logs have the older form, in which each entry names its command. So do logs without entries."""
    if not isinstance(written, Mapping) or any(isinstance(log, str) and log for log in written.values()):
        return False
    entries = [entry for log in written.values() if isinstance(log, Sequence) for entry in log]
    is_list_of_lists = all(isinstance(log, Sequence) for log in written.values())
    return any(isinstance(entry, Entry | tuple | list) for entry in entries) or (is_list_of_lists and not entries)


def _terms_in(written: WrittenLogs, *, warns: bool) -> dict[str, Terms | None]:
    """Read the logs. Refuse a server that is down, and warn about other remarks that a new cluster cannot honour."""
    given = read_logs(written, is_strict=False)
    for name, row in given.rows.items():
        if row.remarks.is_down:
            raise ValueError(f"all servers of a new cluster run. Delete the remark, and call cluster.crash({name!r})")
    if warns:
        for remark in _ignored_remarks(given.rows):
            warn(remark)
    return given.logs


def _ignored_remarks(rows: Mapping[str, Row]) -> Iterator[str]:
    for name, row in rows.items():
        for remark in row.remarks.unknown:
            yield f"A new cluster ignores the remark {shown(remark)}. The server's name is {name!r}."
        if row.remarks.is_leader or row.remarks.terms_led:
            yield (
                f"A new cluster ignores that {name!r} is called a leader. "
                "All servers start as followers, in the highest term of the logs."
            )


def _with_commands(
    logs: Mapping[str, Terms | None], names: tuple[str, ...] | None, server: type[Server]
) -> dict[str, list[Entry]]:
    """Make up a command for each term. Logs without names of their own belong to the servers in their order."""
    if names is not None and tuple(logs) == server_names(len(logs)) and not set(logs) & set(names):
        if len(logs) > len(names):
            raise ValueError(f"there are {len(logs)} logs, but only {len(names)} servers")
        logs = dict(zip(names, logs.values(), strict=False))
    entries = {}
    for name, terms in logs.items():
        if terms is None:
            raise ValueError(f'a cluster needs the log of {name}; only examine can leave one open with "?"')
        entries[name] = [Entry(term, _command(index, server)) for index, term in enumerate(terms, start=1)]
    return entries


def _command(index: int, server: type[Server]) -> Command | Noop:
    """Return a command that the servers understand. Every state machine understands a no-op."""
    return Command(f"set x {index}") if ServerTraits(server).has_machine_of(Server) else Noop()


def _warn_if_impossible(world: World) -> None:
    """Warn if there is a proof that these servers cannot get their logs. Servers that are not Raft may get any."""
    if modified(world.behaviour) not in ("", "without no-op") or ServerTraits(world.behaviour).program:
        return
    logs = {name: tuple(entry.term for _, entry in state.log) for name, state in world.servers.items()}
    has_no_ops = "no-op" not in ServerTraits(world.behaviour).rules_off
    if past_of(logs, no_ops=has_no_ops).is_possible is not False:
        return
    text = " / ".join(" ".join(map(str, log)) or "-" for log in logs.values())
    if has_no_ops and past_of(logs, no_ops=False).is_possible:
        warn(
            "These logs can occur only if a new leader appends no entry, but these servers append a no-op. "
            f'To turn that off, pass without=["no-op"]. For the history, call examine("{text}").'
        )
    else:
        warn(
            "These servers cannot get these logs in any run, so what follows from them may say nothing about Raft. "
            f'To see why, call examine("{text}").'
        )
