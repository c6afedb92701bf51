"""Find loops that leave out rounds which they seem to have."""

import ast
from collections.abc import Iterator

from raft_lab.guard.reading import Line, quoted

_LAST_OF_SOMETHING = {"last_index", "commit_index", "last_applied"}  # these indexes belong to what they end


def mistakes_in_loop(loop: ast.For, function: ast.FunctionDef, line: Line) -> Iterator[str]:
    """Yield what is wrong with a `for` loop."""
    can_skip = any(isinstance(part, ast.Continue) for part in ast.walk(loop))
    if isinstance(last := loop.body[-1], ast.Return | ast.Break) and not can_skip:
        yield f"This loop never gets to a second round, because {quoted(last)} ends it. Check its indentation."
    match loop.iter:
        case ast.Call(ast.Name("range"), [start, stop]):
            first, end = line.value_of(start), line.value_of(stop)
            if type(first) is not int or type(end) is not int:
                return
            if first > end and _is_an_end_for_counting_down(stop):
                yield f"`range({first}, {end})` is empty, because it counts up. To count down, add `-1` as its step."
            if 0 < first <= end and _is_a_last_index(stop, function) and not _shifts_its_variable(loop):
                yield f"`range({first}, {end})` stops before {end}, so that index is left out. Add 1 to its end."


def _is_an_end_for_counting_down(stop: ast.expr) -> bool:
    return ast.unparse(stop) in ("0", "-1") or ast.unparse(stop).endswith(("first_index", " - 1"))


def _is_a_last_index(stop: ast.expr, function: ast.FunctionDef) -> bool:
    """Return whether an expression is an index such as `last_index`, or the smallest of several. Follow variables."""
    match stop:
        case ast.Attribute(_, name):
            return name in _LAST_OF_SOMETHING
        case ast.Call(ast.Name("min"), [*indexes]):
            return all(_is_a_last_index(index, function) for index in indexes)
        case ast.Name(name):
            assignments = (part for part in ast.walk(function) if isinstance(part, ast.Assign))
            values = [part.value for part in assignments if ast.unparse(part.targets[0]) == name]
            return len(values) == 1 and values[0].lineno < stop.lineno and _is_a_last_index(values[0], function)
    return False


def _shifts_its_variable(loop: ast.For) -> bool:
    sums = (part for line in loop.body for part in ast.walk(line) if isinstance(part, ast.BinOp))
    return any(ast.unparse(part.left) == ast.unparse(loop.target) for part in sums)
