"""`python3 raft_lab lessons` and `python3 raft_lab test` install a checkout and start it.

Here, the installers are imitated. `test_real_installers.py` runs the real ones.
"""

from __future__ import annotations

import contextlib
import os
import shutil
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest

from raft_lab.first_command import commands, environment, installers, pythons, steps
from raft_lab.first_command.installers import TESTED_VERSIONS
from raft_lab.first_command.steps import StepFailed

PACKAGE = Path(pythons.__file__).parents[1]


class Checkout:
    """A folder in which the commands for installing do what venv, pip and uv would do."""

    def __init__(self, folder):
        self.folder = folder
        self.done = []
        self.installations = []
        self.requirement = ""
        self.has_uv = False
        self.failing = set()
        self.failure = StepFailed("Something has gone wrong.")
        self.platform = "linux-x86_64"
        self.settings_of_pip = ""
        self.python_is_usable = True
        self.has_tested_versions = True
        self.installs_elsewhere = set()
        self.has_packages = False
        (folder / "pyproject.toml").write_text("dependencies = []", encoding="utf-8")
        (folder / "binder").mkdir()
        (folder / TESTED_VERSIONS).touch()

    def which(self, program, path=None):
        return program if self.has_uv else None

    def run(self, *command, **variables):
        if "venv" in command:
            self.create_environment()
        elif "-e" in command:
            self.install_packages(command)
        elif any(word.endswith("missing_packages.py") for word in command):
            if not self.has_packages:
                raise self.failure
        elif not self.python_is_usable or not Path(pythons.python_in(self.folder / ".venv")).exists():
            raise self.failure
        return self.settings_of_pip if "config" in command else self.platform

    def create_environment(self):
        self.done.append("venv")
        self.python_is_usable = True
        python = Path(pythons.python_in(self.folder / ".venv"))
        python.parent.mkdir(parents=True, exist_ok=True)
        python.touch(mode=0o755)
        python.with_name("activate").touch()

    def install_packages(self, command):
        tool = "uv" if command[0] == "uv" else "pip"
        self.done.append(tool)
        self.installations.append(command)
        if tool in self.failing:
            raise self.failure
        if "--constraint" in command and not self.has_tested_versions:
            raise StepFailed("ResolutionImpossible")
        self.has_packages = tool not in self.installs_elsewhere
        self.requirement = command[command.index("-e") + 1]

    def install(self, extra="serve"):
        """Return what was done."""
        self.done = []
        environment.installed(extra)
        return self.done


@pytest.fixture
def checkout(tmp_path, monkeypatch):
    checkout = Checkout(tmp_path)
    venv = tmp_path / ".venv"
    places = {"CHECKOUT": tmp_path, "VENV": venv, "PYTHON": pythons.python_in(venv)}
    files = {"UNFINISHED": venv / "raft_lab.unfinished", "_RECORD": venv / "raft_lab.txt"}
    for module in (environment, installers, steps):
        for name, value in (places | files | {"run": checkout.run}).items():
            monkeypatch.setattr(module, name, value, raising=False)
    monkeypatch.setattr(shutil, "which", checkout.which)
    monkeypatch.setenv(pythons.TYPED_COMMAND, '["python3", "raft_lab"]')
    return checkout


@pytest.mark.parametrize("words", [["--help"], ["lessons", "-h"], ["test", "--help"]])
def test_help_installs_nothing(checkout, words, monkeypatch, capsys):
    monkeypatch.setattr(os, "environ", dict(os.environ))
    with pytest.raises(SystemExit, match="0"):
        commands.prepared_command(words)
    assert "usage: python3 raft_lab" in capsys.readouterr().out
    assert checkout.done == []


def test_the_command_finds_the_checkout_without_the_path_file(checkout, monkeypatch):
    """iCloud Drive hides that file."""
    monkeypatch.setattr(os, "environ", {})
    commands.prepared_command(["lessons"])
    assert os.environ["PYTHONPATH"] == str(PACKAGE.parent)


def test_the_warm_up_works():
    exec(environment.WARM_UP, {})


