"""`raft-lab grade FOLDER [DOWNLOAD…]`: bring the grades of an assignment up to date."""

import argparse
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import refuse_unwritable
from raft_lab.base.terminal import own_command, own_name
from raft_lab.cli.grade_news import about_class, about_student, about_upload
from raft_lab.cli.output import say
from raft_lab.tools.grading.assignment.arithmetic.doubts import Decisions
from raft_lab.tools.grading.assignment.commands.autograder import facts_of_upload, grade_upload
from raft_lab.tools.grading.assignment.commands.file_names import GRADES
from raft_lab.tools.grading.assignment.commands.folder import Assignment
from raft_lab.tools.grading.assignment.commands.handed_out import refuse_tasks_that_students_lack
from raft_lab.tools.grading.assignment.commands.old_folders import (
    add_settings_to_quiz,
    convert_old_files,
    converted_settings,
    is_quiz_without_settings,
)
from raft_lab.tools.grading.assignment.commands.updating import SAVED, Machines
from raft_lab.tools.grading.assignment.commands.wrong_folder import (
    is_handed_out,
    refuse_part_of_assignment,
    refuse_students_code,
)
from raft_lab.tools.grading.assignment.publishing.transaction import Transaction
from raft_lab.tools.grading.assignment.settings.settings import SETTINGS_FILE
from raft_lab.tools.grading.assignment.settings.settings_file import has_settings, settings_in
from raft_lab.tools.grading.classroom.dates import read_deadline
from raft_lab.tools.grading.classroom.finding import find_student
from raft_lab.tools.grading.privacy import kept_private, refuse_shared_folder
from raft_lab.tools.grading.submissions.one_student import ME

_NOTHING_CHANGED = "Nothing was changed."


def run(options: argparse.Namespace) -> int:
    """Grade the submissions, write the results, and say what has changed."""
    if options.workers is not None and options.workers < 1:
        raise RaftLabError("--workers must be at least 1")
    if both := set(options.import_anyway).intersection(options.leave_out):
        raise RaftLabError(f"--import-anyway and --leave-out both name {min(both)}. Choose one of them.")
    if is_quiz_without_settings(options.folder):
        say(add_settings_to_quiz(options.folder, options.roster, options.encoding or ""))
    _refuse_wrong_paths(options)
    if _is_autograder(options):
        _grade_for_gradescope(options)
    else:
        _grade_assignment(options)
    return 0


@contextmanager
def opened(folder: Path, encoding: str) -> Iterator[tuple[Assignment, list[str]]]:
    """Provide an assignment, and a list for the lines to print. At the end, commit the changes and print the lines."""
    refuse_part_of_assignment(folder)
    for remark in convert_old_files(folder, encoding):
        say(remark)
    with Transaction(folder / SAVED, home=folder) as transaction:
        for remark in transaction.remarks:
            say(remark)
        lines: list[str] = []
        try:
            refuse_students_code(folder, folder / SAVED)
            yield Assignment(folder, transaction, encoding), lines
        except RaftLabError as error:
            message = str(error).removesuffix(_NOTHING_CHANGED).rstrip()
            space = " " if message.endswith((".", "?")) else "\n"  # otherwise, it may end with something to copy
            raise RaftLabError(f"{message}{space}{_NOTHING_CHANGED}") from None
        transaction.commit()
        say("\n".join(lines))


def _grade_assignment(options: argparse.Namespace) -> None:
    with ExitStack() as after_commit, opened(options.folder, options.encoding or "") as (assignment, lines):
        if options.gradescope:
            refuse_unwritable(options.gradescope, folder=True)
            refuse_shared_folder(options.gradescope)
        if options.roster:
            assignment.replace_class_list(options.roster)
        assignment.take_entries()
        if options.release_answers:
            assignment.release_answers()
        if options.show_solutions:
            assignment.show_solutions()
        facts = assignment.facts(options.downloads, options.student or "", _handed_in(options))
        student = "" if options.student is None else find_student(options.student, facts.roster, facts.students())
        assignment.decide(Decisions(options.import_anyway, options.leave_out, student))
        update = assignment.grade(facts, _machines(options), student, options.gradescope)
        lines += about_student(update, student) if student else about_class(update)
        if options.gradescope:
            after_commit.enter_context(kept_private(options.gradescope))
            lines.append(f"Gradescope's results are in {options.gradescope}.")


