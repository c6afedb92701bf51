"""Turn rules and clauses off and on. Each combination is a subclass, so handlers need not know about switches.

`without(Server, "election restriction")` is Raft without one rule. `with_rules(Server, "pre-vote")` has one more.
"""

import functools
import itertools
import operator
from collections.abc import Collection, Iterable
from typing import Any, SupportsIndex

from raft_lab.base.errors import RaftLabError
from raft_lab.raft.derived_classes import base, derived, without_quorums
from raft_lab.raft.quorums import Quorums
from raft_lab.raft.relatives.flexible import Flexible
from raft_lab.raft.rules import RULES
from raft_lab.raft.server import Server
from raft_lab.sim.switches.names import (
    ClauseSwitch,
    may_be_struck,
    needed_by,
    struck_in,
    switch_named,
    switches,
    title_of,
)


def without(server: type[Server], *names: str) -> type[Server]:
    """Return a subclass of `server` in which some of Raft's rules are turned off.

    Args:
        server: `Server` or a subclass. It does not change.
        *names: the names of the rules, as a lesson prints them or as `RULES` lists them, in any letter case. To strike
            out one clause of a rule, add its name: "Joint consensus: each list". A clause of an optional rule turns
            that rule on.

    Raises:
        RaftLabError: `server` is not such a class, it has no such rule, the rule is an extra such as "pre-vote", or
            two of the clauses cannot be combined.

    Example:
        >>> from raft_lab import Server, without
        >>> from raft_lab.sim import scenarios
        >>> cluster = scenarios.two_candidates(without(Server, "One vote per term"))
        >>> [name for name in cluster.servers if cluster[name].is_leader]
        ['S1', 'S3']
    """
    return switched(server, off=names)


def with_rules(server: type[Server], *names: str) -> type[Server]:
    """Return a subclass of `server` in which some optional rules are turned on.

    Args:
        server: `Server` or a subclass. It does not change.
        *names: the names of the rules. `RULES` lists them.

    Raises:
        RaftLabError: `server` is not such a class, there is no such rule, or the rule is not optional.

    Example:
        >>> from raft_lab import Cluster, Server, with_rules
        >>> cluster = Cluster(3, server=with_rules(Server, "pre-vote"))
        >>> print(cluster.timeout("S1").sentence)
        S1's election timer runs out. S1 asks the others whether they would vote for it in term 1.
    """
    return switched(server, on=names)


def switched(server: type[Server], *, off: Collection[str] = (), on: Collection[str] = ()) -> type[Server]:
    """Return a subclass of `server` with some rules turned off, and some optional rules turned on.

    Args:
        server: `Server` or a subclass. It is returned itself if all these rules are already switched.
        off: the names of rules that Raft needs, or of the course's rules and clauses.
        on: the names of optional rules.

    Raises:
        RaftLabError: `server` is not such a class, it has no such rule, or a rule is in the wrong list.
    """
    if not (isinstance(server, type) and issubclass(server, Server)):
        raise RaftLabError(
            f"rules are switched on a class, as in without(Server, 'durable vote'), not on {server!r:.100}. "
            "For a running cluster, use cluster.switch('durable vote', on=False)"
        )
    for name in (*off, *on):
        _check_applies(name, server)
    for name in off:
        if switch_named(name).optional and not may_be_struck(name, server):
            raise RaftLabError(f"{name!r} is off unless you ask for it")
        if not needed_by(name) and switch_named(name) in map(switch_named, on):
            raise RaftLabError(f"{name!r} cannot be both on and off")
    for name in on:
        if not switch_named(name).optional:
            raise RaftLabError(f"{name!r} is on unless you turn it off")
    added = [*(switch_named(name).name for name in on), *(needed for name in off for needed in needed_by(name))]
    struck = [switch_named(name).name for name in off if not switch_named(name).optional]
    dropped = {switch_named(name).name for name in off if switch_named(name).optional}
    return _with_switches(server, (*server.rules_off, *struck), (*server.rules_on, *added), dropped)


