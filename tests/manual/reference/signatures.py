"""Write a signature with the annotations of the source and the values of the defaults."""

import inspect
import math
import textwrap
from inspect import Parameter

from manual.reference.entries import Entry
from manual.reference.sources import is_ours, source_of, source_of_attribute, written
from raft_lab import Server

WIDTH = 88
_STARS = {Parameter.VAR_POSITIONAL: "*", Parameter.VAR_KEYWORD: "**"}


def signature(entry: Entry) -> str:
    """Return the signature of a function, method or class, or '' for a class that users never call."""
    if entry.kind == "class" and (issubclass(entry.thing, Server) or not _has_constructor(entry.thing)):
        return ""
    result = "" if entry.kind == "class" else f" -> {_result(entry.thing)}"
    name = f"await {entry.title}" if inspect.iscoroutinefunction(entry.thing) else entry.title
    return call(name, _parameters(entry.thing), result)


def _result(function: object) -> str:
    """Return the type that a caller gets. `@contextmanager` changes it, and `etcd` is only a module's short name."""
    annotation = written(source_of(function).returns).removeprefix("etcd.")
    is_context_manager = inspect.isgeneratorfunction(getattr(function, "__wrapped__", None))
    return annotation.replace("Iterator", "ContextManager") if is_context_manager else annotation


def call(name: str, arguments: list[str], ending: str = "") -> str:
    """Return a call on one line if it fits, and otherwise with a line for each argument."""
    line = f"{name}({', '.join(arguments)}){ending}"
    if len(line) <= WIDTH:
        return line
    lines = [textwrap.fill(f"{one},", WIDTH, initial_indent=" " * 4, subsequent_indent=" " * 8) for one in arguments]
    return "\n".join([f"{name}(", *lines, f"){ending}"])


def parameters_of(thing: object) -> list[Parameter]:
    if inspect.isclass(thing) and not _has_constructor(thing):
        return []
    parameters = inspect.signature(_constructor(thing) if inspect.isclass(thing) else thing).parameters.values()
    return [parameter for parameter in parameters if parameter.name not in ("self", "cls") and parameter.name[0] != "_"]


def bare_parameters(thing: object) -> list[str]:
    """Return the parameters without their types. The default of an optional one is shown as an ellipsis."""
    return [
        f"{_STARS.get(parameter.kind, '')}{parameter.name}{'' if parameter.default is Parameter.empty else '=…'}"
        for parameter in parameters_of(thing)
    ]


def _constructor(cls: type) -> object:
    return cls.__new__ if hasattr(cls, "_fields") else cls.__init__


def _has_constructor(cls: type) -> bool:
    return hasattr(cls, "_fields") or is_ours(cls.__init__)


def _parameters(thing: object) -> list[str]:
    words = []
    for parameter in parameters_of(thing):
        if parameter.kind is Parameter.KEYWORD_ONLY and not any(word.startswith("*") for word in words):
            words.append("*")
        annotation, default_in_source = _as_written(thing, parameter.name)
        word = f"{_STARS.get(parameter.kind, '')}{parameter.name}: {annotation}"
        if parameter.default is not Parameter.empty:
            word += f" = {literal(parameter.default) or default_in_source}"
        words.append(word)
    return words


def _as_written(thing: object, name: str) -> tuple[str, str]:
    """Return the annotation and the default of a parameter in the source."""
    function = _constructor(thing) if inspect.isclass(thing) else inspect.unwrap(thing)
    if function.__code__.co_filename.endswith(".py"):
        parameter = source_of(function).parameters[name]
        return written(parameter.annotation), written(parameter.default)
    field = source_of_attribute(thing, name)  # the constructor of a dataclass or a named tuple has no source
    default = written(field.value)
    return written(field.annotation), "..." if default.startswith(("field(", "_")) else default


def literal(value: object) -> str:
    """Return a simple value as code, so that the reader need not look up a constant. Return '' for other values."""
    if inspect.isclass(value):
        return value.__name__
    if isinstance(value, int) and not isinstance(value, bool):
        return _whole_number(int(value))
    if type(value) is float and math.isinf(value):
        return "math.inf"
    if value is None or type(value) in (bool, float, str, bytes):
        return repr(value)
    if type(value) is tuple and len(value) <= 4 and all(items := list(map(literal, value))):
        return f"({items[0]},)" if len(items) == 1 else f"({', '.join(items)})"
    return ""


def _whole_number(number: int) -> str:
    """Return a number with its digits in groups, or '' if it is so large that it stands for "never"."""
    if abs(number) >= 2**60:
        return ""
    return f"{number:_}" if abs(number) >= 10_000 else str(number)
