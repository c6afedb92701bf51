"""Read the requests in the `operations.json` of a client in etcd's robustness tests.

Each request becomes a transaction of the kind `txn (etcd)`. `models/etcd_store.py` describes its argument and result.
"""

from collections.abc import Sequence
from typing import Any

from raft_lab.histories.errors import HistoryError
from raft_lab.histories.formats.records import ClientCall, Fields
from raft_lab.histories.operation import Operation
from raft_lab.histories.transactions import ETCD_TXN, Comparison, EtcdResult, Part, Txn, kind_of_part


def read_request(call: ClientCall, request: Fields, response: Fields) -> Operation | None:
    """Return a request and its response as an operation, or None if such requests are not checked."""
    txn = _as_transaction(request)
    if txn is None:
        return None
    is_incomplete = response.get("Error") or response.get("Persisted") or response.get("PartialResponse")
    if is_incomplete or (call.returned is None and not response):
        return call.unanswered().operation(ETCD_TXN, argument=tuple(txn))

    txn_response = response.get("Txn") or {}
    holds = not txn_response.get("Failure")
    answered_parts = zip(txn.branch(holds), _responses_to_parts(request, response), strict=False)
    replies = tuple(_reply(part, fields) for part, fields in answered_parts)
    result = EtcdResult(response["Revision"], holds, replies)
    return call.operation(ETCD_TXN, argument=tuple(txn), result=tuple(result))


def _as_transaction(request: Fields) -> Txn | None:
    """Return the transaction that does the same as a request, or None if the request is not checked.

    Reads of an old revision or of keys without values are not checked. Nor are requests that change no keys, such as
    a compaction or the grant of a lease.
    """
    match request["type"]:
        case "range":
            fields = request["range"]
            if fields.get("Revision") or fields.get("KeysOnly"):
                return None
            return Txn(compare=(), then=(_read_part(fields),), otherwise=())
        case "txn":
            fields = request["txn"]
            return Txn(
                compare=tuple(map(_comparison, fields.get("Conditions") or ())),
                then=tuple(map(_part, fields.get("OperationsOnSuccess") or ())),
                otherwise=tuple(map(_part, fields.get("OperationsOnFailure") or ())),
            )
        case "leaseRevoke":
            revoke = ("revoke", request["leaserevoke"]["LeaseID"])
            return Txn(compare=(), then=(revoke,), otherwise=())
        case "leaseGrant" | "compact" | "defragment":
            return None
    raise HistoryError(f'etcd has no requests of the type {request["type"]!r:.50}. In your own format, use "op"')


def _comparison(condition: Fields) -> Comparison:
    if version := condition.get("ExpectedVersion"):
        return condition["Key"], "version =", version
    return condition["Key"], "revision =", condition.get("ExpectedRevision", 0)


def _part(fields: Fields) -> Part:
    """Return a part of a transaction, such as `("put", "x", "1", lease)`."""
    match fields["Type"]:
        case "range-operation":
            return _read_part(fields["Range"])
        case "put-operation":
            put = fields["Put"]
            return "put", put["Key"], _value(put), put.get("LeaseID") or None
        case "delete-operation":
            return "delete", fields["Delete"]["Key"]
    raise HistoryError(f"etcd's operation {fields['Type']!r} is unknown")


def _read_part(fields: Fields) -> Part:
    """Return the part that reads a range of keys, or a single key."""
    if fields.get("End"):
        return "range", fields["Start"], fields["End"], fields.get("Limit") or None
    return "get", fields["Start"]


def _responses_to_parts(request: Fields, response: Fields) -> Sequence[Fields]:
    """Return what the response says about each part of the transaction."""
    match request["type"]:
        case "range":
            return [response.get("Range") or {}]
        case "txn":
            return (response.get("Txn") or {}).get("Results") or []
    return [{}]  # revoking a lease is one part, whose response has no fields


def _reply(part: Part, response: Fields) -> Any:
    """Return the reply to one part, in the form in which the model gives it."""
    match kind_of_part(part):
        case "delete":
            return response.get("Deleted", 0)
        case "range":
            return response.get("Count", 0), _keys_read(response)
        case "get" if keys := _keys_read(response):
            _, value, revision = keys[0]
            return value, revision
    return None


def _keys_read(response: Fields) -> tuple[tuple[str, str, int], ...]:
    """Return the keys in a response, each with its value and the revision of its last change."""
    return tuple((pair["Key"], _value(pair), pair["ModRevision"]) for pair in response.get("KVs") or ())


def _value(fields: Fields) -> str:
    """Return a value, or the hash that stands for a long one."""
    value = fields.get("Value") or {}
    return f"hash {value['Hash']}" if value.get("Hash") else value.get("Value", "")
