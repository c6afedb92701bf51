"""Transactions: their conditions, their two branches, and the checks that etcd makes before it changes anything."""

import operator
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from typing import Any

from raft_lab.kv.protocol import errors, requests as etcd
from raft_lab.kv.store.keyspace import KeySpace
from raft_lab.kv.store.store import Store, Writing

MOST_OPERATIONS = 128  # the limit on compares, and on operations in one branch. Nested transactions share it.


def check(op: etcd.Operation) -> None:
    """Refuse malformed operations, and transactions that could write a key twice, whichever branches they take."""
    check_request(op)
    if isinstance(op, etcd.Txn):
        _writes(op.success)
        _writes(op.failure)


def check_request(op: etcd.Operation, budget: int = MOST_OPERATIONS) -> None:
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
            most = max(len(op.compare), len(op.success), len(op.failure))
            if most > budget:
                raise errors.TOO_MANY_OPS
            if not all(compare.key for compare in op.compare):
                raise errors.EMPTY_KEY
            for part in (*op.success, *op.failure):
                check_request(part, budget - most)
        case None:
            raise errors.KEY_NOT_FOUND  # etcd's answer to an empty operation


def _writes(ops: Sequence[etcd.Operation]) -> tuple[set[bytes], list[etcd.DeleteRange]]:
    """Return a branch's puts and deletions. Refuse the branch if it puts a key twice, or puts and deletes the same key.

    The checks have the same order as etcd's: a nested transaction is compared with the deletions of this level, and
    with those of earlier nested ones. Like etcd, this overlooks deletions with `FROM_KEY`, since their
    `range_end` looks like an empty range.
    """
    puts: set[bytes] = set()
    deletions = [op for op in ops if isinstance(op, etcd.DeleteRange)]
    for op in ops:
        if isinstance(op, etcd.Txn):
            (then_puts, then_deletions), (else_puts, else_deletions) = _writes(op.success), _writes(op.failure)
            inner_puts = then_puts | else_puts  # only one of the branches happens, so both may put the same key
            if any(key in puts or _deleted(key, deletions) for key in inner_puts):
                raise errors.DUPLICATE_KEY
            puts |= inner_puts
            deletions += then_deletions + else_deletions
    for op in ops:
        if isinstance(op, etcd.Put):
            if op.key in puts or _deleted(op.key, deletions):
                raise errors.DUPLICATE_KEY
            puts.add(op.key)
    return puts, deletions


def _deleted(key: bytes, deletions: list[etcd.DeleteRange]) -> bool:
    return any(op.key <= key < (op.range_end or op.key + b"\0") for op in deletions)


def carry_out(store: Store, op: etcd.Operation) -> tuple[Store, etcd.Response]:
    """Apply an operation or a transaction, completely or not at all."""
    if isinstance(op, etcd.Txn):
        _check_possible(store, list(_taken(store.keys, op)))
    elif isinstance(op, etcd.Put) and op.lease and op.lease not in store.leases:
        raise errors.LEASE_NOT_FOUND
    writing = Writing(store)
    response = _do(writing, op)
    return writing.done(), replace(response, revision=writing.revision) if isinstance(op, etcd.Txn) else response


def _taken(keys: KeySpace, op: etcd.Txn) -> Iterator[etcd.Operation]:
    """Yield all operations that a transaction carries out, including those of nested transactions."""
    for part in op.success if _succeeds(keys, op) else op.failure:
        yield from _taken(keys, part) if isinstance(part, etcd.Txn) else (part,)


def _succeeds(keys: KeySpace, op: etcd.Txn) -> bool:
    return all(holds(keys, compare) for compare in op.compare)


def holds(keys: KeySpace, compare: etcd.Compare) -> bool:
    """Return whether a condition holds for every key in its range.

    If the range is empty, the condition is checked for a key whose properties are all 0. Conditions on the value are
    then always false.
    """
    kvs = keys.between(*etcd.span(compare.key, compare.range_end))
    if not kvs:
        return compare.target != etcd.CompareTarget.VALUE and _holds_of(etcd.KeyValue(compare.key), compare)
    return all(_holds_of(kv, compare) for kv in kvs)


PROPERTIES: dict[int, str] = {target: etcd.field_of(target) for target in etcd.CompareTarget}  # the compared fields
_RESULTS: dict[int, Callable[[Any, Any], bool]] = {
    etcd.CompareResult.EQUAL: operator.eq,
    etcd.CompareResult.NOT_EQUAL: operator.ne,
    etcd.CompareResult.GREATER: operator.gt,
    etcd.CompareResult.LESS: operator.lt,
}


def _holds_of(kv: etcd.KeyValue, compare: etcd.Compare) -> bool:
    """Return whether a condition holds for one key. Like etcd, accept every unknown way to compare."""
    name = PROPERTIES.get(compare.target)
    left = getattr(kv, name) if name else 0
    right = compare.value if name and isinstance(compare.value, type(left)) else type(left)()
    holds = _RESULTS.get(compare.result)
    return holds is None or holds(left, right)


def _check_possible(store: Store, taken: list[etcd.Operation]) -> None:
    """Refuse impossible operations before anything is changed. Like etcd, check all puts first, and then all ranges."""
    for part in taken:
        if isinstance(part, etcd.Put):
            if (part.ignore_value or part.ignore_lease) and store.keys.get(part.key) is None:
                raise errors.KEY_NOT_FOUND
            if part.lease and part.lease not in store.leases:
                raise errors.LEASE_NOT_FOUND
    for part in taken:
        if isinstance(part, etcd.Range) and part.revision:
            if part.revision > store.revision:
                raise errors.FUTURE_REVISION
            if part.revision < store.compacted:
                raise errors.COMPACTED


def _do(writing: Writing, op: etcd.Operation) -> Any:
    match op:
        case etcd.Put():
            return writing.put(op)
        case etcd.Range():
            return writing.range(op)
        case etcd.DeleteRange():
            return writing.delete_range(op)
        case etcd.Txn():
            succeeded = _succeeds(writing.store.keys, op)  # conditions are about the store before any change
            parts = op.success if succeeded else op.failure
            return etcd.TxnResponse(0, succeeded, tuple(_do(writing, part) for part in parts))
    raise errors.KEY_NOT_FOUND  # etcd's answer to an empty operation
