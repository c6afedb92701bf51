"""Find methods of a student's class that were meant to replace one of Raft's, but do not.

A method that is written with `async` or `yield` never runs its body, and Python counts its result as true. This is
always a mistake, so such a class is refused.

A misspelled method overrides nothing, so Raft's own method runs, and every check passes. But a class may also have
helpers with any name. So a name gets only a warning, and only if it resembles one of Raft's and nothing uses it.

`fuzz` is asked whether a change is safe. A change that never runs would look safe, so its report also lists weaker
signs of that, such as any unused method. They prove no mistake, and so they change no verdict.
"""

import difflib
import dis
import functools
import inspect
import re
import sys
from collections.abc import Iterable, Iterator
from itertools import pairwise
from types import CodeType, FrameType, FunctionType
from typing import Any, NamedTuple

from raft_lab.base.authorship import is_all_ours, is_ours
from raft_lab.base.errors import HandlerError
from raft_lab.base.usage_warnings import warn
from raft_lab.guard.checks import advice_on_unsupported
from raft_lab.guard.originals import code_of
from raft_lab.guard.student_code import LOADS_OF_CONSTANTS, nested_code, student_code
from raft_lab.raft.clients import Clients
from raft_lab.raft.derived_classes import is_own_raft
from raft_lab.raft.own_messages import handler_of, own_kinds

SIMILAR = 0.8  # from this ratio of `difflib` on, two names resemble each other

_HANDLER_PREFIX = re.compile(r"^(on|handle|receive|process)_")
_USUAL_NAMES = {"on_timeout": "on_election_timeout"}  # by its spelling, it is closer to on_timeout_now
_LOOKUPS = frozenset({"getattr", "attrgetter", "methodcaller", "__getattribute__", "vars", "__dict__", "eval"})
"""Code that uses one of these can call a method without spelling out its name."""


def check_overrides(server: type) -> None:
    """Check a class that is about to run. Warn about each name that looks like a misspelled override.

    Raises:
        HandlerError: a method of Raft is overridden with `async` or `yield`.
    """
    refuse_suspended(server)
    for text in misspellings(server):
        warn(text)


def refuse_suspended(server: type) -> None:
    """Raise a `HandlerError` if this class overrides a method of Raft with `async` or `yield`."""
    inherited = _members(_our_classes(server))
    own = _members(_own_classes(server))
    for name in sorted(own.keys() & inherited.keys()):
        method = _function_of(own[name])
        where = f"{server.__name__}.{name}"
        if inspect.iscoroutinefunction(method) or inspect.isasyncgenfunction(method):
            raise HandlerError(
                f"{where} is written with async, so its body would never run. Remove async: handlers never wait, "
                "because each reply arrives as an event of its own"
            )
        if inspect.isgeneratorfunction(method) and not _returns_several(inherited[name]):
            raise HandlerError(
                f"{where} is written with yield, so its body would never run. "
                "Use self.send(…) to send a message, and return to give a result"
            )


def misspellings(server: type) -> list[str]:
    """Return a sentence for each method or setting of a class that nothing uses, and that resembles one of Raft's."""
    suspects = list(_suspects(server))
    if not suspects:
        return []
    used = _used_names(server)
    if used & _LOOKUPS:
        return []  # the class can call any method by a computed name
    return [
        f"{_has_no_effect(cls, name)} {advice}"
        for cls, name, advice in suspects
        if name not in used and not _has_another_name(cls, name)
    ]


def mistakes_in_overrides(server: type) -> list[str]:
    """Return a sentence for each sign that a class does not make the change that its author had in mind."""
    if is_all_ours(server) or _our_classes(server) == [object]:  # a page from scratch has nothing to override
        return []
    mistakes = misspellings(server) or _unused_methods(server)
    if not (mistakes or is_own_raft(server) or _overrides_anything(server)):  # a report names what a file borrows
        mistakes = [f"{server.__name__} overrides no method or setting of {_our_classes(server)[0].__name__}."]
    return [*mistakes, *_rules_listed_by_hand(server), *_missing_returns(server)]


