"""What counts in practice, and which questions wait for the browser."""

import json
from xml.etree import ElementTree

import pytest

from raft_lab.course import practice
from raft_lab.course.problems.kinds import KINDS
from raft_lab.course.progress import answers, outline


@pytest.fixture(autouse=True)
def _no_ticks_yet(monkeypatch):
    monkeypatch.setattr(answers.memory, "achievements", {})


def opened(*, seed=None):
    widget = practice("append", seed=seed)
    widget._handle_custom_msg({"do": "hello"}, [])
    return widget


def kind_of(widget):
    return widget.data["kinds"][0]


def answer(widget, *, is_right=True, question=None):
    question = question or kind_of(widget)["waiting"][0]
    option = [option["right"] for option in question["answers"]].index(is_right)
    widget._handle_custom_msg({"do": "answer", "kind": "append", "number": question["number"], "option": option}, [])
    return question


def has_tick():
    return answers.achieved(outline.goal(13, "practice-append")) is not None


@pytest.mark.slow
def test_only_passing_every_trap_earns_the_tick_and_it_stays():
    widget = opened()
    for is_right in (False, True, True, True, True, True):
        answer(widget, is_right=is_right)
    assert kind_of(widget)["owed"] == [0, 0, 0, 0, 1]
    assert not has_tick()

    answer(widget)
    answer(widget, is_right=False)

    assert has_tick()
    assert kind_of(widget)["is_finished"]
    assert kind_of(opened())["is_finished"]


@pytest.mark.slow
def test_a_question_whose_answer_was_shown_does_not_count_again():
    widget = opened()
    question = answer(widget, is_right=False)
    answer(widget, question=question)
    assert kind_of(widget)["owed"] == [1, 1, 1, 1, 2]


@pytest.mark.slow
def test_a_tick_from_an_earlier_day_needs_no_traps_and_is_noted_in_the_notebook():
    answers.tick(13, "practice-append")
    widget = opened()
    answer(widget, is_right=False)
    assert kind_of(widget)["is_finished"]
    assert widget._ticks == {outline.goal(13, "practice-append").key: True}


@pytest.mark.slow
def test_practice_goes_on_after_an_answer_was_lost():
    widget = opened()
    answer(widget)
    answer(widget, question=kind_of(widget)["waiting"][1])
    assert kind_of(widget)["streak"] == 1
    assert kind_of(widget)["owed"] == [0, 0, 1, 1, 1]
    assert [question["number"] for question in kind_of(widget)["waiting"]] == [4, 5]


@pytest.mark.slow
def test_a_seed_repeats_its_questions_and_so_earns_no_tick():
    widget = opened(seed=3)
    assert widget.data == opened(seed=3).data
    for _ in range(3):
        answer(widget)
    assert kind_of(widget)["is_finished"]
    assert not has_tick()


@pytest.mark.slow
def test_without_a_seed_only_the_tests_get_the_same_questions_again(monkeypatch):
    assert opened().data == opened().data
    monkeypatch.delenv("_RAFT_LAB_PRACTICE_SEED")
    assert opened().data != opened().data


@pytest.mark.slow
def test_the_next_question_is_always_ready_and_old_ones_are_not_kept():
    widget = opened(seed=1)
    for _ in range(25):
        answer(widget)
        assert len(kind_of(widget)["waiting"]) == 2
        assert len(json.dumps(widget.data)) < 30_000


@pytest.mark.parametrize("kind", KINDS)
def test_the_still_picture_has_the_question_but_not_its_answer(kind):
    widget = practice(kind, seed=1)
    [question] = kind_of(widget)["waiting"]
    still = widget._draw()
    drawn = " ".join(ElementTree.fromstring(still["image/svg+xml"]).itertext())
    for words in (still["text/plain"], drawn):
        assert question["text"] in words
        assert question["run"][-1]["headline"] not in words
    assert outline.goal(13, f"practice-{kind}")


def test_wrong_arguments_are_explained():
    with pytest.raises(ValueError, match=r"'vote' is not a kind of question; choose from .*'win'"):
        practice("vote")
    with pytest.raises(TypeError, match="seed is a whole number"):
        practice(seed="Monday")
