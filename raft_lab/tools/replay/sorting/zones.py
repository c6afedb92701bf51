"""Decide the zone of times that name none, and notice where their clocks change to or from summer time."""

from calendar import SUNDAY
from collections import Counter, defaultdict
from collections.abc import Sequence
from datetime import timedelta, timezone
from itertools import pairwise

from raft_lab.tools.replay.sorting.dates import Timed, assume, by_file
from raft_lab.tools.replay.sorting.times import HOUR_US, MINUTE_US, date_of

_USE_ZONES = "Times with a zone, such as 2026-03-14T15:09:26Z, would settle it."
_ZONE_STEP_US = 15 * MINUTE_US  # every zone differs from UTC by a multiple of this
_FARTHEST_ZONE_US = 14 * HOUR_US
_SAME_MOMENT_US = MINUTE_US
_MONTHS_OF_CHANGE = (3, 4, 9, 10, 11)
_HOURS_OF_CHANGE = (1, 2, 3)


def zone_of(ahead_us: int) -> timezone:
    """Return the zone that is this far ahead of UTC."""
    return timezone(timedelta(microseconds=ahead_us))


def settle_zones(lines: Sequence[Timed], unix_times_us: Sequence[int]) -> set[int]:
    """Give each line its time, and return the zones that are named or assumed, by how far they are ahead of UTC.

    `unix_times_us` are the times of other lines, which show when the run took place.
    """
    with_zone = [timed for timed in lines if timed.clock.zone_us is not None]
    without_zone = [timed for timed in lines if timed.clock.zone_us is None]
    for timed in lines:
        timed.line.time_us = timed.local_us - (timed.clock.zone_us or 0)
    _undo_summer_time(without_zone)

    known_us = [*unix_times_us, *map(_time_us, with_zone)]
    if not known_us:
        _note_files_hours_apart(without_zone)
        return set()
    known_period_us = (min(known_us), max(known_us))
    named_zones_us = sorted({timed.clock.zone_us or 0 for timed in with_zone})
    by_zone: dict[int, list[Timed]] = defaultdict(list)
    for file in by_file(lines):
        if to_settle := [timed for timed in file if timed.clock.zone_us is None]:
            zone_us = _zone_from_neighbours(file)
            if zone_us is None:
                zone_us = _zone_from_period(to_settle, known_period_us, named_zones_us)
            for timed in to_settle:
                timed.line.time_us = _time_us(timed) - zone_us
            is_zone_of_file = any(timed.clock.zone_us == zone_us for timed in file)
            if not is_zone_of_file:
                by_zone[zone_us] += to_settle
    for zone_us, in_zone in by_zone.items():
        assumed = f"Only some times name their zone. For those in {{files}} that do not, we assumed {zone_of(zone_us)}."
        assume(in_zone, assumed, _USE_ZONES)
    return {*named_zones_us, *by_zone}


def _time_us(timed: Timed) -> int:
    return timed.line.time_us or 0


def _note_files_hours_apart(lines: Sequence[Timed]) -> None:
    """Name the assumption if files look as if their zones differ. They stay as they are: they may be hourly logs."""
    periods_us = sorted((min(map(_time_us, file)), max(map(_time_us, file))) for file in by_file(lines))
    for (begin_us, end_us), (next_begin_us, _) in pairwise(periods_us):
        if next_begin_us - end_us > _ZONE_STEP_US and (apart_us := _as_zone(next_begin_us - begin_us)):
            assumed = (
                f"The times in {{files}} name no zone, and some files begin {apart_us // MINUTE_US} minutes apart. "
                "We assumed that all are in the same zone."
            )
            assume(lines, assumed, _USE_ZONES)
            return


def _as_zone(difference_us: int) -> int | None:
    """Return the zone that explains a difference between two times of the same moment, if there is one."""
    zone_us = round(difference_us / _ZONE_STEP_US) * _ZONE_STEP_US
    is_zone = abs(difference_us - zone_us) <= _SAME_MOMENT_US and abs(zone_us) <= _FARTHEST_ZONE_US
    return zone_us if is_zone else None


