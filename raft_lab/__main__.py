"""Run the command `raft-lab`: `python -m raft_lab lessons`.

In a checkout, `python3 raft_lab lessons` first installs it into the folder `.venv`. So does `python3 raft_lab test`,
which runs the tests. This file also works with versions of Python that are too old, so that it can say so.
"""

import argparse
import os
import shutil
import signal
import subprocess
import sys
from pathlib import Path

OLDEST_PYTHON = (3, 11)
EXTRAS = {
    "serve": "raft_lab and JupyterLab",
    "quick-test": "raft_lab and the packages for its quick tests",
    "test": "raft_lab and the packages for all of its tests",
}
"""The extras that a command may need, and what users read while they wait. Each includes the ones above it."""
TESTED_VERSIONS = "binder/requirements.txt"
"""Binder installs this list, and we keep to its versions. So new releases of other packages cannot break a course."""
WARM_UP = "import plotly.express, raft_lab; raft_lab.styled(plotly.express.strip(x=[1])); raft_lab.Cluster(3).lab()"
"""Python compiles a module when it is first imported. For pandas and plotly, that takes seconds."""


def installed(checkout: Path, extra: str = "serve") -> str:
    """Return the Python of the folder `.venv`, after installing this checkout and the extra there if necessary."""
    folder = checkout / ".venv"
    python = str(folder / ("Scripts/python.exe" if os.name == "nt" else "bin/python"))
    record = folder / "raft_lab.txt"  # which checkout was installed, with which requirements
    recorded = record.read_text(encoding="utf-8") if record.exists() else ""
    sufficient_extras = list(EXTRAS)[list(EXTRAS).index(extra) :]
    is_recorded = any(recorded == _record_of(checkout, sufficient) for sufficient in sufficient_extras)
    if is_recorded and os.access(python, os.X_OK):  # an upgrade of Python can leave a dead link
        return python
    was_moved = recorded and not recorded.startswith(f"{checkout}\n")  # then its programs do not start any more
    if was_moved or not _is_usable(python):
        _install_from_scratch(checkout, extra, python)
    else:
        _install(checkout, extra, python)
    _make_path_file_relative(checkout)
    if extra == "serve":
        sys.stderr.write("Preparing tables and charts, so that no lesson has to wait for them.\n")
        _call(python, "-P", "-c", WARM_UP)
    record.write_text(_record_of(checkout, extra), encoding="utf-8")
    return python


def _record_of(checkout: Path, extra: str) -> str:
    """Return a text that changes whenever the installation has to be repeated."""
    project = (checkout / "pyproject.toml").read_text(encoding="utf-8")
    versions = checkout / TESTED_VERSIONS
    tested = versions.read_text(encoding="utf-8") if versions.exists() else ""
    return f"{checkout}\n{extra}\n{project}{tested}"


def _is_usable(python: str) -> bool:
    """Return whether this Python exists, is new enough, and has a whole environment around it."""
    programs = Path(python).parent
    if (programs.parent / "pyvenv.cfg").exists() and not any(programs.glob("activate*")):  # venv writes these last
        return False
    fail_if_old = f"import sys; sys.exit(sys.version_info < {OLDEST_PYTHON})"
    return os.access(python, os.X_OK) and _call(python, "-c", fail_if_old) == 0


def _install_from_scratch(checkout: Path, extra: str, python: str) -> None:
    """Create the environment and fill it, or else leave none. Editors and shells would take half of one for whole."""
    if not shutil.which("uv"):
        check_python()
    folder = checkout / ".venv"
    try:
        _create_environment(folder)
        _install(checkout, extra, python)
    except BaseException:
        shutil.rmtree(folder, ignore_errors=True)
        raise


def _create_environment(folder: Path) -> None:
    """Replace what is in `folder` with a new virtual environment. Stop if that fails."""
    uv = shutil.which("uv")
    if uv:  # it needs no package python3-venv, and it can fetch a newer Python
        shutil.rmtree(folder, ignore_errors=True)
        python = sys.executable if sys.version_info >= OLDEST_PYTHON else ">={}.{}".format(*OLDEST_PYTHON)
        if _call(uv, "venv", "--quiet", "--python", python, str(folder)) == 0:
            return
    check_python()
    if _call(sys.executable, "-m", "venv", "--clear", str(folder)) != 0:
        sys.exit(f"{folder} could not be created. lessons/manual/installing.md lists the usual causes.")


def _install(checkout: Path, extra: str, python: str) -> None:
    """Install the checkout into the environment of `python`, with the tested versions if possible, or else stop."""
    sys.stderr.write(f"Installing {EXTRAS[extra]} into the folder .venv.\n")
    has_grpc = "ARM64" not in sys.version  # on Windows, grpcio has no package for this processor
    requirement = "." if extra == "serve" and not has_grpc else f".[{extra}]"  # uv would misread a "#" in a path
    tested = ["--constraint", TESTED_VERSIONS]
    if extra != "test":  # some tools of that extra come only as source
        # A later Python must not spend an hour on compiling an old pandas.
        tested += ["--only-binary=:all:", "--no-binary=raft_lab"]
    if _has_installed(["-e", requirement, *tested], python, checkout):
        return
    sys.stderr.write(
        f"\nThe versions with which raft_lab was tested ({TESTED_VERSIONS}) could not be installed. "
        "Trying others instead.\n"
    )
    if not _has_installed(["-e", requirement], python, checkout):
        sys.exit("raft_lab could not be installed. Check your network and the lines above, and run this command again.")
    sys.stderr.write("raft_lab is installed, with other versions than the tested ones. They usually work, too.\n")


