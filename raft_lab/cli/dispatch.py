"""Read the command line of `raft-lab`, run the subcommand, and report errors in one line."""

import argparse
import os
import sys
from collections.abc import Sequence
from pathlib import Path

from raft_lab import __version__
from raft_lab.base.errors import RaftLabError
from raft_lab.base.lessons_folder import CONTENTS, original_lessons
from raft_lab.base.terminal import own_name
from raft_lab.cli import (
    assign,
    check_history,
    correct,
    export,
    fuzz,
    grade_arguments,
    lease,
    lessons,
    replay,
    serve,
    site,
    slides,
)
from raft_lab.cli.output import INTERRUPTED, complain, flush, write_utf_8

_USE_UTF_8 = "Set the environment variable PYTHONUTF8=1, and run the command again"


def build_parser() -> argparse.ArgumentParser:
    """Return the parser for `raft-lab` with all of its subcommands."""
    in_a_checkout = "python3 raft_lab" if own_name() == "raft-lab" else own_name()
    parser = argparse.ArgumentParser(
        prog=own_name(),
        description="Learn distributed consensus by running it.",
        epilog=(
            f"To run the tests, type `{in_a_checkout} test` in a checkout.\n"
            f"The manual, which our messages call lessons/manual, begins at:\n  {original_lessons() / CONTENTS}"
        ),
        formatter_class=argparse.RawDescriptionHelpFormatter,  # it keeps the path in one piece
    )
    parser.add_argument("--version", action="version", version=f"raft-lab {__version__}")
    commands = parser.add_subparsers(dest="command", required=True)
    for_instructors = (site, slides, assign, grade_arguments, correct)
    for module in (lessons, fuzz, check_history, export, replay, lease, *for_instructors, serve):
        module.add_command(commands)
    for command in commands.choices.values():
        if command.epilog:  # its examples
            command.epilog = command.epilog.replace("raft-lab ", f"{own_name()} ")
    return parser


def _parse(words: list[str]) -> argparse.Namespace:
    """Return the options. The words after `--` are not parsed: `raft-lab lessons` passes them on to JupyterLab."""
    end_of_ours = words.index("--") if "--" in words else len(words)
    parser = build_parser()
    options, unknown = parser.parse_known_args(words[:end_of_ours])
    if options.command == "grade" and not any(word.startswith("-") for word in unknown):
        options.downloads = [*options.downloads, *map(Path, unknown)]  # argparse overlooks paths after an option
    elif unknown:
        parser.error(f"unrecognized arguments: {' '.join(unknown)}")
    options.for_jupyterlab = words[end_of_ours + 1 :]
    if options.for_jupyterlab and options.command != "lessons":
        parser.error(f"{own_name()} {options.command} accepts no arguments after --")
    return argparse.Namespace(**{name: _with_home_folder(value) for name, value in vars(options).items()})


def _with_home_folder(value: object) -> object:
    """Replace the `~` at the start of each path in an option's value. The shells of Windows leave that to us."""
    if isinstance(value, list):
        return [_with_home_folder(item) for item in value]
    if isinstance(value, Path):
        return Path(os.path.expanduser(value))  # noqa: PTH111  unlike Path's, it accepts names such as "~draft.json"
    return value


def main(argv: Sequence[str] | None = None) -> int:
    """Run `raft-lab`, and return its exit code. Errors are written to the standard error stream.

    Args:
        argv: the words after `raft-lab`. The default is the command line of this process.

    Raises:
        SystemExit: the words are not a valid command, or they ask for `--help` or `--version`.
    """
    write_utf_8()
    try:
        return _run(_parse(list(sys.argv[1:] if argv is None else argv)))
    finally:
        flush()


def _run(options: argparse.Namespace) -> int:
    try:
        return int(options.run(options))
    except KeyboardInterrupt as how_to_continue:  # its message is empty, unless the subcommand has added advice
        complain(f"interrupted{how_to_continue}")
        return INTERRUPTED
    except RaftLabError as error:
        complain(str(error))
        return getattr(error, "exit_code", 1)  # unreadable logs have their own code
    except UnicodeEncodeError as error:
        if error.encoding == "utf-8" or error.encoding != sys.getfilesystemencoding():
            raise
        complain(f"this computer's locale does not allow the name {error.object:.200}. {_USE_UTF_8}")
        return 1
    except OSError as error:
        complain(f"{error.filename}: {error.strerror}" if error.filename and error.strerror else str(error))
        return 1
