"""Rewrite an answer in the ways in which people write Python. Its meaning stays the same.

Most ways are examples in which `$answer` is the code of the answer's cell, `$name` the answer's name (such as `Mine`),
and `$check` the line that checks it. `# %%` begins another cell. `# %% ran first` begins a cell at the end of the
notebook that was run before all others.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from itertools import groupby
from string import Template
from textwrap import indent

from course import answer_cells
from raft_lab.course.declarations.graded import called
from raft_lab.course.lessons.declaration import Task

ANY = {
    "check in the next cell": """
$answer
# %%
$check
""",
    "check in a print": """
$answer
print($check)
""",
    "check without output": """
$answer
$check;
""",
    "check in a loop": """
$answer

for attempt in ($name,):
    display($exercise.check(attempt))
""",
    "check by a function": """
$answer

def test(answer):
    return $exercise.check(answer)

test($name)
""",
    "check in a main guard": """
$answer

if __name__ == "__main__":
    verdict = $check
    display(verdict)
""",
    "check was deleted": """
$answer
""",
    "in an if": """
if hasattr($exercise, "points"):
    $answer
$check
""",
    "in a try": """
try:
    $answer
except ImportError:
    raise
$check
""",
    "in a with": """
import contextlib

with contextlib.suppress(ImportError):
    $answer
$check
""",
    "in a loop": """
for attempt in range(3):
    $answer
$check
""",
    "in a match": """
match 7:
    case int():
        $answer
$check
""",
    "in a main guard": """
if __name__ == "__main__":
    $answer
    $check
""",
    "made by a function": """
def make():
    $answer
    return $name

$name = make()
$check
""",
    "a global of a function": """
def define():
    global $name
    $answer

define()
$check
""",
    "another name, given back": """
$answer

Final = $name
del $name
$name = Last = Final
$check
""",
    "kept in a dict": """
$answer

answers = {}
answers["final"] = $name
$name = answers["final"]
$check
""",
    "set by globals()": """
$answer

globals().update(kept=$name)
del $name
$name = kept
$check
""",
    "after an await": """
import asyncio

await asyncio.sleep(0)
$answer
$check
""",
    "with magics": """
%config InlineBackend.figure_format = "retina"
$answer
%xmode Plain
$check
$name?
""",
    "timed": """
%%time
$answer
$check
""",
    "a module's aliases": """
import raft_lab.course as course

$exercise = course.$exercise
$answer
$check
""",
    "star imports": """
from raft_lab import *
from raft_lab.course import *
$answer
$check
""",
    "types for the editor": """
from __future__ import annotations
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from somewhere import Token

last: Token | None = None
$answer
$check
""",
    "a counter that nothing needs": """
calls = 0

def count():
    global calls
    calls += 1

count()
$answer
count()
$check
""",
    "experiments that fail": """
print(no_such_name)
# %%
$answer
$check
# %%
del $name.no_such_attribute
# %%
this is not Python
""",
    "a first attempt above": """
$draft
# %%
$answer
$check
""",
    "an experiment below": """
$answer
$check
# %%
$draft
""",
    "a timed check of another name": """
$answer

Final = $name
del $name
%time $exercise.check(Final)
""",
    "the seed comes first": """
$answer

Final = $name
del $name
$exercise.check(seed=0, answer=Final)
""",
    "names used again": """
$answer
$check
# %%
$exercise = $name = None
""",
}
"""Answers of every kind."""

CONSTANTS = {
    "a dict filled by items": """
settings = {}
settings["$k"] = $value
# Use settings["$k"].
$answer
$check
""",
    "a dict filled by update()": """
settings = dict()
settings.update($k=$value)
# Use settings["$k"].
$answer
$check
""",
    "a dict filled by setdefault()": """
settings = {}
settings.setdefault("$k", $value)
# Use settings["$k"].
$answer
$check
""",
    "a dict filled in a loop": """
settings = {}
for key, value in [$pairs]:
    settings[key] = value
# Use settings["$k"].
$answer
$check
""",
    "a dict filled by |=": """
settings = {}
settings |= {"$k": $value}
# Use settings["$k"].
$answer
$check
""",
    "a dict filled in a comprehension": """
settings = {}
[settings.setdefault(key, value) for key, value in [$pairs]]
# Use settings["$k"].
$answer
$check
""",
    "a dict filled by a function": """
settings = {}

def keep(where, key, value):
    where[key] = value

keep(settings, "$k", $value)
# Use settings["$k"].
$answer
$check
""",
    "a dict filled by a decorator": """
settings = {}

def setting(function):
    settings[function.__name__] = function()

