"""A trace as text: each line once, beside its values and what it printed."""

import ast
import textwrap
from collections import defaultdict
from collections.abc import Callable, Collection, Container, Iterable, Iterator, Mapping, Sequence
from itertools import groupby
from traceback import walk_stack
from types import CodeType, FrameType
from typing import Any, NamedTuple

from raft_lab.base.showing import print_lines
from raft_lab.base.words import exact_seconds
from raft_lab.guard.tracing.disclosure import Disclosure, disclosure_of
from raft_lab.guard.tracing.evidence import is_worth_showing, values_of
from raft_lab.guard.tracing.source import Function, last_line_of
from raft_lab.guard.tracing.trace import Call, Trace, Visit, net_changes
from raft_lab.guard.tracing.tracer import traced

SKIPPED = "did not run"
NUMBER_WIDTH = 5  # characters, with the gap after them
_MAX_PRINTED_CHARS = 300  # of a line
_MAX_ROUNDS = 4  # of a loop, whose values are shown
_MAX_SKIPPED = 5  # lines in a row


class CodeLine(NamedTuple):
    """A line that ran in a step.

    Attributes:
        number: its number in the cell or file. It is 0 for a whole method of ours whose code is not shown.
        function: the function that contains it. One of a layer around the handler also names its class.
        text: its code, with the indentation; or '' if Python does not have the source.
        effects: the fields that it changed, and what it asked the host to do.
        values: the values that it read, and after an arrow those that it set or returned; or ''.
        printed: what it printed, or ''.
        slip: why it cannot do what it seems to do, such as a method that is not called; or ''.
        skipped: the code of the lines that follow it, but did not run.
    """

    number: int
    function: str
    text: str
    effects: tuple[str, ...] = ()
    values: str = ""
    printed: str = ""
    slip: str = ""
    skipped: tuple[str, ...] = ()

    def __str__(self) -> str:
        place = f"line {self.number} of {self.function}" if self.number else self.function
        return f"{place}: {self.text.strip()}" if self.text else place

    def _repr_pretty_(self, printer: Any, _is_cycle: bool) -> None:
        print_lines(printer, list(_rows([self])))


class Lines(tuple[CodeLine, ...]):
    """The lines that ran in a step, function by function. It prints as a listing.

    Attributes:
        obstacle: why some or all lines are missing, as a sentence; or ''.
    """

    obstacle = ""

    def __str__(self) -> str:
        return "\n".join([*_rows(self), *filter(None, [self.obstacle])])

    __repr__ = __str__

    def _repr_pretty_(self, printer: Any, _is_cycle: bool) -> None:
        print_lines(printer, str(self).splitlines())


def lines_run(
    step: Callable[[], object],
    handlers: tuple[str, ...] = ("",),
    last_call: bool = False,
    times: Iterable[str] = (),
    within: CodeType | None = None,
) -> Lines:
    """Call `step`, and return the student's lines that it runs.

    Args:
        step: it may fail. If it never ends, the limit on its work must stop it.
        handlers: how the names of the functions begin whose calls count. What they call counts, too.
        last_call: whether only the last of these calls counts.
        times: the names whose values are microseconds. They are also shown in seconds.
        within: only calls made while this code runs count. That keeps the lines of a lecturer's own check out.
    """

    def is_handler(frame: FrameType) -> bool:
        is_inside = within is None or any(caller.f_code is within for caller, _ in walk_stack(frame))
        return is_inside and frame.f_code.co_name.startswith(handlers)

    return lines_of(traced(step, is_handler, with_ours=False, only_the_last=last_call), times)


def lines_of(trace: Trace, times: Iterable[str] = ()) -> Lines:
    """Return each line of a trace once. Of our answers to tasks, return only the names and the effects.

    The engine's layers come last, and only if they have changed something.
    """
    times = set(times).difference(*(visit.results for visit in trace.visits))  # these may have another unit by now
    hidden = {call for call in trace.calls if is_hidden(call)}
    functions: dict[Function, list[Call]] = defaultdict(list)
    for call in trace.calls:
        if _is_listed(call, hidden, trace):
            functions[call.function].append(call)
    found: list[CodeLine] = []
    of_layers: list[CodeLine] = []
    for function, calls in functions.items():
        if any(call in hidden for call in calls):
            own = [_only_effects(function, [visit for call in calls for visit in trace.inside(call)])]
        else:
            own = list(_lines_in(function, [visit for call in calls for visit in call.visits], times))
        if all(_is_beside_a_handler(call, hidden) for call in calls):
            of_layers += (line._replace(function=function.code.co_qualname) for line in own)
        else:
            found += own
    lines = Lines([*found, *of_layers])
    lines.obstacle = trace.obstacle
    return lines


def _is_listed(call: Call, hidden: Container[Call], trace: Trace) -> bool:
    if call.function.is_students:
        return True
    if call not in hidden:
        return is_worth_showing(call)
    if call.caller and call.caller.call in hidden:
        return False
    if _is_beside_a_handler(call, hidden):
        return bool(_effects_of(trace.inside(call)))
    return is_worth_showing(call.wraps or call)


def _is_beside_a_handler(call: Call, hidden: Container[Call]) -> bool:
    """Return whether a call is a layer's. Around a hidden answer of ours, a hidden layer stands for that answer."""
    return call.is_layer and not (call in hidden and call.wraps in hidden)


def is_hidden(call: Call) -> bool:
    """Return whether text leaves out the lines of a call. It cannot be folded, so it omits what the workbench folds."""
    ours = call.ours_up_to_the_student()
    return any(one.is_withheld or disclosure_of(one.function.code) != Disclosure.OPEN for one in ours)


