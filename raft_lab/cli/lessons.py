"""`raft-lab lessons`: bring the reader's copy of the lessons up to date, and open it in JupyterLab."""

import argparse
import fnmatch
import re
from importlib.util import find_spec
from pathlib import Path
from typing import TYPE_CHECKING

from raft_lab.base.errors import RaftLabError
from raft_lab.base.instructors_pages import INSTRUCTORS_PAGE
from raft_lab.base.lessons_folder import (
    COPY_IN_A_CHECKOUT,
    checkout_in_use,
    default_copy,
    has_the_originals,
    original_lessons,
)
from raft_lab.base.terminal import own_command, pip_install
from raft_lab.cli import jupyterlab
from raft_lab.cli.argument_types import Commands, lesson_numbers
from raft_lab.cli.output import say

if TYPE_CHECKING:
    from raft_lab.course.copies.working_copy import News, WorkingCopy

_LESSONS = "[0-9][0-9]-*.ipynb"
_TOUR = "00-start-here.ipynb"


def add_command(commands: Commands) -> None:
    """Declare the command and its arguments."""
    parser = commands.add_parser(
        "lessons",
        help="open the lessons in JupyterLab",
        epilog="All arguments after -- are passed to JupyterLab. To see its log, add `-- --log-level=INFO`.",
    )
    parser.set_defaults(run=run)
    parser.add_argument(
        "dest",
        type=Path,
        nargs="?",
        metavar="FOLDER",
        help=(
            f"the folder for your copy of the lessons (default: {COPY_IN_A_CHECKOUT} in a checkout, and otherwise "
            "./lessons). To edit the originals, name the checkout's folder lessons"
        ),
    )
    parser.add_argument(
        "--fresh",
        type=lesson_numbers,
        default=[],
        metavar="01,02",
        help="get the newest version of these lessons, without your answers. Your version stays, under another name",
    )
    parser.add_argument("--no-browser", action="store_true", help="print the address instead of opening a browser")
    parser.add_argument("--port", type=int, metavar="N", help="the port for JupyterLab")


def run(options: argparse.Namespace) -> int:
    """Prepare the reader's folder, and start JupyterLab with the lesson at which they stopped."""
    from raft_lab.course.copies.working_copy import WorkingCopy

    if find_spec("jupyterlab") is None:
        raise RaftLabError(f"JupyterLab is not installed; install it with: {pip_install('jupyterlab')}")
    folder = options.dest or default_copy()
    _refuse_slips(folder)
    if has_the_originals(folder):
        return _open_as_it_is(folder, "the original lessons", options)
    if any((place / "assignment.toml").is_file() for place in (folder, folder / "..")):
        return _open_as_it_is(folder, "an assignment", options)

    fresh = [_file_of_lesson(called) for called in options.fresh]
    copy = WorkingCopy(folder, original_lessons())
    is_first_visit = not (folder / _TOUR).exists()
    arrived = _bring_earlier_work(copy)
    kept_as = {name: copy.start_over(name) for name in fresh}
    news = copy.update()

    say(f"Your lessons are in {folder.resolve()}.")
    if is_first_visit:
        say(f"If you teach this course, read {original_lessons() / INSTRUCTORS_PAGE}.")
    if news.renewed:
        say(f"These lessons were untouched, and now have their new version: {', '.join(news.renewed)}.")
    notices = _notices(news, kept_as, options)
    for name, notice in notices.items():
        say(f"{name}: {notice}")
    newest = fresh or arrived
    notebook = newest[-1] if newest else _where_to_go_on(copy, is_first_visit)
    return jupyterlab.start(folder, notebook, notices, options)


def _refuse_slips(folder: Path) -> None:
    """Refuse the folders that nobody means. The reader would find unused lessons there, and miss their work."""
    if re.fullmatch(r"\d\d?", str(folder)) and not folder.exists():
        raise RaftLabError(
            f"{folder} would be a new folder. Leave it out, or ask for fresh lessons as in --fresh 01,02"
        )
    if folder.resolve() == checkout_in_use():
        raise RaftLabError(f"{folder} is the checkout itself. Leave it out, and you work in {COPY_IN_A_CHECKOUT}")