@setting  # $k
def $k(): return $value
# Use settings["$k"].
$answer
$check
""",
    "a dict filled by another name": """
settings = {}
same = settings
same["$k"] = $value
# Use settings["$k"].
$answer
$check
""",
    "two dicts filled in a loop": """
settings, others = {}, {}
for one in (settings, others):
    one["$k"] = $value
# Use settings["$k"].
$answer
$check
""",
    "a list filled by append()": """
numbers = []
numbers.append($value)
# Use numbers[$n].
$answer
$check
""",
    "computed in a loop": """
$k = ()
for _ in range(1):
    $k += ($value,)
# Use $k[0].
$answer
$check
""",
    "left by a loop": """
for $k in (0, 7, $value): pass
# Use $k.
$answer
$check
""",
    "attributes set afterwards": """
class Settings:
    pass

Settings.$k = $value
# Use Settings.$k.
$answer
$check
""",
    "an object that keeps them": """
class Settings:
    def __init__(self):
        self.values = {}

    def keep(self, key, value):
        self.values[key] = value

settings = Settings()
settings.keep("$k", $value)
# Use settings.values["$k"].
$answer
$check
""",
    "a closure that keeps them": """
def store():
    values = {}
    return values.__setitem__, values.__getitem__

keep, get = store()
keep("$k", $value)
# Use get("$k").
$answer
$check
""",
    "a dataclass": """
from dataclasses import dataclass

@dataclass(frozen=True)
class Settings:
    $k: object = $value

settings = Settings()
# Use settings.$k.
$answer
$check
""",
    "an enum": """
from enum import Enum

class Settings(Enum):
    $k = [$value]
# Use Settings.$k.value[0].
$answer
$check
""",
    "a named tuple": """
from typing import NamedTuple

class Settings(NamedTuple):
    $k: object = $value

# Use Settings().$k.
$answer
$check
""",
    "assigned in a condition": """
if ($k := $value) == "no": print($k)
# Use $k.
$answer
$check
""",
    "assigned in a with": """
from contextlib import suppress

with suppress(NameError):
    $k = $value
# Use $k.
$answer
$check
""",
    "assigned when a name is missing": """
try:
    limits
except NameError:
    $k = $value
# Use $k.
$answer
$check
""",
    "assigned by a function": """
def configure():
    global $k
    $k = $value

configure()
# Use $k.
$answer
$check
""",
    "the next of an iterator": """
values = iter([$values])
$k = next(values)
# Use $k.
$answer
$check
""",
    "taken from a list": """
values = [$values]
$k = values.pop(0)
# Use $k.
$answer
$check
""",
    "unpacked": """
$k, *_ = $value, 0, 0
# Use $k.
$answer
$check
""",
    "returned by cached functions": """
from functools import lru_cache

get_$k = lru_cache(lambda: $value)
# Use get_$k().
$answer
$check
""",
    "changed twice": """
$k = None
# %%
$k = $value
# Use $k.
$answer
$check
# %%
$k = 99
""",
    "changed in a cell that is switched off": """
$k = $value
# %%
%%script true
$k = 99
# %%
# Use $k.
$answer
$check
""",
    "in the cell above": """
$k = $value
# %%
# Use $k.
$answer
$check
""",
    "in a cell below that ran first": """
# Use $k.
$answer
$check
# %% ran first
$k = $value
""",
}
"""Answers with constants. Lines with `$k`, the name of a constant, or `$value` are repeated for each one."""

FUNCTIONS = {
    "a partial": """
import functools

$answer

$name = functools.partial($name)
$check
""",
    "a partial with an argument": """
from functools import partial

$answer

def with_limit(limit, *arguments):
    return rule(*arguments)

rule, $name = $name, partial(with_limit, 15)
$check
""",
    "cached": """
import functools

$answer

$name = functools.cache($name)
$check
""",
    "decorated": """
import functools

def logged(function):
    @functools.wraps(function)
    def inner(*args, **kwargs):
        return function(*args, **kwargs)
    return inner

$answer

$name = logged($name)
$check
""",
    "an object with __call__": """
$answer

class Rule:
    def __init__(self, rule):
        self.rule = rule

    def __call__(self, *arguments):
        return self.rule(*arguments)

$name = Rule($name)
$check
""",
    "a static method": """
$answer

class Rules:
    rule = staticmethod($name)

$name = Rules.rule
$check
""",
    "a method of an object": """
$answer

class Rules:
    def __init__(self, rule):
        self.rules = [rule]

    def apply(self, *arguments):
        return self.rules[0](*arguments)

$name = Rules($name).apply
$check
""",
    "a lambda": """
$answer

