"""The last lines of `grade` and `correct` while grades wait: who waits, why, and what settles it."""

from collections.abc import Iterator

from raft_lab.base.terminal import own_command
from raft_lab.base.words import counted
from raft_lab.tools.grading.assignment.commands.file_names import REPORTS
from raft_lab.tools.grading.assignment.commands.folder import Update
from raft_lab.tools.grading.assignment.publishing.typed_points import TOTAL
from raft_lab.tools.grading.assignment.settings.settings import SETTINGS_FILE, Late
from raft_lab.tools.grading.assignment.settings.settings_text import statement
from raft_lab.tools.grading.classroom.class_list import Platform
from raft_lab.tools.grading.long_lists import listed
from raft_lab.tools.grading.reporting.reports import page_name
from raft_lab.tools.grading.submissions.names import LATE
from raft_lab.tools.grading.waiting import REASONS, Kind, Wait
from raft_lab.tools.grading.written.page import WRITTEN_PAGE
from raft_lab.tools.grading.written.table import WRITTEN

_MAX_NAMES = 10


def about_waiting(update: Update) -> Iterator[str]:
    """Yield a heading, and two lines for each kind of doubt."""
    grades = counted(update.waiting, "grade waits", "grades wait")
    yield f"{grades}, so the import and the feedback are not complete:"
    for kind in Kind:
        waits = [(one.student, wait) for one in update.results.results for wait in one.waits if wait.kind is kind]
        if waits:
            names = dict.fromkeys(_with_details(student, kind, waits) for student, _ in waits)
            yield f"  {listed(list(names), _MAX_NAMES)}: {REASONS[kind]}."
            yield f"    {_how_to_settle(kind, waits, update)}"


def _with_details(student: str, kind: Kind, waits: list[tuple[str, Wait]]) -> str:
    details = ", ".join(" ".join(wait.about) for name, wait in waits if name == student)
    return f"{student} ({details})" if kind in (Kind.TYPED, Kind.PLATFORM) else student


def _how_to_settle(kind: Kind, waits: list[tuple[str, Wait]], update: Update) -> str:
    folder = update.facts.home
    anyway = own_command("grade", folder, "--import-anyway", kind)
    student, first = waits[0]
    match kind:
        case Kind.WRITTEN:
            answers = counted(update.unmarked, "written answer")
            return (
                f"Next, read {folder / WRITTEN_PAGE}, fill in the points for {answers} in {folder / WRITTEN}, "
                f"and run: {own_command('grade', folder)}"
            )
        case Kind.TIME:
            advice = f"{_how_to_give_times(update)} Or import the points that grades.csv shows: {anyway}"
            return advice + _about_canvas(update)
        case Kind.UNTESTED:
            correct = own_command("correct", folder, student, first.about[0], "POINTS")
            return (
                f"Read each report, such as {folder / REPORTS / page_name(student)}, "
                f"and give points as in `{correct}`. To give no more points to all the rest: {anyway}"
            )
        case Kind.NOTEBOOK:
            stamps = [*update.facts.settings.stamps, *sorted({stamp for _, wait in waits for stamp in wait.about})]
            setting = statement("stamps", stamps)
            return (
                f"To count these notebooks, write {setting} in {folder / SETTINGS_FILE}. To grade without them: "
                f"`{anyway}`. A student who has no other notebook then gets no grade, not even 0."
            )
        case Kind.TYPED:
            task, points = ("TASK", "POINTS") if first.about[0] == TOTAL else first.about
            correct = own_command("correct", folder, student, task, points)
            return f"Give them as in `{correct}`. To ignore them: {anyway}"
        case Kind.PLATFORM:
            leave_out = own_command("grade", folder, "--leave-out", kind)
            return f"To keep these grades, run `{leave_out}`. To replace them: {anyway}"


def _about_canvas(update: Update) -> str:
    """Return another line if a grade waits for a file that Canvas has only marked as late."""
    waiting = [one for one in update.results.results if any(wait.kind is Kind.TIME for wait in one.waits)]
    if not any(time == LATE for one in waiting for _, time in one.hand_ins):
        return ""
    days = (update.facts.settings.late or Late()).if_time_unknown
    return (
        f"\n    There, a LATE file counts as {counted(1 if days is None else days, 'day')} late, or as on time with an "
        "extension. To set the days for the class, write if_time_unknown under [late]."
    )


def _how_to_give_times(update: Update) -> str:
    roster = update.facts.roster
    if roster and roster.platform is Platform.MOODLE:
        return (
            "Download the files and the worksheet together, and grade them with --roster. "
            "Give a single file with --student and --handed-in."
        )
    return "Give each student's file or download again, with --student and --handed-in."
