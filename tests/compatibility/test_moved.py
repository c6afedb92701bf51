"""Modules that have moved can still be imported under their old paths, in every way."""

import importlib
import pickle
import subprocess
import sys
from pathlib import Path

import pytest

from compatibility.public_names import imported
from raft_lab import Cluster
from raft_lab.earlier.names import MOVED
from raft_lab.sim import scenarios

pytestmark = pytest.mark.slow

PACKAGE = Path(__file__).parents[2] / "raft_lab"
# These folders offer no names of their own. One file of each stands for its files.
PLAIN_FOLDERS = {
    "raft_lab.check.stories": "trial",
    "raft_lab.clauses": "catalogue",
    "raft_lab.compare": "differences",
    "raft_lab.guard.slips": "finding",
    "raft_lab.relatives": "paxos",
    "raft_lab.search": "moves",
    "raft_lab.view.lab.story": "tickets",
}


@pytest.mark.parametrize(("old", "file"), PLAIN_FOLDERS.items())
def test_the_files_of_a_renamed_folder_keep_their_old_paths(old, file):
    assert importlib.import_module(f"{old}.{file}") is importlib.import_module(f"{MOVED[old]}.{file}")


@pytest.mark.parametrize("old", [old for old in MOVED if old not in PLAIN_FOLDERS])
def test_an_old_path_offers_the_very_things_of_the_new_one(old):
    names = {}
    exec(f"from {old} import *", names)
    del names["__builtins__"]
    new = importlib.import_module(MOVED[old])

    assert names
    assert all(value is getattr(new, name) or name + "_start" in vars(new) for name, value in names.items())


def test_an_old_path_can_be_the_first_thing_that_a_program_imports():
    program = (
        "import raft_lab.check.linearizability.models\n"
        "from raft_lab.sim import stages\n"
        "print(raft_lab.check.linearizability.models.Model.__name__, stages.led.__name__)"
    )
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, cwd=PACKAGE.parent)

    assert done.stdout == "Model led\n", done.stderr


def test_the_checker_of_histories_still_brings_its_types():
    names = {}
    exec("from raft_lab.check.linearizability import *", names)

    assert {"History", "HistoryError", "Model", "Operation", "check_linearizable"} <= names.keys()


def test_the_stages_still_begin_at_step_0():
    from raft_lab.sim import stages

    assert stages.figure_8 is scenarios.figure_8_start
    assert isinstance(stages.figure_8(), Cluster)


def test_a_value_that_an_earlier_version_pickled_still_loads():
    assert pickle.loads(b"craft_lab.raft.values\nFrozenMap\n((dVx\nI1\nstR.") == {"x": 1}


def test_a_name_that_never_was_there_is_an_import_error():
    with pytest.raises(ImportError, match="NOTHING"):
        from raft_lab.course.tasks import NOTHING  # noqa: F401


def test_the_package_itself_uses_no_old_path():
    sources = {path: path.read_text(encoding="utf-8") for path in PACKAGE.rglob("*.py") if path.name != "names.py"}

    assert [(path.name, old) for path, text in sources.items() for old in MOVED if f"from {old} " in text] == []


@pytest.mark.parametrize("name", ["grading", "kube.lease", "programs", "recordings", "serve", "website"])
def test_the_old_path_of_a_tool_gives_the_tool_itself(name):
    old = f"raft_lab.{name}"
    tool = importlib.import_module(old)

    assert tool is sys.modules[MOVED[old]]
    assert tool.__spec__.name == MOVED[old]


@pytest.mark.parametrize("old", MOVED)
def test_a_module_that_never_was_there_is_not_found(old):
    with pytest.raises(ModuleNotFoundError, match=f"{old}.nothing"):
        importlib.import_module(f"{old}.nothing")


def test_the_modules_of_a_tool_are_loaded_only_once():
    program = (
        "import raft_lab.serve.live, raft_lab.tools.serve.live as real\n"
        "from raft_lab import serve\n"
        "from raft_lab.recordings import incidents\n"
        "from raft_lab.serve.live import Live\n"
        "print(raft_lab.serve.live is serve.live is real, Live is real.Live, incidents.Incidents.__name__)"
    )
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, cwd=PACKAGE.parent)

    assert done.stdout == "True True Incidents\n", done.stderr


def test_each_documented_import_has_a_file_for_editors():
    for module in imported():
        path = PACKAGE.parent.joinpath(*module.split("."))
        assert path.with_suffix(".py").is_file() or (path / "__init__.py").is_file(), module


@pytest.mark.parametrize(("topic", "scene"), [("replication", "figure_7"), ("breaking", "patch_1")])
def test_a_star_import_still_gives_the_retired_scenes(topic, scene):
    names = {}
    exec(f"from raft_lab.course.scenes.{topic} import *", names)

    assert callable(names[scene])
