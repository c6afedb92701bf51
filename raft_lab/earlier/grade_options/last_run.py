"""Remember a command that had its settings as options, so that the next one stops if an option was forgotten."""

import hashlib
import re
from collections import Counter, defaultdict
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from raft_lab.tools.grading.assignment.arithmetic.correcting import corrections_by_mark
from raft_lab.tools.grading.assignment.commands.updating import Facts
from raft_lab.tools.grading.assignment.publishing.last_table import read_grades
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.classroom.tables import number
from raft_lab.tools.grading.json_format import DAMAGE, JsonFormat
from raft_lab.tools.grading.long_lists import listed
from raft_lab.tools.grading.result_keys import grader_version
from raft_lab.tools.grading.submissions.one_student import ME

FORMAT = JsonFormat("raft_lab last run", version=1)
LAST_RUN = "last-run.json"

_MAX_NAMES = 5
_UNKNOWN = "?"
# Version 1.0.0 has left nothing but these words in the remarks of its table. Never reword them.
_OLD_CORRECTION = re.compile(r"([\w-]+): Corrected from ")
_OLD_DEADLINE = re.compile(r"Handed in late( \(.*?\))? and not counted")


class GradingRun(NamedTuple):
    """What a table of grades was made from.

    Attributes:
        work: a hash of each student's code, in the order of the table. It is '' if nothing was handed in.
        corrected: the tasks with a correction, by student.
        corrections_file: the name of the file with these corrections, or '' if that is not known.
        has_deadline: whether there was a deadline.
        has_seed: whether there was a secret seed.
        rules: a hash of each setting that all rows must share, by the words with which a message names it.
    """

    work: dict[str, str]
    corrected: dict[str, list[str]]
    corrections_file: str
    has_deadline: bool
    has_seed: bool
    rules: dict[str, str]

    def text(self) -> str:
        """Return the content of `LAST_RUN`."""
        return FORMAT.text({"run": self._asdict()})

    def of(self, students: list[str]) -> "GradingRun":
        """Return the part that is about some students."""
        return self._replace(
            work={student: digest for student, digest in self.work.items() if student in students},
            corrected={student: tasks for student, tasks in self.corrected.items() if student in students},
        )

    def updated_by(self, part: "GradingRun") -> "GradingRun":
        """Return this run with the rows of a later one."""
        corrected = {student: tasks for student, tasks in self.corrected.items() if student not in part.work}
        return self._replace(
            work=self.work | part.work,
            corrected=corrected | part.corrected,
            corrections_file=self.corrections_file if part.corrections_file in ("", self.corrections_file) else "",
        )


def run_of(facts: Facts, corrections_file: Path | None) -> GradingRun:
    """Return what to remember of this command."""
    settings, students, owners = facts.settings, facts.students(), facts.owners()
    files: defaultdict[str, list[str]] = defaultdict(list)
    for hand_in in facts.hand_ins:
        digests = [_digest(([cell.source for cell in file.cells], file.files)) for file in hand_in.notebooks]
        for student in owners[hand_in.student]:
            files[student] += digests
    corrected = defaultdict(list)
    for student, task in corrections_by_mark(settings, facts.roster, students, facts.course):
        corrected[student].append(task)
    rules = {
        "the tasks": (settings.max_points(facts.course), facts.course.version, settings.program),
        "--seed": settings.seed,
        "--deadline": settings.deadline and settings.deadline.timestamp(),
        "--roster": bool(facts.roster),
        "--latest": settings.counts,
        "--group-work": settings.group_work,
        "--partial-credit": settings.partial_credit,
        "the version of raft_lab or Python": grader_version(),
    }
    return GradingRun(
        work={student: _digest(sorted(files[student])) if student in files else "" for student in students},
        corrected=dict(corrected),
        corrections_file=corrections_file.name if corrections_file else "",
        has_deadline=bool(settings.deadline),
        has_seed=bool(settings.seed),
        rules={name: _digest(value) for name, value in rules.items()},
    )


def _digest(value: object) -> str:
    return hashlib.sha256(ascii(value).encode()).hexdigest()[:16]


def read_last_run(saved: Path, table: Path | None) -> GradingRun | None:
    """Return the run that is remembered in the folder `saved`, or else what the `table` of grades shows of it."""
    with suppress(FileNotFoundError, *DAMAGE):
        content = FORMAT.fields_in((saved / LAST_RUN).read_bytes())
        return GradingRun(**content["run"])
    lines = read_grades(table)
    if not lines:
        return None
    remarks = {line["student"]: line.get("remarks", "") for line in lines}
    return GradingRun(
        work={line["student"]: _UNKNOWN if number(line.get("points", "")) else "" for line in lines},
        corrected={student: _OLD_CORRECTION.findall(text) for student, text in remarks.items()},
        corrections_file="",
        has_deadline=any(map(_OLD_DEADLINE.search, remarks.values())),
        has_seed=False,
        rules={},
    )


def losses(last: GradingRun, now: GradingRun, roster: Roster | None) -> Iterator[str]:
    """Yield each thing that this run would drop from the last one, with the way to keep it."""
    if last.has_seed and not now.has_seed:
        yield "your secret seed. Add --seed."
    if last.has_deadline and not now.has_deadline:
        yield "the deadline. Add --deadline."

    # Deleting a line from the same file is the way to take a correction back.
    is_same_file = bool(last.corrections_file) and last.corrections_file == now.corrections_file
    corrections = [
        f"{student} ({task})"
        for student, tasks in last.corrected.items()
        for task in tasks
        if not any(task in now.corrected.get(name, ()) for name in _names_now(student, roster))
    ]
    if corrections and not is_same_file:
        file = last.corrections_file or "FILE.csv"
        yield f"the corrections for {listed(corrections, _MAX_NAMES)}. Add --corrections {file}."

    if students := [student for student, new_names in _missing(last, now, roster).items() if not new_names]:
        yield f"the grades of {listed(students, _MAX_NAMES)}. Give all submissions, and the same class list if any."


def about_renamed(last: GradingRun, now: GradingRun, roster: Roster | None) -> Iterator[str]:
    """Yield a remark for each student who counts as renamed. That is a guess, since two students' code may be equal."""
    for student, new_names in _missing(last, now, roster).items():
        if new_names:
            yield (
                f"{student} has no files now, and counts as renamed: the same code is new under "
                f"{listed(new_names, _MAX_NAMES)}. If that is wrong, add the files of {student}, and grade again."
            )


def _missing(last: GradingRun, now: GradingRun, roster: Roster | None) -> dict[str, list[str]]:
    """Return the students who would lose their row or their work, each with the new names that have the same code.

    Each new name can account for only one missing student. Any further ones get no names.
    """
    had_work = {name for student, digest in last.work.items() if digest for name in _names_now(student, roster)}
    new_work = {student: digest for student, digest in now.work.items() if digest and student not in had_work}
    unclaimed = Counter(new_work.values())
    missing: dict[str, list[str]] = {}
    for student, digest in last.work.items():
        digests_now = [now.work[name] for name in _names_now(student, roster) if name in now.work]
        is_still_there = any(digests_now) if digest else bool(digests_now)
        if is_still_there or student == ME:  # the row "me" was the instructor's own trial
            continue
        missing[student] = []
        if unclaimed[digest]:
            unclaimed[digest] -= 1
            missing[student] = [name for name in new_work if new_work[name] == digest]
    return missing


def _names_now(student: str, roster: Roster | None) -> list[str]:
    """Return the rows that now get the points of an earlier row. A class list may rename it, or divide a group."""
    on_the_list = roster.owners(student) if roster else []
    return on_the_list or [student]
