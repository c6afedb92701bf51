"""Find out through which of its methods a student's class can change what Raft does."""

from collections.abc import Collection
from itertools import chain
from types import FunctionType
from typing import Any

from raft_lab.base.authorship import is_ours
from raft_lab.guard.checks import FIELDS
from raft_lab.guard.student_code import student_code
from raft_lab.raft import Server


def of_proxy(answer: type, name: str) -> Any:
    """Return an attribute of the grader's proxy for a class in another process, or None for a student's real class."""
    return getattr(answer, name, None) if is_ours(answer) else None


def names_used_by(answer: type) -> Collection[str]:
    """Return the names that an answer's code uses. The grader's proxy has no code, but lists them."""
    return of_proxy(answer, "names_used") or student_code(answer).names


def is_empty(method: object) -> bool:
    """Return whether a student's method or function has nothing but `pass`, as in an untouched draft."""
    if not isinstance(method, FunctionType) or is_ours(method):
        return False
    code, drafts = method.__code__, ((lambda: None).__code__, _only_copies.__code__)
    return any((code.co_code, code.co_consts) == (draft.co_code, draft.co_consts) for draft in drafts)


def _only_copies(keys: dict[bytes, Any]) -> None:
    keys = dict(keys)  # the line that the draft of `change` has before its `pass`


def replaces_only(methods: Collection[str], answer: type[Server], base: type) -> bool:
    """Return whether an answer is the same as `base` in every step that calls none of these methods."""
    if is_ours(answer):
        return bool(of_proxy(answer, "methods") == frozenset(methods))
    return is_plain(answer, base) and all(name in methods or not hasattr(base, name) for name in own_methods(answer))


def own_methods(answer: type) -> list[str]:
    """Return the names of the answer's methods that the student's own classes define, without special methods."""
    names: set[str] = set()
    for cls in _own_classes(answer):
        names.update(vars(cls))
    return [name for name in sorted(names) if not name.startswith("__") and callable(getattr(answer, name))]


def is_plain(answer: type[Server], base: type) -> bool:
    """Return whether every step that needs none of the answer's methods is the same as with `base`."""
    has_metaclass = type(answer) is not type
    has_other_bases = not set(answer.__mro__) <= {*base.__mro__, *_own_classes(answer)}
    declares_fields = bool(answer.durable or answer.volatile)
    if has_metaclass or has_other_bases or declares_fields:
        return False
    attributes = chain.from_iterable(vars(cls).items() for cls in _own_classes(answer))
    return all(_is_harmless(name, value, base) for name, value in attributes)


def _own_classes(answer: type) -> list[type]:
    return [cls for cls in answer.__mro__ if not is_ours(cls)]


def _is_harmless(name: str, value: Any, base: type) -> bool:
    """Return whether an attribute of a student's class can affect a step only by being called as a method."""
    if name.startswith("__"):
        return name in _OF_EVERY_CLASS
    if name in FIELDS:  # for example, a property that hides the field
        return False
    if name in ("durable", "volatile"):  # `is_plain` has checked that they are empty
        return True
    if not hasattr(base, name):  # only the student's own methods can use it
        return True
    is_method = isinstance(value, FunctionType | staticmethod | classmethod)
    return is_method and callable(getattr(base, name))  # it may only replace another method


class _AnyClass:
    """A class without attributes of its own."""


_OF_EVERY_CLASS = {*vars(_AnyClass), "__dict__", "__annotations__", "__annotate_func__", "__annotations_cache__"}
"""What the interpreter itself puts into every class."""
