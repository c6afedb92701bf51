"""`raft-lab replay`: check the logs of a Raft program for broken rules."""

import argparse
import traceback
from pathlib import Path
from typing import TYPE_CHECKING

from raft_lab.base.errors import RaftLabError
from raft_lab.base.file_kinds import OWN_PAGE
from raft_lab.base.files import refuse_to_replace
from raft_lab.cli.argument_types import Commands
from raft_lab.cli.output import INTERRUPTED, complain, say

if TYPE_CHECKING:
    from raft_lab.tools.replay.result import Replay

# Exit codes
_CLEAR = 0
_RULE_BROKEN = 1
_UNREADABLE = 2
_OWN_FAILURE = 3
_NOT_CLEAR = 4

_DESCRIPTION = """\
Read the logs of a cluster's servers, say who led, quote the lines that
matter, and check the rules of Raft. This works for etcd (also inside k3s and
k0s), Consul, Nomad, Vault and your own Raft; see lessons/manual/logs.md."""

_EPILOG = f"""\
signs in the report:
  ✓ all clear
  ✗ the logs prove that a rule is broken
  ? a question that decides whether a rule is broken
  ! another problem, or an unexplained warning

exit codes:
  {_CLEAR}    the report gives an all-clear
  {_RULE_BROKEN}    a rule of Raft is broken
  {_UNREADABLE}    no line proves a broken rule, but some of the input is unreadable
  {_OWN_FAILURE}    raft-lab failed, for example because it could not write the web page
  {_NOT_CLEAR}    no line proves a broken rule, but the report gives no all-clear
  {INTERRUPTED}  you pressed Ctrl-C"""


def add_command(commands: Commands) -> None:
    """Declare the command and its arguments."""
    parser = commands.add_parser(
        "replay",
        help="check the logs of etcd, k3s, k0s, Consul, Nomad, Vault or your own Raft for trouble and broken rules",
        description=_DESCRIPTION,
        epilog=_EPILOG,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.set_defaults(run=run)
    parser.add_argument(
        "files",
        type=Path,
        nargs="+",
        metavar="FILE",
        help="a log, a folder, an archive (tar, zip, gz, bz2, xz), or - for the standard input",
    )
    parser.add_argument(
        "-o", "--output", type=Path, metavar="PAGE.html", help="also write a web page that plays the run offline"
    )
    parser.add_argument(
        "--coverage", action="store_true", help="also show how many lines of each file were used, and those not quoted"
    )
    parser.add_argument("--encoding", default="utf-8", help="that of the logs, such as utf-16 (default: utf-8)")


def run(options: argparse.Namespace) -> int:
    """Print the report, and return the exit code. No error may escape: its exit code 1 would be taken for a verdict."""
    from raft_lab.tools.replay.observation import ReplayError

    try:
        return _exit_code(_report(options))
    except ReplayError as error:
        complain(str(error))
        return _UNREADABLE
    except (RaftLabError, OSError, UnicodeEncodeError) as error:
        message = str(error)
    except MemoryError:
        message = "the memory ran out; pass only the hours that matter"
    except Exception:
        message = f"replay failed because of a bug in raft_lab, not in your cluster:\n{traceback.format_exc().rstrip()}"
    complain(message)  # only here has Python released the memory that the error refers to
    return _OWN_FAILURE


def _report(options: argparse.Namespace) -> "Replay":
    from raft_lab.tools.layout.text import as_text
    from raft_lab.tools.replay.replaying import replay

    if options.output:  # with `replay -o *.log`, the first log is taken for the output
        refuse_to_replace(options.output, OWN_PAGE)
    result = replay(*options.files, encoding=options.encoding)
    say(str(result))
    if options.coverage:
        say(f"\n{result.coverage}")
        if others := as_text([result._quotations.others]):
            say(f"\nNot quoted in the report:\n{others}")
    if options.output:
        page = result.lab().save_html(options.output)
        say(f"The web page is {page}.")
    return result


def _exit_code(result: "Replay") -> int:
    from raft_lab.tools.replay.account.verdict import Verdict

    if result.verdict is Verdict.BROKEN:
        return _RULE_BROKEN
    if not result.coverage.is_readable:
        return _UNREADABLE
    return _CLEAR if result.verdict is Verdict.CLEAR else _NOT_CLEAR
