"""Keep marks and the outcomes of checks between runs. Anything that is missing or damaged is just done again.

The file's first line names its format. Every other line is a JSON list of a key and a value. Lines are only appended,
so an interruption can damage only the last one. Many marks have the same long run, so each run has a line of its own.
"""

import dataclasses
import json
from pathlib import Path
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.tools.grading import result_keys
from raft_lab.tools.grading.marks.jobs import Checked
from raft_lab.tools.grading.results import Mark, mark_from_json

FILE_NAME = "marks.jsonl"
FORMAT = "raft_lab marks"
VERSION = 1
_DAMAGE = (ValueError, KeyError, TypeError, AttributeError, RecursionError)


class SavedMarks:
    """The marks and checks in a folder, by the keys of `result_keys.py`. Without a folder, nothing is saved.

    Raises:
        RaftLabError: the file cannot be read or written.
    """

    def __init__(self, folder: Path | None) -> None:
        self._file = folder / FILE_NAME if folder else None
        self._heading = json.dumps({"format": FORMAT, "version": VERSION, "grader": result_keys.grader_version()})
        self._values = self._read(self._file) if self._file else {}

    def mark(self, key: str) -> Mark | None:
        """Return a saved mark, or None."""
        try:
            return self._unpacked(self._values[key]["mark"])
        except _DAMAGE:
            return None

    def is_uncertain(self, key: str) -> bool:
        """Return whether chance or a busy machine may have lowered the mark that `mark` returns for this key."""
        return bool(self._values[key].get("is_uncertain"))

    def check(self, key: str) -> Checked | None:
        """Return the saved outcome of a check, or None."""
        try:
            fields = self._values[key]
            return Checked(**fields | {"mark": self._unpacked(fields["mark"]) if fields["mark"] else None})
        except _DAMAGE:
            return None

    def add_mark(self, key: str, mark: Mark, is_uncertain: bool = False) -> None:
        """Save a mark. It replaces an earlier one with the same key."""
        self._append(key, {"mark": self._packed(mark), "is_uncertain": is_uncertain})

    def add_check(self, key: str, checked: Checked) -> None:
        """Save the outcome of a check."""
        self._append(key, _fields_of(checked) | {"mark": self._packed(checked.mark) if checked.mark else None})

    def _packed(self, mark: Mark) -> dict[str, Any]:
        """Save a mark's run, and return the mark's fields with the key of that run."""
        fields = _fields_of(mark)
        fields |= {name: list(map(_fields_of, fields[name])) for name in ("scenarios", "traps", "guesses")}
        if mark.run is not None:
            key = fields["run"] = result_keys.hash_of(json.dumps(mark.run))
            if key not in self._values:
                self._append(key, mark.run)
        return fields

    def _unpacked(self, fields: dict[str, Any]) -> Mark:
        return mark_from_json(fields | {"run": self._values[fields["run"]] if fields["run"] else None})

    def _read(self, file: Path) -> dict[str, Any]:
        values = {}
        try:
            with file.open("rb") as lines:
                if lines.readline().strip() != self._heading.encode():  # another version may give other marks
                    return {}
                for line in lines:
                    try:
                        key, value = json.loads(line)
                        values[key] = value
                    except _DAMAGE:
                        continue
        except FileNotFoundError:
            return {}
        except OSError as error:
            raise RaftLabError(f"{file} cannot be read: {error.strerror or error}") from None
        return values

    def _append(self, key: str, value: object) -> None:
        if self._file is None:
            return
        # The line break comes first, in case the last line was cut short.
        line = "\n" + json.dumps([key, value], separators=(",", ":"))
        try:
            if not self._values:
                self._file.parent.mkdir(parents=True, exist_ok=True)
                self._file.write_bytes(self._heading.encode())
            with self._file.open("ab") as file:
                file.write(line.encode())
        except OSError as error:
            raise RaftLabError(f"{self._file} cannot be written: {error.strerror or error}") from None
        self._values[key] = value


def _fields_of(value: Any) -> dict[str, Any]:
    """Return the fields of a dataclass. `dataclasses.asdict` would also copy them, which is slow for a run."""
    return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