def _with_switches(
    server: type[Server], off: Collection[str], on: Collection[str], dropped: Collection[str] = ()
) -> type[Server]:
    """Return the class with exactly these switches, apart from the `dropped` optional rules and their clauses."""
    off = [name for name in off if set(dropped).isdisjoint(needed_by(name))]
    on = [name for name in on if name not in dropped]
    if set(off) == set(server.rules_off) and set(on) == set(server.rules_on):
        return server
    original = base(server)
    for name in original.rules_on:
        if name in dropped:
            raise RaftLabError(f"{original.__name__} itself was written with {name!r} on")
    # Do not switch the rules that `original` inherits again: that would replace the methods that it overrides.
    all_off = _each_once(off, but_not=original.rules_off)
    all_on = _each_once(on, but_not=original.rules_on)
    return _subclass(original, all_off, all_on) if all_off or all_on else original


def _check_applies(name: str, server: type[Server]) -> None:
    if why := switch_named(name).why_not_for(server):
        raise RaftLabError(f"{server.__name__} has no rule {name!r} to switch: {why}")


def _each_once(names: Iterable[str], but_not: Collection[str]) -> tuple[str, ...]:
    return tuple(name for name in dict.fromkeys(names) if name not in but_not)


def turned(server: type[Server], name: str, on: bool) -> type[Server]:
    """Return `server` with one rule turned on or off. Unlike `switched`, this can also undo a switch.

    Args:
        server: `Server` or a subclass.
        name: the name of the rule.
        on: whether the rule should hold.

    Raises:
        RaftLabError: there is no such rule, it is already on or off, or the class itself was defined that way.
    """
    _check_applies(name, server)
    switch = switch_named(name)
    lacks = [needed for needed in needed_by(name) if needed not in server.rules_on]
    if not on and lacks:
        return switched(server, off=[name])
    if lacks:
        raise RaftLabError(f"{name!r} is a clause of {lacks[0]!r}, which is off. Turn that rule on")
    if switch.holds(server) == on:
        its_rule = title_of(switch.name).partition(":")[0]
        struck = [repr(clause) for clause in struck_in(server) if clause.startswith(its_rule)]
        advice = f". To put back a clause, give its whole name: {', '.join(struck)}" if on and struck else ""
        raise RaftLabError(f"{name!r} is already {'on' if on else 'off'}{advice}")
    original = base(server)
    if switch.name in (*original.rules_on, *original.rules_off):  # a student's class can extend one with switched rules
        raise RaftLabError(f"{original.__name__} itself was written with {name!r} {'off' if on else 'on'}")
    if not switch.optional:
        return _with_switches(server, _toggled(server.rules_off, switch.name), server.rules_on)
    if on:
        return _with_switches(server, server.rules_off, (*server.rules_on, switch.name))
    return _with_switches(server, server.rules_off, server.rules_on, dropped=[switch.name])


def _toggled(names: tuple[str, ...], name: str) -> tuple[str, ...]:
    """Remove `name` if it is among the names, and add it otherwise."""
    if name in names:
        return tuple(other for other in names if other != name)
    return (*names, name)


@functools.cache
def _subclass(server: type[Server], off: tuple[str, ...], on: tuple[str, ...]) -> type[Server]:
    """Create the class with these switches. The same switches in the same order give the very same class."""
    methods: dict[str, Any] = {}
    for each in reversed(RULES):  # of two switches that replace one method, the stronger one comes first, and wins
        if each.name in (*on, *off):
            methods |= each.methods
        elif each.name in (*server.rules_on, *server.rules_off):  # the class has inherited this switch
            methods = {name: method for name, method in methods.items() if name not in each.methods}
    marks = {
        "rules_off": tuple(dict.fromkeys((*server.rules_off, *off))),
        "rules_on": tuple(dict.fromkeys((*server.rules_on, *on))),
        "switched_from": server,
    }
    again = functools.partial(switched, server, off=off, on=on)
    clauses = [switch for switch in map(switch_named, off) if isinstance(switch, ClauseSwitch)]
    if len(clauses) > 1:  # the order in which they were struck must not matter
        clauses = [switch for switch, _, _ in switches() if isinstance(switch, ClauseSwitch) and switch.name in off]
    _check_can_be_combined([*server.rules_off, *server.rules_on, *off, *on])
    # A class that already extends the struck one needs it no second time, and Python would refuse that order.
    struck = [clause.struck for clause in clauses if not issubclass(server, clause.struck)]
    return derived(server.__name__, (*struck, server), {**methods, **marks}, again)


