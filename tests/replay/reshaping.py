"""Change the form of logs, and not their facts: write their times in other ways, and cut and join their files."""

from __future__ import annotations

import re
from collections.abc import Callable
from datetime import UTC, datetime, timedelta, timezone
from pathlib import Path
from random import Random
from zoneinfo import ZoneInfo

from raft_lab.tools.replay import Replay

Files = dict[str, list[str]]
"""Lines by the name of their file."""

_TIME = re.compile(r"(\d{4})[-/](\d\d)[-/](\d\d)[T ](\d\d:\d\d:\d\d(?:\.\d+)?)(?:Z|\+00:?00)?")

FORMS: dict[str, Callable[[datetime], str]] = {
    "ISO": lambda time: f"{time:%Y-%m-%dT%H:%M:%S.%f}Z",
    "twelve hours": lambda time: f"{time.month}/{time.day}/{time:%Y} {time.hour % 12 or 12}:{time:%M:%S.%f %p}",
    "day first": lambda time: f"{time:%d/%m/%Y %H:%M:%S.%f}",
    "dots": lambda time: f"{time:%d.%m.%Y} {time.hour}:{time:%M:%S,%f}",
    "name of the month": lambda time: f"{time:%d %b %Y %H:%M:%S.%f}",
    "klog": lambda time: f"I{time:%m%d %H:%M:%S.%f}",
    "no date": lambda time: f"{time:%H:%M:%S.%f}",
    "local time": lambda time: f"{time.astimezone(ZoneInfo('Europe/Berlin')):%Y-%m-%d %H:%M:%S.%f}",
    "India": lambda time: time.astimezone(timezone(timedelta(hours=5, minutes=30))).isoformat(timespec="microseconds"),
}

TURNS = [
    datetime(2025, 1, 1, tzinfo=UTC),  # New Year
    datetime(2024, 3, 1, tzinfo=UTC),  # after a February 29
    datetime(2025, 3, 4, tzinfo=UTC),  # this could be April 3
    datetime(2025, 6, 20, 13, tzinfo=UTC),  # 1 PM
    datetime(2025, 6, 20, 10, tzinfo=UTC),  # the hour gets a second digit
    datetime(2025, 3, 30, 1, tzinfo=UTC),  # summer time begins in Berlin
    datetime(2025, 10, 26, 1, tzinfo=UTC),  # and ends
]
"""Moments at which some way of writing times jumps."""


def _time_in(found: re.Match[str]) -> datetime:
    return datetime.fromisoformat("{}-{}-{}T{}Z".format(*found.groups()))


def redated(files: Files, random: Random) -> Files:
    """Move logs with times in UTC so that they pass one of the `TURNS`, and write their times in one of the `FORMS`."""
    times = sorted(_time_in(found) for log in files.values() for line in log if (found := _TIME.search(line)))
    shift = random.choice(TURNS) - times[len(times) // 2].replace(microsecond=0)
    form = FORMS[random.choice(sorted(FORMS))]
    return {
        name: [_TIME.sub(lambda found: form(_time_in(found) + shift), line, count=1) for line in log]
        for name, log in files.items()
    }


def joined(files: Files, random: Random) -> Files:
    """Join the files in any order, as `cat` does."""
    return {"all.log": [line for name in random.sample(sorted(files), len(files)) for line in files[name]]}


def joined_with_headings(files: Files, random: Random) -> Files:
    """Join the files as `tail -n +1` does."""
    return joined({name: [f"==> {name} <==", *log, ""] for name, log in files.items()}, random)


def rotated(files: Files, random: Random) -> Files:
    """Cut each file into an older and a newer one."""
    parts = {}
    for name, log in files.items():
        cut = random.randrange(len(log) // 3, len(log) // 2)
        parts |= {f"{name}.1": log[:cut], name: log[cut:]}
    return parts


def overlapping(files: Files, random: Random) -> Files:
    """Save each file as two excerpts in a row, which have some lines in common."""
    excerpts = {}
    for name, log in files.items():
        begin, end = sorted(random.sample(range(len(log)), 2))
        excerpts[name] = log[:end] + log[begin:]
    return excerpts


def write(files: Files, folder: Path) -> list[Path]:
    """Write the files, and return their paths."""
    folder.mkdir(exist_ok=True)
    for name, lines in files.items():
        (folder / name).write_text("".join(f"{line}\n" for line in lines), encoding="utf-8")
    return [folder / name for name in files]


def facts(run: Replay) -> list[str]:
    """Return the verdict, the leaders and the findings, without their places and times."""
    # Which line is quoted, and under which heading, depends on the files. Which lines are trouble must not.
    trouble = {" ".join(line.symptoms) + f" in term {line.reported.term}" for line in run._incidents.unsettled}
    findings = [line for line in (*run._proof(), *run._pauses) if line.startswith(("✗", "?", "!"))]
    place = r"\S+\.log\S*( from)?( line \d+(, \w{3} \d\d)?)?"
    time = r"\d\d?:\d\d:\d\d( [AP]M| UTC\S*)?"
    about_file = r"After that, we recognize no line about Raft in this file\."
    words = [sorted(re.findall(r"[\w.]+", re.sub(f"{place}|{time}|{about_file}", "", finding))) for finding in findings]
    leaders = [re.sub(place, "", f"{term} {leader}") for term, leader, _ in run.reigns()]
    return [run.verdict, *leaders, *sorted(trouble), *sorted(map(" ".join, words))]
