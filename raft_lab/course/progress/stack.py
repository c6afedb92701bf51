"""What a student builds on top of their Raft: the plain functions of lessons 06 and 07.

As in `growing.py`, the student's answer to a task runs, or our code stands in for it, or it is not written yet.

Each of these tasks has a `StackMilestone` in its lesson's `milestones.py`. A notebook plays it below a right answer and
below an empty draft, and so does `my_lab`. Its exercise needs only the decorator `checks_an_answer`. For example:

    def _pods_lead(stack: Stack, seed: int) -> tuple[Picture, bool]:
        elector = stack.function("elector", ours=our_elector)  # None if it is not written yet
        night = run_pods(stack.etcd(), elector, seed)
        return picture_of(night), night.has_a_leader

    MILESTONES = {"elector": StackMilestone("no pod works.", "Your pods elect a leader.", _pods_lead)}

A scene gets everything that has passed from `stack_up_to(None)`.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING, Any, NamedTuple, cast

from raft_lab.course.exercises.own_methods import is_empty
from raft_lab.course.folders import folder_of
from raft_lab.course.lessons.declaration import task_of
from raft_lab.course.progress import outline
from raft_lab.course.progress.answers import memory, passed_answer
from raft_lab.course.progress.growing import Work, grown, passed_or_why_not, work_up_to
from raft_lab.course.progress.outline import Item
from raft_lab.raft import Server

if TYPE_CHECKING:
    from raft_lab.kv import KVServer

FUNCTIONS = {"06": ("revisions", "increment"), "07": ("may-take-over", "elector", "may-write")}
"""The tasks of each lesson, in order."""

type Function = Callable[..., Any]


class Stack(NamedTuple):
    """A student's Raft, and the functions that run on it.

    Attributes:
        work: the answers in the student's Raft. Its `lent` also has the functions for which our code stands in.
        own: the student's functions that run, by the names of their tasks.
    """

    work: Work
    own: dict[str, Function]

    def is_lent(self, task: str) -> bool:
        """Return whether our code stands in for a task."""
        return any(item.name == task for item in self.work.lent)

    def function(self, task: str, ours: Function) -> Function | None:
        """Return the student's function for a task, or `ours` if that stands in, or None if it is not written yet."""
        return ours if self.is_lent(task) else self.own.get(task)

    def etcd(self) -> type[KVServer]:
        """Return members that run the student's Raft and `change`. Until that is written, they store nothing."""
        store = folder_of("06").load("checks.own_store")  # lesson 01 need not load the store
        machine = store.KVServer if self.is_lent("revisions") else store.etcd_with(self.own.get("revisions"))
        return cast("type[KVServer]", type("MyEtcd", (machine, grown(self.work.answers, Server)), {}))


class StackMilestone(NamedTuple):
    """What works for the first time after a task of lessons 06 and 07.

    Attributes:
        before: what happens without the task's answer. It follows the words "So far,".
        after: what happens with it.
        play: gets a stack and a seed. It returns what to show, and whether the milestone is reached. A `Cluster` is
            shown in the workbench, and anything else as a notebook displays it.
    """

    before: str
    after: str
    play: Callable[[Stack, int], tuple[object, bool]]


def my_etcd() -> type[KVServer]:
    """Return a `KVServer` class that runs your `change` from lesson 06 on your Raft from lessons 01 to 05.

    Our code stands in for each task that you have not passed. See `my_shop`.

    Example:
        >>> from raft_lab import KV, Cluster, course
        >>> etcd = KV(Cluster(3, server=course.my_etcd()))
        >>> _ = etcd.put("seat14", "Ben")
        >>> etcd.get("seat14").kvs[0].value
        b'Ben'
    """
    return stack_up_to(None, lessons=("06",)).etcd()


def function_task(exercise: object) -> str:
    """Return the name of an exercise's task if it is in `FUNCTIONS`, and otherwise ''."""
    task = task_of(exercise)
    return task.name if task and task.is_ours and task.name in FUNCTIONS.get(task.lesson[:2], ()) else ""


def stack_up_to(last: object, lessons: tuple[str, ...] = tuple(FUNCTIONS)) -> Stack:
    """Collect the answers that have passed. For the `last` exercise, take the latest one, unless that is empty."""
    stack = Stack(work_up_to(None), {})
    for number in lessons:
        items = {item.name: item for item in outline.stop_of(number).items}
        for item in (items[name] for name in FUNCTIONS[number] if name in items):
            assert item.task is not None
            if item.task.exercise is last:
                _, latest = memory.latest.get(id(last), (None, None))
                if answer := latest if callable(latest) and not is_empty(latest) else passed_answer(last):
                    stack.own[item.name] = answer
                return stack
            _add_passed_answer(stack, item.task.exercise, item)
    return stack


def _add_passed_answer(stack: Stack, exercise: object, item: Item) -> None:
    answer, trouble = passed_or_why_not(exercise, item)
    if answer:
        stack.own[item.name] = answer
    else:
        stack.work.lent[item] = trouble
