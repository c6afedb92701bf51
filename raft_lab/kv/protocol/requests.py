"""The requests of etcd's API, with etcd's names.

`Put` is etcd's message `PutRequest`, and so on. `str(request)` is the matching etcdctl command. Keys and values may be
given as text, and are stored as bytes. An argument of the wrong type raises a `TypeError` at once.

The responses and the helpers for keys can be imported from here, too. If you import this module as `etcd`, the whole
protocol is in one namespace: `etcd.Put`, `etcd.PutResponse`, `etcd.prefix_end`.
"""

from __future__ import annotations

from collections.abc import Sequence
from enum import IntEnum
from types import UnionType
from typing import TYPE_CHECKING, NoReturn

from raft_lab.base.errors import unclear_truth
from raft_lab.kv.protocol.arguments import Checked, Message
from raft_lab.kv.protocol.keys import (
    FIRST_KEY as FIRST_KEY,
    FROM_KEY as FROM_KEY,
    as_bytes as as_bytes,
    prefix_end as prefix_end,
    range_of as range_of,
    shown as shown,
    span as span,
)
from raft_lab.kv.protocol.responses import (
    CompactionResponse as CompactionResponse,
    DeleteRangeResponse as DeleteRangeResponse,
    Event as Event,
    HashKVResponse as HashKVResponse,
    KeyValue as KeyValue,
    LeaseExpireResponse as LeaseExpireResponse,
    LeaseGrantResponse as LeaseGrantResponse,
    LeaseKeepAliveResponse as LeaseKeepAliveResponse,
    LeaseLeasesResponse as LeaseLeasesResponse,
    LeaseRevokeResponse as LeaseRevokeResponse,
    LeaseTimeToLiveResponse as LeaseTimeToLiveResponse,
    PutResponse as PutResponse,
    RangeResponse as RangeResponse,
    Response as Response,
    TxnResponse as TxnResponse,
    WatchResponse as WatchResponse,
)

NOPUT = 0
"""A filter for watches: report no puts."""
NODELETE = 1
"""A filter for watches: report no deletions."""


class _Choice(IntEnum):
    """One of etcd's enumerations. Its `repr` is Python code, as that of a request is."""

    def __repr__(self) -> str:
        return f"{type(self).__name__}.{self.name}"


class SortOrder(_Choice):
    """The direction in which the keys of a range are sorted. `NONE` is ascending, too."""

    NONE = 0
    ASCEND = 1
    DESCEND = 2


class SortTarget(_Choice):
    """The property by which the keys of a range are sorted."""

    KEY = 0
    VERSION = 1
    CREATE = 2
    MOD = 3
    VALUE = 4


class CompareResult(_Choice):
    """The relation that a condition demands."""

    EQUAL = 0
    GREATER = 1
    LESS = 2
    NOT_EQUAL = 3


class CompareTarget(_Choice):
    """The property of a key that a condition compares."""

    VERSION = 0
    CREATE = 1
    MOD = 2
    VALUE = 3
    LEASE = 4


_SIGNS: dict[int, str] = {
    CompareResult.EQUAL: "=",
    CompareResult.GREATER: ">",
    CompareResult.LESS: "<",
    CompareResult.NOT_EQUAL: "!=",
}


def field_of(target: SortTarget | CompareTarget) -> str:
    """Return the name of the field of `KeyValue` that a target means."""
    return {"CREATE": "create_revision", "MOD": "mod_revision"}.get(target.name, target.name.lower())


def _refuse_truth_test(request: object) -> NoReturn:
    """Refuse to be true or false. Otherwise, `Put(…) and Put(…)` would silently drop the first one."""
    raise unclear_truth(
        f"a {type(request).__name__}", "For several operations in a transaction, write: store.txn(condition, [a, b])"
    )


