"""Undo what `cat` does: find the parts of a file, tell their writers apart, and drop lines that were saved twice."""

from collections import defaultdict
from collections.abc import Callable, Hashable, Iterable, Sequence
from itertools import chain, groupby, pairwise

from raft_lab.tools.replay.grouping import grouped
from raft_lab.tools.replay.observation import LogLine, Observation
from raft_lab.tools.replay.sorting.times import SECOND_US, is_newest_first

_LATE_LINE_US = 2000  # the threads of one process write their lines out of order by up to this much
_MAX_PARTS = 100  # if the time goes back more often, the lines are shuffled, and not joined


def oldest_first[Line: Observation | LogLine](lines: Sequence[Line]) -> list[Line]:
    """Return the lines as they were saved, or reversed if they were saved newest first."""
    times_us = [line.time_us for line in lines if line.time_us is not None]
    return list(reversed(lines) if is_newest_first(times_us) else lines)


# --- Lines that were saved twice ---


def without_repeats[Line: Observation | LogLine](
    logs: Iterable[Sequence[Line]], key: Callable[[Line], Hashable]
) -> set[int]:
    """Return the `id` of each line that is no copy. Lines with the same time and `key` count as equal.

    A program may write the same line twice in one second. So a line is a copy only if all lines after it are copies,
    too, up to the end of its part or of the original's part. That is how excerpts overlap.
    """
    parts = [part for log in logs for part in _parts_without_equal_lines(oldest_first(log), key)]
    parts.sort(key=lambda part: (part[0].time_us or 0, -len(part)))
    places: dict[Hashable, tuple[list[Hashable], int]] = {}  # each key's sequence of original lines, and its index
    originals = set()
    for part in parts:
        keys: list[Hashable] = [(line.time_us, key(line)) for line in part]
        sequence, begin = places.get(keys[0], ([], 0))
        overlap = sequence[begin : begin + len(keys)]
        if part[0].time_us is None or overlap != keys[: len(overlap)]:
            sequence, overlap = [], []
        for line, line_key in zip(part[len(overlap) :], keys[len(overlap) :], strict=True):
            places.setdefault(line_key, (sequence, len(sequence)))
            sequence.append(line_key)
            originals.add(id(line))
    return originals


def _parts_without_equal_lines[Line: Observation | LogLine](
    lines: Sequence[Line], key: Callable[[Line], Hashable]
) -> list[list[Line]]:
    """Split lines where the time goes back, or where a line with a precise time appears again."""
    parts: list[list[Line]] = []
    now_us = None
    written_now: set[Hashable] = set()
    for line in lines:
        time_us = line.time_us
        is_again = time_us is not None and time_us == now_us and key(line) in written_now and _is_precise(line)
        goes_back = time_us is not None and now_us is not None and time_us < now_us
        if not parts or goes_back or is_again:
            parts.append([])
        if time_us is not None and (time_us != now_us or is_again):
            now_us, written_now = time_us, set()
        written_now.add(key(line))
        parts[-1].append(line)
    return parts


def _is_precise(line: Observation | LogLine) -> bool:
    return line.source.time is None or line.source.time.microsecond != 0


# --- Programs that write for people ---


def separate_writers[Text: LogLine](
    lines: Sequence[Text], writer_of: Callable[[Text], str], *, may_move: bool = False
) -> list[Text]:
    """Give each process in a joined file a stream of its own, and return the lines without those that were saved twice.

    Args:
        lines: the lines of all files, as they were saved. Their streams may change.
        writer_of: returns the server that a line names as its writer, or '' if it names none.
        may_move: whether a writer's name is its address, which can change within its log.
    """
    for stream in by_stream(lines).values():
        _rename_parts(_parts_by_time(oldest_first(stream)), writer_of, may_move)

    by_writer: dict[str, list[list[Text]]] = defaultdict(list)
    for stream in by_stream(lines).values():
        writers = _writers(stream, writer_of)
        by_writer[writers[0] if len(writers) == 1 else stream[0].stream].append(stream)
    originals: set[int] = set()
    for streams in by_writer.values():
        originals |= without_repeats(streams, _content)
    return [line for line in lines if id(line) in originals]


def _content(line: LogLine) -> Hashable:
    return line.text, repr(line.fields)


def by_stream[Text: LogLine](lines: Iterable[Text]) -> dict[str, list[Text]]:
    """Return the lines of each stream."""
    return grouped(lines, lambda line: line.stream)


