"""Read TOML, and name the line of each mistake."""

import re
import tomllib
from collections import Counter
from pathlib import Path
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.words import printable

Place = tuple[str | int, ...]
"""The way to a value, such as ("late", "last_day") or ("corrections", 0, "task")."""

_HEADER = re.compile(r"\s*(?P<brackets>\[\[?)(?P<table>[^\]]+)\]")


class TomlFile:
    """The values in the `text` of a `file`.

    Attributes:
        values: the keys and tables at the top level.

    Raises:
        RaftLabError: the text is no TOML.
    """

    def __init__(self, text: str, file: Path) -> None:
        self._file = file
        self._lines = text.rstrip().split("\n")
        try:
            self.values: dict[str, Any] = tomllib.loads(text)
        except (ValueError, RecursionError) as error:
            raise RaftLabError(printable(f"{file} is not valid TOML: {error}")) from None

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
