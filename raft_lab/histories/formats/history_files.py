"""Open the file of a history, recognize its format by its content, and call the reader of that format."""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from os import PathLike
from typing import NamedTuple

from raft_lab.base.file_kinds import kind_of
from raft_lab.base.files import Unreadable, file_named, read_whole
from raft_lab.histories.errors import HistoryError, WrongFile
from raft_lab.histories.formats import edn, jepsen, own_json, porcupine
from raft_lab.histories.formats.records import FileContents, FileRecord, fields_of

_FIRST_CHARACTER = re.compile(r"^\s*([^\s;])", flags=re.MULTILINE)  # in EDN, a semicolon begins a comment
_START_OF_JSON = re.compile(r"\s*\[?\s*\{\s*(\"|$)")  # `{"` or `[{"`; in EDN, a map's keys are not in quotes
_STARTS_OF_EDN = ("{", "[", "(", "#")


class OpenedFile(NamedTuple):
    """The text of a file, and the words that name it in `History.source`."""

    text: str
    source: str


@contextmanager
def opened(path: str | PathLike[str]) -> Iterator[OpenedFile]:
    """Read a file, a pipe, or "-" for the standard input. Add its name to any `HistoryError` within the block."""
    file = file_named(path)
    is_input = str(file) == "-"
    try:
        yield OpenedFile(read_whole(file, pipes=True), "standard input" if is_input else file.name)
    except FileNotFoundError:
        raise HistoryError(f"there is no file {path}") from None
    except (Unreadable, HistoryError) as error:
        name = "the standard input" if is_input else path
        raise HistoryError(f"{name} cannot be read: {error}") from None


def is_our_own(text: str) -> bool:
    """Return whether `History.save` wrote this text."""
    return _is_json(text) and f'"{own_json.FORMAT}"' in text[:100]


def read_other_format(text: str) -> FileContents:
    """Read a history of Jepsen, Porcupine or etcd's robustness tests."""
    first_character = _FIRST_CHARACTER.search(text)
    if first_character is None:
        raise WrongFile("it is empty")
    other_kind, advice = kind_of(text)
    if other_kind:
        raise WrongFile(f"it is {other_kind}, not a history. {advice}")

    if _is_json(text):
        records = _records(text, edn.JSON_TOKENS)
        is_from_jepsen = "type" in records[0].fields
        return jepsen.read(records) if is_from_jepsen else porcupine.read(records)
    if first_character[1] not in _STARTS_OF_EDN:
        # If no line is a printed event, the EDN reader explains what is wrong with the original text.
        text = jepsen.printed_events_as_edn(text) or text
    return jepsen.read(_records(text, edn.EDN_TOKENS))


def _is_json(text: str) -> bool:
    """Return whether the text begins with a JSON object, or with a list of them."""
    first_character = _FIRST_CHARACTER.search(text)
    return first_character is not None and _START_OF_JSON.match(text, first_character.start()) is not None


def _records(text: str, tokens: re.Pattern[str]) -> list[FileRecord]:
    return [FileRecord(line, fields_of(value, line)) for line, value in edn.read_values(text, tokens)]
