"""Turn a recording into a `Trace`, when somebody looks. This runs none of the recorded code."""

import ast
import functools
import itertools
from dataclasses import dataclass, field
from typing import Any

from raft_lab.guard.tracing import recording as marks
from raft_lab.guard.tracing.disclosure import Disclosure, disclosure_of
from raft_lab.guard.tracing.fields import ATOMS, key_of
from raft_lab.guard.tracing.kept import text_of
from raft_lab.guard.tracing.origins import (
    KnownFields,
    arguments_of,
    is_the_same,
    latest,
    like,
    look_up,
    name_called_by,
    origin_of_a_call,
    part_read_by,
    parts_given,
    seen_of,
)
from raft_lab.guard.tracing.recording import Recording
from raft_lab.guard.tracing.rewriting import variables_in
from raft_lab.guard.tracing.sites import Site, SiteKind
from raft_lab.guard.tracing.source import Function, last_line_of, own_parts
from raft_lab.guard.tracing.trace import Call, Origin, Seen, Sending, Trace, Visit
from raft_lab.guard.tracing.watching import Update
from raft_lab.raft.core import Core

_ACTIONS = ("send", "apply", "redirect", "answer", "reset_election_timer")
_COPIES = (ast.Name, ast.Attribute, ast.Subscript)


def trace_from(recording: Recording, message: str = "") -> Trace:
    """Return the calls, lines and values of a recording. `message` names the class of the message that arrived."""
    builder = TraceBuilder(message)
    builder.add(recording)
    return builder.trace


@dataclass(eq=False)
class _Running:
    """A call that has not ended.

    Attributes:
        call: the call.
        fields: those of the server that it works on, or None.
        visit: its present line.
        visits: the latest visit of each of its statements.
        writers: the line that has last given each variable a value, or called one of its methods.
        untried: the cases of its latest `match` that Python has not come to yet.
        before: during a line such as `self.count += 1`, the moment and the values of the fields at its beginning.
        is_loop_new: whether its present line is a `for` that has had no round yet.
        has_failed: whether an error has left it.
    """

    call: Call
    fields: KnownFields | None
    visit: Visit | None = None
    visits: dict[ast.stmt, Visit] = field(default_factory=dict)
    writers: dict[str, Visit] = field(default_factory=dict)
    untried: list[ast.stmt] = field(default_factory=list)
    before: tuple[int, dict[str, Any]] | None = None
    is_loop_new: bool = False
    has_failed: bool = False


