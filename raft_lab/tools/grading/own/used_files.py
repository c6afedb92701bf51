"""Find the modules and pictures that a notebook uses, so that students get them with it.

The code is only read, and never run. Other files are named but not handed out, because we cannot tell whether they
give an answer away. For modules, `solutions.py` decides that.
"""

import ast
import contextlib
import html
import os
import posixpath
import re
from collections.abc import Callable, Iterator
from importlib.util import decode_source, find_spec
from pathlib import Path, PurePosixPath
from urllib.parse import unquote

from raft_lab.course.copies.notebook_files import Json, source_of
from raft_lab.course.exercises.allowed import LIBRARIES
from raft_lab.course.lessons.declaration import OWN_MODULES
from raft_lab.tools.grading.sandbox.parsing import parse_cell
from raft_lab.tools.grading.submissions.forms import MADE_BY_ASSIGN

PICTURES = (".png", ".jpg", ".jpeg", ".gif", ".svg", ".webp", ".avif", ".bmp")
_NOT_RENDERED = re.compile(r"<!--.*?-->|```.*?```|`[^`\n]*`", re.DOTALL)
_LINKS = (
    re.compile(r"\]\(\s*(?:<([^>\n]+)>|((?:[^\s()]|\([^\s()]*\))+))"),  # ![A ring](ring.png)
    re.compile(r"^ {0,3}\[[^\]\n]+\]:\s*(?:<([^>\n]+)>|(\S+))", re.MULTILINE),  # [ring]: ring.png
    re.compile(r"""<\w[^<>]*?\s(?:src|href|data)\s*=\s*(?:"([^"]+)"|'([^']+)'|([^\s>"']+))""", re.IGNORECASE),
)
_ADDRESS = re.compile(r"[a-zA-Z][\w+.-]+:|//")  # such as https: or attachment:, but not the drive C:
_SCRIPT = re.compile(r"^\s*%(?:run|load)\s+(?:-\w\s+)*(\S+)", re.MULTILINE)


class UsedFiles:
    """The files that a notebook uses, also through its modules. All names are paths in the notebook's folder.

    Args:
        notebook: the notebook as students get it.
        folder: where its author keeps it.
        why_private: says why students must not get the module with this name and code, or returns ''.

    Attributes:
        folder: the same folder.
        given: the contents of the files for students, by name.
        left_out: why students do not get a module or picture, by its name.
        unknown: the imported modules that are neither in the folder nor installed.
        others: the files that the notebook mentions, and that are neither imported nor pictures.
    """

    def __init__(self, notebook: Json, folder: Path, why_private: Callable[[str, str], str]) -> None:
        self.folder = folder
        self.given: dict[str, str | bytes] = {}
        self.left_out: dict[str, str] = {}
        self.unknown: set[str] = set()
        self.others: set[str] = set()
        self._why_private = why_private
        for cell in notebook["cells"]:
            if cell["cell_type"] == "code":
                self._read_code_cell(source_of(cell))
            elif cell["cell_type"] == "markdown":
                for name in linked_in(source_of(cell)):
                    self._add_file(name)
        self.others -= {*self.given, *self.left_out}

    def _read_code_cell(self, source: str) -> None:
        is_markup = source.lower().startswith(("%%html", "%%markdown"))
        for name in linked_in(source) if is_markup else _SCRIPT.findall(source):
            self._add_file(name)
            self._add_file(f"{name}.py")  # %run needs no ending
        for tree in readable_parts(source.replace("%aimport ", "import ")):
            self._read_code(tree, package=())

    def _read_code(self, tree: ast.AST, package: tuple[str, ...]) -> None:
        for module in imported_by(tree, package):
            self._add_import(module)
        for text in texts_in(tree):
            for name in (text, posixpath.join(*package, text), *linked_in(text)):
                if self._has(name):
                    self._add_file(name)

    def _add_import(self, module: str) -> None:
        top = module.partition(".")[0]
        if top in LIBRARIES or not top.isidentifier():
            return
        files = list(filter(self._has, files_of(module)))
        for name in files:
            if name not in self.given and name not in self.left_out:
                self._add_module(name)
        if not (files or top.startswith(OWN_MODULES) or (self.folder / top).is_dir() or _is_installed(top)):
            self.unknown.add(top)

    def _add_module(self, name: str) -> None:
        try:
            code = decode_source((self.folder / name).read_bytes())
            tree = ast.parse(code, name)
        except (OSError, SyntaxError, ValueError) as error:
            self.left_out[name] = f"it cannot be read: {error}"
            return
        if name.startswith(OWN_MODULES) and code.startswith(MADE_BY_ASSIGN):
            return  # `assign` writes the checks itself
        if reason := self._why_private(name, code):
            self.left_out[name] = reason
            return
        # If a student hands the module back, this line tells the grader that it is no answer.
        self.given[name] = f"{MADE_BY_ASSIGN}\n\n{code}"
        self._read_code(tree, PurePosixPath(name).parent.parts)

    def _add_file(self, path: str) -> None:
        name = posixpath.normpath(path.replace("\\", "/"))
        if not name.lower().endswith(PICTURES):
            if self._has(name):
                self.others.add(name)
        elif Path(name).anchor or name.startswith("../"):
            self.left_out[name] = "its path does not stay within the notebook's folder"
        elif not self._has(name):
            self.left_out[name] = f"there is no file {self.folder / name}"
        else:
            try:
                self.given[name] = (self.folder / name).read_bytes()
            except OSError as error:
                self.left_out[name] = f"it cannot be read: {error}"

    def _has(self, name: str) -> bool:
        return os.path.isfile(self.folder / name)  # noqa: PTH113  raises no error, whatever the text is


