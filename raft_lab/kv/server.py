"""etcd's store as the replicated state machine of a cluster: `Cluster(3, server=KVServer)`."""

import functools
from dataclasses import is_dataclass, replace
from typing import Any, ClassVar, get_args

from raft_lab.kv.on_a_page import EtcdOnAPage
from raft_lab.kv.protocol import errors, requests as etcd
from raft_lab.kv.protocol.errors import EtcdError
from raft_lab.kv.protocol.etcdctl import parse_request
from raft_lab.kv.rebuilding import as_rebuilt, begin_rebuilding, continue_rebuilding, is_rebuilt
from raft_lab.kv.store import leases
from raft_lab.kv.store.encoding import request_size
from raft_lab.kv.store.store import Contents, Store, compact, store_of
from raft_lab.kv.store.transactions import carry_out, check
from raft_lab.kv.vocabulary import EtcdVocabulary
from raft_lab.raft import Command, Entry, Leader, Log, Outcome, Rejected, Server, State
from raft_lab.raft.state import ClientRequest, ReadRequest
from raft_lab.raft.vocabulary import Vocabulary
from raft_lab.sim.earlier_rules import TODAY, Edition
from raft_lab.sim.saved import values

MAX_REQUEST_BYTES = 3 * 2**19
"""The size limit for requests in bytes. It is 1.5 MiB, as in etcd."""

REQUESTS: tuple[type, ...] = get_args(etcd.Request)
"""The classes of all requests that a cluster of `KVServer`s accepts."""


def apply(store: Store, op: etcd.Request, clock_us: int = 0) -> tuple[Store, etcd.Response | EtcdError]:
    """Apply a request to the store, and return the new store and the response. A refused request changes nothing.

    Only leases use `clock_us`, the time of the log entry.
    """
    try:
        return _apply(store, op, clock_us)
    except EtcdError as error:
        return store, replace(error)  # a copy, without the stack frames that a raised error refers to


# All servers apply the same requests to the same stores, so they can share the results.
_cached_apply = functools.lru_cache(maxsize=512)(apply)


def _apply(store: Store, op: etcd.Request, clock_us: int) -> tuple[Store, etcd.Response]:
    match op:
        case etcd.Put() | etcd.Range() | etcd.DeleteRange() | etcd.Txn():
            check(op)
            refuse_large(op)
            return carry_out(store, op)
        case etcd.Compaction():
            return compact(store, op)
        case etcd.LeaseGrant():
            return leases.grant(store, op, clock_us)
        case etcd.LeaseRevoke():
            return leases.revoke(store, op)
        case etcd.LeaseKeepAlive():
            return leases.keep_alive(store, op, clock_us)
        case etcd.LeaseExpire():
            return leases.expire(store, clock_us)
        case etcd.LeaseExtend():
            return leases.extend(store, clock_us)
        case etcd.LeaseTimeToLive():
            return store, leases.time_to_live(store, op, clock_us)
        case etcd.LeaseLeases():
            return store, leases.leases(store)
        case etcd.Barrier():
            return store, etcd.Response(store.revision)
    raise TypeError(f"a request is one of {', '.join(kind.__name__ for kind in REQUESTS)}, not {op!r}")


def refuse_large(op: etcd.Request) -> None:
    """Refuse a request that is too large for the log. Reads have no limit, since etcd does not log them."""
    match op:
        case etcd.Put(key, value) if len(key) + len(value) < MAX_REQUEST_BYTES // 2:
            return  # the usual case: so far below the limit that there is no need to compute the exact size
        case etcd.Put() | etcd.DeleteRange() | etcd.Txn() if not etcd.only_reads(op):
            if request_size(op) > MAX_REQUEST_BYTES:
                raise errors.TOO_LARGE


