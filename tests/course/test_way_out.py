"""A student who is stuck can see one right answer, but never in an assignment."""

import json
import re
import textwrap
from collections import ChainMap
from html import unescape

import pytest

from course import pages
from course.answer_cells import LESSONS, between, solved, source
from course.student import copy_lessons, new_kernel
from raft_lab.course import YOUR_RAFT
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.declarations.nbgrader_cells import with_nbgrader_cells
from raft_lab.course.exercises import way_out
from raft_lab.course.exercises.check_modes import briefly
from raft_lab.course.exercises.withholding import is_assigned
from raft_lab.course.folders import lesson_folders
from raft_lab.guard.tracing.disclosure import NO_ANSWERS_FILE

pytestmark = pytest.mark.slow

FENCE, CAPSTONE = GRADED["may-write"], GRADED["your-raft"]
MISTAKES = ["return True, token", "return False, seen", "return token > 1, token"]


def offer_after(kernel, cell):
    """Run a cell with a check, and return the text of the folded answer below its verdict, or ''."""
    kernel.run(cell)
    html = kernel.shell.user_ns["_"]._shown.way_out
    return unescape(re.sub("<.*?>", "", html[html.find("<details") :])) if "<details" in html else ""


def offers_in(home, answers):
    with new_kernel(home) as kernel:
        return [offer_after(kernel, between(source(FENCE), lines)) for lines in answers]


@pytest.fixture
def home(tmp_path):
    return copy_lessons(tmp_path, "07", "14")


def test_the_third_different_wrong_answer_brings_ours_and_a_right_one_can_be_compared(home):
    first, second, third, right = offers_in(home, [*MISTAKES, FENCE.solution])

    assert first == second == ""
    assert third.startswith("Stuck? Show one right answerEach new leader has a higher token")
    assert right.startswith("Compare with our answer")
    assert "".join(f"    {line}" for line in FENCE.solution.splitlines()) in third  # as it is indented in the cell


def test_comments_and_layout_make_no_new_attempt(home):
    answers = ["return True, token", "return  True,  token  # again", "\n# why?\nreturn (True, token)"]
    assert offers_in(home, answers) == [""] * 3


@pytest.mark.tools
@pytest.mark.parametrize("lessons", [["07"], []], ids=["one lesson", "all lessons"])
def test_an_assignment_offers_nothing_and_neither_does_its_site(tmp_path, lessons):
    from raft_lab.tools.grading.assign import assign
    from raft_lab.tools.website import publishing

    assign(LESSONS, tmp_path, lessons)
    students = tmp_path / "students"
    publishing._copy_lessons(students, [students / "07-kubernetes.ipynb"], tmp_path / "site", offer_answers=True)

    assert offers_in(students, [*MISTAKES, FENCE.solution]) == [""] * 4
    assert is_assigned(students / f"{CAPSTONE.lesson}.ipynb") or lessons
    assert (tmp_path / "site" / NO_ANSWERS_FILE).exists()


def test_a_renamed_assignment_beside_the_lesson_counts_if_the_kernel_cannot_tell_which_one_runs(home):
    lesson = json.loads((home / "07-kubernetes.ipynb").read_text(encoding="utf-8"))
    (home / "hw3-ada.ipynb").write_text(json.dumps(with_nbgrader_cells(lesson, FENCE.lesson)), encoding="utf-8")
    assert offers_in(home, [FENCE.solution]) == [""]


def test_no_original_lesson_counts_as_assigned():
    assert not any(map(is_assigned, LESSONS.glob("*.ipynb")))


def test_a_kernel_that_cannot_see_its_lesson_offers_nothing(tmp_path):
    assert offers_in(tmp_path, [FENCE.solution]) == [""]


@pytest.mark.tools
@pytest.mark.parametrize(("value", "is_offered"), [("1", False), ("true", False), ("false", True), ("", True)])
def test_an_instructor_can_turn_it_off_for_a_hub_and_a_site(home, monkeypatch, value, is_offered):
    from raft_lab.tools.website import publishing
    from raft_lab.tools.website.content.lesson_pages import _home_files

    monkeypatch.setenv("RAFT_LAB_NO_ANSWERS", value)
    assert bool(offers_in(home, [FENCE.solution])[0]) == is_offered

    publishing._copy_lessons(home, [home / "07-kubernetes.ipynb"], home / "site", offer_answers=True)
    monkeypatch.delenv("RAFT_LAB_NO_ANSWERS")
    assert bool(offers_in(home / "site", [FENCE.solution])[0]) == is_offered  # the site's full notebook
    assert (NO_ANSWERS_FILE not in _home_files(home / "site")) == is_offered  # and its pages


@pytest.mark.tools
def test_a_site_offers_nothing_unless_it_is_asked_to(home):
    from raft_lab.tools.website import publishing

    publishing._copy_lessons(home, [home / "07-kubernetes.ipynb"], home / "site")
    assert offers_in(home / "site", [FENCE.solution]) == [""]


def test_the_capstone_counts_attempts_for_each_stage(home):
    draft = source(CAPSTONE)
    with new_kernel(home) as kernel:
        offers = [offer_after(kernel, draft.replace("True", vote)) for vote in ("True", "False", "m.term > 1")]

    assert offers[:2] == ["", ""]
    assert offers[2].startswith("Stuck? Show one right answer to stage 1")
    assert "def on_request_vote(" in offers[2]
    assert "def on_append_entries(" not in offers[2]


def test_the_offered_stages_pass_one_after_another_in_the_draft():
    page = source(CAPSTONE).partition("    # Stage 1")[0]
    for stage in range(1, 6):
        page += textwrap.indent(way_out.code_of_stage(CAPSTONE.solution, stage), "    ") + "\n\n"
        with briefly():
            assert YOUR_RAFT.check(pages.page_of(page)).stages_passed == stage


def test_every_answer_in_code_has_its_two_sentences():
    with_code = {name for name, task in GRADED.items() if task.defines != "my_run" and not task.is_capstone}
    reasons = ChainMap(*(folder.read("solutions.toml").get("why", {}) for folder in lesson_folders()))
    assert reasons.keys() == with_code | {f"your-raft {stage}" for stage in range(1, 6)}
    assert {len(re.findall(r"\.( |$)", reason)) for reason in reasons.values()} == {2}


def test_a_breakpoint_gets_advice_and_costs_nothing(home):
    with new_kernel(home) as kernel:
        kernel.run(solved(FENCE).replace("return True", "breakpoint()\n    return True"))
        verdict = kernel.shell.user_ns["_"]

    assert verdict.passed
    assert "Use `print(…)` instead" in verdict.remark
