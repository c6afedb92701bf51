"""The site's own pages. Unlike the rest of the site, they can be written without JupyterLite."""

from pathlib import Path

import nbformat
import pytest

from raft_lab.website.pages import write_pages

INTRODUCTION = "# A short lesson\n\nRead [the glossary](glossary.md), but not [a later lesson](02-left-out.ipynb)."
A_LAB = "from raft_lab import Cluster\n\nlab = Cluster(3).lab(speed=2)\nlab"
A_LATER_CHANGE = "lab.options = {**lab.options, 'speed': 8}"


def write_site(folder: Path, cells: list, repository: str) -> Path:
    site, lessons = folder / "site", folder / "files"
    site.mkdir()
    lessons.mkdir()
    (site / "service-worker.js").write_text("// JupyterLite's part", encoding="utf-8")
    (lessons / "glossary.md").write_text("# Words\n", encoding="utf-8")
    if cells:
        nbformat.write(nbformat.v4.new_notebook(cells=cells), lessons / "01-short.ipynb")
    write_pages(site, lessons, repository)
    return site


def test_a_lesson_becomes_a_page_with_its_labs_as_they_opened(tmp_path: Path) -> None:
    code = [nbformat.v4.new_code_cell(source) for source in (A_LAB, A_LATER_CHANGE)]
    site = write_site(tmp_path, [nbformat.v4.new_markdown_cell(INTRODUCTION), *code], repository="")

    page = (site / "01-short.html").read_text(encoding="utf-8")
    assert '<a href="glossary.html">the glossary</a>, but not a later lesson.' in page
    assert '"speed": 2' in page
    assert '"speed": 8' not in page
    assert "A short lesson" in (site / "index.html").read_text(encoding="utf-8")
    [script] = site.glob("widget-*.js")
    worker = (site / "service-worker.js").read_text(encoding="utf-8")
    assert worker.startswith("// JupyterLite's part\n")
    assert all(name in worker for name in (script.name, "01-short.html", "files/01-short.ipynb"))


@pytest.mark.parametrize(
    ("repository", "address"),
    [("Ada/course", "https://ada.github.io/course/"), ("Ada/ada.github.io", "https://ada.github.io/")],
)
def test_link_previews_find_their_picture_on_github_pages(tmp_path: Path, repository: str, address: str) -> None:
    site = write_site(tmp_path, [], repository)
    assert f'"{address}preview.png"' in (site / "index.html").read_text(encoding="utf-8")
