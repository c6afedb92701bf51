"""Add to the file the imports that an answer needs. Those that are there stay."""

import ast
import pkgutil
import textwrap
from collections.abc import Iterable
from typing import NamedTuple

from raft_lab.course.own_raft.text.layout import INDENT, CannotJoin, parse
from raft_lab.course.records.statements import name_of

_WIDTH = 100


class Import(NamedTuple):
    """How one name is imported.

    Attributes:
        module: the module after `from`, or '' for a plain `import`.
        words: what follows `import`, such as "Leader" or "numpy as np".
    """

    module: str
    words: str

    def is_like(self, other: "Import") -> bool:
        """Return whether two imports give the same value. Our own modules offer one value under several paths."""
        if self == other or not (self.module or other.module or " as " in self.words + other.words):
            return True
        are_ours = all(each.module.partition(".")[0] == "raft_lab" for each in (self, other))
        try:
            return are_ours and self._value() is other._value()
        except (ImportError, AttributeError):
            return False

    def _value(self) -> object:
        return pkgutil.resolve_name(f"{self.module}.{self.words.split()[0]}")


def imports_in(statements: Iterable[ast.stmt]) -> dict[str, Import]:
    """Return the imports among these statements, by the names that they define."""
    found: dict[str, Import] = {}
    for node in statements:
        if isinstance(node, ast.Import | ast.ImportFrom):
            module = getattr(node, "module", None) or ""
            found |= {name_of(alias): Import(module, ast.unparse(alias)) for alias in node.names}
    return found


def with_imports(file: str, needed: dict[str, Import]) -> str:
    """Return the file with these imports.

    Raises:
        CannotJoin: the file imports something else under one of these names.
    """
    for name, wanted in sorted(needed.items()):
        present = imports_in(parse(file).body).get(name)
        if present is None or (not (present.module or present == wanted) and present.is_like(wanted)):
            file = _with_import(file, wanted)
        elif not present.is_like(wanted):
            raise CannotJoin(f"your Raft already imports another `{name}`. Import this one with `as`")
    return file


def _with_import(file: str, wanted: Import) -> str:
    """Add a name to the line for its module, unless that has a comment. Or else add a line, in the usual order."""
    lines, body = file.split("\n"), parse(file).body
    top = []
    for node in body[ast.get_docstring(parse(file)) is not None :]:
        if not isinstance(node, ast.Import | ast.ImportFrom):
            break
        top.append(node)
    for node in top:
        old = slice(node.lineno - 1, node.end_lineno)
        is_plain = not any(sign in line for line in lines[old] for sign in "#;*")
        if wanted.module and getattr(node, "module", None) == wanted.module and is_plain:
            lines[old] = _lines_for(wanted.module, sorted([*map(ast.unparse, node.names), wanted.words], key=_rank))
            return "\n".join(lines)
    earlier = [node for node in top if _order(getattr(node, "module", None) or "") <= _order(wanted.module)]
    place = earlier[-1].end_lineno if earlier else (top or body)[0].lineno - 1
    lines[place:place] = _lines_for(wanted.module, [wanted.words])
    return "\n".join(lines)


def _order(module: str) -> tuple[bool, bool, str]:
    return module != "__future__", module.startswith("raft_lab"), module


def _rank(words: str) -> tuple[bool, str]:
    """Sort constants first, then classes, and then functions."""
    return not words.isupper(), words


def _lines_for(module: str, names: list[str]) -> list[str]:
    if not module:
        return [f"import {names[0]}"]
    line = f"from {module} import {', '.join(names)}"
    if len(line) <= _WIDTH:
        return [line]
    wrapped = textwrap.wrap(", ".join(names) + ",", _WIDTH, initial_indent=INDENT, subsequent_indent=INDENT)
    return [f"from {module} import (", *wrapped, ")"]
