"""Return the students' pages in the form that Canvas's "Re-Upload Submissions" takes.

Canvas finds the student and the upload by the two numbers in a file's name, and shows the returned file under the name
that the student gave it (`abstract_assignment.rb` in instructure/canvas-lms). So a page must have the form of the file
that it answers, or the student could not open it. This follows Canvas's source, and has not been tried on a server.
"""

import json
from collections.abc import Mapping

from raft_lab.course.lessons.nbgrader_cells import markdown_cell
from raft_lab.tools.grading.reporting.reports import report_without_runs
from raft_lab.tools.grading.results import Results
from raft_lab.tools.grading.scores import ScoredResult
from raft_lab.tools.grading.submissions.names import upload_number

_NOTEBOOK = ".ipynb"
_ENDINGS = (_NOTEBOOK, ".html")


def upload_to_answer(result: ScoredResult) -> str:
    """Return Canvas's name for the student's latest notebook or exported page, or '' if Canvas has none."""
    uploads = [name for name in result.files if upload_number(name) and "/" not in name]
    return max((name for name in uploads if name.lower().endswith(_ENDINGS)), key=upload_number, default="")


def files_for_canvas(results: Results, pages: Mapping[str, str]) -> dict[str, str]:
    """Return the text of each file to upload, by its name. `pages` has each student's page."""
    files: dict[str, str] = {}
    for result in results.results:
        if isinstance(result, ScoredResult) and (name := upload_to_answer(result)) and name not in files:
            is_notebook = name.lower().endswith(_NOTEBOOK)
            files[name] = (
                _as_notebook(report_without_runs(result, results.course)) if is_notebook else pages[result.student]
            )
    return files


def _as_notebook(html: str) -> str:
    """Put HTML into a text cell. It gets a single line without dollar signs, so that no part is read as Markdown."""
    line = html.strip().replace("\r", "").replace("\n", "&#10;").replace("$", "&#36;").replace("\\", "&#92;")
    return json.dumps({"cells": [markdown_cell("feedback", line)], "metadata": {}, "nbformat": 4, "nbformat_minor": 5})
