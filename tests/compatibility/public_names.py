"""Lists what users may import and call, and says what has gone since such a list was made.

The list holds the names that each `__init__` exports, the names in modules that the README, the manual or a lesson
imports from, the commands, and the names that users type as strings. Arguments are written as in a `def`: `...`
stands for a default that has no short form, and `data_dir` for a command's `--data-dir`.

`python -m compatibility.public_names` prints the list, without the lines that the lists of earlier releases have.
"""

from __future__ import annotations

import argparse
import ast
import contextlib
import importlib
import inspect
import json
import pkgutil
import re
import textwrap
from collections.abc import Iterable, Iterator
from enum import EnumType
from functools import cache
from inspect import Parameter, Signature
from itertools import groupby
from keyword import iskeyword
from pathlib import Path
from types import ModuleType
from typing import Any

import raft_lab
from compatibility.releases import release, releases_with
from raft_lab.base.values import NEVER
from raft_lab.cli import dispatch

ROOT = Path(raft_lab.__file__).parents[1]
COMMANDS = "Commands"
STRINGS = "Strings"
VARIABLE = (Parameter.VAR_POSITIONAL, Parameter.VAR_KEYWORD)


def listed() -> Iterator[str]:
    """The list: modules, and indented below each its names."""
    seen: set[type] = {object}
    for name in sorted(packages() | imported()):
        module = importlib.import_module(name)
        yield name
        values = {name: getattr(module, name) for name in exported(module)}
        for name, value in sorted(values.items(), key=lambda item: not isinstance(item[1], type)):
            yield f"    {name}{arguments(value)}"
            kind = value if isinstance(value, type) else type(value)
            for member in sorted(members(kind) - {name for base in kind.__mro__ if base in seen for name in dir(base)}):
                yield f"    {name}.{member}{arguments(inspect.getattr_static(kind, member, None))}"
            seen.add(kind)
    yield COMMANDS
    yield from (f"    {name}{signature}" for name, signature in commands().items())
    yield STRINGS
    yield from (f"    {name}" for name in strings())


def by_module(listing: Iterable[str]) -> Iterator[tuple[str, str]]:
    """Yield each indented line of a list, with the heading above it."""
    heading = ""
    for line in listing:
        if line.startswith(" "):
            yield heading, line
        else:
            heading = line


def added(listing: Iterable[str], earlier: Iterable[str]) -> Iterator[str]:
    """Yield a list without the lines that an earlier one has under the same heading."""
    known = set(by_module(earlier))
    new = (line for line in by_module(listing) if line not in known)
    for heading, lines in groupby(new, key=lambda line: line[0]):
        yield heading
        yield from (line for _, line in lines)


def packages() -> set[str]:
    """The package and its folders. Of a tool, only the outermost folder counts."""
    found = pkgutil.walk_packages(raft_lab.__path__, "raft_lab.")
    private = re.compile(r"raft_lab\.(earlier|tools\.(archives|layout|\w+\.))")
    return {"raft_lab", *(module.name for module in found if module.ispkg and not private.match(module.name))}


def imported() -> set[str]:
    """Every module that the README, the manual or a lesson imports from."""
    texts = [page.read_text("utf-8") for page in (ROOT / "README.md", *(ROOT / "lessons").rglob("*.md"))]
    for book in (ROOT / "lessons").glob("*.ipynb"):
        texts += ["".join(cell["source"]) for cell in json.loads(book.read_text("utf-8"))["cells"]]
    lines = re.findall(r"from (raft_lab[\w.]*) import \(?\s*([\w, ]+)", "\n".join(texts))
    names = {f"{module}.{name.split()[0]}" for module, names in lines for name in names.split(",") if name.strip()}
    return {module for module, _ in lines} | {name for name in names if is_module(name)}


def is_module(name: str) -> bool:
    """Whether `from … import` gives a module."""
    package, _, name = name.rpartition(".")
    return isinstance(getattr(importlib.import_module(package), name, None), ModuleType)


def exported(module: ModuleType) -> list[str]:
    """What a module offers: its `__all__`, or else what it defines itself."""
    names = set()
    for node in ast.parse(inspect.getsource(module)).body:
        match node:
            case ast.FunctionDef(name=name) | ast.ClassDef(name=name) | ast.AnnAssign(target=ast.Name(id=name)):
                names.add(name)
            case ast.Assign(targets=targets):
                names |= {part.id for target in targets for part in ast.walk(target) if isinstance(part, ast.Name)}
    return sorted(getattr(module, "__all__", (name for name in names if not name.startswith("_"))))


@cache
def members(kind: type) -> set[str]:
    """The public attributes and methods that classes of this package give to a class and its objects."""
    found: set[str] = set()
    for base in kind.__mro__:
        if base.__module__.startswith("raft_lab"):
            found |= {*vars(base), *inspect.get_annotations(base)}
            with contextlib.suppress(OSError, TypeError):  # a class that was made by a function has no source
                found.update(assigned(inspect.getsource(base)))
    return {name for name in found if not name.startswith("_")}


def assigned(source: str) -> Iterator[str]:
    """Yield the attributes of `self` to which a class assigns, also in `self.a, self.b = …`."""
    for node in ast.walk(ast.parse(textwrap.dedent(source))):
        match node:
            case ast.Attribute(value=ast.Name(id="self"), attr=name, ctx=ast.Store()):
                yield name


