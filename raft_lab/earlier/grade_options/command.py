"""`raft-lab grade SUBMISSIONS --out …`: the options give the settings, and name the outputs."""

import argparse
import os
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import refuse_unwritable
from raft_lab.base.terminal import own_name
from raft_lab.cli.argument_types import comma_separated
from raft_lab.cli.grade_news import changed_grades
from raft_lab.cli.output import say
from raft_lab.earlier.grade_options.summary import summary
from raft_lab.earlier.grade_options.without_folder import GradeOutcome, GradeRequest, published
from raft_lab.tools.grading.assignment.commands.updating import CHANGES, SKIPPED, Facts, Machines
from raft_lab.tools.grading.assignment.publishing.outputs import CLASS_PAGE, Outputs
from raft_lab.tools.grading.assignment.received.downloads import Download
from raft_lab.tools.grading.assignment.received.hand_ins import hand_ins
from raft_lab.tools.grading.assignment.settings.settings import Settings, level_numbers
from raft_lab.tools.grading.classroom.class_list import Platform
from raft_lab.tools.grading.classroom.corrections import read_corrections
from raft_lab.tools.grading.classroom.dates import read_deadline, zoned
from raft_lab.tools.grading.classroom.deadlines import is_filled, missing_from_download
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.quiz.handing_out import KEY
from raft_lab.tools.grading.quiz.owners import HANDOUT
from raft_lab.tools.grading.quiz.secret import FILE_NAME, read_secret
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.reporting import gradebook
from raft_lab.tools.grading.reporting.gradebook_column import TITLE_IN_FILE_NAME, column_for
from raft_lab.tools.grading.sandbox.fork_server import NOT_HERE

_NOT_FOR_A_QUIZ = ("tasks", "exercises", "lessons", "program", "levels", "seed", "group_work", "keep", "dask")


def run(options: argparse.Namespace) -> None:
    """Fill in the settings from the options, and grade with them."""
    _check_options(options)
    settings = Settings(
        lessons=tuple(options.lessons or ()),
        exercises=tuple(comma_separated(options.exercises or "")),
        seed=int(options.seed),
        # Platforms' times have no zone. With these options, they are in that of this computer.
        deadline=zoned(read_deadline(options.deadline)).astimezone() if is_filled(options.deadline) else None,
        class_list=str(options.roster or ""),
        counts="latest" if options.latest else "best",
        group_work=options.group_work,
        own_tasks=str(options.tasks or ""),
        program=tuple(options.program),
        levels=level_numbers(options.levels),
        partial_credit=options.partial_credit,
        quiz=bool(options.quiz),
    )
    has_chosen = options.lessons is not None or options.exercises is not None
    if has_chosen and not (settings.lessons or settings.exercises or settings.program or settings.quiz):
        raise RaftLabError("name at least one exercise")
    course = settings.course(Path())
    if options.corrections:
        settings = replace(settings, corrections=read_corrections(options.corrections, course))
    _grade(options.folder, settings, course, options.quiz or Path(), options)


def _grade(submissions: Path, settings: Settings, course: Course, home: Path, options: argparse.Namespace) -> None:
    """Grade the submissions, write the files that the options ask for, and print a summary. `Facts` explains `home`."""
    tasks = settings.assigned(course)
    request = GradeRequest(submissions, _outputs_in(options), options.student or "", options.keep, options.corrections)
    _check_outputs(options, request)
    roster = _read_roster(options)
    download = Download(submissions, request.student, worksheets=tuple(_given(options.roster)))
    facts = Facts(settings, course, hand_ins([download], course, tasks, settings.program, roster), home)
    machines = Machines(1 if request.student else options.workers, options.dask, shows_progress=not request.student)
    with published(facts, request, machines) as outcome:
        say("\n".join(_report(outcome, facts, request)))


def _outputs_in(options: argparse.Namespace) -> Outputs:
    """Return the files and folders that the options ask for."""
    return Outputs(
        table=options.out,
        reports=options.reports,
        mistakes=options.failures,
        gradescope=options.gradescope,
        gradebook=options.gradebook,
        feedback=options.feedback,
        title=options.gradebook.stem if options.gradebook else "",
        is_for_excel=bool(options.roster),
    )


# --- Checks. Grading can take hours, so they come first. ---