def _unused_methods(server: type) -> list[str]:
    """Return a sentence for each new method that nothing uses, whatever its name."""
    used = _used_names(server)
    if used & _LOOKUPS:
        return []
    known = used | _members(_our_classes(server)).keys()
    return [
        _has_no_effect(cls, name)
        for cls in _own_classes(server)
        for name, value in _members([cls]).items()
        if isinstance(value, FunctionType) and name not in known and not _has_another_name(cls, name)
    ]


def _has_no_effect(cls: type, name: str) -> str:
    return f"{cls.__name__}.{name} has no effect: it overrides nothing, and nothing uses it."


def _overrides_anything(server: type) -> bool:
    """Return whether Python finds any of our names in the user's code first. A mixin after `Server` comes too late."""
    names = {name for cls in _our_classes(server) for name in vars(cls) if not name.startswith("__")}
    original = _our_classes(server)[0]
    for name in names:
        if name in ("durable", "volatile") and getattr(server, name) == getattr(original, name, None):
            continue  # every class of servers gets its own copy of these
        owner = next(cls for cls in server.__mro__ if name in vars(cls))
        if not is_ours(owner):
            return True
    return False


def _rules_listed_by_hand(server: type) -> Iterator[str]:
    """Yield a sentence for each record of switched rules that a class takes for a setting."""
    for cls in _own_classes(server):
        for record, switch in (("rules_off", "without"), ("rules_on", "with_rules")):
            if vars(cls).get(record):
                yield f"{cls.__name__}.{record} is only a record. Delete that line, and call {switch}() instead."


def _missing_returns(server: type) -> Iterator[str]:
    """Yield a sentence for each override that must return a result, but cannot."""
    for name in sorted(methods_with_results() & _members(_our_classes(server)).keys()):
        method = _members(_own_classes(server)).get(name) if is_own_raft(server) else getattr(server, name)
        if isinstance(method, FunctionType) and not is_ours(method) and not can_return_a_value(code_of(method)):
            yield f'{server.__name__}.{name} must return a result, but has no "return" with a value.'


def methods_with_results() -> set[str]:
    """Return the names of Raft's methods that return a truth value or a number, and never None."""
    names = set()
    for cls in Clients.__mro__:
        for name, method in vars(cls).items():
            if getattr(method, "__annotations__", {}).get("return") in (bool, int, "bool", "int"):
                names.add(name)
    return names


def can_return_a_value(code: CodeType) -> bool:
    """Return whether a function has a way to return something other than None."""
    for before, instruction in pairwise(dis.get_instructions(code)):
        if instruction.opname == "RETURN_CONST" and instruction.argval is not None:
            return True
        follows_none = before.opname in LOADS_OF_CONSTANTS and before.argval is None and not instruction.is_jump_target
        if instruction.opname == "RETURN_VALUE" and not follows_none:
            return True
    return False


class _Suspect(NamedTuple):
    cls: type  # the student's class that defines the name
    name: str
    advice: str  # a sentence on what to write instead


def _suspects(server: type) -> Iterator[_Suspect]:
    """Yield the new names in a class that resemble an inherited one, or ask for what a server cannot have."""
    inherited = _members(_our_classes(server))
    methods = frozenset(name for name, value in inherited.items() if _is_method(value))
    settings = frozenset(inherited.keys() - methods)
    methods |= {name for name in _needed_handlers(server) if not hasattr(server, name)}
    overridden: set[str] = set()
    for cls in _own_classes(server):
        overridden |= vars(cls).keys()
        for name, value in vars(cls).items():
            if name in inherited or name.startswith("_"):
                continue
            meant = _resembled(name, methods if _is_method(value) else settings)
            is_like_a_hook = name.startswith("on_") or not _is_method(value)  # a helper may have any name
            advice = advice_on_unsupported(name) if is_like_a_hook and issubclass(server, Clients) else ""
            if advice and not _closest(name, [meant], SIMILAR):
                yield _Suspect(cls, name, f"{advice}.")
            elif meant and meant not in overridden:
                yield _Suspect(cls, name, f"Did you mean {meant}?")