class Range(Checked):
    """A request to read a key, or a range of keys. Use it in transactions and programs; otherwise, call `KV.get`.

    Attributes:
        key: the key, or the first key of the range.
        range_end: the end of the range, which is not included. If it is empty, only `key` is read. A single zero byte
            (`FROM_KEY`) means that the range has no end.
        limit: the maximum number of keys; 0 or less means no limit.
        revision: read the store as of this revision; 0 means now.
        sort_order: a `SortOrder`. Unknown numbers sort by key; etcd 3.6 refuses them.
        sort_target: a `SortTarget`. Unknown numbers sort by key, too. A real etcd 3.4 crashes if they come with an
            order.
        serializable: let the member answer at once from its own data, which may be stale.
        keys_only: leave out the values.
        count_only: only count the keys.
        min_mod_revision: leave out keys that were last written before this revision. This and the following bounds do
            not affect the count, and 0 means no bound.
        max_mod_revision: leave out keys that were last written after this revision.
        min_create_revision: leave out keys that were created before this revision.
        max_create_revision: leave out keys that were created after this revision.

    Example:
        >>> from raft_lab.kv import Range
        >>> print(Range("a", "m", limit=3))
        get a m --limit=3
    """

    key: bytes
    range_end: bytes = b""
    limit: int = 0
    revision: int = 0
    sort_order: int = 0
    sort_target: int = 0
    serializable: bool = False
    keys_only: bool = False
    count_only: bool = False
    min_mod_revision: int = 0
    max_mod_revision: int = 0
    min_create_revision: int = 0
    max_create_revision: int = 0

    if TYPE_CHECKING:  # the fields are bytes, but the arguments may be text

        def __init__(
            self,
            key: str | bytes,
            range_end: str | bytes = b"",
            limit: int = 0,
            revision: int = 0,
            sort_order: int = 0,
            sort_target: int = 0,
            serializable: bool = False,
            keys_only: bool = False,
            count_only: bool = False,
            min_mod_revision: int = 0,
            max_mod_revision: int = 0,
            min_create_revision: int = 0,
            max_create_revision: int = 0,
        ) -> None: ...

    __bool__ = _refuse_truth_test

    def __str__(self) -> str:
        words = ["get", *_range_words(self.key, self.range_end)]
        if self.sort_order or self.sort_target:
            words.append(f"--sort-by={_name_in(SortTarget, self.sort_target)}")
            words.append(f"--order={_name_in(SortOrder, self.sort_order)}")
        words += _options(self, "limit", "keys_only", "count_only")
        if self.revision:
            words.append(f"--rev={self.revision}")
        if self.serializable:
            words.append("--consistency=s")
        words += _options(self, "min_mod_revision", "max_mod_revision", "min_create_revision", "max_create_revision")
        return " ".join(words)


class Put(Checked):
    """A request to write a key. Use it in transactions and programs; otherwise, call `KV.put`.

    Attributes:
        key: the key.
        value: its new value.
        lease: the id of the lease to which the key is attached from now on; 0 detaches it.
        prev_kv: return the previous key and value.
        ignore_value: keep the value; the key must exist.
        ignore_lease: keep the lease; the key must exist.

    Example:
        >>> from raft_lab.kv import Put
        >>> Put("color", "dark blue")
        Put(key=b'color', value=b'dark blue')
        >>> print(Put("color", "dark blue", prev_kv=True))
        put color 'dark blue' --prev-kv
    """

    key: bytes
    value: bytes = b""
    lease: int = 0
    prev_kv: bool = False
    ignore_value: bool = False
    ignore_lease: bool = False

    if TYPE_CHECKING:  # the fields are bytes, but the arguments may be text

        def __init__(
            self,
            key: str | bytes,
            value: str | bytes = b"",
            lease: int = 0,
            prev_kv: bool = False,
            ignore_value: bool = False,
            ignore_lease: bool = False,
        ) -> None: ...

    __bool__ = _refuse_truth_test

    def __str__(self) -> str:
        words = ["put", shown(self.key)]
        if not self.ignore_value:
            words.append(shown(self.value))
        if self.lease:
            words.append(f"--lease={self.lease:x}")
        words += _options(self, "prev_kv", "ignore_value", "ignore_lease")
        return " ".join(words)


class DeleteRange(Checked):
    """A request to delete a key, or a range of keys. Use it in transactions and programs; otherwise, call `KV.delete`.

    Attributes:
        key: the key, or the first key of the range.
        range_end: the end of the range, which is not included; see `Range`.
        prev_kv: return the deleted keys and values.

    Example:
        >>> from raft_lab.kv import DeleteRange
        >>> print(DeleteRange("color"))
        del color
    """

    key: bytes
    range_end: bytes = b""
    prev_kv: bool = False

    if TYPE_CHECKING:  # the fields are bytes, but the arguments may be text

        def __init__(self, key: str | bytes, range_end: str | bytes = b"", prev_kv: bool = False) -> None: ...

    __bool__ = _refuse_truth_test

    def __str__(self) -> str:
        return " ".join(["del", *_range_words(self.key, self.range_end), *_options(self, "prev_kv")])


