"""An instructor learns which answers to look at by hand."""

from __future__ import annotations

import csv
import io
import json
import os
from dataclasses import replace
from pathlib import Path

import pytest

from raft_lab.base.errors import FailureKind
from raft_lab.course import MAY_WRITE
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.proxies.protocol import read_failure_kind
from raft_lab.tools.grading.marks.drafts import handed_out
from raft_lab.tools.grading.marks.marking import IN_FILES, grade_answer
from raft_lab.tools.grading.register import OURS
from raft_lab.tools.grading.reporting.reports import class_page, student_page
from raft_lab.tools.grading.results import LEFT_OUT, Doubt, Mark, Result, Results
from raft_lab.tools.grading.submissions.forms import Cell, result_shown
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission

pytestmark = pytest.mark.slow

PASSED = "✓ Your on_request_vote does what Figure 2 says."
CHECK = "REQUEST_VOTE.check(Mine)"


@pytest.mark.parametrize(
    "output",
    [
        [{"output_type": "display_data", "data": {"text/plain": [f"{PASSED}\n", "\n", "The check tried 3 cases."]}}],
        [{"output_type": "display_data", "data": {"text/plain": f"{PASSED}\n\nThe check tried 3 cases."}}],
        [{"output_type": "display_data", "data": {"text/html": [f"<p><strong>{PASSED}</strong></p>"]}}],
        [{"output_type": "stream", "name": "stdout", "text": f"now printed\n{PASSED}\n"}],
        f'<div class="jp-OutputArea"><p style="margin:6px 0"><strong>{PASSED}</strong></p>',
    ],
    ids=["lines", "one text", "only HTML", "printed", "a web page"],
)
def test_a_notebook_shows_that_an_answer_passed(output: object) -> None:
    assert result_shown(CHECK, output) == PASSED


def test_the_points_are_shown_below_the_answer() -> None:
    output = [{"output_type": "execute_result", "data": {"text/plain": ["2.5"]}}]
    assert result_shown(f"{CHECK}.points  # for courses that grade with nbgrader", output) == "2.5"
    assert result_shown(CHECK, output) == ""  # some other number


@pytest.mark.parametrize("output", [None, [], "", 7, [{"data": None}], [{"data": {"text/plain": "✗ It is wrong ✓ "}}]])
def test_other_output_shows_no_result(output: object) -> None:
    assert result_shown(CHECK, output) == ""


def graded(**more: str) -> Results:
    """A student who got no points, although the notebook shows that the answer passed."""
    mark = Mark("request-vote", 0, 5, False, "It is wrong.", shown="Look here.", **more)
    return Results((Result("ada", "key", (mark,), remarks=("It came late.",)),))


def test_the_table_and_the_students_page_say_what_to_look_at() -> None:
    row = next(csv.DictReader(io.StringIO(graded().csv())))
    assert row["remarks"] == "It came late; request-vote: Look here."
    page = student_page(graded().results[0])
    assert "Look here." in page
    assert "It came late." in page


def test_the_summary_names_the_answers_until_they_are_corrected() -> None:
    assert graded().to_check() == [
        "Look at these answers, because the notebook shows a better result: ada (request-vote)."
    ]
    assert graded(corrected="Corrected from 0 to 5 points: It is right").to_check() == []


def test_results_of_earlier_versions_still_open(tmp_path: Path) -> None:
    new = graded().results[0]
    saved = json.loads(new.text())
    del saved["remarks"], saved["marks"][0]["shown"], saved["marks"][0]["code"]
    del saved["marks"][0]["source"], saved["marks"][0]["checked"]
    (tmp_path / "ada.json").write_text(json.dumps(saved), encoding="utf-8")
    old = Result.load(tmp_path / "ada.json")
    assert (old.remarks, old.marks[0].shown, old.marks[0].code) == ((), "", "")
    assert Result.load(new.save(tmp_path / "new.json")) == new


def whole_course() -> Results:
    """A student who handed in one lesson, although all lessons were graded."""
    nothing = {
        name: Mark(name, 0, task.exercise.points, False, "", started=False) for name, task in OURS.default_tasks.items()
    }
    begun = {name: replace(mark, notebook="01.ipynb") for name, mark in nothing.items() if "01-" in GRADED[name].lesson}
    return Results((Result("ada", "key", tuple((nothing | begun).values())),))


