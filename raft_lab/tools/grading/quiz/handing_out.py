"""Make a quiz for a class.

OUT/students/Ada Lovelace_raft-quiz.ipynb    one sheet for each student
OUT/handout.csv                              who gets which file
OUT/key.csv                                  each puzzle with a solution
OUT/secret.txt                               all puzzles follow from it
"""

import os
import re
import sys
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.base.file_kinds import OwnKind
from raft_lab.base.files import refuse_to_replace, refuse_unwritable, write_whole
from raft_lab.course.quiz.codes import PLACES, PuzzleCode, codes_in, task_name, title_of
from raft_lab.game.personal.kinds import TOPICS
from raft_lab.game.personal.making import PuzzleMaker, Solved
from raft_lab.sim.switches.names import title_of as title_of_rule
from raft_lab.tools.grading.classroom.class_list import ClassList
from raft_lab.tools.grading.classroom.tables import as_csv
from raft_lab.tools.grading.quiz.answers import answer_in
from raft_lab.tools.grading.quiz.owners import HANDOUT, SHEETS, Owners
from raft_lab.tools.grading.quiz.secret import FILE_NAME, Secret, create_secret, read_secret
from raft_lab.tools.grading.quiz.sheets import NAME, sheet
from raft_lab.tools.grading.submissions.names import NOT_IN_NAMES_ON_WINDOWS, allowed_on_windows, plain
from raft_lab.tools.grading.submissions.notebooks import read_notebook

KEY = "key.csv"
MAX_STUDENTS = 5_000

_FOR_EXCEL = "\ufeff"  # without this byte order mark, Excel misreads accents
_NOTEBOOKS = "[!.]*.ipynb"  # macOS leaves hidden files beside the real ones
_MAX_NAME_BYTES = 120
# These are recognized by their headers, also after a spreadsheet has saved them with other separators.
_OWN_HANDOUT = OwnKind("the list of a quiz's sheets", re.compile(r'"?student\b.*[,;\t]"?file\b').match)
_OWN_KEY = OwnKind("the key to a quiz", re.compile(r'"?student\W+task\W+rule that is off').match)


class Sheet(NamedTuple):
    """One student's sheet.

    Attributes:
        student: the student's name in all results.
        file: the notebook.
        puzzles: its puzzles, with their solutions.
        is_new: whether the file was written now, and was not there already.
    """

    student: str
    file: Path
    puzzles: list[Solved]
    is_new: bool


def assign_quiz(class_list: ClassList, out: Path, progress: bool = False) -> list[Sheet]:
    """Write a sheet for each student who has none in `out`, and then the tables for the instructor.

    No sheet is overwritten. So repeating the call completes an interrupted one, or adds a student who came late.

    Args:
        class_list: the students.
        out: the folder of this quiz. If it has no secret, one is generated.
        progress: whether to show a progress bar.

    Raises:
        RaftLabError: `out` cannot be written, or has other notebooks than the unplayed sheets of its secret, or the
            class list is too long or does not tell two students apart, or the locale does not allow a file's name.
    """
    from tqdm import tqdm

    if len(class_list.people) > MAX_STUDENTS:
        raise RaftLabError(f"a quiz can have up to {MAX_STUDENTS:,} students; split the class list")
    names = _file_names(class_list)
    _refuse_narrow_locale(names)
    refuse_unwritable(out / SHEETS, folder=True)
    refuse_to_replace(out / HANDOUT, _OWN_HANDOUT)
    refuse_to_replace(out / KEY, _OWN_KEY)
    secret = secret_in(out)
    owners = Owners(class_list, secret, out)
    present = {owners.student_with(codes[0].owner): (file, codes) for file, codes in _sheets_in(out / SHEETS, secret)}
    (out / SHEETS).mkdir(exist_ok=True)

    maker = PuzzleMaker()
    sheets = []
    interval_s = 0.1 if sys.stderr.isatty() else 60.0  # in a log, each update is a line
    for student in tqdm(class_list.people, disable=not progress, unit=" sheets", mininterval=interval_s):
        if student in present:
            file, codes = present[student]
            sheets.append(Sheet(student, file, [maker.solve(code.puzzle()) for code in codes], is_new=False))
            continue
        tag = owners.tag_of(student)
        puzzles = [maker.make(TOPICS[place - 1], secret.seed(tag, place)) for place in PLACES]
        codes = [secret.sealed(solved.puzzle, tag, place) for place, solved in zip(PLACES, puzzles, strict=True)]
        file = _free_file(out / SHEETS, names[student])
        write_whole(file, sheet(class_list.people[student].name, codes))
        sheets.append(Sheet(student, file, puzzles, is_new=True))

    write_whole(out / HANDOUT, _FOR_EXCEL + as_csv(_handout_rows(sheets, class_list)))
    write_whole(out / KEY, _FOR_EXCEL + as_csv(_key_rows(sheets)), is_private=True)
    return sheets


