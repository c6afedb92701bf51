"""Find the source code of a function that exists in the kernel, and prepare it for a program of its own.

`inspect.getsource` is not enough: it cannot tell lambdas on one line apart, and knows no cells that begin with %%time.
"""

import ast
import linecache
import sys
from collections.abc import Iterator, Mapping
from types import CodeType, FunctionType

from raft_lab.guard.student_code import nested_code

Definition = ast.FunctionDef | ast.Lambda


class CannotRecord(Exception):
    """An answer cannot be written as a program. The message says why, and continues a sentence."""


def definition_of(function: FunctionType) -> Definition:
    """Return the syntax tree of a function, without its decorators and annotations.

    Raises:
        CannotRecord: the source is not known, for example because `exec` has made the function from a string.
    """
    definition, _ = _find_definition(function.__code__)
    if isinstance(definition, ast.FunctionDef):
        definition.decorator_list = []
    _WithoutAnnotations().visit(definition)
    _spell_out_private_names(definition, function.__code__)
    return definition


def cell_of(function: FunctionType) -> str:
    """Return the text of the cell or the file that defines a function, or raise `CannotRecord`."""
    _, source = _find_definition(function.__code__)
    return source


def _find_definition(code: CodeType) -> tuple[Definition, str]:
    """Return the `def` or `lambda` from which this code was compiled, and the text around it."""
    for source in _sources(code):
        try:
            tree = ast.parse(source)
        except (SyntaxError, ValueError):
            continue
        matches = [node for node in ast.walk(tree) if isinstance(node, Definition) and _is_source_of(node, code)]
        if matches:
            return matches[-1], source  # of lambdas inside each other, the innermost one comes last
    raise CannotRecord(f"the source code of {code.co_name} cannot be found")


def _sources(code: CodeType) -> Iterator[str]:
    """Yield texts that may contain this code, the most likely one first."""
    linecache.checkcache(code.co_filename)
    yield "".join(linecache.getlines(code.co_filename))
    if code.co_filename.startswith("<timed"):  # IPython keeps such code only in its history, after the line %%time
        history: list[str] = sys.modules["IPython"].get_ipython().history_manager.input_hist_raw
        for cell in reversed(history):
            if cell.lstrip().startswith("%%time"):
                yield cell.lstrip().partition("\n")[2].lstrip("\n")


def _is_source_of(node: Definition, code: CodeType) -> bool:
    if isinstance(node, ast.FunctionDef):
        first_line = min([node.lineno, *(decorator.lineno for decorator in node.decorator_list)])
        return (node.name, first_line) == (code.co_name, code.co_firstlineno)
    is_lambda_on_that_line = (code.co_name, code.co_firstlineno) == ("<lambda>", node.lineno)
    return is_lambda_on_that_line and _is_compiled_from(node.body, code)


def _is_compiled_from(body: ast.expr, code: CodeType) -> bool:
    """Tell lambdas on one line apart: some of the code's instructions start inside this body, and none after it."""
    begin = (body.lineno, body.col_offset)
    end = (body.end_lineno or 0, body.end_col_offset or 0)
    # Instructions that the compiler adds have no end column.
    starts = [(line or 0, column or 0) for line, _, column, end_column in code.co_positions() if end_column]
    return any(begin <= start < end for start in starts) and all(start < end for start in starts)


def _spell_out_private_names(definition: Definition, code: CodeType) -> None:
    """Write `self.__limit` as `self._Mine__limit`, as Python does inside a class. The method may leave its class."""
    compiled_names: list[str] = []
    for inner in nested_code(code, name="").values():
        compiled_names += inner.co_names
    for node in ast.walk(definition):
        if isinstance(node, ast.Attribute) and _is_private(node.attr):
            node.attr = next((name for name in compiled_names if name.endswith(node.attr)), node.attr)


def _is_private(name: str) -> bool:
    return name.startswith("__") and not name.endswith("__")


class _WithoutAnnotations(ast.NodeTransformer):
    """Removes annotations, because the program may lack the names that they use."""

    def visit_arg(self, node: ast.arg) -> ast.AST:
        node.annotation = None
        return node

    def visit_FunctionDef(self, node: ast.FunctionDef) -> ast.AST:
        node.returns = None
        node.type_params = []
        return self.generic_visit(node)


def rename(definition: Definition, new_names: Mapping[str, str]) -> None:
    """Let a function use these global variables in place of the variables around it."""
    for node in ast.walk(definition):
        if isinstance(node, ast.Name):
            node.id = new_names.get(node.id, node.id)
        elif isinstance(node, ast.arg):  # an inner function may hide one of the names, and must go on hiding it
            node.arg = new_names.get(node.arg, node.arg)
        elif isinstance(node, ast.Global | ast.Nonlocal) and not new_names.keys().isdisjoint(node.names):
            node.__class__ = ast.Global  # turns `nonlocal` into `global`, since there is no enclosing function now
            node.names = [new_names.get(name, name) for name in node.names]


def spell_out_super(definition: Definition) -> None:
    """Write `super()` as `super(__class__, self)`, for a method that is defined outside of its class."""
    arguments = (*definition.args.posonlyargs, *definition.args.args)
    for node in ast.walk(definition):
        match node:
            case ast.Call(ast.Name("super"), []) if arguments:
                node.args = [ast.Name("__class__", ast.Load()), ast.Name(arguments[0].arg, ast.Load())]
