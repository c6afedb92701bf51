"""Each question in a lesson's lab has a run that stops at a step that shows the answer."""

from __future__ import annotations

import functools
import inspect
import pkgutil
import re
from collections.abc import Callable, Iterator
from importlib import import_module
from typing import Any

import pytest

from course.outcomes import LAST_FRAME_ANSWERS, SHOWS_THE_ANSWER, WITHOUT_A_RUN
from lessons.cells import LESSONS, code_cells, with_its_scenes
from raft_lab import Cluster
from raft_lab.course import lessons as lessons_package, question
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.puzzle import RunExercise
from raft_lab.course.lessons.design.pictures.claims import CLAIMS
from raft_lab.course.questions import questions
from raft_lab.view.lab import Lab
from raft_lab.view.lab.ask import asked

pytestmark = pytest.mark.slow

ASKED_IN_A_LAB = re.compile(r'ask=question\("([\w-]+)"\)')
ASKED_IN_A_PICTURE = re.compile(r'_picture\(.*question\("([\w-]+)"\)')
PUZZLES = [task.exercise.puzzle for task in GRADED.values() if isinstance(task.exercise, RunExercise)]


@functools.cache
def asked_in_labs() -> dict[str, Callable[[], Lab]]:
    """Return the scene that asks each question, by the question's name."""
    return {name: scene for scene in all_scenes() for name in ASKED_IN_A_LAB.findall(inspect.getsource(scene))}


def all_scenes() -> Iterator[Callable[[], Lab]]:
    for module in pkgutil.walk_packages(lessons_package.__path__, f"{lessons_package.__name__}."):
        functions = filter(inspect.isfunction, vars(import_module(module.name)).values())
        yield from (function for function in functions if function is not question)  # its docstring asks one


def cluster_of(name: str) -> Cluster:
    """Return the cluster about which a scene asks a question."""
    return asked_in_labs()[name]().cluster


def test_every_question_in_a_lab_is_checked_here() -> None:
    cells = (with_its_scenes(cell.source) for lesson in LESSONS for cell in code_cells(lesson))
    in_todays_lessons = set(ASKED_IN_A_LAB.findall("\n".join(cells)))
    assert in_todays_lessons - WITHOUT_A_RUN <= set(SHOWS_THE_ANSWER)
    assert {name for name in questions() if questions()[name].decision} == {*SHOWS_THE_ANSWER, *CLAIMS}


@pytest.mark.sample(11)
@pytest.mark.parametrize("name", SHOWS_THE_ANSWER)
def test_the_run_stops_at_a_step_that_shows_the_answer(name: str) -> None:
    cluster, decision = cluster_of(name), question(name).decision
    assert decision is not None
    encoded = asked(cluster, question(name))
    assert "decision" in encoded
    assert "route" in encoded or cluster.clients is not None  # clients cannot be copied, so nothing is tried in advance

    decision.run(cluster)

    assert SHOWS_THE_ANSWER[name](cluster), cluster.history[-5:]
    assert decision.server in ("", *cluster.servers)
    assert any(cluster[server].log.last_index >= decision.index for server in cluster)


@functools.cache
def asked_in_pictures() -> dict[str, Callable[[], Any]]:
    """Return the scene of each question of lessons 00 to 07 that a picture answers, by the question's name."""
    todays = (scene for scene in all_scenes() if scene.__module__.startswith(lessons_package.__name__))
    found = {name: scene for scene in todays for name in ASKED_IN_A_PICTURE.findall(inspect.getsource(scene))}
    return {name: scene for name, scene in found.items() if name < "08"}


def test_every_question_in_a_picture_is_checked_here() -> None:
    assert set(asked_in_pictures()) == set(LAST_FRAME_ANSWERS)


@pytest.mark.parametrize("name", LAST_FRAME_ANSWERS)
def test_a_picture_ends_on_the_frame_that_answers_its_question(name: str) -> None:
    """The marked answer stays beside the last frame, so that frame must not show what a wrong answer says."""
    assert LAST_FRAME_ANSWERS[name](asked_in_pictures()[name]())


@pytest.mark.parametrize("name", CLAIMS)
def test_the_attack_on_a_claim_is_recorded_and_its_hint_is_no_guess(name: str) -> None:
    encoded = asked(CLAIMS[name].begin(), question(name))

    assert "route" in encoded
    assert [answer["is_hint"] for answer in encoded["answers"]] == [False, False, True]


@pytest.mark.sample(11)
@pytest.mark.parametrize("name", SHOWS_THE_ANSWER)
def test_the_run_solves_no_puzzle(name: str) -> None:
    run, world = question(name).deciding_run, cluster_of(name).world
    assert run is not None
    for puzzle in PUZZLES:
        cluster = puzzle.begin()
        if cluster.world == world:
            run(cluster)
            assert not all(puzzle.check(cluster).reached)


def test_a_question_about_another_cluster_is_asked_without_a_run() -> None:
    assert "decision" not in asked(Cluster(3), question("01-ben"))
