"""Run the source of a cell as a notebook would. Only the worker of a lesson's page imports this module."""

import ast
import contextlib
import io
import itertools
import linecache
import sys
import traceback

from raft_lab.view.payload import Json
from raft_lab.website.kernel.display import display
from raft_lab.website.kernel.page import PAGE
from raft_lab.website.kernel.shell import SHELL

MOST_PRINTED = 100_000
"""How many characters a cell may print. A loop that prints for ever would otherwise freeze the page."""

_FILE_PREFIX = "<cell "
_MOST_FRAMES = 5  # of a traceback
_numbers = itertools.count(1)


def run_cell(source: str) -> bool:
    """Run a cell in the module `__main__`, and show its outputs. Return whether it has ended without an error."""
    try:
        with contextlib.redirect_stdout(_Stream("stdout")), contextlib.redirect_stderr(_Stream("stderr")):
            _execute(source)
    except BaseException as error:  # `sys.exit()` must not end the worker
        PAGE.add_output(_error_output(error))
        return False
    finally:
        SHELL.events.trigger("post_run_cell")
    return True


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
        self._room = MOST_PRINTED

    def write(self, text: str) -> int:
        if text and self._room > 0:
            shown = text[: self._room]
            self._room -= len(shown)
            if self._room == 0:
                shown += f"\n… The page shows only the first {MOST_PRINTED:,} characters.\n"
            PAGE.add_output({"output_type": "stream", "name": self._name, "text": shown})
        return len(text)


def _error_output(error: BaseException) -> Json:
    own_text = getattr(error, "_render_traceback_", None)
    lines = own_text() if own_text else [*_places(error), _message(error)]
    return {"output_type": "error", "ename": type(error).__name__, "evalue": str(error), "traceback": lines}


def _places(error: BaseException) -> list[str]:
    """Return the reader's own lines that led to an error. Those of raft_lab would only distract."""
    if isinstance(error, SyntaxError) and error.lineno:
        return [f"Line {error.lineno}: {(error.text or '').strip()}"]
    frames = [frame for frame in traceback.extract_tb(error.__traceback__) if frame.filename.startswith(_FILE_PREFIX)]
    return [f"Line {frame.lineno}: {frame.line}" for frame in frames[-_MOST_FRAMES:]]


def _message(error: BaseException) -> str:
    if isinstance(error, SyntaxError):
        return f"{type(error).__name__}: {error.msg}"
    return "".join(traceback.format_exception_only(error)).strip()
