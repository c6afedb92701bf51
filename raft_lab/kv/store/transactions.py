"""Transactions: their conditions, their two branches, and the checks that etcd makes before it changes anything."""

import operator
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from raft_lab.kv.protocol import errors, requests as etcd
from raft_lab.kv.store.keyspace import KeySpace
from raft_lab.kv.store.store import Store
from raft_lab.kv.store.writing import Writing

MAX_OPERATIONS = 128
"""The limit on conditions, and on the operations in one branch. Nested transactions share it."""

_COMPARED_FIELDS: dict[int, str] = {target: etcd.field_of(target) for target in etcd.CompareTarget}
_RELATIONS: dict[int, Callable[[Any, Any], bool]] = {
    etcd.CompareResult.EQUAL: operator.eq,
    etcd.CompareResult.NOT_EQUAL: operator.ne,
    etcd.CompareResult.GREATER: operator.gt,
    etcd.CompareResult.LESS: operator.lt,
}


def check(op: etcd.Operation) -> None:
    """Refuse malformed operations, and transactions that could write a key twice, whichever branches they take."""
    check_request(op)
    if isinstance(op, etcd.Txn):  # only the checks matter here, not the writes that they return
        _checked_writes(op.success)
        _checked_writes(op.failure)


def check_request(op: etcd.Operation, budget: int = MAX_OPERATIONS) -> None:
    """Raise an `EtcdError` if a key is missing, flags contradict each other, or operations are empty or too many."""
    match op:
        case etcd.Range() | etcd.DeleteRange() | etcd.Put() if not op.key:
            raise errors.EMPTY_KEY
        case etcd.Put():
            if op.ignore_value and op.value:
                raise errors.VALUE_PROVIDED
            if op.ignore_lease and op.lease:
                raise errors.LEASE_PROVIDED
        case etcd.Txn():
            size = max(len(op.compare), len(op.success), len(op.failure))
            if size > budget:
                raise errors.TOO_MANY_OPS
            if not all(compare.key for compare in op.compare):
                raise errors.EMPTY_KEY
            for part in (*op.success, *op.failure):
                check_request(part, budget - size)
        case None:
            raise errors.KEY_NOT_FOUND  # etcd's answer to an empty operation


class _Writes(NamedTuple):
    """Everything that a branch may write, whichever way its nested transactions go."""

    put_keys: set[bytes]
    deletions: list[etcd.DeleteRange]


def _checked_writes(branch: Sequence[etcd.Operation]) -> _Writes:
    """Return the writes of a branch. Refuse the branch if it puts a key twice, or puts and deletes the same key.

    The order of the checks is etcd's: first the deletions, then nested transactions, then the puts. So the puts of a
    nested transaction are not compared with the deletions of later nested ones.
    """
    writes = _Writes(put_keys=set(), deletions=[op for op in branch if isinstance(op, etcd.DeleteRange)])
    for op in branch:
        if isinstance(op, etcd.Txn):
            success = _checked_writes(op.success)
            failure = _checked_writes(op.failure)
            for key in success.put_keys | failure.put_keys:  # only one branch happens, so both may put the same key
                _add_put(writes, key)
            writes.deletions.extend(success.deletions + failure.deletions)
    for op in branch:
        if isinstance(op, etcd.Put):
            _add_put(writes, op.key)
    return writes


def _add_put(writes: _Writes, key: bytes) -> None:
    if key in writes.put_keys or any(_deletes(deletion, key) for deletion in writes.deletions):
        raise errors.DUPLICATE_KEY
    writes.put_keys.add(key)


def _deletes(deletion: etcd.DeleteRange, key: bytes) -> bool:
    """Return whether a deletion covers a key.

    Like etcd's check, this overlooks that `FROM_KEY` means a range without an end. Such a deletion covers no key here.
    """
    if not deletion.range_end:
        return key == deletion.key
    return deletion.key <= key < deletion.range_end


