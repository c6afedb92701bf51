"""Run the source of a cell as a notebook would. Only the worker of a lesson's page imports this module."""

import ast
import contextlib
import io
import itertools
import linecache
import sys
import traceback
from collections.abc import Iterator
from types import FunctionType

from raft_lab.tools.website.kernel.display import display
from raft_lab.tools.website.kernel.page import PAGE
from raft_lab.tools.website.kernel.shell import SHELL
from raft_lab.view.payload import Json

MAX_PRINTED_CHARS = 100_000
"""How many characters a cell may print. A loop that prints forever would otherwise freeze the page."""
MAX_LINES = 2_000
"""How many lines it may print."""

_MAX_WRITES = 20_000  # each one is a message to the page
_FILE_PREFIX = "<cell "
_MAX_FRAMES = 5  # of a traceback
_numbers = itertools.count(1)
_definitions: dict[str, dict[str, object]] = {}  # the classes and functions that each cell has defined, by its id


def run_cell(source: str, cell: str = "") -> bool:
    """Run a cell in the module `__main__`, and show its outputs. Return whether it has ended without an error.

    Args:
        source: its code.
        cell: its id, if it has a place on the page.
    """
    sys.stdin = _NoInput()
    try:
        with (
            contextlib.redirect_stdout(_Stream("stdout")),
            contextlib.redirect_stderr(_Stream("stderr")),
            _without_earlier_definitions(cell) if cell else contextlib.nullcontext(),
        ):
            _execute(source)
    except BaseException as error:  # `sys.exit()` must not end the worker
        PAGE.add_output(_error_output(error))
        return False
    finally:
        SHELL.events.trigger("post_run_cell")
    return True


@contextlib.contextmanager
def _without_earlier_definitions(cell: str) -> Iterator[None]:
    """Hide the classes and functions that earlier versions of a cell have defined, while it runs.

    Otherwise, if the reader renames a class, the check would judge the old one. Labs may need them again afterwards.
    """
    names = vars(sys.modules["__main__"])
    own = _definitions.setdefault(cell, {})
    hidden = {name: names.pop(name) for name, value in own.items() if names.get(name) is value}
    before = dict(names)
    try:
        yield
    finally:
        for name, value in names.items():
            if (
                isinstance(value, type | FunctionType)
                and value.__module__ == "__main__"
                and value is not before.get(name)
            ):
                own[name] = value
        names.update(hidden | names)


def _execute(source: str) -> None:
    """Run the statements, and display the value of the last one if it is an expression."""
    file = f"{_FILE_PREFIX}{next(_numbers)}>"
    linecache.cache[file] = (len(source), None, source.splitlines(keepends=True), file)  # checks record this source
    tree = ast.parse(source, file)
    last = tree.body.pop() if tree.body and isinstance(tree.body[-1], ast.Expr) else None
    names = vars(sys.modules["__main__"])
    exec(compile(tree, file, "exec"), names)  # noqa: S102  the lesson's own cell, or what the reader has typed
    if isinstance(last, ast.Expr):
        value = eval(compile(ast.Expression(last.value), file, "eval"), names)  # noqa: S307
        if value is not None and not source.rstrip().endswith(";"):
            display(value)


class _Stream(io.TextIOBase):
    """Turns what a cell prints into outputs."""

    def __init__(self, name: str) -> None:
        self._name = name
        self._characters_left = MAX_PRINTED_CHARS
        self._lines_left = MAX_LINES
        self._writes_left = _MAX_WRITES
        self._is_full = False

    def write(self, text: str) -> int:
        if not text or self._is_full:
            return len(text)
        lines = text[: self._characters_left].splitlines(keepends=True)
        shown = "".join(lines[: self._lines_left]) if self._writes_left else ""
        self._characters_left -= len(shown)
        self._lines_left -= shown.count("\n")
        self._writes_left -= 1
        self._is_full = shown != text
        if self._is_full:
            shown += "\n… The code prints more than this page can show.\n"
        PAGE.add_output({"output_type": "stream", "name": self._name, "text": shown})
        return len(text)


class _NoInput(io.TextIOBase):
    """Explains why `input()` and the debugger do not work."""

    def readline(self, _size: int = -1, /) -> str:  # type: ignore[override]
        raise OSError("code on this page cannot read from the keyboard. Write the value into the code instead")


def _error_output(error: BaseException) -> Json:
    own_text = getattr(error, "_render_traceback_", None)
    lines = own_text() if own_text else [*_places(error), _message(error)]
    return {"output_type": "error", "ename": type(error).__name__, "evalue": str(error), "traceback": lines}


def _places(error: BaseException) -> list[str]:
    """Return the reader's own lines that led to an error. Those of raft_lab would only distract."""
    if isinstance(error, SyntaxError) and error.lineno:
        return [f"Line {error.lineno}: {(error.text or '').strip()}"]
    frames = [frame for frame in traceback.extract_tb(error.__traceback__) if frame.filename.startswith(_FILE_PREFIX)]
    return [f"Line {frame.lineno}: {frame.line}" for frame in frames[-_MAX_FRAMES:]]


def _message(error: BaseException) -> str:
    if isinstance(error, SyntaxError):
        return f"{type(error).__name__}: {error.msg}"
    return "".join(traceback.format_exception_only(error)).strip().removeprefix(f"{type(error).__module__}.")