def _check_options(options: argparse.Namespace) -> None:
    if os.name != "posix" and not (options.dask or options.quiz):
        raise RaftLabError(NOT_HERE)
    if options.handed_in is not None:
        raise RaftLabError(
            f"--handed-in needs an assignment's folder, which remembers the time; see `{own_name()} assign`"
        )
    if options.partial_credit and not options.program:
        raise RaftLabError("--partial-credit is for programs: name the file to run, as in --program raft.py")
    if not options.quiz:
        return
    if not options.roster:
        raise RaftLabError("--quiz needs --roster CLASS.csv, to check that each student has handed in their own sheet")
    for name in _NOT_FOR_A_QUIZ:
        if getattr(options, name):
            raise RaftLabError(f"--{name.replace('_', '-')} does not apply to a quiz; leave it out")
    read_secret(options.quiz)


def _given(*paths: Path | None) -> list[Path]:
    return [path for path in paths if path is not None]


def _check_outputs(options: argparse.Namespace, request: GradeRequest) -> None:
    """Check that everything can be written, and that no output would replace an input or another output."""
    files = _given(options.out, options.failures, options.gradebook)
    inputs = _given(options.roster, options.corrections, options.tasks, options.quiz)
    if options.quiz and options.quiz.is_dir():
        inputs += [file for name in (FILE_NAME, KEY, HANDOUT) if (file := options.quiz / name).exists()]
    if request.submissions.is_file():
        inputs.append(request.submissions)
    written = {file.resolve() for file in files}
    if len(written) < len(files) or any(file.resolve() in written for file in inputs):
        raise RaftLabError("two options name the same file, which would be overwritten")
    for file in files:
        refuse_unwritable(file)
    for folder in _given(options.reports, options.gradescope, options.feedback, options.keep, request.results_folder()):
        refuse_unwritable(folder, folder=True)


def _read_roster(options: argparse.Namespace) -> Roster | None:
    """Read the class list, and check that it has what other options need."""
    roster = Roster(options.roster, encoding=options.encoding or "") if options.roster else None
    if options.gradebook:
        if not roster:
            raise RaftLabError("--gradebook needs --roster CLASS.csv, because it uses the same columns")
        column_for(roster, options.gradebook.stem, TITLE_IN_FILE_NAME)
    if options.feedback and not (roster and roster.platform is Platform.MOODLE):
        raise RaftLabError("--feedback needs --roster with the grading worksheet of this assignment in Moodle")
    if options.group_work and not (roster and roster.groups):
        raise RaftLabError("--group-work needs --roster CLASS.csv with a column Group")
    return roster


# --- What is printed. Instructors' scripts may read these lines. ---


def _report(outcome: GradeOutcome, facts: Facts, request: GradeRequest) -> Iterator[str]:
    results, roster, outputs = outcome.results, facts.roster, request.outputs
    folder = request.results_folder()
    yield results.graded_with
    yield from _about_places(outputs)
    if roster and outputs.gradebook:
        yield from gradebook.remarks(roster, results.handed_in(), outputs.title, TITLE_IN_FILE_NAME)
    if roster:
        yield from roster.about_the_encoding()
    yield from outcome.remarks
    if folder and facts.handed_in.skipped and not request.student:
        yield f"All skipped files are listed in {folder / SKIPPED}."
    unmatched = [result.student for result in results.results if roster and result.student not in roster.rows]
    if unmatched:
        yield (
            f"These names match no student on the class list, or several: {', '.join(unmatched)}. "
            "Rename their files or folders to an ID or email address from the list."
        )
    yield summary(results, unmatched=bool(unmatched), lost=missing_from_download(results, roster))
    if folder and not outcome.changes.is_first:
        yield from changed_grades(outcome.changes.students, folder / CHANGES)


def _about_places(outputs: Outputs) -> Iterator[str]:
    if outputs.table:
        yield f"Points are in {outputs.table}."
    if outputs.mistakes:
        yield f"The list of mistakes is in {outputs.mistakes}."
    if outputs.reports:
        yield f"The reports are in {outputs.reports / CLASS_PAGE}."
    if outputs.gradescope:
        yield f"Gradescope's results are in {outputs.gradescope}."
    if outputs.gradebook:
        yield f"The file to import into Canvas or Moodle is {outputs.gradebook}."
    if outputs.feedback:
        yield f"To return the students' reports, zip {outputs.feedback} and upload it to Moodle as feedback files."
