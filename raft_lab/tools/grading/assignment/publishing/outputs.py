"""Stage the tables and pages that show the grades. A transaction then publishes them together."""

import hashlib
import io
import zipfile
from collections.abc import Collection, Mapping
from dataclasses import replace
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
from raft_lab.tools.grading.reporting.outdated import Outdated, find_outdated, sealed
from raft_lab.tools.grading.reporting.reports import class_page, page_name, student_page
from raft_lab.tools.grading.results import OWN_GRADESCOPE, Results
from raft_lab.tools.grading.scores import assignment_title
from raft_lab.tools.grading.submissions.names import folder_name

BYTE_ORDER_MARK = "\ufeff"  # Excel needs it to read accents
CLASS_PAGE = "index.html"

_FEEDBACK_PAGE = "report.html"
_GRADESCOPE_FILE = "results.json"


class Outputs(NamedTuple):
    """Where the grades are written. None means that this output is not wanted.

    Attributes:
        table: the points of each student.
        reports: a folder with a page for each student, and one for the class.
        mistakes: the table of who made which mistake.
        gradescope: a folder for Gradescope's results.
        gradebook: the table that Canvas or Moodle imports.
        feedback: a folder with the students' pages under the names that Moodle expects.
        feedback_zip: a zip file with the students' pages, as Moodle or Canvas takes them.
        lecture: the slides about the frequent mistakes. They are removed if there are none.
        title: chooses the column in the gradebook.
        is_for_excel: whether the table begins with a byte order mark, which instructors' older scripts cannot read.
        is_like_class_page: whether the table of mistakes has the groups of the class page. The earlier options list
            each failed answer by its broken property, and also missing work.
    """

    table: Path | None = None
    reports: Path | None = None
    mistakes: Path | None = None
    gradescope: Path | None = None
    gradebook: Path | None = None
    feedback: Path | None = None
    feedback_zip: Path | None = None
    lecture: Path | None = None
    title: str = ""
    is_for_excel: bool = True
    is_like_class_page: bool = False

    @property
    def main(self) -> Path | None:
        """The most important of the wanted files and folders."""
        return self.table or self.reports or self.mistakes or self.gradescope or self.gradebook or self.feedback

    def tables(self, results: Results, roster: Roster | None) -> dict[Path, str]:
        """Return the text of each wanted table."""
        texts = {}
        if self.table:
            texts[self.table] = BYTE_ORDER_MARK + results.csv() if self.is_for_excel else results.csv()
        if self.mistakes and self.is_like_class_page:
            texts[self.mistakes] = BYTE_ORDER_MARK + table_of_misconceptions(results)
        elif self.mistakes:
            texts[self.mistakes] = results.table()
        if self.gradebook and roster:
            texts[self.gradebook] = gradebook.as_table(roster, results.handed_in(), self.title)
        return texts


def stage(
    transaction: Transaction,
    outputs: Outputs,
    results: Results,
    roster: Roster | None,
    student: str = "",
    only: Collection[str] = (),
) -> list[str]:
    """Stage all wanted outputs, and return remarks about files from earlier runs.

    Args:
        transaction: will publish the files.
        outputs: where they go.
        results: the grades.
        roster: the class list.
        student: if only one student was asked for, the name in the table. Gradescope then gets only that result.
        only: if just some students were graded, their names. The pages of all others then stay as they are.
    """
    for file, text in outputs.tables(results, roster).items():
        transaction.write(file, text)
    remarks = []
    pages = {}
    lecture = lecture_page(results.handed_in(), outputs.title) if outputs.lecture else ""
    if outputs.reports or outputs.feedback or outputs.feedback_zip:
        graded = [result for result in results.handed_in().results if not only or result.student in only]
        pages = {result.student: student_page(result, results.course, assignment_title(results)) for result in graded}
    if outputs.reports:
        remarks += _stage_reports(transaction, outputs.reports, results, pages, not only, has_lecture=bool(lecture))
    if outputs.gradescope:
        remarks += _stage_gradescope(transaction, outputs.gradescope, results, student)
    if outputs.feedback and roster:
        files = _files_for_moodle(results, roster, pages)
        remarks += _stage_pages(transaction, outputs.feedback, f"*/{_FEEDBACK_PAGE}", files, not only).remarks()
    if outputs.lecture:
        _stage_lecture(transaction, outputs.lecture, lecture)
    if outputs.feedback_zip and roster and roster.platform is Platform.CANVAS:
        _stage_zip(transaction, outputs.feedback_zip, files_for_canvas(results.handed_in(), pages))
    elif outputs.feedback_zip and roster:
        files = _files_for_moodle(results, roster, pages)
        _stage_zip(transaction, outputs.feedback_zip, {name: page for name, page in files.items() if page})
    return remarks