def arguments(value: Any) -> str:
    """The arguments of a function or class without their types; '' for what users do not call."""
    value = inspect.unwrap(value)
    if isinstance(value, EnumType):  # its arguments are Python's own, and each version describes them differently
        return "(*values, **options)"
    if inspect.isfunction(value) or (isinstance(value, type) and not issubclass(value, BaseException)):
        with contextlib.suppress(ValueError):  # a subclass of dict has no signature
            return written(inspect.signature(value).parameters.values())
    return ""


def written(parameters: Iterable[Parameter]) -> str:
    """Parameters as in a `def`, without types."""
    return str(Signature([one.replace(annotation=one.empty, default=Default.of(one)) for one in parameters]))


class Default(str):
    """A default in words that can be read back."""

    __slots__ = ()
    __repr__ = str.__str__

    @classmethod
    def of(cls, parameter: Parameter) -> Any:
        """The default of a parameter, if it has one."""
        value = int(NEVER) if parameter.default is NEVER else parameter.default
        short = value in ((), None) or isinstance(value, int) or type(value) in (float, str, bytes)
        return value if value is Parameter.empty else cls(repr(value) if short else "...")


def commands(parser: argparse.ArgumentParser | None = None) -> dict[str, str]:
    """Each command of `raft-lab` with its arguments, and each choice that one of its flags offers."""
    parser = parser or dispatch.build_parser()
    found, parameters, choices = {}, [], {}
    for action in parser._actions:
        if isinstance(action, argparse._SubParsersAction):
            for one in action.choices.values():
                found |= commands(one)
        elif not isinstance(action, argparse._HelpAction | argparse._VersionAction):
            for name in action.option_strings or [action.dest]:
                choices |= {f"{parser.prog} {name} {choice}": "" for choice in action.choices or ()}
                kind = Parameter.KEYWORD_ONLY if action.option_strings else Parameter.POSITIONAL_OR_KEYWORD
                is_required = action.required and action.nargs != "*"  # Python 3.11 calls even those required
                default = Parameter.empty if is_required else action.default
                name = name.lstrip("-").replace("-", "_")
                parameters.append(Parameter(name + "_" * iskeyword(name), kind, default=default))
    return found or {parser.prog: written(sorted(parameters, key=lambda one: one.kind)), **choices}


def strings() -> list[str]:
    """The names that users type as strings: those of rules and invariants."""
    return [
        *(f"rule {rule.name}" for rule in raft_lab.RULES),
        *(f"invariant {invariant.name}" for invariant in raft_lab.INVARIANTS),
    ]


def lost(listing: str) -> Iterator[str]:
    """Say in a sentence each what a list has and raft_lab has not any more."""
    present = commands() | dict.fromkeys(strings(), "")
    for module, line in by_module(listing.splitlines()):
        name, bracket, old = line.strip().partition("(")
        if module in (COMMANDS, STRINGS):
            full, new = name, present.get(name)
        else:
            full, new = f"{module}.{name}", now(module, *name.split("."))
        if new is None:
            yield f"{full} is gone."
        elif bracket and not new:
            yield f"{full} cannot be called any more."
        elif bracket:
            yield from (f"{full}{why}." for why in refused(read(bracket + old), read(new)))
        elif new and "." in name:
            yield f"{full} has become a method."


def now(module: str, name: str, member: str = "") -> str | None:
    """The arguments that something takes now, or None if it is gone."""
    try:
        value = getattr(importlib.import_module(module), name)
    except (ImportError, AttributeError):
        return None
    kind = value if isinstance(value, type) else type(value)
    if not member:
        return arguments(value)
    return arguments(inspect.getattr_static(kind, member, None)) if member in members(kind) else None


def read(text: str) -> dict[str, Parameter]:
    """The parameters that `written` wrote."""
    return dict(inspect.signature(eval(f"lambda {text[1:-1]}: 0")).parameters)


def refused(old: dict[str, Parameter], new: dict[str, Parameter]) -> Iterator[str]:
    """Say which calls that were right for `old` are wrong for `new`, or mean something else."""
    kinds = {one.kind for one in new.values()}
    places = [name for name, one in new.items() if one.kind <= Parameter.POSITIONAL_OR_KEYWORD]
    for place, (name, one) in enumerate(old.items()):
        if one.kind in VARIABLE:
            if one.kind not in kinds:
                yield f" takes no {one} any more"
        elif name not in new:
            if Parameter.VAR_KEYWORD not in kinds:
                yield f" takes no {name} any more"
        elif one.kind <= Parameter.POSITIONAL_OR_KEYWORD and places[place : place + 1] != [name]:
            yield f" takes {name} at another place"
        elif one.default is not Parameter.empty and one.default != new[name].default:
            yield f" has another default for {name}: {one.default!r} became {new[name].default!r}"
    for name, one in new.items():
        if name not in old and one.default is Parameter.empty and one.kind not in VARIABLE:
            yield f" cannot be called without {name} any more"


if __name__ == "__main__":
    files = [release(version) / "names.txt" for version in releases_with("names.txt")]
    earlier = [line for file in files for line in file.read_text(encoding="utf-8").splitlines()]
    print("\n".join(added(listed(), earlier)))
