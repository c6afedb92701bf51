"""Give functions twins, which do the same but report to a `Listener`.

A twin is compiled from the function's source; see `rewriting.py`. While it is needed, it is the function's `__code__`.
So the function keeps its identity, defaults, closure and globals, and at all other times it runs at its usual speed.

    with twins_for(server).heard_by(listener):
        server.step(state, event)
"""

import ast
import functools
import os
import threading
import warnings
from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from types import CodeType, FunctionType
from typing import Any

from raft_lab.guard.originals import ORIGINALS, code_of
from raft_lab.guard.student_code import StudentCode, forget_examined_code, functions_in, nested_code, student_code
from raft_lab.guard.tracing.rewriting import PLACEHOLDER, Rewriter
from raft_lab.guard.tracing.sites import Listener, Site, listener
from raft_lab.guard.tracing.source import Function, compiled, first_line_of, function_of
from raft_lab.guard.work_limit import count_package_of, is_students_file
from raft_lab.raft.core import Core

_MAX_SIZES = 64
_sizes: dict[tuple[type, ...], int] = {}  # how many attributes some classes had when their code was examined


class Twins:
    """The twins of some functions. Those without source have none, and run unchanged."""

    def __init__(self, functions: Iterable[FunctionType]) -> None:
        codes = {function: code_of(function) for function in functions}
        twins = ((function, code, _twin_of(function_of(code))) for function, code in codes.items())
        self._rows = [(function, code, twin) for function, code, twin in twins if twin]

    @contextmanager
    def heard_by[Heard: Listener](self, heard_by: Heard) -> Iterator[Heard]:
        """Run the twins in this block. Other threads run them, too, but the listener hears only this one."""
        block = object()
        token = listener.set(heard_by)
        try:
            with _in_use.lock:
                _in_use.blocks.add(block)
                _in_use.twins.add(self)
                for function, code, twin in self._rows:
                    if function.__code__ is code:
                        function.__code__ = twin
            yield heard_by
        finally:
            listener.reset(token)
            with _in_use.lock:
                _in_use.blocks.discard(block)
                while _in_use.twins and not _in_use.blocks:
                    for function, code, twin in _in_use.twins.pop()._rows:
                        if function.__code__ is twin:
                            function.__code__ = code


class _InUse:
    """The twins that are in place. They stay until the last block of any thread ends, as blocks share functions."""

    def __init__(self) -> None:
        self.lock = threading.RLock()
        self.blocks: set[object] = set()
        self.twins: set[Twins] = set()

    def renew_lock(self) -> None:
        """A thread that had the lock during a fork does not exist in the child."""
        self.lock = threading.RLock()


_in_use = _InUse()
if hasattr(os, "register_at_fork"):  # Windows and browsers cannot fork
    os.register_at_fork(after_in_child=_in_use.renew_lock)


# Which functions get twins


def twins_for(definition: Any, *, with_ours: bool = False) -> Twins:
    """Return the twins of a user's code.

    Args:
        definition: a class of servers, another class or a function. All that it uses by name is included.
        with_ours: whether our own methods of a server report their lines, too. Otherwise, a listener hears only the
            call of `Core.send`, whose `Function.is_plumbing`.
    """
    count_package_of(definition)
    definitions = _with_its_page(definition)
    codes = _code_of_all(definitions)
    bodies = tuple([id(function.__code__) for code in codes for function in code.functions])  # %autoreload swaps them
    return _twins_for(codes, _classes_of(definitions), with_ours, bodies)


def code_that_runs(definition: Any) -> tuple[StudentCode, ...]:
    """Return a user's code as it is now. Unlike `student_code`, notice a new method, and the copy of a page."""
    return _code_of_all(_with_its_page(definition))


def _code_of_all(definitions: tuple[Any, ...]) -> tuple[StudentCode, ...]:
    classes = _classes_of(definitions)
    size = sum(map(len, map(vars, classes)))
    if classes and _sizes.get(classes) != size:
        if _has_new_methods(definitions, classes):
            forget_examined_code()
        if len(_sizes) >= _MAX_SIZES:
            _sizes.clear()
        _sizes[classes] = size
    return tuple(map(student_code, definitions))


def _has_new_methods(definitions: tuple[Any, ...], classes: tuple[type, ...]) -> bool:
    known = {function for each in definitions for function in student_code(each).functions}
    methods = (method for cls in classes for member in list(vars(cls).values()) for method in functions_in(member))
    return any(is_students_file(method.__code__.co_filename) and method not in known for method in methods)


def _with_its_page(definition: Any) -> tuple[Any, ...]:
    page = getattr(definition, "_running_page", None) if isinstance(definition, type) else None
    return (definition, page()) if page else (definition,)


