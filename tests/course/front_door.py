"""Write the lessons' tasks into `raft_lab/course/__init__.pyi`: `python -m course.front_door`, or `renew`.

Editors and the manual read that file, and it lets a notebook import one task without loading the other lessons.
"""

import re
import subprocess
import sys
from pathlib import Path

import raft_lab.course
from raft_lab.course.declarations.catalog import all_declared
from raft_lab.course.folders import lesson_folders

STUB = Path(raft_lab.course.__file__).with_suffix(".pyi")


def lines_of_tasks() -> list[str]:
    homes = [(folder.path.name, vars(folder.load("tasks"))) for folder in lesson_folders() if folder.has_tasks]
    return [
        next(f"from .lessons.{home}.tasks import {name} as {name}\n" for home, names in homes if name in names)
        for name in all_declared()
    ]


if __name__ == "__main__":
    others = re.sub(r"(?m)^from \.lessons\.\w+\.tasks import (\([^)]*\)|.*)\n", "", STUB.read_text(encoding="utf-8"))
    STUB.write_text(others + "".join(lines_of_tasks()), encoding="utf-8")
    subprocess.run([sys.executable, "-m", "ruff", "check", "--quiet", "--fix", "--select", "I", STUB], check=True)