def _has_installed(arguments: "list[str]", python: str, checkout: Path) -> bool:
    """Run `pip install` with these arguments, through uv if it is there. Return whether that has worked."""
    uv = shutil.which("uv")
    if uv:
        if _call(uv, "pip", "install", "--python", python, *arguments, "pip", cwd=checkout) == 0:  # for `%pip`
            return True
        sys.stderr.write("uv failed. Trying pip instead.\n")  # a proxy or a mirror may be set up only for pip
    _call(python, "-m", "ensurepip", stdout=subprocess.DEVNULL)  # uv creates environments without pip
    # Python compiles the few modules that are used. Compiling all of them would double the wait.
    return _call(python, "-m", "pip", "install", "--no-compile", *arguments, cwd=checkout) == 0


def _make_path_file_relative(checkout: Path) -> None:
    """Take the checkout's name out of the `.pth` file that points to it.

    Before version 3.13, Python on Windows reads that file in the local code page, and fails on accented letters.
    """
    for pattern in ("Lib/site-packages/*raft_lab.pth", "lib/*/site-packages/*raft_lab.pth"):
        for file in (checkout / ".venv").glob(pattern):
            file.write_text(f"{os.path.relpath(checkout, file.parent)}\n", encoding="utf-8")


def _prepare_variables(checkout: Path) -> None:
    """Set the environment variables for the command, and for the kernels that it starts."""
    # iCloud Drive hides the files in `.venv`, and Python skips a hidden `.pth` file.
    other_folders = os.environ.get("PYTHONPATH")
    os.environ["PYTHONPATH"] = f"{checkout}{os.pathsep}{other_folders}" if other_folders else str(checkout)
    # Containers often forbid bytecode files. Each kernel would then compile pandas and plotly again.
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)


def check_python() -> None:
    """Stop if this Python is too old."""
    if sys.version_info < OLDEST_PYTHON:
        needed, found = (".".join(map(str, version[:3])) for version in (OLDEST_PYTHON, sys.version_info))
        sys.exit(
            f"raft_lab needs Python {needed} or newer, and this is Python {found}. lessons/manual/installing.md "
            "says where to get a newer one. Then run this command again in a new terminal."
        )


def _call(*command: str, stdout: "int | None" = None, cwd: "Path | None" = None) -> int:
    """Run a command, which says itself what goes wrong, and return its exit code."""
    return subprocess.call(command, stdout=stdout, cwd=cwd)  # noqa: S603  our own commands


def _test_command(checkout: Path, arguments: "list[str]") -> "list[str]":
    """Install what the chosen suite needs, and return the command that runs it. pytest gets all other arguments."""
    parser = argparse.ArgumentParser(
        prog="python3 raft_lab test",
        usage="%(prog)s [--suite {quick,rest,all}] [arguments for pytest]",
        description="Install what the tests need into the folder .venv, and run them.",
        epilog="Other arguments go to pytest, such as `tests/raft -k vote`. Paths begin in the checkout, "
        "unless you are inside its folder tests. `--nightly` runs all tests, also those that CI runs only at night.",
        allow_abbrev=False,
    )
    parser.add_argument(
        "--suite",
        choices=("quick", "rest", "all"),
        default="quick",
        help="quick (the default) needs no browser and no other program; rest is what it leaves out; all is both",
    )
    if {"--nightly", "--repetitions"} & set(arguments):
        parser.set_defaults(suite="all")
    options, for_pytest = parser.parse_known_args(arguments)
    python = installed(checkout, "quick-test" if options.suite == "quick" else "test")
    return [python, "-m", "pytest", f"--suite={options.suite}", *for_pytest]


def main() -> int:
    """Run the command with the Python of `.venv`."""
    checkout = Path(__file__).resolve().parents[1]
    name, *arguments = sys.argv[1:] or ["lessons"]
    _prepare_variables(checkout)
    try:
        if name in ("test", "tests"):
            command = _test_command(checkout, arguments)
            if checkout / "tests" not in (Path.cwd(), *Path.cwd().parents):  # from there, pytest finds them by itself
                os.chdir(checkout)
        else:
            command = [installed(checkout), "-P", "-m", "raft_lab", name, *arguments]
    except KeyboardInterrupt:
        sys.exit("The installation was interrupted. To go on, run the same command again.")
    if os.name == "posix":
        os.execv(command[0], command)  # noqa: S606  the Python of our own environment
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # Ctrl-C is for the command
    return _call(*command)


if __package__:  # started with `python -m raft_lab`: there is nothing to install, so the real `main` replaces ours
    check_python()
    from raft_lab.cli.dispatch import main

if __name__ == "__main__":
    sys.exit(main())
