"""Install the checkout and its packages. uv is tried first, because it is several times as fast. pip has the last word.

Both take only wheels, which are packages that need no compiler.
"""

import contextlib
import shutil
import sys
from pathlib import Path

from .failures import ABOUT_THE_INDEX, Cause, cause_of
from .pip_settings import (
    LIST_SETTINGS,
    needs_pip,
    options_for_uv,
    read_settings,
    uses_an_index,
    variables_for_pip,
    variables_for_uv,
)
from .pythons import python_in
from .steps import StepFailed, Steps, say

UV = "uv==0.14.0"
TESTED_VERSIONS = "binder/requirements.txt"
"""Binder installs this list, and we keep to its versions. So new releases of other packages cannot break a course."""
UNFINISHED = "raft_lab.unfinished"
"""While this file is in the environment, the packages of the extra that it names may be damaged."""

_LEFT_OUT = "raft_lab/first_command/left-out.txt"
_ONLY_WHEELS = ("--only-binary=:all:", "--no-binary=raft_lab", "--no-binary=etcd3", "--no-binary=pysyncobj")
"""The slower tests use the last two. They have no wheels, but are pure Python."""
_PIP_INSTALL = ("-m", "pip", "install", "--disable-pip-version-check", "--no-user", "--no-compile")
"""Python compiles the few modules that are used. Compiling all of them would double the wait."""
_ONLY_OWN_PACKAGES = {"PYTHONPATH": ""}
"""Packages in that variable's folders would count as installed, but editors start their kernels without it."""
_MISSING_PACKAGES = str(Path(__file__).with_name("missing_packages.py"))
_TESTS_NEED_X64 = (
    "The tests need the package grpcio, which has no wheel for Windows on ARM. The lessons work without it. "
    "For the tests, install the x64 version of Python, delete the folder .venv, and run this command with that Python."
)


