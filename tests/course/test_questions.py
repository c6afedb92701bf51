"""The predictions: each can be answered rightly and wrongly, and what an answer shows is what it says."""

from __future__ import annotations

import fnmatch
import math
from collections import Counter
from importlib import import_module

import pytest

from course.outcomes import WHAT_IT_LEADS_TO
from lessons.cells import LESSONS, code_cells, with_its_scenes
from raft_lab.course import ask
from raft_lab.course.folders import lesson_folders
from raft_lab.course.lessons.design.pictures.claims import CLAIMS
from raft_lab.course.questions import questions
from raft_lab.sim import scenarios

ASKING = {folder.notebook[:2]: folder for folder in lesson_folders() if folder.read("questions.toml")}


def tables_of(lessons: str) -> dict[str, dict]:
    """Return the questions that these lessons ask today, by name. `lessons` is a pattern for their numbers."""
    files = [ASKING[number].read("questions.toml") for number in fnmatch.filter(ASKING, lessons)]
    return {name: table for file in files for name, table in file.items()}


@pytest.mark.slow
@pytest.mark.parametrize("name", questions())
def test_every_answer_is_explained_and_exactly_one_is_right(name: str) -> None:
    options = questions()[name].options

    assert [option.right for option in options].count(True) == 1
    assert len(options) >= 3
    assert all(len(option.because) > 20 for option in options)


def test_the_right_answer_is_in_each_place_about_as_often_as_in_the_others() -> None:
    places = Counter([option.right for option in question.options].index(True) for question in questions().values())

    assert max(places.values()) < 0.4 * len(questions()), places


@pytest.mark.parametrize("lessons", [*ASKING, "0[3-5]", "0[0-7]"])
def test_no_place_is_right_for_more_than_a_third_of_the_questions(lessons: str) -> None:
    """Claims do not count, because "Sign it" and "Strike it" are in the same places for all of them."""
    asked = [questions()[name] for name in tables_of(lessons) if name not in CLAIMS]

    for place in (0, 1, 2, -1):
        wins = sum(question.options[place].right for question in asked)
        assert wins <= math.ceil(len(asked) / 3), f"move a right answer away from index {place} with `right_place`"


def test_a_right_answer_is_in_the_place_that_its_author_chose() -> None:
    for name, table in tables_of("*").items():
        if "right_place" in table:
            assert questions()[name].options[table["right_place"] - 1].right, name


def test_the_order_of_the_answers_is_the_same_on_every_machine() -> None:
    shown = [option.text for option in questions()["02-check"].options]

    assert shown == ["Add it after Command 3", "Refuse it", "Store it in place of Command 3"]


def test_answers_that_form_a_scale_keep_their_order() -> None:
    texts = [option.text for option in questions()["01-stopwatches"].options]

    assert texts == ["S1", "S2", "S3"]


def test_every_question_is_asked_in_its_lesson() -> None:
    """In a cell of its own with `ask`, or inside a lab with `question`."""
    text = {path.name[:2]: "\n".join(with_its_scenes(cell.source) for cell in code_cells(path)) for path in LESSONS}
    asked = {
        name
        for name in questions()
        for how in ("ask", "question", "review")
        if f'{how}("{name}"' in text.get(name[:2], "")
    }

    assert asked == set(tables_of("*"))


def test_an_unknown_question_is_refused_with_the_names_that_there_are() -> None:
    with pytest.raises(ValueError, match="there is no question '01-fist'; there are 00-two, 00-votes, 01-ben"):
        ask("01-fist")


@pytest.mark.parametrize(("lesson", "name"), WHAT_IT_LEADS_TO)
def test_what_an_answer_shows_is_what_it_says(lesson: str, name: str) -> None:
    stage, is_so = WHAT_IT_LEADS_TO[lesson, name]
    cluster = stage()

    getattr(import_module(f"raft_lab.course.lessons.{lesson}.runs"), name)(cluster)

    assert is_so(cluster), cluster.history


def test_a_show_can_be_asked_for_on_screen_and_leaves_the_learners_run_as_a_branch() -> None:
    cluster = scenarios.log_conflict_start()
    cluster.crash("S3")
    mine = cluster.now
    quiz = ask("02-check", cluster)
    keeps = [answer["runs"] for answer in quiz.answers].index(True)

    quiz._handle_custom_msg({"do": "run", "answer": keeps}, [])

    assert cluster.violations
    assert mine in cluster.branches
