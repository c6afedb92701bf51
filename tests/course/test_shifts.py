"""A shift asks what the engine decides, corrects each false belief, and goes on where the reader has left it."""

from dataclasses import replace
from xml.etree import ElementTree

import pytest

from course.shift_students import STUDENTS
from course.student import copy_lessons, new_kernel
from raft_lab.course import course_map, practice
from raft_lab.course.problems.dice import Dice
from raft_lab.course.progress import answers, outline
from raft_lab.course.shifts.dealing import _REMEMBERED, Dealer, known_decisions, random_decision, situations_in
from raft_lab.course.shifts.roles import ROLES, role_named, runs_by_trap

pytestmark = pytest.mark.slow
TRAPS = [
    pytest.param(role, trap, id=f"{role.name}-{trap.name}") for role in map(role_named, ROLES) for trap in role.traps
]


@pytest.fixture(autouse=True)
def _no_ticks_yet(monkeypatch):
    monkeypatch.setattr(answers.memory, "achievements", {})


def decide(shift, *, is_right=True):
    """Decide as the browser would, and return the trap."""
    decision, trap = shift.data["decision"], shift._decision.trap
    wanted = "is_right" if is_right else "is_trapped"
    option = [option[wanted] for option in decision["options"]].index(True)
    shift._handle_custom_msg({"do": "decide", "number": decision["number"], "option": option}, [])
    return trap.name


def has_reached(lesson, goal):
    return answers.achieved(outline.goal(lesson, goal)) is not None


def finish(shift):
    return [decide(shift) for _ in iter(lambda: shift.data["decision"], None)]


def check_against_the_students(decision):
    student, sight = STUDENTS[decision.role.name], decision.sight
    right = {option.result for option in decision.options if decision.is_right(option)}
    trapped = {option.result for option in decision.options if decision.is_trapped(option)}
    assert right == {student(sight)}
    assert sum(decision.is_right(option) and not option.is_roundabout for option in decision.options) == 1
    assert trapped == {student(sight, decision.trap.name)} != right


@pytest.mark.sample(1, per="name")
@pytest.mark.parametrize("seed", range(12))
@pytest.mark.parametrize("name", ROLES)
def test_who_knows_the_rules_finishes_quickly_and_every_false_belief_is_corrected_before(name, seed):
    """A student with one false belief gets the same decisions, up to the first that the belief gets wrong."""
    dealer, met = Dealer([role_named(name)], seed), []
    while not dealer.traps.are_passed:
        decision = dealer.deal()
        check_against_the_students(decision)
        dealer.record(decision.trap.name, is_right=True)
        met.append(decision.trap.name)
    assert sorted(met) == sorted(trap.name for trap in role_named(name).traps)
    assert len(met) <= 10


@pytest.mark.sample(1, per="trap")
@pytest.mark.parametrize("seed", range(3))
@pytest.mark.parametrize(("role", "trap"), TRAPS)
def test_a_trap_comes_back_in_situations_that_test_it(role, trap, seed):
    check_against_the_students(random_decision(role, trap, Dice(seed)))


@pytest.mark.parametrize(("role", "trap"), TRAPS)
def test_each_listed_run_tests_its_trap_in_a_new_picture(role, trap):
    """Otherwise, a deal takes longer, or finds nothing. `python -m course.shift_runs` lists the runs again."""
    runs = runs_by_trap(role.name)[trap.id]
    assert len(runs) >= 10
    seen = set()
    for run in runs[: _REMEMBERED + 1]:
        sights = {role.sight(situation) for situation in situations_in(role, run) if role.tests(trap, situation)}
        assert sights - seen, run
        seen |= sights


@pytest.mark.parametrize("name", ROLES)
def test_no_fixed_answer_passes_every_trap(name):
    """Each button is wrong for some trap, whether the tool stays where it is, or goes to the other end."""
    role = role_named(name)
    decisions = [next(known_decisions(role, trap, Dice(1))) for trap in role.traps]
    for button in {option.button for option in decisions[0].options}:
        of_the_button = [[option for option in one.options if option.button == button] for one in decisions]
        for end in (0, -1):
            assert not all(one.is_right(options[end]) for one, options in zip(decisions, of_the_button, strict=True))


def test_a_trap_that_cannot_be_tested_names_its_rival(monkeypatch):
    monkeypatch.setattr("raft_lab.course.shifts.dealing._MOST_RUNS", 50)
    role = role_named("voter")
    twin = replace(role.traps[0], id="twin", name="a twin", belief="The same mistake, for another reason.")
    with pytest.raises(AssertionError, match=f"'a twin': the believers of .*{role.traps[0].id}.* its `overlaps`"):
        random_decision(role, twin, Dice(1))


