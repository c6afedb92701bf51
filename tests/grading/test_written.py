"""A written answer is found in the notebook, is shown as text, and gets its points from the instructor."""

import json
import re
import zipfile

import nbformat
import pytest

from grading.term_files import RIGHT, lines_of, raft_lab, succeed
from raft_lab.base.errors import RaftLabError
from raft_lab.base.lessons_folder import original_lessons
from raft_lab.course.copies.assigned import HAND_IN_CELL
from raft_lab.course.copies.notebook_files import markdown_cell, new_notebook
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.assign import assign
from raft_lab.tools.grading.submissions.written_cells import (
    HEADING,
    MAX_ANSWER_CHARS,
    PLACEHOLDER,
    answer_cell_of,
    marker_of,
    question_cell_of,
    written_answers,
)
from raft_lab.tools.grading.written.questions import POINTS, named_questions, our_question, with_questions
from raft_lab.tools.grading.written.wording import wording_in
from systems import needs_a_sandbox

LESSON = "07-kubernetes.ipynb"
QUESTION = (question_cell_of("why-07"), f"{HEADING}\n\n{marker_of('why-07')}")
ANSWER = answer_cell_of("why-07")
CLOSING = ("map", 'raft_lab.course_map("07")')
CANVAS = """\
Student,ID,SIS User ID,SIS Login ID,Section,hw (5501)
    Points Possible,,,,,100.00
Ada,101,,ada@uni.edu,A,
Ben,102,,ben@uni.edu,A,
Cleo,103,,cleo@uni.edu,A,
Dan,104,,dan@uni.edu,A,EX
"""


PLACES = {
    "in its cell": [QUESTION, (ANSWER, "A fence."), CLOSING],
    "below the placeholder": [QUESTION, (ANSWER, f"{PLACEHOLDER}\nA fence."), CLOSING],
    "in a new cell": [QUESTION, (ANSWER, PLACEHOLDER), ("new", "A fence."), CLOSING],
    "after the closing cell": [QUESTION, (ANSWER, PLACEHOLDER), CLOSING, ("new", "A fence.")],
    "in the closing cell": [QUESTION, ("merged", f"A fence.\n{CLOSING[1]}")],
    "in the question's cell": [("renamed", f"{HEADING}\nA fence.\n{marker_of('why-07')}"), ("other", PLACEHOLDER)],
    "instead of the question": [(QUESTION[0], "A fence."), (ANSWER, PLACEHOLDER)],
    "without the question": [("before", "Not an answer."), (ANSWER, "A fence.")],
    "in its moved cell": [(ANSWER, "A fence."), ("lesson", "Not an answer."), QUESTION, CLOSING],
}


@pytest.mark.parametrize("cells", PLACES.values(), ids=PLACES)
def test_an_answer_is_found_wherever_a_student_types_it(cells):
    assert written_answers(cells) == {"why-07": "A fence."}


def test_the_placeholder_is_no_answer():
    assert written_answers([QUESTION, (ANSWER, PLACEHOLDER), CLOSING]) == {"why-07": ""}


def test_a_picture_does_not_crowd_out_the_text():
    picture = f"![image.png](data:image/png;base64,{'A' * MAX_ANSWER_CHARS})"
    answers = written_answers([QUESTION, (ANSWER, f"{picture} A fence.")])
    assert answers == {"why-07": "[The notebook has a picture here.] A fence."}


def test_a_shortened_answer_says_that_it_goes_on():
    answer = written_answers([QUESTION, ("new", "x" * (MAX_ANSWER_CHARS + 1))])["why-07"]
    assert answer == "x" * MAX_ANSWER_CHARS + "\n[The answer goes on in the notebook.]"


def test_each_lesson_of_the_course_offers_a_question():
    lessons = [f"{number:02}-lesson" for number in range(15)]
    assert list(named_questions(["", "Why?"], lessons)) == [*(f"why-0{n}" for n in range(1, 8)), "written-1"]
    assert list(named_questions(["why-02"], lessons)) == ["why-02"]
    assert named_questions([], lessons) == {}


def test_each_of_our_questions_has_a_model_answer_and_a_part_for_each_point():
    for question in named_questions([""], [f"{number:02}-lesson" for number in range(15)]).values():
        assert our_question(question).answer
        assert len(our_question(question).points) == POINTS
    assert our_question("Why?") is None


def test_no_question_speaks_of_the_students_code():
    questions = named_questions([""], [f"{number:02}-lesson" for number in range(15)]).values()
    assert [text for text in questions if re.search(r"your (rule|handler|counter|code)", text, re.IGNORECASE)] == []


