"""Classes of servers that a function has made from another class, and how any class differs from Raft."""

import copyreg
from collections.abc import Callable
from typing import Any

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.words import names
from raft_lab.raft.quorums import Quorums
from raft_lab.raft.server import Server
from raft_lab.raft.state import OWN_FIELDS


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


# Saved pictures contain these words of `modified`, and `view/static/lab/step_caption.js` recognizes the first.
HANDLERS_OF = "handlers of "
WITHOUT = "without "
BORROWING = "with our "
FAILING = "failing its check in "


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
    if is_own_raft(own):
        parts += [FAILING + names(own.failing)] if own.failing else []
        parts += [BORROWING + names(own.borrowed)] if own.borrowed else []
    if isinstance(server.quorums, Quorums) and not server.quorums.are_majorities:
        parts.append(str(server.quorums))
    return parts + [WITHOUT + name for name in server.rules_off]


def is_own_raft(server: Any) -> bool:
    """Return whether a class runs a student's file inside the engine's layers; see `course/own_raft/layers.py`."""
    return getattr(server, "_runs_own_raft", False) is True


def _has_other_handlers(server: type[Server]) -> bool:
    """Return whether a class changes more than the state machine, or than when the log is compacted."""
    own = without_quorums(base(server))
    is_paxos = getattr(own, "is_paxos", False) is True  # with another state machine, it is still not Raft
    if own is Server or (vars(own).get("another_machine") and not is_paxos):
        return False
    parent = own.__mro__[1]
    attributes = (name for name in vars(own) if not name.startswith("__"))
    changed = {name for name in attributes if getattr(own, name) != getattr(parent, name, None)}
    only_compacts = changed == {"compact_above"} and len(own.__bases__) == 1
    return not only_compacts or _has_other_handlers(parent)
