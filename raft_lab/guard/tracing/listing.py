"""A trace as text: each line of a call once, beside its values and what it printed."""

import ast
import re
import sys
import textwrap
from collections import defaultdict
from collections.abc import Callable, Collection, Container, Iterable, Iterator, Sequence
from contextlib import suppress
from itertools import groupby
from traceback import walk_stack
from types import CodeType
from typing import Any, NamedTuple

from raft_lab.base.showing import print_lines
from raft_lab.base.words import exact_seconds, inflected, names
from raft_lab.guard.printing import printing_to
from raft_lab.guard.tracing.building import trace_from
from raft_lab.guard.tracing.disclosure import Disclosure, disclosure_of
from raft_lab.guard.tracing.evidence import is_worth_showing, values_of
from raft_lab.guard.tracing.recording import PrintsOf, SlipFinder, record
from raft_lab.guard.tracing.source import Case, Function, last_line_of
from raft_lab.guard.tracing.trace import Call, Seen, Trace, Visit, net_changes

SKIPPED = "did not run"
NUMBER_WIDTH = 5  # characters, with the gap after them
_MAX_PRINTED_CHARS = 300  # of a line
_MAX_ROUNDS = 5  # of a loop, whose values are shown
_MAX_CALLS = 6  # of a function, whose lines are shown
_MAX_CHARS_OF_VALUES = 180  # in one row of text
_MAX_SKIPPED = 5  # lines in a row; of further ones, only those that open a branch are shown
_BRANCH = re.compile(r"\s*(else|elif|case|except|finally)\b.*:")


class CodeLine(NamedTuple):
    """A line that ran in a step.

    Attributes:
        number: its number in the cell or file. It is 0 for a whole method of ours whose code is not shown, and for
            a notice that lines are missing.
        function: the function that contains it. One of a layer around the handler also names its class.
        text: its code, with the indentation; or '' if Python does not have the source.
        effects: the fields that it changed, and what it asked the host to do.
        values: the values that it read, and after an arrow those that it set or returned; or ''.
        printed: what it printed, or ''.
        slip: why it cannot do what it seems to do, such as a method that is not called; or ''.
        skipped: the code of the lines that follow it, but did not run.
        call: if its function did different things in several calls, which this is, as in "call 2 of 3"; or ''.
    """

    number: int
    function: str
    text: str
    effects: tuple[str, ...] = ()
    values: str = ""
    printed: str = ""
    slip: str = ""
    skipped: tuple[str, ...] = ()
    call: str = ""

    def __str__(self) -> str:
        place = f"line {self.number} of {self.function}" if self.number else self.function
        return f"{place}: {self.text.strip()}" if self.text else place

    def _repr_pretty_(self, printer: Any, _is_cycle: bool) -> None:
        print_lines(printer, list(_rows([self])))


class Lines(tuple[CodeLine, ...]):
    """The lines that ran in a step, function by function. It prints as a listing.

    Attributes:
        obstacle: why some or all lines are missing, or that your code had to be repeated, as a sentence; or ''.
        is_repeated: whether the step was repeated to get these lines. That is usual for our own classes.
    """

    obstacle = ""
    is_repeated = False

    def __str__(self) -> str:
        return "\n".join([*_rows(self), *filter(None, [self.obstacle])])

    __repr__ = __str__

    def _repr_pretty_(self, printer: Any, _is_cycle: bool) -> None:
        print_lines(printer, str(self).splitlines())


def lines_run(
    step: Callable[[], object],
    definition: Any,
    handlers: tuple[str, ...] = ("",),
    last_call: bool = False,
    times: Iterable[str] = (),
    within: CodeType | None = None,
) -> Lines:
    """Call `step`, and return the student's lines that it runs. If some are missing, a last one says why.

    Args:
        step: it may fail. If it never ends, the limit on its work must stop it.
        definition: the student's class or function.
        handlers: how the names of the functions begin whose calls count. What they call counts, too.
        last_call: whether only the last of these calls counts.
        times: the names whose values are microseconds. They are also shown in seconds.
        within: only calls made while this code runs count. That keeps the lines of a lecturer's own check out.
    """

    def is_handler(function: Function) -> bool:
        is_inside = within is None or any(frame.f_code is within for frame, _ in walk_stack(sys._getframe()))
        return is_inside and function.name.startswith(handlers)

    recorder = SlipFinder(is_handler, only_the_last=last_call)
    with record(definition, recorder), printing_to(PrintsOf(recorder)), suppress(Exception, SystemExit):
        step()  # the check has already reported its error
    lines = lines_of(trace_from(recorder.recording()), times)
    return Lines([*lines, CodeLine(0, "", f"({lines.obstacle})")]) if lines.obstacle else lines


