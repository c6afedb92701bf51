"""`raft-lab correct`: change one student's points for one task."""

import argparse
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.words import printable
from raft_lab.cli.argument_types import Commands, add_encoding_option

_DESCRIPTION = """\
Change one student's points for one task, and update the tables and reports. These points are final: no late penalty
changes them. They replace an earlier correction for the same student and task. For a written answer, they count
instead of those in written.csv.

The correction is saved in the folder's assignment.toml, so it still applies when you grade again. To take it back,
delete its lines there, and run `raft-lab grade FOLDER`."""

_EXAMPLES = """\
examples:
  raft-lab correct hw1/ ben up-to-date 1 "Explained the mistake in office hours"
  raft-lab correct hw1/ cleo@uni.edu tally 2.5 "Right, except for a typing error"
"""


def add_command(commands: Commands) -> None:
    """Declare the command and its arguments."""
    parser = commands.add_parser(
        "correct",
        help="change one student's points for one task",
        description=_DESCRIPTION,
        epilog=_EXAMPLES,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.set_defaults(run=run)
    parser.add_argument("folder", type=Path, metavar="FOLDER", help="the assignment's folder")
    parser.add_argument("student", metavar="STUDENT", help="a name, a first name, an ID or an email address")
    parser.add_argument("task", metavar="TASK", help="the task's name, as in grades.csv")
    parser.add_argument("points", metavar="POINTS", help="the new points for this task")
    parser.add_argument(
        "reason", nargs="*", default=(), metavar="REASON", help="what the student reads in their report"
    )
    add_encoding_option(parser)


def run(options: argparse.Namespace) -> int:
    """Save the correction, update the results, and say what has changed."""
    from raft_lab.cli.grade import no_assignment, opened
    from raft_lab.cli.grade_news import about_correction
    from raft_lab.tools.grading.assignment.settings.settings import Correction
    from raft_lab.tools.grading.assignment.settings.settings_file import has_settings
    from raft_lab.tools.grading.classroom.tables import number

    if not has_settings(options.folder):
        raise RaftLabError(no_assignment(options.folder))
    with opened(options.folder, options.encoding or "") as (assignment, lines):
        order = "The order is FOLDER STUDENT TASK POINTS REASON, and a name with spaces needs quotes."
        points = number(options.points)
        if points is None:
            raise RaftLabError(f"Give the new points as a number such as 2 or 1.5, not {options.points!r}. {order}")
        tasks = {*assignment.course.points, *assignment.settings.written}
        if options.student in tasks and options.task not in tasks:
            raise RaftLabError(f"{options.student} is a task. {order}")
        reason = printable(" ".join(" ".join(options.reason).split()))
        assignment.take_entries()
        update, student = assignment.correct(Correction(options.student, options.task, points, reason))
        lines += about_correction(update, student, options.task)
    return 0
