"""The answer's end of the conversation with the grader: do one step or call after another, and reply in JSON."""

import functools
from collections.abc import Callable, Generator
from types import FunctionType
from typing import Any

from raft_lab import HandlerError, RaftLabError, Server, State
from raft_lab.base.authorship import is_ours
from raft_lab.compare.differences import stepped
from raft_lab.compare.purity import refuse_impure
from raft_lab.compare.situations.situation import Situation
from raft_lab.course.exercises.allowed import not_allowed
from raft_lab.grading.sandbox import protocol
from raft_lab.raft.guard import work_limit
from raft_lab.raft.guard.numpy_values import without_numpy
from raft_lab.raft.guard.step import FIELDS, where_it_failed
from raft_lab.raft.guard.student_code import student_code
from raft_lab.sim.saved import outcomes

IN_ALL = 15_000_000  # the most loop iterations and calls that an answer may need in total while it is graded


class Answerer:
    """Replies to the grader's requests about one answer. Each method `do_…` is a kind of request."""

    def __init__(self, answer: Any) -> None:
        self.answer = answer
        self.running: list[Any] = []
        self.most_work = work_limit.work_done() + IN_ALL

    def reply(self, verb: str, *arguments: Any) -> str:
        """Carry out a request, and return the reply as JSON."""
        try:
            return protocol.dumps(getattr(self, f"do_{verb}")(*arguments))
        except HandlerError as error:
            return protocol.dumps({"error": str(error)})

    # Beginning

    def describe(self, exercise: Any) -> dict[str, Any]:
        """Return what the grader needs to make a proxy of the answer, and why the answer is refused, if it is."""
        about = self._about(getattr(exercise, "base", Server))
        refusal = getattr(exercise, "refusal", not_allowed) if about.get("fits") else not_allowed
        if callable(self.answer):
            about["refused"] = refusal(self.answer)
        return about

    def _about(self, base: type) -> dict[str, Any]:
        answer = self.answer
        if isinstance(answer, type):
            return {"kind": "class", "name": answer.__name__, **self._about_class(answer, base)}
        if callable(answer):
            return {"kind": "function", "name": getattr(answer, "__name__", "")}
        try:
            return {"kind": "value", "value": protocol.pack(answer)}
        except HandlerError as error:
            return {"failed": str(error)}

    def _about_class(self, answer: type, base: type) -> dict[str, Any]:
        if not issubclass(answer, base) or not issubclass(answer, Server):
            return {"fits": False}
        mine = [cls for cls in answer.__mro__ if not is_ours(cls)]
        names = sorted({name for cls in mine for name in vars(cls) if not name.startswith("__")})
        owns = [name for name in names if callable(getattr(answer, name))]
        try:
            fields = {kind: protocol.pack(dict(getattr(answer, kind))) for kind in ("durable", "volatile")}
            refuse_impure(answer)
            impure = ""
        except HandlerError as error:
            fields, impure = {"durable": protocol.pack({}), "volatile": protocol.pack({})}, str(error)
        plain = _is_plain(answer, base, mine)
        used = sorted(student_code(answer).names)
        return {"fits": True, "owns": owns, "names": used, "plain": plain, "impure": impure, "fields": fields}

    # Steps

    def do_steps(self, many: list[Any], to_the_end: bool) -> Any:
        """Do several steps. Stop at the first that fails, unless `to_the_end` is set."""
        said: list[Any] = []
        for one in many:
            try:
                said.append(self._step(*one))
            except HandlerError as error:
                said.append({"error": str(error)})
                if not to_the_end:
                    break
        return said

    def _step(self, rules: Any, state: State, happens: Any, now: int) -> Any:
        before = protocol.thaw(state)
        outcome = self._run(lambda: stepped(protocol.with_rules(self.answer, rules), Situation(before, happens, now)))
        return outcomes.pack_outcome(before, outcome, protocol.write)

    def do_method(self, rules: Any, name: str, before: State, now: int, arguments: tuple[Any, ...]) -> Any:
        """Call a method of the answer on a working copy of a state."""
        return self._value(
            lambda: getattr(protocol.with_rules(self.answer, rules)(protocol.thaw(before), now), name)(*arguments)
        )

    # Functions

    def do_call(self, sent: tuple[Any, ...]) -> Any:
        """Call a function. If it returns a generator, return the number of that program."""
        arguments = protocol.thaw(sent)
        given = self._run(lambda: self.answer(*arguments), limit=True)
        if isinstance(given, Generator):
            self.running.append(given)
            return {"program": len(self.running) - 1}
        return {"value": protocol.pack(tuple(given) if isinstance(given, tuple) else given)}  # it may be a named tuple

    def do_calls(self, calls: list[tuple[Any, ...]]) -> Any:
        """Call a function several times."""
        said = [self._run(functools.partial(self.answer, *arguments), limit=True) for arguments in calls]
        return {"value": protocol.pack(said)}

    def do_go_on(self, number: int, how: str, value: Any) -> Any:
        """Send `value` to a running program, or raise it there, and return what the program asks for next."""
        program = self.running[number]

        def go_on() -> Any:
            try:
                return ("asks", getattr(program, how)(value))
            except StopIteration as done:
                return ("done", done.value)

        return self._value(go_on)

    def _value(self, call: Callable[[], Any]) -> Any:
        return {"value": protocol.pack(self._run(call, limit=True))}

    def _run(self, call: Callable[[], Any], limit: bool = False) -> Any:
        """Return the result of `call`, or raise a `HandlerError` for any failure. Steps limit their work themselves."""
        if work_limit.work_done() > self.most_work:
            raise HandlerError(f"{protocol.TOO_LONG} it needed more than {IN_ALL:,} loop iterations and calls")
        try:
            return without_numpy(work_limit.limited(self.answer, "a call", call)) if limit else call()
        except (Exception, SystemExit, GeneratorExit) as error:
            raise HandlerError(told(error)) from None


def told(error: BaseException) -> str:
    """Return an error of an answer in words, with the line in which it happened."""
    return str(error) if isinstance(error, RaftLabError) else where_it_failed(error)


def _is_plain(answer: type[Server], base: type, mine: list[type]) -> bool:
    """Return whether every step that needs none of its methods is the same as with `base`."""
    if type(answer) is not type or answer.durable or answer.volatile or {*answer.__mro__} - {*base.__mro__, *mine}:
        return False
    return all(_changes_nothing(name, value, base) for cls in mine for name, value in vars(cls).items())


def _changes_nothing(name: str, value: Any, base: type) -> bool:
    if name.startswith("__"):
        return name in _OF_EVERY_CLASS
    if name in FIELDS:  # for example, a property that hides the field
        return False
    method = isinstance(value, FunctionType | staticmethod | classmethod)
    return name in ("durable", "volatile") or not hasattr(base, name) or (method and callable(getattr(base, name)))


class _AnyClass:
    """A class without attributes of its own."""


_OF_EVERY_CLASS = {*vars(_AnyClass), "__dict__", "__annotations__", "__annotate_func__", "__annotations_cache__"}
"""What the interpreter itself puts into every class."""
