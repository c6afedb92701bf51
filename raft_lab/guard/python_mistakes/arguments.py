"""Find calls of our methods and classes whose arguments are of the wrong kind, or in the wrong order."""

import ast
import inspect
import typing
from collections.abc import Callable, Collection, Iterator
from contextlib import suppress
from typing import Any

from raft_lab.base.authorship import home, is_ours
from raft_lab.guard.reading import UNKNOWN, Line, in_words, is_method, is_plain, quoted, with_article
from raft_lab.guard.spelling import words_of

_EASILY_CONFUSED = {"index", "term"}
_SWAPPED_IN_A_REPLY = ("src", "dst")
_KINDS: dict[Any, str] = {int: "a whole number", str: "text", Callable: "a method, without brackets,"}


def mistakes_in_arguments(node: ast.AST, line: Line) -> Iterator[str]:
    """Yield what is wrong with the arguments, if this part of a line is a call."""
    if not isinstance(node, ast.Call):
        return
    called = line.value_of(node.func)
    function = getattr(called, "__func__", called) if callable(called) else None
    if not is_ours(function) or not (parameters := parameters_of(called)):
        return
    for parameter, argument in _paired(parameters, node):
        if meant := _meant_for(argument, parameter.name, parameters):
            order = f"{called.__name__}({', '.join(parameters)})"
            yield f"{quoted(argument)} is passed as `{parameter.name}`{meant}. The order is `{order}`."
        if home(function).startswith("raft_lab.raft."):  # etcd's requests convert what they get
            yield from _of_another_kind(argument, parameter, function, line)


def parameters_of(called: Any) -> dict[str, inspect.Parameter]:
    """Return the parameters of a function or a class, or none if Python does not know them."""
    with suppress(TypeError, ValueError):
        return dict(inspect.signature(called).parameters)
    return {}


def _paired(parameters: dict[str, inspect.Parameter], call: ast.Call) -> Iterator[tuple[inspect.Parameter, ast.expr]]:
    """Yield each argument that is given by its position, with the parameter that gets it."""
    waiting = list(parameters.values())
    for argument in call.args:
        if isinstance(argument, ast.Starred) or not waiting:
            return
        yield waiting[0], argument
        if waiting[0].kind is not inspect.Parameter.VAR_POSITIONAL:
            waiting.pop(0)


def _meant_for(argument: ast.expr, parameter: str, parameters: Collection[str]) -> str:
    """If an argument is named like another parameter, return the end of a sentence that says so. Otherwise, ''."""
    name = argument.attr if isinstance(argument, ast.Attribute) else getattr(argument, "id", "")
    if name in _SWAPPED_IN_A_REPLY or name == parameter:
        return ""
    if isinstance(argument, ast.Name) and parameter.endswith(f"_{name}"):  # a short name, as `term` for `last_log_term`
        return ""
    if name in parameters:
        return f", not as `{name}`"
    if isinstance(argument, ast.Name) and name not in _EASILY_CONFUSED:  # such as `first_of_term`, which is an index
        return ""
    given, wanted = (_EASILY_CONFUSED.intersection(words_of(each)[-1:]) for each in (name, parameter))
    return f", but it is {with_article(min(given))}" if given and wanted and given != wanted else ""


def _of_another_kind(argument: ast.expr, parameter: inspect.Parameter, function: Any, line: Line) -> Iterator[str]:
    value = line.value_of(argument)
    with suppress(NameError):  # an annotation may name a class that exists only for the type checker
        wanted = typing.get_type_hints(function).get(parameter.name)
        wanted = Callable if typing.get_origin(wanted) is Callable else wanted
        if wanted is Callable and isinstance(argument, ast.Call) and is_method(line.value_of(argument.func)):
            yield f"`{function.__name__}` calls its argument itself. Pass {quoted(argument.func)}, without brackets."
        is_checked = wanted in _KINDS or (isinstance(wanted, type) and home(wanted).startswith("raft_lab."))
        is_known = value is not UNKNOWN and (is_plain(value) or value is line.variables.get("self"))
        if not (is_checked and is_known) or isinstance(value, wanted):  # type: ignore[arg-type]
            return
        kind = _KINDS.get(wanted) or with_article(wanted.__name__)  # type: ignore[union-attr]
        found = f"{quoted(argument)} is {in_words(value)}"
        if parameter.kind is inspect.Parameter.VAR_POSITIONAL and isinstance(value, list | tuple):
            yield f"{found}, but `{function.__name__}` takes its items one by one. Write `*{quoted(argument)[1:]}."
        else:
            yield f"`{function.__name__}` needs {kind} as `{parameter.name}`, but {found}."
