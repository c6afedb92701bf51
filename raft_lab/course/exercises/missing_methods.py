"""Take methods out of Raft's server so that students write them, and notice if an answer takes them back."""

import dis
import sys
from collections.abc import Callable, Iterator
from itertools import pairwise
from typing import Any

from raft_lab import HandlerError, Server
from raft_lab.base.authorship import is_ours
from raft_lab.guard.student_code import outside_values, student_code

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
    """Yield the names of the methods that the answer should define, but takes from this package."""
    yield from _copied_methods(answer, missing)
    yield from _called_methods(answer, missing)


def _copied_methods(answer: type[Server], missing: tuple[str, ...]) -> Iterator[str]:
    """Find lines such as `tally = Server.tally` in the student's classes."""
    for cls in answer.__mro__:
        if not is_ours(cls):
            yield from (name for name in missing if is_ours(vars(cls).get(name)))


def _called_methods(answer: type[Server], missing: tuple[str, ...]) -> Iterator[str]:
    """Find calls such as `Server.tally(self)`. In bytecode, they load a global name and then one of its attributes."""
    for function in student_code(answer).functions:
        global_values = outside_values(function)
        for first, second in pairwise(dis.get_instructions(function)):
            if first.opname != "LOAD_GLOBAL" or second.argval not in missing:
                continue
            owner = global_values.get(first.argval)
            if isinstance(owner, type) and issubclass(Server, owner):  # `Server`, or one of its base classes
                yield f"{owner.__name__}.{second.argval}"