@pytest.mark.slow
def test_an_older_assignment_keeps_its_wording_and_its_model_answer(tmp_path):
    former = (
        "Your handler waits for two things before it answers a read. "
        "For each, describe a run in which Mia would get a stale answer without it."
    )
    [today] = named_questions([""], ["05-client-access"]).values()
    command = ("assign", tmp_path, "--lessons", "05", "--part", 1, "--written")
    succeed(*command)
    files = [tmp_path / "assignment.toml", tmp_path / "students" / "05-client-access.ipynb"]
    for file in files:
        file.write_text(file.read_text(encoding="utf-8").replace(today, former), encoding="utf-8")

    assert former in succeed(*command)
    assert all(former in file.read_text(encoding="utf-8") for file in files)
    assert our_question(former) == our_question(today)


@pytest.mark.slow
@pytest.mark.parametrize("words", ["", "A majority."])
def test_in_part_1_the_question_comes_before_the_advice_to_hand_in_which_is_no_answer(tmp_path, words):
    succeed("assign", tmp_path, "--lessons", "01", "--part", 1, "--written")
    notebook = nbformat.read(tmp_path / "students" / "01-leader-election.ipynb", 4)
    question, answer, last = notebook.cells[-3:]
    assert (question.id, answer.id, last.id) == (question_cell_of("why-01"), answer_cell_of("why-01"), HAND_IN_CELL)

    answer.source = words or PLACEHOLDER
    found = written_answers((cell.id, cell.source) for cell in notebook.cells)["why-01"]
    assert found == f"{named_questions([''], ['01'])['why-01']}\n\n{words}".strip()


def test_an_instructors_own_advice_to_hand_in_is_her_wording(tmp_path):
    advised = new_notebook([markdown_cell(HAND_IN_CELL, "Upload this by Friday.")])
    (tmp_path / LESSON).write_text(json.dumps(with_questions(advised, {"one": "Why?"})), encoding="utf-8")
    assert wording_in(tmp_path, {"one": "Why?"}) == {"one": ["Upload this by Friday."]}


def filled_in(folder, in_words):
    notebook = json.loads((folder / "students" / LESSON).read_text(encoding="utf-8"))
    answers = {GRADED["may-write"].cell: RIGHT["may-write"], ANSWER: in_words}
    cells = [cell | {"source": answers.get(cell["id"], cell["source"])} for cell in notebook["cells"]]
    return json.dumps(notebook | {"cells": cells})


@pytest.fixture
def homework(tmp_path):
    """Ada has answered in words and Ben has not. Cleo has handed in the unchanged lesson, and Dan is excused."""
    folder, roster, download = tmp_path / "hw", tmp_path / "class.csv", tmp_path / "submissions.zip"
    roster.write_text(CANVAS, encoding="utf-8")
    succeed("assign", folder, "--exercises", "may-write", "--written", "--roster", roster)
    with zipfile.ZipFile(download, "w") as archive:
        archive.writestr(f"ada_101_9001_{LESSON}", filled_in(folder, "A <b>fence</b> costs $5 or $6."))
        archive.writestr(f"ben_102_9002_{LESSON}", filled_in(folder, PLACEHOLDER))
        archive.write(folder / "students" / LESSON, f"cleo_103_9003_{LESSON}")
    succeed("grade", folder, download, "--release-answers")
    return folder


def page(folder, name):
    return (folder / "reports" / f"{name}.html").read_text(encoding="utf-8")


def imported(folder):
    return {line["Student"]: line["hw (5501)"] for line in lines_of(folder / "gradebook.csv")[1:]}


@pytest.mark.slow
@needs_a_sandbox
def test_a_total_is_incomplete_until_the_answer_has_points(homework):
    code = GRADED["may-write"].points
    assert "A &lt;b&gt;fence&lt;/b&gt; costs $5 or $6." in page(homework, "Ada")
    assert 'href="../written.html#why-07"' in page(homework, "index")
    assert "A model answer." not in page(homework, "Ada")
    assert "incomplete" in lines_of(homework / "grades.csv")[0]["remarks"]
    assert "so far</h1>" in page(homework, "Ada")
    assert list(imported(homework)) == ["Ben", "Cleo"]

    succeed("correct", homework, "ada", "why-07", 3, "Well put")

    ada = lines_of(homework / "grades.csv")[0]
    assert float(ada["points"]) == code + 3
    assert "incomplete" not in ada["remarks"]
    assert imported(homework)["Ada"] == "100"
    assert "That is 100 of 100 points in Canvas." in page(homework, "Ada")
    assert raft_lab("correct", homework, "ada", "why-07", 4).exit_code == 1


