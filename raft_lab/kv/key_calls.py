"""The calls of `KV` that read, write and watch keys. Each turns its arguments into one of etcd's requests."""

from __future__ import annotations

from collections.abc import Iterable
from enum import IntEnum
from typing import TYPE_CHECKING, Any, cast

from raft_lab.kv.clients.watch import BaseWatch
from raft_lab.kv.connection import ClusterConnection
from raft_lab.kv.lease_handle import LeaseHandle
from raft_lab.kv.protocol import requests as etcd

if TYPE_CHECKING:
    from raft_lab.kv.remote.connection import RemoteConnection

_BOUNDS = ("min_mod_revision", "max_mod_revision", "min_create_revision", "max_create_revision")


class KeyCalls:
    """The part of `KV` that is about keys."""

    connection: ClusterConnection | RemoteConnection

    if TYPE_CHECKING:

        def ask(self, request: Any) -> Any:
            """Send a request, and return its response. `KV` defines this."""

    def put(
        self,
        key: str | bytes,
        value: str | bytes = b"",
        *,
        lease: int | LeaseHandle = 0,
        prev_kv: bool = False,
        ignore_value: bool = False,
        ignore_lease: bool = False,
    ) -> etcd.PutResponse:
        """Write a key.

        Args:
            key: the key.
            value: its new value.
            lease: attach the key to this lease, or to the lease with this id. The key is deleted when the lease ends.
                By default, the key has no lease afterwards.
            prev_kv: return the previous key and value in the response.
            ignore_value: keep the value, and change only the lease.
            ignore_lease: keep the lease, and change only the value.

        Raises:
            EtcdError: if the key is empty or the lease does not exist. Also if you ask to keep the value or the lease,
                but the key does not exist.
            Unknown: if no answer came, so that the write may or may not happen.

        Example:
            >>> from raft_lab import KV
            >>> store = KV(3)
            >>> store.put("color", "blue")
            PutResponse(revision=2)
            >>> print(store.put("color", "red", prev_kv=True).prev_kv)
            color = blue
        """
        lease_id = lease._checked_id() if isinstance(lease, LeaseHandle) else lease
        request = etcd.Put(etcd.as_bytes(key), etcd.as_bytes(value), lease_id, prev_kv, ignore_value, ignore_lease)
        return cast(etcd.PutResponse, self.ask(request))

    def get(
        self,
        key: str | bytes,
        range_end: str | bytes = b"",
        *,
        prefix: bool = False,
        from_key: bool = False,
        limit: int = 0,
        revision: int = 0,
        sort_by: str = "",
        order: str = "",
        serializable: bool = False,
        keys_only: bool = False,
        count_only: bool = False,
        **bounds: int,
    ) -> etcd.RangeResponse:
        """Read a key, or a range of keys. The response's `kvs` has them; it is empty if there are none.

        Args:
            key: the key, or the first key of the range.
            range_end: the end of the range, which is not included.
            prefix: read all keys that begin with `key`.
            from_key: read `key` and all keys after it.
            limit: the maximum number of keys; 0 means no limit.
            revision: read the store as of this revision; 0 means now.
            sort_by: "key", "version", "create", "mod" or "value".
            order: "ascend" or "descend".
            serializable: accept one member's data, which may be stale, instead of confirming with a quorum (ReadIndex).
            keys_only: leave out the values.
            count_only: only count the keys.
            bounds: `min_mod_revision`, `max_mod_revision`, `min_create_revision` and `max_create_revision` leave out
                keys that were last written, or created, before or after these revisions.

        Raises:
            EtcdError: if `revision` is compacted or does not exist yet, or if no server answers in time.
            ValueError: if you give more than one of `range_end`, `prefix` and `from_key`, or an unknown sorting.
            TypeError: if an option is unknown or has the wrong type.

        Example:
            >>> from raft_lab import KV
            >>> store = KV(3)
            >>> _ = store.put("pods/a", "running")
            >>> _ = store.put("pods/b", "pending")
            >>> for kv in store.get("pods/", prefix=True).kvs:
            ...     print(kv)
            pods/a = running
            pods/b = pending
            >>> store.get("pods/", prefix=True, revision=2).count  # before the second put
            1
        """
        for name in bounds:
            if name not in _BOUNDS:
                options = ", ".join(["range_end", *(KeyCalls.get.__kwdefaults__ or ()), *_BOUNDS])
                raise TypeError(f"get has no option {name!r}; help(store.get) explains its options: {options}")
        key, range_end = _checked_range(key, range_end, prefix, from_key)
        sort_order = _number_in(etcd.SortOrder, order)
        sort_target = _number_in(etcd.SortTarget, sort_by)
        request = etcd.Range(
            key, range_end, limit, revision, sort_order, sort_target, serializable, keys_only, count_only, **bounds
        )
        return cast(etcd.RangeResponse, self.ask(request))

    def delete(
        self,
        key: str | bytes,
        range_end: str | bytes = b"",
        *,
        prefix: bool = False,
        from_key: bool = False,
        prev_kv: bool = False,
    ) -> etcd.DeleteRangeResponse:
        """Delete a key, or a range of keys. If there are none, nothing happens.

        Args:
            key: the key, or the first key of the range.
            range_end: the end of the range, which is not included.
            prefix: delete all keys that begin with `key`.
            from_key: delete `key` and all keys after it.
            prev_kv: return the deleted keys and values in the response.

        Raises:
            ValueError: if you give more than one of `range_end`, `prefix` and `from_key`.
            Unknown: if no answer came, so that the deletion may or may not happen.

        Example:
            >>> from raft_lab import KV
            >>> store = KV(3)
            >>> _ = store.put("color", "blue")
            >>> store.delete("color")
            DeleteRangeResponse(revision=3, deleted=1, prev_kvs=())
        """
        key, range_end = _checked_range(key, range_end, prefix, from_key)
        return cast(etcd.DeleteRangeResponse, self.ask(etcd.DeleteRange(key, range_end, prev_kv)))

    def txn(
        self,
        compare: Iterable[etcd.Compare] | etcd.Compare = (),
        success: Iterable[etcd.Operation] | etcd.Operation = (),
        failure: Iterable[etcd.Operation] | etcd.Operation = (),
    ) -> etcd.TxnResponse:
        """Do `success` if all conditions in `compare` hold, and `failure` otherwise, at a single revision.

        Args:
            compare: a condition, or a list of them. Write them with `value`, `version`, `create_revision`,
                `mod_revision` and `lease` from `raft_lab.kv`.
            success: an operation, or a list of them. An operation is a `Put`, `Range`, `DeleteRange` or `Txn`.
            failure: an operation, or a list of them.

        Raises:
            TypeError: if an argument contains something else, such as the response of `store.put(…)`.
            EtcdError: if a branch writes a key twice, or one of the operations is refused. Nothing is changed then.
            Unknown: if no answer came, so that the transaction may or may not happen.

        Example:
            Create a key only if it does not exist yet.

            >>> from raft_lab import KV
            >>> from raft_lab.kv import Put, Range, version
            >>> store = KV(3)
            >>> store.txn(version("owner") == 0, Put("owner", "alice")).succeeded
            True
            >>> response = store.txn(version("owner") == 0, Put("owner", "bob"), Range("owner"))
            >>> response.succeeded, response.responses[0].kvs[0].value
            (False, b'alice')
        """
        request = etcd.Txn(_as_tuple(compare), _as_tuple(success), _as_tuple(failure))
        return cast(etcd.TxnResponse, self.ask(request))

    def compact(self, revision: int, *, physical: bool = False) -> etcd.CompactionResponse:
        """Delete the history before a revision. Keys that existed at that revision stay.

        Args:
            revision: the oldest revision that can still be read or watched afterwards.
            physical: wait until a real etcd has deleted the data from its database.

        Raises:
            EtcdError: if the revision is compacted already, or does not exist yet.

        Example:
            >>> from raft_lab import KV
            >>> store = KV(3)
            >>> _ = store.compact(store.put("color", "blue").revision)
            >>> store.get("color", revision=1)
            Traceback (most recent call last):
            raft_lab.kv.protocol.errors.EtcdError: etcdserver: mvcc: required revision has been compacted
        """
        return cast(etcd.CompactionResponse, self.ask(etcd.Compaction(revision, physical)))

    def watch(
        self,
        key: str | bytes,
        range_end: str | bytes = b"",
        *,
        prefix: bool = False,
        from_key: bool = False,
        revision: int = 0,
        prev_kv: bool = False,
        filters: Iterable[int] = (),
        member: str | None = None,
    ) -> BaseWatch:
        """Start to collect every change of a key, or of a range of keys. Return the watch, whose `events` has them.

        Events arrive while time passes. A follower learns of a change later than the leader, so you may have to `wait`.
        As in etcd, a watch stays at its member. If that is cut off from the leader, the watch falls silent.

        Args:
            key: the key, or the first key of the range.
            range_end: the end of the range, which is not included.
            prefix: watch all keys that begin with `key`.
            from_key: watch `key` and all keys after it.
            revision: the first revision to report, which may be in the past; 0 means from now on.
            prev_kv: include the previous key and value in each event.
            filters: the event types to leave out: `NOPUT`, `NODELETE`.
            member: the server to connect to. If it crashes, the watch continues at another one, unless this client has
                a `member` of its own. Then the watch waits for the restart. With `KV.connect`, give one of the
                client's addresses.

        Raises:
            ValueError: if you give more than one of `range_end`, `prefix` and `from_key`.

        Example:
            >>> from raft_lab import KV
            >>> store = KV(3)
            >>> watch = store.watch("color")
            >>> _ = store.put("color", "blue")
            >>> _ = store.delete("color")
            >>> store.wait(0.2)
            >>> [str(event) for event in watch.events]
            ['PUT color = blue', 'DELETE color']
        """
        key, range_end = _checked_range(key, range_end, prefix, from_key)
        request = etcd.WatchCreate(key, range_end, start_revision=revision, filters=tuple(filters), prev_kv=prev_kv)
        return self.connection.watch(request, member)


def _as_tuple(one_or_several: Any) -> tuple[Any, ...]:
    return tuple(one_or_several) if isinstance(one_or_several, Iterable) else (one_or_several,)


def _checked_range(key: str | bytes, range_end: str | bytes, prefix: bool, from_key: bool) -> tuple[bytes, bytes]:
    """Return the first key and the `range_end` for the options that a user has given."""
    if isinstance(prefix, str | bytes) or isinstance(from_key, str | bytes):
        raise TypeError('prefix and from_key are True or False, and the key comes first: get("/pods/", prefix=True)')
    given_ends = [option for option in (range_end, prefix, from_key) if option]
    if len(given_ends) > 1:
        raise ValueError("a range ends at range_end, with a prefix, or nowhere (from_key): give one of them")
    return etcd.range_of(key, range_end, prefix, from_key)


def _number_in(enum: type[IntEnum], name: str) -> int:
    """Return the number of the member with this name, or 0 if the name is empty."""
    if not name:
        return 0
    try:
        return enum[name.upper()].value
    except (KeyError, AttributeError):
        known = ", ".join(repr(member.name.lower()) for member in enum)
        raise ValueError(f"it is one of {known}, not {name!r}") from None
