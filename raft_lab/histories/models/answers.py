"""Refuse operations that our models would misunderstand, because they have an unexpected argument or result."""

from typing import Any

from raft_lab.histories.errors import HistoryError
from raft_lab.histories.operation import Operation

KINDS_WITHOUT_RESULT = ("write", "put", "set", "append", "add", "enqueue")
KINDS_WITHOUT_ARGUMENT = ("read", "get", "delete", "dequeue", "acquire", "release")

_KINDS_WITH_YES_OR_NO = ("cas", "acquire", "release", "put (versioned)")


def only_confirms(result: Any, argument: Any) -> bool:
    """Return whether a result says no more than "done": it is None, True or "OK", or it repeats the argument."""
    says_ok = isinstance(result, str) and result.lower() in ("ok", ":ok")
    return result is None or result is True or says_ok or (result == argument and type(result) is type(argument))


def refuse_unclear(operation: Operation) -> None:
    """Raise a `HistoryError` if a model would ignore a part of the operation, or take an error message for a result."""
    kind, result = operation.kind, operation.result
    if kind in KINDS_WITHOUT_ARGUMENT and operation.argument not in (None, result):
        raise HistoryError(
            f"{operation.client}'s {operation!s:.100} has a value, but a {kind} takes none. If the value names the "
            "object, make it the key. If the client got it as an answer, make it the result"
        )
    if operation.unknown:
        return
    if kind in KINDS_WITHOUT_RESULT and not only_confirms(result, operation.argument):
        expected = 'nothing, "OK" or its own value'
    elif kind in _KINDS_WITH_YES_OR_NO and result not in (True, False):
        expected = "true or false"
    elif kind == "delete" and result not in (None, True, False):
        expected = "nothing, or whether the key existed"
    else:
        return
    raise HistoryError(
        f"{operation.client}'s {operation!s:.100} returned {result!r:.100}, but it can only return {expected}. If it "
        "has succeeded, make its result true. If it certainly had no effect, mark it as failed or delete it. If nobody "
        "knows, leave out its result and its return"
    )
