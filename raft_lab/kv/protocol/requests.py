"""The requests and responses of etcd's API, with etcd's names.

`Put` is etcd's message `PutRequest`, and so on. `str(request)` is the matching etcdctl command.
"""

from __future__ import annotations

import shlex
from dataclasses import fields
from enum import IntEnum
from typing import NoReturn, TypeAlias

from raft_lab.base.slips import is_called_by_user, warn, warn_if_compared
from raft_lab.kv.protocol.arguments import Checked, Message, as_bytes as as_bytes

FROM_KEY = b"\0"  # as `range_end`: all keys from `key` on

SortOrder = IntEnum("SortOrder", "NONE ASCEND DESCEND", start=0)  # of a range's keys; NONE means ascending by key
SortTarget = IntEnum("SortTarget", "KEY VERSION CREATE MOD VALUE", start=0)  # the field by which a range is sorted
CompareResult = IntEnum("CompareResult", "EQUAL GREATER LESS NOT_EQUAL", start=0)  # how a condition compares
CompareTarget = IntEnum("CompareTarget", "VERSION CREATE MOD VALUE LEASE", start=0)  # which property it compares


class KeyValue(Message):
    """A key with its value and history (`mvccpb.KeyValue`).

    Attributes:
        create_revision: the revision that created the key; the latest such revision if it was deleted in between.
        mod_revision: the revision that last wrote it.
        version: how often it was written since it was created.
        lease: the lease whose end deletes the key, or 0.
    """

    key: bytes
    value: bytes = b""
    create_revision: int = 0
    mod_revision: int = 0
    version: int = 0
    lease: int = 0

    def __str__(self) -> str:
        return f"{shown(self.key)} = {shown(self.value)}"


class Event(Message):
    """One change of one key: "PUT" with the new value, or "DELETE" with only the key and the revision.

    `prev_kv` contains the previous state of the key if the watch asked for it.
    """

    type: str
    kv: KeyValue
    prev_kv: KeyValue | None = None

    def __str__(self) -> str:
        return f"{self.type} {self.kv if self.type == 'PUT' else shown(self.kv.key)}"


def field_of(target: IntEnum) -> str:
    """Return which field of a `KeyValue` a `SortTarget` or `CompareTarget` means."""
    return {"CREATE": "create_revision", "MOD": "mod_revision"}.get(target.name, target.name.lower())


def _is_true(request: object) -> bool:
    """Count an operation as true, like any object, but warn: `Put(…) and Put(…)` silently drops the first one."""
    if is_called_by_user():
        warn(
            f"A {type(request).__name__} always counts as true, so `a and b` means only b, and `a or b` only a. "
            "To do several operations in a transaction, put them in a list: store.txn(condition, [a, b])"
        )
    return True


class Range(Checked):
    """Read a key, or all keys in [key, range_end). `KV.get` explains the options."""

    key: bytes  # the key, or the first key of the range
    range_end: bytes = b""  # the end of the range. If it is empty, only `key` is read. `FROM_KEY` means no end.
    limit: int = 0  # 0 or less means no limit
    revision: int = 0
    sort_order: int = 0  # a `SortOrder`. Unknown numbers sort by key; etcd 3.6 refuses them.
    # A `SortTarget`. Unknown numbers sort by key, too. A real etcd 3.4 crashes if they come with an order.
    sort_target: int = 0
    serializable: bool = False
    keys_only: bool = False
    count_only: bool = False
    min_mod_revision: int = 0  # this and the following limits do not affect the count
    max_mod_revision: int = 0
    min_create_revision: int = 0
    max_create_revision: int = 0

    __bool__ = _is_true

    def __str__(self) -> str:
        words = ["get", *_span_words(self.key, self.range_end)]
        if self.sort_order or self.sort_target:
            words.append(f"--sort-by={_name(SortTarget, self.sort_target)}")
            words.append(f"--order={_name(SortOrder, self.sort_order)}")
        words += _flags(self, "limit", "keys_only", "count_only")
        words += [f"--rev={self.revision}"] if self.revision else []
        words += ["--consistency=s"] if self.serializable else []
        bounds = ("min_mod_revision", "max_mod_revision", "min_create_revision", "max_create_revision")
        return " ".join(words + _flags(self, *bounds))


