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
_PART_OF_A_WORD = re.compile(r"[A-Z]{2,40}(?![a-z])|[^\W\d_][^\W\d_A-Z]*")  # "AdasVote" and "ADA_vote" have two each
_LETTERS_OF_A_LONG_NAME = 5  # such a name is hardly inside a word by chance
_DIGITS_OF_AN_ID = 4  # without the zeros at its ends
_PRINTING = re.compile(r"print|display|(logging|logger|log)\.(debug|info|warning|error)")
_OF_PYTHON = frozenset([*keyword.kwlist, *dir(builtins), *dir(list), *dir(dict), *dir(set)])  # even with Max in class


class Anonymous(NamedTuple):
    """Code that can be shown, and the words that had to be replaced in it."""

    code: str
    replaced: frozenset[str]


class Vocabulary(NamedTuple):
    """What is known about the words in the answers to one task.

    Attributes:
        of_the_task: the words of its lesson and its solution. They stay wherever they are.
        shared: words that several students have used. They stay as names of variables, but not in texts.
        names: the students' names. A word that contains one is replaced, even if it is shared.
    """

    of_the_task: Collection[str]
    shared: Collection[str]
    names: Collection[str]


def words_of(texts: Iterable[str]) -> Counter[str]:
    """Return in how many of the texts each word occurs."""
    return Counter(word for text in texts for word in set(_WORD.findall(text)))


def names_in(students: Iterable[str]) -> set[str]:
    """Return the first and family names of these students, in small letters."""
    parts = (part.lower() for student in students for part in _PART_OF_A_WORD.findall(student))
    return {part for part in parts if len(part) > 1}


def has_a_name(word: str, names: Collection[str]) -> bool:
    """Return whether a word such as `ada_vote`, `AdasVote` or `bokafor` contains one of the names."""
    if any(name in word.lower() for name in names if len(name) >= _LETTERS_OF_A_LONG_NAME):
        return True
    parts = [part.lower() for part in _PART_OF_A_WORD.findall(word)]
    return any(part in names or part.removesuffix("s") in names for part in parts)


def anonymous(source: str, vocabulary: Vocabulary) -> Anonymous | None:
    """Return the definitions in an answer without its author's own words, or None if it cannot be parsed."""
    try:
        tree = ast.parse(source)
        tree.body = [node for node in tree.body if not isinstance(node, ast.Import | ast.ImportFrom)]
        cleaner = _Cleaner(vocabulary.of_the_task)
        code = ast.unparse(cleaner.visit(tree))
    except (SyntaxError, ValueError, RecursionError, MemoryError):
        return None
    with_a_name = {word for word in _WORD.findall(code) if has_a_name(word, vocabulary.names)}
    unusual = _defined_names(tree).difference(vocabulary.shared)
    own = (unusual | with_a_name).difference(vocabulary.of_the_task, _OF_PYTHON)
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

    def __init__(self, harmless: Collection[str]) -> None:
        self._harmless = harmless
        self.replaced: set[str] = set()

    def visit_Expr(self, node: ast.Expr) -> ast.AST | None:
        called = ast.unparse(node.value.func) if isinstance(node.value, ast.Call) else ""
        return None if isinstance(node.value, ast.Constant) or _PRINTING.fullmatch(called) else self.generic_visit(node)

    def visit_Constant(self, node: ast.Constant) -> ast.AST:
        is_a_text = isinstance(node.value, str | bytes)
        may_be_an_id = type(node.value) is int and len(str(node.value).strip("0")) >= _DIGITS_OF_AN_ID
        if not (is_a_text or may_be_an_id):
            return node
        own = set(_WORD.findall(str(node.value))).difference(self._harmless)
        if not own:
            return node
        self.replaced |= own
        return ast.Constant("…" if is_a_text else ...)

    def generic_visit(self, node: ast.AST) -> ast.AST:
        super().generic_visit(node)
        if getattr(node, "body", None) == []:
            vars(node)["body"] = [ast.Pass()]
        return node
