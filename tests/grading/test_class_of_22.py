"""An instructor follows grading.md, with a class that makes slips, hands in again, and is late."""

import csv
import json
import os
import zipfile
from pathlib import Path

import pytest

from course.frames import framed
from course.kernel import Kernel
from grading.term_files import DEADLINE, enter, lines_of, succeed, waiting
from raft_lab.course.declarations.answer_cells import between
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.submissions.written_cells import answer_cell_of

pytestmark = [pytest.mark.slow, pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")]

LESSON = "07-kubernetes.ipynb"
RIGHT, WRONG = "allowed = token >= (seen or 0)", "allowed = token > (seen or 0)"
MISSPELT = "allowed = tokn >= (seen or 0)"
WHY = "The store refuses an old token."

# The code and the written answer are worth 3 points each, and Canvas's maximum is 60.
UPLOADS = {
    **{name: [(RIGHT, WHY)] for name in ("Ada", "Ben", "Cleo", "Dan", "Eva", "Finn")},
    "Gus": [(WRONG, WHY)],
    "Hana": [("if seen is None\n    allowed = True", WHY)],
    "Ivo": [(MISSPELT, WHY)],
    "Jia": [("allowed = token.greater(seen)", WHY)],
    "Kai": [(WRONG, WHY), (RIGHT, WHY)],
    "Lena": [("allowed = (token >= seen", WHY), (RIGHT, WHY)],
    "Mo": [(RIGHT, "")],
    "Nils": [("", "")],
    "Omar": [(RIGHT, "")],
    "Pia": [(RIGHT, WHY)],
    "Quinn": [("import scipy\nallowed = scipy.is_new(seen, token)", WHY)],
    **{name: [(RIGHT, WHY)] for name in ("Rosa", "Sam", "Tess", "Uma")},
    "Vik": [],
}
LATE = {"Rosa": "2026-10-06 08:00", "Sam": "2026-10-07 21:00", "Tess": "2026-10-10 12:00", "Uma": "2026-10-08 12:00"}
GRADES = {
    **dict.fromkeys(["Ada", "Ben", "Cleo", "Dan", "Eva", "Finn", "Kai", "Lena", "Omar", "Pia", "Uma"], "60"),
    **dict.fromkeys(["Gus", "Hana", "Ivo", "Jia", "Mo"], "30"),
    "Nils": "0",
    "Quinn": "40",
    "Rosa": "54",
    "Sam": "48",
    "Tess": "0",
}


def filled_in(code, in_words):
    lesson = json.loads(Path("hw1/students", LESSON).read_bytes())
    for cell in lesson["cells"]:
        if code and cell["id"] == GRADED["may-write"].cell:
            cell["source"] = between("".join(cell["source"]), framed("may-write", code))
            if code == MISSPELT:  # only its output shows that this name is no helper from another task
                with Kernel() as kernel:
                    cell["outputs"] = kernel.run(cell["source"])["outputs"]
        elif in_words and cell["id"] == answer_cell_of("why-07"):
            cell["source"] = in_words
    return json.dumps(lesson)


def write_download():
    """Omar's written answer is a PDF, and Pia's upload was cut short."""
    with zipfile.ZipFile("submissions.zip", "w") as download:
        for number, (name, uploads) in enumerate(UPLOADS.items(), 100):
            start = f"{name.lower()}_{'LATE_' if name in LATE else ''}{number}_9{number}"
            for attempt, answers in enumerate(uploads):
                text = filled_in(*answers)
                download.writestr(f"{start}{attempt}_{LESSON}", text[:5000] if name == "Pia" else text)
            if name == "Omar":
                download.writestr(f"{start}5_my-answer.pdf", "%PDF-1.4")


def give_full_points_for_written_answers():
    lines = [line | {"points": "3"} for line in lines_of(Path("hw1/written.csv"))]
    with Path("hw1/written.csv").open("w", encoding="utf-8", newline="") as table:
        csv.writer(table).writerows([lines[0].keys(), *(line.values() for line in lines)])


def test_only_unknown_points_wait_and_three_commands_give_the_whole_import(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    rows = [f"{name},{number},A," for number, name in enumerate(UPLOADS, 100)]
    Path("class.csv").write_text("\n".join(["Student,ID,Section,HW (1)", "Points Possible,,,60", *rows]), "utf-8")
    options = ["--title=HW", "--exercises=may-write", "--written", "--deadline", DEADLINE.isoformat()]
    succeed("assign", "hw1", *options, "--roster", "class.csv")
    with Path("hw1/assignment.toml").open("a", encoding="utf-8") as settings:
        settings.write("[late]\npercent_per_day = 10\nlast_day = 3\n")
    write_download()

    succeed("grade", "hw1", "submissions.zip", "--roster", "class.csv")

    doubts = {student: reasons[0] for student, reasons in waiting().items() if reasons != ["written"]}
    assert doubts == {"Omar": "file", "Pia": "file", "Quinn": "untested", **dict.fromkeys(LATE, "time")}

    give_full_points_for_written_answers()
    for student, task in (("Omar", "why-07"), ("Pia", "why-07"), ("Pia", "may-write")):
        enter(student, task, points="3")
    enter("Quinn", "may-write", points="1", comment="The idea is right.")
    files = {line["student"]: line["task or file"] for line in lines_of(Path("hw1/waiting.csv")) if line["id"]}
    for student, time in LATE.items():
        enter(student, files[student], handed_in=time)
    enter("Uma", files["Uma"], extension="2026-10-09")

    said = succeed("grade", "hw1")

    assert {line["Student"]: line["HW (1)"] for line in lines_of(Path("hw1/gradebook.csv"))[1:]} == GRADES
    assert said.splitlines()[-1].startswith("Next, import")
    with zipfile.ZipFile("hw1/feedback.zip") as feedback:
        assert len(feedback.namelist()) == len(GRADES)