class Put(Checked):
    """Write a key.

    Attributes:
        lease: the lease to which the key is attached from now on; 0 detaches it.
        prev_kv: return the previous key and value.
        ignore_value: keep the value; the key must exist.
        ignore_lease: keep the lease; the key must exist.
    """

    key: bytes
    value: bytes = b""
    lease: int = 0
    prev_kv: bool = False
    ignore_value: bool = False
    ignore_lease: bool = False

    __bool__ = _is_true

    def __str__(self) -> str:
        words = ["put", shown(self.key), *([] if self.ignore_value else [shown(self.value)])]
        words += [f"--lease={self.lease:x}"] if self.lease else []
        return " ".join(words + _flags(self, "prev_kv", "ignore_value", "ignore_lease"))


class DeleteRange(Checked):
    """Delete a key, or all keys in [key, range_end); see `Range`."""

    key: bytes
    range_end: bytes = b""
    prev_kv: bool = False

    __bool__ = _is_true

    def __str__(self) -> str:
        return " ".join(["del", *_span_words(self.key, self.range_end), *_flags(self, "prev_kv")])


class Compare(Checked):
    """A condition of a transaction, about one key or all keys in [key, range_end)."""

    key: bytes  # the key, or the first key of the range
    target: int = CompareTarget.VERSION  # the property to compare, a `CompareTarget`
    result: int = CompareResult.EQUAL  # how the property must compare with `value`, a `CompareResult`
    # Bytes for the target VALUE, otherwise a number. A value of the wrong kind counts as 0 or empty.
    value: int | bytes = 0
    range_end: bytes = b""  # the end of the range; see `Range`

    def __bool__(self) -> NoReturn:
        """Refuse to be true or false. Otherwise, `a and b` would silently mean `b`, and `a or b` would mean `a`."""
        raise TypeError(
            f"only the store can decide whether {self} holds, so it does not work with and, or, not or if. "
            "To require several conditions, put them in a list: store.txn([first, second], …). "
            "For one or the other, put a second Txn into the failure branch"
        )

    def __str__(self) -> str:
        sign = ("=", ">", "<", "!=")[self.result] if 0 <= self.result <= 3 else f"?{self.result}"
        span_end = f", {shown(self.range_end)}" if self.range_end else ""
        value = shown(self.value) if isinstance(self.value, bytes) else self.value
        return f"{_name(CompareTarget, self.target)}({shown(self.key)}{span_end}) {sign} {value}"


class Txn(Message, repr=True):
    """Do `success` if all conditions in `compare` hold, and `failure` otherwise, at a single revision or not at all.

    An operation is a `Range`, `Put`, `DeleteRange` or another `Txn`. The conditions of nested transactions are also
    checked before anything is changed.
    """

    compare: tuple[Compare, ...] = ()
    success: tuple[Operation, ...] = ()
    failure: tuple[Operation, ...] = ()

    __bool__ = _is_true

    def __post_init__(self) -> None:
        for name, kinds, wanted in (
            ("compare", Compare, 'conditions such as value("x") == "1"'),
            ("success", Operation, "Range, Put, DeleteRange or Txn"),
            ("failure", Operation, "Range, Put, DeleteRange or Txn"),
        ):
            given = getattr(self, name)
            if isinstance(given, tuple | list) and any(isinstance(part, Response) for part in given):
                raise TypeError(
                    f"{name} of Txn contains a response, so that request has already run, outside the transaction. "
                    'Write Put("x", "1") instead of store.put("x", "1"), and Range("x") instead of store.get("x")'
                )
            if not isinstance(given, tuple | list) or not all(isinstance(part, kinds) for part in given):
                raise TypeError(f"{name} of Txn is a list of {wanted}, not {given!r:.100}")
            object.__setattr__(self, name, tuple(given))

    def __str__(self) -> str:
        asked = " and ".join(map(str, self.compare)) or "true"
        branches = {"then": self.success, "else": self.failure}
        words = [f"{word} {{{'; '.join(map(str, ops))}}}" for word, ops in branches.items() if ops]
        return " ".join(["txn if", asked, *words])


Operation: TypeAlias = Range | Put | DeleteRange | Txn | None  # in a transaction; None is empty, which etcd refuses


class Compaction(Checked):
    """Delete the history before `revision`; keys that existed at that revision stay."""

    command = "compaction {revision}"
    revision: int
    physical: bool = False  # answer only when the data is deleted


