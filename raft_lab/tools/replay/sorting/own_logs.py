"""Sort the lines of JSON from a user's own Raft by their clocks, however the files were cut and joined."""

from collections import defaultdict
from collections.abc import Collection, Hashable, Sequence
from itertools import chain, pairwise

from raft_lab.tools.replay.observation import LoggedRole, Observation
from raft_lab.tools.replay.sorting.joined_files import oldest_first, without_repeats
from raft_lab.tools.replay.sorting.order import ServerPosition, by_clock
from raft_lab.tools.replay.sorting.separate_runs import begins_go_test
from raft_lab.tools.replay.sorting.times import is_date

_SHORTEST_BLOCK = 3  # on average; servers that write to one file take turns more often
_LATE_LINE_US = 10_000  # a thread may take the time, and write its line this much later


def own_logs(files: Collection[list[Observation]]) -> list[list[Observation]]:
    """Return the lines of each clock, in the order in which they were written."""
    _spell_names_alike(list(chain.from_iterable(files)))
    shared_files = []
    by_server: dict[str, list[list[Observation]]] = defaultdict(list)
    for file in files:
        if _has_one_server_at_a_time(file):
            for server, lines in _by_server(file).items():
                by_server[server].append(lines)
        else:
            shared_files.append(file)

    logs = []
    originals = without_repeats(shared_files, _content)
    for file in shared_files:
        log = [line for line in file if id(line) in originals]
        if _times_jump_between_servers(log) or _shows_effect_before_cause(log):
            _give_each_server_its_clock(log)
        logs.append(log)
    for parts in by_server.values():
        if all(is_date(part[0].time_us) for part in parts):  # the order of the arguments means nothing
            parts.sort(key=lambda part: part[0].sort_time_us)
        originals = without_repeats(parts, _content)
        log = [line for line in chain.from_iterable(parts) if id(line) in originals]
        _give_each_server_its_clock(log)
        logs.append(log)
    return [_sorted_within_each_test(log) for log in logs if log]


def _spell_names_alike(lines: Sequence[Observation]) -> None:
    """If some lines call a server 1 and others "1", call it S1 in all of them."""
    servers = {line.server for line in lines}
    for line in lines:
        if line.server.isdigit() and f"S{line.server}" in servers:
            line.server = f"S{line.server}"


def _content(line: Observation) -> Hashable:
    """Return what tells a line from others with the same time."""
    if not line.server:
        return line.test_marker or line.source
    reported = line.reported
    log = reported.log and (reported.log.first_index, len(reported.log.entries), *reported.log.entries[-1:])
    progress = (reported.last_index, reported.commit_index, reported.last_applied, reported.restarts, reported.is_down)
    return line.server, line.run, reported.term, reported.role, reported.vote, log, progress, line.sent, line.received


def _has_one_server_at_a_time(file: Sequence[Observation]) -> bool:
    """Return whether a file is the log of one server, or such logs one after another."""
    lines = [line for line in oldest_first(file) if line.server]
    if not lines or any(line.test_marker for line in file):
        return False
    changes = [(before, after) for before, after in pairwise(lines) if before.server != after.server]
    has_one_block_each = len(changes) + 1 == len({line.server for line in lines})
    if all(line.time_us is None for line in lines):
        return has_one_block_each and (not changes or len(lines) > len(changes) + 1)
    steps_back = sum(after.sort_time_us < before.sort_time_us for before, after in changes)
    if has_one_block_each:
        return not changes or steps_back > 0 or len(lines) >= _SHORTEST_BLOCK * (len(changes) + 1)
    return len(lines) >= _SHORTEST_BLOCK * len(changes) and 4 * steps_back >= len(changes)


def _by_server(file: Sequence[Observation]) -> dict[str, list[Observation]]:
    """Split a file by servers. A line that names none belongs to the server before it."""
    lines_of: dict[str, list[Observation]] = defaultdict(list)
    server = next((line.server for line in file if line.server), "")
    for line in file:
        server = line.server or server
        lines_of[server].append(line)
    return lines_of


def _times_jump_between_servers(file: Sequence[Observation]) -> bool:
    """Return whether the times in a file go back from one server to another more often than within the servers."""
    lines = [line for line in oldest_first(file) if line.server]
    return _count_steps_back(lines) > 2 * sum(map(_count_steps_back, _by_server(lines).values()))


def _count_steps_back(lines: Sequence[Observation]) -> int:
    times_us = [line.time_us for line in lines if line.time_us is not None]
    return sum(later < earlier - _LATE_LINE_US for earlier, later in pairwise(times_us))


def _shows_effect_before_cause(file: Sequence[Observation]) -> bool:
    """Return whether the times put a vote before its candidate, or an entry before its leader."""
    causes_us: dict[Hashable, int] = {}
    effects_us: dict[Hashable, int] = {}
    for line in sorted(file, key=lambda line: line.sort_time_us):
        reported = line.reported
        if line.time_us is None:
            continue
        if reported.vote and reported.term:
            first_us = causes_us if reported.vote == line.server else effects_us
            first_us.setdefault((line.run, reported.vote, reported.term), line.time_us)
        if reported.role and reported.log and reported.log.entries and reported.log.entries[-1].term == reported.term:
            first_us = causes_us if reported.role is LoggedRole.LEADER else effects_us
            first_us.setdefault(
                (line.run, reported.log.first_index + len(reported.log.entries), reported.term), line.time_us
            )
    return any(effects_us[event] < causes_us[event] - _LATE_LINE_US for event in effects_us.keys() & causes_us.keys())


def _give_each_server_its_clock(lines: Sequence[Observation]) -> None:
    for server, of_server in _by_server(lines).items():
        for line in of_server:
            line.own_clock = server


def _sorted_within_each_test(log: list[Observation]) -> list[Observation]:
    """Put the lines in order, but keep the tests apart: their times may begin at 0 again."""
    beginnings = [index for index, line in enumerate(log) if begins_go_test(line)]
    lines = []
    for begin, end in pairwise([0, *beginnings, len(log)]):
        lines += by_clock(log[begin:end], _moment_of)
    return lines


def _moment_of(line: Observation) -> ServerPosition | None:
    reported = line.reported
    if reported.term is None:
        return None
    # Within a term, the commit index only grows. While it stays the same, the server may cast its vote.
    progress = 0
    if reported.commit_index is not None:
        progress = 2 * reported.commit_index + (1 if reported.vote else 0)
    return ServerPosition(line.server, reported.term, progress, reported.restarts)
