"""Play the finale once in advance, to learn which of the student's handlers really run in it."""

import functools
from collections.abc import Callable
from typing import Any, NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value
from raft_lab.course.exercises.exercise import Exercise
from raft_lab.course.lessons.clients.pictures.opening_night import ACTS
from raft_lab.course.progress import outline
from raft_lab.course.progress.growing import TASKS, grown, work_up_to
from raft_lab.course.progress.outline import Item
from raft_lab.course.progress.shop import Answers
from raft_lab.course.staging.directing import Stuck
from raft_lab.raft import Server
from raft_lab.sim import Cluster
from raft_lab.sim.shop.server import Shop

SERVERS = 3


class Handler(Value):
    """One of the handlers that students write.

    Attributes:
        name: the method's name.
        item: its exercise on the map.
        is_yours: whether the finale has the student's answer. Otherwise, it has Raft's own.
        acts: the numbers of the acts in which the student's answer runs, counted from 0.
        trouble: why an answer that has passed is left out, or ''.
    """

    name: str
    item: Item
    is_yours: bool
    acts: tuple[int, ...] = ()
    trouble: str = ""


class Rehearsal(NamedTuple):
    """What the finale will show.

    Attributes:
        shop: the class of its servers.
        handlers: all handlers that students write, in the order of the lessons.
        tickets: how many tickets it sells.
    """

    shop: type[Shop]
    handlers: tuple[Handler, ...]
    tickets: int


def rehearse() -> Rehearsal:
    """Play the story with the answers that have passed. Leave out those with which it goes wrong."""
    items = outline.handlers()
    answers, lent = work_up_to(None)
    troubles = {exercise: lent.get(item, "") for exercise, item in items.items()}
    try:
        cluster, acts = _play(answers)
    except RaftLabError:
        answers = _answers_that_work(answers, troubles)
        cluster, acts = _play(answers)
    handlers = tuple(
        Handler(exercise.missing[0], item, exercise in answers, acts.get(exercise, ()), troubles[exercise])
        for exercise, item in items.items()
        if item.name in TASKS or exercise in answers or troubles[exercise]  # an extra task is never missing
    )
    return Rehearsal(grown(answers, Shop), handlers, len(cluster.world.customers.tickets()))


def _answers_that_work(answers: Answers, troubles: dict[Exercise, str]) -> dict[Exercise, type[Server]]:
    """Add one answer after another. If the story then goes wrong, leave that one out, and add why to `troubles`."""
    working: dict[Exercise, type[Server]] = {}
    for exercise, answer in answers.items():
        try:
            _play(working | {exercise: answer})
        except RaftLabError as error:
            troubles[exercise] = f"It passed its check, but when it joins this run, this goes wrong: {error}"
        else:
            working[exercise] = answer
    return working


def _play(answers: Answers) -> tuple[Cluster, dict[Exercise, tuple[int, ...]]]:
    """Play all acts. Return the cluster, and the numbers of the acts in which each answer's handler has run.

    Raises:
        RaftLabError: a handler fails, the story gets stuck, or it breaks a promise.
    """
    called: set[Exercise] = set()
    watched = {
        exercise: _watched(answer, exercise.missing[0], functools.partial(called.add, exercise))
        for exercise, answer in answers.items()
    }
    cluster = Cluster(SERVERS, server=grown(watched, Shop))
    acts: dict[Exercise, tuple[int, ...]] = dict.fromkeys(answers, ())
    for number, act in enumerate(ACTS):
        for detour in act.detours:
            fork = cluster.now
            detour.run(cluster)
            cluster.goto(fork)
        called.clear()
        act.run(cluster)
        for exercise in called:
            acts[exercise] += (number,)
    if cluster.violations:
        _, violation = cluster.violations[0]
        raise Stuck(str(violation))
    return cluster, acts


def _watched(answer: type[Server], handler: str, note_call: Callable[[], None]) -> type[Server]:
    """Return a subclass of an answer that reports each call of its handler."""

    def method(server: Server, *arguments: Any, **options: Any) -> Any:
        note_call()
        return getattr(super(subclass, server), handler)(*arguments, **options)

    subclass = type(answer.__name__, (answer,), {handler: method})
    return subclass
