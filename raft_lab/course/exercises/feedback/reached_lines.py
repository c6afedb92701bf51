"""Find the student's statements that no test of a check has run.

Python reports each line only once, so the check runs at its usual speed.
"""

import ast
import contextlib
import linecache
import sys
from collections import defaultdict
from collections.abc import Iterator
from types import CodeType
from typing import Any

from raft_lab.base.words import inflected, names
from raft_lab.guard.student_code import student_code

_TOOL = sys.monitoring.COVERAGE_ID
_LINE = sys.monitoring.events.LINE

_reached: defaultdict[CodeType, set[int]] = defaultdict(set)
"""It outlasts a check, because a second check of the same class takes some results from caches."""

Unreached = dict[tuple[str, int], str]
"""For the file and the first line of each such statement, the name of its function."""


def _note_line(code: CodeType, line: int) -> object:
    _reached[code].add(line)
    return sys.monitoring.DISABLE


@contextlib.contextmanager
def watching_lines(answer: Any) -> Iterator[Unreached]:
    """Yield a dictionary, and fill it afterwards. It stays empty if another tool measures coverage."""
    unreached: Unreached = {}
    if not isinstance(answer, type) or sys.monitoring.get_tool(_TOOL) is not None:
        yield unreached
        return
    codes = list(student_code(answer).codes.values())
    sys.monitoring.use_tool_id(_TOOL, __name__)
    try:
        sys.monitoring.register_callback(_TOOL, _LINE, _note_line)
        for code in codes:
            sys.monitoring.set_local_events(_TOOL, code, _LINE)
        yield unreached
    finally:
        for code in codes:
            sys.monitoring.set_local_events(_TOOL, code, 0)
        sys.monitoring.free_tool_id(_TOOL)
    for file in {code.co_filename for code in codes}:
        with contextlib.suppress(SyntaxError):  # such as a cell with a magic command
            unreached |= _unreached_in(file, [code for code in codes if code.co_filename == file])


def _unreached_in(file: str, codes: list[CodeType]) -> Unreached:
    """Return the statements of which no line has run. A condition may skip some lines of a statement that did run."""
    lines = {line for code in codes for _, _, line in code.co_lines()}
    reached = {line for code in codes for line in _reached[code]}
    unreached = {}
    for function in ast.walk(ast.parse("".join(linecache.getlines(file)))):
        if isinstance(function, ast.FunctionDef):
            statements = [node for part in function.body for node in ast.walk(part) if isinstance(node, ast.stmt)]
            for statement in statements:
                own = range(statement.lineno, (statement.end_lineno or statement.lineno) + 1)
                if reached.isdisjoint(own) and not lines.isdisjoint(own):
                    unreached[file, statement.lineno] = function.name
    return unreached


def unreached_in_words(unreached: Unreached) -> str:
    """Return a sentence that names the lines, function by function; or '' if there are none."""
    numbers = defaultdict(list)
    for (_, number), function in sorted(unreached.items()):
        numbers[function].append(str(number))
    places = [f"{inflected(len(lines), 'line')} {names(lines)} in `{function}`" for function, lines in numbers.items()]
    return f"No test has reached {'; '.join(places)}." if places else ""
