"""Find the mistakes that show before a page runs. Most of them would silently leave its work to the lab's own Raft."""

import dis
import inspect
import re
from collections.abc import Collection, Iterator
from types import CodeType
from typing import Any

from raft_lab.one_page.fields import ROLES
from raft_lab.one_page.mistakes import Mistake, closest, place_in, suggestion
from raft_lab.one_page.page import Page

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
_SUSPENDED = inspect.CO_GENERATOR | inspect.CO_COROUTINE | inspect.CO_ASYNC_GENERATOR


def check_methods(page: Page, wanted: Collection[str]) -> None:
    """Raise a `Mistake` if `__init__` or one of the `wanted` handlers is misspelled or cannot be called."""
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
    for code in page.namespaces:
        for inner in code.co_consts:
            if isinstance(inner, CodeType) and inner.co_name in missing:
                raise Mistake("nested handler", place_in(inner), method=inner.co_name, outer=code.co_name)
    for code in _reachable(page, wanted):
        _check_compared_roles(code)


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
    if not takes(cls, name, parameters):
        raise Mistake("signature", place_of_method(cls, name), method=name, parameters=", ".join(("self", *parameters)))
    code = getattr(getattr(cls, name), "__code__", None)
    if code and code.co_flags & _SUSPENDED:
        raise Mistake("suspended", place_in(code), method=name)


def _check_unused_method(cls: type, name: str, missing: Collection[str]) -> None:
    """Refuse a method that looks like a missing handler. A helper that nothing calls yet is fine."""
    as_handler = "on_" + _HANDLER_PREFIX.sub("", name).lower().replace("response", "reply")
    if _HANDLER_PREFIX.match(name):
        meant = closest(as_handler, HANDLERS, cutoff=0.6)
    else:
        meant = as_handler if as_handler in HANDLERS and takes(cls, name, HANDLERS[as_handler]) else ""
    if meant in missing:
        raise Mistake("misspelled handler", place_of_method(cls, name), method=name, meant=meant)


def _reachable(page: Page, handlers: Collection[str]) -> Iterator[CodeType]:
    """Yield the code of these handlers, and of the functions that they name, directly or not."""
    names, waiting = set(handlers), list(page.namespaces)
    while code := next((code for code in waiting if code.co_name in names), None):
        waiting.remove(code)
        names.update(code.co_names)
        yield code


def _check_compared_roles(code: CodeType) -> None:
    """Refuse a comparison such as `self.role == "Leader"`, which is never true."""
    instructions = list(dis.get_instructions(code))
    for field, constant, operation in zip(instructions, instructions[1:], instructions[2:], strict=False):
        reads_role = field.opname == "LOAD_ATTR" and field.argval == "role"
        if not (reads_role and constant.opname == "LOAD_CONST" and operation.opname in ("COMPARE_OP", "CONTAINS_OP")):
            continue
        values = constant.argval if isinstance(constant.argval, tuple | frozenset) else [constant.argval]
        for value in values:
            if isinstance(value, str) and value not in ROLES:
                place = place_in(code, constant.positions.lineno if constant.positions else None)
                raise Mistake("no such role", place, value=value, suggestion=suggestion(value, ROLES))


def check_persistent(page: Page, first_fields: Collection[str]) -> None:
    """Raise a `Mistake` if `persistent` is misspelled or misplaced, or lists anything but the names of fields."""
    if not hasattr(page.cls, "persistent"):
        if "persistent" in first_fields and "persistent" not in page.read:
            raise Mistake("persistent in __init__")
        for name in dir(page.cls):
            is_unused_list = isinstance(getattr(page.cls, name, None), tuple | list | set) and name not in page.read
            if is_unused_list and closest(name, ["persistent"]):
                raise Mistake("misspelled persistent", field=name)
        return
    names = page.cls.persistent
    if not isinstance(names, tuple | list | set | frozenset) or not all(isinstance(name, str) for name in names):
        raise Mistake("persistent form", value=names)
    for name in sorted(names):
        if name not in first_fields and name not in page.written:
            raise Mistake("persistent name", field=name, suggestion=suggestion(name, first_fields))
