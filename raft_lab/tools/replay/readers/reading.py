"""Read the logs of Raft servers, written by any program. Each line describes one server.

These kinds of lines are supported: JSON from any program, the logs of etcd and of hashicorp/raft as text or JSON, and
the state traces of etcd-io/raft. Each line is also entered in a ledger, whether a reader takes it or not.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain
from typing import Any, NamedTuple, Protocol

from raft_lab.tools.replay.account.file_account import FileAccount, LineOutcome
from raft_lab.tools.replay.account.ledger import Ledger
from raft_lab.tools.replay.files.logs import Log
from raft_lab.tools.replay.observation import LogLine, Observation, Source
from raft_lab.tools.replay.readers import etcd_log, hashicorp_log
from raft_lab.tools.replay.readers.json_lines import EntryReader, fields_of, read_fields, read_trace
from raft_lab.tools.replay.readers.symptom_patterns import PROGRAM_ERROR
from raft_lab.tools.replay.readers.wrappers import Part, parts_of, without_prefixes
from raft_lab.tools.replay.sorting.own_logs import own_logs
from raft_lab.tools.replay.sorting.separate_runs import marker_in
from raft_lab.tools.replay.sorting.settling import settle_times
from raft_lab.tools.replay.sorting.streams import Streams
from raft_lab.tools.replay.sorting.times import time_of
from raft_lab.tools.replay.symptoms import SymptomKind


class Reader(Protocol):
    """A module that reads the log of one program, which writes its lines for people.

    It may also have the attribute `HARMLESS`: a pattern for each warning that healthy servers write, too, with the
    reason why it is harmless. Keep a pattern narrow: it hides what it matches in a line's `searchable` text.
    """

    def parse(self, line: LogLine) -> LogLine | None:
        """Return the line, or a subclass that says more, if it is from this program and matters. Otherwise None."""

    def read_logs(self, lines: Sequence[Any]) -> Iterator[list[Observation]]:
        """Take all lines that `parse` has returned, and yield what they say: one list for each clock, in order."""


READERS: tuple[Reader, ...] = (hashicorp_log, etcd_log)
"""The first reader that accepts a line gets it."""

MAX_LINE_CHARS = 10_000_000
_CTRL_C = r"^KeyboardInterrupt\s*$"  # the user has stopped a Python program


class _Accepted(NamedTuple):
    """A line that a reader has accepted. The reader says what it means when all files have been read."""

    reader: Reader
    line: LogLine


class _DamagedError(Exception):
    """A line looks important, but cannot be read."""


def harmless_warnings() -> list[str]:
    """Return the patterns for the harmless warnings of all readers."""
    return [_CTRL_C, *(warning for reader in READERS for warning in getattr(reader, "HARMLESS", ()))]


def read_logs(files: Iterable[Log], ledger: Ledger | None = None) -> list[list[Observation]]:
    """Return what the lines of the files say: a list for each clock, in the order in which they were written."""
    by_file: dict[str, list[Observation]] = defaultdict(list)
    by_reader: dict[Reader, list[LogLine]] = {reader: [] for reader in READERS}
    entry_reader = EntryReader()
    for file in files:
        for result in _read_file(file, ledger or Ledger(), entry_reader):
            if isinstance(result, Observation):
                by_file[file.series].append(result)
            else:
                by_reader[result.reader].append(result.line)
    settle_times(chain(*by_file.values(), *by_reader.values()))

    logs = own_logs(by_file.values())
    for reader, lines in by_reader.items():
        logs += reader.read_logs(lines)
    accepted = {line.source.place: line for line in chain(*by_reader.values())}
    for observation in chain(*logs):
        observation.written = accepted.get(observation.source.place)
    if any(line.reported or line.test_marker for line in chain(*by_file.values())):
        return logs  # a crash of the user's own program ends a test, and gets a hint
    without_crashes = ([line for line in log if not _is_bare_crash(line)] for log in logs)
    return [log for log in without_crashes if log]


def _is_bare_crash(line: Observation) -> bool:
    """Return whether a line reports a crash as any program in a bundle could. It is only quoted, as unexplained."""
    return line.symptoms.keys() == {SymptomKind.ERROR} and line.written is not None and not line.written.fields


def _read_file(file: Log, ledger: Ledger, entry_reader: EntryReader) -> Iterator[Observation | _Accepted]:
    streams = Streams(file.series)
    account = FileAccount(file, ledger)
    for number, text in file.lines():
        source, stream = Source(file.name, number), streams.of(text)
        if len(text) > MAX_LINE_CHARS:
            account.add_damaged(source)
            continue
        parts = parts_of(text)
        try:
            results = _read_parts(parts, source, stream, entry_reader)
        except _DamagedError:
            account.add_damaged(source)
            continue
        account.add(source, stream, parts, _outcome_of(results))
        for result in results:
            if isinstance(result, Observation) and result.reported.is_from_own_program:
                lost = account.pop_lost_state()
                # A server that is killed while it writes a line has not acted on that change.
                result.after_damage = None if result.reported.restarts else lost
            yield result
    account.finish()


def _outcome_of(results: list[Observation | _Accepted]) -> LineOutcome:
    if not results:
        return LineOutcome.SKIPPED
    return LineOutcome.ACCEPTED if isinstance(results[0], _Accepted) else LineOutcome.STATE


def _read_parts(
    parts: Sequence[Part], source: Source, stream: str, entry_reader: EntryReader, wrapper_time_us: int | None = None
) -> list[Observation | _Accepted]:
    """Return what a line says. If it was wrapped in another line, `wrapper_time_us` is the time of that line."""
    results: list[Observation | _Accepted] = []
    for part in parts:
        if part.data:
            results += _read_object(part, source, stream, entry_reader, wrapper_time_us)
        else:
            results += _read_text(part, source, stream, entry_reader, wrapper_time_us)
    return results


def _read_text(
    part: Part, source: Source, stream: str, entry_reader: EntryReader, wrapper_time_us: int | None
) -> list[Observation | _Accepted]:
    text = part.text
    if marker := marker_in(text):
        return [Observation("", source, None, test_marker=marker)]
    time_us = time_of(text)
    if part.inner:
        return _read_wrapped_line(part, source, stream, entry_reader, wrapper_time_us if time_us is None else time_us)
    bare = without_prefixes(text)
    if bare != text and PROGRAM_ERROR.match(bare):  # readers look for a panic at the beginning of a line
        text = bare
    accepted = _offer_to_readers(LogLine(text, {}, source, time_us, stream), wrapper_time_us)
    return [accepted] if accepted else []


def _read_object(
    part: Part, source: Source, stream: str, entry_reader: EntryReader, wrapper_time_us: int | None
) -> list[Observation | _Accepted]:
    """Return what a JSON object says."""
    data = part.data
    event = data.get("event")
    if isinstance(event, dict) and "nid" in event:  # a state trace of etcd-io/raft
        try:
            return [read_trace(event, source, time_of(data.get("ts")))]
        except (KeyError, TypeError, ValueError, AttributeError):
            raise _DamagedError from None

    fields = fields_of(data)
    text_before_json = part.text[: part.text.find("{")]
    time_us = time_of(fields.get("time", text_before_json))
    if results := _read_wrapped_line(
        part, source, stream, entry_reader, wrapper_time_us if time_us is None else time_us
    ):
        return results
    if message := str(data.get("msg", data.get("@message", ""))):  # as etcd and Consul name it
        accepted = _offer_to_readers(LogLine(message, data, source, time_us, stream), wrapper_time_us)
        if accepted:
            return [accepted]
    observation = read_fields(fields, source, time_us, entry_reader)
    return [observation] if observation else []


def _read_wrapped_line(
    wrapper: Part, source: Source, stream: str, entry_reader: EntryReader, time_us: int | None
) -> list[Observation | _Accepted]:
    return (
        _read_parts(wrapper.inner, source, f"{stream} {wrapper.writer}", entry_reader, time_us) if wrapper.inner else []
    )


def _offer_to_readers(line: LogLine, wrapper_time_us: int | None) -> _Accepted | None:
    if line.time_us is None:
        line.time_us = wrapper_time_us
    for reader in READERS:
        if parsed := reader.parse(line):
            return _Accepted(reader, parsed)
    return None