def _open_as_it_is(folder: Path, content: str, options: argparse.Namespace) -> int:
    """Open a folder that students get their notebooks from. Nothing may be copied into it."""
    if options.fresh:
        raise RaftLabError(f"{folder} has {content}, and --fresh is for your own copy; leave out the folder")
    say(f"You are editing {content} in {folder.resolve()}.")
    notebooks = [jupyterlab.notebook_in_front(), *sorted(file.name for file in folder.glob("*.ipynb"))]
    return jupyterlab.start(folder, next((name for name in notebooks if (folder / name).is_file()), ""), {}, options)


def _file_of_lesson(called: str) -> str:
    """Return the file of a lesson that the user has called by its number, its name or its path."""
    from raft_lab.course.copies.shipped import shipped_lessons

    for lesson in shipped_lessons():
        if Path(called).stem.lower() in (lesson[:2], lesson):
            return f"{lesson}.ipynb"
    raise RaftLabError(f"there is no lesson {called!r}; give a number, as in --fresh 01")


def _bring_earlier_work(copy: "WorkingCopy") -> list[str]:
    """Copy the work in a checkout's originals into that checkout's own copy. Return the lessons that have come."""
    from raft_lab.course.copies.committed import changed_files, how_to_restore

    checkout = checkout_in_use()
    if checkout is None or copy.folder.resolve() != (checkout / COPY_IN_A_CHECKOUT).resolve():
        return []  # any other folder begins without that work
    originals = checkout / "lessons"
    if arrived := copy.bring_work_from(originals):
        files_and_folders = dict.fromkeys(name.partition("/")[0] for name in arrived)
        say(f"Your work in {originals} was copied to {COPY_IN_A_CHECKOUT}: {', '.join(files_and_folders)}.")
    if changed_files(originals):
        say(
            "The originals have changes, so `git pull` may refuse. Unless you teach with these changes, "
            f"run {how_to_restore(originals)} in the checkout."
        )
    return fnmatch.filter(arrived, _LESSONS)


def _notices(news: "News", kept_as: dict[str, str], options: argparse.Namespace) -> dict[str, str]:
    """Return what the reader should know about each lesson."""
    notices = {}
    for name in news.outdated:
        notices[name] = (
            "This lesson has a new version. You can go on with yours. To get the new one as well, "
            f"press Ctrl-C in the terminal, and run `{_command_for_fresh(name, options)}`"
        )
    for name in news.stashed:
        notices[name] = "Git has put your earlier work aside. To get it here, run `git stash pop`, and start again."
    for name in news.damaged:
        notices[name] = f"This file is damaged. To get a fresh copy, run `{_command_for_fresh(name, options)}`"
    for name in news.without_original:
        notices[name] = f"The original in {original_lessons()} is damaged. Restore it with Git, or download it again."
    for name, old in kept_as.items():
        notices[name] = "This is a fresh copy."
        if old:
            notices[name] += f" Your version is now `{old}`. You keep your ticks."
    return notices


def _command_for_fresh(name: str, options: argparse.Namespace) -> str:
    folder = [options.dest] if options.dest else []
    return own_command("lessons", *folder, "--fresh", name[:2] if name[:2].isdigit() else Path(name).stem)


def _where_to_go_on(copy: "WorkingCopy", is_first_visit: bool) -> str:
    """Return the notebook that was in front. If that is unknown, return the one that was worked on last."""
    used = [file for file in copy.folder.glob(_LESSONS) if copy.has_work_in(file.name)]
    if is_first_visit and not used:
        return _TOUR
    in_front = jupyterlab.notebook_in_front()
    if (copy.folder / in_front).is_file():
        return in_front
    return max(used, key=lambda file: (file.stat().st_mtime, file.name)).name if used else _TOUR
