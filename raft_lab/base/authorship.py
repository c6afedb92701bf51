"""Find out whose code created a class or function. A notebook may give them any `__name__` and `__module__`."""

import functools
import sys
from collections.abc import Mapping
from types import FunctionType
from typing import Any
from weakref import WeakKeyDictionary

_PACKAGE = __name__.partition(".")[0]
_SIGNED: WeakKeyDictionary[type, str] = WeakKeyDictionary()  # the home of each class, noted when it was created


def sign(cls: type, depth: int) -> None:
    """Record which module creates a class. `depth` counts the calls between here and its `class` statement."""
    _SIGNED[cls] = _module_of(sys._getframe(depth).f_globals)


def home(thing: object) -> str:
    """Return the name of the module that created a class or function, or '' if that cannot be verified."""
    if isinstance(thing, FunctionType):
        return _module_of(thing.__globals__)
    if not isinstance(thing, type):
        return ""
    if thing in _SIGNED:
        return _SIGNED[thing]
    return thing.__module__ if _is_where_it_claims(thing) else ""


def _is_where_it_claims(cls: type) -> bool:
    """Return whether the module and the name that a class gives for itself really lead to it."""
    value: object = sys.modules.get(cls.__module__)
    for name in cls.__qualname__.split("."):
        value = getattr(value, name, None)
    return value is cls


def is_ours(thing: object) -> bool:
    """Return whether this package, or Python itself, created a class or function. Base classes do not matter."""
    return home(thing).partition(".")[0] in (_PACKAGE, "builtins")


@functools.lru_cache(maxsize=256)
def is_all_ours(cls: type) -> bool:
    """Return whether a class and all its base classes belong to this package. Every step of a server asks this."""
    return all(map(is_ours, cls.__mro__))


def _module_of(namespace: Mapping[str, Any]) -> str:
    """Return the name of the module with these global names, or '' if there is none."""
    name = namespace.get("__name__")
    module = sys.modules.get(name) if isinstance(name, str) else None
    return str(name) if module is not None and vars(module) is namespace else ""
