"""Stage the tables and pages that show the grades. A transaction then publishes them together."""

import io
import zipfile
from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple
from urllib.parse import quote

from raft_lab.base.files import refuse_to_replace
from raft_lab.tools.grading.assignment.publishing.transaction import Transaction
from raft_lab.tools.grading.classroom.class_list import Platform
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.reporting import gradebook
from raft_lab.tools.grading.reporting.canvas_feedback import files_for_canvas
from raft_lab.tools.grading.reporting.lecture import lecture_page
from raft_lab.tools.grading.reporting.misconceptions import table_of_misconceptions
from raft_lab.tools.grading.reporting.moodle_feedback import pages_for_moodle
from raft_lab.tools.grading.reporting.outdated import find_outdated, seal_of_zip, sealed
from raft_lab.tools.grading.reporting.reports import class_page, page_name, student_page
from raft_lab.tools.grading.results import OWN_GRADESCOPE, Result, Results
from raft_lab.tools.grading.scores import assignment_title, is_held_back
from raft_lab.tools.grading.submissions.names import folder_name
from raft_lab.tools.grading.submissions.one_student import ME
from raft_lab.tools.grading.written.page import WRITTEN_PAGE, written_page

BYTE_ORDER_MARK = "\ufeff"  # Excel needs it to read accents
CLASS_PAGE = "index.html"

_FEEDBACK_PAGE = "report.html"
_GRADESCOPE_FILE = "results.json"


class Outputs(NamedTuple):
    """Where the grades are written. None means that this output is not wanted.

    Attributes:
        title: chooses the column in the gradebook.
        table: the points of each student.
        reports: a folder with a page for each student, and one for the class.
        mistakes: the table of who made which mistake.
        lecture: the slides about the frequent mistakes. They are removed if there are none.
        gradescope: a folder for Gradescope's results.
        gradebook: the table that Canvas or Moodle imports.
        feedback_zip: a zip file with the students' pages, as Moodle or Canvas takes them.
    """

    title: str
    table: Path
    reports: Path
    mistakes: Path
    lecture: Path
    gradescope: Path | None = None
    gradebook: Path | None = None
    feedback_zip: Path | None = None

    def tables(self, results: Results, roster: Roster | None) -> dict[Path, str]:
        """Return the text of each table."""
        texts = {
            self.table: BYTE_ORDER_MARK + results.csv(),
            self.mistakes: BYTE_ORDER_MARK + table_of_misconceptions(results),
        }
        if self.gradebook and roster:
            texts[self.gradebook] = gradebook.as_table(roster, results, self.title)
        return texts


def stage(
    transaction: Transaction, outputs: Outputs, results: Results, roster: Roster | None, student: str
) -> list[str]:
    """Stage all outputs, and return remarks about files from earlier runs. `stage_gradescope` explains `student`."""
    for file, text in outputs.tables(results, roster).items():
        transaction.write(file, text)
    if answers := written_page(results):
        transaction.write(outputs.table.with_name(WRITTEN_PAGE), sealed(WRITTEN_PAGE, answers))
    if lecture := lecture_page(results, outputs.title):
        transaction.write(outputs.lecture, sealed(outputs.lecture.name, lecture))
    elif outputs.lecture.exists():
        transaction.remove(outputs.lecture)
    pages = {result.student: student_page(result, results.course, outputs.title) for result in results.results}
    remarks = _stage_reports(transaction, outputs.reports, results, pages, has_lecture=bool(lecture))
    if outputs.gradescope:
        remarks += stage_gradescope(transaction, outputs.gradescope, results, student)
    if outputs.feedback_zip and roster and roster.platform is Platform.CANVAS:
        _stage_zip(transaction, outputs.feedback_zip, files_for_canvas(results, pages))
    elif outputs.feedback_zip and roster:
        _stage_zip(transaction, outputs.feedback_zip, _files_for_moodle(results, roster, pages))
    return remarks


def _stage_reports(
    transaction: Transaction, folder: Path, results: Results, pages: Mapping[str, str], has_lecture: bool
) -> list[str]:
    names = {student: page_name(student) for student in pages}
    for student, name in names.items():
        transaction.write(folder / name, sealed(name, pages[student]))
    links = {student: quote(name) for student, name in names.items()}
    transaction.write(folder / CLASS_PAGE, sealed(CLASS_PAGE, class_page(results, links, has_lecture=has_lecture)))
    outdated = find_outdated(folder, "*.html", [CLASS_PAGE, *names.values()])
    for name in outdated.removed:
        transaction.remove(folder / name)
    return list(outdated.remarks())


def gradescope_files(folder: Path, results: Results, student: str) -> dict[str, Result]:
    """Return the result of one `student`, or of everyone if that is '', by the paths of their files in the folder."""
    files = {f"{folder_name(result.student)}/{_GRADESCOPE_FILE}": result for result in results.results}
    if student:  # Gradescope's autograder reads the file in the folder itself
        name, result = next((name, result) for name, result in files.items() if result.student == student)
        files = {_GRADESCOPE_FILE: result}
        if (folder / name).exists():
            files[name] = result
    return files


def stage_gradescope(transaction: Transaction, folder: Path, results: Results, student: str) -> list[str]:
    """Stage Gradescope's result for one `student`, or for everyone if that is ''. Return remarks about older files."""
    files = gradescope_files(folder, results, student)
    for name, result in files.items():
        refuse_to_replace(folder / name, OWN_GRADESCOPE)
        if student == ME or not is_held_back(result):  # the autograder must always leave a file
            transaction.write(folder / name, result.gradescope(results.course))
        elif (folder / name).exists():
            transaction.remove(folder / name)
    return [] if student else list(find_outdated(folder, f"*/{_GRADESCOPE_FILE}", files).remarks())


def _files_for_moodle(results: Results, roster: Roster, pages: Mapping[str, str]) -> dict[str, str]:
    """Return the text of each file that Moodle gets, by its path."""
    files = {}
    for folder, result in pages_for_moodle(results, roster).items():
        is_for_a_group = result.student not in roster.rows
        page = (
            student_page(result, results.course, assignment_title(results)) if is_for_a_group else pages[result.student]
        )
        files[f"{folder}/{_FEEDBACK_PAGE}"] = page
    return files


def _stage_zip(transaction: Transaction, file: Path, pages: Mapping[str, str]) -> None:
    """Stage a zip file of pages. Packing takes seconds, so a hash at the file's end shows whether that is needed."""
    contents = {name: html.encode(errors="backslashreplace") for name, html in pages.items()}
    comment = seal_of_zip(contents.items())
    if file.is_file() and file.read_bytes().endswith(comment):
        return
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        archive.comment = comment
        for name, data in contents.items():
            archive.writestr(zipfile.ZipInfo(name), data, zipfile.ZIP_DEFLATED, compresslevel=1)
    transaction.write(file, packed.getvalue())
