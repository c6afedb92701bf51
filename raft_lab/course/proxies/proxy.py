"""Proxies for students' classes and functions. A check uses them like the originals, which run in another process.

The proxy of a class is a subclass of the exercise's base. So a check can switch its rules, build clusters of it, and
search, shorten and play its runs. Only a step that needs one of the answer's methods is done in the other process. Most
steps need none, and asking another process for one takes ten times as long.

Searches and random runs depend only on what the servers do. So the steps for which they ask are recorded once, with
Raft itself. If an answer does the same in each of them, a search would find the same as with Raft, and does not have to
be repeated for every student of a class. That matters most for an instructor's own tasks, which always search.
"""

from __future__ import annotations

import contextlib
import functools
from collections.abc import Callable, Collection, Generator, Iterable, Mapping
from typing import TYPE_CHECKING, Any, ClassVar, NamedTuple, NoReturn, cast

from raft_lab import Shop, TraceError
from raft_lab.base.errors import HandlerError
from raft_lab.base.own_data import thawed
from raft_lab.base.values import FrozenMap
from raft_lab.check.compare.situations.situation import Crash
from raft_lab.course.exercises.check_modes import without_records
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.lessons.declaration import Task
from raft_lab.course.proxies import encoding
from raft_lab.course.proxies.asking import Asker, Here
from raft_lab.course.proxies.protocol import Description, ProxyRequest, Rules, StepInput, read_failure_kind, with_rules
from raft_lab.raft import Event, Outcome, Server, State

if TYPE_CHECKING:  # the check of a function need not load the searches
    from raft_lab.course.exercises.exercise import Exercise, Looked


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
    """Makes a class ask another process for its steps. This must be the first base class.

    Attributes:
        sandbox: the connection to the answer.
        rules_off: the rules that are switched off, as in every class of servers.
        rules_on: the optional rules that are switched on.
        methods: the answer is asked only for steps that call one of these. If None, it is asked for all steps.
        base: the exercise's base class, which does the other steps.
    """

    sandbox: ClassVar[Asker]
    rules_off: ClassVar[tuple[str, ...]]
    rules_on: ClassVar[tuple[str, ...]]
    methods: ClassVar[frozenset[str] | None]
    base: ClassVar[type]

    @classmethod
    def _rules(cls) -> Rules:
        return Rules(cls.rules_off, cls.rules_on, is_shop=issubclass(cls, Shop))

    @classmethod
    def _here(cls, state: State, event: Event, now: int) -> Outcome | None:
        """Do the step here, or return None if it needs one of the answer's methods."""
        if cls.methods is None:
            return None
        try:
            raft = _raft_without(cls.__name__, cls.base, cls.methods)
            return with_rules(raft, cls._rules()).step(state, event, now)
        except (AnswerNeeded, Exception):  # if Raft fails in a state that the answer has damaged, its process says why
            return None

    @classmethod
    def step(cls, state: State, event: Event, now: int = 0) -> Outcome:
        """See `Server.step`."""
        return cls.sandbox.step(cls._rules(), state, event, now, cls._here)

    @classmethod
    def foresee(cls, steps: Iterable[tuple[State, Event, int]]) -> None:
        """Ask for several steps at once that will be needed soon; see `differences`."""
        cls.sandbox.foresee([StepInput(cls._rules(), *step) for step in steps], cls._here)

    @classmethod
    def does_as_raft(cls, exercise: Exercise, seed: int) -> Looked | None:
        """Try to spare a check its searches, by comparing the answer's steps with those recorded for Raft.

        Returns:
            How much the searches have tried with Raft, if the answer does the same in each step. None if it differs or
            cannot be compared, so that the check must search.
        """
        if cls.methods is None:
            return None
        expected = expected_steps(exercise, cls.methods, seed)
        if expected is None or not cls.sandbox.does(expected.outcomes):
            return None
        return expected.looked


class ExpectedSteps(NamedTuple):
    """What a check's searches do with Raft itself.

    Attributes:
        outcomes: each step for which an answer would be asked, with Raft's outcome.
        looked: how much was searched.
    """

    outcomes: Mapping[StepInput, Outcome]
    looked: Looked


class _Recorder:
    """Takes the place of a sandbox: does what Raft does, and records each step for which an answer would be asked."""

    def __init__(self) -> None:
        self.steps: dict[StepInput, Outcome] = {}

    def step(self, rules: Rules, state: State, event: Event, now: int, here: Here) -> Outcome:
        """See `Asker.step`."""
        if local_outcome := here(state, event, now):
            return local_outcome
        step = StepInput(rules, state, event, now)
        if step not in self.steps:
            self.steps[step] = with_rules(Server, rules).step(state, event, now)
        return self.steps[step]


@functools.lru_cache(maxsize=128)
def expected_steps(exercise: Exercise, methods: frozenset[str], seed: int) -> ExpectedSteps | None:
    """Run an exercise's searches with Raft itself, and record the steps that call one of these methods.

    Return None if that cannot be recorded, because one of the methods is called outside of a step.
    """
    recorder = _Recorder()
    attributes = {"__module__": __name__, "sandbox": recorder, "base": exercise.base, "methods": methods}
    attributes |= dict.fromkeys(methods, _needs_answer)
    raft: Any = type("Raft", (ClassProxy, exercise.base), attributes)
    try:
        return ExpectedSteps(recorder.steps, exercise.looked_for(raft, seed))
    except (AnswerNeeded, HandlerError):
        return None


# --- Making proxies ---
_NEVER_FORWARDED = {"durable", "volatile", "step", "initial", "rules_on", "rules_off", "switched_from"}