class TraceBuilder:
    """Builds a trace from one recording, or from one for each turn of a generator.

    Args:
        message: the name of the class of the message that has arrived, or ''.

    Attributes:
        trace: the lines so far.
    """

    def __init__(self, message: str = "") -> None:
        self.trace = Trace()
        self._message = message
        self._moment = 0
        self._stack: list[_Running] = []
        self._generators: dict[int, _Running] = {}
        self._last_in: dict[ast.stmt, _Running] = {}
        self._servers: list[KnownFields] = []
        self._next_server: KnownFields | None = None
        self._new: _Running | None = None  # the call that the previous report has begun
        self._returned: tuple[Call, Seen | None] | None = None  # and the one that it has ended
        self._pages_calls: list[Call] = []

    def add(self, recording: Recording) -> list[Visit]:
        """Add a recording to the trace, and return the visits that begin in it."""
        first = len(self.trace.visits)
        self._stack, self._servers = [], []
        for reporter, values in recording.reports():
            self._moment += 1
            if isinstance(reporter, str):
                self._take_mark(reporter, values[0])
            else:
                self._take(reporter, values)
        self.trace.obstacle = self.trace.obstacle or recording.obstacle
        self.trace.is_cut_short |= recording.is_cut_short
        return self.trace.visits[first:]

    @property
    def _top(self) -> _Running | None:
        return self._stack[-1] if self._stack else None

    def _take_mark(self, mark: str, value: Any) -> None:
        visit = self._stack[-1].visit if self._stack else None
        match mark:
            case marks.FIELDS:
                self._servers.append(KnownFields(*value))
            case marks.SERVER:
                self._next_server = self._servers[value]
            case marks.OUTSIDE if self._next_server:
                list(self._next_server.take(value, self._moment))
            case marks.UPDATE:
                self._note_changes(value)
            case marks.PAUSED if self._generators.get(value) in self._stack:
                del self._stack[self._stack.index(self._generators[value]) :]
            case marks.PRINTED if visit:
                visit.printed += value
            case marks.SLIP if visit:
                visit.slip = visit.slip or value

    def _take(self, site: Site, values: tuple[Any, ...]) -> None:
        new, self._new = self._new, None
        if site.function.is_plumbing:
            if site.kind is SiteKind.CALL:
                self._note_plumbing(site, values)
        elif site.kind is SiteKind.CALL:
            self._enter(site, values)
        elif site.kind is SiteKind.RESUME:
            self._resume(site, values[0], new)
        elif running := self._running_at(site):
            returned, self._returned = self._returned, None
            if site.kind in (SiteKind.VALUE, SiteKind.TEST):
                self._read(running, site, values[0], returned)
            else:
                self._go_on(running, site, values)

    def _go_on(self, running: _Running, site: Site, values: tuple[Any, ...]) -> None:
        match site.kind:
            case SiteKind.STATEMENT:
                self._begin(running, site.statement, site)
            case SiteKind.BIND:
                self._bind(running, site, values)
            case SiteKind.CASE:
                self._try_cases(running, site, values)
            case SiteKind.ERROR:
                _note_error(running, site, *values[0])
            case SiteKind.PAUSE:
                self._stack.pop()
            case SiteKind.LEAVE:
                self._leave(running)

    def _running_at(self, site: Site) -> _Running | None:
        """Return the call in which a site has reported. A lambda may run below other calls, or after its own."""
        for depth, running in reversed(list(enumerate(self._stack))):
            if running.call.function is site.function and not site.is_deferred:
                del self._stack[depth + 1 :]  # generators that have paused
                return running
            if site.is_deferred and site.statement in running.visits:
                return running
        return self._last_in.get(site.statement) if site.is_deferred else None

    # Calls

    def _push(self, function: Function) -> _Running:
        top = self._top
        caller = top.visit if top else None
        is_withheld = not function.is_students and (
            (caller is not None and caller.call.is_withheld) or disclosure_of(function.code) is Disclosure.WITHHELD
        )
        fields, self._next_server = self._next_server or (top.fields if top else None), None
        self._stack.append(running := _Running(Call(function, caller, is_withheld), fields))
        return running

    def _enter(self, site: Site, values: tuple[Any, ...]) -> None:
        running = self._new = self._push(site.function)
        call, self._returned = running.call, None
        _tell_its_layers(call)
        self.trace.calls.append(call)
        parameters = dict(zip(site.names, map(seen_of, values), strict=True))
        given = _given_to(call, parameters)
        for name, seen in parameters.items():
            call.variables[name] = self._parameter(name, seen, given.get(name), call.caller)
            call.arguments[name] = call.variables[name].text
        running.writers = dict.fromkeys(site.names, call.caller) if call.caller else {}
        server = next((each.kind for each in parameters.values() if each.path == "self"), Core)
        is_called_by_a_page = call.caller is not None and call.caller.call in self._pages_calls
        if not issubclass(server or Core, Core) or (is_called_by_a_page and call.function.is_students):
            self._pages_calls.append(call)
        if call.caller and _is_a_layers_send(call) and not _is_a_layers_send(call.caller.call):
            self._note_sending(call.caller, values[1])
            call.caller.actions.append("send")

    def _parameter(self, name: str, seen: Seen, given: Seen | None, caller: Visit | None) -> Seen:
        if seen.path == "self":
            return seen
        if given and (given.origin or given.path == "m"):
            return like(seen, given)
        seen.parts = given.parts if given else None
        if self._message and seen.kind and seen.kind.__name__ == self._message and not seen.parts:
            seen.origin, seen.path = Origin("message", "src"), "m"
        elif caller:
            seen.origin = Origin("variable", name, caller)
        elif self._message and seen.kind is str:  # a page gets the sender beside the message
            seen.origin = Origin("message", "src")
        return seen

    def _resume(self, site: Site, generator: int, new: _Running | None) -> None:
        if new:
            self._generators[generator] = new
        elif (known := self._generators.get(generator)) and known.call.function is site.function:
            self._stack.append(known)
        else:  # it has begun before the recording
            self._generators[generator] = self._push(site.function)

    def _leave(self, running: _Running) -> None:
        self._end_statement(running)
        self._stack.pop()
        visit = running.visit
        if running.has_failed:
            return
        returns = visit.node if visit and isinstance(visit.node, ast.Return) else None
        result = latest(visit, returns.value) if visit and returns else None
        if visit and result and result.value is not None:
            visit.results["returns"] = result.text
        if visit and returns and running.call.caller:
            running.call.caller.sources.append(visit)
        self._returned = running.call, result

    def _note_plumbing(self, site: Site, values: tuple[Any, ...]) -> None:
        visit = self._stack[-1].visit if self._stack else None
        if visit and site.function.is_unwritten:  # it is not shown, but stands for a handler
            stand_in = Call(site.function, visit)
            for layer in _layers_above(stand_in):
                layer.wraps = layer.wraps or stand_in
        elif visit and not _is_a_layers_send(visit.call):
            self._note_sending(visit, values[1])

    def _note_sending(self, visit: Visit, message: Any) -> None:
        """Note a message for the line that has sent it, and not again for a layer that passes it on."""
        node = _awaited_in(visit, "send")
        sent = latest(visit, node.args[-1]) if node and node.args else None
        self.trace.sendings.append(Sending(message, visit, (sent and sent.parts) or {}))

    # Statements

    def _begin(self, running: _Running, node: ast.stmt, site: Site | None = None) -> Visit:
        self._end_statement(running)
        call = running.call
        if not call.visits and call not in self.trace.calls:
            self.trace.calls.append(call)
        visit = running.visit = running.visits[node] = Visit(len(self.trace.visits), call, node.lineno, node, site=site)
        self._last_in[node], running.is_loop_new = running, isinstance(node, ast.For)
        self.trace.visits.append(visit)
        call.visits.append(visit)
        match node:
            case ast.If(ast.Constant(value)) | ast.While(ast.Constant(value)):
                visit.truth = bool(value)
            case ast.Match(_, cases):
                running.untried = [call.function.headers[case] for case in cases]
            case ast.AugAssign() if running.fields:
                running.before = self._moment, dict(running.fields.values)
        return visit

    def _end_statement(self, running: _Running) -> None:
        visit, before, running.before = running.visit, running.before, None
        match visit and visit.node:
            case ast.Expr(ast.Call(ast.Attribute(ast.Name(name)))) if visit and name != "self":
                running.writers[name] = visit  # such as `votes.add(peer)`
            case ast.Assign([target, *_]) | ast.AnnAssign(target, _, ast.expr()) | ast.AugAssign(target) if visit:
                if before:
                    self._note_old_value(running, visit, target, *before)
                for part in getattr(target, "elts", [target]):
                    _note_a_field_that_stays(running, visit, part)

    def _try_cases(self, running: _Running, site: Site, values: tuple[Any, ...]) -> None:
        """A twin reports only the pattern that fits. Python has tried all those before it."""
        while running.untried:
            visit = self._begin(running, header := running.untried.pop(0))
            visit.sources += itertools.islice(
                (each for each in visit.call.visits[::-1] if type(each.node) is ast.Match), 1
            )
            if header is site.node:
                visit.fits = True
                self._bind(running, site, values)
                return
            visit.truth = visit.fits = False

    def _bind(self, running: _Running, site: Site, values: tuple[Any, ...]) -> None:
        """Note where the new values of some variables come from. A mere copy keeps the origin of what it copies."""
        node, visit = site.node, self._visit_of(running, site)
        if isinstance(node, ast.comprehension):
            items = latest(visit, node.iter)
            for name, value in zip(variables_in(node.target), values, strict=True):
                self._add_seen(visit, name, seen_of(value, items.origin if items else None))
            return
        origin = None
        if isinstance(node, ast.For):
            first = next(each for each in reversed(running.call.visits) if each.node is node and each.site)
            items = latest(first, node.iter) if isinstance(node.iter, _COPIES) else None
            origin = items.origin if items else None
            if not (running.is_loop_new and running.visit is first):
                visit = self._begin(running, node)
                visit.sources.append(first)
            running.is_loop_new = False
        if not isinstance(node, ast.Lambda):
            sources = _sources_in(node)
            for variable, value in zip(site.names, values, strict=True):
                _assign(running, visit, variable, seen_of(value, origin), sources.get(variable))

    def _visit_of(self, running: _Running, site: Site) -> Visit:
        return running.visits.get(site.statement) or self._begin(running, site.statement)

    # Values

    def _add_seen(self, visit: Visit, node: ast.AST, seen: Seen) -> Seen:
        seen.read_in, seen.moment = visit, self._moment
        visit.seen.setdefault(node, []).append(seen)
        return seen

    def _read(self, running: _Running, site: Site, value: Any, returned: tuple[Call, Seen | None] | None) -> None:
        node, visit = site.node, self._visit_of(running, site)
        if site.kind is SiteKind.TEST:
            has_a_value = node in visit.seen and visit.seen[node][-1].truth is None  # as in `if votes:`
            seen = visit.seen[node][-1] if has_a_value else self._add_seen(visit, node, seen_of(value))
            seen.truth, seen.site = value, seen.site or site
            if node is getattr(visit.node, "test", None) and not isinstance(visit.node, ast.Assert):
                visit.truth = value
            return
        seen = seen_of(value)
        seen.site, seen.moment = site, self._moment
        if isinstance(node, ast.Name):
            seen = _with_the_origin_of_a_variable(running, visit, site, seen)
        elif isinstance(node, ast.Call | ast.Attribute | ast.Subscript):
            self._find_origin(running, visit, node, seen, returned)
        elif isinstance(node, ast.IfExp) and (test := latest(visit, node.test)) and test.truth is not None:
            chosen = latest(visit, node.body if test.truth else node.orelse)
            seen = like(seen, chosen) if chosen else seen
        self._add_seen(visit, node, seen)
        if isinstance(node, ast.NamedExpr):
            _assign(running, visit, node.target.id, seen_of(value), node.value)

    def _find_origin(
        self, running: _Running, visit: Visit, node: ast.expr, seen: Seen, returned: tuple[Call, Seen | None] | None
    ) -> None:
        name = name_called_by(node)
        if returned and returned[0].function.name == name and (not returned[1] or is_the_same(seen, returned[1])):
            seen.origin, seen.parts = _origin_of_the_result(returned[0]), returned[1].parts if returned[1] else None
        elif isinstance(node, ast.Call):
            seen.parts = parts_given(node, seen.kind, visit)
            if name in _ACTIONS and _is_asked_of_the_lab(node, visit) and not _is_a_layers_send(visit.call):
                visit.actions.append(name)
        if (part := part_read_by(node, visit)) and (key := look_up(seen, *part, running.fields)) and running.fields:
            writer = self.trace.last_writer(key, before=running.fields.replacement_after(seen))
            seen.origin = Origin("field", key, writer)
            visit.sources += [writer] if writer and writer is not visit else []
        elif isinstance(node, ast.Call) and seen.origin is None and seen.parts is None:
            seen.origin = origin_of_a_call(node, visit)

    # Fields

    def _note_changes(self, update: Update) -> None:
        top = self._top
        if top is None or top.fields is None:
            return
        changes = list(top.fields.take(update, self._moment))
        if top.visit and not top.call.function.is_students:  # the engine only copies what a page has changed
            pages = (each for each in self._pages_calls if top.visit in each.callers())
            copied = {change.key for call in pages for visit in call.visits for change in visit.changes}
            changes = [change for change in changes if change.key not in copied]
        if top.visit:
            top.visit.changes += changes

    def _note_old_value(
        self, running: _Running, visit: Visit, target: ast.expr, moment: int, values: dict[str, Any]
    ) -> None:
        """Python reads the target of `self.count += 1` where no twin can report it. But a field's value is known."""
        key = _key_of_the_target(running, visit, target)
        if key in values and not any(isinstance(part, ast.Call) for part in ast.walk(target)):
            writer = self.trace.last_writer(key, before=moment)
            seen = self._add_seen(visit, target, seen_of(values[key], Origin("field", key, writer)))
            seen.path, seen.moment = f"self.{key}", moment
            visit.sources += filter(None, [writer])


