"""The practice "Safe or not?": its stock, its verdicts, its help and its tick."""

import random
from collections import Counter

import pytest

from course.student import copy_lessons, new_kernel
from raft_lab.course import course_map, safe_or_not
from raft_lab.course.progress import answers
from raft_lab.course.safety.changes import LESSON_OF_SUBJECT, raft_changes
from raft_lab.course.safety.making import questions_about, start_without_names, works_with_all_names
from raft_lab.course.safety.question import SafetyQuestion
from raft_lab.course.safety.standing import LENGTHS, QuestionDealer
from raft_lab.course.safety.stock import unsafe_questions
from raft_lab.game import Play, Rematch, solve

CHANGES = {change.name: change for change in raft_changes()}
UNSAFE = [change for change in raft_changes() if not change.is_safe]
SAFE = [change for change in raft_changes() if change.is_safe]
ANY_LOG_WINS = CHANGES["The election restriction: comparing logs"]
S2_HAS_MISSED_A_SALE = SafetyQuestion(ANY_LOG_WINS, "plain", "tear S2, Ben to S1, join", "timer S2, Cleo to S2")
SAFE_TWIN = S2_HAS_MISSED_A_SALE._replace(change=CHANGES["Skipping a term"])


@pytest.fixture(autouse=True)
def _no_ticks_yet(monkeypatch):
    monkeypatch.setattr(answers.memory, "achievements", {})


@pytest.fixture
def asking(monkeypatch):
    """Return a function that opens the practice with a given question."""

    def open_with(question):
        monkeypatch.setattr(QuestionDealer, "deal", lambda *_: question)
        return safe_or_not(seed=1)

    return open_with


def press(game, do, **more):
    game._handle_custom_msg({"do": do, **more}, [])
    return game.shown


def make(game, line):
    return [press(game, "move", move=move) for move in line.split(", ")][-1]


def answer_rightly(game):
    question = game._session.question
    _ = press(game, "safe") if question.change.is_safe else make(game, question.way)
    return question


def boxes(game):
    safety = game.shown["safety"]
    return [one["moves"] for one in safety["lengths"] if one["is_done"]], sum(safety["safe_ones"])


def has_tick():
    return "safe-or-not" in [item.name for card in course_map().cards for item in card.done]


def questions_of(change):
    return [question for question in unsafe_questions() if question.change == change]


# The stock


def test_the_stock_has_300_starts_and_every_change_comes_up():
    dealer = QuestionDealer(last_lesson=5, seed=1)
    dealt = [dealer.deal(moves).change for moves in LENGTHS for _ in range(150)]
    assert len(unsafe_questions()) >= 300
    assert len(UNSAFE) >= 20
    assert len(SAFE) >= 10
    assert set(dealt) == set(raft_changes())
    assert sum(change.is_safe for change in dealt) / len(dealt) == pytest.approx(1 / 3, abs=0.05)


@pytest.mark.slow
@pytest.mark.parametrize("change", UNSAFE, ids=lambda change: change.name)
def test_each_stored_way_harms_a_customer_but_not_with_the_whole_of_raft(change):
    rematched = set()  # one way of each length is enough, because Raft is safe in any run
    for question in questions_of(change):
        attempt = Play(question.level, question.way)
        assert attempt.harms
        assert question.moves in LENGTHS
        if question.moves not in rematched:
            assert Rematch(attempt).play.harms == []
            rematched.add(question.moves)


@pytest.mark.nightly
def test_no_two_starts_differ_only_in_their_names_and_each_way_works_with_all_names():
    assert all(map(works_with_all_names, unsafe_questions()))
    assert len(set(map(start_without_names, unsafe_questions()))) == len(unsafe_questions())


def test_other_names_make_no_other_start():
    renamed = S2_HAS_MISSED_A_SALE.renamed({"S1": "S3", "S3": "S1"})
    without_join = S2_HAS_MISSED_A_SALE._replace(history="tear S2, Ben to S1")
    assert (renamed.first_leader, renamed.history) == ("S3", "tear S2, Ben to S3, join")
    assert start_without_names(renamed) == start_without_names(S2_HAS_MISSED_A_SALE)
    assert start_without_names(without_join) != start_without_names(S2_HAS_MISSED_A_SALE)


