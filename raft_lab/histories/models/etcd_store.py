"""The model of etcd's whole store, for the histories of etcd's robustness tests."""

from typing import Any, NamedTuple

from raft_lab.base.values import FrozenMap
from raft_lab.histories.models.model import Model, deterministic_model
from raft_lab.histories.operation import Operation
from raft_lab.histories.transactions import ETCD_TXN, Comparison, EtcdResult, Part, Txn, kind_of_part

# The options of a range
KEYS_ONLY = "keys only"
WITH_VERSIONS = "with versions"


class _Item(NamedTuple):
    """What the store knows about one key."""

    value: Any
    mod_revision: int
    version: int
    lease: int | None


_ABSENT = _Item(value=None, mod_revision=0, version=0, lease=None)

_Data = FrozenMap[str, _Item]
_State = tuple[int, _Data]  # the store's revision, and its data


def etcd() -> Model:
    """Return etcd's store, in which each change increases the revision of all data.

    Its only operation is `txn (etcd)`, with the argument `(compare, then, otherwise)`. A comparison is
    `(key, "revision =" or "version =", number)`. The result is `(revision, whether all comparisons hold, replies)`.
    These are the parts of a transaction, and their replies:

    - `("get", key)`: the value and the revision of its last change, or None.
    - `("range", start, end, limit)`: the number of keys, and `(key, value, revision)` for the first `limit` of them.
      If `end` is None, it reads one key. Options may follow: "keys only" makes the values empty, and "with versions"
      adds the version of each key.
    - `("put", key, value, lease or None)`: None.
    - `("delete", key)`: the number of deleted keys.
    - `("revoke", lease)`: None. It deletes the keys of the lease.
    """
    return deterministic_model(
        "etcd store",
        kinds=[ETCD_TXN],
        initial=(1, FrozenMap()),
        apply=_apply,
        keys=lambda _: None,  # all keys share the revision, so they cannot be checked separately
        reads=_only_reads,
    )


def _apply(state: _State, operation: Operation) -> tuple[_State, Any]:
    old_revision, old_data = state
    txn = Txn.of(operation.argument)
    holds = all(_holds(old_data, comparison) for comparison in txn.compare)
    data = old_data
    replies = []
    for part in txn.branch(holds):
        data, reply = _apply_part(data, part, old_revision + 1)
        replies.append(reply)
    has_written = data is not old_data  # `_apply_part` returns the same object unless it writes
    revision = old_revision + 1 if has_written else old_revision
    if operation.unknown and not _can_have_created(operation, revision):
        return state, None  # it cannot have happened here, so it counts as if it had never happened
    return (revision, data), (revision, holds, tuple(replies))


def _holds(data: _Data, comparison: Comparison) -> bool:
    key, relation, expected = comparison
    item = data.get(key, _ABSENT)
    actual = item.version if relation == "version =" else item.mod_revision
    return bool(actual == expected)


def _apply_part(data: _Data, part: Part, next_revision: int) -> tuple[_Data, Any]:
    """Return the data after one part, and its reply. If nothing changes, this is the very same object as `data`."""
    match part:
        case "get", key if key in data:
            return data, (data[key].value, data[key].mod_revision)
        case "range", start, end, limit, *options:
            keys = sorted(key for key in data if _is_in_range(key, start, end))
            return data, (len(keys), tuple(_as_read(key, data[key], options) for key in keys[:limit]))
        case "put", key, value, lease:
            version = data.get(key, _ABSENT).version + 1
            return data.with_item(key, _Item(value, next_revision, version, lease)), None
        case "delete", key if key in data:
            return data.without(key), 1
        case "delete", _:
            return data, 0
        case "revoke", lease if any(item.lease == lease for item in data.values()):
            return FrozenMap({key: item for key, item in data.items() if item.lease != lease}), None
    return data, None  # a get of a missing key, or the revoke of a lease without keys


def _is_in_range(key: str, start: str, end: str | None) -> bool:
    if end is None:
        return key == start
    return start <= key and (key < end or end == "\0")  # for etcd, that end means all further keys


def _as_read(key: str, item: _Item, options: list[str]) -> tuple[Any, ...]:
    found = (key, "" if KEYS_ONLY in options else item.value, item.mod_revision)
    return (*found, item.version) if WITH_VERSIONS in options else found


def _can_have_created(unanswered: Operation, revision: int) -> bool:
    """Return whether an unanswered request can have created this revision.

    An unanswered request has no result, so `formats/etcd_unanswered.py` uses that field for the free revisions: those
    that no answered request has created, in ascending order. All revisions after the last of these are free, too. If
    the field is empty, any revision is possible.
    """
    free_revisions = unanswered.result
    return not free_revisions or revision in free_revisions or revision > free_revisions[-1]


def _only_reads(operation: Operation) -> bool:
    txn = Txn.of(operation.argument)
    parts = txn.parts if operation.unknown else txn.branch(EtcdResult(*operation.result).holds)
    return all(kind_of_part(part) in ("get", "range") for part in parts)
