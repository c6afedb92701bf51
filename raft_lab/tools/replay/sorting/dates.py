"""Decide what dates leave open, from all lines together: the order of day and month, a missing year, a missing day."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from itertools import pairwise
from statistics import median_low

from raft_lab.tools.replay.grouping import grouped
from raft_lab.tools.replay.observation import LogLine, Observation
from raft_lab.tools.replay.sorting.guesses import add_guess
from raft_lab.tools.replay.sorting.times import DAY_US, HOUR_US, PLAIN, Day, TimeOfDay, date_of

_USE_FULL_DATES = "Times with a full date, such as 2026-03-14T15:09:26Z, would settle it."
_MAX_CERTAIN_SPAN_US = 6 * HOUR_US  # if all times of day are this close together, they are from one day or night
_BEFORE_LEAP_YEAR, _COMMON_YEAR = 2003, 2001


@dataclass(slots=True)
class Timed:
    """A line that shows a time of day.

    Attributes:
        line: the line.
        clock: what it shows.
        day: its date, as soon as the order of day and month is decided.
        local_us: its date and time as if its zone were UTC, as soon as the year and the day are decided.
    """

    line: Observation | LogLine
    clock: TimeOfDay
    day: Day | None = None
    local_us: int = 0


def by_file(lines: Iterable[Timed]) -> list[list[Timed]]:
    """Return the lines of each file, in the order of their numbers."""
    files = grouped(lines, lambda timed: timed.line.source.file)
    return [sorted(file, key=lambda timed: timed.line.source.line) for file in files.values()]


def assume(lines: Sequence[Timed], assumed: str, remedy: str = "") -> None:
    """Record a guess about these lines. In `assumed`, {files} stands for the names of their files."""
    add_guess([timed.line for timed in lines], assumed, remedy)


def settle_dates(lines: Sequence[Timed], unix_times_us: Sequence[int]) -> None:
    """Set `local_us` of each line. `unix_times_us` are the times of other lines, which show when the run took place."""
    known_us = list(unix_times_us)
    for timed in lines:
        timed.day = timed.clock.days.get(PLAIN)
        if timed.day and timed.day.year:
            known_us.append(timed.day.begins_us())
    _choose_reading([timed for timed in lines if timed.clock.days and not timed.day], known_us)

    known_us = list(unix_times_us)
    without_year = []
    for timed in lines:
        if timed.day and timed.day.year:
            timed.local_us = timed.day.begins_us() + timed.clock.since_midnight_us
            known_us.append(timed.local_us)
        elif timed.day:
            without_year.append(timed)
    _add_years(without_year, known_us)
    _add_days([timed for timed in lines if not timed.day], known_us + [timed.local_us for timed in without_year])


# --- Day first or month first ---


def _choose_reading(lines: Sequence[Timed], known_us: Sequence[int]) -> None:
    """Read all dates in one way: one that every line allows, and that keeps them closest together."""
    if not lines:
        return
    possible = [name for name in lines[0].clock.days if all(name in timed.clock.days for timed in lines)]
    if not possible:  # the machines write their dates in different ways
        for group in _smaller_groups(lines):
            _choose_reading(group, known_us)
        return

    known_day_us = [median_low(known_us)] if known_us else []
    examples = list({timed.clock.days[possible[0]]: timed.clock.days for timed in lines}.values())
    days_us = {name: [days[name].begins_us() for days in examples] for name in possible}
    spans_us = {name: _span_us(days_us[name] + known_day_us) for name in possible}
    best = min(possible, key=spans_us.__getitem__)
    for timed in lines:
        timed.day = timed.clock.days[best]

    rivals = [name for name in possible if days_us[name] != days_us[best]]
    is_confirmed = bool(known_us) and spans_us[best] <= 2 * DAY_US
    if rivals and not is_confirmed:
        changes_order = any(
            _ranks(days_us[name] + known_day_us) != _ranks(days_us[best] + known_day_us) for name in rivals
        )
        assumed = f"The dates in {{files}} can be read {best} or {rivals[0]}. We assumed {best}."
        assume(lines, assumed, _USE_FULL_DATES if changes_order else "")


def _smaller_groups(lines: Sequence[Timed]) -> list[list[Timed]]:
    """Split lines by their files, or those of one file by the readings that they allow."""
    files = by_file(lines)
    if len(files) > 1:
        return files
    return list(grouped(lines, lambda timed: tuple(timed.clock.days)).values())


def _span_us(times_us: Sequence[int]) -> int:
    return max(times_us) - min(times_us)


def _ranks(times_us: Sequence[int]) -> list[int]:
    return sorted(range(len(times_us)), key=times_us.__getitem__)


# --- Missing years and days ---


def _add_years(lines: Sequence[Timed], known_us: Sequence[int]) -> None:
    """Give each date the year in which it is closest to the other lines."""
    days = {timed.day for timed in lines if timed.day}
    if not days:
        return
    begins_us = _closest_to(days, median_low(known_us)) if known_us else _closest_together(days)
    for timed in lines:
        assert timed.day
        timed.local_us = begins_us[timed.day] + timed.clock.since_midnight_us
    if _span_us([*begins_us.values(), *known_us[:1]]) > 120 * DAY_US:
        assumed = "The dates in {files} have no year. We assumed the years that bring all lines closest together."
        assume(lines, assumed, _USE_FULL_DATES)


def _closest_to(days: set[Day], time_us: int) -> dict[Day, int]:
    """Return when each day begins, in the year that brings it closest to a time."""
    year = date_of(time_us).year
    begins_us = {}
    for day in days:
        candidates_us = map(day.begins_us, (year - 1, year, year + 1))
        begins_us[day] = min(candidates_us, key=lambda begin_us: abs(begin_us - time_us))
    return begins_us


def _closest_together(days: set[Day]) -> dict[Day, int]:
    """Return when each day begins, in made-up years. The logs begin after the longest gap between their days."""
    first_us = _after_longest_gap([day.begins_us() for day in days], period_us=366 * DAY_US)
    leap_day = Day(None, 2, 29)
    year = _COMMON_YEAR
    if leap_day in days:
        year = _BEFORE_LEAP_YEAR if leap_day.begins_us() < first_us else _BEFORE_LEAP_YEAR + 1
    return {day: day.begins_us(year + 1 if day.begins_us() < first_us else year) for day in days}


def _after_longest_gap(times_us: Iterable[int], period_us: int) -> int:
    """Return the time that follows the longest gap, on a dial that begins again after `period_us`."""
    in_order = sorted(times_us)
    gaps = pairwise([in_order[-1] - period_us, *in_order])
    _, end_us = max(gaps, key=lambda gap: gap[1] - gap[0])
    return end_us


def _add_days(lines: Sequence[Timed], known_us: Sequence[int]) -> None:
    """Give a day to each time without a date."""
    if not lines:
        return
    for timed in lines:
        timed.local_us = timed.clock.since_midnight_us
    _add_afternoons(lines)
    first_us = _after_longest_gap((timed.local_us for timed in lines), DAY_US)
    if max((timed.local_us - first_us) % DAY_US for timed in lines) <= _MAX_CERTAIN_SPAN_US:
        after_midnight = [timed for timed in lines if timed.local_us < first_us]
        for timed in after_midnight:
            timed.local_us += DAY_US
        if after_midnight:
            assume(lines, "The times in {files} have no date. We assumed that they pass midnight once.")
    else:
        _count_midnights(lines)

    shift_us = Day(_COMMON_YEAR, 1, 2).begins_us()
    if known_us:
        distance_us = median_low(known_us) - median_low(timed.local_us for timed in lines)
        shift_us = round(distance_us / DAY_US) * DAY_US
        assumed = "Some times in {files} have no date. We assumed the day that is closest to the other lines."
        assume(lines, assumed, _USE_FULL_DATES)
    for timed in lines:
        timed.local_us += shift_us


def _add_afternoons(lines: Sequence[Timed]) -> None:
    """Add twelve hours after 12:59, if a twelve-hour clock leaves out AM and PM."""
    hours = {timed.local_us // HOUR_US for timed in lines}
    if {12, 1} <= hours <= {9, 10, 11, 12, 1, 2, 3} and not any(timed.clock.has_am_or_pm for timed in lines):
        for timed in lines:
            if timed.local_us < 4 * HOUR_US:
                timed.local_us += 12 * HOUR_US
        assume(lines, "The times in {files} have no AM or PM. We assumed that 1:00 follows 12:59.", _USE_FULL_DATES)


def _count_midnights(lines: Sequence[Timed]) -> None:
    """Begin a new day wherever the time in a file goes back by more than an hour."""
    for file in by_file(lines):
        for previous, timed in pairwise(file):
            earliest_us = previous.local_us - HOUR_US
            timed.local_us = earliest_us + (timed.local_us - earliest_us) % DAY_US
    assumed = (
        "The times in {files} have no date. We assumed that each file begins on the same day, and that a new day "
        "begins where its time goes back."
    )
    assume(lines, assumed, _USE_FULL_DATES)
