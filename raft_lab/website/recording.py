"""Run a lesson in a real kernel, and record what each cell shows. A page draws that before its own Python is there."""

import copy
import os
import re
from pathlib import Path
from typing import Any

import mistune
import nbformat
from nbclient import NotebookClient
from nbclient.exceptions import CellExecutionError, CellTimeoutError, DeadKernelError

from raft_lab.base.browser import PAGE_VARIABLE
from raft_lab.course.progress.folder import THIS_LESSON
from raft_lab.view.assets import entry_of
from raft_lab.view.payload import Json
from raft_lab.website.errors import CannotPublish
from raft_lab.website.kernel.widgets import VIEW
from raft_lab.website.site import Site, for_scripts

CANNOT_RUN = "needs-installation"
"""The tag of a cell that no browser tab can run."""
LONGEST_CELL_S = 600

_PREPARATION = "import raft_lab.website.steps_ahead as ahead; ahead.record_steps_ahead(); del ahead"
_COLOURS = re.compile(r"\x1b\[[\d;]*m")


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
    (home / THIS_LESSON).write_text(path.stem, encoding="utf-8")
    notebook.cells.insert(0, nbformat.v4.new_code_cell(_PREPARATION))  # type: ignore[no-untyped-call]
    client = NotebookClient(
        notebook,
        coalesce_streams=True,
        kernel_name="python3",
        skip_cells_with_tag=CANNOT_RUN,
        timeout=LONGEST_CELL_S,
        resources={"metadata": {"path": home}},
        extra_arguments=["--log-level=ERROR"],
    )
    outputs: dict[int, list[Json]] = {}
    begun = []

    def note_outputs(cell: Any, cell_index: int, **_: object) -> None:
        """Copy the outputs, before later cells change their widgets."""
        outputs[cell_index] = [_for_the_page(output, client.widget_state, site) for output in cell.outputs]

    client.on_cell_execute = lambda cell, **_: begun.append(cell)
    client.on_cell_executed = note_outputs
    try:
        client.execute(env={**os.environ, PAGE_VARIABLE: "1"})
    except CellExecutionError as error:
        raise _failure(path, begun[-1], f"fails with {error.ename}: {_COLOURS.sub('', error.evalue)}") from None
    except CellTimeoutError:
        raise _failure(path, begun[-1], f"does not end within {LONGEST_CELL_S} seconds") from None
    except DeadKernelError:
        raise _failure(path, begun[-1], "ends the kernel") from None
    for index, cell in enumerate(notebook.cells):
        if cell.cell_type == "code":
            cell.outputs = outputs.get(index, [])
    return list(notebook.cells[1:])  # without the preparation


def _failure(path: Path, cell: Any, what: str) -> CannotPublish:
    last_line = cell.source.strip().rpartition("\n")[2]
    return CannotPublish(
        f"in {path.name}, the cell that ends with {last_line!r} {what}\n"
        f"Correct it, or give it the tag raises-exception if it should fail, or {CANNOT_RUN} to leave it out"
    )


def _for_the_page(output: Json, widgets: dict[str, Json], site: Site) -> Json:
    if output["output_type"] == "stream":
        return {**output, "text": _COLOURS.sub("", output["text"])}
    if output["output_type"] == "error":
        return {**output, "traceback": [f"{output['ename']}: {_COLOURS.sub('', output['evalue'])}"]}
    data = dict(output["data"])
    if "text/markdown" in data:
        data.setdefault("text/html", mistune.html(data["text/markdown"]))
    state = widgets.get(data.pop(VIEW, {}).get("model_id"), {})
    if "_esm" in state:
        data = {VIEW: _widget_output(state, site), "text/plain": data.get("text/plain", "")}
    return {"output_type": "display_data", "data": data, "metadata": {}}


def _widget_output(state: Json, site: Site) -> Json:
    """Return a `WidgetOutput`; see static/types.d.ts."""
    kind = entry_of(state["_esm"]) or state["_anywidget_id"]
    view: Json = {"kind": kind, "state": copy.deepcopy(for_scripts(state))}
    if "_tape_with_steps_ahead" in state:
        view["without_python"] = site.add_json("assets/ahead.json", {"tape": state["_tape_with_steps_ahead"]})
    if kind not in site.widgets:
        view["files"] = {"script": site.add("assets/widget.js", state["_esm"].encode())}
        if state.get("_css"):
            view["files"]["styles"] = site.add("assets/widget.css", state["_css"].encode())
    return view
