"""Find the code that a student's class or function can run: what it defines, and what it uses from outside itself.

This package and installed libraries are left out, unless the definition itself belongs to such a library.
"""

import dis
import functools
import sys
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from types import CodeType, FunctionType, ModuleType
from typing import Any, NamedTuple

from raft_lab.base.authorship import home
from raft_lab.guard.originals import code_of

LOADS_OF_CONSTANTS = ("LOAD_CONST", "LOAD_COMMON_CONSTANT")  # Python 3.15 uses the second for None and ""


class Binding(NamedTuple):
    """The value that a name had when the code was examined. A notebook may give it another one at any time.

    Attributes:
        namespace: the module, class or enclosing function that has the name.
        name: the name.
        value: its value at that time.
    """

    namespace: Mapping[str, Any]
    name: str
    value: Any


@dataclass(frozen=True, eq=False)  # as the key of a cache, it stands for one examination
class StudentCode:
    """The code that can run when a function or the methods of a class are called.

    Attributes:
        functions: the functions that it defines or uses by name.
        codes: their code objects, inner functions included, with keys as in `nested_code`.
        bindings: the names that they use, with their values.
        uses_numpy: whether it uses numpy or pandas, whose numbers and truth values are not Python's own.
    """

    functions: tuple[FunctionType, ...]
    codes: Mapping[str, CodeType]
    bindings: tuple[Binding, ...]
    uses_numpy: bool

    @property
    def names(self) -> frozenset[str]:
        """The global names and the names of attributes that the code uses."""
        return frozenset(name for code in self.codes.values() for name in code.co_names)

    @property
    def attribute_names(self) -> frozenset[str]:
        """The names that the code looks up on an object or a module, or imports from one."""
        lookups = ("LOAD_ATTR", "IMPORT_FROM")
        return frozenset(found.argval for found in instructions_in(self.codes) if found.opname in lookups)

    @functools.cached_property
    def opens_a_debugger(self) -> bool:
        """Whether the code names one of the usual ways to stop at a debugger's prompt."""
        return not self.names.isdisjoint({"breakpoint", "set_trace"})

    def is_current(self) -> bool:
        """Return whether all names still have the same values."""
        for namespace, name, value in self.bindings:  # noqa: SIM110  this runs before every step, and all(…) is slower
            if namespace.get(name) is not value:
                return False
        return True


def student_code(definition: Any) -> StudentCode:
    """Return the code that can run when `definition`, a class, a function or another callable, is used."""
    try:
        hash(definition)
    except TypeError:  # the cache cannot hold this object, such as an instance of a dataclass. Its class has the code.
        definition = type(definition)
    code = _examine(definition)
    if not code.is_current():  # a cell has given a name another value since the code was examined
        _examine.cache_clear()
        code = _examine(definition)
    return code


def forget_examined_code() -> None:
    """Let `student_code` look again. It notices a changed attribute of a class by itself, but not a new one."""
    _examine.cache_clear()


@functools.lru_cache(maxsize=256)
def _examine(definition: Any) -> StudentCode:
    functions: list[FunctionType] = []
    bindings: list[Binding] = []
    codes: dict[str, CodeType] = {}
    for value, used in _reachable_from(definition):
        bindings += used
        if isinstance(value, FunctionType):
            functions.append(value)
            codes |= nested_code(code_of(value), value.__qualname__)
    packages = {package_of(binding.value) for binding in bindings}
    packages |= {module.partition(".")[0] for module in imports_in(codes)}
    uses_numpy = "numpy" in packages or "pandas" in packages
    return StudentCode(tuple(functions), codes, tuple(bindings), uses_numpy)


def _reachable_from(definition: Any) -> Iterator[tuple[Any, list[Binding]]]:
    """Follow all names from a definition. Yield each of the student's values once, with the names that it uses."""
    own_package = package_of(definition)
    seen: set[int] = set()
    waiting = list(definition.__mro__) if isinstance(definition, type) else [definition]
    while waiting:
        value = waiting.pop()
        if id(value) in seen or not is_written_by_student(value, own_package):
            continue
        seen.add(id(value))
        used = _bindings_of(value)
        yield value, used
        for binding in used:
            if functions := functions_in(binding.value):
                waiting += functions
            else:  # a class or another object, which may lead to more code
                waiting.append(binding.value)


def is_written_by_student(value: Any, own_package: str) -> bool:
    """Return whether to look inside a value. `own_package` is where the examined class or function comes from."""
    if isinstance(value, FunctionType) and value.__code__.co_filename == "<string>":
        return False  # a method that `dataclass` generated
    package = package_of(value)
    if package == "raft_lab":
        return False
    return package == own_package or not _is_library(package)


