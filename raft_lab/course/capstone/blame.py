"""Choose the lines that most likely made a mistake. This is a guess from their text, and never affects the points."""

import re
from collections.abc import Iterator, Sequence

from raft_lab.course.capstone.lines import Line
from raft_lab.course.capstone.promises.mistake import Kind

_CONDITIONS = ("if ", "elif ", "while ", "case ")
_EXITS = ("return", "break", "continue")
_ASSIGNMENT = re.compile(r"([\w, ]+?) *([-+]?)=(?!=)")  # of local variables
_VARIABLE = re.compile(r"(?<![.\w])\w+")
_LAST_ARGUMENT = re.compile(r"[,=] *(\w+)\)+$")
_MAX_LINES = 5


def blamed_lines(code: Sequence[Line], kind: Kind) -> list[Line]:
    """Return the lines that led to the wrong effect, or that decided against the right one, in the order of `code`."""
    if effects := [line for line in code if kind.effect in line.effects]:
        # A log often goes wrong where entries are deleted, before others are appended. Elsewhere, the last word counts.
        suspects = list(_behind_effect(effects[0] if kind.effect == "log" else effects[-1], code, kind.clue))
    else:
        suspects = list(_behind_omission(code, kind.clue or kind.effect))
    likeliest = list(dict.fromkeys(suspects))[:_MAX_LINES]
    return [line for line in code if line in likeliest]


def two_likeliest(blamed: Sequence[Line]) -> list[Line]:
    """Return the first and the last blamed line. If a helper is told what to commit, its caller replaces the last."""
    first, *middle, last = blamed
    for caller in callers_of(last, middle):
        if "commit_index" in last.effects and not _statement(caller).endswith("()"):
            return [first, caller]
    return [first, last]


def callers_of(line: Line, code: Sequence[Line]) -> list[Line]:
    """Return the line that called this line's function, if there is one."""
    return [other for other in code if other.number == line.caller]


def source_of_last_argument(call: Line, code: Sequence[Line]) -> Line:
    """Return the line that computed a call's last argument. Unless that is a local variable, it is the call itself."""
    if argument := _LAST_ARGUMENT.search(_statement(call)):
        for line in _definitions(call, code):
            if re.match(rf"{argument[1]}\b", _statement(line)):
                return line
    return call


def _behind_effect(effect: Line, code: Sequence[Line], clue: str) -> Iterator[Line]:
    """Yield a line, and the latest line before it that matches the clue. Without one, yield what it depends on."""
    yield effect
    for line in _before(effect, code):  # it may only pass on a field that has just gone wrong
        if "commit_index" in line.effects and "commit_index" in _statement(effect):
            yield line
    for line in _before(effect, code):
        if clue and line.function != "on_any_message" and re.search(clue, _statement(line)):
            yield line
            yield from _definitions(line, code)
            return
    for line in (effect, *callers_of(effect, code)):
        for deciding in (line, *_condition_around(line, code)):
            yield deciding
            yield from _definitions(deciding, code)


def _behind_omission(code: Sequence[Line], clue: str) -> Iterator[Line]:
    """Yield the lines that skipped code which matches the clue, and then those that match it themselves."""
    if not clue:
        return
    for line in reversed(code):
        if re.search(clue, line.skipped) or _statement(line).endswith("break"):
            yield line
            if _statement(line).startswith(_EXITS):
                yield from _condition_around(line, code)
            else:
                yield from _definitions(line, code)
    yield from (line for line in code if re.search(clue, _statement(line)))


def _condition_around(inner: Line, code: Sequence[Line]) -> list[Line]:
    for line in _before(inner, code):
        if line.function == inner.function and _indentation(line) < _indentation(inner):
            return [line] if _statement(line).startswith(_CONDITIONS) else []
    return []


def _definitions(user: Line, code: Sequence[Line]) -> Iterator[Line]:
    """Yield the latest assignment to each local variable in a line. For a counter, also yield its first value."""
    wanted = set(_VARIABLE.findall(_statement(user)))
    for line in _before(user, code):
        assignment = _ASSIGNMENT.match(_statement(line))
        if assignment and line.function == user.function:
            assigned = wanted.intersection(assignment[1].replace(" ", "").split(","))
            if assigned:
                yield line
            if not assignment[2]:
                wanted -= assigned


def _before(line: Line, code: Sequence[Line]) -> Iterator[Line]:
    return reversed(code[: code.index(line)])


def _statement(line: Line) -> str:
    return line.text.partition("#")[0].strip()


def _indentation(line: Line) -> int:
    return len(line.text) - len(line.text.lstrip())
