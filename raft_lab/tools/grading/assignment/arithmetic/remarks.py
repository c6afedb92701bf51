"""Check extensions and corrections before grading, which can take long. Tell the instructor how times will count."""

from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime

from raft_lab.tools.grading.assignment.arithmetic.correcting import corrections_by_mark
from raft_lab.tools.grading.assignment.arithmetic.lateness import Deadlines
from raft_lab.tools.grading.assignment.arithmetic.scoring import owners_of, students_in_table
from raft_lab.tools.grading.assignment.settings.settings import Settings
from raft_lab.tools.grading.classroom.deadlines import as_text, columns_without_effect, reported_time
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.long_lists import listed
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.submissions.names import LATE, ON_TIME
from raft_lab.tools.grading.submissions.submission import Submission

_MAX_NAMES = 20  # in one remark; the table of grades has a remark for each student


def remarks_before_grading(
    hand_ins: Sequence[Submission], settings: Settings, roster: Roster | None, course: Course
) -> list[str]:
    """Return sentences about extensions, times, and settings without effect. The arguments are as for `scored`.

    Raises:
        RaftLabError: in all cases in which `scored` would.
    """
    students = students_in_table(owners_of(hand_ins, roster, settings.group_work), roster)
    by_mark = corrections_by_mark(settings, roster, students, course)
    deadlines = Deadlines(settings, roster, students)
    remarks = list(columns_without_effect(roster, has_deadline=bool(settings.deadline))) if roster else []
    if settings.deadline:
        remarks += _about_extensions(deadlines, settings.deadline)
        remarks += _about_canvas(hand_ins)
        if roster and settings.group_work:
            remarks += _about_partners(hand_ins, deadlines, roster)
    for (student, task), corrections in by_mark.items():
        if len({correction.points for correction in corrections}) > 1:
            remarks.append(f"{student} has {len(corrections)} corrections for {task}. The last one counts.")
    if left_out := sorted({one.task for one in settings.corrections}.difference(settings.max_points(course))):
        remarks.append(f"These tasks do not count, so their corrections have no effect: {', '.join(left_out)}.")
    return remarks


def _about_extensions(deadlines: Deadlines, deadline: datetime) -> Iterator[str]:
    if deadlines.extensions:
        yield f"These students have an extension: {_with_dates(deadlines.extensions)}."
    moodle = deadlines.in_moodle
    places = {
        "on the class list": deadlines.on_the_list,
        "under [extensions]": deadlines.in_settings,
        "in Moodle": moodle.personal,
    }
    for place, dates in places.items():
        if earlier := {student: due for student, due in dates.items() if due < deadline}:
            yield f"These dates {place} are before the deadline, so they have no effect: {_with_dates(earlier)}."
    for message in deadlines.unmatched:
        yield f"An extension has no effect until a submission matches it. {message}"
    overruled = {
        student: due
        for student, due in moodle.personal.items()
        if deadlines.is_set_by_hand(student) and due > deadlines.extensions.get(student, deadline)
    }
    if overruled:
        yield f"Your own dates count for these students, although Moodle's are later: {_with_dates(overruled)}."


def _with_dates(dates: Mapping[str, datetime]) -> str:
    return listed([f"{student} ({as_text(due)})" for student, due in dates.items()], _MAX_NAMES)


def _about_partners(hand_ins: Sequence[Submission], deadlines: Deadlines, roster: Roster) -> Iterator[str]:
    """Yield a remark if a group's files are late for the member who sent them, but another member has more time."""
    pairs = set()
    for hand_in in hand_ins:
        lateness = deadlines.lateness(hand_in)
        for member in deadlines.extensions.keys() & roster.owners(hand_in.student, group_work=True):
            if lateness.is_late and as_text(deadlines.extensions[member]) > lateness.due:
                pairs.add((member, roster.listed_as(hand_in.student)))
    for member, sender in sorted(pairs):
        yield (
            f"The extension for {member} does not cover the late files that {sender} handed in for their group. "
            f"If it should, give it to {sender}, too."
        )


def _about_canvas(hand_ins: Sequence[Submission]) -> Iterator[str]:
    if {LATE, ON_TIME}.intersection(map(reported_time, hand_ins)):
        yield "Canvas's file names have no times. Its mark LATE decides, so check that Canvas has the same due date."
