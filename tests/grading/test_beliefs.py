"""The class report counts first attempts at the traps of the shifts, and the slides show the commonest beliefs."""

import os
import subprocess
import sys
from html import unescape

import pytest

from raft_lab.cli.dispatch import main
from raft_lab.course.shifts.ballot import ballot_for, labels_of
from raft_lab.course.shifts.roles import ROLES, role_named
from raft_lab.tools.grading.reporting.beliefs import tallies, turnouts, wrong_predictions
from raft_lab.tools.grading.reporting.lecture import lecture_page
from raft_lab.tools.grading.reporting.misconceptions import misconceptions
from raft_lab.tools.grading.reporting.reports import class_page, student_page
from raft_lab.tools.grading.results import Guess, Mark, Result, Results, TrapMark
from raft_lab.tools.grading.scores import ScoredResult

TRAPS = {trap.id: (role, trap) for role in map(role_named, ROLES) for trap in role.traps}
BELIEF_OF = {name: trap.belief for name, (_, trap) in TRAPS.items()}


def finished(*missed, **fields):
    traps = tuple(TrapMark(trap.id, trap.id not in missed, is_passed=True) for trap in role_named("voter").traps)
    return Mark("shift-voter", 2, 2, passed=True, summary="Finished.", traps=traps, **fields)


def stopped(*traps):
    return Mark("shift-voter", 0, 2, passed=False, summary="Not finished.", traps=traps, started=bool(traps))


def class_of(*marks):
    return Results(tuple(Result(f"Zelda {number}", str(number), (mark,)) for number, mark in enumerate(marks)))


def beliefs_on(page):
    text = unescape(page)
    return sorted({belief for belief in BELIEF_OF.values() if belief in text}, key=text.index)


def test_a_trap_counts_only_for_those_with_a_known_first_attempt():
    unknown, missed = TrapMark("old-term", None, is_passed=True), TrapMark("old-term", False, is_passed=False)
    results = class_of(finished("old-term"), finished(), stopped(missed), stopped(unknown), stopped())
    first, second, *_ = tallies(results)
    assert (first.trap.id, first.missed, first.met) == ("old-term", ("Zelda 0", "Zelda 2"), 3)
    assert (second.missed, second.met) == ((), 2)


def test_the_report_says_why_there_are_no_slides():
    assert "because nobody missed a trap" in class_page(class_of(finished()), {})
    assert "because no two students missed the same trap" in class_page(class_of(finished("old-term")), {})


def test_an_excused_student_is_not_counted():
    results = Results((Result("Ada", "1", (finished(),)), ScoredResult("Ben", "2", (finished(),), is_excused=True)))
    assert {tally.met for tally in tallies(results)} == {1}


def test_the_report_says_where_students_stopped_and_calls_that_no_mistake():
    halfway = stopped(TrapMark("new-term", True, is_passed=True), TrapMark("old-term", False, is_passed=False))
    results = class_of(finished(), halfway, stopped())
    (turnout,) = turnouts(results)
    assert turnout[1:] == (["Zelda 0"], {"Zelda 1": 1}, ["Zelda 2"], {"an old term": 1})
    assert "Zelda 1: 1 of 8 traps passed" in class_page(results, {})
    assert misconceptions(results) == []


@pytest.mark.parametrize(("others", "has_percentages"), [(14, False), (15, True)])
def test_few_students_get_counts_and_no_percentages(others, has_percentages):
    results = class_of(*[finished("old-term")] * 5, *[finished()] * others)
    for page in (class_page(results, {}), lecture_page(results, "Week 1")):
        text = unescape(page).partition("<main>")[2].replace("\xa0", " ")
        assert f"5 of {5 + others}" in text
        assert ("%" in text) == ("25%" in text) == has_percentages


def test_the_slides_show_three_different_beliefs_and_name_nobody():
    only_length = finished("longer-older-log", "shorter-newer-log")
    rarer = [finished("equal-logs")] * 4 + [finished("old-term")] * 3 + [finished("new-term")] * 2
    page = lecture_page(class_of(*rarer, *[only_length] * 5), "Week 1")
    assert beliefs_on(page) == [BELIEF_OF[trap] for trap in ("longer-older-log", "equal-logs", "old-term")]
    assert "Zelda" not in page


def test_a_trap_that_one_student_missed_gets_no_slide():
    assert lecture_page(class_of(finished("old-term"), finished("new-term")), "Week 1") == ""


def test_a_student_gets_the_traps_to_look_at_again():
    assert beliefs_on(student_page(Result("Ada", "1", (finished("old-term"),)))) == [BELIEF_OF["old-term"]]
    assert beliefs_on(student_page(Result("Ada", "1", (finished(),)))) == []


def test_predictions_are_counted_and_stay_text():
    easy, hard = "Who leads?", "Is 1 <b> 2?"
    results = class_of(
        finished(guesses=(Guess(easy, True), Guess(hard, False))), finished(guesses=(Guess(easy, True),))
    )
    assert wrong_predictions(results) == [(hard, 1, 1), (easy, 0, 2)]
    assert "Is 1 &lt;b&gt; 2?" in class_page(results, {})


@pytest.mark.slow
@pytest.mark.parametrize("name", TRAPS)
def test_a_ballot_has_one_right_option_and_the_believers(name):
    role, trap = TRAPS[name]
    ballot = ballot_for(role, trap)
    decision = ballot.decision
    result_of = {label: option.result for label, option in zip(labels_of(decision), decision.options, strict=True)}
    results = {letter: result_of[label] for letter, label in ballot.options.items()}
    assert len(set(results.values())) == len(results) <= 4
    assert results[ballot.right] == role.decide(decision.situation)
    assert results[ballot.believed] == trap.believer(decision.situation) != results[ballot.right]
    assert ballot.harm.clause or not trap.clause


def test_slides_need_no_hand_ins(tmp_path):
    page = tmp_path / "lecture.html"
    assert main(["slides", str(page), "--traps", "conflict, old-snapshot", "--lessons", "3"]) == 0
    text = page.read_text(encoding="utf-8")
    assert beliefs_on(text) == [BELIEF_OF["conflict"], *(trap.belief for trap in role_named("snapshot").traps)]
    assert "of 5" in text
    assert "missed" not in text


@pytest.mark.parametrize(
    ("words", "advice"),
    [(["--traps", "old_term"], "an old term"), ([], "old-term"), (["--lessons", "08"], "01, 02, 03, 04, 05, 06, 07")],
)
def test_a_wrong_choice_of_slides_lists_the_right_ones(tmp_path, capsys, words, advice):
    assert main(["slides", str(tmp_path / "lecture.html"), *words]) == 1
    assert advice in capsys.readouterr().err
    assert not list(tmp_path.iterdir())


@pytest.mark.slow
def test_the_slides_are_the_same_in_each_process(tmp_path):
    command = ["slides", "--lessons", "1,2,3,4,5,6,7"]
    assert main([*command, str(tmp_path / "here")]) == 0
    other_sets = {**os.environ, "PYTHONHASHSEED": "2027"}
    subprocess.run([sys.executable, "-m", "raft_lab", *command, tmp_path / "there"], check=True, env=other_sets)
    assert (tmp_path / "here").read_bytes() == (tmp_path / "there").read_bytes()
