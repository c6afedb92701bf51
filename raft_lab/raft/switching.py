"""Turn the rules in rules.py off and on. Each combination is a subclass, so handlers need not know about switches.

`without(Server, "election restriction")` is Raft without one rule. `with_rules(Server, "pre-vote")` has one more.
"""

import copyreg
import functools
from collections.abc import Collection
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.raft.rules import rule
from raft_lab.raft.server import Server


def without(server: type[Server], *names: str) -> type[Server]:
    """Return `server` without these rules."""
    return switched(server, off=names)


def with_rules(server: type[Server], *names: str) -> type[Server]:
    """Return `server` with these optional rules."""
    return switched(server, on=names)


def switched(server: type[Server], *, off: Collection[str] = (), on: Collection[str] = ()) -> type[Server]:
    """Return `server` with some rules turned off, and some optional rules turned on.

    Raise a `RaftLabError` if there is no such rule, or it is optional and in `off`, or not optional and in `on`.
    """
    if not (isinstance(server, type) and issubclass(server, Server)):
        raise RaftLabError(
            f"rules are switched on a class, as in without(Server, 'durable vote'), not on {server!r:.100}. "
            "For a running cluster, use cluster.switch('durable vote', on=False)"
        )
    for name in (*off, *on):
        if rule(name).optional != (name in on):
            default = "off unless you ask for it" if rule(name).optional else "on unless you turn it off"
            raise RaftLabError(f"{name!r} is {default}")
    new_off = tuple(name for name in dict.fromkeys(off) if name not in server.rules_off)
    new_on = tuple(name for name in dict.fromkeys(on) if name not in server.rules_on)
    if not new_off and not new_on:
        return server
    original = base(server)
    # Do not switch the rules that `original` inherits again: that would replace the methods that it overrides.
    had_off = tuple(name for name in server.rules_off if name not in original.rules_off)
    had_on = tuple(name for name in server.rules_on if name not in original.rules_on)
    return _made(original, (*had_off, *new_off), (*had_on, *new_on))


def turned(server: type[Server], name: str, on: bool) -> type[Server]:
    """Return `server` with one rule turned on or off.

    Raise a `RaftLabError` if there is no such rule, it is already on or off, or the class itself was defined that way.
    """
    if rule(name).holds(server) == on:
        raise RaftLabError(f"{name!r} is already {'on' if on else 'off'}")
    before = [*server.rules_on, *server.rules_off]  # the rules that differ from their default
    chosen = [other for other in before if other != name] if name in before else [*before, name]
    optional = [other for other in chosen if rule(other).optional]
    made = switched(base(server), on=optional, off=[other for other in chosen if other not in optional])
    if made.rules_on == server.rules_on and made.rules_off == server.rules_off:
        raise RaftLabError(f"{base(server).__name__} itself was written with {name!r} {'off' if on else 'on'}")
    return made


def base(server: Any) -> Any:
    """Return the class from which `server` was made by switching rules, or `server` itself."""
    return getattr(server, "__dict__", {}).get("switched_from") or server


class _Switched(type):
    """The metaclass of classes with switched rules. It lets pickle save them as a call of `switched`."""


def _pickled(server: type[Server]) -> Any:
    if base(server) is server:  # a subclass of a switched class: found by its name, like any other class
        return server.__qualname__
    return functools.partial(switched, off=server.rules_off, on=server.rules_on), (server.switched_from,)


copyreg.pickle(_Switched, _pickled)  # type: ignore[arg-type]


@functools.cache
def _made(server: type[Server], off: tuple[str, ...], on: tuple[str, ...]) -> type[Server]:
    methods: dict[str, Any] = {}
    for name in (*on, *off):
        methods |= rule(name).methods
    marks = {
        "rules_off": tuple(dict.fromkeys((*server.rules_off, *off))),
        "rules_on": tuple(dict.fromkeys((*server.rules_on, *on))),
        "switched_from": server,
    }
    made: type[Server] = _Switched(server.__name__, (server,), {**methods, **marks})  # type: ignore[assignment]
    made.__module__ = server.__module__
    return made


def modified(server: Any) -> str:
    """Describe how `server` differs from Raft, or return ''. Pictures, reports and saved runs show this."""
    if not (isinstance(server, type) and issubclass(server, Server)):
        return ""
    parts = [f"without {name}" for name in server.rules_off]
    if base(server) is not Server and not vars(base(server)).get("another_machine"):
        parts.insert(0, f"handlers of {server.__name__}")
    return ", ".join(parts)
