"""The download that before-the-lecture.md grades: Ada and Ben have played the shifts of lessons 01 and 02."""

import json
import zipfile
from pathlib import Path

from grading.played import played
from lessons.originals import LESSONS
from raft_lab.tools.grading.assign import assign

BELIEFS = {"ada": ("longer-older-log", "old-term"), "ben": ("longer-older-log",)}


def prepare(folder: Path) -> None:
    assign(LESSONS, folder / "blank", ["01", "02"], part=1)
    with zipfile.ZipFile(folder / "submissions.zip", "w") as download:
        for student, beliefs in BELIEFS.items():
            for lesson in sorted(folder.glob("blank/students/*.ipynb")):
                download.writestr(f"{student}/{lesson.name}", json.dumps(played(lesson, beliefs).notebook))