class Compare(Checked):
    """A condition of a transaction, about one key or all keys of a range. `value("x") == "1"` creates one.

    Attributes:
        key: the key, or the first key of the range.
        target: the property to compare, a `CompareTarget`.
        result: how the property must compare with `value`, a `CompareResult`.
        value: bytes for the target `VALUE`, and otherwise a number. A value of the wrong kind counts as 0 or empty.
        range_end: the end of the range, which is not included; see `Range`.
    """

    key: bytes
    target: int = CompareTarget.VERSION
    result: int = CompareResult.EQUAL
    value: int | bytes = 0
    range_end: bytes = b""

    def __bool__(self) -> NoReturn:
        """Refuse to be true or false. Otherwise, `a and b` would silently mean `b`, and `a or b` would mean `a`."""
        raise TypeError(
            f"only the store can decide whether {self} holds, so it does not work with and, or, not or if. "
            "To require several conditions, put them in a list: store.txn([first, second], …). "
            "For one or the other, put a second Txn into the failure branch"
        )

    def __str__(self) -> str:
        keys = shown(self.key)
        if self.range_end:
            keys += f", {shown(self.range_end)}"
        sign = _SIGNS.get(self.result, f"?{self.result}")
        value = shown(self.value) if isinstance(self.value, bytes) else self.value
        return f"{_name_in(CompareTarget, self.target)}({keys}) {sign} {value}"


class Txn(Message, repr=True):
    """A transaction: do `success` if all conditions in `compare` hold, and `failure` otherwise.

    All changes happen at a single revision, or not at all. The conditions of nested transactions are also checked
    before anything is changed. Use this class in programs and in other transactions; otherwise, call `KV.txn`.

    Attributes:
        compare: a list of conditions, such as `value("x") == "1"`.
        success: a list of operations. Each is a `Range`, `Put`, `DeleteRange` or another `Txn`.
        failure: a list of operations, like `success`.

    Raises:
        TypeError: if an argument is not such a list.

    Example:
        >>> from raft_lab.kv import Put, Range, Txn, version
        >>> print(Txn([version("x") == 0], [Put("x", "1")], [Range("x")]))
        txn if version(x) = 0 then {put x 1} else {get x}
    """

    compare: tuple[Compare, ...] = ()
    success: tuple[Operation, ...] = ()
    failure: tuple[Operation, ...] = ()

    if TYPE_CHECKING:  # the fields are tuples, but the arguments may be lists

        def __init__(
            self, compare: Sequence[Compare] = (), success: Sequence[Operation] = (), failure: Sequence[Operation] = ()
        ) -> None: ...

    __bool__ = _refuse_truth_test

    def __post_init__(self) -> None:
        self._check_list("compare", Compare, 'conditions such as value("x") == "1"')
        for branch in ("success", "failure"):
            self._check_list(branch, Operation, "Range, Put, DeleteRange or Txn")

    def _check_list(self, field: str, item_type: type | UnionType, description: str) -> None:
        """Check that a field is a list of this type, and store it as a tuple."""
        items = getattr(self, field)
        if not isinstance(items, tuple | list):
            raise _not_a_list_of(description, field, items)
        if any(isinstance(item, Response) for item in items):
            raise TypeError(
                f"{field} of Txn contains a response, so that request has already run, outside the transaction. "
                'Write Put("x", "1") instead of store.put("x", "1"), and Range("x") instead of store.get("x")'
            )
        if not all(isinstance(item, item_type) for item in items):
            raise _not_a_list_of(description, field, items)
        object.__setattr__(self, field, tuple(items))

    def __str__(self) -> str:
        condition = " and ".join(map(str, self.compare)) or "true"
        text = f"txn if {condition}"
        if self.success:
            text += " then {" + "; ".join(map(str, self.success)) + "}"
        if self.failure:
            text += " else {" + "; ".join(map(str, self.failure)) + "}"
        return text


def _not_a_list_of(description: str, field: str, items: object) -> TypeError:
    example = "Write `from raft_lab.kv import Put, value; store.txn([value('x') == '1'], [Put('x', '2')])`"
    return TypeError(f"{field} of Txn is a list of {description}, not {items!r:.100}. {example}")


Operation = Range | Put | DeleteRange | Txn | None
"""What a branch of a transaction contains. None is protobuf's empty operation, which etcd refuses."""


class Compaction(Checked):
    """A request to delete the history before a revision. Keys that existed at that revision stay.

    Attributes:
        revision: the oldest revision that can still be read afterwards.
        physical: answer only when the data is deleted.
    """

    command = "compaction {revision}"
    revision: int
    physical: bool = False


class LeaseGrant(Checked):
    """A request to create a lease.

    Attributes:
        ttl: its duration ("time to live") in seconds.
        id: its id. With 0, the store chooses one.
    """

    ttl: int
    id: int = 0

    def __str__(self) -> str:
        if self.id:
            return f"lease grant {self.ttl} --id={self.id:x}"
        return f"lease grant {self.ttl}"


class LeaseRevoke(Checked):
    """A request to end the lease with this `id`, and to delete its keys at a single revision."""

    command = "lease revoke {id:x}"
    id: int


