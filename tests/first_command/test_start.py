"""The first command finds a newer Python, reads pip's settings, and gives advice that fits."""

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
from raft_lab.first_command.failures import Cause, cause_of, explanation
from raft_lab.first_command.pip_settings import needs_pip, read_settings, variables_for_uv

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
    with pytest.raises(SystemExit, match=r"3\.11 or newer, and this is Python 3\.9\.6"):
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


def test_the_settings_have_the_same_ranks_as_in_pip():
    listing = [
        ":env:.proxy='http://near:3128'",
        "download.no-index='yes'",
        r"global.find-links='\nC:\\Übung\nD:\\wheels'",
        "global.index-url='https://one/simple'",
        "install.index-url='https://two/simple'",
        "install.proxy='http://far:3128'",
    ]
    assert read_settings("\r\n".join(listing)) == {
        "proxy": "http://near:3128",
        "find-links": "C:\\Übung\nD:\\wheels",
        "index-url": "https://two/simple",
    }


@pytest.mark.parametrize("variable", ["UV_INDEX_URL", "UV_DEFAULT_INDEX"])
def test_a_mirror_for_uv_is_not_replaced(monkeypatch, variable):
    monkeypatch.setenv(variable, "https://one/simple")
    assert "https://two/simple" not in variables_for_uv({"index-url": "https://two/simple"}).values()


@pytest.mark.parametrize(
    ("listing", "variable", "value"),
    [
        ("global.default-timeout='9'\n:env:.timeout='0.5'", "UV_HTTP_TIMEOUT", "1"),
        ("install.timeout='soon'", "UV_HTTP_TIMEOUT", "soon"),
        ("global.no-cache-dir='off'", "UV_NO_CACHE", "1"),
        ("global.uploaded-prior-to='P7D'", "UV_EXCLUDE_NEWER", "P7D"),
    ],
)
def test_a_value_means_the_same_to_uv(monkeypatch, listing, variable, value):
    monkeypatch.delenv(variable, raising=False)
    assert variables_for_uv(read_settings(listing))[variable] == value


@pytest.mark.parametrize("name", ["keyring-provider", "no-proxy-env", "pre", "find-links", "future"])
def test_what_uv_would_ignore_or_misread_leads_to_pip(name):
    assert needs_pip({name: "a,b"})


def test_settings_that_do_not_apply_keep_uv():
    assert not needs_pip({"user": "yes", "target": "elsewhere", "quiet": "1", "break-system-packages": "yes"})
    assert not needs_pip({"require-hashes": "yes"})


@pytest.mark.parametrize(
    ("printed", "cause"),
    [
        (NOT_FOUND, Cause.NO_WHEEL),
        (f"Retrying (Retry(total=4)) after connection broken by 'ReadTimeoutError'{NOT_FOUND}", Cause.NO_WHEEL),
        (f"Retrying (Retry(total=0)) after connection broken by 'NewConnectionError'{NOT_FOUND}", Cause.NETWORK),
        (f"Retrying (Retry(total=0)) after connection broken by 'ProxyError'{NOT_FOUND}", Cause.PROXY),
        (f"Retrying (Retry(total=0)) [SSL: CERTIFICATE_VERIFY_FAILED]{NOT_FOUND}", Cause.CERTIFICATE),
        ("ERROR: No matching distribution found for hatchling", Cause.NO_PACKAGES),
        ("Retrying (Retry(total=0)) after OSError('Tunnel connection failed: 407')", Cause.PROXY),
        ("/a/.venv/bin/python: No module named ensurepip", Cause.NO_PIP),
        ("[Errno 13] Permission denied: '/a/.venv.lock'", Cause.ACCESS),
        ("Segmentation fault {core}", Cause.UNKNOWN),
    ],
)
def test_a_failure_gets_its_first_cause_and_keeps_its_details(printed, cause):
    assert cause_of(printed) is cause
    assert printed.splitlines()[-1] in explanation(printed, "It has failed.")
