"""The command `raft-lab grade`."""

import argparse
import contextlib
import os
import signal
import sys
import threading
from collections.abc import Callable, Collection, Iterator
from concurrent.futures import Executor, ProcessPoolExecutor
from multiprocessing import Process, active_children, get_context, parent_process
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import refuse_unwritable, write_whole
from raft_lab.base.terminal import pip_install
from raft_lab.grading.assign import chosen
from raft_lab.grading.deadlines import (
    extensions,
    has_uncounted_files,
    in_time,
    local_time,
    missing_from_download,
    unchecked,
)
from raft_lab.grading.folders import Folders
from raft_lab.grading.grader import grade, known_names
from raft_lab.grading.programs import unprotected_programs
from raft_lab.grading.register import GRADED, LEVEL_OF
from raft_lab.grading.reports import student_page, write_gradescope, write_reports
from raft_lab.grading.results import TOO_LATE, Results
from raft_lab.grading.roster import Roster, corrected
from raft_lab.grading.sandbox.fork_server import NOT_HERE
from raft_lab.grading.sandbox.sandbox import unprotected
from raft_lab.grading.similar import BY_CHANCE, equal_to_published
from raft_lab.grading.submission import one, refuse_packed_class, submissions


def run(options: argparse.Namespace) -> str:
    """Grade, write the requested files, and return the text to print."""
    if os.name != "posix" and not options.dask:
        raise RaftLabError(NOT_HERE)
    asked = (options.out, options.reports, options.failures, options.gradescope, options.gradebook, options.feedback)
    outputs = [path for path in asked if path]
    if not outputs:
        raise RaftLabError("choose what to write: --out grades.csv, --reports FOLDER, --failures or --gradescope")
    if options.workers is not None and options.workers < 1:
        raise RaftLabError("--workers must be at least 1")
    if options.seed < 0:
        raise RaftLabError("--seed must not be negative")
    names = known_names(_exercises(options))
    kept = options.keep
    if not kept and (options.student is None or options.out):  # results between runs are next to the output
        kept = outputs[0].with_suffix(".results") if outputs[0].name else outputs[0] / "grades.results"
    files = [*filter(None, (options.out, options.failures, options.gradebook))]
    named = [*files, *filter(None, (options.roster, options.corrections))]
    if options.folder.is_file():
        named.append(options.folder)
    if len({file.resolve() for file in named}) < len(named):
        raise RaftLabError("two options name the same file, which would be overwritten")
    for file in files:
        refuse_unwritable(file)
    for folder in filter(None, (options.reports, options.gradescope, options.feedback, kept)):
        refuse_unwritable(folder, folder=True)
    roster = Roster(options.roster) if options.roster else None
    if options.gradebook and not roster:
        raise RaftLabError("--gradebook needs --roster CLASS.csv, because it uses the same columns")
    if options.feedback and not (roster and roster.platform == "Moodle"):
        raise RaftLabError("--feedback needs --roster with the grading worksheet of this assignment in Moodle")
    if options.group_work and not (roster and roster.groups):
        raise RaftLabError("--group-work needs --roster CLASS.csv with a column Group")
    if options.corrections:  # find some mistakes in this file before hours of work
        corrected(Results(()), options.corrections)
    remarks: list[str] = []
    if due := local_time(options.deadline, deadline=True):
        remarks.append(f"Files that came after {due} do not count. This is the local time of this computer.")
    if options.student:
        handed_in = [one(options.folder, options.student, options.program, roster)]
    else:
        work = [word.lower() for name in options.program for word in (f"_{Path(name).stem}", name)]  # alice_raft.py
        found = Folders(options.folder, work, roster)
        remarks += found.remarks()
        handed_in = submissions(found, programs=options.program)
        refuse_packed_class(options.folder, handed_in)
    if roster:
        roster = roster.among(submission.student for submission in handed_in)
        remarks += roster.doubts(submission.student for submission in handed_in)
    remarks += extensions(due, roster)
    remarks += unchecked(handed_in, due, roster)
    if roster and (by_id := roster.matched_by_id(submission.student for submission in handed_in)):
        pairs = ", ".join(f"{name} is {student}" for name, student in by_id.items())
        remarks.append(f"These submissions match the class list, although their names differ from it: {pairs}.")
    if not options.student:
        sys.stderr.writelines(f"{remark}\n" for remark in remarks)  # now, before hours of work
    handed_in = [in_time(submission, due, roster, options.latest) for submission in handed_in]
    bar = options.student is None
    try:
        with _executor(options) as (pool, held):
            results = grade(handed_in, exercises=names, seed=options.seed, executor=pool, keep=kept, progress=bar)
            missing = ", ".join(held())
    except KeyboardInterrupt:
        told = f"; finished results are in {kept}, and the same command continues from there" if kept else ""
        raise KeyboardInterrupt(told) from None
    if missing:
        where = "the cluster's workers" if options.dask else "this machine"
        remarks.append(f"On {where}, students' code runs without limits on: {missing}. Use Linux 6.2+ if you can.")
    strangers = ""
    if roster:
        results = roster.applied(results, options.group_work)
        if strangers := ", ".join(result.student for result in results.results if result.student not in roster.rows):
            way_out = "Rename their files or folders to an ID or email address from the list."
            remarks.append(f"These names match no student on the class list, or several: {strangers}. {way_out}")
    if options.corrections:
        results = corrected(results, options.corrections, roster)
    lost = [] if options.student else missing_from_download(results, roster)
    return "\n".join([*_written(options, results, roster), *remarks, summary(results, bool(strangers), lost)])


