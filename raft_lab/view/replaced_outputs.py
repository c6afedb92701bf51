"""Free the labs of a cell or a slider that has run again. ipywidgets and IPython's `Out` would keep them for ever.

A widget is closed when no cell or box shows it any longer, and no variable of the notebook has it. Jupyter says which
cell is running. It also says what an `Output` shows, such as that of `interact`. If an editor does not, nothing is
closed.
"""

import re
import sys
from collections.abc import Iterable, Iterator
from typing import Any, Protocol

_OUTPUT_CACHE = re.compile(r"Out|_oh|_+|_\d+")  # the variables in which IPython keeps the results of cells
_VIEW = "application/vnd.jupyter.widget-view+json"
_MAX_DEPTH = 3  # of the lists, dicts and objects in which a variable can have a widget


class Closable(Protocol):
    """A widget."""

    own_id: Any

    def close(self) -> None:
        """Remove it from the notebook."""


class _Outputs:
    """Which cells show which widgets.

    Attributes:
        shown_by: the widgets in each cell's present output, by the cell's id.
        arriving: the same for the cell that is running.
        replaced: the widgets of earlier outputs that are still open.
        captured_by: the widgets that each `Output` shows or is about to show, the oldest first.
    """

    def __init__(self) -> None:
        self.shown_by: dict[str, set[Closable]] = {}
        self.arriving: dict[str, set[Closable]] = {}
        self.replaced: set[Closable] = set()
        self.captured_by: dict[Any, list[Closable]] = {}

    def add(self, widget: Closable, cell: str, shell: Any) -> None:
        """Note that the running cell shows a widget. Clean up when the cell ends."""

        def clean_up(*_: object) -> None:
            shell.events.unregister("post_run_cell", clean_up)
            self._replace_outputs_of_cells()
            self._close_replaced(shell)

        if not self.arriving:
            shell.events.register("post_run_cell", clean_up)
        self.arriving.setdefault(cell, set()).add(widget)

    def capture(self, widget: Closable, output: Any, shell: Any) -> None:
        """Note that an `Output` shows a widget. Clean up whenever the browser reports its contents."""

        def clean_up(_change: object) -> None:
            # The report can be behind the kernel. So only the widgets before the first one in it are surely gone.
            shown = {item.get("data", {}).get(_VIEW, {}).get("model_id") for item in output.outputs}
            widgets = self.captured_by[output]
            first = next((place for place, each in enumerate(widgets) if each.own_id in shown), 0)
            self.replaced.update(widgets[:first])
            del widgets[:first]
            self._close_replaced(shell)

        if output not in self.captured_by:
            output.observe(clean_up, "outputs")
        self.captured_by.setdefault(output, []).append(widget)

    def _replace_outputs_of_cells(self) -> None:
        for cell, widgets in self.arriving.items():
            self.replaced |= self.shown_by.get(cell, set())
            self.shown_by[cell] = widgets
        self.arriving = {}

    def _close_replaced(self, shell: Any) -> None:
        self.replaced.difference_update(*self.shown_by.values(), *self.captured_by.values())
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
    capturing = [each for each in _all_widgets() if each.has_trait("outputs") and getattr(each, "msg_id", "")]
    if shell and capturing:
        _outputs.capture(widget, capturing[-1], shell)
    elif cell := (request or {}).get("metadata", {}).get("cellId"):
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


def _all_widgets() -> list[Any]:
    """Return the open widgets. ipywidgets has no public list of them."""
    return list(getattr(sys.modules.get("ipywidgets.widgets.widget"), "_instances", {}).values())


def _inside_of_boxes() -> list[object]:
    """Return the widgets that are a part of another one, such as an `HBox`."""
    return [child for box in _all_widgets() if box.has_trait("children") for child in box.children]


def _remove_from_output_cache(widget: Closable, shell: Any) -> None:
    results = shell.user_ns.get("Out")
    if not isinstance(results, dict):
        return
    for number in [number for number, result in results.items() if result is widget]:
        del results[number]
        for namespace in (shell.user_ns, getattr(shell, "user_ns_hidden", {})):
            namespace.pop(f"_{number}", None)
