"""What the readers of other tools' formats share: they take `FileRecord`s, and return `FileContents`."""

from typing import Any, NamedTuple

from raft_lab.base.terminal import own_name
from raft_lab.base.values import Value
from raft_lab.histories.errors import WrongFile
from raft_lab.histories.models.catalog import MODELS
from raft_lab.histories.operation import Mark, Operation
from raft_lab.histories.texts import value_text

KNOWN_KINDS = frozenset[str]().union(*(make_model().kinds for make_model in MODELS.values()))
_SEPARATORS = str.maketrans("", "", ":_-")

Fields = dict[str, Any]


class FileRecord(NamedTuple):
    """An operation or an event as a file describes it, with the number of the line in which it begins."""

    line: int
    fields: Fields


class ClientCall(NamedTuple):
    """The client and the times of a record. `returned` is None if nobody knows whether the request happened."""

    client: str
    called: int
    returned: int | None

    def unanswered(self) -> "ClientCall":
        """Return this call without its return, for a response that leaves open whether the request happened."""
        return self._replace(returned=None)

    def operation(self, kind: str, key: Any = None, argument: Any = None, result: Any = None) -> Operation:
        """Return the operation that has this client and these times."""
        return Operation(self.client, kind, key, argument, self.called, self.returned, result)


class FileContents(Value):
    """What a reader has found in a file. `left_out` names requests that it skips; `History` explains the rest."""

    operations: tuple[Operation, ...]
    marks: tuple[Mark, ...] = ()
    times_us: tuple[int, ...] = ()
    start: Any = None
    nil_is_unknown: bool = False
    left_out: str = ""


def fields_of(value: Any, line: int) -> Fields:
    """Return the fields of a map under uniform names: `ClientId`, `client_id` and `:client-id` become `clientid`."""
    if not isinstance(value, dict):
        raise _not_an_operation(repr(value)[:50], line)
    if "level" in value and "msg" in value:
        raise _not_an_operation("a line of a log", line)
    fields = {str(name).translate(_SEPARATORS).lower(): item for name, item in value.items()}
    if len(fields) < len(value):
        raise WrongFile("a map has the same key twice, in different spellings", line)
    return fields


def _not_an_operation(description: str, line: int) -> WrongFile:
    return WrongFile(
        f"an operation must be a map such as {{:type :invoke, :f :read, …}}, not {description}. "
        f"If this is the log of a server, use {own_name()} replay",
        line,
    )


def kind_named(name: str) -> str:
    """Return a kind of operation as our models spell it: "Put" becomes "put". Unknown kinds keep their spelling."""
    return name.lower() if name.lower() in KNOWN_KINDS else value_text(name)


def client_name(client: Any) -> str:
    """Return a readable name for a client. If it only has a number, the name is like "client 3"."""
    name = str(client)
    return f"client {name}" if name.isdigit() else value_text(name)
