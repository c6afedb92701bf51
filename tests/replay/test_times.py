"""Times in all their forms: each is read as it was meant, printed as it was written, and never guessed silently."""

from __future__ import annotations

import json
from datetime import datetime
from pathlib import Path

import pytest

from raft_lab import replay
from raft_lab.tools.replay import Replay
from raft_lab.tools.replay.sorting.times import date_of, is_newest_first, time_of

pytestmark = pytest.mark.slow


def led(folder: Path, *times: object) -> Replay:
    """Replay a file for each time. In each, another server leads the next term."""
    for term, time in enumerate(times, start=1):
        line = {"time": time, "server": f"S{term}", "term": term, "role": "leader"}
        (folder / f"s{term}.log").write_text(f"{json.dumps(line)}\n")
    return replay(folder)


def seconds_of(run: Replay) -> dict[str, float]:
    """Return when each server took its last step."""
    return {step.action.actor: step.schedule.now_us / 1e6 for step in run.cluster.tape.steps[1:]}


@pytest.mark.parametrize(
    "text",
    [
        "2026-12-26T21:07:06.5Z",
        "2026-12-26 22:07:06.500 +0100 CET m=+0.25",
        "2026-12-26 16:07:06,500-05",
        "2026.12.26 21:07:06:500",
        "12/26/2026, 9:07:06.5 PM",
        "26/12/2026 9:07:06.5\N{NARROW NO-BREAK SPACE}p.m.",
        "26.12.26 21:07:06.5",
        "December 26, 2026 at 21:07:06.5",
        "[26/Dec/2026:21:07:06.5 +0000]",
        "26. Dez. 2026 21:07:06.5",
        "Sat Dec 26 21:07:06.5 UTC 2026",
        "I261226 21:07:06.500000 1 raft.go:12]",
        "Dec 26 22:07:06 n1 etcd[1]: 2026-12-26 21:07:06.500000 I | raft",
    ],
)
def test_the_same_moment_can_be_written_in_many_ways(text):
    assert date_of(time_of(text) or 0) == datetime.fromisoformat("2026-12-26T21:07:06.5Z")


@pytest.mark.parametrize("value", ["", "10.0.0.1:2380", "25:00:00", True, float("nan"), 1e300])
def test_other_values_are_no_time(value):
    assert time_of(value) is None


@pytest.mark.parametrize(
    ("first", "second", "assumed"),
    [
        ("12/31/2024 12:59:59 PM", "12/31/2024 1:00:01 PM", ""),
        ("12/31/2024 11:59:59 PM", "1/1/2025 12:00:01 AM", ""),
        ("31/12/2024 23:59:59", "01/01/2025 0:00:01", ""),
        ("03/04/2025 23:59:59", "04/04/2025 00:00:01", "can be read day first or month first. We assumed day first."),
        ("03/04/2025 23:59:59", "2025-04-04 00:00:01", ""),
        ("12/31/2024 23:59:57", "31/12/2024 23:59:59", ""),
        ("I1231 23:59:59.000000", "I0101 00:00:01.000000", ""),
        ("Dec 31 23:59:59", "2026-01-01 00:00:01", ""),
        ("2025-12-31 23:59:59", "Jan  1 00:00:01", ""),
        ("Feb 28 23:59:59", "Mar  1 00:00:01", ""),
        ("Feb 29 23:59:59", "Mar  1 00:00:01", ""),
        ("23:59:59", "00:00:01", "We assumed that they pass midnight once."),
        ("12:59:59", "01:00:01", "We assumed that 1:00 follows 12:59."),
        ("2025-06-01 23:59:59", "00:00:01", "We assumed the day that is closest to the other lines."),
        ("2025-06-01T12:00:00+02:00", "2025-06-01T10:00:02Z", ""),
        ("2025-06-01 12:00:00", "2025-06-01T10:00:02Z", "For those in s1.log that do not, we assumed UTC+02:00."),
        (1748772000, 1748772002000, ""),
        (1748772000_000000000, "2025-06-01T10:00:02Z", ""),
        (1, 2001, ""),
        (0.25, 2.25, "Durations assume that they are seconds."),
        (250_000, 2_250_000, "Durations assume that they are microseconds."),
        (100_000_000, 2_100_000_000, "Durations assume that they are nanoseconds."),
    ],
)
def test_two_seconds_are_two_seconds(first, second, assumed, tmp_path):
    run = led(tmp_path, first, second)
    assert seconds_of(run) == {"S1": 0, "S2": 2}
    assert assumed in str(run)
    assert ("assume" in str(run)) == bool(assumed)


def test_files_that_may_be_in_different_zones_are_named(tmp_path):
    run = led(tmp_path, "2025-06-01 10:00:00", "2025-06-01 12:00:02")
    assert "some files begin 120 minutes apart. We assumed that all are in the same zone." in str(run)


def test_a_quiet_minute_is_still_in_milliseconds(tmp_path):
    assert seconds_of(led(tmp_path, 1, 60_001))["S2"] == 60


@pytest.mark.parametrize(
    ("times", "printed"),
    [
        (["2026-02-17T23:30:09.000-0600"], "Feb 17 23:30:09"),
        (["2026-02-17T23:30:09-06:00", "2026-02-18T05:30:10Z"], "Feb 17 23:30:09 UTC-06:00"),
        (["2/17/2026 1:30:09 PM"], "Feb 17 1:30:09 PM"),
        (["23:30:09"], "23:30:09"),
        ([1748772000.5], "Jun 01 10:00:00 UTC"),
    ],
)
def test_times_are_printed_as_written_or_with_their_zone(times, printed, tmp_path):
    assert f"Term 1: S1 led (s1.log, line 1, {printed})." in str(led(tmp_path, *times))


@pytest.mark.parametrize(
    ("before", "after", "assumed"),
    [("2025-10-26 02:59:59", "2025-10-26 02:00:01", "ends"), ("2025-03-30 01:59:59", "2025-03-30 03:00:01", "begins")],
)
def test_summer_time_changes_no_duration(before, after, assumed, tmp_path):
    lines = [{"time": before, "server": "S1", "term": 1}, {"time": after, "server": "S1", "term": 2}]
    (tmp_path / "s1.log").write_text("".join(f"{json.dumps(line)}\n" for line in lines))
    run = replay(tmp_path)
    assert seconds_of(run) == {"S1": 2}
    assert f"We assumed that summer time {assumed} at s1.log, line 2" in str(run)


def test_a_line_with_whole_seconds_does_not_make_a_log_look_reversed():
    assert not is_newest_first([30_360_000, 30_000_000])
    assert is_newest_first([31_360_000, 30_000_000])