class Installers:
    """uv and pip, for one virtual environment and one of our extras."""

    def __init__(self, environment: Path, extra: str, steps: Steps) -> None:
        self._extra = extra
        self._environment = environment
        self._python = python_in(environment)
        self._steps = steps
        self._settings: dict[str, str] = {}
        self._for_pip: dict[str, str] = {}  # if its settings cannot be read, pip keeps them, and says what is wrong
        self._own_uv = shutil.which("uv")
        self._uv: str | None = None

    def install(self) -> None:
        """Install the checkout and its extra, in the tested versions if possible. Raise `StepFailed` if that fails."""
        arguments = ["-e", self._requirement(), *_ONLY_WHEELS]
        self._prepare()
        try:
            self._try_each_way([*arguments, "--constraint", TESTED_VERSIONS])
        except StepFailed as failure:
            if not self._may_other_versions_help(cause_of(str(failure))):
                raise
            self._try_each_way(arguments)
            say("The tested versions of some packages were not available, so you have others. They usually work, too.")

    def check(self) -> None:
        """Raise `StepFailed` unless the environment has the checkout and its extra."""
        command = [self._python, "-P", _MISSING_PACKAGES, self._requirement()]
        self._steps.run("Checking the packages", command, _ONLY_OWN_PACKAGES)

    def _requirement(self) -> str:
        """Return what to install. The path is relative, because uv would misread a "#" in it."""
        say_platform = "import sysconfig; print(sysconfig.get_platform())"
        if "win-arm64" not in self._steps.run("Checking Python", [self._python, "-c", say_platform]):
            return f".[{self._extra}]"
        if self._extra != "serve":
            sys.exit(_TESTS_NEED_X64)
        return "."

    def _prepare(self) -> None:
        """Read pip's settings, and get uv. If that fails, either of the two installers is enough."""
        with contextlib.suppress(StepFailed):
            for python in self._pythons_with_settings():
                listing = self._steps.run("Reading pip's settings", [python, "-P", "-c", LIST_SETTINGS])
                self._settings |= read_settings(listing)
            self._for_pip = variables_for_pip(self._settings)
            if not needs_pip(self._settings):
                self._uv = self._own_uv or self._fetch_uv(python)

    def _pythons_with_settings(self) -> list[str]:
        """Return the Pythons whose pip we ask. Each can have a file of settings in its own folder."""
        pythons = self._pythons_with_pip()
        has_own_file = any((self._environment / name).exists() for name in ("pip.conf", "pip.ini"))
        return pythons if has_own_file else pythons[:1]

    def _pythons_with_pip(self) -> list[str]:
        """Return at least one Python that has pip. To give the environment its own takes several seconds."""
        if pythons := list(filter(self._has_pip, [sys.executable, self._python])):
            return pythons
        self._add_pip()
        return [self._python]

    def _has_pip(self, python: str) -> bool:
        variables = _ONLY_OWN_PACKAGES if python == self._python else {}
        return self._steps.succeeds("Looking for pip", [python, "-c", "import pip.__main__"], variables)

    def _add_pip(self) -> None:
        self._steps.run("Setting up pip", [self._python, "-m", "ensurepip", "--default-pip"], _ONLY_OWN_PACKAGES)

    def _fetch_uv(self, python: str) -> str | None:
        """Return the path of our own uv. It has a folder to itself, so it never hides a uv that the user gets later."""
        folder = self._environment / UV.replace("==", "-")
        if not folder.exists():
            options = ["--only-binary=:all:", "--retries=0", "--timeout=15", "--target", str(folder)]
            self._steps.run("Getting the installer uv", [python, *_PIP_INSTALL, *options, UV], self._for_pip)
        return shutil.which("uv", path=folder / "bin") or shutil.which("uv", path=folder / "Scripts")

    def _try_each_way(self, arguments: list[str]) -> None:
        if "find-links" in self._settings and uses_an_index(self._settings):
            # If a folder has all wheels, do not ask an index. Without a network, that takes seconds for each package.
            with contextlib.suppress(StepFailed):
                if self._uv:
                    return self._with_uv(self._uv, arguments, self._settings | {"no-index": "yes"})
                return self._with_pip([*arguments, "--no-index"])
        if self._uv:
            with contextlib.suppress(StepFailed):
                return self._with_uv(self._uv, arguments, self._settings)
        try:
            return self._with_pip(arguments)
        except StepFailed as failure:
            if self._own_uv and cause_of(str(failure)) is Cause.NO_PIP:
                return self._with_uv(self._own_uv, arguments, self._settings)
            if self._own_uv and self._settings and cause_of(str(failure)) in ABOUT_THE_INDEX:
                with contextlib.suppress(StepFailed):  # pip's settings may be outdated, and those of uv right
                    return self._with_uv(self._own_uv, arguments, {})
            raise

    def _with_uv(self, uv: str, arguments: list[str], settings: dict[str, str]) -> None:
        command = [uv, "pip", "install", "--python", self._python, *options_for_uv(settings)]
        variables = variables_for_uv(settings)
        self._change_packages("Installing packages", [*command, "--override", _LEFT_OUT, *arguments], variables)
        if self._has_pip(self._python) or self._steps.succeeds("Setting up pip", [*command, "pip"], variables):
            return
        with contextlib.suppress(StepFailed):  # `%pip` needs it, but the lessons do not
            self._add_pip()

    def _with_pip(self, arguments: list[str]) -> None:
        if not self._has_pip(self._python):
            self._add_pip()
        command = [self._python, *_PIP_INSTALL, *arguments]
        variables = self._for_pip | _ONLY_OWN_PACKAGES
        self._change_packages("Installing packages with pip, which can take a few minutes", command, variables)

    def _change_packages(self, title: str, command: list[str], variables: dict[str, str]) -> None:
        """Run an installer. If one stops halfway, a package can count as installed, and lack files. So leave a mark."""
        unfinished = self._environment / UNFINISHED
        was_whole = not unfinished.exists()
        unfinished.write_text(self._extra, encoding="utf-8")
        try:
            self._steps.run(title, command if was_whole else [*command, "--force-reinstall"], variables)
        except StepFailed as failure:
            if was_whole and cause_of(str(failure)) in (*ABOUT_THE_INDEX, Cause.NO_WHEEL, Cause.CONFLICT):
                unfinished.unlink()  # it has not come as far as writing
            raise
        self.check()
        unfinished.unlink()

    def _may_other_versions_help(self, cause: Cause) -> bool:
        if cause is Cause.NETWORK:  # only if there is another source of packages
            return "find-links" in self._settings or "extra-index-url" in self._settings
        return cause in (Cause.NO_WHEEL, Cause.CONFLICT, Cause.UNKNOWN)
