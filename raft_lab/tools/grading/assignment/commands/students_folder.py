"""Tell what students were given from what they have added. The answer is saved, so `students/` may go."""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from raft_lab.base.files import Unreadable
from raft_lab.base.values import FrozenMap
from raft_lab.tools.grading.assignment.arithmetic.gaps import lines_in
from raft_lab.tools.grading.assignment.publishing.transaction import Transaction
from raft_lab.tools.grading.json_format import DAMAGE, JsonFormat
from raft_lab.tools.grading.submissions.forms import code_cells
from raft_lab.tools.grading.written.wording import Wording, wording_in

FORMAT = JsonFormat("raft_lab students' folder", version=1)
RECORD = "students.json"


class StudentsFolder(NamedTuple):
    """What the folder for students has.

    Attributes:
        files: the names of its files.
        lines: those above the written questions in its notebooks.
        wording: what the instructor has added to these questions.
    """

    files: Sequence[str] = ()
    lines: Sequence[str] = ()
    wording: Wording = FrozenMap()

    @classmethod
    def read(cls, folder: Path, saved: Path, questions: Mapping[str, str]) -> "StudentsFolder":
        """Read the `folder`. If its notebooks are gone, return what an earlier command has `saved`."""
        notebooks = list(folder.glob("*.ipynb"))
        if not notebooks:
            with suppress(FileNotFoundError, *DAMAGE):
                fields = FORMAT.fields_in((saved / RECORD).read_bytes())
                return cls(*(fields[name] for name in cls._fields))
        lines: set[str] = set()
        for file in notebooks if questions else ():
            with suppress(Unreadable, OSError):
                lines |= {line for cell in code_cells(file.name, file.read_bytes()) for line in lines_in(cell.above)}
        files = sorted({file.name for file in folder.rglob("*")})
        return cls(files, sorted(lines), wording_in(folder, questions) if questions else {})

    def save(self, transaction: Transaction, saved: Path) -> None:
        """Stage these facts for later commands."""
        transaction.write(saved / RECORD, FORMAT.text(self._asdict()))