def _exercises(options: argparse.Namespace) -> list[str] | None:
    """Return the named exercises, and all of a lesson that is named without any of its exercises; None means all."""
    if options.program:
        if options.exercises or options.lessons or any("/" in name for name in options.program):
            raise RaftLabError("--program takes a file's name without folders, and --levels instead of exercises")
        levels = [f"level-{number.strip()}" for number in (options.levels or "1,2,3,4").split(",")]
        if not {*levels} <= {*LEVEL_OF}:
            raise RaftLabError(f"--levels takes numbers from 1 to {len(LEVEL_OF)}, such as 1,2,3")
        return levels
    if options.levels:
        raise RaftLabError("--levels is for programs: name the file to run, as in --program raft.py")
    if options.exercises is None and options.lessons is None:
        return None
    named = [name.strip() for name in (options.exercises or "").split(",") if name.strip()]
    for lesson in chosen(options.lessons) if options.lessons else []:
        of_it = [name for name, graded in GRADED.items() if graded.lesson == lesson]
        named += [] if {*named} & {*of_it} else of_it
    return named


@contextlib.contextmanager
def _executor(options: argparse.Namespace) -> Iterator[tuple[Executor | None, Callable[[], list[str]]]]:
    """Yield an executor, or None to grade in this process, and a function that returns what is unprotected there."""
    missing = unprotected_programs if getattr(options, "program", None) else unprotected
    if options.dask:
        try:
            from distributed import Client
        except ImportError:
            raise RaftLabError(f"--dask needs Dask: {pip_install('raft_lab[cluster]')}") from None
        with Client(options.dask) as client, client.get_executor() as executor:  # type: ignore[no-untyped-call]
            yield executor, lambda: sorted({word for words in client.run(missing).values() for word in words})
        return
    workers = options.workers or os.cpu_count() or 1
    if workers == 1 or options.student:
        yield None, missing
        return
    before = set(active_children())
    with ProcessPoolExecutor(workers, get_context("spawn"), initializer=_serve) as pool:
        try:
            yield pool, missing
        except BaseException:
            pool.shutdown(wait=False, cancel_futures=True)
            for process in set(active_children()) - before:  # what is being graded may take minutes
                process.terminate()
                process.join()
            raise


