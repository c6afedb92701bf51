"""Find the mistakes that show before a page runs. Most of them would silently leave its work to the lab's own Raft."""

import dis
import inspect
import re
from collections.abc import Collection, Iterator, Mapping
from itertools import pairwise
from types import CodeType
from typing import Any

from raft_lab.guard.explaining import place_in
from raft_lab.guard.spelling import closest
from raft_lab.guard.student_code import LOADS_OF_CONSTANTS
from raft_lab.one_page.fields import ROLES
from raft_lab.one_page.mistakes import PageMistake, suggestion
from raft_lab.one_page.page import Page, instructions_of

HANDLERS = {
    "on_any_message": ("m",),
    "on_request_vote": ("candidate", "m"),
    "on_append_entries": ("leader", "m"),
    "on_client_request": ("command",),
    "on_heartbeat_timeout": (),
    "on_append_entries_reply": ("peer", "m"),
    "on_election_timeout": (),
    "on_request_vote_reply": ("voter", "m"),
}
"""The methods that the host calls, with their parameters."""
NAMES = frozenset({*HANDLERS, "persistent"})

_HANDLER_PREFIX = re.compile(r"^(on|handle|receive)(_|(?=[A-Z]))")
_INTERACTIVE = ("input", "breakpoint", "exit", "quit")
_TEXT_FIELDS = ("id", "voted_for", "leader_id")
_SUSPENDED = inspect.CO_GENERATOR | inspect.CO_COROUTINE | inspect.CO_ASYNC_GENERATOR


def check_methods(page: Page, wanted: Collection[str]) -> None:
    """Raise a `PageMistake` if `__init__` or one of the `wanted` handlers is misspelled or cannot be called."""
    if page.cls.__init__ is object.__init__:
        raise PageMistake("no __init__")
    _check_signature(page.cls, "__init__", ("id", "peers", "host"))
    for name, parameters in HANDLERS.items():
        if name in wanted and hasattr(page.cls, name):
            _check_signature(page.cls, name, parameters)
    missing = [name for name in HANDLERS if name in wanted and not hasattr(page.cls, name)]
    looks_names_up = any("getattr" in code.co_names for code in page.namespaces)
    for name in dir(page.cls):
        is_unused = name not in HANDLERS and name not in page.read and not looks_names_up
        if is_unused and inspect.isfunction(getattr(page.cls, name, None)):
            _check_unused_method(page.cls, name, missing)
    for code, global_names in page.namespaces.items():
        for name in missing:
            outside = getattr(global_names.get(name), "__code__", None)
            if outside and outside not in page.namespaces:
                raise PageMistake("outside the class", place_in(outside), name=name)
        for inner in code.co_consts:
            if isinstance(inner, CodeType) and inner.co_name in missing:
                raise PageMistake("nested handler", place_in(inner), method=inner.co_name, outer=code.co_name)
    for code in _reachable(page, wanted):
        _check_compared_roles(code)
        _check_identities(code)
        _check_global_names(code, page.namespaces[code])


def takes(cls: type, name: str, parameters: Collection[str]) -> bool:
    """Return whether a class has a method that can be called with these parameters."""
    method: Any = getattr(cls, name, None)
    try:
        inspect.signature(method).bind("self", *parameters)
    except (TypeError, ValueError):
        return False
    return method is not object.__init__


def place_of_method(cls: type, name: str) -> str:
    """Return the first line of a method in words, or '' if it has no code."""
    code = getattr(getattr(cls, name), "__code__", None)
    return place_in(code) if code else ""


def _check_signature(cls: type, name: str, parameters: tuple[str, ...]) -> None:
    if not takes(cls, name, parameters) or _are_swapped(getattr(cls, name), parameters):
        raise PageMistake(
            "signature", place_of_method(cls, name), method=name, parameters=", ".join(("self", *parameters))
        )
    code = getattr(getattr(cls, name), "__code__", None)
    if code and code.co_flags & _SUSPENDED:
        raise PageMistake("suspended", place_in(code), method=name)


def _are_swapped(method: Any, parameters: tuple[str, ...]) -> bool:
    """Return whether a method has the usual names for its parameters, but in another order."""
    written = tuple(inspect.signature(method).parameters)[1:]
    return written != parameters and set(written) == set(parameters)


def _check_unused_method(cls: type, name: str, missing: Collection[str]) -> None:
    """Refuse a method that looks like a missing handler. A helper that nothing calls yet is fine."""
    as_handler = "on_" + _HANDLER_PREFIX.sub("", name).lower().replace("response", "reply")
    if _HANDLER_PREFIX.match(name):
        same_words = (handler for handler in HANDLERS if set(handler.split("_")) == set(as_handler.split("_")))
        meant = next(same_words, "") or closest(as_handler, HANDLERS, cutoff=0.6)
    else:
        meant = as_handler if as_handler in HANDLERS and takes(cls, name, HANDLERS[as_handler]) else ""
    if meant in missing:
        raise PageMistake("misspelled handler", place_of_method(cls, name), method=name, meant=meant)


