"""What `KV.election` returns: a client's part in an election. `clients/concurrency.py` explains how elections work."""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING, cast

from raft_lab.base.errors import RaftLabError
from raft_lab.base.guesses import guides_guesses
from raft_lab.kv.clients import concurrency
from raft_lab.kv.clients.concurrency import Turn
from raft_lab.kv.lease_handle import LeaseHandle
from raft_lab.kv.protocol.requests import as_bytes
from raft_lab.kv.protocol.responses import KeyValue

if TYPE_CHECKING:
    from raft_lab.kv.client import KV


@guides_guesses()
class Election:
    """A client's part in an election among clients of the store. Get one from `KV.election`.

    This is not Raft's election of a server. Candidates wait in a queue, and the first one leads until it resigns or its
    lease ends.

    Args:
        store: the client that takes part.
        name: the name of the election.
        lease: the lease to which the client's place in the queue is attached.

    Attributes:
        name: the name of the election.
        lease: the client's lease.

    Example:
        >>> from raft_lab import Cluster
        >>> from raft_lab.kv import KV, KVServer
        >>> election = KV(Cluster(3, server=KVServer)).election("scheduler")
        >>> turn = election.campaign("alice")
        >>> election.leader().value
        b'alice'
        >>> election.resign()
        True
    """

    def __init__(self, store: KV, name: str | bytes, lease: LeaseHandle) -> None:
        self.name = name
        self.lease = lease
        self._store = store

    @property
    def turn(self) -> Turn | None:
        """The proof that this client has won; None before that, and after it has resigned or `proclaim` has failed."""
        return None if self.lease._has_lost_its_id() else self._store.connection.turns.get(self._key)

    @turn.setter
    def turn(self, turn: Turn | None) -> None:
        if turn is None:
            self._store.connection.turns.pop(self._key, None)
        else:
            self._store.connection.turns[self._key] = turn

    @property
    def _key(self) -> bytes:
        return concurrency.key_of(self.name, self.lease.id)

    def campaign(self, value: str | bytes) -> Turn:
        """Wait until this client is elected, and return the proof.

        Args:
            value: what other clients see while this one leads, such as its name or address. If the leader campaigns
                again, any value but an empty one is written. etcd instead writes a value only if it differs.

        Raises:
            SessionExpired: if the lease ends before this client is elected.
            ActionRefused: in a simulated cluster, if nothing could ever end the wait. For example, an earlier candidate
                stays alive, and no program can make it resign.
        """
        return wait_for_turn(self._store, self.name, self.lease, value)

    def proclaim(self, value: str | bytes) -> bool:
        """Change the value that other clients see, if this client still leads. Return whether it does.

        Args:
            value: the new value.
        """
        if self.turn is None:
            return False
        return bool(self._store.run(concurrency.proclaim(self.turn, value)))

    def resign(self) -> bool:
        """Give up leadership. Return whether this client was the leader."""
        turn = self.turn
        if turn is None:
            # An interrupted campaign may have left its key in the queue, if no server answered then.
            if not self.lease._has_lost_its_id():
                self._store.run(concurrency.leave(self._key))
            return False
        return bool(self._store.run(concurrency.release(turn)))

    def leader(self) -> KeyValue | None:
        """Return the current leader's key and value, or None if there is no candidate."""
        return cast(KeyValue | None, self._store.run(concurrency.leader(self.name)))

    def __repr__(self) -> str:
        if self.turn is None:
            return f"<election {self.name!r}: this client is not a candidate until it calls campaign(value)>"
        return f"<election {self.name!r}: this client won it at revision {self.turn.revision}>"


def wait_for_turn(store: KV, name: str | bytes, lease: LeaseHandle, value: str | bytes = b"") -> Turn:
    """Join the queue of a lock or an election, and wait until this client is first.

    If the wait is interrupted, leave the queue, as etcd's own client does. Otherwise the lease would keep the place,
    and no client behind it would ever get a turn.
    """
    key = concurrency.key_of(name, lease._checked_id())
    value = as_bytes(value)  # a wrong type is refused before anything has happened
    try:
        return cast(Turn, store.run(concurrency.acquire(name, lease.id, value)))
    except BaseException:
        with suppress(RaftLabError):
            store.run(concurrency.leave(key))
        raise
