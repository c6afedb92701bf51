"""The last lines of `grade` and `correct` while grades wait: who waits, why, and what settles it."""

from collections.abc import Iterator

from raft_lab.base.terminal import own_command
from raft_lab.base.words import counted
from raft_lab.tools.grading.assignment.commands.folder import Update
from raft_lab.tools.grading.assignment.publishing.typed_points import TOTAL
from raft_lab.tools.grading.assignment.settings.settings import SETTINGS_FILE
from raft_lab.tools.grading.assignment.settings.settings_text import statement
from raft_lab.tools.grading.classroom.class_list import Platform
from raft_lab.tools.grading.long_lists import listed
from raft_lab.tools.grading.waiting import REASONS, Kind, Wait
from raft_lab.tools.grading.written.table import WRITTEN

_MAX_NAMES = 10


def about_waiting(update: Update) -> Iterator[str]:
    """Yield a heading, and two lines for each kind of doubt."""
    grades = counted(update.waiting, "grade waits", "grades wait")
    yield f"{grades}, so the import and the feedback are not complete:"
    for kind in Kind:
        waits = [(one.student, wait) for one in update.results.results for wait in one.waits if wait.kind is kind]
        if waits:
            names = dict.fromkeys(_with_detail(student, wait) for student, wait in waits)
            yield f"  {listed(list(names), _MAX_NAMES)}: {REASONS[kind]}."
            yield f"    {_how_to_settle(kind, waits, update)}"


def _with_detail(student: str, wait: Wait) -> str:
    return f"{student} ({' '.join(wait.about)})" if wait.kind in (Kind.TYPED, Kind.PLATFORM) else student


def _how_to_settle(kind: Kind, waits: list[tuple[str, Wait]], update: Update) -> str:
    folder = update.facts.home
    anyway = own_command("grade", folder, "--import-anyway", kind)
    match kind:
        case Kind.WRITTEN:
            answers = counted(update.unmarked, "written answer")
            return (
                f"Next, fill in the points for {answers} in {folder / WRITTEN}, and run: {own_command('grade', folder)}"
            )
        case Kind.TIME:
            return f"{_how_to_give_times(update)} Or import the points that grades.csv shows: {anyway}"
        case Kind.UNTESTED:
            return f"Read these answers, and give any points with `correct`. For all the rest, run: {anyway}"
        case Kind.NOTEBOOK:
            stamps = [*update.facts.settings.stamps, *sorted({stamp for _, wait in waits for stamp in wait.about})]
            setting = statement("stamps", stamps)
            return f"To count these notebooks, write {setting} in {folder / SETTINGS_FILE}. To ignore them: {anyway}"
        case Kind.TYPED:
            student, wait = waits[0]
            task, points = ("TASK", "POINTS") if wait.about[0] == TOTAL else wait.about
            correct = own_command("correct", folder, student, task, points)
            return f"Give them as in `{correct}`. To ignore them: {anyway}"
        case Kind.PLATFORM:
            leave_out = own_command("grade", folder, "--leave-out", kind)
            return f"To keep these grades, run `{leave_out}`. To replace them: {anyway}"


def _how_to_give_times(update: Update) -> str:
    roster = update.facts.roster
    if roster and roster.platform is Platform.MOODLE:
        return "Grade the download with a fresh worksheet as --roster, or a single file with --student and --handed-in."
    return "Give each student's file or download again, with --student and --handed-in."
