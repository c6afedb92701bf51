"""A small slip in a handler gets the fact that explains it, and a harmless change still gets its ✓."""

import pytest

from course import answer_cells
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.exercise import Exercise

pytestmark = pytest.mark.slow

COMMITS_WITHOUT_APPLYING = """self.apply_committed()
        on_all = min(map(self.match_index, self.configuration.voters))
        if on_all > self.commit_index:
            self.commit_index = self.last_applied = on_all"""
RENEWS = """if command.seq == known.seq and %s:
                self.machine = self.remember(self.machine, command, known.reply)
            return known.reply"""


def verdict_on(name, old="", new=""):
    """Check the solution's cell, with one part replaced."""
    task = GRADED[name]
    cell = answer_cells.solved(task)
    assert old in cell
    return task.exercise.check(answer_cells.answer(task, cell.replace(old, new)))


@pytest.mark.sample(4)
@pytest.mark.parametrize(
    ("name", "old", "new", "said"),
    [
        (
            "append-entries",
            "not self.log.matches(index, entry.term)",
            "self.log.term(index) < entry.term",
            "Log Matching is broken",
        ),
        ("back-up", "m.prev_log_index > self", "m.prev_log_index >= self", "A refusal must lead the leader back."),
        (
            "commit-rule",
            "self.apply_committed()\n        # END",
            f"{COMMITS_WITHOUT_APPLYING}\n        # END",
            "State Is the Fold is broken",
        ),
        ("install-snapshot", "index, m.snapshot.last_included_term", "index, m.term", "keeps the later entries"),
        ("install-snapshot", "= self.last_applied =", "=", "sets both commit_index and last_applied"),
        ("has-quorum", "> len(half) / 2", "> min(2, len(half) / 2)", "without a majority"),
        ("sessions", "<= known.seq", "!= known.seq + 1", "even if numbers were skipped"),
        ("sessions", "return known.reply", RENEWS % "hasattr(self.role, 'progress')", "have different sessions"),
        ("answer-reads", ">= read.round", "== read.round", "An answer to a later round counts, too"),
        (
            "answer-reads",
            ">= read.round",
            ">= self.role.reads[0].round",
            "should still wait; your code answers the read of round 5.",
        ),
        ("answer-reads", "self.role = replace(self.role, reads=tuple(waiting))", "", "your code answers a read twice"),
    ],
)
def test_a_slip_is_explained(name, old, new, said):
    verdict = verdict_on(name, old, new)
    assert not verdict.passed
    assert said in str(verdict)


def test_a_repeated_command_may_keep_its_session_alive():
    assert verdict_on("sessions", "return known.reply", RENEWS % "True").passed


@pytest.mark.parametrize("session", ["replace(known, active_us=None)", "(known.seq, known.reply)", "command"])
def test_a_malformed_session_gets_a_verdict(session):
    sessions = f"self.machine.sessions.with_item(command.client, {session})"
    stores = f"self.machine = replace(self.machine, sessions={sessions}); return known.reply"
    assert not verdict_on("sessions", "return known.reply", stores).passed


def test_step_5_of_figure_2_may_be_taken_word_for_word():
    ours = "max(self.commit_index, min(m.leader_commit, last_new))"
    papers = "min(m.leader_commit, last_new) if m.leader_commit > self.commit_index else self.commit_index"
    assert verdict_on("append-entries", ours, papers).passed


def test_an_answer_may_compare_each_entry_with_every_other():
    slow = "[sum(a <= b for a in range(len(self.log))) for b in range(len(self.log))]\n        return ("
    assert verdict_on("up-to-date", "return (", slow).passed


def test_an_answer_that_does_exactly_what_raft_does_needs_no_search(monkeypatch):
    for search in ("compared", "shortest_run", "random_run"):
        monkeypatch.delattr(Exercise, search)
    assert verdict_on("request-vote").passed


@pytest.mark.parametrize(
    ("task", "old", "new", "advice"),
    [
        ("higher-term", "Follower()", "Follower", "write Follower(…)"),
        ("tally", "self.role = Candidate(self.role.votes | {m.src})", "self.role.votes |= {m.src}", "Candidate(…)"),
        ("append-reply", "self.advance_commit_index()", "known.match_index = 3", "self.note_progress("),
        ("append-reply", "(match_index + 1, match_index)", "(match_index, match_index + 1)", "The order is Progress("),
    ],
)
def test_a_slip_in_a_whole_handler_gets_the_advice_of_its_lesson(task, old, new, advice):
    assert advice in answer_cells.verdict_on(task, GRADED[task].solution.replace(old, new)).summary
