"""Servers that run a student's Raft: the file as it is, or with one answer on trial, or only up to a task."""

import inspect
from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple, cast

from raft_lab.base.authorship import is_ours
from raft_lab.base.errors import RaftLabError
from raft_lab.course.exercises.own_methods import is_empty
from raft_lab.course.own_raft import keeping, program
from raft_lab.course.own_raft.handlers import Handlers
from raft_lab.course.own_raft.layers import FILE, Layers, hidden_by_layers
from raft_lab.course.own_raft.program import Program
from raft_lab.course.own_raft.sections import HANDLERS, OF_THE_RAFT, Section, section_of
from raft_lab.course.own_raft.text import layout
from raft_lab.course.own_raft.text.answer import FIELDS
from raft_lab.course.own_raft.text.layout import CLASS, CannotJoin
from raft_lab.course.own_raft.unwritten import stubs_for
from raft_lab.course.progress.answers import memory, module_for, my_answer, passed_answer
from raft_lab.guard.student_code import functions_in
from raft_lab.raft import Server
from raft_lab.sim.shop.server import Shop


class Trial(NamedTuple):
    """An answer that runs in place of its section.

    Attributes:
        section: that section.
        answer: the class or the function, as the student's cell has defined it.
        has_failed: whether it has failed its check.
    """

    section: Section
    answer: Any
    has_failed: bool = False


def my_shop(*exercises: Any, up_to: Any = None) -> type[Shop]:
    """Return `MyShop` from your file my_raft/my_raft.py: servers that sell tickets, and run your Raft as it is written.

    Each answer that passes joins that file. For the other tasks, it borrows our code, and labs name those methods.

    Args:
        *exercises: to run only your answers to these tasks. Each is the class that you checked last, even a wrong one.
        up_to: to end with this task, such as `TALLY`. The answer that you checked last runs for it, and the methods of
            all later tasks do nothing.

    Raises:
        RaftLabError: if the file has a mistake, or if you have no answer to one of the `exercises` yet.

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
        return alone([_trial_of(exercise) for exercise in exercises])
    if up_to is None:
        return whole(keeping.own_file().run())
    last = section_of(up_to)
    if last not in OF_THE_RAFT:
        raise RaftLabError(f"up_to is a task of lessons 01 to 05, such as TALLY without quotes, and not {up_to!r:.60}")
    return ending_at(last, keeping.own_file().run(), latest_trial(up_to))


def borrow(exercise: Any) -> None:
    """Let your file my_raft/my_raft.py use our answer to one task, so that you can go on. You keep its points.

    Your version stays in a copy of the file. When a changed answer passes, it takes the place of ours again.

    Args:
        exercise: a task of lessons 01 to 07, such as `TALLY`.

    Raises:
        RaftLabError: if it is no such task, or if the file has a mistake.

    Example:
        >>> from raft_lab import course
        >>> course.borrow(course.TALLY)
        my_raft.py now borrows our on_request_vote_reply.
    """
    section = section_of(exercise)
    if section is None:
        raise RaftLabError(f"borrow takes a task of lessons 01 to 07, such as TALLY, and not {exercise!r:.60}")
    notes = keeping.borrow_for(section).notes[section]
    print(f"{FILE} now borrows our {' and '.join(section.names)}.", *notes)  # noqa: T201


def _trial_of(exercise: Any) -> Trial:
    section = section_of(exercise)
    if section is None or not section.is_in_class:
        raise RaftLabError("my_shop takes exercises in which you write methods of a server, such as REQUEST_VOTE")
    answer = my_answer(exercise)
    if not (isinstance(answer, type) and issubclass(answer, exercise.base)):
        raise RaftLabError(exercise.refusal(answer))
    return Trial(section, answer, id(exercise) in memory.failing)


def latest_trial(exercise: Any) -> Trial | None:
    """Return the answer that was checked last in this kernel, or None. An empty draft is no answer."""
    section = section_of(exercise)
    _, latest = memory.latest.get(id(exercise), (None, None))
    if section is None or not callable(latest):
        return None
    if section.is_in_class:
        is_unwritten = exercise.refusal(latest) or any(is_empty(getattr(latest, name)) for name in section.names)
    else:
        is_unwritten = is_empty(latest)
    return None if is_unwritten else Trial(section, latest, id(exercise) in memory.failing)


def latest_or_passed(exercise: Any) -> Trial | None:
    """Return the answer that was checked last in this kernel, or else the one that has passed, or None."""
    if trial := latest_trial(exercise):
        return trial
    section, answer = section_of(exercise), passed_answer(exercise)
    return Trial(section, answer) if section and answer else None


def whole(own: Program) -> type[Shop]:
    """Return the file's `MyShop`. As long as the student has written nothing there, return our `Shop`."""
    return Shop if own.text == layout.blank() else cast("type[Shop]", own.defined("MyShop"))