def _own_classes(server: type) -> list[type]:
    """Return the class and its base classes, without those of this package."""
    return [cls for cls in server.__mro__ if not is_ours(cls)]


def _our_classes(server: type) -> list[type]:
    """Return the base classes that belong to this package."""
    return [cls for cls in server.__mro__ if is_ours(cls)]


def _members(classes: list[type]) -> dict[str, Any]:
    """Return the public methods and settings of these classes, by name. Earlier classes override later ones."""
    members: dict[str, Any] = {}
    for cls in reversed(classes):
        members |= vars(cls)
    return {name: value for name, value in members.items() if not name.startswith("_")}


def _function_of(value: Any) -> Any:
    """Return the function inside a class method, a static method or a property. Return other values as they are."""
    if isinstance(value, classmethod | staticmethod):
        return value.__func__
    if isinstance(value, property):
        return value.fget
    return value


def _is_method(value: Any) -> bool:
    return isinstance(_function_of(value), FunctionType)


def _returns_several(method: Any) -> bool:
    """Return whether a method of Raft returns a tuple. A generator may do just as well there."""
    annotations = getattr(_function_of(method), "__annotations__", {})
    return str(annotations.get("return")).startswith("tuple")


@functools.lru_cache(maxsize=1000)
def _resembled(name: str, known: frozenset[str]) -> str:
    """Return the known name that is most like `name`, or '' if none is close."""
    in_snake_case = re.sub(r"(?<=[a-z])(?=[A-Z])", "_", name).lower()  # onRequestVote becomes on_request_vote
    for spelling in (in_snake_case, _as_handler(in_snake_case), _USUAL_NAMES.get(in_snake_case)):
        if spelling in known:
            return spelling
    return (
        _closest(in_snake_case, known, SIMILAR)
        or _closest_handler(in_snake_case, known)
        or _longer_name(in_snake_case, known)
    )


def _as_handler(name: str) -> str:
    """Return `on_request_vote` for `request_vote`, `handle_request_vote` and the like."""
    return "on_" + _HANDLER_PREFIX.sub("", name)


def _closest(name: str, known: Iterable[str], cutoff: float) -> str:
    matches = difflib.get_close_matches(name, known, n=1, cutoff=cutoff)
    return matches[0] if matches else ""


def _closest_handler(name: str, known: frozenset[str]) -> str:
    """Return the handler that is most like `name`, if that name looks like a handler's. Otherwise, return ''."""
    if not _HANDLER_PREFIX.match(name):
        return ""
    handlers = [other for other in known if other.startswith("on_")]
    # Nothing but the engine calls a method named on_…, so it needs less resemblance.
    cutoff = SIMILAR / 2 if name.startswith("on_") else SIMILAR
    return _closest(_as_handler(name), handlers, cutoff)


def _longer_name(name: str, known: frozenset[str]) -> str:
    """Return `may_vote_for` for `may_vote`. Return '' for a single word, which is too little evidence."""
    if "_" not in name:
        return ""
    return min((other for other in known if other.startswith(f"{name}_")), default="")


def _used_names(server: type) -> set[str]:
    """Return the names that the class, its subclasses, the functions next to it and its callers use."""
    codes: list[CodeType] = []
    for cls in (server, *_subclasses(server)):
        for function in _functions(cls):
            codes += nested_code(code_of(function), "").values()
    used = _names_in(codes) | _own_handlers(server)
    # Code outside the class counts only if it spells out the name: every notebook has some `getattr`.
    return used | (_names_in(_code_around(server)) - _LOOKUPS)


