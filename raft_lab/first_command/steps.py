"""Run the programs of an installation quietly. A terminal shows a dot for each second."""

import os
import subprocess
import sys
from typing import Any

from .pythons import CHECKOUT

# Packages on the PYTHONPATH would count as installed, but editors start their kernels without it.
_VARIABLES = {"PYTHONPATH": "", "PYTHONIOENCODING": "utf-8", "NO_COLOR": "1"}


class StepFailed(Exception):
    """A program has failed. The message is what it has printed."""


def say(line: str) -> None:
    """Print a line. The standard output belongs to the command that follows the installation."""
    sys.stderr.write(f"{line}\n")


def run(*command: str, **variables: str) -> str:
    """Return what a command prints in the checkout, or raise `StepFailed`. `variables` are added to its environment."""
    environment = os.environ | _VARIABLES | variables
    streams: dict[str, Any] = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    with subprocess.Popen(command, cwd=CHECKOUT, env=environment, **streams) as process:  # noqa: S603  our own commands
        while True:
            try:
                printed: str = process.communicate(timeout=1)[0].decode(errors="replace")
                break
            except subprocess.TimeoutExpired:
                sys.stderr.write("." if sys.stderr.isatty() else "")
                sys.stderr.flush()
    if process.returncode != 0:
        raise StepFailed(printed or f"{command[0]} has ended with the code {process.returncode}.")
    return printed


def succeeds(*command: str) -> bool:
    """Run a command that may fail, and return whether it has worked."""
    try:
        run(*command)
    except (StepFailed, OSError):
        return False
    return True
