"""Begin the first command. This file also works with Python 3.6, so that it can hand over to a newer Python."""

import json
import os
import signal
import subprocess
import sys

from .pythons import OLDEST_PYTHON, TYPED_COMMAND, newer_python, typed_python


def main() -> int:
    """Install what the command needs, run it, and return its exit code."""
    os.environ.setdefault(TYPED_COMMAND, json.dumps([typed_python(), sys.argv[0]]))
    try:
        if sys.version_info < OLDEST_PYTHON:
            command = [newer_python(), *sys.argv]
        else:
            from .commands import prepared_command

            command = prepared_command(sys.argv[1:])
    except KeyboardInterrupt:
        sys.exit("The installation was interrupted. To finish it, run the same command again.")
    if os.name == "posix":
        os.execv(command[0], command)  # noqa: S606  a Python that we have chosen
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # Ctrl-C is for the command
    return subprocess.call(command)  # noqa: S603  the same
