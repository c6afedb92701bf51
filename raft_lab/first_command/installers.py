"""Install the checkout with uv, which is several times as fast, or with pip if its settings say where packages are."""

import contextlib
import os
import re
import shutil
import sys
from pathlib import Path

from .failures import NO_VERSION_FITS
from .pythons import CHECKOUT, python_in
from .steps import StepFailed, run, say, succeeds

UV = "uv==0.14.1"
TESTED_VERSIONS = "binder/requirements.txt"
"""Binder installs this list, and we keep to its versions. So new releases of other packages cannot break a course."""
VENV = CHECKOUT / ".venv"
PYTHON = python_in(VENV)
UNFINISHED = VENV / "raft_lab.unfinished"
"""While this file exists, the packages of the extra that it names may count as installed, and still lack files."""

_ONLY_WHEELS = ("--only-binary=:all:", "--no-binary=raft_lab", "--no-binary=etcd3", "--no-binary=pysyncobj")
"""Wheels need no compiler. The slower tests use the last two packages, which have no wheels, but are pure Python."""
_PIP_INSTALL = ("-m", "pip", "install", "--disable-pip-version-check", "--no-user", "--no-compile")
_NOTHING_WRITTEN = f"{NO_VERSION_FITS}|No solution found|Failed to fetch"


def install(extra: str) -> None:
    """Install the checkout and an extra into `.venv`, in the tested versions if possible, or raise `StepFailed`."""
    arguments = ["-e", _requirement(extra), *_ONLY_WHEELS]
    tested = [*arguments, "--constraint", TESTED_VERSIONS]
    pip = next((python for python in (PYTHON, sys.executable) if succeeds(python, "-c", "import pip")), None)
    settings = _settings_of(pip or _with_pip()) if pip or not shutil.which("uv") else set()
    if settings.isdisjoint({"index-url", "pypi-url", "proxy", "no-index"}):
        with contextlib.suppress(StepFailed):  # pip tries next, and says what is wrong
            uv = [shutil.which("uv") or _fetch_uv(pip or PYTHON), "pip", "install", "--python", PYTHON]
            left_out = "--override=raft_lab/first_command/left-out.txt"
            return _change_packages(extra, [*uv, left_out, *tested, "pip"], UV_SYSTEM_CERTS="1")  # `%pip` needs pip

    if elsewhere := settings & {"target", "prefix", "root"}:
        sys.exit(f"pip's setting `{min(elsewhere)}` would put the packages outside .venv. Remove it for this command.")
    say("pip installs the packages, which can take a few minutes.")
    own_file = Path(sys.prefix, "pip.ini" if os.name == "nt" else "pip.conf")  # the pip in `.venv` would not find it
    variables = {"PIP_CONFIG_FILE": os.environ.get("PIP_CONFIG_FILE", str(own_file))} if own_file.exists() else {}
    try:
        _change_packages(extra, [_with_pip(), *_PIP_INSTALL, *tested], **variables)
    except StepFailed as failure:
        if not re.search(NO_VERSION_FITS, str(failure)):
            raise
        _change_packages(extra, [PYTHON, *_PIP_INSTALL, *arguments], **variables)
        say("The tested versions of some packages were not available, so you have others. They usually work, too.")


def _requirement(extra: str) -> str:
    """Return what to install. The path is relative, because uv would misread a "#" in it."""
    if "win-arm64" not in run(PYTHON, "-c", "import sysconfig; print(sysconfig.get_platform())"):
        return f".[{extra}]"
    if extra != "serve":
        sys.exit("The tests need grpcio, which has no wheel for Windows on ARM. Delete .venv, and use Python for x64.")
    return "."


def _settings_of(python: str) -> set[str]:
    """Return the names of pip's settings, from its files and the environment. Four of them would hide the others."""
    listing = run(python, "-m", "pip", "config", "list", PIP_QUIET="0", PIP_USER="0", PIP_SITE="0", PIP_GLOBAL="0")
    return set(re.findall(r"^(?:global|install|:env:)\.([\w-]+)=(?!'')", listing, re.MULTILINE))


def _with_pip() -> str:
    """Return the Python of `.venv`, after giving it pip if it has none. That takes several seconds."""
    if not succeeds(PYTHON, "-c", "import pip.__main__"):
        run(PYTHON, "-m", "ensurepip", "--default-pip")
    return PYTHON


def _fetch_uv(python: str) -> str:
    """Return the path of our own uv. It has a folder to itself, so it never hides a uv that the user gets later."""
    folder = VENV / UV.replace("==", "-")
    if not folder.exists():
        options = ["--only-binary=:all:", "--retries=0", "--timeout=15", "--target", str(folder)]
        run(python, *_PIP_INSTALL, *options, UV, PIP_REQUIRE_VIRTUALENV="0")
    if uv := shutil.which("uv", path=folder / "bin") or shutil.which("uv", path=folder / "Scripts"):
        return uv
    raise StepFailed(f"{folder} lacks the program uv.")


def _change_packages(extra: str, command: list[str], **variables: str) -> None:
    """Run an installer, and check its result."""
    was_whole = not UNFINISHED.exists()
    UNFINISHED.write_text(extra, encoding="utf-8")
    try:
        run(*command, *([] if was_whole else ["--force-reinstall"]), **variables)
    except StepFailed as failure:
        if was_whole and re.search(_NOTHING_WRITTEN, str(failure)):
            UNFINISHED.unlink()
        raise
    run(PYTHON, "-P", str(Path(__file__).with_name("missing_packages.py")), _requirement(extra))
    UNFINISHED.unlink()
