"""What `Server` asks of the guard. This module is the `Guard` of `raft/guarding.py`."""

from collections.abc import Coroutine, Generator
from typing import NoReturn

from raft_lab.base.errors import HandlerError
from raft_lab.guard.checks import check_declaration, mistake
from raft_lab.guard.overrides import refuse_suspended
from raft_lab.guard.own_program import run_on_a_copy as run_on_a_copy
from raft_lab.guard.step import step as step
from raft_lab.guard.work_limit import limited as limited
from raft_lab.raft.core import Core
from raft_lab.raft.own_messages import handler_of


def check_class(cls: type[Core]) -> None:
    """Raise a `HandlerError` if a class declares something that cannot work, such as an `__init__`."""
    check_declaration(cls)
    refuse_suspended(cls)


def refuse_result(server: Core, handler: str, returned: object) -> NoReturn:
    """Raise a `HandlerError`, because a handler has returned something. Usually, it is the reply that was not sent."""
    raise HandlerError(f"{type(server).__name__}.{handler} {_gave(returned)}, which has no effect: use self.send(…)")


def refuse_unhandled(server: Core, kind: str) -> NoReturn:
    """Raise a `HandlerError`, because a message of this kind has arrived, and the class has no handler for it."""
    raise HandlerError(mistake("unhandled message", type(server), kind=kind, handler=handler_of(kind)))


def _gave(returned: object) -> str:
    if isinstance(returned, Coroutine):
        returned.close()  # otherwise, Python warns that it was never awaited
        return "is written with async"
    if isinstance(returned, Generator):
        return "is written with yield"
    return f"returned {returned!r:.100}"
