"""`raft-lab grade`: read the submissions, grade them, and write the results. See also `grade_arguments.py`."""

import argparse
import contextlib
import os
import signal
import sys
import tempfile
import threading
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import Executor, ProcessPoolExecutor
from dataclasses import replace
from multiprocessing import Process, active_children, get_context, parent_process
from pathlib import Path
from typing import NamedTuple

from raft_lab import __version__
from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import refuse_unwritable, write_whole
from raft_lab.base.terminal import pip_install
from raft_lab.cli.argument_types import DEFAULT_LEVELS, comma_separated
from raft_lab.cli.grade_summary import summary
from raft_lab.cli.output import say
from raft_lab.tools.grading.classroom.corrections import corrected
from raft_lab.tools.grading.classroom.deadlines import extensions, in_time, local_time, missing_from_download, unchecked
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.grader import grade, known_names
from raft_lab.tools.grading.levels.confined import unprotected_programs
from raft_lab.tools.grading.marks.uncounted import remarks_on_capstone
from raft_lab.tools.grading.marks.unknown_tasks import unknown_tasks_of_class
from raft_lab.tools.grading.own.loading import course_of
from raft_lab.tools.grading.own.trial import try_before_grading
from raft_lab.tools.grading.quiz.handing_out import KEY
from raft_lab.tools.grading.quiz.marking import QUIZ, grade_quiz
from raft_lab.tools.grading.quiz.owners import HANDOUT, Owners
from raft_lab.tools.grading.quiz.secret import FILE_NAME, read_secret
from raft_lab.tools.grading.register import LEVEL_OF, Course
from raft_lab.tools.grading.reporting.outdated import tidy, write_page
from raft_lab.tools.grading.reporting.reports import page_name, student_page, write_gradescope, write_reports
from raft_lab.tools.grading.results import Results
from raft_lab.tools.grading.sandbox.fork_server import NOT_HERE
from raft_lab.tools.grading.sandbox.sandbox import unprotected
from raft_lab.tools.grading.submissions.folders import Folders
from raft_lab.tools.grading.submissions.names import file_name
from raft_lab.tools.grading.submissions.submission import Submission, refuse_packed_class, submission_of, submissions

_BYTE_ORDER_MARK = "\ufeff"
_FEEDBACK_PAGE = "report.html"
_NOT_FOR_A_QUIZ = ("tasks", "exercises", "lessons", "program", "levels", "seed", "group_work", "keep", "dask")


def run(options: argparse.Namespace) -> int:
    """Grade the submissions, write the requested files, and print a summary."""
    # Grading can take hours, so everything that can be checked is checked first.
    _check_options(options)
    if options.quiz:
        return _run_quiz(options)
    course = course_of(options.tasks)
    exercises = known_names(_requested_exercises(options, course), course)
    try_before_grading(options.tasks, exercises, options.seed)
    saved_results = _folder_for_saved_results(options)
    _check_outputs(options, saved_results)
    on_time, roster, remarks = _collect(options, course)
    remarks += remarks_on_capstone(on_time, exercises, course)
    results, missing_limits = _grade_all(on_time, exercises, course, saved_results, options)
    if missing_limits:
        remarks.append(_warning_about_sandbox(missing_limits, options))
    _publish(results, roster, remarks, options)
    return 0


def _run_quiz(options: argparse.Namespace) -> int:
    """Grade a quiz. That takes seconds, so it needs neither workers nor saved results."""
    if not options.roster:
        raise RaftLabError("--quiz needs --roster CLASS.csv, to check that each student has handed in their own sheet")
    for name in _NOT_FOR_A_QUIZ:
        if getattr(options, name):
            raise RaftLabError(f"--{name.replace('_', '-')} does not apply to a quiz; leave it out")
    secret = read_secret(options.quiz)
    _check_outputs(options, saved_results=None)
    on_time, roster, remarks = _collect(options, QUIZ)
    assert roster is not None
    owners = Owners(roster, secret, options.quiz if options.quiz.is_dir() else options.quiz.parent)
    results = grade_quiz(on_time, owners, roster, progress=options.student is None)
    _publish(results, roster, [*remarks, *owners.remarks()], options)
    return 0


def _collect(options: argparse.Namespace, course: Course) -> tuple[list[Submission], Roster | None, list[str]]:
    """Return the submissions with their late files marked, the class list, and remarks for the instructor."""
    roster = _read_roster(options)
    if options.corrections:
        corrected(Results((), course), options.corrections)  # this finds mistakes in the file
    deadline = local_time(options.deadline, deadline=True)

    handed_in, remarks_about_files = _read_submissions(options, roster, course)
    if roster:
        # Some students on the list may have the same name. None of them must get the work of another.
        roster = roster.among(submission.student for submission in handed_in)
    remarks = list(_remarks_before_grading(handed_in, remarks_about_files, deadline, roster))
    remarks += unknown_tasks_of_class(handed_in, course)
    if not options.student:
        sys.stderr.writelines(f"{remark}\n" for remark in remarks)  # now, so that the instructor can still stop it
    return [in_time(submission, deadline, roster, options.latest) for submission in handed_in], roster, remarks