@pytest.mark.slow
@needs_a_sandbox
def test_nobody_gets_a_silent_zero_and_canvas_gets_all_pages(homework):
    received = f"No task is answered in what we received: cleo_103_9003_{LESSON}."
    assert received in page(homework, "Cleo")
    assert "<h1>Dan: excused</h1>" in page(homework, "Dan")

    with zipfile.ZipFile(homework / "feedback.zip") as feedback:
        assert f"ada_101_9001_{LESSON}" not in feedback.namelist()  # it waits with her grade
    succeed("correct", homework, "ada", "why-07", 3)
    with zipfile.ZipFile(homework / "feedback.zip") as feedback:
        assert feedback.namelist() == [
            f"{start}_{LESSON}" for start in ("ada_101_9001", "ben_102_9002", "cleo_103_9003")
        ]
        for_ada = nbformat.reads(feedback.read(feedback.namelist()[0]).decode(), as_version=4)
    nbformat.validate(for_ada)
    assert "A &lt;b&gt;fence&lt;/b&gt; costs &#36;5 or &#36;6." in for_ada.cells[0].source
    assert "Ben" not in for_ada.cells[0].source


@pytest.mark.slow
def test_a_second_assign_keeps_the_lessons_and_their_question(tmp_path):
    succeed("assign", tmp_path, "--lessons", "07", "--written", "Why *this* fence?")
    (tmp_path / "students" / LESSON).unlink()

    succeed("assign", tmp_path)

    [lesson] = (tmp_path / "students").glob("*.ipynb")
    cells = nbformat.read(lesson, as_version=4).cells
    assert [cell.id for cell in cells[-3:-1]] == [question_cell_of("written-1"), answer_cell_of("written-1")]
    assert not (tmp_path / "students/manual/grading-programs.md").exists()


@pytest.mark.slow
def test_a_question_for_a_lesson_that_is_not_assigned_is_refused(tmp_path):
    with pytest.raises(RaftLabError, match="no assigned notebook has that name"):
        assign(original_lessons(), tmp_path, ["07"], written={"01-leader-election": {"why": "Why?"}})
    assert list(tmp_path.iterdir()) == []


@pytest.mark.slow
def test_a_question_that_is_not_in_the_notebook_is_reported(tmp_path):
    assert "ends with the question" in succeed("assign", tmp_path, "--lessons", "07", "--written", 'Why "Zäune"?')
    lesson = tmp_path / "students" / LESSON
    lesson.write_text(json.dumps(json.loads(lesson.read_bytes())), encoding="ascii")  # another program has saved it
    assert "ends with the question" in succeed("assign", tmp_path)

    settings = tmp_path / "assignment.toml"
    settings.write_text(settings.read_text(encoding="utf-8").replace("Why", "How"), encoding="utf-8")
    assert "lacks the question written-1" in succeed("assign", tmp_path)


@pytest.mark.slow
@needs_a_sandbox
def test_the_best_answer_of_a_group_counts_and_no_member_gets_the_page_of_another(tmp_path):
    folder, roster, download = tmp_path / "hw", tmp_path / "class.csv", tmp_path / "submissions.zip"
    groups = ["Group", "", "one", "one", "two", "two"]
    lines = [f"{line},{group}" for line, group in zip(CANVAS.splitlines(), groups, strict=True)]
    roster.write_text("\n".join(lines[:-1]), encoding="utf-8")
    succeed("assign", folder, "--exercises", "may-write", "--written", "--roster", roster, "--group-work")
    with zipfile.ZipFile(download, "w") as archive:
        for start, text in {"ada_101_9001": "A fence.", "ben_102_9002": "See Ada.", "cleo_103_9003": "No."}.items():
            archive.writestr(f"{start}_{LESSON}", filled_in(folder, text))

    succeed("grade", folder, download)
    table = folder / "written.csv"
    text = table.read_text(encoding="utf-8").replace('fence.”",""', 'fence.”","3"').replace('”",""', '”","1"')
    table.write_text(text, encoding="utf-8")
    assert "Send them their reports" in succeed("grade", folder, "--release-answers")

    assert [line["why-07"] for line in lines_of(folder / "grades.csv")] == ["3", "3", "1"]
    assert "A fence." in page(folder, "Ben")
    with zipfile.ZipFile(folder / "feedback.zip") as feedback:
        assert feedback.namelist() == [f"cleo_103_9003_{LESSON}"]


@pytest.mark.slow
@needs_a_sandbox
def test_an_answer_that_came_too_late_is_called_so_and_waits_for_nothing(tmp_path):
    folder, roster, download = tmp_path / "hw", tmp_path / "class.csv", tmp_path / f"ada_LATE_101_9001_{LESSON}"
    roster.write_text(CANVAS, encoding="utf-8")
    succeed("assign", folder, "--exercises=may-write", "--written", "--roster", roster, "--deadline=2026-10-05T23:59")
    download.write_text(filled_in(folder, "A fence."), encoding="utf-8")

    assert "answer no task or came too late: Ada." in succeed("grade", folder, download)

    assert "not started" not in lines_of(folder / "grades.csv")[0]["remarks"]
    assert imported(folder) == {"Ada": "0"}