def own_message_handlers(server: type) -> set[str]:
    """Return the names of the handlers that a class has for a user's own messages."""
    handlers = {handler_of(kind.__name__) for kind in own_kinds()}
    return handlers & (_members(_own_classes(server)).keys() - _members(_our_classes(server)).keys())


def _needed_handlers(server: type) -> set[str]:
    """Return the names of the handlers for the user's messages that a class mentions."""
    mentioned = student_code(server).names
    return {handler_of(kind.__name__) for kind in own_kinds() if kind.__name__ in mentioned}


def _own_handlers(server: type) -> set[str]:
    """Return the names of the handlers for the messages that a class mentions, or that are defined next to it."""
    code = student_code(server)
    modules = {cls.__module__ for cls in _own_classes(server)}
    kinds: list[type] = [kind for kind in own_kinds() if kind.__module__ in modules]
    # Any other class with a handler is meant as a message. If it is none, sending it gives better advice.
    used = [binding.value for binding in code.bindings if isinstance(binding.value, type)]
    kinds += [kind for kind in used if not is_ours(kind) and hasattr(server, handler_of(kind.__name__))]
    return {handler_of(kind.__name__) for kind in kinds} | _needed_handlers(server)


def _names_in(codes: Iterable[CodeType]) -> set[str]:
    """Return the names that the code mentions, also those in strings. A method's mention of itself is no use of it."""
    names: set[str] = set()
    for code in codes:
        names.update(name for name in code.co_names if not code.co_qualname.endswith(f".{name}"))
        names.update(constant for constant in code.co_consts if isinstance(constant, str))
    return names


def _subclasses(cls: type) -> Iterator[type]:
    subclass: type
    for subclass in cls.__subclasses__():
        yield subclass
        yield from _subclasses(subclass)


def _functions(server: type) -> Iterator[FunctionType]:
    """Yield the functions that a class can run, including methods behind a library's decorator."""
    yield from student_code(server).functions
    for cls in _own_classes(server):
        for value in vars(cls).values():
            wrapped = getattr(value, "func", value)  # as in `partialmethod` and `cached_property`
            function = inspect.unwrap(_function_of(wrapped))
            if isinstance(function, FunctionType):
                yield function


def _code_around(server: type) -> Iterator[CodeType]:
    """Yield the code of the functions in the class's notebook or file, and of its lines that are running now."""
    namespaces = {id(function.__globals__): function.__globals__ for function in _functions(server)}
    for namespace in namespaces.values():
        for function in _functions_defined_in(namespace):
            yield from nested_code(code_of(function), "").values()
    frame: FrameType | None = sys._getframe()
    while frame is not None:
        if id(frame.f_globals) in namespaces:
            yield from _without_class_bodies(frame.f_code)
        frame = frame.f_back


def _functions_defined_in(namespace: dict[str, Any]) -> Iterator[FunctionType]:
    """Yield the functions of a notebook or file, and the methods of its classes. Leave out what it has imported."""
    for value in list(namespace.values()):
        members = vars(value).values() if isinstance(value, type) else [value]
        for function in map(_function_of, members):
            if isinstance(function, FunctionType) and function.__globals__ is namespace:
                yield function


def _without_class_bodies(code: CodeType) -> Iterator[CodeType]:
    """Yield code and the functions inside it. The body of a class is left out: it names each method that it defines."""
    yield code
    for constant in code.co_consts:
        if isinstance(constant, CodeType) and constant.co_flags & inspect.CO_OPTIMIZED:  # only functions have this flag
            yield from _without_class_bodies(constant)


def _has_another_name(cls: type, name: str) -> bool:
    """Return whether the class keeps a method under a second name, or in a table, through which it may be called."""
    method = vars(cls)[name]
    others = [value for other_name, value in vars(cls).items() if other_name != name]
    return _is_method(method) and any(_is_or_contains(other, method) for other in others)


def _is_or_contains(value: object, method: object) -> bool:
    if isinstance(value, dict):
        return any(item is method for item in value.values())
    if isinstance(value, list | tuple):
        return any(item is method for item in value)
    return value is method