def _only_effects(function: Function, visits: list[Visit]) -> CodeLine:
    changes = "; ".join(f"{change.key} = {change.new}" for change in net_changes(visits) if change.new)
    return CodeLine(0, function.name, "(Raft’s own code)", _effects_of(visits), f"→ {changes}" if changes else "")


def _effects_of(visits: list[Visit]) -> tuple[str, ...]:
    fields = (change.key.partition("[")[0].partition(".")[0] for visit in visits for change in visit.changes)
    return tuple(sorted({*fields, *(action for visit in visits for action in visit.actions)}))


def _lines_in(function: Function, all_visits: list[Visit], times: Container[str]) -> Iterator[CodeLine]:
    statements: dict[int, list[Visit]] = defaultdict(list)
    for visit in all_visits:
        statements[visit.number].append(visit)
    for first, visits in sorted(statements.items()):
        node = visits[0].node
        if isinstance(node, ast.For):  # its last visit only ends the loop
            visits = [visit for visit in visits if visit.results or visit.seen] or visits
        last = last_line_of(node) if node else first
        for number in range(first, last + 1):
            read = [_read_in(visit, number, times) for visit in visits]
            line = CodeLine(number, function.name, function.text(number), values=_in_words(read))
            line = _with_results(line, visits) if number == first else line
            yield line._replace(skipped=_skipped_after(function, last, statements) if number == last else ())


def _read_in(visit: Visit, number: int, times: Container[str]) -> dict[str, str]:
    values: dict[str, str] = {}
    for node, seen in values_of(visit, only_deciding=False):
        if node.lineno == number:
            name, text = ast.unparse(node), seen.text
            text += f" ({exact_seconds(seen.value)} s)" if name in times and type(seen.value) is int else ""
            values[name] = f"{values[name]}, then {text}" if name in values else text
    return values


def _with_results(line: CodeLine, visits: list[Visit]) -> CodeLine:
    changes = ({f"self.{change.key}": change.new for change in visit.changes if change.new} for visit in visits)
    results = _in_words([visit.results | changed for visit, changed in zip(visits, changes, strict=True)])
    printed = "".join(visit.printed for visit in visits).rstrip()
    return line._replace(
        effects=_effects_of(visits),
        values=f"{line.values} → {results}".strip() if results else line.values,
        printed=printed if len(printed) <= _MAX_PRINTED_CHARS else f"…{printed[-_MAX_PRINTED_CHARS:]}",
        slip=next((visit.slip for visit in visits if visit.slip), ""),
    )


def _skipped_after(function: Function, line: int, ran: Collection[int]) -> tuple[str, ...]:
    """Return the lines between a line and the next one that ran, if a branch has left them out."""
    between = range(line + 1, min((number for number in ran if number > line), default=0))
    skipped = [
        function.text(number)
        for number in between
        if number in function.statements or function.text(number).strip() == "else:"
    ]
    while skipped and skipped[-1].strip() in ("else:", ""):  # that branch did run
        skipped.pop()
    return tuple(skipped)


def _in_words(rounds: Sequence[Mapping[str, str]]) -> str:
    """Return the values in the last rounds of a loop, as in "term = 1; peer = 'S2', then 'S3'"."""
    parts = []
    for name in dict.fromkeys(name for values in rounds for name in values):
        values = [values[name] or "…" for values in rounds if name in values]
        if len(values) > _MAX_ROUNDS and len(set(values)) > 1:
            values = ["…", *values[-_MAX_ROUNDS:]]
        else:
            while len(values) > 1 and values[-1] == values[-2]:
                values.pop()
        if set(values) - {"…"}:
            is_a_verb = name == "returns" or values[0].startswith("stays ")
            parts.append(f"{name}{' ' if is_a_verb else ' = '}{', then '.join(values)}")
    return "; ".join(parts)


def listing_as_text(title: str, code: Sequence[CodeLine]) -> str:
    """Return some lines below a title, or '' if there are none."""
    return f"{title}:\n" + textwrap.indent("\n".join(_rows(code)), "  ") if code else ""


def _rows(code: Sequence[CodeLine]) -> Iterator[str]:
    margin = " " * (NUMBER_WIDTH + 2)
    for function, lines in by_function(code):
        yield function
        for line in lines:
            yield f"  {line.number or '':<{NUMBER_WIDTH}}{line.text}{'  # ' if line.values else ''}{line.values}"
            yield from (f"{margin}prints: {printed}" for printed in line.printed.splitlines())
            yield from (f"{margin}{text}  # {SKIPPED}" for text in line.skipped)


def by_function(code: Sequence[CodeLine]) -> Iterator[tuple[str, list[CodeLine]]]:
    """Yield each function's name and lines, without the indentation that they share."""
    for function, group in groupby(code, key=lambda line: line.function):
        lines = list(group)
        indent = min((indent_of(text) for line in lines for text in (line.text, *line.skipped) if text), default=0)
        yield function, [_unindented(line, indent) for line in lines]


def _unindented(line: CodeLine, indent: int) -> CodeLine:
    skipped = [text[indent:] for text in line.skipped]
    if len(skipped) > _MAX_SKIPPED:
        skipped[_MAX_SKIPPED - 1 :] = [" " * indent_of(skipped[_MAX_SKIPPED - 1]) + "…"]
    return line._replace(text=line.text[indent:], skipped=tuple(skipped))


def indent_of(text: str) -> int:
    """Return how many spaces a line begins with."""
    return len(text) - len(text.lstrip())