def _key_of_the_target(running: _Running, visit: Visit, target: ast.expr) -> str:
    """Return the key of the field that a statement assigns, or ''."""
    owner, part = part_read_by(target, visit) or (None, "")
    if not (running.fields and owner and owner.path.startswith("self")):
        return ""
    is_stale = owner.path != "self" and running.fields.replacement_after(owner) is not None
    return "" if is_stale else key_of((owner.path + part).removeprefix("self."))


def _note_a_field_that_stays(running: _Running, visit: Visit, target: ast.expr) -> None:
    if running.fields and not (visit.changes or visit.has_failed):
        key = _key_of_the_target(running, visit, target)
        if type(value := running.fields.values.get(key, ...)) in ATOMS and text_of(value):
            visit.results[f"self.{key}"] = f"stays {text_of(value)}"


def _note_error(running: _Running, site: Site, words: str, line: int | None) -> None:
    number = (line or 0) + site.function.offset
    there = (
        each for each in reversed(running.call.visits) if each.node and each.number <= number <= last_line_of(each.node)
    )
    if visit := next(there, running.visit):
        visit.error, visit.has_failed = visit.error or words, True
    running.has_failed = site.statement is site.function.node


def _with_the_origin_of_a_variable(running: _Running, visit: Visit, site: Site, seen: Seen) -> Seen:
    name = name_called_by(site.node)
    if site.bound_by:
        known = latest(visit, site.bound_by)
    else:
        known = running.call.variables.get(name)
        if (writer := running.writers.get(name)) and writer is not visit:
            visit.sources.append(writer)
    return like(seen, known) if known and is_the_same(seen, known) and seen.path != "self" else seen


