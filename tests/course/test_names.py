"""`raft_lab.course` and `course.scenes` offer what the lessons' folders have."""

import pytest

import raft_lab.course
from lessons.cells import LESSONS
from raft_lab.course import scenes
from raft_lab.course.declarations.catalog import all_declared, declared
from raft_lab.course.folders import lesson_folders

pytestmark = pytest.mark.slow


def test_notebooks_can_import_exactly_the_exercises_that_the_lessons_declare():
    offered = {name: getattr(raft_lab.course, name) for name in raft_lab.course.__all__ if name.isupper()}

    assert offered == {name: declared(name) for name in all_declared()}, "Run `python -m course.front_door` in tests."


def test_each_notebook_has_a_folder():
    assert [folder.notebook for folder in lesson_folders()] == [path.stem for path in LESSONS]


@pytest.mark.parametrize("folder", lesson_folders(), ids=lambda folder: folder.path.name)
def test_a_folder_has_the_usual_layout(folder):
    usual = {"__init__", "__pycache__", "lesson", "scenes", "pictures", "static", "questions", "runs", "clauses"}
    usual |= {
        "tasks",
        "checks",
        "solutions",
        "challenge",
        "milestones",
        "whole_stack",
        *folder.outline.get("scenes", ()),
    }

    assert {path.stem for path in folder.path.iterdir() if not path.stem.endswith("_shift")} <= usual
    assert folder.has_tasks == (folder.path / "tasks.py").exists()


def test_every_module_of_scenes_that_is_offered_exists():
    assert all(getattr(scenes, name).__doc__ for name in dir(scenes))
    with pytest.raises(ImportError, match="elections"):
        from raft_lab.course.scenes import elections  # noqa: F401
