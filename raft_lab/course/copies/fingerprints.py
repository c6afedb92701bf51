"""Tell an untouched file from a changed one. Jupyter also rewrites a notebook that was only opened."""

import hashlib
import json
from pathlib import Path

from raft_lab.course.copies.notebook_files import STILL, Json, notebook_in, source_of, stills_of


def fingerprint(content: bytes) -> str:
    """Return a hash of all that a person can have put into a file. Line ends and stored pictures do not count."""
    if notebook := notebook_in(content):
        cells = [_work_in(cell) for cell in notebook["cells"] if source_of(cell).strip() or cell.get("outputs")]
        content = json.dumps(cells, sort_keys=True).encode()
    return hashlib.sha256(content.replace(b"\r\n", b"\n")).hexdigest()[:16]


def fingerprint_of_file(file: Path) -> str | None:
    """Return a file's fingerprint, or None if it is missing. An unreadable file gets one that no content has."""
    try:
        return fingerprint(file.read_bytes())
    except (FileNotFoundError, NotADirectoryError):
        return None
    except OSError:
        return "unreadable"


def _work_in(cell: Json) -> list[object]:
    settings = [cell["metadata"].get("tags", []), cell["metadata"].get("deletable", True)]
    return [cell["cell_type"], source_of(cell), settings, cell.get("attachments", {}), _readers_outputs(cell)]


def _readers_outputs(cell: Json) -> object:
    """The mark of a still is a hash. In earlier tours it is True, and readers' ledgers have counted those stills."""
    ours = [still for still in stills_of(cell) if still["metadata"][STILL] is not True]
    outputs = cell.get("outputs", [])
    return [] if outputs == ours else outputs