def _assign(running: _Running, visit: Visit, name: str, seen: Seen, source: ast.expr | None) -> None:
    seen.origin = seen.origin or Origin("variable", name, visit)
    if (given := latest(visit, source)) and is_the_same(seen, given) and seen.path != "self":
        is_a_slice = isinstance(getattr(source, "slice", None), ast.Slice)
        is_passed_on = (isinstance(source, _COPIES) and not is_a_slice) or (
            given.origin and given.origin.kind == "result"
        )
        seen = like(seen, given) if is_passed_on and given.origin else seen
        seen.parts = given.parts
    running.call.variables[name], running.writers[name] = seen, visit
    visit.results[name] = seen.text


def _sources_in(node: ast.AST) -> dict[str, ast.expr]:
    """Return the expression whose value an assignment gives to each variable, where there is one."""
    match node:
        case ast.Assign([ast.Tuple(targets)], ast.Tuple(values)) if len(targets) == len(values):
            return {one.id: value for one, value in zip(targets, values, strict=True) if isinstance(one, ast.Name)}
        case ast.Assign(targets, value):
            return {one.id: value for one in targets if isinstance(one, ast.Name)}
        case ast.AnnAssign(ast.Name(name), _, ast.expr() as value):
            return {name: value}
    return {}


def _origin_of_the_result(call: Call) -> Origin:
    visit = next(reversed(call.visits), None)
    origin = Origin("result", call.function.name, visit)
    node = call.function.node
    if visit and node and node.decorator_list and len(call.visits) == 1:  # a property stands for what it reads
        return next((each.origin for seen in visit.seen.values() for each in seen if each.origin), origin)
    return origin


