"""Return the students' pages in the form that Canvas's "Re-Upload Submissions" takes.

Canvas finds the student and the upload by the two numbers in a file's name, and shows the returned file under the name
that the student gave it (`abstract_assignment.rb` in instructure/canvas-lms). So a page must have the form of the file
that it answers, or the student could not open it. This follows Canvas's source, and has not been tried on a server.
"""

import json
from collections import Counter
from collections.abc import Mapping

from raft_lab.course.copies.notebook_files import markdown_cell, new_notebook
from raft_lab.tools.grading.reporting.reports import report_without_runs
from raft_lab.tools.grading.results import Results
from raft_lab.tools.grading.scores import ScoredResult, assignment_title, is_held_back
from raft_lab.tools.grading.submissions.names import upload_number

_NOTEBOOK = ".ipynb"
_ENDINGS = (_NOTEBOOK, ".html")


def uploads_to_answer(results: Results) -> dict[str, str]:
    """Return Canvas's name for each student's latest notebook or exported page, if it has one.

    A group's file gets no answer, because Canvas would show one member's page to all.
    """
    scored = [result for result in results.results if isinstance(result, ScoredResult)]
    owners = Counter(name for result in scored for name in result.files)
    uploads = {}
    for result in scored:
        own = [name for name in result.files if owners[name] == 1 and upload_number(name) and "/" not in name]
        if readable := [name for name in own if name.lower().endswith(_ENDINGS)]:
            uploads[result.student] = max(readable, key=upload_number)
    return uploads


def files_for_canvas(results: Results, pages: Mapping[str, str]) -> dict[str, str]:
    """Return the text of each file to upload, by its name. `pages` has each student's page."""
    uploads = uploads_to_answer(results)
    files = {}
    for result in results.results:
        name = "" if is_held_back(result) else uploads.get(result.student, "")
        if name.lower().endswith(_NOTEBOOK):
            files[name] = _as_notebook(report_without_runs(result, results.course, assignment_title(results)))
        elif name:
            files[name] = pages[result.student]
    return files


def _as_notebook(html: str) -> str:
    """Put HTML into a text cell. It gets a single line without dollar signs, so that no part is read as Markdown."""
    line = html.strip().replace("\r", "").replace("\n", "&#10;").replace("$", "&#36;").replace("\\", "&#92;")
    cells = [markdown_cell("feedback", line)]
    return json.dumps(new_notebook(cells))
