"""Runs a lesson as a learner does who runs every cell."""

from __future__ import annotations

from pathlib import Path

from nbformat import NotebookNode

try:
    from raft_lab.tools.website.recording import NotebookRunner
except ModuleNotFoundError:  # test_without_tools.py runs the lessons in a copy that has only the core
    from nbclient import NotebookClient as NotebookRunner


def run(book: NotebookNode, folder: Path, kernel: str = "python3") -> None:
    """Run all cells in `folder`. None may fail or write to stderr. The outputs are in `book` afterwards."""
    client = NotebookRunner(book, timeout=300, kernel_name=kernel, shutdown_kernel="immediate")
    client.execute(cwd=str(folder))
    outputs = [output for cell in book.cells for output in cell.get("outputs", [])]
    assert [output["text"] for output in outputs if output.get("name") == "stderr"] == []
