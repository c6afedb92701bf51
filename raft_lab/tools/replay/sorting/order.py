"""Put log lines in order: those of one clock by their times, and those of several clocks by their messages, too."""

from collections import defaultdict
from collections.abc import Callable, Sequence
from heapq import merge
from itertools import accumulate, chain, pairwise
from typing import NamedTuple

from raft_lab.tools.replay.observation import LogLine, MessageId, Observation
from raft_lab.tools.replay.sorting.guesses import add_guess
from raft_lab.tools.replay.sorting.times import HOUR_US, SECOND_US, is_date, is_newest_first

_NOTABLE_OFFSET_US = 2 * SECOND_US
_SHORTEST_RUN_US = 50_000


class ServerPosition(NamedTuple):
    """How far a server had come when it wrote a line. This shows the order of its lines where their times do not.

    Attributes:
        server: the server's name.
        term: its term.
        progress: a number that grows while the server is in this term. 0 if it is unknown.
        starts: whether the server starts in this line.
    """

    server: str
    term: int
    progress: int
    starts: bool


# --- The lines of one clock ---


class _Stamp(NamedTuple):
    """All that is known about when a line was written."""

    position: int  # its index among the lines as they were saved
    time_us: int
    moment: ServerPosition | None


def by_clock[Line: Observation | LogLine](
    lines: Sequence[Line], moment_of: Callable[[Line], ServerPosition | None] = lambda _: None
) -> list[Line]:
    """Return the lines of one clock in the order in which they were written.

    People save logs newest first, or join their parts in any order. So times usually count more than positions in the
    file. But times can be equal, and a clock can be set back. So we try several orders, and take the one in which terms
    go down least often: they only grow while a server runs. If orders are equally good, the more likely one wins.
    """
    if all(line.time_us is None for line in lines):
        return list(lines)
    as_saved = []
    time_us = 0
    for position, line in enumerate(lines):
        if line.time_us is not None:  # otherwise it gets the time of the line before it
            time_us = line.time_us
        as_saved.append(_Stamp(position, time_us, moment_of(line)))
    best = min(_possible_orders(as_saved), key=_count_setbacks)
    return [lines[stamp.position] for stamp in best]


def _possible_orders(as_saved: list[_Stamp]) -> list[list[_Stamp]]:
    """Return the orders in which the lines may have been written, the most likely first."""
    oldest_first = as_saved[::-1] if is_newest_first([stamp.time_us for stamp in as_saved]) else as_saved
    if _time_begins_again_at_restarts(as_saved):
        return [as_saved]
    by_time = sorted(oldest_first, key=lambda stamp: stamp.time_us)
    by_time_and_term = sorted(oldest_first, key=_time_and_term)
    if _times_can_mislead(oldest_first):
        return [oldest_first, by_time, by_time_and_term, as_saved]
    return [by_time, by_time_and_term, as_saved, oldest_first]


def _time_and_term(stamp: _Stamp) -> tuple[int, int, int]:
    if stamp.moment is None:
        return stamp.time_us, 0, 0
    return stamp.time_us, stamp.moment.term, stamp.moment.progress


def _times_can_mislead(oldest_first: list[_Stamp]) -> bool:
    """Return whether sorting by time would probably spoil an order that is already right."""
    times_us = [stamp.time_us for stamp in oldest_first]
    if not is_date(max(times_us)):
        return _covers_a_time_twice(times_us)  # times since the start of a program begin again when it restarts
    # If only some lines have whole seconds, these seem to be up to a second older than the lines before them.
    has_whole_seconds = any(time_us % SECOND_US == 0 for time_us in times_us)
    return has_whole_seconds and all(first - second < SECOND_US for first, second in pairwise(times_us))


def _covers_a_time_twice(times_us: list[int]) -> bool:
    """Return whether the times go over the same period again. The parts of one log do not, in whatever order."""
    begins = [index for index in range(1, len(times_us)) if times_us[index] < times_us[index - 1]]
    periods_us = sorted((times_us[begin], times_us[end - 1]) for begin, end in pairwise([0, *begins, len(times_us)]))
    return any(next_begin_us < end_us for (_, end_us), (next_begin_us, _) in pairwise(periods_us))


def _time_begins_again_at_restarts(stamps: list[_Stamp]) -> bool:
    """Return whether times since the start go back only where a server restarts. Then they need no other order."""
    times_us = [stamp.time_us for stamp in stamps]
    after_steps_back = [second for first, second in pairwise(stamps) if second.time_us < first.time_us]
    are_restarts = all(stamp.moment and stamp.moment.starts for stamp in after_steps_back)
    return are_restarts and not is_date(max(times_us)) and _covers_a_time_twice(times_us)


def _count_setbacks(order: list[_Stamp]) -> int:
    """Count how often a running server goes back to an earlier term, or to an earlier point within its term."""
    moments_by_server: dict[str, list[tuple[int, ServerPosition]]] = defaultdict(list)
    for _, time_us, moment in order:
        if moment is not None:
            moments_by_server[moment.server].append((time_us, moment))
    return sum(map(_count_setbacks_of_one_server, moments_by_server.values()))