def carry_out(store: Store, op: etcd.Operation) -> tuple[Store, etcd.Response]:
    """Apply an operation or a transaction, completely or not at all. Return the new store and the response."""
    if isinstance(op, etcd.Txn):
        _check_possible(store, list(_chosen_operations(store.keys, op)))
    elif isinstance(op, etcd.Put):
        _check_lease_exists(store, op)  # for a single put, etcd checks the lease before it looks for the key
    writing = Writing(store)
    response = _execute(writing, op)
    if isinstance(op, etcd.Txn):  # only the outermost transaction reports a revision
        response = replace(response, revision=writing.revision)
    return writing.done(), response


def _execute(writing: Writing, op: etcd.Operation) -> Any:
    match op:
        case etcd.Put():
            return writing.put(op)
        case etcd.Range():
            return writing.range(op)
        case etcd.DeleteRange():
            return writing.delete_range(op)
        case etcd.Txn():
            succeeded = _succeeds(writing.store.keys, op)  # conditions are about the store before any change
            branch = op.success if succeeded else op.failure
            return etcd.TxnResponse(succeeded=succeeded, responses=tuple(_execute(writing, part) for part in branch))
    raise errors.KEY_NOT_FOUND  # etcd's answer to an empty operation


def _chosen_operations(keys: KeySpace, txn: etcd.Txn) -> Iterator[etcd.Operation]:
    """Yield all operations that a transaction carries out, including those of nested transactions."""
    branch = txn.success if _succeeds(keys, txn) else txn.failure
    for op in branch:
        if isinstance(op, etcd.Txn):
            yield from _chosen_operations(keys, op)
        else:
            yield op


def _check_possible(store: Store, operations: list[etcd.Operation]) -> None:
    """Refuse impossible operations before anything is changed. Like etcd, check all puts first, and then all ranges."""
    for op in operations:
        if isinstance(op, etcd.Put):
            if (op.ignore_value or op.ignore_lease) and store.keys.get(op.key) is None:
                raise errors.KEY_NOT_FOUND
            _check_lease_exists(store, op)
    for op in operations:
        if isinstance(op, etcd.Range) and op.revision:
            if op.revision > store.revision:
                raise errors.FUTURE_REVISION
            if op.revision < store.compacted:
                raise errors.COMPACTED


def _check_lease_exists(store: Store, put: etcd.Put) -> None:
    if put.lease and put.lease not in store.leases:
        raise errors.LEASE_NOT_FOUND


def _succeeds(keys: KeySpace, txn: etcd.Txn) -> bool:
    return all(holds(keys, compare) for compare in txn.compare)


def holds(keys: KeySpace, compare: etcd.Compare) -> bool:
    """Return whether a condition holds for every key in its range.

    If the range is empty, the condition is checked for a key whose properties are all 0. Conditions on the value are
    then always false.
    """
    begin, end = etcd.span(compare.key, compare.range_end)
    kvs = keys.between(begin, end)
    if kvs:
        return all(_holds_for(kv, compare) for kv in kvs)
    if compare.target == etcd.CompareTarget.VALUE:
        return False
    return _holds_for(etcd.KeyValue(compare.key), compare)


def _holds_for(kv: etcd.KeyValue, compare: etcd.Compare) -> bool:
    """Return whether a condition holds for one key. Malformed conditions get the same answers as in etcd."""
    relation = _RELATIONS.get(compare.result)
    if relation is None:  # an unknown relation always holds
        return True
    field = _COMPARED_FIELDS.get(compare.target)
    if field is None:  # an unknown property counts as equal
        return relation(0, 0)
    # An operand of the wrong type counts as empty, or as 0.
    if compare.target == etcd.CompareTarget.VALUE:
        return relation(kv.value, compare.value if isinstance(compare.value, bytes) else b"")
    return relation(getattr(kv, field), compare.value if isinstance(compare.value, int) else 0)
