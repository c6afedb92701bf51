"""Suggest how to repair an error, from the line that raised it and the values that it had."""

import ast
import re
import sys
from collections.abc import Iterator
from dataclasses import fields, is_dataclass
from typing import Any

import raft_lab
from raft_lab.base.words import names
from raft_lab.guard.python_mistakes.arguments import parameters_of
from raft_lab.guard.python_mistakes.conditions import call_of
from raft_lab.guard.python_mistakes.finding import mistake_in
from raft_lab.guard.python_mistakes.statements import is_request
from raft_lab.guard.reading import UNKNOWN, Line, attribute_of, attributes_of, in_words, is_method, is_plain, quoted
from raft_lab.guard.spelling import closest, respelled, words_of
from raft_lab.raft.log import Log

_IN_OTHER_LANGUAGES = {"true": "True", "false": "False", "this": "self"} | dict.fromkeys(
    ("none", "null", "nil", "undefined"), "None"
)
_METHODS_OF_OTHER_LANGUAGES = {
    **dict.fromkeys(("length", "size", "len"), "len({})"),
    **dict.fromkeys(("isempty", "empty"), "not {}"),
    **dict.fromkeys(("contains", "containskey", "includes", "has", "haskey"), "… in {}"),
    "equals": "{} == …",
    "tostring": "str({})",
}
_MODULES = {"replace": "dataclasses", "combinations": "itertools", "product": "itertools", "ceil": "math"}
"""Where the names come from that students use without importing them."""
_NOT_A_LIST = (
    "A log is not a list. Read it with `last_index`, `last_term`, `term(index)` and `entry(index)`. "
    "To change it, assign the result of `append(…)` or `truncate(index)`."
)
_MAX_ALTERNATIVES = 2


def suggestion_for(error: BaseException, line: Line, part: ast.AST | None) -> str:
    """Return a sentence or two that help to repair an error, or ''.

    Args:
        error: the error.
        line: the student's last line that led to it.
        part: the part of that line that was running, if it is known.
    """
    if isinstance(error, NameError):
        return next(_for_a_name(error, line, part), "")
    is_inside_a_call = isinstance(part, ast.Call)
    if isinstance(error, AttributeError) and error.name and not is_inside_a_call:
        return next(_for_an_attribute(error.obj, error.name, line, part), "")
    return mistake_in(line) or next(_for_a_loop(error, line, part), "") or next(_for_a_part(error, line, part), "")


def _for_a_name(error: NameError, line: Line, part: ast.AST | None) -> Iterator[str]:
    name = error.name or str(error).split("'")[1]  # an UnboundLocalError has it only in its message
    if _is_set_further_up(name, line):
        yield f"In this case, no line that sets `{name}` has run. Give it a first value, or set it in every branch."
    if any(part is key for key in _keys_in(line)):
        yield f'To use this word as a key, put it in quotes: `"{name}"`.'
    if name.lower() in _IN_OTHER_LANGUAGES:
        yield _did_you_mean(_IN_OTHER_LANGUAGES[name.lower()])
    if name in _MODULES or (name[0].isupper() and name in vars(raft_lab)["__all__"]):
        yield f"Import it at the top of the cell: `from {_MODULES.get(name, 'raft_lab')} import {name}`."
    if meant := respelled(name, line.variables):
        yield _did_you_mean(meant)
    if found := list(_paths_to(name, line.variables)):
        yield _did_you_mean(*found)
    if name in sys.stdlib_module_names:
        yield f"Import it at the top of the cell: `import {name}`."
    frame = line.frame
    if meant := closest(name, {*line.variables, *frame.f_code.co_varnames} - {name}):
        yield _did_you_mean(meant)
    if meant := closest(name, (other for other in (*frame.f_globals, *frame.f_builtins) if other[:1].isalpha()), 0.8):
        yield _did_you_mean(meant)
    for variable, value in line.variables.items():
        if _is_an_object(value) and (meant := closest(name, attributes_of(value), cutoff=0.8)):
            yield _did_you_mean(f"{variable}.{meant}")


def _keys_in(line: Line) -> Iterator[ast.AST | None]:
    """Yield the keys that a line writes into a dict whose keys may be words."""
    for part in (part for statement in line.statements for part in statement.expressions()):
        if isinstance(part, ast.Dict):
            yield from part.keys
        elif isinstance(part, ast.Subscript) and type(items := line.value_of(part.value)) is dict:
            yield from [part.slice] if any(isinstance(key, str) and key.isidentifier() for key in items) else []


def _is_set_further_up(name: str, line: Line) -> bool:
    parts = (part for statement in line.statements for part in ast.walk(statement.function))
    stored = (part for part in parts if isinstance(part, ast.Name) and isinstance(part.ctx, ast.Store))
    return any(part.id == name and part.lineno < line.number for part in stored)


def _paths_to(name: str, objects: dict[str, Any]) -> Iterator[str]:
    """Yield each way to an attribute of these objects, such as `m.term`. If there is none, look one step further."""
    for level in (objects, _fields_in(objects)):
        spellings = {
            path: respelled(name, attributes_of(value)) for path, value in level.items() if _is_an_object(value)
        }
        if paths := [f"{path}.{meant}" for path, meant in spellings.items() if meant]:
            yield from paths
            return


