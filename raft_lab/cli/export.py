"""`raft-lab export`: turn a saved run into a web page."""

import argparse
from pathlib import Path

from raft_lab.base.file_kinds import OWN_PAGE
from raft_lab.base.files import is_stream, refuse_to_replace
from raft_lab.cli.argument_types import Commands
from raft_lab.cli.output import say


def add_command(commands: Commands) -> None:
    """Declare the command and its arguments."""
    parser = commands.add_parser(
        "export",
        help="turn a saved run into a web page that plays offline",
        epilog=(
            "FILE is a run saved with `cluster.save(FILE)`, or a file that contains a share line. If the run uses "
            "your own handlers, export it in Python instead: `Cluster.load(FILE, Mine).lab().save_html(PAGE)`."
        ),
    )
    parser.set_defaults(run=run)
    parser.add_argument("file", type=Path, metavar="FILE", help="the saved run")
    parser.add_argument(
        "-o", "--output", type=Path, metavar="PAGE.html", help="the web page to write (default: next to FILE)"
    )
    parser.add_argument("--title", default="", help="a title above the picture")


def run(options: argparse.Namespace) -> int:
    """Load the run, and write its page."""
    from raft_lab import Cluster
    from raft_lab.view.lab import page

    output = options.output or options.file.with_suffix(".html")
    refuse_to_replace(output, OWN_PAGE)
    written = page.save(output, Cluster.load(options.file), title=options.title)
    if not is_stream(written):  # the sentence would become a part of the page
        say(f"The web page is {written}.")
    return 0
