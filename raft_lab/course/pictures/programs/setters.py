"""Find the line that gave a variable the value which a later line has read."""

import ast
from collections.abc import Iterator
from itertools import islice

from raft_lab.guard.tracing.trace import Visit


def variable_in(node: ast.AST) -> ast.Name | None:
    """Return the variable that an expression such as `found.kvs[0].value` begins with, or None."""
    while isinstance(node, ast.Attribute | ast.Subscript):
        node = node.value
    return node if isinstance(node, ast.Name) else None


def setter_of(visit: Visit, variable: ast.Name) -> Visit | None:
    """Return the line that last set a variable before this one read it, or that passed it as an argument.

    Return None if that is not certain, as for the variable of a comprehension or of an outer function.
    """
    if not (values := visit.seen.get(variable)) or (values[-1].site and values[-1].site.bound_by):
        return None
    earlier = (each for each in reversed(visit.call.visits) if each.index < visit.index)
    setter = next((each for each in earlier if variable.id in each.results), None)
    given = setter.results[variable.id] if setter else visit.call.arguments.get(variable.id)
    is_changed_elsewhere = given != values[-1].text and values[-1].kind not in (list, set, dict)
    if given is None or is_changed_elsewhere:
        return None
    return setter or visit.call.caller


def lines_behind(visit: Visit, part: ast.AST | None = None, most: int = 8) -> list[Visit]:
    """Return the lines from which the values in a line, or in a part of it, come. Each line of the source comes once.

    A number is followed back to its beginning before the next value, because times and revisions decide most.
    """
    found = {visit.node: visit}

    def follow(reader: Visit, within: ast.AST | None) -> Iterator[Visit]:
        for setter in _setters_in(reader, within):
            if setter.node not in found:
                found[setter.node] = setter
                yield setter
                yield from follow(setter, None)

    return list(islice(follow(visit, part), most))


def _setters_in(visit: Visit, part: ast.AST | None) -> list[Visit]:
    """Return the setters of a line's variables, those of numbers first, and the lines that returned something to it."""
    nodes = visit.seen if part is None else [node for node in ast.walk(part) if node in visit.seen]
    variables = [node for node in nodes if isinstance(node, ast.Name)]
    variables.sort(key=lambda node: (visit.seen[node][-1].kind is not float, visit.seen[node][-1].kind is not int))
    returns = [each for each in visit.sources if isinstance(each.node, ast.Return)] if part is None else []
    return [*filter(None, (setter_of(visit, variable) for variable in variables)), *returns]
