"""Run the programs of an installation quietly. A terminal shows one line of progress, which goes away afterwards."""

import os
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Mapping, Sequence
from pathlib import Path

_READABLE_OUTPUT = {"PYTHONIOENCODING": "utf-8", "NO_COLOR": "1"}


class StepFailed(Exception):
    """A program has failed. The message is what it has printed."""


def say(line: str) -> None:
    """Print a line that stays. The standard output belongs to the command that follows the installation."""
    sys.stderr.write(f"{line}\n")


class Steps:
    """Runs programs in a folder, and counts the seconds since the first."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._begun = time.monotonic()

    def run(self, title: str, command: Sequence[str], variables: Mapping[str, str] | None = None) -> str:
        """Return what a command prints, or raise `StepFailed`. `variables` are added to its environment."""
        environment = {**os.environ, **_READABLE_OUTPUT, **(variables or {})}
        with tempfile.TemporaryFile() as output:
            try:
                process = subprocess.Popen(  # noqa: S603  our own commands
                    command, cwd=self._folder, env=environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output
                )
            except OSError as error:
                raise StepFailed(str(error)) from error
            self._wait(title, process)
            output.seek(0)
            printed = output.read().decode(errors="replace")
        if process.returncode != 0:
            raise StepFailed(printed or f"{command[0]} has ended with the code {process.returncode}.")
        return printed

    def succeeds(self, title: str, command: Sequence[str], variables: Mapping[str, str] | None = None) -> bool:
        """Run a command that may fail, and return whether it has worked."""
        try:
            self.run(title, command, variables)
        except StepFailed:
            return False
        return True

    def _wait(self, title: str, process: subprocess.Popen[bytes]) -> None:
        shown = ""
        try:
            while not _ends_within(0.5, process):
                line = f"{title} ... {time.monotonic() - self._begun:.0f} s"
                if sys.stderr.isatty() and line != shown:
                    shown = line
                    _replace_line(shown)
        finally:
            if not _ends_within(2, process):  # it has got the same Ctrl-C, and may be cleaning up
                process.kill()
                process.wait()
            if shown:
                _replace_line("")


def _ends_within(seconds: float, process: subprocess.Popen[bytes]) -> bool:
    try:
        process.wait(seconds)
    except subprocess.TimeoutExpired:
        return False
    return True


def _replace_line(text: str) -> None:
    """Overwrite the terminal's last line with spaces, since older consoles of Windows know no escape codes."""
    width = shutil.get_terminal_size().columns - 1
    sys.stderr.write(f"\r{' ' * width}\r{text[:width]}")
    sys.stderr.flush()
