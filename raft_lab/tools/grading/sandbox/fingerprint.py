"""Write an answer's code in a form that does not depend on its names and layout, so that equal answers look equal."""

import ast
from collections.abc import Iterable

from raft_lab.raft import Server

_NAME_FIELDS = {ast.Name: "id", ast.arg: "arg", ast.ClassDef: "name", ast.FunctionDef: "name", ast.Attribute: "attr"}
"""The kinds of nodes that contain a name, each with the field that has it."""


def fingerprint(statements: Iterable[ast.stmt]) -> str:
    """Return code without imports, comments and docstrings, and with numbers for the names that it defines.

    The order of its definitions rarely matters. `statements` are not changed.
    """
    without_imports = [node for node in statements if not isinstance(node, ast.Import | ast.ImportFrom)]
    tree = ast.parse(ast.unparse(ast.Module(without_imports, [])))  # a copy that we may change
    blocks = [node for node in ast.walk(tree) if isinstance(node, ast.Module | ast.ClassDef | ast.FunctionDef)]
    for block in reversed(blocks):  # inner blocks first, so that their docstrings do not count for their size
        block.body = sorted((node for node in block.body if not _is_docstring(node)), key=_size_of_definition)
    _number_the_names(tree)
    return ast.unparse(tree)


def _is_docstring(node: ast.stmt) -> bool:
    return isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)


def _size_of_definition(node: ast.stmt) -> int:
    """Return the number of nodes in a class or function. Other statements get 0, so they keep their order."""
    if isinstance(node, ast.ClassDef | ast.FunctionDef):
        return len(list(ast.walk(node)))
    return 0


def _number_the_names(tree: ast.Module) -> None:
    """Replace the names that the student chose with _0, _1 and so on. The methods of Raft keep their names."""
    nodes = [node for node in ast.walk(tree) if type(node) in _NAME_FIELDS]
    functions = {node.name for node in nodes if isinstance(node, ast.FunctionDef) and not hasattr(Server, node.name)}
    variables = {_name_in(node) for node in nodes if _defines_its_name(node)}
    new_names: dict[str, str] = {}
    for node in nodes:
        name = _name_in(node)
        # An attribute or method may only happen to have the name of a variable, as in `log = self.log`.
        is_variable = name in variables and not isinstance(node, ast.Attribute | ast.FunctionDef)
        if is_variable or name in functions:
            new_names.setdefault(name, f"_{len(new_names)}")
            setattr(node, _NAME_FIELDS[type(node)], new_names[name])


def _name_in(node: ast.AST) -> str:
    return str(getattr(node, _NAME_FIELDS[type(node)]))


def _defines_its_name(node: ast.AST) -> bool:
    if isinstance(node, ast.Name | ast.Attribute):
        return isinstance(node.ctx, ast.Store)
    return True  # an argument, a class or a function
