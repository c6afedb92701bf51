"""The arguments of `raft-lab grade`. The command itself is in `grade.py`, which is slow to import."""

import argparse
from pathlib import Path

from raft_lab.cli.argument_types import (
    DEFAULT_LEVELS,
    NO_SEED,
    Commands,
    add_encoding_option,
    add_tasks_option,
    lesson_numbers,
)

_DESCRIPTION = """\
Grade an assignment. FOLDER is the folder that `raft-lab assign` has made, and DOWNLOAD is the zip file from your
learning platform, or a folder with the students' work. The assignment keeps its settings, a copy of each download, and
all results. Run the command again after a new download, or after you have edited assignment.toml or written.csv. It
says which grades change, and changes.csv lists them all.

Each answer runs in its own process, one step at a time. The checks run outside that process, so nothing in a notebook
can reach them. No other cell of a notebook is run. On Linux, the kernel blocks the process from files, the network and
other processes, and stops it if it uses too much memory or time. On macOS, some of this protection is missing, and the
command says so. Even so, do not grade as root on a machine that matters: one bug in the kernel is enough to escape from
any sandbox.

Programs may also use threads, read their own files, and write in their working directories. Notebooks and programs
need Linux or macOS; on Windows, use WSL. For a quiz, no code runs, so it also works on Windows.

You can stop the command at any time. If you start it again, it runs only the answers that it has not yet graded."""

_WITHOUT_FOLDER = """\
Give the submissions as the only path, and name at least one output. You must repeat these options each time. The
command stops before it drops a correction, a seed, a deadline or a row of its last run."""

_EXAMPLES = """\
examples:
  raft-lab grade hw1/ submissions.zip
  raft-lab grade hw1/
  raft-lab grade hw1/ submissions.zip --roster worksheet.csv
  raft-lab grade hw1/ from-email.ipynb --student ben --handed-in 2026-10-06T09:30
  raft-lab grade hw1/ submissions.zip --dask tcp://scheduler:8786
  raft-lab grade hw1/ /autograder/submission --student me --gradescope /autograder/results"""


def add_command(commands: Commands) -> None:
    """Declare the command and its arguments."""
    parser = commands.add_parser(
        "grade",
        help="grade students' submissions",
        usage="%(prog)s FOLDER [DOWNLOAD ...] [options]",
        description=_DESCRIPTION,
        epilog=_EXAMPLES,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.set_defaults(run=run)
    parser.add_argument("folder", type=Path, metavar="FOLDER", help="the assignment's folder")
    parser.add_argument(
        "downloads",
        nargs="*",
        default=(),
        type=Path,
        metavar="DOWNLOAD",
        help="a zip file, folder or file with new work",
    )
    parser.add_argument(
        "--student",
        metavar="NAME",
        help="show this student's grade, and retry answers that timed out; take only their work from the download",
    )
    parser.add_argument(
        "--handed-in", metavar="2026-10-06T09:30", help="when the download's files came, in the deadline's time zone"
    )
    parser.add_argument(
        "--roster",
        type=Path,
        metavar="CLASS.csv",
        help="a newer class list; for Moodle, the grading worksheet that you exported with the download",
    )
    add_encoding_option(parser)
    parser.add_argument(
        "--gradescope", type=Path, metavar="FOLDER", help="write Gradescope's results.json for each student"
    )
    parser.add_argument("--workers", type=int, metavar="N", help="number of processes (default: one per core)")
    parser.add_argument("--dask", metavar="ADDRESS", help="grade on the Dask cluster at this address")
    _add_settings_and_outputs(parser.add_argument_group("without an assignment's folder", _WITHOUT_FOLDER))


def _add_settings_and_outputs(parser: argparse._ArgumentGroup) -> None:
    parser.add_argument("--out", type=Path, metavar="GRADES.csv", help="write the points, one line per student")
    parser.add_argument(
        "--reports", type=Path, metavar="FOLDER", help="write a report for each student, and one for the class"
    )
    parser.add_argument("--failures", type=Path, metavar="TABLE.csv", help="write a table of who broke which rule")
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
            "write the students' reports in the form that Moodle takes as feedback files; needs its grading "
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
        help="the lessons to grade (default: all but 14); if --exercises names some tasks of a lesson, only those. "
        "A challenge in --exercises only adds to its lesson",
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
    parser.add_argument(
        "--seed", type=int, default=NO_SEED, metavar="N", help="the seed for random cases; keep it secret"
    )


def run(options: argparse.Namespace) -> int:
    """Grade the submissions."""
    from raft_lab.cli import grade

    return grade.run(options)
