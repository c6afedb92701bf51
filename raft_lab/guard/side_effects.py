"""Decide whether a step of a user's class can be repeated without changing the user's data.

This reads the code and looks at what it names, and runs none of it. Whatever it does not know to be harmless counts as
a change: a module such as `random`, an open file, an object in a global variable. So it may refuse harmless code.
"""

import ast
import builtins
import functools
import logging
import re
from collections.abc import Iterator, Mapping
from enum import Enum
from types import BuiltinFunctionType, FunctionType, GenericAlias, MappingProxyType, ModuleType, UnionType
from typing import Any, TypeAliasType

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.values import FrozenMap, Value
from raft_lab.guard.originals import code_of
from raft_lab.guard.student_code import (
    StudentCode,
    functions_in,
    global_names,
    instructions_in,
    is_written_by_student,
    nested_code,
    outside_values,
    package_of,
)
from raft_lab.guard.tracing.fields import ATOMS, attributes_of
from raft_lab.guard.tracing.source import function_of
from raft_lab.guard.tracing.twins import code_that_runs
from raft_lab.raft.log import Log

_HARMLESS_PACKAGES = frozenset(
    {
        *("raft_lab", "builtins", "abc", "bisect", "collections", "contextlib", "copy", "dataclasses", "decimal"),
        *("enum", "fractions", "functools", "heapq", "itertools", "json", "logging", "math", "operator", "pprint"),
        *("re", "statistics", "string", "time", "types", "typing", "_bisect", "_functools", "_heapq", "_operator"),
    }
)
"""Their functions change only their arguments. A repetition shows nothing that it prints or logs."""
_REACHING_OUT = ("open", "exec", "eval", "input", "globals", "__import__")
_SETTING = ("setattr", "delattr", "vars")
_READING_METHODS = ("get", "items", "keys", "values", "index", "count", "copy")
_READING_FUNCTIONS = ("len", "sorted", "sum", "min", "max", "any", "all", "list", "set", "tuple", "dict", "enumerate")
_DECLARATIONS = ("durable", "volatile", "persistent")  # each server gets a copy of these
_OF_TYPES = (GenericAlias, UnionType, TypeAliasType, re.Pattern, range, logging.Logger, Log)
_MAX_DEPTH = 6


def changes_only_its_server(server: type) -> bool:
    """Return whether a class's handlers are known to change nothing but their server, so that they can be repeated.

    What they print or log does not count. The answer holds for the code and the global variables as they are now.
    """
    if is_all_ours(server):
        return True
    judge = _judge_of(code_that_runs(server), package_of(server))
    return judge is not None and all(map(judge.has_only_constants, judge.tables))


@functools.lru_cache(maxsize=64)
def _judge_of(codes: tuple[StudentCode, ...], package: str) -> "_Judge | None":
    """Return the judge that has found all functions harmless, or None."""
    functions = {function for each in codes for function in each.functions}
    members = {
        name: value
        for each in codes
        for namespace, name, value in each.bindings
        if type(namespace) is MappingProxyType and name not in _DECLARATIONS
    }
    shared = {name for function in functions for name in vars(function)} | members.keys()
    judge = _Judge(package, members, shared)
    return judge if all(map(judge.is_harmless, functions)) else None


