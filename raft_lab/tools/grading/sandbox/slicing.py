"""Choose the statements of a notebook on which a value depends, as far as reading the code can tell.

A value depends on the statements that define its names, on those that may change them later, such as
`settings["unit"] = 1` or `names.append("S1")`, and on what all of these use. When in doubt, a statement is included.
Functions and objects of raft_lab change nothing, so labs and checks are left out.
"""

import ast
import builtins
import re
import symtable
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import field, replace
from functools import cached_property
from typing import NamedTuple

from raft_lab.base.values import Value
from raft_lab.course.lessons.declaration import OWN_MODULES

UNKNOWN_NAMES = "*"  # is among the names that a statement defines if it may define any name, as `import *` does
_MAY_DEFINE_ANY_NAME = {"exec", "globals", "locals"}
_HARMLESS = {*vars(builtins), "display"} - {"setattr", "delattr", "eval", "next", "vars", *_MAY_DEFINE_ANY_NAME}
"""Functions that do not change their arguments."""
_DEFINITIONS = (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef, ast.Assign, ast.Import, ast.ImportFrom)


class Statement(Value):
    """A top-level statement of a notebook.

    Attributes:
        place: its number in the notebook.
        cell: the number of its cell.
        number: its number in that cell.
        node: its syntax tree.
        code: its code without comments and layout.
        binds: the names that it defines. They include `UNKNOWN_NAMES` if it may define others.
        needs: the names that it uses, now or when its functions are called.
        changes: the names whose values it, or one of its functions, may change.
        calls: the functions that it may call.
        is_guess: whether it was chosen only in the hope of finding a name that no statement visibly defines.
    """

    place: int
    cell: int
    number: int
    node: ast.stmt
    code: str
    binds: frozenset[str]
    needs: frozenset[str]
    changes: frozenset[str]
    calls: frozenset[str]
    is_guess: bool = field(default=False, compare=False)

    def replaces(self, name: str) -> bool:
        """Return whether the earlier value of a name is certainly gone after this. An `if` or `a: int` may keep it."""
        if name not in self.binds:
            return False
        if isinstance(self.node, ast.AnnAssign):
            return self.node.value is not None
        return isinstance(self.node, _DEFINITIONS)


