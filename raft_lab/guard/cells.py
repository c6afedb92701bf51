"""Find the text of a cell or a file as its author sees it in the editor.

IPython takes empty lines and `%%time` off the top of a cell before it compiles the rest. So Python's numbers of lines
can be lower than the editor's, and after `%%time`, Python has no text at all.
"""

import linecache
import sys
from collections.abc import Iterator
from traceback import walk_stack
from types import CodeType
from typing import NamedTuple

_TIMED = "<timed exec>"


class Cell(NamedTuple):
    """The text of a cell or a file.

    Attributes:
        source: what Python has compiled.
        offset: how many lines the editor has above that.
    """

    source: str
    offset: int = 0


def cells_named(file: str) -> Iterator[Cell]:
    """Yield the texts that code with this name of a file may come from, the most likely one first."""
    if file == _TIMED:
        for raw in reversed(_inputs()):
            if raw.lstrip().startswith("%%time"):
                yield _below_the_magic(raw)
        return
    source = "".join(linecache.getlines(file))
    yield Cell(source, _empty_lines_above(file))
    linecache.checkcache(file)  # a module may have been edited and reloaded
    if (edited := "".join(linecache.getlines(file))) != source:
        yield Cell(edited)


def line_in_the_editor(code: CodeType, line: int) -> tuple[int, str]:
    """Return the editor's number and the text of one of Python's lines in a function. The text may be ''."""
    for source, offset in cells_named(code.co_filename):
        lines = source.split("\n")
        if code.co_filename != _TIMED or code.co_name in "".join(lines[code.co_firstlineno - 1 : line]):
            return line + offset, lines[line - 1].strip() if 0 < line <= len(lines) else ""
    return line, ""


def _inputs() -> list[str]:
    """Return the cells that have run, as they were typed. A running one may be missing from IPython's history."""
    history = getattr(_shell(), "history_manager", None)
    frames = (frame for frame, _ in walk_stack(sys._getframe()) if frame.f_code.co_name == "run_cell")
    running = (frame.f_locals.get("raw_cell") for frame in frames)
    return [*getattr(history, "input_hist_raw", ()), *(cell for cell in running if type(cell) is str)]


def _shell() -> object:
    return sys.modules["IPython"].get_ipython() if "IPython" in sys.modules else None


def _below_the_magic(raw: str) -> Cell:
    magic = _count_empty(raw)
    body = "".join(raw.splitlines(keepends=True)[magic + 1 :])
    source: str = _shell().transform_cell(body)  # type: ignore[attr-defined]
    return Cell(source, magic + 1 + _count_empty(body) - _count_empty(source))


def _empty_lines_above(file: str) -> int:
    number = getattr(getattr(_shell(), "compile", None), "_filename_map", {}).get(file)
    if number is None:
        return 0
    lines = linecache.getlines(file)
    first = next((line.strip() for line in lines if line.strip()), "")
    inputs = _inputs()
    for raw in (*inputs[number : number + 1], *reversed(inputs)):
        if raw.strip().startswith(first) and len(raw.strip().splitlines()) == len("".join(lines).strip().splitlines()):
            return max(0, _count_empty(raw) - _count_empty("".join(lines)))
    return 0


def _count_empty(text: str) -> int:
    """Return how many empty lines a text begins with."""
    return next((number for number, line in enumerate(text.splitlines()) if line.strip()), 0)
