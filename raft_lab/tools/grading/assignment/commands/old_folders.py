"""Convert what earlier versions have stored in a folder, and today's readers would refuse.

Version 1 guessed the encoding of each file, and repaired typing errors in assignment.toml. Versions up to 2.1 repaired
garbled names. This module makes the same guesses once, so that the names and settings stay those behind the last
grades.
"""

import re
import tomllib
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.tools.grading.assignment.commands.creating import plan_for
from raft_lab.tools.grading.assignment.commands.file_names import RESULT_TABLES
from raft_lab.tools.grading.assignment.commands.updating import SAVED
from raft_lab.tools.grading.assignment.commands.wrong_folder import refuse_part_of_assignment
from raft_lab.tools.grading.assignment.publishing.transaction import Transaction
from raft_lab.tools.grading.assignment.received.downloads import DOWNLOADS
from raft_lab.tools.grading.assignment.settings.settings import (
    SETTINGS_FILE,
    VERSIONS_WITH_THESE_TASKS,
    Settings,
    free_name_for_class_list,
)
from raft_lab.tools.grading.assignment.settings.settings_file import MAX_SETTINGS_BYTES, has_settings, read_text
from raft_lab.tools.grading.assignment.settings.settings_text import with_setting
from raft_lab.tools.grading.classroom.class_list import cells_of_class_list
from raft_lab.tools.grading.classroom.tables import as_csv, in_utf_8, is_utf_8
from raft_lab.tools.grading.earlier_readings import LAST_VERSION_WITH_GUESSES, guessed_text, made_guesses, restored_text
from raft_lab.tools.grading.quiz.owners import SHEETS
from raft_lab.tools.grading.quiz.secret import FILE_NAME, read_secret
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.submissions.submission import Submission
from raft_lab.tools.grading.written.table import WRITTEN

_AS_TYPED = str.maketrans("“”„‘’‚–−\xa0", "\"\"\"'''-- ")  # undoes what editors and word processors replace
_TIME_WITHOUT_SECONDS = re.compile(r"(=\s*\d{4}-\d\d-\d\d[T ]\d\d:\d\d)(?!:)")


def is_quiz_without_settings(folder: Path) -> bool:
    """Return whether version 1.0 has made a quiz here. If a later one has, lost settings must be restored instead."""
    return (folder / FILE_NAME).is_file() and not has_settings(folder) and not (folder / SAVED).exists()


def add_settings_to_quiz(folder: Path, roster: Path | None, encoding: str) -> str:
    """Turn a quiz of version 1.0 into an assignment, and return a remark."""
    if any(folder.glob("paper-*.html")) and not (folder / SHEETS).exists():
        raise RaftLabError(f"{folder} has only an exam on paper. Mark its sheets by hand, with the key in that folder.")
    if not roster:
        raise RaftLabError(f"{folder} is a quiz without {SETTINGS_FILE}. Add its class list once: --roster CLASS.csv")
    read_secret(folder)
    plan_for(folder, {"quiz": True}, roster, tasks=None, encoding=encoding).save()
    return f"The quiz now has its settings in {folder / SETTINGS_FILE}."


def lessons_of_last_grading(settings: Settings, course: Course, hand_ins: Iterable[Submission]) -> tuple[str, ...]:
    """Return the lessons that have counted so far, in a folder from before version 2.1 that names no tasks.

    These were the lessons that anyone had handed in. With a part, a written question or a weight of 0, all have.
    """
    chosen = settings.chosen(course)
    counted = {correction.task for correction in settings.corrections}
    counted |= {name for hand_in in hand_ins for name in chosen if hand_in.notebooks_for([name], course)}
    if settings.part or settings.written or 0 in settings.points.values():
        counted = set(chosen)
    lessons = set(map(course.lesson_of, counted))
    return tuple(course.short_name(lesson) for lesson in course.lessons if lesson in lessons)


def converted_settings(folder: Path) -> str:
    """Return the text of a folder's settings in any version, and write nothing."""
    return _settings_of_version_1(folder) or read_text(folder)


def convert_old_files(folder: Path, encoding: str) -> list[str]:
    """Convert the files of an earlier version's folder, if that is needed. Return remarks.

    If the instructor names an `encoding`, it applies to the class list, and written.csv is left to its reader.
    """
    return [*_convert_version_1(folder, encoding), *_restore_garbled_names(folder, encoding)]


