"""Repeat a step while Python reports its calls and lines. Only this thread is traced, and no code is replaced."""

import ast
import functools
import inspect
import io
import itertools
import sys
from collections import Counter
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, replace
from types import CodeType, FrameType
from typing import Any

from raft_lab.guard.printing import printing_to
from raft_lab.guard.python_mistakes.finding import mistake_in
from raft_lab.guard.reading import UNKNOWN, Line, attribute_of
from raft_lab.guard.tracing.disclosure import Disclosure, disclosure_of
from raft_lab.guard.tracing.evaluation import Evaluation, unpacked
from raft_lab.guard.tracing.fields import Fields, key_of, shown
from raft_lab.guard.tracing.source import function_of
from raft_lab.guard.tracing.trace import Call, Origin, Seen, Sending, Trace, Visit
from raft_lab.guard.work_limit import is_students_file
from raft_lab.raft.core import Core

MAX_VISITS = 1500  # statements in one step
_MAX_LOOKS = 20  # for a mistake in one line of a loop
_ACTIONS = ("send", "apply", "redirect", "answer", "reset_election_timer")
_PLUMBING = ("Core", "Server", "Hosted", "FixedMembers", "Unwritten")  # our classes that only run the handlers
_NO_HANDLERS = ("__init__", "timers")
_COPIES = (ast.Name, ast.Attribute, ast.Subscript)

type IsHandler = Callable[[FrameType], bool]


def traced(
    step: Callable[[], object],
    is_handler: IsHandler | None = None,
    *,
    with_ours: bool = True,
    only_the_last: bool = False,
    message: str = "",
) -> Trace:
    """Call `step`, which may fail, and return its lines.

    Args:
        step: if it never ends, something else must stop it, such as the limit on a handler's work.
        is_handler: chooses the calls that count. What they call counts, too.
        with_ours: whether the methods of our own servers count, besides the student's code. Without them, as in a
            verdict, each line is also searched for a mistake in Python.
        only_the_last: whether each call of a handler replaces the earlier ones.
        message: the name of the class of the message that arrives, or ''.
    """
    is_handler = is_handler or (lambda frame: frame.f_code.co_name not in _NO_HANDLERS)
    tracer = _Tracer(is_handler, with_ours, only_the_last, message)
    earlier = sys.gettrace()
    with printing_to(tracer), suppress(Exception, SystemExit):  # the step's first run has already raised the error
        sys.settrace(tracer.on_call)
        try:
            step()
        finally:
            sys.settrace(earlier)
    return tracer.trace


@dataclass
class _Running:
    """A call that has not returned yet, with the server that it works on, and its current statement."""

    call: Call
    frame: FrameType
    fields: Fields | None
    visit: Visit | None = None
    evaluation: Evaluation | None = None


def _safely[**Arguments](listen: Callable[Arguments, Any]) -> Callable[Arguments, Any]:
    """An error in a tracer would appear in the traced code. However odd that is, it must end only the tracing."""

    @functools.wraps(listen)
    def listen_safely(*arguments: Arguments.args, **options: Arguments.kwargs) -> Any:
        try:
            return listen(*arguments, **options)
        except Exception as error:
            tracer: Any = arguments[0]
            return tracer.give_up(f"The lab cannot follow the rest of this step ({type(error).__name__}).")

    return listen_safely