class _Judge:
    """Judges the functions of one class.

    Args:
        package: where the class comes from.
        members: the attributes of all the user's classes that the code can reach, by name.
        shared: the names of the attributes of these classes, and of the user's functions.

    Attributes:
        tables: the lists, sets and dicts that the code only reads. The user may yet put something else into them.
    """

    def __init__(self, package: str, members: Mapping[str, Any], shared: set[str]) -> None:
        self.tables: list[Any] = []
        self._package = package
        self._members = members
        self._shared = shared

    def is_harmless(self, function: FunctionType) -> bool:
        """Return whether a function changes nothing outside its server, apart from what the functions it calls do."""
        code = code_of(function)
        if not all(_is_harmless_instruction(each, code.co_freevars) for each in instructions_in(nested_code(code, ""))):
            return False
        outside = outside_values(function)
        defaults = [*(function.__defaults__ or ()), *(function.__kwdefaults__ or {}).values()]
        built_in = (vars(builtins).get(name) for name in global_names(code) if name not in outside)
        if not all(map(self._is_constant, [*defaults, *filter(callable, built_in)])):  # IPython adds `display`
            return False
        node = function_of(code).node
        if node is None:  # such as a lambda. It must name nothing that could be changed, and call no `setattr`
            values = [*outside.values(), *(self._members[name] for name in code.co_names if name in self._members)]
            stores = any("_ATTR" in each.opname and "LOAD" not in each.opname for each in instructions_in({"": code}))
            return not stores and all(map(self._is_constant, values)) and set(code.co_names).isdisjoint(_SETTING)
        return all(self._is_harmless_use(part, parent, outside) for part, parent in _parts_with_parents(node))

    def _is_harmless_use(self, node: ast.AST, parent: ast.AST, outside: Mapping[str, Any]) -> bool:
        match node:
            case ast.Name(name) if name in _SETTING and name not in outside:
                return isinstance(parent, ast.Call) and [*map(ast.unparse, parent.args[:1])] == ["self"]
            case ast.Name(name) if name in outside:
                return self._is_used_harmlessly(outside[name], node, parent, outside)
            case ast.Attribute(owner, name, ast.Store() | ast.Del()):
                if isinstance(parent, ast.AugAssign) and not self._is_constant(self._members.get(name)):
                    return False  # `self.rows += [1]` extends the list of the class
                return _is_self(owner) or not (name in self._shared or _may_be_shared(owner, outside))
            case ast.Call(ast.Name("type"), [ast.Name("self")]) | ast.Attribute(ast.Name("self"), "__class__"):
                return isinstance(parent, ast.Attribute | ast.Compare)  # under another name, it could be changed
            case ast.Attribute(owner, "__dict__"):
                return _is_self(owner)
            case ast.Attribute(ast.Name(module), name) if isinstance(outside.get(module), ModuleType | FunctionType):
                return self._is_used_harmlessly(vars(outside[module]).get(name), node, parent, outside)
            case ast.Attribute(_, name) | ast.Constant(str(name)) if name in self._members:
                return self._is_used_harmlessly(self._members[name], node, parent, outside)
        return True

    def _is_used_harmlessly(self, value: Any, node: ast.AST, parent: ast.AST, outside: Mapping[str, Any]) -> bool:
        if self._is_constant(value):
            return True
        self.tables.append(value)
        return type(value) in (dict, list, set) and _only_reads(parent, node, outside)

    def has_only_constants(self, table: Any) -> bool:
        """Return whether nothing inside a list, a set or a dict can be changed."""
        return all(map(self._is_constant, (*table, *table.values()) if type(table) is dict else table))

    def _is_constant(self, value: Any, depth: int = 0) -> bool:
        """Return whether nothing can change a value, except an assignment to an attribute of a class or a function."""
        kind = type(value)
        if kind in ATOMS or issubclass(kind, _OF_TYPES):
            return True
        if issubclass(kind, BuiltinFunctionType):  # `counts.append` is one, too
            is_free = value.__self__ is None or isinstance(value.__self__, ModuleType)
            return is_free and value.__module__ in _HARMLESS_PACKAGES and value.__name__ not in _REACHING_OUT
        if issubclass(kind, type | FunctionType | ModuleType):  # the user's own are judged by what the code uses
            return package_of(value) in _HARMLESS_PACKAGES or is_written_by_student(value, self._package)
        parts = _parts_of_a_constant(value)
        return parts is not None and depth < _MAX_DEPTH and all(self._is_constant(each, depth + 1) for each in parts)


def _parts_of_a_constant(value: Any) -> list[Any] | None:
    """Return what a value consists of, or None if the value itself can change."""
    kind = type(value)
    for base in (tuple, frozenset):
        if issubclass(kind, base):
            return list(base.__iter__(value))
    if issubclass(kind, Enum):
        return [value._value_]
    if kind is FrozenMap:
        return [*value, *value.values()]
    if kind is functools.partial:
        return [value.func, *value.args, *value.keywords.values()]
    if kind.__module__ in ("typing", "collections") and not hasattr(kind, "__len__"):  # or a field of a named tuple
        return []
    if issubclass(kind, Value) or getattr(vars(kind).get("__dataclass_params__"), "frozen", False):
        return [each for name, each in attributes_of(value).items() if not name.startswith("_")]
    if kind.__name__ == "member_descriptor":  # of a class with `__slots__`
        return []
    return None if issubclass(kind, dict | list) else list(functions_in(value)) or None


def _is_harmless_instruction(instruction: Any, enclosing: tuple[str, ...]) -> bool:
    match instruction.opname:
        case "STORE_GLOBAL" | "DELETE_GLOBAL":
            return False
        case "STORE_DEREF" | "DELETE_DEREF":
            return instruction.argval not in enclosing
        case "IMPORT_NAME":
            return instruction.argval.partition(".")[0] in _HARMLESS_PACKAGES
    return True


def _parts_with_parents(function: ast.FunctionDef) -> Iterator[tuple[ast.AST, ast.AST]]:
    for statement in function.body:
        for parent in ast.walk(statement):
            yield from ((part, parent) for part in ast.iter_child_nodes(parent))


def _is_self(node: ast.AST) -> bool:
    return isinstance(node, ast.Name) and node.id == "self"


def _may_be_shared(owner: ast.expr, outside: Mapping[str, Any]) -> bool:
    """Return whether an expression may be a class, a function or a module, rather than a part of the server."""
    names = {getattr(part, "id", None) or getattr(part, "attr", None) for part in ast.walk(owner)}
    return not names.isdisjoint({"cls", "type", "__class__", *outside})


def _only_reads(parent: ast.AST, node: ast.AST, outside: Mapping[str, Any]) -> bool:
    """Return whether the code around a collection only reads it, and gives it to nobody else."""
    match parent:
        case ast.Subscript(whole, _, ast.Load()):
            return whole is node
        case ast.Attribute(_, method):
            return method in _READING_METHODS
        case ast.Call(ast.Name(function)):
            return function in _READING_FUNCTIONS and function not in outside
    return isinstance(parent, ast.Compare | ast.For | ast.comprehension | ast.Starred | ast.FormattedValue)
