"""A class that hands in the lessons of 72fde016, and what of its grades must never change.

With that commit installed, `python -m compatibility.old_class` printed the file `lessons/grades.json` of its archive.
"""

import json
import sys

from compatibility.releases import release
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.assign import BEGIN, split
from raft_lab.tools.grading.marks.marking import grade_answer
from raft_lab.tools.grading.reporting.similar import equal_to_published
from raft_lab.tools.grading.results import Result, Results
from raft_lab.tools.grading.submissions.forms import Cell
from raft_lab.tools.grading.submissions.notebooks import Notebook, read_notebook
from raft_lab.tools.grading.submissions.submission import Submission

FOLDER = release("72fde016") / "lessons"
DRAFTS = json.loads((FOLDER / "drafts.json").read_text(encoding="utf-8"))
STUDENTS = ("idle", "idle with nbgrader", "deletes the cell", "shows points", "solves")


def handed_in(student, task):
    """Return a student's notebook. All exercises but `task` still have their drafts."""
    name = f"{task.lesson}.ipynb"
    cells = []
    for cell in read_notebook(FOLDER / name).cells:
        source = DRAFTS.get(cell.names[0], cell.source)
        shown = ""
        if task.cell in cell.names:
            source = _answer_of(student, draft=source, solved=cell.source)
        elif f"{task.name}-points" in cell.names and student == "shows points":
            shown = "2.0"
        if source is not None:
            cells.append(Cell(cell.names, source, shown))
    return Notebook(name, tuple(cells))


def _answer_of(student, draft, solved):
    before, _, after = split(draft)
    released = "\n".join([*before[:-1], before[-1].replace(BEGIN, "raise NotImplementedError()"), *after[1:]])
    return {"idle with nbgrader": released, "deletes the cell": None, "solves": solved}.get(student, draft)


def grade_of(student, task):
    """Return all of a mark but the check's own words, which may improve."""
    mark = grade_answer(Submission(student, (handed_in(student, task),)), task.name)
    results = Results((Result(student, student, (mark,)),))
    return {
        "points": mark.points,
        "passed": mark.passed,
        "started": mark.started,
        "summary": "" if mark.started else mark.summary,
        "note": mark.note,
        "shown": mark.shown,
        "is_published": bool(equal_to_published(results)),
    }


if __name__ == "__main__":
    grades = {name: {student: grade_of(student, task) for student in STUDENTS} for name, task in GRADED.items()}
    json.dump(grades, sys.stdout, indent=1, ensure_ascii=False)
