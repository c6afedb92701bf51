"""Take methods out of Raft's server so that students write them, and notice if an answer takes them back."""

import sys
from collections.abc import Callable, Iterator
from typing import Any

from raft_lab import HandlerError, Server
from raft_lab.base.authorship import is_ours

_ENGINE_NAMESPACES = [vars(sys.modules[cls.__module__]) for cls in Server.__mro__ if cls is not object]
"""The global names of the modules that make up `Server`."""


def server_without(missing: tuple[str, ...]) -> type[Server]:
    """Return a subclass of `Server` whose students cannot call the named methods. Raft's own code still can."""
    return type("Base", (Server,), {name: _only_for_the_engine(name) for name in missing})


def _only_for_the_engine(name: str) -> Callable[..., Any]:
    original = getattr(Server, name)

    def method(self: Server, *arguments: Any, **options: Any) -> Any:
        callers_namespace = sys._getframe(1).f_globals
        if any(callers_namespace is namespace for namespace in _ENGINE_NAMESPACES):
            return original(self, *arguments, **options)
        raise HandlerError(
            f"{type(self).__name__} calls {name} of raft_lab's own server, but it is part of this exercise: write "
            f"{name} yourself, or do without it"
        )

    return method


def borrowed_methods(answer: type[Server], missing: tuple[str, ...]) -> Iterator[str]:
    """Yield the missing methods for which the answer names a function of ours. For calls, see `our_answers.py`."""
    for cls in answer.__mro__:
        if not is_ours(cls):
            yield from (name for name in missing if is_ours(vars(cls).get(name)))
