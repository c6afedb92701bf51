"""Lead from a wrong guess at our API to the right call. The guess still fails, with the error that Python would raise.

`guesses.toml` has the advice for what users of other libraries type. Any other guess gets the names that exist.
The methods are added to a class only at run time, so type checkers still reject unknown attributes.
"""

import difflib
import functools
import inspect
import re
import sys
import textwrap
import tomllib
from collections.abc import Callable, Collection, Iterable
from importlib import import_module
from pathlib import Path
from typing import Any, NoReturn, cast

from raft_lab.base.words import names

_ANY_OTHER = "*"  # in a table, the advice for all guesses that it does not list
_BRACKETS = "[]"  # in a table, the advice for `thing[key]`
_ASSIGNMENT = "[]="  # in a table, the advice for `thing[key] = value` and `del thing[key]`
_OF_A_STATE = ("role", "machine", "current_term", "voted_for", "commit_index", "last_applied", "is_leader")
_PACKAGES = ("raft_lab", "raft_lab.kv", "raft_lab.kube", "raft_lab.sim", "raft_lab.raft", "raft_lab.course")


def guides_guesses[Class: type](
    *, hidden: Collection[str] = (), brackets: bool = False, is_in_every_step: bool = False
) -> Callable[[Class], Class]:
    """Return a decorator that makes a class explain unknown attributes, and calls with the wrong arguments.

    Args:
        hidden: the names that neither Tab nor an error offers. They still work.
        brackets: also explain `thing[key]`. Without `__iter__`, Python tries that for loops and unpacking, too.
        is_in_every_step: whether speed comes first. Calls are then not explained.
    """

    def decorate(kind: Any) -> Any:
        kind.__getattr__ = _missing_attribute
        if hidden:
            _hide(kind, set(hidden))
        if brackets:
            kind.__getitem__ = _refuse_brackets
            kind.__reversed__ = None  # otherwise, `reversed` would try the brackets
        if _ASSIGNMENT in _table(kind.__name__):
            kind.__setitem__ = kind.__delitem__ = _refuse_to_change_an_item
        if not is_in_every_step:
            _guide_methods(kind, hidden)
        return kind

    return decorate


def _hide(kind: Any, hidden: Collection[str]) -> None:
    all_names = kind.__dir__

    def offered_names(self: object) -> list[str]:
        """Offer only what users need when they press Tab."""
        return [name for name in all_names(self) if name not in hidden]

    kind.__dir__ = offered_names


# Messages


class _Message:
    """Python's own words for an error, and our advice. That is written only if it is read, so `hasattr` stays quick."""

    def __init__(self, plain: str, advice: Callable[[], str]) -> None:
        self.plain = plain
        self._advice = advice

    def __str__(self) -> str:
        return f"{self.plain}. {self._advice()}"

    def __repr__(self) -> str:
        return repr(str(self))

    def __reduce__(self) -> tuple[type, tuple[str]]:
        return str, (str(self),)


def without_advice(error: BaseException) -> str:
    """Return an error's message without this module's advice, which is for cells and would not fit in a handler."""
    match error.args:
        case [_Message() as message]:
            return message.plain
    return str(error)


@functools.cache
def tables() -> dict[str, dict[str, str]]:
    """Return the tables of advice, as `guesses.toml` has them."""
    return tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))


def _table(subject: str) -> dict[str, str]:
    """Return the advice for each guess about a class, a call or the imports."""
    return {guess: advice for guesses, advice in tables().get(subject, {}).items() for guess in guesses.split()}


def _listed_advice(subject: str, guess: str) -> str:
    """Return what a table says about a guess, or ''. `AddVoter` counts as `add_voter`."""
    return next((advice for known, advice in _table(subject).items() if _letters(known) == _letters(guess)), "")


def _similar_names(guess: str, known: Iterable[str]) -> str:
    """Return a sentence with the known names that resemble the guess or are one of its words, or ''."""
    by_letters = {_letters(name): name for name in known}
    similar = difflib.get_close_matches(_letters(guess), by_letters, cutoff=0.75)
    similar += [word for word in guess.lower().split("_") if word in by_letters and word not in similar]
    if not similar:
        return ""
    return f"You may mean {' or '.join(by_letters[letters] for letters in similar)}"


def _letters(name: str) -> str:
    return name.lower().replace("_", "")


def _sentences(*sentences: str) -> str:
    return ". ".join(filter(None, sentences))


# Attributes


def _missing_attribute(self: object, name: str) -> Any:
    """Raise an `AttributeError` that says what to write instead."""
    # Python also comes here if a property has raised an AttributeError. Reading it again raises that error.
    if name.startswith("_") or hasattr(type(self), name):
        return object.__getattribute__(self, name)
    raise _attribute_error(self, name)


def _attribute_error(thing: object, name: str) -> AttributeError:
    plain = f"{type(thing).__name__!r} object has no attribute {name!r}"
    return AttributeError(_Message(plain, lambda: _advice_on(thing, name)), name=name, obj=thing)


def advice_on_a_plain_value(error: BaseException) -> str:
    """Return advice for a missing attribute of a table, an item of a log, or a server's or pod's name, or else ''.

    These are plain DataFrames, tuples and texts, which cannot explain themselves. So only a notebook adds the advice.
    """
    if not isinstance(error, AttributeError):
        return ""
    if "pandas" in sys.modules and isinstance(table := cast(Any, error.obj), sys.modules["pandas"].DataFrame):
        return f"Its columns are {textwrap.shorten(str(list(table.columns)), width=300)}."
    match error.obj:
        case (int(), entry) if type(entry).__name__ == "Entry":
            return "A log yields pairs of an index and an entry. Write [entry.value for index, entry in log]."
    if not isinstance(error.obj, str):
        return ""
    if re.fullmatch(r"pod-\w+", error.obj):
        return f"If {error.obj!r} is a pod's name, the pod is electors[{error.obj!r}]."
    if re.fullmatch(r"S\d+", error.obj) or error.name in _OF_A_STATE:
        return f"If {error.obj!r} is a server's name, its state is cluster[{error.obj!r}]."
    return ""