rule = $name
$name = lambda *arguments: rule(*arguments)
$check
""",
}
"""Answers that are functions."""

CLASSES = {
    "a subclass": """
$answer

class Final($name):
    pass

$name = Final
$check
""",
    "a decorated class": """
def registered(cls):
    cls.author = "me"
    return cls

$answer

$name = registered($name)
$check
""",
    "tried in a cluster": """
$answer

from raft_lab import Cluster

cluster = Cluster(3, server=$name)
cluster.run(300)
cluster.lab()
$check
""",
    "methods attached": """
$others
class $name($base):
    $fields
$functions
$name.$method = $method
$check
""",
    "methods attached in other cells": """
$others
class $name($base):
    $fields
# %%
$functions
# %%
$name.$method = $method
$check
""",
    "methods attached in a loop": """
$others
class $name($base):
    $fields
$functions
for method in [$methods]:
    setattr($name, method.__name__, method)
$check
""",
    "made by type()": """
$others
$functions
class Fields:
    $fields
$name = type("$name", (Fields, $base), {method.__name__: method for method in [$methods]})
$check
""",
    "with a mixin": """
$others
class Rule:
    $body

class $name(Rule, $base):
    pass
$check
""",
    "with a base class of its own": """
$others
class Common($base):
    def describe(self):
        return f"{self.id} in term {self.current_term}"

class $name(Common):
    $body
$check
""",
}
"""Answers that are classes. `$base` is the base class, `$body` what the class contains, `$functions` its methods as
functions, `$fields` all else in it, and `$others` the other code of the cell."""


def functions(tree: ast.Module) -> list[ast.FunctionDef]:
    """Return the functions of a cell, and the methods of its classes."""
    owners = [tree, *(node for node in tree.body if isinstance(node, ast.ClassDef))]
    return [node for owner in owners for node in owner.body if isinstance(node, ast.FunctionDef)]


def in_tabs(cell: str) -> str:
    """Indent by tabs."""
    return re.sub(r"^(?: {4})+", lambda blanks: "\t" * (len(blanks[0]) // 4), cell, flags=re.MULTILINE)


def in_windows_lines(cell: str) -> str:
    """End lines as Windows does."""
    return cell.replace("\n", "\r\n")


def from_a_console(cell: str) -> str:
    """Paste it from a Python console, with the prompts."""
    return ">>> " + cell.replace("\n", "\n... ")


def in_a_margin(cell: str) -> str:
    """Indent the whole cell, as when it is copied from a document."""
    return indent(cell, "  ")


def with_debugging(cell: str) -> str:
    """Print something in each function."""
    return _inside(cell, "print('called', flush=True)")


def with_imports_inside(cell: str) -> str:
    """Import in each function."""
    return _inside(cell, "import math\nfrom raft_lab import Follower, Leader")


def _inside(cell: str, code: str) -> str:
    tree = ast.parse(cell)
    for function in functions(tree):
        function.body[:0] = ast.parse(code).body
    return ast.unparse(tree)


def with_types(cell: str) -> str:
    """Annotate all arguments with names that only a type checker knows."""
    tree = ast.parse(cell)
    for function in functions(tree):
        for argument in function.args.args:
            argument.annotation = ast.Name("Token")
    return f"from __future__ import annotations\n{ast.unparse(tree)}"


def in_another_language(cell: str) -> str:
    """Give the arguments names that are not English."""
    tree = ast.parse(cell)
    for function in functions(tree):
        names = {argument.arg for argument in function.args.args} - {"self"}
        for node in ast.walk(function):
            if isinstance(node, ast.Name) and node.id in names:
                node.id += "_für_später"
            elif isinstance(node, ast.arg) and node.arg in names:
                node.arg += "_für_später"
    return ast.unparse(tree)


SPELLINGS: dict[str, Callable[[str], str]] = {
    "in tabs": in_tabs,
    "in Windows' lines": in_windows_lines,
    "from a console": from_a_console,
    "in a margin": in_a_margin,
    "with debugging": with_debugging,
    "with imports inside": with_imports_inside,
    "with types": with_types,
    "in another language": in_another_language,
}
"""Functions that change the text of the answer's cell."""

EXAMPLES = ANY | CONSTANTS | FUNCTIONS | CLASSES
WAYS = (*EXAMPLES, *SPELLINGS)
"""The titles of all ways in which an answer can be written."""


@dataclass(frozen=True)
class Written:
    """An answer in a notebook.

    Attributes:
        cells: the code cells, from top to bottom.
        own: the number of the answer's own cell.
        order: the numbers of the cells in the order in which they were run.
    """

    task: Task
    cells: tuple[str, ...]
    own: int
    order: tuple[int, ...]


