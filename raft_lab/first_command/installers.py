"""Install the checkout and its packages. uv is tried first, because it is several times as fast. pip has the last word.

Both take only wheels, which are packages that need no compiler.
"""

import contextlib
import shutil
import sys
from pathlib import Path

from .failures import Cause, cause_of
from .pip_settings import options_for_uv, read_settings, uses_an_index, variables_for_uv
from .start import python_in
from .steps import StepFailed, Steps, say

UV = "uv==0.14.0"
TESTED_VERSIONS = "binder/requirements.txt"
"""Binder installs this list, and we keep to its versions. So new releases of other packages cannot break a course."""

_LEFT_OUT = "raft_lab/first_command/left-out.txt"
_ONLY_WHEELS = ("--only-binary=:all:", "--no-binary=raft_lab")
_PIP_INSTALL = ("-m", "pip", "install", "--disable-pip-version-check", "--no-user", "--no-compile")
"""Python compiles the few modules that are used. Compiling all of them would double the wait."""
_LISTING = {"PIP_QUIET": "0"}  # a quiet pip would list no settings
_TESTS_NEED_X64 = (
    "The tests need the package grpcio, which has no wheel for Windows on ARM. The lessons work without it. "
    "For the tests, install the x64 version of Python, delete the folder .venv, and run this command with that Python."
)


class Installers:
    """uv and pip, for one virtual environment."""

    def __init__(self, environment: Path, steps: Steps) -> None:
        self._environment = environment
        self._python = python_in(environment)
        self._steps = steps
        self._settings: dict[str, str] = {}
        self._uv = shutil.which("uv")

    def install(self, extra: str, reinstall: bool) -> None:
        """Install the checkout with an extra, in the tested versions if possible. Raise `StepFailed` if that fails."""
        arguments = ["-e", self._requirement(extra)]
        if extra != "test":  # some tools of that extra come only as source
            arguments += _ONLY_WHEELS
        if reinstall:
            arguments.append("--force-reinstall")
        self._prepare()
        try:
            self._try_each_way([*arguments, "--constraint", TESTED_VERSIONS])
        except StepFailed as failure:
            if not self._may_other_versions_help(cause_of(str(failure))):
                raise
            self._try_each_way(arguments)
            say("The tested versions of some packages were not available, so you have others. They usually work, too.")

    def _requirement(self, extra: str) -> str:
        """Return what to install. The path is relative, because uv would misread a "#" in it."""
        say_platform = "import sysconfig; print(sysconfig.get_platform())"
        if "win-arm64" not in self._steps.run("Checking Python", [self._python, "-c", say_platform]):
            return f".[{extra}]"
        if extra != "serve":
            sys.exit(_TESTS_NEED_X64)
        return "."

    def _prepare(self) -> None:
        """Read pip's settings, and get uv. If that fails, either of the two installers is enough."""
        with contextlib.suppress(StepFailed):
            python = self._python_with_pip()
            listing = self._steps.run("Reading pip's settings", [python, "-m", "pip", "config", "list"], _LISTING)
            self._settings = read_settings(listing)
            self._uv = self._uv or self._fetch_uv(python)

    def _python_with_pip(self) -> str:
        """Return any Python that has pip. To give the environment its own takes several seconds."""
        for python in (self._python, sys.executable):
            if self._has_pip(python):
                return python
        self._add_pip()
        return self._python

    def _has_pip(self, python: str) -> bool:
        return self._steps.succeeds("Looking for pip", [python, "-c", "import pip.__main__"])

    def _add_pip(self) -> None:
        self._steps.run("Setting up pip", [self._python, "-m", "ensurepip", "--default-pip"])

    def _fetch_uv(self, python: str) -> str | None:
        """Return the path of our own uv. It has a folder to itself, so it never hides a uv that the user gets later."""
        folder = self._environment / UV.replace("==", "-")
        if not folder.exists():
            options = ["--only-binary=:all:", "--retries=0", "--timeout=15", "--target", str(folder)]
            into_a_folder = {"PIP_REQUIRE_VIRTUALENV": "0"}  # this changes nothing in the Python that runs it
            self._steps.run("Getting the installer uv", [python, *_PIP_INSTALL, *options, UV], into_a_folder)
        return shutil.which("uv", path=folder / "bin") or shutil.which("uv", path=folder / "Scripts")

    def _try_each_way(self, arguments: list[str]) -> None:
        if "find-links" in self._settings and uses_an_index(self._settings):
            # If a folder has all wheels, do not ask an index. Without a network, that takes seconds for each package.
            with contextlib.suppress(StepFailed):
                install = self._with_uv if self._uv else self._with_pip
                return install([*arguments, "--no-index"])
        if self._uv:
            try:
                return self._with_uv(arguments)
            except StepFailed:
                if not self._can_have_pip():
                    raise
        return self._with_pip(arguments)

    def _can_have_pip(self) -> bool:
        """Debian and Ubuntu have `ensurepip` only in the package python3-venv."""
        has_ensurepip = self._steps.succeeds("Looking for pip", [self._python, "-c", "import ensurepip"])
        return has_ensurepip or self._has_pip(self._python)

    def _with_uv(self, arguments: list[str]) -> None:
        command = [str(self._uv), "pip", "install", "--python", self._python, *options_for_uv(self._settings)]
        variables = variables_for_uv(self._settings)
        self._steps.run("Installing packages", [*command, "--override", _LEFT_OUT, *arguments], variables)
        # `%pip` needs pip. A folder of wheels may lack it, and the lessons work without it.
        if not self._has_pip(self._python):
            sources = [argument for argument in arguments if argument == "--no-index"]
            if not self._steps.succeeds("Setting up pip", [*command, *sources, "pip"], variables):
                with contextlib.suppress(StepFailed):
                    self._add_pip()

    def _with_pip(self, arguments: list[str]) -> None:
        if not self._has_pip(self._python):
            self._add_pip()
        command = [self._python, *_PIP_INSTALL, *arguments]
        try:
            self._steps.run("Installing packages with pip, which can take a few minutes", command)
        except StepFailed as failure:
            if cause_of(str(failure)) is not Cause.PASSWORD or not sys.stdin.isatty():
                raise
            self._steps.run_aloud(command)

    def _may_other_versions_help(self, cause: Cause) -> bool:
        if cause is Cause.NETWORK:  # only if there is another source of packages
            return "find-links" in self._settings or "extra-index-url" in self._settings
        return cause in (Cause.NO_WHEEL, Cause.CONFLICT, Cause.UNKNOWN)
