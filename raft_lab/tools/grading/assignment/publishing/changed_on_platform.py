"""Notice grades on the platform that we did not give, so that no import replaces them unasked.

An export says neither who gave a grade, nor when it was made. So a grade is ours only if we have written it into an
import, or if it is a 0 for missing work. Any other grade is foreign. It stays known until an export shows a grade that
we wrote afterwards, because a list without it may just be older.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from contextlib import suppress
from pathlib import Path

from raft_lab.tools.grading.classroom.deadlines import is_filled
from raft_lab.tools.grading.classroom.tables import number
from raft_lab.tools.grading.json_format import DAMAGE, JsonFormat

FORMAT = JsonFormat("raft_lab replaceable grades", version=2)  # version 1 also listed foreign grades as ours


class PlatformGrades:
    """What we know about each student's grade on the platform.

    Args:
        saved: the folder in which this is remembered.
        renamed: the new names of students, by the old ones.
    """

    def __init__(self, saved: Path, renamed: Mapping[str, str]) -> None:
        self.file = saved / "replaceable.json"
        self._ours: dict[str, list[str]] = defaultdict(list)  # oldest first
        self._foreign: dict[str, list[str]] = defaultdict(list)
        with suppress(FileNotFoundError, *DAMAGE):
            fields = FORMAT.fields_in(self.file.read_bytes())
            for key, known in (("foreign", self._foreign), ("ours", self._ours)):
                for student in sorted(fields[key], key=lambda student: student in renamed):
                    known[renamed.get(student, student)] = list(map(str, fields[key][student]))

    def see(self, export: Mapping[str, str], without_work: Iterable[str]) -> None:
        """Take in an export's grades. Instructors enter 0 for the students `without_work`, until a late file comes."""
        for student in without_work:
            if not (self._ours[student] or self._foreign[student]):
                self._ours[student].append("0")
        for student, shown in export.items():
            ours, foreign = self._ours[student], self._foreign[student]
            if not is_filled(shown) or any(_are_equal(grade, shown) for grade in foreign):
                continue
            if places := [place for place, grade in enumerate(ours) if _is_shown_as(grade, shown)]:
                del ours[: places[0]]  # these can come back only by hand
                foreign.clear()
            else:
                ours.clear()
                foreign.append(shown)

    def endangered_by(self, student: str, grade: str) -> tuple[str, ...]:
        """Return the foreign grades that an import of this grade might replace."""
        return tuple(foreign for foreign in self._foreign[student] if not _are_equal(foreign, grade))

    def text_after(self, imported: Mapping[str, str]) -> str:
        """Take in the grades of a new import, and return the content of `file`."""
        for student, grade in imported.items():
            if grade not in self._ours[student][-1:]:
                self._ours[student].append(grade)
        return FORMAT.text({"ours": self._ours, "foreign": self._foreign})


def _are_equal(one: str, other: str) -> bool:
    return one == other or (number(one) is not None and number(one) == number(other))


def _is_shown_as(grade: str, shown: str) -> bool:
    """Return whether a platform may show a grade like this. It can be set to fewer decimals, and rounds halves up."""
    value, shown_value = number(grade), number(shown)
    if value is None or shown_value is None:
        return False
    decimals = len(shown.replace(",", ".").partition(".")[2])
    return -0.5 <= round((value - shown_value) * 10.0**decimals, 6) < 0.5
