"""Simulated students practise without a seed. A kind ends only when they have passed each of its traps."""

import hashlib
import statistics
from functools import cache

import pytest

from course.test_practice_questions import JUDGES
from raft_lab.course import practice
from raft_lab.course.problems import drill as drill_module
from raft_lab.course.problems.drill import Drill
from raft_lab.course.problems.kinds import KINDS, make_problem
from raft_lab.course.problems.still import slide_text
from raft_lab.sim.given_logs.terms import copied_up_to, entries

pytestmark = pytest.mark.slow

each_kind = pytest.mark.parametrize("kind", KINDS)
class_sizes = pytest.mark.parametrize("students", [1, pytest.param(5, marks=pytest.mark.nightly)])
made = cache(make_problem)


@pytest.fixture(autouse=True)
def _make_each_question_once(monkeypatch):
    monkeypatch.setattr(drill_module, "make_problem", made)


def practised(kind, seed, choose, patience=10):
    """Let a student answer with the next question ready, as in the widget. Return the drill, and what was asked."""
    drill, asked = Drill(kind, seed, deals_traps=True), []
    while not drill.is_finished and len(asked) < patience:
        while len(drill.waiting) < 2:
            drill.add_question()
        asked.append(drill.waiting[0])
        drill.answer(asked[-1].number, choose(asked[-1].problem))
    return drill, asked


def knows_the_rules(problem):
    return problem.answer


def believes(belief):
    """Return a student who has this false belief, and is otherwise perfect."""
    return lambda problem: problem.misconceptions.index(belief) if belief in problem.misconceptions else problem.answer


@each_kind
@class_sizes
def test_a_student_who_knows_the_rules_needs_one_question_for_each_trap(kind, students):
    assert 4 <= len(KINDS[kind].traps) <= 5  # as the docstring of `practice` says
    for seed in range(students):
        drill, asked = practised(kind, seed, knows_the_rules)
        assert drill.is_finished
        assert sorted(question.trap for question in asked) == sorted(KINDS[kind].traps)
        for problem in (question.problem for question in asked):
            options = problem.question.options
            assert JUDGES[kind](problem, [option.text for option in options]) == [option.right for option in options]


@each_kind
@class_sizes
def test_no_student_finishes_with_the_false_belief_of_a_trap(kind, students):
    for belief in KINDS[kind].traps:
        for seed in range(students):
            drill, _ = practised(kind, seed, believes(belief), patience=len(KINDS[kind].traps) + 1)
            assert not drill.is_finished, (belief, seed)
            assert drill.traps.owed[belief] == 2, (belief, seed)


@each_kind
@class_sizes
def test_no_student_finishes_who_always_picks_the_same_place(kind, students):
    for seed in range(students):
        _, asked = practised(kind, seed, knows_the_rules)
        assert len({question.problem.answer for question in asked}) > 1, seed
    commonest = statistics.mode(question.problem.answer for question in asked)
    assert not practised(kind, students - 1, lambda _: commonest)[0].is_finished


def commits_any_term(problem):
    leader = next(row for row in problem.shown.rows if row.leads)
    confirmed = sorted(len(row.log) if row is leader else row.match_index for row in problem.shown.rows)
    return entries(1, confirmed[(len(confirmed) - 1) // 2]).capitalize()


def trusts_a_majority(problem):
    logs = {row.name: row.log for row in problem.shown.rows}
    log = next(row.log for row in problem.shown.rows if row.marked)
    return entries(copied_up_to(logs, log, 3) + 1, len(log)).capitalize()


def cuts_the_log(problem):
    log, request = problem.shown.rows[0].log, problem.shown.request
    return f"Accepts: {' '.join(map(str, log[: request.prev_log_index] + request.entries))}"


@class_sizes
@pytest.mark.parametrize(
    ("kind", "belief", "reasoning"),
    [
        ("commit", "A majority commits an entry of any term.", commits_any_term),
        ("lost", "An entry is safe once a majority has it.", trusts_a_majority),
        ("append", "A follower's log must end where the message ends.", cuts_the_log),
    ],
)
def test_a_classic_belief_leads_from_the_picture_to_the_option_that_corrects_it(kind, belief, reasoning, students):
    for seed in range(students):
        [problem] = [one.problem for one in practised(kind, seed, knows_the_rules)[1] if one.trap == belief]
        assert problem.question.options[problem.misconceptions.index(belief)].text == reasoning(problem)


@pytest.mark.parametrize("missed", range(4))
def test_a_missed_trap_comes_back_twice_in_new_questions(missed):
    is_right = iter([place != missed for place in range(10)])
    drill, asked = practised("occur", 1, lambda problem: problem.answer if next(is_right) else None)
    assert drill.is_finished
    assert len({one.problem.shown for one in asked if one.trap == asked[missed].trap}) == 3
    assert len(asked) <= 7  # one other question may have been ready before the miss


@each_kind
def test_every_case_of_a_trap_has_a_spare_question(kind):
    for belief, trap in KINDS[kind].traps.items():
        for case in set(trap.cases):
            assert belief in KINDS[kind].narrowed_to(belief).spare(case).misconceptions


def test_no_option_has_falling_terms_before_or_after_the_tick():
    drill, asked = practised("append", 1, knows_the_rules)
    for _ in range(25):
        drill.add_question()
    assert not drill.waiting[-1].trap
    for question in (*asked, *drill.waiting):
        assert all(list(log) == sorted(log) for log in question.problem.option_logs)


def test_a_seed_keeps_its_questions_whatever_the_student_answers():
    """The digest was recorded before there were traps."""
    text = ""
    for drill in practice(seed=7)._drills.values():
        for option in (0, 1, 2, 3, 0, 1):
            if not drill.waiting:
                drill.add_question()
            asked = drill.waiting[0]
            text += f"{slide_text(asked.problem.shown)} {[one.text for one in asked.problem.question.options]}"
            drill.answer(asked.number, option)
    assert hashlib.sha256(text.encode()).hexdigest()[:12] == "e41d1afb551c"