def _count_setbacks_of_one_server(timed_moments: list[tuple[int, ServerPosition]]) -> int:
    setbacks = 0
    last_time_us = last_term = last_progress = 0
    for time_us, (_, term, progress, starts) in timed_moments:
        knows_progress = progress > 0
        if term == last_term:
            goes_back = knows_progress and progress < last_progress
        else:
            goes_back = term < last_term
            last_progress = 0  # progress can be compared only within a term
        has_restarted = starts and time_us != last_time_us  # a restart takes some time
        if goes_back and not has_restarted:
            setbacks += 1
        last_time_us, last_term = time_us, term
        if progress:  # otherwise, keep the last one that is known
            last_progress = progress
    return setbacks


# --- The lines of several clocks ---


def in_order(logs: list[list[Observation]]) -> list[Observation]:
    """Merge the logs of several clocks, each of which is in order.

    This changes the times of the lines, so that no message arrives before it was sent. The time that a line itself
    shows is kept in its source.
    """
    if all(line.time_us is None for line in chain.from_iterable(logs)):
        return _merged_by_terms(logs)
    if not any(is_date(line.time_us) for line in chain.from_iterable(logs)):
        _join_runs(logs)
    for log in logs:
        _add_lost_hours(log)
    for log, offset_us in zip(logs, _clock_offsets_us(logs), strict=True):
        _note_late_clock(log, offset_us)
        now_us = 0
        for line in log:
            now_us = max(now_us, line.sort_time_us + offset_us)  # within a log, time never goes back
            line.time_us = now_us
    return list(merge(*logs, key=lambda line: line.sort_time_us))


def _merged_by_terms(logs: list[list[Observation]]) -> list[Observation]:
    """Merge logs without times, so that the servers go through the terms together."""
    with_terms = (zip(accumulate((line.reported.term_or(0) for line in log), max), log, strict=True) for log in logs)
    lines = [line for _, line in merge(*with_terms, key=lambda term_and_line: term_and_line[0])]
    for line in lines:
        line.time_us = 0
    return lines


def _join_runs(logs: list[list[Observation]]) -> None:
    """If times begin again with each run, and all logs have equally many runs, put the runs one after another."""
    runs_of_logs = [_split_where_time_begins_again(log) for log in logs]
    if len({len(runs) for runs in runs_of_logs}) != 1:
        return
    end_us = 0
    for same_run in zip(*runs_of_logs, strict=True):
        lines = list(chain.from_iterable(same_run))
        for line in lines:
            line.time_us = end_us + line.sort_time_us
        end_us = max((line.sort_time_us for line in lines), default=0)


def _split_where_time_begins_again(log: list[Observation]) -> list[list[Observation]]:
    """Return the lines of each run that have a time. A small step back is no new run: threads write out of order."""
    runs: list[list[Observation]] = [[]]
    latest_us = 0
    for line in log:
        if line.time_us is None:
            continue
        is_far_back = line.time_us < latest_us // 2 - _SHORTEST_RUN_US  # well below half of the time so far
        if is_far_back:
            runs.append([])
            latest_us = 0
        latest_us = max(latest_us, line.time_us)
        runs[-1].append(line)
    return runs


def _add_lost_hours(log: list[Observation]) -> None:
    """Add the whole hours that a clock has lost, where only the terms showed that it was set back."""
    lost_us = 0
    previous_us = 0
    for line in log:
        if line.time_us is None or not is_date(line.time_us):
            continue
        lost_us += max(0, round((previous_us - line.time_us) / HOUR_US)) * HOUR_US
        previous_us = line.time_us
        line.time_us += lost_us


def _note_late_clock(log: list[Observation], offset_us: int) -> None:
    """Record that a clock was set forward, if that changes a duration by more than whole seconds can explain."""
    if offset_us < _NOTABLE_OFFSET_US or any(line.source.time_us is None for line in log if line.received):
        return
    assumed = (
        f"The clock of {log[0].clock} is at least {offset_us // SECOND_US:,} s behind: by its times, messages arrived "
        "before they were sent. We corrected that for order and durations, and print the times as written."
    )
    add_guess(log, assumed)


class _Delivery(NamedTuple):
    """A message from one log to another. The logs are given by their indexes, and each time by its own log's clock."""

    sender: int
    sent_us: int
    receiver: int
    received_us: int


def _clock_offsets_us(logs: list[list[Observation]]) -> list[int]:
    """Return how far each clock must be set forward so that no message arrives before it was sent."""
    deliveries = _deliveries(logs)
    offsets_us = [0] * len(logs)
    for _ in logs:  # moving one clock can make it necessary to move the next one, and so on through all logs
        for sender, sent_us, receiver, received_us in deliveries:
            needed_us = offsets_us[sender] + sent_us - received_us
            offsets_us[receiver] = max(offsets_us[receiver], needed_us)
    return offsets_us


def _deliveries(logs: list[list[Observation]]) -> list[_Delivery]:
    first_sent: dict[MessageId, tuple[int, int | None]] = {}  # by which log, and when
    for sender, log in enumerate(logs):
        for line in log:
            for message in line.sent:
                first_sent.setdefault(message, (sender, line.time_us))

    deliveries = []
    for receiver, log in enumerate(logs):
        for line in log:
            for message in line.received:
                if message not in first_sent:
                    continue
                sender, sent_us = first_sent[message]
                if sender != receiver and sent_us is not None and line.time_us is not None:
                    deliveries.append(_Delivery(sender, sent_us, receiver, line.time_us))
    return deliveries
