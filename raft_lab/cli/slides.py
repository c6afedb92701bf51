"""`raft-lab slides`: write slides on which a room votes, for any traps of the shifts."""

import argparse
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.file_kinds import OWN_PAGE
from raft_lab.base.files import is_stream, write_own
from raft_lab.cli.argument_types import Commands, comma_separated, lesson_numbers
from raft_lab.cli.output import say


def add_command(commands: Commands) -> None:
    """Declare the command and its arguments."""
    parser = commands.add_parser(
        "slides",
        help="write slides on which a room votes, without hand-ins",
        epilog="Without a choice, it lists the traps.",
    )
    parser.set_defaults(run=run)
    parser.add_argument("page", type=Path, metavar="PAGE.html", help="the web page to write")
    parser.add_argument("--traps", type=comma_separated, default=[], metavar="ID,ID", help="these traps, in this order")
    parser.add_argument("--lessons", type=lesson_numbers, default=[], metavar="01,02", help="all their traps")


def run(options: argparse.Namespace) -> int:
    """Find the traps, and write their slides."""
    from raft_lab.course.shifts.roles import ROLES, role_named
    from raft_lab.tools.grading.reporting.beliefs import Tally
    from raft_lab.tools.grading.reporting.lecture import slides_page

    known = {trap.id: Tally(role, trap) for role in map(role_named, ROLES) for trap in role.traps}
    lesson_of = {trap: f"{tally.role.lesson:02}" for trap, tally in known.items()}
    if unknown := [lesson for lesson in options.lessons if lesson not in lesson_of.values()]:
        choices = ", ".join(sorted(set(lesson_of.values())))
        raise RaftLabError(f"there is no lesson {unknown[0]!r} with a shift; choose from {choices}")
    chosen = dict.fromkeys([*options.traps, *(trap for trap in known if lesson_of[trap] in options.lessons)])
    if (unknown := [trap for trap in chosen if trap not in known]) or not chosen:
        problem = f"there is no trap {unknown[0]!r}" if unknown else "name some --lessons, or some --traps"
        lines = (f"  {lesson_of[trap]}  {trap:26}{tally.trap.name}" for trap, tally in known.items())
        raise RaftLabError("\n".join([f"{problem}. These are the traps, by lesson:", *lines]))

    written = write_own(options.page, slides_page("Raft", [known[trap] for trap in chosen]), OWN_PAGE)
    if not is_stream(written):  # the sentence would become a part of the page
        say(f"The slides are in {written}. Open them in a browser, and press Page Down.")
    return 0
