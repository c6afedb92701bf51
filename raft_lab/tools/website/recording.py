"""Run a lesson in a real kernel, and record what each cell shows. A page draws that before its own Python is there."""

import copy
import html
import os
import re
import warnings
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

import mistune
import nbformat
from nbclient import NotebookClient
from nbclient.exceptions import CellExecutionError, CellTimeoutError, DeadKernelError

from raft_lab.base.browser import PAGE_VARIABLE
from raft_lab.course.progress.folder import THIS_LESSON
from raft_lab.tools.website.content.wording import worded_for_page
from raft_lab.tools.website.errors import CannotPublish
from raft_lab.tools.website.kernel.widgets import VIEW
from raft_lab.tools.website.site import Site, for_scripts
from raft_lab.view.assets import entry_of
from raft_lab.view.payload import Json

CANNOT_RUN = "needs-installation"
"""The tag of a cell that no browser tab can run."""
NEEDS_NOTEBOOK = "needs-notebook"
"""The tag of a cell that only the full notebook can run. A page shows its code and its recorded outputs."""
MAX_CELL_S = 600

_PREPARATION = "import raft_lab.tools.website.steps_ahead as ahead; ahead.record_steps_ahead(); del ahead"
_AS_IN_A_NOTEBOOK = f"del __import__('os').environ['{PAGE_VARIABLE}']"
_AS_ON_A_PAGE = f"__import__('os').environ['{PAGE_VARIABLE}'] = '1'"
_CHART = "application/vnd.plotly.v1+json"
_COLOURS = re.compile(r"\x1b\[[\d;]*m")


class NotebookRunner(NotebookClient):
    """Runs a notebook, and does not miss the end of a cell that has an Output widget, as `interact` does.

    nbclient answers such a widget on the socket on which it awaits the cell's reply. If the reply has just arrived,
    sending uses up ZeroMQ's only signal for it, and nbclient would wait for its whole timeout.
    """

    def create_kernel_manager(self) -> Any:
        """Prepare the kernel's start. On Windows, pyzmq would then warn that it needs a thread, which is harmless."""
        warnings.filterwarnings("ignore", "Proactor event loop does not implement add_reader", RuntimeWarning)
        return super().create_kernel_manager()

    def process_message(self, msg: Json, cell: Any, cell_index: int) -> Any:
        """Process a message of the kernel, and then look for a reply."""
        output = super().process_message(msg, cell, cell_index)
        channels: Any = self.kc
        _ = channels.shell_channel.socket.EVENTS  # reading this option makes pyzmq notice a waiting reply
        return output


def needs_notebook(cell: Any) -> bool:
    """Return whether a cell has code that the full notebook can run, but a page cannot."""
    tags = cell.metadata.get("tags", [])
    return cell.cell_type == "code" and NEEDS_NOTEBOOK in tags and CANNOT_RUN not in tags


def record(path: Path, site: Site, home: Path) -> list[Any]:
    """Run a notebook, and return its cells. The outputs of each are in the form that outputs.js draws.

    Args:
        path: the notebook.
        site: gets the scripts of widgets that are not ours.
        home: the folder in which the notebook runs.

    Raises:
        CannotPublish: a cell has failed, and does not have the tag "raises-exception".
    """
    notebook = nbformat.read(path, as_version=4)  # type: ignore[no-untyped-call]
    for number, cell in enumerate(notebook.cells):
        cell.setdefault("id", f"cell-{number}")  # older notebooks have no ids; static/workbook/notebook.js agrees
        if cell.cell_type == "code":
            cell.source = worded_for_page(cell, path.name)
    (home / THIS_LESSON).write_text(path.stem, encoding="utf-8")
    cells = list(notebook.cells)
    notebook.cells = list(_with_preparations(cells))
    client = NotebookRunner(
        notebook,
        coalesce_streams=True,
        kernel_name="python3",
        skip_cells_with_tag=CANNOT_RUN,
        timeout=MAX_CELL_S,
        resources={"metadata": {"path": home}},
        extra_arguments=["--log-level=ERROR"],
    )
    outputs: dict[int, list[Json]] = {}
    begun = []

    def note_outputs(cell: Any, cell_index: int, **_: object) -> None:
        """Copy the outputs, before later cells change their widgets."""
        widgets, is_live = client.widget_state, not needs_notebook(cell)
        shown = cell.outputs if is_live else list(_without_controls(cell.outputs, widgets))
        for output in shown:  # `interact` catches the errors of its function, and only shows them
            is_caught = output["output_type"] == "error" and output not in cell.outputs
            if is_caught and "raises-exception" not in cell.metadata.tags:
                raise CellExecutionError("", output["ename"], output["evalue"])
        outputs[cell_index] = [_for_the_page(output, widgets, site, is_live) for output in shown]

    client.on_cell_execute = lambda cell, **_: begun.append(cell)
    client.on_cell_executed = note_outputs
    try:
        client.execute(env={**os.environ, PAGE_VARIABLE: "1", "PLOTLY_RENDERER": "plotly_mimetype"})
    except CellExecutionError as error:
        raise _failure(path, begun[-1], f"fails with {error.ename}: {_COLOURS.sub('', error.evalue)}") from None
    except CellTimeoutError:
        raise _failure(path, begun[-1], f"does not end within {MAX_CELL_S} seconds") from None
    except DeadKernelError:
        raise _failure(path, begun[-1], "ends the kernel") from None
    for index, cell in enumerate(notebook.cells):
        if cell.cell_type == "code":
            cell.outputs = outputs.get(index, [])
    return cells