class LeaseGrant(Checked):
    """Create a lease of `ttl` seconds. If `id` is 0, the store chooses the id."""

    ttl: int
    id: int = 0

    def __str__(self) -> str:
        return f"lease grant {self.ttl}" + (f" --id={self.id:x}" if self.id else "")


class LeaseRevoke(Checked):
    """End a lease, and delete its keys at a single revision."""

    command = "lease revoke {id:x}"
    id: int


class LeaseKeepAlive(Checked):
    """Renew a lease. etcd's leader does this in memory; here it is a command, so that every server knows."""

    command = "lease keep-alive --once {id:x}"
    id: int


class LeaseExpire(Checked):
    """End every lease that has expired at the time of this log entry. No other clock counts.

    The leader proposes it. (etcd's leader proposes a `LeaseRevoke` for each lease instead.)
    """

    command = "lease expire"


class LeaseExtend(Checked):
    """Give every lease its full duration again: while there was no leader, nobody could renew it."""

    command = "lease extend"


class LeaseTimeToLive(Checked):
    """Ask how much time a lease has left, and with `keys` also which keys are attached."""

    command = "lease timetolive {id:x}"
    id: int
    keys: bool = False


class LeaseLeases(Checked):
    """List all leases, the first to expire first."""

    command = "lease list"


class RegisterClient(Checked):
    """Open a client's session (dissertation 6.3). It does not change the store; etcd has no such sessions."""

    command = "open a session"


LeaseRequest: TypeAlias = (
    LeaseGrant | LeaseRevoke | LeaseKeepAlive | LeaseExpire | LeaseExtend | LeaseTimeToLive | LeaseLeases
)
Request: TypeAlias = RegisterClient | Range | Put | DeleteRange | Txn | Compaction | LeaseRequest


def only_reads(request: Request) -> bool:
    """Return whether a request changes nothing. It then needs no log entry and can be repeated."""
    match request:
        case Range() | LeaseTimeToLive() | LeaseLeases():
            return True
        case Txn():
            return all(isinstance(op, Range) for op in (*request.success, *request.failure))
    return False


class WatchCreate(Checked):
    """Start a watch on a key, or on all keys in [key, range_end); see `Range`."""

    key: bytes  # empty means from the first key on
    range_end: bytes = b""
    start_revision: int = 0  # the first revision to report; 0 means from now on
    progress_notify: bool = False  # report the current revision from time to time if there are no events
    filters: tuple[int, ...] = ()  # event types to leave out: `NOPUT`, `NODELETE`
    prev_kv: bool = False  # include the previous key and value in each event
    watch_id: int = 0  # the watcher's id; 0 lets the stream choose
    fragment: bool = False  # allow the server to split responses that are too large for one message

    def __str__(self) -> str:
        words = ["watch", *_span_words(self.key, self.range_end)]
        words += [f"--rev={self.start_revision}"] if self.start_revision else []
        return " ".join(words + _flags(self, "prev_kv", "progress_notify"))


NOPUT = 0  # a filter: report no puts
NODELETE = 1  # a filter: report no deletions


# --- Responses ---
class Response(Message):
    """What all responses contain: the revision. The store does not know the rest of etcd's header, such as the term."""

    revision: int = 0


class RangeResponse(Response):
    """The keys of a range. `count` ignores the limit, and `more` tells whether the limit left out keys.

    In an `if`, the response is true if the range has any keys.
    """

    kvs: tuple[KeyValue, ...] = ()
    more: bool = False
    count: int = 0

    def __bool__(self) -> bool:
        return bool(self.count or self.kvs)


def _range_advice(other: object) -> str:
    """Explain `store.get("x") == "1"`, which is never true. Return '' for other comparisons."""
    if isinstance(other, str | bytes):
        return f"A response never equals a text. Compare its value: response.kvs[0].value == {as_bytes(other)!r:.60}"
    return ""


warn_if_compared(RangeResponse, _range_advice)


class PutResponse(Response):
    """The revision of the write, and the key's previous state if it existed and the request asked for it."""

    prev_kv: KeyValue | None = None


class DeleteRangeResponse(Response, repr=True):
    """How many keys were deleted. If there were none, the revision has not changed."""

    deleted: int = 0
    prev_kvs: tuple[KeyValue, ...] = ()