def test_lessons_that_nobody_handed_in_are_left_out_only_on_request() -> None:
    results = whole_course()
    assert "0 of 113" in class_page(results, {})
    assert "0 of 19" in class_page(results.handed_in(), {})
    assert LEFT_OUT in student_page(results.handed_in().results[0])


def test_lessons_that_the_instructor_chose_always_count() -> None:
    ada = whole_course().results[0]
    chosen = Results((replace(ada, marks=ada.marks[:-1]),))
    assert chosen.handed_in() is chosen


def test_the_class_page_does_not_list_who_has_not_started() -> None:
    assert "<td>not started</td>" not in class_page(whole_course(), {})


@pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")
def test_answers_in_two_files_are_mentioned() -> None:
    right = "def may_write(seen, token):\n    ok = seen is None or token >= seen\n    return ok, token if ok else seen"
    files = [("07.ipynb", right), ("07 (1).ipynb", right.replace(">=", ">"))]
    notebooks = tuple(Notebook(name, (Cell(("l7-fence-answer",), code),)) for name, code in files)
    mark = grade_answer(Submission("ada", notebooks), "may-write")
    assert (mark.points, mark.notebook, mark.note) == (3, "07.ipynb", IN_FILES)


@pytest.mark.parametrize(
    ("checked", "shown", "better"),
    [
        ("MAY_WRITE.check(may_write)", "✓ It works.", "The notebook shows “✓ It works.”, so"),
        ("MAY_WRITE.check(may_write).points", "3.0", "The notebook shows “3 points”, so"),
        ("MAY_WRITE.check(may_write).points", "0.0", ""),
        ("REQUEST_VOTE.check(Mine)", "✓ It works.", ""),
        ("REQUEST_VOTE.check(Mine), MAY_WRITE.check(may_write)", "✓ It works.", ""),
        ("print('✓ I have finished')", "✓ I have finished", ""),
        ("test_everything()", f"{PASSED}\n✓ {MAY_WRITE.right}", f"The notebook shows “✓ {MAY_WRITE.right}”, so"),
        ("MAY_WRITE.check(may_write); test_the_rest()", PASSED, ""),
    ],
    ids=["passed", "points", "no points", "another exercise", "nobody knows which", "no check", "a helper", "mixed"],
)
def test_only_a_better_result_of_the_same_exercise_counts(checked: str, shown: str, better: str) -> None:
    draft = Cell(("l7-fence-answer",), handed_out("may-write").answer_cell)
    files = (Notebook("07-kubernetes.ipynb", (draft, Cell((), checked, shown))),)
    shown = grade_answer(Submission("ada", files), "may-write").shown
    assert shown.partition(" an ")[0] == better


@pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")
def test_an_answer_that_was_changed_after_its_check_is_one_to_look_at() -> None:
    wrong = "def may_write(seen, token):\n    return True, token\n\nMAY_WRITE.check(may_write)"
    files = (Notebook("07-kubernetes.ipynb", (Cell(("l7-fence-answer",), wrong, "✓ It works."),)),)
    mark = grade_answer(Submission("ada", files), "may-write")
    assert mark.points == 0
    assert "“✓ It works.”" in mark.shown
    assert "return (True, _2)" in mark.code


def test_a_doubt_is_saved_and_is_also_found_in_a_file_without_that_field(tmp_path: Path) -> None:
    file = graded(doubt=Doubt.UNTESTED).results[0].save(tmp_path / "ada.json")
    assert Result.load(file).marks[0].doubt is Doubt.UNTESTED

    old = json.loads(file.read_text(encoding="utf-8"))
    del old["marks"][0]["doubt"]
    old["marks"][0]["shown"] = "A file that was not graded seems to contain an answer."
    file.write_text(json.dumps(old), encoding="utf-8")
    assert Result.load(file).marks[0].doubt is Doubt.SKIPPED


def test_an_answer_cannot_blame_the_machine() -> None:
    assert read_failure_kind("step_limit") is FailureKind.STEP_LIMIT
    assert not any(map(read_failure_kind, ["killed", "timed_out", [], None]))