def _zone_from_neighbours(file: Sequence[Timed]) -> int | None:
    """Return the zone in which lines without one are closest to the lines next to them that have one."""
    zones_us: Counter[int | None] = Counter()
    for first, second in pairwise(file):
        if first.clock.zone_us is None and second.clock.zone_us is not None:
            zones_us[_as_zone(_time_us(first) - _time_us(second))] += 1
        elif second.clock.zone_us is None and first.clock.zone_us is not None:
            zones_us[_as_zone(_time_us(second) - _time_us(first))] += 1
    return zones_us.most_common(1)[0][0] if zones_us else None


def _zone_from_period(lines: Sequence[Timed], known_period_us: tuple[int, int], named_zones_us: Sequence[int]) -> int:
    """Return a zone in which these lines are from the same period as the others. Prefer one that the others name."""
    first_us, last_us = min(map(_time_us, lines)), max(map(_time_us, lines))
    known_first_us, known_last_us = known_period_us

    def distance_us(zone_us: int) -> int:
        return max(0, first_us - zone_us - known_last_us, known_first_us - last_us + zone_us)

    likely_us = min([*named_zones_us, 0], key=distance_us)
    if distance_us(likely_us) <= _SAME_MOMENT_US:
        return likely_us
    middle_difference_us = (first_us + last_us - known_first_us - known_last_us) // 2
    aligning_us = round(middle_difference_us / _ZONE_STEP_US) * _ZONE_STEP_US
    is_aligned = distance_us(aligning_us) <= _SAME_MOMENT_US and abs(aligning_us) <= _FARTHEST_ZONE_US
    return aligning_us if is_aligned else likely_us


# --- Summer time ---


def _undo_summer_time(lines: Sequence[Timed]) -> None:
    """Find an hour that the clocks repeat or skip, and make the times after it go on evenly."""
    files = by_file(lines)
    hours = {timed.local_us // HOUR_US for timed in lines}
    for file in files:
        for before, after in pairwise(file):
            hour, step_us = before.local_us // HOUR_US, after.local_us - before.local_us
            repeats = after.local_us // HOUR_US == hour and step_us < -50 * MINUTE_US
            skips = HOUR_US < step_us < HOUR_US + _SAME_MOMENT_US and hour + 1 not in hours
            if repeats and _may_change_clocks(after):
                _add_repeated_hour(files, hour)
                assume(lines, f"We assumed that summer time ends at {after.line.source}.", _USE_ZONES)
                return
            if skips and after.local_us // HOUR_US == hour + 2 and _may_change_clocks(after):
                _remove_skipped_hour(lines, hour + 1)
                assume(lines, f"We assumed that summer time begins at {after.line.source}.")
                return


def _may_change_clocks(timed: Timed) -> bool:
    """Return whether a line may be from early on a Sunday in spring or autumn."""
    time, day = date_of(timed.local_us), timed.day
    may_be_the_month = day is None or day.month in _MONTHS_OF_CHANGE
    may_be_sunday = day is None or day.year is None or time.weekday() == SUNDAY
    return time.hour in _HOURS_OF_CHANGE and may_be_the_month and may_be_sunday


def _add_repeated_hour(files: Sequence[Sequence[Timed]], repeated_hour: int) -> None:
    """Move the second pass through an hour, and all later lines. A line in that hour stays close to the one before."""
    change_us = (repeated_hour + 1) * HOUR_US
    for file in files:
        previous_us = change_us
        for timed in file:
            is_later = timed.local_us >= change_us
            if timed.local_us // HOUR_US == repeated_hour:
                is_later = previous_us - timed.local_us > HOUR_US // 2
            previous_us = timed.local_us + (HOUR_US if is_later else 0)
            timed.line.time_us = previous_us


def _remove_skipped_hour(lines: Sequence[Timed], skipped_hour: int) -> None:
    for timed in lines:
        if timed.local_us // HOUR_US > skipped_hour:
            timed.line.time_us = timed.local_us - HOUR_US
