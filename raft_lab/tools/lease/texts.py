"""Read the files that a user names with the readers of logs, which also open folders and archives."""

from collections.abc import Iterator
from functools import partial
from pathlib import Path

from raft_lab.kube.pasted.documents import Damaged, Pasted
from raft_lab.kube.pasted.objects import MAX_TEXT_CHARS, PastedLock, locks_among, parts_in
from raft_lab.kube.pasted.texts import lines_in, names_a_file
from raft_lab.kube.records import BadRecord
from raft_lab.tools.replay.files.finding import log_of, logs_in
from raft_lab.tools.replay.files.logs import Log, RawLine, Unread
from raft_lab.tools.replay.masking import masked

PASTED = "the text"  # what messages call a text that is not from a file


def texts_in(given: object, encoding: str = "utf-8") -> tuple[list[Log], list[Unread]]:
    """Return the texts that a value contains or names, and the files that gave no text.

    Raises:
        BadRecord: a file does not exist.
        ReplayError: no file can be read.
    """
    if names_a_file(given):
        if str(given) != "-" and not Path(given).exists():
            raise BadRecord(f"there is no file {str(given)!r}")
        return logs_in([given], encoding)
    return [log_of(PASTED, PASTED, partial(_numbered, lines_in(given, encoding)))], []


def locks_in_files(given: object) -> list[PastedLock]:
    """Return the objects with a record in the files that a path names. `kube.explain` calls this by its name.

    Raises:
        BadRecord: a file is missing, unreadable or too long, or its record is malformed.
        ReplayError: no file can be read.
    """
    texts, unread = texts_in(given)
    locks = [lock for text in texts for lock in locks_among(parts_without_secrets(beginning_of(text)))]
    for file in unread:
        if not file.is_harmless:
            raise BadRecord(str(file))
    return locks


def parts_without_secrets(text: str) -> Pasted:
    """Return the parts of a text. The parser's complaint about a damaged part is left out if it may quote a secret."""
    parts = parts_in(text)
    return parts._replace(damaged=list(map(_without_secrets, parts.damaged)))


def _without_secrets(damaged: Damaged) -> Damaged:
    problem, _, complaint = damaged.problem.partition(": ")
    return damaged if masked(complaint) == complaint else damaged._replace(problem=problem)


def beginning_of(log: Log) -> str:
    """Return the whole text, or else just enough of it to show that it is too long for a Kubernetes object."""
    lines = []
    length = 0
    for line in log.unjoined_lines():
        lines.append(line.text.rstrip("\r\n"))
        length += len(lines[-1]) + 1
        if length > MAX_TEXT_CHARS + 1:
            break
    return "\n".join(lines)


def _numbered(lines: list[str]) -> Iterator[RawLine]:
    for number, line in enumerate(lines, start=1):
        yield RawLine(number, line)