def test_it_uses_uv_if_that_is_there(checkout):
    checkout.has_uv = True
    assert checkout.install() == ["venv", "uv"]
    assert checkout.requirement == ".[serve]"


def test_if_uv_fails_python_itself_installs(checkout):
    checkout.has_uv, checkout.failing = True, {"uv"}
    assert checkout.install() == ["venv", "uv", "pip"]


def test_it_installs_once_and_again_if_the_requirements_change(checkout):
    assert checkout.install() == ["venv", "pip"]
    assert checkout.install() == []
    (checkout.folder / "pyproject.toml").write_text("dependencies = ['pandas']", encoding="utf-8")
    assert checkout.install() == ["pip"]


def test_a_failed_first_installation_leaves_no_environment(checkout):
    checkout.failing = {"pip"}
    with pytest.raises(SystemExit):
        checkout.install()
    assert not (checkout.folder / ".venv").exists()
    checkout.failing = set()
    assert checkout.install() == ["venv", "pip"]


def test_an_installer_that_only_reports_success_has_failed(checkout):
    checkout.has_uv, checkout.installs_elsewhere = True, {"uv", "pip"}
    with pytest.raises(SystemExit):
        checkout.install()
    checkout.installs_elsewhere = {"uv"}
    assert checkout.install() == ["venv", "uv", "pip"]


def test_a_later_failure_of_the_network_leaves_the_environment_that_worked(checkout):
    checkout.install()
    checkout.failing, checkout.failure = {"pip"}, StepFailed("Max retries exceeded. No matching distribution found")
    with pytest.raises(SystemExit):
        checkout.install("quick-test")
    assert checkout.install() == []


def test_half_an_environment_is_replaced(checkout):
    """Without Debian's python3-venv, it has a Python, but nothing to activate it with."""
    checkout.create_environment()
    next(checkout.folder.glob(".venv/*/activate")).unlink()
    assert checkout.install() == ["venv", "pip"]


def test_without_the_tested_versions_it_says_so_and_installs_others(checkout, capsys):
    checkout.has_tested_versions = False
    assert checkout.install() == ["venv", "pip", "pip"]
    assert "tested versions" in capsys.readouterr().err
    assert checkout.install() == []


def test_a_new_list_of_tested_versions_is_installed(checkout):
    checkout.install()
    (checkout.folder / TESTED_VERSIONS).write_text("pandas==4.0", encoding="utf-8")
    assert checkout.install() == ["pip"]


