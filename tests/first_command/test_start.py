"""The first command finds a newer Python, and gives advice that fits."""

import json
import os
import shutil
import sys
from pathlib import Path

import pytest

from raft_lab.base.terminal import own_command
from raft_lab.cli import main
from raft_lab.cli.jupyterlab import jupyterlab_environment
from raft_lab.first_command import pythons
from raft_lab.first_command.failures import explanation

NOT_FOUND = "\nERROR: No matching distribution found for pandas"


@pytest.fixture
def no_other_python(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr(pythons, "CHECKOUT", tmp_path)
    monkeypatch.setattr(pythons, "_USUAL_FOLDERS", ())
    monkeypatch.setattr(pythons, "_USUAL_FOLDERS_AT_HOME", ())


def test_a_newer_python_is_found_behind_a_broken_one(no_other_python, tmp_path, monkeypatch):
    (tmp_path / "python3.12").touch(mode=0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}{os.pathsep}{Path(sys.executable).parent}")
    assert Path(pythons.newer_python()).samefile(sys._base_executable)


def test_without_one_it_says_which_python_is_needed(no_other_python, monkeypatch):
    monkeypatch.setattr(sys, "version_info", (3, 9, 6, "final", 0))
    with pytest.raises(SystemExit, match=r"3\.13 or newer, and this is Python 3\.9\.6"):
        pythons.newer_python()


def test_a_python_that_no_name_finds_is_called_by_its_path(monkeypatch):
    monkeypatch.setattr(shutil, "which", lambda name: None)
    monkeypatch.setattr(sys, "orig_argv", ["python3.12", "raft_lab"])
    assert pythons.typed_python() == "python3.12"
    monkeypatch.setattr(sys, "orig_argv", [sys.executable, "raft_lab"])
    assert pythons.typed_python() == sys.executable


def test_advice_and_help_name_the_command_as_it_was_typed(monkeypatch, capsys):
    monkeypatch.setenv(pythons.TYPED_COMMAND, json.dumps(["py", "raft_lab"]))
    assert own_command("grade", "hw 1") == 'py raft_lab grade "hw 1"'
    with pytest.raises(SystemExit):
        main(["grade", "--help"])
    assert "py raft_lab grade hw1/" in capsys.readouterr().out
    assert pythons.TYPED_COMMAND not in jupyterlab_environment()


@pytest.mark.parametrize(
    ("printed", "advice"),
    [
        (NOT_FOUND, "no wheel"),
        (f"Retrying (Retry(total=4)) after connection broken by 'ReadTimeoutError'{NOT_FOUND}", "no wheel"),
        (f"Retrying (Retry(total=0)) after connection broken by 'ProxyError'{NOT_FOUND}", "does not answer"),
        (f"Retrying (Retry(total=0)) [SSL: CERTIFICATE_VERIFY_FAILED]{NOT_FOUND}", "not trusted"),
        ("/a/.venv/bin/python: No module named ensurepip", "python3-venv"),
        ("[Errno 13] Permission denied: '/a/.venv.lock'", "protected"),
        ("Segmentation fault {core}", "The lines above"),
    ],
)
def test_a_failure_gets_its_first_cause_and_keeps_its_details(printed, advice):
    explained = explanation(printed, "It has failed.")
    assert advice in explained.splitlines()[-1]
    assert printed.splitlines()[-1] in explained