def _fields_in(objects: dict[str, Any]) -> dict[str, Any]:
    """Return the attributes of these objects, by paths such as `self.log`."""
    return {
        f"{path}.{field}": attribute_of(value, field)
        for path, value in objects.items()
        if _is_an_object(value)
        for field in attributes_of(value)
    }


def _is_an_object(value: Any) -> bool:
    """Return whether a value has fields that a student may mean, unlike a number, a list or a method."""
    return value is not UNKNOWN and not callable(value) and type(value).__module__ != "builtins"


def _for_an_attribute(owner: Any, name: str, line: Line, part: ast.AST | None) -> Iterator[str]:
    path = ast.unparse(part.value) if isinstance(part, ast.Attribute) else "…"
    if is_method(owner):
        yield f"`{path}` is a method, but it is not called. Write {call_of(owner)}."
    if owner is None:
        yield f"`{path}` is None here. Test for that first, or find out why it has no value."
    if meant := respelled(name, attributes_of(owner)):
        yield _did_you_mean(meant)
    if line.can_yield and is_request(type(owner)):
        yield f"`{path}` is still the request. To get its response, write `yield` before `{type(owner).__name__}(…)`."
    if path == "self" and name in line.frame.f_code.co_varnames:
        yield f"`{name}` is a variable of this function, and not a field. Leave out `self.`."
    yield from _for_a_collection(owner, name, path, line)
    if _is_an_object(owner):
        yield from _for_a_field(owner, name, path, line)
    if meant := closest(name, attributes_of(owner)):
        yield _did_you_mean(meant)
    if isinstance(owner, dict):
        yield f"`{path}` is a dict. Use `{path}[key]`, `{path}[key] = value` or `del {path}[key]`."
    yield f"`{path}` is {in_words(owner)} here."


def _for_a_collection(owner: Any, name: str, path: str, line: Line) -> Iterator[str]:
    """Yield suggestions if a collection is taken for another kind, or for one of its items."""
    letters = "".join(words_of(name))
    if isinstance(owner, Log) and (hasattr(list, name) or letters in _METHODS_OF_OTHER_LANGUAGES or name == "entries"):
        yield _NOT_A_LIST
    if letters in _METHODS_OF_OTHER_LANGUAGES:
        yield f"In Python, write `{_METHODS_OF_OTHER_LANGUAGES[letters].format(path)}`."
    if isinstance(owner, frozenset) and (hasattr(set, name) or hasattr(list, name)):
        yield f"This set cannot change. Make a new one, as in `{path} | {{name}}`."
    if isinstance(owner, tuple | list):
        items = (f"{path}[{index}].{name}" for index, item in enumerate(owner) if name in attributes_of(item))
        yield f"`{path}` is {in_words(owner)}. {_did_you_mean(*items) if owner else 'Take one of its items first.'}"
    for where, items in (line.variables | _fields_in(line.variables)).items():
        if isinstance(items, dict) and type(owner) in (str, bytes) and name in attributes_of(items.get(owner)):
            yield f"`{path}` is only a key of `{where}`. Write `{where}[{path}]`, or loop over `{where}.values()`."


def _for_a_field(owner: Any, name: str, path: str, line: Line) -> Iterator[str]:
    """Look for a field in the wrong object, or under a part of its name. Otherwise, list those that exist."""
    known = attributes_of(owner)
    if found := list(_paths_to(name, {path: owner})) or list(_paths_to(name, line.variables)):
        yield _did_you_mean(*found)
    if meant := closest(name, known, cutoff=0.85):
        yield _did_you_mean(meant)
    if 0 < len(longer := [other for other in known if set(words_of(name)) < set(words_of(other))]) <= _MAX_ALTERNATIVES:
        yield _did_you_mean(*sorted(longer))
    if not closest(name, known) and is_dataclass(owner):
        yield f"`{path}` is {_with_its_fields(owner)}."


def _with_its_fields(value: Any) -> str:
    """Say what a value is, as in "an Entry, which has `term` and `value`"."""
    known = [f"`{field.name}`" for field in fields(value)] if is_dataclass(type(value)) else []
    return f"{in_words(value)}, which has {names(known)}" if known else in_words(value)


def _for_a_loop(error: BaseException, line: Line, part: ast.AST | None) -> Iterator[str]:
    """Yield suggestions if a line cannot go through a value, or cannot take it apart."""
    for statement in line.statements:
        match statement.node:
            case ast.For(_, items) if "unpack" in str(error) and isinstance(line.value_of(items), Log):
                yield "A loop over a log gives pairs. Write `for index, entry in …`."
            case ast.For(ast.Tuple([_, _]) as target, items) if _gives_no_pairs(error, line.value_of(items)):
                method = "{}.items()" if isinstance(line.value_of(items), dict) else "enumerate({})"
                pairs = method.format(ast.unparse(items))
                yield f"{quoted(items)} gives single items, but {quoted(target)} needs pairs. Loop over `{pairs}`."
            case ast.For(_, items) if "not iterable" in str(error) and not isinstance(part, ast.Call):
                if type(line.value_of(items)) is int:
                    yield f"{quoted(items)} is a number. To count, loop over `range(…)`."
                yield from _for_operands(error, (items,), line)
            case ast.Assign([ast.Tuple(targets)], value) if "non-iterable" in str(error):
                chain = " = ".join(map(ast.unparse, (*targets, value)))
                yield f"There is only one value for {len(targets)} names. Give each its own, or write `{chain}`."


