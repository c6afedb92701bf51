"""The arguments of `raft-lab grade`. The command itself is in `grade.py`, which is slow to import."""

import argparse
from pathlib import Path

from raft_lab.cli.argument_types import DEFAULT_LEVELS, Commands, add_tasks_option, lesson_numbers

_DESCRIPTION = """\
Grade students' submissions. SUBMISSIONS is a folder with a folder or a notebook for each student, or the zip file that
a learning platform delivers. This needs Linux or macOS; on Windows, use WSL.

Each answer runs in its own process, one step at a time. The checks run outside that process, so nothing in a notebook
can reach them. No other cell of a notebook is run. On Linux, the kernel blocks the process from files, the network and
other processes, and stops it if it uses too much memory or time. On macOS, some of this protection is missing, and the
command says so. Even so, do not grade as root on a machine that matters: one bug in the kernel is enough to escape from
any sandbox.

With --program, it grades students' own Rafts instead of notebooks. These may also use threads, read their own files,
and write in their working directories.

With --quiz, it replays the moves on the sheets of a quiz. No code runs, so this also works on Windows.

Results are saved immediately. You can stop the command at any time. If you start it again, it continues from there and
grades only new submissions. A grade depends only on the answer, the seed, your tasks and the version of raft_lab."""

_EXAMPLES = """\
examples:
  raft-lab grade submissions/ --out grades.csv
  raft-lab grade submissions.zip --out grades.csv
  raft-lab grade submissions/ --out grades.csv --reports reports/ --seed 20260901
  raft-lab grade submissions/ --out grades.csv --exercises request-vote,append-entries --workers 8
  raft-lab grade submissions/ --out grades.csv --roster class.csv --gradebook "Homework 1.csv"
  raft-lab grade submissions/ --out grades.csv --deadline 2026-10-05T23:59
  raft-lab grade submissions/ --out grades.csv --tasks my_tasks.py --lessons homework-1
  raft-lab grade submissions/ --out grades.csv --quiz quiz-1/ --roster class.csv
  raft-lab grade submissions/ --out grades.csv --dask tcp://scheduler:8786
  raft-lab grade submissions/ --out grades.csv --program raft.py --program my-raft --levels 1,2,3
  raft-lab grade /autograder/submission --student me --lessons 01 --seed 20260901 --gradescope /autograder/results"""


def add_command(commands: Commands) -> None:
    """Declare the command and its arguments."""
    parser = commands.add_parser(
        "grade",
        help="grade students' submissions",
        description=_DESCRIPTION,
        epilog=_EXAMPLES,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.set_defaults(run=run)
    parser.add_argument("folder", type=Path, metavar="SUBMISSIONS", help="a folder or a zip file")
    parser.add_argument("--out", type=Path, metavar="GRADES.csv", help="write the points, one line per student")
    parser.add_argument(
        "--reports", type=Path, metavar="FOLDER", help="write a web page for each student, and one for the class"
    )
    parser.add_argument("--failures", type=Path, metavar="TABLE.csv", help="write a table of who broke which rule")
    parser.add_argument(
        "--gradescope", type=Path, metavar="FOLDER", help="write Gradescope's results.json for each student"
    )
    parser.add_argument(
        "--roster",
        type=Path,
        metavar="CLASS.csv",
        help="a class list from Canvas, Moodle or your own; everyone on it gets a row",
    )
    parser.add_argument(
        "--gradebook",
        type=Path,
        metavar="HOMEWORK.csv",
        help="write the points in the roster's format, to import into Canvas or Moodle",
    )
    parser.add_argument(
        "--feedback",
        type=Path,
        metavar="FOLDER",
        help=(
            "write the students' pages in the form that Moodle takes as feedback files; needs its grading "
            "worksheet as --roster"
        ),
    )
    parser.add_argument(
        "--deadline",
        default="",
        metavar="2026-10-05T23:59",
        help="files that came later do not count; local time (default: late work counts, with a remark)",
    )
    parser.add_argument(
        "--latest", action="store_true", help="count each student's latest answers on time, not the best ones"
    )
    parser.add_argument(
        "--group-work", action="store_true", help="everyone in a group on the class list gets the group's best answers"
    )
    parser.add_argument(
        "--corrections",
        type=Path,
        metavar="FILE.csv",
        help="your corrections, which replace the grades; the columns are student, task, points, reason",
    )
    parser.add_argument(
        "--keep", type=Path, metavar="FOLDER", help="where to keep results between runs (default: next to the output)"
    )
    add_tasks_option(parser)
    parser.add_argument(
        "--quiz",
        type=Path,
        metavar="FOLDER",
        help="grade the quiz that `assign --quiz` has made in this folder, or whose secret is in this file",
    )
    parser.add_argument(
        "--exercises", metavar="A,B", help="the exercises to grade, by name (default: all but your-raft)"
    )
    parser.add_argument(
        "--lessons",
        type=lesson_numbers,
        metavar="01,04",
        help="the lessons to grade (default: all but 14); if --exercises names some tasks of a lesson, only those",
    )
    parser.add_argument(
        "--program",
        action="append",
        default=[],
        metavar="NAME",
        help="grade programs: the file to run in each submission; if you name several, the first that is there",
    )
    parser.add_argument(
        "--levels", metavar="1,2,3", help=f"the levels at which programs are graded (default: {DEFAULT_LEVELS})"
    )
    parser.add_argument(
        "--partial-credit",
        action="store_true",
        help="a program that fails a level earns up to half of its points, for the named scenarios that it passes",
    )
    parser.add_argument("--seed", type=int, default=0, metavar="N", help="the seed for random cases; keep it secret")
    parser.add_argument(
        "--student",
        metavar="NAME",
        help=(
            "grade only this student; SUBMISSIONS is the student's own folder, zip file or notebook, or a "
            "platform's download"
        ),
    )
    parser.add_argument("--workers", type=int, metavar="N", help="number of processes (default: one per core)")
    parser.add_argument("--dask", metavar="ADDRESS", help="grade on the Dask cluster at this address")


def run(options: argparse.Namespace) -> int:
    """Grade the submissions."""
    from raft_lab.cli import grade

    return grade.run(options)