# --- Options ---


def _check_options(options: argparse.Namespace) -> None:
    if os.name != "posix" and not (options.dask or options.quiz):
        raise RaftLabError(NOT_HERE)
    if not _outputs(options):
        raise RaftLabError("choose what to write: --out grades.csv, --reports FOLDER, --failures or --gradescope")
    if options.workers is not None and options.workers < 1:
        raise RaftLabError("--workers must be at least 1")
    if options.partial_credit and not options.program:
        raise RaftLabError("--partial-credit is for programs: name the file to run, as in --program raft.py")
    if options.seed < 0:
        raise RaftLabError("--seed must not be negative")


def _given(*paths: Path | None) -> list[Path]:
    return [path for path in paths if path is not None]


def _outputs(options: argparse.Namespace) -> list[Path]:
    """Return the files and folders that the user has asked for, the most important first."""
    return _given(
        options.out, options.reports, options.failures, options.gradescope, options.gradebook, options.feedback
    )


def _output_files(options: argparse.Namespace) -> list[Path]:
    return _given(options.out, options.failures, options.gradebook)


def _folder_for_saved_results(options: argparse.Namespace) -> Path | None:
    """Return where results are kept between runs: at --keep, or else next to the most important output.

    Return None if they are not kept. That is the case with --student, unless --keep or --out is given, too.
    """
    if options.keep:
        return Path(options.keep)
    if options.student is not None and not options.out:
        return None
    output = _outputs(options)[0]
    if not output.name:  # the current folder
        return output / "grades.results"
    return output.with_suffix(".results")


def _check_outputs(options: argparse.Namespace, saved_results: Path | None) -> None:
    """Check that everything can be written, and that no output would replace an input or another output."""
    _refuse_same_file_twice(options)
    for file in _output_files(options):
        refuse_unwritable(file)
    for folder in _given(options.reports, options.gradescope, options.feedback, saved_results):
        refuse_unwritable(folder, folder=True)


def _refuse_same_file_twice(options: argparse.Namespace) -> None:
    inputs = _given(options.roster, options.corrections, options.tasks, options.quiz)
    if options.quiz and options.quiz.is_dir():
        inputs += [file for name in (FILE_NAME, KEY, HANDOUT) if (file := options.quiz / name).exists()]
    if options.folder.is_file():  # the submissions are a zip file or a single notebook
        inputs.append(options.folder)
    outputs = [file.resolve() for file in _output_files(options)]
    if len(set(outputs)) < len(outputs) or any(file.resolve() in outputs for file in inputs):
        raise RaftLabError("two options name the same file, which would be overwritten")


def _read_roster(options: argparse.Namespace) -> Roster | None:
    """Read the class list, and check that it has what other options need."""
    roster = Roster(options.roster) if options.roster else None
    if options.gradebook and not roster:
        raise RaftLabError("--gradebook needs --roster CLASS.csv, because it uses the same columns")
    if options.feedback and not (roster and roster.platform == "Moodle"):
        raise RaftLabError("--feedback needs --roster with the grading worksheet of this assignment in Moodle")
    if options.group_work and not (roster and roster.groups):
        raise RaftLabError("--group-work needs --roster CLASS.csv with a column Group")
    return roster


def _requested_exercises(options: argparse.Namespace, course: Course) -> list[str] | None:
    """Return the names of the exercises or levels to grade. None means the course's default ones."""
    if options.program:
        return _requested_levels(options)
    if options.levels:
        raise RaftLabError("--levels is for programs: name the file to run, as in --program raft.py")
    if options.exercises is None and options.lessons is None:
        return None
    exercises = comma_separated(options.exercises or "")
    lessons = course.chosen(options.lessons) if options.lessons else []
    for lesson in lessons:
        of_lesson = [task.name for task in course.tasks_of(lesson)]
        if set(exercises).isdisjoint(of_lesson):  # otherwise, --exercises has chosen among them
            exercises += of_lesson
    return exercises


def _requested_levels(options: argparse.Namespace) -> list[str]:
    has_options_for_notebooks = options.exercises or options.lessons
    has_folder_in_name = any("/" in name for name in options.program)
    if has_options_for_notebooks or has_folder_in_name:
        raise RaftLabError("--program takes a file's name without folders, and --levels instead of exercises")
    numbers = (options.levels or DEFAULT_LEVELS).split(",")
    levels = [f"level-{number.strip()}" for number in numbers]
    if any(level not in LEVEL_OF for level in levels):
        raise RaftLabError(f"--levels takes numbers from 1 to {len(LEVEL_OF)}, such as 1,2,3")
    return levels