def _reachable(page: Page, handlers: Collection[str]) -> Iterator[CodeType]:
    """Yield the code of these handlers, and of the functions that they name, directly or not."""
    names, waiting = {"__init__", *handlers}, list(page.namespaces)
    if "on_heartbeat_timeout" in handlers:  # the lab's candidate then calls it
        names.add("become_leader")
    while code := next((code for code in waiting if code.co_name in names), None):
        waiting.remove(code)
        for owner, used in pairwise(instructions_of(code)):
            is_own_method = used.opname == "LOAD_ATTR" and owner.argrepr.endswith("self")
            if is_own_method or used.opname == "LOAD_GLOBAL":  # `self.log.append` is not the page's own `append`
                names.add(used.argval)
        yield code


def _check_compared_roles(code: CodeType) -> None:
    """Refuse a comparison such as `self.role == "Leader"`, which is never true."""
    instructions = list(instructions_of(code))
    for field, constant, operation in zip(instructions, instructions[1:], instructions[2:], strict=False):
        reads_role = field.opname == "LOAD_ATTR" and field.argval == "role"
        is_compared = constant.opname in LOADS_OF_CONSTANTS and operation.opname in ("COMPARE_OP", "CONTAINS_OP")
        if not (reads_role and is_compared):
            continue
        values = constant.argval if isinstance(constant.argval, tuple | frozenset) else [constant.argval]
        for value in values:
            if isinstance(value, str) and value not in ROLES:
                place = _place_of(code, constant)
                raise PageMistake("no such role", place, value=value, suggestion=suggestion(value, ROLES))


def _check_identities(code: CodeType) -> None:
    """Refuse `is` for text and for servers' names. Its result depends on whether the text has crossed a network."""
    instructions = list(instructions_of(code))
    for left, right, operation in zip(instructions, instructions[1:], instructions[2:], strict=False):
        if operation.opname != "IS_OP":
            continue
        if right.opname in LOADS_OF_CONSTANTS:
            is_text = isinstance(right.argval, str)
        else:
            is_text = _reads_a_name(right) or (_reads_a_name(left) and right.opname.startswith("LOAD_FAST"))
        if is_text:
            raise PageMistake("identity", _place_of(code, operation))


def _reads_a_name(instruction: dis.Instruction) -> bool:
    return instruction.opname == "LOAD_ATTR" and instruction.argval in _TEXT_FIELDS


def _check_global_names(code: CodeType, global_names: Mapping[str, Any]) -> None:
    """Refuse code that assigns a global variable, waits for the keyboard, ends the kernel, or forgets `self.id`."""
    for instruction in instructions_of(code):
        name = instruction.argval
        if instruction.opname == "STORE_GLOBAL":
            raise PageMistake("shared", _place_of(code, instruction), what=f"the variable {name}")
        if instruction.opname != "LOAD_GLOBAL" or inspect.isfunction(global_names.get(name)):
            continue
        if name in _INTERACTIVE:
            raise PageMistake("interactive", _place_of(code, instruction), name=name)
        if name == "id":
            raise PageMistake("built-in id", _place_of(code, instruction))


def _place_of(code: CodeType, instruction: dis.Instruction) -> str:
    return place_in(code, instruction.positions.lineno if instruction.positions else None)


def check_persistent(page: Page, first_fields: Collection[str]) -> None:
    """Raise a `PageMistake` if `persistent` is misspelled or misplaced, or lists anything but the names of fields."""
    if not hasattr(page.cls, "persistent"):
        if "persistent" in first_fields and "persistent" not in page.read:
            raise PageMistake("persistent in __init__")
        for code, global_names in page.namespaces.items():
            if "persistent" in code.co_varnames:
                raise PageMistake("persistent in a method", method=code.co_name)
            if isinstance(global_names.get("persistent"), tuple | list | set):
                raise PageMistake("outside the class", name="persistent")
        for name in dir(page.cls):
            is_unused_list = isinstance(getattr(page.cls, name, None), tuple | list | set) and name not in page.read
            if is_unused_list and closest(name, ["persistent"]):
                raise PageMistake("misspelled persistent", field=name)
        return
    names = page.cls.persistent
    if not isinstance(names, tuple | list | set | frozenset) or not all(isinstance(name, str) for name in names):
        raise PageMistake("persistent form", value=names)
    for name in sorted(names):
        if name not in first_fields and name not in page.written:
            raise PageMistake("persistent name", field=name, suggestion=suggestion(name, first_fields))
