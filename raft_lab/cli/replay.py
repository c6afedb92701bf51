"""`raft-lab replay`: check the logs of a Raft program for broken rules."""

import argparse
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.cli.argument_types import Commands
from raft_lab.cli.output import say


def add_command(commands: Commands) -> None:
    """Declare the command and its arguments."""
    parser = commands.add_parser(
        "replay",
        help="replay the logs of etcd or any other Raft program, and check them for broken rules",
        epilog=(
            "✗ is a broken rule, ? a question that decides whether a rule is broken, and ! another problem. The "
            "exit code is 1 if a rule of Raft was broken. lessons/your-own-raft.md explains how to write such "
            "logs."
        ),
    )
    parser.set_defaults(run=run)
    parser.add_argument(
        "files", type=Path, nargs="+", metavar="FILE", help="the servers' logs, in one file or in one file per server"
    )
    parser.add_argument(
        "-o", "--output", type=Path, metavar="PAGE.html", help="also write a web page that plays the run offline"
    )


def run(options: argparse.Namespace) -> int:
    """Print the report. Return 1 if a rule of Raft was broken, or else 0. Unreadable logs lead to the exit code 2."""
    from raft_lab.recordings.replaying import replay

    # With `replay -o *.log`, the first log would be taken for the output.
    if options.output and options.output.is_file() and not _is_web_page(options.output):
        raise RaftLabError(f"{options.output} already exists and is not a web page; choose another file for -o")
    result = replay(*options.files)
    say(str(result))
    if options.output:
        page = result.lab().save_html(options.output)
        say(f"The page is {page}.")
    return 1 if result.violations else 0


def _is_web_page(file: Path) -> bool:
    return b"<html" in file.read_bytes()[:1000]
