"""Find out what became of the unanswered requests in a history of etcd's robustness tests.

These tests cause many faults, so many requests end with an error. Such a request may take effect at any later time,
and the search would have to try every order of them. But etcd's answers contain revisions, which rule out most orders.
"""

from bisect import bisect_left
from collections.abc import Iterator
from dataclasses import replace
from itertools import accumulate
from typing import NamedTuple

from raft_lab.histories.errors import HistoryError
from raft_lab.histories.formats.etcd_requests import OLD_REVISION
from raft_lab.histories.models.etcd_store import KEYS_ONLY
from raft_lab.histories.operation import Operation
from raft_lab.histories.transactions import EtcdResult, Txn, kind_of_part

_FIRST_REVISION = 1  # that of an empty store
_ADVICE = "a verdict needs the requests of all clients: cat client-*/operations.json > all.json"


class _Writer(NamedTuple):
    """A transaction that can put a certain value: its position in the history, and the branch that has the put."""

    position: int
    if_comparisons_hold: bool


def settle(operations: list[Operation]) -> list[Operation]:
    """Return the operations, with everything that the answered ones reveal about the unanswered ones.

    An unanswered request whose value was read gets an answer. Each remaining one gets, in place of a result, the
    revisions that it can have created. The model in `models/etcd_store.py` lets it create no others.

    Raises:
        HistoryError: if the store has changed in ways that no request in the file explains.
    """
    refused = [operation for operation in operations if operation.failed]
    operations = _date_old_reads([operation for operation in operations if not operation.failed])
    operations = _answer_writes_that_were_read(operations)
    free_revisions = _free_revisions(operations)
    return [replace(one, result=free_revisions) if one.unknown else one for one in operations] + refused


def _date_old_reads(operations: list[Operation]) -> list[Operation]:
    """Move the call of each read of an old revision back to the last call that certainly came before that revision."""
    timely = [one for one in operations if not one.unknown and not one.client.endswith(OLD_REVISION)]
    timely.sort(key=_revision_after)
    first_call = min((operation.called for operation in operations), default=0)
    last_calls = list(accumulate((operation.called for operation in timely), max, initial=first_call))

    def dated(read: Operation) -> Operation:
        earlier = bisect_left(timely, _revision_after(read), key=_revision_after)
        return replace(read, called=min(read.called, last_calls[earlier]))

    return [dated(one) if one.client.endswith(OLD_REVISION) else one for one in operations]


def _answer_writes_that_were_read(operations: list[Operation]) -> list[Operation]:
    """Answer each unanswered request that is the only possible source of a value that was read.

    The read shows the revision at which the request happened, and that it happened before the read returned.
    """
    writers = _writers_by_key_and_value(operations)
    settled = list(operations)
    for read_returned, reader in _in_order_of_return(operations):
        for key, value, revision in _values_read(reader):
            if (key, value) not in writers:
                raise HistoryError(f"no request in the file wrote {value!r} to {key!r}, but {_ADVICE}")
            writer, *other_writers = writers[key, value]
            if other_writers:
                continue  # the read does not show which of them has happened
            write = settled[writer.position]
            if write.unknown and write.called <= read_returned:
                settled[writer.position] = _with_answer(write, writer.if_comparisons_hold, revision, read_returned)
    return settled


def _writers_by_key_and_value(operations: list[Operation]) -> dict[tuple[str, str], list[_Writer]]:
    writers: dict[tuple[str, str], list[_Writer]] = {}
    for position, operation in enumerate(operations):
        txn = Txn.of(operation.argument)
        for holds in (True, False):
            for part in txn.branch(holds):
                match part:
                    case "put", key, value, _:
                        writers.setdefault((key, value), []).append(_Writer(position, holds))
    return writers


def _in_order_of_return(operations: list[Operation]) -> list[tuple[int, Operation]]:
    """Return `(returned, operation)` for each answered operation, the earliest return first."""
    answered = [(operation.returned, operation) for operation in operations if operation.returned is not None]
    return sorted(answered, key=lambda pair: pair[0])


def _values_read(operation: Operation) -> Iterator[tuple[str, str, int]]:
    """Yield the keys that an answered request has read, each with its value and the revision of its last change."""
    for part, reply in operation.replies:
        match part, reply:
            case ("range", _, _, _, *options), (_, keys) if KEYS_ONLY not in options:
                yield from (found[:3] for found in keys)
            case ("get", key), (value, revision):
                yield key, value, revision


def _with_answer(write: Operation, holds: bool, revision: int, returned: int) -> Operation:
    """Return the write with an answer, or unchanged unless all its parts are puts, whose replies are empty."""
    executed = Txn.of(write.argument).branch(holds)
    if any(kind_of_part(part) != "put" for part in executed):
        return write
    result = EtcdResult(revision, holds, replies=(None,) * len(executed))
    return replace(write, returned=returned, result=tuple(result))


def _free_revisions(operations: list[Operation]) -> tuple[int, ...]:
    """Return the revisions that no answered request is known to have created, up to the first that nobody has seen."""
    answered = [operation for operation in operations if not operation.unknown]
    newest = max(map(_revision_after, answered), default=_FIRST_REVISION)
    explained = {_revision_after(operation) for operation in answered if _has_changed_data(operation)}
    unexplained = [revision for revision in range(_FIRST_REVISION + 1, newest + 1) if revision not in explained]
    possible_writers = sum(map(_may_have_changed_data, operations))  # each of them creates at most one revision
    if len(unexplained) > possible_writers:
        raise HistoryError(f"the file has {len(explained):,} of {newest - _FIRST_REVISION:,} changes, but {_ADVICE}")
    first_unseen = newest + 1
    return (*unexplained, first_unseen)


def _revision_after(operation: Operation) -> int:
    return EtcdResult(*operation.result).revision


def _has_changed_data(operation: Operation) -> bool:
    """Return whether an answered request has put a key, or has deleted one that existed."""
    for part, reply in operation.replies:
        kind = kind_of_part(part)
        if kind == "put" or (kind == "delete" and reply):
            return True
    return False


def _may_have_changed_data(operation: Operation) -> bool:
    """Return whether nobody knows if a request changed data: it has no answer, or it revokes a lease.

    The answer to a revoke does not show whether the lease had any keys.
    """
    return operation.unknown or any(kind_of_part(part) == "revoke" for part in Txn.of(operation.argument).then)