def _convert_version_1(folder: Path, encoding: str) -> list[str]:
    """Convert all files of a folder of version 1 together, and raise its version, so that this happens only once."""
    if not (text := _settings_of_version_1(folder)):
        return []
    file = folder / SETTINGS_FILE
    class_list, tasks = (folder / str(tomllib.loads(text).get(key, "")) for key in ("class_list", "own_tasks"))
    tables = [folder / name for name in RESULT_TABLES if not (encoding and name == WRITTEN)]
    stored = [file, class_list, folder / FILE_NAME, *tables, *folder.glob(f"{DOWNLOADS}/*/worksheet-*.csv")]
    if _is_within(tasks, folder):
        stored.append(tasks)
    old = [path for path in stored if path.is_file() and not is_utf_8(path.read_bytes())]
    if not old and text == guessed_text(file.read_bytes()):
        return []

    refuse_part_of_assignment(folder)
    converted, originals = dict.fromkeys([file, *old]), folder / SAVED / "version-1"
    with Transaction(folder / SAVED, home=folder) as transaction:
        for path in converted:
            transaction.watch(path)
            if not (originals / path.name).exists():  # an interrupted conversion may just have been completed
                transaction.copy(path, originals / path.name)
            target = path
            if path == class_list and not _is_within(path, folder):  # others may share it
                target = folder / free_name_for_class_list(path, folder)
                text = with_setting(text, "class_list", target.name)
            if path == class_list and encoding:
                transaction.write(target, in_utf_8(path, encoding))
            elif path != file:
                transaction.write(target, guessed_text(path.read_bytes()).encode("utf-8-sig"))
        transaction.write(file, with_setting(text, "version", LAST_VERSION_WITH_GUESSES))
        transaction.commit()
    return [
        *transaction.remarks,
        f"These files of version 1 were converted: {', '.join(path.name for path in converted)}. "
        f"Check the letters in names and comments. The originals are in {originals}.",
    ]


def _restore_garbled_names(folder: Path, encoding: str) -> list[str]:
    """Write the names that the last grades had into the stored class lists, if these have them garbled."""
    text = read_text(folder) if has_settings(folder) else ""
    values = _values_in(text) or {}
    if not made_guesses(str(values.get("version"))):
        return []
    class_list = folder / str(values.get("class_list", ""))
    stored = [class_list, *folder.glob(f"{DOWNLOADS}/*/worksheet-*.csv")]
    restored = {path: content for path in stored if path.is_file() and (content := _restored_list(path, encoding))}
    if not restored:
        return []

    refuse_part_of_assignment(folder)
    originals = folder / SAVED / "garbled"
    with Transaction(folder / SAVED, home=folder) as transaction:
        for path, content in restored.items():
            transaction.watch(path)
            transaction.copy(path, originals / path.name)
            target = path
            if not _is_within(path, folder):  # others may share it
                target = folder / free_name_for_class_list(path, folder)
                transaction.watch(folder / SETTINGS_FILE)
                transaction.write(folder / SETTINGS_FILE, with_setting(text, "class_list", target.name))
            transaction.write(target, content)
        transaction.commit()
    files = ", ".join(path.name for path in restored)
    return [*transaction.remarks, f"Garbled letters were restored in {files}. The originals are in {originals}."]


def _restored_list(path: Path, encoding: str) -> bytes:
    """Return a class list without its garbled letters, or nothing if it has none."""
    with suppress(RaftLabError):  # its reader will say what is wrong with it
        table = [[cell.strip() for cell in row] for row in cells_of_class_list(path, encoding)]
        restored = [list(map(restored_text, row)) for row in table]
        if restored != table:
            return as_csv(restored, formulas=True).encode("utf-8-sig")
    return b""


def _settings_of_version_1(folder: Path) -> str:
    """Return the settings as version 1 has read them, or '' if they are not from that version."""
    file = folder / SETTINGS_FILE
    if not file.is_file() or file.stat().st_size > MAX_SETTINGS_BYTES:
        return ""
    text = guessed_text(file.read_bytes())
    if _values_in(text) is None:
        text = "\n".join(map(_repaired, text.split("\n")))
    version = ".".join(str((_values_in(text) or {}).get("version")).split(".")[:2])
    return text if version.startswith("1.") and version in VERSIONS_WITH_THESE_TASKS else ""


def _is_within(path: Path, folder: Path) -> bool:
    return path.resolve().is_relative_to(folder.resolve())


def _repaired(line: str) -> str:
    attempt = _TIME_WITHOUT_SECONDS.sub(r"\1:00", line.translate(_AS_TYPED))
    return attempt if _values_in(line) is None and _values_in(attempt) is not None else line


def _values_in(text: str) -> dict[str, Any] | None:
    try:
        return tomllib.loads(text)
    except (ValueError, RecursionError):
        return None