class KVServer(Server):
    """A server whose state machine is etcd's store.

    Its commands are requests, such as `Put("k", "v")`, or lines of etcdctl, such as "put k v". Its data is a `Store`.
    The client `KV` sends the requests for you and waits for the answers.

    As in etcd, only the present leader's clock ends a lease, and every lease starts again after an election. A
    restarted member answers no read until it has rebuilt its store.

    Example:
        >>> from raft_lab import Cluster
        >>> from raft_lab.kv import KV, KVServer
        >>> cluster = Cluster(3, server=KVServer)
        >>> _ = KV(cluster).put("color", "blue")
        >>> cluster[cluster.leader].machine.data.shown()
        {'color': 'blue'}
    """

    commands: ClassVar[tuple[type, ...]] = (str, *REQUESTS)
    another_machine: ClassVar[bool] = True
    first_data: ClassVar[Any] = Store()
    vocabulary: ClassVar[Vocabulary] = EtcdVocabulary()
    _around_a_page: ClassVar[type[Server]] = EtcdOnAPage  # for `as_server`
    _edition: ClassVar[Edition] = TODAY

    def apply(self, data: Any, op: Any) -> tuple[Any, Any]:
        """Return the store after a request, and the response. For a refused request, the response is an `EtcdError`.

        Args:
            data: the `Store` before the request.
            op: a request, or a line of etcdctl.
        """
        if isinstance(op, str):
            try:
                op = parse_request(op)
            except ValueError as error:
                return data, EtcdError("INVALID_ARGUMENT", str(error))
        return _cached_apply(data, op, self.machine.clock_us)

    # Leases

    def _log_time(self, command: Command) -> int:
        """Let the log's clock go back, too. Otherwise, leases would stand still after a leader with a fast clock."""
        return command.time_us if self._edition >= Edition.V1_8 else super()._log_time(command)

    def on_client_request(self, request: ClientRequest) -> None:
        """Append the `request`. Before a renewal that may be too late, propose to end the expired leases."""
        if self._may_refuse_renewal(request.op):
            self._append_expiry()
        super().on_client_request(request)

    def _may_refuse_renewal(self, op: object) -> bool:
        """Return whether `op` is a renewal that may find its lease expired, but not deleted yet.

        The deletion must come first in the log. Otherwise, the next leader could revive a lease that has been refused.
        """
        renewal = _as_request(op)
        if self._edition < Edition.V1_8 or not isinstance(renewal, etcd.LeaseKeepAlive):
            return False
        for command in self._unapplied_commands():  # the deadline that it will set may have passed already
            sets_deadline = command.op == etcd.LeaseExtend() or _is_grant(command.op)
            if sets_deadline and command.time_us + leases.MIN_TTL_S * 1_000_000 <= self.now:
                return True
        lease = self.machine.data.leases.get(renewal.id)
        if lease is None or etcd.LeaseExtend() in self._unapplied_requests():
            return False
        return bool(lease.deadline_us <= self.now)

    def _append_expiry(self) -> None:
        """Leaders: propose to end all leases that have expired by now, unless leadership is being handed over."""
        if isinstance(self.role, Leader) and self.role.transferee is None:
            self.log = self.log.append(Entry(self.current_term, Command(etcd.LeaseExpire(), time_us=self.now)))

    def become_leader(self) -> None:
        """Become leader, and start every lease again: while there was no leader, nobody could renew it."""
        sent_before = len(self._outbox)
        super().become_leader()
        if self._must_extend_leases():
            self.log = self.log.append(Entry(self.current_term, Command(etcd.LeaseExtend(), time_us=self.now)))
            # Send it in the same messages as the no-op. Then both commit together, and no read sees the old times.
            del self._outbox[sent_before:]
            self.replicate()

    def _must_extend_leases(self) -> bool:
        """Return whether a leader inherits leases, and has not appended a command yet.

        The extension is the first command of its term, so no renewal or expiry in that term meets an old deadline.
        """
        if self._edition < Edition.V1_6 or not isinstance(self.role, Leader) or self._has_command_of_its_term():
            return False
        return bool(self.machine.data.leases) or any(map(_is_grant, self._unapplied_requests()))

    def _has_command_of_its_term(self) -> bool:
        for index in reversed(range(self.log.first_index, self.log.last_index + 1)):
            entry = self.log.entry(index)
            if isinstance(entry.value, Command):
                return entry.term == self.current_term
        return False

    def on_heartbeat_timeout(self) -> None:
        """As a leader, also propose to end expired leases. No server ends a lease by its own clock."""
        if self.has_leases_due():
            self._append_expiry()
        super().on_heartbeat_timeout()

    def has_leases_due(self) -> bool:
        """Return whether a lease has expired and no unapplied entry would end or extend it."""
        if not leases.due(self.machine.data, self.now):
            return False
        unapplied = self._unapplied_requests()
        if etcd.LeaseExtend() in unapplied and self._edition >= Edition.V1_6:
            return False
        return etcd.LeaseExpire() not in unapplied

    def _unapplied_commands(self) -> list[Command]:
        return [entry.value for entry in self.log.after(self.last_applied) if isinstance(entry.value, Command)]

    def _unapplied_requests(self) -> list[Any]:
        return [command.op for command in self._unapplied_commands()]

    # Restarts; see rebuilding.py

    @classmethod
    def initial(cls, id: str, log: Log, current_term: int = 0, voted_for: str | None = None) -> State:
        """Return the state of a new member, which has nothing to rebuild.

        Args:
            id: the member's name.
            log: its log.
            current_term: its term.
            voted_for: its vote in that term, or None.
        """
        return as_rebuilt(super().initial(id, log, current_term, voted_for))

    @classmethod
    def crashed(cls, state: State) -> State:
        """Return what a crash leaves, with a note of how far the member must rebuild its store.

        Args:
            state: the member's state right before the crash.
        """
        after = super().crashed(state)
        return after if cls._edition < Edition.V1_6 else begin_rebuilding(state, after)

    def __init__(self, state: State, now: int = 0) -> None:
        super().__init__(state, now)
        self._is_rebuilt = is_rebuilt(state)

    def _outcome(self, before: State) -> Outcome:
        return continue_rebuilding(before, super()._outcome(before))

    def on_read_request(self, read: ReadRequest) -> None:
        """Refuse a local `read` until the store is rebuilt. Other reads wait for the latest commit anyway."""
        if read.how == "local" and not self._is_rebuilt:
            self.answer(Rejected(self.leader_id, f"{self.id} has not rebuilt its store since it restarted"))
        else:
            super().on_read_request(read)


def _as_request(op: object) -> object:
    """Return the request that a valid line of etcdctl stands for. Return anything else as it is."""
    try:
        return parse_request(op) if isinstance(op, str) else op
    except ValueError:
        return op


def _is_grant(op: object) -> bool:
    return isinstance(_as_request(op), etcd.LeaseGrant)


# Saved runs contain requests, responses and stores.
_MESSAGES = [kind for kind in vars(etcd).values() if isinstance(kind, type) and is_dataclass(kind)]
values.register(EtcdError, Contents, *_MESSAGES)
values.register_as(Store, Contents, Store.contents, store_of)
