"""Write an answer that exists in the kernel as a program of its own, and run such a program.

The program contains the source of each function that the answer can reach, and the present value of each variable that
these functions use. It does not matter which cells have made them, or whether those cells still exist:

    from raft_lab.course import LOG_IS_UP_TO_DATE
    from logging import getLogger

    class UpToDate(LOG_IS_UP_TO_DATE.base):
        def log_is_up_to_date(self, last_log_index, last_log_term):
            logger.debug('comparing')
            return (last_log_term, last_log_index) >= (self.log.last_term, self.log.last_index)

    logger = getLogger('homework')
    UpToDate
"""

import ast
import builtins
import copyreg
import enum
import functools
import linecache
import math
import sys
from collections import deque
from collections.abc import Callable, Iterator, Sequence
from textwrap import indent
from types import FunctionType, ModuleType
from typing import Any, NamedTuple

from raft_lab.course.exercises.allowed import LIBRARIES, RECORDED
from raft_lab.course.exercises.record import MAX_CODE_CHARS
from raft_lab.course.records import classes
from raft_lab.course.records.libraries import import_of
from raft_lab.course.records.sources import CannotRecord, Definition, definition_of, rename, spell_out_super
from raft_lab.guard.numpy_values import without_numpy
from raft_lab.guard.student_code import enclosing_variables, global_names, student_code

_FILE = "<recorded answer>"
_LITERALS = (type(None), bool, int, str, bytes)
_TOO_LARGE = f"the code and the variables that it uses have more than {MAX_CODE_CHARS:,} characters"


def program_of(answer: Any, names: Sequence[str] = ()) -> str:
    """Return a program whose last line is an expression for `answer`: a class, a function or a plain value.

    Args:
        answer: what the student gave to the check.
        names: global variables beside the answer's functions that the program needs, even if these do not use them.

    Raises:
        CannotRecord: the answer uses something that no program could make again, such as an open file.
    """
    try:
        program = _Writer().program(without_numpy(answer), _globals_beside(answer, names))
    except RecursionError:
        raise CannotRecord("it uses a value that contains itself") from None
    if len(program) > MAX_CODE_CHARS:
        raise CannotRecord(_TOO_LARGE)
    return program


def _globals_beside(answer: Any, names: Sequence[str]) -> dict[str, Any]:
    """Return the values that these names have where the answer's functions were defined."""
    values = {}
    for name in names:
        for function in student_code(answer).functions:
            if name in function.__globals__:
                values[name] = function.__globals__[name]
    return values


def run_program(program: str) -> Any:
    """Run a program that `program_of` has written, and return the answer.

    This runs a student's code. Only that student's own kernel and the grader's confined process may call it.
    """
    linecache.cache[_FILE] = (len(program), None, program.splitlines(keepends=True), _FILE)  # for error messages
    module = sys.modules[RECORDED] = ModuleType(RECORDED)  # dataclasses and pickle look for a class's module there
    *statements, last = ast.parse(program, _FILE).body
    if not isinstance(last, ast.Expr):
        raise SyntaxError("the last line of a recorded answer must be an expression")
    exec(compile(ast.Module(statements, []), _FILE, "exec"), vars(module))  # noqa: S102
    return eval(compile(ast.Expression(last.value), _FILE, "eval"), vars(module))  # noqa: S307


