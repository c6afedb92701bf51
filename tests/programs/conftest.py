import textwrap

import pytest

from programs.mistakes import built
from raft_lab import program
from raft_lab.tools.programs.scenarios.catalog import scenarios_of


@pytest.fixture(autouse=True)
def one_core(monkeypatch):
    """Let a level use one worker by default, since the tests themselves run side by side."""
    monkeypatch.setattr("raft_lab.tools.programs.workers.available_cores", lambda: 1)


@pytest.fixture
def without_scenarios(monkeypatch):
    """Let a level make only its random runs."""
    monkeypatch.setattr("raft_lab.tools.programs.levels.scenarios_of", lambda _level: ())


@pytest.fixture
def one_scenario(monkeypatch):
    """Let a level play only its first scenario."""
    monkeypatch.setattr("raft_lab.tools.programs.levels.scenarios_of", lambda level: scenarios_of(level)[:1])


@pytest.fixture(scope="session")
def go(go_compiler, tmp_path_factory):
    """The command that starts the Raft in Go."""
    return built("go", tmp_path_factory.mktemp("go"))


@pytest.fixture
def python():
    """The command that starts the Raft in Python."""
    return built("python", None)


@pytest.fixture
def changed(tmp_path, python):
    """Return a function that makes a program of the Raft in Python, with one piece of its code replaced."""

    def change(old, new):
        with open(python[-1], encoding="utf-8") as file:  # noqa: PTH123
            code = file.read()
        assert old in code
        (tmp_path / "mine.py").write_text(code.replace(old, new), encoding="utf-8")
        return program(*python[:-1], tmp_path / "mine.py")

    return change


@pytest.fixture
def script(tmp_path):
    """Return a function that writes a program, which runs some code after each line. `done` is a correct answer."""

    def write(code):
        start = """
            import json, os, sys, time
            state = {"type": "done", "term": 0, "role": "follower", "vote": None, "log": [], "commit": 0}
            for line in sys.stdin:
                done = json.dumps({"dest": "lab", "body": state})
        """
        (tmp_path / "mine.py").write_text(f"{textwrap.dedent(start)}    {code}\n", encoding="utf-8")
        return tmp_path / "mine.py"

    return write
