"""Notice grades that the instructor has changed on the platform, so that the next import does not undo that.

An export does not say who gave a grade. So we remember the grades that an import may replace: those that we have
offered, and those that the class list had whenever our own grade was new. The command has named the latter.
"""

from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path

from raft_lab.tools.grading.assignment.publishing.transaction import Transaction
from raft_lab.tools.grading.classroom.tables import number
from raft_lab.tools.grading.json_format import DAMAGE, JsonFormat

FORMAT = JsonFormat("raft_lab replaceable grades", version=1)
_FILE = "replaceable.json"


def changed_on_platform(transaction: Transaction, saved: Path, grades: Mapping[str, tuple[str, str]]) -> list[str]:
    """Return the students whose grade has changed on the platform, while ours has not. Stage what to remember.

    Args:
        transaction: will publish the gradebook.
        saved: the folder in which the grades are remembered.
        grades: each student's grade in the class list, and ours.
    """
    replaceable = _read(saved / _FILE)  # each student's list ends with our latest grade
    changed = []
    for student, (present, ours) in grades.items():
        known = replaceable.setdefault(student, [])
        if known[-1:] != [ours]:
            known += [present, ours]
        elif number(present) is not None and not any(_is_shown_as(grade, present) for grade in known):
            changed.append(student)
    transaction.write(saved / _FILE, FORMAT.text({"grades": replaceable}))
    return changed


def _is_shown_as(grade: str, shown: str) -> bool:
    """Return whether a platform may show a grade like this. It can be set to round to fewer decimals."""
    value, shown_value = number(grade), number(shown)
    if value is None or shown_value is None:
        return False
    decimals = len(shown.replace(",", ".").partition(".")[2])
    return round(abs(value - shown_value) * 10.0**decimals, 6) <= 0.5


def _read(file: Path) -> dict[str, list[str]]:
    with suppress(FileNotFoundError, *DAMAGE):
        grades = FORMAT.fields_in(file.read_bytes())["grades"]
        return {student: list(map(str, known)) for student, known in grades.items()}
    return {}
