"""The Raft that grows from a student's answers in lessons 01 to 05.

Each task is in one of three states: the student's answer runs, our code stands in for it, or its methods are not
written yet, and do nothing.
"""

from __future__ import annotations

import functools
from collections.abc import Collection
from dataclasses import replace
from typing import TYPE_CHECKING, Any, NamedTuple, cast

from raft_lab.base.errors import HandlerError, RaftLabError
from raft_lab.course.exercises.own_methods import is_empty, names_used_by
from raft_lab.course.lessons.declaration import task_of
from raft_lab.course.progress import outline
from raft_lab.course.progress.answers import achieved, memory, my_answer, passed_answer, why_missing
from raft_lab.course.progress.outline import Item
from raft_lab.course.progress.seams import FOLLOWED, SEAMS
from raft_lab.course.progress.shop import Answers, combined
from raft_lab.course.progress.unwritten import METHODS, Unwritten, WithoutADisk
from raft_lab.guard.printing import silence
from raft_lab.guard.python_mistakes.remarks import remark_on_the_length
from raft_lab.raft import Server
from raft_lab.sim import Cluster, World, scenarios
from raft_lab.sim.shop.server import Shop

if TYPE_CHECKING:
    from raft_lab.course.exercises.exercise import Exercise

TASKS = {task: methods for lesson in METHODS.values() for task, methods in lesson.items()}
_COUNTING = ("tally", "commit-rule")
_BY_HAND = (
    "It counts a majority by hand, which is not enough while the servers change, in lesson 04. "
    "Call `self.has_quorum(…)` instead."
)
_NEEDS_OLD_ENTRIES = (
    "It reads old entries, which a snapshot will replace in lesson 03. Ask the log only about entries after "
    "`self.commit_index`, or about those in the message."
)
_ALSO_ASKS = {  # switches on which our answer depends, although its own lines do not ask them
    "observe_term": {"is_sticky"},
    "on_request_vote_reply": {"writes_at_once"},
    "advance_commit_index": {"writes_at_once"},
    "on_append_entries_reply": {"_entries_to_send"},
    "on_append_entries": {"passes_reads_on"},
    "answer_reads": {"passes_reads_on"},
}


class Work(NamedTuple):
    """What a student has done.

    Attributes:
        answers: the answers that run.
        lent: the tasks for which our code stands in. If the student has passed one, it comes with the reason.
    """

    answers: dict[Exercise, type[Server]]
    lent: dict[Item, str]


def my_shop(*exercises: Exercise, up_to: Exercise | None = None) -> type[Shop]:
    """Return a `Shop` class that runs your Raft: your answers that have passed, and our code for all other tasks.

    If you switch a rule that only our answer to a task knows, such as "slow disk", ours runs in place of yours.

    Args:
        *exercises: to run only your answers to these tasks. Each is the class that you checked last, even a wrong one.
        up_to: to end with this task, such as `TALLY`. The methods of all later tasks then do nothing.

    Raises:
        RaftLabError: if you have no answer to one of the `exercises` yet. The message says which cell to run.

    Example:
        >>> from raft_lab import Cluster
        >>> from raft_lab.course import LOG_IS_UP_TO_DATE, my_shop
        >>> class UpToDate(LOG_IS_UP_TO_DATE.base):
        ...     def log_is_up_to_date(self, last_log_index, last_log_term):
        ...         return False
        >>> _ = LOG_IS_UP_TO_DATE.check(UpToDate)
        >>> cluster = Cluster(3, server=my_shop(LOG_IS_UP_TO_DATE))
        >>> _ = cluster.run(1000)
        >>> print(cluster.leader)
        None
    """
    if exercises and up_to:
        raise RaftLabError("give my_shop either some exercises or up_to, but not both")
    if exercises:
        return grown({exercise: _latest_answer(exercise) for exercise in exercises}, Shop)
    answers = work_up_to(up_to).answers
    return grown_up_to(up_to, answers) if up_to else grown(answers, Shop)


def _latest_answer(exercise: Exercise) -> type[Server]:
    if not hasattr(exercise, "asked"):
        raise RaftLabError("my_shop takes exercises in which you write methods of a server, such as REQUEST_VOTE")
    answer = my_answer(exercise)
    if not (isinstance(answer, type) and issubclass(answer, exercise.base)):
        raise RaftLabError(exercise.refusal(answer))
    return answer


def name_of(exercise: object) -> str:
    """Return the name of the task of an exercise from which the student's Raft grows, or '' for any other."""
    task = task_of(exercise)
    return task.name if task and task.is_ours and task.name in TASKS else ""


def work_up_to(last: Exercise | None) -> Work:
    """Collect the answers that have passed. For the `last` task, take the latest one, unless that is empty."""
    if last is not None and not name_of(last):
        raise RaftLabError(f"up_to is a task of lessons 01 to 05, such as TALLY without quotes, and not {last!r:.60}")
    last_lesson = next((number for number, tasks in METHODS.items() if name_of(last) in tasks), max(METHODS))
    work = Work({}, {})
    for exercise, item in outline.handlers(number for number in METHODS if number <= last_lesson).items():
        if item.name == name_of(last):
            if answer := written_answer(exercise):
                work.answers[exercise] = answer
            break
        _add_passed_answer(work, exercise, item, last_lesson)
    return work