def _machines(options: argparse.Namespace) -> Machines:
    return Machines(options.workers, options.dask, without_sandbox=options.without_sandbox)


def _is_autograder(options: argparse.Namespace) -> bool:
    return options.student == ME and bool(options.gradescope)


def _grade_for_gradescope(options: argparse.Namespace) -> None:
    """Grade one upload, and leave the folder as it is."""
    settings = settings_in(converted_settings(options.folder), options.folder / SETTINGS_FILE)
    if settings.quiz:
        raise RaftLabError("each student has their own quiz, so --student needs a name or email address, not me")
    if len(options.downloads) > 1 or options.roster or options.handed_in:
        raise RaftLabError("--student me grades one submission, without --roster and --handed-in")
    course = settings.course(options.folder)
    refuse_tasks_that_students_lack(settings, course, options.folder)
    facts = facts_of_upload(options.downloads[0], settings, course, options.folder)
    results, remarks = grade_upload(facts, options.gradescope, _machines(options))
    say("\n".join([*about_upload(results), *remarks, f"Gradescope's results are in {options.gradescope}."]))


def _handed_in(options: argparse.Namespace) -> str:
    """Return the value of --handed-in, or ''. It gets no time zone, since clocks may change after the deadline."""
    if options.handed_in is None:
        return ""
    if not options.downloads:
        raise RaftLabError("--handed-in says when a file came, so name that file after the assignment's folder.")
    try:
        return read_deadline(options.handed_in).isoformat()
    except RaftLabError:
        raise RaftLabError(f"The time {options.handed_in!r} is not clear. Write it like 2026-10-06T09:30.") from None


# --- Slips ---


def _refuse_wrong_paths(options: argparse.Namespace) -> None:
    """Check that the first path is the assignment. Otherwise, suggest the command that was probably meant."""
    first, downloads = options.folder, options.downloads
    if has_settings(first) and _is_autograder(options):
        return
    for path in downloads:
        if has_settings(path) and has_settings(first):
            raise RaftLabError(
                f"Both {first} and {path} have an {SETTINGS_FILE}. Name only one assignment, and name it first. "
                "If one of these folders is a student's work, delete that file there."
            )
        if is_handed_out(path):
            others = [other for other in (first, *downloads) if other != path]
            raise RaftLabError(f"The assignment's folder comes first: {_command(options, path, *others)}")
    if has_settings(first):
        return
    if first.name == SETTINGS_FILE:
        raise RaftLabError(f"Name the folder, and not its settings: {_command(options, first.parent, *downloads)}")
    if downloads or not first.exists() or (first / SAVED).is_dir():
        raise RaftLabError(no_assignment(first))
    nearby = _assignments_nearby(first)
    command = _command(options, nearby[0] if len(nearby) == 1 else "FOLDER", first)
    raise RaftLabError(
        f"{first} is not an assignment. Begin with the folder that `{own_name()} assign` has made: {command}"
    )


def _command(options: argparse.Namespace, *paths: Path | str) -> str:
    """Return the command with other paths. It keeps the options that say whose work this is, and when it came."""
    flags = {
        "--student": options.student,
        "--handed-in": options.handed_in,
        "--roster": options.roster,
        "--encoding": options.encoding,
    }
    return own_command("grade", *paths, *(word for flag, value in flags.items() if value for word in (flag, value)))


def no_assignment(folder: Path) -> str:
    """Return the message for a path that should be an assignment's folder, but is not."""
    if (folder / SAVED).is_dir() and (folder / GRADES).is_file():
        return f"{folder / SETTINGS_FILE} is missing. Restore it: it has your seed, extensions and corrections."
    problem = f"{folder} has no {SETTINGS_FILE}." if folder.is_dir() else f"There is no folder {folder}."
    if nearby := _assignments_nearby(folder):
        return f"{problem} The assignment's folder comes first. Did you mean {' or '.join(map(str, nearby))}?"
    example = own_command("assign", "hw1" if folder.is_file() else folder, "--lessons", "01")
    return f"{problem} Make the assignment first, as in: {example}"


def _assignments_nearby(path: Path) -> list[Path]:
    """Return the assignments in the current folder or beside a path."""
    patterns = (SETTINGS_FILE, f"*/{SETTINGS_FILE}")
    files = [file for place in (path.parent, Path()) for pattern in patterns for file in place.glob(pattern)]
    return sorted({file.resolve(): file.parent for file in files if is_handed_out(file.parent)}.values())
