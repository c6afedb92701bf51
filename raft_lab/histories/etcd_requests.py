"""Read the `operations.json` of a client in etcd's robustness tests. Each request becomes a `txn (etcd)`."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from raft_lab.histories.history import HistoryError, Operation

KIND = "txn (etcd)"
LACKING = "a verdict needs the requests of all clients: cat client-*/operations.json > all.json"
Fields = Mapping[str, Any]


def read_request(client: str, request: Fields, response: Fields) -> Operation | None:
    """Return the request, or None if its answer does not depend on the newest data."""
    compare: tuple[Any, ...] = ()
    otherwise: list[Fields] = []
    replies: Iterable[Fields] = ()
    match request["type"]:
        case "range":
            asked = request["range"]
            if asked.get("Revision") or asked.get("KeysOnly"):
                return None
            then, replies = [{"Type": "range-operation", "Range": asked}], [response.get("Range") or {}]
        case "txn":
            asked = request["txn"]
            compare = tuple(map(_condition, asked.get("Conditions") or ()))
            then, otherwise = asked.get("OperationsOnSuccess") or [], asked.get("OperationsOnFailure") or []
            replies = (response.get("Txn") or {}).get("Results") or ()
        case "leaseRevoke":
            then, replies = [{"Type": "revoke", "Lease": request["leaserevoke"]["LeaseID"]}], [{}]
        case _:
            return None
    argument = compare, tuple(map(_part, then)), tuple(map(_part, otherwise))
    if response.get("Error") or response.get("Persisted") or response.get("PartialResponse"):
        return Operation(client, KIND, None, argument)  # nobody knows whether it happened: it never returned
    holds = not (response.get("Txn") or {}).get("Failure", False)
    told = tuple(_reply(part, reply) for part, reply in zip(argument[1 if holds else 2], replies, strict=False))
    return Operation(client, KIND, None, argument, 0, 0, (response["Revision"], holds, told))


def _condition(condition: Fields) -> tuple[str, str, int]:
    if version := condition.get("ExpectedVersion"):
        return condition["Key"], "version =", version
    return condition["Key"], "revision =", condition.get("ExpectedRevision", 0)


def _part(part: Fields) -> tuple[Any, ...]:
    """Return a part of a transaction, such as `("put", "x", "1", lease)`."""
    match part["Type"]:
        case "range-operation":
            asked = part["Range"]
            if asked.get("End"):
                return "range", asked["Start"], asked["End"], asked.get("Limit") or None
            return "get", asked["Start"]
        case "put-operation":
            return "put", part["Put"]["Key"], _value(part["Put"]), part["Put"].get("LeaseID") or None
        case "delete-operation":
            return "delete", part["Delete"]["Key"]
        case "revoke":
            return "revoke", part["Lease"]
    raise HistoryError(f"etcd's operation {part['Type']!r} is unknown")


def _reply(part: tuple[Any, ...], reply: Fields) -> Any:
    if part[0] in ("put", "revoke"):
        return None
    if part[0] == "delete":
        return reply.get("Deleted", 0)
    found = tuple((pair["Key"], _value(pair), pair["ModRevision"]) for pair in reply.get("KVs") or ())
    return (reply.get("Count", 0), found) if part[0] == "range" else found[0][1:] if found else None


def _value(fields: Fields) -> str:
    """Return a value, or the hash that stands for a long one."""
    value = fields.get("Value") or {}
    return f"hash {value['Hash']}" if value.get("Hash") else value.get("Value", "")


def settle(operations: list[Operation]) -> None:
    """Answer requests that ended with an error, but whose value somebody read.

    The read shows the revision at which the request happened, and that it happened before the read returned. Without
    this, the search would have to try every order of these requests. If the file lacks changes, raise a `HistoryError`.
    """
    writers: dict[tuple[str, str], list[tuple[int, bool]]] = {}
    for number, operation in enumerate(operations):
        for holds, parts in zip((True, False), operation.argument[1:], strict=True):
            for part in parts:
                if part[0] == "put":
                    writers.setdefault(part[1:3], []).append((number, holds))
    for end, reader in sorted((o.returned, n) for n, o in enumerate(operations) if o.returned is not None):
        for key, value, revision in _found(operations[reader]):
            if (key, value) not in writers:
                raise HistoryError(f"no request in the file wrote {value!r} to {key!r}, but {LACKING}")
            (number, holds), *others = writers[key, value]
            write, parts = operations[number], operations[number].argument[1 if holds else 2]
            if write.unknown and write.called <= end and not others and all(part[0] == "put" for part in parts):
                operations[number] = replace(write, returned=end, result=(revision, holds, (None,) * len(parts)))
    told = [operation for operation in operations if not operation.unknown]
    made = {o.result[0] for o in told if any(p[0] == "put" or (p[0] == "delete" and reply) for p, reply in o.replies)}
    newest = max((operation.result[0] for operation in told), default=1)
    free = tuple(revision for revision in range(2, newest + 2) if revision not in made)
    if len(free) - 1 > sum(o.unknown or any(part[0] == "revoke" for part in o.argument[1]) for o in operations):
        raise HistoryError(f"the file has {len(made):,} of {newest - 1:,} changes, but {LACKING}")
    operations[:] = [replace(o, result=free) if o.unknown else o for o in operations]


def _found(operation: Operation) -> Iterator[tuple[str, str, int]]:
    """Yield the keys that an answered request has found, with their values and revisions."""
    for part, reply in operation.replies:
        if part[0] == "range":
            yield from reply[1]
        elif part[0] == "get" and reply:
            yield part[1], *reply
