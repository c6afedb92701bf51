"""A challenge earns the same in the grader as in the notebook, and counts only if an instructor names it."""

import json
import os
from contextlib import nullcontext

import pytest

from course.answer_cells import CHALLENGES, solved, source
from course.kernel import Kernel
from grading.handed_in import submission
from lessons.originals import LESSONS
from raft_lab import RaftLabError
from raft_lab.cli import main
from raft_lab.course.declarations.answer_cells import between
from raft_lab.course.exercises.check_modes import briefly
from raft_lab.tools.grading.assign import assign
from raft_lab.tools.grading.grader import known_names
from raft_lab.tools.grading.marks.marking import grade_answer
from raft_lab.tools.grading.marks.uncounted import remarks_on_uncounted
from raft_lab.tools.grading.register import OURS
from raft_lab.tools.grading.reporting.reports import student_page
from raft_lab.tools.grading.results import Result

pytestmark = [pytest.mark.slow, pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")]

MISTAKES = {
    "chunks": ("index <= commit_index", "False"),
    "next-step": ("caught_up & healthy", "caught_up"),
    "web-page": ("(EtcdError, Unknown)", "EtcdError"),
    "handover": ("token = write.revision", "token = 1"),
}


@pytest.mark.parametrize("is_right", [True, False])
@pytest.mark.parametrize("name", CHALLENGES)
def test_the_notebook_and_the_grader_agree(name, is_right):
    task = CHALLENGES[name]
    cell = between(source(task), task.solution if is_right else task.solution.replace(*MISTAKES[name]))
    with Kernel() as kernel, briefly() if is_right else nullcontext():  # test_solutions.py has the whole check
        kernel.run(cell.replace(f"{task.called}.check(", f"verdict = {task.called}.check("))
        verdict = kernel.shell.user_ns["verdict"]
        mark = grade_answer(submission(name, cell), name)
    assert verdict.points == mark.points == (10 if is_right else 0)
    assert mark.summary.startswith(verdict.summary)
    assert not (verdict.record and verdict.record.warning)


@pytest.mark.nightly
def test_our_elector_stays_within_the_graders_limits_in_all_runs():
    assert grade_answer(submission("handover", solved(CHALLENGES["handover"])), "handover").passed


def test_a_report_shows_the_run_once():
    task = CHALLENGES["next-step"]
    cell = between(source(task), task.solution.replace(*MISTAKES["next-step"]))
    mark = grade_answer(submission("next-step", cell), "next-step")
    first_step = mark.found.splitlines()[0]
    assert student_page(Result("Ada", "", marks=(mark,))).count(first_step) == 1


@pytest.mark.parametrize(
    ("options", "points"), [([], 14), (["--exercises", "chunks"], 24)], ids=["as before", "with its challenge"]
)
def test_both_graders_count_a_challenge_only_if_it_is_named(options, points, tmp_path, capsys):
    main(["assign", str(tmp_path), "--lessons", "03", *options])
    assert f"{points} points" in capsys.readouterr().out
    for folder in ("students", "source/03-log-compaction"):
        text = (tmp_path / folder / "03-log-compaction.ipynb").read_text(encoding="utf-8")
        assert (
            sum(cell["metadata"].get("nbgrader", {}).get("points", 0) for cell in json.loads(text)["cells"]) == points
        )
        assert ("## Challenge" in text) == bool(options)


def test_a_challenge_cannot_be_added_to_notebooks_that_were_made_without_it(tmp_path):
    assign(LESSONS, tmp_path, ["03"])
    with pytest.raises(RaftLabError, match="the challenge chunks is missing from"):
        assign(LESSONS, tmp_path, ["03"], challenges=["chunks"])


def test_the_instructor_learns_of_a_challenge_that_was_solved_but_does_not_count():
    handed_in = [submission("chunks", solved(CHALLENGES["chunks"]))]
    [remark] = remarks_on_uncounted(handed_in, known_names(None), OURS)
    assert "name chunks among the assignment's exercises" in remark