def _stage_lecture(transaction: Transaction, file: Path, page: str) -> None:
    if page:
        transaction.write(file, page)
    elif file.exists():
        transaction.remove(file)


def _stage_pages(
    transaction: Transaction, folder: Path, pattern: str, files: Mapping[str, str | None], is_whole_class: bool
) -> Outdated:
    """Stage the `files` that have a new text. For a whole class, remove our others that fit the `pattern`."""
    for name, page in files.items():
        if page is not None:
            transaction.write(folder / name, sealed(name, page))
    outdated = find_outdated(folder, pattern, [CLASS_PAGE, *files], remove=is_whole_class)
    for path in outdated.paths_to_remove():
        transaction.remove(path)
    return outdated


def _stage_reports(
    transaction: Transaction,
    folder: Path,
    results: Results,
    pages: Mapping[str, str],
    is_whole_class: bool,
    has_lecture: bool,
) -> list[str]:
    # A new folder for one student's appeal must not get the points of the class.
    here = [one for one in results.results if one.student in pages or (folder / page_name(one.student)).exists()]
    names = {result.student: page_name(result.student) for result in here}
    files = {name: pages.get(student) for student, name in names.items()}
    outdated = _stage_pages(transaction, folder, "*.html", files, is_whole_class)
    if not is_whole_class and outdated.kept and (folder / CLASS_PAGE).exists():
        return [*outdated.remarks(), f"{folder / CLASS_PAGE} was not updated, because it would lose these students."]
    links = {student: quote(name) for student, name in names.items()}
    page = class_page(replace(results, results=tuple(here)), links, has_lecture=has_lecture)
    transaction.write(folder / CLASS_PAGE, page)
    return list(outdated.remarks())


def _stage_gradescope(transaction: Transaction, folder: Path, results: Results, student: str) -> list[str]:
    files = {f"{folder_name(result.student)}/{_GRADESCOPE_FILE}": result for result in results.results}
    if student:  # Gradescope's autograder reads the file in the folder itself
        name, result = next((name, result) for name, result in files.items() if result.student == student)
        files = {_GRADESCOPE_FILE: result}
        if (folder / name).exists():
            files[name] = result
    for name, result in files.items():
        refuse_to_replace(folder / name, OWN_GRADESCOPE)
        transaction.write(folder / name, result.gradescope(results.course))
    if student:
        return []
    return list(find_outdated(folder, f"*/{_GRADESCOPE_FILE}", files, remove=False).remarks())


def _files_for_moodle(results: Results, roster: Roster, pages: Mapping[str, str]) -> dict[str, str | None]:
    """Return the text of each file that Moodle gets, by its path. It is None if that student's page is not updated."""
    files: dict[str, str | None] = {}
    for folder, result in pages_for_moodle(results.handed_in(), roster).items():
        is_for_a_group = result.student not in roster.rows
        page = (
            student_page(result, results.course, assignment_title(results))
            if is_for_a_group
            else pages.get(result.student)
        )
        files[f"{folder}/{_FEEDBACK_PAGE}"] = page
    return files


def _stage_zip(transaction: Transaction, file: Path, pages: Mapping[str, str]) -> None:
    """Stage a zip file of pages. Packing takes seconds, so a hash at the file's end shows whether that is needed."""
    contents = {name: html.encode(errors="backslashreplace") for name, html in pages.items()}
    digests = [(name, hashlib.sha256(data).hexdigest()) for name, data in contents.items()]
    comment = hashlib.sha256(ascii(digests).encode()).hexdigest().encode()
    if file.is_file() and file.read_bytes().endswith(comment):
        return
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        archive.comment = comment
        for name, data in contents.items():
            archive.writestr(zipfile.ZipInfo(name), data, zipfile.ZIP_DEFLATED, compresslevel=1)
    transaction.write(file, packed.getvalue())
