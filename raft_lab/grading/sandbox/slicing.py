"""Choose the statements of a notebook on which a value depends, as far as reading the code can tell.

A value depends on the statements that define its names, on those that may change them later, such as
`settings["unit"] = 1` or `names.append("S1")`, and on what all of these use. When in doubt, a statement is included.
Functions and objects of raft_lab change nothing, so labs and checks are left out.
"""

import ast
import builtins
import symtable
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from functools import cached_property

from raft_lab.base.values import Value

_ANYTHING = {"exec", "globals", "locals"}  # code that uses one of these may define any name
_HARMLESS = {*vars(builtins), "display"} - {"setattr", "delattr", "eval", "next", "vars", *_ANYTHING}
"""Functions that do not change their arguments."""
_DEFINES = (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef, ast.Assign, ast.AnnAssign, ast.Import, ast.ImportFrom)
"""Statements that replace the earlier value of a name in any case. Others, such as `if`, may keep it."""


class Statement(Value):
    """A top-level statement of a notebook."""

    place: int  # its number in the notebook
    cell: int
    node: ast.stmt
    binds: frozenset[str]  # the names that it defines; "*" if these are unknown
    needs: frozenset[str]  # the names that it uses, now or when its functions are called
    changes: frozenset[str]  # the names whose values it, or one of its functions, may change
    calls: frozenset[str]  # the functions that it may call


def _names(node: ast.AST) -> tuple[set[str], set[str], set[str]]:
    """Return the names that code defines, those that it uses, and those that its functions assign as `global`."""
    top = symtable.symtable(ast.unparse(node), "<cell>", "exec")
    binds = {s.get_name() for s in top.get_symbols() if s.is_assigned() or s.is_imported()}
    binds |= {one.name for one in node.names if one.name == "*"} if isinstance(node, ast.ImportFrom) else set()
    needs, assigned = {s.get_name() for s in top.get_symbols() if s.is_referenced()}, set()
    waiting = top.get_children()
    while waiting:
        inner = waiting.pop()
        in_class = "class" in str(inner.get_type()).lower()  # where `limit = limit` reads the name outside
        used = {s.get_name(): s for s in inner.get_symbols() if s.is_global() or (in_class and s.is_referenced())}
        needs |= used.keys() - binds  # a function may call itself
        assigned |= {name for name, symbol in used.items() if symbol.is_declared_global() and symbol.is_assigned()}
        waiting += inner.get_children()
    return binds, needs, assigned


def _effects(node: ast.AST, ours: Collection[str], modules: Collection[str]) -> tuple[set[str], set[str]]:
    """Return the names whose values may change when code runs, and the functions that it calls."""
    changes, calls = set[str](), set[str]()
    for part in ast.walk(node):
        match part:
            case ast.Attribute(ctx=ast.Store() | ast.Del()) | ast.Subscript(ctx=ast.Store() | ast.Del()):
                changes.add(_base(part))
            case ast.AugAssign():
                changes.add(_base(part.target))
            case ast.FunctionDef() | ast.ClassDef():
                calls |= {_base(decorator) for decorator in part.decorator_list}
                changes |= {_base(d) for d in part.decorator_list if isinstance(d, ast.Attribute)} - {*modules, *ours}
            case ast.Call() if (function := _base(part.func)) not in _HARMLESS and function not in ours:
                calls.add(function)
                changes |= {function} if isinstance(part.func, ast.Attribute) and function not in modules else set()
                changes |= {_base(one) for one in (*part.args, *(keyword.value for keyword in part.keywords))}
    for loop in (part for part in ast.walk(node) if isinstance(part, ast.For)):
        if changes & {part.id for part in ast.walk(loop.target) if isinstance(part, ast.Name)}:
            changes |= {part.id for part in ast.walk(loop.iter) if isinstance(part, ast.Name)}
    return changes - _HARMLESS, calls


def _base(node: ast.AST) -> str:
    """Return the name with which an expression begins: `a` in `a.b[1].c()`."""
    while isinstance(node, ast.Attribute | ast.Subscript | ast.Call | ast.Starred):
        node = node.func if isinstance(node, ast.Call) else node.value
    return node.id if isinstance(node, ast.Name) else ""


