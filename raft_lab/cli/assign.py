"""`raft-lab assign`: create the notebooks for students, and the source notebooks for nbgrader."""

import argparse
from pathlib import Path

from raft_lab.base.terminal import own_command
from raft_lab.cli.argument_types import Commands, add_tasks_option, lesson_numbers
from raft_lab.cli.lessons import original_lessons
from raft_lab.cli.output import say


def add_command(commands: Commands) -> None:
    """Declare the command and its arguments."""
    parser = commands.add_parser(
        "assign",
        help="create assignments: notebooks for students, and source notebooks for nbgrader",
        epilog=(
            "The source notebooks contain the solutions. Give students only OUT/students or the notebooks that "
            "nbgrader generates, and keep the rest of OUT to yourself."
        ),
    )
    parser.set_defaults(run=run)
    parser.add_argument(
        "out",
        type=Path,
        metavar="OUT",
        help=(
            "the folder to write to, which may contain earlier assignments: no file is overwritten; with "
            "nbgrader, its course directory"
        ),
    )
    parser.add_argument(
        "--lessons", type=lesson_numbers, default=[], metavar="01,04", help="the lessons to include (default: all)"
    )
    add_tasks_option(parser)
    parser.add_argument(
        "--seed", type=int, default=0, metavar="N", help="the seed for graded checks; students do not see it"
    )
    parser.add_argument(
        "--no-instructors-page", action="store_true", help="not needed: students never get for-instructors.md"
    )


def run(options: argparse.Namespace) -> int:
    """Write the notebooks, and say how to grade them later."""
    from raft_lab.grading.assign import assign

    files = assign(original_lessons(), options.out, options.lessons, options.seed, tasks=options.tasks, say=say)
    count = sum(file.is_relative_to(options.out / "source") for file in files if file.suffix == ".ipynb")
    lessons = "lessons" if count > 1 else "lesson"
    for_students = options.out / "students"
    say(f"{count} {lessons} with exercises: students' copies in {for_students}, nbgrader's in {options.out}.")
    say(f"To grade the submissions: {_grade_command(options)}")
    return 0


def _grade_command(options: argparse.Namespace) -> str:
    words = ["grade", "SUBMISSIONS", "--out", "grades.csv", "--reports", "reports/"]
    if options.tasks:
        words += ["--tasks", str(options.tasks)]
    if options.lessons:
        words += ["--lessons", ",".join(options.lessons)]
    if options.seed:
        words += ["--seed", str(options.seed)]
    return own_command(*words)
