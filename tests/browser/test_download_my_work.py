"""The toolbar's "Download my work" has what a save would have, and the texts of the student's progress."""

import json

import nbformat
import pytest

from browser.notebook import Notebook, write_notebook

pytestmark = pytest.mark.browser


def test_the_download_has_each_readable_file_and_the_state_of_an_unsaved_lab(page, jupyter, tmp_path):
    file = write_notebook(jupyter.scratch, "from raft_lab import Cluster\nCluster(3).lab()")
    book = nbformat.read(file, as_version=4)
    book.cells.append(nbformat.v4.new_markdown_cell("Press **Download my work**."))
    book.metadata.raft_lab_files = "damaged"
    nbformat.write(book, file)
    texts = {"my_raft/my_raft.py": "# für mich\n", "my_raft/ticks/lesson_02_figure_8.json": "{}\n"}
    (jupyter.root / "my_raft/ticks").mkdir(parents=True)
    for path, text in texts.items():
        (jupyter.root / path).write_bytes(text.encode())
    page.route("**/lesson_01_damaged.py*", lambda route: route.fulfill(body="no JSON"))
    (jupyter.root / "my_raft/lesson_01_damaged.py").touch()
    notebook = Notebook(page, jupyter, file)
    notebook.run_all()
    notebook.lab()

    with page.expect_download() as downloading:
        page.get_by_role("button", name="Download my work").click()
    downloading.value.save_as(tmp_path / "work.ipynb")
    page.unroute("**/lesson_01_damaged.py*")

    metadata = json.loads((tmp_path / "work.ipynb").read_text(encoding="utf-8"))["metadata"]
    assert metadata["raft_lab_files"] == texts
    assert metadata["widgets"]["application/vnd.jupyter.widget-state+json"]["state"]
