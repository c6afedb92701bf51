"""Commands that people paste into a terminal."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest

import needs
from raft_lab.base import terminal

SHELLS = ["cmd", "powershell -Command -"] if os.name == "nt" else ["bash", "dash", "zsh", "fish"]
WORDS = [
    "--endpoints",
    "http://127.0.0.1:20000,http://127.0.0.1:20001",
    "#ccc",
    "it's",
    "(a;b)  & c|d",
    "raft_lab[serve]",
]
FOR_UNIX = [*WORDS, "$HOME `pwd` !! 100%", 'a "quoted" word', r"\\srv\share", "C:\\Users\\", "=ls"]


@pytest.mark.external
@pytest.mark.parametrize("shell", SHELLS)
def test_a_shell_reads_a_pasted_command_as_it_was_meant(shell: str, tmp_path: Path) -> None:
    needs.program(shell.split()[0])
    script = tmp_path / "my script.py"
    script.write_text("import json, sys; print(json.dumps(sys.argv[1:]))", encoding="utf-8")
    words = FOR_UNIX if os.name == "posix" else WORDS

    pasted = terminal.shell_command("python", script, *words) + "\n"
    path = os.pathsep.join([str(Path(sys.executable).parent), os.environ["PATH"]])
    env = os.environ | {"PATH": path, "HOME": str(tmp_path)}
    done = subprocess.run(shell.split(), input=pasted, env=env, capture_output=True, text=True, check=False)

    assert json.dumps(words) in done.stdout, done.stderr


def test_on_windows_all_quotes_are_double(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(os, "name", "nt")
    assert (
        terminal.shell_command("kubectl", "--kubeconfig", r"C:\My files\k") == r'kubectl --kubeconfig "C:\My files\k"'
    )


@pytest.mark.sample(1)
@pytest.mark.external
@pytest.mark.skipif(os.name == "nt", reason="on Windows, another test uses the real PowerShell")
@pytest.mark.parametrize("folder", ["raft", "My files", "it's $5"])
def test_powershell_reads_a_command_for_windows_as_it_was_meant(
    folder: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    needs.program("pwsh")
    python = tmp_path / folder / "python"
    python.parent.mkdir()
    python.symlink_to(sys.executable)
    script = tmp_path / "echo.py"
    script.write_text("import json, sys; print(json.dumps(sys.argv[1:]))", encoding="utf-8")
    words = [*WORDS, "grpcio>=1.66", "C:\\" + folder]
    monkeypatch.setattr(terminal, "os", SimpleNamespace(name="nt"))

    pasted = terminal.shell_command(python, script, *words).splitlines()[-1].removeprefix("In PowerShell: ")
    env = os.environ | {"POWERSHELL_TELEMETRY_OPTOUT": "1", "POWERSHELL_UPDATECHECK": "Off"}
    shell = ["pwsh", "-NoProfile", "-NonInteractive", "-Command", pasted]
    done = subprocess.run(shell, env=env, capture_output=True, text=True, check=False)

    assert done.stdout.strip() == json.dumps(words), done.stderr


def test_on_windows_the_path_of_a_program_has_quotes_only_if_it_needs_them(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(terminal, "os", SimpleNamespace(name="nt"))
    assert terminal.shell_command(r"C:\raft\python.exe", "-V") == r"C:\raft\python.exe -V"
    assert terminal.shell_command(r"C:\My files\python.exe", "-V").splitlines() == [
        r'"C:\My files\python.exe" -V',
        r"In PowerShell: & 'C:\My files\python.exe' -V",
    ]


@pytest.mark.parametrize(("extra", "package"), [("serve", "grpcio"), ("site", "nbclient"), ("cluster", "distributed")])
def test_the_hint_for_an_extra_names_its_packages_and_not_ours(extra: str, package: str) -> None:
    packages = terminal.pip_install(f"raft_lab[{extra}]").replace(sys.executable, "")
    assert f'"{package}>=' in packages
    assert "raft_lab" not in packages


def test_the_hint_lets_pip_skip_a_package_that_has_no_wheel_for_this_system() -> None:
    hint = terminal.pip_install("raft_lab[site]")
    assert re.search(r'"tdewolff-minify>=[\d.]+; [^"]*sys_platform == .linux.[^"]*"', hint)
    assert "extra ==" not in hint


def test_without_pip_the_hint_uses_uv(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "pyvenv.cfg").write_text("home = /usr/bin\nuv = 0.9.0\n", encoding="utf-8")
    monkeypatch.setattr(terminal, "find_spec", lambda name: None)
    monkeypatch.setattr(terminal, "sys", SimpleNamespace(prefix=tmp_path, executable="env/python"))
    assert terminal.pip_install("jupyterlab") == "uv pip install --python env/python jupyterlab"
