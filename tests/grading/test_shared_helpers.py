"""A task can use the helpers of other tasks, and the grader gives the same points as the notebook."""

import json
import os
import zipfile
from dataclasses import replace

import pytest

from course.student import copy_lessons, new_kernel
from grading.handed_in import cell as cell_with, notebook
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.progress import answers
from raft_lab.tools.grading import grade
from raft_lab.tools.grading.marks.marking import grade_answer
from raft_lab.tools.grading.results import Doubt, Mark
from raft_lab.tools.grading.submissions.forms import code_cells
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission

pytestmark = [pytest.mark.slow, pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")]

STARTS = """
from raft_lab import Candidate, RequestVote
from raft_lab.course import START_ELECTION

FIRST = 2 - 1


def is_at_least(one: tuple, other: tuple) -> bool:
    return one >= other


class Starts(START_ELECTION.base):
    ORDER = 0 - 1

    def last(self) -> tuple:
        return self.log.last_index, self.term_at_the_end()  # as in a RequestVote

    def term_at_the_end(self):
        return self.log.last_term

    def on_election_timeout(self):
        self.current_term += FIRST
        self.voted_for = self.id
        self.role = Candidate({self.id})
        self.reset_election_timer()
        assert is_at_least(self.ORDER, -1)
        for peer in self.peers:
            self.send(RequestVote(self.id, peer, self.current_term, *self.last()))


START_ELECTION.check(Starts)
"""
UP_TO_DATE = """
from raft_lab.course import LOG_IS_UP_TO_DATE


class UpToDate(LOG_IS_UP_TO_DATE.base):
    def log_is_up_to_date(self, last_log_index, last_log_term):
        # Compare the terms first.
        return %s


LOG_IS_UP_TO_DATE.check(UpToDate)
"""
WITH_ALL_KINDS = UP_TO_DATE % "is_at_least((last_log_term, last_log_index), self.last()[:: self.ORDER * FIRST])"
WITH_A_METHOD = UP_TO_DATE % "(last_log_term, last_log_index) >= self.last()[::-1]"
FENCE = """
from raft_lab.course import MAY_WRITE


def may_write(seen, token):
    allowed = %s
    return allowed, token if allowed else seen


MAY_WRITE.check(may_write)
"""
IN_ANOTHER_LESSON = FENCE % "is_at_least(token, seen or FIRST - 1)"


@pytest.fixture(scope="module")
def passed_file(tmp_path_factory):
    home = tmp_path_factory.mktemp("first day")
    with new_kernel(copy_lessons(home, "01")) as kernel:
        assert checked(kernel, STARTS)[0].passed
    return (home / "my_raft/my_raft.py").read_text(encoding="utf-8")


@pytest.fixture
def file(tmp_path, passed_file):
    path = copy_lessons(tmp_path, "01", "07") / "my_raft/my_raft.py"
    path.parent.mkdir()
    path.write_text(passed_file, encoding="utf-8")
    return path


@pytest.fixture
def kernel(file):
    with new_kernel(file.parent.parent) as kernel:
        yield kernel
    answers.memory.clear()


def checked(kernel, source: str, task: str = "up-to-date") -> tuple[Verdict, dict]:
    """Run a cell that ends with a check. Return the verdict, and the cell with its output."""
    cell = kernel.run(source, GRADED[task].cell)
    assert kernel.error is None
    return kernel.shell.last_execution_result.result, cell


def graded(task: str, cell: dict) -> Mark:
    read = code_cells("homework.ipynb", notebook([cell]).encode())
    return grade_answer(Submission("ada", (Notebook("homework.ipynb", read),)), task)


def edit(file, old: str, new: str) -> None:
    text = file.read_text(encoding="utf-8")
    assert old in text
    file.write_text(text.replace(old, new, 1), encoding="utf-8")


@pytest.mark.parametrize(
    ("task", "source"), [("up-to-date", WITH_ALL_KINDS), ("may-write", IN_ANOTHER_LESSON)], ids="AB"
)
def test_a_new_kernel_has_the_helpers_and_the_grader_gets_them_from_the_output(kernel, file, task, source):
    verdict, cell = checked(kernel, source, task)
    assert verdict.passed
    assert not verdict.record.warning
    assert graded(task, cell).passed
    cleared = graded(task, cell | {"outputs": []})
    assert (cleared.points, cleared.doubt) == (0, Doubt.UNTESTED)


def test_a_method_that_has_not_reached_the_grader_makes_the_grade_wait():
    mark = graded("up-to-date", cell_with(GRADED["up-to-date"].cell, WITH_A_METHOD))
    assert (mark.points, mark.doubt) == (0, Doubt.UNTESTED)
    assert "last" in mark.shown


def test_the_file_keeps_one_copy_of_each_helper(kernel, file):
    assert checked(kernel, WITH_ALL_KINDS)[0].passed
    assert checked(kernel, IN_ANOTHER_LESSON, "may-write")[0].passed
    text = file.read_text(encoding="utf-8")
    for part in ("def last", "def term_at_the_end", "def is_at_least", "FIRST =", "ORDER =", "# Compare", "def may_w"):
        assert text.count(part) == 1, part
    assert "_2" not in text


@pytest.mark.parametrize(
    ("old", "new"), [("one >= other", "one > other"), ("return self.log.last_term", "return 0"), ("2 - 1", "2 - 3")]
)
def test_each_check_takes_the_helpers_as_they_are_now(kernel, file, old, new):
    assert checked(kernel, WITH_ALL_KINDS)[0].passed
    edit(file, old, new)
    verdict, cell = checked(kernel, "LOG_IS_UP_TO_DATE.check(UpToDate)")
    assert not verdict.passed
    mark = graded("up-to-date", cell | {"source": WITH_ALL_KINDS})
    assert (mark.points, mark.doubt) == (0, None)
    edit(file, new, old)
    assert checked(kernel, "LOG_IS_UP_TO_DATE.check(UpToDate)")[0].passed


def test_a_variable_of_the_notebook_is_never_replaced(kernel, file):
    assert checked(kernel, IN_ANOTHER_LESSON, "may-write")[0].passed
    kernel.run("FIRST = 1")
    edit(file, "2 - 1", "1000")
    assert checked(kernel, IN_ANOTHER_LESSON, "may-write")[0].passed


@pytest.mark.parametrize(
    ("helper", "use"),
    [
        ("    ours = Handlers.log_is_up_to_date", "self.ours(%s)"),
        ("    def ours(self, *m):\n        return super().log_is_up_to_date(*m)", "self.ours(%s)"),
        ("    def ours(self, *m):\n        return MyRaft.log_is_up_to_date(self, *m)", "self.ours(%s)"),
        ("", "MyRaft.log_is_up_to_date(self, %s)"),
        ("", "MyShop.log_is_up_to_date(self, %s)"),
    ],
)
def test_our_answer_is_not_lent(kernel, file, helper, use):
    edit(file, "    def last(", f"{helper}\n\n    def last(")
    assert not checked(kernel, UP_TO_DATE % (use % "last_log_index, last_log_term"))[0].passed
    assert not answers.memory.loans


@pytest.mark.parametrize("name", ["may_take_over", "alias", "wrapper"])
def test_another_tasks_function_is_not_lent(kernel, file, name):
    answer = "def may_take_over(seen, token):\n    return token >= (seen or 0)"
    others = "alias = may_take_over\ndef wrapper(*arguments):\n    return alias(*arguments)\n"
    edit(file, "may_take_over = BORROWED", f"{answer}\n{others}")
    assert not checked(kernel, FENCE % f"{name}(seen, token)", "may-write")[0].passed


def test_a_mistake_in_the_file_stops_only_the_answers_that_need_it(kernel, file):
    edit(file, "one >= other", "one >= ")
    verdict, _ = checked(kernel, WITH_A_METHOD)
    assert not verdict.passed
    assert "my_raft.py" in verdict.remark
    assert checked(kernel, FENCE % "token >= (seen or 0)", "may-write")[0].passed


@pytest.mark.parametrize("typo", ["self.lats()", "is_at_lest(1, 2)"])
@pytest.mark.parametrize("sign", ["✗", "✘"])
def test_a_typo_that_has_failed_in_the_notebook_is_a_final_zero(kernel, typo, sign):
    _, cell = checked(kernel, UP_TO_DATE % typo)
    mark = graded("up-to-date", json.loads(json.dumps(cell, ensure_ascii=False).replace("✗", sign)))
    assert (mark.points, mark.shown) == (0, "")


@pytest.mark.parametrize("typo", ["self.lats()", "is_at_lest(1, 2)"])
def test_so_is_one_in_a_notebook_of_an_earlier_version(kernel, typo):
    _, cell = checked(kernel, UP_TO_DATE % typo)
    mark = graded("up-to-date", cell | {"outputs": cell["outputs"][:1]})
    assert (mark.points, mark.shown) == (0, "")


def test_so_is_a_name_error_that_stops_the_cell_before_its_check():
    error = {"output_type": "error", "ename": "NameError", "evalue": "name 'Bse' is not defined", "traceback": []}
    source = WITH_A_METHOD.replace("LOG_IS_UP_TO_DATE.base", "Bse")
    mark = graded("up-to-date", cell_with(GRADED["up-to-date"].cell, source) | {"outputs": [error]})
    assert (mark.points, mark.shown) == (0, "")


def test_a_pass_that_the_grader_cannot_repeat_waits_whatever_its_sign_is(kernel):
    _, cell = checked(kernel, FENCE % "token >= (seen or 0)", "may-write")
    record = kernel.records[0]
    wrong = replace(record, program="lambda seen, token: (True, token)")
    saved = json.dumps(cell | {"source": FENCE % "True"}, ensure_ascii=False).replace("✓", "✔")
    mark = graded("may-write", json.loads(saved.replace(json.dumps(record.html()), json.dumps(wrong.html()))))
    assert mark.points == 0
    assert mark.shown


@pytest.mark.parametrize("is_running", [False, True])
def test_in_a_copy_for_nbgrader_the_helper_must_be_in_the_cell(kernel, file, monkeypatch, is_running):
    if is_running:
        monkeypatch.setenv("NBGRADER_EXECUTION", "autograde")
        assert checked(kernel, STARTS, "start-election")[0].passed
    else:
        path = file.parent.parent / "01-leader-election.ipynb"
        lesson = json.loads(path.read_text(encoding="utf-8"))
        next(cell for cell in lesson["cells"] if "nbgrader" in cell["metadata"])["metadata"]["nbgrader"]["checksum"] = (
            "0"
        )
        path.write_text(json.dumps(lesson), encoding="utf-8")
    verdict, _ = checked(kernel, WITH_A_METHOD)
    assert not verdict.passed
    assert "`last`" in verdict.remark
    assert "nbgrader" in verdict.remark
    own = "    def last(self):\n        return self.log.last_index, self.log.last_term\n\n    def log_is"
    assert checked(kernel, WITH_A_METHOD.replace("    def log_is", own))[0].passed


def test_the_file_in_an_archive_is_no_homework(kernel, file, tmp_path_factory):
    _, cell = checked(kernel, FENCE % "token >= (seen or 0)", "may-write")
    downloads = tmp_path_factory.mktemp("downloads")
    for student, paths in {"ada": [], "ben": [path for path in file.parent.rglob("*") if path.is_file()]}.items():
        with zipfile.ZipFile(downloads / f"{student}.zip", "w") as archive:
            archive.writestr("07-kubernetes.ipynb", notebook([cell | {"source": FENCE % "True", "outputs": []}]))
            for path in paths:
                archive.write(path, path.relative_to(file.parent.parent))
    ada, ben = grade(downloads, exercises=["may-write"], progress=False).results
    assert replace(ada.marks[0], notebook="") == replace(ben.marks[0], notebook="")
    assert ben.points == 0
