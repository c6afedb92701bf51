"""`raft-lab check-history`: check whether a history of client requests is linearizable."""

import argparse
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.file_kinds import OWN_PAGE
from raft_lab.base.files import refuse_to_replace, write_own
from raft_lab.cli.argument_types import Commands
from raft_lab.cli.output import complain, say
from raft_lab.histories.models import MODELS

_DEFAULT_BUDGET = 1_000_000

# Exit codes
_LINEARIZABLE = 0
_NOT_LINEARIZABLE = 1
_CANNOT_CHECK = 2
_BUDGET_RAN_OUT = 3


def add_command(commands: Commands) -> None:
    """Declare the command and its arguments."""
    parser = commands.add_parser(
        "check-history",
        help="check whether a history of client requests is linearizable",
        epilog=(
            "FILE is a Jepsen history (EDN, JSON, history.txt or jepsen.log), a list of Porcupine Operations or "
            "Events in JSON, the operations.json files of all clients of an etcd robustness test in one file, or "
            "a saved History. Exit codes: 0 if it is linearizable, 1 if it is not, 2 if it cannot be read or "
            "checked, or is unclear, 3 if the budget ran out first."
        ),
    )
    parser.set_defaults(run=run)
    parser.add_argument("file", type=Path, metavar="FILE", help="the history to check")
    parser.add_argument(
        "--model", choices=sorted(MODELS), help="the kind of object (default: inferred from the operations)"
    )
    parser.add_argument(
        "--initial",
        metavar="VALUE",
        help=(
            "the initial value of every key, such as 0 (default: none), or as-read for the values that clients "
            "read before the first write"
        ),
    )
    parser.add_argument(
        "--nil",
        choices=("empty", "unknown"),
        help=(
            "what a read of nil means in a Jepsen history: the key had no value, or the result is unknown (default: "
            "no verdict if that matters)"
        ),
    )
    parser.add_argument(
        "--budget",
        type=int,
        default=_DEFAULT_BUDGET,
        metavar="N",
        help=f"the maximum number of search steps (default: {_DEFAULT_BUDGET:,}); more steps also get more time",
    )
    parser.add_argument("--picture", type=Path, metavar="PAGE.html", help="also draw the history on a web page")


def run(options: argparse.Namespace) -> int:
    """Check the history, and return the verdict as an exit code."""
    try:
        return _check(options)
    except (RaftLabError, OSError) as error:
        complain(str(error))
    except Exception as error:  # Python would exit with 1, and scripts would take that for a verdict
        complain(f"{type(error).__name__}: {error}")
    return _CANNOT_CHECK


def _check(options: argparse.Namespace) -> int:
    from raft_lab.histories.history import History
    from raft_lab.histories.readings import judge

    if options.budget < 1:
        raise RaftLabError("--budget must be at least 1 step")
    if options.picture:
        refuse_to_replace(options.picture, OWN_PAGE)
    history = History.load(options.file)
    verdict = judge(history, options.model or "", options.initial, options.budget, options.nil)
    say(f"{history}\n{verdict}")
    if options.picture:
        from raft_lab.view.histories.picture import page

        picture = write_own(options.picture, page(history, verdict), OWN_PAGE)
        say(f"The picture is at {picture}.")
    if verdict.linearizable is None:
        return _BUDGET_RAN_OUT
    return _LINEARIZABLE if verdict.linearizable else _NOT_LINEARIZABLE