def test_no_two_traps_have_the_same_name():
    names = [trap.name for name in ROLES for trap in role_named(name).traps]
    assert len(set(names)) == len(names)


def test_a_review_has_one_decision_of_each_of_three_shifts_and_leaves_no_progress():
    review, titles = practice("voter", "leader", "read", "voter"), []
    while decision := review.data["decision"]:
        titles.append(decision["title"].removeprefix("Your shift as "))
        decide(review)
    assert sorted(titles) == ["a leader", "a leader with a read", "a voter"]
    assert not answers.memory.achievements


def test_a_missed_trap_comes_back_twice_in_new_situations():
    shift = practice("voter")
    first = shift.data["decision"]["sight"]
    missed = decide(shift, is_right=False)
    sights = []
    while shift.data["decision"]:
        assert not has_reached(1, "shift-voter")
        sight = shift.data["decision"]["sight"]
        sights += [sight] * (decide(shift) == missed)

    assert len(sights) >= 2
    assert first not in sights
    assert has_reached(1, "shift-voter")


@pytest.mark.parametrize(
    ("name", "trap", "first", "later"),
    [
        ("voter", "a second candidate", "Your decision sold seat 14 twice.", "If a server votes twice, seat 14 is"),
        ("follower", "a late message", "Your decision sold seat 14 twice.", "If a late message cuts the log, seat"),
        ("leader", "too few copies", "If servers decide as you did, seat 14 is", "If two of five copies are enough"),
    ],
)
def test_the_reader_is_blamed_only_for_a_run_in_which_nobody_else_went_wrong(name, trap, first, later):
    shift, blames = practice(name, seed=1), []
    while len(blames) < 2:
        is_the_trap = shift._decision.trap.name == trap
        blames += [shift.data["decision"]["strips"][shift._decision.trap.clause]["blame"]] if is_the_trap else []
        decide(shift, is_right=not is_the_trap)
    assert blames[0].startswith(first)
    assert blames[1].startswith(later)


def test_a_decision_counts_only_once():
    shift = practice("leader")
    decision = shift.data["decision"]
    decide(shift, is_right=False)
    for option in range(-1, 9):
        shift._handle_custom_msg({"do": "decide", "number": decision["number"], "option": option}, [])
    assert shift.data["passed"] == 0
    assert shift.data["decision"]["number"] == 2


def test_a_shift_goes_on_in_a_new_kernel_and_only_its_end_is_on_the_map(tmp_path):
    home = copy_lessons(tmp_path, "02")
    with new_kernel(home):
        shift = practice("leader")
        passed = [decide(shift), decide(shift)]
        missed = decide(shift, is_right=False)
    with new_kernel(home):
        assert not any(card.done for card in course_map().cards)
        shift = practice("leader")
        assert shift.data["passed"] == 2
        assert len(shift._ticks) == 3  # a download has them, too
        rest = finish(shift)
    with new_kernel(home):
        assert practice("leader").data["decision"] is None
        assert [item.name for card in course_map().cards for item in card.done] == ["shift-leader"]
    assert rest.count(missed) == 2
    assert not set(passed) & set(rest)


def test_another_shift_has_every_trap_again_and_keeps_the_tick():
    shift = practice("leader")
    first = finish(shift)
    shift._handle_custom_msg({"do": "again"}, [])
    assert sorted(finish(shift)) == sorted(first)
    assert has_reached(2, "shift-leader")


def test_a_seed_repeats_its_decisions_and_leaves_no_progress():
    shift = practice("leader", seed=7)
    assert shift.data == practice("leader", seed=7).data
    finish(shift)
    assert not answers.memory.achievements


@pytest.mark.parametrize("name", ROLES)
def test_the_stored_picture_shows_the_first_decision_without_its_answer(name):
    shift = practice(name, seed=1)
    decision, picture = shift.data["decision"], shift._draw()["image/svg+xml"]
    words = " ".join(ElementTree.fromstring(picture).itertext())
    assert decision["description"] in words
    assert decision["options"][0]["label"].split()[0] in words
    assert "…" not in words  # nothing is cut off
    assert decision["reason"] not in words


def test_a_shift_opens_only_by_its_name():
    assert {kind["name"] for kind in practice(seed=1).data["kinds"]}.isdisjoint(ROLES)
    with pytest.raises(ValueError, match=r"write practice\('voter'\)"):
        practice("win", "voter")
