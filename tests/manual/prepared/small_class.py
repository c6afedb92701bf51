"""A class that has handed in one task of lesson 01. It is small, because each answer takes seconds to grade."""

import json
import zipfile
from pathlib import Path

from course.answer_cells import between
from lessons.originals import LESSONS
from raft_lab.course.copies.notebook_files import markdown_cell
from raft_lab.tools.grading.submissions.written_cells import marker_of

LESSON = LESSONS / "01-leader-election.ipynb"
RIGHT = "return (last_log_term, last_log_index) >= (self.log.last_term, self.log.last_index)"
WRONG = "return True"
WHY = "Each server votes once in a term, and any two majorities overlap."

CANVAS_EXPORT = """\
Student,ID,SIS User ID,SIS Login ID,Section,Homework 1 (5501)
    Points Possible,,,,,60.00
Ada,101,,ada@uni.edu,A,
Ben,102,,ben@uni.edu,A,
Cleo,103,,cleo@uni.edu,A,
"""
MOODLE_WORKSHEET = """\
Identifier,Full name,Email address,Status,Grade,Maximum Grade,Grade can be changed,Last modified (submission)
Participant 101,Ada,ada@uni.edu,Submitted for grading,,60.00,Yes,"Monday, 5 October 2026, 9:30 PM"
Participant 102,Ben,ben@uni.edu,Submitted for grading,,60.00,Yes,"Monday, 5 October 2026, 11:58 PM"
Participant 103,Cleo,cleo@uni.edu,No submission,,60.00,Yes,-
"""


def notebook_with(answer: str, in_words: str = "") -> str:
    """Return the text of a notebook with this answer to the task `up-to-date`, and perhaps to the written question."""
    notebook = json.loads(LESSON.read_text(encoding="utf-8"))
    (cell,) = [cell for cell in notebook["cells"] if "LOG_IS_UP_TO_DATE.check(" in "".join(cell["source"])]
    cell["source"] = between("".join(cell["source"]), answer)
    tasks = [task for task in notebook["cells"] if task["id"].endswith("-answer")]  # without one, the grade would wait
    written = markdown_cell("why", f"{marker_of('why-01')}\n{in_words}")
    return json.dumps(notebook | {"cells": [*tasks, written]})


def download_from_canvas(folder: Path) -> None:
    """Write class.csv and submissions.zip. Ada is right, Ben is wrong, and Cleo has not handed in."""
    (folder / "class.csv").write_text(CANVAS_EXPORT, encoding="utf-8")
    with zipfile.ZipFile(folder / "submissions.zip", "w") as download:
        download.writestr(f"ada_101_9001_{LESSON.name}", notebook_with(RIGHT, WHY))
        download.writestr(f"ben_102_9002_{LESSON.name}", notebook_with(WRONG, WHY))


def download_from_moodle(folder: Path) -> None:
    """Write the same class as Moodle exports it."""
    (folder / "class.csv").write_text(MOODLE_WORKSHEET, encoding="utf-8")
    with zipfile.ZipFile(folder / "submissions.zip", "w") as download:
        download.writestr(f"Ada_101_assignsubmission_file_/{LESSON.name}", notebook_with(RIGHT, WHY))
        download.writestr(f"Ben_102_assignsubmission_file_/{LESSON.name}", notebook_with(WRONG, WHY))