def written_answer(exercise: Exercise) -> type[Server] | None:
    """Return the answer that was checked last, or else the one that has passed. An empty draft is no answer."""
    _, latest = memory.latest.get(id(exercise), (None, None))
    if latest is None or exercise.refusal(latest) or any(is_empty(getattr(latest, name)) for name in exercise.asked):
        return cast("type[Server] | None", passed_answer(exercise))
    return cast("type[Server]", latest)


def passed_or_why_not(exercise: object, item: Item) -> tuple[Any, str]:
    """Return the answer that has passed, and ''. Without one, return None, and why if the student once had one."""
    try:
        answer = passed_answer(exercise)
    except RaftLabError as error:
        return None, str(error)
    if answer is None and achieved(item):
        return None, why_missing(item)
    return answer, ""


def _add_passed_answer(work: Work, exercise: Exercise, item: Item, lesson: str) -> None:
    answer, trouble = passed_or_why_not(exercise, item)
    if answer:
        trouble = why_unfit(exercise, answer, lesson)
    if answer and not trouble:
        work.answers[exercise] = answer
    elif item.name in TASKS:  # nothing is missing without an extra task
        work.lent[item] = trouble


def why_unfit(exercise: Exercise, answer: type[Server], lesson: str) -> str:
    """Return why an answer that has passed would go wrong in a later lesson, or ''."""
    task = name_of(exercise)
    if lesson >= "04" and task in _COUNTING and {"has_quorum", "quorum_min"}.isdisjoint(names_used_by(answer)):
        return _BY_HAND
    if lesson < "03" or not (task in METHODS["01"] or task in METHODS["02"]):
        return ""
    if remark := remark_on_the_length(answer):
        return remark
    return _NEEDS_OLD_ENTRIES if _fails_after_a_snapshot(exercise, answer) else ""  # type: ignore[arg-type]


@functools.lru_cache(maxsize=64)
def _fails_after_a_snapshot(exercise: Exercise, answer: type[Server]) -> bool:
    """Return whether an answer stops with an error in an election and a sale, once all logs are compacted."""
    cluster = Cluster.at(replace(_with_compacted_logs(), behaviour=grown({exercise: answer}, Shop)))
    try:
        with silence():
            cluster.timeout("S2")
            cluster.run(60)
            if cluster.leader:
                cluster.order("Cleo", seat=15)
                cluster.run(120)
    except HandlerError:
        return True
    return False


@functools.cache
def _with_compacted_logs() -> World:
    cluster = scenarios.led(3, Shop)
    cluster.order("Ben", seat=14)
    cluster.run(120)
    for name in cluster.servers:
        cluster.compact(name)
    return cluster.world


def grown_up_to(last: Exercise, answers: Answers) -> type[Shop]:
    """Return servers in which all later tasks are not written yet. Neither is the `last`, if it has no answer."""
    tasks = list(TASKS)
    return grown(answers, Shop, unwritten=tasks[tasks.index(name_of(last)) + (last in answers) :])


def grown[Machine: Server](answers: Answers, machine: type[Machine], unwritten: Collection[str] = ()) -> type[Machine]:
    """Return servers with the student's answers, and with the state machine of `machine`.

    Args:
        answers: the student's classes, by their exercises.
        machine: `Shop` or `Server`.
        unwritten: the tasks whose methods do nothing, in order. Our code stands in for all others without an answer.
    """
    if not (answers or unwritten):
        return machine
    own: Any = combined(answers, machine)
    stubs = {name: vars(Unwritten).get(name, Unwritten.nothing) for task in unwritten for name in TASKS[task]}
    if stubs:
        forgets = (WithoutADisk,) if next(iter(unwritten)) == "persist" else ()
        own = type(own.__name__, (*forgets, own), stubs)
    tasks = {*map(name_of, answers), *unwritten}
    seams = dict.fromkeys(seam for task in SEAMS if task in tasks for seam in SEAMS[task])
    facts: dict[str, Any] = {"is_unfinished": bool(stubs), "lent_tasks": len(TASKS.keys() - tasks)}
    facts |= {"switches_ignored": _ignored_by(answers)}
    return type(own.__name__ if answers else "MyRaft", (*seams, own), facts)


def _ignored_by(answers: Answers) -> dict[str, Collection[str]]:
    """Return for each of the student's methods the switches that only our version follows."""
    ignored: dict[str, Collection[str]] = {}
    for exercise, answer in answers.items():
        unused = _names_in_ours(exercise.missing) - FOLLOWED - set(names_used_by(answer))
        ignored |= {method: unused | _ALSO_ASKS.get(method, set()) for method in exercise.asked}
    return {method: names for method, names in ignored.items() if hasattr(Server, method)}


@functools.cache
def _names_in_ours(methods: tuple[str, ...]) -> frozenset[str]:
    """Return all names that our versions of some methods use."""
    ours = [vars(cls)[name] for cls in Server.__mro__ for name in methods if name in vars(cls)]
    return frozenset(name for method in ours if hasattr(method, "__code__") for name in method.__code__.co_names)
