"""The lessons for the tests, as `assign` would hand them out. The reader of this checkout may have used its own."""

import atexit
import shutil
import tempfile
from pathlib import Path

from raft_lab.course.copies.notebook_files import text_of, versions_in
from raft_lab.course.copies.shipped import shipped_lessons
from raft_lab.course.copies.unused import least_used_first, unused

STORED = Path(__file__).parents[2] / "lessons"


def _unused_text(file: Path) -> str:
    return text_of(unused(least_used_first(file)[0], file.stem))


def _is_as_shipped(file: Path) -> bool:
    """The version of Python does not count, because Jupyter writes it into every notebook that an author opens."""
    if file.stem not in shipped_lessons():
        return False
    notebook, *conflicts = versions_in(file)
    has_saved_labs = "widgets" in notebook["metadata"]
    return not conflicts and not has_saved_labs and notebook["cells"] == unused(notebook, file.stem)["cells"]


def _unused_copy() -> Path:
    place = tempfile.mkdtemp(prefix="raft-lab-lessons-")
    atexit.register(shutil.rmtree, place, ignore_errors=True)
    copy = shutil.copytree(STORED, Path(place, "lessons"), ignore=shutil.ignore_patterns("*.ipynb", ".*", "my_raft"))
    for name in shipped_lessons():
        (copy / f"{name}.ipynb").write_text(_unused_text(STORED / f"{name}.ipynb"), encoding="utf-8")
    return copy


USED = [file.name for file in sorted(STORED.glob("*.ipynb")) if not _is_as_shipped(file)]
LESSONS = _unused_copy() if USED else STORED