class _Writer:
    """Writes one program.

    All variables become global variables of that program. If two of them have the same name, one gets a number.

    Attributes:
        imports: the program's first lines.
        statements: the statements that follow.
        values: the value for which each variable's name is reserved.
        variables: the names of the variables that are already defined, by the `id` of their values.
        needed_later: reserved variables that functions use only when they are called, so they can be defined last.
        value_count: how many values have been written.
    """

    def __init__(self) -> None:
        self.imports: list[str] = []
        self.statements: list[str] = []
        self.values = {name: value for name, value in vars(builtins).items() if _is_built_in(value)}
        self.variables = {id(value): name for name, value in self.values.items()}
        self.needed_later: deque[tuple[str, Any]] = deque()
        self.value_count = 0

    def program(self, answer: Any, variables: dict[str, Any]) -> str:
        for name, value in variables.items():  # first, so that they keep their names
            self.variable(name, value)
        last_line = self.expression(answer)
        while self.needed_later:
            self.assign(*self.needed_later.popleft())
        paragraphs = ["\n".join(self.imports), *self.statements, last_line]
        return "\n\n".join(paragraph for paragraph in paragraphs if paragraph) + "\n"

    # Variables

    def variable(self, preferred_name: str, value: Any) -> str:
        """Return the name of a variable for this value. It is defined later, unless the caller does that now."""
        stem = preferred_name if preferred_name.isidentifier() else "value"
        name = stem
        number = 1
        while name in self.values and self.values[name] is not value:  # the name is taken
            number += 1
            name = f"{stem}_{number}"
        if name not in self.values:
            self.values[name] = value
            self.needed_later.append((name, value))
        return name

    def assign(self, name: str, value: Any) -> None:
        """Define a reserved variable, unless writing its value has already defined it, as it does for a function."""
        try:
            expression = self.expression(value, preferred_name=name)
        except CannotRecord as error:
            if name in str(error).split():  # the message already says where the problem is
                raise
            raise CannotRecord(f"{error} (in the variable {name})") from None
        if expression != name:
            self.statements.append(f"{name} = {expression}")
        if type(value) in (list, set, dict):  # another name for it must not get a copy
            self.variables.setdefault(id(value), name)

    def define(self, value: Any, name: str, statement: str) -> str:
        """Add the statement that defines a variable, and return its name."""
        self.statements.append(statement)
        self.variables[id(value)] = name
        return name

    # Values

    def expression(self, value: Any, preferred_name: str = "") -> str:
        """Return an expression for a value, and add the statements that must come before it."""
        self.value_count += 1
        if self.value_count > MAX_CODE_CHARS:
            raise CannotRecord(_TOO_LARGE)
        if type(value) in _LITERALS:
            return repr(value)
        if type(value) is float:
            return repr(value) if math.isfinite(value) else f"float('{value}')"
        if id(value) in self.variables:
            return self.variables[id(value)]
        if type(value) in (tuple, list, set, frozenset, dict):
            return self.collection(value)
        if isinstance(value, ModuleType):
            return self.module(value, preferred_name)
        if place := import_of(value):
            return self.imported(*place)
        if isinstance(value, FunctionType):
            return self.function(value)
        if isinstance(value, type):
            return self.class_statement(value)
        if special := self.without_pickle(value):
            return special
        return self.instance(value, preferred_name)

    def listed(self, values: Any) -> str:
        return ", ".join(self.expression(value) for value in values)

    def collection(self, value: Any) -> str:
        if isinstance(value, dict):
            pairs = (f"{self.expression(key)}: {self.expression(item)}" for key, item in value.items())
            return "{" + ", ".join(pairs) + "}"
        if isinstance(value, list):
            return f"[{self.listed(value)}]"
        if isinstance(value, tuple):
            return f"({self.listed(value)},)" if len(value) == 1 else f"({self.listed(value)})"
        items = ", ".join(sorted(map(self.expression, value)))  # so that the same set always gives the same program
        return f"{type(value).__name__}([{items}])"

    def module(self, module: ModuleType, preferred_name: str) -> str:
        if module.__name__.partition(".")[0] not in LIBRARIES:
            raise CannotRecord(f"it uses the module {module.__name__}, which the grader does not have")
        name = self.variable(preferred_name or module.__name__, module)
        self.imports.append(f"import {name}" if name == module.__name__ else f"import {module.__name__} as {name}")
        self.variables[id(module)] = name
        return name

    def imported(self, module: str, dotted_name: str) -> str:
        """Import a name such as `Log` or `REQUEST_VOTE.base`, and return an expression for it."""
        first, dot, rest = dotted_name.partition(".")
        value = getattr(sys.modules[module], first)
        if id(value) not in self.variables:
            name = self.variable(first, value)
            self.variables[id(value)] = name
            statement = f"from {module} import {first}"
            self.imports.append(statement if name == first else f"{statement} as {name}")
        return self.variables[id(value)] + dot + rest

    def without_pickle(self, value: Any) -> str:
        """Return an expression for a value for which pickle's way of copying does not work, or '' for any other."""
        match value:
            case staticmethod() | classmethod():
                return f"{type(value).__name__}({self.expression(value.__func__)})"
            case property():
                return f"property({self.listed([value.fget, value.fset, value.fdel])})"
            case functools.cached_property():
                return f"{self.expression(functools.cached_property)}({self.expression(value.func)})"
            case functools._lru_cache_wrapper():
                return f"{self.expression(functools.cache)}({self.expression(value.__wrapped__)})"
            case enum.Enum() if value.name in type(value).__members__:
                return f"{self.expression(type(value))}[{value.name!r}]"
        if type(value).__module__ == "numpy" and hasattr(value, "dtype"):  # its pickles differ between versions
            return self.numpy_value(value)
        return ""

    def numpy_value(self, value: Any) -> str:
        function = self.expression(sys.modules["numpy"].array)
        arguments = self.listed([value.tolist(), str(value.dtype)])
        if value.shape:
            return f"{function}({arguments})"
        return f"{function}({arguments})[()]"  # takes the single number out of its array

    def instance(self, value: Any, preferred_name: str) -> str:
        """Make any other object in the way that `copy` and `pickle` would."""
        try:
            recipe = _recipe_for(value)
        except Exception:
            raise CannotRecord(f"it uses a {type(value).__name__}, which cannot be written as code") from None
        name = self.variable(preferred_name or type(value).__name__.lower(), value)
        self.define(value, name, f"{name} = {self.expression(recipe.make)}({self.listed(recipe.arguments)})")
        if recipe.state is not None:
            self.restore_state(value, name, recipe.state)
        if recipe.items is not None:
            self.statements.append(f"{name}.extend({self.expression(list(recipe.items))})")
        if recipe.pairs is not None:
            self.statements.append(f"{name}.update({self.expression(dict(recipe.pairs))})")
        return name

    def restore_state(self, value: Any, name: str, state: Any) -> None:
        """Add the statements that give a new object its attributes."""
        if hasattr(value, "__setstate__"):
            self.statements.append(f"{name}.__setstate__({self.expression(state)})")
            return
        # An object with `__slots__` has a pair as its state. Its first part is None if the object has no `__dict__`.
        in_dict, in_slots = state if isinstance(state, tuple) else (state, {})
        attributes = {**(in_dict or {}), **in_slots}
        for key, attribute in attributes.items():
            self.statements.append(f"object.__setattr__({name}, {key!r}, {self.expression(attribute)})")

    # Functions and classes

    def function(self, function: FunctionType) -> str:
        name = self.variable(_as_global(function.__code__.co_name), function)
        self.define(function, name, self.definition(function, name))
        for key, value in vars(function).items():
            self.statements.append(f"{name}.{key} = {self.expression(value)}")
        return name

    def definition(self, function: FunctionType, name: str, inside: type | None = None) -> str:
        """Return the statement that defines a function under this name, at the top level or `inside` a class."""
        node = definition_of(function)
        used = _outside_variables(function)
        own_class = _class_of_super(function)
        if own_class is not None and own_class is not inside:  # a plain `super()` works only inside its own class
            spell_out_super(node)
            used["__class__"] = own_class
        rename(node, self.global_names_for(node, used))
        self.set_defaults(node, function)
        if isinstance(node, ast.Lambda):
            return f"{name} = {ast.unparse(node)}"
        node.name = name
        return ast.unparse(node)

    def global_names_for(self, node: Definition, used: dict[str, Any]) -> dict[str, str]:
        """Reserve a global variable for each used one that the source mentions. Return their names, by the old ones."""
        in_source = {part.id for part in ast.walk(node) if isinstance(part, ast.Name)}
        return {old: self.variable(_as_global(old), value) for old, value in used.items() if old in in_source}

    def set_defaults(self, node: Definition, function: FunctionType) -> None:
        """Give the arguments the default values that the function has now."""

        def tree(value: Any) -> ast.expr:
            return ast.parse(self.expression(value), mode="eval").body

        by_keyword = function.__kwdefaults__ or {}
        node.args.defaults = [tree(value) for value in function.__defaults__ or ()]
        keywords = [argument.arg for argument in node.args.kwonlyargs]
        node.args.kw_defaults = [tree(by_keyword[name]) if name in by_keyword else None for name in keywords]

    def class_statement(self, cls: type) -> str:
        name = self.variable(cls.__name__, cls)
        lines = classes.heading(cls, name, self.expression)
        set_afterwards = []
        for key, value in classes.own_attributes(cls).items():
            if _is_plain_method(value, cls):
                lines.append(indent(self.definition(value, key, inside=cls), "    "))
            elif _is_needed_to_create_class(key, value):
                lines.append(f"    {key} = {self.expression(value)}")
            else:
                set_afterwards.append((key, value))
        if lines[-1].endswith(":"):  # the class has no body
            lines.append("    pass")
        self.define(cls, name, "\n".join(lines))
        for key, value in set_afterwards:  # after the class, since they may be its instances
            self.statements.append(f"{name}.{key} = {self.expression(value)}")
        return name


