"""Turn the words after `python3 raft_lab` into a command for the Python of `.venv`."""

import argparse
import json
import os
import sys
from pathlib import Path

from .environment import installed, is_up_to_date
from .pythons import CHECKOUT, TYPED_COMMAND

_FOR_MORE_THAN_THE_QUICK_TESTS = {"--nightly", "--every-case", "--job", "--changed", "--since"}
_HELP = """\
usage: {typed} [lessons | test | COMMAND] ...

  lessons  open the lessons in JupyterLab (the default)
  test     run the tests

The first command installs raft_lab into the folder .venv. After that, --help explains all commands.
They are also in lessons/manual/reference/commands.md.
"""


def prepared_command(words: list[str]) -> list[str]:
    """Install what these words need, and return the command that carries them out."""
    name, *arguments = words or ["lessons"]
    _prepare_variables()
    if name not in ("test", "tests"):
        if {"-h", "--help"} & set(words) and not is_up_to_date("serve"):
            sys.stdout.write(_HELP.format(typed=" ".join(json.loads(os.environ[TYPED_COMMAND]))))
            sys.exit(0)
        return [installed(), "-P", "-m", "raft_lab", name, *arguments]
    command = _test_command(arguments)
    if CHECKOUT / "tests" not in (Path.cwd(), *Path.cwd().parents):  # from there, pytest finds them by itself
        os.chdir(CHECKOUT)
    return command


def _prepare_variables() -> None:
    """Set the environment variables for the command, and for the kernels that it starts."""
    # iCloud Drive hides the files in `.venv`, and Python skips a hidden `.pth` file.
    other_folders = os.environ.get("PYTHONPATH")
    os.environ["PYTHONPATH"] = f"{CHECKOUT}{os.pathsep}{other_folders}" if other_folders else str(CHECKOUT)
    # Containers often forbid bytecode files. Each kernel would then compile pandas and plotly again.
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)


def _test_command(arguments: list[str]) -> list[str]:
    """Install what the chosen suite needs, and return the command that runs it. pytest gets all other arguments."""
    typed = json.loads(os.environ.pop(TYPED_COMMAND))  # the tests type their own commands
    parser = argparse.ArgumentParser(
        prog=" ".join([*typed, "test"]),
        usage="%(prog)s [--suite {quick,rest,all}] [arguments for pytest]",
        description="Install what the tests need into the folder .venv, and run them.",
        epilog="Other arguments go to pytest, such as `tests/raft -k vote`. Paths begin in the checkout, "
        "unless you are inside its folder tests. `--changed` runs the tests for the files that you have changed. "
        "`--nightly` adds the tests that CI runs only at night, and `--every-case` runs all tests.",
        allow_abbrev=False,
    )
    parser.add_argument(
        "--suite",
        choices=("quick", "rest", "all"),
        default="quick",
        help="quick (the default) needs no browser and no other program; rest is what it leaves out; all is both",
    )
    if _FOR_MORE_THAN_THE_QUICK_TESTS & {argument.partition("=")[0] for argument in arguments}:
        parser.set_defaults(suite="all")
    options, for_pytest = parser.parse_known_args(arguments)
    python = installed("quick-test" if options.suite == "quick" else "test")
    return [python, "-m", "pytest", f"--suite={options.suite}", *for_pytest]