class _Tracer(io.TextIOBase):
    """Notes each statement that runs. It is also the stream to which these print."""

    def __init__(self, is_handler: IsHandler, with_ours: bool, only_the_last: bool, message: str) -> None:
        self.trace = Trace()
        self._is_handler = is_handler
        self._with_ours = with_ours
        self._only_the_last = only_the_last
        self._message = message
        self._stack: list[_Running] = []
        self._pages_calls: list[Call] = []
        self._generators: dict[FrameType, _Running] = {}  # Python reports each `yield` as a return
        self._moments = itertools.count()
        self._returned: tuple[Call, Seen] | None = None
        self._looks: Counter[tuple[CodeType, int]] = Counter()
        self._error: BaseException | None = None

    def write(self, text: str) -> int:
        if self._stack and (visit := self._stack[-1].visit):
            visit.printed += text
        return len(text)

    def give_up(self, obstacle: str) -> None:
        self.trace.obstacle, self.trace.is_cut_short = obstacle, True
        self._stack.clear()
        sys.settrace(None)

    # Calls

    @_safely
    def on_call(self, frame: FrameType, *_: Any) -> Any:
        """Return the function that listens to this call, or None if it is of no interest."""
        code, top = frame.f_code, self._stack[-1] if self._stack else None
        if self._is_traced(frame) and (top or self._is_handler(frame)):
            self._enter(frame, top)
            if top and _is_a_layers_send(self._stack[-1].call):
                self._note_sending(top, frame)
                self._note_action(top, "send")
            return self._on_event
        if top is None or top.visit is None:
            return None
        if code.co_name.startswith("<") and is_students_file(code.co_filename):
            return self._on_inner_line
        if code is Core.send.__code__:
            self._note_sending(top, frame)
        if frame.f_back is not top.frame:
            return None
        if code.co_qualname.startswith("Unwritten."):  # it is not traced, but stands for a handler
            stand_in = Call(function_of(code), top.visit)
            for layer in _layers_above(stand_in):
                layer.wraps = layer.wraps or stand_in
        if code.co_name in _ACTIONS:
            self._note_action(top, code.co_name)
        frame.f_trace_lines = False
        return self._on_untraced_event

    def _note_sending(self, sender: _Running, send: FrameType) -> None:
        """Note a message for the line that has sent it, and not again for a layer that passes it on."""
        if sender.visit and not _is_a_layers_send(sender.call):
            evaluation = sender.evaluation
            sent = evaluation and evaluation.known([None, *getattr(evaluation.awaited, "args", ())][-1])
            self.trace.sendings.append(Sending(send.f_locals["message"], sender.visit, (sent and sent.parts) or {}))

    def _note_action(self, top: _Running, action: str) -> None:
        if top.visit and not _is_a_layers_send(top.call):
            top.visit.actions.append(action)

    def _is_traced(self, frame: FrameType) -> bool:
        code = frame.f_code
        if code.co_name.startswith("<"):  # a lambda or a generator belongs to the line that contains it
            return False
        if is_students_file(code.co_filename):
            return True
        owner = code.co_qualname.partition(".")[0]
        if not self._with_ours or code.co_varnames[:1] != ("self",) or owner in _PLUMBING:
            return False
        return owner == "Raft" or issubclass(type(frame.f_locals.get("self")), Core)

    def _enter(self, frame: FrameType, top: _Running | None) -> None:
        code, variables = frame.f_code, frame.f_locals
        function, caller = function_of(code), top.visit if top else None
        self._note_changes()
        is_withheld = not function.is_students and (
            (caller is not None and caller.call.is_withheld) or disclosure_of(code) is Disclosure.WITHHELD
        )
        if frame in self._generators:
            self._stack.append(self._generators[frame])
            return
        call = Call(function, caller, is_withheld)
        _tell_its_layers(call)
        names = [name for name in code.co_varnames[: code.co_argcount + code.co_kwonlyargcount] if name in variables]
        first = variables[names[0]] if names else None
        fields = top.fields if top else None
        if (fields is None or fields.server is not first) and attribute_of(first, "current_term") is not UNKNOWN:
            fields = Fields(first) if hasattr(type(first), "on_any_message") or _is_server(first, top) else fields
        given = self._arguments(top, function.name, names)
        for name in names:
            value = variables[name]
            call.variables[name] = self._parameter(name, value, given.get(name), caller)
            call.arguments[name] = call.variables[name].text
            if fields and value is fields.server:
                call.variables[name] = Seen(value, path="self")
        if top is None:
            self._looks.clear()
            self.trace = Trace() if self._only_the_last else self.trace
        if fields and not isinstance(fields.server, Core):
            self._pages_calls.append(call)
        self.trace.calls.append(call)
        self._stack.append(_Running(call, frame, fields))
        if code.co_flags & inspect.CO_GENERATOR:
            self._generators[frame] = self._stack[-1]

    def _arguments(self, top: _Running | None, function: str, names: list[str]) -> dict[str, Seen | None]:
        """Return what the caller has given for each parameter, if it has called this function by its name."""
        site = top.evaluation.awaited if top and top.evaluation else None
        if not (top and top.evaluation and isinstance(site, ast.Call) and _name_of(site) == function):
            return {}
        known = top.evaluation.known
        plain = itertools.takewhile(lambda node: not isinstance(node, ast.Starred), site.args)
        by_place = zip(names[names[:1] == ["self"] and isinstance(site.func, ast.Attribute) :], plain, strict=False)
        return {name: known(node) for name, node in [*by_place, *((each.arg, each.value) for each in site.keywords)]}  # type: ignore[misc]

    def _parameter(self, name: str, value: Any, given: Seen | None, caller: Visit | None) -> Seen:
        if given and given.value is value and (given.origin or given.path in ("self", "m")):
            return replace(given)
        if self._message and type(value).__name__ == self._message and not (given and given.parts):
            return Seen(value, origin=Origin("message", "src"), path="m")
        origin = None
        if caller:
            origin = Origin("variable", name, caller)
        elif self._message and type(value) is str:  # a page gets the sender beside the message
            origin = Origin("message", "src")
        return Seen(value, shown(value), origin, parts=given.parts if given else None)

    @_safely
    def _on_untraced_event(self, frame: FrameType, kind: str, result: Any) -> Any:
        if kind == "exception":
            return None
        if kind == "return":
            self._hand_back(frame, result)
        return self._on_untraced_event

    def _hand_back(self, frame: FrameType, result: Any) -> None:
        """Give the result of a call to the statement that waits for it."""
        top = self._stack[-1] if self._stack else None
        if not (top and top.frame is frame.f_back and top.evaluation and (site := top.evaluation.awaited)):
            return
        is_an_item = frame.f_code.co_flags & inspect.CO_GENERATOR  # that is not the value of the call
        if is_an_item or _ends_in(top.frame.f_code)[top.frame.f_lasti // 2] != (site.end_lineno, site.end_col_offset):
            return
        called = top.evaluation.known(getattr(site, "func", None))
        if called and called.value is UNKNOWN and frame.f_code.co_name != _name_of(site):  # such as the key of `sort`
            return
        self._note_changes()
        call, returned = self._returned or (None, None)
        is_its_result = call and returned and returned.value is result and call.function.name == _name_of(site)
        self._returned = None
        top.evaluation.take(returned if is_its_result and returned else Seen(result, shown(result)))

    # Statements

    @_safely
    def _on_event(self, frame: FrameType, kind: str, value: Any) -> Any:
        if not self._stack or (top := self._stack[-1]).frame is not frame:
            return None
        if kind == "line":
            self._on_line(top, frame.f_lineno)
        elif kind == "exception" and top.visit and not issubclass(value[0], StopIteration):
            if value[1] is not self._error:  # its callers only pass it on
                self._error, top.visit.error = value[1], _error_in_words(value[1])
            top.evaluation = None
        elif kind == "return":
            has_failed = top.visit is not None and top.evaluation is None
            self._returned = None if has_failed else (top.call, self._result(top, value))
            self._end_statement(top, next_line=0)
            self._stack.pop()
            if not has_failed:
                self._hand_back(frame, value)
        return self._on_event

    def _on_line(self, top: _Running, number: int) -> None:
        node = top.call.function.statements.get(number)
        if top.visit and (node is top.visit.node if node else number == top.visit.number or top.call.function.node):
            self._look_for_a_mistake(top.frame)
            return
        self._end_statement(top, number)
        if len(self.trace.visits) >= MAX_VISITS:
            self.give_up(f"This step runs more than {MAX_VISITS:,} statements, so only the first ones are shown.")
            return
        top.visit = Visit(len(self.trace.visits), top.call, node.lineno if node else number, node)
        self.trace.visits.append(top.visit)
        top.call.visits.append(top.visit)
        top.evaluation = Evaluation(top.visit, top.frame, functools.partial(self._look_up, top))
        if not _is_next_round(top.call):  # a loop evaluates its collection only once
            top.evaluation.go_on()
        self._look_for_a_mistake(top.frame)

    def _end_statement(self, top: _Running, next_line: int) -> None:
        visit = top.visit
        if visit is None:
            return
        self._note_changes()
        match visit.node:
            case ast.If(test, body) | ast.While(test, body) if top.evaluation:
                if body[0].lineno > (test.end_lineno or 0):
                    visit.truth = body[0].lineno <= next_line <= (body[-1].end_lineno or 0)
                else:  # the body is on the same line
                    visit.truth = top.evaluation.truth_of(test)
            case ast.For(target, source, body) if body[0].lineno <= next_line <= (body[-1].end_lineno or 0):
                first = next(each for each in reversed(top.call.visits) if each.node is visit.node and each.seen)
                self._bind(
                    top, target, None, first.seen.get(source, [None])[-1] if isinstance(source, _COPIES) else None
                )
            case ast.Assign([target, *_], value) | ast.AnnAssign(target, _, value) if top.evaluation:
                self._bind(top, target, value)
            case ast.AugAssign(target) if top.evaluation:
                self._bind(top, target, None)

    def _bind(self, top: _Running, target: ast.expr, source: ast.expr | None, items: Seen | None = None) -> None:
        """Note where the new values of some variables come from. A mere copy keeps the origin of what it copies."""
        assert top.visit
        if isinstance(target, ast.Tuple) and isinstance(source, ast.Tuple) and len(target.elts) == len(source.elts):
            for part, its_source in zip(target.elts, source.elts, strict=True):
                self._bind(top, part, its_source)
            return
        self._note_a_field_that_stays(top, target)
        given = top.evaluation.known(source) if top.evaluation else None
        for name, _ in unpacked(target, UNKNOWN):
            value = top.frame.f_locals.get(name, UNKNOWN)
            seen = Seen(value, shown(value), (items and items.origin) or Origin("variable", name, top.visit))
            if given and isinstance(target, ast.Name):
                is_passed_on = isinstance(source, _COPIES) or (given.origin and given.origin.kind == "result")
                seen = replace(given) if is_passed_on and given.origin and given.value is value else seen
                seen.parts = given.parts
            top.call.variables[name] = seen
            top.visit.results[name] = seen.text

    def _result(self, top: _Running, value: Any) -> Seen:
        visit = top.visit
        if not (visit and top.evaluation and isinstance(visit.node, ast.Return | None)):
            return Seen(value, shown(value), Origin("result", top.call.function.name, visit))
        if value is not None:
            visit.results["returns"] = shown(value)
        given = top.evaluation.known(visit.node.value) if visit.node else None
        origin = Origin("result", top.call.function.name, visit)
        function = top.call.function.node
        if function and function.decorator_list and len(top.call.visits) == 1:  # a property stands for what it reads
            origins = (each.origin for seen in visit.seen.values() for each in seen)
            origin = next(filter(None, origins), origin)
        return Seen(value, shown(value), origin, parts=given.parts if given else None)

    # Fields

    def _note_changes(self) -> None:
        if self._stack and (top := self._stack[-1]).fields and top.visit:
            changes = top.fields.changes()
            if changes and not top.call.function.is_students:  # the engine only copies what a page has changed
                pages = {each for each in self._pages_calls if top.visit in each.callers()}
                copied = {change.key for call in pages for visit in call.visits for change in visit.changes}
                changes = [change for change in changes if change.key not in copied]
            top.visit.changes += (change._replace(moment=next(self._moments)) for change in changes)

    def _note_a_field_that_stays(self, top: _Running, target: ast.expr) -> None:
        if not (top.fields and top.evaluation and top.visit and top.visit.node and not top.visit.changes):
            return
        part = top.evaluation.known(target.slice) if isinstance(target, ast.Subscript) else None
        match target.value if isinstance(target, ast.Subscript) else target:
            case ast.Attribute(ast.Name(owner), name) if top.frame.f_locals.get(owner) is top.fields.server:
                key = f"{name}[{part.value}]" if part and type(part.value) in (int, str) else name
                if type(value := top.fields.values.get(key, ...)) in (int, str, bool, type(None)) and shown(value):
                    top.visit.results[f"self.{key}"] = f"stays {shown(value)}"

    def _look_up(self, top: _Running, seen: Seen, owner: Seen, part: str) -> None:
        """Find out where a part of the server, of the message or of another value comes from."""
        seen.origin = seen.origin or owner.origin
        if owner.path == "m":
            seen.origin = Origin("message", part[1:])
        if not (owner.path.startswith("self") and top.fields):
            return
        if owner.path == "self.log" and owner.value is not attribute_of(top.fields.server, "log"):
            return  # a variable has kept an earlier log
        seen.path = owner.path + part
        key, values = key_of(seen.path.removeprefix("self.")), top.fields.values
        if group := top.fields.group(key):
            seen.text = seen.text or shown(group)  # such as the engine's method `match_index`
        is_entry = key.startswith("log[") and key[4:-1].isdecimal()
        # A variable may still have an old record of a peer, from before the field changed.
        is_current = key in values and (type(seen.value) is not int or key == "log" or values[key] == seen.value)
        if group or is_entry or is_current:
            seen.origin = Origin("field", key, self.trace.last_writer(key))

    # Mistakes in Python

    @_safely
    def _on_inner_line(self, frame: FrameType, kind: str, _: Any) -> Any:
        if kind == "line":
            self._look_for_a_mistake(frame)
        return self._on_inner_line

    def _look_for_a_mistake(self, frame: FrameType) -> None:
        visit = self._stack[-1].visit if self._stack else None
        if visit is None or visit.slip or self._with_ours or not visit.call.function.is_students:
            return
        self._looks[frame.f_code, frame.f_lineno] += 1
        if self._looks[frame.f_code, frame.f_lineno] <= _MAX_LOOKS:
            with suppress(Exception):  # no object of a student, however odd, may keep the lines from being shown
                visit.slip = mistake_in(Line(frame, frame.f_lineno))


def _tell_its_layers(call: Call) -> None:
    """Let the layers that have passed on a call of this name know which method has got it."""
    layers = _layers_above(call)
    while layers and layers[-1].function.name != call.function.name:
        layers.pop()
    for layer in layers:
        layer.wraps = call


def _layers_above(call: Call) -> list[Call]:
    callers = (visit.call for visit in call.callers())
    return list(itertools.takewhile(lambda each: each.function.is_in_a_layer, callers))


def _is_a_layers_send(call: Call) -> bool:
    return call.function.name == "send" and call.function.is_in_a_layer


def _is_server(thing: object, top: _Running | None) -> bool:
    """A student's own record of a vote may have a `current_term`, too. But no handler is a method of that."""
    return top is None or not top.call.function.is_students or issubclass(type(thing), Core)


def _is_next_round(call: Call) -> bool:
    *earlier, visit = call.visits
    loop = visit.node
    return isinstance(loop, ast.For) and bool(earlier) and loop.lineno < earlier[-1].number <= (loop.end_lineno or 0)


def _name_of(site: ast.expr) -> str:
    called = site.func if isinstance(site, ast.Call) else site
    return getattr(called, "attr", None) or getattr(called, "id", "")


@functools.lru_cache(maxsize=1024)
def _ends_in(code: CodeType) -> list[tuple[int | None, int | None]]:
    """Return for each instruction where its expression ends."""
    return [(line, column) for _, line, _, column in code.co_positions()]


def _error_in_words(error: BaseException) -> str:
    """Name an exception. Those of a student's own classes could run the student's code to describe themselves."""
    kind = type(error)
    has_plain_text = kind.__module__ == "builtins" and all(type(each) in (str, int) for each in error.args)
    return f"{kind.__name__}: {error}"[:200] if has_plain_text else kind.__name__