def sheets_of_others(sheets: list[Sheet], out: Path) -> list[Path]:
    """Return the files in the folder of a quiz that were made for students who are no longer on the class list."""
    return sorted(set((out / SHEETS).glob(_NOTEBOOKS)) - {own.file for own in sheets})


def secret_in(out: Path) -> Secret:
    """Return the secret of a folder, which gets one if it has no notebooks yet."""
    file = out / FILE_NAME
    if not file.exists() or file.stat().st_size == 0:
        if any((out / SHEETS).glob(_NOTEBOOKS)):
            raise RaftLabError(
                f"{out / SHEETS} has notebooks, but there is no {file}. Restore that file, or make the quiz in a "
                "folder of its own"
            )
        out.mkdir(parents=True, exist_ok=True)
        create_secret(file)
    return read_secret(file.parent)


def _sheets_in(folder: Path, secret: Secret) -> Iterator[tuple[Path, list[PuzzleCode]]]:
    """Yield the sheets that an earlier call has written, each with its codes."""
    for file in sorted(folder.glob(_NOTEBOOKS)):
        notebook = read_notebook(file)
        codes = [code for cell in notebook.cells for code in codes_in(cell.source)]
        if [code.place for code in codes] != list(PLACES) or not all(map(secret.has_sealed, codes)):
            raise RaftLabError(f"{file} is not a sheet of this quiz, or was changed. Move it away, and try again")
        if any(answer.lines for place in PLACES if (answer := answer_in(notebook, place))):
            raise RaftLabError(f"{file} has moves in it, which may be a solution. Move it away, and try again")
        yield file, codes


def _file_names(class_list: ClassList) -> dict[str, str]:
    """Return the beginning of each student's file name. The grader recognizes it when the file comes back."""
    namesakes = Counter(plain(person.name) for person in class_list.people.values())
    names = {}
    for student, person in class_list.people.items():
        name = " ".join(NOT_IN_NAMES_ON_WINDOWS.sub(" ", person.name).split()).lstrip(".")
        name = name.encode()[:_MAX_NAME_BYTES].decode(errors="ignore")
        needs_id = namesakes[plain(person.name)] > 1 or not plain(name) or name != person.name
        if needs_id and (ids := class_list.own_ids(student)):
            name = f"{name}_{NOT_IN_NAMES_ON_WINDOWS.sub('-', ids[0][:80])}".lstrip("_")
        names[student] = allowed_on_windows(name)
    return names


def _refuse_narrow_locale(names: dict[str, str]) -> None:
    """Check that Python can write all these file names. Under a locale such as C, it may be limited to ASCII."""
    for student, name in names.items():
        try:
            os.fsencode(name)
        except UnicodeEncodeError:
            raise RaftLabError(
                f"this computer's locale does not allow the name {student} in a file name. "
                "Set the environment variable PYTHONUTF8=1, and run the command again"
            ) from None


def _free_file(folder: Path, name: str) -> Path:
    """Return the file for a new sheet. Its usual name may be taken by the sheet of a student who has left."""
    file = folder / f"{name}_{NAME}.ipynb"
    number = 1
    while file.exists():
        number += 1
        file = folder / f"{name}_{NAME} ({number}).ipynb"
    return file


def _handout_rows(sheets: list[Sheet], class_list: ClassList) -> Iterator[list[str]]:
    """Yield a table for a mail merge: each student's name, IDs and addresses, and file."""
    columns = class_list.id_columns
    yield ["student", *(class_list.header[column] for column in columns), "file"]
    for own in sheets:
        row = class_list.rows[own.student]
        yield [own.student, *(row[column] for column in columns), own.file.name]


def _key_rows(sheets: list[Sheet]) -> Iterator[list[str]]:
    yield ["student", "task", "rule that is off", "start", "goal", "a solution", "odds of guessing"]
    for own in sheets:
        for place, (puzzle, solution, odds) in zip(PLACES, own.puzzles, strict=True):
            level = puzzle.level(title_of(place))
            rule = title_of_rule(level.missing_rule.name) if level.missing_rule else "none"
            words = [rule, level.words.start, level.goal.text, solution, f"1 in {round(1 / odds)}"]
            yield [own.student, task_name(place), *words]
