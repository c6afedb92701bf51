"""Proxies for students' classes and functions. A check uses them like the originals, which run in another process.

The proxy of a class is a subclass of the exercise's base. So a check can switch its rules, build clusters of it, and
search, shorten and play its runs. Only a step that needs one of the answer's methods is done in the other process. Most
steps need none, and asking another process for one takes ten times as long.

Searches and random runs depend only on what the servers do. So the steps for which they ask are recorded once, with
Raft itself. If an answer does the same in each of them, a search would find the same as with Raft, and does not have to
be repeated for every student of a class.
"""

import contextlib
import functools
from collections.abc import Callable, Collection, Generator, Iterable, Mapping
from typing import Any, ClassVar, NoReturn, cast

from raft_lab import TraceError
from raft_lab.base.errors import HandlerError
from raft_lab.base.values import FrozenMap
from raft_lab.compare.situations.situation import Crash
from raft_lab.course.exercises.checking import without_records
from raft_lab.course.exercises.exercise import Exercise, Looked
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.lessons.declaration import Task
from raft_lab.grading.sandbox import protocol
from raft_lab.grading.sandbox.asking import Asker, Here
from raft_lab.grading.sandbox.protocol import Asked, Rules, with_rules
from raft_lab.raft import Event, Outcome, Server, State


class AnswerNeeded(BaseException):
    """A step has called one of the answer's methods."""


def _needs_answer(*_: Any, **__: Any) -> NoReturn:
    """Take the place of a method of the answer."""
    raise AnswerNeeded


@functools.lru_cache(maxsize=128)
def _raft_without(name: str, base: type, methods: frozenset[str]) -> type:
    """Return a subclass of `base` in which these methods raise `AnswerNeeded`."""
    return type(name, (base,), {"__module__": __name__, **dict.fromkeys(methods, _needs_answer)})


class ClassProxy:
    """Makes a class ask another process for its steps. This must be the first base class."""

    sandbox: ClassVar[Asker]
    rules_off: ClassVar[tuple[str, ...]]
    rules_on: ClassVar[tuple[str, ...]]
    methods: ClassVar[frozenset[str] | None]  # only steps that call one of these are asked for; all steps if None
    base: ClassVar[type]

    @classmethod
    def _rules(cls) -> Rules:
        return cls.rules_off, cls.rules_on

    @classmethod
    def _here(cls, state: State, event: Event, now: int) -> Outcome | None:
        """Do the step here, or return None if it needs one of the answer's methods."""
        if cls.methods is None:
            return None
        try:
            return with_rules(_raft_without(cls.__name__, cls.base, cls.methods), cls._rules()).step(state, event, now)
        except (AnswerNeeded, Exception):  # if Raft fails in a state that the answer has damaged, its process says why
            return None

    @classmethod
    def step(cls, state: State, event: Event, now: int = 0) -> Outcome:
        """See `Server.step`."""
        return cls.sandbox.step(cls._rules(), state, event, now, cls._here)

    @classmethod
    def foresee(cls, steps: Iterable[tuple[State, Event, int]]) -> None:
        """Ask for several steps at once that will be needed soon; see `differences`."""
        cls.sandbox.foresee([(cls._rules(), *step) for step in steps], cls._here)

    @classmethod
    def does_as_raft(cls, exercise: Exercise, seed: int) -> Looked | None:
        """Return how much a check would search, if the answer is known to do what Raft does in each of its steps."""
        expected = None if cls.methods is None else expected_steps(exercise, cls.methods, seed)
        if expected is None:
            return None
        steps, looked = expected
        return looked if cls.sandbox.does(steps) else None


class _Recorder:
    """Takes the place of a sandbox: does what Raft does, and records each step for which an answer would be asked."""

    def __init__(self) -> None:
        self.steps: dict[Asked, Outcome] = {}

    def step(self, rules: Rules, state: State, event: Event, now: int, here: Here) -> Outcome:
        """See `Asker.step`."""
        if done := here(state, event, now):
            return done
        asked = (rules, state, event, now)
        if asked not in self.steps:
            self.steps[asked] = with_rules(Server, rules).step(state, event, now)
        return self.steps[asked]


@functools.lru_cache(maxsize=128)
def expected_steps(
    exercise: Exercise, methods: frozenset[str], seed: int
) -> tuple[Mapping[Asked, Outcome], Looked] | None:
    """Return the steps for which an answer with these methods is asked, Raft's outcomes, and how much was searched.

    Return None if that cannot be recorded, because one of the methods is called outside of a step.
    """
    recorder = _Recorder()
    body = {"sandbox": recorder, "base": exercise.base, "methods": methods, **dict.fromkeys(methods, _needs_answer)}
    raft: Any = type("Raft", (ClassProxy, exercise.base), {"__module__": __name__, **body})
    try:
        return recorder.steps, exercise.looked_for(raft, seed)
    except (AnswerNeeded, HandlerError):
        return None