def _bindings_of(value: Any) -> list[Binding]:
    """Return what a function or a class uses by name. Any other object uses only its class."""
    if isinstance(value, FunctionType):
        return _bindings_of_function(value)
    if isinstance(value, type):
        members = vars(value)
        return [
            Binding(members, name, member)
            for name, member in members.items()
            if functions_in(member) or not name.startswith("__")
        ]
    return [Binding({"__class__": type(value)}, "__class__", type(value))]


def _bindings_of_function(function: FunctionType) -> list[Binding]:
    notebook, enclosing = function.__globals__, _EnclosingVariables(function)
    bindings = [Binding(notebook, name, notebook.get(name)) for name in global_names(code_of(function))]
    bindings += [Binding(enclosing, name, enclosing.get(name)) for name in enclosing.cells]
    modules = [binding.value for binding in bindings if isinstance(binding.value, ModuleType)]
    for module in modules:
        if not _is_library(package_of(module)):
            bindings += _bindings_in_module(module, function)
    return bindings


def _bindings_in_module(module: ModuleType, function: FunctionType) -> list[Binding]:
    """Return what a function may use from a student's own module, as in `helpers.majority`."""
    mentioned = {name for code in nested_code(code_of(function), "").values() for name in code.co_names}
    members = vars(module)
    return [Binding(members, name, members[name]) for name in sorted(mentioned) if name in members]


# Packages


def package_of(thing: Any) -> str:
    """Return the top-level package that created a module, a class, a function, or the class of another object."""
    if isinstance(thing, ModuleType):
        return thing.__name__.partition(".")[0]
    definition = thing if isinstance(thing, type | FunctionType) else type(thing)
    return home(definition).partition(".")[0]


@functools.cache
def _is_library(package: str) -> bool:
    if package == "raft_lab" or package in sys.stdlib_module_names:
        return True
    return "-packages" in str(getattr(sys.modules.get(package), "__file__", ""))  # site-packages or dist-packages


# What one function contains and uses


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
            callables = filter(callable, value)
            return tuple(function for item in callables for function in functions_in(item))
    return ()


def nested_code(code: CodeType, name: str) -> dict[str, CodeType]:
    """Return `code` and all code inside it: inner functions, lambdas and generator expressions.

    The keys begin with `name` and a colon. The rest is the code's `id`, because one line can have several lambdas.
    """
    codes = {f"{name}:{id(code)}": code}
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            codes |= nested_code(constant, name)
    return codes


def imports_in(codes: Mapping[str, CodeType]) -> set[str]:
    """Return the modules that these functions import when they run."""
    return {instruction.argval for instruction in instructions_in(codes) if instruction.opname == "IMPORT_NAME"}


@functools.lru_cache(maxsize=1000)
def global_names(code: CodeType) -> tuple[str, ...]:
    """Return the global names in `code` and in all code inside it, in the order of their first use."""
    instructions = instructions_in(nested_code(code, ""))
    uses_global = ("LOAD_GLOBAL", "LOAD_NAME", "STORE_GLOBAL")
    return tuple(dict.fromkeys(instruction.argval for instruction in instructions if instruction.opname in uses_global))


def instructions_in(codes: Mapping[str, CodeType]) -> Iterator[dis.Instruction]:
    """Yield the instructions of all these functions."""
    for code in codes.values():
        yield from dis.get_instructions(code)


def outside_values(function: FunctionType) -> dict[str, Any]:
    """Return what `function` uses from outside itself: global names, and variables of enclosing functions."""
    notebook = function.__globals__
    used = {name: notebook[name] for name in global_names(code_of(function)) if name in notebook}
    return used | enclosing_variables(function)


def enclosing_variables(function: FunctionType) -> dict[str, Any]:
    """Return the variables of enclosing functions that `function` uses."""
    return dict(_EnclosingVariables(function))


class _EnclosingVariables(Mapping[str, Any]):
    """The variables of enclosing functions that a function uses. Like its `__globals__`, this shows later changes.

    Attributes:
        cells: where Python keeps each variable, by name. This includes variables that have no value yet.
    """

    def __init__(self, function: FunctionType) -> None:
        self.cells = dict(zip(function.__code__.co_freevars, function.__closure__ or (), strict=False))
        self.cells.pop("__class__", None)  # Python adds this one for `super()`

    def __getitem__(self, name: str) -> Any:
        try:
            return self.cells[name].cell_contents
        except ValueError:  # the variable has no value yet
            raise KeyError(name) from None

    def __iter__(self) -> Iterator[str]:
        return (name for name in self.cells if name in self)

    def __len__(self) -> int:
        return sum(1 for _ in self)
