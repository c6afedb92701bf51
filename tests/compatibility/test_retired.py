"""Nothing that we recommend today needs a scene, a question, a picture or a command from raft_lab/earlier."""

import pkgutil
import re
import shlex
import sys
import tomllib
from functools import cache
from importlib import import_module
from pathlib import Path

import pytest

from grading.term_files import raft_lab, write_assignment
from raft_lab.base.lessons_folder import PACKAGE
from raft_lab.view.assets import RETIRED_STATIC

pytestmark = pytest.mark.slow

EARLIER = PACKAGE / "earlier"
LESSONS = PACKAGE.parent / "lessons"


@cache
def recommended() -> str:
    """Return the text of the README, the lessons and the manual, whose reference has the examples of `--help`."""
    files = [PACKAGE.parent / "README.md", *LESSONS.glob("*.ipynb"), *LESSONS.glob("manual/**/*.md")]
    return "\n".join(file.read_text(encoding="utf-8") for file in files).replace("\\\n", "")


@cache
def todays_code() -> dict[str, str]:
    files = (file for file in PACKAGE.rglob("*.py") if EARLIER not in file.parents)
    return {file.relative_to(PACKAGE).as_posix(): file.read_text(encoding="utf-8") for file in files}


def test_no_retired_scene_is_shown():
    lessons = "|".join(module.name for module in pkgutil.iter_modules([str(EARLIER / "scenes")]))
    calls = set(re.findall(rf"(?<![\w.])({lessons})\.(\w+)\(", recommended()))
    assert calls
    for lesson, name in calls:
        scene = getattr(import_module(f"raft_lab.course.scenes.{lesson}"), name, None)  # `etcd` may be a variable
        assert not getattr(scene, "__module__", "").startswith("raft_lab.earlier"), f"{lesson}.{name}"


def test_no_retired_question_is_asked():
    retired = {name for file in EARLIER.glob("predictions/*.toml") for name in tomllib.loads(file.read_text("utf-8"))}
    text = "\n".join([recommended(), *todays_code().values()])
    asked = set(re.findall(r'(?:ask|question|review)\(\\?"(\d\d-[\w-]+)', text))
    assert asked
    assert asked & retired == set()


def test_no_question_of_today_shows_a_retired_run():
    for file in PACKAGE.glob("course/predictions/*.toml"):
        for name in re.findall(r'^(?:show|run) = "(\w+)"', file.read_text(encoding="utf-8"), re.MULTILINE):
            assert hasattr(import_module(f"raft_lab.course.runs.lesson_{file.name[:2]}"), name)


def test_no_retired_picture_is_drawn():
    scripts = [file.relative_to(RETIRED_STATIC).as_posix() for file in RETIRED_STATIC.rglob("*.js")]
    assert [script for script in scripts if any(script in code for code in todays_code().values())] == []


def test_only_the_command_that_takes_the_old_options_knows_them():
    """The layers cannot ensure this, because they let `cli` import `earlier`, and do not see printed advice."""
    commands = {name: code for name, code in todays_code().items() if name.startswith(("cli/", "tools/grading/"))}
    assert [name for name, code in commands.items() if "earlier.grade_options" in code] == ["cli/grade.py"]
    assert [name for name, code in commands.items() if re.search(r"--out\b", code)] == ["cli/grade_arguments.py"]


def test_the_manual_grades_without_the_old_options(tmp_path, monkeypatch):
    monkeypatch.setitem(sys.modules, "raft_lab.earlier.grade_options", None)  # importing it now fails
    monkeypatch.chdir(tmp_path)
    write_assignment("source", exercises=["may-write"])
    Path("submission").mkdir()
    for line in set(re.findall(r"raft-lab (grade [\w/][^`\n]*)", recommended())):
        # Most of these commands stop at a missing folder, but only after they have chosen their way.
        raft_lab(*(word.removeprefix("/autograder/") for word in shlex.split(line)))
    assert Path("results/results.json").is_file() or sys.platform == "win32"