def _crashed(cls: Any, state: State) -> State:
    left: State = cls.sandbox.step(cls._rules(), state, Crash(), 0, lambda *_: None).state
    return left


def _timers(cls: Any, state: State) -> tuple[str, ...]:
    found = cls.sandbox.value("method", cls._rules(), "timers", state, 0, (state,))
    if not isinstance(found, tuple):
        raise HandlerError(f"{cls.__name__}.timers returns {found!r:.80}; it must be a tuple of timer names")
    return found


def _asks(name: str) -> Callable[..., Any]:
    """Return a method that calls the student's method in its process."""

    def method(self: Any, *arguments: Any) -> Any:
        cls = type(self)
        state = State(
            self.id, self.current_term, self.voted_for, self.log, self.commit_index, self.last_applied, self.machine,
            self.role, extra=FrozenMap({field: self.__dict__[field] for field in (*cls.durable, *cls.volatile)}),
        )  # fmt: skip
        return cls.sandbox.value("method", cls._rules(), name, state, self.now, arguments)

    method.__name__ = name
    return method


_CLASS_METHODS = {"crashed": classmethod(_crashed), "timers": classmethod(_timers)}
_NOT_ASKED = {"durable", "volatile", "step", "initial", "rules_on", "rules_off", "switched_from"}


def verdict_on(task: Task, about: dict[str, Any], sandbox: Asker, seed: int) -> Verdict:
    """Check an answer that has described itself as `about`, through a proxy."""
    if failed := about.get("failed"):
        return Verdict(False, f"The answer's code could not be run: {str(failed)[:1000]}")
    if refused := about.get("missing") or about.get("refused") or about.get("impure"):
        return Verdict(False, str(refused)[:1000])
    answer = _proxy(task.exercise, about, sandbox)
    with without_records():
        return task.exercise.check(answer, seed=seed)


def _proxy(exercise: Any, about: dict[str, Any], sandbox: Asker) -> Any:
    with contextlib.suppress(*protocol.DAMAGE, TraceError):
        match about.get("kind"):
            case "class":
                return for_class(about, getattr(exercise, "base", Server), sandbox, getattr(exercise, "missing", ()))
            case "function":
                return for_function(about, sandbox)
            case "value":
                return protocol.unpack(about["value"])
    raise HandlerError("The answer's process sent an invalid description of it.")


def for_class(about: dict[str, Any], base: type, sandbox: Asker, missing: Collection[str] = ()) -> type:
    """Return a proxy for a student's class. Methods in `missing` are always called in the other process."""
    name = _name(about)
    if about.get("fits") is not True:
        return type(name, (), {"__module__": __name__})
    try:
        fields = {kind: dict(protocol.unpack(about["fields"][kind])) for kind in ("durable", "volatile")}
        owns = {own for own in map(str, about["owns"]) if hasattr(base, own) and not own.startswith("__")}
        body: dict[str, Any] = {"__module__": __name__, "sandbox": sandbox, "base": base}
        body["names_used"] = frozenset(map(str, about["names"]))
        body["methods"] = frozenset({*missing, *owns}) if about["plain"] is True else None
        body |= {own: _CLASS_METHODS[own] if own in _CLASS_METHODS else _asks(own) for own in owns - _NOT_ASKED}
        made: Any = type(name, (ClassProxy, base), body)
        # Set these later, since they may be named like attributes of a proxy.
        made.durable, made.volatile = fields["durable"], fields["volatile"]
        return cast(type, made)
    except protocol.DAMAGE as error:
        raise HandlerError(f"its description of itself cannot be read: {error}"[:300]) from None


def for_function(about: dict[str, Any], sandbox: Asker) -> Callable[..., Any]:
    """Return a proxy for a function or a generator function."""

    def function(*arguments: Any) -> Any:
        given = sandbox.call(arguments)
        if isinstance(given, Generator):
            given.__qualname__ = _name(about)  # type: ignore[attr-defined]
        return given

    function.says = sandbox.says  # type: ignore[attr-defined]
    function.__name__ = function.__qualname__ = _name(about)
    return function


def _name(about: dict[str, Any]) -> str:
    name = str(about.get("name", ""))[:60]
    return name if name.isidentifier() else "Answer"
