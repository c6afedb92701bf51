"""List the small bugs that can be planted in a folder of raft_lab.

They are the changes with which the grader tests an instructor's checks: another comparison, a number that is off by
one, a condition or a statement that is left out. mutmut and Cosmic Ray do not fit here. The first moves each function
behind a wrapper, which the guards for students' code would see. The second never leaves out a condition or a statement.
"""

import ast
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from raft_lab.tools.grading.own.mutants import small_changes_of


class Bug(NamedTuple):
    """One change in one file.

    Attributes:
        file: its path within the checkout.
        old: the code that is replaced.
        new: what replaces it.
        lines: the lines of its statement, without a body. A test must run one of them to notice the bug.
    """

    file: str
    old: ast.expr | ast.stmt
    new: ast.AST
    lines: range

    def planted_in(self, source: str) -> str:
        """Return the file with the bug. Its comments and all other code stay as they are."""
        lines = source.encode().splitlines(keepends=True)  # columns count bytes
        before = b"".join(lines[: self.old.lineno - 1]) + lines[self.old.lineno - 1][: self.old.col_offset]
        after = lines[self.old.end_lineno - 1][self.old.end_col_offset :] + b"".join(lines[self.old.end_lineno :])
        code = ast.unparse(self.new)
        return before.decode() + (f"({code})" if isinstance(self.new, ast.expr) else code) + after.decode()

    def __str__(self) -> str:
        return f"{self.file}:{self.old.lineno}: {ast.unparse(self.old):.150} → {ast.unparse(self.new):.150}"


def bugs_in(path: Path, checkout: Path) -> list[Bug]:
    """Return all bugs in a file or a folder, always in the same order."""
    bugs = []
    for file in [path] if path.is_file() else sorted(path.rglob("*.py")):
        tree = ast.parse(file.read_text(encoding="utf-8"))
        for node, statement in _code_in(tree, tree):
            body = getattr(statement, "body", None)
            lines = range(
                statement.lineno, max(body[0].lineno, statement.lineno + 1) if body else statement.end_lineno + 1
            )
            for change in small_changes_of(node):
                old, new = (node.test, change.test) if isinstance(node, ast.If) else (node, change)
                if ast.dump(old) != ast.dump(new):
                    bugs.append(Bug(file.relative_to(checkout).as_posix(), old, new, lines))
    return bugs


def _code_in(parent: ast.AST, statement: ast.AST) -> Iterator[tuple[ast.AST, ast.stmt]]:
    """Yield each node that runs, with its statement. Annotations, and imports for them, never run."""
    annotations = getattr(parent, "annotation", None), getattr(parent, "returns", None)
    for node in ast.iter_child_nodes(parent):
        if node in annotations or (isinstance(node, ast.If) and ast.unparse(node.test) == "TYPE_CHECKING"):
            continue
        own = node if isinstance(node, ast.stmt) else statement
        yield node, own
        yield from _code_in(node, own)
