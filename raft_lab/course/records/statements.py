"""Split Python's source into statements, each with its own text and its comments."""

import ast
from collections.abc import Iterator, Sequence
from typing import NamedTuple


class Statement(NamedTuple):
    """A statement as it was typed.

    Attributes:
        node: its syntax.
        text: its lines, with their indentation, and with the comments above it and at the end of its last block.
    """

    node: ast.stmt
    text: str

    @property
    def names(self) -> set[str]:
        """The names that it defines."""
        match self.node:
            case ast.FunctionDef(name=name) | ast.ClassDef(name=name):
                return {name}
            case ast.Import(aliases) | ast.ImportFrom(_, aliases):
                return {name_of(alias) for alias in aliases}
            case ast.Assign() | ast.AnnAssign() | ast.AugAssign():
                targets = getattr(self.node, "targets", None) or [self.node.target]  # type: ignore[union-attr]
                names = (part for target in targets for part in ast.walk(target) if isinstance(part, ast.Name))
                return {name.id for name in names if isinstance(name.ctx, ast.Store)}
        return set()

    @property
    def is_import(self) -> bool:
        """Whether it is an `import` of either form."""
        return isinstance(self.node, ast.Import | ast.ImportFrom)

    def is_like(self, other: "Statement") -> bool:
        """Return whether two statements differ at most in their comments and their layout."""
        return ast.dump(self.node) == ast.dump(other.node)


def name_of(alias: ast.alias) -> str:
    """Return the name that an import defines."""
    return alias.asname or alias.name.partition(".")[0]


def variables_in(node: ast.AST) -> set[str]:
    """Return the names of all variables that some code mentions."""
    return {part.id for part in ast.walk(node) if isinstance(part, ast.Name)}


def statements_in(source: str) -> list[Statement]:
    """Return the statements at the top of a module or a cell."""
    return list(_with_texts(ast.parse(source).body, source.split("\n"), after=0))


def members_of(definition: ast.ClassDef, source: str) -> list[Statement]:
    """Return the statements in the body of a class. `source` is the text from which it was parsed."""
    after = max([definition.lineno, *(base.end_lineno or 0 for base in definition.bases)])
    return list(_with_texts(definition.body, source.split("\n"), after))


def _with_texts(body: Sequence[ast.stmt], lines: list[str], after: int) -> Iterator[Statement]:
    """Yield each statement with its lines. `after` counts the lines that come before the first one's comments."""
    for node, following in zip(body, [*body[1:], None], strict=True):
        first = min(part.lineno for part in (node, *getattr(node, "decorator_list", ()))) - 1
        end = node.end_lineno or node.lineno
        if first < after or (following is not None and following.lineno == end):  # it shares a line
            indent = " " * 4 if lines[first][:1].isspace() or lines[first].startswith("class ") else ""
            yield Statement(node, indent + ast.unparse(node))
            after = end
            continue
        first = min((index for index in _comments_at(range(first - 1, after - 1, -1), lines)), default=first)
        below = _comments_at(range(end, len(lines)), lines, deeper_than=node.col_offset)
        after = max((index + 1 for index in below), default=end)
        yield Statement(node, "\n".join(lines[first:after]))


def _comments_at(indexes: range, lines: list[str], deeper_than: int = -1) -> Iterator[int]:
    """Yield the indexes of comments, until a line has code, or a comment that is not indented far enough."""
    for index in indexes:
        text = lines[index].lstrip()
        if text and (not text.startswith("#") or len(lines[index]) - len(text) <= deeper_than):
            return
        if text:
            yield index
