"""Free the labs of a cell that has run again. ipywidgets and IPython's `Out` would keep them for ever.

A widget is closed when no cell or box shows it any longer, and no variable of the notebook has it. Jupyter says which
cell is running. If an editor does not, nothing is closed.
"""

import re
import sys
from collections.abc import Iterable, Iterator
from typing import Any, Protocol

_OUTPUT_CACHE = re.compile(r"Out|_oh|_+|_\d+")  # the variables in which IPython keeps the results of cells
_MAX_DEPTH = 3  # of the lists, dicts and objects in which a variable can have a widget


class Closable(Protocol):
    """A widget."""

    def close(self) -> None:
        """Remove it from the notebook."""


class _Outputs:
    """Which cells show which widgets.

    Attributes:
        shown_by: the widgets in each cell's present output, by the cell's id.
        arriving: the same for the cell that is running.
        replaced: the widgets of earlier outputs that are still open.
    """

    def __init__(self) -> None:
        self.shown_by: dict[str, set[Closable]] = {}
        self.arriving: dict[str, set[Closable]] = {}
        self.replaced: set[Closable] = set()

    def add(self, widget: Closable, cell: str, shell: Any) -> None:
        """Note that the running cell shows a widget. Clean up when the cell ends."""

        def clean_up(*_: object) -> None:
            shell.events.unregister("post_run_cell", clean_up)
            self._close_replaced(shell)

        if not self.arriving:
            shell.events.register("post_run_cell", clean_up)
        self.arriving.setdefault(cell, set()).add(widget)

    def _close_replaced(self, shell: Any) -> None:
        for cell, widgets in self.arriving.items():
            self.replaced |= self.shown_by.get(cell, set())
            self.shown_by[cell] = widgets
        self.arriving = {}
        self.replaced.difference_update(*self.shown_by.values())
        if not self.replaced:
            return
        variables = [value for name, value in shell.user_ns.items() if not _OUTPUT_CACHE.fullmatch(name)]
        in_use = set(map(id, (*_with_contents(variables, _MAX_DEPTH), *_inside_of_boxes())))
        for widget in [widget for widget in self.replaced if id(widget) not in in_use]:
            self.replaced.remove(widget)
            widget.close()
            _remove_from_output_cache(widget, shell)


_outputs = _Outputs()


def note_shown(widget: Closable) -> None:
    """Note that a widget is being displayed. If a cell does that, the widgets of its earlier runs are freed."""
    shell = sys.modules["IPython"].get_ipython() if "IPython" in sys.modules else None
    request = shell.get_parent() if shell and hasattr(shell, "get_parent") else None
    if cell := (request or {}).get("metadata", {}).get("cellId"):
        _outputs.add(widget, str(cell), shell)


def _with_contents(values: Iterable[Any], depth: int) -> Iterator[Any]:
    """Yield the values, and what is inside those that are collections or the user's own objects."""
    for value in values:
        yield value
        if depth:
            yield from _with_contents(_contents_of(value), depth - 1)


def _contents_of(value: Any) -> Iterable[Any]:
    kind = type(value)
    if issubclass(kind, dict):
        return list(dict.values(value))
    if issubclass(kind, list | tuple | set):
        return list(value)
    if (value if kind is type else kind).__module__ in ("__main__", "types"):
        return list(getattr(value, "__dict__", {}).values())
    return ()


def _inside_of_boxes() -> list[object]:
    """Return the widgets that are a part of another one, such as an `HBox`. ipywidgets has no public list of them."""
    boxes = getattr(sys.modules.get("ipywidgets.widgets.widget"), "_instances", {}).values()
    return [child for box in list(boxes) if box.has_trait("children") for child in box.children]


def _remove_from_output_cache(widget: Closable, shell: Any) -> None:
    results = shell.user_ns.get("Out")
    if not isinstance(results, dict):
        return
    for number in [number for number, result in results.items() if result is widget]:
        del results[number]
        for namespace in (shell.user_ns, getattr(shell, "user_ns_hidden", {})):
            namespace.pop(f"_{number}", None)
