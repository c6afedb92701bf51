"""`python3 raft_lab lessons` and `python3 raft_lab test` install a checkout and start it."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
import venv
from pathlib import Path

import pytest

import raft_lab.__main__ as first_command


class Checkout:
    """A folder in which the commands for installing do what venv, pip and uv would do."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.done: list[str] = []
        self.requirement = ""
        self.has_uv = False
        self.failing: set[str] = set()
        self.python_is_usable = True
        self.has_tested_versions = True
        (folder / "pyproject.toml").write_text("dependencies = []", encoding="utf-8")

    def which(self, program: str) -> str | None:
        return program if self.has_uv else None

    def call(self, *command: str, **options: object) -> int:
        if "-c" in command:
            return int(not self.python_is_usable)
        if command[2] == "ensurepip":
            return 0
        tool = f"uv {command[1]}" if command[0] == "uv" else command[2]
        self.done.append(tool)
        if tool in self.failing or ("--constraint" in command and not self.has_tested_versions):
            return 1
        if tool.endswith("venv"):
            self.python_is_usable = True
            for python in ("Scripts/python.exe", "bin/python"):
                (self.folder / ".venv" / python).parent.mkdir(parents=True, exist_ok=True)
                (self.folder / ".venv" / python).touch(mode=0o755)
        else:
            self.requirement = command[command.index("-e") + 1]
            assert options["cwd"] == self.folder
        return 0

    def install(self, extra: str = "serve") -> list[str]:
        """Return what was done."""
        self.done = []
        first_command.installed(self.folder, extra)
        return self.done


@pytest.fixture
def checkout(tmp_path, monkeypatch):
    checkout = Checkout(tmp_path)
    monkeypatch.setattr(first_command, "_call", checkout.call)
    monkeypatch.setattr(first_command.shutil, "which", checkout.which)
    return checkout


@pytest.fixture
def installed_checkout(tmp_path, monkeypatch):
    """A real environment as pip leaves it, in a checkout whose command only says where it is."""
    monkeypatch.setattr(first_command, "_install", lambda *_: None)
    monkeypatch.setattr(first_command, "WARM_UP", "")
    checkout = tmp_path / "Ángel Müller"  # the UTF-8 of "Á" has a byte that the code page 1252 lacks
    (checkout / "raft_lab" / "cli").mkdir(parents=True)
    (checkout / "pyproject.toml").touch()
    (checkout / "raft_lab" / "cli" / "dispatch.py").write_text("def main(): print('started')", encoding="utf-8")
    shutil.copy(first_command.__file__, checkout / "raft_lab")
    venv.create(checkout / ".venv", symlinks=os.name == "posix")
    (packages,) = checkout.glob(".venv/[lL]ib/**/site-packages")
    (packages / "_raft_lab.pth").write_text(str(checkout), encoding="utf-8")
    return checkout


def test_it_starts_where_python_skips_the_path_file(installed_checkout, monkeypatch):
    """iCloud Drive hides that file."""
    monkeypatch.delenv("PYTHONPATH", raising=False)
    first_command.installed(installed_checkout)
    next(installed_checkout.rglob("*.pth")).unlink()

    output = subprocess.check_output([sys.executable, "raft_lab", "lessons"], cwd=installed_checkout, text=True)

    assert output == "started\n"


def test_the_path_file_works_in_every_code_page(installed_checkout):
    """Editors start their kernels without our variables, so they depend on it."""
    python = first_command.installed(installed_checkout)

    assert next(installed_checkout.rglob("*.pth")).read_bytes().isascii()
    assert subprocess.check_output([python, "-I", "-m", "raft_lab"], text=True) == "started\n"


def test_the_warm_up_works():
    exec(first_command.WARM_UP, {})


def test_it_uses_uv_if_that_is_there(checkout):
    checkout.has_uv = True
    assert checkout.install() == ["uv venv", "uv pip"]
    assert checkout.requirement == ".[serve]"


def test_if_uv_fails_python_itself_installs(checkout):
    checkout.has_uv, checkout.failing = True, {"uv venv", "uv pip"}
    assert checkout.install() == ["uv venv", "venv", "uv pip", "pip"]


def test_with_uv_an_old_python_is_enough(checkout, monkeypatch):
    checkout.has_uv = True
    monkeypatch.setattr(sys, "version_info", (3, 9, 18, "final", 0))
    assert checkout.install() == ["uv venv", "uv pip"]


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


def test_a_later_failure_leaves_the_environment_that_worked(checkout):
    checkout.install()
    checkout.failing = {"pip"}
    with pytest.raises(SystemExit):
        checkout.install("quick-test")
    assert checkout.install() == []


def test_half_an_environment_of_an_earlier_version_is_replaced(checkout):
    """Without Debian's python3-venv, it has a Python, but nothing to activate it with."""
    checkout.call("python3", "-m", "venv")
    (checkout.folder / ".venv" / "pyvenv.cfg").touch()
    assert checkout.install() == ["venv", "pip"]


def test_without_the_tested_versions_it_says_so_and_installs_others(checkout, capsys):
    checkout.has_tested_versions = False
    assert checkout.install() == ["venv", "pip", "pip"]
    assert "other versions than the tested ones" in capsys.readouterr().err
    assert checkout.install() == []


def test_a_new_list_of_tested_versions_is_installed(checkout):
    checkout.install()
    (checkout.folder / "binder").mkdir()
    (checkout.folder / first_command.TESTED_VERSIONS).write_text("pandas==4.0", encoding="utf-8")
    assert checkout.install() == ["pip"]


@pytest.mark.slow
def test_plain_pytest_names_the_command_that_installs_its_plugins():
    program = "import sys, pytest; sys.modules['xdist'] = None; pytest.main([])"
    variables = os.environ | {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    root = Path(__file__).parents[1]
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
        ("--nightly", "test", "--suite=all --nightly"),
        ("--suite=rest", "test", "--suite=rest"),
    ],
)
def test_the_tests_install_what_their_suite_needs_and_pytest_gets_the_arguments(checkout, typed, extra, for_pytest):
    command = first_command._test_command(checkout.folder, typed.split())
    assert checkout.requirement == f".[{extra}]"
    assert command[1:] == ["-m", "pytest", *for_pytest.split()]