# --- Submissions ---


def _read_submissions(
    options: argparse.Namespace, roster: Roster | None, course: Course
) -> tuple[list[Submission], list[str]]:
    """Return the submissions, and remarks about how their files are arranged."""
    if options.student:
        submission = submission_of(options.folder, options.student, options.program, roster)
        return [submission], []
    # In a file name such as alice_raft.py, these parts name the work and not the student.
    names_of_work = []
    for program in options.program:
        names_of_work += [f"_{Path(program).stem}".lower(), program.lower()]
    folders = Folders(options.folder, names_of_work or course.lessons, roster)
    remarks = list(folders.remarks())
    handed_in = submissions(folders, programs=options.program)
    refuse_packed_class(options.folder, handed_in)
    return handed_in, remarks


def _remarks_before_grading(
    handed_in: list[Submission], remarks_about_files: list[str], deadline: str, roster: Roster | None
) -> Iterator[str]:
    students = [submission.student for submission in handed_in]
    if deadline:
        yield f"Files that came after {deadline} do not count. This is the local time of this computer."
    yield from remarks_about_files
    if roster:
        yield from roster.doubts(students)
    yield from extensions(deadline, roster)
    yield from unchecked(handed_in, deadline, roster)
    if roster and (matched_by_id := roster.matched_by_id(students)):
        pairs = ", ".join(f"{name} is {student}" for name, student in matched_by_id.items())
        yield f"These submissions match the class list, although their names differ from it: {pairs}."


# --- Grading ---


def _grade_all(
    handed_in: list[Submission],
    exercises: tuple[str, ...],
    course: Course,
    saved_results: Path | None,
    options: argparse.Namespace,
) -> tuple[Results, list[str]]:
    """Return the results, and the limits that the sandbox could not enforce."""
    try:
        with _executor(options) as workers:
            results = grade(
                handed_in,
                exercises=exercises,
                tasks=course,
                seed=options.seed,
                executor=workers.pool,
                keep=saved_results,
                progress=options.student is None,
                partial_credit=options.partial_credit,
            )
            return results, workers.missing_limits()
    except KeyboardInterrupt:
        if saved_results is None:
            raise KeyboardInterrupt from None
        advice = f"; finished results are in {saved_results}, and the same command continues from there"
        raise KeyboardInterrupt(advice) from None  # `main` prints this after the word "interrupted"


def _warning_about_sandbox(missing_limits: list[str], options: argparse.Namespace) -> str:
    where = "the cluster's workers" if options.dask else "this machine"
    return f"On {where}, students' code runs without limits on: {', '.join(missing_limits)}. Use Linux 6.2+ if you can."


class _Workers(NamedTuple):
    """Where submissions are graded.

    Attributes:
        pool: the processes that grade. None means this process.
        missing_limits: returns the limits that the sandbox cannot enforce there, such as "network".
    """

    pool: Executor | None
    missing_limits: Callable[[], list[str]]


def _executor(options: argparse.Namespace) -> contextlib.AbstractContextManager[_Workers]:
    """Choose where to grade: on a Dask cluster, in several processes, or in this one."""
    missing_limits = unprotected_programs if getattr(options, "program", None) else unprotected
    if options.dask:
        return _dask_workers(options.dask, missing_limits)
    count = options.workers or os.cpu_count() or 1
    if count == 1 or options.student:
        return contextlib.nullcontext(_Workers(None, missing_limits))
    return _local_workers(count, missing_limits)


@contextlib.contextmanager
def _dask_workers(address: str, missing_limits: Callable[[], list[str]]) -> Iterator[_Workers]:
    try:
        from distributed import Client
    except ImportError:
        raise RaftLabError(f"--dask needs Dask: {pip_install('raft_lab[cluster]')}") from None

    def version_of_worker() -> str:  # Dask sends a local function's code, so this also runs in earlier versions
        import raft_lab

        return raft_lab.__version__

    with Client(address) as client, client.get_executor() as pool:  # type: ignore[no-untyped-call]
        _refuse_other_versions(client.run(version_of_worker).values())

        def missing_on_any_worker() -> list[str]:
            by_worker = client.run(missing_limits)
            return sorted({limit for limits in by_worker.values() for limit in limits})

        yield _Workers(pool, missing_on_any_worker)


def _refuse_other_versions(versions_of_workers: Iterable[str]) -> None:
    """Check that the workers have our version, which the results will name."""
    if others := sorted(set(versions_of_workers) - {__version__}):
        raise RaftLabError(
            f"this computer has raft_lab {__version__}, but the cluster's workers have {' and '.join(others)}. "
            "Install the same version on all of them"
        )