def _writers[Text: LogLine](lines: Iterable[Text], writer_of: Callable[[Text], str]) -> list[str]:
    """Return the writers that the lines name, each once for each time that it takes over from another."""
    return [writer for writer, _ in groupby(filter(None, map(writer_of, lines)))]


def _parts_by_time[Text: LogLine](lines: Sequence[Text]) -> list[list[Text]]:
    """Split lines where the time goes back by more than threads and rounding can explain."""
    parts: list[list[Text]] = [[]]
    previous_us = None
    for line in lines:
        if line.time_us is not None:
            slack_us = SECOND_US // 10 if line.time_us % SECOND_US else SECOND_US - 1
            if previous_us is not None and line.time_us < previous_us - slack_us:
                parts.append([])
            previous_us = line.time_us
        parts[-1].append(line)
    return parts


def _rename_parts[Text: LogLine](parts: list[list[Text]], writer_of: Callable[[Text], str], may_move: bool) -> None:
    """Give the parts of a stream the names of their writers, if they are the logs of several processes."""
    if not 1 < len(parts) <= _MAX_PARTS:
        return
    writers_of_parts = [_writers(part, writer_of) for part in parts]
    if any(len(writers) != len(set(writers)) for writers in writers_of_parts):
        return  # the servers take turns, so they wrote to this file together
    processes = _processes([piece for part in parts for piece in _cut_between_writers(part, writer_of)], writer_of)
    if len(processes) == 1 and (may_move or len(_writers(processes[0], writer_of)) < 2):
        return
    has_one_writer = len(set(chain.from_iterable(writers_of_parts))) == 1
    for process in processes:
        writers = _writers(process, writer_of)
        if has_one_writer and writers:
            continue  # this is the stream's own writer
        if len(writers) > 1 and not may_move:
            _rename_neighbours(process, writer_of)
        else:
            _rename(process, writers[0] if writers else f"from line {process[0].source.line}")


def _cut_between_writers[Text: LogLine](part: list[Text], writer_of: Callable[[Text], str]) -> list[list[Text]]:
    """Split a part between the lines of two writers, at the largest step back in time, even if it is small."""
    named = [(index, writer) for index, line in enumerate(part) if (writer := writer_of(line))]
    cuts = []
    for (last, writer), (first, next_writer) in pairwise(named):
        if writer == next_writer:
            continue
        timed = [(index, line.time_us) for index, line in enumerate(part[last : first + 1], last) if line.time_us]
        steps = [(later_us - earlier_us, index) for (_, earlier_us), (index, later_us) in pairwise(timed)]
        step_us, index = min(steps, default=(0, 0))
        if step_us < -_LATE_LINE_US:
            cuts.append(index)
    return [part[begin:end] for begin, end in pairwise([0, *cuts, len(part)])]


def _processes[Text: LogLine](parts: list[list[Text]], writer_of: Callable[[Text], str]) -> list[list[Text]]:
    """Put together the parts that one process may have written. If they name no writer, only their times tell."""
    processes: list[list[Text]] = []
    for part in sorted(parts, key=lambda part: part[0].time_us or 0):
        continued = [process for process in processes if _continues(process, part, writer_of)]
        if len(continued) == 1:
            continued[0] += part
        else:
            processes.append(list(part))
    return processes


def _continues[Text: LogLine](process: list[Text], part: list[Text], writer_of: Callable[[Text], str]) -> bool:
    """Return whether a part has the same writer as a process, or else begins after it or repeats some of its lines."""
    writers, writers_of_part = set(_writers(process, writer_of)), set(_writers(part, writer_of))
    if writers and writers_of_part:
        return not writers.isdisjoint(writers_of_part)
    end_us = max(line.time_us or 0 for line in process)
    written = {(line.time_us, _content(line)) for line in process}
    return all((line.time_us, _content(line)) in written for line in part if (line.time_us or 0) < end_us)


def _rename_neighbours[Text: LogLine](lines: Sequence[Text], writer_of: Callable[[Text], str]) -> None:
    """Separate logs that follow each other in time, too. The lines between two writers keep their unknown writer."""
    named = [(index, writer) for index, line in enumerate(lines) if (writer := writer_of(line))]
    named = [(0, named[0][1]), *named, (len(lines) - 1, named[-1][1])]
    for writer, group in groupby(named, key=lambda place: place[1]):
        indexes = [index for index, _ in group]
        _rename(lines[indexes[0] : indexes[-1] + 1], writer)


def _rename(lines: Iterable[LogLine], suffix: str) -> None:
    for line in lines:
        line.stream = f"{line.stream} {suffix}"
