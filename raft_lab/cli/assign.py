"""The arguments of `raft-lab assign`. The command itself is in `assigning.py`, which is slow to import."""

import argparse
from pathlib import Path

from raft_lab.cli.argument_types import (
    DEFAULT_LEVELS,
    NO_SEED,
    Commands,
    add_encoding_option,
    lesson_numbers,
    whole_number,
)

_LAST_LESSON = 7  # that has a shift


def add_command(commands: Commands) -> None:
    """Declare the command and its arguments."""
    parser = commands.add_parser(
        "assign",
        help="create an assignment: a folder with its settings, and with the files for students",
        epilog=(
            "The settings are saved in OUT/assignment.toml, where you can edit them. Give students only OUT/students "
            "or the notebooks that nbgrader generates. The rest of OUT has the solutions and your secret seed."
        ),
    )
    parser.set_defaults(run=run)
    parser.add_argument(
        "out",
        type=Path,
        metavar="OUT",
        help="the assignment's folder, such as hw1/; with nbgrader, its course directory. No notebook is overwritten",
    )
    parser.add_argument(
        "--lessons",
        type=lesson_numbers,
        default=[],
        metavar="01,04",
        help="the lessons to hand out; with the word all, students get every notebook, and the capstone does not count",
    )
    parser.add_argument(
        "--part",
        type=whole_number(1, 2),
        metavar="1|2",
        help="only this part of lessons 01 to 07. In part 1, a finished shift earns 2 points for taking part",
    )
    parser.add_argument(
        "--exercises",
        metavar="A,B",
        help="the tasks that count, by name (default: all of the lessons, except challenges and extra tasks)",
    )
    parser.add_argument(
        "--written",
        action="append",
        nargs="?",
        const="",
        metavar="QUESTION",
        help="add a question that students answer in words, and you grade: your own, or ours for each lesson",
    )
    parser.add_argument(
        "--deadline", metavar="2026-10-05T23:59", help="when it is due; in local time, unless it ends in a zone: -05:00"
    )
    parser.add_argument("--roster", type=Path, metavar="CLASS.csv", help="a class list from Canvas, Moodle or your own")
    add_encoding_option(parser)
    parser.add_argument(
        "--title", metavar="TEXT", help="its name in reports and in Canvas (default: Homework 1 for hw1/)"
    )
    parser.add_argument("--latest", action="store_true", help="count each student's latest answers, not the best ones")
    parser.add_argument(
        "--group-work", action="store_true", help="everyone in a group on the class list gets the group's best answers"
    )
    parser.add_argument(
        "--tasks",
        type=Path,
        metavar="MY_TASKS.py",
        help="a file with your own lessons and tasks, and other points for ours; see lessons/manual/your-own-tasks.md",
    )
    parser.add_argument(
        "--seed",
        type=int,
        default=NO_SEED,
        metavar="N",
        help="the secret seed for graded checks or for --sheet (default: a random one)",
    )
    parser.add_argument(
        "--program",
        action="append",
        default=[],
        metavar="NAME",
        help="instead of lessons, assign a program: the file to run; if you name several, the first that is there",
    )
    parser.add_argument(
        "--levels", metavar="1,2,3", help=f"the levels at which programs are graded (default: {DEFAULT_LEVELS})"
    )
    parser.add_argument(
        "--partial-credit", action="store_true", help="a program that fails a level earns up to half of its points"
    )
    parser.add_argument(
        "--quiz", action="store_true", help="instead of lessons, make a quiz with different puzzles for each student"
    )
    parser.add_argument(
        "--paper",
        type=whole_number(1, _LAST_LESSON),
        nargs="?",
        const=_LAST_LESSON,
        metavar="LESSON",
        help=f"make an exam to print for each student, up to this lesson (default: {_LAST_LESSON})",
    )
    parser.add_argument(
        "--sheet",
        type=whole_number(1, 100),
        metavar="QUESTIONS",
        help="instead of lessons, make a sheet to print with this many questions about logs, and its key",
    )


def run(options: argparse.Namespace) -> int:
    """Create the assignment."""
    from raft_lab.cli import assigning

    assigning.run(options)
    return 0
