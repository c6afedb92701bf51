"""Cut the recordings into excerpts as people do, and know what is true for the whole recording.

This reads the raw lines itself, and imports nothing from raft_lab: a mistake there must not become the truth here.
"""

import gzip
import json
import re
from dataclasses import dataclass
from datetime import datetime
from functools import cache, cached_property
from pathlib import Path
from random import Random

RECORDINGS = sorted(Path(__file__).parent.glob("*/*.log.gz"))

_TIME = re.compile(r"(\d{4})[-/](\d\d)[-/](\d\d)[ T](\d\d:\d\d:\d\d(?:\.\d+)?)")
_OWN_ID = re.compile(r"(?:newRaft |local-member-id=|starting member )([0-9a-f]{12,16})")
_UUID_AND_ADDRESS = re.compile(r"([0-9a-f-]{36})\W+(?:(?:Address|server-addr)\W+)?192\.0\.2\.1?(\d)\b")
_WARNING = r'"@?level":"(warn|error|fatal|panic)|\[(WARN|ERROR)\]| [WEC] \| |WARN:|panic'
_SEARCHES = (_WARNING, _WARNING, "raft", "(?i)leader", "term", "(?i)elect|vote", "(?i)fail|error", "(?i)info| I ")


@dataclass(frozen=True, eq=False)
class Line:
    """A line of a recording, and the member that really wrote it."""

    member: str
    text: str

    @cached_property
    def fields(self) -> dict[str, str]:
        """The values of a line of JSON, as text."""
        fields = json.loads(self.text) if self.text.lstrip().startswith('{"') else {}
        return {
            name: value if isinstance(value, str) else json.dumps(value, separators=(",", ":"))
            for name, value in fields.items()
        }

    @cached_property
    def message(self) -> str:
        """The message of a line of JSON, or else the whole line."""
        return self.fields.get("msg") or self.fields.get("@message") or self.text

    @cached_property
    def words(self) -> str:
        """The message, followed by the fields as `name=value`."""
        return " ".join([self.message, *(f"{name}={value}" for name, value in self.fields.items())])

    @cached_property
    def time(self) -> datetime | None:
        found = _TIME.search(self.fields.get("ts") or self.fields.get("@timestamp") or self.text)
        return datetime.fromisoformat("{}-{}-{} {}".format(*found.groups())) if found else None

    @property
    def term(self) -> int | None:
        found = re.search(r"\bterm[=: ]+(\d+)", self.words)
        return int(found[1]) if found else None


class Recording:
    """All lines of a recorded cluster.

    Attributes:
        scenario: what was done to it, such as "leader-killed".
        lines: its lines.
        members: the names of all members that wrote lines.
        reigns: each term that had a leader, with that leader.
    """

    def __init__(self, scenario: str, lines: list[Line]) -> None:
        self.scenario = scenario
        self.lines = lines
        self.members = sorted({line.member for line in self.lines})
        self._owners = {own_id: line.member for line in self.lines for own_id in _OWN_ID.findall(line.words)}
        self._owners |= {str(int(own_id, 16)): member for own_id, member in self._owners.items()}  # in lists of voters
        for line in self.lines:
            self._owners |= {uuid: f"srv{number}" for uuid, number in _UUID_AND_ADDRESS.findall(line.words)}
        self.reigns = set()
        campaigns = {}
        for line in self.lines:
            if re.search("entering candidate state|became leader at", line.message):
                campaigns[line.member] = line.term
            if re.search("entering leader state|became leader at", line.message):
                self.reigns.add((campaigns[line.member], line.member))

    def members_in(self, text: str) -> set[str]:
        """Return the members that a text names: by name, by id, by address or by their file."""
        by_id = {member for own_id, member in self._owners.items() if own_id in text}
        by_address = {f"srv{number}" for number in re.findall(r"192\.0\.2\.1?(\d)\b", text)}
        return by_id | by_address | {member for member in self.members if member in text}


@cache
def recording_at(path: Path) -> Recording:
    rows = gzip.decompress(path.read_bytes()).decode().splitlines()
    return Recording(path.name.partition(".")[0], [Line(*row.split("  | ", 1)) for row in rows])


@dataclass(frozen=True)
class Excerpt:
    """Some lines of a recording, by the files in which they are saved."""

    whole: Recording
    files: dict[str, list[Line]]
    has_prefixes: bool = False

    @property
    def lines(self) -> list[Line]:
        return [line for lines in self.files.values() for line in lines]

    def save(self, folder: Path) -> list[Path]:
        for name, lines in self.files.items():
            rows = (f"{line.member}  | {line.text}\n" if self.has_prefixes else f"{line.text}\n" for line in lines)
            (folder / name).write_text("".join(rows), encoding="utf-8")
        return [folder / name for name in self.files]


def excerpt_for(seed: int) -> Excerpt:
    """Return a random excerpt. The recordings take turns."""
    return excerpt_of(recording_at(RECORDINGS[seed % len(RECORDINGS)]), Random(seed))


def excerpt_of(whole: Recording, random: Random) -> Excerpt:
    """Choose some members, cut their lines, and put the rest into files."""
    lines: list[Line] = []
    while not any(line.text.strip() for line in lines):
        members = random.sample(whole.members, random.choice([1, 1, 2, len(whole.members), len(whole.members)]))
        lines = [line for line in whole.lines if line.member in members]
        for cut in random.sample(_CUTS, random.choice([0, 1, 1, 1, 1, 2, 2])):
            lines = cut(lines, random)

    logs = {f"{member}.log": [line for line in lines if line.member == member] for member in members}
    logs = {name: log for name, log in logs.items() if log}
    match random.choice(["with prefixes", "a file each", "joined"]):
        case "with prefixes":
            return Excerpt(whole, {"pasted.log": lines}, has_prefixes=True)
        case "a file each":
            return Excerpt(whole, logs)
    return Excerpt(whole, {"pasted.log": [line for log in logs.values() for line in log]})


def _window(lines: list[Line], random: Random) -> list[Line]:
    start = random.randint(0, len(lines))
    return lines[start : start + random.choice([3, 12, 30, 100])]


def _window_of_each(lines: list[Line], random: Random) -> list[Line]:
    members = sorted({line.member for line in lines})
    logs = ([line for line in lines if line.member == member] for member in members)
    return [line for log in logs for line in _window(log, random)]


def _tail(lines: list[Line], random: Random) -> list[Line]:
    return lines[random.randint(0, len(lines)) :]


def _hole(lines: list[Line], random: Random) -> list[Line]:
    start, end = sorted(random.randint(0, len(lines)) for _ in range(2))
    return lines[:start] + lines[end:]


def _scattered(lines: list[Line], random: Random) -> list[Line]:
    share = random.choice([0.1, 0.5, 0.9])
    return [line for line in lines if random.random() < share]


def _grep(lines: list[Line], random: Random) -> list[Line]:
    pattern = random.choice(_SEARCHES)
    return [line for line in lines if re.search(pattern, line.text)]


_CUTS = (_window, _window_of_each, _tail, _hole, _scattered, _grep)