def test_the_script_makes_the_stock():
    first = next(questions_about(UNSAFE[0], set()))
    assert first in unsafe_questions()


@pytest.mark.nightly
@pytest.mark.parametrize("change", SAFE, ids=lambda change: change.name)
def test_no_short_line_refutes_a_safe_change(change):
    for twin in unsafe_questions():
        if twin.change.subject == change.subject:
            assert solve(twin._replace(change=change).level, within=min(twin.moves, 3)) is None


@pytest.mark.slow
@pytest.mark.parametrize("change", UNSAFE, ids=lambda change: change.name)
def test_before_the_first_move_only_the_change_itself_tells_safe_from_unsafe(change, asking):
    def all_but_the_change(question):
        game = asking(question)
        shown = [game.shown, press(game, "hint")]
        return [{**one, "level": {**one["level"], "flaw": ""}} for one in shown]

    unsafe = questions_of(change)[-1]
    expected = all_but_the_change(unsafe)
    for twin in SAFE:
        if twin.subject == change.subject:
            assert all_but_the_change(unsafe._replace(change=twin)) == expected


@pytest.mark.parametrize("last_lesson", sorted(set(LESSON_OF_SUBJECT.values())))
def test_each_lesson_has_questions_of_every_length_about_the_rules_so_far(last_lesson):
    dealer = QuestionDealer(last_lesson, seed=1)
    for moves in LENGTHS:
        dealt = [dealer.deal(moves) for _ in range(40)]
        assert {question.moves for question in dealt} == {moves}
        assert max(question.change.lesson for question in dealt) <= last_lesson
        assert {question.change.is_safe for question in dealt} == {True, False}
        assert {question.first_leader for question in dealt} == {"S1", "S2", "S3"}


# Verdicts and help


def test_a_cheat_gets_the_reason_and_the_strip(asking):
    game = asking(S2_HAS_MISSED_A_SALE)
    shown = make(game, "timer S2, Cleo to S2")
    assert (shown["headline"], shown["text"]) == ("Two tickets. One seat.", ANY_LOG_WINS.reason)
    assert shown["safety"]["strip"]["headline"] == "If any log can win, seat 14 is sold twice."
    assert boxes(game) == ([2], 0)
    assert press(game, "undo")["refusal"] == "This question is decided. Press “Next”."


def test_a_safe_change_gets_its_argument_and_its_cost_and_counts_once(asking):
    game = asking(SAFE_TWIN)
    press(game, "safe")
    shown = press(game, "safe")
    assert (shown["headline"], shown["text"]) == ("Right: this change is safe.", SAFE_TWIN.change.reason)
    assert SAFE_TWIN.change.cost in shown["safety"]["result"]
    assert boxes(game) == ([], 1)


def test_after_a_wrong_verdict_the_reader_can_look_on_but_earns_nothing(asking):
    game = asking(S2_HAS_MISSED_A_SALE)
    assert press(game, "safe")["headline"] == "No: this change is not safe."
    assert make(game, "timer S2, Cleo to S2")["phase"] == "won"
    assert boxes(game) == ([], 0)


@pytest.mark.parametrize(
    ("question", "headline"),
    [
        (S2_HAS_MISSED_A_SALE, "Not safe: Ben and Cleo both have a ticket for seat 14."),
        (SAFE_TWIN, "There is no way: this change is safe."),
    ],
)
def test_the_reader_gets_the_first_move_then_the_whole_way_and_then_another_question(asking, question, headline):
    game = asking(question)
    assert press(game, "hint")["hint"] == "If the change is unsafe, one way from the start begins with “timer S2”."
    assert press(game, "show the way")["headline"] == headline
    assert press(game, "next")["safety"]["number"] == 2
    assert boxes(game) == ([], 0)


def test_an_open_question_cannot_be_skipped(asking):
    assert press(asking(SAFE_TWIN), "next")["safety"]["number"] == 1


def test_an_attempt_has_three_spare_moves(asking):
    shown = make(asking(S2_HAS_MISSED_A_SALE), "tear S1, join, tear S2, join, tear S3, join")
    assert len(shown["line"]) == 5
    assert shown["refusal"].startswith("You have no moves left.")


