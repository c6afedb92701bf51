"""Without the extras, each command either works or says what to install. So does each other way in."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from collections.abc import Callable
from importlib import metadata
from pathlib import Path

import pytest
from packaging.requirements import Requirement

from compatibility.releases import release
from manual.reference.commands import commands_of
from raft_lab import __version__
from raft_lab.cli.dispatch import build_parser

ROOT = Path(__file__).parents[1]
SAVED = release("97d94f2") / "saved"
Python = Callable[..., subprocess.CompletedProcess[str]]

pytestmark = [pytest.mark.slow, pytest.mark.skipif(os.name == "nt", reason="the environment is made of symbolic links")]


def needed_by(name: str, found: set[str]) -> set[str]:
    """Add all packages that a package needs without its extras."""
    for needed in map(Requirement, metadata.requires(name) or ()):
        if needed.name not in found and (needed.marker is None or needed.marker.evaluate({"extra": ""})):
            found.add(needed.name)
            needed_by(needed.name, found)
    return found


@pytest.fixture(scope="module")
def python(tmp_path_factory: pytest.TempPathFactory) -> Python:
    """Run the Python of an environment with our wheel. Its dependencies are links, which saves their download."""
    place = tmp_path_factory.mktemp("plain")
    program = str(place / "venv" / "bin" / "python")
    subprocess.run([sys.executable, "-m", "hatchling", "build", "-t", "wheel", "-d", place], cwd=ROOT, check=True)
    subprocess.run([sys.executable, "-m", "venv", "--without-pip", place / "venv"], check=True)
    (packages,) = place.glob("venv/lib/*/site-packages")
    (wheel,) = place.glob("*.whl")
    subprocess.run([sys.executable, "-m", "zipfile", "-e", wheel, packages], check=True)
    for package in map(metadata.distribution, needed_by("raft_lab", set())):
        for top in {file.parts[0] for file in package.files or ()} - {"..", "__pycache__"}:
            if not (packages / top).exists():
                (packages / top).symlink_to(package.locate_file(top))
    (place / "class" / "alice").mkdir(parents=True)
    shutil.copy(ROOT / "lessons" / "04-membership-changes.ipynb", place / "class" / "alice")
    for assignment in ("graded", "unmarked", "hw1"):
        (place / assignment).mkdir()
        settings = f'title = "A"\nexercises = ["has-quorum"]\nseed = 1\nversion = "{__version__}"\n'
        (place / assignment / "assignment.toml").write_text(settings, encoding="utf-8")
    (place / "s1.log").write_text('{"time": 1, "server": "S1", "term": 1, "role": "leader"}', encoding="utf-8")
    return lambda *words: subprocess.run(
        [program, *map(str, words)], cwd=place, capture_output=True, text=True, timeout=300, check=False
    )


WORK = {
    "lessons": ["opened", "--", "--version"],
    "fuzz": ["--seeds", 1, "--actions", 20],
    "check-history": [SAVED / "history" / "cluster.json"],
    "export": [SAVED / "runs" / "figure_8.json", "-o", "run.html"],
    "slides": ["slides.html", "--traps", "old-term"],
    "replay": ["s1.log", "-o", "log.html"],
    "lease": ["15s", "10s", "2s", "--no-release-on-cancel", "--request-timeout", 5, "--time-to-stop", 0],
    "assign": ["course", "--lessons", "01"],
    "grade": ["graded", "class", "--workers", 1],
}
REFUSE = {
    "serve etcd": (["--port", 0], '"grpcio>='),
    "serve kubernetes": ([], '"aiohttp>='),
    "serve real-kubernetes": ([], '"grpcio>='),
    "site": (["site"], " jupyterlite-core=="),
    "grade": (["unmarked", "class", "--dask", "127.0.0.1:1"], '"distributed>='),
}


def test_every_command_is_tried() -> None:
    assert {command.name for command in commands_of(build_parser())} == {*WORK, *REFUSE, "correct"}


@pytest.mark.sample(3)
@pytest.mark.parametrize("command", WORK)
def test_a_command_that_needs_no_extra_works(python: Python, command: str) -> None:
    done = python("-m", "raft_lab", command, *WORK[command])
    undecided = 3  # a single run is too little for an all-clear
    assert done.returncode == (undecided if command == "fuzz" else 0), done.stderr


@pytest.mark.nightly
def test_a_correction_needs_no_extra(python: Python) -> None:
    for words in (["grade", "hw1", "class", "--workers", 1], ["correct", "hw1", "alice", "has-quorum", 1]):
        done = python("-m", "raft_lab", *words)
        assert done.returncode == 0, done.stderr


@pytest.mark.sample(1)
@pytest.mark.parametrize("command", REFUSE)
def test_a_command_that_needs_an_extra_says_what_to_install(python: Python, command: str) -> None:
    arguments, hint = REFUSE[command]
    done = python("-m", "raft_lab", *command.split(), *arguments)
    assert done.returncode == 1
    assert "Traceback" not in done.stderr
    assert hint in done.stderr


EVERY_NAME = """
import importlib, pkgutil, raft_lab

def attempt(name, use):
    try:
        use()
    except raft_lab.RaftLabError as error:
        assert "pip install" in str(error), error
        print(name)

for found in pkgutil.walk_packages(raft_lab.__path__, "raft_lab."):
    if found.ispkg:
        package = importlib.import_module(found.name)
        for name in getattr(package, "__all__", ()):
            attempt(f"{found.name}.{name}", lambda: getattr(package, name))
attempt("KV.connect", lambda: raft_lab.kv.KV.connect("127.0.0.1:1"))
"""


def test_a_public_name_works_or_says_what_to_install(python: Python) -> None:
    done = python("-c", EVERY_NAME)
    assert done.stdout.split() == ["raft_lab.tools.serve.etcd", "raft_lab.tools.serve.kubernetes", "KV.connect"], (
        done.stderr
    )
