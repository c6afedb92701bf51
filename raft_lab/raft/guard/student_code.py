"""Find the code that a student's class or function can run: what it defines, and what it uses from outside itself.

This package and installed libraries are left out, unless the definition itself belongs to such a library.
"""

import contextlib
import dis
import functools
import sys
from collections.abc import Mapping
from types import CodeType, FunctionType, ModuleType
from typing import Any

from raft_lab.base.authorship import home
from raft_lab.base.values import Value

Meaning = tuple[Mapping[str, Any], str, Any]  # A namespace, a name in it, and the value that the name had


class StudentCode(Value):
    """The code that can run when a function or the methods of a class are called."""

    functions: tuple[FunctionType, ...]  # the functions that it defines or uses by name
    codes: Mapping[str, CodeType]  # their code objects, inner functions included, each with a readable name
    meanings: tuple[Meaning, ...]  # the values of the names that they use, which a notebook may redefine at any time
    uses_numpy: bool  # whether it uses numpy or pandas, whose numbers and truth values are not Python's own

    @property
    def names(self) -> frozenset[str]:
        """The global names and the names of attributes that the code uses."""
        return frozenset(name for code in self.codes.values() for name in code.co_names)

    def is_current(self) -> bool:
        """Return whether all names still have the same values."""
        for space, name, value in self.meanings:  # noqa: SIM110  this runs before every step, and all(…) is slower
            if space.get(name) is not value:
                return False
        return True


def student_code(definition: Any) -> StudentCode:
    """Return the code that can run when `definition`, a class, a function or another callable, is used."""
    if definition.__hash__ is None:  # an instance of a dataclass, for example
        definition = type(definition)
    found = _find(definition)
    if not found.is_current():
        _find.cache_clear()
        found = _find(definition)
    return found


@functools.lru_cache(maxsize=256)
def _find(definition: Any) -> StudentCode:
    own_package = package_of(definition)
    functions: dict[int, FunctionType] = {}
    meanings: list[Meaning] = []
    seen: set[int] = set()
    waiting: list[Any] = [*definition.__mro__] if isinstance(definition, type) else [definition]
    while waiting:
        value = waiting.pop()
        package = package_of(value)
        if id(value) in seen or package == "raft_lab" or (package != own_package and _is_library(package)):
            continue
        seen.add(id(value))
        if isinstance(value, FunctionType):
            if value.__code__.co_filename == "<string>":
                continue  # a method that `dataclass` generated
            functions[id(value)] = value
        uses = _uses(value)
        meanings += uses
        waiting += (part for _, _, used in uses for part in functions_in(used) or (used,))
    codes: dict[str, CodeType] = {}
    for function in functions.values():
        codes |= nested_code(function.__code__, function.__qualname__)
    packages = {package_of(value) for _, _, value in meanings} | {name.split(".")[0] for name in imports_in(codes)}
    uses_numpy = not packages.isdisjoint({"numpy", "pandas"})
    return StudentCode(tuple(functions.values()), codes, tuple(meanings), uses_numpy)


def imports_in(codes: Mapping[str, CodeType]) -> set[str]:
    """Return the modules that these functions import when they run."""
    steps = (step for code in codes.values() for step in dis.get_instructions(code))
    return {step.argval for step in steps if step.opname == "IMPORT_NAME"}


def _uses(value: Any) -> list[Meaning]:
    """Return what a function, a class or another object uses by name."""
    if isinstance(value, FunctionType):
        names = global_names(value.__code__)
        found: list[Meaning] = [(value.__globals__, name, value.__globals__.get(name)) for name in names]
        around = enclosing_variables(value)
        found += ((around, name, used) for name, used in around.items())
        for _, _, module in tuple(found):
            if isinstance(module, ModuleType) and not _is_library(package_of(module)):
                parts = {name for code in nested_code(value.__code__, "").values() for name in code.co_names}
                found += ((vars(module), name, vars(module)[name]) for name in sorted(parts) if name in vars(module))
        return found
    if isinstance(value, type):
        own = vars(value)
        return [(own, name, part) for name, part in own.items() if functions_in(part) or not name.startswith("__")]
    return [({"": type(value)}, "", type(value))]


def nested_code(code: CodeType, name: str) -> dict[str, CodeType]:
    """Return `code` and all code inside it: inner functions, lambdas and generator expressions."""
    found = {f"{name}:{code.co_firstlineno}:{code.co_name}": code}
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            found |= nested_code(constant, name)
    return found


def package_of(thing: Any) -> str:
    """Return the top-level package that created a module, a class, a function, or the class of another object."""
    if isinstance(thing, ModuleType):
        return thing.__name__.partition(".")[0]
    return home(thing if isinstance(thing, type | FunctionType) else type(thing)).partition(".")[0]


@functools.cache
def _is_library(package: str) -> bool:
    if package in ("raft_lab", *sys.stdlib_module_names):
        return True
    return "-packages" in str(getattr(sys.modules.get(package), "__file__", ""))


def functions_in(value: Any) -> tuple[FunctionType, ...]:
    """Return the functions that a method, a property, a wrapped function or a collection of functions consists of."""
    match value:
        case FunctionType():
            return (value,)
        case classmethod() | staticmethod():
            return functions_in(value.__func__)
        case property():
            return (*functions_in(value.fget), *functions_in(value.fset))
        case functools.cached_property() | functools.partial():
            return functions_in(value.func)
        case functools._lru_cache_wrapper():
            return functions_in(value.__wrapped__)
        case dict():
            return functions_in(tuple(value.values()))
        case list() | tuple():
            return tuple(value_part for part in value if callable(part) for value_part in functions_in(part))
    return ()


def outside_values(function: FunctionType) -> dict[str, Any]:
    """Return what `function` uses from outside itself: global names, and variables of enclosing functions."""
    outside = function.__globals__
    used = {name: outside[name] for name in global_names(function.__code__) if name in outside}
    return used | enclosing_variables(function)


def enclosing_variables(function: FunctionType) -> dict[str, Any]:
    """Return the variables of enclosing functions that `function` uses."""
    found = {}
    for name, cell in zip(function.__code__.co_freevars, function.__closure__ or (), strict=False):
        if name != "__class__":
            with contextlib.suppress(ValueError):  # it has no value yet
                found[name] = cell.cell_contents
    return found


@functools.lru_cache(maxsize=1000)
def global_names(code: CodeType) -> tuple[str, ...]:
    """Return the global names in `code` and in all code inside it."""
    steps = (step for one in nested_code(code, "").values() for step in dis.get_instructions(one))
    return tuple(dict.fromkeys(s.argval for s in steps if s.opname in ("LOAD_GLOBAL", "LOAD_NAME", "STORE_GLOBAL")))
