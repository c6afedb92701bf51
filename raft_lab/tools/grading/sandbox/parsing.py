"""Parse a notebook's cells as IPython does."""

import ast
import functools
import re

from IPython.core.inputtransformer2 import TransformerManager

from raft_lab.tools.grading.sandbox.slicing import Slicer
from raft_lab.tools.grading.submissions.forms import CONFLICT, Cell


@functools.lru_cache(maxsize=1)  # the tasks of a lesson are looked for in the same cells
def parsed(cells: tuple[Cell, ...], predefined: frozenset[str], without_demos: bool) -> tuple[Slicer, dict[int, str]]:
    """Return a slicer with the statements of all valid cells, and what is wrong with each other cell, by its number."""
    slicer = Slicer(predefined)
    syntax_errors = {}
    for number, cell in enumerate(cells):
        try:
            nodes = parse_cell(cell.source, file_name_of(number)).body
            if without_demos:  # the other statements must keep their numbers
                nodes = [ast.Pass() if _is_demo(node) else node for node in nodes]
            slicer.add(number, nodes)
        except (SyntaxError, ValueError, RecursionError, MemoryError) as error:
            syntax_errors[number] = _explain_syntax_error(error, cell.source)
    return slicer, syntax_errors


def _is_demo(node: ast.stmt) -> bool:
    """Return whether this is the block with which a file tries out its class. It may run for minutes."""
    return isinstance(node, ast.If) and ast.unparse(node.test) == "__name__ == '__main__'"


def parse_cell(source: str, file_name: str) -> ast.Module:
    """Parse a cell as IPython does, with %magics, !commands and ?help. Line numbers stay the same."""
    try:
        module = ast.parse(source, file_name)
    except SyntaxError:
        module = ast.parse(_as_plain_python(source), file_name)
    module.body = [part for node in module.body for part in _parts_of(node)]
    return module


def _parts_of(node: ast.stmt) -> list[ast.stmt]:
    """Split an import from raft_lab by its names. An old notebook may import some that are gone, and not use them."""
    if isinstance(node, ast.ImportFrom) and (node.module or "").partition(".")[0] == "raft_lab":
        return [ast.copy_location(ast.ImportFrom(node.module, [name], node.level), node) for name in node.names]
    return [node]


def _as_plain_python(source: str) -> str:
    # IPython would turn the code after %%time, %%capture or %time into a string, in which we could not find anything.
    code = re.sub(r"(?m)^%%(?!script).*", "#", source)
    code = re.sub(r"(?m)^( *)%time +", r"\1", code)
    leading_space = source.removesuffix(source.lstrip())
    blank_lines = "\n" * leading_space.count("\n")  # IPython removes these
    ipython = TransformerManager()  # type: ignore[no-untyped-call]
    return blank_lines + ipython.transform_cell(code)


def _explain_syntax_error(error: Exception, source: str) -> str:
    """Say why a cell cannot be parsed. Other errors than a `SyntaxError` usually mean that it is nested too deeply."""
    reason = error.msg if isinstance(error, SyntaxError) else "too deep"
    if CONFLICT.search(source):
        reason = "it has marks of a merge conflict"
    if isinstance(error, SyntaxError):
        return f"{reason} (line {error.lineno})"
    return reason


def file_name_of(cell: int) -> str:
    """Return the name under which a cell appears in error messages."""
    return f"<cell {cell + 1}>"
