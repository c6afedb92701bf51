"""Read TOML as people type it in Notepad or TextEdit, and name the line of each mistake."""

import re
import tomllib
from collections import Counter
from pathlib import Path
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.words import printable

Place = tuple[str | int, ...]
"""The way to a value, such as ("late", "last_day") or ("corrections", 0, "task")."""

_AS_TYPED = str.maketrans("“”„‘’‚–−\xa0", "\"\"\"'''-- ")  # undoes what editors and word processors replace
_TIME_WITHOUT_SECONDS = re.compile(r"(=\s*\d{4}-\d\d-\d\d[T ]\d\d:\d\d)(?!:)")
_HEADER = re.compile(r"\s*(?P<brackets>\[\[?)(?P<table>[^\]]+)\]")
_ADVICE = {  # by what a line that is no TOML looks like; the first match counts
    r"^\{\\rtf": "The file was saved as rich text. Save it as plain text",
    r"^(<<<<<<<|=======|>>>>>>>)": "Git has left a conflict here. Keep one of the two versions",
    r"\\": "Write / instead of \\ in a path, and \\\\ in other texts",
    r"^\[": "A table begins with a line such as [late] or [[corrections]]",
    r"^[^=]*$": "Write name = value, or put # in front of a comment",
    r"^[\w.-]*([^\w\s.=\"'-]|\s\w)": 'Put the name in quotes, as in "cleo@uni.edu" = …',
    r"=\s*\d+,\d": "Write a decimal point, as in 1.5, or put a list in brackets, as in [1, 5]",
    r"=\s*[\d.]+\s*%": "Leave out the percent sign",
    r"=\s*\d+[-/.]\d+[-/.]\d": "Write a time that exists, in the form 2026-10-05T23:59:00-05:00",
    r"(?i)=\s*(true|false|yes|no)\b": "Write true or false, in lower case",
    r"=\s*\[": 'Write a list like ["01", "02"]',
    r"": 'Write a number with digits alone, and a text between two quotes, as in title = "Homework 1"',
}


class TypedToml:
    """The values in the `text` of a `file`.

    Attributes:
        values: the keys and tables at the top level.

    Raises:
        RaftLabError: the text is no TOML, even after `repaired`.
    """

    def __init__(self, text: str, file: Path) -> None:
        text = repaired(text)
        self._file = file
        self._lines = text.rstrip().split("\n")
        try:
            self.values: dict[str, Any] = tomllib.loads(text)
        except (ValueError, RecursionError) as error:
            raise self._syntax_mistake(str(error)) from None

    def mistake(self, place: Place, what: str) -> RaftLabError:
        """Return an error that names the line of a value, or else that of its table."""
        numbers = self._line_numbers()
        while place and place not in numbers:
            place = place[:-1]
        where = f"{self._file}, line {numbers[place]}" if place else self._file
        return RaftLabError(printable(f"{where}: {what}"))

    def _line_numbers(self) -> dict[Place, int]:
        """Return where each table and key is written. No TOML library keeps that."""
        numbers: dict[Place, int] = {}
        table: Place = ()
        repetitions: Counter[str] = Counter()
        for number, line in enumerate(self._lines, 1):
            if header := _HEADER.match(line):
                name = header["table"].strip()
                table = (name, repetitions[name]) if header["brackets"] == "[[" else (name,)
                repetitions[name] += 1
                numbers.setdefault((name,), number)
                numbers.setdefault(table, number)
            else:
                key = line.partition("=")[0].strip(" \t\"'")
                numbers.setdefault((*table, key), number)
        return numbers

    def _syntax_mistake(self, complaint: str) -> RaftLabError:
        """Turn tomllib's message into one that says what to write."""
        position = re.search(r"at line (\d+)", complaint)
        number = min(int(position[1]), len(self._lines)) if position else len(self._lines)
        line = self._lines[number - 1].strip()
        if _is_toml(line):
            advice = "Either an earlier line has the same name, or a quote or a bracket above it is not closed"
        else:
            statement = line.partition("#")[0]
            advice = next(advice for look, advice in _ADVICE.items() if re.search(look, statement, re.ASCII))
        return RaftLabError(printable(f"{self._file}, line {number}: cannot read `{line:.100}`. {advice}"))


def repaired(text: str) -> str:
    """Return the text with straight quotes and with seconds in its times, in the lines that need this to be TOML."""
    if _is_toml(text):
        return text
    lines = []
    for line in text.split("\n"):
        attempt = _TIME_WITHOUT_SECONDS.sub(r"\1:00", line.translate(_AS_TYPED))
        lines.append(attempt if not _is_toml(line) and _is_toml(attempt) else line)
    return "\n".join(lines)


def _is_toml(text: str) -> bool:
    try:
        tomllib.loads(text)
    except (ValueError, RecursionError):
        return False
    return True