def _gives_no_pairs(error: BaseException, items: object) -> bool:
    return "non-iterable" in str(error) or ("unpack" in str(error) and isinstance(items, dict))


def _for_a_part(error: BaseException, line: Line, part: ast.AST | None) -> Iterator[str]:
    """Yield suggestions for an operator, an index or a call that has failed."""
    match part:
        case ast.Subscript(items, index):
            yield from _for_an_index(error, items, index, line)
        case ast.Call() if isinstance(error, TypeError):
            yield from _for_a_call(error, part, line)
        case ast.AugAssign(target, ast.BitOr(), ast.Set()) if isinstance(line.value_of(target), dict):
            yield 'These curly brackets make a set. For a dict, write a colon after each key: `{"key": value}`.'
        case ast.Compare(left, _, [right]) | ast.BinOp(left, _, right) | ast.AugAssign(left, _, right):
            yield from _for_operands(error, (left, right), line)


def _for_an_index(error: BaseException, items: ast.expr, index: ast.expr, line: Line) -> Iterator[str]:
    value = line.value_of(items)
    if isinstance(value, Log):
        yield _NOT_A_LIST
    if is_method(value):
        yield f"{quoted(items)} is a method, so it needs round brackets: {call_of(value)}."
    if isinstance(error, KeyError):
        yield f"{quoted(items)} does not have this key here. Ask `if {ast.unparse(index)} in {quoted(items)[1:]} first."
    if isinstance(error, IndexError) and type(value) in (list, tuple):
        extent = f"has only the positions 0 to {len(value) - 1}" if value else "is empty"
        yield f"{quoted(items)} {extent} here."
    if isinstance(error, TypeError) and is_dataclass(value) and isinstance(key := line.value_of(index), str):
        yield f"{quoted(items)} is not a dict. Write `{ast.unparse(items)}.{key}`."
    yield from _for_operands(error, (items, index), line)


def _for_a_call(error: TypeError, call: ast.Call, line: Line) -> Iterator[str]:
    called = line.value_of(call.func)
    if called is not UNKNOWN and not callable(called):
        advice = "Use square brackets." if isinstance(called, dict | list | tuple) and call.args else ""
        yield f"{quoted(call.func)} is {in_words(called)}, not a method. {advice or 'Leave out the brackets.'}"
    if called is isinstance:
        yield "Write the object first, and then its class without quotes or brackets: `isinstance(self.role, Leader)`."
    if is_method(called) and call.args and line.value_of(call.args[0]) is called.__self__:
        yield f"Leave out {quoted(call.args[0])} between the brackets: Python passes it by itself."
    if " argument" in str(error) and getattr(called, "__module__", None) != "builtins" and parameters_of(called):
        yield f"Its parameters are `{called.__name__}({', '.join(parameters_of(called))})`."
    yield from _for_operands(error, tuple(call.args), line)


def _for_operands(error: BaseException, operands: tuple[ast.expr, ...], line: Line) -> Iterator[str]:
    """Say what the operands are, since Python's message names only their classes."""
    values = {quoted(node): line.value_of(node) for node in operands if not isinstance(node, ast.Constant)}
    values = {code: value for code, value in values.items() if value is not UNKNOWN and is_plain(value)}
    if not isinstance(error, TypeError) or not values:
        return
    for code, value in values.items():
        if value is None:
            yield f"{code} is None here. Test for that first, with `is None`."
        if isinstance(value, Log):
            yield _NOT_A_LIST
        if is_method(value):
            yield f"{code} is a method, but it is not called. Write {call_of(value)}."
        if callable(value) and (found := list(_paths_to(code.strip("`"), line.variables))):
            yield f"{code} is {in_words(value)}. {_did_you_mean(*found)}"
    said = f"Here, {', and '.join(f'{code} is {_with_its_fields(value)}' for code, value in values.items())}."
    collections = [code for code, value in values.items() if isinstance(value, set | frozenset | list | tuple)]
    if len(collections) == 1 and re.search("'(int|float)'", str(error)) and "iterable" not in str(error):
        yield f"{said} For its size, write `len({collections[0].strip('`')})`."
    if "for +" in str(error) and all(isinstance(value, set | frozenset | dict) for value in values.values()):
        yield f"{said} To join sets or dicts, write `|` instead of `+`."
    yield said


def _did_you_mean(*alternatives: str) -> str:
    return f"Did you mean {' or '.join(alternatives[:_MAX_ALTERNATIVES])}?" if alternatives else ""
