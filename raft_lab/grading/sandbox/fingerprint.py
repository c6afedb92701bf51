"""Write an answer's code in a form that does not depend on its names and layout, so that equal answers look equal."""

import ast
from collections.abc import Iterable

from raft_lab.raft import Server

_NAMES = {ast.Name: "id", ast.arg: "arg", ast.ClassDef: "name", ast.FunctionDef: "name", ast.Attribute: "attr"}
"""The fields that contain names."""


def fingerprint(statements: Iterable[ast.stmt]) -> str:
    """Return code without imports, comments and docstrings, and with numbers for the names that it defines.

    The order of its definitions rarely matters. `statements` are not changed.
    """
    code = [one for one in statements if not isinstance(one, ast.Import | ast.ImportFrom)]
    tree = ast.parse(ast.unparse(ast.Module(code, [])))
    blocks = [node for node in ast.walk(tree) if isinstance(node, ast.Module | ast.ClassDef | ast.FunctionDef)]
    for block in reversed(blocks):  # inner blocks first, because definitions are sorted by size, without docstrings
        block.body = [s for s in block.body if not (isinstance(s, ast.Expr) and isinstance(s.value, ast.Constant))]
        block.body.sort(key=lambda s: isinstance(s, ast.ClassDef | ast.FunctionDef) and len([*ast.walk(s)]))
    named = [(node, field, getattr(node, field)) for node in ast.walk(tree) if (field := _NAMES.get(type(node)))]
    functions = {name for node, _, name in named if isinstance(node, ast.FunctionDef) and not hasattr(Server, name)}
    variables = {name for node, _, name in named if isinstance(getattr(node, "ctx", ast.Store()), ast.Store)}
    numbers: dict[str, str] = {}
    for node, field, name in named:
        if name in functions or (name in variables and not isinstance(node, ast.Attribute | ast.FunctionDef)):
            setattr(node, field, numbers.setdefault(name, f"_{len(numbers)}"))
    return ast.unparse(tree)
