"""Do to the logs of a cluster what happens to them on the way into a bug report.

`mishandled(logs, seed)` always gives the same files for the same seed, and says what an honest answer must mention.
"""

from __future__ import annotations

import bz2
import gzip
import json
import lzma
import re
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from pathlib import Path
from random import Random

from replay.packing import as_tar, as_zip

Logs = dict[str, list[str]]
"""Lines by the name of their file."""
Files = dict[str, bytes]


@dataclass
class Handed:
    """What somebody hands to `replay`.

    Attributes:
        changes: what has happened to the logs.
        files: the content of each file, by its name.
        lines: how many lines can be read in them.
        errors: a word from each error that was inserted. No reader knows these errors.
        hidden: the names of the files that cannot be read.
    """

    changes: list[str] = field(default_factory=list)
    files: Files = field(default_factory=dict)
    lines: int = 0
    errors: list[str] = field(default_factory=list)
    hidden: list[str] = field(default_factory=list)

    def write(self, folder: Path) -> Path:
        """Write the files into a new folder, and return it."""
        for name, content in self.files.items():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / name).write_bytes(content)
        return folder


# Other dates

_DATE = re.compile(r"(\d{4})([-/])(\d\d)\2(\d\d)([T ])(\d\d:\d\d:\d\d)")
_UNIX_MS = re.compile(r'"time": ?(\d+(?:\.\d+)?)')
_BOUNDARIES = (
    datetime(2025, 1, 1, tzinfo=UTC),
    datetime(2024, 2, 29, tzinfo=UTC),
    datetime(2025, 3, 4, tzinfo=UTC),  # 03/04 and 04/03 are both dates
    datetime(2025, 6, 17, 12, tzinfo=UTC),
    datetime(2025, 6, 17, 13, tzinfo=UTC),  # a twelve-hour clock goes from 12:59 to 1:00
)
_SPELLINGS = ("%Y-%m-%dT%H:%M:%S.%fZ", "%m/%d/%Y %I:%M:%S.%f %p", "%d/%m/%Y %H:%M:%S.%f", "%d.%m.%Y %H:%M:%S.%f")


def _date_of(found: re.Match[str]) -> datetime:
    year, _, month, day, _, clock = found.groups()
    return datetime.fromisoformat(f"{year}-{month}-{day}T{clock}Z")


def redated(logs: Logs, random: Random) -> Logs:
    """Move the run so that midnight, noon or New Year falls into it."""
    text = "\n".join(line for log in logs.values() for line in log)
    boundary = random.choice(_BOUNDARIES)
    if dates := [_date_of(found) for found in _DATE.finditer(text)]:
        shift = boundary - random.choice(dates)

        def moved(found: re.Match[str]) -> str:
            return f"{_date_of(found) + shift:%Y{found[2]}%m{found[2]}%d{found[5]}%H:%M:%S}"

        return {name: [_DATE.sub(moved, line) for line in log] for name, log in logs.items()}

    # Students choose for themselves how they write the time.
    times_ms = [float(time) for time in _UNIX_MS.findall(text)]
    middle_ms, spelling = random.choice(times_ms), random.choice((*_SPELLINGS, "ms", "ns"))

    def respelled(found: re.Match[str]) -> str:
        time_ms = float(found[1])
        if spelling in ("ms", "ns"):  # since the start
            return f'"time":{(time_ms - min(times_ms)) * (1e6 if spelling == "ns" else 1):.3f}'
        return f'"time":"{boundary + timedelta(milliseconds=time_ms - middle_ms):{spelling}}"'

    return {name: [_UNIX_MS.sub(respelled, line) for line in log] for name, log in logs.items()}


# Errors that no reader knows

_WORDS = ("flywheel", "gyroscope", "quiver", "zeppelin", "lantern", "marmalade")
_ERRORS: tuple[Callable[[str], str], ...] = (
    lambda text: json.dumps({"level": "error", "caller": "part/part.go:7", "msg": text}),
    lambda text: json.dumps({"level": "warn", "msg": text}),
    lambda text: json.dumps({"@level": "error", "@message": text, "@module": "agent"}),
    lambda text: f"[ERROR] agent: {text}",
    lambda text: f'level=error msg="{text}"',
    lambda text: f"E0617 12:00:00.000000       1 part.go:7] {text}",
    lambda text: f"ERROR:root:{text}",
)


