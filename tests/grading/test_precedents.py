"""An answer that behaves exactly like an earlier one needs no whole check. Any other answer gets one."""

import os
import pickle
from dataclasses import replace
from types import SimpleNamespace

import pytest

from course.answer_cells import SHORT_TASKS, cells, filled_in
from course.right import RIGHT
from course.wrong import WRONG
from raft_lab.course.exercises.check_modes import briefly
from raft_lab.course.proxies.protocol import NEW_PICKLER
from raft_lab.tools.grading.marks import checking, precedents
from raft_lab.tools.grading.marks.jobs import Checked
from raft_lab.tools.grading.marks.marking import grade_answer
from raft_lab.tools.grading.register import OURS
from raft_lab.tools.grading.results import Mark
from raft_lab.tools.grading.sandbox.fork_server import REPEATS
from raft_lab.tools.grading.sandbox.sandbox import AHEAD_BYTES, Exchange
from raft_lab.tools.grading.submissions.forms import Cell
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission

pytestmark = [pytest.mark.slow, pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")]

SOLUTION = "return max(entries, key=lambda entry: entry.term)"
ALIKE = "return min(entries, key=lambda entry: -entry.term)"
LAST_ENTRY = "return entries[-1]"


@pytest.fixture(autouse=True)
def whole_checks(monkeypatch):
    """Begin without precedents, and list the tasks for which a whole check is made."""
    made = []
    verdict_on = checking.verdict_on

    def noting(task, *arguments):
        made.append(task.name)
        return verdict_on(task, *arguments)

    monkeypatch.setattr(checking, "verdict_on", noting)
    monkeypatch.setattr(precedents, "_precedents", [])
    return made


def mark(written: str, name: str = "choose", **options) -> Mark:
    task = SHORT_TASKS[name]
    code = {cell.id: cell.source for cell in cells(task) if cell.cell_type == "code"}
    code[task.cell] = filled_in(task, written)
    notebook = Notebook(f"{task.lesson}.ipynb", tuple(Cell((cell,), source) for cell, source in code.items()))
    return grade_answer(Submission("ada", (notebook,)), name, **options)


def test_an_answer_that_behaves_alike_follows_the_precedent_and_shows_its_own_code(whole_checks):
    first, second = mark(SOLUTION), mark(ALIKE)
    assert len(whole_checks) == 1
    assert second.passed
    assert ALIKE in second.source
    assert second.code != first.code


def test_other_names_and_helpers_do_not_matter(whole_checks):
    with_a_helper = """
class UpToDate(LOG_IS_UP_TO_DATE.base):
    def mine(self):
        return self.log.term(self.log.last_index), self.log.last_index

    def log_is_up_to_date(self, last_log_index, last_log_term):
        return (last_log_term, last_log_index) >= self.mine()
"""
    assert mark(SHORT_TASKS["up-to-date"].solution, "up-to-date").passed
    assert mark(with_a_helper, "up-to-date").passed
    assert len(whole_checks) == 1


def test_an_answer_that_is_wrong_only_in_the_last_case_fails():
    assert mark(SOLUTION).passed
    [precedent] = precedents._precedents
    counting = f"""
calls = []
def choose(entries):
    calls.append(1)
    if len(calls) != {len(precedent.transcript)}:
        {SOLUTION}
"""
    assert not mark(counting).passed  # the whole check must also begin in a new process, or it would miss that call


def test_an_answer_that_differs_only_in_the_second_process_is_refused():
    assert mark(SOLUTION).passed
    found = mark(f"import sys\nif sys.argv[-1] != '{REPEATS}':\n    {SOLUTION}")
    assert found.summary == checking.NOT_THE_SAME_VALUE
    assert mark(ALIKE).passed


def test_only_an_answer_that_may_go_through_a_set_is_repeated_in_a_second_process(monkeypatch):
    repeated = []
    monkeypatch.setattr(checking._Checker, "_repeats", lambda *_: not repeated.append(1))
    steady = "return (last_log_term, last_log_index) >= (self.log.last_term, self.log.last_index)"
    assert mark(SHORT_TASKS["up-to-date"].solution, "up-to-date").passed
    assert mark(steady, "up-to-date").passed
    assert not repeated
    assert mark(f"for _ in set(self.peers): pass\n{steady}", "up-to-date").passed
    assert repeated


@pytest.mark.parametrize("is_ours", [True, False])
def test_requests_are_sent_ahead_only_for_our_tasks_and_as_far_as_the_precedents_agree(is_ours):
    def precedent(*requests):
        beginning = SimpleNamespace(task=SimpleNamespace(is_ours=is_ours))
        return precedents.Precedent(beginning, [Exchange(request, b"") for request in requests], (), Checked(None))

    one, other, long = precedent(b"a", b"b", b"c"), precedent(b"a", b"b"), precedent(b"a", bytes(AHEAD_BYTES))
    assert precedents._next_requests([one, other], done=0) == ([b"a", b"b"] if is_ours else [b"a"])
    assert precedents._next_requests([long], done=0) == [b"a"]


def test_a_right_answer_passes_after_a_wrong_one_that_began_alike():
    assert not mark(LAST_ENTRY).passed
    assert mark(SOLUTION).passed


def test_a_precedent_is_found_behind_one_whose_requests_have_other_bytes(whole_checks):
    wrong = mark(LAST_ENTRY)
    mark(SOLUTION)
    transcript = precedents._precedents[0].transcript
    transcript[0] = transcript[0]._replace(request=pickle.dumps(NEW_PICKLER) + transcript[0].request)
    assert mark(LAST_ENTRY) == wrong
    assert len(whole_checks) == 2


def test_a_precedent_counts_only_for_the_same_check(whole_checks):
    with briefly():
        mark(SOLUTION)
    mark(SOLUTION)
    mark(SOLUTION, seed=1)
    weighted = replace(OURS, tasks={"choose": replace(SHORT_TASKS["choose"], other_points=50)})
    assert mark(SOLUTION, course=weighted).points == 50
    assert len(whole_checks) == 4


def test_the_precedent_that_was_unused_for_longest_makes_room(monkeypatch):
    mark(SOLUTION, seed=1)
    monkeypatch.setattr(precedents, "MAX_BYTES", 2.5 * precedents._precedents[0].size_bytes)
    for seed in (2, 1, 3):
        mark(SOLUTION, seed=seed)
    assert [precedent.beginning.seed for precedent in precedents._precedents] == [3, 1]


@pytest.mark.nightly
@pytest.mark.at_night(2)
@pytest.mark.parametrize("name", SHORT_TASKS)
def test_marks_with_precedents_equal_those_of_whole_checks(name, whole_checks, monkeypatch):
    answers = [SHORT_TASKS[name].solution, *RIGHT.get(name, {}).values(), *WRONG[name].values()]
    with monkeypatch.context() as without_precedents:
        without_precedents.setattr(checking, "precedents_for", lambda _: [])
        expected = [mark(answer, name) for answer in answers]
    assert expected[0].passed
    count_without = len(whole_checks)
    whole_checks.clear()
    assert [mark(answer, name) for answer in answers] == expected
    assert len(whole_checks) < count_without
