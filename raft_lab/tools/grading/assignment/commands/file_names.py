"""The names of the files and folders that our commands write into an assignment's folder."""

from raft_lab.tools.grading.assignment.commands.updating import CHANGES, SAVED, SKIPPED
from raft_lab.tools.grading.assignment.commands.wrong_folder import STUDENTS
from raft_lab.tools.grading.assignment.publishing.waiting_table import WAITING
from raft_lab.tools.grading.assignment.received.downloads import DOWNLOADS
from raft_lab.tools.grading.assignment.settings.settings import CLASS_LIST, SETTINGS_FILE
from raft_lab.tools.grading.written.page import WRITTEN_PAGE
from raft_lab.tools.grading.written.table import WRITTEN

GRADES = "grades.csv"
GRADEBOOK = "gradebook.csv"
MISTAKES = "mistakes.csv"
REPORTS = "reports"
FEEDBACK = "feedback.zip"
LECTURE = "lecture.html"
REMARKS = "remarks.txt"

RESULT_TABLES = (GRADES, GRADEBOOK, MISTAKES, CHANGES, SKIPPED, WRITTEN, WAITING)
REPLACED = (GRADES, GRADEBOOK, MISTAKES, SKIPPED, WAITING, FEEDBACK, LECTURE, REMARKS, f"{REPORTS}/index.html")
"""What each grading writes again or removes, besides the students' reports and the page of written answers."""
_FROM_ASSIGNING = (SETTINGS_FILE, CLASS_LIST, STUDENTS, "source")
_FROM_GRADING = (*RESULT_TABLES, REPORTS, FEEDBACK, LECTURE, WRITTEN_PAGE, REMARKS, DOWNLOADS, SAVED)


def is_reserved(name: str) -> bool:
    """Return whether a command may write a file or folder of this name. Windows and macOS ignore letter case."""
    return name.lower() in (*_FROM_ASSIGNING, *_FROM_GRADING)
