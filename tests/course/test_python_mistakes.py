"""In every kind of task, an error comes with its line, a suggestion, the situation and the lines that ran."""

import pytest

from course import answer_cells, pages
from raft_lab.course import YOUR_RAFT
from raft_lab.course.declarations.graded import GRADED

pytestmark = pytest.mark.slow


def verdict_on(name, old, new):
    """Check the solution, with one part replaced."""
    task = GRADED[name]
    assert old in task.solution
    return task.exercise.check(answer_cells.handed_in(task, task.solution.replace(old, new)))


@pytest.mark.parametrize(
    ("name", "old", "new", "suggestion", "situation"),
    [
        ("tally", "self.current_term", "current_term", "Did you mean self.current_term?", "is a candidate"),
        (
            "persist",
            "return",
            "term = self.current_term\nvote = self.votedFor\nreturn",
            "Did you mean voted_for?",
            "S1 crashes.",
        ),
        ("has-quorum", "len(half) / 2", "half / 2", "write `len(half)`", "S1"),
        ("may-write", "seen is not None and ", "", "`seen` is None here.", "may_write(None, 1)"),
        ("invariant", ".values()", "", "loop over `world.servers.values()`", "S1 (follower, term 0)"),
        ("hide-a-bug", "self.log.last_index", "self.last_index", "Did you mean self.log.last_index?", "asks for"),
    ],
)
def test_an_error_is_explained_in_the_same_way_in_every_task(name, old, new, suggestion, situation):
    verdict = verdict_on(name, old, new)

    assert suggestion in verdict.summary
    assert situation in str(verdict)
    assert any(line.values for line in verdict.code)
    assert "✗ Your code stops with an error." in verdict._content()


def test_a_slip_is_named_although_its_error_comes_in_another_line():
    verdict = verdict_on("append-entries", "self.log = self.log.append", "self.log.append")
    assert "self.log.append(entry)\nThis line makes a new log, and throws it away." in str(verdict)


def test_the_capstone_names_slips_too():
    page = pages.PLAIN.replace("self.voted_for = candidate", "self.voted_for == candidate")
    assert "write `=` instead of `==`" in str(YOUR_RAFT.check(pages.page_of(page, stages=1)))


def test_an_endless_loop_shows_its_lines():
    verdict = verdict_on("back-up", "index -= 1", "index - 1")
    assert verdict.failure_kind == "step_limit"
    assert "while index > self.log.first_index" in verdict.summary
    assert "To change `index`, write `index -= 1`." in str(verdict)


@pytest.mark.parametrize("name", ["may-write", "increment"])
def test_a_loop_in_one_line_ends_too(name):
    assert verdict_on(name, GRADED[name].solution, "while True: pass").failure_kind == "step_limit"


def test_a_value_that_no_run_can_use_gets_a_verdict():
    assert "Remove the comma." in str(verdict_on("compact", "configuration_at(index)", "configuration_at(index),"))


def test_lines_that_a_branch_has_left_out_are_listed_as_such():
    verdict = verdict_on("install-snapshot", "    self.machine =", "    if index < 0:\n        self.machine =")
    assert "self.machine = m.snapshot.machine  # did not run" in str(verdict)


def test_one_mistake_is_not_called_two():
    verdict = verdict_on("request-vote", "m.term == self.current_term", "False")
    assert "no server ever becomes leader" in verdict.summary
    assert "second mistake" not in str(verdict)


def test_the_length_of_the_log_passes_in_lesson_01_but_gets_a_remark():
    verdict = verdict_on("up-to-date", "self.log.last_index", "len(self.log)")
    assert (verdict.passed, verdict.points) == (True, 2)
    assert "write `self.log.last_index`" in verdict.remark