def test_the_trick_for_another_flaw_names_the_rules_that_stop_it(asking):
    game = asking(SAFE_TWIN)
    assert "“The election restriction”" in make(game, "timer S2")["safety"]["warning"]
    assert press(game, "hint")["safety"]["warning"] == ""  # or it would hide the hint
    assert make(asking(SAFE_TWIN), "timer S3")["safety"]["warning"] == ""  # no flaw would make that a trick
    assert make(asking(S2_HAS_MISSED_A_SALE), "timer S2")["safety"]["warning"] == ""  # here, the trick works


def test_after_a_wrong_verdict_the_next_question_is_shorter_and_every_box_stays():
    game = safe_or_not(seed=1)
    while game._session.question.moves < 4 or game._session.question.change.is_safe:
        answer_rightly(game)
        press(game, "next")
    earned = boxes(game)
    press(game, "safe")
    assert press(game, "next")["safety"]["enough"] == 3
    assert boxes(game) == earned
    assert earned[0] == [2, 3]


@pytest.mark.parametrize(
    ("arguments", "error"),
    [({"up_to_lesson": "02"}, TypeError), ({"up_to_lesson": 0}, ValueError), ({"seed": 1.5}, TypeError)],
)
def test_a_wrong_argument_is_named(arguments, error):
    with pytest.raises(error, match=next(iter(arguments))):
        safe_or_not(**arguments)


# The tick


def test_the_questions_grow_to_five_moves_and_go_on_in_a_new_kernel(tmp_path):
    home = copy_lessons(tmp_path, "12")
    cheats = []

    def play_until(is_enough):
        game = safe_or_not()
        while not is_enough(*boxes(game)):
            assert not has_tick()
            question = answer_rightly(game)
            cheats.extend([] if question.change.is_safe else [question.moves])
            press(game, "next")

    with new_kernel(home):
        play_until(lambda lengths, _: lengths == [2, 3])
    with new_kernel(home):
        play_until(lambda lengths, safe_ones: len(lengths) == 4 and safe_ones == 2)
    with new_kernel(home):
        assert has_tick()
    assert cheats[:4] == [2, 3, 4, 5]


@pytest.mark.slow
@pytest.mark.parametrize("arguments", [{"seed": 1}, {"up_to_lesson": 2}])
def test_a_seed_or_a_part_of_the_rules_earns_no_tick(arguments):
    game = safe_or_not(**arguments)
    while answer_rightly(game) and boxes(game) != ([2, 3, 4, 5], 2):
        press(game, "next")
    assert game.note.startswith("★ You have ticked every box.")
    assert not has_tick()


@pytest.mark.slow
def test_a_right_answer_that_ticks_no_box_says_why(monkeypatch):
    by_length = {question.moves: question for question in unsafe_questions()}
    monkeypatch.setattr(QuestionDealer, "deal", lambda _, moves: by_length[moves])
    game = safe_or_not(seed=1)

    def solve_it():
        answer_rightly(game)
        result = game.shown["safety"]["result"]
        press(game, "next")
        return result

    assert "box" not in solve_it()
    assert "next question is shorter" in press(game, "safe")["text"]
    assert solve_it().endswith("You called it safe first, so you tick no box.")
    assert solve_it().endswith("You already have this box. Next, you need 3 moves.")
    assert boxes(game) == ([2], 0)
    assert "box" not in solve_it()
    assert boxes(game) == ([2, 3], 0)


@pytest.mark.slow
def test_calling_every_change_safe_earns_no_tick():
    game = safe_or_not()
    for _ in range(25):
        press(game, "safe")
        press(game, "next")
        assert boxes(game)[0] == []
    assert not has_tick()


@pytest.mark.slow
@pytest.mark.parametrize("questions", [3, pytest.param(40, marks=pytest.mark.nightly)])
def test_random_play_earns_no_tick(questions):
    """The player makes two attempts with all the moves that it may use, and then calls the change safe."""
    dice, game = random.Random(1), safe_or_not()
    lengths = Counter()
    for _ in range(questions):
        lengths[game.shown["safety"]["enough"]] += 1
        for _ in range(2):
            press(game, "start again")
            while game.play.possible and not game.shown["refusal"]:
                press(game, "move", move=str(dice.choice(game.play.possible)))
        press(game, "safe")
        press(game, "next")
    assert not has_tick()
    assert lengths[5] == 0