def _refuse_brackets(self: object, _key: object) -> NoReturn:
    """Raise a `TypeError` that says what to write instead."""
    plain = f"{type(self).__name__!r} object is not subscriptable"
    if not isinstance(self, Iterable):
        plain += " and not iterable"
    raise TypeError(_Message(plain, lambda: _advice_on(self, _BRACKETS)))


def _refuse_to_change_an_item(self: object, *_key_and_value: object) -> NoReturn:
    """Raise a `TypeError` that says what to write instead."""
    plain = f"{type(self).__name__!r} object does not support item assignment or deletion"
    raise TypeError(_Message(plain, lambda: _advice_on(self, _ASSIGNMENT)))


def _advice_on(thing: object, guess: str) -> str:
    def listed(key: str) -> str:
        by_class = (_listed_advice(kind.__name__, key) for kind in type(thing).__mro__)
        return next(filter(None, by_class), "")

    offered = [name for name in dir(thing) if not name.startswith("_") and name != "shows_all_fields"]
    return listed(guess) or _sentences(_similar_names(guess, offered), listed(_ANY_OTHER) or f"It has {names(offered)}")


# Arguments


def _guide_methods(kind: type, hidden: Collection[str]) -> None:
    """Wrap the constructor and the public methods that take arguments, each in the class that defines it."""
    for owner in kind.__mro__:
        for name, method in list(vars(owner).items()):
            if not inspect.isfunction(method) or name in hidden or len(inspect.signature(method).parameters) == 1:
                continue
            if name == "__init__" and owner is kind and not hasattr(kind, "__dataclass_fields__"):
                setattr(owner, name, guides_arguments(kind.__name__)(method))
            elif not name.startswith("_"):
                setattr(owner, name, guides_arguments(f"{kind.__name__}.{name}")(method))


def guides_arguments[Function: Callable[..., Any]](call: str) -> Callable[[Function], Function]:
    """Return a decorator that makes a function explain wrong arguments. `call` is its name, such as "Cluster.run"."""

    def decorate(function: Any) -> Any:
        @functools.wraps(function)
        def guided(*by_place: Any, **by_name: Any) -> Any:
            try:
                return function(*by_place, **by_name)
            except TypeError:
                problem = _why_not_callable(call, inspect.signature(function), by_place, by_name)
                if not problem:
                    raise
            raise TypeError(problem)

        cast(Any, guided).__kwdefaults__ = inspect.unwrap(function).__kwdefaults__
        return guided

    return decorate


def _why_not_callable(
    call: str, signature: inspect.Signature, by_place: tuple[Any, ...], by_name: dict[str, Any]
) -> str:
    """Explain why the arguments do not fit. Return '' if they do, so that the error has another cause."""
    subject = f"{call}()"
    unknown = [name for name in by_name if name not in signature.parameters]
    if listed := [name for name in unknown if _listed_advice(subject, name)]:
        all_advice = dict.fromkeys(_listed_advice(subject, name) for name in listed)
        return _sentences(f"{subject} got an unexpected keyword argument {listed[0]!r}", *all_advice)
    try:
        signature.bind(*by_place, **by_name)
    except TypeError as error:
        problem = f"{subject}: {error}"
    else:
        return ""
    parameters = [parameter for name, parameter in signature.parameters.items() if name != "self"]
    if unknown and parameters[-1].kind is not inspect.Parameter.VAR_KEYWORD:
        similar = _similar_names(unknown[0], signature.parameters)
        problem = _sentences(f"{subject} got an unexpected keyword argument {unknown[0]!r}", similar)
    bare = inspect.Signature([parameter.replace(annotation=parameter.empty) for parameter in parameters])
    return _sentences(problem, f"Its arguments are {bare}", _listed_advice(subject, _ANY_OTHER))


# Imports


def guiding_imports(package: str, find: Callable[[str], Any]) -> Callable[[str], Any]:
    """Return a `__getattr__` for a package. It calls `find`, and explains the names that the package does not have."""

    def find_or_explain(name: str) -> Any:
        try:
            return find(name)
        except AttributeError:
            is_ours = name in sys.modules[package].__all__ or f"{package}.{name}" in sys.modules
            if is_ours or name.startswith("_"):
                raise
        plain = f"module {package!r} has no attribute {name!r}"
        raise AttributeError(_Message(plain, lambda: _advice_on_import(name)))

    return find_or_explain


def advice_on_a_failed_import(error: BaseException) -> str:
    """Return advice for `from raft_lab import Guess`, or ''. Python drops the package's own message there."""
    if not isinstance(error, ImportError) or error.name not in _PACKAGES:
        return ""
    guess = re.match(r"cannot import name '(\w+)'", str(error))
    return _advice_on_import(guess[1]) if guess else ""


def _advice_on_import(guess: str) -> str:
    homes = {name: package for package in reversed(_PACKAGES) for name in import_module(package).__all__}
    listed = _listed_advice("import", guess)
    if guess in homes and guess not in _table("import"):
        return f"Write `from {homes[guess]} import {guess}`"
    similar = difflib.get_close_matches(guess, homes, n=1, cutoff=0.75)
    similar = similar or [name for name in homes if name.startswith(f"{guess}_")]
    suggestions = [f"You may mean `from {homes[name]} import {name}`" for name in similar]
    return listed or _sentences(*suggestions, _listed_advice("import", _ANY_OTHER))