def _classes_of(definitions: tuple[Any, ...]) -> tuple[type, ...]:
    return sum([each.__mro__ for each in definitions if isinstance(each, type)], ())


@functools.lru_cache(maxsize=64)
def _twins_for(codes: tuple[StudentCode, ...], classes: tuple[type, ...], with_ours: bool, _: object) -> Twins:
    own = [function for code in codes for function in code.functions if is_students_file(code_of(function).co_filename)]
    ours = [method for cls in classes for method in _our_methods_in(cls)]
    return Twins([*own, *(method for method in ours if _is_wanted(Function(code_of(method)), with_ours))])


def _our_methods_in(cls: type) -> list[FunctionType]:
    """Return our methods in a class of servers or of a page, and those that they wrap."""
    if not (issubclass(cls, Core) or cls.__module__.startswith("raft_lab.") or hasattr(cls, "on_any_message")):
        return []
    methods = [method for member in list(vars(cls).values()) for method in functions_in(member)]
    methods += [inner for method in methods for inner in functions_in(getattr(method, "__wrapped__", None))]
    ours = (method for method in methods if method.__globals__.get("__name__", "").startswith("raft_lab."))
    return [method for method in ours if not method.__code__.co_filename.startswith("<")]


def _is_wanted(function: Function, with_ours: bool) -> bool:
    if function.code.co_varnames[:1] != ("self",) or function.name.startswith("<"):
        return False
    if function.is_plumbing:
        return function.name == "send" or (with_ours and function.is_unwritten)
    return with_ours


# How a twin is made


@functools.lru_cache(maxsize=2048)
def _twin_of(function: Function) -> CodeType | None:
    if function.node is None:
        return None
    originals = _by_place(function.code)

    def inner_function(node: ast.FunctionDef) -> Function | None:
        place = node.name, first_line_of(node) - function.offset, 0
        inner = function.inner(originals[place], node) if place in originals else None
        return inner if function.is_students else None

    try:
        rewriter = Rewriter(function, inner_function)
        module = _in_its_place(rewriter.definition(function, only_calls=function.is_plumbing), function)
        with warnings.catch_warnings(action="ignore"):  # Python has already shown them
            codes = _by_place(_with_sites(compiled(module, function.code), rewriter.sites, function.offset))
    except (SyntaxError, RecursionError):  # the reports have nested it too deeply
        return None
    twin = codes.get((function.name, function.code.co_firstlineno, 0))
    if twin is None or twin.co_freevars != function.code.co_freevars:
        return None
    for place, code in _by_place(twin).items():
        if place in originals:
            ORIGINALS[code] = originals[place]
    return twin


def _in_its_place(definition: ast.FunctionDef, function: Function) -> ast.Module:
    """Put a definition into copies of those around it, so that closures, `super()` and private names stay the same."""
    old: ast.AST | None = function.node
    new: Any = definition
    for depth, outer in reversed(list(enumerate(function.ancestors))):
        is_scope = isinstance(outer, ast.Module | ast.ClassDef)
        needs_the_rest = not is_scope or any(type(each) is ast.FunctionDef for each in function.ancestors[:depth])
        copy = type(outer).__new__(type(outer))
        vars(copy).update(vars(outer))
        for name, block in ast.iter_fields(outer):
            if isinstance(block, list) and old in block:
                statements = block if needs_the_rest else [old]
                setattr(copy, name, [new if each is old else each for each in statements])
        old, new = outer, copy
    assert isinstance(new, ast.Module)
    return new


def _with_sites(code: CodeType, sites: list[Site], offset: int) -> CodeType:
    """Replace the placeholders. Also give the code the numbers of lines that Python has for the original."""

    def real(constant: Any) -> Any:
        if isinstance(constant, CodeType):
            return _with_sites(constant, sites, offset)
        is_a_site = type(constant) is str and constant.startswith(PLACEHOLDER)
        return sites[int(constant.removeprefix(PLACEHOLDER))] if is_a_site else constant

    first_line = max(1, code.co_firstlineno - offset)
    return code.replace(co_consts=tuple(map(real, code.co_consts)), co_firstlineno=first_line)


def _by_place(code: CodeType) -> dict[tuple[str, int, int], CodeType]:
    """Return some code and all inside it, by its name, its first line, and how many came before with the same."""
    counts: Counter[tuple[str, int]] = Counter()
    found = {}
    for each in nested_code(code, "").values():
        place = each.co_name, each.co_firstlineno
        found[*place, counts[place]] = each
        counts[place] += 1
    return found