@contextlib.contextmanager
def _local_workers(count: int, missing_limits: Callable[[], list[str]]) -> Iterator[_Workers]:
    other_children = set(active_children())
    with (
        # A worker that is ended cannot delete its temporary files. So they all go into one folder, which we delete.
        tempfile.TemporaryDirectory(prefix="raft-lab-workers-", ignore_cleanup_errors=True) as folder,
        ProcessPoolExecutor(count, get_context("spawn"), initializer=_prepare_worker, initargs=(folder,)) as pool,
    ):
        Path(folder).chmod(0o711)  # programs may run as another user
        try:
            yield _Workers(pool, missing_limits)
        except BaseException:
            # The pool would wait for the submissions that are being graded, which may take minutes.
            pool.shutdown(wait=False, cancel_futures=True)
            for worker in set(active_children()) - other_children:
                worker.terminate()
                worker.join()
            raise


def _prepare_worker(temporary_folder: str) -> None:
    """Leave Ctrl-C and the deleting of temporary files to the parent process, and end when the parent ends."""
    tempfile.tempdir = temporary_folder
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    threading.Thread(target=_exit_after, args=[parent_process()], daemon=True).start()


def _exit_after(parent: Process) -> None:
    parent.join()
    os._exit(1)


# --- Results ---


def _publish(results: Results, roster: Roster | None, remarks: list[str], options: argparse.Namespace) -> None:
    """Apply the class list and the corrections, write the files, and print the remarks with a summary."""
    unmatched = []
    if roster:
        results = roster.applied(results, options.group_work)
        unmatched = [result.student for result in results.results if result.student not in roster.rows]
    if options.corrections:
        results = corrected(results, options.corrections, roster)
    if options.student:  # the others on the class list were not graded, so they must not get 0 points
        results = replace(results, results=tuple(result for result in results.results if result.has_submission))
    lost = missing_from_download(results, roster)

    try:
        lines = [results.graded_with, *_write_outputs(results, roster, options)]
    except KeyboardInterrupt:
        raise KeyboardInterrupt("; some files may still have earlier points, so run the command again") from None
    lines += remarks
    if unmatched:
        lines.append(
            f"These names match no student on the class list, or several: {', '.join(unmatched)}. "
            "Rename their files or folders to an ID or email address from the list."
        )
    lines.append(summary(results, unmatched=bool(unmatched), lost=lost))
    say("\n".join(lines))


def _write_outputs(results: Results, roster: Roster | None, options: argparse.Namespace) -> list[str]:
    """Write each requested output. Return sentences that say where they are."""
    sentences = []
    students = [result.student for result in results.results]
    is_whole_class = options.student is None  # otherwise, the other students' pages may still be right
    for file in _output_files(options):
        file.parent.mkdir(parents=True, exist_ok=True)
    if options.out:
        # Excel needs a byte order mark to read the accents in a class list's names. Without a list, we leave the mark
        # out, because instructors' older scripts cannot read it.
        text = _BYTE_ORDER_MARK + results.csv() if options.roster else results.csv()
        file = write_whole(options.out, text)
        sentences.append(f"Points are in {file}.")
    if options.failures:
        file = write_whole(options.failures, results.table())
        sentences.append(f"The list of mistakes is in {file}.")
    if options.reports:
        place = write_reports(results, options.reports)
        sentences.append(f"The reports are in {place}.")
        pages = [place.name, *map(page_name, students)]
        sentences += tidy(options.reports, "*.html", pages, remove=is_whole_class).remarks()
    if options.gradescope:
        place = write_gradescope(results, options.gradescope, alone=options.student is not None)
        sentences.append(f"Gradescope's results are in {place}.")
        if is_whole_class:
            files = [f"{file_name(student)}/results.json" for student in students]
            sentences += tidy(options.gradescope, "*/results.json", files, remove=False).remarks()
    if roster and options.gradebook:
        file = write_whole(options.gradebook, roster.gradebook(results.handed_in(), options.gradebook.stem))
        sentences.append(f"The file to import into Canvas or Moodle is {file}.")
    if roster and options.feedback:
        pages = _write_feedback(results, roster, options.feedback)
        sentences.append(
            f"To return the students' pages, zip {options.feedback} and upload it to Moodle as feedback files."
        )
        sentences += tidy(options.feedback, f"*/{_FEEDBACK_PAGE}", pages, remove=is_whole_class).remarks()
    return sentences


def _write_feedback(results: Results, roster: Roster, folder: Path) -> list[str]:
    """Write the page of each listed student who has work or a correction, where Moodle expects it. Return the paths."""
    pages = []
    for result in results.handed_in().results:
        has_correction = any(mark.corrected for mark in result.marks)
        if result.student in roster.rows and (result.has_submission or has_correction):
            name = f"{roster.moodle_folder(result.student)}/{_FEEDBACK_PAGE}"
            write_page(folder, name, student_page(result, results.course))
            pages.append(name)
    return pages
