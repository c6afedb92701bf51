"""Give the lines of all files times that can be compared, and keep in each source how its time was written."""

from collections.abc import Iterable, Sequence
from datetime import UTC

from raft_lab.tools.replay.observation import LogLine, Observation, Source, TimeStyle
from raft_lab.tools.replay.sorting.dates import Timed, settle_dates
from raft_lab.tools.replay.sorting.guesses import add_guess
from raft_lab.tools.replay.sorting.times import DAY_US, HOUR_US, SECOND_US, TimeOfDay, WrittenTime, date_of
from raft_lab.tools.replay.sorting.units import Numbered, settle_units
from raft_lab.tools.replay.sorting.zones import settle_zones, zone_of


def settle_times(lines: Iterable[Observation | LogLine]) -> None:
    """Read all times again, together. This changes the lines. What stays open becomes a `Guess` in their sources."""
    with_clock: list[Timed] = []
    with_number: list[Numbered] = []
    for line in lines:
        if isinstance(line.time_us, WrittenTime):
            shown = line.time_us.shown
            if isinstance(shown, TimeOfDay):
                with_clock.append(Timed(line, shown))
            else:
                with_number.append(Numbered(line, shown))

    settle_units(with_number)
    unix_times_us = [line.time_us for line, _ in with_number if line.source.time and line.time_us]
    settle_dates(with_clock, unix_times_us)
    _keep_times_as_written(with_clock)
    zones_us = settle_zones(with_clock, unix_times_us)
    if len(zones_us | ({0} if unix_times_us else set())) > 1:
        _name_zones(timed.line for timed in with_clock if timed.clock.zone_us is not None)

    all_lines = [timed.line for timed in with_clock] + [line for line, _ in with_number if line.time_us is not None]
    _align_times_since_start(all_lines)
    for line in all_lines:
        line.source = line.source._replace(time_us=line.time_us)


def _keep_times_as_written(lines: Sequence[Timed]) -> None:
    for timed in lines:
        clock = timed.clock
        midnight_us = timed.local_us - timed.local_us % DAY_US
        zone = None if clock.zone_us is None else zone_of(clock.zone_us)
        time = date_of(midnight_us + clock.since_midnight_us).replace(tzinfo=zone)
        style = TimeStyle(bool(clock.days), clock.has_am_or_pm)
        timed.line.source = timed.line.source._replace(time=time, style=style)


def _name_zones(lines: Iterable[Observation | LogLine]) -> None:
    for line in lines:
        line.source = line.source._replace(style=line.source.style._replace(names_zone=True))


def _align_times_since_start(lines: Sequence[Observation | LogLine]) -> None:
    """If only some lines have dates, let the other times begin with the first date."""
    dates_us = [line.time_us or 0 for line in lines if line.source.time]
    since_start = [line for line in lines if not line.source.time]
    if not dates_us or not since_start:
        return
    shift_us = min(dates_us) - min(line.time_us or 0 for line in since_start)
    assumed = "Times in {files} count from a start, but others are dates. We assumed that they begin together."
    add_guess(since_start, assumed, remedy="The same kind of time in all lines would settle it.")
    for line in since_start:
        line.time_us = (line.time_us or 0) + shift_us


def time_after(source: Source, written: int) -> int:
    """Return the time of a line that no reader has used, so that it can be compared with settled times.

    Args:
        source: an earlier line of the same file, whose time is settled.
        written: what `time_of` has returned for the later line.
    """
    shown = written.shown if isinstance(written, WrittenTime) else None
    if source.time is None or source.time_us is None:  # the unit of the number is not known here
        return source.time_us or 0
    if not isinstance(shown, TimeOfDay):
        return max(int(written), source.time_us)
    earlier_us = round(source.time.replace(tzinfo=UTC).timestamp() * SECOND_US)
    steps_us = [day.begins_us(source.time.year) + shown.since_midnight_us - earlier_us for day in shown.days.values()]
    # Without a date that fits, it is the next such time of day. Threads and summer time may cause a step back.
    next_time_of_day_us = (shown.since_midnight_us - earlier_us + HOUR_US) % DAY_US - HOUR_US
    return source.time_us + min((step_us for step_us in steps_us if step_us >= 0), default=max(0, next_time_of_day_us))