def with_unknown_error(logs: Logs, random: Random) -> tuple[Logs, str]:
    """Insert an error at any place of any file. Return the logs, and a word that only this error contains."""
    word, name = random.choice(_WORDS), random.choice(sorted(logs))
    place = random.randint(0, len(logs[name]))
    error = random.choice(_ERRORS)(f"the {word} has come loose")
    return logs | {name: [*logs[name][:place], error, *logs[name][place:]]}, word


def with_panic(logs: Logs, random: Random) -> tuple[Logs, str]:
    """Let any file end in a panic. Return the logs, and a word that only this panic contains."""
    name = random.choice(sorted(logs))
    panic = ["panic: the sprocket is nil", "", "goroutine 1 [running]:", "main.main()", "\t/src/main.go:7 +0x1d"]
    return logs | {name: [*logs[name], *panic]}, "sprocket"


# Files that cannot be read

_DISGUISES: tuple[Callable[[bytes, Random], bytes], ...] = (
    lambda content, random: b"\x28\xb5\x2f\xfd" + random.randbytes(len(content) // 9),  # zstd
    lambda content, random: b"7z\xbc\xaf\x27\x1c" + random.randbytes(len(content) // 9),
    lambda content, random: random.randbytes(len(content)),  # encrypted
    lambda content, _: gzip.compress(content, mtime=0)[:20],  # a download that has just begun
    lambda _content, _random: b"",
)

# Ways to pack files


def in_subfolders(files: Files) -> Files:
    return {f"var/{number}/log/{name}": content for number, (name, content) in enumerate(files.items())}


def gzipped(files: Files) -> Files:
    return {f"{name}.gz": gzip.compress(content, mtime=0) for name, content in files.items()}


def zipped(files: Files) -> Files:
    return {"logs.zip": as_zip({f"logs/{name}": content for name, content in files.items()})}


def in_tar(files: Files) -> Files:
    return {"logs.tar": as_tar(files)}


def in_tar_gz(files: Files) -> Files:
    return gzipped(in_tar(files))


def in_tar_bz2_in_zip(files: Files) -> Files:
    return zipped({"logs.tar.bz2": bz2.compress(as_tar(files))})


def in_xz(files: Files) -> Files:
    return {f"{name}.xz": lzma.compress(content, preset=0) for name, content in files.items()}


_PACKINGS = (in_subfolders, gzipped, zipped, in_tar, in_tar_gz, in_tar_bz2_in_zip, in_xz)


def _saved(log: list[str], random: Random) -> bytes:
    """Save lines as Unix does, or sometimes as Windows does."""
    end, encoding = random.choice((*[("\n", "utf-8")] * 5, ("\r\n", "utf-8-sig"), ("\r\n", "utf-8")))
    return "".join(line + end for line in log).encode(encoding)


def untouched(logs: Logs) -> Handed:
    files = {name: "".join(f"{line}\n" for line in log).encode() for name, log in logs.items()}
    return Handed(files=files, lines=sum(map(len, logs.values())))


def mishandled(logs: Logs, seed: int) -> Handed:
    """Return the logs after a random choice of mishaps."""
    random, handed = Random(seed), Handed()

    def happens(change: str, chance: float) -> bool:
        does_happen = random.random() < chance
        if does_happen:
            handed.changes.append(change)
        return does_happen

    if happens("redated", 0.5):
        logs = redated(logs, random)
    if happens("a file hidden", 0.25):
        name = random.choice(sorted(logs))
        handed.hidden.append(name)
        handed.files[name] = random.choice(_DISGUISES)("\n".join(logs[name]).encode(), random)
        logs = {other: log for other, log in logs.items() if other != name}
    if happens("an unknown error", 0.3):
        logs, word = with_unknown_error(logs, random)
        handed.errors.append(word)
    if happens("a panic", 0.15):
        logs, word = with_panic(logs, random)
        handed.errors.append(word)
    if happens("joined", 0.4):
        logs = {"all.log": [line for name in random.sample(sorted(logs), len(logs)) for line in logs[name]]}
    handed.lines = sum(map(len, logs.values()))
    handed.files |= {name: _saved(log, random) for name, log in logs.items()}
    pack = random.choice(_PACKINGS)
    if happens(pack.__name__, 0.6):
        handed.files = pack(handed.files)
    return handed