def _with_preparations(cells: Iterable[Any]) -> Iterator[Any]:
    """Yield the cells to run. Those that need the notebook must get plotly's figures, and not a page's plain charts."""
    new_cell: Any = nbformat.v4.new_code_cell
    yield new_cell(_PREPARATION)
    for cell in cells:
        if needs_notebook(cell):
            yield from (new_cell(_AS_IN_A_NOTEBOOK), cell, new_cell(_AS_ON_A_PAGE))
        else:
            yield cell


def _failure(path: Path, cell: Any, what: str) -> CannotPublish:
    last_line = cell.source.strip().rpartition("\n")[2]
    return CannotPublish(
        f"in {path.name}, the cell that ends with {last_line!r} {what}\n"
        f"Correct it, or give it the tag raises-exception if it should fail, or {CANNOT_RUN} to leave it out"
    )


def _without_controls(outputs: Iterable[Json], widgets: dict[str, Json]) -> Iterator[Json]:
    """Yield outputs with the boxes of ipywidgets unpacked. A slider would be dead, so a sentence gives its value."""
    for output in outputs:
        state = widgets.get(output.get("data", {}).get(VIEW, {}).get("model_id"))
        if state is None or "_esm" in state:
            yield output
        elif "children" in state:
            views = [{VIEW: {"model_id": child.removeprefix("IPY_MODEL_")}} for child in state["children"]]
            yield from _without_controls(map(_displayed, views), widgets)
        elif "outputs" in state:
            yield from _without_controls(state["outputs"], widgets)
        elif words := _in_words(state):
            yield _displayed({"text/html": words})


def _in_words(control: Json) -> str:
    """Return HTML that says how a control of ipywidgets is set, or "" if it has no value, like a button."""
    value = control.get("value")
    if isinstance(control.get("index"), int):
        value = control["_options_labels"][control["index"]]
    if value is None:
        return ""
    if control["_model_name"] == "HTMLModel":
        return str(value)
    if control["_model_name"] == "LabelModel":
        return html.escape(value)
    setting = html.escape(f"{control.get('description') or 'value'} = {value}")
    how = "a slider changes" if "Slider" in control["_model_name"] else "you can change"
    return f'<p class="quiet">This is the result for <b>{setting}</b>. In the full notebook, {how} that value.</p>'


def _displayed(data: Json) -> Json:
    return {"output_type": "display_data", "data": data, "metadata": {}}


def _for_the_page(output: Json, widgets: dict[str, Json], site: Site, is_live: bool) -> Json:
    if output["output_type"] == "stream":
        return {**output, "text": _COLOURS.sub("", output["text"])}
    if output["output_type"] == "error":
        return {**output, "traceback": [f"{output['ename']}: {_COLOURS.sub('', output['evalue'])}"]}
    data = dict(output["data"])
    if _CHART in data:  # its text is advice for a JupyterLab that cannot draw it
        return _displayed({_CHART: data[_CHART]})
    if "text/markdown" in data:
        data.setdefault("text/html", mistune.html(data["text/markdown"]))
    state = widgets.get(data.pop(VIEW, {}).get("model_id"), {})
    if "_esm" in state:
        data = {VIEW: _widget_output(state, site, is_live), "text/plain": data.get("text/plain", "")}
    return _displayed(data)


def _widget_output(state: Json, site: Site, is_live: bool) -> Json:
    """Return a `WidgetOutput`; see static/types.d.ts."""
    kind = entry_of(state["_esm"]) or state["_anywidget_id"]
    view: Json = {"kind": kind, "state": copy.deepcopy(for_scripts(state))}
    later: Json = {}
    if not is_live:  # a long run is large, so the page fetches it only when the reader comes near
        later, view["state"] = view["state"], {}
    if "_tape_with_steps_ahead" in state:
        later["tape"] = state["_tape_with_steps_ahead"]
    if later:
        view["without_python"] = site.add_json("assets/ahead.json", later)
    if kind not in site.widgets:
        view["files"] = {"script": site.add("assets/widget.js", state["_esm"].encode())}
        if state.get("_css"):
            view["files"]["styles"] = site.add("assets/widget.css", state["_css"].encode())
    return view
