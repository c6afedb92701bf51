"""Make a student's code fit to be shown to the class: without comments, and without any word that is the author's own.

The code is only parsed, and never run.
"""

import ast
import builtins
import keyword
import re
from collections import Counter
from collections.abc import Collection, Iterable
from typing import NamedTuple

_WORD = re.compile(r"\w+")
_PART_OF_A_WORD = re.compile(r"[^\W\d_][^\W\d_A-Z]*")  # "AdasVote" and "ada_vote" have two parts each
_MIN_NAME_LETTERS = 3
_MIN_ID_DIGITS = 5
_PRINTING = ("print", "display", "logging", "logger", "log")
_OF_PYTHON = frozenset([*keyword.kwlist, *dir(builtins)])  # `max` stays, even if Max is in the class


class Anonymous(NamedTuple):
    """Code that can be shown, and the words that had to be replaced in it."""

    code: str
    replaced: frozenset[str]


def words_of(texts: Iterable[str]) -> Counter[str]:
    """Return in how many of the texts each word occurs."""
    return Counter(word for text in texts for word in set(_WORD.findall(text)))


def names_in(students: Iterable[str]) -> set[str]:
    """Return the first and family names of these students, in small letters."""
    parts = (part.lower() for student in students for part in _PART_OF_A_WORD.findall(student))
    return {part for part in parts if len(part) >= _MIN_NAME_LETTERS}


def has_a_name(word: str, names: Collection[str]) -> bool:
    """Return whether a word such as `ada_vote` or `AdasVote` contains one of the names."""
    parts = [part.lower() for part in _PART_OF_A_WORD.findall(word)]
    return any(part in names or part.removesuffix("s") in names for part in parts)


def anonymous(source: str, common: Collection[str], names: Collection[str]) -> Anonymous | None:
    """Return the definitions in an answer, or None if it cannot be parsed.

    Args:
        source: the answer's code.
        common: the words that say nothing about its author. Other texts and long numbers are replaced, and so are
            other names that the code defines.
        names: the students' names. A word with one of them is replaced even if the code does not define it.
    """
    try:
        tree = ast.parse(source)
        tree.body = [node for node in tree.body if not isinstance(node, ast.Import | ast.ImportFrom)]
        cleaner = _Cleaner(common)
        code = ast.unparse(cleaner.visit(tree))
    except (SyntaxError, ValueError, RecursionError, MemoryError):
        return None
    with_a_name = {word for word in _WORD.findall(code) if has_a_name(word, names)}
    own = (_defined_names(tree) | with_a_name).difference(common, _OF_PYTHON)
    new_names = {name: f"name_{number}" for number, name in enumerate(sorted(own), start=1)}
    code = _WORD.sub(lambda word: new_names.get(word[0], word[0]), code)
    return Anonymous(re.sub(r"\n\n+", "\n", code).strip(), frozenset(own | cleaner.replaced))


def _defined_names(tree: ast.Module) -> set[str]:
    names = set()
    for node in ast.walk(tree):
        match node:
            case ast.Name(id=name, ctx=ast.Store()) | ast.Attribute(attr=name, ctx=ast.Store()) | ast.arg(arg=name):
                names.add(name)
            case ast.FunctionDef(name=name) | ast.ClassDef(name=name) | ast.ExceptHandler(name=str(name)):
                names.add(name)
            case ast.alias(asname=str(name)) | ast.MatchAs(name=str(name)):
                names.add(name)
    return names


class _Cleaner(ast.NodeTransformer):
    """Removes docstrings and printing, and replaces the author's own texts. `replaced` collects their words."""

    def __init__(self, common: Collection[str]) -> None:
        self._common = common
        self.replaced: set[str] = set()

    def visit_Expr(self, node: ast.Expr) -> ast.AST | None:
        called = ast.unparse(node.value.func).partition(".")[0] if isinstance(node.value, ast.Call) else ""
        return None if isinstance(node.value, ast.Constant) or called in _PRINTING else self.generic_visit(node)

    def visit_Constant(self, node: ast.Constant) -> ast.AST:
        is_a_text = isinstance(node.value, str | bytes)
        words = _WORD.findall(str(node.value))
        own = {word for word in words if word not in self._common and (is_a_text or len(word) >= _MIN_ID_DIGITS)}
        self.replaced |= own
        return ast.Constant("…" if is_a_text else ...) if own else node

    def generic_visit(self, node: ast.AST) -> ast.AST:
        super().generic_visit(node)
        if getattr(node, "body", None) == []:
            vars(node)["body"] = [ast.Pass()]
        return node
