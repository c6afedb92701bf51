"""The arguments of `raft-lab grade`. The command itself is in `grade.py`, which is slow to import."""

import argparse
from pathlib import Path

from raft_lab.cli.argument_types import Commands, add_encoding_option

_DESCRIPTION = """\
Grade an assignment. FOLDER is the folder that `raft-lab assign` has made, and DOWNLOAD is the zip file from your
learning platform, or a folder with the students' work. The assignment keeps its settings, a copy of each download, and
all results. Run the command again after a new download, or after you have edited assignment.toml or a table. It says
which grades change, and changes.csv lists them all. A grade that is in doubt stays out of the import. waiting.csv says
why, and takes the points, times and extensions that settle it.

Each answer runs in its own process, one step at a time. The checks run outside that process, so nothing in a notebook
can reach them. No other cell of a notebook is run. On Linux, the kernel blocks the process from files, the network and
other processes, and stops it if it uses too much memory or time. Where that protection is missing, as on macOS, the
command runs no answer. Do not grade as root on a machine that matters: one bug in the kernel is enough to escape from
any sandbox.

Programs may also use threads, read their own files, and write in their working directories. Notebooks and programs
need Linux; on Windows, use WSL. For a quiz, no code runs, so it also works on Windows.

You can stop the command at any time. If you start it again, it runs only the answers that it has not yet graded."""


_DOUBTS = ("time", "untested", "file", "correction", "notebook", "typed", "platform")  # a written answer needs points

_EXAMPLES = """\
examples:
  raft-lab grade hw1/ submissions.zip
  raft-lab grade hw1/
  raft-lab grade hw1/ submissions.zip --roster worksheet.csv
  raft-lab grade hw1/ from-email.ipynb --student ben --handed-in 2026-10-06T09:30
  raft-lab grade hw1/ submissions.zip --dask tcp://scheduler:8786
  raft-lab grade hw1/ /autograder/submission --student me --gradescope /autograder/results --without-sandbox"""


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
    decisions = {
        "--import-anyway": "import the points in grades.csv for those who now wait for these reasons",
        "--leave-out": "let the platform keep what it has for those who now wait for these reasons",
    }
    for option, effect in decisions.items():
        parser.add_argument(
            option,
            nargs="+",
            action="extend",
            default=[],
            choices=_DOUBTS,
            metavar="REASON",
            help=f"{effect}: %(choices)s",
        )
    parser.add_argument(
        "--release-answers",
        action="store_true",
        help="let the feedback explain the mistakes from now on; otherwise, it does so only after the last deadline",
    )
    parser.add_argument(
        "--show-solutions",
        action="store_true",
        help="without a last deadline, also show our answer to each missed task; with one, that happens after it",
    )
    add_encoding_option(parser)
    parser.add_argument(
        "--gradescope", type=Path, metavar="FOLDER", help="write Gradescope's results.json for each student"
    )
    parser.add_argument("--workers", type=int, metavar="N", help="number of processes (default: one per core)")
    parser.add_argument("--dask", metavar="ADDRESS", help="grade on the Dask cluster at this address")
    parser.add_argument(
        "--without-sandbox",
        action="store_true",
        help="let students' code run even if it can reach your files, network or processes; "
        "the assignment remembers this for this machine",
    )


def run(options: argparse.Namespace) -> int:
    """Grade the submissions."""
    from raft_lab.cli import grade

    return grade.run(options)