class LeaseKeepAlive(Checked):
    """A request to renew the lease with this `id`.

    etcd's leader does this in memory. Here it goes through the log, so that every server knows.
    """

    command = "lease keep-alive --once {id:x}"
    id: int


class LeaseExpire(Checked):
    """A request to end every lease that has expired at the time of this log entry. No other clock counts.

    The leader proposes it. (etcd's leader proposes a `LeaseRevoke` for each lease instead.)
    """

    command = "lease expire"


class LeaseExtend(Checked):
    """A request to give every lease its full duration again: while there was no leader, nobody could renew it."""

    command = "lease extend"


class LeaseTimeToLive(Checked):
    """A request for the time that a lease has left.

    Attributes:
        id: the id of the lease.
        keys: also return the keys that are attached to it.
    """

    command = "lease timetolive {id:x}"
    id: int
    keys: bool = False


class LeaseLeases(Checked):
    """A request for the ids of all leases, the first to expire first."""

    command = "lease list"


class RegisterClient(Checked):
    """A request to open a client's session (dissertation 6.3). It changes no keys. etcd has no such sessions."""

    command = "open a session"


class Barrier(Checked):
    """A request that changes nothing. Once its entry is applied, so are all earlier ones; see `kv/on_a_page.py`."""

    command = "barrier"


LeaseRequest = LeaseGrant | LeaseRevoke | LeaseKeepAlive | LeaseExpire | LeaseExtend | LeaseTimeToLive | LeaseLeases
Request = RegisterClient | Barrier | Range | Put | DeleteRange | Txn | Compaction | LeaseRequest


def only_reads(request: Request) -> bool:
    """Return whether a request changes nothing. It then needs no log entry and can be repeated."""
    match request:
        case Range() | LeaseTimeToLive() | LeaseLeases():
            return True
        case Txn():
            return all(isinstance(op, Range) for op in (*request.success, *request.failure))
    return False


class WatchCreate(Checked):
    """A request to watch a key, or a range of keys. A program yields it to get a watch; otherwise, call `KV.watch`.

    Attributes:
        key: the key, or the first key of the range. An empty key stands for the lowest possible one.
        range_end: the end of the range, which is not included; see `Range`.
        start_revision: the first revision to report; 0 means from now on.
        progress_notify: report the current revision from time to time if there are no events.
        filters: the event types to leave out: `NOPUT`, `NODELETE`.
        prev_kv: include the previous key and value in each event.
        watch_id: the watcher's id. With 0, the server chooses one.
        fragment: allow the server to split responses that are too large for one message.

    Example:
        >>> from raft_lab.kv import WatchCreate
        >>> print(WatchCreate("color", start_revision=5, prev_kv=True))
        watch color --rev=5 --prev-kv
    """

    key: bytes
    range_end: bytes = b""
    start_revision: int = 0
    progress_notify: bool = False
    filters: tuple[int, ...] = ()
    prev_kv: bool = False
    watch_id: int = 0
    fragment: bool = False

    if TYPE_CHECKING:  # the fields are bytes, but the arguments may be text

        def __init__(
            self,
            key: str | bytes,
            range_end: str | bytes = b"",
            start_revision: int = 0,
            progress_notify: bool = False,
            filters: Sequence[int] = (),
            prev_kv: bool = False,
            watch_id: int = 0,
            fragment: bool = False,
        ) -> None: ...

    def __str__(self) -> str:
        words = ["watch", *_range_words(self.key, self.range_end)]
        if self.start_revision:
            words.append(f"--rev={self.start_revision}")
        words += _options(self, "prev_kv", "progress_notify")
        return " ".join(words)


def _range_words(key: bytes, range_end: bytes) -> list[str]:
    """Return a range as arguments of etcdctl."""
    if not range_end:
        return [shown(key)]
    if range_end == FROM_KEY and key == FIRST_KEY:
        return ["''", "--prefix"]
    if range_end == FROM_KEY:
        return [shown(key), "--from-key"]
    if range_end == prefix_end(key):
        return [shown(key), "--prefix"]
    return [shown(key), shown(range_end)]


def _options(request: Checked, *fields: str) -> list[str]:
    """Return those of these fields that are not 0 or False, as options of etcdctl."""
    options = []
    for field in fields:
        option = "--" + field.replace("_", "-")
        value = getattr(request, field)
        if value is True:
            options.append(option)
        elif value:
            options.append(f"{option}={value}")
    return options


def _name_in(enum: type[IntEnum], number: int) -> str:
    """Return the name of a number in lower case, or the number itself if it has no name."""
    try:
        return enum(number).name.lower()
    except ValueError:
        return str(number)
