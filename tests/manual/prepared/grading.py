"""The files that grading.md grades: a download from Canvas, and a notebook that came by email."""

from pathlib import Path

from manual.prepared.small_class import RIGHT, download_from_canvas, notebook_with


def prepare(folder: Path) -> None:
    download_from_canvas(folder)
    (folder / "cleo.ipynb").write_text(notebook_with(RIGHT), encoding="utf-8")
