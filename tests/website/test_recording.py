"""A lesson runs once while the site is built."""

from types import SimpleNamespace

import nbformat
import pytest

from raft_lab.tools.website.errors import CannotPublish
from raft_lab.tools.website.kernel.widgets import VIEW
from raft_lab.tools.website.recording import record

pytestmark = pytest.mark.slow


A_LAB = "from raft_lab import Cluster\n\nlab = Cluster(3).lab(speed=2)\nlab"
COLOURS_AND_MARKDOWN = "from IPython.display import Markdown\nprint('\\x1b[31mred\\x1b[0m')\nMarkdown('*Ben*')"
A_LATER_CHANGE = "lab.options = {**lab.options, 'speed': 8}\nlab"


def recorded(folder, *cells):
    site = SimpleNamespace(widgets={"lab/lab.js": {}}, add_json=lambda path, value: value)
    nbformat.write(nbformat.v4.new_notebook(cells=list(cells)), folder / "01-short.ipynb")
    return [cell.outputs for cell in record(folder / "01-short.ipynb", site, folder)]


def code(source, *tags):
    return nbformat.v4.new_code_cell(source, metadata={"tags": list(tags)})


def test_each_cell_is_recorded_as_it_ended(tmp_path):
    cells = code(A_LAB), code(A_LATER_CHANGE), code("1 / 0", "raises-exception"), code("1 / 0", "needs-installation")
    [first], [second], [error], left_out, [printed, shown] = recorded(tmp_path, *cells, code(COLOURS_AND_MARKDOWN))
    lab = first["data"][VIEW]
    assert (lab["state"]["options"]["speed"], second["data"][VIEW]["state"]["options"]["speed"]) == (2, 8)
    assert len(str(lab["without_python"]["tape"])) > len(str(lab["state"]["tape"]))  # only that one has the future
    assert error["traceback"] == ["ZeroDivisionError: division by zero"]
    assert left_out == []
    assert printed["text"] == "red\n"
    assert "<em>Ben</em>" in shown["data"]["text/html"]


def test_a_cell_that_fails_stops_the_build(tmp_path):
    with pytest.raises(
        CannotPublish, match=r"in 01-short\.ipynb, the cell that ends with 'seats\[14\]' fails with Key"
    ):
        recorded(tmp_path, code("seats = {}\nseats[14]"))


def test_a_slider_whose_function_fails_stops_the_build(tmp_path):
    source = "from ipywidgets import interact\ninteract(lambda seats: 1 / seats, seats=0)"
    with pytest.raises(CannotPublish, match="fails with ZeroDivisionError"):
        recorded(tmp_path, code(source, "needs-notebook"))
