"""Decide the unit of times that are written as numbers, from all lines together."""

from collections import defaultdict
from collections.abc import Sequence
from itertools import pairwise
from statistics import median_high, median_low
from typing import NamedTuple

from raft_lab.tools.replay.observation import LogLine, Observation, TimeStyle
from raft_lab.tools.replay.sorting.guesses import add_guess
from raft_lab.tools.replay.sorting.times import date_of, in_microseconds, unix_unit_ns

_SECOND_NS, _MILLISECOND_NS, _MICROSECOND_NS = 1_000_000_000, 1_000_000, 1000
_UNIT_NAMES = {
    _SECOND_NS: "seconds",
    _MILLISECOND_NS: "milliseconds",
    _MICROSECOND_NS: "microseconds",
    1: "nanoseconds",
}
_UNIX_TIMES_NS = range(10**18, 4 * 10**18)  # from 2001 to 2096
_MAX_UNIX_SPAN_SHARE = 0.01  # as a share of the time since 1970; about half a year
_LONG_TERM_MS = 20_000  # in microseconds, this would be a short election timeout
_BUSY_STEP_MS = 200  # no Raft keeps changing its state this often in microseconds
_SHORT_RUN_MS = 1000  # in seconds, this would be a long test
_LATEST_START = 1_000_000  # a larger first number counts from something else, such as the start of the machine


class Numbered(NamedTuple):
    """A line whose time is a number."""

    line: Observation | LogLine
    number: float


def settle_units(lines: Sequence[Numbered]) -> None:
    """Give each line its time: a date if its number is a Unix time, or else the time since its program started."""
    by_writer: dict[str, list[Numbered]] = defaultdict(list)
    for numbered in lines:
        line = numbered.line
        by_writer[line.server if isinstance(line, Observation) else line.stream].append(numbered)
    since_start = [numbered for log in by_writer.values() if not _are_unix_times(log) for numbered in log]
    # A few nanoseconds since the start can look like Unix seconds, but they are close to those of the other servers.
    latest = max((numbered.number for numbered in since_start), default=0)
    for log in filter(_are_unix_times, by_writer.values()):
        if log[-1].number < 100 * latest:
            since_start += log
        else:
            _read_as_unix_times(log)
    if since_start:
        _read_as_times_since_start(since_start)


def _are_unix_times(log: Sequence[Numbered]) -> bool:
    """Return whether nearly all numbers are dates of our time, and close together."""
    times_ns = [int(number * (unix_unit_ns(number) or 0)) for _, number in log if number > 0]
    if not times_ns:
        return False
    middle_ns = median_low(times_ns)
    close = sum(abs(time_ns - middle_ns) <= middle_ns * _MAX_UNIX_SPAN_SHARE for time_ns in times_ns)
    return middle_ns in _UNIX_TIMES_NS and close >= 0.9 * len(times_ns)


def _read_as_unix_times(log: Sequence[Numbered]) -> None:
    for line, number in log:
        if unit_ns := unix_unit_ns(number):
            line.time_us = in_microseconds(number, unit_ns)
            line.source = line.source._replace(time=date_of(line.time_us), style=TimeStyle(names_zone=True))
        else:  # a field that the program had not set yet
            line.time_us = None


def _read_as_times_since_start(lines: Sequence[Numbered]) -> None:
    numbers = [number for _, number in lines]
    length = max(numbers) - min(numbers)
    units_ns = _possible_units_ns(_term_lengths(lines) or [length / 10], numbers)
    unit_ns = units_ns[0]
    begin = min(numbers) if min(numbers) > _LATEST_START else 0
    for line, number in lines:
        line.time_us = in_microseconds(number - begin, unit_ns)

    if units_ns != [_MILLISECOND_NS]:
        assumed = f"The times in {{files}} have no unit. Durations assume that they are {_UNIT_NAMES[unit_ns]}."
        add_guess([line for line, _ in lines], assumed)


def _term_lengths(lines: Sequence[Numbered]) -> list[float]:
    """Return the time from the beginning of each term to that of the next."""
    begins: dict[int, float] = {}
    for line, number in lines:
        if isinstance(line, Observation) and line.reported.term is not None:
            begins[line.reported.term] = min(number, begins.get(line.reported.term, number))
    return [later - earlier for earlier, later in pairwise(sorted(set(begins.values())))]


def _possible_units_ns(term_lengths: Sequence[float], numbers: Sequence[float]) -> list[int]:
    """Return the units in which the terms have a plausible length, the most likely first.

    Milliseconds are the documented unit. In doubt, the shorter unit wins, because it invents no pauses.
    """
    term_length = median_high(term_lengths)
    length = max(numbers) - min(numbers)
    if any(number % 1 for number in numbers) and 0 < length < _SHORT_RUN_MS:
        return [_SECOND_NS, _MILLISECOND_NS] if term_length < 5 else [_MILLISECOND_NS, _SECOND_NS]
    if term_length < _LONG_TERM_MS or length / len(numbers) < _BUSY_STEP_MS:
        return [_MILLISECOND_NS]
    if term_length < 5 * _LONG_TERM_MS and len(term_lengths) < 3:  # a few long terms are ordinary
        return [_MILLISECOND_NS, _MICROSECOND_NS]
    return [_MICROSECOND_NS, _MILLISECOND_NS] if term_length < 10_000_000 else [1, _MICROSECOND_NS]