def verdict_on(task: Task, description: Description, sandbox: Asker, seed: int) -> Verdict:
    """Check an answer through a proxy, unless its description already says what is wrong with it."""
    kind = read_failure_kind(description.get("failure_kind"))
    if error := description.get("failed"):
        return Verdict(False, f"The answer's code could not be run: {str(error)[:1000]}", failure_kind=kind)
    if reason := description.get("refused"):
        return Verdict(False, str(reason)[:1000])
    if reason := description.get("impure"):
        return Verdict(False, str(reason)[:1000], failure_kind=kind)
    if task.is_capstone:
        answer = _for_page(description, sandbox)
    elif task.is_played:
        answer = _for_challenge(description, sandbox)
    else:
        answer = _proxy(task.exercise, description, sandbox)
    with without_records():
        return task.exercise.check(answer, seed=seed)


def _for_page(description: Description, sandbox: Asker) -> object:
    from raft_lab.course.proxies.page_proxy import PageProxy  # other checks need not load the capstone

    return PageProxy(_name(description), sandbox)


def _for_challenge(description: Description, sandbox: Asker) -> object:
    from raft_lab.course.challenges.agents import Contestant  # other checks need not load the challenges

    return Contestant(for_function(description, sandbox))


def _proxy(exercise: Any, description: Description, sandbox: Asker) -> Any:
    with contextlib.suppress(*encoding.DAMAGE, TraceError):
        match description.get("kind"):
            case "class":
                base = getattr(exercise, "base", Server)
                return for_class(description, base, sandbox, getattr(exercise, "missing", ()))
            case "function":
                return for_function(description, sandbox)
            case "value":
                return encoding.unpack(description["value"])
    raise HandlerError("The answer's process sent an invalid description of it.")


def for_class(description: Description, base: type, sandbox: Asker, missing: Collection[str] = ()) -> type:
    """Return a proxy for a student's class.

    Args:
        description: what the answer's process has said about the class.
        base: the class from which the answer must be derived.
        sandbox: the connection to that process.
        missing: the methods that the exercise asks for. Steps that call them are always done in the other process.

    Raises:
        HandlerError: the description is damaged.
    """
    name = _name(description)
    if description.get("is_subclass") is not True:
        return type(name, (), {"__module__": __name__})  # the check will say what is wrong with it
    try:
        durable = dict(thawed(encoding.unpack(description["durable"])))
        volatile = dict(thawed(encoding.unpack(description["volatile"])))
        proxy: Any = type(name, (ClassProxy, base), _attributes(description, base, sandbox, missing))
        # Set the fields last, since they may be named like attributes of a proxy.
        proxy.durable = durable
        proxy.volatile = volatile
        return cast(type, proxy)
    except encoding.DAMAGE as error:
        raise HandlerError(f"its description of itself cannot be read: {error}"[:300]) from None


def _attributes(description: Description, base: type, sandbox: Asker, missing: Collection[str]) -> dict[str, Any]:
    """Return the attributes of a class's proxy. Each method that the student has overridden calls the original."""
    own_methods = map(str, description["own_methods"])
    overridden = {name for name in own_methods if hasattr(base, name) and not name.startswith("__")}
    names_used = frozenset(map(str, description["names_used"]))
    is_plain = description["is_plain"] is True
    attributes = {
        "__module__": __name__,
        "sandbox": sandbox,
        "base": base,
        "names_used": names_used,
        "methods": frozenset({*missing, *overridden}) if is_plain else None,  # see `ClassProxy`
    }
    return attributes | {name: _forwarding_method(name) for name in overridden - _NEVER_FORWARDED}


def _forwarding_method(name: str) -> Any:
    """Return a method that calls the student's method of this name in its process."""
    # These two are class methods, which get a state as their argument.
    if name == "crashed":
        return classmethod(_forward_crashed)
    if name == "timers":
        return classmethod(_forward_timers)

    def method(self: Any, *arguments: Any) -> Any:
        cls = type(self)
        return cls.sandbox.value(ProxyRequest.METHOD, cls._rules(), name, _state_of(self), self.now, arguments)

    method.__name__ = name
    return method


def _forward_crashed(cls: Any, state: State) -> State:
    """Ask for a crash as if it were a step. It needs the answer's method, so it can never be done here."""
    outcome: Outcome = cls.sandbox.step(cls._rules(), state, Crash(), now=0, here=lambda *_: None)
    return outcome.state


def _forward_timers(cls: Any, state: State) -> tuple[str, ...]:
    """Call `timers(state)`. The request also needs a state and a time for a server, which a class method ignores."""
    now = 0
    arguments = (state,)
    timers = cls.sandbox.value(ProxyRequest.METHOD, cls._rules(), "timers", state, now, arguments)
    if not isinstance(timers, tuple):
        raise HandlerError(f"{cls.__name__}.timers returns {timers!r:.80}; it must be a tuple of timer names")
    return timers


def _state_of(server: Any) -> State:
    """Return the present state of a server's working copy."""
    declared_fields = (*type(server).durable, *type(server).volatile)
    return State(
        server.id,
        server.current_term,
        server.voted_for,
        server.log,
        server.commit_index,
        server.last_applied,
        server.machine,
        server.role,
        extra=FrozenMap({field: vars(server)[field] for field in declared_fields}),
    )


def for_function(description: Description, sandbox: Asker) -> Callable[..., Any]:
    """Return a proxy for a function or a generator function."""
    name = _name(description)

    def function(*arguments: Any) -> Any:
        result = sandbox.call(arguments)
        if isinstance(result, Generator):
            result.__qualname__ = name  # type: ignore[attr-defined]  # error messages show it
        return result

    function.__name__ = function.__qualname__ = name
    return function


def _name(description: Description) -> str:
    name = str(description.get("name", ""))[:60]
    return name if name.isidentifier() else "Answer"