def alone(trials: Sequence[Trial], unwritten: Sequence[Section] = ()) -> type[Shop]:
    """Return servers with these answers, and with our code for all other tasks."""
    if not (trials or unwritten):
        return Shop
    return varied(Shop, program.run(layout.blank()), trials, unwritten)


def ending_at(last: Section, own: Program, trial: Trial | None, borrowed: Sequence[Section] = ()) -> type[Shop]:
    """Return servers in which all later tasks are not written yet. Neither is the `last`, if it has no answer."""
    is_written = trial is not None or own.is_own(last)
    unwritten = OF_THE_RAFT[OF_THE_RAFT.index(last) + is_written :]
    return varied(Shop, own, [trial] if trial else [], unwritten, borrowed)


def varied[Machine: Server](
    machine: type[Machine],
    own: Program,
    trials: Sequence[Trial] = (),
    unwritten: Sequence[Section] = (),
    borrowed: Sequence[Section] = (),
) -> type[Machine]:
    """Return servers with the handlers of a file, apart from some sections.

    Args:
        machine: the class with the state machine, such as `Shop`.
        own: the file.
        trials: the answers that run in place of their sections.
        unwritten: the sections whose methods do nothing, in order.
        borrowed: the sections for which our answers run.

    Raises:
        RaftLabError: an answer has a form that cannot join the file.
    """
    members: dict[str, Any] = {}
    for trial in trials:
        written = _members_of(trial)
        if _fits_as_it_is(written, trial.section, own, members):
            members |= written  # the workbench then shows the lines of the student's cell
        else:
            own = _with_text_of(trial, own)
    ours = {name: inspect.getattr_static(Handlers, name) for section in borrowed for name in section.names}
    handlers = type(CLASS, (own.defined(CLASS),), members | stubs_for(unwritten) | ours)
    failing = tuple(name for trial in trials if trial.has_failed for name in trial.section.names if name not in ours)
    facts = {"failing": failing, "is_unfinished": bool(unwritten)}
    return type("MyShop" if issubclass(machine, Shop) else "MyEtcd", (machine, Layers, handlers), facts)


def _members_of(trial: Trial) -> dict[str, Any]:
    """Return the methods and constants that the student has written. Another task's handler is not inherited."""
    members: dict[str, Any] = {}
    for cls in reversed(trial.answer.__mro__):
        if not is_ours(cls):
            left_out = () if cls is trial.answer else set(HANDLERS).difference(trial.section.names)
            members |= {name: value for name, value in vars(cls).items() if name not in left_out}
    return {name: value for name, value in members.items() if name[:2] != "__" and (name not in FIELDS or value)}


def _fits_as_it_is(members: Mapping[str, Any], section: Section, own: Program, others: Mapping[str, Any]) -> bool:
    """Return whether an answer's members can stand in for its section, without a new name for any of them."""
    handlers = own.defined(CLASS)
    taken = {*HANDLERS, *FIELDS, *section.helpers, *hidden_by_layers(Layers), *hidden_by_layers(Shop)}
    of_its_section = layout.text_of(own.text, section)
    for name, member in members.items():
        if any("__class__" in function.__code__.co_freevars for function in functions_in(member)):
            return False  # `super()` needs the class in which it is written
        if name in section.names:
            continue
        present = others.get(name, inspect.getattr_static(handlers, name, member))
        is_its_own = name not in others and f"def {name}(" in of_its_section
        if name in taken or not (is_its_own or _are_alike(present, member)):
            return False
    return True


def _are_alike(one: Any, other: Any) -> bool:
    if inspect.isfunction(one) and inspect.isfunction(other):
        first, second = one.__code__, other.__code__
        return (first.co_code, first.co_consts, first.co_names) == (second.co_code, second.co_consts, second.co_names)
    return one is other


def _with_text_of(trial: Trial, own: Program) -> Program:
    """Return what the file would be if an answer had joined it."""
    section = trial.section
    try:
        return program.run(
            keeping.checked_join(own.text, section, module_for(keeping.item_of(section), trial.answer)).file
        )
    except CannotJoin as error:
        raise CannotJoin(f"your answer to “{section.title}” cannot join your Raft, because {error}") from None
