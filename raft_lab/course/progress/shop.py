"""Combine a student's answers into one class of servers that sell tickets.

The class inherits from all answers, so each handler calls the student's other handlers. But each answer was written and
checked alone, and two of them may use one name for different things: a helper `matches`, or a field `granted`. See
`shared_names.py` for how each of them keeps its own.
"""

from __future__ import annotations

import inspect
from collections import defaultdict
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from raft_lab.base.authorship import is_ours
from raft_lab.base.errors import RaftLabError
from raft_lab.course.progress.shared_names import Callers, RenamedField, SharedName
from raft_lab.guard.student_code import functions_in
from raft_lab.raft import Server
from raft_lab.sim.shop.server import Shop

if TYPE_CHECKING:  # a check imports this module
    from raft_lab.course.exercises.exercise import Exercise

type Answers = Mapping[Exercise, type[Server]]
_KINDS_OF_FIELDS = ("durable", "volatile")


def combined(answers: Answers, machine: type[Server] = Shop) -> type[Server]:
    """Return a subclass of `machine` with the handlers of all these answers, or `machine` if there are none."""
    if not answers:
        return machine
    classes = list(dict.fromkeys(answers.values()))
    # An answer may extend another one. Then it brings that one along.
    bases = [cls for cls in classes if not any(other is not cls and issubclass(other, cls) for other in classes)]
    bases.sort(key=lambda cls: not _extends_another_handler(cls, answers))
    callers = Callers(classes)
    members = _private_names(answers, callers) | _methods_of_the_exercises(answers, callers)
    name = classes[0].__name__ if len(classes) == 1 else "MyShop"
    try:
        return type(name, (*bases, machine), {"__doc__": "A shop with a student's handlers.", **members})
    except TypeError as error:
        raise RaftLabError(f"your classes cannot be combined, because of their base classes: {error}") from None


def _written_in(answer: type[Server]) -> dict[str, Any]:
    """Return the methods and constants that the student has written."""
    members: dict[str, Any] = {}
    for cls in reversed(answer.__mro__):
        if not is_ours(cls):
            members |= vars(cls)
    return {name: value for name, value in members.items() if name not in _KINDS_OF_FIELDS and name[:2] != "__"}


def _calls_super(method: Any) -> bool:
    return any("super" in function.__code__.co_names for function in functions_in(method))


def _extends_another_handler(answer: type[Server], answers: Answers) -> bool:
    """Return whether an answer adds something to another exercise's handler. It must then come before that one."""
    written = _written_in(answer)
    others = (name for exercise, other in answers.items() if other is not answer for name in exercise.asked)
    return any(_calls_super(written.get(handler)) for handler in others)


def _private_names(answers: Answers, callers: Callers) -> dict[str, Any]:
    """Return members that keep apart the helpers, constants and fields to which two answers have given one name."""
    meanings: dict[str, dict[type[Server], Any]] = defaultdict(dict)
    for exercise, answer in answers.items():
        for name, member in _written_in(answer).items():
            meanings[name][answer] = member
        for name in (*answer.durable, *answer.volatile):
            meanings[name][answer] = RenamedField(f"{name}_of_{exercise.missing[0]}")

    members: dict[str, Any] = {kind: {} for kind in _KINDS_OF_FIELDS}
    for name, by_answer in meanings.items():
        if len(by_answer) == 1 or hasattr(Shop, name):
            continue
        members[name] = SharedName(callers, by_answer, otherwise=next(iter(by_answer.values())))
        for answer, member in by_answer.items():
            if isinstance(member, RenamedField):
                kind = "durable" if name in answer.durable else "volatile"
                members[kind][member.name] = getattr(answer, kind)[name]
    return members


def _methods_of_the_exercises(answers: Answers, callers: Callers) -> dict[str, Any]:
    """Return members for the methods that the exercises' base classes leave out."""
    written = {answer: _written_in(answer) for answer in answers.values()}
    members: dict[str, Any] = {}
    for exercise, answer in answers.items():
        for handler in exercise.asked:
            rivals = {cls: own[handler] for cls, own in written.items() if handler in own and cls is not answer}
            if handler in written[answer] and not all(map(_calls_super, rivals.values())):
                members[handler] = SharedName(callers, rivals, otherwise=inspect.getattr_static(answer, handler))
        # The student was free to give these names a new meaning. The other answers expect Raft's own methods.
        for helper in exercise.missing[exercise.asks :]:
            ours = getattr(Shop, helper)
            by_answer = {cls: own.get(helper, ours) for cls, own in written.items()}
            is_unused = all(method is ours for method in by_answer.values())
            # The engine also calls a `BasicExercise`'s helpers in later lessons, which no check has tried.
            for_the_engine = ours if exercise.is_basic else by_answer[answer]
            members[helper] = ours if is_unused else SharedName(callers, by_answer, otherwise=for_the_engine)
    return members
