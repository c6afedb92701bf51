"""What an instructor has reworded in the students' notebooks is not taken for their work."""

import csv
import shutil
from pathlib import Path

import pytest

from grading.term_files import lines_of, succeed, waiting
from lessons.using import cell_in, editing
from raft_lab.course.copies.notebook_files import source_of
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.submissions.written_cells import answer_cell_of, question_cell_of
from raft_lab.tools.grading.written.wording import own_words
from systems import needs_a_sandbox

pytestmark = [pytest.mark.slow, needs_a_sandbox]

HANDED_OUT = Path("hw/students/07-kubernetes.ipynb")
TABLE = Path("hw/written.csv")
ANSWER = "Ein Zaun."


@pytest.fixture
def _translated(tmp_path, monkeypatch):
    """Ada has answered the question, and Ben has handed in the untouched notebook."""
    monkeypatch.chdir(tmp_path)
    succeed("assign", "hw", "--exercises", "may-write", "--written")
    with editing(HANDED_OUT) as notebook:
        cell_in(notebook, question_cell_of("why-07"))["source"] = "## Frage\n\nWas hilft?"
        cell_in(notebook, answer_cell_of("why-07"))["source"] = "*Ihre Antwort*"
        exercise = cell_in(notebook, GRADED["may-write"].cell)
        exercise["source"] = source_of(exercise) + "  # Stimmt's?"
    for student in ("ada", "ben"):
        Path("in", student).mkdir(parents=True)
        shutil.copy(HANDED_OUT, Path("in", student))
    answer_in(Path("in/ada", HANDED_OUT.name))


def answer_in(file):
    with editing(file) as notebook:
        cell_in(notebook, answer_cell_of("why-07"))["source"] = ANSWER


def grade():
    return succeed("grade", "hw", "in", "--workers", "1")


@pytest.mark.usefixtures("_translated")
def test_a_translation_is_no_answer_and_untouched_work_is_final():
    grade()
    assert [(line["student"], line["answer"].strip("“”")) for line in lines_of(TABLE)] == [("ada", ANSWER)]
    assert waiting("hw") == {"ada": ["written"]}
    assert "No task is answered in what we received" in Path("hw/reports/ben.html").read_text(encoding="utf-8")


@pytest.mark.usefixtures("_translated")
def test_points_for_answers_that_included_the_question_still_count():
    elsewhere = HANDED_OUT.rename("elsewhere.ipynb")
    grade()
    lines = lines_of(TABLE)
    assert all("Was hilft?" in line["answer"] for line in lines)
    with TABLE.open("w", encoding="utf-8", newline="") as file:
        csv.writer(file).writerows([lines[0].keys(), *((line | {"points": "2"}).values() for line in lines)])
    elsewhere.rename(HANDED_OUT)

    grade()

    assert [line["points"] for line in lines_of(Path("hw/grades.csv"))] == ["2", "2"]
    assert "Was hilft?" not in lines_of(TABLE)[0]["answer"]


@pytest.mark.usefixtures("_translated")
def test_an_answer_that_the_instructor_has_tried_out_stays_an_answer():
    answer_in(HANDED_OUT)
    grade()
    assert ANSWER in lines_of(TABLE)[0]["answer"]


def test_a_word_that_begins_like_a_line_of_the_question_stays_whole():
    assert own_words("Nobody leads.", ["Yes", "No"]) == "Nobody leads."


def test_a_student_may_repeat_a_line_of_the_question():
    assert own_words("[In a:]\nYes\nNo\n\n[In b:]\nYes\nNo\nYes", ["Yes", "No"]) == "[In b:]\nYes"
