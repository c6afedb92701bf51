"""`python3 raft_lab lessons` and `python3 raft_lab test` install a checkout and start it."""

from __future__ import annotations

import sys
from pathlib import Path

import pytest

import raft_lab.__main__ as first_command


class Checkout:
    """A folder in which the commands for installing do what pip and venv would do."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.done: list[str] = []
        self.requirement = ""
        self.pip_works = True
        self.python_is_usable = True
        (folder / "pyproject.toml").write_text("dependencies = []", encoding="utf-8")

    def call(self, *command: str, **options: object) -> int:
        if "-c" in command:
            return int(not self.python_is_usable)
        if command[2] == "ensurepip":
            return 0
        self.done.append(command[2])
        if command[2] == "venv":
            self.python_is_usable = True
            for python in ("Scripts/python.exe", "bin/python"):
                (self.folder / ".venv" / python).parent.mkdir(parents=True, exist_ok=True)
                (self.folder / ".venv" / python).touch()
            return 0
        self.requirement = command[-1]
        return int(not self.pip_works)

    def install(self, extra: str = "serve") -> list[str]:
        """Return what was done."""
        self.done = []
        first_command.installed(self.folder, extra)
        return self.done


@pytest.fixture
def checkout(tmp_path, monkeypatch):
    checkout = Checkout(tmp_path)
    monkeypatch.setattr(first_command, "_call", checkout.call)
    return checkout


def test_it_installs_once_and_again_if_the_requirements_change(checkout):
    assert checkout.install() == ["venv", "pip"]
    assert checkout.install() == []
    (checkout.folder / "pyproject.toml").write_text("dependencies = ['pandas']", encoding="utf-8")
    assert checkout.install() == ["pip"]


def test_it_installs_again_after_a_failure(checkout):
    checkout.pip_works = False
    with pytest.raises(SystemExit):
        checkout.install()
    checkout.pip_works = True
    assert checkout.install() == ["pip"]


def test_an_environment_with_an_old_python_is_replaced(checkout):
    checkout.install()
    (checkout.folder / ".venv" / "raft_lab.txt").unlink()
    checkout.python_is_usable = False
    assert checkout.install() == ["venv", "pip"]


def test_an_old_python_creates_nothing_and_says_which_one_is_needed(checkout, monkeypatch):
    monkeypatch.setattr(sys, "version_info", (3, 9, 18, "final", 0))
    with pytest.raises(SystemExit, match=r"needs Python 3\.11 or newer, and this is Python 3\.9\.18"):
        checkout.install()
    assert checkout.done == []


def test_after_a_move_the_environment_is_created_again(checkout):
    """Its programs contain the path of the old folder."""
    checkout.install()
    checkout.folder = checkout.folder.rename(checkout.folder.with_name("moved"))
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
        ("--suite=rest", "test", "--suite=rest"),
    ],
)
def test_the_tests_install_what_their_suite_needs_and_pytest_gets_the_arguments(checkout, typed, extra, for_pytest):
    command = first_command._test_command(checkout.folder, typed.split())
    assert checkout.requirement == f"{checkout.folder}[{extra}]"
    assert command[1:] == ["-m", "pytest", *for_pytest.split()]
