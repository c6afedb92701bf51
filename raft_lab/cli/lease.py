"""`raft-lab lease`: explain a Kubernetes lease from its durations, the Lease itself, or a controller's log."""

import argparse
import sys
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.cli.argument_types import Commands
from raft_lab.cli.output import say

_EXAMPLES = """\
examples:
  raft-lab lease 15 10 2
  raft-lab lease 137/107/26 --release-on-cancel --request-timeout 53.5s --time-to-stop 0
  raft-lab lease controller.log
  kubectl get lease kube-scheduler -n kube-system -o yaml | raft-lab lease --renew-deadline 10 --retry-period 2

If a verdict needs a setting that you have not passed, the report asks for it.

exit codes:
  0    two pods never work at once after an orderly stop or one network cut
  1    they can
  2    the input cannot be used
  4    there is no verdict on that, for example because a setting is missing"""
_EXIT_CODES = {True: 0, False: 1, None: 4}  # by whether the settings are safe
_DURATIONS = {
    "lease-duration": "how long the other pods wait after the last renewal that they saw",
    "renew-deadline": "how long a leader tries to renew its lease",
    "retry-period": "the pause between attempts",
}
_OF_KUBERNETES_AND_UNUSED = ("--leader-elect", "--leader-elect-resource-lock", "--leader-elect-resource-namespace")


class _BadInput(RaftLabError):
    exit_code = 2  # as for a wrong argument


def add_command(commands: Commands) -> None:
    """Declare the command and its arguments."""
    parser = commands.add_parser(
        "lease",
        help="say which outages a Kubernetes leader survives, how long a takeover takes, and what its log says",
        description=(
            "Say how long the API server may be away, how long a takeover takes, and when two pods can work at once.\n"
            "For a controller's log, quote the lines about its lease, and the errors near the loss."
        ),
        epilog=_EXAMPLES,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.set_defaults(run=run)
    parser.add_argument(
        "given",
        nargs="*",
        metavar="DURATION|FILE",
        help="up to three durations, and files with a Lease, a manifest or a log; - for the standard input",
    )
    parser.add_argument("--name", "--leader-elect-resource-name", default="", help="the Lease, if there are several")
    parser.add_argument("--encoding", default="utf-8", help="that of the files, such as utf-16 (default: utf-8)")
    for flag, meaning in _DURATIONS.items():
        parser.add_argument(f"--{flag}", f"--leader-elect-{flag}", metavar="DURATION", help=meaning)
        parser.add_argument(f"--leader-election-{flag}", dest=flag.replace("-", "_"), help=argparse.SUPPRESS)
    parser.add_argument(
        "--release-on-cancel",
        action=argparse.BooleanOptionalAction,
        help="whether a leader releases the lease when it stops",
    )
    parser.add_argument("--request-timeout", metavar="DURATION", help="how long a request may take; 0 for no limit")
    parser.add_argument("--time-to-stop", metavar="DURATION", help="how long the work goes on after it is canceled")
    parser.add_argument(*_OF_KUBERNETES_AND_UNUSED, nargs="?", dest="unused", help=argparse.SUPPRESS)


def run(options: argparse.Namespace) -> int:
    """Print the report. Without a file or a LeaseDuration, read the standard input, unless it is a terminal."""
    from raft_lab.tools.lease.durations import NAMES, listed_in
    from raft_lab.tools.lease.report import lease_report
    from raft_lab.tools.lease.verdicts import is_safe

    settings = {
        name: getattr(options, name) for name in (*NAMES, "release_on_cancel", "request_timeout", "time_to_stop")
    }
    words = options.given
    if not words and settings["lease_duration"] is None and not sys.stdin.isatty():
        words = ["-"]
    given = [word if listed_in(word) or _is_pasted(word) else Path(word) for word in words]
    try:
        report = lease_report(*given, name=options.name, encoding=options.encoding, **settings)
    except (RaftLabError, ValueError) as error:
        raise _BadInput(str(error).replace("`name`", "--name")) from None
    say(str(report))
    return _EXIT_CODES[is_safe(report.settings, report.origins, report.overlaps)]


def _is_pasted(word: str) -> bool:
    """Return whether an argument is a text, such as an annotation, and not the name of a file."""
    return any(mark in word for mark in '\n{="')
