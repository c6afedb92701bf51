"""A handler that safely does less than the paper asks keeps its points, but gets a remark."""

from dataclasses import replace

import pytest

from course.answer_cells import solved
from raft_lab import RequestVoteReply, Server
from raft_lab.check.compare.differences import single_step_difference
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.check_modes import briefly

pytestmark = pytest.mark.slow


def our_solution(name: str) -> type[Server]:
    task = GRADED[name]
    cell = solved(task)
    names = {"__name__": "__main__"}
    exec(cell[: cell.rindex(f"{task.called}.check(")], names)
    return names[task.defines]


def remark_on(name: str, answer: type[Server]) -> str:
    exercise = GRADED[name].exercise
    with briefly():
        verdict = exercise.check(answer)
    assert verdict.points == exercise.points, verdict
    assert exercise.source not in verdict.summary
    return verdict.remark


def test_ignoring_an_old_candidate():
    class Mine(our_solution("request-vote")):
        def on_request_vote(self, m):
            if m.term >= self.current_term:
                super().on_request_vote(m)

    assert "Older terms are refused" in remark_on("request-vote", Mine)


def test_ignoring_old_entries():
    class Mine(our_solution("append-entries")):
        def on_append_entries(self, m):
            if m.term >= self.current_term:
                super().on_append_entries(m)

    assert "Older terms are refused" in remark_on("append-entries", Mine)


def test_ignoring_an_old_snapshot():
    class Mine(our_solution("install-snapshot")):
        def on_install_snapshot(self, m):
            if m.term >= self.current_term:
                super().on_install_snapshot(m)

    assert "Older terms are refused" in remark_on("install-snapshot", Mine)


def test_storing_only_the_first_entry():
    class Mine(our_solution("append-entries")):
        def on_append_entries(self, m):
            super().on_append_entries(replace(m, entries=m.entries[:1]))

    assert remark_on("append-entries", Mine)


def test_refusing_a_vote_once_the_leader_is_known():
    class Mine(our_solution("request-vote")):
        def on_request_vote(self, m):
            if m.term == self.current_term and self.voted_for is None and getattr(self.role, "leader_id", None):
                self.send(RequestVoteReply(self.id, m.src, self.current_term, vote_granted=False))
            else:
                super().on_request_vote(m)

    assert remark_on("request-vote", Mine)


def test_a_whole_design_may_still_ignore_old_terms():
    class Quiet(Server):
        def refuse_term(self, m):
            pass

    assert single_step_difference(Quiet) is None
