"""Notebooks and records of earlier versions import from modules that have moved. They get the same grades as before."""

import os

import pytest

from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.record import Record
from raft_lab.course.records.old_paths import MOVED, with_new_paths
from raft_lab.tools.grading.marks.marking import FROM_THE_RECORD, grade_answer
from raft_lab.tools.grading.results import Mark
from raft_lab.tools.grading.submissions.forms import Cell
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission

pytestmark = [pytest.mark.slow, pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")]

UP_TO_DATE = """
from raft_lab.course.tasks import LOG_IS_UP_TO_DATE as EXERCISE
from raft_lab.raft.values import freeze

class UpToDate(EXERCISE.base):
    def log_is_up_to_date(self, last_log_index, last_log_term):
        return freeze([last_log_term, last_log_index]) >= (self.log.last_term, self.log.last_index)
"""


def graded(task: str, source: str, record: str = "") -> Mark:
    records = (Record(task, record),) if record else ()
    cell = Cell((GRADED[task].cell,), source, records=records)
    return grade_answer(Submission("ada", (Notebook("homework.ipynb", (cell,)),)), task)


def test_a_cell_may_import_from_old_paths():
    mark = graded("up-to-date", UP_TO_DATE)
    assert mark.passed, mark.summary


def test_a_record_may_import_from_old_paths():
    mark = graded("up-to-date", "# done", record=f"{UP_TO_DATE}\nUpToDate\n")
    assert mark.passed, mark.summary
    assert mark.note == FROM_THE_RECORD


def test_a_wrong_answer_gets_the_same_verdict_under_old_and_new_paths():
    with_old_paths = UP_TO_DATE.replace(">=", ">")
    with_new_paths = with_old_paths.replace("course.tasks", "course").replace("raft.values", "base.values")
    old, new = graded("up-to-date", with_old_paths), graded("up-to-date", with_new_paths)
    assert not old.passed
    assert old.situation
    assert (old.summary, old.situation, old.found) == (new.summary, new.situation, new.found)


def test_an_answer_may_import_a_module_below_an_old_path():
    answer = """
from raft_lab.relatives.paxos import OwnTerms, Paxos

def choose(entries):
    import raft_lab.clauses.catalogue, raft_lab.compare.differences
    from raft_lab.search.moves import Bounds
    assert issubclass(Paxos, OwnTerms)
    return max(entries, key=lambda entry: entry.term)
"""
    mark = graded("choose", answer)
    assert mark.passed, mark.summary


def test_borrowing_our_answer_through_an_old_path_earns_nothing():
    answer = """
from raft_lab.relatives.paxos import Paxos

def choose(entries):
    return Paxos.choose(None, entries)
"""
    mark = graded("choose", answer)
    assert not mark.passed
    assert "raft_lab's own choose" in mark.summary


@pytest.mark.sample(5)
@pytest.mark.parametrize("path", MOVED)
def test_each_old_path_can_be_imported_while_the_answer_runs(path):
    answer = f"""
def may_write(seen, token):
    import {path}
    allowed = seen is None or token >= seen
    return allowed, token if allowed else seen
"""
    mark = graded("may-write", answer)
    assert mark.passed, mark.summary


def test_an_answer_gets_the_scenario_that_its_old_name_meant():
    answer = """
from raft_lab.sim.stages import figure_7
import raft_lab.compare

def may_write(seen, token):
    assert figure_7.__name__ == "figure_7_start" and raft_lab.compare.differences
    allowed = seen is None or token >= seen
    return allowed, token if allowed else seen
"""
    mark = graded("may-write", answer)
    assert mark.passed, mark.summary


def test_a_removed_name_costs_nothing_if_the_answer_does_not_use_it():
    mark = graded("up-to-date", UP_TO_DATE.replace("import freeze", "import removed_long_ago, freeze"))
    assert mark.passed, mark.summary


def test_an_answer_in_my_raft_imports_from_todays_paths():
    saved = "from raft_lab.relatives.paxos import Paxos\nimport raft_lab.search as s\nfrom raft_lab.kv import Put\n"
    expected = saved.replace(".relatives", ".raft.relatives").replace(".search", ".check.search")
    assert with_new_paths(saved) == expected