class TxnResponse(Response, repr=True):
    """Whether the conditions held, and the responses of that branch. In a nested transaction, the revision is 0.

    In an `if`, the response is true if the conditions held.
    """

    succeeded: bool = False
    responses: tuple[RangeResponse | PutResponse | DeleteRangeResponse | TxnResponse, ...] = ()

    def __bool__(self) -> bool:
        return self.succeeded


class CompactionResponse(Response, repr=True):
    """The current revision, which a compaction does not change."""


class LeaseGrantResponse(Response, repr=True):
    """The id and duration of the new lease. It may last longer than requested."""

    id: int = 0
    ttl: int = 0


class LeaseRevokeResponse(Response, repr=True):
    """The revision that deleted the lease's keys, or the current one if it had none."""


class LeaseKeepAliveResponse(Response, repr=True):
    """The lease has `ttl` seconds again; 0 if it does not exist."""

    id: int = 0
    ttl: int = 0


class LeaseTimeToLiveResponse(Response, repr=True):
    """The lease has `ttl` whole seconds left of `granted_ttl`; -1 if it does not exist."""

    id: int = 0
    ttl: int = 0
    granted_ttl: int = 0
    keys: tuple[bytes, ...] = ()


class LeaseLeasesResponse(Response, repr=True):
    """The ids of all leases."""

    leases: tuple[int, ...] = ()


class LeaseExpireResponse(Response, repr=True):
    """The ids of the leases that have expired."""

    expired: tuple[int, ...] = ()


class HashKVResponse(Response, repr=True):
    """The checksum of a store, and its compacted revision. If both are equal, two members have the same data."""

    hash: int = 0
    compact_revision: int = 0


class WatchResponse(Message):
    """A message to a watcher."""

    # The revision of the events, if they share one. Otherwise the current one: all changes up to it were reported.
    revision: int = 0
    watch_id: int = 0  # the watcher; -1 means all watchers of the stream
    created: bool = False  # whether the watcher was created
    canceled: bool = False  # whether the watcher was canceled
    compact_revision: int = 0  # the compacted revision, if the watcher was canceled because its start was compacted
    cancel_reason: str = ""  # why the watcher was canceled
    fragment: bool = False  # whether more events of this response follow
    events: tuple[Event, ...] = ()  # the changes, in order


# --- Keys ---
def prefix_end(prefix: bytes | str) -> bytes:
    """Return the `range_end` of the range that contains all keys beginning with `prefix`."""
    head = as_bytes(prefix).rstrip(b"\xff")
    return head[:-1] + bytes([head[-1] + 1]) if head else FROM_KEY


def range_of(key: bytes | str, end: bytes | str, prefix: bool, from_key: bool) -> tuple[bytes, bytes]:
    """Return the first key and the `range_end` of a range. As in etcd's client, all keys begin with an empty prefix."""
    if not (prefix or from_key):
        return as_bytes(key), as_bytes(end)
    return as_bytes(key) or FROM_KEY, prefix_end(key) if prefix else FROM_KEY


def span(key: bytes, range_end: bytes) -> tuple[bytes, bytes | None]:
    """Return the first key of a range and its end, or None if the range has no end."""
    if not range_end:
        return key, key + b"\0"
    return key, None if range_end == FROM_KEY else range_end


def shown(text: bytes) -> str:
    """Return bytes as you would type them in a shell."""
    return shlex.quote(text.decode(errors="backslashreplace"))


# --- Requests as commands of etcdctl ---
def _span_words(key: bytes, range_end: bytes) -> list[str]:
    if not range_end:
        return [shown(key)]
    if range_end == FROM_KEY:
        return ["''", "--prefix"] if key == b"\0" else [shown(key), "--from-key"]
    if range_end == prefix_end(key):
        return [shown(key), "--prefix"]
    return [shown(key), shown(range_end)]


def _flags(request: object, *names: str) -> list[str]:
    """Return the fields that differ from their defaults as options of etcdctl."""
    usual = {field.name: field.default for field in fields(request)}  # type: ignore[arg-type]
    given = {name: getattr(request, name) for name in names if getattr(request, name) != usual[name]}
    return [f"--{name.replace('_', '-')}" + ("" if value is True else f"={value}") for name, value in given.items()]


def _name(kind: type[IntEnum], value: int) -> str:
    return kind(value).name.lower() if value in kind._value2member_map_ else str(value)
