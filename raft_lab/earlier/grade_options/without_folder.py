"""Grade with settings from the command's options, and write to the places that they name.

There is no assignment's folder, so nothing keeps the downloads. What the next command must know is beside the most
important output: for grades.csv, it is in grades.results/.
"""

import os
import sys
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.base.words import names, printable
from raft_lab.earlier.grade_options.last_run import LAST_RUN, GradingRun, about_renamed, losses, read_last_run, run_of
from raft_lab.earlier.grade_options.origins import Origins
from raft_lab.tools.grading.assignment.commands.updating import (
    CHANGES,
    SAVED,
    SKIPPED,
    Facts,
    Machines,
    marks_for,
    name_in_table,
    remarks_on,
    remarks_on_uncertain_marks,
)
from raft_lab.tools.grading.assignment.publishing.changes import Changes, record_changes
from raft_lab.tools.grading.assignment.publishing.outputs import BYTE_ORDER_MARK, Outputs, stage
from raft_lab.tools.grading.assignment.publishing.transaction import Transaction
from raft_lab.tools.grading.assignment.settings.settings_text import text_of
from raft_lab.tools.grading.classroom.deadlines import as_text
from raft_lab.tools.grading.classroom.finding import students_meant
from raft_lab.tools.grading.grader import Marked
from raft_lab.tools.grading.reporting import gradebook
from raft_lab.tools.grading.results import Result
from raft_lab.tools.grading.scores import ScoredResults
from raft_lab.tools.grading.submissions.names import file_name

_LAST_SETTINGS = "last-settings.toml"
_ONLY_A_RECORD = "# The options of the last `raft-lab grade`. Editing this file has no effect. Keep it private."


class GradeRequest(NamedTuple):
    """What the options say besides the settings.

    Attributes:
        submissions: the folder or file with the students' work.
        outputs: what to write.
        student: the only student to grade, or ''.
        keep: another folder for the marks.
        corrections: the file that the corrections came from.
    """

    submissions: Path
    outputs: Outputs
    student: str = ""
    keep: Path | None = None
    corrections: Path | None = None

    def results_folder(self) -> Path | None:
        """Return where this run is remembered. For one student without a table, that must be an existing folder."""
        output = self.outputs.main
        assert output is not None
        folder = output.with_suffix(".results") if output.name else output / "grades.results"
        if self.keep and folder.parent.exists() and not os.access(folder.parent, os.W_OK):
            return self.keep
        if self.student and not self.outputs.table and not folder.exists():
            return None
        return folder


class GradeOutcome(NamedTuple):
    """The results of the students who were graded, how they have changed, and remarks for the instructor."""

    results: ScoredResults
    changes: Changes
    remarks: list[str]


@contextmanager
def published(facts: Facts, request: GradeRequest, machines: Machines) -> Iterator[GradeOutcome]:
    """Grade, and write the outputs. Ctrl-C then waits for the end of the context, so the caller can list the changes.

    Raises:
        RaftLabError: the outputs would lose a correction, a seed, a deadline or a row.
    """
    lasting = request.results_folder()
    with ExitStack() as stack:
        folder = lasting or Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="raft-lab-")))
        transaction = stack.enter_context(Transaction(folder / SAVED))
        outcome = _staged(facts, request, machines, transaction, folder, marks_folder=request.keep or lasting)
        transaction.commit()
        yield outcome._replace(remarks=[*transaction.remarks, *outcome.remarks])


def _staged(
    facts: Facts,
    request: GradeRequest,
    machines: Machines,
    transaction: Transaction,
    folder: Path,
    marks_folder: Path | None,
) -> GradeOutcome:
    outputs, saved = request.outputs, folder / SAVED
    last = read_last_run(saved, outputs.table) if outputs.main and outputs.main.exists() else None
    if request.student:
        facts = _for_one_student(facts, request, last)
    remarks = [*_about_settings(facts), *remarks_on(facts)]
    students = _with_work(facts) if request.student else facts.students()
    run = run_of(facts, request.corrections).of(students)
    others: dict[str, Result] = {}
    origins = Origins(outputs, students if request.student else None)
    # If another command has overwritten the main output, `last` no longer describes it.
    is_outdated = origins.is_from_another_command(outputs.main)
    if last and not is_outdated:
        replaced = last.of(students) if request.student else last
        _refuse_losses(outputs.main, replaced, run, facts, folder)
        remarks += about_renamed(replaced, run, facts.roster)
        if request.student and (others := _other_rows(last, run, facts, request, saved)):
            run = last.updated_by(run)
    for output, replaced in origins.replaced_runs():
        _refuse_losses(output, replaced, run, facts)
        remarks += [remark for remark in about_renamed(replaced, run, facts.roster) if remark not in remarks]
    remarks += origins.remarks()
    if not request.student:  # now, so that the instructor can still stop the command
        sys.stderr.writelines(f"{printable(remark)}\n" for remark in remarks)

    marked, about_marking = marks_for(facts, marks_folder, machines, students if request.student else ())
    about_marking += remarks_on_uncertain_marks(facts, marked)
    results = facts.scored(marked.results)
    results = replace(results, results=tuple(result for result in results.results if result.student in students))
    if facts.roster and outputs.gradebook:
        results = gradebook.as_on_platform(facts.roster, results, outputs.title)
    only = students if others else None
    changes = record_changes(
        transaction, results, facts.settings, saved=saved, log=folder / CHANGES, table=outputs.table, only=only
    )

    rows = others | {result.student: result for result in results.results}
    # The saved rows lack the accounts of their points, which no table or page needs.
    table = replace(results, results=tuple(rows[student] for student in run.work))  # type: ignore[misc]
    student = students[0] if request.student else ""
    about_pages = stage(transaction, outputs, table, facts.roster, student, only=students if student else ())
    origins.stage(transaction, run)
    _remember(transaction, folder, run, results, facts, request)
    if marks_folder and not facts.settings.quiz:
        for result in _before_corrections(facts, marked):
            transaction.write(marks_folder / _json_name(result.student), result.text())
    about_seed = _about_seed(facts, last, run)
    remarks = [*about_pages, *remarks, *about_marking, *about_seed, *results.remarks, *changes.remarks]
    return GradeOutcome(results, changes._replace(is_first=changes.is_first or is_outdated), remarks)


