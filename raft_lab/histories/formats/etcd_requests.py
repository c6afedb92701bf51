"""Read the requests in the `operations.json` of a client in etcd's robustness tests.

Each request becomes a transaction of the kind `txn (etcd)`. `models/etcd_store.py` describes its argument and result.
"""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from raft_lab.histories.errors import HistoryError
from raft_lab.histories.formats.records import ClientCall, Fields
from raft_lab.histories.models.etcd_store import KEYS_ONLY, WITH_VERSIONS
from raft_lab.histories.operation import Operation
from raft_lab.histories.transactions import ETCD_TXN, Comparison, EtcdResult, Part, Txn, kind_of_part

OLD_REVISION = " (old revision)"
"""The end of the client's name in an operation that has the keys that were read at an old revision."""


def read_request(call: ClientCall, request: Fields, response: Fields) -> list[Operation]:
    """Return a request and its response as an operation.

    A read of an old revision becomes two. One shows the store's present revision. The other has the keys, and must fit
    at the earlier time when the store had the old revision; `etcd_unanswered.py` moves its call back.
    """
    txn = _as_transaction(request)
    if response.get("Persisted") or response.get("PartialResponse"):
        raise HistoryError("this response was not recorded by a client: use the files client-*/operations.json")
    if response.get("Error") or (call.returned is None and not response):
        return [call.unanswered().operation(ETCD_TXN, argument=tuple(txn))]
    if response.get("ClientError"):  # for example, the revision was compacted
        return [replace(call.operation(ETCD_TXN, argument=tuple(txn)), failed=True)]

    holds = not (response.get("Txn") or {}).get("Failure")
    parts, responses = txn.branch(holds), _responses_to_parts(request, response)
    if len(parts) != len(responses):
        raise HistoryError("the response does not have one result for each operation of the transaction")
    parts = tuple(map(_covering, parts, responses))
    txn = txn._replace(then=parts) if holds else txn._replace(otherwise=parts)
    result = EtcdResult(response["Revision"], holds, tuple(map(_reply, parts, responses)))

    wanted = request["range"].get("Revision") if request["type"] == "range" else None
    if not wanted or wanted == result.revision:
        return [call.operation(ETCD_TXN, argument=tuple(txn), result=tuple(result))]
    if wanted > result.revision:
        raise HistoryError(f"this read of revision {wanted} has an answer from the earlier revision {result.revision}")
    present = call.operation(ETCD_TXN, argument=((), (), ()), result=(result.revision, True, ()))
    past = call.operation(ETCD_TXN, argument=tuple(txn), result=(wanted, True, result.replies))
    return [present, replace(past, client=call.client + OLD_REVISION)]


def _as_transaction(request: Fields) -> Txn:
    """Return the transaction that does the same as a request. The grant of a lease only shows the revision."""
    match request["type"]:
        case "range":
            fields = request["range"] | {"Revision": 0}  # `read_request` deals with that
            return Txn(compare=(), then=(_read_part(fields),), otherwise=())
        case "txn":
            fields = _only(request["txn"], "Conditions", "OperationsOnSuccess", "OperationsOnFailure")
            return Txn(
                compare=tuple(map(_comparison, fields.get("Conditions") or ())),
                then=tuple(map(_part, fields.get("OperationsOnSuccess") or ())),
                otherwise=tuple(map(_part, fields.get("OperationsOnFailure") or ())),
            )
        case "leaseRevoke":
            revoke = ("revoke", request["leaserevoke"]["LeaseID"])
            return Txn(compare=(), then=(revoke,), otherwise=())
        case "leaseGrant":
            return Txn(compare=(), then=(), otherwise=())
    raise HistoryError(f'etcd has no requests of the type {request["type"]!r:.50}. In your own format, use "op"')


def _only(fields: Fields, *known: str) -> Fields:
    """Return the fields, unless an unknown one is set. It could change what the request or the response means."""
    for name, value in fields.items():
        if value and name not in known:
            raise HistoryError(f"etcd's field {name!r} cannot be checked here")
    return fields


def _comparison(condition: Fields) -> Comparison:
    _only(condition, "Key", "ExpectedVersion", "ExpectedRevision")
    if version := condition.get("ExpectedVersion"):
        return condition["Key"], "version =", version
    return condition["Key"], "revision =", condition.get("ExpectedRevision", 0)


def _part(fields: Fields) -> Part:
    """Return a part of a transaction, such as `("put", "x", "1", lease)`."""
    match fields["Type"]:
        case "range-operation":
            return _read_part(fields["Range"])
        case "put-operation":
            put = _only(fields["Put"], "Key", "Value", "LeaseID")
            return "put", put["Key"], _value(put), put.get("LeaseID") or None
        case "delete-operation":
            return "delete", _only(fields["Delete"], "Key")["Key"]
    raise HistoryError(f"etcd's operation {fields['Type']!r} is unknown")


def _read_part(fields: Fields) -> Part:
    """Return the part that reads a range of keys, or a single key."""
    _only(fields, "Start", "End", "Limit", "KeysOnly")
    options = [KEYS_ONLY] if fields.get("KeysOnly") else []
    if fields.get("End") or options:
        return "range", fields["Start"], fields.get("End") or None, fields.get("Limit") or None, *options
    return "get", fields["Start"]


def _covering(part: Part, response: Fields) -> Part:
    """Return the part in a form whose reply has all that the response says. A `get` has only a value and a revision."""
    pairs = response.get("KVs") or ()
    options = [WITH_VERSIONS] if any(pair.get("Version") for pair in pairs) else []
    match part:
        case "get", key:
            has_only_that_key = [pair["Key"] for pair in pairs] in ([], [key])
            is_plain = has_only_that_key and response.get("Count", len(pairs)) == len(pairs) and not options
            return part if is_plain else ("range", key, None, None, *options)
    return (*part, *options)


def _responses_to_parts(request: Fields, response: Fields) -> Sequence[Fields]:
    """Return what the response says about each part of the transaction."""
    match request["type"]:
        case "range":
            return [response.get("Range") or {}]
        case "txn":
            return (response.get("Txn") or {}).get("Results") or []
        case "leaseGrant":
            return []
    return [{}]  # revoking a lease is one part, whose response has no fields


def _reply(part: Part, response: Fields) -> Any:
    """Return the reply to one part, in the form in which the model gives it."""
    keys = tuple(map(_key_read, response.get("KVs") or ()))
    match kind_of_part(part):
        case "delete":
            return response.get("Deleted", 0)
        case "range":
            return response.get("Count", len(keys)), keys
        case "get" if keys:
            [(_, value, revision)] = keys
            return value, revision
    return None


def _key_read(pair: Fields) -> tuple[Any, ...]:
    """Return a key in a response, its value, the revision of its last change, and its version if the file has that."""
    _only(pair, "Key", "Value", "ModRevision", "Version")
    found = (pair["Key"], _value(pair), pair["ModRevision"])
    return (*found, pair["Version"]) if pair.get("Version") else found


def _value(fields: Fields) -> str:
    """Return a value, or the hash that stands for a long one."""
    value = fields.get("Value") or {}
    return f"hash {value['Hash']}" if value.get("Hash") else value.get("Value", "")