def lines_of(trace: Trace, times: Iterable[str] = ()) -> Lines:
    """Return the lines of each call in a trace. Of our answers to tasks, return only the names and the effects.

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
            own = _lines_of_calls(calls, times)
        if all(_is_beside_a_handler(call, hidden) for call in calls):
            of_layers += (line._replace(function=function.code.co_qualname) for line in own)
        else:
            found += own
    lines = Lines([*found, *of_layers])
    lines.obstacle, lines.is_repeated = trace.obstacle, trace.is_repeated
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


def _lines_of_calls(calls: list[Call], times: Container[str]) -> list[CodeLine]:
    """List each call of a function by itself. Calls that only work out the same result share their lines."""
    numbers: dict[tuple[tuple[CodeLine, ...], int], list[str]] = defaultdict(list)
    for number, call in enumerate(calls, start=1):
        lines = tuple(lines_in(call.function, call.visits, times))
        numbers[lines, number if any(line.effects or line.printed or line.slip for line in lines) else 0] += [
            str(number)
        ]
    if len(numbers) == 1:
        return [line for lines, _ in numbers for line in lines]
    listed = sorted(numbers, key=lambda key: key[1] > 0)[-_MAX_CALLS:]  # those with an effect, and the last ones
    found = []
    for key in (key for key in numbers if key in listed):
        same = numbers[key]
        which = f"{inflected(len(same), 'call')} {names(same)}" if len(same) <= _MAX_ROUNDS else f"{len(same)} calls"
        found += [line._replace(call=f"{which} of {len(calls)}") for line in key[0]]
    return found


def lines_in(function: Function, all_visits: list[Visit], times: Container[str] = ()) -> Iterator[CodeLine]:
    """Yield each line once that some visits of a function have run, with the values of all its rounds."""
    statements: dict[int, list[Visit]] = defaultdict(list)
    for visit in all_visits:
        statements[visit.number].append(visit)
    ran = {number: visits[0] for visits in statements.values() for number in _span_of(visits)}
    ran |= {number: ran[first.lineno] for number, first in function.openers.items() if first.lineno in statements}
    for number, first in sorted(ran.items()):
        visits = [] if number in function.openers else statements[first.number]
        read = _read_in(visits, number, times)
        line = CodeLine(number, function.name, function.text(number), values=_in_words(read))
        line = _with_results(line, visits) if number == first.number else line
        yield line._replace(skipped=_skipped_after(function, number, ran))


def _span_of(visits: list[Visit]) -> range:
    first = visits[0].number
    return range(first, max(last_line_of(visit.node) if visit.node else first for visit in visits) + 1)


def _read_in(visits: list[Visit], number: int, times: Container[str]) -> Iterator[tuple[str, str]]:
    """Yield the name and the text of each value in a line, round by round."""
    by_name: dict[str, dict[ast.expr, list[Seen]]] = defaultdict(dict)
    for node, _ in (pair for visit in visits for pair in values_of(visit, only_deciding=False)):
        if node.lineno == number and node not in by_name[name := ast.unparse(node)]:
            by_name[name][node] = [seen for visit in visits for seen in visit.seen.get(node, ())]
    for name, places in by_name.items():
        rounds = {tuple(each.text for each in values): values for values in places.values()}  # it may be written twice
        for seen in sorted((each for values in rounds.values() for each in values), key=lambda each: each.moment):
            in_seconds = f" ({exact_seconds(seen.value)} s)" if name in times and seen.kind is int else ""
            yield name, seen.text + in_seconds


def _with_results(line: CodeLine, visits: list[Visit]) -> CodeLine:
    results = _in_words([pair for visit in visits for pair in _results_of(visit).items()])
    printed = "".join(visit.printed for visit in visits).rstrip()
    return line._replace(
        effects=_effects_of(visits),
        values=f"{line.values} → {results}".strip() if results else line.values,
        printed=printed if len(printed) <= _MAX_PRINTED_CHARS else f"…{printed[-_MAX_PRINTED_CHARS:]}",
        slip=next((visit.slip for visit in visits if visit.slip), ""),
    )


def _results_of(visit: Visit) -> dict[str, str]:
    changes = {f"self.{change.key}": change.new for change in visit.changes if change.new}
    decision = decision_of(visit)
    return ({"": decision} if decision else {}) | visit.results | changes


def decision_of(visit: Visit) -> str:
    """Say what a line has decided if the lines below it cannot show that: a `case`, or an `if` on one line."""
    node = visit.node
    if not isinstance(node, ast.If | ast.While) or visit.truth is None:
        return ""
    if isinstance(node, Case):
        if visit.fits and not visit.truth:
            return "fits, but the guard is false"
        return "fits" if visit.fits else "does not fit"
    is_on_one_line = node.body[0].lineno <= last_line_of(node)
    return f"the condition is {str(visit.truth).lower()}" if is_on_one_line else ""


def _skipped_after(function: Function, line: int, ran: Collection[int]) -> tuple[str, ...]:
    """Return the lines up to the next one that ran. After a student's last, return the rest of its branches."""
    end = min((number for number in ran if number > line), default=0)
    if not end and function.node and function.is_students:
        end = next((last + 1 for each in function.node.body if line <= (last := each.end_lineno or 0)), 0)
    between = (number for number in range(line + 1, end) if number in function.statements or number in function.openers)
    return tuple(map(function.text, between))


