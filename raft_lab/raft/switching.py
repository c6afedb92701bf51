"""Turn the rules in rules.py off and on. Each combination is a subclass, so handlers need not know about switches.

`without(Server, "election restriction")` is Raft without one rule. `with_rules(Server, "pre-vote")` has one more.
"""

import copyreg
import functools
import itertools
from collections.abc import Callable, Collection, Iterable
from typing import Any

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.errors import RaftLabError
from raft_lab.raft.quorums import Quorums
from raft_lab.raft.rules import RULES, ClauseSwitch, catalogue, needed_by, rule
from raft_lab.raft.server import Server
from raft_lab.raft.state import OWN_FIELDS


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
        if rule(name).optional and not catalogue().may_be_struck(name, server):
            raise RaftLabError(f"{name!r} is off unless you ask for it")
        if not needed_by(name) and rule(name) in map(rule, on):
            raise RaftLabError(f"{name!r} cannot be both on and off")
    for name in on:
        if not rule(name).optional:
            raise RaftLabError(f"{name!r} is on unless you turn it off")
    added = [*(rule(name).name for name in on), *(needed for name in off for needed in needed_by(name))]
    struck = [rule(name).name for name in off if not rule(name).optional]
    dropped = {rule(name).name for name in off if rule(name).optional}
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
    if why := rule(name).why_not_for(server):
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
    switch = rule(name)
    lacks = [needed for needed in needed_by(name) if needed not in server.rules_on]
    if not on and lacks:
        return switched(server, off=[name])
    if lacks:
        raise RaftLabError(f"{name!r} is a clause of {lacks[0]!r}, which is off. Turn that rule on")
    if switch.holds(server) == on:
        its_rule = catalogue().title_of(switch.name).partition(":")[0]
        struck = [repr(clause) for clause in catalogue().struck_in(server) if clause.startswith(its_rule)]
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


def base(server: Any) -> Any:
    """Return the class from which `server` was made by switching rules, or `server` itself.

    Args:
        server: a class, or any other object with a server's handlers.
    """
    own_attributes = getattr(server, "__dict__", {})  # a subclass of a switched class only inherits `switched_from`
    return own_attributes.get("switched_from") or server


def without_quorums(server: Any) -> Any:
    """Return the class from which `with_quorums` made `server`, or `server` itself. Call `base` first."""
    return getattr(server, "__dict__", {}).get("sized_from") or server


class _Derived(type):
    """The metaclass of classes that a function has made. It lets pickle save them as a call of that function."""


def _pickled(server: type[Server]) -> Any:
    """Tell pickle how to create a class again: by its name, or by a function and its arguments."""
    if server not in _MADE_BY:  # a subclass of a derived class: found by its name, like any other class
        return server.__qualname__
    return _MADE_BY[server], ()


copyreg.pickle(_Derived, _pickled)  # type: ignore[arg-type]
_MADE_BY: dict[type[Server], Callable[[], type[Server]]] = {}


def derived(
    name: str, bases: tuple[type[Server], ...], attributes: dict[str, Any], again: Callable[[], type[Server]]
) -> type[Server]:
    """Create a class that can be pickled, although no module has it under its name.

    Args:
        name: its name.
        bases: its base classes. The last one is the class that it is derived from.
        attributes: its own methods and settings.
        again: a function that returns the same class in another process.
    """
    subclass: type[Server] = _Derived(name, bases, attributes)  # type: ignore[assignment]
    subclass.__module__ = bases[-1].__module__
    _MADE_BY[subclass] = again
    return subclass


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
    clauses = [switch for switch in map(rule, off) if isinstance(switch, ClauseSwitch)]
    if len(clauses) > 1:  # the order in which they were struck must not matter
        clauses = [
            switch for switch, _, _ in catalogue().switches() if isinstance(switch, ClauseSwitch) and switch.name in off
        ]
    _check_can_be_combined([*server.rules_off, *server.rules_on, *off, *on])
    # A class that already extends the struck one needs it no second time, and Python would refuse that order.
    struck = [clause.struck for clause in clauses if not issubclass(server, clause.struck)]
    return derived(server.__name__, (*struck, server), {**methods, **marks}, again)


def _check_can_be_combined(names: Iterable[str]) -> None:
    """Refuse a clause that changes the same method as another switch. One of the two would lose its effect."""
    for one, other in itertools.combinations(map(rule, dict.fromkeys(names)), 2):
        has_clause = isinstance(one, ClauseSwitch) or isinstance(other, ClauseSwitch)
        shared = sorted((one.methods.keys() & other.methods.keys()) - {"crashed"})  # the losses in a crash add up
        if has_clause and shared:
            first, second = (catalogue().title_of(each.name) for each in (one, other))
            raise RaftLabError(
                f"{first!r} and {second!r} cannot be switched together, because both change `{shared[0]}`. "
                "Put one of them back first"
            )


# Saved pictures contain these words of `modified`, and `view/static/lab/step_caption.js` recognizes the first.
HANDLERS_OF = "handlers of "
WITHOUT = "without "


def modified(server: Any) -> str:
    """Describe how `server` differs from Raft, or return ''. Pictures, reports and saved runs show this.

    A server with optional rules is still Raft, so these are not mentioned.
    """
    return ", ".join(modifications(server))


def modifications(server: Any) -> list[str]:
    """Return each of the differences that `modified` names."""
    if not (isinstance(server, type) and issubclass(server, Server)):
        return []
    own = without_quorums(base(server))
    parts = []
    if is_all_ours(own) and "known_as" in vars(own):
        parts.append(own.known_as)
    elif OWN_FIELDS in own.volatile and hasattr(own, "page"):  # `as_server` has made it
        parts.append(HANDLERS_OF + own.page.__name__)
    elif _has_other_handlers(own):
        parts.append(HANDLERS_OF + own.__name__)
    if isinstance(server.quorums, Quorums) and not server.quorums.are_majorities:
        parts.append(str(server.quorums))
    return parts + [WITHOUT + name for name in server.rules_off]


def _has_other_handlers(server: type[Server]) -> bool:
    """Return whether a class changes more than the state machine, or than when the log is compacted."""
    own = without_quorums(base(server))
    is_paxos = getattr(own, "is_paxos", False) is True  # with another state machine, it is still not Raft
    if own is Server or (vars(own).get("another_machine") and not is_paxos):
        return False
    parent = own.__mro__[1]
    names = (name for name in vars(own) if not name.startswith("__"))
    changed = {name for name in names if getattr(own, name) != getattr(parent, name, None)}
    only_compacts = changed == {"compact_above"} and len(own.__bases__) == 1
    return not only_compacts or _has_other_handlers(parent)
