"""Notice grades on the platform that we did not give, so that no import replaces them unasked.

An export does not say who gave a grade. So we remember each student's grades that an import may replace, oldest
first: a 0 for missing work, and those that we have offered. Once an export shows one of them, the
earlier ones can come back only by hand.
"""

from collections.abc import Collection, Iterable, Mapping
from contextlib import suppress
from pathlib import Path

from raft_lab.base.values import FrozenMap
from raft_lab.tools.grading.assignment.publishing.transaction import Transaction
from raft_lab.tools.grading.classroom.deadlines import is_filled
from raft_lab.tools.grading.classroom.tables import number
from raft_lab.tools.grading.json_format import DAMAGE, JsonFormat

FORMAT = JsonFormat("raft_lab replaceable grades", version=1)
_FILE = "replaceable.json"


def changed_on_platform(
    transaction: Transaction,
    saved: Path,
    grades: Mapping[str, tuple[str, str]],
    without_work: Iterable[str],
    renamed: Mapping[str, str] = FrozenMap(),
    held_back: Collection[str] = (),
) -> list[str]:
    """Return the students who have a grade on the platform that we must not replace. Stage what to remember.

    Args:
        transaction: will publish the gradebook.
        saved: the folder in which the grades are remembered.
        grades: each student's grade in the class list, and ours.
        without_work: the students who have handed in nothing. Instructors enter 0 for them, until a late file comes.
        renamed: the new names of students, by the old ones.
        held_back: the students whose grades we do not offer now, for another reason.
    """
    replaceable = _read(saved / _FILE)
    for old, new in renamed.items():
        if old in replaceable:
            replaceable[new] = replaceable.pop(old)
    for student in without_work:
        replaceable.setdefault(student, ["0"])
    changed = []
    for student, (present, ours) in grades.items():
        known = replaceable.setdefault(student, [])
        if ours not in known[-1:] and student not in held_back:
            known.append(ours)
        if places := [place for place, grade in enumerate(known) if _is_shown_as(grade, present)]:
            del known[: places[0]]
        elif is_filled(present) and not _is_shown_as(ours, present):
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
