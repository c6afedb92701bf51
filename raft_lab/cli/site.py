"""`raft-lab site`: build a static website on which the lessons run in the reader's browser."""

import argparse
import sys
from pathlib import Path

from raft_lab.base.terminal import shell_command
from raft_lab.base.words import inflected
from raft_lab.cli.argument_types import Commands, lesson_numbers
from raft_lab.cli.output import complain, say


def add_command(commands: Commands) -> None:
    """Declare the command and its arguments."""
    parser = commands.add_parser(
        "site",
        help="build a static website on which the lessons run in the reader's browser",
        epilog="You can put the folder on any web server or on GitHub Pages. lessons/manual/hosting.md explains how.",
    )
    parser.set_defaults(run=run)
    parser.add_argument("folder", type=Path, metavar="FOLDER", help="a new or empty folder")
    parser.add_argument(
        "--lessons", type=lesson_numbers, default=[], metavar="01,02", help="the lessons to include (default: all)"
    )
    parser.add_argument(
        "--from",
        dest="notebooks",
        type=Path,
        metavar="NOTEBOOKS",
        help=(
            "use other notebooks, such as the students' copies from raft-lab assign; they are run to record their "
            "results"
        ),
    )
    parser.add_argument(
        "--pyodide",
        type=Path,
        metavar="FOLDER",
        help="use this copy of Pyodide (default: download its core from npm; the full notebook uses its CDN)",
    )
    parser.add_argument(
        "--repository",
        default="",
        metavar="YOU/YOUR-FORK",
        help="the repository on GitHub, for links to Binder and for link previews",
    )
    parser.add_argument(
        "--offer-answers", action="store_true", help="offer our answers to readers who are stuck, for self-study"
    )


def run(options: argparse.Namespace) -> int:
    """Build the site, and say how to view it."""
    from raft_lab.course.copies.edited import lessons_to_hand_out
    from raft_lab.tools.website.publishing import publish
    from raft_lab.tools.website.python.pyodide import version_warning

    source = options.notebooks or lessons_to_hand_out(say)
    notebooks = publish(
        source, options.folder, options.lessons, options.pyodide, options.repository, options.offer_answers
    )
    if options.pyodide and (warning := version_warning(options.pyodide)):
        complain(warning)
    lessons = inflected(len(notebooks), "lesson")
    say(f"{options.folder} has a site with {len(notebooks)} {lessons}. To view it:")
    say(shell_command(sys.executable, "-m", "http.server", "--bind", "127.0.0.1", "--directory", options.folder))
    return 0