def _is_ours(node: ast.stmt, ours: Collection[str]) -> bool:
    """Return whether a statement defines names for functions or objects of raft_lab."""
    match node:
        case ast.ImportFrom(module=str(module)):
            return module.split(".")[0] == "raft_lab"
        case ast.Import(names=names):
            return all(one.name.split(".")[0] == "raft_lab" for one in names)
        case ast.Assign(value=value):
            return _base(value) in ours
    return False


class Slicer:
    """Finds what a value depends on among the statements of a notebook."""

    def __init__(self, ours: Collection[str]) -> None:
        self.statements: list[Statement] = []
        self._ours = {*ours}  # the names of raft_lab's functions and objects
        self._modules: set[str] = set()  # whose functions do not change them, as in `np.random.seed(1)`
        self.origins: dict[str, str] = {}  # such as `a` for `b` after `b = a.c` or `b, c = a()`

    def add(self, cell: int, nodes: Iterable[ast.stmt]) -> None:
        """Read the statements of the next cell."""
        read = [(node, _names(node)) for node in nodes]  # if one of them is not valid, none is added
        for node, (binds, needs, assigned) in read:
            changes, calls = _effects(node, self._ours, self._modules)
            changes = changes & (needs | binds) | assigned
            changes |= {self.origins[name] for name in changes | calls if name in self.origins}
            binds |= {"*"} if calls & _ANYTHING else set()
            sets = map(frozenset, (binds, needs, changes, calls & needs))
            self.statements.append(Statement(len(self.statements), cell, node, *sets))
            self._modules |= binds if isinstance(node, ast.Import) else set()
            self._ours = self._ours | binds if _is_ours(node, self._ours) else self._ours - binds
            if isinstance(node, ast.Assign) and (original := _base(node.value)):
                self.origins |= dict.fromkeys(binds, self.origins.get(original, original))
            if isinstance(node, ast.ImportFrom):
                self.origins |= {one.asname: one.name for one in node.names if one.asname}

    @cached_property
    def _binding(self) -> Mapping[str, list[Statement]]:
        return _index((name, s) for s in self.statements for name in s.binds)

    @cached_property
    def _touching(self) -> Mapping[str, list[Statement]]:
        return _index((name, s) for s in self.statements for name in s.binds | s.changes | self._changed_by(s.calls))

    def _changed_by(self, functions: Collection[str]) -> set[str]:
        """Return the names whose values may change when these functions are called."""
        changed, seen, waiting = set[str](), set[str](), [*functions]
        while waiting:
            if (name := waiting.pop()) not in seen:
                seen.add(name)
                for statement in self._binding.get(name, ()):
                    changed |= statement.changes
                    waiting += statement.calls
        return changed

    def needed(self, expression: ast.expr, end: int) -> list[Statement]:
        """Return the statements on which an expression depends that stands before statement number `end`, in order.

        If a name is defined only later, its cell was probably run earlier, so that cell's statements are included.
        """
        since: dict[str, int] = {}  # for each name, the first statement that matters
        chosen: dict[int, Statement] = {}
        waiting = [(name, end) for name in sorted(_names(ast.Expr(expression))[1])]
        while waiting:
            name, user = waiting.pop()
            touching = [s for s in self._touching.get(name, ()) if s.place < end]
            defined = [s for s in touching if s.place < user and name in s.binds and isinstance(s.node, _DEFINES)]
            first = max((s.place for s in defined if getattr(s.node, "value", True)), default=0)  # `a: int` keeps `a`
            if since.get(name, end + 1) <= first:
                continue
            since[name] = first
            found = [s for s in touching if s.place >= first]
            if not hasattr(builtins, name) and not any(name in s.binds for s in found):
                later = self._binding.get(name)
                found += [s for s in self._touching.get(name, ()) if later and s.cell == later[0].cell]
                found = found or [*self._binding.get("*", ())]
            stars = [s for s in self._binding.get("*", ()) if isinstance(s.node, ast.ImportFrom)]
            for statement in (*found, *(s for s in stars if first <= s.place < end)):
                if statement.place not in chosen:
                    chosen[statement.place] = statement
                    waiting += [(used, statement.place) for used in sorted(statement.needs)]
        return [chosen[place] for place in sorted(chosen)]


def _index(pairs: Iterable[tuple[str, Statement]]) -> dict[str, list[Statement]]:
    found: dict[str, list[Statement]] = defaultdict(list)
    for name, statement in pairs:
        found[name].append(statement)
    return found
