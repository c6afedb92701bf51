"""Write and read the files in `my_raft`.

    my_raft/ticks/lesson_01_request_vote.py   an answer as it has passed: a Python module, with a stamp in line 1
    my_raft/ticks/lesson_02_figure_8.json     a tick without code: a solved puzzle with its line, or a goal in a lab
    my_raft/ticks/part_01_shift_voter_….json  a step towards a tick; see `journal.py`

Up to version 2.1, the answers were in `my_raft` itself. They are still read there, and never changed.

Each achievement has its own file, which is replaced in one step. So two kernels never lose each other's work, and an
interrupted write leaves the earlier file. A checksum tells whether a file is still what passed the check. It notices
edits and damage, but it is no protection against cheating: these files earn no grade.
"""

import hashlib
import json
import re
from enum import Enum, auto
from pathlib import Path

from raft_lab.base.errors import TraceError
from raft_lab.base.files import Unreadable, read_whole, write_whole
from raft_lab.base.values import Value

FORMAT = 1
_STAMP = (
    "# raft_lab answer, format {format}, checksum {checksum}. If you edit this file, it no longer counts as passed."
)
_STAMPED = re.compile(r"# raft_lab answer, format (?P<format>\d{1,6})\b(?:, checksum (?P<checksum>\w+))?")
MAX_FILE_BYTES = 2**20  # a recorded answer has at most 100,000 characters


class Achievement(Value):
    """An exercise that has passed its check, a puzzle that is solved, or a goal that is reached.

    Attributes:
        key: its name among all achievements, such as "lesson_01_request_vote".
        module: Python code that defines `answer`, or '' if there is none.
        line: the run that solves a puzzle, or ''.
        solved_in: the name of the notebook's file in which that puzzle was solved, or '' if it is not known.
    """

    key: str
    module: str = ""
    line: str = ""
    solved_in: str = ""


class Unusable(Enum):
    """Why a file does not count."""

    CHANGED = auto()  # it was edited or damaged
    NEWER = auto()  # a newer version of raft_lab wrote it


def file_of(folder: Path, key: str, *, is_code: bool) -> Path:
    """Return the file for an achievement with or without code."""
    return folder / "ticks" / f"{key}.{'py' if is_code else 'json'}"


def load(folder: Path, key: str) -> Achievement | Unusable | None:
    """Return the achievement that is saved under `key`, or why its file does not count, or None if there is no file."""
    files = (file_of(folder, key, is_code=True), folder / f"{key}.py", file_of(folder, key, is_code=False))
    return next(filter(None, (_read(file, key) for file in files)), None)


def ticks_beginning(folder: Path, prefix: str) -> set[str]:
    """Return the keys of the files in `ticks` whose names have this beginning."""
    try:
        return {file.stem for file in (folder / "ticks").glob(f"{prefix}*.json")}
    except OSError:
        return set()


def save(folder: Path, achievement: Achievement) -> None:
    """Save an achievement. If the student has edited its file, keep that version under another name.

    Raises:
        TraceError: the file cannot be written, or a newer version of raft_lab wrote it.
    """
    key, is_code = achievement.key, bool(achievement.module)
    file = file_of(folder, key, is_code=is_code)
    saved = load(folder, key)
    if saved == achievement:
        return
    if saved is Unusable.NEWER:
        raise TraceError(f"a newer version of raft_lab wrote the file for {key} in {folder}")
    if isinstance(saved, Achievement) and saved.module and not is_code:
        return  # an earlier answer with code has passed, too, and is of more use
    try:
        file.parent.mkdir(parents=True, exist_ok=True)
        code_file = file_of(folder, key, is_code=True)
        if saved is Unusable.CHANGED and code_file.exists():
            _set_aside(code_file)
    except OSError as error:
        raise TraceError(f"{file} cannot be written: {error.strerror or error}") from None
    write_whole(file, _as_module(achievement) if is_code else _as_json(achievement))


def _set_aside(file: Path) -> None:
    number = 1
    while (other := file.with_stem(f"{file.stem}_edited_{number}")).exists():
        number += 1
    file.rename(other)


def _checksum(achievement: Achievement) -> str:
    """Editors remove spaces at the ends of lines when they save a file. That does not count as a change."""
    code = [line.rstrip() for line in achievement.module.strip().split("\n")]
    content = json.dumps([achievement.key, code, achievement.line])
    return hashlib.sha256(content.encode()).hexdigest()[:12]


def _as_module(achievement: Achievement) -> str:
    stamp = _STAMP.format(format=FORMAT, checksum=_checksum(achievement))
    return f"{stamp}\n{achievement.module}"


def _as_json(achievement: Achievement) -> str:
    content = {"format": FORMAT, "line": achievement.line, "checksum": _checksum(achievement)}
    if achievement.solved_in:
        content["solved_in"] = achievement.solved_in
    return json.dumps(content, indent=2) + "\n"


def _read(file: Path, key: str) -> Achievement | Unusable | None:
    try:
        if file.stat().st_size > MAX_FILE_BYTES:
            return Unusable.CHANGED
        text = read_whole(file)
    except OSError:
        return None
    except Unreadable:
        return Unusable.CHANGED
    return _from_module(text, key) if file.suffix == ".py" else _from_json(text, key)


def _from_module(text: str, key: str) -> Achievement | Unusable:
    first_line, _, module = text.partition("\n")
    stamp = _STAMPED.match(first_line)
    if stamp is None:
        return Unusable.CHANGED
    if int(stamp["format"]) > FORMAT:
        return Unusable.NEWER
    return _if_unchanged(Achievement(key, module=module), stamp["checksum"])


def _from_json(text: str, key: str) -> Achievement | Unusable:
    try:
        content = json.loads(text)
    except (ValueError, RecursionError):
        return Unusable.CHANGED
    match content:
        case {"format": int(version)} if version > FORMAT:
            return Unusable.NEWER
        case {"format": 1, "line": str(line), "checksum": str(checksum)}:
            solved_in = str(content.get("solved_in", ""))
            return _if_unchanged(Achievement(key, line=line, solved_in=solved_in), checksum)
    return Unusable.CHANGED


def _if_unchanged(achievement: Achievement, checksum: str | None) -> Achievement | Unusable:
    return achievement if _checksum(achievement) == checksum else Unusable.CHANGED
