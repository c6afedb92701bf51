"""What `KV.lock` returns: a lock that is taken by `with`, and that warns if the `with` was forgotten."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass
from functools import wraps
from types import TracebackType
from typing import TYPE_CHECKING, Any, NoReturn, cast

from raft_lab.base.errors import unclear_truth
from raft_lab.base.usage_warnings import warn
from raft_lab.kv.clients.concurrency import SessionExpired, Turn, release
from raft_lab.kv.election import wait_for_turn
from raft_lab.kv.lease_handle import LeaseHandle
from raft_lab.kv.protocol.errors import LEASE_NOT_FOUND, EtcdError

if TYPE_CHECKING:
    from raft_lab.kv.client import KV


@dataclass
class Holding:
    """One `with` block of a lock.

    Attributes:
        turn: the proof that the client has got the lock.
        was_released: whether the block has ended, and the client still had the lock then.
    """

    turn: Turn
    was_released: bool = False


Hold = AbstractContextManager[Holding]


class Lock:
    """A lock of etcd. The client holds it only inside a `with` block, or inside a function that it decorates.

    Get one from `KV.lock`, which has an example.

    Args:
        name: the name of the lock.
        hold: a function that returns a context manager, which takes the lock and releases it.
    """

    def __init__(self, name: str | bytes, hold: Callable[[], Hold]) -> None:
        self.name = name
        self._hold = hold
        self._holdings: list[tuple[Hold, Holding]] = []  # one for each `with` block that has not ended yet
        self._needs_reminder = True

    def __enter__(self) -> Turn:
        self._needs_reminder = False
        hold = self._hold()
        holding = hold.__enter__()
        self._holdings.append((hold, holding))
        return holding.turn

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        hold, holding = self._holdings.pop()
        hold.__exit__(kind, error, traceback)
        if error is None and not holding.was_released:
            raise SessionExpired(
                f"the lease of the lock {self.name!r} ended inside the `with` block, or its key was deleted. "
                "So another client may have taken the lock"
            )

    def __call__[F: Callable[..., Any]](self, function: F) -> F:
        """Return a function that holds the lock during each call."""
        self._needs_reminder = False

        @wraps(function)
        def with_lock(*by_place: Any, **by_name: Any) -> Any:
            with self:
                return function(*by_place, **by_name)

        return cast(F, with_lock)

    def __getattr__(self, name: str) -> NoReturn:
        """Explain `lock.acquire()` and the like, which other libraries have."""
        if not name.startswith("_"):
            self._needs_reminder = False  # this error is the reminder
        raise AttributeError(f"a lock has no {name!r}. To take and release it, write: with store.lock(name): …")

    def __bool__(self) -> bool:
        self._needs_reminder = False  # this error is the reminder
        raise unclear_truth("a lock", f"To take it, write: with store.lock({self.name!r}): …")

    def __repr__(self) -> str:
        if self._holdings:
            return f"<lock {self.name!r}: held>"
        return f"<lock {self.name!r}: not held. To take it, write: with store.lock({self.name!r}): …>"

    def __reduce__(self) -> tuple[Any, ...]:
        return Lock, (self.name, self._hold), {"_needs_reminder": False}  # no `with` block has entered the copy

    def __del__(self) -> None:
        self._remind()

    def _remind(self) -> None:
        """Warn once if this lock has never been taken."""
        if self._needs_reminder:
            self._needs_reminder = False
            warn(f"The lock {self.name!r} has not been taken. To take it, write: with store.lock({self.name!r}): …")


@contextmanager
def hold_lock(store: KV, name: str | bytes, lease: LeaseHandle) -> Iterator[Holding]:
    """Wait for a lock, and release it after the `with` block."""
    holding = Holding(wait_for_turn(store, name, lease))
    try:
        yield holding
    finally:
        if not lease._has_lost_its_id():
            holding.was_released = store.run(release(holding.turn))


@contextmanager
def hold_lock_with_new_lease(store: KV, name: str | bytes, ttl: int) -> Iterator[Holding]:
    """Do the same with a lease that is kept alive during the block, and revoked afterwards."""
    lease = store.lease(ttl)
    try:
        with hold_lock(store, name, lease.keep_alive()) as holding:
            yield holding
    finally:
        lease.let_go()  # so that the lock becomes free even if no server answers now
    try:
        lease.revoke()  # after an error, this is skipped, and the lease expires by itself
    except EtcdError as error:
        if error != LEASE_NOT_FOUND:
            raise


def warn_of_forgotten(locks: Iterable[Lock]) -> None:
    """Warn about locks that were created but never taken, because their client is about to write without any lock."""
    locks = list(locks)
    if not any(lock._holdings for lock in locks):
        for lock in locks:
            lock._remind()