class Slicer:
    """Finds what a value depends on among the statements of a notebook. Add all cells first, then call `needed`.

    Args:
        ours: the names of raft_lab's functions and objects that are defined from the start.

    Attributes:
        statements: the statements of all cells, in order.
        origins: for a name, the name from which its value came: `a` for `b` after `b = a.c` or `b, c = a()`.
        making_objects: the places of the statements that keep a new object of raft_lab, such as a cluster. A lab or a
            statement that is left out may have changed it.
    """

    def __init__(self, ours: Collection[str]) -> None:
        self.statements: list[Statement] = []
        self.origins: dict[str, str] = {}
        self.making_objects: set[int] = set()
        self._ours = set(ours)
        self._modules: set[str] = set()  # calling their functions does not change them, as in `np.random.seed(1)`

    # Reading the cells

    def add(self, cell: int, nodes: Sequence[ast.stmt]) -> None:
        """Read the statements of the next cell."""
        codes = [ast.unparse(node) for node in nodes]
        names = list(map(_global_names, nodes, codes))  # if one of them is not valid, none is added
        for number, node in enumerate(nodes):
            statement = self._statement(cell, number, node, codes[number], names[number])
            self.statements.append(statement)
            self._note_what_names_mean(statement)

    def _statement(self, cell: int, number: int, node: ast.stmt, code: str, names: "_GlobalNames") -> Statement:
        effects = _Effects(node, self._ours, self._modules)
        changes = effects.changes & (names.needs | names.binds)  # without local variables
        changes |= names.assigned_by_functions
        # After `add = names.append`, calling or changing `add` may change `names`.
        changes |= {self.origins[name] for name in changes | effects.calls if name in self.origins}
        binds = set(names.binds)
        if effects.calls & _MAY_DEFINE_ANY_NAME and not _only_looks_up_names(node):
            binds.add(UNKNOWN_NAMES)
        return Statement(
            place=len(self.statements),
            cell=cell,
            number=number,
            node=node,
            code=code,
            binds=frozenset(binds),
            needs=frozenset(names.needs),
            changes=frozenset(changes),
            calls=frozenset(effects.calls & names.needs),
        )

    def _note_what_names_mean(self, statement: Statement) -> None:
        """Note whether the names that a statement defines are modules, belong to raft_lab, or come from other names."""
        node = statement.node
        if _takes_from_raft_lab(node, self._ours):
            self._ours |= statement.binds
            if any(isinstance(part, ast.Call) for part in ast.walk(node)):
                self.making_objects.add(statement.place)
        else:
            self._ours -= statement.binds
        if isinstance(node, ast.Import):
            self._modules |= statement.binds
        if isinstance(node, ast.ImportFrom):
            self.origins |= {alias.asname: alias.name for alias in node.names if alias.asname}
        if isinstance(node, ast.Assign) and (source := _first_name(node.value)):
            self.origins |= dict.fromkeys(statement.binds, self.origins.get(source, source))

    # Choosing statements

    def needed(self, expression: ast.expr, end: int) -> list[Statement]:
        """Return the statements that an expression depends on if it is evaluated before statement `end`, in order."""
        certain = self._chosen(expression, end, guesses=[])
        chosen = self._chosen(expression, end, guesses=self._binding.get(UNKNOWN_NAMES, []))
        return [replace(chosen[place], is_guess=place not in certain) for place in sorted(chosen)]

    def _chosen(self, expression: ast.expr, end: int, guesses: list[Statement]) -> dict[int, Statement]:
        """Return the needed statements by their places. For a name that nothing defines, choose the `guesses`."""
        chosen: dict[int, Statement] = {}
        covered_from: dict[str, int] = {}  # for each name, the place from which its statements are already chosen
        # The names whose statements are still to be found, each with the place at which it is used
        waiting = [(name, end) for name in sorted(_global_names(expression, ast.unparse(expression)).needs)]
        while waiting:
            name, used_at = waiting.pop()
            start = self._last_replacement(name, before=min(used_at, end))  # a chosen statement may be below `end`
            is_already_covered = name in covered_from and covered_from[name] <= start
            if is_already_covered:
                continue
            covered_from[name] = start
            for statement in (*self._giving_value_to(name, start, end, guesses), *self._star_imports(start, end)):
                if statement.place not in chosen:
                    chosen[statement.place] = statement
                    waiting += [(needed, statement.place) for needed in sorted(statement.needs)]
        return chosen

    def _last_replacement(self, name: str, before: int) -> int:
        """Return the place of the last statement that gives a name a new value, or 0. Earlier ones do not matter."""
        earlier = [statement for statement in self._binding.get(name, ()) if statement.place < before]
        return max((statement.place for statement in earlier if statement.replaces(name)), default=0)

    def _giving_value_to(self, name: str, start: int, end: int, guesses: list[Statement]) -> list[Statement]:
        """Return the statements between two places that define or change a name.

        If none of them defines it, the student probably ran a lower cell earlier. So add the statements about the name
        in the first cell that defines it. If nothing at all is found, return the `guesses`.
        """
        touching = self._touching.get(name, [])
        statements = [statement for statement in touching if start <= statement.place < end]
        is_defined = hasattr(builtins, name) or any(name in statement.binds for statement in statements)
        if is_defined:
            return statements
        if definitions := self._binding.get(name):
            statements += [statement for statement in touching if statement.cell == definitions[0].cell]
        return statements or guesses

    def _star_imports(self, start: int, end: int) -> Iterator[Statement]:
        for statement in self._binding.get(UNKNOWN_NAMES, ()):
            if isinstance(statement.node, ast.ImportFrom) and start <= statement.place < end:
                yield statement

    @cached_property
    def _binding(self) -> Mapping[str, list[Statement]]:
        """For each name, the statements that define it."""
        return self._by_name(lambda statement: statement.binds)

    @cached_property
    def _touching(self) -> Mapping[str, list[Statement]]:
        """For each name, the statements that define it or may change its value."""
        return self._by_name(lambda statement: statement.binds | statement.changes | self._changed_by(statement.calls))

    def _by_name(self, names_of: Callable[[Statement], Iterable[str]]) -> dict[str, list[Statement]]:
        index = defaultdict(list)
        for statement in self.statements:
            for name in names_of(statement):
                index[name].append(statement)
        return index

    def _changed_by(self, functions: Collection[str]) -> set[str]:
        """Return the names whose values may change when these functions are called."""
        changed: set[str] = set()
        seen: set[str] = set()
        waiting = list(functions)
        while waiting:
            function = waiting.pop()
            if function in seen:
                continue
            seen.add(function)
            for definition in self._binding.get(function, ()):
                changed |= definition.changes
                waiting += definition.calls
        return changed


class _GlobalNames(NamedTuple):
    """The global names that a statement defines, that it uses, and that its functions assign with `global`."""

    binds: set[str]
    needs: set[str]
    assigned_by_functions: set[str]