def _given_to(call: Call, parameters: dict[str, Seen]) -> dict[str, Seen]:
    """Return what the caller has given for each parameter, if it has called this function by its name."""
    node = _awaited_in(call.caller, call.function.name) if call.caller else None
    if not (node and call.caller):
        return {}
    names = tuple(parameters)
    is_bound = names[:1] == ("self",) and isinstance(node.func, ast.Attribute)
    given = arguments_of(node, names[is_bound:], call.caller)
    return {name: seen for name, seen in given.items() if name in parameters and is_the_same(parameters[name], seen)}


def _awaited_in(visit: Visit, name: str) -> ast.Call | None:
    """Return the call of this name that a line is making: the one whose arguments it has just worked out."""

    def last_moment(node: ast.AST) -> int:
        return max((visit.seen[part][-1].moment for part in ast.walk(node) if part in visit.seen), default=0)

    def has_returned(node: ast.Call) -> bool:
        return node in visit.seen and visit.seen[node][-1].moment == last_moment(node)

    calls = _calls_in(visit.node, name)
    if len(calls) == 1:
        return calls[0]
    return max(itertools.filterfalse(has_returned, calls), key=last_moment, default=None)


@functools.lru_cache(maxsize=4096)
def _calls_in(statement: ast.stmt, name: str) -> list[ast.Call]:
    """Return the calls of a name in a statement, the inner ones first."""
    calls = [each for each in own_parts(statement) if isinstance(each, ast.Call) and name_called_by(each) == name]
    return sorted(calls, key=lambda each: (each.end_lineno, each.end_col_offset))


def _is_asked_of_the_lab(node: ast.Call, visit: Visit) -> bool:
    owner = getattr(node.func, "value", None)
    seen = latest(visit, owner)
    return seen is not None and (
        seen.path == "self" or seen.kind is super or getattr(seen.kind, "__name__", "") == "Host"
    )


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
