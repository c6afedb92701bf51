"""The hook through which a user's subclass of `Server` is guarded. Raft's own classes never reach it.

The engine only says when the guard is asked. The folder `raft_lab/guard` does the work.
"""

import functools
from collections.abc import Callable
from importlib import import_module
from typing import Any, NoReturn, Protocol

from raft_lab.raft.core import Core
from raft_lab.raft.state import Event, Outcome, State

_GUARD = "raft_lab.guard.for_servers"


class Guard(Protocol):
    """What runs a user's handlers, and explains their mistakes with a `HandlerError`."""

    def check_class(self, cls: type[Core]) -> None:
        """Refuse a class that declares something that cannot work, such as an `__init__`."""

    def step(self, cls: type[Core], state: State, event: Event, now: int) -> Outcome:
        """Do what `Core.step` does, but limit the work, and check the results."""

    def limited(self, cls: type[Core], where: str, call: Callable[..., Any], *arguments: Any) -> Any:
        """Call methods of a class outside a step, and stop them if they do not end."""

    def refuse_result(self, server: Core, handler: str, returned: object) -> NoReturn:
        """Refuse a handler that has returned something, such as the reply that it should have sent."""

    def refuse_unhandled(self, server: Core, kind: str) -> NoReturn:
        """Refuse a class that has no handler for a message of this kind."""

    def run_on_a_copy(self, server: Any, data: Any, op: Any) -> tuple[Any, Any]:
        """Call a user's `apply` with a copy of the data, which it may change."""


@functools.cache
def guard() -> Guard:
    """Return the guard. It is imported only when a user's class needs it."""
    return import_module(_GUARD)
