"""Sheets of a quiz, as students hand them in."""

import json
from collections.abc import Sequence
from pathlib import Path

from raft_lab.course.exercises.record import Record

SECRET = "raft-lab-quiz-1-6b1f0c52d7a94e38b05c7e21f9d3a846-aa8f"


def filled_in(sheet: Path, folder: Path, lines: Sequence[str], *, name: str = "", typed: bool = False) -> Path:
    """Save a copy of a sheet with a line for each puzzle: in its output, as the game records it, or `typed`."""
    notebook = json.loads(sheet.read_text(encoding="utf-8"))
    cells = [cell for cell in notebook["cells"] if cell["cell_type"] == "code"]
    for cell, line in zip(cells, lines, strict=True):
        if typed:
            cell["source"] = "".join(cell["source"]).replace('moves=""', f'moves="{line}"')
        elif line:
            data = {"text/html": Record(cell["id"], repr(line)).html()}
            cell["outputs"] = [{"output_type": "display_data", "data": data, "metadata": {}}]
    file = folder / (name or sheet.name)
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(json.dumps(notebook), encoding="utf-8")
    return file
