"""Practice questions are right. A separate model answers each one from what the student sees, and nothing else."""

import hashlib
import re
from functools import cache

import pytest

from course import log_model
from course.guessing import success_rates
from raft_lab.course.problems import kinds
from raft_lab.course.problems.kinds import KINDS, make_problem
from raft_lab.course.problems.problem import Problem
from raft_lab.course.problems.still import slide_text
from raft_lab.sim.given_logs.terms import is_shield, rivals

pytestmark = pytest.mark.slow

made = cache(make_problem)
each_kind = pytest.mark.parametrize("kind", KINDS)


def numbers(text: str) -> list[int]:
    return [int(number) for number in re.findall(r"\b\d+", text)]


def servers(text: str) -> list[str]:
    return re.findall(r"S\d", text)


def span(text: str) -> range:
    ends = numbers(text)
    return range(ends[0], ends[-1] + 1) if ends else range(0)


def logs_of(problem: Problem) -> dict[str, log_model.Log]:
    return {row.name: row.log for row in problem.shown.rows}


def judge_win(problem: Problem, texts: list[str]) -> list[bool]:
    logs = logs_of(problem)
    running = {row.name: row.log for row in problem.shown.rows if row.note != "is down"}
    winners = [name for name, log in running.items() if log_model.can_win(log, list(running.values()), len(logs))]
    for election in problem.run[:-1]:
        assert any(row.leads for row in election.rows) == (servers(election.headline)[0] in winners)
    return [servers(text) == winners for text in texts]


def judge_append(problem: Problem, texts: list[str]) -> list[bool]:
    (row,), m = problem.shown.rows, problem.shown.request
    assert m is not None
    result = log_model.receive(row.log, numbers(row.note)[0], m.term, m.prev_log_index, m.prev_log_term, m.entries)
    assert problem.run[-1].rows[-1].log == result[1]
    assert problem.option_logs.count(row.log) == 2, "the unchanged log must be offered with both replies"
    return [(text.startswith("Accepts"), tuple(numbers(text))) == result for text in texts]


def judge_commit(problem: Problem, texts: list[str]) -> list[bool]:
    (leader,) = (row for row in problem.shown.rows if row.leads)
    followers = [numbers(row.note)[0] for row in problem.shown.rows if not row.leads]
    index = log_model.commit_index(leader.log, numbers(leader.note)[0], followers)
    assert max(row.commit_index for row in problem.run[-1].rows) == index
    return [span(text) == range(1, index + 1) for text in texts]


def judge_lost(problem: Problem, texts: list[str]) -> list[bool]:
    logs, (owner,) = logs_of(problem), servers(problem.question.text)
    safe = log_model.safe_length(tuple(logs.values()), logs[owner])
    lost = range(safe + 1, len(logs[owner]) + 1)
    assert bool(problem.proof) == (safe > 0)
    for row in problem.run[-1].rows:
        assert all(index in row.torn for index in lost if row.log[:index] == logs[owner][:index])
    return [span(text) == lost for text in texts]


def judge_occur(problem: Problem, texts: list[str]) -> list[bool]:
    logs = logs_of(problem)
    is_possible = log_model.can_occur(tuple(logs.values()))
    assert bool(problem.proof) != is_possible
    assert is_possible or any(row.marked for row in problem.run[-1].rows)
    return [is_possible if text == "Yes" else objection_is_true(text, logs) for text in texts]


def objection_is_true(text: str, logs: dict[str, log_model.Log]) -> bool:
    named = [logs[name] for name in servers(text)]
    if "in itself" in text:
        return list(named[0]) != sorted(named[0])
    if "Log Matching" in text:
        a, b = named
        return any(a[n] == b[n] and a[:n] != b[:n] for n in range(min(len(a), len(b))))
    (term,) = numbers(text)
    starts = {log[:n] for log in logs.values() for n in range(len(log)) if log[n] == term and log[:n][-1:] != (term,)}
    if "two leaders" in text:
        return len(starts) > 1
    (start,) = starts
    return not log_model.can_win(start, [start if term in log else log for log in logs.values()], len(logs))


JUDGES = {"win": judge_win, "append": judge_append, "commit": judge_commit, "lost": judge_lost, "occur": judge_occur}


@pytest.mark.sample(2)
@each_kind
@pytest.mark.parametrize("count", [5, 30])
def test_an_independent_model_accepts_the_right_option_and_no_other(kind: str, count: int) -> None:
    for seed in range(count):
        problem = made(kind, seed)
        texts = [option.text for option in problem.question.options]
        right = [option.right for option in problem.question.options]
        assert JUDGES[kind](problem, texts) == right, seed
        assert (len(set(texts)), sum(right)) == (4, 1), seed
        assert [not belief for belief in problem.misconceptions] == right, seed
        assert 1 <= len(problem.run) <= 5, seed


@each_kind
@pytest.mark.nightly
def test_questions_vary_and_guessing_mostly_fails(kind: str) -> None:
    problems = [made(kind, seed) for seed in range(200)]
    assert len({problem.shown for problem in problems}) >= 190
    rates = success_rates(problems)
    assert max(rates.values()) < 0.4, rates


def test_a_seed_gives_the_same_question_in_every_version_of_python() -> None:
    problems = [made(kind, seed) for kind in KINDS for seed in range(5)]
    text = "".join(f"{slide_text(problem.shown)} {problem.answer}" for problem in problems)
    assert hashlib.sha256(text.encode()).hexdigest()[:12] == "add81cf4ecd2"


@each_kind
def test_every_case_has_a_spare_question(kind: str) -> None:
    for case in set(KINDS[kind].cases):
        assert KINDS[kind].spare(case)


def test_an_unlucky_seed_gets_the_spare_question(monkeypatch: pytest.MonkeyPatch) -> None:
    spare = made("win", 0)
    results = iter([None] * kinds.MAX_ATTEMPTS + [spare])
    monkeypatch.setitem(KINDS, "win", KINDS["win"]._replace(attempt=lambda *_: next(results)))
    assert make_problem("win", 1) is spare


def test_an_entry_that_is_lost_after_two_elections_does_not_count_as_safe() -> None:
    logs = {"S1": (2, 2, 4, 6), "S2": (2, 2, 4), "S3": (2, 5), "S4": (3,), "S5": ()}
    assert not rivals(logs, (2,))
    assert log_model.safe_length(tuple(logs.values()), logs["S1"], elections=2) == 0
    assert not is_shield(logs, (2,))


def test_an_unknown_kind_is_refused_with_the_known_ones() -> None:
    with pytest.raises(ValueError, match="there are win, append, commit, lost, occur"):
        make_problem("vote", 0)