def _serve() -> None:
    """Leave Ctrl-C to the parent process, and end when it ends."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    threading.Thread(target=_follow, args=[parent_process()], daemon=True).start()


def _follow(parent: Process) -> None:
    parent.join()
    os._exit(1)


def _written(options: argparse.Namespace, results: Results, roster: Roster | None) -> Iterator[str]:
    for file in filter(None, (options.out, options.failures, options.gradebook)):
        file.parent.mkdir(parents=True, exist_ok=True)
    if options.out is not None:
        mark = "\ufeff" if options.roster else ""  # so that Excel reads accents; older scripts could not read it
        yield f"Points are in {write_whole(options.out, mark + results.csv())}."
    if options.failures is not None:
        yield f"The list of mistakes is in {write_whole(options.failures, results.table())}."
    if options.reports is not None:
        yield f"The reports are in {write_reports(results, options.reports)}."
    if options.gradescope is not None:
        into = write_gradescope(results, options.gradescope, alone=options.student is not None)
        yield f"Gradescope's results are in {into}."
    if roster and options.gradebook:
        text = roster.gradebook(results.handed_in(), options.gradebook.stem)
        yield f"The file to import into Canvas or Moodle is {write_whole(options.gradebook, text)}."
    if roster and options.feedback:
        _write_feedback(results, roster, options.feedback)
        yield f"To return the students' pages, zip {options.feedback} and upload it to Moodle as feedback files."


def _write_feedback(results: Results, roster: Roster, folder: Path) -> None:
    """Write the page of each student on the list who has work or a correction, in the folders that Moodle expects."""
    for result in results.handed_in().results:
        if result.student in roster.rows and (result.key or any(mark.corrected for mark in result.marks)):
            own = folder / roster.moodle_folder(result.student)
            own.mkdir(parents=True, exist_ok=True)
            write_whole(own / "report.html", student_page(result))


def summary(results: Results, unmatched: bool = False, lost: Collection[str] = ()) -> str:
    """Return a summary for the terminal: how many of the students who handed in work passed each exercise.

    If some submissions are `unmatched` on the class list, students without one may have handed in all the same.
    The students in `lost` have no submission, although Moodle's worksheet says that they handed in.
    """
    counted = results.handed_in()
    marks = [mark for result in counted.results for mark in result.marks if result.key or mark.corrected]
    count = sum(bool(result.key) for result in results.results)  # without students who handed in nothing
    lines = [f"{count} submission{'s' if count != 1 else ''}."]
    if unread := [result.student for result in results.results if result.unread]:
        lines.append(f"Ask these students to hand in again, because a notebook could not be read: {', '.join(unread)}.")
    if late := [one.student for one in results.results if any(mark.summary == TOO_LATE for mark in one.marks)]:
        lines.append(f"These students handed in work too late to count: {', '.join(late)}.")
    if partly := [
        one.student for one in results.results if one.student not in late and has_uncounted_files(one.remarks)
    ]:
        lines.append(f"These students have late files that were not graded, and may be better: {', '.join(partly)}.")
    if lost:
        lines.append(
            f"Moodle's worksheet has a time for these students, but no file matches them: {', '.join(lost)}. "
            "Look at their submissions in Moodle."
        )
    absent = ", ".join(one.student for one in results.results if not one.key and one.student not in lost)
    if absent and unmatched:
        lines.append(f"No submission matches these students, but one of those named above may be theirs: {absent}.")
    elif absent:
        lines.append(f"These students handed in nothing: {absent}.")
    lines += results.to_check()
    equal = {one.task: one for one in equal_to_published(counted)}
    for name in counted.exercises:
        mine = [mark for mark in marks if mark.exercise == name]
        parts = [f"{sum(mark.passed for mark in mine)} of {len(mine)} passed"]
        if idle := sum(not mark.started for mark in mine):
            parts.append(f"{idle} not started")
        if name in equal:
            parts.append(str(equal[name]))
        lines.append(f"  {name}: {', '.join(parts)}")
    if equal:
        lines.append(BY_CHANCE)
    if counted is not results:
        lessons = ",".join(dict.fromkeys(GRADED[name].lesson[:2] for name in counted.exercises))
        lines.append(f"Nobody handed in the other lessons. To remove them from the table, add --lessons {lessons}.")
    return "\n".join(lines)
