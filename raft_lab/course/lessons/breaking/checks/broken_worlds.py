"""Worlds in which an invariant must fail: two servers have applied different commands at one index.

A follower that keeps a conflicting entry, or follows two leaders of one term, can end up like this at any index.
Two kinds of worlds are left out, because right answers disagree about them: entries that differ only in their terms,
and a conflict with a crashed server, which has forgotten what it had applied.
"""

import functools
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import combinations, permutations, product

from raft_lab import Cluster, Command, Entry, Server
from raft_lab.base.values import FrozenMap
from raft_lab.course.lessons.breaking.checks.legal_worlds import MAX_SERVERS, drawn_log
from raft_lab.raft import Log, Noop, State
from raft_lab.raft.state import Candidate, Follower, Leader, Progress
from raft_lab.sim import World
from raft_lab.sim.choices import Choices

_CONFLICTS = ("command", "older term", "no-op", "swapped", "whole tail", "longer name", "other case")
_TWO_ORDERS = ((1, "set seat14 Ben"), (1, "set seat14 Cleo"))
_OTHER_ORDERS = ("set seat14 Eva", "set seat16 Ben")  # `drawn_log` has neither


@functools.lru_cache(maxsize=2)
def broken_worlds(seed: int) -> list[World]:
    """Return the worlds for a seed, those with few servers and short logs first."""
    return sorted(_all_worlds(Choices("broken worlds", seed)), key=_size)


def _size(world: World) -> int:
    return sum(2 + server.log.last_index for server in world.servers.values())


def _all_worlds(choices: Choices) -> Iterator[World]:
    """Yield a conflict at every place of short logs, at some places of long ones, and between every two servers."""
    for length in (1, 2, 3, 4):
        base = _agreeing(3, drawn_log(choices, length))
        for index, conflict, _ in product(range(1, length + 1), _CONFLICTS, range(2)):
            yield _with_conflict(choices, base, choices.shuffled(base.servers)[:2], index, conflict)
    # The same entries in another order: only their indexes tell these logs apart.
    yield _with_conflict(choices, _agreeing(3, _TWO_ORDERS), ("S3", "S1"), 1, "swapped", commits_all=True)
    for servers, length, indexes in ((3, 13, range(1, 14)), (3, 40, (1, 21, 39)), (2, 110, (2, 57, 105, 110))):
        base = _agreeing(servers, drawn_log(choices, length))
        for index in indexes:
            yield _with_conflict(choices, base, choices.shuffled(base.servers)[:2], index, "command", commits_all=True)
    for servers in range(2, MAX_SERVERS + 1):
        base = _agreeing(servers, drawn_log(choices, 4))
        for pair in combinations(base.servers, 2):
            yield _with_conflict(
                choices, base, choices.shuffled(pair), choices.between(1, 4), choices.one_of(_CONFLICTS)
            )
        for odd in base.servers:
            others = [name for name in base.servers if name != odd]
            yield _with_conflict(choices, base, [odd, *others], choices.between(1, 4), choices.one_of(_CONFLICTS))


def _agreeing(servers: int, log: Sequence[tuple[int, str]]) -> World:
    """Return a world in which all servers have one log, and S1 has committed it."""
    world = Cluster(servers, logs={f"S{number}": log for number in range(1, servers + 1)}).world
    return world.with_state(_applied(world.servers["S1"], len(log)))


def _with_conflict(
    choices: Choices, base: World, involved: Sequence[str], index: int, conflict: str, *, commits_all: bool = False
) -> World:
    """Return a world in which one server has applied another command than some others.

    Args:
        choices: draws the commit indexes, terms, roles and faults.
        base: a world from `_agreeing`.
        involved: the server with the other command, and then the others that have committed this index.
        index: where they disagree.
        conflict: how they disagree; one of `_CONFLICTS`.
        commits_all: whether these servers have committed their whole logs.
    """
    log = base.servers["S1"].log
    odd = involved[0]
    servers = {}
    for name in base.servers:
        lowest, highest = (index, log.last_index) if name in involved else (0, index - 1)
        commit = highest if commits_all else choices.between(lowest, highest)
        if name == odd:
            own = _conflicting(choices, log, index, conflict).truncate(choices.between(commit, log.last_index) + 1)
            servers[name] = _applied(State(name, log.last_term, None, own), commit)
        else:
            servers[name] = State(name, log.last_term, None, log, commit, commit, base.ghosts.machine(commit))
    return _with_roles_and_faults(choices, replace(base, servers=FrozenMap(servers)), involved)


def _conflicting(choices: Choices, log: Log, index: int, conflict: str) -> Log:
    """Return a log whose first other command is at `index`. Its terms still never decrease."""
    entry, *rest = log.after(index - 1)
    other = Command(choices.one_of(_OTHER_ORDERS))
    if conflict == "older term":
        tail = [Entry(max(1, log.term(index - 1), entry.term - 1), other), *rest]
    elif conflict == "longer name":
        tail = [Entry(entry.term, Command(f"{entry.value}a")), *rest]
    elif conflict == "other case":
        tail = [Entry(entry.term, Command(str(entry.value).lower())), *rest]
    elif conflict == "no-op":
        tail = [Entry(entry.term, Noop()), *rest]
    elif conflict == "swapped" and rest and rest[0].value != entry.value:
        tail = [Entry(entry.term, rest[0].value), Entry(rest[0].term, entry.value), *rest[1:]]
    elif conflict == "whole tail":
        tail = [Entry(log.last_term, other)] * (1 + len(rest))
    else:
        tail = [Entry(entry.term, other), *rest]
    return log.truncate(index).append(*tail)


def _applied(state: State, commit_index: int) -> State:
    server = Server(replace(state, commit_index=commit_index))
    server.apply_committed()
    return replace(state, commit_index=commit_index, last_applied=commit_index, machine=server.machine)


def _with_roles_and_faults(choices: Choices, world: World, involved: Sequence[str]) -> World:
    """Draw a leader or none, and candidates of later terms. Then perhaps pause, cut off or crash a server."""
    names = list(world.servers)
    leader = choices.one_of((None, choices.one_of([name for name in names if name != involved[0]])))
    highest_commit = max(state.commit_index for state in world.servers.values())
    leader_is_new = leader is not None and world.servers[leader].commit_index < highest_commit
    servers = {}
    for name, before in world.servers.items():
        state = before
        if leader_is_new:  # only a leader that was just elected can know of fewer commits than its followers
            term = before.current_term + 1
            log = before.log.append(Entry(term, Noop())) if name == leader else before.log
            state = replace(before, current_term=term, log=log)
        if name == leader:
            progress = {peer: Progress(before.log.last_index + 1) for peer in names if peer != name}
            servers[name] = replace(state, voted_for=name, role=Leader(FrozenMap(progress)))
        elif timeouts := choices.one_of((0, 0, 0, 0, 1, 3)):
            candidate = Candidate(frozenset({name}))
            servers[name] = replace(state, current_term=state.current_term + timeouts, voted_for=name, role=candidate)
        else:
            servers[name] = replace(state, voted_for=leader, role=Follower(leader))
    world = replace(world, servers=FrozenMap(servers))
    victim = choices.one_of(names)
    match choices.one_of(("none", "pause", "cut", "crash")):
        case "pause":
            return replace(world, paused=frozenset({victim}))
        case "cut":
            return replace(world, cuts=frozenset(link for link in permutations(names, 2) if victim in link))
        case "crash" if victim not in involved:
            return replace(world.with_state(Server.crashed(servers[victim])), crashed=frozenset({victim}))
    return world
