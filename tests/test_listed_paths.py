"""The lists of the site and of the sandbox name files by hand. After a move, a stale one would fail in silence."""

import sys
from importlib.util import find_spec
from pathlib import Path

import pytest

pytestmark = [pytest.mark.slow, pytest.mark.tools]

PACKAGE = Path(__file__).parents[1] / "raft_lab"
FILES = [path.relative_to(PACKAGE).as_posix() for path in PACKAGE.rglob("*.*") if "__pycache__" not in path.parts]


def stale(beginnings):
    return [beginning for beginning in beginnings if not any(file.startswith(beginning) for file in FILES)]


def test_a_folder_that_has_moved_is_stale():
    assert stale(["raft/", "raft/log.py", "recordings/"]) == ["recordings/"]


@pytest.mark.parametrize("name", ["EXERCISES", "ADVANCED", "LOADED_LATER", "UNUSED_FOLDERS", "_INTERNAL"])
def test_each_path_in_the_lists_of_the_sites_packs_exists(name):
    from raft_lab.tools.website.kernel import packing

    assert stale(getattr(packing, name)) == []


def test_each_module_of_the_first_pack_exists():
    from raft_lab.tools.website.kernel.packing import USED_FIRST

    assert [module for module in USED_FIRST if not find_spec(module)] == []


@pytest.mark.skipif(sys.platform == "win32", reason="the sandbox needs fork")
def test_each_folder_that_the_sandbox_loads_is_a_real_one():
    """An old path would still import, but the sandbox could not list its modules."""
    from raft_lab.tools.grading.sandbox.worker import _FOR_ANSWERS

    assert stale(f"{folder.replace('.', '/')}/__init__.py" for folder in _FOR_ANSWERS) == []
