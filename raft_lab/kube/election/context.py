"""What a simulated process can do: wait for requests and for time, within a context like Go's.

A process is a generator, like the programs of `raft_lab.kv.clients`. It yields what it waits for, and receives the
result. So the same code runs in a cluster's simulated time, and step by step in tests.

    def program(context):
        lease = yield Ask(Get("leases", "default", "demo"), context)     # an `ApiError` or `NoAnswer` is raised here
        yield Sleep(2_000_000, context)
"""

from typing import Any, Protocol

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value

DEADLINE_EXCEEDED = "context deadline exceeded"


class Clock(Protocol):
    """The two clocks of a process."""

    def now_us(self) -> int:
        """Return the microseconds since some fixed moment. This clock never jumps (Go's monotonic reading)."""

    def wall_us(self) -> int:
        """Return the time of day in microseconds since 1970. This clock may be wrong, and may jump."""


class NoAnswer(RaftLabError):
    """A request ended without an answer. If it was a write, it may have happened, or may still happen."""


class Context:
    """Limit how long something runs, like Go's `context.Context`: until it or its parent is canceled or times out."""

    def __init__(self, clock: Clock, parent: "Context | None" = None, deadline_us: int | None = None) -> None:
        self.clock = clock
        self._parent = parent
        self._canceled = False
        if parent is not None and parent.deadline_us is not None:
            deadline_us = parent.deadline_us if deadline_us is None else min(deadline_us, parent.deadline_us)
        self.deadline_us: int | None = deadline_us  # by `clock`; never later than the parent's

    def with_timeout(self, us: int) -> "Context":
        """Return a child whose deadline is this many microseconds from now."""
        return Context(self.clock, self, self.clock.now_us() + us)

    def cancel(self) -> None:
        """Cancel this context and its children."""
        self._canceled = True

    @property
    def canceled(self) -> bool:
        """Whether this context or one of its parents was canceled."""
        return self._canceled or (self._parent is not None and self._parent.canceled)

    @property
    def error(self) -> NoAnswer | None:
        """Why the context has ended, or None."""
        if self.canceled:
            return NoAnswer("context canceled")
        if self.deadline_us is not None and self.clock.now_us() >= self.deadline_us:
            return NoAnswer(DEADLINE_EXCEEDED)
        return None

    @property
    def done(self) -> bool:
        """Whether the context has ended."""
        return self.error is not None


class Ask(Value):
    """Send a request and wait for the answer. If the context ends first, its error is raised."""

    request: Any  # one of `raft_lab.kube.api.requests` or `raft_lab.kv.protocol.requests`
    context: Context  # limits the wait


class Sleep(Value):
    """Wait for a number of microseconds by the process' own clock, or until the context ends."""

    us: int
    context: Context


Wait = Ask | Sleep