def _is_built_in(value: Any) -> bool:
    """Return whether this value of `builtins` is Python's own. IPython adds others, such as `display`."""
    return callable(value) and getattr(value, "__module__", None) in ("builtins", "io", "_io")


def _as_global(name: str) -> str:
    """Return a name that is safe for a global variable. Python gives those with two underscores a meaning."""
    return name.strip("_") + "_" if name.startswith("__") else name


def _outside_variables(function: FunctionType) -> dict[str, Any]:
    """Return the built-in, global and enclosing variables that a function uses, with their values."""
    visible = {**vars(builtins), **function.__globals__}
    used = {name: visible[name] for name in global_names(function.__code__) if name in visible}
    used |= enclosing_variables(function)
    return used


class _Recipe(NamedTuple):
    """How to make an object again; see `object.__reduce__`.

    Attributes:
        make: creates the object.
        arguments: the arguments of `make`.
        state: the object's attributes, or None.
        items: what to append if the object is like a list, or None.
        pairs: the keys and values to set if it is like a dict, or None.
    """

    make: Callable[..., Any]
    arguments: tuple[Any, ...]
    state: Any = None
    items: Iterator[Any] | None = None
    pairs: Iterator[tuple[Any, Any]] | None = None


def _recipe_for(value: Any) -> _Recipe:
    reduce = copyreg.dispatch_table.get(type(value))  # for example, of a compiled regular expression
    parts = reduce(value) if reduce else value.__reduce_ex__(4)
    if isinstance(parts, str):
        raise TypeError("it is known only by its name")
    return _Recipe(*parts[: len(_Recipe._fields)])


def _class_of_super(function: FunctionType) -> type | None:
    """Return the class in whose statement a function was written, if the function calls `super()`."""
    cells = dict(zip(function.__code__.co_freevars, function.__closure__ or (), strict=True))
    return cells["__class__"].cell_contents if "__class__" in cells else None


def _is_needed_to_create_class(key: str, value: Any) -> bool:
    """Return whether an attribute works only if it is inside the `class` statement.

    That is when a descriptor learns its name, and when a class of servers reads the fields that it declares.
    """
    return hasattr(value, "__set_name__") or key in ("durable", "volatile")


def _is_plain_method(value: Any, cls: type) -> bool:
    """Return whether a class's attribute is a function that can simply be written inside the class."""
    if not isinstance(value, FunctionType):
        return False
    if vars(value):  # its own attributes must be set by statements after its definition
        return False
    if import_of(value):  # it is a library's function
        return False
    return _class_of_super(value) in (None, cls)