def written(task: Task, answer: str, way: str = "") -> Written | None:
    """Write an answer of the collection in one of the `WAYS`, or return None if it does not fit that way."""
    example = EXAMPLES.get(way, "$answer\n$check")
    check = f"{called(task.name)}.check({task.defines})"
    tree = ast.parse(answer_cells.filled_in(task, answer).removesuffix(check))
    definition = next((node for node in tree.body if getattr(node, "name", "") == task.defines), None)
    texts = {"name": task.defines, "exercise": called(task.name), "check": check, "draft": answer_cells.source(task)}
    each: list[dict[str, str]] = []
    if way in FUNCTIONS and not isinstance(definition, ast.FunctionDef):
        return None
    if way == "cached" and (task.name not in ("may-take-over", "may-write") or "[" in answer):
        return None  # its arguments have no hash
    if way in CLASSES:
        if not isinstance(definition, ast.ClassDef) or ("$functions" in example and "super()" in answer):
            return None
        each = dissected(tree, definition, texts)
    elif use := re.search(r"# Use (.+)\.\n", example):
        if not (each := taken_out(tree, use[1])):
            return None
        example = example.replace(use[0], "")
        texts["values"] = ", ".join(one["value"] for one in each)
        texts["pairs"] = ", ".join(f"('{one['k']}', {one['value']})" for one in each)
    texts["answer"] = ast.unparse(tree)
    lesson = {cell.id: cell.source for cell in answer_cells.cells(task)}
    parts = re.split(r"^# %%( ran first)?\n", example.strip("\n"), flags=re.MULTILINE)
    cells = [lesson[task.cell.replace("-answer", "-setup")], *(filled(part, texts, each) for part in parts[::2])]
    own = next(number for number, part in enumerate(parts[::2], start=1) if re.search(r"\$(answer|others)", part))
    cells[own] = SPELLINGS.get(way, str)(cells[own])
    first = [number for number, mark in enumerate(parts[1::2], start=2) if mark]
    return Written(task, tuple(cells), own, (*first, *(number for number in range(len(cells)) if number not in first)))


def filled(example: str, texts: Mapping[str, str], each: Sequence[Mapping[str, str]]) -> str:
    """Fill the gaps of an example. Lines with a gap for one of `each` are repeated together."""
    gaps = re.compile(rf"\$({'|'.join(each[0] if each else '-')})\b")
    lines = []
    for is_repeated, group in groupby(example.splitlines(), key=lambda line: bool(gaps.search(line))):
        block = "\n".join(group)
        versions = [Template(block).safe_substitute(one) for one in each] if is_repeated else [block]
        for line in "\n".join(versions).splitlines():
            code = line.lstrip()
            lines.append(indent(Template(code).safe_substitute(texts), line[: len(line) - len(code)]))
    return "\n".join(lines)


class _Constants(ast.NodeTransformer):
    """Replace constants by expressions, in which $k is the name of the constant and $n its number."""

    def __init__(self, use: str) -> None:
        self.use = Template(use)
        self.numbers: dict[str, int] = {}

    def visit_Constant(self, node: ast.Constant) -> ast.expr:
        number = self.numbers.setdefault(repr(node.value), len(self.numbers))
        return ast.parse(self.use.substitute(k=f"k{number}", n=number), mode="eval").body

    def visit_JoinedStr(self, node: ast.JoinedStr) -> ast.JoinedStr:
        return node

    def visit_MatchValue(self, node: ast.MatchValue) -> ast.MatchValue:
        return node


def taken_out(tree: ast.Module, use: str) -> list[dict[str, str]]:
    """Replace the constants of an answer, and return their names and values."""
    constants = _Constants(use)
    for place in functions(tree) or [tree]:
        place.body = [constants.visit(statement) for statement in place.body]
    return [{"k": f"k{number}", "n": f"{number}", "value": value} for value, number in constants.numbers.items()]


def dissected(tree: ast.Module, cls: ast.ClassDef, texts: dict[str, str]) -> list[dict[str, str]]:
    """Add the parts of a class to `texts`, and return the names of its methods."""
    methods = [node for node in cls.body if isinstance(node, ast.FunctionDef)]
    parts = {
        "others": [node for node in tree.body if node is not cls],
        "base": cls.bases,
        "body": cls.body,
        "functions": methods,
        "fields": [node for node in cls.body if node not in methods] or [ast.Pass()],
    }
    texts |= {name: "\n".join(map(ast.unparse, nodes)) for name, nodes in parts.items()}
    texts["methods"] = ", ".join(method.name for method in methods)
    return [{"method": method.name} for method in methods]
