"""What the tour's stored pictures were taken of. `python -m browser.stills` in `tests` renews them."""

import contextlib
import hashlib
import io
import json
import tempfile

from course.kernel import Kernel
from lessons.cells import TOUR, code_cells
from raft_lab.view.widget import Picture

KEY = "raft_lab_still_of"
"""In the metadata of a cell, this is the fingerprint of what its stored outputs show."""


def fingerprints():
    """Run the tour, and return for each cell a hash of its code, its situation, and the words of its story.

    It is the same on every machine, so it leaves out how the browser draws these.
    """
    found = {}
    quiet = contextlib.redirect_stdout(io.StringIO())
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder), quiet, Kernel() as kernel:
        for cell in code_cells(TOUR):
            outputs = kernel.run(cell.source)["outputs"]
            assert kernel.error is None, f"{cell.id}: {kernel.error!r}"
            shown = kernel.shell.last_execution_result.result
            options = getattr(shown, "options", {})
            drawn = shown.data if isinstance(shown, Picture) else None
            facts = [[output["data"].get("text/plain") for output in outputs], drawn]
            words = [options.get("show"), _without_runs(options.get("tour")), _without_runs(options.get("ask"))]
            found[cell.id] = hashlib.sha256(json.dumps([cell.source, facts, words]).encode()).hexdigest()[:12]
    return found


def _without_runs(story):
    """Leave out the compressed steps of a tour or a question, whose bytes depend on the version of zlib."""
    return story and {key: value for key, value in story.items() if key != "route"}