def _in_words(pairs: Iterable[tuple[str, str]]) -> str:
    """Return the values in the last rounds of a loop, as in "term = 1; peer = 'S2', then 'S3'"."""
    rounds: dict[str, list[str]] = defaultdict(list)
    for name, text in pairs:
        rounds[name].append(text or "…")
    parts = []
    for name, values in rounds.items():
        if set(values) - {"…"}:
            last = ["…", *values[-_MAX_ROUNDS:]] if len(values) > _MAX_ROUNDS else values
            is_a_verb = name in ("", "returns") or values[0].startswith("stays ")
            words = values[0] if len(set(values)) == 1 else ", then ".join(last)
            parts.append(f"{name}{' ' if is_a_verb else ' = '}{words}".lstrip())
    return "; ".join(parts)


def listing_as_text(title: str, code: Sequence[CodeLine]) -> str:
    """Return some lines below a title, or '' if there are none."""
    return f"{title}:\n" + textwrap.indent("\n".join(_rows(code)), "  ") if code else ""


def _rows(code: Sequence[CodeLine]) -> Iterator[str]:
    margin = " " * (NUMBER_WIDTH + 2)
    for function, lines in by_function(code):
        yield from filter(None, [function])
        for line in lines:
            values, *more_values = textwrap.wrap(line.values, _MAX_CHARS_OF_VALUES) or [""]
            yield f"  {line.number or '':<{NUMBER_WIDTH}}{line.text}{'  # ' if values else ''}{values}"
            yield from (f"{margin}# {each}" for each in more_values)
            yield from (f"{margin}prints: {printed}" for printed in line.printed.splitlines())
            yield from (f"{margin}{text}  # {SKIPPED}" for text in line.skipped)


def by_function(code: Sequence[CodeLine]) -> Iterator[tuple[str, list[CodeLine]]]:
    """Yield the title and the lines of each call of a function, without the indentation that they share."""
    for (function, call), group in groupby(code, key=lambda line: (line.function, line.call)):
        lines = list(group)
        indent = min((indent_of(text) for line in lines for text in (line.text, *line.skipped) if text), default=0)
        yield f"{function} ({call})" if call else function, [_unindented(line, indent) for line in lines]


def _unindented(line: CodeLine, indent: int) -> CodeLine:
    skipped = [text[indent:] for text in line.skipped]
    if len(skipped) > _MAX_SKIPPED:
        rest, skipped[_MAX_SKIPPED - 1 :] = skipped[_MAX_SKIPPED - 1 :], []
        for opens_a_branch, group in groupby(rest, key=lambda text: bool(_BRANCH.match(text))):
            texts = list(group)
            skipped += texts if opens_a_branch else [" " * indent_of(texts[0]) + "…"]
    return line._replace(text=line.text[indent:], skipped=tuple(skipped))


def indent_of(text: str) -> int:
    """Return how many spaces a line begins with."""
    return len(text) - len(text.lstrip())
