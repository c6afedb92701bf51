"""Give one of an answer's names another spelling. All other characters of its text stay."""

import ast
import re
from collections.abc import Iterator

from raft_lab.course.own_raft.text.answer import FIELDS
from raft_lab.course.own_raft.text.layout import CannotJoin
from raft_lab.course.records.statements import variables_in

type Place = tuple[int, int]  # the number of a line, and the bytes before the name in it


def with_global_renamed(module: str, old: str, new: str) -> str:
    """Rename a function, a class or a constant at the top of a module.

    Raises:
        CannotJoin: the name also means something else in this module.
    """
    tree = ast.parse(module)
    places = {_place_of_name(node, module) for node in tree.body if _defines(node, old)}
    for node in ast.walk(tree):
        if isinstance(node, ast.Name) and node.id == old:
            places.add((node.lineno, node.col_offset))
        elif node not in tree.body and old in _bound_by(node):
            raise _refusal(old)
    return _replaced(module, places, old, new)


def _bound_by(node: ast.AST) -> list[object]:
    """Return the names that a parameter, an inner function or a statement such as `global` introduces."""
    return [getattr(node, part, None) for part in ("arg", "name", "asname")] + getattr(node, "names", [])


def with_member_renamed(module: str, old: str, new: str) -> str:
    """Rename a method, a constant or a field of the servers that a module defines.

    Raises:
        CannotJoin: the module may look it up by a string, or through a variable that may be the server.
    """
    tree = ast.parse(module)
    servers = names_for_the_server(tree)
    members = [member for node in tree.body if isinstance(node, ast.ClassDef) for member in node.body]
    places = {_place_of_name(member, module) for member in members if _defines(member, old)}
    for member in members:
        parts = [*member.decorator_list, *member.args.defaults] if isinstance(member, ast.FunctionDef) else [member]
        places |= {place for part in parts for place in _places_in_declaration(part, old)}
    for node in ast.walk(tree):
        if isinstance(node, ast.Attribute) and node.attr == old and ast.unparse(node.value) in servers:
            places.add((node.end_lineno or 0, (node.end_col_offset or 0) - len(old.encode())))
        elif _may_mean_the_member(node, old, places):
            raise _refusal(old)
    return _replaced(module, places, old, new)


def _may_mean_the_member(node: ast.AST, name: str, known: set[Place]) -> bool:
    """Return whether code such as `me.name` or `getattr(self, "name")` may refer to a member."""
    if isinstance(node, ast.Attribute):
        return node.attr == name and not isinstance(node.value, ast.Attribute)
    return isinstance(node, ast.Constant) and node.value == name and (node.lineno, node.col_offset + 1) not in known


def names_for_the_server(tree: ast.Module) -> set[str]:
    """Return the expressions by which some code refers to a server or its class, such as `self`."""
    classes = [node for node in tree.body if isinstance(node, ast.ClassDef)]
    names = {"self", "cls", "type(self)", "self.__class__", *(definition.name for definition in classes)}
    for method in (member for definition in classes for member in definition.body):
        if isinstance(method, ast.FunctionDef) and "staticmethod" not in map(ast.unparse, method.decorator_list):
            names.update(argument.arg for argument in method.args.args[:1])
    functions = {node.name: node for node in tree.body if isinstance(node, ast.FunctionDef)}
    for call in ast.walk(tree):
        if isinstance(call, ast.Call) and (function := functions.get(ast.unparse(call.func))):
            passed = zip(function.args.args, call.args, strict=False)
            names.update([parameter.arg for parameter, argument in passed if ast.unparse(argument) in names])
    return names


def _defines(node: ast.stmt, name: str) -> bool:
    return isinstance(node, ast.FunctionDef | ast.ClassDef) and node.name == name


def _place_of_name(definition: ast.stmt, module: str) -> Place:
    keyword = re.search(rb"(def|class)\s+", module.split("\n")[definition.lineno - 1].encode())
    assert keyword is not None
    return definition.lineno, keyword.end()


def _places_in_declaration(member: ast.AST, name: str) -> Iterator[Place]:
    """Yield the places of a constant in the body of a class, or of a field's name in `durable` or `volatile`."""
    declares_fields = variables_in(member) & FIELDS
    for node in ast.walk(member):
        is_a_keyword = isinstance(node, ast.keyword) and node.arg == name and declares_fields
        if isinstance(node, ast.Name | ast.keyword) and (is_a_keyword or getattr(node, "id", None) == name):
            yield node.lineno, node.col_offset
        elif isinstance(node, ast.Dict) and declares_fields:
            keys = (key for key in node.keys if isinstance(key, ast.Constant) and key.value == name)
            yield from ((key.lineno, key.col_offset + 1) for key in keys)


def _refusal(name: str) -> CannotJoin:
    return CannotJoin(f"your Raft already has something else called `{name}`. Give this one another name")


def _replaced(module: str, places: set[Place], old: str, new: str) -> str:
    lines = [line.encode() for line in module.split("\n")]
    for number, column in sorted(places, reverse=True):
        line = lines[number - 1]
        lines[number - 1] = line[:column] + new.encode() + line[column + len(old.encode()) :]
    return b"\n".join(lines).decode()