def _about_settings(facts: Facts) -> Iterator[str]:
    if deadline := facts.settings.deadline:
        yield f"Files that came after {as_text(deadline)} do not count. This is the local time of this computer."


def _about_seed(facts: Facts, last: GradingRun | None, run: GradingRun) -> Iterator[str]:
    if not run.has_seed and not facts.settings.quiz:
        yield "The seed is the public one, so students could try the very same cases. Add --seed with a secret number."
    elif last and last.has_seed and last.rules["--seed"] != run.rules["--seed"]:
        yield "The seed differs from that of the last run."


def _refuse_losses(
    output: Path | None, last: GradingRun, run: GradingRun, facts: Facts, folder: Path | None = None
) -> None:
    """Stop if the `output` would lose something of the `last` run, whose settings may be in `folder`."""
    lost = list(losses(last, run, facts.roster))
    if not lost:
        return
    lines = [f"{output} would lose:", *(f"  {loss}" for loss in lost)]
    if folder and (folder / _LAST_SETTINGS).exists():
        lines.append(f"The last settings are in {folder / _LAST_SETTINGS}.")
    lines.append(f"If you do want that, rename {output} first, or write to another place. Nothing was changed.")
    raise RaftLabError("\n".join(lines))


# --- One student ---


def _for_one_student(facts: Facts, request: GradeRequest, last: GradingRun | None) -> Facts:
    """File the work under the student's name in the table, and leave out the corrections for the other rows."""
    roster, asked = facts.roster, request.student
    known = list(last.work) if last else []
    student = name_in_table(asked, roster, known, [request.submissions])
    if student not in _with_work(facts):
        renamed = [replace(hand_in, student=student) for hand_in in facts.hand_ins]
        facts = facts._replace(handed_in=facts.handed_in._replace(by_student={student: renamed}))

    own = _with_work(facts)
    corrections = []
    for correction in facts.settings.corrections:
        meant = students_meant(correction.student, roster, [*known, *own])
        if len(meant) != 1 or meant[0] in own:  # an unclear name stays, and stops the command later
            corrections.append(correction)
    return facts._replace(settings=replace(facts.settings, corrections=tuple(corrections)))


def _with_work(facts: Facts) -> list[str]:
    """Return the students who get points for the hand-ins. Those who handed in come before the rest of their group."""
    students = dict.fromkeys(student for owners in facts.owners().values() for student in owners)
    return sorted(students, key=lambda student: student not in facts.handed_in.by_student)


def _other_rows(
    last: GradingRun, run: GradingRun, facts: Facts, request: GradeRequest, saved: Path
) -> dict[str, Result]:
    """Return the saved results of the students who are not graded now, if the new row fits into their table."""
    files = {student: saved / "rows" / _json_name(student) for student in last.work if student not in run.work}
    if not files:
        return {}
    if not last.rules or not all(file.exists() for file in files.values()):
        reason = "their results were not saved"
    elif different := [name for name in run.rules if run.rules[name] != last.rules.get(name)]:
        reason = f"this command differs from theirs in {names(different)}"
    elif facts.settings.group_work:
        reason = "a group's grade depends on the work of all its members"
    else:
        return {student: Result.load(file) for student, file in files.items()}
    raise RaftLabError(
        f"{request.outputs.main} has other students, too. One row cannot be updated, because {reason}. "
        "Grade the whole class, or write to another place. Nothing was changed."
    )


# --- What is saved ---


def _json_name(student: str) -> str:
    return f"{file_name(student)}.json"


def _remember(
    transaction: Transaction, folder: Path, run: GradingRun, results: ScoredResults, facts: Facts, request: GradeRequest
) -> None:
    transaction.write(folder / SAVED / LAST_RUN, run.text())
    for result in results.results:
        transaction.write(folder / SAVED / "rows" / _json_name(result.student), result.text())
    if len(run.work) > len(results.results):  # the other files are about the whole class
        return
    if facts.handed_in.skipped or (folder / SKIPPED).exists():
        transaction.write(folder / SKIPPED, BYTE_ORDER_MARK + facts.handed_in.skipped_table())
    outputs = request.outputs
    for_students = filter(None, (outputs.reports, outputs.feedback, outputs.gradescope, request.submissions))
    may_reach_students = any(folder.resolve().is_relative_to(place.resolve()) for place in for_students)
    if not may_reach_students:  # the settings contain the seed
        lines = [line for line in text_of(facts.settings).split("\n") if line and not line.startswith("#")]
        transaction.write(folder / _LAST_SETTINGS, "\n".join([_ONLY_A_RECORD, *lines, ""]))


def _before_corrections(facts: Facts, marked: Marked) -> Iterator[Result]:
    """Yield the result for each name on the submissions, as instructors' scripts expect it in grades.results/."""
    settings = replace(facts.settings, corrections=(), partial_credit=False, group_work=False)
    facts = facts._replace(settings=settings)
    rows = {result.student: result for result in facts.scored(marked.results).results}
    for name, owners in facts.owners().items():
        row = rows[owners[0]]
        own = [result for result in marked.results if result.student == name]
        is_plain = len(own) == 1 and not row.has_uncounted_files
        yield replace(own[0] if is_plain else row, student=name, remarks=())