def _global_names(node: ast.AST, code: str) -> _GlobalNames:
    # A cell may wait outside a function, which `symtable` refuses. Without these keywords, it has the same names.
    top_level = symtable.symtable(re.sub(r"\b(await|async) ", "", code), "<cell>", "exec")
    binds = {symbol.get_name() for symbol in top_level.get_symbols() if symbol.is_assigned() or symbol.is_imported()}
    if isinstance(node, ast.ImportFrom) and any(alias.name == "*" for alias in node.names):
        binds.add(UNKNOWN_NAMES)
    needs = {symbol.get_name() for symbol in top_level.get_symbols() if symbol.is_referenced()}
    assigned_by_functions = set()
    for symbol in _globals_of_inner_scopes(top_level):
        if symbol.get_name() not in binds:  # a function that calls itself needs no earlier definition
            needs.add(symbol.get_name())
        if symbol.is_declared_global() and symbol.is_assigned():
            assigned_by_functions.add(symbol.get_name())
    return _GlobalNames(binds, needs, assigned_by_functions)


def _globals_of_inner_scopes(scope: symtable.SymbolTable) -> Iterator[symtable.Symbol]:
    """Yield the symbols with which the functions and classes in a scope may refer to global names."""
    waiting = scope.get_children()
    while waiting:
        inner = waiting.pop()
        is_class = "class" in str(inner.get_type()).lower()  # in a class, `limit = limit` reads the name outside
        for symbol in inner.get_symbols():
            if symbol.is_global() or (is_class and symbol.is_referenced()):
                yield symbol
        waiting += inner.get_children()


class _Effects:
    """What a statement and the functions in it may do when they run.

    Attributes:
        changes: the names whose values may change, including local ones.
        calls: the functions that may be called, without those of raft_lab and harmless built-in ones.
    """

    def __init__(self, statement: ast.stmt, ours: Collection[str], modules: Collection[str]) -> None:
        self.changes: set[str] = set()
        self.calls: set[str] = set()
        self._ours = ours
        self._modules = modules
        for node in ast.walk(statement):
            self._note(node)
        for node in ast.walk(statement):  # changing a loop's variable changes the collection that it comes from
            if isinstance(node, ast.For) and self.changes & _all_names(node.target):
                self.changes |= _all_names(node.iter)
        self.changes -= _HARMLESS

    def _note(self, node: ast.AST) -> None:
        match node:
            case ast.Attribute(ctx=ast.Store() | ast.Del()) | ast.Subscript(ctx=ast.Store() | ast.Del()):
                self.changes.add(_first_name(node))
            case ast.AugAssign():
                self.changes.add(_first_name(node.target))
            case ast.FunctionDef() | ast.ClassDef():
                for decorator in node.decorator_list:
                    self._note_decorator(decorator)
            case ast.Call():
                self._note_call(node)

    def _note_decorator(self, decorator: ast.expr) -> None:
        name = _first_name(decorator)
        self.calls.add(name)
        is_method = isinstance(decorator, ast.Attribute) and name not in self._modules
        if is_method and name not in self._ours:  # as in `@handlers.append`
            self.changes.add(name)

    def _note_call(self, call: ast.Call) -> None:
        """Note that a call may change its arguments, and a method also its object."""
        name = _first_name(call.func)
        if name in _HARMLESS or name in self._ours:
            return
        self.calls.add(name)
        if isinstance(call.func, ast.Attribute) and name not in self._modules:
            self.changes.add(name)
        arguments = [*call.args, *(keyword.value for keyword in call.keywords)]
        self.changes.update(map(_first_name, arguments))


def _only_looks_up_names(statement: ast.stmt) -> bool:
    """Return whether a statement only reads from `globals()` and `locals()`, and does not call `exec`."""
    uses: set[ast.AST] = set()
    lookups: set[ast.AST] = set()
    for node in ast.walk(statement):
        match node:
            case ast.Call(func=ast.Name(id=name)) if name in _MAY_DEFINE_ANY_NAME:
                uses.add(node)
            case ast.Attribute(attr="get" | "keys" | "values" | "items") | ast.Subscript(ctx=ast.Load()):
                lookups.add(node.value)
            case ast.Compare(ops=[ast.In() | ast.NotIn()]):
                lookups.update(node.comparators)
    return uses <= lookups


def _all_names(expression: ast.expr) -> set[str]:
    return {node.id for node in ast.walk(expression) if isinstance(node, ast.Name)}


def _first_name(node: ast.AST) -> str:
    """Return the name with which an expression begins, such as `a` in `a.b[1].c()`, or ''."""
    while isinstance(node, ast.Attribute | ast.Subscript | ast.Call | ast.Starred):
        node = node.func if isinstance(node, ast.Call) else node.value
    return node.id if isinstance(node, ast.Name) else ""


def _takes_from_raft_lab(node: ast.stmt, ours: Collection[str]) -> bool:
    """Return whether a statement defines names for functions or objects of raft_lab, or for a lesson's checks."""
    match node:
        case ast.ImportFrom(module=str(module)):
            return module.split(".")[0] == "raft_lab" or module.startswith(OWN_MODULES)
        case ast.Import(names=aliases):
            return all(alias.name.split(".")[0] == "raft_lab" for alias in aliases)
        case ast.Assign(value=value):
            return _first_name(value) in ours
    return False
