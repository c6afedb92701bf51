"""A complete Raft server: `state, event -> state', messages`. To replace a rule, override its method."""

import functools
import re
from collections.abc import Coroutine, Generator
from typing import Any, ClassVar

from raft_lab.base.authorship import is_all_ours, is_ours, sign
from raft_lab.base.errors import HandlerError
from raft_lab.raft.clients import Clients
from raft_lab.raft.guard.overrides import refuse_suspended
from raft_lab.raft.guard.step import check_declaration, step as guarded_step
from raft_lab.raft.messages import Message
from raft_lab.raft.state import Event, Follower, Leader, Outcome, Receive, State


class Server(Clients):
    """The working copy of one server while it handles one event.

    It has the fields of `State`, and `now`, its local clock in microseconds. Handlers can also call `send(message)`,
    `reset_election_timer()` and, to answer a client, `answer(…)`.

    A subclass that needs more fields declares them with their initial values. Those in `durable` survive a crash:

        class Counting(Server):
            volatile = {"elections": 0}
    """

    rules_off: ClassVar[tuple[str, ...]] = ()
    rules_on: ClassVar[tuple[str, ...]] = ()
    switched_from: "ClassVar[type[Server] | None]" = None
    """Set by switching.py: the rules that it turned off and on, and the class from which it made this one."""

    @classmethod
    def timers(cls, state: State) -> tuple[str, ...]:
        """Return the names of the timers that run on a server in this state."""
        server, role, wanted = cls(state), state.role, []
        if isinstance(role, Leader):
            wanted.append("heartbeat")
            if server.checks_quorum() or role.transferee is not None:
                wanted.append("quorum")
        elif server.may_campaign():
            wanted.append("election")
        if isinstance(role, Follower) and role.in_touch:
            wanted.append("silence")
        if state.disk is not None:
            wanted.append("disk")
        return tuple(wanted)

    def _handle(self, event: Any) -> None:
        if not isinstance(event, Receive):
            handler = getattr(self, _handler_of(type(event).__name__))
            if event.__dataclass_fields__:
                handler(event)
            else:  # such as ElectionTimeout
                handler()
        elif not self.ignores(event.message):
            self.observe_term(event.message)
            self._receive(event.message)

    def _receive(self, m: Message) -> None:
        name = _handler_of(type(m).__name__)
        returned = getattr(self, name)(m)
        if returned is not None:  # a common mistake: returning the reply instead of sending it
            raise HandlerError(f"{type(self).__name__}.{name} {_gave(returned)}, which has no effect: use self.send(…)")

    # Checks for classes that students write

    def __init_subclass__(cls) -> None:
        """Raise a `HandlerError` if a student's class declares something that cannot work, such as an `__init__`."""
        sign(cls, depth=2)  # records which module defines the class, so that `is_ours` can tell
        if not is_ours(cls):
            check_declaration(cls)
            refuse_suspended(cls)
        super().__init_subclass__()

    @classmethod
    def step(cls, state: State, event: Event, now: int = 0) -> Outcome:
        """Handle one event. The same arguments always give the same outcome.

        `state` is the server's state before the event, and does not change. `now` is its local clock, in microseconds.
        If a student's handler fails, takes too long, or stores or sends something invalid, raise a `HandlerError`.
        """
        if is_all_ours(cls):  # type: ignore[arg-type]
            return super().step(state, event, now)
        return guarded_step(cls, state, event, now)


@functools.cache
def _handler_of(kind: str) -> str:
    """Return the name of the method for an event or a message of this kind: `on_request_vote` for `RequestVote`."""
    return "on" + re.sub(r"(?=[A-Z])", "_", kind).lower()


def _gave(returned: object) -> str:
    """Describe what a handler returned, for an error message."""
    if isinstance(returned, Coroutine):
        returned.close()  # otherwise, Python warns that it was never awaited
        return "is written with async"
    if isinstance(returned, Generator):
        return "is written with yield"
    return f"returned {returned!r:.100}"
