"""Read and write notebooks as plain JSON. Importing nbformat would add seconds to each command."""

import contextlib
import json
import re
from pathlib import Path
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import Unreadable, read_whole

Json = dict[str, Any]

STILL = "raft_lab_still"
"""In the metadata of an output, this marks a picture with which a lesson is stored. Its cell has not run."""
# In a merge, the first side is the reader's. After a rebase or a stash, it is the second, whose label has a space.
_END_OF_A_MERGE = re.compile(r"^>{7} \S+\r?$", re.MULTILINE)
_CONFLICT = re.compile(
    r"^<{7} [^\n]*\n(?P<ours>.*?)(?:^\|{7} .*?)?^={7}\n(?P<theirs>.*?)^>{7} [^\n]*\n", re.MULTILINE | re.DOTALL
)
_STRING_OR_COMMENT = re.compile(r"""("[^"]*"?|'[^']*'?)|#.*""")


class DamagedNotebook(RaftLabError):
    """A file cannot be read as a notebook."""


def saved_text(file: Path) -> str:
    """Return the text of a notebook's file, even while Jupyter is saving it.

    Jupyter copies the file to ".~NAME", empties it, writes it again, and deletes the copy. Lessons are saved every few
    seconds, so a cell can find its own notebook empty. Then the copy is complete, or the save has ended in between.

    Raises:
        FileNotFoundError: there is no such file.
        Unreadable: it cannot be read as text.
    """
    for version in (file, file.parent / f".~{file.name}"):
        with contextlib.suppress(FileNotFoundError, Unreadable):
            text = read_whole(version)
            # Jupyter indents every brace but the last. An upload from Binder's "Download" is a single line.
            if text.endswith("\n}\n") or notebook_in(text):
                return text
    return read_whole(file)


def versions_in(file: Path) -> list[Json]:
    """Return the notebook in a file. If Git has left a conflict in it, return both sides, the reader's last.

    Raises:
        DamagedNotebook: the file is missing, or is no notebook.
    """
    try:
        text = saved_text(file)
    except (OSError, Unreadable) as error:
        raise DamagedNotebook(f"{file} cannot be read: {error}") from None
    sides = [text]
    if _CONFLICT.search(text):
        sides = [_CONFLICT.sub(r"\g<ours>", text), _CONFLICT.sub(r"\g<theirs>", text)]
        if _END_OF_A_MERGE.search(text):
            sides.reverse()
    notebooks = [notebook for side in sides if (notebook := notebook_in(side))]
    if len(notebooks) < len(sides):
        raise DamagedNotebook(f"{file} is not a notebook")
    return notebooks


def notebook_in(content: str | bytes) -> Json | None:
    """Return the notebook that a file with this content has, or None."""
    try:
        notebook: Json = json.loads(content)
    except (ValueError, RecursionError):
        return None
    match notebook:
        case {"cells": list(cells), "metadata": dict()} if all(map(_is_cell, cells)):
            return notebook
    return None


def _is_cell(cell: object) -> bool:
    match cell:
        case {"cell_type": str(), "source": str() | list(), "metadata": dict()}:
            return True
    return False


def text_of(notebook: Json) -> str:
    """Return a notebook's file, in the layout that Jupyter gives it."""
    return json.dumps(notebook, indent=1, ensure_ascii=False, sort_keys=True) + "\n"


def source_of(cell: Json) -> str:
    """Return a cell's code or text. A file can have it in one piece, or as a list of lines."""
    return "".join(cell["source"])


def without_comment(line: str) -> str:
    """Return a line of code without its comment. The code need not be valid."""
    return _STRING_OR_COMMENT.sub(r"\1", line).rstrip()


def stills_of(cell: Json) -> list[Json]:
    """Return those outputs of a cell with which we store it."""
    outputs = cell.get("outputs")
    return list(filter(is_still, outputs)) if isinstance(outputs, list) else []


def is_still(output: object) -> bool:
    """Return whether an output is a stored picture. When Git merges an update, the mark can also land on a table."""
    match output:
        case {"data": {"image/png": _}, "metadata": dict(metadata)}:
            return bool(metadata.get(STILL))
    return False


def code_cell(cell_id: str, code: str, metadata: Json) -> Json:
    """Return a code cell that has not been run."""
    unexecuted: Json = {"cell_type": "code", "execution_count": None, "outputs": []}
    return {**unexecuted, "id": cell_id, "metadata": metadata, "source": code.splitlines(keepends=True)}


def markdown_cell(cell_id: str, text: str) -> Json:
    """Return a cell with text."""
    return {"cell_type": "markdown", "id": cell_id, "metadata": {}, "source": text.splitlines(keepends=True)}


def new_notebook(cells: list[Json]) -> Json:
    """Return a new notebook with these cells. It names its kernel, so that JupyterLab does not ask for one."""
    metadata = {
        "kernelspec": {"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"},
        "language_info": {"name": "python"},
    }
    return {"cells": cells, "metadata": metadata, "nbformat": 4, "nbformat_minor": 5}