def _check_can_be_combined(names: Iterable[str]) -> None:
    """Refuse a clause that changes the same method as another switch. One of the two would lose its effect."""
    for one, other in itertools.combinations(map(switch_named, dict.fromkeys(names)), 2):
        has_clause = isinstance(one, ClauseSwitch) or isinstance(other, ClauseSwitch)
        shared = sorted((one.methods.keys() & other.methods.keys()) - {"crashed"})  # the losses in a crash add up
        if has_clause and shared:
            first, second = (title_of(each.name) for each in (one, other))
            raise RaftLabError(
                f"{first!r} and {second!r} cannot be switched together, because both change `{shared[0]}`. "
                "Put one of them back first"
            )


def with_quorums(server: type[Server], *, elect: int, commit: int) -> type[Server]:
    """Return a subclass of `server` whose leaders need `elect` votes, and whose entries need `commit` copies.

    Unsafe sizes are allowed, so that you can watch them fail. With n servers, Paxos is safe if elect + commit > n. Raft
    also needs 2 * elect > n. The members of such a cluster cannot change, and neither size may exceed their number.

    Args:
        server: `Server`, `Paxos` or a subclass. It does not change. The new class keeps its switched rules.
        elect: how many votes make a leader, including its own.
        commit: how many copies commit an entry, including the leader's.

    Raises:
        RaftLabError: `server` is not such a class, a size is not a whole number of at least 1, or `server` lacks a rule
            for changes of members.

    Example:
        >>> from raft_lab import Cluster, Server, with_quorums
        >>> cluster = Cluster(4, server=with_quorums(Server, elect=3, commit=2))
        >>> _ = cluster.timeout("S1"), cluster.deliver_all()
        >>> _ = cluster.crash("S3"), cluster.crash("S4")
        >>> proposal = cluster.propose("set seat14 Ben")
        >>> _ = cluster.run(100)
        >>> proposal.status
        'committed'
    """
    if not (isinstance(server, type) and issubclass(server, Server)):
        raise RaftLabError(
            f"quorums are chosen for a class, as in with_quorums(Server, elect=3, commit=2), not for {server!r:.100}"
        )
    sized = _with_sizes(without_quorums(base(server)), _size("elect", elect), _size("commit", commit))
    return switched(sized, off=server.rules_off, on=server.rules_on)


def _size(name: str, size: object) -> int:
    """Return a quorum's size as a plain `int`. It may be one of numpy's numbers, from a table of sizes."""
    if isinstance(size, bool) or not isinstance(size, SupportsIndex) or operator.index(size) < 1:
        raise RaftLabError(f"{name} is a number of servers, so it is a whole number of at least 1, not {size!r:.100}")
    return operator.index(size)


@functools.cache
def _with_sizes(server: type[Server], elect: int, commit: int) -> type[Server]:
    """Create the class with these sizes. Its name is the call that creates it, so the lab can show it as code."""
    name = f"with_quorums({server.__name__}, elect={elect}, commit={commit})"
    bases = (server,) if issubclass(server, Flexible) else (Flexible, server)
    again = functools.partial(with_quorums, server, elect=elect, commit=commit)
    return derived(name, bases, {"quorums": Quorums(elect, commit), "sized_from": server}, again)
