"""What a real kernel does, and leaves undone, so that a student does not wait without a sign."""

import asyncio
import time

import nbformat
import pytest
from nbclient import NotebookClient
from nbformat.v4 import new_code_cell, new_notebook

pytestmark = pytest.mark.slow

CELLS = {
    "imports": "import sys\nfrom raft_lab import Cluster, explore\nfrom raft_lab.base import cell_progress",
    "quick": "cell_progress.QUIET_S = 1e9\nfor seed in range(3): Cluster(3, seed=seed).step(10)",
    "impatient": "cell_progress.QUIET_S = cell_progress._UPDATE_EVERY_S = 0",
    "experiment": "for seed in range(3): Cluster(3, seed=seed).step(10)",
    "search": "_ = explore(Cluster(3), states=20)",
    "failure": "Cluster(3).step(10)\n1 / 0",
    "patient": "cell_progress.QUIET_S = 1e9",
    "chart": "Cluster(3).timeline()",
    "shown": "Cluster(3).timeline().show()",
    "loaded": "print(sorted({'plotly.io._renderers', 'nbformat', 'jsonschema'} & set(sys.modules)))",
    "chosen": "import plotly.io\nplotly.io.renderers.default = 'json'\nCluster(3).timeline()",
}


class Listener(NotebookClient):
    """Also keeps the texts that a cell has shown and replaced."""

    def process_message(self, msg, cell, cell_index):
        if msg["msg_type"].endswith("display_data"):
            cell.metadata.setdefault("texts", []).append(msg["content"]["data"].get("text/plain"))
        return super().process_message(msg, cell, cell_index)


@pytest.fixture(scope="module")
def cells(tmp_path_factory) -> dict[str, nbformat.NotebookNode]:
    book = new_notebook(cells=[new_code_cell(source, id=name) for name, source in CELLS.items()])
    client = Listener(book, kernel_name="python3", allow_errors=True, shutdown_kernel="immediate")
    client.execute(cwd=str(tmp_path_factory.mktemp("waiting")))
    return {cell.id: cell for cell in book.cells}


def test_a_quick_cell_shows_no_progress(cells):
    assert cells["quick"].outputs == []


def test_a_slow_cell_counts_the_steps_of_all_its_clusters_in_one_line_that_goes_away(cells):
    assert cells["experiment"].metadata.texts[-2:] == ["Working… 29 steps so far.", ""]
    assert [output.data for output in cells["experiment"].outputs] == [{"text/html": "", "text/plain": ""}]


def test_a_search_counts_its_states(cells):
    assert "Working… 19 states so far." in cells["search"].metadata.texts


def test_the_line_goes_away_after_an_error_too(cells):
    assert cells["failure"].metadata.texts[-2:] == ["Working… 9 steps so far.", ""]


@pytest.mark.parametrize("name", ["chart", "shown"])
def test_a_chart_is_shown_without_the_slow_imports_of_plotlys_renderers(name, cells):
    (output,) = cells[name].outputs
    assert output.data.keys() == {"application/vnd.plotly.v1+json", "text/html", "text/plain"}
    assert cells["loaded"].outputs[0].text == "[]\n"


def test_a_renderer_that_the_user_has_chosen_is_used(cells):
    (output,) = cells["chosen"].outputs
    assert "application/json" in output.data


@pytest.mark.tools
def test_a_busy_runner_does_not_miss_the_end_of_a_cell_with_an_output_widget():
    from raft_lab.tools.website.recording import NotebookRunner

    class Busy(NotebookRunner):
        def process_message(self, msg, cell, cell_index):
            time.sleep(0.2 if msg["msg_type"] == "stream" else 0)  # meanwhile, the reply arrives
            return super().process_message(msg, cell, cell_index)

    source = "import ipywidgets, time\nwith ipywidgets.Output():\n    print(1, flush=True)\n    time.sleep(0.02)"
    book = new_notebook(cells=[new_code_cell(source), new_code_cell("14")])
    runner = Busy(book, timeout=None, kernel_name="python3", shutdown_kernel="immediate")
    asyncio.run(asyncio.wait_for(runner.async_execute(), 120))  # a missed reply would never be noticed
    assert book.cells[1].outputs[0].data["text/plain"] == "14"