def imported_by(tree: ast.AST, package: tuple[str, ...] = ()) -> Iterator[str]:
    """Yield the full name of all that code in this package imports. In `from a import b`, a.b may be a module."""
    for node in ast.walk(tree):
        match node:
            case ast.Import():
                yield from (alias.name for alias in node.names)
            case ast.ImportFrom():
                above = package[: len(package) + 1 - node.level] if node.level else ()
                for alias in node.names:
                    yield ".".join(filter(None, [*above, node.module, alias.name]))
            case ast.Assign(targets=[ast.Name(id="__all__")]) if package:  # `import *` loads the modules in this list
                yield from (".".join([*package, name]) for name in texts_in(node))
            case ast.Call(args=[ast.Constant(value=str(module))]) if ast.unparse(node.func).endswith("import_module"):
                yield module


def files_of(module: str) -> Iterator[str]:
    """Yield the files that Python may run to import a module, including those of its packages."""
    parts = module.split(".")
    for length in range(1, len(parts) + 1):
        path = "/".join(parts[:length])
        yield from (f"{path}/__init__.py", f"{path}.py")


def texts_in(tree: ast.AST) -> list[str]:
    """Return the strings in a piece of code."""
    return [node.value for node in ast.walk(tree) if isinstance(node, ast.Constant) and isinstance(node.value, str)]


def readable_parts(source: str) -> Iterator[ast.Module]:
    """Yield a cell's code. If it has a gap for students to fill, yield the lines that are valid by themselves."""
    try:
        yield parse_cell(source, "<cell>")
    except (SyntaxError, ValueError):
        for line in source.splitlines():
            with contextlib.suppress(SyntaxError, ValueError):
                yield ast.parse(line.strip())


def linked_in(text: str) -> Iterator[str]:
    """Yield the paths that Markdown or HTML shows or links to."""
    rendered = _NOT_RENDERED.sub("", text)
    for pattern in _LINKS:
        for alternatives in pattern.findall(rendered):
            target = html.unescape("".join(alternatives))
            if not _ADDRESS.match(target):
                yield unquote(re.split(r"[#?]", target)[0])


def _is_installed(module: str) -> bool:
    try:
        return find_spec(module) is not None
    except ValueError:  # it is loaded but has no file, like __main__
        return True