@pytest.mark.slow
def test_plain_pytest_names_the_command_that_installs_its_plugins():
    program = "import sys, pytest; sys.modules['xdist'] = None; pytest.main([])"
    variables = os.environ | {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    root = PACKAGE.parent
    done = subprocess.run([sys.executable, "-c", program], cwd=root, env=variables, capture_output=True, text=True)
    assert done.returncode == 1
    [line] = done.stderr.splitlines()
    assert line.endswith("python3 raft_lab test")


def test_an_environment_with_an_old_python_is_replaced(checkout):
    checkout.install()
    (checkout.folder / ".venv" / "raft_lab.txt").unlink()
    checkout.python_is_usable = False
    assert checkout.install() == ["venv", "pip"]


def test_an_environment_that_has_lost_its_python_is_replaced(checkout):
    checkout.install()
    for python in checkout.folder.glob(".venv/*/python*"):
        python.unlink()
    assert checkout.install() == ["venv", "pip"]


def test_other_versions_are_wheels_too(checkout):
    checkout.has_uv, checkout.has_tested_versions = True, False
    checkout.install()
    assert ["--only-binary=:all:" in command for command in checkout.installations] == [True, True, True]


@pytest.mark.parametrize(
    ("setting", "installer"),
    [
        ("global.index-url='https://mirror/simple'", "pip"),
        ("install.proxy='http://proxy:3128'", "pip"),
        (":env:.no-index='1'", "pip"),
        ("global.extra-index-url='file:///more'", "uv"),
        ("download.index-url='https://mirror/simple'", "uv"),
        ("global.proxy=''", "uv"),
    ],
)
def test_pip_installs_if_only_it_knows_the_way_to_the_packages(checkout, setting, installer):
    checkout.has_uv, checkout.settings_of_pip = True, setting
    assert checkout.install() == ["venv", installer]


def test_pip_does_not_trust_what_uv_has_written_before_it_failed(checkout):
    checkout.has_uv, checkout.failing = True, {"uv"}
    checkout.install()
    assert "--force-reinstall" in checkout.installations[-1]


def test_a_full_disk_is_no_reason_for_other_versions(checkout):
    checkout.failing, checkout.failure = {"pip"}, StepFailed("[Errno 28] No space left on device")
    with pytest.raises(SystemExit, match="disk is full"):
        checkout.install()
    assert checkout.done == ["venv", "pip"]


def test_after_an_interruption_no_package_is_taken_for_whole(checkout):
    checkout.install()
    checkout.failing, checkout.failure = {"pip"}, KeyboardInterrupt()
    with pytest.raises(KeyboardInterrupt):
        checkout.install("quick-test")
    checkout.failing = set()
    checkout.install()
    assert checkout.requirement == ".[quick-test]"
    checkout.install("test")
    assert ["--force-reinstall" in command for command in checkout.installations] == [False, False, True, False]


def test_if_an_update_fails_the_lessons_start_and_it_is_tried_again_later(checkout, capsys):
    checkout.install()
    (checkout.folder / "pyproject.toml").write_text("dependencies = ['pandas']", encoding="utf-8")
    checkout.failing = {"pip"}
    checkout.install()
    assert "could not be updated" in capsys.readouterr().err
    checkout.failing = set()
    assert checkout.install() == ["pip"]


def test_windows_on_arm_gets_the_lessons_without_grpc(checkout):
    checkout.platform = "win-arm64"
    checkout.install()
    assert checkout.requirement == "."
    with pytest.raises(SystemExit, match="x64"):
        checkout.install("quick-test")


def test_a_second_terminal_waits_for_the_first(checkout, monkeypatch):
    def let_the_first_finish(seconds):
        environment._install("serve")
        first_terminal.close()

    monkeypatch.setattr(environment, "time", SimpleNamespace(sleep=let_the_first_finish))
    with contextlib.ExitStack() as first_terminal:
        first_terminal.enter_context(environment._one_at_a_time())
        assert checkout.install("quick-test") == ["venv", "pip", "pip"]


def test_after_a_move_the_environment_is_created_again(checkout):
    """Its programs contain the path of the old folder."""
    checkout.install()
    (checkout.folder / ".venv" / "raft_lab.txt").write_text("/old/place\nserve\n", encoding="utf-8")
    assert checkout.install() == ["venv", "pip"]


def test_an_environment_of_ones_own_is_kept(checkout):
    checkout.install()
    (checkout.folder / ".venv" / "raft_lab.txt").unlink()
    assert checkout.install() == ["pip"]


def test_a_larger_extra_is_installed_once_and_also_serves_the_other_commands(checkout):
    checkout.install()
    assert checkout.install("quick-test") == ["pip"]
    assert checkout.install() == checkout.install("quick-test") == []
    assert checkout.install("test") == ["pip"]
    assert checkout.install("quick-test") == []


@pytest.mark.parametrize(
    ("typed", "extra", "for_pytest"),
    [
        ("", "quick-test", "--suite=quick"),
        ("tests/raft -xs -k vote --sw", "quick-test", "--suite=quick tests/raft -xs -k vote --sw"),
        ("-x --suite all tests/kv", "test", "--suite=all -x tests/kv"),
        ("--nightly", "test", "--suite=all --nightly"),
        ("--changed", "test", "--suite=all --changed"),
        ("--since=HEAD~1 --suite quick", "quick-test", "--suite=quick --since=HEAD~1"),
        ("--suite=rest", "test", "--suite=rest"),
    ],
)
def test_the_tests_install_what_their_suite_needs_and_pytest_gets_the_arguments(checkout, typed, extra, for_pytest):
    command = commands._test_command(typed.split())
    assert checkout.requirement == f".[{extra}]"
    assert command[1:] == ["-m", "pytest", *for_pytest.split()]
